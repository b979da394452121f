/* rules.c - the forms of values. */
#include "traces/model/rules.h"

#include "sim/options.h"

#include <string.h>

const char *const trace_results[] = {"passed", "failed", "violation", "error", NULL};

const char *trace_type_words(sim_value_type type)
{
    switch (type) {
    case SIM_TYPE_NUMBER:
        return "an integer, 0 or more";
    case SIM_TYPE_TEXT:
    case SIM_TYPE_MESSAGE:
        return "text";
    case SIM_TYPE_TEXTS:
        return "a list of texts";
    case SIM_TYPE_NODE:
        return "a node of the header, or \"\" for nobody";
    case SIM_TYPE_MEMBERS:
        return "members such as \"n1 n2\", \"n1 n2 | n1 n3\" or \"n1 n2 learners n3\"";
    case SIM_TYPE_POINT:
        return "a point such as \"3@2\"";
    case SIM_TYPE_YESNO:
        return "\"yes\" or \"no\"";
    case SIM_TYPE_WORD:
        return "one of the words that are known here";
    case SIM_TYPE_HASH:
        return "16 hexadecimal digits";
    case SIM_TYPE_HASHES:
        return "a list of 16 hexadecimal digits each";
    case SIM_TYPE_EVENTS:
        return "a list of the numbers of earlier events";
    case SIM_TYPE_ENTRIES:
        return "a list of entries without a gap, such as \"3@2 command \\\"add 1\\\"\"";
    }
    return "";
}

/* ---- small forms ---------------------------------------------------------------- */

bool trace_parse_u64(const char *s, uint64_t *out, const char **end)
{
    const size_t len = strspn(s, "0123456789");
    *end = s + len;
    return sim_parse_u64(s, len, out) && (s[0] != '0' || len == 1);
}

bool trace_parse_point(const char *s, sim_entry_id *out, const char **end)
{
    const char *at;
    return trace_parse_u64(s, &out->index, &at) && *at == '@' &&
           trace_parse_u64(at + 1, &out->term, end);
}

bool trace_parse_hash(const char *s, uint64_t *out)
{
    if (strlen(s) != 16 || strspn(s, "0123456789abcdef") != 16)
        return false;
    for (*out = 0; *s; s++)
        *out = *out << 4 | (uint64_t)(*s <= '9' ? *s - '0' : *s - 'a' + 10);
    return true;
}

/* What follows a kind: nothing, or a text in quotes with \" \\ \n inside. */
static bool is_entry_text(const char *s)
{
    if (*s == '\0')
        return true;
    if (s[0] != ' ' || s[1] != '"')
        return false;
    for (s += 2; *s && *s != '"'; s++) {
        if (*s == '\\' && *++s != '"' && *s != '\\' && *s != 'n')
            return false;
    }
    return s[0] == '"' && s[1] == '\0';
}

bool trace_parse_entry(const char *s, trace_entry *out)
{
    const char *at;
    if (!trace_parse_point(s, &out->at, &at) || *at != ' ' || out->at.index == 0 ||
        out->at.index > TRACE_INDEX_MAX)
        return false;
    out->kind_and_text = ++at;
    size_t word = strcspn(at, " ");
    for (int i = 0; i < SIM_ENTRY_KIND_COUNT; i++) {
        const char *kind = sim_entry_kind_name((sim_entry_kind)i);
        if (strlen(kind) == word && memcmp(at, kind, word) == 0)
            return is_entry_text(at + word);
    }
    return false;
}
