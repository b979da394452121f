/* queue.c - messages by topic, first in, first out.
 *
 *     put TOPIC MESSAGE   "ok"; a topic that is not there yet begins
 *     get TOPIC           the oldest message, which is gone then; "(none)" when there is none
 *     length TOPIC        how many it holds, 0 when it is not there; also a query
 *     topics              their names in byte order; "(none)" when there are none; also a query
 *
 * PUT and GET are taken as well.  A topic stays when it is empty.  No message may be the text
 * "(none)", since that is what an empty topic answers.
 *
 * Its invariant: no message is lost or doubled.  Messages are numbered by topic, 1, 2, 3 …;
 * those that a topic holds are numbered without a gap from the first that was not got to the
 * last that was put; and over all topics, what was put less what was got is what is held.
 *
 * show lists the topics in byte order, each with its messages, "news=one,two sport=". */
#include "sim/app/apps.h"
#include "sim/app/table.h"
#include "sim/base/hash.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MARK "queue 1"
#define NONE "(none)"

typedef struct message {
    struct message *next;
    uint64_t number;
    size_t len;
    char text[];
} message;

typedef struct topic {
    sim_item item;
    message *first, *last; /* NULL when it is empty */
    uint64_t put, got;     /* so many, ever */
    uint64_t held;         /* the messages themselves, counted */
} topic;

typedef struct queue {
    sim_table topics;
    uint64_t put, got, held; /* over all topics; held counts the messages themselves */
    uint64_t sum;            /* of the hashes of topics and messages */
    const topic *touched;    /* by the last command; NULL: none */
    sim_words words;
} queue;

/* ---- topics and messages ----------------------------------------------------------------- */

static uint64_t topic_hash(const topic *t)
{
    return sim_hash_final(sim_hash_mix(sim_hash_mix(t->item.name_hash, t->put), t->got));
}

static uint64_t message_hash(const topic *t, const message *m)
{
    return sim_hash_bytes(sim_hash_mix(t->item.name_hash, m->number), m->text, m->len);
}

static topic *find(const queue *q, const char *name, size_t len)
{
    return (topic *)sim_table_find(&q->topics, name, len);
}

/* put and got: so many were before. */
static topic *begin(queue *q, const char *name, size_t len, uint64_t put, uint64_t got)
{
    topic *t = (topic *)sim_table_add(&q->topics, name, len);
    t->put = put;
    t->got = got;
    q->put += put;
    q->got += got;
    q->sum += topic_hash(t);
    return t;
}

static void append(queue *q, topic *t, uint64_t number, const char *text, size_t len)
{
    message *m = sim_pool_take(q->topics.pool, sizeof *m + len);
    *m = (message){.number = number, .len = len};
    if (len)
        memcpy(m->text, text, len);
    *(t->last ? &t->last->next : &t->first) = m;
    t->last = m;
    t->held++;
    q->held++;
    q->sum += message_hash(t, m);
}

static void put(queue *q, topic *t, const char *text, size_t len)
{
    q->sum -= topic_hash(t);
    t->put++;
    q->put++;
    q->sum += topic_hash(t);
    append(q, t, t->put, text, len);
}

/* Takes the oldest message out; there is one. */
static void take(queue *q, topic *t, sim_text *answer)
{
    message *m = t->first;
    if (answer)
        sim_text_add(answer, m->text, m->len);
    q->sum -= message_hash(t, m) + topic_hash(t);
    t->got++;
    q->got++;
    t->held--;
    q->held--;
    q->sum += topic_hash(t);
    t->first = m->next;
    if (!t->first)
        t->last = NULL;
    sim_pool_give(q->topics.pool, m, sizeof *m + m->len);
}

static void *queue_create(sim_pool *pool)
{
    queue *q = sim_pool_alloc(pool, sizeof *q);
    q->topics = (sim_table){.pool = pool, .item_bytes = sizeof(topic)};
    q->words.text.pool = pool;
    return q;
}

/* ---- commands ---------------------------------------------------------------------------- */

static void do_put(queue *q, sim_text *answer)
{
    const sim_words *w = &q->words;
    if (sim_words_is(w, 2, NONE)) {
        sim_answer(answer, "error: " NONE " is what an empty topic answers, no message");
        return;
    }
    topic *t = find(q, w->at[1], w->len[1]);
    if (!t)
        t = begin(q, w->at[1], w->len[1], 0, 0);
    put(q, t, w->at[2], w->len[2]);
    q->touched = t;
    sim_answer(answer, "ok");
}

static void do_get(queue *q, sim_text *answer)
{
    topic *t = find(q, q->words.at[1], q->words.len[1]);
    q->touched = t;
    if (t && t->first)
        take(q, t, answer);
    else
        sim_answer(answer, NONE);
}

/* False: it is no query. */
static bool ask(const queue *q, const sim_words *w, sim_text *answer)
{
    if (w->n == 1 && sim_words_is(w, 0, "topics")) {
        sim_table_names(&q->topics, "=,", answer);
        return true;
    }
    if (w->n != 2 || !sim_words_is(w, 0, "length"))
        return false;
    const topic *t = find(q, w->at[1], w->len[1]);
    if (answer)
        sim_text_u64(answer, t ? t->held : 0);
    return true;
}

static void queue_apply(void *self, const uint8_t *command, uint32_t bytes, sim_text *answer)
{
    queue *q = self;
    sim_words *w = &q->words;
    q->touched = NULL;
    if (!sim_words_split(w, command, bytes))
        sim_answer(answer, "error: the quotes do not close");
    else if (w->n == 3 && (sim_words_is(w, 0, "put") || sim_words_is(w, 0, "PUT")))
        do_put(q, answer);
    else if (w->n == 2 && (sim_words_is(w, 0, "get") || sim_words_is(w, 0, "GET")))
        do_get(q, answer);
    else if (!ask(q, w, answer))
        sim_answer(answer,
                   "error: expected put TOPIC MESSAGE, get TOPIC, length TOPIC or topics");
}

