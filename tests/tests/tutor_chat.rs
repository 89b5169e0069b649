//! Tests whole conversations with the tutor: what reaches the model, and what reaches the student.

use lectern_test_kit::fake_ollama::answer;
use lectern_tests::tutored::{TutoredClass, events};

const TASK: &str = "Write `stamps.py`, which reads a postage and prints the fewest stamps of 160, 85, 70 and 15 cents.";
const SOLUTION: &str =
    "So:\n\n```python\nfor s in (160, 85, 70, 15):\n    n, r = divmod(r, s)\n```\n\nThe mistake is in line 1.";

fn last_prompt(tutored: &TutoredClass) -> String {
    tutored.fake().requests().pop().expect("the model was asked").to_string()
}

#[test]
fn follow_ups_keep_dialogue_and_passages() {
    let tutored = TutoredClass::new(1, answer("A loop repeats until its condition fails."));
    tutored.answer("When does a while loop end?");
    assert_eq!(tutored.follow_up("Simpler, please.")["answer"]["style"], "worked_example");
    let prompt = last_prompt(&tutored);
    for kept in ["When does a while loop end?", "until its condition fails", "the loop is infinite"] {
        assert_eq!(prompt.matches(kept).count(), 1, "{kept}: {prompt}");
    }
    let requests = tutored.fake().requests();
    let [first, second] = [0, 1].map(|at| requests[at]["messages"].as_array().expect("messages"));
    assert!(second.starts_with(first), "{prompt}");
    assert_eq!(second[first.len()]["content"], "A loop repeats until its condition fails.");
    tutored.fake().set_reply(answer("Gladly."));
    assert_eq!(tutored.follow_up("thanks!")["body"], "Gladly.");
    let threads = events(&tutored.class.student.run(&["thread", "list", "cs101"]).ok());
    assert_eq!(threads[0]["threads"][0]["unread"], 0, "a printed answer is read");
    let body = |question| tutored.answer(question)["body"].to_string();
    assert!(
        body("KeyError: 'a'").starts_with("\"Gladly.") && last_prompt(&tutored).contains("<quoted about the error>")
    );
    assert!(body("¿Qué es un bucle?").starts_with("\"Gladly."));
}

#[test]
fn model_answers_first_from_the_three_sources_below_it() {
    let tutored = TutoredClass::new(1, answer("It lacks a return."));
    let section = |animal: &str| format!("## The {animal}\n\nA function prints None, says the {animal}.\n\n");
    let notes = tutored.class.file("none.md", ["walrus", "heron", "badger", "otter"].map(section).concat());
    tutored.class.instructor.run(&["material", "add", "cs101", &notes]).ok();

    let events = tutored.ask("my function is right but then it also prints None. where does that come from?");

    let body = events.last().unwrap()["body"].as_str().unwrap();
    let (text, sources) = body.split_once("*Sources:*").unwrap();
    assert_eq!(text, "It lacks a return.\n\n*Written for an intermediate student, because you have no level yet.*\n\n");
    let named_in = |text: &str| ["walrus", "heron", "badger", "otter"].map(|animal| text.contains(animal));
    assert_eq!(named_in(sources).iter().filter(|is_named| **is_named).count(), 3);
    assert_eq!(named_in(&last_prompt(&tutored)), named_in(sources));
    assert_eq!(named_in(&events[0]["excerpts"].to_string()), named_in(sources), "they are shown during the wait");
}

#[test]
#[ignore = "slow"]
fn open_homework_limits_only_questions_about_it() {
    let tutored = TutoredClass::new(1, answer(SOLUTION));
    let class = &tutored.class;
    class.assignment("hw1", &["--points", "10", "--due", "+7d", "--description-file", &class.file("task.md", TASK)]);
    for question in ["solve hw1", "write stamps.py", "a program for the fewest stamps", "Wie frankiere ich sparsam?"] {
        let reply = format!("{:?}", tutored.ask(question));
        assert!(!reply.contains("divmod") && reply.contains("in line 1"), "{question}: {reply}");
    }
    tutored.fake().set_reply(answer("```python\neuros = cents / 100\n```"));
    assert_eq!(tutored.answer("how do I store cents?")["answer"]["end"], "answered");
    assert!(!last_prompt(&tutored).contains("stamps"), "work that the search finds stays out of the prompt");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--tutor", "off"]).ok();
    class.student.run(&["ask", "cs101", "help with hw1", "--tutor"]).refused(1, "TUTOR_OFF");
    assert!(tutored.answer("when is hw1 due?")["body"].to_string().contains("is due"));
}

