//! The rest of a course's life, from both chairs: drafts, threads, announcements, unread counts, gradebook, audit.

mod purge;

use std::fs;

use lectern_tests::cluster::PATIENCE;
use lectern_tests::{Class, Person, wait};

#[test]
fn two_laptops_never_overwrite_each_others_draft() {
    let class = Class::on(1);
    class.assignment("hw1", &[]);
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
fn a_question_is_answered_and_what_is_unread_is_counted() {
    let class = Class::on(1);
    class.assignment("hw1", &[]);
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
fn a_posted_solution_is_taken_down_and_a_thread_that_says_too_much_is_made_private() {
    let class = Class::on(1);
    let (ada, noether, bob) = (&class.student, &class.instructor, class.another_student("bob"));
    ada.types("thread ask cs101 --title 'Part 2?' --body 'What is a group?'").ok();
    bob.types("thread reply cs101/1 --body 'The answer is 42.'").ok();
    let numbers = |who: &Person| who.types("thread show cs101/1").each("messages", "number");
    noether.types("thread hide cs101/1 2 --reason 'gives the solution away'").ok();
    assert_eq!(ada.types("status").each("courses", "unread_messages"), ["0"]);
    assert_eq!(numbers(ada), ["1"]);
    assert_eq!(numbers(&bob), ["1", "2"], "he reads what he wrote");
    let reasons = noether.types("audit list cs101 --action thread").each("entries", "reason");
    assert_eq!(reasons, ["gives the solution away"]);
    noether.types("thread hide cs101/1 2 --withdraw").ok();
    assert_eq!(numbers(ada), ["1", "2"]);
    noether.types("thread make-private cs101/1").ok();
    bob.types("thread show cs101/1").refused(1, "NOT_FOUND");
    assert_eq!(numbers(ada), ["1", "2"]);
}

#[test]
fn new_work_is_news_and_the_staff_see_who_opened_a_material() {
    let class = Class::on(1);
    let notes = class.file("notes.md", "# Notes\n\nFirst page.\n");
    class.instructor.run(&["material", "add", "cs101", &notes]).ok();
    class.assignment("hw1", &[]);
    let news = || class.student.types("notification list --unread").each("notifications", "kind");
    assert_eq!(news(), ["assignment", "material"]);
    class.student.types("material read cs101/notes").ok();
    assert_eq!(news(), ["assignment"]);
    let opened = class.instructor.types("material opened cs101/notes");
    assert_eq!(opened.each("openings", "student/username"), ["ada"]);
}

#[test]
fn an_announcement_is_new_until_it_was_read() {
    let class = Class::on(1);
    class.instructor.run(&["announcement", "post", "cs101", "--title", "Room", "--body", "We meet in room 5."]).ok();
    assert_eq!(class.student.run(&["status"]).json()["courses"][0]["unread_announcements"], 1);
    let first = class.student.run(&["announcement", "list", "cs101"]).json();
    assert_eq!(first["announcements"][0]["unread"], true);
    assert_eq!(class.student.run(&["status"]).json()["courses"][0]["unread_announcements"], 0);
}

#[test]
fn an_announcement_that_was_changed_says_so_and_stays_read() {
    let class = Class::on(1);
    let (ada, noether) = (&class.student, &class.instructor);
    let posted = noether.types("announcement post cs101 --title Rom --body 'We meet in room 5.'").json();
    ada.types("announcement list cs101").ok();
    let id = posted["id"].as_str().expect("an id");
    noether.types(&format!("announcement update cs101 {id} --title Room")).ok();
    noether.types(&format!("announcement update cs101 {id} --body 'We meet in room 7.'")).ok();
    assert_eq!(ada.types("status").each("courses", "unread_announcements"), ["0"]);
    let listed = ada.types("announcement list cs101").json();
    let read = &listed["announcements"][0];
    assert_eq!([&read["title"], &read["body"]], ["Room", "We meet in room 7."]);
    assert!(read["edited_at"].is_string() && read["original_body"].is_null(), "{read}");
    assert_eq!(noether.types("announcement list cs101").each("announcements", "original_body"), ["We meet in room 5."]);
    let changes = noether.types("audit list cs101 --action announcement").each("entries", "after");
    assert_eq!(changes, ["Room (another text)", "Room"]);
}

#[test]
fn a_directory_is_handed_in_and_fetched_as_it_was() {
    let class = Class::on(1);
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
    assert_eq!(unnamed.code, 2, "there are three files: {}", unnamed.stderr);
    class.another_student("bob").run(&["submission", "read", "cs101/project"]).refused(1, "NOT_FOUND");
    let back = class.cluster.path("back");
    class.instructor.run(&["submission", "fetch", "cs101/project", "--dir", back.to_str().expect("UTF-8")]).ok();
    assert_eq!(fs::read_to_string(back.join("ada/src/main.py")).expect("fetched"), "print('hello')\n");
}

#[test]
fn the_gradebook_is_exported_in_canvas_columns_and_changes_are_audited() {
    let class = Class::on(1);
    class.assignment("hw1", &["--points", "50"]);
    class.student.run_with_input(&["submit", "cs101/hw1", "--text", "-"], "work").ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "42.5"]).ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "45", "--reason", "counted again"]).ok();
    let path = class.cluster.path("grades.csv");
    class.instructor.run(&["gradebook", "export", "cs101", "--output", path.to_str().expect("UTF-8")]).ok();
    let csv = fs::read_to_string(path).expect("exported");
    let head = csv.lines().next().expect("a head");
    assert!(head.starts_with("Student,ID,SIS User ID,SIS Login ID,Section,"), "{csv}");
    assert!(csv.lines().any(|line| line.contains("sis-ada") && line.contains("45")), "{csv}");
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    let entries = audit["entries"].as_array().expect("entries");
    let change = entries.iter().find(|entry| entry["reason"] == "counted again").expect("the change is audited");
    assert_eq!(change["actor"]["username"], "noether");
    assert_eq!(change["action"], "grade.set");
}

