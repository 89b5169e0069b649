#!/usr/bin/env bash
# A term as a user's script would run it. tests/tests/released/script.rs compares its results with the last release's.
#
#   script.sh ADMIN-CODE
#
# Run it in an empty folder, with the programs on PATH and LECTERN_ENDPOINTS naming a new cluster. It writes each step's exit
# code, output and files into results/. After any change, record the last release again.
set -eu
admin_code=$1
here=$(cd "$(dirname "$0")" && pwd -P)
work=$(pwd -P)
export TZ=America/New_York LC_ALL=C.UTF-8
mkdir results

# as PERSON ARGUMENTS…: runs that person's program.
as() {
  local program=lectern-student
  case $1 in admin | emmy | tom) program=lectern-instructor ;; esac
  LECTERN_CONFIG_DIR=$work/home/$1/config LECTERN_STATE_DIR=$work/home/$1/state "$program" --timeout 2m "${@:2}"
}

# step NAME PERSON ARGUMENTS…: records the exit code, and the JSON of the result or the error.
step() {
  local code=0
  [ ! -e "results/$1.exit" ] || { echo "two steps are called $1" >&2; exit 2; }
  as "${@:2}" --json >"results/$1.json" 2>stderr || code=$?
  [ -s "results/$1.json" ] || sed -n '/^{/,$p' stderr >"results/$1.json"
  echo "$code" >"results/$1.exit"
}

# field STEP NAME: the first value of a field in a step's result.
field() { grep -oE "\"$2\": ?\"[^\"]*" "results/$1.json" | head -n 1 | sed 's/.*"//'; }
activate() { printf '%s\na long password\n' "$2" | step "activate-$1" "$1" activate "$1" --code-stdin --password-stdin; }
lines() { printf '%s\n' "${@:2}" >"$1"; }

# Accounts, a course and its people
activate admin "$admin_code"
step account-create admin account create emmy --name 'Emmy Noether' --email emmy@example.org --course-creator
step account-twice admin account create emmy --name 'Emmy Other'
lines staff.csv user_id,login_id,full_name,email,status 't1,tom,Tom Tutor,tom@example.org,active'
step account-import admin account import staff.csv
step account-update admin account update tom --name 'Tom Thumb'
step term-create admin term create Spring --starts 2080-01-01T00:00:00Z --ends 2080-06-30T00:00:00Z
step code-emmy admin account code emmy
activate emmy "$(field code-emmy code)"
step course-create emmy course create cs1 --title Computing --code 'CS 1' --term Spring --time-zone Europe/Berlin
step course-update emmy course update cs1 --grace-seconds 120
step course-publish emmy course publish cs1
lines users.csv user_id,login_id,full_name,email,status \
  's1,ada,Ada Abel,ada@example.org,active' 's2,bob,Bob Byte,bob@example.org,active' \
  's3,cleo,Cléo Cruz,cleo@example.org,active' 's4,dan,Dan Dahl,dan@example.org,active'
lines enrollments.csv course_id,user_id,role,section_id,status \
  cs1,s1,student,A,active cs1,s2,student,A,active cs1,s3,student,B,active cs1,s4,student,A,active
step roster-preview emmy roster import cs1 --enrollments enrollments.csv --users users.csv --preview
step roster-import emmy roster import cs1 --enrollments enrollments.csv --users users.csv
step roster-again emmy roster import cs1 --enrollments enrollments.csv --users users.csv
for person in tom ada bob cleo dan; do
  step "code-$person" admin account code "$person"
  activate "$person" "$(field "code-$person" code)"
done
step roster-add emmy roster add cs1 tom --role ta
step roster-move emmy roster move cs1 dan B
step roster-limit emmy roster limit cs1 tom A
step roster-list emmy roster list cs1
step section-create emmy section create cs1 Evening
step section-delete emmy section delete cs1 Evening
step join-code emmy join-code create cs1 --uses 2 --until 2080-02-01
step team-create emmy team create cs1 pairs --max-size 2
lines teams.csv team,login_id Red,ada Red,bob
step team-import emmy team import cs1 pairs teams.csv
step team-set emmy team set cs1 pairs Blue cleo
step token-create emmy token create nightly --days 30

