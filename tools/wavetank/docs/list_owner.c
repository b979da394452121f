/* list_owner.c - see list_owner.h. */
#include "tools/wavetank/docs/list_owner.h"
#include "tools/wavetank/docs/list_links.h"
#include "tools/wavetank/docs/page_mark.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/rst.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>

#define TEXT_CHECKSUM "   text: "
#define LINK          ":doc:`*>`"

typedef enum list_kind {
    OVERVIEW = 1, /* the index of all, or of a folder */
    FEATURES = 2,
    MATRIX = 4,
    FEATURE = 8,
} list_kind;

/* A line that shared.c writes, as patterns for fnmatch(). */
typedef struct line_form {
    unsigned kinds;
    const char *line;
    const char *above, *below; /* the nearest lines that are not empty; NULL: any */
    bool is_plain;             /* only an entry without a link has it */
} line_form;

static const line_form forms[] = {
    {OVERVIEW | FEATURES | MATRIX, .line = ":orphan:"},
    {OVERVIEW | FEATURES | MATRIX, .line = "=*=", .above = "[! ]*"},
    {OVERVIEW | MATRIX, .line = ".. list-table::"},
    {OVERVIEW, .line =
                   "Each run has a page with pictures. * tells what they show, the * which of "
                   "them tests what, and the * how to read their tables."},
    {OVERVIEW, .line = "   :class: overview"},
    {OVERVIEW, .line = "   :widths: 30 70"},
    {OVERVIEW, .line = "   [*] -"},
    {OVERVIEW, .line = "   [*] - .. image:: *logs[-/]*.svg"},
    {OVERVIEW, .line = "          :width: 220px"},
    {OVERVIEW, .line = "          :alt:*", .above = "          :width: 220px"},
    {OVERVIEW, .line = "     - " LINK},
    {OVERVIEW, .line = "     - *", .below = "       - *"},
    {OVERVIEW | MATRIX, .line = "       - " LINK},
    {OVERVIEW, .line = "     *- * (passed)"},
    {OVERVIEW, .line = "     *- * (passed), outage *"},
    {OVERVIEW, .line = "     *- * [*][*](*)[*][*]"},
    {OVERVIEW, .line = "     *- * [*][*](*)[*][*], outage *"},
    {OVERVIEW, .line = "       [! ]*", .above = "     - [!:]*"},
    {OVERVIEW, .line = "   ./*"}, /* of the navigation */
    {FEATURES, .line = "[0-9]* feature*: what a run can show, and which scenarios test it."},
    {FEATURES | MATRIX, .line = "[! ]*", .below = "--*"},
    {FEATURES | MATRIX | FEATURE, .line = "-*-", .above = "[! ]*"},
    {FEATURES, .line = "- * (no scenario tests it yet)"},
    {FEATURES | FEATURE, .line = "- " LINK},
    {FEATURES | FEATURE, .line = "- *", .is_plain = true},
    {MATRIX, .line = "   [*] - *", .below = "     -"},
    {MATRIX, .line = "       - *", .is_plain = true},
    {MATRIX, .line = "     - yes"},
    {MATRIX, .line = "     - no"},
    {FEATURE, .line = "- " LINK ": *"},
    {FEATURE, .line = "No scenario tests it yet."},
    {FEATURE, .line = "Tested by"},
    {FEATURE, .line = "Used by"},
};

static list_kind kind_of(const char *place)
{
    if (strcmp(place, "features/index") == 0)
        return FEATURES;
    if (strcmp(place, "matrix") == 0)
        return MATRIX;
    return strcmp(sim_file_name(place), "index") == 0 ? OVERVIEW : FEATURE;
}

/* ---- the text of a feature --------------------------------------------------------------- */

/* That text is followed by one of these, or by the mark. */
static size_t feature_text_len(const char *page)
{
    static const char *const ends[] = {"\nNo scenario tests it yet.\n", "\nTested by\n---",
                                       "\nUsed by\n---", PAGE_MARK};
    size_t len = strlen(page);
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        const char *end = strstr(page, ends[i]);
        if (end && (size_t)(end - page) < len)
            len = (size_t)(end - page);
    }
    return len;
}

static sim_text checksum_line(const char *page)
{
    return sim_text_formatted(TEXT_CHECKSUM "%016" PRIx64 "\n",
                              sim_hash_bytes(0, page, feature_text_len(page)));
}

void list_put_mark(const char *place, sim_text *text)
{
    page_mark_put(place, NULL, NULL, text);
    if (kind_of(place) != FEATURE)
        return;
    sim_text line = checksum_line(text->at);
    sim_text_put(text, line.at);
    sim_text_free(&line);
}

/* Returns what follows the text if its checksum holds, and otherwise the whole page. */
static const char *after_unedited_text(const char *page)
{
    sim_text line = checksum_line(page);
    const bool holds = strstr(page, line.at) != NULL;
    sim_text_free(&line);
    return page + (holds ? feature_text_len(page) : 0);
}

/* ---- lines ------------------------------------------------------------------------------- */

static bool is_conflict_marker(const char *line)
{
    return sim_starts_with(line, "<<<<<<< ") || sim_starts_with(line, "||||||| ") ||
           strcmp(line, "=======") == 0 || sim_starts_with(line, ">>>>>>> ");
}