#[test]
fn unreleased_material_is_not_there_for_students() {
    let class = Class::on(1);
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
fn a_watcher_hears_of_what_they_may_see_and_of_nothing_else() {
    use std::io::{BufRead, BufReader};
    let class = Class::on(1);
    class.assignment("hw1", &[]);
    let peer = class.another_student("bob");
    let mut watch = class.student.command(&["watch"]).spawn().expect("the program starts");
    let lines = BufReader::new(watch.stdout.take().expect("standard output is piped")).lines();
    // The first assignment that is heard says that the watch has begun, and all of a round comes before the second one.
    let assignments = |kinds: &[String]| kinds.iter().filter(|kind| *kind == "assignment").count();
    let heard = std::thread::spawn(move || {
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
    lectern_tests::wait::until("the watch to begin", lectern_tests::cluster::PATIENCE, || {
        class.instructor.run(&["announcement", "post", "cs101", "--title", "Hello", "--body", "Hello"]).ok();
        peer.run_with_input(&["submit", "cs101/hw1", "--text", "-"], "bob's own work").ok();
        class.assignment(&format!("more-{}", class.attempts(&peer, "cs101/hw1")), &[]);
        heard.is_finished().then_some(())
    });
    // It may have ended already.
    let _ = watch.kill();
    let _ = watch.wait();
    let kinds = heard.join().expect("every line was JSON");
    assert_eq!(assignments(&kinds), 2, "the watch ended by itself: {kinds:?}");
    assert!(!kinds.iter().any(|kind| kind == "submission"), "another student's work is nobody's news: {kinds:?}");
}

#[test]
fn what_if_foretells_the_grade_that_weights_and_drops_make_of_the_score() {
    let class = Class::on(1);
    class.instructor.run(&["group", "create", "cs101/homework", "--weight", "60", "--drop-lowest", "1"]).ok();
    class.instructor.run(&["group", "create", "cs101/exams", "--weight", "40"]).ok();
    class.instructor.run(&["policy", "set", "cs101", "--scheme", "A=90 B=80 F=0"]).ok();
    let at_once = ["--points", "10", "--post-at-once", "true", "--group"];
    for (slug, group) in [("hw1", "homework"), ("hw2", "homework"), ("exam", "exams")] {
        class.assignment(slug, &[&at_once[..], &[group]].concat());
    }
    for (slug, score) in [("hw1", "4"), ("hw2", "9")] {
        class.instructor.run(&["grade", "set", &format!("cs101/{slug}"), "ada", score]).ok();
    }
    let now = class.student.run(&["grade", "list", "cs101"]).json();
    assert_eq!((&now["total"]["current"], &now["total"]["current_level"]), (&"90.00".into(), &"A".into()), "{now}");
    // (60 · 9/10 + 40 · 6/10) / 100
    let supposed = class.student.run(&["grade", "what-if", "cs101", "exam=6"]).json();
    assert_eq!(supposed["then"]["current"], "78.00", "{supposed}");
    assert_eq!(supposed["dropped"][0], "hw1", "{supposed}");
    class.instructor.run(&["grade", "set", "cs101/exam", "ada", "6"]).ok();
    let then = class.student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(then["total"], supposed["then"], "the cluster's answer is what was foretold");
    let excuse = ["override", "set", "cs101/exam", "--student", "ada", "--excused", "true", "--reason", "was ill"];
    class.instructor.run(&excuse).ok();
    let excused = class.student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(excused["total"]["current"], "90.00", "{excused}");
}

#[test]
fn a_mistyped_course_and_an_empty_module_go_and_what_holds_something_stays() {
    let class = Class::on(1);
    let mistyped = ["course", "create", "cs1001", "--title", "Invariants"];
    class.admin.run(&mistyped).ok();
    // There is no terminal at which its name could be typed again.
    class.admin.run(&["course", "delete", "cs1001"]).refused(2, "USAGE");
    class.admin.run(&["course", "delete", "cs1001", "--yes"]).ok();
    class.admin.run(&mistyped).ok();

    class.assignment("hw1", &[]);
    class.student.run_with_input(&["submit", "cs101/hw1", "--text", "-"], "my work").ok();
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

#[test]
fn administrators_see_what_a_deletion_takes_and_delete_a_person_and_a_course_with_their_work() {
    let class = Class::on(1);
    class.assignment("hw1", &["--points", "10"]);
    let essay = class.file("essay.txt", "my words");
    class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "7"]).ok();
    let rule = class.admin.run(&["course", "retention", "--months", "12", "--least", "6"]).json();
    assert_eq!((&rule["default_months"], &rule["least_months"]), (&12.into(), &6.into()));
    class.instructor.run(&["course", "retention", "cs101", "--months", "3"]).refused(1, "INVALID_ARGUMENT");
    class.instructor.run(&["course", "complete", "cs101"]).ok();
    let told = class.instructor.run(&["course", "retention", "cs101", "--preview"]).json();
    assert_eq!((&told["submissions"], &told["students"]), (&1.into(), &1.into()), "{told}");
    assert!(told["retention"]["deletes_at"].is_string(), "{told}");

    let told = class.admin.run(&["account", "erase", "ada", "--preview"]).json();
    assert_eq!(told["submissions"], 1, "{told}");
    class.admin.run(&["account", "erase", "ada", "--with-work", "--reason", "asked for it", "--yes"]).ok();
    wait::until("the work to be gone", PATIENCE, || {
        let trail = class.instructor.run(&["audit", "list", "cs101"]).ok().stdout;
        trail.contains("1 submission and 0 threads deleted").then_some(())
    });
    class.admin.run(&["course", "delete", "cs101", "--yes"]).refused(1, "WRONG_STATE");
    class.admin.run(&["course", "delete", "cs101", "--with-work", "--yes"]).ok();
    class.instructor.run(&["course", "show", "cs101"]).refused(1, "NOT_FOUND");
}
