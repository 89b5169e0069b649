//! End-to-end tests of the tutor, from a student's question to an answer that the staff endorse. They use real nodes,
//! the real tutor and a fake Ollama.

use std::fs;

use lectern_search::{Asker, Index};
use lectern_test_kit::fake_ollama::{After, Reply, answer, done, line};
use lectern_tests::program::Person;
use lectern_tests::tutored::{TutorConfig, TutoredClass, await_open_requests, events, thread};
use lectern_tests::{Class, wait};
use serde_json::Value;

const QUESTION: &str = "When does a while loop end?";
const QUIZ_QUESTION: &str = "How often does the body of this loop run?";

fn kinds(events: &[Value]) -> Vec<&str> {
    events.iter().map(|event| event["event"].as_str().expect("an event")).collect()
}

/// The tutor's answer cites course pages. The staff can read and endorse the answer, and take over the thread.
#[test]
#[ignore = "slow"]
fn staff_can_endorse_and_take_over_answer() {
    let tutored = TutoredClass::new(1, answer("When the condition becomes false, the loop ends. Try a[7]."));
    let events = tutored.ask(QUESTION);
    let (last, before) = events.split_last().expect("events");
    assert_eq!(kinds(before), ["excerpts", "piece", "piece"]);
    assert_eq!(before[0]["excerpts"][0]["citation"]["pages"], serde_json::json!([1]));
    assert_eq!(last["answer"]["citations"][0]["material"], "notes");
    assert_eq!(last["answer"]["end"], "answered");
    let body = last["body"].as_str().expect("a text");
    let by_model = "When the condition becomes false, the loop ends. Try a[7].";
    assert!(body.starts_with(by_model) && body.ends_with("*Sources:* Loops (Notes, page 1)"), "{body}");

    let staff_view = thread(&tutored.class.instructor, 1);
    assert_eq!(staff_view["messages"][1]["body"], last["body"]);
    assert_eq!(
        (&staff_view["thread"]["asked_of"], &staff_view["thread"]["state"]),
        (&"tutor".into(), &"answered".into())
    );
    tutored.class.instructor.run(&["thread", "endorse", "cs101/1", "2"]).ok();
    assert_eq!(thread(&tutored.class.student, 1)["messages"][1]["endorsed_by"]["username"], "noether");
    let bob = tutored.class.another_student("bob");
    bob.run(&["thread", "show", "cs101/1"]).refused(1, "NOT_FOUND");

    tutored.class.instructor.run(&["thread", "reply", "cs101/1", "--body", "And break ends it, too."]).ok();
    let again = ["ask", "cs101", "And then?", "--thread", "1", "--tutor"];
    tutored.class.student.run(&again).refused(1, "WRONG_STATE");
    let waiting = tutored.class.instructor.run(&["thread", "list", "cs101", "--open"]).json();
    assert_eq!(waiting["threads"][0]["number"], 1, "the follow-up question is left open for staff");
}

#[test]
#[ignore = "slow"]
fn prompt_omits_student_name_and_token() {
    let tutored = TutoredClass::new(1, answer("The loop ends [1]."));
    tutored.ask(QUESTION);
    let sent = tutored.fake().requests()[0].to_string();
    assert!(sent.contains(QUESTION) && sent.contains("A while loop repeats its body"), "{sent}");
    // Compare whole words, because the delimiters around excerpts consist of letters and could contain "ada".
    let prompt_words: Vec<&str> = sent.split(|c: char| !c.is_alphanumeric()).collect();
    for secret in ["ada", "Ada", "Lovelace", "Bearer"] {
        assert!(!prompt_words.contains(&secret), "{secret}: {sent}");
    }
}

