/* page_mark.c - see page_mark.h. */
#include "tools/wavetank/docs/page_mark.h"
#include "tools/wavetank/docs/rst.h"

#include <stdlib.h>
#include <string.h>

#define SCENARIO "\n   scenario: "
#define ENTRY    "\n   entry: "

/* In ASCII, because Docutils ends a line at some other characters. */
static void put_value(const char *label, const json_t *value, sim_text *text)
{
    char *line =
        value ? json_dumps(value, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_ENCODE_ANY) : NULL;
    if (line)
        sim_text_format(text, "%s%s", label, line);
    free(line);
}

void page_mark_put(const char *place, const char *scenario, const json_t *entry, sim_text *text)
{
    json_t *path = scenario ? json_string(scenario) : NULL;
    sim_text_put(text, PAGE_MARK);
    rst_option_value(text, place);
    put_value(SCENARIO, path, text);
    put_value(ENTRY, entry, text);
    rst_tidy(text);
    json_decref(path);
}

static json_t *read_value(const char *mark, const char *label)
{
    const char *line = strstr(mark, label);
    return line ? json_loads(line + strlen(label), JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK,
                             NULL)
                : NULL;
}

page_mark page_mark_read(const char *text)
{
    page_mark mark = {0};
    const char *at = strstr(text, PAGE_MARK);
    if (!at)
        return mark;
    at += strlen(PAGE_MARK);
    sim_text_add(&mark.place, at, strcspn(at, "\r\n"));
    json_t *scenario = read_value(at, SCENARIO);
    if (json_is_string(scenario))
        sim_text_put(&mark.scenario, json_string_value(scenario));
    json_decref(scenario);
    mark.entry = read_value(at, ENTRY);
    return mark;
}

void page_mark_free(page_mark *mark)
{
    sim_text_free(&mark->place);
    sim_text_free(&mark->scenario);
    json_decref(mark->entry);
}
