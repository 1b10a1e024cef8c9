/*
 * cmd_completion.c - muster completion: scripts for bash and zsh, made from the tables of commands.
 */
#include "base/map.h"
#include "cli/command.h"

/* "a|b" as "a b". */
static void add_words(struct mst_buf *out, const char *alternatives)
{
    for (const char *c = alternatives; *c; c++)
        mst_buf_char(out, *c == '|' ? ' ' : *c);
}

static void add_command_names(struct mst_buf *out)
{
    uint32_t count;
    const struct mst_command *const *commands = mst_commands(&count);
    for (uint32_t i = 0; i < count; i++)
        mst_buf_printf(out, "%s%s", i ? " " : "", commands[i]->name);
}

/* Adds the words of all commands' flags that take a value, or only of those that take a file. */
static void add_value_flags(struct mst_buf *out, bool only_files)
{
    uint32_t count;
    const struct mst_command *const *commands = mst_commands(&count);
    MST_AUTO(mst_map) seen = { 0 };
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < commands[i]->flag_count; k++) {
            const struct mst_flag *flag = &commands[i]->flags[k];
            if (!flag->arg || (only_files && !flag->file))
                continue;
            if (mst_map_set(&seen, mst_str_of(flag->name), 0))
                mst_buf_printf(out, " --%s", flag->name);
            if (flag->letter && mst_map_set(&seen, MST_KEY(flag->letter), 0))
                mst_buf_printf(out, " -%c", flag->letter);
        }
    }
}

/* Flags may come first, so both shells look for a command's name that is not a flag's value. */
static void add_word_lists(struct mst_buf *out)
{
    mst_buf_text(out, "    local names=' ");
    add_command_names(out);
    mst_buf_text(out, " '\n    local before_value=' ="); /* bash splits --flag=value in three. */
    add_value_flags(out, false);
    mst_buf_text(out, " '\n    local before_file='");
    add_value_flags(out, true);
    mst_buf_text(out, " '\n");
}

/* ---- bash ---- */

static void bash_flag_values(struct mst_buf *out, const struct mst_command *command)
{
    for (uint32_t i = 0; i < command->flag_count; i++) {
        const struct mst_flag *flag = &command->flags[i];
        if (!flag->arg)
            continue;
        mst_buf_printf(out, "    %s:--%s", command->name, flag->name);
        if (flag->letter)
            mst_buf_printf(out, " | %s:-%c", command->name, flag->letter);
        mst_buf_text(out, ")\n        ");
        if (flag->list) {
            mst_buf_text(out, "COMPREPLY=($(compgen -P \"${cur%\"${cur##*,}\"}\" -W \"");
            add_words(out, flag->values);
            mst_buf_text(out, "\" -- \"${cur##*,}\"))");
        } else if (flag->values) {
            mst_buf_text(out, "COMPREPLY=($(compgen -W \"");
            add_words(out, flag->values);
            mst_buf_text(out, "\" -- \"$cur\"))");
        } else if (flag->file) {
            mst_buf_text(out, "COMPREPLY=($(compgen -f -- \"$cur\"))");
        } else {
            mst_buf_text(out, "COMPREPLY=()");
        }
        mst_buf_text(out, "\n        return\n        ;;\n");
    }
    if (command->file_after)
        mst_buf_printf(out,
                       "    %s:%s)\n"
                       "        COMPREPLY=($(compgen -f -- \"$cur\"))\n"
                       "        return\n        ;;\n",
                       command->name, command->file_after);
}

static void bash_words(struct mst_buf *out, const struct mst_command *command)
{
    mst_buf_printf(out, "    %s) words=\"", command->name);
    for (uint32_t i = 0; i < command->flag_count; i++) {
        mst_buf_printf(out, "--%s ", command->flags[i].name);
        if (command->flags[i].letter)
            mst_buf_printf(out, "-%c ", command->flags[i].letter);
    }
    if (command->words) {
        add_words(out, command->words);
        mst_buf_char(out, ' ');
    }
    if (strcmp(command->name, "help") == 0) {
        add_command_names(out);
        mst_buf_char(out, ' ');
    }
    mst_buf_text(out, "--help\" ;;\n");
}

static void print_bash(struct mst_buf *out)
{
    uint32_t count;
    const struct mst_command *const *commands = mst_commands(&count);
    mst_buf_text(out, "# bash completion for muster; made by `muster completion bash`\n\n"
                      "_muster() {\n"
                      "    local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD-1]}\n"
                      "    local command= words i\n");
    add_word_lists(out);
    mst_buf_text(out, "    for ((i = 1; i < COMP_CWORD; i++)); do\n"
                      "        [[ $before_value == *\" ${COMP_WORDS[i-1]} \"* ]] && continue\n"
                      "        [[ $names == *\" ${COMP_WORDS[i]} \"* ]] || continue\n"
                      "        command=${COMP_WORDS[i]}\n"
                      "        break\n"
                      "    done\n"
                      "    if [[ -z $command ]]; then\n"
                      "        COMPREPLY=()\n"
                      "        if [[ $before_file == *\" $prev \"* ]]; then\n"
                      "            COMPREPLY=($(compgen -f -- \"$cur\"))\n"
                      "        elif [[ $before_value != *\" $prev \"* ]]; then\n"
                      "            COMPREPLY=($(compgen -W \"$names\" -- \"$cur\"))\n"
                      "        fi\n"
                      "        return\n"
                      "    fi\n"
                      "    case $command:$prev in\n");
    for (uint32_t i = 0; i < count; i++)
        bash_flag_values(out, commands[i]);
    mst_buf_text(out, "    esac\n    case $command in\n");
    for (uint32_t i = 0; i < count; i++)
        bash_words(out, commands[i]);
    mst_buf_text(out, "    esac\n"
                      "    COMPREPLY=($(compgen -W \"$words\" -- \"$cur\"))\n"
                      "}\n\n"
                      "complete -F _muster muster\n");
}

