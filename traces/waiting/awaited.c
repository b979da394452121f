/* awaited.c - finds out what a failed condition, or a cluster as a whole, waits for.
 *
 * A stored trace has only the text of a condition. Its words select the explanation; whether
 * the condition holds was decided by the run. */
#include "traces/model/rules.h"
#include "traces/waiting/inquiry.h"

enum { WORDS_MAX = 256 };

/* Splits at blanks outside quotes. Unused places hold "", so looking ahead is safe. */
static const char **split(inquiry *q, const char *text)
{
    enum { PLACES = WORDS_MAX + 4 };
    const char **words = (const char **)sim_arena_take(&q->arena, PLACES * sizeof *words);
    for (int i = 0; i < PLACES; i++) {
        size_t len = 0;
        text += strspn(text, " ");
        for (bool quoted = false; i < WORDS_MAX && text[len] && (quoted || text[len] != ' ');
             len++) {
            quoted ^= text[len] == '"';
            len += text[len] == '\\' && text[len + 1];
        }
        words[i] = sim_arena_text(&q->arena, text, len);
        text += len;
    }
    return words;
}

/* list: words with a blank between them. */
static bool is(const char *word, const char *list)
{
    for (size_t len; (len = strcspn(list, " ")); list += len + (list[len] != '\0'))
        if (strlen(word) == len && memcmp(word, list, len) == 0)
            return true;
    return false;
}

static bool has_findings(const inquiry *q)
{
    return q->sentences_n > q->earlier_sentences || q->explained;
}

/* ---- the cluster ---- */

static sim_set members_of_leader(const inquiry *q)
{
    return wait_voters(q, q->leader) | q->servers[q->leader].members.learners;
}

static void explain_laggard(inquiry *q, uint32_t stage)
{
    if (!q->leader) {
        wait_for_election(q, q->all);
        return;
    }
    const sim_set members = members_of_leader(q);
    for (sim_id id = 0; !has_findings(q) && (id = sim_next(members & q->running, id));)
        if (!(wait_node(q, id)->unknown & (stage | SIM_STATE_LAST)))
            wait_for_entry(q, id, stage, 0);
    if (has_findings(q))
        wait_blame_paths(q, q->leader, members, true);
}

static void explain_cluster(inquiry *q)
{
    const wait_request open = wait_find_request(q, NULL);
    if (open.attempt && !open.response && q->leader)
        wait_for_request(q, open);
    else
        explain_laggard(q, q->t->foreign ? SIM_STATE_COMMIT : SIM_STATE_APPLIED);
}

/* ---- conditions ---- */

static void explain_membership(inquiry *q, sim_id id)
{
    const wait_server *leader = &q->servers[q->leader];
    const wait_request open = wait_find_request(q, NULL);
    if (q->leader && leader->members.outgoing && !open.attempt &&
        leader->config_index <= wait_node(q, q->leader)->commit) {
        wait_cite(q, leader->committed);
        wait_say(q, WAIT_DETAIL, "the joint configuration is committed and waits for `leave`");
    } else if (open.attempt) {
        wait_for_request(q, open);
    } else if (q->leader && leader->config_index != q->servers[id].config_index) {
        wait_for_entry(q, id, SIM_STATE_APPLIED, 0);
    } else if (q->request) {
        const wait_request last = wait_request_of(q, q->request);
        if (last.response && last.response->as->request.status != SIM_STATUS_OK)
            wait_for_request(q, last);
    }
}

static void explain_role(inquiry *q, sim_id id, const char *role)
{
    if (!wait_node(q, id)->crashed && strcmp(wait_node(q, id)->role, role) == 0)
        return;
    if (wait_role_is(q, id, SIM_LEADER))
        wait_for_step_down(q, id);
    else if (is(role, "follower"))
        wait_for_contact(q, id);
    else
        wait_for_leadership(q, id);
}

/* Of a quoted log, such as "1@1 2@1". */
static uint64_t last_index_in(const char *log)
{
    const char *blank = strrchr(log, ' ');
    uint64_t index = 0;
    trace_parse_u64(blank ? blank + 1 : log + (*log == '"'), &index);
    return index;
}

