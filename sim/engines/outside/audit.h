/* audit.h - compares an engine's reports with each other, and with what it was asked.
 *
 *     outside_audit_begin(engine);
 *     ... one run ...
 *     if (outside_audit_end(run_has_failed, &text))
 *         puts(text.at);
 *
 * contradictions.h says what that is for.  The audit replaces the functions in the engine's
 * table while it lasts.  So it sees plug-ins and programs alike, changes no event of the run,
 * and costs a search nothing: only `check --engine` and the repetition of a failed run are
 * audited. */
#ifndef SIM_ENGINES_OUTSIDE_AUDIT_H
#define SIM_ENGINES_OUTSIDE_AUDIT_H
#include "sim/base/text.h"
#include "sim/engine.h"
#include "sim/engines/outside/contradictions.h"

/* Call this before the run's cluster is made.  The engine is one of outside.h, or the built-in
 * core, which has no adapter and is not audited.  One audit runs at a time. */
void outside_audit_begin(const sim_engine *engine);
/* Appends the run's first contradiction, as outside_contradiction_put() does.  False: there is
 * none, or only a clue in a run that has not failed. */
bool outside_audit_end(bool has_failed, sim_text *out);
/* The same for the rules of OUTSIDE_BROKEN_RULES.  Call it before outside_audit_end(). */
bool outside_audit_broken_rule(bool has_failed, sim_text *out);
/* Appends two lines: what contradicts what; and which report is wrong, with its place in the
 * manual. */
void outside_contradiction_put(outside_contradiction kind, const char *facts, sim_text *out);
/* Before the end of a run that has failed: appends a paragraph if the library may be correct,
 * and only a declaration is missing. */
void outside_audit_missing_declaration(sim_text *out);

#endif
