//! Tests practice, mastery levels and the staff's control over the tutor, using real nodes and the real programs.

use lectern_test_kit::fake_ollama::{After, Reply, answer, done, line};
use lectern_tests::Class;
use lectern_tests::cluster::{Cluster, TIMEOUT};
use lectern_tests::program::Person;
use lectern_tests::tutored::{TutorConfig, TutoredClass, thread};
use lectern_tests::wait;
use serde_json::{Value, json};

/// Adds `count` questions about loops to the question bank. The correct option is always `yes`.
fn add_questions(class: &Class, count: usize) {
    let item = |number: usize| {
        format!(
            "[[item]]\nkind = \"choice\"\nprompt = \"Does loop {number} end?\"\npoints = \"1\"\ntopics = [\"loops\"]\n\
             difficulty = 2\n[[item.option]]\ntext = \"yes\"\nright = true\n[[item.option]]\ntext = \"no\"\n"
        )
    };
    let file = class.file("bank.toml", (1..=count).map(item).collect::<String>());
    class.instructor.run(&["item", "add", "cs101", &file]).ok();
}

/// Releases the questions about loops for practice. Retries until the cluster supports practice.
fn release(class: &Class) -> Value {
    wait::until("items to be released", TIMEOUT, || {
        let ran = class.instructor.run(&["item", "release", "cs101", "--topic", "loops"]);
        (ran.code == 0).then(|| ran.json())
    })
}

/// Answers the next practice question, correctly if `right` is set. Returns the command's JSON output.
fn practise(student: &Person, right: bool) -> Value {
    let asked = student.run(&["practice", "next", "cs101"]).json();
    let options = asked["options"].as_array().expect("options");
    let wanted = if right { "yes" } else { "no" };
    let position = options.iter().position(|option| option == wanted).expect("the option is listed") + 1;
    let number = asked["number"].to_string();
    student.run(&["practice", "answer", "cs101", &number, &position.to_string()]).json()
}

#[test]
#[ignore = "slow"]
fn mastery_level_is_determined_by_practice_answers() {
    let mut class = Class::with_nodes(3);
    add_questions(&class, 8);
    assert_eq!(release(&class)["released"], 8);
    for count in 1..5 {
        assert_eq!(practise(&class.student, true)["topics"][0]["answers"], count);
    }
    assert_eq!(class.student.run(&["mastery", "show", "cs101"]).json()["topics"][0]["percent"], Value::Null);
    let bob = class.another_student("bob");
    let killed = class.cluster.kill_leader();
    assert_eq!(practise(&class.student, true)["topics"][0]["level"], "secure");
    // Three of these repeat a miss, so they don't count.
    (0..8).for_each(|_| drop(practise(&bob, false)));
    let map = class.instructor.run(&["mastery", "map", "cs101"]).json();
    let topic = &map["topics"][0];
    assert_eq!((&topic["students"], &topic["struggling"], &topic["secure"]), (&json!(2), &json!(1), &json!(1)));
    assert_eq!(class.instructor.run(&["mastery", "show", "cs101", "bob"]).json()["topics"][0]["level"], "beginning");
    bob.run(&["practice", "next", "cs101", "--topic", "trees"]).refused(1, "NOTHING_TO_PRACTISE");
    class.cluster.restart_and_catch_up(killed);
}

#[test]
#[ignore = "slow"]
fn tutor_answer_is_withheld_in_review_mode_until_corrected() {
    let tutored = TutoredClass::new(1, answer("The loop never ends [1]."));
    let class = &tutored.class;
    wait::until_true("review mode to be enabled", || {
        class.instructor.run(&["course", "update", "cs101", "--tutor", "review"]).code == 0
    });
    let events = tutored.ask("When does a while loop end?");
    let output = events.iter().map(Value::to_string).collect::<String>();
    assert!(!output.contains("never ends"), "{output}");
    assert_eq!(events.last().expect("an end")["held"], true);
    assert_eq!(thread(&class.student, 1)["messages"][1]["body"], "");
    assert_eq!(class.instructor.run(&["thread", "list", "cs101", "--open"]).json()["threads"][0]["held_answers"], 1);
    class.instructor.run(&["thread", "correct", "cs101/1", "2", "It ends when its condition is false."]).ok();
    let read = &thread(&class.student, 1)["messages"][1];
    assert_eq!(read["body"], "It ends when its condition is false.");
    assert_eq!(read["corrected_by"]["username"], "noether");
    assert!(read["original_body"].as_str().is_some_and(str::is_empty), "{read}");
    let staff_view = thread(&class.instructor, 1)["messages"][1]["original_body"].clone();
    assert!(staff_view.as_str().is_some_and(|text| text.contains("never ends")), "{staff_view}");
}

