# shellcheck shell=bash
# One assignment from sign-in to grade, with the programs of another system and a real node. To be sourced after common.sh.
#
# The caller sets WORK to an empty folder. The story stops at the first check that fails.

PASSWORD='correct horse battery'
# Linux allows these names. Windows refuses them, or reads them as another path.
AWKWARD_NAMES=('why?.txt' 'sub/c:outside.txt' '.git./config' 'aux.txt' 'dot.')

cluster() { QUIET=1 LECTERN_SKIP_BUILD=1 "$ROOT/scripts/cluster" "$@" --dir "$WORK/cluster"; }

# as ACCOUNT COMMAND…: runs a command with that account's settings.
as() { LECTERN_CONFIG_DIR=$WORK/accounts/$1/config LECTERN_STATE_DIR=$WORK/accounts/$1/state "${@:2}"; }
admin() { as admin "$BIN/lectern-instructor" "$@"; }

# The programs under test. The student's settings are in the system's default folders. Emulators are slow, so timeouts are long.
at_home() { env -u XDG_CONFIG_HOME -u XDG_STATE_HOME -u LECTERN_CONFIG_DIR -u LECTERN_STATE_DIR HOME="$PWD/home" "$@"; }
student() { at_home "$PWD/bin/lectern-student" --timeout "${TIMEOUT:-2m}" "$@"; }
student_git() { at_home PATH="$PWD/bin:$PATH" git -c user.name=Ada -c user.email=ada@example.org "$@"; }
instructor() { as "$COURSE-grace" "$PWD/bin/lectern-instructor" --timeout 2m "$@"; }

# expect STATUS PATTERN COMMAND…: runs a command, and checks its exit status and its output. Prints the matching line.
expect() {
  local expected=$1 pattern=$2 status=0 line
  shift 2
  "$@" >"$WORK/output" 2>&1 || status=$?
  if [ "$status" != "$expected" ] || ! line=$(grep -E -m 1 -- "$pattern" "$WORK/output"); then
    cat "$WORK/output" >&2
    fail "\`$*\` exited with $status; expected $expected, and output that matches \`$pattern\`"
  fi
  printf 'ok  %s\n      %s\n' "$*" "$line"
}

# check DESCRIPTION COMMAND…
check() {
  "${@:2}" || fail "not true: $1"
  printf 'ok  %s\n' "$1"
}

# Starts one node with TLS, unless it is running.
start_node() {
  [ ! -d "$WORK/cluster" ] || return 0
  build
  cluster start --nodes 1 --tls >/dev/null
  ADDRESS=lectern://$(cluster address)
  admin connect "$ADDRESS" --json >/dev/null
  printf '%s\n' "$(cat "$WORK/cluster/admin-code")" "$PASSWORD" | admin activate admin --code-stdin --password-stdin --json >/dev/null
}

# add_member NAME ROLE: creates an account in the course, and signs it in with this machine's program.
add_member() {
  local user=$COURSE-$1 code
  admin account create "$user" --name "$1" --json >/dev/null
  code=$(admin account code "$user" --json | sed -n 's/.*"code": *"\([^"]*\)".*/\1/p')
  as "native-$user" "$BIN/lectern-student" connect "$ADDRESS" --json >/dev/null
  printf '%s\n' "$code" "$PASSWORD" | as "native-$user" "$BIN/lectern-student" activate "$user" --code-stdin --password-stdin --json >/dev/null
  admin roster add "$COURSE" "$user" --role "$2" --json >/dev/null
}

create_course() {
  admin course create "$COURSE" --title 'Programming' --time-zone UTC --json >/dev/null
  admin course publish "$COURSE" --json >/dev/null
  add_member grace instructor
  add_member ada student
  add_member eve student
}

# wrap_programs FOLDER EMULATOR…: writes scripts to bin/ that start each program in the emulator.
wrap_programs() {
  local folder=$1 program file
  shift
  for program in lectern-student lectern-instructor git-remote-lectern; do
    file=$folder/$program
    [ "$COURSE" != windows ] || file=$file.exe
    printf '#!/usr/bin/env bash\nPATH=%q exec %s"$@"\n' "$PWD/shim:$PATH" "$(printf '%q ' "$@" "$file")" >"bin/$program"
    chmod +x "bin/$program"
  done
}

# install_git_shim EMULATOR…: puts a `git` into shim/, through which the emulated programs use this machine's git.
install_git_shim() {
  SHIM_GIT=$(command -v git)
  export SHIM_GIT SHIM_EMULATOR=$* SHIM_SCRIPT=$ROOT/scripts/lib/git-shim/git.sh WINEPATH=Z:$PWD/shim
  if [ "$COURSE" = windows ]; then
    x86_64-w64-mingw32-gcc -Wall -Werror -o shim/git.exe "$ROOT/scripts/lib/git-shim/git.c" -lws2_32 -lshlwapi
  else
    ln -s "$SHIM_SCRIPT" shim/git
  fi
}