# Content and rules
step module-create emmy module create cs1 'Week 1' --release 2020-01-06
lines notes.md '# Loops' '' 'A loop repeats its body.'
step material-add emmy material add cs1 notes.md --module 'Week 1' --title Loops --slug loops
step material-save ada material save cs1/loops --output results/saved.md
step announce emmy announcement post cs1 --title Welcome --body 'We meet on Monday.'
step group-homework emmy group create cs1/homework --name Homework --weight 60
step group-exams emmy group create cs1/exams --name Exams --weight 40
step policy-set emmy policy set cs1 --scheme 'A=90 B=75 C=60 F=0' --late-percent 10 --late-every day --late-floor 50
lines starter.py 'print("replace me")'
step create-hw emmy assignment create cs1/hw --title Sums --points 10 --group homework --due 2080-02-01 \
  --type files --extension py --attach starter.py --attempts 2 --description 'Add two numbers.'
step create-late emmy assignment create cs1/late --title Overdue --points 10 --group homework --due 2020-02-01 --type text
step create-lab emmy assignment create cs1/lab --title Lab --points 10 --group homework --due '2080-03-01 12:00' --type text --teams pairs
step create-exam emmy assignment create cs1/exam --title Exam --points 50 --group exams --due 2080-05-01 --type on-paper
step create-defaults emmy assignment create cs1/spare --title Spare
step assignment-remove emmy assignment remove cs1/spare
step assignment-update emmy assignment update cs1/hw --lock 2080-02-20
step extend-student emmy override set cs1/hw --student bob --due 2080-02-05 --reason ill
step extend-section emmy override set cs1/hw --section B --due 2080-02-03
lines rubric.toml '[[criterion]]' 'title = "Right"' 'points = "6"' \
  'level = [{ title = "Always", points = "6" }, { title = "Mostly", points = "4" }]' '[[criterion]]' 'title = "Style"' 'points = "4"'
step rubric-set emmy rubric set cs1/lab rubric.toml
step comment-keep emmy comment keep cs1 'Name your variables.' --shared
lines items.toml '[[item]]' 'kind = "numeric"' 'prompt = "What is 7 // 2?"' 'points = "2"' 'number = [{ value = "3" }]'
step item-add emmy item add cs1 items.toml
lines items.gift 'Which keyword starts a loop? {=while =for}'
step item-import emmy item import cs1 items.gift
lines quiz.toml 'scores = "after_attempt"' 'access_code = "swordfish"' '[[entry]]' 'item = 1' '[[entry]]' 'item = 2'
step quiz-create emmy quiz create cs1/quiz quiz.toml --title Quiz --group exams --due 2080-04-01 --published true

# Students work
step assignment-fetch ada assignment fetch cs1/hw --dir results/starter
lines sums.py 'print(1 + 1)'
step submit ada submit cs1/hw sums.py
lines sums.py 'print(1 + 2)'
step submit-again ada submit cs1/hw sums.py --comment 'Now correct.' --receipt hw.receipt
step receipt-verify emmy receipt verify hw.receipt
step submit-too-often ada submit cs1/hw starter.py
step submit-wrong-type bob submit cs1/hw notes.md
step submit-cleo cleo submit cs1/hw sums.py
step submit-late bob submit cs1/late --text notes.md
step draft-save ada draft save cs1/lab notes.md
step submit-team bob submit cs1/lab --text notes.md
step quiz-start ada quiz start cs1/quiz --code swordfish
step quiz-right ada quiz answer cs1/quiz 1 3
step quiz-wrong ada quiz answer cs1/quiz 2 loop
step quiz-finish ada quiz finish cs1/quiz --yes
step thread-ask ada thread ask cs1/hw --title Negative --body 'Can the numbers be negative?'
step thread-reply tom thread reply cs1/1 --body Yes.
step thread-resolve ada thread resolve cs1/1

# Grading
step submission-list emmy submission list cs1/hw
step submission-fetch emmy submission fetch cs1/hw --dir results/fetched
step grade-set tom grade set cs1/hw ada 8.5 --attempt 2 --feedback Good.
step grade-other-section tom grade set cs1/hw cleo 1
step grade-cleo emmy grade set cs1/hw cleo 6
step comment-line emmy comment line cs1/hw ada 1 'Read the input.' --file sums.py --attempt 2
step grade-late emmy grade set cs1/late bob 9
step excuse emmy override set cs1/late --student ada --excused true
step grade-mark emmy grade mark cs1/lab ada right=mostly style=3
lines scores.csv student,exam ada,45 bob,30.5 cleo,38
step grade-import emmy grade import cs1 scores.csv
step grade-curve emmy grade curve cs1/exam --add 2 --reason 'too hard'
step grade-undo emmy grade undo cs1
step quiz-regrade emmy quiz regrade cs1/quiz 2 --also-accept loop --reason 'also a keyword'
for assignment in hw late lab exam; do step "post-$assignment" emmy grade post "cs1/$assignment"; done
step regrade-request cleo regrade request cs1/hw --body 'Please look again.'
step regrade-grant emmy regrade grant cs1/2 --score 7 --body 'You are right.'
step grade-final emmy grade final cs1 dan 61 --reason 'oral exam'
step grade-show bob grade show cs1/lab
step grade-list ada grade list cs1
step what-if bob grade what-if cs1 hw=10

