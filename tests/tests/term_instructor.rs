//! Runs a whole term of a course from the instructor's point of view, in eleven steps.
//!
//! Emmy Noether is the instructor. Ada, Bob and Carl are the students. Each string passed to `run_line` also works in a
//! shell, if you put the program's name before it.
//!
//! Each step kills the leader in the middle of an operation. The step then restarts and queries the killed node, to
//! check that every acknowledged change was applied exactly once.
//!
//! See `term_student.rs` for the student's point of view.

use jiff::{Timestamp, ToSpan as _};
use lectern_test_kit::fake_ollama::answer;
use lectern_tests::cluster::make_file;
use lectern_tests::program::Running;
use lectern_tests::tutored::{TutorConfig, TutoredClass};
use lectern_tests::{Class, Cluster, Person, wait};
use serde_json::{Value, json};

use crate::rubrics::RUBRIC;

#[test]
#[ignore = "slow"]
fn instructor_runs_full_term() {
    let mut class = set_up_last_years_course();
    copy_last_years_course(&mut class);
    let students = enroll_students(&mut class);
    set_up_grading(&mut class);
    grade_homework_with_rubric(&mut class, &students);
    grade_late_work_in_tui(&mut class, &students);
    extend_due_dates_after_outage(&mut class);
    grade_team_and_paper_work(&mut class, &students);
    run_quiz(&mut class, &students);
    let mut class = approve_drafted_question(class);
    check_gradebook_totals(&mut class.class);
    complete_and_export_course(&mut class.class, &students);
    class.class.cluster.assert_none_stopped();
}

/// Starts a cluster that has last year's completed course.
fn set_up_last_years_course() -> Class {
    let cluster = Cluster::start();
    let admin = cluster.admin();
    let instructor = cluster.account(&admin, "noether", "Emmy Noether");
    admin.run_line("account update noether --course-creator true").ok();
    let student = cluster.account(&admin, "ada", "Ada Lovelace").with_program("lectern-student");
    instructor.write("welcome.md", "# Welcome\n\nBring a pencil.\n");
    make_file(&instructor.folder().join("lecture-1.mp4"), 4 * 1024 * 1024, 1);
    for line in [
        "course create cs101-f25 --code 'CS 101' --title Programming --time-zone Europe/Berlin",
        "module create cs101-f25 'Week 1' --release '2025-10-06 08:00'",
        "material add cs101-f25 welcome.md --module 'Week 1' --title Welcome",
        "material add cs101-f25 lecture-1.mp4 --module 'Week 1' --title 'Lecture 1'",
        "group create cs101-f25/homework --name Homework --weight 50 --drop-lowest 1",
        "group create cs101-f25/projects --name Projects --weight 30",
        "group create cs101-f25/quizzes --name Quizzes --weight 20",
        "assignment create cs101-f25/hw1 --title Minutes --points 10 --due '2025-10-13 23:59' --type files --group homework",
        "assignment create cs101-f25/hw2 --title Change --points 10 --due '2025-10-20 23:59' --type files --group homework",
        "course publish cs101-f25",
        "course complete cs101-f25",
    ] {
        instructor.run_line(line).ok();
    }
    Class { cluster, admin, instructor, student }
}

/// Step 1: copies last year's course with new dates. The leader is killed during the copy, which must finish without
/// duplicates.
fn copy_last_years_course(class: &mut Class) {
    let noether = &class.instructor;
    let today = Timestamp::now().in_tz("Europe/Berlin").expect("the time zone exists").date();
    let copy = format!("course copy cs101-f25 cs101 --start {today}");
    let preview = noether.run_line(&format!("{copy} --preview")).json();
    let (copying, killed_node) = class.cluster.kill_leader_during(
        || noether.start_line(&copy),
        |copying| !copying.is_running() || noether.run_line("course show cs101").code == 0,
    );
    assert_eq!(copying.finish().json()["assignments"], preview["assignments"]);

    let via_restarted = noether.via(&class.cluster.restart_and_catch_up(killed_node));
    assert_eq!(via_restarted.run_line("material list cs101").column("materials", "slug"), ["welcome", "lecture-1"]);
    assert_eq!(via_restarted.run_line("group list cs101").column("groups", "weight"), ["50.00", "30.00", "20.00"]);
    // Due dates keep their time of day, and still fall one and two weeks after the start of the term.
    let due = |weeks: i64| {
        let day = today.checked_add(weeks.weeks()).expect("a date");
        day.at(23, 59, 59, 0).in_tz("Europe/Berlin").expect("it exists").timestamp().to_string()
    };
    assert_eq!(via_restarted.run_line("assignment list cs101").column("assignments", "due_at"), [due(1), due(2)]);
}

