# shellcheck shell=bash
# Fills the sample course with announcements and the demo student's work: scripts/demo sources this file. The texts
# are here, and the files in data/sample-course/term.

# Does a step of the term once, also when the demo is started again: its name, then the command.
step() {
  local mark=$DIR/accounts/term/$1
  shift
  [ ! -f "$mark" ] || return 0
  until_known "$@" >/dev/null || { say "note: the sample course is incomplete: \`${*:3}\` failed"; return 1; }
  : >"$mark"
}

staff() { step "$1" as instructor "$BIN/lectern-instructor" "${@:2}"; }
student() { step "$1" as student "$BIN/lectern-student" "${@:2}"; }

# Work that passes one of the tests. Without --json, `submit` would wait at a terminal for the result.
check_programs() { student tested submit "$COURSE/hw1" "$FILES/minutes.py" --json; }

staff_announce() {
  staff welcome announcement post "$COURSE" --title 'Welcome to CS 101' \
    --body 'Begin with *Notes 1* and the warm-up. Ask your questions here: others have them, too.' &&
    staff room announcement post "$COURSE" --title "Friday's lab is in room B 204" \
      --body 'The projector in B 101 is being repaired. From next week on we are back there.'
}

student_begin() {
  student submit submit "$COURSE/hello" "$FILES/hello.py" &&
    student ask thread ask "$COURSE/hw1" --title 'Is 0 d printed, too?' \
      --body 'For 45 minutes, is it `0 d 0 h 45 min` or only `45 min`?'
}

# Three of five points: the last answer is that of another sum.
student_take_quiz() {
  student start quiz start "$COURSE/quiz1" &&
    student answer1 quiz answer "$COURSE/quiz1" 1 1 &&
    student answer2 quiz answer "$COURSE/quiz1" 2 2 &&
    student answer3 quiz answer "$COURSE/quiz1" 3 2 &&
    student finish quiz finish "$COURSE/quiz1" --yes
}

staff_answer() {
  staff reply thread reply "$COURSE/1" --body 'All three, also when they are 0: `0 d 0 h 45 min`. That way you need no `if`.' &&
    staff line comment line "$COURSE/hello" "$STUDENT" 4 'Try the name `Anna Lena`: is a blank a letter?' --file hello.py &&
    staff grade grade set "$COURSE/hello" "$STUDENT" 4 --feedback 'Clear and short. One point is for the blank in line 4.' &&
    staff post grade post "$COURSE/hello" "$STUDENT"
}

# Steps wait for each other only where they must. A course that an older demo has loaded stays as it is.
fill_course() {
  local FILES=$ROOT/data/sample-course/term announcing beginning answering class
  [ -d "$DIR/accounts/term" ] || return 0
  step creator as admin "$BIN/lectern-instructor" account update "$INSTRUCTOR" --course-creator true --reason 'to try it out' || true
  staff_announce &
  announcing=$!
  student_begin &
  beginning=$!
  check_programs || true
  wait "$announcing" || true
  wait "$beginning" || true
  staff_answer &
  answering=$!
  fill_class &
  class=$!
  student_take_quiz || true
  wait "$answering" || true
  wait "$class" || true
}
