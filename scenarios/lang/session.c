/* session.c - see session.h. */
#include "scenarios/lang/session.h"
#include "scenarios/lang/parser.h"
#include "scenarios/lang/run.h"
#include "sim/accepted_loss.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct scenario_book {
    lang_parser *parser;
    scenario_diagnostics mistakes;
    scenario_form head;
    sim_key_table numbers; /* of the forms */
    scenario_form *forms;  /* by number */
    size_t forms_capacity;
    size_t steps_n;
    sim_arena head_memory;        /* empty until the parser gets that of another book */
    sim_text form, line, command; /* of the latest text */
};

/* Moves the steps that were just parsed to where further parsing cannot reach them. */
static scenario_form take_steps(scenario_book *book)
{
    scenario *s = book->parser->s;
    scenario_form taken = {.steps = sim_arena_take(&s->arena, s->steps_n * sizeof *s->steps),
                           .n = (uint32_t)s->steps_n};
    if (taken.n) {
        memcpy(taken.steps, s->steps, taken.n * sizeof *s->steps);
        taken.args = (lang_args *)taken.steps->args; /* only this book has them */
        taken.text = taken.steps->text;
    }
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
    sim_arena_free(&book->head_memory);
    free(book->parser);
    scenario_diagnostics_free(&book->mistakes);
    sim_key_table_free(&book->numbers);
    sim_text_free(&book->form);
    sim_text_free(&book->line);
    sim_text_free(&book->command);
    free(book->forms);
    free(book);
}

void scenario_book_take_over(scenario_book *book, scenario_book *full)
{
    enum { FULL_BYTES = 3584 * 1024 }; /* about what a search's book holds when it is full */
    assert(!book->numbers.n && !book->head_memory.head);
    sim_arena memory = full->parser->s->arena;
    const bool has_one_block = full->head_memory.head != NULL;
    full->parser->s->arena = (sim_arena){0};
    scenario_book_free(full);
    if (!has_one_block) { /* a cleared arena keeps only its largest block */
        sim_arena_free(&memory);
        (void)sim_arena_take(&memory, FULL_BYTES);
    }
    sim_arena_clear(&memory);
    book->head_memory = book->parser->s->arena;
    book->parser->s->arena = memory;
}

const scenario *scenario_book_head(const scenario_book *book)
{
    return book->parser->s;
}

size_t scenario_book_steps_n(const scenario_book *book)
{
    return book->steps_n;
}

static scenario_form parse_form(scenario_book *book, const char *lines)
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

static scenario_form find_form(scenario_book *book, const char *key, size_t len,
                               const char *lines)
{
    const uint32_t known = book->numbers.n;
    const uint32_t number = sim_key_number(&book->numbers, key, len);
    if (book->numbers.n > known) {
        book->forms = sim_grow(book->forms, &book->forms_capacity, (size_t)number + 1,
                               sizeof *book->forms);
        book->forms[number] = parse_form(book, lines);
    }
    return book->forms[number];
}

static void set_text(sim_text *text, const char *from, const char *to)
{
    sim_text_clear(text);
    sim_text_add(text, from, (size_t)(to - from));
}

/* The first line of a text. */
typedef struct first_line {
    const char *start, *end;
    const char *command, *command_end; /* between its quotes */
} first_line;

/* False if the line has no command, or one that needs the lexer. */
static bool find_plain_command(const char *lines, first_line *out)
{
    const char *end = strchr(lines, '\n');
    assert(end);
    const char *quote = memchr(lines, '"', (size_t)(end - lines));
    if (!quote)
        return false;
    const char *at = quote + 1;
    while ((*at >= 'a' && *at <= 'z') || (*at >= '0' && *at <= '9') || *at == ' ')
        at++;
    *out = (first_line){lines, end, quote + 1, at};
    return *at == '"';
}

static scenario_form with_command(scenario_book *book, scenario_form form, first_line line)
{
    if (!form.n)
        return form;
    assert(form.args->role == SCENARIO_ROLE_REQUEST);
    set_text(&book->line, line.start, line.end);
    set_text(&book->command, line.command, line.command_end);
    form.steps->text = book->line.at;
    form.args->text = book->command.at;
    form.args->len = book->command.len;
    form.has_command = true;
    return form;
}

void scenario_form_prefetch(const scenario_form *form)
{
    enum { CACHE_LINE_BYTES = 64 };
    __builtin_prefetch(form->steps);
    __builtin_prefetch(form->steps + 1);
    __builtin_prefetch(form->text);
    for (size_t at = 0; at < sizeof *form->args; at += CACHE_LINE_BYTES)
        __builtin_prefetch((const char *)form->args + at);
    __builtin_prefetch(&form->args->details);
}

scenario_form scenario_book_read(scenario_book *book, const char *lines)
{
    first_line line;
    if (!find_plain_command(lines, &line))
        return find_form(book, lines, strlen(lines), lines);
    set_text(&book->form, lines, line.command);
    sim_text_put(&book->form, line.command_end);
    return with_command(book, find_form(book, book->form.at, book->form.len, lines), line);
}

scenario_form scenario_book_reread(scenario_book *book, scenario_form form, const char *lines)
{
    assert(form.has_command);
    first_line line;
    return find_plain_command(lines, &line) ? with_command(book, form, line)
                                            : scenario_book_read(book, lines);
}

/* ---- playing ----------------------------------------------------------------------------- */

struct scenario_session {
    scenario_book *book;
    lang_run *run;
    scenario_outcome outcome;
};

/* The interpreter takes the steps of its scenario for all that there are. */
static void open_at(scenario_book *book, scenario_form form)
{
    book->parser->s->steps = form.steps;
    book->parser->s->steps_n = form.n;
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

static scenario_played play(scenario_session *session, scenario_form form)
{
    lang_run *r = session->run;
    scenario_outcome *out = r->out;
    open_at(session->book, form);
    r->refusal = NULL;
    out->result = out->ending = SCENARIO_PASSED;
    out->not_applicable = false;
    out->skipped = NULL;
    const uint64_t began = sim_seq(r->t), sections = r->started;
    if (form.n)
        lang_complete_writes_before(r, form.steps);
    size_t done = 0;
    while (done < form.n && lang_step_run(r, &form.steps[done]))
        done++;
    scenario_played played = result_of(out);
    const uint64_t own_events = (r->started - sections) + form.n + played.was_skipped;
    played.has_moved = sim_seq(r->t) - began > own_events;
    return played;
}

scenario_played scenario_session_begin(scenario_session *session)
{
    if (!lang_run_setup(session->run))
        return result_of(&session->outcome);
    return play(session, session->book->head);
}

scenario_played scenario_session_play(scenario_session *session, scenario_form form)
{
    return form.n ? play(session, form) : (scenario_played){.was_skipped = true};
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
