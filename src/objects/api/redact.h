/*
 * redact.h - reduces an object to the fields that scheduling reads.
 */
#ifndef MST_REDACT_H
#define MST_REDACT_H

#include "codec/doc.h"

/* Removes metadata.managedFields, which only the API server reads. */
void mst_redact_noise(struct mst_doc *object);
/*
 * Keeps the fields that the kind's schema decodes and a fixed list of annotations. Of a kind
 * without a schema only the metadata is kept. `apiVersion` and `kind` are removed.
 */
void mst_redact(struct mst_doc *object, struct mst_str api_version, struct mst_str kind);
/* Also keeps what the diagnosis reads, with or without its messages. Only snapshots use it. */
void mst_redact_with_evidence(struct mst_doc *object, struct mst_str api_version,
                              struct mst_str kind, bool messages, struct mst_arena *arena);

/* Returns the further fields of a kind, or NULL. */
const struct mst_schema *mst_evidence_schema(struct mst_str group, struct mst_str kind);
/*
 * Returns what is known to quote no program or command, of the `message` in an Event, condition or
 * status of an object of that kind. URLs lose their user info and query.
 * Without an arena, only schedulers' messages are known, and their URLs stay for the replay.
 */
struct mst_str mst_safe_message(const struct mst_doc *report, struct mst_str kind,
                                struct mst_arena *arena);

#endif
