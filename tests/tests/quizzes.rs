//! End-to-end tests of quizzes: leader failure during an attempt, time limits, scoring, regrading and exam
//! restrictions.

use std::net::IpAddr;

use lectern_proto::v1::StartQuizAttemptRequest;
use lectern_rpc::v1::quiz_service_client::QuizServiceClient;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, wait};
use rustix::process::Signal;
use serde_json::Value;
use tonic::transport::Endpoint;
use tonic::{Code, Request};

const ITEMS: &str = r#"
[[item]]
kind = "choice"
prompt = "How often does the loop run?"
points = "2"
topics = ["loops"]
option = [{ text = "never" }, { text = "three times", right = true, feedback = "0, 1 and 2." }]

[[item]]
kind = "numeric"
prompt = "How long is a circle of diameter 1?"
points = "3"
number = [{ value = "3.14", tolerance = "0.01" }]

[[item]]
kind = "short_text"
prompt = "Who wrote the first program?"
points = "5"
accepted = ["Ada Lovelace"]
"#;

/// Starts a class with the three questions in `ITEMS`, and a quiz `cs101/quiz1` that asks all of them. `settings` is
/// added at the top of the quiz's TOML file.
fn class_with_quiz(nodes: u32, settings: &str) -> Class {
    let class = Class::with_nodes(nodes);
    let items = class.file("items.toml", ITEMS);
    let added = class.instructor.run(&["item", "add", "cs101", &items]).json();
    assert_eq!((&added["first"], &added["count"]), (&1.into(), &3.into()));
    let entries = "[[entry]]\nitem = 1\n[[entry]]\nitem = 2\n[[entry]]\nitem = 3\n";
    let quiz = class.file("quiz.toml", format!("{settings}\n{entries}"));
    let created = class.instructor.run(&["quiz", "create", "cs101/quiz1", &quiz, "--title", "Loops"]).json();
    assert_eq!(created["points_possible"], "10");
    class
}

/// If a quiz was left unpublished, running `quiz create` again finishes creating it. This only works if the questions
/// are the same.
#[test]
#[ignore = "slow"]
fn rerunning_create_publishes_half_created_quiz() {
    let class = class_with_quiz(1, "");
    let same = class.file("same.toml", "[[entry]]\nitem = 1\n");
    let other = class.file("other.toml", "[[entry]]\nitem = 2\n");
    let create = |file: &str, options: &[&str]| {
        class.instructor.run(&[&["quiz", "create", "cs101/quiz2", file, "--title", "Loops"][..], options].concat())
    };
    // Leave the quiz unpublished, as if the last step of `quiz create` had failed.
    create(&same, &["--published", "false"]).ok();
    class.student.run(&["quiz", "show", "cs101/quiz2"]).refused(1, "NOT_FOUND");
    create(&other, &[]).refused(1, "DUPLICATE_NAME");
    let created = create(&same, &["--attempts", "2"]).json();
    assert_eq!((&created["revision"], &created["points_possible"]), (&1.into(), &"2".into()), "{created}");
    class.student.run(&["quiz", "show", "cs101/quiz2"]).ok();
    create(&same, &[]).refused(1, "DUPLICATE_NAME");
}

fn answer(class: &Class, number: &str, text: &str) -> Value {
    class.student.run(&["quiz", "answer", "cs101/quiz1", number, text]).json()
}

