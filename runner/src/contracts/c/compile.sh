#!/bin/bash
# Compiles the C files in the working folder into /tmp/build/objects. The arguments are the tests' own C files.
# Those with only hidden tests may be missing.
#
# Standard input has a line `edited PATH` or `unchanged PATH` for each starter file. An unchanged one may belong to a
# later task, so it is left out if it doesn't compile. The script then succeeds, and prints that file's errors.
mkdir -p /tmp/build/include /tmp/build/objects
cat >/tmp/build/starter
: >/tmp/build/left-out

# Succeeds if the tests mean the project's header $1.h rather than the system's. They include it in angle brackets, or
# are named after it and get it indirectly, as <string.h> includes <strings.h>.
replaces_system_header() {
    local stem=$1
    shift
    grep -qsF -- "<$stem.h>" "$@" && return
    [[ " ${*##*/}" =~ [\ _-]"$stem"[_.-] ]] && ! grep -qsF -e "$stem.h\"" -e "$stem.c\"" -- "$@"
}

find . -name '*.h' -not -path '*/.*' | sort -r | while IFS= read -r header; do
    name=${header##*/}
    if replaces_system_header "${name%.h}" "$@"; then
        echo "#include \"$PWD/${header#./}\"" >"/tmp/build/include/$name"
    fi
    echo "-iquote \"${header%/*}\" -idirafter \"${header%/*}\""
done | sort -u >/tmp/build/options
echo '-iquote . -iquote src -I /tmp/build/include -g -w -fcommon -fmax-errors=5 -DUNITY_INCLUDE_DOUBLE' >>/tmp/build/options

count=0
while IFS= read -r -d '' file; do
    for own; do [ "$own" = "$file" ] && continue 2; done
    # The student's own tests don't count.
    [[ /$file =~ [/_-][Tt]ests?[/_.-] ]] && grep -Eq '\<main *\(|criterion\.h|RUN_TESTS' "./$file" && continue

    # If several files define a function, link.sh takes it from the first of these groups.
    if grep -qxF -- "edited $file" /tmp/build/starter; then
        group=1-edited
    elif grep -qxF -- "unchanged $file" /tmp/build/starter; then
        group=3-unchanged
    else
        group=2-added
    fi

    count=$((count + 1))
    object=/tmp/build/objects/$group/${file%.c}.o
    mkdir -p "${object%/*}"
    errors=$(gcc @/tmp/build/options -Dmain=program_main_$count -c "${file/#[-@]/./${file:0:1}}" -o "$object" 2>&1) && continue

    if [ "$group" != 3-unchanged ]; then
        printf '%s\n' "$errors"
        exit 1
    fi
    printf '%s\n' "$errors" >>/tmp/build/left-out
done < <(find . -name '*.c' -type f -not -path '*/.*' -not -path '*/CMakeFiles/*' -printf '%P\0' | sort -z)
cat /tmp/build/left-out
