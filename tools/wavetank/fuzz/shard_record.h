/* shard_record.h - the format of shard-I-of-N.json, for its writer and for the merge. */
#ifndef TOOLS_FUZZ_SHARD_RECORD_H
#define TOOLS_FUZZ_SHARD_RECORD_H
#include "tools/wavetank/fuzz/campaign.h"

#include <jansson.h>

enum { RECORD_BYTES_MAX = 256 << 20 };

/* The shapes for both json_pack() and json_unpack().  Seeds are strings: they have 64 bits. */
#define EXAMPLE "{s:s, s:I, s:b, s:s, s:s}"
#define SITE    "{s:s, s:I}"
#define STEP    "{s:[I, s], s:[I, s], s:s}"
#define FINDING "{s:s, s:s, s:s, s:I, s:i, s:o}"
#define AGAINST "{s:s, s:I, s:I}"
#define CHECK   "{s:s, s:I, s:s, s:s, s:s}"
#define MIXED   "{s:s, s:{s:s, s:s}, s:b}"
#define RECORD  "{s:s, s:s, s:i, s:i, s:b, s:I, s:I, s:I, s:I, s:I, s:i, s:i, s:o}"

extern const char *const shard_cross_results[CROSS_RESULTS];

/* Empty if the object has no such text. */
const char *shard_text_of(const json_t *object, const char *key);

/* These take a finding of a record. */
bool shard_is_not_repeatable(const json_t *stored);
/* Whether the campaign has it already, at least as grave. */
bool shard_has_finding(const campaign *c, const json_t *stored);
/* Adds it to the campaign's findings.  False: it is damaged. */
bool shard_merge_finding(campaign *c, json_t *stored);

#endif
