/* upgrade.h - `wavetank new --upgrade`: renews the binding in an engine's folder.
 *
 * Only the files of binding.h are written or removed.  One that differs from what Wavetank
 * wrote is first copied to NAME.yours.  All refusals come before the first change. */
#ifndef TOOLS_NEW_UPGRADE_H
#define TOOLS_NEW_UPGRADE_H

/* Prints what it did, and returns the exit code. */
int upgrade_folder(const char *folder);

#endif