/* Says nothing if the server has reached or passed what the predicate at `word` asks for. */
static void explain_predicate(inquiry *q, sim_id id, const char *const *word)
{
    const trace_node *n = wait_node(q, id);
    const struct {
        const char *word;
        uint32_t stage;
        uint64_t value;
    } indexes[] = {{"last", SIM_STATE_LAST, n->last.index},
                   {"durable", SIM_STATE_DURABLE, n->durable},
                   {"commit", SIM_STATE_COMMIT, n->commit},
                   {"applied", SIM_STATE_APPLIED, n->applied}};
    uint64_t number = 0;
    trace_parse_u64(is(word[1], "at") && is(word[2], "least") ? word[3] : word[1], &number);
    for (size_t i = 0; i < sizeof indexes / sizeof *indexes; i++)
        if (is(*word, indexes[i].word) && indexes[i].value < number)
            wait_for_entry(q, id, indexes[i].stage, number);
    const sim_id named = is(word[1], "leader") ? q->leader : wait_id(q, word[1]);
    if (is(*word, "leader follower candidate pre_candidate")) {
        explain_role(q, id, *word);
    } else if (is(*word, "term") && n->term < number) {
        if (!q->leader)
            wait_for_leadership(q, id);
        else if (wait_node(q, q->leader)->term >= number)
            wait_for_contact(q, id);
    } else if (is(*word, "follows") && named && named != wait_id(q, n->leader)) {
        if (named == q->leader)
            wait_for_contact(q, id);
        else
            wait_for_leadership(q, named);
    } else if (is(*word, "vote") && named && !*n->vote) {
        if (wait_blame_paths(q, named, sim_one(id), false) && named != q->leader)
            wait_for_leadership(q, named);
    } else if ((is(*word, "log") && (q->leader || last_index_in(word[1]) > n->last.index)) ||
               (is(*word, "last") && number == n->last.index && q->leader)) {
        wait_for_entry(q, id, SIM_STATE_LAST, number);
    } else if (is(*word, "state sessions snapshot first")) {
        wait_for_entry(q, id, SIM_STATE_APPLIED, 0);
        if (!has_findings(q) && wait_find_request(q, NULL).attempt)
            wait_for_request(q, wait_find_request(q, NULL));
    } else if (is(*word, "config learners learner")) {
        explain_membership(q, id);
    } else if (is(*word, "transferring") && !named && q->servers[id].transfer) {
        wait_for_step_down(q, id);
    } else if (is(*word, "has")) {
        const wait_request request = wait_find_request(q, word[1]);
        if (request.index)
            wait_for_entry(q, id, SIM_STATE_LAST, request.index);
        else if (request.attempt)
            wait_for_request(q, request);
    } else if (is(*word, "sees") && named && id == q->leader && !is(word[4], "most")) {
        wait_for_entry(q, named, SIM_STATE_LAST, 0);
        wait_blame_paths(q, id, sim_one(named), true);
    } else if (is(*word, "up")) {
        wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_PAUSED);
    }
}

static bool ends_atom(const char *word)
{
    return !*word || is(word, "and or");
}

/* One part of a condition. Says nothing unless `found` is about that part. */
static void explain_atom(inquiry *q, const char *const *word, const char *const *found)
{
    const sim_id subject = wait_id(q, found[0]);
    const bool of_leader = is(found[0], "leader") || (!subject && !q->leader);
    if (is(word[0], "no not")) {
        const sim_id id = subject ? subject : wait_id(q, found[1]);
        if (id && (is(word[1], "leader") || is(word[2], "leader")) &&
            wait_role_is(q, id, SIM_LEADER))
            wait_for_step_down(q, id);
    } else if (is(word[0], "leader") && wait_id(q, word[1]) && ends_atom(word[2])) {
        if (of_leader && wait_id(q, word[1]) != q->leader)
            wait_for_leadership(q, wait_id(q, word[1]));
    } else if (is(word[0], "leader") && of_leader && !q->leader) {
        wait_for_election(q, q->all);
    } else if (is(word[1], "equal") || is(word[2], "equal")) {
        explain_laggard(q, is(word[0], "logs") ? SIM_STATE_LAST : SIM_STATE_APPLIED);
        wait_blame(q, members_of_leader(q), WAIT_DOWN, WAIT_PAUSED);
    } else if (subject) {
        bool meant = is(*word, "leader") && subject == q->leader;
        for (word += is(*word, "leader");
             wait_id(q, *word) || is(*word, "all others followers"); word++)
            meant |= !wait_id(q, *word) || wait_id(q, *word) == subject;
        for (; meant && !ends_atom(*word) && !has_findings(q);
             word += is(*word, "follows vote has") ? 2 : 1)
            explain_predicate(q, subject, word);
    } else if (strcmp(word[0], found[0]) == 0 && !is(found[1], "ok") &&
               (is(word[1], "ok committed") || is(found[1], "pending"))) {
        wait_request request = wait_find_request(q, word[0]);
        if (!request.attempt && is(found[1], "pending")) {
            wait_say(q, WAIT_SUBJECT, "request '%s' is queued behind another of its client",
                     word[0]);
            request = wait_find_request(q, NULL);
        }
        if (request.attempt)
            wait_for_request(q, request);
    }
}

static const char **next_atom(const char **word)
{
    while (!ends_atom(*word))
        word++;
    return word + (**word != '\0');
}

