/* arrange.c - puts the actions of one answer into another order, or another shape, that is just
 * as safe.
 *
 * For example, the core saves a term, appends, and replies.  An adapter of etcd's kind reports
 * the entries, then the term, then the reply.  Any order will do in which a crash exposes
 * nothing new, and no message overtakes a write that it must wait for. */
#include "tests/engines/styles/server.h"

#include <string.h>

static bool is(const action *a, raft_effect_kind kind)
{
    return a->effect.kind == kind;
}

static bool replaces_log(const action *a)
{
    return is(a, RAFT_FX_TRUNCATE) || is(a, RAFT_FX_SNAPSHOT_INSTALL) || is(a, RAFT_FX_COMPACT);
}

static bool is_write(const action *a)
{
    return replaces_log(a) || is(a, RAFT_FX_APPEND) || is(a, RAFT_FX_HARD_STATE);
}

static bool is_timer(const action *a)
{
    return is(a, RAFT_FX_ARM) || is(a, RAFT_FX_DISARM);
}

static void move(server *s, size_t from, size_t to)
{
    action *at = s->actions;
    const action moved = at[from];
    if (from < to)
        memmove(at + from, at + from + 1, (to - from) * sizeof *at);
    else
        memmove(at + to + 1, at + to, (from - to) * sizeof *at);
    at[to] = moved;
}

static void drop(server *s, size_t i)
{
    move(s, i, --s->actions_n);
}

/* The copy follows the original. */
static action *duplicate(server *s, size_t i)
{
    const action original = s->actions[i];
    *server_add_action(s, original.effect.kind) = original;
    move(s, s->actions_n - 1, i + 1);
    return &s->actions[i];
}

/* Moves some actions to the front, in their order.  Returns whether that changes anything. */
static bool move_to_front(server *s, bool (*belongs)(const action *))
{
    bool has_moved = false;
    for (size_t i = 0, front = 0; i < s->actions_n; i++) {
        if (!belongs(&s->actions[i]))
            continue;
        has_moved |= i != front;
        move(s, i, front++);
    }
    return has_moved;
}

/* ---- writes ------------------------------------------------------------------------------ */

/* The disk starts another write where the log is replaced after it has changed. */
static bool is_one_write(const server *s)
{
    bool log_changed = false;
    for (const action *a = s->actions; a < s->actions + s->actions_n; a++) {
        if (log_changed && replaces_log(a))
            return false;
        log_changed |= is_write(a) && !is(a, RAFT_FX_HARD_STATE);
    }
    return true;
}

/* The writes come first, and the only save is the last of them. */
static void save_last(server *s)
{
    move_to_front(s, is_write);
    size_t writes = 0, save = SIZE_MAX;
    for (; writes < s->actions_n && is_write(&s->actions[writes]); writes++) {
        if (!is(&s->actions[writes], RAFT_FX_HARD_STATE))
            continue;
        if (save != SIZE_MAX) {
            drop(s, save);
            writes--;
        }
        save = writes;
    }
    if (save < writes - 1 && writes && server_uses(s, SAVE_LAST))
        move(s, save, writes - 1);
}

/* As a library with set_term() and set_vote() does. */
static void split_saves(server *s, raft_term saved_term)
{
    for (size_t i = 0; i < s->actions_n; i++) {
        const raft_effect save = s->actions[i].effect;
        if (save.kind != RAFT_FX_HARD_STATE)
            continue;
        if (save.as.hard_state.term > saved_term && save.as.hard_state.vote &&
            server_uses(s, SPLIT_SAVES)) {
            raft_effect *first = &duplicate(s, i++)->effect;
            if (server_draw(s, 2))
                first->as.hard_state.vote = 0;
            else
                first->as.hard_state.term = saved_term;
        }
        saved_term = save.as.hard_state.term;
    }
}

static void split_appends(server *s)
{
    for (size_t i = 0; i < s->actions_n; i++) {
        if (!is(&s->actions[i], RAFT_FX_APPEND) || s->actions[i].effect.as.append.n < 2 ||
            !server_uses(s, SINGLE_ENTRIES))
            continue;
        action *first = duplicate(s, i), *rest = first + 1;
        first->effect.as.append.n = 1;
        rest->before = rest->effect.as.append.at++;
        rest->before_id = (raft_entry_id){rest->effect.as.append.first++, rest->before->term};
        rest->effect.as.append.n--;
    }
}

