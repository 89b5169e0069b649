#!/usr/bin/env bash
# Records the small clusters in tests/released/VERSION/ with that release's server. See README.md.
#
#   record-clusters.sh SERVER SCENARIO...
#
# SERVER is the release's lectern-server, and SCENARIO is lagging or killed. lectern-instructor and lectern-student
# must be on PATH, in a release that works with that server.
set -euo pipefail
server=$(realpath "$1")
version=$("$server" --version | cut -d ' ' -f 2)
here=$(cd "$(dirname "$0")" && pwd -P)
work=$(mktemp -d)
rounds=12
pids=()
trap 'kill -KILL "${pids[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT

# as PERSON ARGUMENTS…: runs that person's program.
as() {
  local program=lectern-student
  case $1 in admin | instructor) program=lectern-instructor ;; esac
  LECTERN_CONFIG_DIR=$PWD/accounts/$1/config LECTERN_STATE_DIR=$PWD/accounts/$1/state \
    "$program" --timeout 5s --json "${@:2}"
}

start_nodes() {
  for node in 1 2 3; do
    LECTERN_TRUST_CLOCK=1 "$server" run --config "node$node/server.toml" 2>>"$work/node$node.log" &
    pids[node]=$!
  done
}

# stop_nodes SIGNAL NODE...
stop_nodes() {
  local stopping=()
  for node in "${@:2}"; do
    stopping+=("${pids[node]}")
    unset 'pids[node]'
  done
  kill "-$1" "${stopping[@]}"
  wait "${stopping[@]}" 2>/dev/null || true
}

create_cluster() {
  local members=()
  for node in 1 2 3; do
    members+=(--member "$node=$network.$node:7601,$network.$node:7600")
  done
  echo "$network" >network
  "$server" init --admin admin --print-code-only --genesis genesis.json "${members[@]}" >admin-code

  for node in 1 2 3; do
    mkdir "node$node"
    "$server" init --from genesis.json --node "$node" --data "$PWD/node$node/data"
    cat >"node$node/server.toml" <<END
data_dir = "$PWD/node$node/data"
client_listen = "$network.$node:7600"
peer_listen = "$network.$node:7601"
metrics_listen = "$network.$node:7602"
END
  done
}

# activate PERSON CODE
activate() { printf '%s\na long password\n' "$2" | as "$1" activate "$1" --code-stdin --password-stdin; }

# Creates the course cs1, with an assignment and a quiz question for each round.
create_course() {
  activate admin "$(cat admin-code)"
  for person in instructor ada bob; do
    as admin account create "$person" --name "$person"
    activate "$person" "$(as admin account code "$person" | jq -r '.codes[0].code')"
  done
  as admin course create cs1 --title Computing --instructor instructor
  as instructor course publish cs1
  as instructor roster add cs1 ada
  as instructor roster add cs1 bob

  : >"$work/items.toml"
  : >"$work/quiz.toml"
  for round in $(seq $rounds); do
    as instructor assignment create "cs1/hw$round" --title "Homework $round" --points 100 --type files --type text
    printf '[[item]]\nkind = "numeric"\nprompt = "Type %s."\npoints = "1"\nnumber = [{ value = "%s" }]\n' \
      "$round" "$round" >>"$work/items.toml"
    printf '[[entry]]\nitem = %s\n' "$round" >>"$work/quiz.toml"
  done
  as instructor item add cs1 "$work/items.toml"
  as instructor quiz create cs1/quiz "$work/quiz.toml" --title Quiz --published true
  as bob quiz start cs1/quiz
}

# write KIND ROUND: makes one write, and notes it once the cluster has acknowledged it.
write() {
  local file=$work/$1$2/work.txt
  mkdir -p "$work/$1$2"
  echo "$1 $2" >"$file"
  case $1 in
    submission) as ada submit "cs1/hw$2" "$file" ;;
    draft) as bob draft save "cs1/hw$2" "$file" ;;
    answer) as bob quiz answer cs1/quiz "$2" "$2" ;;
    grade) as instructor grade set "cs1/hw$2" ada "$2" ;;
  esac || return
  printf '%s\t%s\n' "$1" "$2" >>acknowledged.tsv
}

# write_rounds FIRST LAST: stops at the first write that fails.
write_rounds() {
  for round in $(seq "$1" "$2"); do
    for kind in submission draft answer grade; do
      write "$kind" "$round" || return
    done
  done
}

kill_during_writes() {
  write_rounds 1 4
  write_rounds 5 8 &
  local one=$!
  write_rounds 9 $rounds &
  local other=$!

  until [ "$(wc -l <acknowledged.tsv)" -ge 34 ]; do sleep 0.005; done
  stop_nodes KILL 1 2 3
  if wait "$one" && wait "$other"; then
    echo 'the writes ended before the nodes were killed; try again' >&2
    exit 1
  fi
  wait
}

for scenario in "${@:2}"; do
  # Each cluster has its own subnet, so that tests can run several at once.
  case $scenario in
    lagging) subnet=1 ;;
    killed) subnet=2 ;;
    *) echo "unknown scenario $scenario" >&2; exit 2 ;;
  esac
  network=127.4$subnet.$(cut -d . -f 2 <<<"$version")
  export LECTERN_ENDPOINTS=$network.1:7600,$network.2:7600,$network.3:7600
  mkdir "$work/$scenario"
  cd "$work/$scenario"

  create_cluster
  start_nodes
  create_course
  case $scenario in
    lagging)
      write_rounds 1 4
      stop_nodes TERM 3
      write_rounds 5 $rounds
      stop_nodes TERM 1 2
      ;;
    killed)
      # A clean stop writes the state to disk, as a running node does every five minutes.
      stop_nodes TERM 1 2 3
      start_nodes
      kill_during_writes
      ;;
  esac

  date +%s%3N >stored-at-ms
  sed -i "s,$PWD,@DIR@," node*/server.toml
  # An app would send its queued work again, and so hide a loss.
  find accounts/*/state -mindepth 1 -maxdepth 1 ! -name tokens.toml -exec rm -r {} +
  tar --exclude=socket -cf - . | gzip -9n >"$here/$version/$scenario.tar.gz"
done >/dev/null