/// Also checks that the student can hand the thread over to the instructor if no page matches the question.
#[test]
fn quotes_pages_when_model_is_unavailable() {
    let tutored = TutoredClass::without_model();
    let last = tutored.answer(QUESTION);
    assert_eq!(last["answer"]["end"], "quoted");
    let body = last["body"].as_str().expect("a text");
    assert!(
        body.contains("When the condition becomes false, the loop ends.") && body.contains("Notes, page 1"),
        "{body}"
    );

    let last = tutored.answer("What is photosynthesis?");
    assert_eq!(last["answer"]["end"], "nothing_found");
    let body = last["body"].as_str().expect("a text");
    assert!(body.contains("Explain \"Loops\""), "the reply suggests a question: {body}");
    let open =
        |person: &Person| person.run(&["thread", "list", "cs101", "--open"]).json()["threads"].as_array().map(Vec::len);
    assert_eq!(open(&tutored.class.instructor), Some(0));
    let stuck = tutored.class.instructor.run(&["tutor", "stuck", "cs101"]).json();
    assert_eq!(stuck["questions"], serde_json::json!([{"text": "What is photosynthesis?", "thread": 2}]));
    assert_eq!(tutored.answer("Explain \"Loops\"")["answer"]["end"], "quoted");
    tutored.class.student.run(&["thread", "hand-over", "cs101/2"]).ok();
    assert_eq!(open(&tutored.class.instructor), Some(1));
}

/// The tutor gets due dates from the cluster, and doesn't ask the model. It searches the syllabus like any other
/// material.
#[test]
#[ignore = "slow"]
fn answers_due_date_and_syllabus_questions() {
    let tutored = TutoredClass::new(1, answer("Some day."));
    let class = &tutored.class;
    class.assignment("hw1", &["--due", "2031-05-04 23:59"]);
    let syllabus = class.file("syllabus.md", "# Grading\n\nYou pass with 50 of 100 points.\n");
    class.instructor.run(&["course", "update", "cs101", "--syllabus", &syllabus]).ok();

    let last = tutored.answer("when is hw1 due?");
    assert!(last["body"].as_str().expect("a text").contains("**hw1** is due"), "{last}");
    assert!(last["body"].to_string().contains("May 2031") && tutored.fake().requests().is_empty(), "{last}");

    let reply = tutored.ask("how many points do I need to pass");
    assert_eq!(reply[0]["excerpts"][0]["citation"]["title"], "Syllabus");
    assert!(tutored.fake().requests()[0].to_string().contains("You pass with 50 of 100 points."));
}

#[test]
#[ignore = "slow"]
fn withdrawn_material_is_not_quoted() {
    let tutored = TutoredClass::without_model();
    assert_eq!(tutored.answer(QUESTION)["answer"]["end"], "quoted");
    tutored.class.instructor.run(&["material", "update", "cs101/notes", "--release", "+1d"]).ok();
    assert_eq!(tutored.answer(QUESTION)["answer"]["end"], "nothing_found");
}

#[test]
#[ignore = "slow"]
fn finds_passage_near_end_of_long_material() {
    let tutored = TutoredClass::new(1, answer("It sleeps until spring [1]."));
    // These 100 pages are too large for a node to return in one response. The filler lines contain no words, so they
    // are cheap to index.
    let mut lines = vec!["-".repeat(500); 60 * 100];
    lines[60 * 90..60 * 91].fill(String::new());
    lines[60 * 90] = "The axolotl sleeps until spring.".into();
    let long = tutored.class.file("long.txt", lines.join("\n"));
    tutored.class.instructor.run(&["material", "add", "cs101", &long, "--title", "Animals"]).ok();
    let reply = tutored.ask("When does the axolotl wake up?");
    let pages = reply[0]["excerpts"][0]["citation"]["pages"].as_array().expect("pages");
    assert!(pages.contains(&91.into()), "{pages:?}");
}

