/* plantuml.h - PlantUML's jar draws texts: one JVM for all of them.
 *
 * Each picture stands beside its text, with "svg" for "puml" at the end of its name. */
#ifndef TOOLS_IO_PLANTUML_H
#define TOOLS_IO_PLANTUML_H
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/files.h"

/* Draws all texts in one start, and adds the pictures to written.  The jar is
 * $WAVETANK_PLANTUML_JAR, or else Debian's; java is $JAVA_HOME's, or else that of $PATH.
 * Returns CMD_OK, CMD_INTERRUPTED, or CMD_SYSTEM after reporting why. */
[[nodiscard]] int plantuml_draw(const char *out, const files_list *texts, files_list *written);
/* The same, but NAME.puml gives NAME.puml.svg, because NAME.svg is another picture. */
[[nodiscard]] int plantuml_draw_apart(const char *out, const files_list *texts,
                                      files_list *written);

#endif
