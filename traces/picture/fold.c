/* fold.c - what repeats itself is told once.
 *
 * A round is a moment that no message led to, with all that came of it: a heartbeat and its
 * answers, say.  Rounds that change nothing become one line; so do the turns of a loop that
 * bring nothing new, and the chunks of a snapshot. */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/origin.h"
#include "traces/picture/excerpt.h"
#include "traces/typed_fields.h"
#include <stdlib.h>
#include <string.h>

/* ---- rounds ---------------------------------------------------------------------------- */

typedef struct round {
    moment_list all;  /* the first one began it */
    sim_set silent;   /* whose answer did not come */
    bool ended;       /* all messages arrived, or were lost */
    bool has_effects; /* something changed, or is marked */
    bool appends;     /* nothing but appends and heartbeats, none refused */
    bool late;        /* it begins with an answer, which waited for a disk */
} round;

static bool is_root(const moment *m)
{
    return m->kind == MOMENT_NODE && !m->received && !m->shown_in;
}

/* A candidate that tries once more. */
static bool is_retry(const moment *m)
{
    return m->effects && !m->effects->next && m->effects->again;
}

static void follow(const trace *t, round *r, moment *root)
{
    const moment_list empty = {r->all.at, 0, r->all.capacity};
    *r = (round){.all = empty, .ended = true, .appends = true};
    moments_add(&r->all, root);
    for (size_t i = 0; i < r->all.n; i++) {
        const moment *m = r->all.at[i];
        r->has_effects |= (m->effects && !(m == root && is_retry(m))) || m->marks;
        for (const message *x = m->sent; x; x = x->next_sent) {
            r->late |= m == root && message_is_answer(x->send);
            const trace_envelope *is = trace_envelope_of(x->send);
            r->appends &= message_is_append(x->send) && (!is->reply || is->answer == TRACE_YES);
            if (t->foreign && !is->reply && !trace_own(is, "entries", TRACE_TEXTS))
                r->appends &=
                    root->head.first->kind == SIM_EVENT_TIMER; /* else it may have some */
            r->ended &= (x->to || x->waits) && !x->copied && !x->held;
            if (x->to)
                moments_add(&r->all, x->to);
            if (!x->to || x->to->kind == MOMENT_LOSS ||
                (t->foreign && !is->reply && !x->to->sent))
                r->silent |=
                    sim_one(message_is_answer(x->send) ? message_from(x) : message_to(x));
        }
    }
}

/* ---- lines ----------------------------------------------------------------------------- */

static moment *new_line(excerpt *s, const moment *like, fold_kind kind)
{
    moment *m = sim_arena_take(&s->arena, sizeof *m);
    *m = (moment){.kind = MOMENT_FOLD, .column = EVERYWHERE, .count = 1};
    m->head.first = like->head.first;
    m->seq = like->seq;
    m->at_us = like->at_us;
    m->fold.kind = kind;
    m->fold.column = like->column;
    m->fold.sent = like->sent ? like->sent->send : NULL;
    m->fold.why = like->ignored;
    return m;
}

/* A line that stands there already is counted. Only the first few lines and the last one are
 * drawn, so the list stays short. */
static void add_script(moment *to, moment *from)
{
    enum { LINES_KEPT = 32 };
    for (script_line *l = from->script, *next; l; l = next) {
        script_line **at = &to->script;
        next = l->next;
        l->next = NULL;
        for (int i = 0; i < LINES_KEPT && *at && ((*at)->e->line != l->e->line || !l->e->line);
             i++)
            at = &(*at)->next;
        if (*at && l->e->line && (*at)->e->line == l->e->line)
            (*at)->count += l->count;
        else if (!*at || (*at)->e->line <= l->e->line)
            *at = l;
    }
    from->script = NULL;
}

static void put_into(moment *line, moment *m)
{
    if (m->shown_in)
        return;
    m->shown_in = line;
    line->led |= m->led;
    for (const effect *x = m->effects; x; x = x->next) {
        if (x->e->kind == SIM_EVENT_RESPONSE) {
            line->fold.told_last = answer_words(x->e);
            line->fold.told = line->fold.told ? line->fold.told : line->fold.told_last;
        }
        if (x->e->kind != SIM_EVENT_COMMIT)
            continue;
        const uint64_t from = x->e->as->range.from, to = x->e->as->range.to;
        line->fold.first = line->fold.last && line->fold.first < from ? line->fold.first : from;
        line->fold.last = line->fold.last > to ? line->fold.last : to;
    }
    if (line->fold.all)
        line->fold.all_last->next_folded = m;
    else
        line->fold.all = m;
    line->fold.all_last = m;
}

