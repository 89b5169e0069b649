//! Runs a whole term of a course from a student's point of view, in eight steps.
//!
//! Grace Hopper joins Emmy Noether's course late. Ada is already enrolled. Each string passed to `run_line` also works
//! in a shell, if you put the program's name before it.
//!
//! Each step kills the leader in the middle of one of Grace's operations. The step then restarts and queries the killed
//! node, to check that every acknowledged change was applied exactly once.
//!
//! See `term_instructor.rs` for the instructor's point of view.

use std::fs;

use lectern_tests::cluster::{Cluster, make_file};
use lectern_tests::{Class, Person};
use serde_json::{Value, json};

use crate::main_story::is_partly_uploaded;

const MIB: usize = 1024 * 1024;
/// An address where nothing listens, used to simulate being offline.
const UNREACHABLE_ADDRESS: &str = "127.0.0.1:9";

#[test]
#[ignore = "slow"]
fn student_completes_full_term() {
    let mut class = Class::with_cluster(Cluster::bootstrap(3).with_slow_uploads());
    let code = set_up_course(&class);
    let grace = class.cluster.account(&class.admin, "grace", "Grace Hopper").with_program("lectern-student");
    join_course(&mut class, &grace, &code);
    mirror_materials(&mut class, &grace);
    submit_working_folder(&mut class, &grace);
    submit_offline(&mut class, &grace);
    take_quiz_in_tui(&mut class, &grace);
    ask_anonymously_and_practise(&mut class, &grace);
    check_and_predict_grade(&mut class, &grace);
    export_own_data(&mut class, &grace);
    class.cluster.assert_none_stopped();
}

/// Questions for the quiz, and for practice.
const QUESTIONS: &str = "$CATEGORY: course/Loops

How often does the loop run? {~never =three times}

