//! Tests how the tutor finds answers published by the staff, and how it uses embeddings to rank passages.

use lectern_test_kit::fake_ollama::answer;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::program::Person;
use lectern_tests::tutored::{TutoredClass, events, thread};
use serde_json::Value;

const QUESTION: &str = "When does a while loop end?";
const STAFF_ANSWER: &str = "It ends at a `break`, too.";

/// Asks the tutor in a new thread, and returns its saved answer.
fn ask(student: &Person, question: &str) -> Value {
    events(&student.run(&["ask", "cs101", question, "--tutor"]).ok()).pop().expect("an answer")
}

#[test]
#[ignore = "slow"]
fn published_answer_is_reused_until_hidden() {
    let tutored = TutoredClass::new(1, answer("It ends when its condition is false."));
    let (staff, bob) = (&tutored.class.instructor, tutored.class.another_student("bob"));
    tutored.ask("my while loop from last night never ends");
    let publish = ["thread", "publish", "cs101", "--thread", "1", "--question", QUESTION];
    staff.run(&publish).refused(1, "WRONG_STATE");
    let asker = thread(staff, 1)["thread"]["author"].clone();
    let username = asker["username"].as_str().expect("a name");
    staff.run(&["thread", "correct", "cs101/1", "2", &format!("Hi {username}! {STAFF_ANSWER}")]).ok();
    assert_eq!(staff.run(&publish).code, 2, "an answer that names the asker can't be published");
    staff.run(&["thread", "correct", "cs101/1", "2", STAFF_ANSWER]).ok();
    assert_eq!(staff.run(&publish).json()["number"], 2);

    let published = thread(&bob, 2).to_string();
    assert!(published.contains(STAFF_ANSWER) && !published.contains("last night"), "{published}");
    assert!(!published.contains(&asker["username"].to_string()), "{published}");
    let done = ask(&bob, "when do while loops end");
    let body = done["body"].as_str().expect("a text");
    assert!(body.contains(STAFF_ANSWER) && body.contains(QUESTION) && body.contains("the staff's answer"), "{body}");
    assert_eq!((&done["answer"]["published_thread"], tutored.fake().requests().len()), (&2.into(), 1));

    let again = events(&bob.run(&["ask", "cs101", QUESTION, "--tutor", "--thread", "3"]).ok());
    assert_eq!(again.last().expect("an answer")["answer"]["end"], "answered", "a repeated question goes to the model");
    assert_eq!(ask(&bob, "What is an infinite loop?")["answer"]["published_thread"], Value::Null);
    staff.run(&["thread", "hide", "cs101/2", "2"]).ok();
    let done = ask(&bob, QUESTION);
    assert!(!done.to_string().contains(STAFF_ANSWER), "{done}");
}

/// Also checks that a published answer is not served while the tutor is off.
#[test]
#[ignore = "slow"]
fn published_answer_needs_no_review() {
    let tutored = TutoredClass::new(1, answer("It ends."));
    let (staff, student) = (&tutored.class.instructor, &tutored.class.student);
    staff.run(&["thread", "publish", "cs101", "--question", QUESTION, "--answer", STAFF_ANSWER]).ok();
    staff.run(&["course", "update", "cs101", "--tutor", "review"]).ok();
    let done = ask(student, QUESTION);
    assert_eq!((&done["held"], &done["answer"]["published_thread"]), (&false.into(), &1.into()));
    staff.run(&["course", "update", "cs101", "--tutor", "off"]).ok();
    student.run(&["ask", "cs101", QUESTION, "--tutor"]).refused(1, "TUTOR_OFF");
}