static void put_round(moment *line, const round *r)
{
    for (size_t i = 0; i < r->all.n; i++)
        put_into(line, r->all.at[i]);
    line->fold.count++;
    line->fold.silent |= r->silent;
}

/* What stands at the place of a moment: itself, the line that begins there, or nothing. */
static moment *shown(moment *m)
{
    if (!m->shown_in)
        return m;
    return m->shown_in->seq == m->seq ? m->shown_in : NULL;
}

/* ---- turns of a loop ------------------------------------------------------------------- */

enum {
    TURNS_MIN = 3, /* fewer are drawn one by one */
    LONG_MIN = 20, /* but two of so many moments are not */
    SEEN_MAX = 4096,
};

typedef struct seen { /* what happened before, as numbers */
    uint64_t at[SEEN_MAX];
    size_t n;
} seen;

static bool is_first(seen *k, uint64_t what)
{
    for (size_t i = 0; i < k->n; i++) {
        if (k->at[i] == what)
            return false;
    }
    if (k->n < SEEN_MAX)
        k->at[k->n++] = what;
    return true;
}

static uint64_t number_of(uint64_t kind, uint64_t column, const char *detail)
{
    return sim_hash_bytes(sim_hash_mix(kind, column), detail, strlen(detail));
}

/* Such an event is never folded in a recording, or if it led to the failure. */
static bool is_turning_point(const trace_event *e)
{
    return e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART ||
           (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER);
}

/* What a node did for the first time is worth a look; so is an answer that none was before. Who
 * it is that wins does not matter where one election follows the other. */
static bool shows_new(const excerpt *s, seen *k, const moment *m, bool elects)
{
    const bool is_cause = s->focus.distance && m->led;
    bool is_new =
        m->marks || m->kind >= MOMENT_FAILURE || (is_cause && m->kind == MOMENT_LINKS);
    for (const effect *x = m->effects; x; x = x->next) {
        if (x->e->kind == SIM_EVENT_SEND)
            continue;
        is_new |= (is_cause || trace_is_recording(s->t)) && is_turning_point(x->e);
        const char *detail = effect_detail(x->e);
        const bool anywhere = x->e->kind == SIM_EVENT_COMMIT ||
                              x->e->kind == SIM_EVENT_RESPONSE ||
                              x->e->kind == SIM_EVENT_SNAPSHOT;
        const uint64_t where = (uint64_t)m->column + 1;
        const bool new_here = is_first(k, number_of((uint64_t)x->e->kind, where, detail));
        const bool new_anywhere = is_first(k, number_of((uint64_t)x->e->kind, 0, detail));
        is_new |= anywhere || elects ? new_anywhere : new_here;
    }
    if (m->received && message_is_answer(m->received->send)) {
        const trace_event *send = m->received->send;
        const trace_envelope *reply = trace_envelope_of(send);
        const bool decides = message_is_refusal(send) || message_look(send) == LOOK_VOTE;
        is_new |= is_first(k, number_of(SIM_EVENT_COUNT, decides ? reply->answer : 0, ""));
    }
    return is_new;
}

typedef struct turns { /* one after the other, without anything new */
    size_t from, to;   /* moments */
    uint32_t n;
    size_t moments;
    bool differs; /* the answers of one are not those of the turn before it */
} turns;

/* Adds a moment's answers, to clients and to servers, to those of its turn. */
static void add_answers(const moment *m, uint64_t *to_clients, uint64_t *to_servers)
{
    for (const effect *x = m->effects; x; x = x->next)
        if (x->e->kind == SIM_EVENT_RESPONSE)
            *to_clients = number_of(*to_clients, x->e->as->request.status, answer_words(x->e));
    const trace_envelope *reply = m->received ? trace_envelope_of(m->received->send) : NULL;
    if (reply && reply->reply && reply->answer != TRACE_YES && reply->rpc != TRACE_RPC_SNAPSHOT)
        *to_servers |= UINT64_C(1) << (reply->rpc * 2 + reply->answer);
}

static void fold_turns(excerpt *s, const turns *t)
{
    moment *line = NULL;
    const bool many = t->n >= TURNS_MIN || (t->n == 2 && t->moments >= LONG_MIN);
    for (size_t i = t->from; i < t->to && many; i++) {
        moment *m = s->moments.at[i];
        if (m->shown_in)
            continue;
        line = line ? line : new_line(s, m, m->elects ? FOLD_ELECTIONS : FOLD_TURNS);
        line->fold.term = m->after.term > line->fold.term ? m->after.term : line->fold.term;
        add_script(line, m);
        put_into(line, m);
        line->fold.count = t->n;
        line->fold.differs = t->differs;
    }
}