/// Step 2: enrolls students by roster import and by join code. The leader is killed during the import.
fn enroll_students(class: &mut Class) -> [Person; 3] {
    let noether = &class.instructor;
    noether.run_line("course publish cs101").ok();
    noether.write(
        "users.csv",
        "user_id,login_id,full_name,email,status\n\
         sis-ada,ada,Ada Lovelace,ada@example.org,active\n\
         sis-bob,bob,Bob Noyce,bob@example.org,active\n",
    );
    noether.write(
        "enrollments.csv",
        "course_id,user_id,role,section_id,status\n\
         cs101,sis-ada,student,Lab A,active\n\
         cs101,sis-bob,student,Lab A,active\n",
    );
    let import = "roster import cs101 --users users.csv --enrollments enrollments.csv";
    let preview = noether.run_line(&format!("{import} --preview")).json();
    let (importing, killed_node) = class.cluster.kill_leader_during(|| noether.start_line(import), |_| true);
    assert_eq!(importing.finish().json()["rows"], preview["rows"], "the result matches the preview");

    // Ada already has an account. Bob gets a one-time code to activate his account. Carl isn't on the roster, so he
    // gets a join code.
    let codes = noether.run_line("roster codes cs101").json();
    assert_eq!((&codes["codes"][0]["username"], &codes["codes"][1]), (&json!("bob"), &Value::Null), "{codes}");
    let again = noether.run_line("roster codes cs101").json();
    assert_eq!((&again["codes"], &again["kept"]), (&json!([]), &json!(1)), "existing codes stay valid");
    let bob = class.cluster.activate("bob", codes["codes"][0]["code"].as_str().expect("a code"));
    let code = noether.run_line("join-code create cs101 --section 'Lab B' --label latecomers --uses 1").json();
    let carl = class.cluster.account(&class.admin, "carl", "Carl Gauss").with_program("lectern-student");
    carl.run_line(&format!("course join {}", code["code"].as_str().expect("a code"))).ok();

    let via_restarted = noether.via(&class.cluster.restart_and_catch_up(killed_node));
    let students = || via_restarted.run_line("roster list cs101 --role student");
    assert_eq!(students().column("enrollments", "person/username"), ["ada", "bob", "carl"]);
    assert_eq!(students().column("enrollments", "section"), ["Lab A", "Lab A", "Lab B"]);
    assert_eq!(via_restarted.run_line("join-code list cs101").column("join_codes", "uses"), ["1"]);
    [class.student.clone(), bob.with_program("lectern-student"), carl]
}

/// Questions in GIFT format, as exported by Moodle.
const QUESTIONS: &str = "$CATEGORY: course/Loops

::rounds:: How often does the loop run? {~never =three times ~for ever}

