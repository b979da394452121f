/* print_tables.c - prints the tables of a trace's fields as JSON, for tests/schema. */
#include "traces/model/rules.h"

#include <jansson.h>

static json_t *words_of(const char *const *words)
{
    json_t *list = json_array();
    for (; words && *words; words++)
        json_array_append_new(list, json_string(*words));
    return list;
}

static json_t *rows_of(const sim_event_value *row)
{
    static const char *const types[] = {
        [SIM_TYPE_NUMBER] = "number",   [SIM_TYPE_TEXT] = "text",
        [SIM_TYPE_TEXTS] = "texts",     [SIM_TYPE_NODE] = "node_or_nobody",
        [SIM_TYPE_MEMBERS] = "members", [SIM_TYPE_POINT] = "point",
        [SIM_TYPE_YESNO] = "yes_no",    [SIM_TYPE_WORD] = "text",
        [SIM_TYPE_MESSAGE] = "text",    [SIM_TYPE_HASH] = "hash",
        [SIM_TYPE_HASHES] = "hashes",   [SIM_TYPE_ENTRIES] = "entries",
        [SIM_TYPE_EVENTS] = "events"};
    json_t *list = json_array();
    for (; row->name; row++)
        json_array_append_new(
            list, json_pack("{ss ss si sb sb sb sb so so ss}", "name", row->name, "type",
                            types[row->type], "bytes", row->bytes, "optional", row->when_bytes,
                            "implied", row->flags & SIM_VALUE_IMPLIED, "explains",
                            row->flags & SIM_VALUE_EXPLAINS, "logged",
                            row->flags & SIM_VALUE_LOGGED, "words", words_of(row->words),
                            "usual", words_of(row->usual), "meaning", row->meaning));
    return list;
}

int main(void)
{
    json_t *kinds = json_object();
    for (sim_event_kind kind = 0; kind < SIM_EVENT_COUNT; kind++)
        json_object_set_new(kinds, sim_event_kind_name(kind),
                            json_pack("{ss so}", "meaning", sim_event_table[kind].meaning,
                                      "rows", rows_of(sim_event_values(kind))));
    json_t *common = rows_of(trace_common_rows), *library = rows_of(trace_library_rows);
    json_array_extend(common, library);
    json_decref(library);
    json_t *all =
        json_pack("{so so so so so so}", "header", rows_of(trace_header_rows), "source",
                  rows_of(trace_source_rows), "footer", rows_of(trace_footer_rows), "common",
                  common, "state", rows_of(sim_state_values), "kinds", kinds);
    const int failed = json_dumpf(all, stdout, 0);
    json_decref(all);
    return failed != 0;
}
