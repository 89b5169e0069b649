//! End-to-end tests of everyday course features, for students and staff: drafts, threads, announcements, unread counts,
//! the gradebook and the audit log.

mod purge;

use std::fs;

use lectern_tests::program::ChildGuard;
use lectern_tests::{Class, Person, wait};

#[test]
#[ignore = "slow"]
fn conflicting_drafts_are_both_kept() {
    let class = Class::with_hw1(1, &[]);
    class.student.run_with_input(&["draft", "save", "cs101/hw1", "-"], "from the laptop").ok();
    let other =
        class.student.run_with_input(&["draft", "save", "cs101/hw1", "-", "--base", "0"], "from the desk").json();
    assert_eq!(other["revision"], 2);
    assert_eq!(other["conflicting_revision"], 1);
    let first = class.student.run(&["draft", "show", "cs101/hw1", "--revision", "1"]).json();
    assert_eq!(first["text"], "from the laptop");
    let latest = class.student.run(&["draft", "show", "cs101/hw1"]).json();
    assert_eq!(latest["text"], "from the desk");
}

#[test]
#[ignore = "slow"]
fn answer_in_thread_is_unread_until_viewed() {
    let class = Class::with_hw1(1, &[]);
    let peer = class.another_student("bob");
    let asked = class
        .student
        .run(&["thread", "ask", "cs101/hw1", "--title", "Part 2?", "--body", "What is a group?", "--anonymous"])
        .json();
    assert_eq!(asked["number"], 1);
    let seen = peer.run(&["thread", "show", "cs101/1"]).json();
    assert!(seen["thread"]["author"].is_null(), "peers do not see who asked: {seen}");
    let staff = class.instructor.run(&["thread", "show", "cs101/1"]).json();
    assert_eq!(staff["thread"]["author"]["username"], "ada");
    class.instructor.run(&["thread", "answer", "cs101/1", "--body", "See page 12."]).ok();
    let home = class.student.run(&["status"]).json();
    assert_eq!(home["courses"][0]["unread_messages"], 1, "{home}");
    let answered = class.student.run(&["thread", "show", "cs101/1"]).json();
    assert_eq!(answered["thread"]["state"], "answered");
    let home = class.student.run(&["status"]).json();
    assert_eq!(home["courses"][0]["unread_messages"], 0, "{home}");
    class.student.run(&["thread", "ask", "cs101", "--title", "Private", "--body", "My grade", "--private"]).ok();
    peer.run(&["thread", "show", "cs101/2"]).refused(1, "NOT_FOUND");
}

#[test]
#[ignore = "slow"]
fn staff_can_hide_messages_and_threads() {
    let class = Class::with_nodes(1);
    let (ada, noether, bob) = (&class.student, &class.instructor, class.another_student("bob"));
    ada.run_line("thread ask cs101 --title 'Part 2?' --body 'What is a group?'").ok();
    bob.run_line("thread reply cs101/1 --body 'The answer is 42.'").ok();
    let numbers = |person: &Person| person.run_line("thread show cs101/1").column("messages", "number");
    noether.run_line("thread hide cs101/1 2 --reason 'gives the solution away'").ok();
    assert_eq!(ada.run_line("status").column("courses", "unread_messages"), ["0"]);
    assert_eq!(numbers(ada), ["1"]);
    assert_eq!(numbers(&bob), ["1", "2"], "the author sees his own thread");
    let reasons = noether.run_line("audit list cs101 --action thread").column("entries", "reason");
    assert_eq!(reasons, ["gives the solution away"]);
    noether.run_line("thread hide cs101/1 2 --withdraw").ok();
    assert_eq!(numbers(ada), ["1", "2"]);
    noether.run_line("thread make-private cs101/1").ok();
    bob.run_line("thread show cs101/1").refused(1, "NOT_FOUND");
    assert_eq!(numbers(ada), ["1", "2"]);
}

/// Students are notified of new assignments and materials, and staff can see who has opened a material.
#[test]
#[ignore = "slow"]
fn opening_material_clears_its_notification() {
    let class = Class::with_nodes(1);
    let notes = class.file("notes.md", "# Notes\n\nFirst page.\n");
    class.instructor.run(&["material", "add", "cs101", &notes]).ok();
    class.assignment("hw1", &[]);
    let notifications = || class.student.run_line("notification list --unread").column("notifications", "kind");
    assert_eq!(notifications(), ["assignment", "material"]);
    class.student.run_line("material read cs101/notes").ok();
    assert_eq!(notifications(), ["assignment"]);
    let opened = class.instructor.run_line("material opened cs101/notes");
    assert_eq!(opened.column("openings", "student/username"), ["ada"]);
}