static void fold_loops(excerpt *s)
{
    seen *k = sim_alloc(sizeof *k);
    turns repeated = {0};
    uint64_t previous = 0;
    for (size_t i = 0, end; i < s->moments.n; i = end) {
        const moment *first = s->moments.at[i];
        bool is_new = !first->again;
        size_t any = 0;
        uint64_t to_clients = 0, to_servers = 0;
        for (end = i; end < s->moments.n && s->moments.at[end]->turn == first->turn; end++) {
            const moment *m = s->moments.at[end];
            any += !m->shown_in;
            add_answers(m, &to_clients, &to_servers);
            is_new |= shows_new(s, k, m, first->elects);
        }
        repeated.differs |= !is_new && any && to_clients + to_servers != previous;
        previous = any ? to_clients + to_servers : previous;
        if (is_new) {
            fold_turns(s, &repeated);
            repeated = (turns){.from = end, .to = end};
        } else {
            repeated.to = end;
            repeated.n += any > 0;
            repeated.moments += any;
        }
    }
    fold_turns(s, &repeated);
    free(k);
}

/* ---- rounds that change nothing -------------------------------------------------------- */

typedef struct attempt { /* what a node tried last */
    const char *type;
    sim_set silent;
    uint32_t times;
} attempt;

/* What everybody answers is drawn three times: there is more to see. */
static bool is_again(attempt *last, const round *r)
{
    const moment *m = r->all.at[0];
    attempt now = {m->sent ? trace_envelope_of(m->sent->send)->type : "", r->silent, 1};
    if (last->type && last->silent == now.silent && strcmp(last->type, now.type) == 0)
        now.times += last->times;
    *last = now;
    return now.times > (now.silent ? 1 : 3);
}

/* The first one that the script asks for is there to be seen. */
static bool is_example(const excerpt *s, const moment *m, sim_set *shown)
{
    const trace_event *cause =
        m->head.first->cause ? &s->t->events[m->head.first->cause - 1] : NULL;
    const sim_set one = UINT64_C(1) << m->column;
    if (!trace_command_is(cause, "heartbeat") || (*shown & one))
        return false;
    *shown |= one;
    return true;
}

/* Joins a line that tells of such rounds already: other lines in between do not matter. */
static void fold_round(excerpt *s, const round *r, fold_kind kind, moment_list *lines)
{
    moment *m = r->all.at[0], *line = NULL;
    lines->n = m->script ? 0 : lines->n;
    for (size_t i = 0; i < lines->n && !line; i++) {
        moment *l = lines->at[i];
        line = l->fold.kind == kind && l->fold.column == m->column ? l : NULL;
    }
    if (!line) {
        line = new_line(s, m, kind);
        moments_add(lines, line);
    }
    if (is_retry(m))
        line->fold.term = m->after.term;
    add_script(line, m);
    put_round(line, r);
}

static void fold_rounds(excerpt *s, round *r)
{
    attempt tried[SIM_NODES_MAX] = {{0}};
    sim_set examples = 0;    /* columns */
    moment_list lines = {0}; /* since the last moment that is drawn */
    moment *nothing = sim_arena_take(&s->arena, sizeof *nothing);
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->shown_in)
            continue;
        if (!is_root(m) || (m->effects && !is_retry(m))) {
            lines.n = 0;
            continue;
        }
        if (!m->ignored && !m->marks && !m->sent && !m->effects) { /* nothing came of it */
            add_script(nothing, m);
            m->shown_in = nothing;
            continue;
        }
        add_script(nothing, m);
        m->script = nothing->script;
        nothing->script = NULL;
        follow(s->t, r, m);
        const bool again = is_again(&tried[m->column], r);
        const bool unchanged = r->ended && !r->has_effects && m->sent;
        if (m->ignored)
            fold_round(s, r, FOLD_TIMERS, &lines);
        else if (unchanged && !r->late && (r->appends || again) && !is_example(s, m, &examples))
            fold_round(s, r, r->appends ? FOLD_HEARTBEATS : FOLD_RETRIES, &lines);
        else
            lines.n = 0;
    }
    free(lines.at);
}

/* ---- rows of requests and of chunks ---------------------------------------------------- */

enum { REQUESTS_MIN = 4, CHUNKS_MIN = 7 };

