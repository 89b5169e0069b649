# shellcheck shell=bash
# Shows a build's progress and the time left, from cargo's JSON messages ("External tools" in the Cargo Book).
#
# Counting crates would mislead, because the largest come last. So each crate has a cost, in CPU seconds on a 2 GHz core. The
# estimate divides the remaining cost by the speed that this build has had. `cargo build --timings` measures the costs.

# Each total is the sum of `look_up_cost` over the crates of that build.
# shellcheck disable=SC2034 # the scripts that build use these
FIRST_SCREEN_COST=1300 ALL_PROGRAMS_COST=1465 TESTS_COST=2505
ROCKSDB_COST=650

# Sets `cost` for a crate.
look_up_cost() {
  case $1 in
    lectern_instructor) cost=110 ;;
    lectern_lms | lectern_server) cost=70 ;;
    lectern_raft | lectern_student | office_oxide | tantivy) cost=40 ;;
    lectern_course | lectern_frontend | lectern_proto | lectern_tui_kit | lectern_tutor | end_to_end) cost=24 ;;
    bitpacking | clap_builder | ring | tokio | vello_cpu | read_fonts) cost=24 ;;
    lectern_* | integration) cost=8 ;;
    build-script-*) cost=0 ;;
    *) cost=1 ;;
  esac
}

# Sets `rocksdb_done` to the cost of the bundled RocksDB's finished groups, which scripts/cxx marks.
look_up_rocksdb() {
  local marks=("$BIN"/build/librocksdb-sys/*/out/*.recipe) groups=8
  rocksdb_done=0
  if links_system_rocksdb || [ ! -f "${marks[0]}" ]; then return 0; fi
  rocksdb_done=$((${#marks[@]} < groups ? ${#marks[@]} * ROCKSDB_COST / groups : ROCKSDB_COST))
}

# head_start TOTAL_COST: prints the cost of the smaller build that this one continues. Cargo reports a finished crate only when its
# turn comes, which is too late for the first estimates.
head_start() {
  local built=0
  [ ! -x "$BIN/lectern-server" ] || built=$FIRST_SCREEN_COST
  [ ! -x "$BIN/lectern-extract" ] || built=$ALL_PROGRAMS_COST
  ! compgen -G "$BIN/build/lectern-tests/*/out/end_to_end-*" >/dev/null || built=$TESTS_COST

  # If this build has run before, any part of it may be out of date.
  [ "$built" -lt "$1" ] || built=0
  echo "$built"
}

# progress_line PERCENT SECONDS_LEFT
progress_line() {
  local left='about a minute left'
  [ "$2" -lt 90 ] || left="about $((($2 + 30) / 60)) minutes left"
  printf 'Building: %d%%, %s' "$1" "$left"
}

# show_progress TOTAL_COST: reads cargo's output. A terminal gets one line that changes, and a log gets a line for each tenth.
# Cargo's warnings and errors pass through.
show_progress() {
  local total=$1 line='' piece crate='' cost cores percent erase='' timeout=()
  local finished=0 compiled=0 logged_tenth=0 start=$SECONDS end=0 counted='' estimated_at='' rocksdb_done rocksdb_before
  local built_before progress
  local artifact='^\{"reason":"compiler-artifact".*"name":"([^"]+)".*"test":([a-z]+)\},"features".*"fresh":([a-z]+)'
  local status='^ *(Compiling|Downloading|Downloaded|Updating|Finished) ([^ ]+)'
  # Until this much is compiled, the number of cores says more about the speed than the first small crates do.
  local assumed=300

  cores=$(getconf _NPROCESSORS_ONLN)
  links_system_rocksdb || total=$((total + ROCKSDB_COST))
  look_up_rocksdb
  finished=$rocksdb_done
  built_before=$(($(head_start "$1") + rocksdb_done))
  if [ -t 2 ] && [ "${TERM:-dumb}" != dumb ]; then erase=$'\r\033[K'; fi
  # Older shells can't tell a timeout from the end of the input.
  [ "${BASH_VERSINFO[0]}" -lt 4 ] || timeout=(-t 1)

  while :; do
    if IFS= read -r ${timeout[@]+"${timeout[@]}"} piece; then
      line+=$piece
      if [[ $line =~ $artifact ]]; then
        # A crate that build scripts use too is reported twice. Many test programs share a name.
        if [[ ${BASH_REMATCH[2]} = true || $counted != *" ${BASH_REMATCH[1]}:false "* ]]; then
          counted+=" ${BASH_REMATCH[1]}:${BASH_REMATCH[2]} "
          look_up_cost "${BASH_REMATCH[1]}"
          finished=$((finished + cost))
          [ "${BASH_REMATCH[3]}" = true ] || compiled=$((compiled + cost))
          # Most crates depend on these, so little of the earlier build is left.
          case ${BASH_REMATCH[1]}:${BASH_REMATCH[3]} in cfg_if:false | lectern_proto:false) built_before=0 ;; esac
        fi
      elif [[ $line =~ $status ]]; then
        case ${BASH_REMATCH[1]} in
          Compiling) crate=${BASH_REMATCH[2]} ;;
          Downloading) say "${erase}Downloading the dependencies …" ;;
          Downloaded) start=$SECONDS ;;
        esac
      elif [[ $line != '{"reason":'* ]]; then
        printf '%s%s\n' "$erase" "$line" >&2
      fi
      line=''
    elif [ $? -gt 128 ]; then
      line+=$piece
    else
      break
    fi

    rocksdb_before=$rocksdb_done
    [ "$rocksdb_done" = "$ROCKSDB_COST" ] || [ -z "$crate" ] || look_up_rocksdb
    finished=$((finished + rocksdb_done - rocksdb_before))
    compiled=$((compiled + rocksdb_done - rocksdb_before))
    if [ -z "$crate" ] || [ -n "$QUIET" ]; then continue; fi

    progress=$((finished > built_before + compiled ? finished : built_before + compiled))
    if [ "$progress" != "$estimated_at" ]; then
      estimated_at=$progress
      end=$((SECONDS + (total - progress) * (SECONDS - start + assumed / cores) / (compiled + assumed)))
    fi
    percent=$((progress < total ? progress * 100 / total : 99))
    if [ -n "$erase" ]; then
      printf '%s' "$erase"
      progress_line "$percent" $((end - SECONDS))
      printf ' (%d:%02d, %.24s)' $(((SECONDS - start) / 60)) $(((SECONDS - start) % 60)) "$crate"
    elif [ "$compiled" != 0 ] && [ $((percent / 10 + 1)) -gt "$logged_tenth" ]; then
      logged_tenth=$((percent / 10 + 1))
      progress_line "$percent" $((end - SECONDS))
      printf '\n'
    fi >&2
  done
  printf '%s%s' "$erase" "$line$piece" >&2
}
