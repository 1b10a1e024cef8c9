/*
 * text_requests.c - from a pod's request or ports to the containers that have to change.
 *
 * The largest container gives up the excess, or all give in proportion if it has too little.
 * Devices are whole, so the main container keeps its own, and the others get what is left.
 */
#include "codec/doc.h"
#include "remedy/text_internal.h"

struct cut {
    struct mst_writing *w;
    const struct mst_template *t;
    mst_sym resource; /* as the pod spells it */
    mst_sym written;  /* as it should be */
};

static int64_t amount_in(const struct cut *x, mst_resources list)
{
    for (uint32_t i = 0; i < list.n; i++)
        if (list.v[i].name == x->resource)
            return x->resource == x->w->a->nodes->resource_name[MST_RES_CPU]
                       ? mst_quantity_milli(&list.v[i].quantity)
                       : mst_quantity_value(&list.v[i].quantity);
    return 0;
}

static void write_lines(struct mst_writing *w, mst_sym resource, int64_t amount, bool limit)
{
    const char *name = mst_write_quoted(w, mst_sym_str(w->a->syms, resource));
    const char *text = mst_advisor_amount(w->a, resource, amount);
    const bool both = limit || mst_nodes_resource_find(w->a->nodes, resource) >= MST_RES_FIXED;
    const char *line = MST_PHRASE(w->a, "resources: {requests: {%s: %s}%s}\n", name, text,
                                  both ? MST_PHRASE(w->a, ", limits: {%s: %s}", name, text) : "");
    if (amount && !mst_str_contains(mst_buf_span(&w->manifest), line))
        mst_buf_text(&w->manifest, line);
}

/* `at`: "spec" or a container. A limit that equals the request follows it. */
static void set_amount(const struct cut *x, const char *at, struct mst_str container,
                       const struct mst_requirements_resources *old, int64_t amount)
{
    struct mst_writing *w = x->w;
    struct mst_field f = mst_template_field(w->a, x->t, MST_PHRASE(w->a, "%s.resources", at));
    f.container = container;
    f.value = mst_str_of(mst_advisor_amount(w->a, x->written, amount));
    mst_write_field(w, f);
    write_lines(w, x->written, amount, amount_in(x, old->limits) == amount_in(x, old->requests));
}

/* The path of a container in its template; NULL for one that an operator or admission adds. */
static const char *container_path(const struct cut *x, const struct mst_pod_spec *spec,
                                  const struct mst_container *k)
{
    const bool init =
        (uintptr_t)k - (uintptr_t)spec->init_containers.v < spec->init_containers.n * sizeof(*k);
    const char *list = init ? "initContainers" : "containers";
    const struct mst_pod_set *set = x->t->entry.set;
    uint32_t i = (uint32_t)(k - (init ? spec->init_containers.v : spec->containers.v));
    if (!set || set->origin)
        return MST_PHRASE(x->w->a, "spec.%s[%u]", list, i);
    const struct mst_value *written = mst_value_get(mst_value_at(set->template, "spec"), list);
    if (!written || written->type != MST_ARRAY)
        return NULL;
    i = 0;
    MST_EACH_ELEMENT (element, written) {
        if (mst_str_eq(mst_value_text(element, "name"), k->name))
            return MST_PHRASE(x->w->a, "spec.%s[%u]", list, i);
        i++;
    }
    return NULL;
}

static void set_container(const struct cut *x, const struct mst_pod_spec *spec,
                          const struct mst_container *k, int64_t amount)
{
    const char *path = container_path(x, spec, k);
    if (path)
        set_amount(x, path, k->name, &k->resources, amount);
}

/* Init containers first. */
static const struct mst_container *container_at(const struct mst_pod_spec *spec, uint32_t i)
{
    if (i < spec->init_containers.n)
        return &spec->init_containers.v[i];
    i -= spec->init_containers.n;
    return i < spec->containers.n ? &spec->containers.v[i] : NULL;
}

static bool keeps_running(const struct cut *x, const struct mst_pod_spec *spec, uint32_t i)
{
    return i >= spec->init_containers.n ||
           strcmp(mst_advisor_text(x->w->a, spec->init_containers.v[i].restart_policy), "Always") ==
               0;
}

/* ---- devices that several containers request ---- */

/* The one with the most devices; of equals kubectl's default container, else the first. */
static const struct mst_container *main_container(const struct cut *x, uint32_t *ret_sharers)
{
    const struct mst_pod *pod = &x->t->entry.object->u.pod;
    const struct mst_str named =
        mst_meta_annotation(&pod->meta, "kubectl.kubernetes.io/default-container");
    const struct mst_container *k, *best = NULL;
    int64_t most = 0;
    *ret_sharers = 0;
    for (uint32_t i = 0; (k = container_at(&pod->spec, i)); i++) {
        const int64_t own = amount_in(x, k->resources.requests);
        if (!own || !keeps_running(x, &pod->spec, i))
            continue;
        ++*ret_sharers;
        const bool after_sidecar =
            best && i >= pod->spec.init_containers.n && best->restart_policy != k->restart_policy;
        if (own > most || (own == most && (after_sidecar || mst_str_eq(k->name, named))))
            best = k;
        most = MST_MAX(most, own);
    }
    return best;
}

