"""Prints the Python test files that have a skipped case in one of these results.

    skipped_files.py JUNIT_FILE…
"""

import sys
from xml.etree import ElementTree

from meson_cases import junit_case

if __name__ == "__main__":
    results = [ElementTree.parse(path) for path in sys.argv[1:]]
    cases = [junit_case(element) for result in results for element in result.iter("testcase")]
    print(*sorted({case.test for case in cases if case.verdict == "skipped"}))