#[test]
#[ignore = "slow"]
fn assignment_can_limit_help_from_the_tutor() {
    let tutored = TutoredClass::new(1, answer("Look at page 1 [1]."));
    let class = &tutored.class;
    class.assignment("hw1", &["--points", "10", "--due", "+1d"]);
    let ask = |question: &str| class.student.run(&["ask", "cs101/hw1", question, "--tutor"]);
    let level = |ran: lectern_tests::RunResult| {
        let events = lectern_tests::tutored::events(&ran.ok());
        events.last().expect("an end")["answer"]["level"].clone()
    };
    assert_eq!(level(ask("When does a while loop end?")), "hint");
    let set = |ceiling: &str| class.instructor.run(&["assignment", "update", "cs101/hw1", "--tutor", ceiling]);
    wait::until_true("the tutor ceiling to be accepted", || set("off").code == 0);
    ask("And a for loop?").refused(1, "TUTOR_OFF");
    set("hint").ok();
    let work = class.file("work.txt", "I tried.");
    class.student.run(&["submit", "cs101/hw1", "--text", &work]).ok();
    let again = ["ask", "cs101/hw1", "I tried. And now?", "--thread", "1", "--tutor"];
    assert_eq!(level(class.student.run(&again)), "hint", "the level is capped at the instructor's ceiling");
    set("concept").ok();
    class.student.run(&["submit", "cs101/hw1", "--text", &work]).ok();
    assert_eq!(level(class.student.run(&again)), "guiding_question", "another attempt raises the level by one");
}

/// The tutor refuses the question before reading the course's pages, so the student doesn't have to wait.
#[test]
#[ignore = "slow"]
fn tutor_reads_no_pages_for_a_refused_question() {
    let tutored = TutoredClass::new(1, answer("Look at page 1 [1]."));
    let class = &tutored.class;
    class.assignment("hw1", &["--points", "10", "--due", "+1d"]);
    let off = ["assignment", "update", "cs101/hw1", "--tutor", "off"];
    wait::until_true("the tutor ceiling to be accepted", || class.instructor.run(&off).code == 0);
    let has_read_pages = || {
        let metrics = class.cluster.metrics(1);
        let mut counters = metrics.lines().filter(|line| line.starts_with("lectern_rpc_requests_total"));
        counters.any(|line| line.contains("ReadPages") && !line.ends_with(" 0"))
    };
    class.student.run(&["ask", "cs101/hw1", "When does a while loop end?", "--tutor"]).refused(1, "TUTOR_OFF");
    assert!(!has_read_pages());
    class.student.run(&["ask", "cs101", "When does a while loop end?", "--tutor"]).ok();
    assert!(has_read_pages());
}

#[test]
#[ignore = "slow"]
fn questions_drafted_by_model_need_approval() {
    let question = json!({
        "question": "When does a while loop end?", "right": "When its condition is false",
        "wrong": ["After three rounds", "Never", "When its body is empty"], "why": "The condition is tested first.",
    });
    let tutored = TutoredClass::new(1, answer(&question.to_string()));
    let class = &tutored.class;
    class.student.with_program("lectern-instructor").run(&["item", "draft", "cs101", "notes"]).refused(1, "WRONG_ROLE");
    let drafted = wait::until("a draft", TIMEOUT, || {
        let ran = class.instructor.run(&["item", "draft", "cs101", "notes", "--count", "1", "--topic", "loops"]);
        (ran.code == 0).then(|| ran.json())
    });
    let number = drafted["drafted"].as_array().and_then(|all| all.last()).expect("one").to_string();
    let listed = |filter: &[&str]| {
        let list = [&["item", "list", "cs101"], filter].concat();
        class.instructor.run(&list).json()["items"].as_array().map_or(0, Vec::len)
    };
    assert!(listed(&["--drafted"]) > 0 && listed(&[]) == 0);
    class.instructor.run(&["item", "release", "cs101", &number]).refused(1, "WRONG_STATE");
    class.instructor.run(&["item", "approve", &format!("cs101/{number}")]).ok();
    class.instructor.run(&["item", "release", "cs101", &number]).ok();
    let asked = class.student.run(&["practice", "next", "cs101"]).json();
    assert_eq!(asked["prompt"], question["question"]);

    // One section gives a practice draft at each difficulty, once.
    let prose = "A while loop repeats its body until its condition is false. ".repeat(3);
    let file = class.file("while.md", format!("# While\n\n{prose}"));
    class.instructor.run(&["material", "upload", "cs101", &file]).ok();
    let generate = || class.instructor.run(&["question", "generate", "cs101", "while"]).json();
    assert_eq!(generate()["waiting"], 3);
    assert_eq!(generate()["drafted"], json!([]));

    // A draft that is cut off at the model's length limit is rejected, even though Ollama reports no error.
    let endless = vec![line("{").into_bytes(), done("length", 300, 96).into_bytes()];
    tutored.fake().set_reply(Reply::Pieces(endless, After::End));
    class.instructor.run(&["item", "draft", "cs101", "notes", "--count", "1"]).refused(1, "NO_DRAFT");
}