/* An append replaces the log from its index on, and the core always appends where it truncates.
 */
static void join_truncations(server *s)
{
    for (size_t i = 0; i < s->actions_n; i++)
        if (is(&s->actions[i], RAFT_FX_TRUNCATE) && !server_uses(s, LONE_TRUNCATION))
            drop(s, i);
}

/* ---- messages, replies and timers -------------------------------------------------------- */

static bool is_eager(const action *a)
{
    return is(a, RAFT_FX_SEND) && !a->effect.as.send.after_writes;
}

static raft_timer timer_of(const action *a)
{
    return is(a, RAFT_FX_ARM) ? a->effect.as.arm.timer : a->effect.as.disarm;
}

static void keep_last_timers(server *s)
{
    bool is_set[RAFT_TIMER_COUNT] = {false};
    for (size_t i = s->actions_n; i--;) {
        if (!is_timer(&s->actions[i]))
            continue;
        const raft_timer timer = timer_of(&s->actions[i]);
        if (is_set[timer])
            drop(s, i);
        is_set[timer] = true;
    }
}

/* A timer that waits for a vote keeps its place after that save. */
static void shuffle(server *s)
{
    const bool moves_timers = !server_has(s, TIMER_AWAITS_VOTE);
    if (moves_timers)
        keep_last_timers(s);
    for (size_t left = s->actions_n; left && s->actions_n > 1; left--) {
        const size_t from = server_draw(s, (uint32_t)s->actions_n);
        const size_t to = server_draw(s, (uint32_t)s->actions_n);
        const action *a = &s->actions[from];
        if (!is_write(a) && !is(a, RAFT_FX_SEND) && (moves_timers || !is_timer(a)) &&
            from != to && server_uses(s, ANY_ORDER))
            move(s, from, to);
    }
}

/* ---- all of it --------------------------------------------------------------------------- */

static bool has_writes(const server *s)
{
    for (size_t i = 0; i < s->actions_n; i++)
        if (is_write(&s->actions[i]))
            return true;
    return false;
}

/* A reason why the call had no effect is true only if it had none. */
static void drop_reasons(server *s)
{
    const bool keeps_reason = s->actions_n == 1 && !server_has(s, SPARSE);
    for (size_t i = s->actions_n; i--;)
        if (is(&s->actions[i], RAFT_FX_IGNORED) && !keeps_reason)
            drop(s, i);
}

static void arrange_writes(server *s)
{
    if (server_has(s, SAVE_LAST) && is_one_write(s))
        save_last(s);
    if (server_has(s, WRITES_FIRST) && move_to_front(s, is_write))
        server_uses(s, WRITES_FIRST);
    if (server_has(s, EAGER_MESSAGES) && !server_writes_at_once(s) &&
        move_to_front(s, is_eager))
        server_uses(s, EAGER_MESSAGES);
    split_saves(s, s->saved_term);
    join_truncations(s);
    split_appends(s);
    s->saved_term = s->core->term;
}

/* A term without a vote need not be durable until something is written or sent in it. */
static void postpone_save(server *s)
{
    size_t save = SIZE_MAX;
    s->owes_save = false;
    for (size_t i = 0; i < s->actions_n; i++) {
        const action *a = &s->actions[i];
        if (is(a, RAFT_FX_HARD_STATE) && save == SIZE_MAX && !a->commit)
            save = i;
        else if (is_write(a) || is(a, RAFT_FX_SEND))
            return;
    }
    s->owes_save = save != SIZE_MAX && !s->core->vote && server_uses(s, LATE_SAVE);
    if (s->owes_save)
        drop(s, save);
}

void server_arrange(server *s)
{
    postpone_save(s);
    drop_reasons(s);
    if (has_writes(s))
        arrange_writes(s);
    if (server_has(s, ANY_ORDER))
        shuffle(s);
}