# Exports
step gradebook-show emmy gradebook show cs1
step statistics emmy gradebook statistics cs1/exam
step quiz-results emmy quiz results cs1/quiz
step gradebook-export emmy gradebook export cs1 --output results/gradebook.csv
step registrar emmy gradebook registrar cs1 --output results/registrar.csv
step audit-export emmy audit export cs1 --action grade.set --output results/audit.csv
step export-over-file emmy gradebook export cs1 --output notes.md
step calendar-export bob calendar export dates.ics
grep -E '^(DTSTART|SUMMARY|STATUS)' dates.ics >results/dates.ics
step course-export emmy course export cs1 --work --output cs1.zip
python3 -m zipfile --extract cs1.zip results/archive
# The manifest's digests cover ids and times. The import below checks them.
grep -E '"(format|version)"' results/archive/manifest.json >results/archive-format
rm results/archive/manifest.json
step course-import emmy course import cs1.zip --as imported
step course-copy emmy course copy cs1 next --shift 7d
step copied-assignments emmy assignment list next

# Errors that scripts tell apart
step not-found emmy assignment show cs1/nothing
step not-allowed tom course update cs1 --title Mine
step not-signed-in nobody course list
step bad-usage emmy grade set cs1/hw ada many

# Defaults, and output files that already exist or have a misleading name
step default-zone emmy course create cs2 --title Defaults
step scheme-in-points emmy policy set cs2 --scheme 'A=900 F=0'
step export-xls emmy gradebook export cs1 --output grades.xls
step export-xlsx emmy gradebook export cs1 --output grades.xlsx
head -c 2 grades.xlsx | od -An -tx1 >results/xlsx-signature
sed -i 's/Sums/My sums/' dates.ics
step calendar-over-edit bob calendar export dates.ics

# Accommodations, class lists and settings
step extend-set emmy extend set cs1/hw --student dan --extra-attempts 1
step extra-time emmy roster extra-time cs1 bob 50
step bonus-group emmy group create cs1/bonus --weight 5 --bonus true
step question-list emmy question list cs1
lines list.csv 'Student ID;Name;E-mail;Role' 's5;Ebner, Eva;eva@example.org;student' 's6;Fox, Fay;fay@example.org;dean'
step class-list-strict emmy roster import cs2 --enrollments list.csv --all-or-nothing
step class-list emmy roster import cs2 --enrollments list.csv
step retention admin course retention cs1 --months 24
step mail-off ada mail off

# Late rules, allowances, columns and course folders
step late-set emmy late set cs1/lab --step deduct=5,every=1h
step allowance-set emmy allowance set cs1 retakes 1
step allowance-give emmy allowance give cs1 ada 2 --allowance retakes
step column-set emmy column set cs1 best 'max(percent(exam), total)'
step submission-add emmy submission add cs1/hw dan sums.py --reason mailed
step duplicate emmy assignment duplicate cs1/exam --name week1 --published true
step attendance emmy attendance mark cs1/week1 ada
step grade-export emmy grade export cs1/lab --output results/lab.csv
lines moodle.csv 'ID number,Assignment: Sums (Real)' s1,- s3,-
step export-like emmy gradebook export cs1 --like moodle.csv --output results/moodle.csv
step course-pull emmy course pull folder --course next
sed -i 's/Add two numbers/Add three numbers/' folder/assignments/hw/task.md
step course-plan emmy course plan folder
step course-apply emmy course apply folder --yes