#[test]
#[ignore = "slow"]
fn listing_announcements_marks_them_read() {
    let class = Class::with_nodes(1);
    class.instructor.run(&["announcement", "post", "cs101", "--title", "Room", "--body", "We meet in room 5."]).ok();
    assert_eq!(class.student.run(&["status"]).json()["courses"][0]["unread_announcements"], 1);
    let first = class.student.run(&["announcement", "list", "cs101"]).json();
    assert_eq!(first["announcements"][0]["unread"], true);
    assert_eq!(class.student.run(&["status"]).json()["courses"][0]["unread_announcements"], 0);
}

#[test]
#[ignore = "slow"]
fn edited_announcement_stays_read() {
    let class = Class::with_nodes(1);
    let (ada, noether) = (&class.student, &class.instructor);
    let posted = noether.run_line("announcement post cs101 --title Rom --body 'We meet in room 5.'").json();
    ada.run_line("announcement list cs101").ok();
    let id = posted["id"].as_str().expect("an id");
    noether.run_line(&format!("announcement update cs101 {id} --title Room")).ok();
    noether.run_line(&format!("announcement update cs101 {id} --body 'We meet in room 7.'")).ok();
    assert_eq!(ada.run_line("status").column("courses", "unread_announcements"), ["0"]);
    let listed = ada.run_line("announcement list cs101").json();
    let read = &listed["announcements"][0];
    assert_eq!([&read["title"], &read["body"]], ["Room", "We meet in room 7."]);
    assert!(read["edited_at"].is_string() && read["original_body"].is_null(), "{read}");
    assert_eq!(
        noether.run_line("announcement list cs101").column("announcements", "original_body"),
        ["We meet in room 5."]
    );
    let changes = noether.run_line("audit list cs101 --action announcement").column("entries", "after");
    assert_eq!(changes, ["Room (another text)", "Room"]);
}

#[test]
#[ignore = "slow"]
fn submitted_directory_is_fetched_unchanged() {
    let class = Class::with_nodes(1);
    class.assignment("project", &[]);
    class.file("project/src/main.py", "print('hello')\n");
    class.file("project/README.md", "# A project\n");
    class.file("project/.gitignore", "*.pyc\n");
    class.file("project/cache.pyc", "not to be handed in");
    let folder = class.cluster.path("project");
    let submitted = class.student.run(&["submit", "cs101/project", folder.to_str().expect("UTF-8")]).json();
    let mut names: Vec<&str> = submitted["submission"]["files"]
        .as_array()
        .expect("files")
        .iter()
        .filter_map(|file| file["name"].as_str())
        .collect();
    names.sort_unstable();
    assert_eq!(names, [".gitignore", "README.md", "src/main.py"]);
    let by_file = ["submission", "read", "cs101/project", "ada", "--file", "src/main.py"];
    let read = class.instructor.run(&by_file).json();
    assert!(read["pages"][0]["text"].as_str().is_some_and(|text| text.contains("print('hello')")), "{read}");
    let unnamed = class.student.run(&["submission", "read", "cs101/project"]);
    assert_eq!(unnamed.code, 2, "--file is required with several files: {}", unnamed.stderr);
    class.another_student("bob").run(&["submission", "read", "cs101/project"]).refused(1, "NOT_FOUND");
    let fetch_dir = class.cluster.path("back");
    class.instructor.run(&["submission", "fetch", "cs101/project", "--dir", fetch_dir.to_str().expect("UTF-8")]).ok();
    assert_eq!(fs::read_to_string(fetch_dir.join("ada/src/main.py")).expect("fetched"), "print('hello')\n");
}

