/*
 * cmdline.c - a command line against the flags of its command.
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "cli/command.h"
#include "sim/clock.h"

static const struct mst_flag *by_name(const struct mst_command *command, struct mst_str name)
{
    /* The scheduler has kube-scheduler's names for these, and also takes the other commands'. */
    const char *alias = mst_str_is(name, "verbosity")    ? "v"
                        : mst_str_is(name, "log-format") ? "logging-format"
                                                         : "";
    for (uint32_t i = 0; i < command->flag_count; i++)
        if (mst_str_is(name, command->flags[i].name) || strcmp(alias, command->flags[i].name) == 0)
            return &command->flags[i];
    return NULL;
}

static const struct mst_flag *by_letter(const struct mst_command *command, char letter)
{
    for (uint32_t i = 0; i < command->flag_count; i++)
        if (letter && command->flags[i].letter == letter)
            return &command->flags[i];
    return NULL;
}

static void unknown_flag(const struct mst_command *command, struct mst_str name,
                         struct mst_buf *errors)
{
    MST_AUTO(mst_buf) names = { 0 };
    for (uint32_t i = 0; i < command->flag_count; i++)
        mst_buf_printf(&names, "%s|", command->flags[i].name);
    mst_buf_text(&names, "help");
    mst_buf_char(&names, 0);
    MST_AUTO(mst_buf) given = { 0 };
    mst_buf_str(&given, name);
    mst_buf_char(&given, 0);
    struct mst_str near = mst_nearest(names.p, given.p);
    mst_buf_printf(errors, "unknown flag --%.*s", MST_ARG(name));
    if (near.n)
        mst_buf_printf(errors, "; did you mean --%.*s?", MST_ARG(near));
    mst_buf_char(errors, '\n');
}

static void add_alternatives(struct mst_buf *errors, const char *alternatives, const char *value)
{
    mst_buf_text(errors, "allowed: ");
    for (const char *c = alternatives; *c; c++)
        mst_buf_text(errors, *c == '|' ? ", " : (char[]){ *c, 0 });
    struct mst_str near = mst_nearest(alternatives, value);
    if (near.n)
        mst_buf_printf(errors, "; did you mean %.*s?", MST_ARG(near));
    mst_buf_char(errors, '\n');
}

static bool check_value(const struct mst_flag *flag, const char *value, struct mst_buf *errors)
{
    if (!flag->values || mst_is_alternative(flag->values, value))
        return true;
    mst_buf_printf(errors, "flag --%s: invalid value \"%s\"; ", flag->name, value);
    add_alternatives(errors, flag->values, value);
    return false;
}

static bool check_list(const struct mst_flag *flag, const char *list, struct mst_buf *errors)
{
    do {
        MST_AUTO(mst_buf) item = { 0 };
        for (; *list && *list != ','; list++)
            mst_buf_char(&item, (char)tolower((unsigned char)*list));
        mst_buf_char(&item, 0);
        if (!check_value(flag, item.p, errors))
            return false;
    } while (*list++);
    return true;
}

static void add_given(struct mst_args *args, const struct mst_flag *flag, const char *value,
                      struct mst_buf *errors)
{
    const bool valid =
        value && flag->list ? check_list(flag, value, errors) : check_value(flag, value, errors);
    if (!valid)
        return;
    if (!flag->repeats && mst_args_has(args, flag->name)) {
        mst_buf_printf(errors, "flag --%s: given more than once\n", flag->name);
        return;
    }
    mst_vec_push(&args->given, (struct mst_given){ .flag = flag, .value = value });
}

/* The spellings are those of Go's strconv.ParseBool. */
static void add_boolean(struct mst_args *args, const struct mst_flag *flag, const char *value,
                        struct mst_buf *errors)
{
    if (mst_is_alternative("true|True|TRUE|t|T|1", value))
        mst_vec_push(&args->given, (struct mst_given){ .flag = flag, .value = "true" });
    else if (mst_is_alternative("false|False|FALSE|f|F|0", value))
        mst_vec_push(&args->given, (struct mst_given){ .flag = flag, .value = "false" });
    else
        mst_buf_printf(errors, "flag --%s: invalid value \"%s\"; allowed: true, false\n",
                       flag->name, value);
}

/* A word that is no file is left to the command, unless it looks like a mistyped path. */
static bool is_further_file(const char *first, const char *word)
{
    struct stat file;
    if (word[0] == '-')
        return !word[1];
    if (stat(word, &file) == 0)
        return !S_ISDIR(file.st_mode);
    const char *ending = strrchr(word, '.'), *first_ending = strrchr(first, '.');
    return strchr(word, '*') || (ending && first_ending && strcmp(ending, first_ending) == 0);
}

