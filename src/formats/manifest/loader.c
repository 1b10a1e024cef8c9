/*
 * loader.c - connects a file, the document reader and the decoder.
 *
 * The tapes of a dump's pods would take more memory than the dump itself, so they are packed.
 */
#include "manifest/loader.h"

#include "codec/documents.h"
#include "codec/packed.h"
#include "manifest/scenario.h"

struct load {
    struct mst_loader *loader;
    struct mst_file_reader input;
    struct mst_api *api;
    bool (*each)(void *ctx, struct mst_object *object);
    void *ctx;
    struct mst_arena scratch; /* a tape that will be copied or packed */
    bool packing, stopped;
};

static bool read_more(void *ctx, struct mst_buf *out)
{
    struct load *load = ctx;
    struct mst_loader *loader = load->loader;
    const size_t n = mst_file_reader_next(&load->input, out, load->api->diags);
    loader->read_bytes += n;
    if (loader->on_progress)
        loader->on_progress(loader);
    return n > 0;
}

/* Such a pod is neither admitted nor an update, the two steps that look fields up in its source. */
static bool is_plain_stored_pod(const struct mst_document *document)
{
    const struct mst_value *meta = mst_value_get(document->value, "metadata");
    const struct mst_value *uid = mst_value_get(meta, "uid");
    const struct mst_value *version = mst_value_get(meta, "resourceVersion");
    const struct mst_value *annotations = mst_value_get(meta, "annotations");
    if (!mst_str_is(document->kind, "Pod") || !mst_str_is(document->api_version, "v1") || !uid ||
        !uid->n || !version || !version->n)
        return false;
    if (annotations && annotations->type == MST_OBJECT)
        MST_EACH_MEMBER (key, annotations)
            if (mst_str_has_prefix(mst_value_str(key), MST_SCENARIO_PREFIX))
                return false;
    return true;
}

/* Nearly all pods have the same service account volume; one copy serves them all. */
static void share_source(struct load *load, struct mst_volume *volume)
{
    struct mst_loader *loader = load->loader;
    const uint64_t hash = mst_source_hash(volume->source_name, volume->source_value);
    const struct mst_str key = { (const char *)&hash, sizeof(hash) };
    uint64_t index = loader->volume_sources.n;
    if (!mst_map_get(&loader->volume_source_by_hash, key, &index)) {
        mst_map_set(&loader->volume_source_by_hash, key, index);
        mst_vec_push(&loader->volume_sources,
                     mst_value_intern(volume->source_value, loader->texts, load->api->arena));
    }
    volume->source_value = loader->volume_sources.v[index];
}

/* Replaces every pointer from the pod into its tape. */
static void pack_pod(struct load *load, struct mst_object *object)
{
    mst_assert(object->kind == MST_KIND_POD);
    struct mst_pod_spec *spec = &object->u.pod.spec;
    for (uint32_t i = 0; i < spec->volumes.n; i++)
        if (spec->volumes.v[i].source_value)
            share_source(load, &spec->volumes.v[i]);
    object->source = mst_value_pack(object->source, load->loader->texts, load->api->arena);
}

static bool on_object(void *ctx, struct mst_object *object)
{
    struct load *load = ctx;
    if (load->packing)
        pack_pod(load, object);
    load->stopped = !load->each(load->ctx, object);
    return !load->stopped;
}

/* Reports the files of kustomize and Helm, which must be rendered first. */
static bool report_unrendered(const struct load *load, const struct mst_document *document)
{
    const struct mst_str path = load->input.file->path;
    const char *slash = memrchr(path.p, '/', path.n);
    const size_t skip = slash ? (size_t)(slash + 1 - path.p) : 0;
    const struct mst_str name = { path.p + skip, path.n - skip };
    const bool typed = document->kind.n > 0;
    if (typed ? mst_str_has_prefix(document->api_version, "kustomize.config.k8s.io/")
              : mst_str_has_prefix(name, "kustomization."))
        mst_diag_add(
            load->api->diags, typed ? MST_DIAG_WARNING : MST_DIAG_ERROR, document->value,
            "a kustomization is not applied; pipe \"kubectl kustomize DIR\" into \"-f -\"");
    else if (!typed && mst_str_is(name, "Chart.yaml"))
        mst_diag_add(load->api->diags, MST_DIAG_ERROR, document->value,
                     "a Helm chart is not rendered; pipe \"helm template DIR\" into \"-f -\"");
    else
        return false;
    return true;
}