How long is a circle of diameter 1? {#3.14:0.01}

$CATEGORY: course/Names

Does 1 name a value? {=yes ~no}

Does 2 name a value? {=yes ~no}

Does 3 name a value? {=yes ~no}

Does 4 name a value? {=yes ~no}

Does 5 name a value? {=yes ~no}
";

/// Sets up the course before Grace joins, and returns its join code.
fn set_up_course(class: &Class) -> String {
    let noether = &class.instructor;
    noether.write("notes.md", "# Loops\n\nA while loop repeats its body as long as its condition is true.\n");
    make_file(&noether.folder().join("lecture-1.mp4"), 4 * MIB, 1);
    noether.write("clock.py", "def tick(): ...\n");
    noether.write("questions.gift", QUESTIONS);
    noether.write("quiz.toml", "scores = \"after_attempt\"\n[[entry]]\nitem = 1\n[[entry]]\nitem = 2\n");
    for line in [
        "module create cs101 'Week 1'",
        "material add cs101 notes.md --module 'Week 1' --title Notes",
        "material add cs101 lecture-1.mp4 --module 'Week 1' --title 'Lecture 1'",
        "group create cs101/homework --name Homework --weight 60",
        "group create cs101/quizzes --name Quizzes --weight 40",
        "policy set cs101 --scheme 'A=90 B=80 C=70 F=0'",
        "assignment create cs101/clock --title 'A clock' --points 10 --due +2d --type directory --attach clock.py --group homework",
        "assignment create cs101/essay --title 'On time' --points 20 --due +9d --type text --group homework",
        "item import cs101 questions.gift",
        "quiz create cs101/quiz1 quiz.toml --title Loops --due +1d --group quizzes",
        "item release cs101 --topic names",
        "announcement post cs101 --title Room --body 'We meet in room 5.'",
    ] {
        noether.run_line(line).ok();
    }
    let created = noether.run_line("join-code create cs101 --label latecomers").json();
    created["code"].as_str().expect("a code").to_owned()
}

/// Step 1: Grace joins with a code and reads the announcements. The leader is killed while she joins.
fn join_course(class: &mut Class, grace: &Person, code: &str) {
    let (joining, killed_node) =
        class.cluster.kill_leader_during(|| grace.start_line(&format!("course join {code}")), |_| true);
    assert_eq!(joining.finish().json()["course"], "cs101");
    assert_eq!(grace.run_line("status").column("courses", "unread_announcements"), ["1"]);
    assert_eq!(grace.run_line("announcement list cs101").column("announcements", "body"), ["We meet in room 5."]);
    assert_eq!(grace.run_line("next").column("due", "assignment"), ["quiz1", "clock", "essay"]);
    grace.run_line("calendar export lectern.ics").ok();
    let calendar = grace.read("lectern.ics");
    assert!(calendar.contains("SUMMARY:Due: A clock [cs101]"), "{calendar}");

    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    assert_eq!(
        class.instructor.via(&via_restarted).run_line("join-code list cs101").column("join_codes", "uses"),
        ["1"]
    );
    assert_eq!(grace.via(&via_restarted).run_line("status").column("courses", "unread_announcements"), ["0"]);
}

/// Step 2: Grace downloads the course materials. The leader is killed during the download of a lecture.
fn mirror_materials(class: &mut Class, grace: &Person) {
    let (mirroring, killed_node) = class.cluster.kill_leader_during(
        || grace.start_line("mirror materials"),
        |mirroring| !mirroring.is_running() || grace.folder().join("materials/cs101/Week 1/notes.md").exists(),
    );
    mirroring.finish().ok();
    let lecture = |folder: &std::path::Path| fs::read(folder.join("lecture-1.mp4")).expect("the file is readable");
    let mirrored = grace.folder().join("materials/cs101/Week 1");
    assert!(lecture(&mirrored) == lecture(&class.instructor.folder()), "the copy matches the original");

    let via_restarted = grace.via(&class.cluster.restart_and_catch_up(killed_node));
    let again = via_restarted.run_line("mirror materials").json();
    let files = again["courses"][0]["files"].as_array().expect("files");
    assert!(files.iter().all(|file| file["state"] == "unchanged"), "{again}");
}

/// Step 3: Grace submits her working folder. The leader is killed during the upload.
fn submit_working_folder(class: &mut Class, grace: &Person) {
    grace.run_line("start cs101/clock").ok();
    let inside = grace.inside("clock");
    assert_eq!(inside.read("clock.py"), "def tick(): ...\n", "the starter file is fetched");
    inside.write("clock.py", "def tick(): print('tick')\n");
    inside.write(".gitignore", "*.log\n");
    inside.write("debug.log", "not to be handed in");
    make_file(&inside.folder().join("measurements.bin"), 12 * MIB, 7);
    let (submitting, killed_node) = class.cluster.kill_leader_during(
        || inside.start_line("submit --receipt ../clock.receipt"),
        |submitting| !submitting.is_running() || is_partly_uploaded(grace, "cs101/clock", 12 * MIB),
    );
    let done = submitting.finish().json();
    assert_eq!((&done["submission"]["attempt"], &done["submission"]["late"]), (&json!(1), &json!(false)));

    // The restarted node has the same file contents and confirms the receipt.
    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    let shown = || grace.via(&via_restarted).run_line("submission show cs101/clock");
    assert_eq!(shown().column("files", "name"), [".gitignore", "clock.py", "measurements.bin"]);
    let digest = blake3::hash(&fs::read(inside.folder().join("measurements.bin")).expect("the file is readable"));
    assert_eq!(shown().column("files", "digest")[2], digest.to_hex().as_str());
    assert_eq!(class.attempts(&grace.via(&via_restarted), "cs101/clock"), 1);
    let receipt = grace.folder().join("clock.receipt").display().to_string();
    let verified = class.instructor.via(&via_restarted).run(&["receipt", "verify", &receipt]).json();
    assert_eq!(verified["compared"], true, "{verified}");
}

/// Step 4: Grace submits while offline, so the work goes to her outbox. The leader is killed while the outbox is sent.
fn submit_offline(class: &mut Class, grace: &Person) {
    let offline = grace.via(UNREACHABLE_ADDRESS);
    grace.write("essay.md", "Time flies.\n");
    let submit = "submit cs101/essay --text essay.md --timeout 1s";
    let queued = offline.run_line(submit).refused(5, "QUEUED");
    assert!(
        queued["error"]["message"].as_str().is_some_and(|message| message.starts_with("NOT submitted")),
        "{queued}"
    );
    grace.write("essay.md", "Changed afterwards.\n");
    assert_eq!(offline.run_line("outbox list").column("queued", "submitted"), ["false"]);
    offline.run_line("receipt verify clock.receipt").ok();

    // Once Grace is back online, any command sends the queued work.
    let (sending, killed_node) = class.cluster.kill_leader_during(|| grace.start_line("next"), |_| true);
    sending.finish().ok();
    let via_restarted = grace.via(&class.cluster.restart_and_catch_up(killed_node));
    via_restarted.run_line("outbox send").ok();
    assert_eq!(via_restarted.run_line("outbox list").column("queued", "id"), [""; 0]);
    assert_eq!(via_restarted.run_line("submission list cs101/essay").column("attempts", "text"), ["Time flies.\n"]);
}

/// Step 5: Grace takes a quiz in the TUI. The leader is killed between two answers. Once the second answer is saved,
/// the screen confirms the save.
fn take_quiz_in_tui(class: &mut Class, grace: &Person) {
    let mut screen = grace.full_screen().size(100, 30).start();
    screen.wait_for("quiz1");
    screen.keys("enter");
    screen.wait_for("No attempts yet");
    screen.keys("b");
    screen.wait_for("Start a new attempt at cs101/quiz1?");
    screen.keys("y");
    screen.wait_for("How often does the loop run?");
    screen.keys("2");
    screen.wait_for("1 of 2 answered · all answers are saved");
    let ((), killed_node) = class.cluster.kill_leader_during(
        || {
            screen.keys("n");
            screen.type_text("3.14");
            screen.keys("esc");
        },
        |()| true,
    );
    screen.wait_for_all(&["3.14", "2 of 2 answered · all answers are saved"]);
    screen.keys("ctrl-s");
    screen.wait_for("Submit attempt 1 of cs101/quiz1?");
    screen.keys("y");
    screen.wait_for("2 of 2 points");
    screen.quit_with("ctrl-c");

    let via_restarted = grace.via(&class.cluster.restart_and_catch_up(killed_node));
    assert_eq!(via_restarted.run_line("quiz show cs101/quiz1").column("attempts", "score"), ["2"]);
}

/// Step 6: Grace asks an anonymous question and practises. The leader is killed while she asks, and the question must
/// be posted only once.
fn ask_anonymously_and_practise(class: &mut Class, grace: &Person) {
    let ask = "thread ask cs101/clock --title 'Which clock?' --body 'Has it two hands?' --anonymous";
    let (asking, killed_node) = class.cluster.kill_leader_during(|| grace.start_line(ask), |_| true);
    assert_eq!(asking.finish().json()["number"], 1);
    class.instructor.run_line("thread answer cs101/1 --body 'One is enough.'").ok();
    let notifications = grace.run_line("notification list --unread").json();
    assert_eq!(
        (&notifications["notifications"][0]["kind"], &notifications["notifications"][0]["thread"]),
        (&json!("message"), &json!(1))
    );
    for count in 1..=5 {
        let question = grace.run_line("practice next cs101 --topic names").json();
        let yes = question["options"].as_array().expect("options").iter().position(|option| option == "yes");
        let answer = format!("practice answer cs101 {} {}", question["number"], yes.expect("the option is listed") + 1);
        assert_eq!(grace.run_line(&answer).json()["topics"][0]["answers"], count);
    }

    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    let ada = class.student.via(&via_restarted);
    assert_eq!(ada.run_line("thread list cs101").column("threads", "title"), ["Which clock?"]);
    assert_eq!(ada.run_line("thread show cs101/1").json()["thread"]["author"], Value::Null, "the author is anonymous");
    let topics = grace.via(&via_restarted).run_line("mastery show cs101").json();
    let names = topics["topics"].as_array().expect("topics").iter().find(|topic| topic["topic"] == "names");
    assert_eq!(names.expect("the practised topic is listed")["level"], "secure", "{topics}");
}

/// Step 7: Grace checks her current grade, and predicts her course grade with `grade what-if`. The leader is killed
/// during the prediction. The predicted grade must match the grade that she gets later.
fn check_and_predict_grade(class: &mut Class, grace: &Person) {
    let noether = &class.instructor;
    noether.run_line("grade set cs101/clock grace 9 --feedback 'It ticks.'").ok();
    noether.run_line("grade post cs101/clock").ok();
    let given = grace.run_line("grade show cs101/clock").json()["grade"].clone();
    assert_eq!((&given["score"], &given["feedback"]), (&json!("9"), &json!("It ticks.")));

    // Homework counts 60% (9 + 15 of 30 points) and the quiz 40% (2 of 2 points), for a total of 88%.
    let (predicting, killed_node) =
        class.cluster.kill_leader_during(|| grace.start_line("grade what-if cs101 essay=15"), |_| true);
    let predicted = predicting.finish().json()["then"].clone();
    assert_eq!((&predicted["current"], &predicted["current_level"]), (&json!("88.00"), &json!("B")), "{predicted}");
    noether.run_line("grade set cs101/essay grace 15").ok();
    noether.run_line("grade post cs101/essay").ok();
    let via_restarted = grace.via(&class.cluster.restart_and_catch_up(killed_node));
    assert_eq!(via_restarted.run_line("grade list cs101").json()["total"], predicted);
}

/// Step 8: Grace exports all of her data. The leader is killed during the export.
fn export_own_data(class: &mut Class, grace: &Person) {
    let (saving, killed_node) = class.cluster.kill_leader_during(
        || grace.start_line("own-data mine"),
        |saving| !saving.is_running() || grace.folder().join("mine/account.json").exists(),
    );
    saving.finish().ok();
    let via_restarted = class.cluster.restart_and_catch_up(killed_node);
    grace.via(&via_restarted).run_line("own-data mine").ok();
    let work = grace.inside("clock").folder().join("measurements.bin");
    let exported = grace.folder().join("mine/cs101/clock/attempt-1/measurements.bin");
    assert!(
        fs::read(exported).expect("the file is readable") == fs::read(work).expect("the file is readable"),
        "the copy matches the original"
    );
    for (file, expected) in
        [("questions.json", "Has it two hands?"), ("grades.json", "It ticks."), ("mastery.json", "secure")]
    {
        assert!(grace.read(&format!("mine/cs101/{file}")).contains(expected), "{file} does not contain {expected}");
    }
    assert!(!grace.folder().join("mine/cs101/clock/attempt-2.json").exists(), "there is only one attempt");
}