static bool fits(const char *pattern, const char *line)
{
    return fnmatch(pattern, line, FNM_NOESCAPE) == 0;
}

/* A conflict may part a line from its neighbor. */
static bool fits_neighbor(const char *pattern, const char *line)
{
    return !pattern || fits(pattern, line) || is_conflict_marker(line);
}

static bool has_form(list_kind kind, const files_list *lines, size_t i, bool may_be_plain)
{
    const char *above = i ? lines->at[i - 1] : "";
    const char *below = i + 1 < lines->n ? lines->at[i + 1] : "";
    for (const line_form *form = forms; form < forms + (sizeof forms / sizeof *forms); form++)
        if (form->kinds & kind && (may_be_plain || !form->is_plain) &&
            fits(form->line, lines->at[i]) && fits_neighbor(form->above, above) &&
            fits_neighbor(form->below, below))
            return true;
    return false;
}

static sim_text without_links(const char *line)
{
    sim_text plain = sim_text_of("");
    while (*line) {
        const char *target = sim_starts_with(line, ":doc:`") ? strstr(line, " <") : NULL;
        const char *end = target ? strstr(target, ">`") : NULL;
        if (end) {
            line += strlen(":doc:`");
            sim_text_add(&plain, line, (size_t)(target - line));
            line = end + strlen(">`");
        } else {
            sim_text_char(&plain, *line++);
        }
    }
    return plain;
}

/* A line may have gained or lost its links, because the map or another page has changed. */
static bool is_among(const sim_text *known, const char *line)
{
    sim_text plain = without_links(line);
    sim_text wanted = sim_text_formatted("\n%s\n", plain.at);
    const bool is_known = strstr(known->at, wanted.at) != NULL;
    sim_text_free(&plain);
    sim_text_free(&wanted);
    return is_known;
}

static sim_text known_lines(const char *place, list_lines given)
{
    sim_text all =
        sim_text_formatted("\n%s\n%s" PAGE_MARK "%s\n", given.fresh ? given.fresh : "",
                           given.descriptions ? given.descriptions : "", place);
    if (kind_of(place) == OVERVIEW)
        pages_put_folder_heading(place, &all);
    sim_text plain = without_links(all.at);
    sim_text_free(&all);
    return plain;
}

static files_list lines_with_text(const char *text)
{
    files_list lines = {0};
    sim_text line = {0};
    while (*(text += strspn(text, "\n"))) {
        const size_t len = strcspn(text, "\n");
        sim_text_clear(&line);
        sim_text_add(&line, text, len);
        files_list_add(&lines, line.at);
        text += len;
    }
    sim_text_free(&line);
    return lines;
}

/* Only a page tells its description, and the user may have deleted it.  A list that is not
 * renewed is asked about after Wavetank has removed pages itself. */
static bool may_be_description(const list_links *list, const char *line, const char *above)
{
    return fits("       [! ]*", line) && fits_neighbor("     - *", above) &&
           (!list->given.descriptions ||
            (list->given.fresh && list_links_lead_nowhere(list, above)));
}

static bool is_unedited(const char *folder, const char *place, const char *page,
                        list_lines given)
{
    const list_links links = {folder, place, given};
    const list_kind kind = kind_of(place);
    const bool may_be_plain = given.has_plain_entries || !strstr(page, ":doc:`");
    sim_text known = known_lines(place, given);
    files_list lines = lines_with_text(kind == FEATURE ? after_unedited_text(page) : page);
    bool good = true;
    for (size_t i = 0; good && i < lines.n; i++) {
        const char *line = lines.at[i];
        const bool may_describe =
            kind == OVERVIEW && i && may_be_description(&links, line, lines.at[i - 1]);
        const bool is_known = is_among(&known, line);
        good = may_describe || is_conflict_marker(line) ||
               (kind == FEATURE && sim_starts_with(line, TEXT_CHECKSUM)) ||
               has_form(kind, &lines, i, may_be_plain) || is_known;
        good = good && list_links_are_ours(&links, line, is_known);
    }
    files_list_free(&lines);
    sim_text_free(&known);
    return good;
}

files_owner list_owner(const char *folder, const char *path, list_lines lines)
{
    files_owner owner =
        owner_ask(folder, path).owner; /* older releases gave lists a checksum */
    sim_text bytes = {0};
    if ((owner != FILES_UNKNOWN && owner != FILES_EDITED) ||
        !files_read_output(path, INT32_MAX, &bytes, &(files_error){0}))
        return owner;
    sim_text page = sim_text_of("");
    for (size_t i = 0; i < bytes.len; i++)
        if (!sim_starts_with(bytes.at + i, "\r\n"))
            sim_text_char(&page, bytes.at[i]);
    rst_tidy(&page);
    page_mark mark = page_mark_read(page.at);
    if (mark.place.len)
        owner = is_unedited(folder, mark.place.at, page.at, lines) ? FILES_OURS : FILES_EDITED;
    page_mark_free(&mark);
    sim_text_free(&page);
    sim_text_free(&bytes);
    return owner;
}
