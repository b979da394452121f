/* cmd_lsp.c - `wavetank lsp`: the language server for editors. */
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/lsp/server.h"

static int action(const cmd_args *args)
{
    if (args->rest_n)
        return cmd_mistake(
            "an editor starts it and sends the files; see docs/writing/editors.md",
            "lsp: it takes no file");
    return lsp_serve();
}

const cmd cmd_lsp = {
    .name = "lsp",
    .summary = "serve an editor as a language server",
    .usage = "",
    .text =
        "Speaks the Language Server Protocol on standard input and output. An editor gets "
        "mistakes and failed expectations as diagnostics, the effect of each line as an inlay "
        "hint, help on hover, completion, and the sections as symbols.\n\n"
        "After each change it runs the unsaved text on the built-in Raft, for at most 100,000 "
        "events. It starts no other program, loads no plug-in and writes no file. "
        "See docs/writing/editors.md.\n\n"
        "The exit code is 0 after the editor's 'shutdown' request, and 1 without it.",
    .examples = "wavetank lsp\tthe command to give to an editor\n",
    .options =
        (const cmd_option[]){
            {"stdio", 0, NULL, "has no effect; some editors pass it", .makes = NULL},
            {"clientProcessId", 0, "PID", "has no effect; the server ends with its input",
             .makes = NULL},
            {0}},
    .action = action,
};