#[test]
#[ignore = "slow"]
fn grades_are_exported_for_canvas_and_changes_are_audited() {
    let class = Class::with_hw1(1, &["--points", "50"]);
    class.student.submit_text("cs101/hw1", "work").ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "42.5"]).ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "45", "--reason", "counted again"]).ok();
    let path = class.cluster.path("grades.csv");
    class.instructor.run(&["gradebook", "export", "cs101", "--output", path.to_str().expect("UTF-8")]).ok();
    let csv = fs::read_to_string(path).expect("exported");
    let header = csv.lines().next().expect("a head");
    assert!(header.starts_with("Student,ID,SIS User ID,SIS Login ID,Section,"), "{csv}");
    assert!(csv.lines().any(|line| line.contains("sis-ada") && line.contains("45")), "{csv}");
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    let entries = audit["entries"].as_array().expect("entries");
    let change = entries.iter().find(|entry| entry["reason"] == "counted again").expect("the change is audited");
    assert_eq!(change["actor"]["username"], "noether");
    assert_eq!(change["action"], "grade.set");
}

#[test]
#[ignore = "slow"]
fn unreleased_material_is_hidden_from_students() {
    let class = Class::with_nodes(1);
    let notes = class.file("notes.md", "# Notes\n\nFirst page.\n");
    class.instructor.run(&["material", "add", "cs101", &notes, "--release", "+1d"]).ok();
    let list = class.student.run(&["material", "list", "cs101"]).json();
    assert_eq!(list["materials"].as_array().map(Vec::len), Some(0), "{list}");
    class.student.run(&["material", "read", "cs101/notes"]).refused(1, "NOT_FOUND");
    class.instructor.run(&["material", "update", "cs101/notes", "--release", "none"]).ok();
    let page = class.student.run(&["material", "read", "cs101/notes"]).json();
    assert!(page["pages"][0]["text"].as_str().is_some_and(|text| text.contains("First page.")), "{page}");
}

#[test]
#[ignore = "slow"]
fn watch_does_not_show_submissions_of_other_students() {
    use std::io::{BufRead, BufReader};
    let class = Class::with_hw1(1, &[]);
    let peer = class.another_student("bob");
    let mut watch = ChildGuard::spawn(&mut class.student.command(&["watch"]));
    let lines = BufReader::new(watch.0.stdout.take().expect("standard output is piped")).lines();
    // The first assignment event shows that the watch has started. Each iteration of the loop below ends by creating an
    // assignment. So the second assignment event means that the watch has seen a full iteration.
    let assignments = |kinds: &[String]| kinds.iter().filter(|kind| *kind == "assignment").count();
    let reader = std::thread::spawn(move || {
        let mut kinds = Vec::new();
        for line in lines.map_while(Result::ok) {
            let event: serde_json::Value = serde_json::from_str(&line).expect("one JSON object a line");
            kinds.push(event["kind"].as_str().unwrap_or_default().to_owned());
            if assignments(&kinds) == 2 {
                break;
            }
        }
        kinds
    });
    wait::until_true("the watch to begin", || {
        class.instructor.run(&["announcement", "post", "cs101", "--title", "Hello", "--body", "Hello"]).ok();
        peer.submit_text("cs101/hw1", "bob's own work").ok();
        class.assignment(&format!("more-{}", class.attempts(&peer, "cs101/hw1")), &[]);
        reader.is_finished()
    });
    drop(watch);
    let kinds = reader.join().expect("every line was JSON");
    assert_eq!(assignments(&kinds), 2, "the watch exited early: {kinds:?}");
    assert!(!kinds.iter().any(|kind| kind == "submission"), "another student's submission event leaked: {kinds:?}");
}