/// The attempt continues after the leader is killed, and its time limit is measured in cluster time. The attempt's
/// score appears in the gradebook.
#[test]
fn timed_quiz_survives_leader_failure() {
    // The time limit is long enough that the test can resume the attempt in time, even on a busy machine.
    let mut class = class_with_quiz(3, "time_limit = \"60s\"\nscores = \"after_attempt\"\nanswers = \"after_attempt\"");
    let started = class.student.run(&["quiz", "start", "cs101/quiz1"]).json();
    assert_eq!((&started["attempt"], &started["resumed"]), (&1.into(), &false.into()));
    answer(&class, "1", "2");
    answer(&class, "2", "3.141");
    let killed = class.cluster.fail_over();
    // The attempt resumes with all saved answers.
    let again = class.student.run(&["quiz", "start", "cs101/quiz1"]).json();
    assert_eq!(again["resumed"], true, "{again}");
    let running = class.student.run(&["quiz", "attempt", "cs101/quiz1"]).json();
    assert_eq!(running["questions"][0]["answer"]["chosen"][0], 2, "{running}");
    assert_eq!(running["questions"][1]["answer"]["text"], "3.141", "{running}");
    assert!(running["questions"][0]["result"].is_null(), "results are hidden during the attempt: {running}");
    class.cluster.start_node(killed);
    // The student never submits the attempt, so it ends at the time limit.
    let ended = wait::until("the attempt to reach its time limit", TIMEOUT, || {
        let attempt = class.student.run(&["quiz", "attempt", "cs101/quiz1"]).json();
        (attempt["state"] == "complete").then_some(attempt)
    });
    assert_eq!((&ended["timed_out"], &ended["score"]), (&true.into(), &"5".into()), "{ended}");
    assert_eq!(ended["questions"][2]["result"]["right_texts"][0], "Ada Lovelace", "{ended}");
    class.student.run(&["quiz", "answer", "cs101/quiz1", "3", "Ada"]).refused(1, "ATTEMPT_OVER");
    let grades = class.student.run(&["grade", "show", "cs101/quiz1"]).json();
    assert_eq!(grades["grade"]["score"], "5", "{grades}");
    let csv = class.cluster.path("grades.csv");
    class.instructor.run(&["gradebook", "export", "cs101", "--output", csv.to_str().expect("UTF-8")]).ok();
    let csv = std::fs::read_to_string(csv).expect("exported");
    assert!(csv.lines().any(|line| line.contains("sis-ada") && line.contains(",5")), "{csv}");
    class.cluster.assert_none_stopped();
}

/// An answer that was only saved on the student's machine is sent when the student reopens the attempt.
#[test]
#[ignore = "slow"]
fn unsent_answer_is_sent_on_resume() {
    let mut class = class_with_quiz(1, "");
    class.student.run(&["quiz", "start", "cs101/quiz1"]).ok();
    let launch = class.student.full_screen().size(100, 30);
    let resume = || {
        let mut terminal = launch.start();
        terminal.wait_for("quiz1");
        terminal.keys("enter");
        terminal.wait_for("Press b to continue.");
        terminal.keys("b");
        terminal.wait_for("How often does the loop run?");
        terminal
    };
    let mut terminal = resume();
    class.cluster.kill(1);
    terminal.keys("2");
    let folder = launch.env_path("LECTERN_STATE_DIR").join("answers");
    wait::until("the answer to be on the disk", TIMEOUT, || {
        let mut files = std::fs::read_dir(&folder).ok()?.flatten();
        files.find(|file| file.path().extension().is_some_and(|kind| kind == "json"))
    });
    terminal.signal(Signal::KILL);
    assert_eq!(terminal.exit().signal.as_deref(), Some("Killed"));
    class.cluster.start_all();
    resume().wait_for("1 of 3 answered · all answers are saved");
    let running = class.student.run(&["quiz", "attempt", "cs101/quiz1"]).json();
    assert_eq!(running["questions"][0]["answer"]["chosen"][0], 2, "{running}");
}

#[test]
#[ignore = "slow"]
fn regrading_updates_the_score_and_the_audit_log() {
    let class = class_with_quiz(1, "scores = \"after_attempt\"");
    class.student.run(&["quiz", "start", "cs101/quiz1"]).ok();
    answer(&class, "1", "1");
    answer(&class, "3", "ada  LOVELACE");
    let done = class.student.run(&["quiz", "finish", "cs101/quiz1", "--yes"]).json();
    assert_eq!((&done["score"], &done["state"]), (&"5".into(), &"complete".into()), "{done}");
    let statistics = class.instructor.run(&["quiz", "statistics", "cs101/quiz1"]).json();
    assert_eq!(statistics["items"][0]["chosen"], serde_json::json!([1, 0]), "{statistics}");
    let regrade = ["quiz", "regrade", "cs101/quiz1", "1", "--also-right", "1", "--reason", "the range may be empty"];
    assert_eq!(class.instructor.run(&regrade).json()["changed"], 1);
    let shown = class.student.run(&["grade", "show", "cs101/quiz1"]).json();
    assert_eq!(shown["grade"]["score"], "7", "{shown}");
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    assert_eq!(audit["entries"][0]["after"], "ada attempt 1: 5 to 7", "{audit}");
}

