/* front_matter.c - see front_matter.h. */
#include "tools/wavetank/load/front_matter.h"

#include <yaml.h>

/* libyaml's time grows with the square of the depth of brackets. */
enum { FRONT_MATTER_BYTES_MAX = 16 << 10 };

static const char hint[] = "write a title with signs in quotes: title: \"Votes: a tie\"";

static const char *text_of(const yaml_node_t *node)
{
    return node->type == YAML_SCALAR_NODE ? (const char *)node->data.scalar.value : NULL;
}

static bool is_null(const yaml_node_t *scalar)
{
    const char *text = text_of(scalar);
    return scalar->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
           (sim_equals(text, "~") || sim_equals(text, "null") || sim_equals(text, "Null") ||
            sim_equals(text, "NULL"));
}

static const yaml_node_t *find_title(yaml_document_t *document)
{
    const yaml_node_t *root = yaml_document_get_root_node(document);
    if (!root || root->type != YAML_MAPPING_NODE)
        return NULL;
    const yaml_node_t *title = NULL;
    for (const yaml_node_pair_t *pair = root->data.mapping.pairs.start;
         pair < root->data.mapping.pairs.top; pair++)
        if (sim_equals(text_of(yaml_document_get_node(document, pair->key)), "title"))
            title = yaml_document_get_node(document, pair->value);
    return title;
}

/* A title is one line, even if it was written as a block with `|`. */
static void put_on_one_line(const yaml_node_t *scalar, sim_text *out)
{
    bool needs_blank = false;
    for (size_t i = 0; i < scalar->data.scalar.length; i++) {
        const yaml_char_t byte = scalar->data.scalar.value[i];
        if (byte <= ' ') {
            needs_blank = out->len > 0;
            continue;
        }
        if (needs_blank)
            sim_text_char(out, ' ');
        sim_text_char(out, (char)byte);
        needs_blank = false;
    }
}

static feature_title title_of(yaml_document_t *document)
{
    feature_title title = {0};
    const yaml_node_t *node = find_title(document);
    if (node && node->type != YAML_SCALAR_NODE)
        return (feature_title){.mistake =
                                   sim_text_of("the title is a list or a map, not a text"),
                               .line = (uint32_t)node->start_mark.line + 1,
                               .hint = hint};
    if (node && !is_null(node))
        put_on_one_line(node, &title.text);
    return title;
}

feature_title front_matter_title(const char *yaml, size_t len)
{
    if (len > FRONT_MATTER_BYTES_MAX)
        return (feature_title){.mistake = sim_text_of("the front matter is longer than 16 KiB"),
                               .line = 1,
                               .hint = "put a heading below it; then it is only skipped"};
    feature_title title = {0};
    yaml_parser_t parser;
    yaml_document_t document;
    if (!yaml_parser_initialize(&parser))
        return (feature_title){.mistake = sim_text_of("out of memory"), .line = 1};
    yaml_parser_set_input_string(&parser, (const unsigned char *)yaml, len);
    if (yaml_parser_load(&parser, &document)) {
        title = title_of(&document);
        yaml_document_delete(&document);
    } else {
        title.mistake = sim_text_formatted("the front matter is not valid YAML: %s",
                                           parser.problem ? parser.problem : "out of memory");
        title.line = (uint32_t)parser.problem_mark.line + 1;
        title.hint = hint;
    }
    yaml_parser_delete(&parser);
    return title;
}