::circle:: How long is a circle of diameter 1? {#3.14:0.01}

::first:: Who wrote the first program? {=Ada Lovelace}

::end:: A while loop ends when its condition is false. {T}
";

const QUIZ: &str = "time_limit = \"20m\"\nscores = \"after_attempt\"\n\
                    [[entry]]\nitem = 1\n[[entry]]\nitem = 2\n[[entry]]\nitem = 3\n[[entry]]\nitem = 4\n";

/// Step 3: sets up the grading policy, rubric, assignments and quiz. The leader is killed while questions are imported.
fn set_up_grading(class: &mut Class) {
    let noether = &class.instructor;
    noether.write("rubric.toml", RUBRIC);
    noether.write("loops.gift", QUESTIONS);
    noether.write("quiz.toml", QUIZ);
    let (importing, killed_node) =
        class.cluster.kill_leader_during(|| noether.start_line("item import cs101 loops.gift"), |_| true);
    assert_eq!(importing.finish().json()["count"], 4);
    for line in [
        "policy set cs101 --scheme 'A=90 B=80 C=70 D=60 F=0' --late-percent 10 --late-every day --late-floor 50 --missing 0",
        "rubric set cs101/hw1 rubric.toml",
        "assignment create cs101/hw3 --title 'On paper' --points 10 --type on-paper --group homework",
        "team create cs101 labs",
        "team set cs101 labs 'Team A' ada bob",
        "team draw cs101 labs 2",
        "assignment create cs101/clock --title 'A clock' --points 20 --due +20h --type directory --teams labs --group projects",
        "quiz create cs101/quiz1 quiz.toml --title Loops --due +3d --group quizzes",
        "announcement post cs101 --title 'What counts' --body 'The weights and the rubric of homework 1 are there.'",
    ] {
        noether.run_line(line).ok();
    }

    let via_restarted = noether.via(&class.cluster.restart_and_catch_up(killed_node));
    assert_eq!(
        via_restarted.run_line("item list cs101").column("items", "number"),
        ["1", "2", "3", "4"],
        "no item is duplicated"
    );
    assert_eq!(
        via_restarted.run_line("assignment list cs101").column("assignments", "points_possible"),
        ["10", "10", "10", "20", "4"]
    );
}

/// Step 4: grades homework 1 with its rubric. Three grades are saved concurrently, and the leader is killed once the
/// first grade is acknowledged.
fn grade_homework_with_rubric(class: &mut Class, students: &[Person; 3]) {
    let noether = &class.instructor;
    for student in students {
        student.write("minutes.py", "x = 60 * 21 + 17\nprint(x)\n");
        student.run_line("submit cs101/hw1 minutes.py").ok();
    }
    let marks = [
        "grade mark cs101/hw1 ada right=always style=",
        "grade mark cs101/hw1 bob right=always style=names --comment 'style=What is x?'",
        "grade mark cs101/hw1 carl right=mostly style=names,twice",
    ];
    let (saving, killed_node) = class.cluster.kill_leader_during(
        || marks.map(|line| noether.start_line(line)),
        |saving| !saving.iter_mut().all(Running::is_running),
    );
    assert_eq!(saving.map(|grade| grade.finish().json()["grade"]["score"].clone()), ["10", "9", "5"]);
    noether.run_line("comment line cs101/hw1 bob 1 'Why 60?' --file minutes.py").ok();

    // Students can't see their grades until the grades are posted.
    let [_, bob, _] = students;
    assert_eq!(bob.run_line("grade show cs101/hw1").json()["grade"], Value::Null);
    noether.run_line("grade post cs101/hw1").ok();
    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    let (noether, bob) = (noether.via(&via_restarted), bob.via(&via_restarted));
    let grade = bob.run_line("grade show cs101/hw1").json()["grade"].clone();
    assert_eq!((&grade["score"], &grade["marks"][1]["comment"]), (&json!("9"), &json!("What is x?")), "{grade}");
    assert_eq!(bob.run_line("submission show cs101/hw1").column("line_comments", "text"), ["Why 60?"]);
    let given = noether.run_line("audit list cs101 --action grade.set").column("entries", "subject");
    assert_eq!(given.len(), 3, "each grade was given once: {given:?}");
}

/// Step 5: grades late work in the TUI. Homework 2 was due 30 hours ago, and Ada has an extension. The leader is killed
/// while the second grade is saved.
fn grade_late_work_in_tui(class: &mut Class, [ada, bob, _]: &[Person; 3]) {
    let noether = &class.instructor;
    noether.run_line("override set cs101/hw2 --student ada --due +2d --reason 'was ill'").ok();
    // The test can't wait two weeks for the due date, so move the date into the past.
    let due = Timestamp::now().checked_sub(30.hours()).expect("a date");
    noether.run_line(&format!("assignment update cs101/hw2 --due {due}")).ok();
    for student in [ada, bob] {
        student.write("change.py", "print(100 - 58)\n");
        student.run_line("submit cs101/hw2 change.py").ok();
    }

    let mut screen = noether.full_screen().size(120, 36).start();
    screen.wait_for("2 to grade");
    screen.keys("w");
    screen.wait_for("Work to grade");
    screen.wait_for("hw2");
    screen.keys("enter");
    screen.wait_for("Ada");
    screen.keys("enter");
    screen.wait_for("print(100 - 58)");
    screen.type_text("9");
    screen.keys("n");
    screen.wait_for("Bob Noyce · 2 of 2");
    screen.type_text("9.5");
    let ((), killed_node) = class.cluster.kill_leader_during(|| screen.keys("ctrl-s"), |()| true);
    let list = || noether.run_line("submission list cs101/hw2");
    wait::until_true("both grades to be saved", || {
        // Poll, because Bob's work briefly counts as missing and then as ungraded.
        let printed = list().json();
        let score = |index: usize| &printed["submissions"][index]["grade"]["score"];
        [score(0), score(1)] == ["9", "7.5"]
    });
    screen.keys("ctrl-c");
    screen.exit();
    screen.assert_restored();

    // Bob is 30 hours late, which counts as two days with a deduction of 10% per day. Carl joined after the new due
    // date, so no rule gives him 0.
    let via_restarted = noether.via(&class.cluster.restart_and_catch_up(killed_node));
    assert_eq!(list().json()["submissions"][2]["grade"], Value::Null);
    via_restarted.run_line("grade set cs101/hw2 carl 0").ok();
    let given = via_restarted.run_line("submission list cs101/hw2");
    assert_eq!(given.column("submissions", "grade/points_deducted"), ["0", "2", "0"]);
    via_restarted.run_line("grade post cs101/hw2").ok();
}

/// Step 6: extends due dates after an outage. Each leader failure in the earlier steps counts as a brief outage. The
/// leader is killed again while the dates are being extended.
fn extend_due_dates_after_outage(class: &mut Class) {
    let noether = &class.instructor;
    let due = |person: &Person| person.run_line("assignment show cs101/clock").json()["due_at"].clone();
    let before: Timestamp = due(noether).as_str().expect("a date").parse().expect("a date");
    let outages = noether.run_line("outage list").column("outages", "began_at");
    let extend = format!("outage extend cs101 --began {} --extra 2h --reason 'power cut'", outages[0]);
    let planned = noether.run_line(&format!("{extend} --dry-run")).json();
    let (extending, killed_node) =
        class.cluster.kill_leader_during(|| noether.start_line(&format!("{extend} --yes")), |_| true);
    let done = extending.finish().json();
    assert_eq!(done["moved"], planned["moved"], "the result matches the preview");

    let via_restarted = noether.via(&class.cluster.restart_and_catch_up(killed_node));
    let again = via_restarted.run_line(&format!("{extend} --yes")).json();
    assert_eq!(again["moved"], json!([]), "extending again changes nothing");
    assert_eq!(due(&via_restarted), before.checked_add(2.hours()).expect("a date").to_string());
}

/// Step 7: grades a team project, and imports scores for work on paper from a CSV file. The leader is killed during the
/// import.
fn grade_team_and_paper_work(class: &mut Class, [ada, bob, carl]: &[Person; 3]) {
    let noether = &class.instructor;
    for student in [bob, carl] {
        student.write("clock/clock.py", "print('tick')\n");
        student.run_line("submit cs101/clock clock").ok();
    }
    let graded = noether.run_line("grade set cs101/clock ada 17 --feedback 'It ticks.'").json();
    assert_eq!(graded["also"], json!(["bob"]), "{graded}");
    noether.run_line("grade set cs101/clock carl 14").ok();

    noether.write("paper/grades.csv", "username,score,feedback\nada,6,The last step is missing.\nbob,8,\ncarl,7,\n");
    let upload = "feedback upload cs101/hw3 paper";
    let preview = noether.run_line(&format!("{upload} --preview")).json();
    let (uploading, killed_node) = class.cluster.kill_leader_during(|| noether.start_line(upload), |_| true);
    assert_eq!(uploading.finish().json()["changes"], preview["changes"], "the result matches the preview");
    noether.run_line("grade post cs101/clock").ok();
    noether.run_line("grade post cs101/hw3").ok();

    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    assert_eq!(noether.via(&via_restarted).run_line(upload).column("changes", "changed"), ["false", "false", "false"]);
    let feedback = |name: &str| {
        ada.via(&via_restarted).run_line(&format!("grade show cs101/{name}")).json()["grade"]["feedback"].clone()
    };
    assert_eq!([feedback("clock"), feedback("hw3")], ["It ticks.", "The last step is missing."]);
}

/// Step 8: the students take the quiz. The leader is killed while Bob submits his attempt.
fn run_quiz(class: &mut Class, students: &[Person; 3]) {
    // The correct answers to the four questions. "2" selects the second option, and "1" selects true.
    let answers = ["2", "3.14", "'Ada Lovelace'", "1"];
    let mut killed_node = None;
    for (student, correct_count) in students.iter().zip([4, 3, 2]) {
        student.run_line("quiz start cs101/quiz1").ok();
        for (number, answer) in answers.iter().enumerate().take(correct_count) {
            student.run_line(&format!("quiz answer cs101/quiz1 {} {answer}", number + 1)).ok();
        }
        let finish = || student.start_line("quiz finish cs101/quiz1 --yes");
        let finishing = if correct_count == 3 {
            let (finishing, killed) = class.cluster.kill_leader_during(finish, |_| true);
            killed_node = Some(killed);
            finishing
        } else {
            finish()
        };
        assert_eq!(finishing.finish().json()["score"], correct_count.to_string());
    }

    let via_restarted =
        class.instructor.via(&class.cluster.restart_and_catch_up(killed_node.expect("a node was killed")));
    assert_eq!(via_restarted.run_line("quiz results cs101/quiz1").column("attempts", "score"), ["4", "3", "2"]);
    let statistics = via_restarted.run_line("quiz statistics cs101/quiz1").json();
    assert_eq!(statistics["items"][0]["chosen"], json!([0, 3, 0]), "{statistics}");
}

/// Step 9: a language model drafts a question. Students only see the question after it is approved. The leader is
/// killed during the approval.
fn approve_drafted_question(class: Class) -> TutoredClass {
    let question = json!({
        "question": "When does a while loop end?", "right": "When its condition is false",
        "wrong": ["After three rounds", "Never", "When its body is empty"], "why": "The condition is tested first.",
    });
    let mut tutored = TutoredClass::with_class(class, answer(&question.to_string()), |_| TutorConfig::default());
    let class = &mut tutored.class;
    let (noether, ada) = (&class.instructor, &class.student);
    let drafted = noether.run_line("item draft cs101 notes --count 1 --topic loops").json();
    let number = drafted["drafted"][0].to_string();
    ada.run_line("practice next cs101").refused(1, "NOTHING_TO_PRACTISE");
    let approve = format!("item approve cs101/{number}");
    let (approving, killed_node) = class.cluster.kill_leader_during(|| noether.start_line(&approve), |_| true);
    approving.finish().ok();
    noether.run_line(&format!("item release cs101 {number}")).ok();

    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    assert_eq!(noether.via(&via_restarted).run_line("item list cs101 --drafted").column("items", "number"), [""; 0]);
    assert_eq!(ada.via(&via_restarted).run_line("practice next cs101").json()["prompt"], question["question"]);
    tutored
}

/// Calculates the expected course percentage. The arguments are the points for the two best homework assignments (out
/// of 20 in total), the project (out of 20) and the quiz (out of 4).
fn expected_percentage(homework: u32, project: u32, quiz: u32) -> String {
    let hundredths = 5000 * homework / 20 + 3000 * project / 20 + 2000 * quiz / 4;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

/// Step 10: compares the gradebook with totals calculated by hand. Homework counts 50% with the lowest of three scores
/// dropped, the project 30% and the quiz 20%. The leader is killed while the gradebook is read.
///
/// | | homework | project | quiz | term |
/// |---|---|---|---|---|
/// | Ada | 10 + 9, without 6 | 17 | 4 | 47.5 + 25.5 + 20 = 93 |
/// | Bob | 9 + 8, without 7.5 | 17 | 3 | 42.5 + 25.5 + 15 = 83 |
/// | Carl | 5 + 7, without 0 | 14 | 2 | 30 + 21 + 10 = 61 |
fn check_gradebook_totals(class: &mut Class) {
    let totals =
        [expected_percentage(10 + 9, 17, 4), expected_percentage(9 + 8, 17, 3), expected_percentage(5 + 7, 14, 2)];
    assert_eq!(totals, ["93.00", "83.00", "61.00"]);
    let noether = &class.instructor;
    let (reading, killed_node) =
        class.cluster.kill_leader_during(|| noether.start_line("gradebook show cs101"), |_| true);
    assert_eq!(reading.finish().column("rows", "total/final"), totals);

    class.cluster.restart_and_catch_up(killed_node);
    for node in 1..=3 {
        let via_node = noether.via(&class.cluster.endpoint(node));
        let book = || via_node.run_line("gradebook show cs101");
        assert_eq!(book().column("rows", "total/current"), totals);
        assert_eq!(book().column("rows", "total/current_level"), ["A", "B", "D"]);
        let dropped = ["hw3", "hw2", "hw2"];
        for (row, dropped) in dropped.iter().enumerate() {
            let cells = &book().json()["rows"][row]["cells"];
            let cells = cells.as_object().expect("cells").iter().filter(|(_, cell)| cell["dropped"] == true);
            assert_eq!(cells.map(|(slug, _)| slug).collect::<Vec<_>>(), [dropped]);
        }
        let course = via_node.run_line("gradebook statistics cs101").json();
        assert_eq!((&course["median"], &course["mean"]), (&json!("83.00"), &json!("79.00")), "{course}");
    }
}

/// The expected ending of each student's row in the exported gradebook.
const GRADES: [&str; 3] = [
    ",sis-ada,ada,Lab A,10,9,6,17,4,93.00,93.00,A,,93.00",
    ",sis-bob,bob,Lab A,9,7.5,8,17,3,83.00,83.00,B,,83.00",
    ",sis-carl,carl,Lab B,5,0,7,14,2,61.00,70.00,C,70.00,61.00",
];

/// Step 11: overrides Carl's final grade after an oral exam, then completes and exports the course. The leader is
/// killed during the export.
fn complete_and_export_course(class: &mut Class, [_, _, carl]: &[Person; 3]) {
    let noether = &class.instructor;
    noether.run_line("grade final cs101 carl 70 --reason 'oral exam'").ok();
    noether.run_line("course complete cs101").ok();
    let export = "course export cs101 --work --output cs101.zip";
    let (exporting, killed_node) = class.cluster.kill_leader_during(|| noether.start_line(export), |_| true);
    assert_eq!(exporting.finish().json()["assignments"], 5);
    let checked = noether.run_line("course import cs101.zip --check").json();
    assert_eq!(checked["course"], "cs101", "the archive is intact: {checked}");

    let via_restarted = noether.via(&class.cluster.restart_and_catch_up(killed_node));
    let total = carl.via(&class.cluster.endpoint(killed_node)).run_line("grade list cs101").json()["total"].clone();
    assert_eq!((&total["final"], &total["override"]), (&json!("61.00"), &json!("70.00")), "{total}");
    via_restarted.run_line("gradebook export cs101 --output grades.csv").ok();
    let grades = via_restarted.read("grades.csv");
    // Skip the two header rows: column names and possible points.
    let student_rows: Vec<&str> = grades.lines().skip(2).collect();
    assert_eq!(student_rows.len(), GRADES.len(), "{grades}");
    assert!(student_rows.iter().zip(GRADES).all(|(line, end)| line.contains(&format!("{end},"))), "{grades}");
    via_restarted.run_line("grade set cs101/hw1 ada 1").refused(1, "WRONG_STATE");
}
