/*
 * record_file.c - the file of a recording, which only its owner may read.
 */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "record/record.h"

/* A pipe or device, such as /dev/null, is not muster's to change. */
static bool make_private_and_empty(int fd)
{
    struct stat status;
    if (fstat(fd, &status) != 0)
        return false;
    if (!S_ISREG(status.st_mode))
        return true;
    if ((status.st_mode & ALLPERMS) != MST_RECORD_MODE && fchmod(fd, MST_RECORD_MODE) != 0)
        return false;
    return ftruncate(fd, 0) == 0;
}

FILE *mst_record_create(const char *path)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, MST_RECORD_MODE);
    if (fd < 0)
        return NULL;
    FILE *file = make_private_and_empty(fd) ? fdopen(fd, "w") : NULL;
    if (!file) {
        const int cause = errno;
        close(fd);
        errno = cause;
    }
    return file;
}