/* ---- zsh ---- */

/* A help text on one line, made safe for a specification in single quotes. */
static void zsh_help(struct mst_buf *out, const char *help)
{
    for (; *help; help++) {
        if (*help == '\n')
            mst_buf_char(out, ' ');
        else if (*help == '\'')
            mst_buf_text(out, "'\\''");
        else if (strchr("[]:\\", *help))
            mst_buf_printf(out, "\\%c", *help);
        else
            mst_buf_char(out, *help);
    }
}

static void zsh_value(struct mst_buf *out, const struct mst_flag *flag)
{
    if (!flag->arg)
        return;
    mst_buf_printf(out, ":%s:", flag->name);
    if (flag->list) {
        mst_buf_text(out, "_sequence compadd - ");
        add_words(out, flag->values);
    } else if (flag->values) {
        mst_buf_char(out, '(');
        add_words(out, flag->values);
        mst_buf_char(out, ')');
    } else if (flag->file) {
        mst_buf_text(out, "_files");
    }
}

static void zsh_flag(struct mst_buf *out, const struct mst_flag *flag)
{
    const char *times = flag->repeats ? "*" : "";
    mst_buf_printf(out, "            '%s--%s%s[", times, flag->name, flag->arg ? "=" : "");
    zsh_help(out, flag->help);
    mst_buf_char(out, ']');
    zsh_value(out, flag);
    mst_buf_text(out, "' \\\n");
    if (!flag->letter)
        return;
    mst_buf_printf(out, "            '%s-%c[", times, flag->letter);
    zsh_help(out, flag->help);
    mst_buf_char(out, ']');
    zsh_value(out, flag);
    mst_buf_text(out, "' \\\n");
}

static void zsh_command(struct mst_buf *out, const struct mst_command *command)
{
    mst_buf_printf(out, "    %s)\n        _arguments -s \\\n", command->name);
    for (uint32_t i = 0; i < command->flag_count; i++)
        zsh_flag(out, &command->flags[i]);
    mst_buf_text(out, "            '(- *)--help[show this help]'");
    if (command->words) {
        mst_buf_text(out, " \\\n            '1:word:(");
        add_words(out, command->words);
        mst_buf_text(out, ")'");
        if (command->file_after)
            mst_buf_text(out, " \\\n            '2:file:_files'");
    } else if (strcmp(command->name, "help") == 0) {
        mst_buf_text(out, " \\\n            '1:command:(");
        add_command_names(out);
        mst_buf_text(out, ")'");
    }
    mst_buf_text(out, "\n        ;;\n");
}

static void print_zsh(struct mst_buf *out)
{
    uint32_t count;
    const struct mst_command *const *commands = mst_commands(&count);
    mst_buf_text(out, "#compdef muster\n"
                      "# zsh completion for muster; made by `muster completion zsh`\n\n"
                      "_muster() {\n"
                      "    local -a commands\n"
                      "    commands=(\n");
    for (uint32_t i = 0; i < count; i++) {
        mst_buf_printf(out, "        '%s:", commands[i]->name);
        zsh_help(out, commands[i]->summary);
        mst_buf_text(out, "'\n");
    }
    mst_buf_text(out, "    )\n");
    add_word_lists(out);
    mst_buf_text(out, "    local i prev=$words[CURRENT-1]\n"
                      "    for (( i = 2; i < CURRENT; i++ )); do\n"
                      "        [[ $before_value == *\" $words[i-1] \"* ]] && continue\n"
                      "        [[ $names == *\" $words[i] \"* ]] && break\n"
                      "    done\n"
                      "    if (( i == CURRENT )); then\n"
                      "        if [[ $before_file == *\" $prev \"* ]]; then\n"
                      "            _files\n"
                      "        elif [[ $before_value != *\" $prev \"* ]]; then\n"
                      "            _describe command commands\n"
                      "        fi\n"
                      "        return\n"
                      "    fi\n"
                      "    local command=$words[i]\n"
                      "    words[i]=()\n"
                      "    words[1]=$command\n"
                      "    (( CURRENT-- ))\n"
                      "    case $command in\n");
    for (uint32_t i = 0; i < count; i++)
        zsh_command(out, commands[i]);
    mst_buf_text(out, "    esac\n}\n\n"
                      "if [[ $zsh_eval_context[-1] == loadautofunc ]]; then\n"
                      "    _muster \"$@\"\n"
                      "else\n"
                      "    compdef _muster muster\n"
                      "fi\n");
}

static int run(const struct mst_args *args)
{
    MST_AUTO(mst_buf) out = { 0 };
    if (!args->words.n)
        return mst_usage_error(args->command, "missing shell; allowed: bash, zsh");
    if (strcmp(args->words.v[0], "bash") == 0)
        print_bash(&out);
    else
        print_zsh(&out);
    return mst_print(&out);
}

const struct mst_command mst_command_completion = {
    .name = "completion",
    .summary = "print a shell completion script",
    .usage = "bash|zsh",
    .positional_max = 1,
    .words = "bash|zsh",
    .examples = "  . <(muster completion bash)\n"
                "  muster completion zsh > \"${fpath[1]}/_muster\"\n",
    .run = run,
};
