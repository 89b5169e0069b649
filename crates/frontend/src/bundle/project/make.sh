#!/bin/bash
# Stands in for make in a test command.

# The commands that make would run, from before anything was built.
planned=/tmp/.lectern-make

# Prints the test programs that the planned commands link, if linking is the last thing that they do.
linked_programs() {
  local words index output last='' programs=()
  # shellcheck disable=SC2162 # A backslash continues a command.
  while read -a words; do
    case ${words[0]##*/} in
    '' | '#'* | echo | printf | rm | chmod | make: | make\[*) continue ;;
    cc | *gcc | gcc-* | *++ | *++-* | clang | clang-[0-9]* | gfortran | ghc | ocaml[cfo]* | rustc) output=a.out ;;
    mkdir | ar | ranlib) continue ;;
    *) last='' programs=() && continue ;;
    esac

    for index in "${!words[@]}"; do
      [ "${words[index]}" != -o ] || output=${words[index + 1]}
    done
    case " ${words[*]} " in
    *[\;\&\|]*) last='' programs=() ;;
    *' -c '* | *' -shared '*) ;;
    *)
      last=$output
      [[ ! ${output,,} =~ test|check ]] || programs+=("$output")
      ;;
    esac
  done <"$planned"

  if [ ${#programs[@]} != 0 ]; then
    printf '%s\n' "${programs[@]}"
  elif [[ $* =~ test|check ]]; then
    echo "$last"
  fi
}

# Runs make, and then the test programs if make has only built them. Commands aren't echoed, because
# `echo PASS: push` would read as a result. Parallel jobs would mix their results.
make_and_run() {
  local status=0 folder=. previous='' word program
  [ -f "$planned" ] || make -k -n "$@" >"$planned" 2>/dev/null
  make -k -s "$@" -j1 || status=$?

  for word; do
    [ "$previous" != -C ] || folder=$word
    previous=$word
  done
  cd "$folder" || return
  for program in $(linked_programs "$@"); do
    [[ $program = /* ]] || program=./$program
    # An older program came with the project, and has none of the student's code.
    if [ -f "$program" ] && [ ! "$program" -ot "$planned" ]; then
      "$program" || status=$?
    fi
  done
  return "$status"
}

# Runs make past the commands that fail, unless it would then announce a test as passed by itself.
make_past_failures() {
  ! grep -E '^\s*(\S*/)?(echo|printf)\s' "$planned" | grep -viE '\ball\b.*\b(tests|checks)\b' |
    grep -qiE 'pass|(\b|[0-9]m)ok\b|✓|✔' && make -i -s "$@" -j1
}
