/* line_editor.c - connects libedit to the terminal's keys (see line_editor.h). */
#include "tools/wavetank/replay/line_editor.h"
#include "tools/wavetank/io/terminal.h"

#include <histedit.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wchar.h>

enum { HISTORY_LINES = 500, CONTROL = 0x1f };

#if __has_feature(address_sanitizer)
#include <sanitizer/lsan_interface.h>
/* libedit never frees the two names that EL_ADDFN copies. This program does not call wcsdup. */
const char *__lsan_default_suppressions(void)
{
    return "leak:wcsdup";
}

const char *__lsan_default_options(void)
{
    return "print_suppressions=0";
}
#endif

static char *prompt(EditLine *libedit)
{
    line_editor *editor = NULL;
    el_get(libedit, EL_CLIENTDATA, &editor);
    return editor->prompt.at;
}

/* Keys come from terminal_key(), which also handles signals and tells Escape from an arrow. */
static int read_character(EditLine *libedit, wchar_t *out)
{
    static const char emacs_keys[KEY_CLOSED] = {
        [KEY_UP] = 'P',   [KEY_DOWN] = 'N', [KEY_LEFT] = 'B',   [KEY_RIGHT] = 'F',
        [KEY_HOME] = 'A', [KEY_END] = 'E',  [KEY_DELETE] = 'D',
    };
    mbstate_t state = {0};
    for (;;) {
        const int key = terminal_key();
        if (key == KEY_ESCAPE || key == KEY_CLOSED)
            return 0;
        if (key == KEY_RESIZED) { /* or it has been stopped, and the line is gone */
            el_resize(libedit);
            terminal_begin_line();
            el_set(libedit, EL_REFRESH);
        }
        if (emacs_keys[key]) {
            *out = emacs_keys[key] & CONTROL;
            return 1;
        }
        if (key >= KEY_UP)
            continue;
        const size_t decoded = mbrtowc(out, &(char){(char)key}, 1, &state);
        if (decoded <= 1)
            return 1;
        if (decoded == (size_t)-1)
            state = (mbstate_t){0};
    }
}

/* Inserts what all matching words have in common, and lists them if there are several. */
static unsigned char complete(EditLine *libedit, int key)
{
    (void)key;
    line_editor *editor = NULL;
    el_get(libedit, EL_CLIENTDATA, &editor);
    if (!editor->words)
        return CC_REFRESH_BEEP;
    const LineInfo *line = el_line(libedit);
    const char *typed = line->cursor;
    while (typed > line->buffer && typed[-1] != ' ')
        typed--;
    const size_t typed_len = (size_t)(line->cursor - typed);
    sim_text start = {0}, words = sim_text_of(""), matches = sim_text_of(" "), spaced = {0};
    sim_text_format(&start, "%.*s", (int)(typed - line->buffer), line->buffer);
    editor->words(editor->self, start.at, &words);
    size_t common = SIZE_MAX; /* bytes of the first match, with its blanks */
    for (const char *word = words.at; *word; word = strchr(word, '\n') + 1) {
        sim_text_clear(&spaced);
        sim_text_char(&spaced, ' ');
        sim_text_add(&spaced, word, strcspn(word, "\n"));
        sim_text_char(&spaced, ' ');
        if (strncmp(word, typed, typed_len) != 0 || strstr(matches.at, spaced.at))
            continue;
        sim_text_put(&matches, spaced.at + 1);
        size_t same = 0;
        while (same < common && same < spaced.len && spaced.at[same] == matches.at[same])
            same++;
        common = same;
    }
    if (common != SIZE_MAX) {
        terminal_show_above(common < matches.len ? matches.at : "");
        matches.at[common] = '\0';
        el_insertstr(libedit, matches.at + 1 + typed_len);
    }
    sim_text_free(&start);
    sim_text_free(&words);
    sim_text_free(&matches);
    sim_text_free(&spaced);
    return common == SIZE_MAX ? CC_REFRESH_BEEP : CC_REFRESH;
}

static bool start_libedit(line_editor *editor)
{
    static FILE *unfiltered; /* stdout would replace libedit's control sequences */
    if (!unfiltered)
        unfiltered = fdopen(STDOUT_FILENO, "w");
    EditLine *libedit = unfiltered ? el_init("wavetank", stdin, unfiltered, unfiltered) : NULL;
    if (!libedit)
        return false;
    editor->libedit = libedit;
    editor->history = history_init();
    history(editor->history, &(HistEvent){0}, H_SETSIZE, HISTORY_LINES);
    history(editor->history, &(HistEvent){0}, H_SETUNIQUE, 1);
    el_set(libedit, EL_EDITOR, "emacs");
    el_set(libedit, EL_HIST, history, editor->history);
    el_set(libedit, EL_PROMPT, prompt);
    el_set(libedit, EL_GETCFN, read_character);
    el_set(libedit, EL_CLIENTDATA, editor);
    el_set(libedit, EL_ADDFN, "complete", "Complete a word", complete);
    el_set(libedit, EL_BIND, "^I", "complete", NULL);
    el_set(libedit, EL_BIND, "^R", "em-inc-search-prev", NULL);
    el_set(libedit, EL_BIND, "^W", "ed-delete-prev-word", NULL);
    el_set(libedit, EL_SETTY, "-x", "-icanon", "-echo", "-icrnl", NULL);
    return true;
}

static bool edit_line(line_editor *editor, sim_text *line)
{
    int len = 0;
    el_resize(editor->libedit);
    terminal_begin_line();
    const char *typed = el_gets(editor->libedit, &len);
    terminal_end_line();
    if (!typed || len < 1)
        return false;
    sim_text_format(line, "%.*s", (int)strcspn(typed, "\r\n"), typed);
    if (line->len)
        history(editor->history, &(HistEvent){0}, H_ENTER, line->at);
    return true;
}

bool line_editor_read(line_editor *editor, const char *question, sim_text *line)
{
    if (!setlocale(LC_CTYPE, "C.UTF-8"))
        setlocale(LC_CTYPE, "");
    sim_text_set(line, "");
    sim_text_set(&editor->prompt, question);
    const bool entered = (editor->libedit || start_libedit(editor)) && edit_line(editor, line);
    setlocale(LC_CTYPE, "C");
    return entered;
}

void line_editor_free(line_editor *editor)
{
    sim_text_free(&editor->prompt);
    if (!editor->libedit)
        return;
    el_end(editor->libedit);
    history_end(editor->history);
}