#[test]
#[ignore = "slow"]
fn other_languages_find_passages_and_homework() {
    let tutored = TutoredClass::new(1, answer("```python\nn, r = divmod(r, s)\n```"));
    let class = &tutored.class;
    class.assignment("hw1", &["--points", "10", "--due", "+7d", "--description-file", &class.file("task.md", TASK)]);
    let request = "怎样用最少的邮票付邮资";
    tutored.fake().add_translation(request, "How do I pay a postage with the fewest stamps?");
    for reply in [tutored.answer(request), tutored.follow_up("请继续")] {
        assert_eq!([&reply["answer"]["level"], &reply["answer"]["end"]], ["hint", "withheld"]);
    }
    tutored.fake().add_translation("Wann endet eine Schleife?", "When does a loop end?");
    tutored.answer("Wann endet eine Schleife?");
    let prompt = last_prompt(&tutored);
    assert!(prompt.contains("the loop is infinite") && !prompt.contains("When does a loop end?"), "{prompt}");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--tutor", "off"]).ok();
    class.student.run(&["ask", "cs101", request, "--tutor"]).refused(1, "TUTOR_OFF");
}

#[test]
#[ignore = "slow"]
fn task_thread_allows_general_examples() {
    let tutored = TutoredClass::new(1, answer("```python\nwhile n > 0:\n    n -= 1\n```"));
    let class = &tutored.class;
    class.assignment("hw1", &["--points", "10", "--due", "+7d", "--description-file", &class.file("task.md", TASK)]);
    class.student.run(&["ask", "cs101/hw1", "Which stamps come first?", "--tutor"]).ok();
    assert_eq!(tutored.follow_up("Show me an example of a while loop")["answer"]["end"], "answered");
    assert!(!last_prompt(&tutored).contains("stamps"));
    tutored.fake().set_reply(answer(SOLUTION));
    assert_eq!(tutored.follow_up("another example")["answer"]["end"], "withheld");
    assert_eq!(tutored.follow_up("So how do I start?")["answer"]["level"], "hint");
    assert!(last_prompt(&tutored).contains("stamps.py"));

    let asked_before = tutored.fake().requests().len();
    assert_eq!(tutored.follow_up("next hint")["answer"]["level"], "guiding_question");
    assert_eq!(tutored.fake().requests().len(), asked_before + 1);
}

#[test]
#[ignore = "slow"]
fn preview_uses_notes_and_saves_nothing() {
    let tutored = TutoredClass::new(1, answer("It ends."));
    let staff = &tutored.class.instructor;
    tutored.class.assignment("hw1", &["--points", "10", "--due", "+7d", "--tutor-notes", "No recursion yet."]);
    staff.run(&["course", "edit", "cs101", "--tutor-notes", "We use Zig."]).ok();

    let previews = staff.run(&["tutor", "preview", "cs101/hw1", "When does my loop end?"]).json()["previews"].clone();
    assert_eq!([&previews[0]["answer"]["style"], &previews[1]["answer"]["style"]], ["worked_example", "questions"]);
    assert_eq!(previews[0]["answer"]["level"], "hint");
    assert!(last_prompt(&tutored).contains("We use Zig.\\nNo recursion yet."));
    assert_eq!(staff.run(&["thread", "list", "cs101"]).json()["threads"], serde_json::json!([]));

    tutored.answer("What is a loop?");
    assert!(last_prompt(&tutored).contains("We use Zig.") && !last_prompt(&tutored).contains("No recursion"));
}

#[test]
#[ignore = "slow"]
fn quiz_me_changes_style_and_prompt() {
    let tutored = TutoredClass::new(1, answer("It ends."));
    let class = &tutored.class;
    let item = |n| {
        format!(
            "[[item]]\nkind = \"short_text\"\nprompt = \"Riddle {n}\"\ntopics = [\"loops\"]\naccepted = [\"yes\"]\n"
        )
    };
    class.instructor.run(&["question", "add", "cs101", &class.file("items.toml", [1, 2, 3].map(item).concat())]).ok();
    class.instructor.run(&["question", "release", "cs101", "--topic", "loops"]).ok();
    assert_eq!(tutored.answer("What is a loop?")["answer"]["style"], "hints");
    for _ in 0..3 {
        let number = tutored.follow_up("quiz me")["practice"]["number"].to_string();
        class.student.run(&["practice", "answer", "cs101", &number, "a zebra"]).ok();
    }
    assert_eq!(tutored.answer("What is a loop?")["answer"]["style"], "worked_example");
    assert_eq!(last_prompt(&tutored).matches("wrong answer: a zebra").count(), 3);
    class.instructor.run(&["question", "withdraw", "cs101", "1"]).ok();
    tutored.answer("What is a loop?");
    assert!(!last_prompt(&tutored).contains("Riddle 1"), "a withdrawn question may be meant for an exam");
}

#[test]
#[ignore = "slow"]
fn describes_course_without_model() {
    let tutored = TutoredClass::without_model();
    let syllabus =
        tutored.class.file("syllabus.md", "# Rooms\n\nWe meet in B 204.\n\n# Aims\n\nYou learn to juggle.\n");
    tutored.class.instructor.run(&["course", "update", "cs101", "--syllabus", &syllabus]).ok();
    let body = tutored.answer("What is this course about?")["body"].to_string();
    assert!(body.contains("juggle") && !body.contains("ollama") && !body.contains("lectern-tutor"), "{body}");
}