static bool has_null(const struct mst_value *value)
{
    for (const struct mst_value *v = value; v < mst_value_next(value); v++)
        if (v->type == MST_NULL)
            return true;
    return false;
}

/* kubectl apply drops an empty entry such as "cpu:", which the decoder would read as 0 or "". */
static const struct mst_value *without_empty_entries(const struct mst_value *value,
                                                     struct mst_arena *arena)
{
    struct container {
        struct mst_value *copy;
        const struct mst_value *end;
    };
    MST_VEC(struct container) open = { 0 };
    struct mst_value *const tape = MST_NEW_N(arena, struct mst_value, value->span), *to = tape;
    const struct mst_value *from = value;
    do {
        struct mst_value *parent = open.n ? open.v[open.n - 1].copy : NULL;
        const bool is_key = parent && parent->type == MST_OBJECT;
        if (is_key && from[1].type == MST_NULL) {
            parent->n--;
            from += 2;
        } else {
            if (is_key)
                *to++ = *from++;
            mst_vec_push(&open, (struct container){ to, mst_value_next(from) });
            *to++ = *from++;
        }
        while (open.n && open.v[open.n - 1].end == from) {
            struct mst_value *closed = open.v[--open.n].copy;
            closed->span = (uint32_t)(to - closed);
        }
    } while (open.n);
    mst_vec_done(&open);
    return tape;
}

static bool on_document(void *ctx, const struct mst_document *document)
{
    struct load *load = ctx;
    struct mst_loader *loader = load->loader;
    if (++loader->document_count > MST_SCENARIO_OBJECTS_MAX) {
        mst_diag_add(load->api->diags, MST_DIAG_ERROR, document->value,
                     "too many objects: at most %d are read", MST_SCENARIO_OBJECTS_MAX);
        return false;
    }
    if (report_unrendered(load, document))
        return true;
    const bool stored = is_plain_stored_pod(document);
    load->packing = stored && ++loader->stored_pod_count > MST_LOADER_UNPACKED_PODS;
    const struct mst_value *value = document->value;
    /* Profile upstream reads an object as the API server's decoder does. */
    if (!stored && !load->api->upstream && has_null(value))
        value = without_empty_entries(value, &load->scratch);
    const struct mst_value *meta = mst_value_get(value, "metadata");
    const struct mst_value *unread =
        loader->drops_managed_fields ? mst_value_get(meta, "managedFields") : NULL;
    value = mst_value_intern_without(value, unread, loader->texts,
                                     load->packing ? &load->scratch : load->api->arena);
    if (document->is_item)
        mst_api_decode_item(load->api, value, document->item_i, on_object, load);
    else
        mst_api_decode(load->api, value, on_object, load);
    mst_arena_reset(&load->scratch);
    return !load->stopped;
}

void mst_loader_read(struct mst_loader *loader, const struct mst_file *file,
                     const struct mst_api *api, bool (*each)(void *ctx, struct mst_object *object),
                     void *ctx)
{
    struct mst_object slot;
    struct mst_api reusing = *api;
    reusing.slot = &slot;
    struct load load = { .loader = loader, .api = &reusing, .each = each, .ctx = ctx };
    const struct mst_documents_options options = {
        .read = read_more,
        .each = on_document,
        .ctx = &load,
        .json = file->json,
        .ret_empty_list = &loader->read_empty_list,
    };
    if (!loader->texts)
        loader->texts = mst_syms_new();
    if (mst_file_reader_init(&load.input, file, api->diags))
        mst_documents_read(&options, api->diags);
    mst_file_reader_done(&load.input);
    mst_arena_done(&load.scratch);
}

void mst_loader_done(struct mst_loader *loader)
{
    mst_syms_free(loader->texts);
    mst_vec_done(&loader->volume_sources);
    mst_map_done(&loader->volume_source_by_hash);
    *loader = (struct mst_loader){ 0 };
}
