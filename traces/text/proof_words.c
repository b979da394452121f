/* proof_words.c - see proof_words.h. */
#include "traces/text/proof_words.h"
#include "sim/base/input.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

static void put_enough(const trace_proof *proof, sim_text *out)
{
    const uint32_t all = proof->faults_n;
    if (!proof->causes_n && all == 1)
        sim_text_put(out, "It fails in the same way without its only fault");
    else if (!proof->causes_n)
        sim_text_format(out, "It fails in the same way without its %" PRIu32 " faults", all);
    else if (all == 1)
        sim_text_put(out, "It needs its only fault");
    else if (proof->causes_n == all)
        sim_text_format(out, "It needs each of its %" PRIu32 " faults", all);
    else
        sim_text_format(
            out, "It fails in the same way with only %" PRIu32 " of its %" PRIu32 " faults",
            proof->causes_n, all);
}

/* "line 8", or with its repair "lines 8 and 10". */
static void put_lines(const trace_cause *cause, sim_text *out)
{
    const uint32_t n = 1 + cause->repairs_n;
    sim_text_format(out, "line%s %" PRIu32, sim_plural(n), cause->line);
    for (uint32_t i = 1; i < n; i++)
        sim_text_format(out, "%s%" PRIu32, sim_list_separator(i, n), cause->repairs[i - 1]);
}

static void put_passing(const trace_proof *proof, sim_text *out)
{
    for (uint32_t i = 0; i < proof->causes_n; i++) {
        sim_text_put(out, i ? ", or without " : "It passes without ");
        put_lines(&proof->causes[i], out);
    }
}

/* Without its last sign. */
static void put_claim(const trace_proof *proof, sim_text *out)
{
    if (proof->kind == TRACE_FAILS_WITH_ONLY)
        put_enough(proof, out);
    else
        put_passing(proof, out);
    if (proof->reach == TRACE_SHOWN_FOR_ITS_SEED)
        sim_text_put(out, " (shown only for this seed)");
    else if (proof->reach == TRACE_NEEDS_ITS_SEED)
        sim_text_format(out,
                        ", but with only %" PRIu32 " of %d other seeds,\n"
                        "so a line may only shift the timing",
                        proof->failing_seeds, TRACE_PROOF_SEEDS);
}

void trace_put_proof(const trace_proof *proof, sim_text *out)
{
    put_claim(proof, out);
    if (proof->kind == TRACE_FAILS_WITH_ONLY && proof->causes_n) {
        sim_text_format(out, ": line%s ", sim_plural(proof->causes_n));
        for (uint32_t i = 0; i < proof->causes_n; i++)
            sim_text_format(out, "%s%" PRIu32, sim_list_separator(i, proof->causes_n),
                            proof->causes[i].line);
    }
    sim_text_put(out, ".\n");
}

static void quote_line(const trace *t, uint32_t number, sim_text *out)
{
    const char *at = t->header.source[0].text;
    assert(at);
    at += sim_byte_order_mark_len(at);
    for (uint32_t line = 1; line < number && strchr(at, '\n'); line++)
        at = strchr(at, '\n') + 1;
    at += strspn(at, " \t");
    sim_text_format(out, "%5" PRIu32 "  ", number);
    sim_text_plain(out, at, strcspn(at, "\r\n"));
    if (out->at[out->len - 1] != '\n')
        sim_text_char(out, '\n');
}

static void print_causes(const trace *t, const trace_proof *proof, const trace_waiting *why,
                         sim_text *out)
{
    sim_text quoted = sim_text_of("");
    for (const trace_cause *c = proof->causes; c < proof->causes + proof->causes_n; c++)
        if (!why || !trace_waiting_shows_line(why, c->line))
            quote_line(t, c->line, &quoted);
    put_claim(proof, out);
    sim_text_format(out, "%s\n%s", quoted.len ? ":" : ".", quoted.at);
    sim_text_free(&quoted);
}

void trace_proof_print(const trace *t, uint64_t failure, const trace_waiting *why,
                       sim_text *out)
{
    const trace_proof *proof = t->proof;
    if (!proof || proof->failure != failure || (!proof->kind && !*proof->shortest_form))
        return;
    /* After a reason, the sentence is its conclusion. */
    if (!why || !why->lines_n)
        sim_text_char(out, '\n');
    if (proof->kind)
        print_causes(t, proof, why, out);
    if (*proof->shortest_form) {
        sim_text_put(out, "Shortest form, one way to this failure:\n");
        sim_text_lines(out, proof->shortest_form, "  ");
    }
}
