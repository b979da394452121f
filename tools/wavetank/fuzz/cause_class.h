/* cause_class.h - decides what the change between two builds has to do with each cause.
 *
 * A comparison keeps one finding for each cause and each build that has failed with it.  Its
 * class follows from those findings, and from the cross-checks of their lowest seeds:
 *
 *     in both      the other build has a finding with that cause, or a cross-check reaches it
 *     introduced   only the new build has it, and a cross-check has found it absent in the old
 *     fixed        the other way round
 *     undecided    no cross-check could tell
 *
 * If a finding has an excess (known.h), the other build must show that too.
 *
 * A cause that is in both can hide a second bug.  So a run in which only the new build has it,
 * and whose broken rules were examined (known_examines()), also goes to a finding for the first
 * of those rules: a rule trial.  It is left out if files of --known have the cause.  It gets
 * its own cross-check, and is reported only if the rule is introduced while the cause is in
 * both.
 *
 * A cause that one build lacks in the whole search is lacking in each shard too.  So the shards
 * have cross-checked it.  Their records hold these facts, from which the merge derives the
 * classes again. */
#ifndef TOOLS_FUZZ_CAUSE_CLASS_H
#define TOOLS_FUZZ_CAUSE_CLASS_H
#include "tools/wavetank/fuzz/findings.h"

/* For JSON, as "in_both", and for people, as "in both". */
const char *cause_class_key(finding_class class);
const char *cause_class_words(finding_class class);

/* Whether the examples from `position` on need neither shrinking nor a cross-check.  That is so
 * if the cause is in both builds whatever they may show, and for a rule trial whose cause is
 * not in both, except in a shard.  A mixed search has its own rule, mixed_class_is_settled().
 */
bool cause_class_is_settled(const finding_list *list, const finding *f, uint32_t position);
/* The cross-check that decides for this failure. */
const cross_check *cause_class_evidence(const finding *f);
/* The class of a finding of a comparison, as far as the search has come. */
finding_class cause_class_of(const finding_list *list, const finding *f);
/* Whether the old build has shown this cause, and the failure does not need a mixed cluster.
 * Call this after cause_class_conclude(). */
bool cause_class_is_old(const finding *f);
/* Call this once, when the list is complete and recorded.  It sets the results in each finding,
 * and leaves one finding for each cause. */
void cause_class_conclude(finding_list *list);

#endif
