/* fit.c - prints a finished report so that it fits the terminal's width.
 *
 * It recognizes four kinds of line by their text.  The table of nodes is split into several
 * tables, a quoted line of source is cut off, a command is continued with a backslash, and
 * anything else is wrapped at blanks. */
#include "tools/wavetank/io/fit.h"
#include "sim/base/shell.h"
#include "sim/os/os.h"
#include "tools/wavetank/io/terminal.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { COLUMNS_MIN = 40, COLUMNS_MAX = 10000, HANGING_INDENT = 4 };

/* 0: no limit. */
static int width_of(FILE *to)
{
    const char *variable = getenv("COLUMNS");
    const long wanted = variable ? strtol(variable, NULL, 10) : 0;
    int rows, columns = wanted > 0 && wanted < COLUMNS_MAX ? (int)wanted : 0;
    if (!columns && isatty(to == stdout ? STDOUT_FILENO : STDERR_FILENO))
        terminal_size(&rows, &columns);
    return columns && columns < COLUMNS_MIN ? COLUMNS_MIN : columns;
}

/* How many bytes of the line fit into so many columns. */
static size_t fitting(const char *line, int columns)
{
    return terminal_fitting(line, strcspn(line, "\n"), columns);
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line != '\0');
}

static const char *after_color(const char *text)
{
    return *text == '\033' && strchr(text, 'm') ? strchr(text, 'm') + 1 : text;
}

/* The length of the shell word at the start of a line; 0 if a quote in it is not closed. */
static size_t shell_word_length(const char *line, size_t len)
{
    size_t i = 0;
    for (; i < len && line[i] != ' '; i++) {
        if (line[i] == '\\') {
            i++;
        } else if (line[i] == '\'' || line[i] == '"') {
            const char *close = memchr(line + i + 1, line[i], len - i - 1);
            if (!close)
                return 0;
            i = (size_t)(close - line);
        }
    }
    return i;
}

/* The blank at which a line breaks; its length if it cannot. A word is never split, nor is a
 * quoted argument, nor "error: NAME is violated" if it fits on the next line. */
static size_t break_of(const char *line, size_t len, size_t room, bool has_arguments)
{
    size_t chosen = 0;
    for (size_t i = strspn(line, " "); i < len && (i <= room || !chosen); i++) {
        const bool begins_word = line[i] != ' ' && (!i || line[i - 1] == ' ');
        /* A path with blanks begins with its quote, or with a dot, as ./'-a b' does. */
        if (has_arguments && begins_word && strchr("'\".", line[i])) {
            const size_t word = shell_word_length(line + i, len - i);
            i += word ? word - 1 : 0;
            continue;
        }
        if (line[i] != ' ' || line[i - 1] == ' ')
            continue;
        chosen = i;
        if (sim_starts_with(after_color(line + i + 1), "error:"))
            break;
    }
    return chosen ? chosen : len;
}

static void wrap(const char *line, int width, bool is_command_line, FILE *to)
{
    const size_t blanks = strspn(line, " ");
    const int indent = (blanks < COLUMNS_MIN / 2 ? (int)blanks : 0) + HANGING_INDENT;
    size_t len = strcspn(line, "\n");
    const bool has_arguments = is_command_line || memmem(line, len, " --", 3);
    for (int room = width; terminal_fitting(line, len, room) < len; room = width - indent) {
        const int columns = is_command_line ? room - (int)strlen(" \\") : room;
        const size_t end =
            break_of(line, len, terminal_fitting(line, len, columns), has_arguments);
        const size_t next = end + strspn(line + end, " ");
        if (next >= len)
            break;
        fprintf(to, "%.*s%s\n%*s", (int)end, line, is_command_line ? " \\" : "", indent, "");
        line += next;
        len -= next;
    }
    fprintf(to, "%.*s\n", (int)len, line);
}

/* Cells begin after a blank, so their color codes stay with them. */
static size_t cell_at(const char *row, int column)
{
    const size_t blank = fitting(row, column - 1);
    return blank + (row[blank] == ' ');
}

/* The column of the next heading, which follows two blanks; COLUMNS_MAX after the last. */
static int next_heading(const char *head, int column)
{
    for (int i = column + 2; head[i] && head[i] != '\n'; i++)
        if (head[i] != ' ' && head[i - 1] == ' ' && head[i - 2] == ' ')
            return i;
    return COLUMNS_MAX;
}

/* Prints the columns that do not fit as a further table, with the names again. Returns the end.
 */
static const char *split_table(const char *head, int width, FILE *to)
{
    /* Each round prints the screen columns of the names, and then those from `from` to `end`.
     */
    const int names = next_heading(head, 2);
    const char *row = head;
    sim_text line = {0};
    for (int from = names, end; from < COLUMNS_MAX; from = end) {
        const int limit = from + width - names;
        bool rest_fits = true;
        for (row = head; *row == ' '; row = next_line(row))
            rest_fits &= fitting(row, limit) == strcspn(row, "\n");
        end = rest_fits ? COLUMNS_MAX : next_heading(head, from);
        while (end < COLUMNS_MAX && next_heading(head, end) - 2 <= limit)
            end = next_heading(head, end);
        for (row = head; *row == ' '; row = next_line(row)) {
            sim_text_clear(&line);
            sim_text_add(&line, row, cell_at(row, names));
            sim_text_add(&line, row + cell_at(row, from),
                         cell_at(row, end) - cell_at(row, from));
            while (line.len && line.at[line.len - 1] == ' ')
                line.at[--line.len] = '\0';
            wrap(line.at, width, /*is_command_line=*/false, to);
        }
    }
    sim_text_free(&line);
    return row;
}

/* Whether a column of the line begins with this program's name, as a shell needs it. */
static bool is_command(const char *line, size_t len)
{
    sim_text start = sim_text_of("  ");
    sim_shell_word(os_program_name(), &start);
    sim_text_char(&start, ' ');
    const bool is_found = memmem(line, len, start.at, start.len) != NULL;
    sim_text_free(&start);
    return is_found;
}

/* The table of nodes begins with the headings "node" and "role". */
static bool begins_node_table(const char *line)
{
    if (!sim_starts_with(after_color(line), "  node  "))
        return false;
    const char *second = line + strlen("  node");
    return sim_starts_with(after_color(second + strspn(second, " ")), "role  ");
}

/* A diagnostic quotes its source as "  12 | text", with a caret in a line below. */
static bool is_quoted_source(const char *line)
{
    const size_t gutter = strspn(line, " 0123456789");
    return gutter && line[gutter] == '|';
}

void fit_print(const char *text, FILE *to)
{
    const int width = width_of(to);
    if (!width) {
        fputs(text, to);
        return;
    }
    while (*text) {
        const size_t len = strcspn(text, "\n");
        if (begins_node_table(text)) {
            text = split_table(text, width, to);
            continue;
        }
        if (is_quoted_source(text) && fitting(text, width) < len)
            fprintf(to, "%.*s…%s\n", (int)fitting(text, width - 1), text,
                    memchr(text, '\033', len) ? "\033[0m" : "");
        else
            wrap(text, width, is_command(text, len), to);
        text = next_line(text);
    }
}