#[test]
#[ignore = "slow"]
fn ranks_by_embedding_with_keyword_fallback() {
    let tutored = TutoredClass::new(1, answer("It ends."));
    // The fake model gives the same embedding to texts that contain "stop" or "leaves". It returns no embedding for
    // texts that contain "please".
    tutored.fake().install_embedder("all-minilm:latest", |text| {
        let leaves = text.contains("stop") || text.contains("leaves");
        (!text.contains("please")).then(|| if leaves { vec![1.0, 0.0] } else { vec![0.0, 1.0] })
    });
    let card = tutored.class.file("card.md", "# Statements\n\nThe statement break leaves the innermost loop.\n");
    tutored.class.instructor.run(&["material", "add", "cs101", &card, "--slug", "card", "--title", "Card"]).ok();
    let top_material = |question| tutored.ask(question)[0]["excerpts"][0]["citation"]["material"].clone();
    top_material("What is a loop?");
    tutored.tutor.await_embeddings(TIMEOUT);
    let keyword_searches = tutored.tutor.searches("words");

    assert_eq!(top_material("How do I stop a while loop, please?"), "notes");
    assert_eq!(tutored.tutor.searches("words"), keyword_searches + 1);
    assert_eq!(top_material("How do I stop a while loop?"), "card");
    let embedded = tutored.fake().embedded();
    assert_eq!(embedded.iter().filter(|text| text.contains("innermost")).count(), 1, "a passage is embedded once");
}

#[test]
#[ignore = "slow"]
fn chosen_section_becomes_the_source() {
    let tutored = TutoredClass::without_model();
    let class = &tutored.class;
    let section = |name| format!("## {name}\n\nYou can put text in a file. Then ask the <b>{name}</b>.\n\n");
    let notes = class.file("files.md", ["Walrus", "Heron", "Badger"].map(section).concat());
    class.instructor.run(&["material", "add", "cs101", &notes, "--slug", "week", "--title", "Week"]).ok();

    let offer = ask(&class.student, "how do I put text in a file");
    let second = offer["body"].as_str().and_then(|it| it.split_once("\n2. **")?.1.split('*').next());
    let sentence = format!("Then ask the {}.", second.expect("a numbered list"));
    let is_unanswered =
        || class.instructor.run(&["tutor", "stuck", "cs101"]).ok().stdout.contains("put text in a file");
    assert!(is_unanswered());

    let done = tutored.follow_up("the second one");
    assert!(done["body"].to_string().contains(&sentence), "{done}");
    assert!(!is_unanswered());
}

/// Even without a language model, the tutor adapts the length of its answers to the student's posted grades. It also
/// answers questions about grades and announcements.
#[test]
#[ignore = "slow"]
fn answers_use_grades_and_announcements() {
    let tutored = TutoredClass::without_model();
    let class = &tutored.class;
    let (staff, student) = (&class.instructor, &class.student);
    let body = |question: &str| ask(student, question)["body"].as_str().expect("a text").to_owned();
    class.assignment("hw1", &["--points", "10", "--topic", "loops"]);
    staff.run(&["grade", "set", "cs101/hw1", "ada", "10"]).ok();
    assert!(!body(QUESTION).contains("because"));
    staff.run(&["grade", "post", "cs101/hw1"]).ok();
    let adapted = ask(student, QUESTION);
    assert!(adapted["body"].to_string().contains("Short, because you know loops well."), "{adapted}");
    assert_eq!(adapted["answer"]["confidence"], "sure");
    let again = student.run(&["ask", "cs101", "in full", "--tutor", "--thread", "2"]).ok().stdout;
    assert!(again.contains("In full, because you asked for it."), "{again}");
    student.run(&["mastery", "style", "cs101", "full"]).ok();
    assert!(body(QUESTION).contains("because you chose that"));
    assert!(body("what is my grade?").contains("10 of 10 points"));
    assert!(body("What is an event loop?").contains("These sections come closest"));
    staff.run(&["announcement", "post", "cs101", "--title", "New room", "--body", "The lab is in B 204."]).ok();
    assert!(body("which room is the lab in").contains("B 204") && body("whats up this week").contains("New room"));

    let item = "[[item]]\nkind = \"short_text\"\nprompt = \"What is a loop called that never ends?\"\naccepted = [\"infinite\"]\n";
    staff.run(&["question", "add", "cs101", &class.file("items.toml", item)]).ok();
    staff.run(&["question", "release", "cs101", "1"]).ok();
    let missed = student.run(&["practice", "answer", "cs101", "1", "long"]).json();
    assert!(missed["passage"]["text"].to_string().contains("the loop is infinite"), "{missed}");
}
