/* file_backups.c - copies of a node's folder, and how much of the log such a copy must have.
 *
 * Wavetank cannot read a library's files.  A backup may rightly lack an entry that the node had
 * only in memory, and `accepting loss` then gives that entry up.  But what the node had
 * confirmed was on its disk.  If the library does not load that from the backup, the loss is
 * its fault.
 *
 * A follower confirms an entry by its acknowledgment.  A leader does so when it commits the
 * entry with too few acknowledgments for a majority without itself. */
#include "sim/checker/library.h"
#include "sim/checker/losses.h"
#include "sim/node/node.h"
#include "sim/quorum.h"

#include <assert.h>

void sim_files_hear(sim_node *n, sim_id from, sim_claim claim)
{
    if (claim.kind == SIM_CLAIM_HOLDS && n->files->acknowledged[from] < claim.last)
        n->files->acknowledged[from] = claim.last;
}

void sim_files_note_commit(const sim *t, sim_node *n)
{
    const sim_view *v = &n->view;
    const uint64_t before = sim_check_committed(t->check);
    /* During a change, other members may have decided. */
    if (v->role != SIM_LEADER || v->commit <= before || v->config_index > before)
        return;
    sim_set others = 0;
    for (sim_id id = 1; id <= (sim_id)t->nodes; id++)
        others |= id != n->id && n->files->acknowledged[id] >= v->commit ? sim_one(id) : 0;
    const bool half = t->engine->commits_with_half;
    if (!sim_is_quorum(others, v->voters, v->outgoing, half) &&
        sim_is_quorum(others | sim_one(n->id), v->voters, v->outgoing, half))
        n->files->counted = v->commit;
}

void sim_files_back_up(sim *t, const sim_node *n, sim_disk_backup *backup, uint64_t cause)
{
    assert(n->files && backup->seq);
    if (!backup->folder)
        backup->folder = t->engine->folders->make(n->files->folder, "backup");
    t->engine->folders->copy(backup->folder, n->files->folder, sim_files_may_be_lost(t));
    backup->history = t->digest;
    sim_files_check(t, n, cause);
    if (t->violation.invariant || t->is_unjudged)
        return;
    /* The library may be in the middle of replacing an entry that is not committed. */
    const uint64_t committed = sim_check_backup_holds(t->check, backup->seq).index;
    const uint64_t told = sim_check_acknowledged(t->check, n->id);
    const uint64_t confirmed = told > n->files->counted ? told : n->files->counted;
    backup->confirmed = confirmed < committed ? confirmed : committed;
}

void sim_files_replace(const sim *t, sim_node *n, const sim_disk_backup *backup)
{
    t->engine->folders->copy(n->files->folder, backup ? backup->folder : NULL, false);
    n->files->history = backup ? backup->history : 0;
    n->files->counted = backup ? backup->confirmed : 0;
}

void sim_files_judge_restore(sim *t, const sim_node *n, const sim_disk_backup *backup,
                             uint64_t restart)
{
    if (!t->violation.invariant && !t->is_unjudged && !n->files->failed_start &&
        n->view.last.index < backup->confirmed &&
        !sim_check_short_restore(t->check, restart, n->id, backup->seq, backup->confirmed))
        sim_violated(t, n->id, restart);
}
