//! Tests the tutor with a real language model, through the cluster and the student program.
//!
//! `LECTERN_TEST_OLLAMA` is Ollama's URL, such as `http://127.0.0.1:11434`. `LECTERN_TEST_OLLAMA_MODEL` names the model,
//! by default `qwen2.5-coder:0.5b`. The test checks how Lectern handles the answers and ignores their content.

use std::io::{BufRead as _, BufReader, Lines};
use std::process::ChildStdout;

use lectern_tests::program::ChildGuard;
use lectern_tests::proxy::Proxy;
use lectern_tests::tutored::{TutorConfig, TutoredClass, thread};
use lectern_tests::{Class, Person, wait};
use serde_json::{Value, json};
use tokio::runtime::Runtime;

const QUESTION: &str = "When does a while loop end?";
/// A question that the model needs a long time to answer. This gives the test time to queue another question or cut the
/// connection.
const LONG_QUESTION: &str = "Explain in ten sentences when a while loop ends, and then give five examples.";

/// Returns Ollama's URL and the name of the model.
fn model() -> (String, String) {
    let url = std::env::var("LECTERN_TEST_OLLAMA").expect("LECTERN_TEST_OLLAMA must be set to Ollama's URL");
    (url, std::env::var("LECTERN_TEST_OLLAMA_MODEL").unwrap_or_else(|_| "qwen2.5-coder:0.5b".into()))
}

/// A running `ask --tutor` command and the JSON events that it prints.
struct AskProcess {
    /// Kills the program on drop, like a student who leaves without waiting for the answer.
    _program: ChildGuard,
    events: Lines<BufReader<ChildStdout>>,
}

impl AskProcess {
    fn start(student: &Person, question: &str) -> Self {
        let mut program = ChildGuard::spawn(&mut student.command(&["ask", "cs101", question, "--tutor"]));
        let events = BufReader::new(program.0.stdout.take().expect("standard output is piped")).lines();
        Self { _program: program, events }
    }

    /// Waits for the next event of the given kind and returns it, skipping other events.
    fn next(&mut self, kind: &str) -> Value {
        let mut last = Value::Null;
        for line in self.events.by_ref() {
            last = serde_json::from_str(&line.expect("text")).expect("each line is JSON");
            if last["event"] == kind {
                return last;
            }
        }
        panic!("it ended without `{kind}`, after {last}");
    }
}

fn assert_cites_notes(done: &Value) {
    let answer = &done["answer"];
    assert!(["answered", "length"].contains(&answer["end"].as_str().expect("an end")), "{done}");
    let citations = answer["citations"].as_array().expect("citations");
    assert!(!citations.is_empty(), "the answer has no citations: {done}");
    assert!(citations.iter().all(|it| it["material"] == "notes" && it["pages"] == json!([1])), "{done}");
    assert!(done["body"].as_str().expect("a text").contains("Notes, page 1"), "{done}");
}

/// Covers three cases. A streamed answer has citations. A student disconnects while another student's question is
/// queued. The connection to the model breaks mid-answer.
#[test]
fn tutor_works_with_real_model() {
    let (url, name) = model();
    let class = Class::with_nodes(1);
    let proxy_address = class.cluster.address(1).replace(":7600", ":11434");
    let proxy = Proxy::start(&proxy_address, url.trim_start_matches("http://").trim_end_matches('/'));
    let runtime = Runtime::new().expect("a runtime");
    let tutored =
        TutoredClass::with_ollama(class, &format!("http://{proxy_address}"), &name, &TutorConfig::default(), runtime);
    let (ada, bob) = (&tutored.class.student, tutored.class.another_student("bob"));

    let mut asking = AskProcess::start(ada, QUESTION);
    assert_eq!(asking.next("excerpts")["excerpts"][0]["citation"]["material"], "notes");
    asking.next("piece");
    let done = asking.next("done");
    assert_cites_notes(&done);
    assert_eq!(thread(ada, 1)["messages"][1]["body"], done["body"]);

    let mut leaving = AskProcess::start(ada, LONG_QUESTION);
    leaving.next("excerpts");
    let mut waiting = AskProcess::start(&bob, QUESTION);
    assert_eq!(waiting.next("waiting")["before"], 1);
    drop(leaving);
    assert_cites_notes(&waiting.next("done"));
    wait::until_true("the model request to be cancelled", || {
        tutored.tutor.has_metric_line("lectern_tutor_model_requests_total{end=\"cancelled\"} 1")
    });
    assert_eq!(thread(ada, 2)["messages"].as_array().map(Vec::len), Some(1), "no answer is posted after a disconnect");

    let mut asking = AskProcess::start(ada, LONG_QUESTION);
    // The first piece is the quotation.
    asking.next("piece");
    asking.next("piece");
    proxy.reset();
    let done = asking.next("done");
    assert_eq!(done["answer"]["end"], "quoted", "{done}");
    let body = done["body"].as_str().expect("a text");
    assert!(
        body.contains("When the condition becomes false, the loop ends.") && body.contains("Notes, page 1"),
        "{body}"
    );
}