/* Moves x->t to the first template with several such containers, and returns the main one. */
static const struct mst_container *find_shared(struct cut *x)
{
    const struct mst_advisor *a = x->w->a;
    for (uint32_t i = 0; mst_advisor_is_device(a, x->written) && i < a->templates.n; i++) {
        uint32_t sharers = 0;
        x->t = &a->templates.v[i];
        const struct mst_container *k = x->t->entry.object ? main_container(x, &sharers) : NULL;
        if (sharers > 1)
            return k;
    }
    return NULL;
}

const char *mst_advisor_sharers(struct mst_advisor *a, mst_sym resource)
{
    struct mst_writing w = { .a = a };
    struct cut x = { &w, NULL, resource, resource };
    const struct mst_container *k;
    const char *names = NULL;
    if (!find_shared(&x))
        return NULL;
    const struct mst_pod_spec *spec = &x.t->entry.object->u.pod.spec;
    for (uint32_t i = 0; (k = container_at(spec, i)); i++)
        if (amount_in(&x, k->resources.requests) && keeps_running(&x, spec, i))
            names = MST_PHRASE(a, "%s%s%.*s", names ? names : "", names ? " and " : "",
                               MST_ARG(k->name));
    return names;
}

/* ---- lower requests ---- */

static void lower_containers(const struct cut *x, const struct mst_pod_spec *spec, int64_t most)
{
    const uint32_t r = mst_nodes_resource_find(&x->w->a->cluster->nodes, x->written);
    const struct mst_container *k, *largest = NULL;
    int64_t sum = 0, sidecars = 0;
    for (uint32_t i = 0; (k = container_at(spec, i)); i++) {
        const int64_t own = amount_in(x, k->resources.requests);
        if (!keeps_running(x, spec, i))
            continue;
        if (!container_path(x, spec, k)) {
            most -= MST_MIN(own, most);
            continue;
        }
        sum += MST_MIN(own, INT64_MAX - sum);
        if (!largest || own >= amount_in(x, largest->resources.requests))
            largest = k;
    }
    const bool alone = largest && sum - most < amount_in(x, largest->resources.requests);
    uint32_t sharers;
    const struct mst_container *keeper =
        mst_advisor_is_device(x->w->a, x->written) ? main_container(x, &sharers) : NULL;
    const int64_t kept = keeper && container_path(x, spec, keeper)
                             ? MST_MIN(amount_in(x, keeper->resources.requests), most)
                             : 0;
    int64_t left = most - kept;
    for (uint32_t i = 0; (k = container_at(spec, i)); i++) {
        const int64_t own = amount_in(x, k->resources.requests);
        int64_t amount = own;
        if (!container_path(x, spec, k))
            continue;
        if (!keeps_running(x, spec, i)) {
            amount = MST_MIN(own, MST_MAX(most - sidecars, (int64_t)0));
        } else if (k == keeper) {
            amount = kept;
        } else if (keeper) {
            amount = MST_MIN(own, left);
            left -= amount;
        } else if (sum > most && !alone) {
            amount = (int64_t)((__int128)own * most / MST_MAX(sum, (int64_t)1));
        } else if (sum > most && k == largest) {
            amount = own - (sum - most);
        }
        sidecars += keeps_running(x, spec, i) ? amount : 0;
        if (amount < own)
            set_container(x, spec, k, mst_round_request(r, amount));
    }
}

/* The name that the pods use for the resource, which an earlier change may correct. */
static mst_sym spelt(const struct mst_writing *w, mst_sym resource)
{
    for (const struct mst_edit *e = w->draft->v; e < w->edit; e++)
        if (e->kind == MST_FIX_RESOURCE_NAME && e->new_key == resource)
            return e->key;
    return resource;
}

