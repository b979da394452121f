/* One Check case for each scenario here, in scenarios/ and in found/, and one for a search.
 * Add your own cases to the suite; Wavetank's docs/library/from_c.md shows how. */
#include "tools/c_tests/wavetank_check.h"

int main(void)
{
    Suite *suite = suite_create("my_raft");
    wavetank_check_add_folder(suite, &wavetank_engine, "./my_raft.so");
    return wavetank_check_run(suite);
}
