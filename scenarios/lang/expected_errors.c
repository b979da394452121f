/* expected_errors.c - keeps a written scenario valid that has lost the line which expects an
 * application's error.  Without such a line, the command that gets the error is a mistake. */
#include "scenarios/lang/commands/commands.h"

#include <stdlib.h>
#include <string.h>

void scenario_expect_errors(sim_text *text)
{
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("", text->at, text->len, NULL, NULL, &mistakes);
    bool *is_expected = lang_find_expected_errors(s);
    sim_text mended = {0};
    const char *rest = text->at;
    uint32_t line = 1; /* at which `rest` begins */
    for (size_t i = 0; !mistakes.errors && i < s->steps_n; i++) {
        const lang_step *step = &s->steps[i];
        const uint32_t request = step->args->request;
        if (!step->args->misunderstood || !request || is_expected[request])
            continue;
        is_expected[request] = true;
        for (; *rest && line <= step->trace_line; line++) {
            const size_t len = strcspn(rest, "\n");
            sim_text_add(&mended, rest, len);
            sim_text_char(&mended, '\n');
            rest += len + (rest[len] == '\n');
        }
        const char *name = s->names[request - 1];
        sim_text_format(&mended,
                        "%*sexpect %s ok \"error\" or not %s ok \"error\"  # that command is "
                        "meant to get an error\n",
                        (int)step->line->tokens->column - 1, "", name, name);
    }
    if (mended.len) {
        sim_text_put(&mended, rest);
        sim_text_free(text);
        *text = mended;
    }
    free(is_expected);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
}