/* Returns whether the explanation is known to be about the condition. */
static bool explain_condition(inquiry *q, const char *expected, const char *actual, bool *waits)
{
    const char **words = split(q, expected);
    const trace_event *last = q->seq ? &q->t->events[q->seq - 1] : NULL;
    const char *command =
        last && q->command && q->command->line == last->line ? q->command->as->text.text : "";
    if (wait_starts_with(command, "never") && last->kind == SIM_EVENT_EXPECT)
        return true;
    bool explained = false;
    for (const char **found = split(q, actual); **found; found = next_atom(found)) {
        q->earlier_sentences = q->sentences_n;
        q->explained = false;
        for (const char **word = words; **word && !has_findings(q); word = next_atom(word))
            explain_atom(q, word, found);
        explained |= q->explained;
    }
    q->earlier_sentences = 0;
    q->explained = explained;
    if (has_findings(q))
        return true;
    *waits = *command || (is(words[0], "sent event message") &&
                          (wait_starts_with(actual, "no ") || strstr(actual, " 0 times")));
    if (*waits)
        explain_cluster(q);
    return false;
}

static bool conclude(inquiry *q, bool waits, bool certain, trace_waiting *out)
{
    *out = (trace_waiting){.unknown = waits && !(q->explained && certain)};
    if (waits) {
        wait_say_obstacles(q);
        if (out->unknown)
            wait_say(q, WAIT_DETAIL, "%s",
                     q->explained ? "whether this is the cause is unknown"
                                  : "the cause is unknown");
        wait_pack(q, out);
    }
    wait_close(q);
    return waits;
}

bool trace_why_waiting(const trace *t, uint64_t seq, const char *expected, const char *actual,
                       trace_waiting *out)
{
    seq = seq < t->events_n ? seq : t->events_n;
    const trace_event *e = seq ? &t->events[seq - 1] : NULL;
    if (!expected && e && e->kind == SIM_EVENT_EXPECT && !e->as->expect.passed) {
        expected = e->as->expect.condition;
        actual = e->as->expect.actual;
    }
    inquiry *q = wait_open(t, seq);
    bool waits = false, certain = true;
    if (t->imported)
        waits = wait_for_logged_leader(q);
    else if (expected)
        certain = explain_condition(q, expected, trace_or_empty(actual), &waits);
    else
        explain_cluster(q);
    return conclude(q, waits || has_findings(q), certain, out);
}

/* ---- recordings ---- */

static bool is_old(const inquiry *q, const trace_event *e)
{
    return e && q->now_us - e->at_us >= TRACE_STUCK_US;
}

static bool election_is_stuck(inquiry *q)
{
    uint64_t elections = 0;
    bool old = false;
    for (sim_id id = 0; (id = sim_next(q->running, id));) {
        const wait_server *s = &q->servers[id];
        elections = s->elections > elections ? s->elections : elections;
        old |= s->elections && is_old(q, s->first_election);
    }
    if (elections)
        wait_for_election(q, q->all);
    return elections > 2 || old || q->blocked;
}

static bool leader_is_stuck(inquiry *q)
{
    const wait_server *s = &q->servers[q->leader];
    const trace_node *leader = wait_node(q, q->leader);
    const wait_request open = wait_find_request(q, NULL);
    const bool has_logs = q->t->has[SIM_EVENT_APPEND] && q->t->has[SIM_EVENT_COMMIT] &&
                          !(leader->unknown & (SIM_STATE_LAST | SIM_STATE_COMMIT));
    if (has_logs && leader->commit < leader->last.index) {
        wait_for_entry(q, q->leader, SIM_STATE_COMMIT, leader->commit + 1);
        return is_old(q, s->backlog) || !wait_reaches_quorum(q, q->leader);
    }
    if (!open.response && is_old(q, open.attempt) &&
        open.attempt->seq > wait_seq(s->committed)) {
        wait_for_request(q, open);
        return q->blocked || q->t->has[SIM_EVENT_RESPONSE];
    }
    sim_set loyal = q->all;
    for (sim_id id = 0; (id = sim_next(members_of_leader(q) & q->running, id));) {
        const trace_node *n = wait_node(q, id);
        const trace_event *appended = q->servers[id].appended;
        if (has_logs && !(n->unknown & SIM_STATE_LAST) && n->last.index < leader->commit &&
            is_old(q, s->committed) && (!appended || is_old(q, appended))) {
            wait_for_entry(q, id, SIM_STATE_LAST, 0);
            return true;
        }
        loyal &= q->servers[id].elections > 2 && wait_campaigns(q, id) ? ~sim_one(id) : q->all;
    }
    const sim_set voters = wait_voters(q, q->leader);
    return 2 * sim_count(loyal & voters) <= sim_count(voters) && election_is_stuck(q);
}

bool trace_ends_stuck(const trace *t, trace_waiting *out)
{
    *out = (trace_waiting){0};
    if (t->imported)
        return trace_why_waiting(t, t->events_n, NULL, NULL, out);
    if (t->first_failure)
        return t->events[t->first_failure - 1].kind == SIM_EVENT_EXPECT &&
               trace_why_waiting(t, t->first_failure, NULL, NULL, out);
    if (!trace_is_recording(t) || !t->has[SIM_EVENT_ROLE])
        return false;
    inquiry *q = wait_open(t, t->events_n);
    return conclude(q, q->leader ? leader_is_stuck(q) : election_is_stuck(q), true, out);
}
