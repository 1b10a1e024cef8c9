/*
 * lazy_curl.c - loads libcurl at its first call, in the program that `make test` runs.
 *
 * The golden tests start muster many thousand times, mostly offline. Loading libcurl and its 30
 * libraries takes longer than such a run. A function that is missing here still works, since the
 * linker then adds libcurl as usual.
 *
 * The prototypes differ between versions of libcurl. But each has at most four integers or
 * pointers, which amd64 and arm64 pass in the same registers, so one signature serves for all.
 */
#include <dlfcn.h>

#include "base/base.h"

typedef void *any_function(void *, ...);

static any_function *find(const char *name)
{
    void *library = dlopen(MST_LIBCURL, RTLD_LAZY);
    mst_assert(library);
    void *function = dlsym(library, name);
    mst_assert(function);
    return (any_function *)function;
}

#define FORWARD(name)                                                                              \
    __attribute__((visibility("hidden"))) void *name(void *a, void *b, void *c, void *d);          \
    void *name(void *a, void *b, void *c, void *d)                                                 \
    {                                                                                              \
        return find(#name)(a, b, c, d);                                                            \
    }

FORWARD(curl_easy_cleanup)
FORWARD(curl_easy_duphandle)
FORWARD(curl_easy_escape)
FORWARD(curl_easy_getinfo)
FORWARD(curl_easy_init)
FORWARD(curl_easy_perform)
FORWARD(curl_easy_setopt)
FORWARD(curl_easy_strerror)
FORWARD(curl_free)
FORWARD(curl_getdate)
FORWARD(curl_global_cleanup)
FORWARD(curl_global_init)
FORWARD(curl_multi_add_handle)
FORWARD(curl_multi_assign)
FORWARD(curl_multi_cleanup)
FORWARD(curl_multi_info_read)
FORWARD(curl_multi_init)
FORWARD(curl_multi_remove_handle)
FORWARD(curl_multi_setopt)
FORWARD(curl_multi_socket_action)
FORWARD(curl_slist_append)
FORWARD(curl_slist_free_all)
FORWARD(curl_url)
FORWARD(curl_url_cleanup)
FORWARD(curl_url_get)
FORWARD(curl_url_set)
