/* Linked into each test program. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Keeps what a test printed before it crashed. */
__attribute__((constructor)) static void flush_lines(void) { setvbuf(stdout, NULL, _IOLBF, 0); }

#ifdef LECTERN_UNITY
void __real_UnityDefaultTestRun(void (*test)(void), const char *name, int line);

/* Makes RUN_TEST skip every test but one, so that a crash costs only that test's point. */
void __wrap_UnityDefaultTestRun(void (*test)(void), const char *name, int line) {
    if (strcmp(name, getenv("LECTERN_TEST")) == 0) {
        __real_UnityDefaultTestRun(test, name, line);
    }
}
#endif