/// An exam requires its access code, applies extra time, and blocks the student from posting questions.
#[test]
#[ignore = "slow"]
fn exam_restrictions_are_enforced() {
    let class = class_with_quiz(1, "exam = true\naccess_code = \"swordfish\"\ntime_limit = \"30m\"");
    class.instructor.run(&["override", "set", "cs101/quiz1", "--student", "ada", "--extra-time", "15m"]).ok();
    class.student.run(&["quiz", "start", "cs101/quiz1"]).refused(1, "WRONG_ACCESS_CODE");
    let shown = class.student.run(&["quiz", "show", "cs101/quiz1"]).json();
    assert_eq!(shown["quiz"]["time_limit_seconds"], 45 * 60, "{shown}");
    assert!(shown["quiz"]["settings"].is_null(), "{shown}");
    class.student.run(&["quiz", "start", "cs101/quiz1", "--code", "swordfish"]).ok();
    let ask = ["thread", "ask", "cs101", "--title", "Question 2?", "--body", "How long?"];
    let refused = class.student.run(&ask).refused(1, "EXAM_RUNNING");
    assert!(refused["error"]["message"].as_str().is_some_and(|message| message.contains("cs101/quiz1")), "{refused}");
    class.student.run(&["quiz", "finish", "cs101/quiz1", "--yes"]).ok();
    class.student.run(&ask).ok();
}

