/* earlier_file.h - lets a search keep the file that an earlier search has shrunk for a finding.
 *
 * A maintainer fixes one bug and searches again.  Most other findings come back, and shrinking
 * them anew would take most of the time.  So a saved file stays if it is unedited, and still
 * fails with the finding's cause and grade.  That includes one whose shrinking has used up its
 * effort or its time, because this search has no more of either.  It excludes one whose
 * shrinking was cut short by an interrupt or by --for.
 *
 * The main process reads the file, before it saves the finding's first run beside it.  A
 * worker runs it, because only workers load an engine. */
#ifndef TOOLS_FUZZ_EARLIER_FILE_H
#define TOOLS_FUZZ_EARLIER_FILE_H
#include "tools/wavetank/fuzz/campaign.h"

/* Sets f->earlier if there is such a file.  Call it before the finding is written. */
void earlier_file_read(const campaign *c, finding *f);

typedef struct earlier_file_trial {
    const char *story; /* finding.earlier.story */
    const char *title, *cause;
    search_grade grade;
    uint64_t guilty_rule; /* as in finding_earlier */
    search_judge_fn *judge;
} earlier_file_trial;

/* Whether the file still shows the finding.  If so, it sets the verdict and the flat text. */
bool earlier_file_still_fails(const campaign *c, const earlier_file_trial *trial,
                              search_verdict *verdict, sim_text *flat);

#endif