/* Names the containers of the fields from `first` on that get less than `total`, last first. */
static bool write_containers(struct mst_writing *w, uint32_t first, const char *total)
{
    struct cut x = { w, NULL, spelt(w, w->edit->key), w->edit->key };
    const struct mst_container *keeper = find_shared(&x);
    bool any = keeper != NULL;
    if (keeper)
        MST_WRITE(w, "keep %lld %s in the container %.*s",
                  (long long)MST_MIN(amount_in(&x, keeper->resources.requests), w->edit->amount),
                  mst_advisor_text(w->a, w->edit->key), MST_ARG(keeper->name));
    for (uint32_t i = w->fields.n; i-- > first;) {
        const struct mst_field *f = &w->fields.v[i];
        bool skip = !f->container.n || mst_str_is(f->value, total) ||
                    (keeper && mst_str_eq(f->container, keeper->name));
        for (uint32_t k = i + 1; k < w->fields.n; k++)
            skip |= mst_str_eq(w->fields.v[k].container, f->container) &&
                    mst_str_eq(w->fields.v[k].value, f->value);
        if (skip)
            continue;
        if (any)
            MST_WRITE(w, " and %s in %s", mst_str_is(f->value, "0") ? "none" : f->value.p,
                      f->container.p);
        else
            MST_WRITE(w, "request at most %s %s in the container %s", f->value.p,
                      mst_advisor_text(w->a, w->edit->key), f->container.p);
        any = true;
    }
    return any;
}

void mst_write_request_fields(struct mst_writing *w)
{
    const uint32_t first = w->fields.n;
    const mst_sym names[] = { w->edit->key, spelt(w, w->edit->key) };
    for (uint32_t i = 0; i < w->a->templates.n * (1u + (names[0] != names[1])); i++) {
        const struct cut x = { w, &w->a->templates.v[i % w->a->templates.n],
                               names[i / w->a->templates.n], w->edit->key };
        if (!x.t->entry.object)
            continue;
        const struct mst_pod_spec *spec = &x.t->entry.object->u.pod.spec;
        const int64_t most = MST_MAX(w->edit->amount - amount_in(&x, spec->overhead), (int64_t)0);
        if (amount_in(&x, spec->resources.requests) > most)
            set_amount(&x, "spec", MST_STR_NONE, &spec->resources, most);
        lower_containers(&x, spec, most);
    }
    if (w->fields.n == first)
        write_lines(w, w->edit->key, w->edit->amount, false);
}

void mst_write_request(struct mst_writing *w, struct mst_change *c)
{
    const uint32_t first = w->fields.n;
    const char *total = mst_advisor_amount(w->a, w->edit->key, c->amount);
    mst_write_request_fields(w);
    if (!c->amount)
        MST_WRITE(w, "remove the request for %s, if the job can do without", c->key.p);
    else if (write_containers(w, first, total))
        MST_WRITE(w, " (%s per pod)", total);
    else
        MST_WRITE(w, "request at most %s %s per pod", total, c->key.p);
    if (c->amount && !w->edit->mistake)
        mst_buf_text(&w->text, ", if that is enough");
}

void mst_write_resource_name(struct mst_writing *w, struct mst_change *c)
{
    const uint32_t first = w->fields.n;
    MST_WRITE(w, "request %s instead of %s", c->new_key.p, c->key.p);
    if (strstr(c->new_key.p, ".shared") || strstr(c->new_key.p, "/mig-"))
        mst_buf_text(&w->text, ", if that part of a GPU is enough");
    for (uint32_t i = 0; i < w->a->templates.n; i++) {
        const struct cut x = { w, &w->a->templates.v[i], w->edit->key, w->edit->new_key };
        const struct mst_pod_spec *spec = x.t->entry.object ? &x.t->entry.object->u.pod.spec : NULL;
        const struct mst_container *k;
        for (uint32_t at = 0; spec && (k = container_at(spec, at)); at++)
            if (amount_in(&x, k->resources.requests))
                set_container(&x, spec, k, amount_in(&x, k->resources.requests));
    }
    if (w->fields.n == first)
        write_lines(w, w->edit->new_key, c->amount, false);
}

/* ---- host ports ---- */

bool mst_write_port_fields(struct mst_writing *w)
{
    const char *named = MST_PHRASE(w->a, " %s,", mst_advisor_text(w->a, w->edit->value));
    bool network = false;
    for (uint32_t i = 0; i < w->a->templates.n; i++) {
        const struct cut x = { .w = w, .t = &w->a->templates.v[i] };
        const struct mst_pod_spec *spec = x.t->entry.object ? &x.t->entry.object->u.pod.spec : NULL;
        const struct mst_container *k;
        for (uint32_t at = 0; spec && (k = container_at(spec, at)); at++) {
            const char *path = container_path(&x, spec, k);
            bool on_host = false;
            for (uint32_t p = 0; p < k->ports.n; p++)
                on_host |= strstr(named, MST_PHRASE(w->a, " %lld,",
                                                    (long long)k->ports.v[p].host_port)) != NULL;
            network |= on_host && spec->host_network;
            if (on_host && spec->host_network && w->edit->kind == MST_FIX_DROP_FIELD)
                mst_write_field(w, mst_template_field(w->a, x.t, "spec.hostNetwork"));
            else if (on_host && path)
                mst_write_field(w,
                                mst_template_field(w->a, x.t, MST_PHRASE(w->a, "%s.ports", path)));
        }
    }
    return network;
}
