/* session.c - see session.h. */
#include "scenarios/lang/session.h"
#include "scenarios/lang/parser.h"
#include "scenarios/lang/run.h"
#include "sim/accepted_loss.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* The steps of one text; none if it has a mistake. */
typedef struct passage {
    lang_step *steps;
    size_t n;
} passage;

struct scenario_book {
    lang_parser *parser;
    scenario_diagnostics mistakes;
    passage head;
    sim_key_table forms;
    passage *passages; /* by the number of their form */
    size_t passages_capacity;
    size_t steps_n;
    sim_text form, line, command; /* of the latest text */
};

/* Moves the steps that were just parsed to where further parsing cannot reach them. */
static passage take_steps(scenario_book *book)
{
    scenario *s = book->parser->s;
    const passage taken = {sim_arena_take(&s->arena, (s->steps_n + 1) * sizeof *s->steps),
                           s->steps_n};
    if (taken.n)
        memcpy(taken.steps, s->steps, taken.n * sizeof *s->steps);
    free(s->steps);
    s->steps = taken.steps;
    book->steps_n += taken.n;
    return taken;
}

scenario_book *scenario_book_new(const char *head, const char *const *requests)
{
    scenario_book *book = sim_alloc(sizeof *book);
    book->mistakes.is_lenient = true;
    book->parser = lang_parser_new("", head, strlen(head), &book->mistakes);
    lang_parse_head(book->parser, "");
    assert(!book->mistakes.errors);
    for (; *requests; requests++)
        lang_request_named(book->parser, *requests);
    book->head = take_steps(book);
    return book;
}

void scenario_book_free(scenario_book *book)
{
    if (!book)
        return;
    book->parser->s->steps = NULL; /* they are in the arena */
    scenario_free(book->parser->s);
    free(book->parser);
    scenario_diagnostics_free(&book->mistakes);
    sim_key_table_free(&book->forms);
    sim_text_free(&book->form);
    sim_text_free(&book->line);
    sim_text_free(&book->command);
    free(book->passages);
    free(book);
}

const scenario *scenario_book_head(const scenario_book *book)
{
    return book->parser->s;
}

size_t scenario_book_steps_n(const scenario_book *book)
{
    return book->steps_n;
}

static passage parse_passage(scenario_book *book, const char *lines)
{
    scenario *s = book->parser->s;
    const uint64_t reported = book->mistakes.reported;
    s->steps = NULL;
    s->steps_n = s->steps_capacity = 0;
    lang_unroll_more(book->parser, sim_arena_text(&s->arena, lines, strlen(lines)));
    if (book->mistakes.reported > reported)
        s->steps_n = 0;
    return take_steps(book);
}

static uint32_t number_of_form(scenario_book *book, const char *form, size_t len,
                               const char *lines)
{
    const uint32_t known = book->forms.n;
    const uint32_t number = sim_key_number(&book->forms, form, len);
    if (book->forms.n > known) {
        book->passages = sim_grow(book->passages, &book->passages_capacity, (size_t)number + 1,
                                  sizeof *book->passages);
        book->passages[number] = parse_passage(book, lines);
    }
    return number;
}

static void set_text(sim_text *text, const char *from, const char *to)
{
    sim_text_clear(text);
    sim_text_add(text, from, (size_t)(to - from));
}

/* The closing quote of a command that needs no lexer; else NULL. */
static const char *end_of_plain(const char *command)
{
    const char *at = command;
    while ((*at >= 'a' && *at <= 'z') || (*at >= '0' && *at <= '9') || *at == ' ')
        at++;
    return *at == '"' ? at : NULL;
}