#[test]
#[ignore = "slow"]
fn quiz_that_becomes_an_exam_gets_one_attempt() {
    let class = class_with_quiz(1, "");
    let exam = class.instructor.text_output(&["quiz", "export", "cs101/quiz1"]).replace("exam = false\n", "");
    class.instructor.write("exam.toml", format!("exam = true\n{exam}"));

    for (line, attempts) in [
        ("assignment edit cs101/quiz1 --exam", 1),
        ("assignment edit cs101/quiz1 --attempts 0", 0),
        // It is an exam already.
        ("assignment edit cs101/quiz1 --exam", 0),
        ("quiz edit cs101/quiz1 --file exam.toml", 0),
        ("assignment edit cs101/quiz1 --exam false", 0),
        ("quiz edit cs101/quiz1 --file exam.toml", 1),
        ("assignment edit cs101/quiz1 --exam false --attempts 3", 3),
        ("quiz edit cs101/quiz1 --file exam.toml", 3),
    ] {
        class.instructor.run_line(line).ok();
        assert_eq!(
            class.student.run_line("quiz show cs101/quiz1").json()["quiz"]["allowed_attempts"],
            attempts,
            "{line}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn access_code_guesses_are_throttled() {
    let class = class_with_quiz(1, "exam = true\naccess_code = \"4711\"\ntime_limit = \"30m\"");
    let bob = class.another_student("bob");
    let guess = |code: &str| class.student.run(&["quiz", "start", "cs101/quiz1", "--code", code]);
    guess("0000").refused(1, "WRONG_ACCESS_CODE");
    // The required wait doubles after each wrong guess, so the guesses are eventually throttled even on a slow machine.
    wait::until_true("guesses to be throttled", || guess("1111").stderr.contains("TOO_MANY_ATTEMPTS"));
    bob.run(&["quiz", "start", "cs101/quiz1", "--code", "4711"]).ok();
}

#[test]
#[ignore = "slow"]
fn access_code_guesses_are_counted_across_nodes() {
    let mut class = class_with_quiz(3, "exam = true\naccess_code = \"4711\"");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let guess = |authorization: &str, address: String| {
        let (course, assignment, access_code) = ("cs101".into(), "quiz1".into(), "0000".into());
        let mut request =
            Request::new(StartQuizAttemptRequest { course, assignment, access_code, timed_assignment: false });
        let metadata = request.metadata_mut();
        metadata.insert("authorization", authorization.parse().expect("ASCII"));
        metadata.insert("idempotency-key", lectern_client::new_key().parse().expect("ASCII"));
        let endpoint = Endpoint::from_shared(format!("http://{address}")).expect("an address");
        // Connect from an address that no node uses. A forwarded guess must count against the client's address, not the
        // forwarding node's.
        let endpoint = endpoint.local_address(Some(IpAddr::from([127, 0, 0, 9])));
        let status = runtime.block_on(async {
            let mut client = QuizServiceClient::new(endpoint.connect().await.expect("it listens"));
            client.start_quiz_attempt(request).await.expect_err("the code is wrong")
        });
        status.code()
    };
    // Each student gets five guesses before being throttled. A sixth guess is also allowed if it arrives a second after
    // the fifth, or if it reaches a newly elected leader. In those cases, retry with a new student.
    let mut students = 0;
    wait::until_true("the sixth guess to be throttled on another node", || {
        students += 1;
        let student = class.another_student(&format!("guesser{students}"));
        let authorization = format!("Bearer {}", student.token("guesses"));
        let leader = class.cluster.await_leader();
        let [follower, leader] = [leader % 3 + 1, leader].map(|node| class.cluster.address(node));
        let not_throttled = (0..5).all(|_| guess(&authorization, follower.clone()) == Code::PermissionDenied);
        not_throttled && guess(&authorization, leader) == Code::ResourceExhausted
    });
}

#[test]
#[ignore = "slow"]
fn question_import_matches_dry_run() {
    let class = Class::with_nodes(1);
    let gift = "$CATEGORY: course/Loops\n\nHow often? {~never =three times}\n\nTell us all. {}\n\nHow long? {#3.14:0.01}\n\nTwice? {=a ~a}\n";
    let file = class.file("questions.gift", gift);
    let preview = class.instructor.run(&["item", "import", "cs101", &file, "--dry-run"]);
    // An invalid question is skipped, and the other questions are still imported.
    assert!(preview.stderr.contains("line 9: a question was left out: Twice?"), "{}", preview.stderr);
    let preview = preview.json();
    assert_eq!(preview["left_out"], 1);
    assert_eq!(class.instructor.run(&["item", "list", "cs101"]).json()["items"].as_array().map(Vec::len), Some(0));
    class.instructor.run(&["item", "import", "cs101", &file]).ok();
    assert_eq!(class.instructor.run(&["item", "import", "cs101", &file]).json()["count"], 0);
    assert_eq!(class.instructor.run(&["item", "import", "cs101", &file, "--topic", "other"]).json()["count"], 0);
    let imported = class.instructor.run(&["item", "list", "cs101", "--topic", "loops"]).json();
    let contents: Vec<&Value> =
        imported["items"].as_array().expect("items").iter().map(|item| &item["content"]).collect();
    assert_eq!(contents, preview["items"].as_array().expect("items").iter().collect::<Vec<_>>());
    class.student.run(&["quiz", "show", "cs101/none"]).refused(1, "NOT_FOUND");
}

#[test]
#[ignore = "slow"]
fn essay_question_needs_manual_grading() {
    let class = class_with_quiz(1, "scores = \"after_attempt\"");
    let essay =
        class.file("essay.toml", "[[item]]\nkind = \"essay\"\nprompt = \"Why does a loop end?\"\npoints = \"4\"\n");
    class.instructor.run(&["item", "add", "cs101", &essay]).ok();
    let quiz = class.file("written.toml", "scores = \"after_attempt\"\n[[entry]]\nitem = 1\n[[entry]]\nitem = 4\n");
    class.instructor.run(&["quiz", "create", "cs101/quiz2", &quiz, "--title", "In writing"]).ok();
    class.student.run(&["quiz", "start", "cs101/quiz2"]).ok();
    class.student.run(&["quiz", "answer", "cs101/quiz2", "1", "2"]).ok();
    let text = class.file("answer.txt", "Its condition is false.\nOr it breaks.\n");
    class.student.run(&["quiz", "answer", "cs101/quiz2", "2", "--file", &text]).ok();
    let done = class.student.run(&["quiz", "finish", "cs101/quiz2", "--yes"]).json();
    assert_eq!((&done["score"], &done["waits_for_marking"]), (&Value::Null, &1.into()), "{done}");
    let queue = class.instructor.run(&["submission", "list", "cs101/quiz2", "--needs-grading"]).json();
    assert_eq!(queue["submissions"][0]["assignment"], "quiz2", "{queue}");
    let mark = ["grade", "mark", "cs101/quiz2", "ada", "2=3", "--comment", "2=Which condition?"];
    let marked = class.instructor.run(&mark).json();
    assert_eq!(marked["grade"]["score"], "5", "{marked}");
    let attempt = class.student.run(&["quiz", "attempt", "cs101/quiz2"]).json();
    assert_eq!(
        (&attempt["score"], &attempt["questions"][1]["result"]["score"]),
        (&"5".into(), &"3".into()),
        "{attempt}"
    );
    assert_eq!(attempt["questions"][1]["result"]["comment"], "Which condition?", "{attempt}");
}
