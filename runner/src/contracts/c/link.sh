#!/bin/bash
# Builds /tmp/build/test from the test file $1, the other arguments, and the C code on standard input.

# From an archive, the linker takes only what a test needs. So a test may also include a C file.
# The files nearest to the test come first, because two exercises may define the same function.
# Among equally near files, the groups of compile.sh decide.
rm -f /tmp/build/work.a
folder=/$1
while [ -n "$folder" ]; do
    folder=${folder%/*}
    find /tmp/build/objects/*"$folder" -type f -print0 2>/dev/null | sort -z
done | xargs -0 ar qcs /tmp/build/work.a

# The tests' code is not quoted in errors, because it may be hidden.
# Courses define functions in headers, which both a test and the submission may include.
exec gcc @/tmp/build/options -fno-diagnostics-show-caret -Wl,--allow-multiple-definition \
    -o /tmp/build/test "$@" /tmp/build/work.a -x c - -lm -pthread