#[test]
#[ignore = "slow"]
fn tutor_can_answer_over_tls() {
    let class = Class::with_cluster(Cluster::bootstrap_with_tls(1));
    class.cluster.certs(&["tutor", "--name", "owl"]);
    let tutored = TutoredClass::with_class(class, answer("It ends when its condition is false [1]."), |class| {
        let certs = class.cluster.certs_dir();
        let certs = certs.display();
        let host = class.cluster.address(1);
        let host = host.rsplit_once(':').expect("HOST:PORT").0.to_owned();
        TutorConfig {
            listen: Some(format!("{host}:7650")),
            lines: format!("ca = \"{certs}/ca.pem\"\n"),
            tables: format!("[tls]\ncertificate = \"{certs}/tutor-owl.pem\"\nkey = \"{certs}/tutor-owl.key\"\n"),
            ..TutorConfig::default()
        }
    });
    assert_eq!(tutored.answer("When does a while loop end?")["answer"]["end"], "answered");
}

#[test]
#[ignore = "needs bubblewrap"]
fn notes_become_practice_without_a_model() {
    let class = Class::with_nodes(1);
    // The example has no inputs, so it gets no variants.
    let notes = class.file(
        "lists.md",
        "# Lists\n\n## Slices\n\n```python\nDIGITS = [1, 2, 3]\nprint(DIGITS[len(DIGITS) - 2:])  # [2, 3]\n```\n",
    );
    let hidden = class.file("later.md", "```python\nprint(6 * 7)\n```\n");
    class.instructor.run(&["material", "upload", "cs101", &notes]).ok();
    class.instructor.run(&["material", "upload", "cs101", &hidden, "--release", "2099-01-01"]).ok();

    let generate = || class.instructor.run(&["question", "generate", "cs101"]).json()["drafted"].clone();
    assert_eq!(generate(), json!([1]));
    assert_eq!(generate(), json!([]));
    assert_eq!(class.student.run(&["practice", "next", "cs101"]).code, 1);

    class.instructor.run(&["question", "review", "cs101", "--approve", "--decline", "2"]).refused(1, "NOT_FOUND");
    class.instructor.run(&["question", "review", "cs101", "--approve"]).ok();
    let reply = |text: &str| {
        let asked = class.student.run(&["practice", "next", "cs101"]).json();
        assert_eq!(asked["topics"], json!(["lists"]));
        class.student.run(&["practice", "answer", "cs101", &asked["number"].to_string(), text]).json()
    };
    assert_eq!(reply("[2,3]")["result"]["right"], true);
    assert_eq!(reply("[1]")["passage"]["text"], "Slices");
}

#[test]
#[ignore = "needs bubblewrap"]
fn variants_are_reviewed_with_their_originals() {
    let class = Class::with_nodes(1);
    let ines = &class.instructor;
    for (name, example) in [("sums.md", "x = 4\nprint(x + x)"), ("products.md", "y = 5\nprint(y * y)")] {
        let notes = class.file(name, format!("```python\n{example}\n```\n"));
        ines.run(&["material", "upload", "cs101", &notes]).ok();
    }

    let generated = ines.run_line("question generate cs101").json();
    assert_eq!(generated["drafted"], json!([1, 2]));
    assert_eq!((&generated["variants"], &generated["waiting"]), (&json!([3, 4, 5, 6, 7, 8]), &json!(2)));

    let decided = ines.run_line("question review cs101 --approve --decline 2,4").json();
    assert_eq!((&decided["approved"], &decided["declined"]), (&json!([1, 3, 5]), &json!([2, 4, 6, 7, 8])));
    let released = ines.run_line("question list cs101 --practice").json();
    let originals: Vec<_> =
        released["items"].as_array().expect("a list").iter().map(|it| &it["content"]["variant_of"]).collect();
    assert_eq!(json!(originals), json!([null, 1, 1]));

    let again = ines.run_line("question generate cs101").json();
    assert_eq!((&again["drafted"], &again["variants"]), (&json!([]), &json!([])));
}