uint32_t scenario_book_read(scenario_book *book, const char *lines)
{
    const char *line_end = strchr(lines, '\n');
    assert(line_end);
    const char *quote = memchr(lines, '"', (size_t)(line_end - lines));
    const char *end = quote ? end_of_plain(quote + 1) : NULL;
    if (!end)
        return number_of_form(book, lines, strlen(lines), lines);
    set_text(&book->form, lines, quote + 1);
    sim_text_put(&book->form, end);
    const uint32_t number = number_of_form(book, book->form.at, book->form.len, lines);
    const passage p = book->passages[number];
    if (!p.n)
        return number;
    assert(p.steps->args->role == SCENARIO_ROLE_REQUEST);
    set_text(&book->line, lines, line_end);
    set_text(&book->command, quote + 1, end);
    lang_args *args = (lang_args *)p.steps->args; /* only this book has them */
    p.steps->text = book->line.at;
    args->text = book->command.at;
    args->len = book->command.len;
    return number;
}

/* ---- playing ----------------------------------------------------------------------------- */

struct scenario_session {
    scenario_book *book;
    lang_run *run;
    scenario_outcome outcome;
};

/* The interpreter takes the steps of its scenario for all that there are. */
static void open_at(scenario_book *book, passage p)
{
    book->parser->s->steps = p.steps;
    book->parser->s->steps_n = p.n;
}

scenario_session *scenario_session_new(scenario_book *book, sim *t, const volatile bool *stop)
{
    scenario_session *session = sim_arena_take(sim_memory(t), sizeof *session);
    open_at(book, book->head);
    book->parser->s->config.nodes = sim_nodes(t);
    session->book = book;
    session->run = lang_run_new(book->parser->s, t, stop, &session->outcome);
    session->run->is_head = true;
    return session;
}

void scenario_session_free(scenario_session *session)
{
    if (session)
        scenario_outcome_free(&session->outcome);
}

static scenario_played result_of(const scenario_outcome *out)
{
    return (scenario_played){.result = out->result,
                             .not_applicable = out->not_applicable ? out->where.text : NULL,
                             .was_skipped = out->skipped != NULL};
}

static scenario_played play(scenario_session *session, passage p)
{
    lang_run *r = session->run;
    scenario_outcome *out = r->out;
    open_at(session->book, p);
    r->refusal = NULL;
    out->result = out->ending = SCENARIO_PASSED;
    out->not_applicable = false;
    out->skipped = NULL;
    const uint64_t began = sim_seq(r->t), sections = r->started;
    if (p.n)
        lang_complete_writes_before(r, p.steps);
    size_t done = 0;
    while (done < p.n && lang_step_run(r, &p.steps[done]))
        done++;
    scenario_played played = result_of(out);
    const uint64_t own_events = (r->started - sections) + p.n + played.was_skipped;
    played.has_moved = sim_seq(r->t) - began > own_events;
    return played;
}

scenario_played scenario_session_begin(scenario_session *session)
{
    if (!lang_run_setup(session->run))
        return result_of(&session->outcome);
    return play(session, session->book->head);
}

/* A book is larger than the processor's cache, and the interpreter would wait for each of these
 * places in turn. */
static void prefetch(const lang_step *step)
{
    enum { CACHE_LINE_BYTES = 64 };
    __builtin_prefetch(step->text);
    for (size_t at = 0; at < sizeof *step->args; at += CACHE_LINE_BYTES)
        __builtin_prefetch((const char *)step->args + at);
    __builtin_prefetch(&step->args->details);
}

scenario_played scenario_session_play(scenario_session *session, uint32_t form)
{
    const passage p = session->book->passages[form];
    if (!p.n)
        return (scenario_played){.was_skipped = true};
    prefetch(p.steps);
    return play(session, p);
}

void scenario_session_end(scenario_session *session)
{
    lang_run *r = session->run;
    lang_complete_writes_before(r, NULL);
    (void)sim_violation_raise_deferred(r->t);
    sim_conclude_losses(r->t);
    (void)sim_violation_raise_lost_write(r->t);
}

sim_set scenario_session_open_writes(const scenario_session *session)
{
    return session->run->deferred.ordinary;
}

uint64_t scenario_session_request(const scenario_session *session, const char *name)
{
    uint32_t number = 0;
    return lang_request_find(session->book->parser, name, &number)
               ? session->run->requests[number]
               : 0;
}
