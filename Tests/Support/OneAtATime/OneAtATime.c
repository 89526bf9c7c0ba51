#include <stdlib.h>

/* `swift test` would start all tests at once, but some block their threads, and others would run
 * out of time meanwhile. A package has no other way to choose `--no-parallel`. */
__attribute__((constructor)) static void run_tests_one_at_a_time(void) {
    setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "1", 0);
}
