/* named_recording.h - checks the --out of `import` and `merge`.
 *
 * In `wavetank import --out *.log`, the option has taken the first log for the result.  So a
 * file that could be an input is refused, although the command line names it. */
#ifndef TOOLS_IMPORT_NAMED_RECORDING_H
#define TOOLS_IMPORT_NAMED_RECORDING_H

/* Reports the mistake, and returns the exit code.  `path` may be NULL. */
int named_recording_check(const char *path);

#endif
