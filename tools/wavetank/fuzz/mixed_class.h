/* mixed_class.h - decides what each cause of `fuzz --mixed` has to do with the two builds.
 *
 * Each seed is played on a mixed cluster, and on the old build alone.  The findings of the
 * latter have the side BUILD_OLD.  They are not reported, but tell how often the old build has
 * a cause. The examples of the other findings are shrunk, and get a mixed_check:
 *
 *     only mixed         it passes on either build alone
 *     only at rollback   and without its rollbacks
 *     introduced         the new build alone has the cause, and no run of the old one had it
 *     fixed              the other way round
 *     in both            both have it
 *     undecided          a build fails in another way, which may hide the cause
 *
 * An old bug can have the cause of a mixed one.  So a cause has up to three examples,
 * preferably from seeds with which the old build alone does not have it.  The gravest class
 * that no file of --known hides is that of the finding. */
#ifndef TOOLS_FUZZ_MIXED_CLASS_H
#define TOOLS_FUZZ_MIXED_CLASS_H
#include "tools/wavetank/fuzz/findings.h"

finding_class mixed_class_of_check(const mixed_check *check);

/* These three serve their namesakes in cause_class.h. */
bool mixed_class_is_settled(const finding *f, uint32_t position);
finding_class mixed_class_of(const finding_list *list, const finding *f);
void mixed_class_conclude(finding_list *list);

#endif