static bool is_request(const moment *m)
{
    return m->effects && m->effects->e->kind == SIM_EVENT_REQUEST;
}

static bool is_lone_request(const moment *m)
{
    return is_root(m) && is_request(m) && !m->effects->next;
}

/* Requests that came before anything else moved: the first one asks for all, and what is lost
 * at a cut link is drawn once for each server. */
static void fold_requests(const excerpt *s, size_t i)
{
    const moment_list *all = &s->moments;
    moment *first = all->at[i], *lost = NULL;
    sim_set cut = 0;
    size_t requests = 0, end = i;
    for (; end < all->n; end++) {
        moment *m = shown(all->at[end]);
        if (m && is_lone_request(m) && m->column == first->column)
            requests++;
        else if (m && (m->kind != MOMENT_LOSS || m->script))
            break;
    }
    for (size_t j = i + 1; requests >= REQUESTS_MIN && j < end; j++) {
        moment *m = all->at[j];
        if (m->shown_in)
            continue;
        if (m->kind == MOMENT_LOSS) {
            const sim_id to = message_to(m->received);
            lost = lost ? lost : m;
            m->shown_in = m->near && sim_has(cut, to) ? lost : NULL;
            cut |= m->near ? sim_one(to) : 0;
            continue;
        }
        m->shown_in = first;
        first->led |= m->led;
        first->marks |= m->marks;
        first->effects->last = m->effects->e;
        first->effects->count++;
        first->after = m->after;
        add_script(first, m);
    }
}

static bool is_chunk(const moment *m)
{
    return m->kind == MOMENT_NODE && m->received && !m->effects && !m->script &&
           message_look(m->received->send) == LOOK_SNAPSHOT;
}

/* The first and the last one are drawn. */
static void fold_chunks(excerpt *s, size_t i)
{
    moment **at = s->moments.at;
    size_t end = i;
    while (end < s->moments.n && !at[end]->shown_in && is_chunk(at[end]))
        end++;
    if (end - i < CHUNKS_MIN)
        return;
    moment *line = new_line(s, at[i + 1], FOLD_CHUNKS);
    for (size_t j = i + 1; j + 1 < end; j++)
        put_into(line, at[j]);
    line->fold.count = (uint32_t)(end - i) / 2 - 1;
}

static void fold_rows(excerpt *s)
{
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        if (!m->shown_in && is_lone_request(m))
            fold_requests(s, i);
        else if (!m->shown_in && is_chunk(m))
            fold_chunks(s, i);
    }
}

/* ---- much traffic ---------------------------------------------------------------------- */

enum { BUSY_MIN = 40 /* milliseconds with something in them */, TRAFFIC_MIN = 3 };

/* Entries on their way, and answers that decide nothing yet. */
static bool is_traffic(const moment *m)
{
    bool traffic = m->kind == MOMENT_NODE && !m->script && !m->marks &&
                   (!m->received || message_is_append(m->received->send));
    for (const effect *x = m->effects; x; x = x->next)
        traffic &= x->e->kind == SIM_EVENT_SEND || (x->e->kind == SIM_EVENT_COMMIT &&
                                                    look_of_role(m->after.role) != LOOK_LEADER);
    for (const message *x = m->sent; x; x = x->next_sent)
        traffic &= message_is_append(x->send);
    return traffic;
}

/* Where links are slow and commands come fast, a long section tells when something is decided,
 * and how many messages passed in between. */
static void fold_traffic(excerpt *s)
{
    moment **at = s->moments.at;
    uint64_t ms = UINT64_MAX, busy = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        busy += !at[i]->shown_in && at[i]->at_us / 1000 != ms;
        ms = at[i]->shown_in ? ms : at[i]->at_us / 1000;
    }
    for (size_t i = 0, end; i < s->moments.n && busy > BUSY_MIN; i = end + 1) {
        uint32_t n = 0;
        for (end = i; !at[i]->shown_in && end < s->moments.n &&
                      (at[end]->shown_in || is_traffic(at[end]));
             end++)
            n += !at[end]->shown_in;
        moment *line = n >= TRAFFIC_MIN ? new_line(s, at[i], FOLD_TRAFFIC) : NULL;
        for (size_t j = i; line && j < end; j++)
            put_into(line, at[j]);
        if (line)
            line->fold.count = n;
    }
}

/* ---- what is left ---------------------------------------------------------------------- */