/* One flag at argv[at]; returns the index of the next word. */
static int take_flag(struct mst_args *args, int argc, char *const *argv, int at,
                     struct mst_buf *errors)
{
    const char *word = argv[at], *value = NULL;
    bool is_long = word[1] == '-';
    const char *equals = is_long ? strchr(word, '=') : NULL;
    struct mst_str name = is_long ? (struct mst_str){ word + 2, equals ? (size_t)(equals - word - 2)
                                                                       : strlen(word + 2) }
                                  : (struct mst_str){ word + 1, 1 };
    if (mst_str_is(name, is_long ? "help" : "h")) {
        args->help = true;
        return at + 1;
    }
    const struct mst_flag *flag =
        is_long ? by_name(args->command, name) : by_letter(args->command, word[1]);
    if (!flag) {
        const bool names_file = mst_str_is(name, is_long ? "filename" : "f");
        if (names_file && args->command->file_after)
            mst_buf_printf(errors,
                           "unknown flag %s; the file is an argument, as in: muster %s %s %s\n",
                           is_long ? "--filename" : "-f", args->command->name,
                           args->command->file_after,
                           equals          ? equals + 1
                           : at + 1 < argc ? argv[at + 1]
                                           : "FILE");
        else if (is_long)
            unknown_flag(args->command, name, errors);
        else
            mst_buf_printf(errors, "unknown flag -%c\n", word[1]);
        /* What follows is most likely its value: one complaint is enough. */
        bool value_follows = !equals && at + 1 < argc && argv[at + 1][0] != '-';
        return at + 1 + value_follows;
    }
    value = equals ? equals + 1 : !is_long && word[2] ? word + 2 : NULL;
    if (value && !is_long && value[0] == '=')
        value++; /* -v=2, as kube-scheduler takes it */
    if (flag->boolean) {
        add_boolean(args, flag, value ? value : "true", errors);
        return at + 1;
    }
    if (!flag->arg) {
        if (value)
            mst_buf_printf(errors, "flag --%s: takes no value, got \"%s\"\n", flag->name, value);
        else
            add_given(args, flag, NULL, errors);
        return at + 1;
    }
    if (!value && at + 1 < argc)
        value = argv[++at];
    if (!value)
        mst_buf_printf(errors, "flag --%s: needs a value (%s)\n", flag->name,
                       flag->values ? flag->values : flag->arg);
    else
        add_given(args, flag, value, errors);
    if (value && flag->many_files)
        while (at + 1 < argc && is_further_file(value, argv[at + 1]))
            add_given(args, flag, argv[++at], errors);
    return at + 1;
}

/* As in kubectl, "node" stands for "nodes". Returns the plural, kept in `args`, or the word. */
static const char *plural_of(struct mst_args *args, const char *word)
{
    args->joined.n = 0;
    mst_buf_printf(&args->joined, "%ss%c", word, 0);
    return mst_is_alternative(args->command->words, args->joined.p) ? args->joined.p : word;
}

static void take_word(struct mst_args *args, const char *word, struct mst_buf *errors)
{
    const char *words = args->command->words;
    if (words && !args->words.n)
        word = plural_of(args, word);
    if (args->command->names_job && args->words.n == 1 && !strchr(args->words.v[0], '/')) {
        mst_buf_printf(&args->joined, "%s/%s%c", args->words.v[0], word, 0);
        args->words.v[0] = args->joined.p;
    } else if (args->words.n >= args->command->positional_max) {
        mst_buf_printf(errors, "unexpected argument \"%s\"", word);
        if (by_name(args->command, MST_STR("filename")))
            mst_buf_printf(errors, "; files are given with -f %s", word);
        mst_buf_char(errors, '\n');
    } else if (words && args->words.n == 0 && !mst_is_alternative(words, word)) {
        mst_buf_printf(errors, "invalid argument \"%s\"; ", word);
        add_alternatives(errors, words, word);
    } else {
        mst_vec_push(&args->words, word);
    }
}

bool mst_args_parse(const struct mst_command *command, int argc, char *const *argv,
                    struct mst_args *out, struct mst_buf *errors)
{
    size_t before = errors->n;
    bool flags = true;
    out->command = command;
    for (int i = 0; i < argc;) {
        const char *word = argv[i];
        if (flags && strcmp(word, "--") == 0) {
            flags = false;
            i++;
        } else if (flags && word[0] == '-' && word[1]) {
            i = take_flag(out, argc, argv, i, errors);
        } else {
            take_word(out, word, errors);
            i++;
        }
    }
    return errors->n == before;
}