# Edits and deletions
step assignment-edit emmy assignment edit cs1/hw --closes 2080-02-21 --regrades-until 2080-03-01 --topics loops
step group-edit emmy group edit cs1/bonus --name Extra
step extend-delete emmy extend delete cs1/hw --student bob
step late-delete emmy late delete cs1/lab
step column-delete emmy column delete cs1 best
step allowance-delete emmy allowance delete cs1 retakes
step staff-grade-list emmy grade list cs1/hw --section B
step quiz-try emmy quiz try cs1/quiz --answer 1=3 --answer 2=while
step rubric-export emmy rubric export cs1/lab
step test-approvals admin test approvals
step submission-download ada submission download cs1/hw --dir results/downloaded

# Reminders, raw scores and a programming exam
step tutor-notes emmy course edit cs1 --tutor-notes 'Use no recursion.'
step add-by-name emmy roster add cs1 gus --name 'Gus Gale' --email gus@example.org --section B
step remind emmy assignment remind cs1/hw --section B
step clear-preview emmy grade clear cs1/exam cleo --preview
step grade-clear emmy grade clear cs1/exam cleo --reason 'wrong row'
lines raw.csv student,late bob,10
step import-raw emmy grade import cs1 raw.csv --raw
step materials-all ada material list cs1 --all
step thread-stuck emmy thread stuck cs1 --days 3
step create-timed emmy assignment create cs1/timed --title Midterm --points 20 --group exams --due 2080-04-15 \
  --type files --attach starter.py --time-limit 90m --access-code walnut --exam --tutor-notes 'Give no hints.'
step start-wrong-code bob start cs1/timed --code hazel --yes --dir timed
step start-timed bob start cs1/timed --code walnut --yes --dir timed
step submit-timed bob submit cs1/timed sums.py
step grade-timed tom grade set cs1/timed bob 18
step post-during-exam emmy grade post cs1/timed --yes

# Curves and proctoring
step group-dry-run emmy group create cs1/labs --weight 10 --dry-run
step set-keep-curve emmy grade set cs1/exam ada 40 --keep-curve --reason recounted
lines curved.csv student,exam ada,41
step import-keep-curve emmy grade import cs1 curved.csv --keep-curve --reason recounted
step start-no-folder cleo start cs1/timed --code walnut --yes --no-folder
step end-timed emmy quiz end cs1/timed --student cleo --reason 'left the room'
step quiz-start-cleo cleo quiz start cs1/quiz --code swordfish
step quiz-end emmy quiz end cs1/quiz --student cleo --reason 'fire alarm'
step quiz-reopen emmy quiz reopen cs1/quiz --all --include-finished --include-earlier --reason 'fire alarm'
step quiz-end-several emmy quiz end cs1/quiz --student ada --student cleo --reason 'time is up'
step trace-without-tests ada test trace cs1/hw

# Sections and outages
step add-with-id emmy roster add cs1 hal --name 'Hal Hart' --email hal@example.org --sis-id s7 --section B
lines merged.csv team,login_id Green,gus ,hal
step team-fill-down emmy team import cs1 pairs merged.csv --fill-down
step curve-section emmy grade curve cs1/exam --add 1 --section A --reason 'a harder sitting'
step curve-like-class emmy grade curve cs1/exam --like-class --preview
step quiz-bar emmy quiz end cs1/quiz --student cleo --no-more-attempts --reason 'left the room'
step outage-stated emmy outage extend cs1 --from '2020-01-31 20:00' --until '2020-02-01 20:00' --dry-run
step review-no-drafts emmy question review cs1

# Office hours, practice and receipts
step queue-open emmy queue open cs1 'Lab C' --for 2h
step queue-join ada queue join cs1/hw --at 'seat 14' 'Why 3?' --no-code --yes
step queue-pause ada queue pause cs1
step queue-resume ada queue resume cs1
step queue-take emmy queue take cs1
step queue-finish emmy queue finish cs1
step queue-close emmy queue close cs1
step queue-answers emmy queue answers cs1/hw
step practice-topics ada practice topics cs1
step receipt-check ada receipt check
step curve-except emmy grade curve cs1/exam --add 1 --skip-zeros --except bob --preview
step export-posted emmy gradebook export cs1 --like moodle.csv --posted-only --cap --output results/posted.csv

# The end of the term
step choose-after-posting ada submission choose cs1/hw 1
step roster-remove emmy roster remove cs1 dan
for student in ada bob cleo gus hal; do as emmy grade final cs1 "$student" I >/dev/null; done
step course-complete emmy course complete cs1
step course-delete admin course delete imported --yes

# These files are private to the programs.
find results -name .lectern-folder -delete
find results -type f -exec sed -E -i -e "s,$work/,,g" -f "$here/volatile.sed" {} +
