#!/bin/bash
# Runs the tests of a CMake project that is built, or only the one that $TEST names. Arguments go to CTest.
cd build || exit

has_tests() { ctest -N "$@" | grep -q 'Test  *#'; }
if [ -n "$TEST" ] && has_tests -R "^$PATTERN\$"; then
  exec ctest -V "$@" -R "^$PATTERN\$"
elif has_tests; then
  exec ctest -V --timeout 60 "$@"
fi

# Many projects build their test programs, but don't register them with CTest.
mapfile -t programs < <(find .. \( -name CMakeFiles -o -name _deps \) -prune -o \
  -type f -perm -u+x -iname '*test*' ! -name '*.*' -print | sort)
if [ ${#programs[@]} = 0 ]; then
  echo 'CTest knows no tests, and no program has "test" in its name. Give the test command with --run.'
  exit 1
fi

status=0
for index in "${!programs[@]}"; do
  options=()
  if grep -qaE 'N5Catch|Catch2' "${programs[index]}"; then
    options=(--reporter junit --out "$REPORTS/$index.xml")
  fi
  "${programs[index]}" "${options[@]}" || status=1
done
exit "$status"