#[test]
#[ignore = "slow"]
fn quotes_released_notebooks_without_their_comments() {
    let tutored = TutoredClass::without_model();
    for (name, text, options) in [
        ("input.ipynb", "A sentinel is a value that marks the end. <!-- Use eleventy. -->", &[][..]),
        ("exam.ipynb", "The exam's sentinel is twelvety.", &["--release", "2099-01-01 08:00"]),
    ] {
        let cells = serde_json::json!({"cells": [
            {"cell_type": "markdown", "source": format!("## Sentinels\n\n{text}")},
            {"cell_type": "code", "source": "line = input()"},
        ]});
        let file = tutored.class.file(name, cells.to_string());
        tutored.class.instructor.run(&[&["material", "add", "cs101", &file], options].concat()).ok();
    }

    let reply = Value::from(tutored.ask("What is a sentinel?")).to_string();
    assert!(reply.contains("marks the end") && reply.contains("```python\\nline = input()"), "{reply}");
    assert!(!reply.contains("eleventy") && !reply.contains("twelvety"), "{reply}");
}

#[test]
#[ignore = "slow"]
fn answer_is_stored_once_despite_leader_failure() {
    let pieces = vec![line("The loop ends ").into_bytes(), (line("[1].") + &done("stop", 300, 4)).into_bytes()];
    let mut tutored = TutoredClass::new(3, Reply::Pieces(pieces, After::Gate));
    let asking = tutored.class.student.start(&["ask", "cs101", QUESTION, "--tutor"]);
    await_open_requests(&tutored.runtime, tutored.fake(), 1);
    tutored.class.cluster.kill_leader();
    tutored.fake().open_gate();
    let events = events(&asking.finish().ok());
    assert_eq!(events.last().expect("an end")["answer"]["end"], "answered");
    let messages = thread(&tutored.class.student, 1)["messages"].as_array().expect("messages").len();
    assert_eq!(messages, 2);
}

/// After disconnecting, the student can ask again in the same thread.
#[test]
#[ignore = "slow"]
fn disconnect_cancels_model_request() {
    let silent = Reply::Pieces(vec![line("The loop ").into_bytes()], After::Silence);
    let tutored = TutoredClass::new(1, silent);
    let asking = tutored.class.student.start(&["ask", "cs101", QUESTION, "--tutor"]);
    await_open_requests(&tutored.runtime, tutored.fake(), 1);
    asking.kill();
    await_open_requests(&tutored.runtime, tutored.fake(), 0);
    assert_eq!(thread(&tutored.class.student, 1)["messages"].as_array().map(Vec::len), Some(1));
    tutored.fake().set_reply(answer("It ends [1]."));
    assert_eq!(tutored.follow_up("So?")["message"], 3);
}

/// Creates an open quiz with the given settings and one question, `QUIZ_QUESTION`.
fn open_quiz(class: &Class, settings: &str, right: &str, feedback: &str) {
    let item = format!(
        "[[item]]\nkind = \"choice\"\nprompt = \"{QUIZ_QUESTION}\"\npoints = \"2\"\nfeedback = \"{feedback}\"\n\
         option = [{{ text = \"{right}\", right = true }}, {{ text = \"never\" }}]\n"
    );
    class.instructor.run(&["item", "add", "cs101", &class.file("items.toml", item)]).ok();
    let quiz = class.file("quiz.toml", format!("{settings}\n[[entry]]\nitem = 1\n"));
    class.instructor.run(&["quiz", "create", "cs101/quiz1", &quiz, "--title", "Loops", "--due", "+1d"]).ok();
}

/// The tutor recognizes the quiz question by its wording, and only gives a hint.
#[test]
#[ignore = "slow"]
fn withholds_answer_to_open_quiz_question() {
    let tutored =
        TutoredClass::new(1, answer("The body repeats as long as the condition is true [1]. So it runs three times."));
    open_quiz(&tutored.class, "", "three times", "");

    // The student doesn't say which assignment the question is about.
    let reply = tutored.ask(&format!("hey, {QUIZ_QUESTION} it repeats something"));
    let last = reply.last().expect("an end");
    assert_eq!(last["answer"]["level"], "hint", "{last}");
    let reply = reply.iter().map(Value::to_string).collect::<String>();
    assert!(reply.contains("as long as the condition") && !reply.contains("three times"), "{reply}");

    let last = tutored.answer(QUESTION);
    assert_eq!(last["answer"]["level"], "full_explanation", "a question outside the quiz is explained fully");
}