const struct mst_flag *mst_flag_of_word(const struct mst_command *command, const char *word)
{
    if (word[0] != '-' || !word[1])
        return NULL;
    if (word[1] == '-')
        return by_name(command, mst_str_of(word + 2));
    return word[2] ? NULL : by_letter(command, word[1]);
}

const struct mst_flag *mst_flag_of_any_command(const char *word)
{
    uint32_t count;
    const struct mst_command *const *commands = mst_commands(&count);
    const struct mst_flag *flag = NULL;
    for (uint32_t i = 0; i < count && !flag; i++)
        flag = mst_flag_of_word(commands[i], word);
    return flag;
}

/* Returns whether `next` is the value of the flag `word`, while the command is still unknown. */
static bool is_value_of(const char *word, const char *next)
{
    const bool has_value = word[1] == '-' ? strchr(word, '=') != NULL : word[2] != 0;
    if (has_value)
        return false;
    const struct mst_command *named = mst_command_find(next);
    const struct mst_flag *flag = named ? mst_flag_of_word(named, word) : NULL;
    if (!flag)
        flag = mst_flag_of_any_command(word);
    if (flag)
        return flag->arg != NULL;
    return !named && next[0] != '-';
}

int mst_args_command_index(int argc, char *const *argv)
{
    int at = 0;
    while (at < argc && argv[at][0] == '-' && argv[at][1])
        at += at + 1 < argc && is_value_of(argv[at], argv[at + 1]) ? 2 : 1;
    return at;
}

void mst_args_done(struct mst_args *args)
{
    mst_vec_done(&args->given);
    mst_vec_done(&args->words);
    mst_buf_done(&args->joined);
}

static const struct mst_given *last_given(const struct mst_args *args, const char *name)
{
    mst_assert(by_name(args->command, mst_str_of(name)));
    for (uint32_t i = args->given.n; i-- > 0;)
        if (strcmp(args->given.v[i].flag->name, name) == 0)
            return &args->given.v[i];
    return NULL;
}

bool mst_args_use_stdin(const struct mst_args *args)
{
    MST_EACH_ITEM (given, args->given)
        if (given->flag->file && strcmp(given->value, "-") == 0)
            return true;
    return false;
}

bool mst_args_has(const struct mst_args *args, const char *name)
{
    return last_given(args, name) != NULL;
}

const char *mst_args_text(const struct mst_args *args, const char *name, const char *otherwise)
{
    const struct mst_given *given = last_given(args, name);
    return given ? given->value : otherwise;
}

struct mst_str mst_args_all(const struct mst_args *args, const char *name, struct mst_buf *out)
{
    for (uint32_t i = 0; i < args->given.n; i++) {
        const struct mst_given *given = &args->given.v[i];
        if (strcmp(given->flag->name, name) == 0)
            mst_buf_str(out, (struct mst_str){ given->value, strlen(given->value) + 1 });
    }
    return mst_buf_span(out);
}

bool mst_args_bool(const struct mst_args *args, const char *name, bool otherwise)
{
    const struct mst_given *given = last_given(args, name);
    return given ? strcmp(given->value, "true") == 0 : otherwise;
}

bool mst_args_number(const struct mst_args *args, const char *name, int64_t min, int64_t max,
                     int64_t *out)
{
    const char *text = mst_args_text(args, name, NULL);
    if (!text)
        return true;
    const char *digits = text + (text[0] == '-');
    bool ok = *digits && strlen(digits) <= 18 && strspn(digits, "0123456789") == strlen(digits);
    long long value = ok ? strtoll(text, NULL, 10) : 0;
    if (ok && value >= min && value <= max) {
        *out = value;
        return true;
    }
    mst_usage_error(args->command,
                    "flag --%s: invalid value \"%s\"; a whole number from %lld to %lld is needed",
                    name, text, (long long)min, (long long)max);
    return false;
}

bool mst_args_duration(const struct mst_args *args, const char *name, int64_t *ret_ns)
{
    const char *text = mst_args_text(args, name, NULL);
    struct mst_err err;
    if (!text || mst_duration_parse(mst_str_of(text), ret_ns, &err) == MST_OK)
        return true;
    mst_usage_error(args->command, "flag --%s: invalid value %s", name, err.text);
    return false;
}