/// The prediction takes group weights and dropped scores into account.
#[test]
#[ignore = "slow"]
fn what_if_prediction_matches_actual_grade() {
    let class = Class::with_nodes(1);
    class.instructor.run(&["group", "create", "cs101/homework", "--weight", "60", "--drop-lowest", "1"]).ok();
    class.instructor.run(&["group", "create", "cs101/exams", "--weight", "40"]).ok();
    class.instructor.run(&["policy", "set", "cs101", "--scheme", "A=90 B=80 F=0"]).ok();
    let common_args = ["--points", "10", "--post-at-once", "true", "--group"];
    for (slug, group) in [("hw1", "homework"), ("hw2", "homework"), ("exam", "exams")] {
        class.assignment(slug, &[&common_args[..], &[group]].concat());
    }
    for (slug, score) in [("hw1", "4"), ("hw2", "9")] {
        class.instructor.run(&["grade", "set", &format!("cs101/{slug}"), "ada", score]).ok();
    }
    let before = class.student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(
        (&before["total"]["current"], &before["total"]["current_level"]),
        (&"90.00".into(), &"A".into()),
        "{before}"
    );
    // (60 · 9/10 + 40 · 6/10) / 100
    let predicted = class.student.run(&["grade", "what-if", "cs101", "exam=6"]).json();
    assert_eq!(predicted["then"]["current"], "78.00", "{predicted}");
    assert_eq!(predicted["dropped"][0], "hw1", "{predicted}");
    class.instructor.run(&["grade", "set", "cs101/exam", "ada", "6"]).ok();
    let actual = class.student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(actual["total"], predicted["then"], "the actual total matches the prediction");
    let excuse = ["override", "set", "cs101/exam", "--student", "ada", "--excused", "true", "--reason", "was ill"];
    class.instructor.run(&excuse).ok();
    let excused = class.student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(excused["total"]["current"], "90.00", "{excused}");
}

#[test]
#[ignore = "slow"]
fn deletes_only_empty_courses_and_modules() {
    let class = Class::with_nodes(1);
    let mistyped = ["course", "create", "cs1001", "--title", "Invariants"];
    class.admin.run(&mistyped).ok();
    // Without --yes, the command asks for the course's name as confirmation, which needs a terminal.
    class.admin.run(&["course", "delete", "cs1001"]).refused(2, "USAGE");
    class.admin.run(&["course", "delete", "cs1001", "--yes"]).ok();
    class.admin.run(&mistyped).ok();

    class.assignment("hw1", &[]);
    class.student.submit_text("cs101/hw1", "my work").ok();
    class.admin.run(&["course", "delete", "cs101", "--yes"]).refused(1, "WRONG_STATE");

    class.instructor.run(&["module", "create", "cs101", "Week 1"]).ok();
    let notes = class.file("notes.md", "# Notes");
    class.instructor.run(&["material", "add", "cs101", &notes, "--module", "Week 1"]).ok();
    class.instructor.run(&["module", "delete", "cs101", "Week 1"]).refused(1, "WRONG_STATE");
    class.instructor.run(&["material", "remove", "cs101/notes"]).ok();
    class.instructor.run(&["module", "delete", "cs101", "Week 1"]).ok();
    let left = class.instructor.run(&["module", "list", "cs101"]).json();
    assert_eq!(left["modules"].as_array().map(Vec::len), Some(0), "{left}");
}

/// The effects of a retention rule and of erasing an account can be previewed. Deleting a course that has student work
/// needs `--with-work`.
#[test]
#[ignore = "slow"]
fn admin_can_delete_account_and_course_that_have_work() {
    let class = Class::with_hw1(1, &["--points", "10"]);
    let essay = class.file("essay.txt", "my words");
    class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "7"]).ok();
    let rule = class.admin.run(&["course", "retention", "--months", "12", "--least", "6"]).json();
    assert_eq!((&rule["default_months"], &rule["least_months"]), (&12.into(), &6.into()));
    class.instructor.run(&["course", "retention", "cs101", "--months", "3"]).refused(1, "INVALID_ARGUMENT");
    class.instructor.run(&["course", "complete", "cs101"]).ok();
    let preview = class.instructor.run(&["course", "retention", "cs101", "--preview"]).json();
    assert_eq!((&preview["submissions"], &preview["students"]), (&1.into(), &1.into()), "{preview}");
    assert!(preview["retention"]["deletes_at"].is_string(), "{preview}");

    let preview = class.admin.run(&["account", "erase", "ada", "--preview"]).json();
    assert_eq!(preview["submissions"], 1, "{preview}");
    class.admin.run(&["account", "erase", "ada", "--with-work", "--reason", "asked for it", "--yes"]).ok();
    wait::until_true("the work to be gone", || {
        let trail = class.instructor.run(&["audit", "list", "cs101"]).ok().stdout;
        trail.contains("1 submission and 0 threads deleted")
    });
    class.admin.run(&["course", "delete", "cs101", "--yes"]).refused(1, "WRONG_STATE");
    class.admin.run(&["course", "delete", "cs101", "--with-work", "--yes"]).ok();
    class.instructor.run(&["course", "show", "cs101"]).refused(1, "NOT_FOUND");
}