story_sign_in() {
  expect 0 '^Connected' instructor connect "$ADDRESS"
  expect 0 'Signed in' instructor sign-in "$COURSE-grace" --password-stdin <<<"$PASSWORD"
  expect 0 '^Connected' student connect "$ADDRESS"
  expect 1 'password is wrong' student sign-in "$COURSE-ada" --password-stdin <<<'wrong password'
  expect 0 'Signed in' student sign-in "$COURSE-ada" --password-stdin <<<"$PASSWORD"$'\r'
}

story_start() {
  mkdir -p starter/lib
  echo 'print("start")' >starter/main.py
  echo 'STEP = 1' >starter/lib/steps.py
  expect 0 . instructor assignment create "$HOMEWORK" --title Walk --points 10 --due +7d --type files --type directory \
    --starter starter --published true
  expect 0 hw1 student start "$HOMEWORK"
  check 'the starter files arrived' diff -r -x '.*' starter hw1
}

story_submit() {
  echo 'print("grüß")' >hw1/grüße.py
  # Windows shells leave wildcards to the program.
  local files=(hw1/*.py)
  [ "$COURSE" != windows ] || files=('hw1\*.py')
  expect 0 '^Submitted .* attempt 1' student submit "$HOMEWORK" "${files[@]}" --receipt receipt.txt
  check 'the receipt lists both files' test "$(grep -cE '^file: .* (grüße|main)\.py$' receipt.txt)" = 2
}

story_receipt() {
  expect 0 '^Valid' student receipt verify receipt.txt
  sed 's/$/\r/' receipt.txt >crlf.txt
  expect 0 '^Valid' student receipt verify crlf.txt
  sed 's/^attempt: 1/attempt: 2/' receipt.txt >forged.txt
  expect 1 RECEIPT_CHANGED student receipt verify forged.txt --json
}

story_offline() {
  echo 'print("offline")' >hw1/main.py
  cluster stop
  TIMEOUT=2s expect 5 'queued on this machine' student submit "$HOMEWORK" hw1
  TIMEOUT=2s expect 0 "$HOMEWORK" student outbox list
  cluster start >/dev/null
  expect 0 '^Submitted .* attempt 2' student outbox send
}

story_fetch() {
  local name
  for name in "${AWKWARD_NAMES[@]}"; do
    mkdir -p "awkward/$(dirname "$name")"
    printf 'awkward %s\n' "$name" >"awkward/$name"
  done
  as "native-$COURSE-eve" "$BIN/lectern-student" submit "$HOMEWORK" awkward --json >/dev/null
  expect 0 . instructor submission fetch "$HOMEWORK" "$COURSE-eve" --dir eve
  for name in "${AWKWARD_NAMES[@]}"; do
    expect 0 '^eve/' grep -rlxF "awkward $name" eve
  done
  check 'no folder became a repository' test -z "$(find eve -iname .git)"
  expect 0 . instructor submission fetch "$HOMEWORK" --dir class
  check 'the queued work arrived unchanged' diff -r -x '.*' hw1 "$(dirname "$(find class -name main.py)")"
}

# The server refuses names that differ only in case, but a zip file can hold them.
story_similar_names() {
  mkdir -p similar/docs
  echo 'the file' >similar/Docs
  echo 'in the folder' >similar/docs/x
  python3 -m zipfile --create similar.zip similar/Docs similar/docs
  expect 0 . instructor assignment create "$COURSE/hw2" --title Names --points 10 --type directory --attach similar.zip --published true
  expect 0 hw2 student start "$COURSE/hw2"
  expect 0 '^hw2/' grep -rlxF 'the file' hw2
  expect 0 '^hw2/' grep -rlxF 'in the folder' hw2
}

story_grade() {
  expect 0 '8\.5' instructor grade set "$HOMEWORK" "$COURSE-ada" 8.5 --attempt 2 --feedback 'Schön'
  expect 0 . instructor grade post "$HOMEWORK"
  expect 0 '8\.5' student grade show "$HOMEWORK"
  check 'the student sees the feedback' grep -q 'Schön' "$WORK/output"
}

story_git() {
  expect 0 . student_git clone "lectern::$HOMEWORK" clone
  check 'the clone has the latest attempt' diff -r -x '.*' hw1 clone
  cp -r clone other-clone
  echo 'print("pushed")' >clone/main.py
  student_git -C clone commit --quiet --all --message 'Change the output'
  expect 0 'submitted, on time' student_git -C clone push
  expect 0 'main\.py' student_git -C other-clone pull --ff-only
  check 'the pull brought the pushed commit' test "$(git -C other-clone rev-parse HEAD)" = "$(git -C clone rev-parse HEAD)"
}

# run_story NAME FOLDER [EMULATOR…]: tests the programs in FOLDER, in a new course called NAME.
run_story() {
  COURSE=$1 HOMEWORK=$1/hw1
  unset LECTERN_ENDPOINTS
  start_node
  create_course
  mkdir -p "$WORK/$COURSE"/{bin,home,shim}
  cd "$WORK/$COURSE" || return
  wrap_programs "${@:2}"
  install_git_shim "${@:3}"
  story_sign_in
  story_start
  story_submit
  story_receipt
  story_offline
  story_fetch
  story_grade
  story_git
  story_similar_names
}