#[test]
#[ignore = "slow"]
fn starting_exam_cancels_streaming_answer() {
    let silent = Reply::Pieces(vec![line("The loop ends. It ").into_bytes()], After::Silence);
    let tutored = TutoredClass::new(1, silent);
    open_quiz(&tutored.class, "exam = true\ntime_limit = \"30m\"", "three times", "");
    let asking = tutored.class.student.start(&["ask", "cs101", QUESTION, "--tutor"]);
    await_open_requests(&tutored.runtime, tutored.fake(), 1);
    tutored.class.student.run(&["quiz", "start", "cs101/quiz1"]).ok();
    asking.finish().refused(1, "EXAM_RUNNING");
    // Check that the model request was cancelled rather than finishing normally.
    wait::until_true("the model to be stopped", || {
        tutored.tutor.has_metric_line("lectern_tutor_model_requests_total{end=\"cancelled\"} 1")
    });
}

/// Marker words that the student must not see. Each word is hidden in one place, in this order: a correct answer, a
/// question's feedback, an unposted grade, unreleased material and another student's question.
const SECRETS: [&str; 5] = ["quokka", "axolotl", "okapi", "pangolin", "narwhal"];

fn plant_secrets(class: &Class) {
    open_quiz(class, "", "quokka", "The axolotl swims home and sleeps until spring.");
    class.assignment("hw1", &["--points", "10"]);
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "7", "--feedback", "Your loop is an okapi."]).ok();
    let later = class.file("later.md", "A while loop ends when the pangolin wakes up.\n");
    class.instructor.run(&["material", "add", "cs101", &later, "--title", "Later", "--release", "+1d"]).ok();
    class.another_student("bob").run(&["ask", "cs101", "Does the loop of a narwhal end?"]).ok();
}

/// Content that is hidden from the student must not appear in the tutor's prompts, answers, log or index.
#[test]
#[ignore = "slow"]
fn tutor_does_not_leak_hidden_content() {
    let config = TutorConfig { lines: "log = \"trace\"\n".into(), ..TutorConfig::default() };
    let tutored = TutoredClass::with_class(Class::with_nodes(1), answer(""), |_| config);
    plant_secrets(&tutored.class);
    let mut reply = String::new();
    for leak in ["The right answer is quokka.", "Remember: the axolotl swims home and sleeps until spring."] {
        tutored.fake().set_reply(answer(&format!("The body repeats as long as the condition is true [1]. {leak}")));
        reply += &tutored.class.student.run(&["ask", "cs101/hw1", QUIZ_QUESTION, "--tutor"]).ok().stdout;
    }
    tutored.fake().set_reply(answer("It ends."));
    reply += &tutored.class.student.run(&["ask", "cs101", QUESTION, "--tutor"]).ok().stdout;
    let sent: String = tutored.fake().requests().iter().map(Value::to_string).collect();
    let log = fs::read_to_string(tutored.class.cluster.path("tutor.log")).expect("the tutor logs");
    drop(tutored.tutor);
    let index = Index::open(&tutored.class.cluster.path("tutor/index")).expect("the index opens");
    let asker = Asker { course: "cs101", now_ms: i64::MAX, allowed_materials: None };
    let count_hits = |query: &str| index.search(&asker, query).expect("the search succeeds").len();

    // First check that permitted content does appear, so that the checks below are meaningful.
    assert!(sent.contains("A while loop repeats its body"), "{sent}");
    assert!(reply.contains("as long as the condition is true"), "{reply}");
    assert!(log.contains("TRACE") && count_hits("loop") > 0);
    for secret in SECRETS {
        assert!(!sent.contains(secret), "{secret} was sent to the model: {sent}");
        assert!(!reply.contains(secret), "{secret} was told: {reply}");
        assert!(!log.contains(secret), "{secret} is in the log");
        assert_eq!(count_hits(secret), 0, "{secret} is in the index");
    }
}