static void queue_query(const void *self, const char *query, size_t len, sim_text *answer)
{
    sim_words w = {0};
    if (len > UINT32_MAX || !sim_words_split(&w, (const uint8_t *)query, (uint32_t)len) ||
        !ask(self, &w, answer))
        sim_answer(answer, "error: expected length TOPIC or topics");
    sim_text_free(&w.text);
}

/* ---- the whole --------------------------------------------------------------------------- */

static uint64_t queue_hash(const void *self)
{
    const queue *q = self;
    return sim_hash_final(sim_hash_mix(q->sum, q->topics.n));
}

/* The numbers of what a topic holds, at both of its ends. */
static bool is_numbered(const topic *t)
{
    if (!t->first || !t->last)
        return t->put == t->got && !t->first && !t->last;
    return t->first->number == t->got + 1 && t->last->number == t->put && !t->last->next &&
           (!t->first->next || t->first->next->number == t->got + 2);
}

static const char *queue_check(const void *self, sim_text *out)
{
    const queue *q = self;
    if (q->put - q->got != q->held)
        sim_text_format(out,
                        "a message was lost or doubled: %" PRIu64 " were put and %" PRIu64
                        " got, but %" PRIu64 " are held",
                        q->put, q->got, q->held);
    else if (q->touched && !is_numbered(q->touched))
        sim_text_format(out,
                        "a message was lost or doubled: a topic of which %" PRIu64
                        " were put and %" PRIu64 " got is numbered with gaps",
                        q->touched->put, q->touched->got);
    else
        return NULL;
    return out->at;
}

static void queue_snapshot(const void *self, sim_text *out)
{
    const queue *q = self;
    sim_item **all = sim_table_sorted(&q->topics);
    const size_t from = sim_pack_begin(out, MARK);
    sim_pack_number(out, q->topics.n);
    for (size_t i = 0; i < q->topics.n; i++) {
        const topic *t = (const topic *)all[i];
        sim_pack_text(out, t->item.name.at, t->item.name.len);
        sim_pack_number(out, t->put);
        sim_pack_number(out, t->got);
        sim_pack_number(out, t->held);
        for (const message *m = t->first; m; m = m->next)
            sim_pack_text(out, m->text, m->len);
    }
    sim_pack_end(out, from);
    free(all);
}

/* A topic with its messages; NULL when the bytes are bad. */
static topic *unpack_topic(queue *q, sim_unpacker *u, const topic *before)
{
    size_t len;
    const char *name = sim_unpack_text(u, &len);
    const uint64_t n = sim_unpack_number(u), got = sim_unpack_number(u);
    uint64_t left = sim_unpack_count(u, 8);
    sim_unpack_rises(u, before ? &before->item.name : NULL, name, len);
    if (u->bad)
        return NULL;
    topic *t = begin(q, name, len, n, got);
    for (uint64_t number = got + 1; left && !u->bad; left--, number++) {
        const char *text = sim_unpack_text(u, &len);
        append(q, t, number, text, len);
    }
    return u->bad ? NULL : t;
}

static bool queue_restore(void *self, const uint8_t *bytes, uint64_t n)
{
    queue *q = self;
    sim_unpacker u = sim_unpack_begin(bytes, n, MARK);
    const topic *before = NULL;
    for (uint64_t left = sim_unpack_count(&u, 32); left && !u.bad; left--)
        if (!(before = unpack_topic(q, &u, before)))
            u.bad = true;
    return sim_unpack_ends(&u);
}

static void queue_show(const void *self, sim_text *out)
{
    const queue *q = self;
    sim_item **all = sim_table_sorted(&q->topics);
    sim_text_add(out, "", 0);
    for (size_t i = 0; i < q->topics.n; i++) {
        if (i)
            sim_text_char(out, ' ');
        sim_word_show(out, all[i]->name.at, all[i]->name.len, "=,");
        sim_text_char(out, '=');
        const message *first = ((const topic *)all[i])->first;
        for (const message *m = first; m; m = m->next) {
            if (m != first)
                sim_text_char(out, ',');
            sim_word_show(out, m->text, m->len, "=,");
        }
    }
    free(all);
}

static uint64_t queue_size(const void *self)
{
    const queue *q = self;
    return q->topics.n + q->held;
}

static const sim_app_command queue_commands[] = {
    {"put TOPIC MESSAGE", "ok; creates the topic if necessary", false},
    {"get TOPIC", "the oldest message, which is removed, or (none)", false},
    {"length TOPIC", "the number of messages; 0 if the topic does not exist", true},
    {"topics", "the names in byte order, or (none)", true},
    {NULL, NULL, false},
};

const sim_app sim_app_queue = {
    .name = "queue",
    .summary = "a first-in, first-out queue for each topic; get returns the message or (none)",
    .text = "PUT and GET are also accepted. The text (none) is not allowed as a message. The "
            "invariant is that no message is lost or duplicated: the messages of a topic are "
            "numbered consecutively. The state lists the topics in byte order, each with its "
            "messages: news=one,two sport=.",
    .commands = queue_commands,
    .create = queue_create,
    .apply = queue_apply,
    .query = queue_query,
    .snapshot = queue_snapshot,
    .restore = queue_restore,
    .check = queue_check,
    .hash = queue_hash,
    .show = queue_show,
    .size = queue_size,
};
