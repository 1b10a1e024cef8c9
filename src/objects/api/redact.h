/*
 * redact.h - reduces an object to the fields that scheduling reads, for files that users share.
 */
#ifndef MST_REDACT_H
#define MST_REDACT_H

#include "api/types.h"
#include "codec/doc.h"

/* Returns whether muster reads an annotation. Any other may hold a secret. */
bool mst_annotation_is_read(struct mst_str key);

/* Removes metadata.managedFields, which only the API server reads. */
void mst_redact_noise(struct mst_doc *object);
/*
 * Keeps the fields that the kind's schema decodes and a fixed list of annotations. Of a kind
 * without a schema only the metadata is kept. `apiVersion` and `kind` are removed.
 */
void mst_redact(struct mst_doc *object, struct mst_str api_version, struct mst_str kind);
/* For snapshots: also keeps what the diagnosis reads, and replaces images with their aliases. */
void mst_redact_with_evidence(struct mst_doc *object, struct mst_str api_version,
                              struct mst_str kind, bool messages, struct mst_arena *arena);
/*
 * For recordings: keeps the type, and what the engine's effects quote or compare, such as the
 * configuration of device drivers. Images get their aliases.
 */
void mst_redact_for_replay(struct mst_doc *object, mst_kind kind, struct mst_arena *arena);

/* Returns the further fields of a kind, or NULL. */
const struct mst_schema *mst_evidence_schema(struct mst_str group, struct mst_str kind);
/*
 * Returns what is known to quote no program or command, of the `message` in an Event, condition or
 * status of an object of that kind. URLs lose their user info and query.
 * Without an arena, only schedulers' messages are known, and their URLs stay.
 */
struct mst_str mst_safe_message(const struct mst_doc *report, struct mst_str kind,
                                struct mst_arena *arena);
/* The same for the message of a container that waits, except that URLs stay. */
struct mst_str mst_safe_waiting_message(struct mst_str reason, struct mst_str message,
                                        struct mst_arena *arena);
/* Returns why a pull has failed, such as "[...] not found", without any part of the image. */
struct mst_str mst_pull_gist(struct mst_str message, struct mst_arena *arena);
/* Returns as much of that `message` as the engine reads. */
struct mst_str mst_replayed_message(const struct mst_doc *report, struct mst_str kind,
                                    struct mst_arena *arena);

#endif
