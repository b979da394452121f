/* summary_legend.c - the legend of a summary's page: each sign that it has, and no other. */
#include "traces/picture/summary_page.h"

#include <assert.h>

typedef enum legend_item {
    LEADER,
    CANDIDATE,
    FOLLOWER,
    SPARE,
    UNKNOWN_ROLE,
    DOWN,
    LEARNER,
    PAUSED,
    REMOVED,
    GROUP,
    CUT_LINK,
    TERM,
    NO_TERM,
    VOTES,
    COPIES,
    CRASH,
    NO_ARRIVAL,
    DOT,
    CIRCLE,
    STOPPED,
    FAULT,
    READ,
    FACT,
    HARMFUL,
    SNAPSHOT,
    ENTRY,
    VARIANT,
    GONE,
    EVIDENCE,
    UNCOMMITTED,
    COMMITTED,
    ONE_WAY,
    FOLDED,
    LOAD_OMITTED,
    LEGEND_ITEMS
} legend_item;

static const char *const texts[LEGEND_ITEMS] = {
    [LEADER] = "green: leader",
    [CANDIDATE] = "yellow: candidate",
    [FOLLOWER] = "gray: follower",
    [SPARE] = "thin: no member",
    [UNKNOWN_ROLE] = "thin: role unknown",
    [DOWN] = "dotted: down",
    [LEARNER] = "short dashes: learner",
    [PAUSED] = "short dashes: paused",
    [REMOVED] = "long dashes: removed",
    [GROUP] = "frame: partition",
    [CUT_LINK] = "orange: cut link",
    [TERM] = "T2: term 2",
    [NO_TERM] = "?: pre-vote or several terms",
    [VOTES] = "dashed arrow: votes",
    [COPIES] = "arrow: delivered",
    [CRASH] = "×: crash",
    [NO_ARRIVAL] = "line to ×: dropped or held",
    [DOT] = "dot: involved",
    [CIRCLE] = "circle: recovery or setting",
    [STOPPED] = "II: paused",
    [FAULT] = "disk, app: its fault begins",
    [READ] = "read: a query",
    [FACT] = "① ②: these conflict",
    [HARMFUL] = "!: broken rule, or loss",
    [SNAPSHOT] = "≤2: snapshot up to index 2",
    [ENTRY] = "2@1: index 2, term 1",
    [VARIANT] = "2@1a, 2@1b: different contents",
    [GONE] = "red rim: lost",
    [EVIDENCE] = "red in a log: evidence",
    [UNCOMMITTED] = "faint: not committed",
    [COMMITTED] = "underlined: committed",
    [ONE_WAY] = "››: only this way works",
    [FOLDED] = "routine messages are folded",
    [LOAD_OMITTED] = "the load's later requests are left out",
};

/* The words of its row explain such a sign, or a Raft engineer knows it.  A story omits these.
 */
static const legend_item familiar[] = {
    LEADER, CANDIDATE, FOLLOWER, DOWN,  GROUP, TERM,     CRASH, VOTES,   COPIES, NO_ARRIVAL,
    DOT,    CIRCLE,    STOPPED,  FAULT, READ,  SNAPSHOT, FACT,  NO_TERM, GONE};
/* A story omits as many of these, in this order, as it must to fit its lines. */
static const legend_item dispensable[] = {HARMFUL,     PAUSED,       REMOVED,   LEARNER,
                                          SPARE,       UNKNOWN_ROLE, CUT_LINK,  ONE_WAY,
                                          UNCOMMITTED, EVIDENCE,     COMMITTED, VARIANT};
enum { STORY_LINES_MAX = 2 };

static void find_lifelines(const layout *l, const node_state *columns, bool *has)
{
    for (const node_state *n = columns; n < columns + l->s->columns_n; n++) {
        const legend_item item = n->down                            ? DOWN
                                 : node_is_gone(n)                  ? REMOVED
                                 : n->role_id == TRACE_ROLE_UNKNOWN ? UNKNOWN_ROLE
                                 : n->role_id == SIM_LEADER         ? LEADER
                                 : n->role_id == SIM_LEARNER        ? LEARNER
                                 : n->role_id != SIM_FOLLOWER       ? CANDIDATE
                                 : n->outside                       ? SPARE
                                                                    : FOLLOWER;
        has[item] = true;
        has[PAUSED] |= n->paused && !n->down;
    }
}

static void find_logs(const layout *l, const node_state *columns, bool *has)
{
    for (const node_state *n = columns; n < columns + l->s->columns_n; n++) {
        const bool has_entries = n->log && n->log->at.index > n->snapshot.index;
        has[SNAPSHOT] |= n->snapshot.index != 0;
        has[ENTRY] |= has_entries;
        has[COMMITTED] |= has_entries && n->commit > n->snapshot.index;
        has[UNCOMMITTED] |= has_entries && n->log->at.index > n->commit;
        has[EVIDENCE] |= has_entries && (l->s->focus.evidence[0] || l->s->focus.evidence[1]);
    }
}

