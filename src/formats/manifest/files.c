/*
 * files.c - the files, directories and standard input that a person names, as texts in a fixed
 * order.
 */
#include "manifest/files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/sort.h"
#include "codec/encoding.h"

struct mst_fd {
    int fd;
};

static void mst_fd_done(struct mst_fd *fd)
{
    if (fd->fd > STDIN_FILENO)
        close(fd->fd);
}

/* What the operating system says, in a thread-safe way. */
static mst_rc fail_errno(struct mst_err *err, const char *path, int error)
{
    char text[128];
    return mst_fail(err, MST_EIO, "%s: %s", path, strerror_r(error, text, sizeof(text)));
}

enum { PIECE_BYTES = 1 << 16 };

static int open_path(const char *path)
{
    return strcmp(path, "-") == 0 ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC);
}

/* As read(2), appending to `out`. */
static ssize_t read_piece(int fd, struct mst_buf *out)
{
    mst_buf_reserve(out, PIECE_BYTES);
    const ssize_t n = TEMP_FAILURE_RETRY(read(fd, out->p + out->n, PIECE_BYTES));
    if (n > 0)
        out->n += (size_t)n;
    return n;
}

static mst_rc read_all(int fd, const char *path, struct mst_buf *out, struct mst_err *err)
{
    for (;;) {
        const ssize_t n = read_piece(fd, out);
        if (n < 0)
            return fail_errno(err, path, errno);
        if (n == 0) {
            mst_text_to_utf8(out);
            return MST_OK;
        }
        if (out->n > MST_DOCUMENT_BYTES_MAX)
            return mst_fail(err, MST_ELIMIT, "%s: larger than %zu MiB", path,
                            MST_DOCUMENT_BYTES_MAX >> 20);
    }
}

mst_rc mst_file_read(const char *path, struct mst_buf *out, struct mst_err *err)
{
    MST_AUTO(mst_fd) fd = { .fd = open_path(path) };
    if (fd.fd < 0)
        return fail_errno(err, path, errno);
    return read_all(fd.fd, path, out, err);
}

static void complain(struct mst_diags *diags, struct mst_str path, const char *text)
{
    diags->file = path;
    diags->object = MST_STR_NONE;
    mst_diag_add_at(diags, MST_DIAG_ERROR, 0, 0, "%s", text);
}

static void complain_errno(struct mst_diags *diags, struct mst_str path)
{
    char text[128];
    complain(diags, path, strerror_r(errno, text, sizeof(text)));
}

bool mst_file_reader_init(struct mst_file_reader *reader, const struct mst_file *file,
                          struct mst_diags *diags)
{
    *reader = (struct mst_file_reader){ .file = file, .fd = -1 };
    if (file->text.p)
        return true;
    reader->fd = open_path(file->path.p);
    if (reader->fd < 0)
        complain_errno(diags, file->path);
    return reader->fd >= 0;
}

size_t mst_file_reader_next(struct mst_file_reader *reader, struct mst_buf *out,
                            struct mst_diags *diags)
{
    if (reader->fd < 0) {
        const size_t size = MST_MIN(reader->file->text.n - reader->at, (size_t)PIECE_BYTES);
        mst_buf_add(out, reader->file->text.p + reader->at, size);
        reader->at += size;
        return size;
    }
    const ssize_t n = read_piece(reader->fd, out);
    if (n < 0)
        complain_errno(diags, reader->file->path);
    return n < 0 ? 0 : (size_t)n;
}

void mst_file_reader_done(struct mst_file_reader *reader)
{
    mst_fd_done(&(struct mst_fd){ reader->fd });
}

static bool has_suffix(const char *name, const char *suffix)
{
    size_t n = strlen(name), m = strlen(suffix);
    return n > m && memcmp(name + n - m, suffix, m) == 0;
}

static void add_file(struct mst_files *files, const char *path, struct mst_diags *diags)
{
    struct mst_str kept = mst_arena_str(&files->arena, mst_str_of(path));
    if (files->list.n >= MST_FILES_MAX) {
        complain(diags, kept, "too many files: at most 100000 are read");
        return;
    }
    if (strcmp(path, "-") == 0 || access(path, F_OK) == 0)
        mst_vec_push(&files->list,
                     (struct mst_file){ .path = kept, .json = has_suffix(path, ".json") });
    else if (mst_str_has_prefix(kept, "http://") || mst_str_has_prefix(kept, "https://"))
        complain(diags, kept, "URLs are not fetched; pipe \"curl -fsSL URL\" into \"-f -\"");
    else
        complain_errno(diags, kept);
}

static bool is_manifest(const char *name)
{
    return name[0] != '.' &&
           (has_suffix(name, ".yaml") || has_suffix(name, ".yml") || has_suffix(name, ".json"));
}

static void add_directory(struct mst_files *files, const char *path, struct mst_diags *diags)
{
    struct mst_str kept = mst_arena_str(&files->arena, mst_str_of(path));
    DIR *dir = opendir(path);
    if (!dir) {
        complain_errno(diags, kept);
        return;
    }
    MST_VEC(struct mst_str) names = { 0 };
    size_t slash = kept.n && kept.p[kept.n - 1] == '/' ? 1 : 0;
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        /* It keeps one name too many, which add_file reports. */
        if (is_manifest(entry->d_name) && names.n <= MST_FILES_MAX)
            mst_vec_push(&names, mst_arena_printf(&files->arena, "%.*s/%s", (int)(kept.n - slash),
                                                  kept.p, entry->d_name));
    }
    closedir(dir);
    if (!names.n)
        complain(diags, kept, "no *.yaml, *.yml or *.json in this directory");
    mst_sort_strs(names.v, names.n);
    for (uint32_t i = 0; i < names.n; i++)
        add_file(files, names.v[i].p, diags);
    mst_vec_done(&names);
}

void mst_files_add(struct mst_files *files, const char *path, struct mst_diags *diags)
{
    struct stat st;
    if (strcmp(path, "-") == 0) {
        for (uint32_t i = 0; i < files->list.n; i++) {
            if (mst_str_is(files->list.v[i].path, "-")) {
                complain(diags, MST_STR("-"), "standard input can be read only once");
                return;
            }
        }
        add_file(files, path, diags);
    } else if (stat(path, &st) == 0 && S_ISDIR(st.st_mode)) {
        add_directory(files, path, diags);
    } else {
        add_file(files, path, diags);
    }
}

void mst_files_add_served(struct mst_files *files, struct mst_str label, struct mst_str json)
{
    mst_assert(json.p);
    label = mst_arena_str(&files->arena, label);
    mst_vec_push(&files->list,
                 (struct mst_file){ .path = label, .text = json, .json = true, .served = true });
}

void mst_files_done(struct mst_files *files)
{
    mst_vec_done(&files->list);
    mst_arena_done(&files->arena);
}
