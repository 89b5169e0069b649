# shellcheck shell=bash
# Shows a build's progress and the time left, from cargo's JSON messages ("External tools" in the Cargo Book).
#
# Counting crates would mislead, because the largest come last. So each crate has a cost, in CPU seconds on a 2 GHz core. The
# estimate divides the remaining cost by the speed that this build has had. `cargo build --timings` measures the costs.

# Each total is the sum of `look_up_cost` over the crates of that build.
# shellcheck disable=SC2034 # the scripts that build use these
FIRST_SCREEN_COST=1480 ALL_PROGRAMS_COST=1740 TESTS_COST=2330
ROCKSDB_COST=550

# Sets `cost` for a crate.
look_up_cost() {
  case $1 in
    lectern_instructor | lectern_server | pdf_oxide) cost=75 ;;
    lectern_lms) cost=60 ;;
    lectern_proto | lectern_raft | lectern_student | moxcms | office_oxide | tantivy | end_to_end) cost=30 ;;
    lectern_features | lectern_rpc | lectern_tui_kit | lectern_tutor | ring | tokio) cost=20 ;;
    build-script-*) cost=0 ;;
    *) cost=2 ;;
  esac
}

# Sets `rocksdb_done` to the cost of the bundled RocksDB's finished groups, which scripts/cxx marks.
look_up_rocksdb() {
  local marks=("$BIN"/build/librocksdb-sys-*/out/*.recipe) groups=8
  rocksdb_done=0
  if links_system_rocksdb || [ ! -f "${marks[0]}" ]; then return 0; fi
  rocksdb_done=$((${#marks[@]} < groups ? ${#marks[@]} * ROCKSDB_COST / groups : ROCKSDB_COST))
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
  local artifact='^\{"reason":"compiler-artifact".*"name":"([^"]+)".*"test":([a-z]+)\},"features".*"fresh":([a-z]+)'
  local status='^ *(Compiling|Downloading|Downloaded|Updating|Finished) ([^ ]+)'
  # Until this much is compiled, the number of cores says more about the speed than the first small crates do.
  local assumed=300

  cores=$(getconf _NPROCESSORS_ONLN)
  links_system_rocksdb || total=$((total + ROCKSDB_COST))
  look_up_rocksdb
  finished=$rocksdb_done
  if [ -t 2 ] && [ "${TERM:-dumb}" != dumb ]; then erase=$'\r\033[K'; fi
  # Older shells can't tell a timeout from the end of the input.
  [ "${BASH_VERSINFO[0]}" -lt 4 ] || timeout=(-t 1)

  while :; do
    if IFS= read -r ${timeout[@]+"${timeout[@]}"} piece; then
      line+=$piece
      if [[ $line =~ $artifact ]]; then
        # A crate that build scripts use too is reported twice.
        if [[ $counted != *" ${BASH_REMATCH[1]}:${BASH_REMATCH[2]} "* ]]; then
          counted+=" ${BASH_REMATCH[1]}:${BASH_REMATCH[2]} "
          look_up_cost "${BASH_REMATCH[1]}"
          finished=$((finished + cost))
          [ "${BASH_REMATCH[3]}" = true ] || compiled=$((compiled + cost))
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

    if [ "$finished" != "$estimated_at" ]; then
      estimated_at=$finished
      end=$((SECONDS + (total - finished) * (SECONDS - start + assumed / cores) / (compiled + assumed)))
    fi
    percent=$((finished < total ? finished * 100 / total : 99))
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