static void find_sign(const layout *l, const row_sign *sign, bool *has)
{
    static const legend_item of_boxes[] = {[BOX_TERM] = TERM,         [BOX_NO_TERM] = NO_TERM,
                                           [BOX_ENTRY] = ENTRY,       [BOX_GONE] = ENTRY,
                                           [BOX_SNAPSHOT] = SNAPSHOT, [BOX_READ] = READ,
                                           [BOX_STOPPED] = STOPPED,   [BOX_FAULT] = FAULT};
    const sign_kind kind = sign->nodes ? summary_sign_kind(l, sign) : SIGN_NONE;
    if (kind == SIGN_DOT)
        has[strcmp(sign->css, "b") == 0 ? CIRCLE : DOT] = true;
    has[GONE] |= sign->box == BOX_GONE;
    has[CRASH] |= kind == SIGN_CROSS;
    if (kind == SIGN_RING)
        has[*sign->text == '!' ? HARMFUL : FACT] = true;
    if (kind == SIGN_BOX) {
        assert(sign->box);
        has[of_boxes[sign->box]] = true;
    }
}

static void find_row(const layout *l, const moment *m, bool *has)
{
    const summary_row *row = m->summary;
    find_lifelines(l, row->after, has);
    find_sign(l, &row->sign, has);
    if (row->kind == ROW_LOGS)
        find_logs(l, row->after, has);
    if (row->arrows.peers)
        has[row->arrows.lost ? NO_ARRIVAL : row->arrows.inward ? VOTES : COPIES] = true;
    has[CANDIDATE] |= row->look == LOOK_CANDIDATE;
}

/* A line ends only between two items.  Returns the height. */
static int32_t draw_items(const layout *l, const bool *has, sim_text *o, int32_t y)
{
    const int32_t room = length_min(l->width, TRACE_PICTURE_WIDTH * PX) - (2 * SHEET_EDGE);
    int32_t height = 0;
    for (int i = 0; i < LEGEND_ITEMS;) {
        const char *line = "";
        for (; i < LEGEND_ITEMS; i++) {
            if (!has[i])
                continue;
            const char *longer =
                words_join(&l->s->arena, line, *line ? " · " : "", texts[i], NULL);
            if (*line && words_width(longer, 10, false) > room)
                break;
            line = longer;
        }
        height += summary_line(l);
        if (o)
            svg_text(o, "d", SHEET_EDGE, y + height - (2 * PX), SVG_START, line);
    }
    return height;
}

static bool has_one_way_cut(const layout *l, int32_t from, int32_t to)
{
    for (int32_t i = from; i < to; i++) {
        const server_cuts *cuts = l->rows[i].cuts;
        for (sim_id id = 1; cuts && id <= (sim_id)l->s->t->header.nodes_n; id++)
            for (sim_id peer = 0; (peer = sim_next(cuts[id].inside, peer));)
                if (!sim_has(cuts[peer].inside, id))
                    return true;
    }
    return false;
}

static void shorten_for_story(const layout *l, bool *has)
{
    for (size_t i = 0; i < sizeof familiar / sizeof *familiar; i++)
        has[familiar[i]] = false;
    for (size_t i = 0; i < sizeof dispensable / sizeof *dispensable; i++)
        if (draw_items(l, has, NULL, 0) > STORY_LINES_MAX * summary_line(l))
            has[dispensable[i]] = false;
}

int32_t summary_legend_draw(const layout *l, int32_t from, int32_t to, sim_text *o, int32_t y)
{
    bool has[LEGEND_ITEMS] = {false};
    /* The lifelines and the cuts begin as the row before has left them. */
    find_lifelines(l, from ? l->rows[from - 1].moments->summary->after : l->s->summary_start,
                   has);
    for (int32_t i = from - 1; i < to; i++) {
        const server_cuts *cuts = i < 0 ? l->s->cuts : l->rows[i].cuts;
        has[GROUP] |= cuts && trace_cuts_outside(l->s->t, cuts);
        has[CUT_LINK] |= partial_cuts_exist(l, cuts);
        if (i >= from)
            find_row(l, l->rows[i].moments, has);
    }
    has[VARIANT] = has[ENTRY] && l->s->variants.n;
    has[ONE_WAY] = l->s->options.story && has[CUT_LINK] && has_one_way_cut(l, from, to);
    if (l->s->options.story && !l->s->t->imported)
        has[FOLDED] = true;
    has[LOAD_OMITTED] = l->s->has_told_load && (size_t)l->rows_n < l->s->moments.n;
    if (l->s->options.story)
        shorten_for_story(l, has);
    return draw_items(l, has, o, y);
}
