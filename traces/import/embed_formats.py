"""Prints the given format files as the C array log_format_texts."""

import sys
from pathlib import Path

print("const char *const log_format_texts[] = {")
for path in sys.argv[1:]:
    for line in Path(path).read_bytes().splitlines(keepends=True):
        print('"' + "".join(f"\\{byte:o}" for byte in line) + '"')
    print(",")
print("0};")