/* A message that does not arrive on this picture has a stub where it was sent. */
static void add_in_flight(excerpt *s, moment_list *out, moment *m)
{
    message *oldest = NULL; /* as they were sent */
    for (message *x = m->sent; x; x = x->next_sent) {
        if (x->to)
            continue;
        x->next_received = oldest;
        oldest = x;
    }
    for (message *x = oldest, *next; x; x = next) {
        next = x->next_received;
        x->next_received = NULL;
        moment *stub = sim_arena_take(&s->arena, sizeof *stub);
        *stub = (moment){.kind = MOMENT_LOSS, .column = m->column, .count = 1, .near = true};
        stub->head.first = m->head.first;
        stub->seq = m->seq;
        stub->at_us = m->at_us;
        stub->in_flight = true;
        stub->led = trace_depends_on(&s->focus, x->send->seq);
        stub->reason = x->waits ? "paused" : "in flight";
        if (trace_fate_unknown(s->t, x->send))
            stub->reason = "fate unknown";
        stub->received = stub->received_last = x;
        moments_add(out, stub);
    }
}

/* What dies in the same moment in which an invariant breaks stands above that. */
static void lift_above_failure(moment_list *out)
{
    moment *lost = out->at[out->n - 1];
    for (size_t i = out->n - 1;
         i > 0 && out->at[i - 1]->kind >= MOMENT_FAILURE &&
         out->at[i - 1]->kind != MOMENT_NOTE && out->at[i - 1]->at_us == lost->at_us;
         i--) {
        out->at[i] = out->at[i - 1];
        out->at[i - 1] = lost;
    }
}

void excerpt_fold(excerpt *s)
{
    round r = {0};
    fold_rows(s);
    fold_loops(s);
    fold_rounds(s, &r);
    free(r.all.at);
    fold_traffic(s);
    const moment_list in = s->moments;
    moment_list out = {0};
    for (size_t i = 0; i < in.n; i++) {
        moment *m = in.at[i];
        if (m->effects && m->effects->next && m->effects->next->next)
            effects_join(m, NULL); /* many commits and answers are told at once */
        if (shown(m))
            moments_add(&out, shown(m));
        if (m->kind == MOMENT_LOSS && !m->shown_in)
            lift_above_failure(&out);
        if (moment_shown_in(m)->kind == MOMENT_NODE)
            add_in_flight(s, &out, m);
    }
    free(in.at);
    s->moments = out;
}

/* ---- words ----------------------------------------------------------------------------- */

const char *fold_words(excerpt *s, const moment *line)
{
    sim_arena *a = &s->arena;
    const uint32_t n = line->fold.count;
    const char *count = words_number(a, n), *who = "", *silent = "";
    if (line->fold.column >= 0)
        who = s->t->header.nodes[s->columns[line->fold.column].first - 1];
    if (line->fold.silent)
        silent = words_join(a, ", no answer from ", names_words(s, line->fold.silent), NULL);
    switch (line->fold.kind) {
    case FOLD_HEARTBEATS:
        return words_join(a, who, ": ", count, n > 1 ? " heartbeats" : " heartbeat",
                          *silent ? silent : ", all acknowledged", NULL);
    case FOLD_RETRIES:
        return words_join(
            a, who, ": ", count, " more × ", trace_envelope_of(line->fold.sent)->type, silent,
            line->fold.term ? ", up to T" : NULL, words_number(a, line->fold.term), NULL);
    case FOLD_TIMERS:
        return words_join(a, who, ": ", line->fold.why, n > 1 ? " ×" : NULL, count, NULL);
    case FOLD_CHUNKS:
        return words_join(a, who, ": ", count, " more chunks of the snapshot", NULL);
    case FOLD_TRAFFIC:
        return words_join(a, count, " more appends and answers",
                          line->fold.last ? ": followers commit " : NULL,
                          words_range(a, line->fold.first, line->fold.last), NULL);
    case FOLD_ELECTIONS:
        return words_join(a, count, " more elections, up to T",
                          words_number(a, line->fold.term),
                          line->fold.last ? ": commits " : NULL,
                          words_range(a, line->fold.first, line->fold.last), NULL);
    case FOLD_TURNS:
        break;
    }
    const char *told = line->fold.told, *told_last = line->fold.told_last;
    told = told ? words_join(a, " (", told, " … ", told_last, ")", NULL) : "";
    return words_join(a, line->fold.differs ? "" : "the same ", count, " times more",
                      line->fold.differs ? words_join(a, ", with different answers", told, NULL)
                                         : "",
                      line->fold.last ? ": commits " : NULL,
                      words_range(a, line->fold.first, line->fold.last), NULL);
}
