# shellcheck shell=bash
# Has the demo student's 29 classmates submit work, take the quiz and ask questions, and has the staff grade and answer.
# scripts/demo sources this file. The data is in data/sample-course/term. A runner checks the submitted programs.

# How many classmates work at the same time.
WORKERS=8
# This student was ill. She has an extension and a late-work request, and her grades are not posted yet.
ABSENT=vera.tresnakova

# Does a step once as a classmate: the username, the step's name, then the arguments of lectern-student.
classmate() { step "$1.$2" as "class/$1" "$BIN/lectern-student" "${@:3}"; }

# Prints a student's row of a table without its first column.
row_of() { sed -n "s/^$1$(printf '\t')//p" "$FILES/$2"; }

# Prints the students of class.tsv. With a column's number and a value, prints only the students who have that value.
classmates() { awk -F '\t' -v column="${1:-0}" -v value="${2:-}" 'NR > 1 && (!column || $column == value) { print $1 }' "$FILES/class.tsv"; }

# Three labs on paper from the past weeks.
staff_hold_labs() {
  local lab=0 title
  for title in 'The interpreter' 'Names and types' 'Reading error messages'; do
    lab=$((lab + 1))
    staff "lab$lab" assignment create "$COURSE/lab$lab" --title "Lab $lab: $title" --points 5 --type on-paper \
      --description 'Solve the sheet in your lab group, and show it to the teaching assistant.' \
      --due "$(days_ago $((23 - 7 * lab)))" --lock "$(days_ago $((23 - 7 * lab)))" --published true || return
  done
  staff lab-grades grade import "$COURSE" "$FILES/lab-grades.csv" --all-or-nothing &&
    staff teams team create "$COURSE" lab-groups &&
    staff draw team draw "$COURSE" lab-groups 3
}

# The second form is for the date of macOS.
days_ago() { date -d "$1 days ago" '+%F 18:00' 2>/dev/null || date -v "-$1d" '+%F 18:00'; }

classmate_submit() {
  local name=$1 hello attempts hw2 attempt number=0 work=$FILES/work
  IFS=$'\t' read -r hello attempts hw2 _ <<<"$(row_of "$name" class.tsv)"
  [ "$hello" = - ] || classmate "$name" hello submit "$COURSE/hello" "$work/hello/$hello/hello.py" --json || return
  for attempt in $attempts; do
    number=$((number + 1))
    classmate "$name" "hw1-$number" submit "$COURSE/hw1" "$work/minutes/${attempt%+*}/minutes.py" \
      "$work/change/${attempt#*+}/change.py" --json || return
  done
  [ "$hw2" = - ] || classmate "$name" hw2 submit "$COURSE/hw2" "$work/hw2/$hw2"/* --json
}

classmate_take_quiz() {
  local name=$1 answers answer number=0
  IFS=$'\t' read -r _ _ _ answers <<<"$(row_of "$name" class.tsv)"
  [ "$answers" != - ] || return 0
  classmate "$name" start quiz start "$COURSE/quiz1" || return
  for answer in ${answers//,/ }; do
    number=$((number + 1))
    classmate "$name" "answer$number" quiz answer "$COURSE/quiz1" "$number" "$answer" || return
  done
  classmate "$name" finish quiz finish "$COURSE/quiz1" --yes
}

# Runs a command, and saves its output in the file $1.
into() { "${@:2}" >"$1"; }

classmate_ask() {
  local name=$1 assignment option title question reply scope=$COURSE thread=$DIR/accounts/class/$1/thread.json number
  IFS=$'\t' read -r assignment option title question reply <<<"$(row_of "$name" threads.tsv)"
  [ "$assignment" = - ] || scope=$COURSE/$assignment
  [ "$option" != - ] || option=
  step "$name.ask" into "$thread" as "class/$name" "$BIN/lectern-student" thread ask "$scope" --title "$title" --body "$question" \
    ${option:+"$option"} --json || return
  [ "$reply" != - ] || return 0
  number=$(sed -n 's/.*"number": *\([0-9]*\).*/\1/p' "$thread")
  staff "$name.reply" thread reply "$COURSE/$number" --body "$reply"
}

# Does the work of every classmate whose position leaves the remainder $1.
work_for_classmates() {
  local name failed=0
  for name in $(classmates | awk -v workers="$WORKERS" -v rest="$1" 'NR % workers == rest'); do
    [ -f "$DIR/accounts/class/$name/active" ] ||
      awk -F , -v name="$name" '$2 == name { print $5 }' "$DIR/accounts/class/codes.csv" | activate "class/$name" "$name"
    { classmate_submit "$name" && classmate_take_quiz "$name" && classmate_ask "$name"; } || failed=1
  done
  return "$failed"
}

# Grades the warm-up, and posts it with the labs. Grades half of the early submissions of hw2, and leaves the rest to do.
staff_grade_class() {
  local name assignment present
  present=$(classmates | grep -vx "$ABSENT")
  staff hello-grades feedback upload "$COURSE/hello" "$FILES/work/hello" --scores "$FILES/hello-grades.csv" || return
  for assignment in hello lab1 lab2 lab3; do
    # shellcheck disable=SC2086
    staff "post-$assignment" grade post "$COURSE/$assignment" "$STUDENT" $present || return
  done
  for name in $(classmates 4 complete | head -n 3); do
    staff "$name.mark" grade mark "$COURSE/hw2" "$name" collatz=right proof=right calendar=right || return
  done
  for name in $(classmates 4 partial | head -n 2); do
    staff "$name.mark" grade mark "$COURSE/hw2" "$name" collatz=partly proof=partly calendar=partly \
      --comment 'collatz=This prints the steps. Print the start too.' || return
  done
}

# Work for a closed assignment is not a submission, so `submit` reports a failure.
send_late_work() {
  as "class/$ABSENT" "$BIN/lectern-student" submit "$COURSE/hello" "$FILES/work/hello/right/hello.py" \
    --comment 'I was ill last week.' --json 2>/dev/null || true
}

# Closes the warm-up, and gives the staff an extension, a late-work request and a regrade request to look at.
class_make_requests() {
  local now
  now=$(date -u +%FT%TZ)
  staff extension extend set "$COURSE/quiz1" --student "$ABSENT" --due +12d --reason 'was ill' &&
    staff close assignment update "$COURSE/hello" --due "$now" --lock "$now" &&
    step late-work send_late_work &&
    classmate "$(classmates 2 blanks | head -n 1)" regrade regrade request "$COURSE/hello" \
      --body 'The task does not mention names with a blank, and my output matches the example.'
}

# A course that an older demo has loaded stays as it is.
fill_class() {
  local worker workers=() failed=
  [ -d "$DIR/accounts/class" ] && [ ! -f "$DIR/accounts/class/complete" ] || return 0
  say 'The class is submitting its work …'
  staff_hold_labs &
  workers+=($!)
  # shellcheck disable=SC2046
  step codes as admin "$BIN/lectern-instructor" roster codes "$COURSE" $(classmates) --output "$DIR/accounts/class/codes.csv" --force ||
    return
  for worker in $(seq 0 $((WORKERS - 1))); do
    work_for_classmates "$worker" &
    workers+=($!)
  done
  for worker in "${workers[@]}"; do wait "$worker" || failed=1; done
  [ -z "$failed" ] || return 1
  # The warm-up closes at a whole second, which must come after the last submission.
  sleep 1 &
  worker=$!
  staff_grade_class && wait "$worker" && class_make_requests && : >"$DIR/accounts/class/complete"
}
