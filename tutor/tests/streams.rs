//! Tests streaming over a real HTTP connection: failures, arbitrary chunk boundaries and callers that disconnect.

use std::time::Duration;

use lectern_test_kit::fake_ollama::{After, FakeOllama, Reply, answer, done, line};
use lectern_tutor::client::{Client, Limits};
use lectern_tutor::stream::{Counts, End};
use serde_json::json;

use crate::common::LIMITS;

/// An Ollama response stream and the expected result of reading it.
#[derive(Debug)]
struct Case {
    pieces: Vec<Vec<u8>>,
    after: After,
    limits: Limits,
    /// The expected text, and how the answer should end.
    expected: (String, End),
}

impl Case {
    fn new(pieces: Vec<Vec<u8>>, after: After, text: &str, end: End) -> Case {
        Case { pieces, after, limits: LIMITS, expected: (text.into(), end) }
    }
}

/// Sends an empty chat request. Returns the answer's text and how it ended.
async fn ask(fake: &FakeOllama, limits: Limits) -> (String, End) {
    let client = Client::new(&fake.url(), limits.connect).expect("a client");
    client.chat_to_end(&json!({"model": "fake", "messages": []}), limits).await
}

/// Returns a case for every byte offset at which a complete answer can be split in two.
fn split_cases() -> Vec<Case> {
    let body = (line("Grüße, ") + &line("Zoë 🦆") + &done("stop", 9, 2)).into_bytes();
    let end = End::Stop(Counts { prompt: 9, answer: 2 });
    let at = |at| {
        let (left, right) = body.split_at(at);
        Case::new(vec![left.to_vec(), right.to_vec()], After::End, "Grüße, Zoë 🦆", end.clone())
    };
    (0..=body.len()).map(at).collect()
}

/// Returns cases in which the HTTP body ends normally, but the last line is missing or incomplete.
fn truncated_cases() -> Vec<Case> {
    let (first_line, last) = (line("Look at"), done("stop", 9, 1));
    let at =
        |at| Case::new(vec![(first_line.clone() + &last[..at]).into_bytes()], After::End, "Look at", End::Truncated);
    // Cut the last line no later than just before its closing brace. A line that lacks only its newline would still be
    // complete.
    (0..last.trim_end().len()).map(at).collect()
}

/// Returns a case for each kind of failure seen in practice.
fn failure_cases() -> Vec<Case> {
    let first_line = line("Look at").into_bytes();
    let error = b"{\"error\":\"model runner has unexpectedly stopped\"}\n".to_vec();
    let stopped = End::UpstreamError("model runner has unexpectedly stopped".into());
    let length = done("length", 9, 1).into_bytes();
    let silent = Case::new(vec![first_line.clone()], After::Silence, "Look at", End::Idle);
    let slow = Case::new(vec![first_line.clone()], After::Silence, "Look at", End::Length(Counts::default()));
    let limits = Limits { idle: Duration::from_millis(200), ..LIMITS };
    vec![
        Case { limits, ..silent },
        Case { limits: Limits { total: Duration::from_secs(2), ..LIMITS }, ..slow },
        Case::new(vec![first_line.clone()], After::Disconnect, "Look at", End::Truncated),
        Case::new(vec![first_line.clone(), error], After::End, "Look at", stopped),
        Case::new(vec![first_line, length], After::Silence, "Look at", End::Length(Counts { prompt: 9, answer: 1 })),
    ]
}

#[tokio::test]
async fn streams_are_read_correctly_when_split_or_failing() {
    let fake = FakeOllama::start(answer("")).await.expect("a port");
    for case in split_cases().into_iter().chain(truncated_cases()).chain(failure_cases()) {
        fake.set_reply(Reply::Pieces(case.pieces.clone(), case.after));
        assert_eq!(ask(&fake, case.limits).await, case.expected, "{case:?}");
    }
}

#[tokio::test]
async fn http_error_keeps_ollama_message() {
    let fake = FakeOllama::start(Reply::Refusal(404, "model 'x' not found".into())).await.expect("a port");
    assert_eq!(ask(&fake, LIMITS).await, (String::new(), End::UpstreamError("model 'x' not found".into())));
}

#[tokio::test]
async fn busy_server_is_asked_again_unless_that_takes_too_long() {
    let fake = FakeOllama::start(answer("Yes.")).await.expect("a port");
    for status in [429, 503] {
        fake.refuse_next(3, status, 0);
        assert_eq!(ask(&fake, LIMITS).await.0, "Yes.");

        fake.refuse_next(1, status, 3_600);
        assert!(matches!(ask(&fake, LIMITS).await.1, End::Busy(_)));
    }
}

#[tokio::test]
async fn unreachable_ollama_is_an_error() {
    let fake = FakeOllama::start(answer("")).await.expect("a port");
    let url = fake.url();
    drop(fake);
    let client = Client::new(&url, LIMITS.connect).expect("a client");
    let end = client.chat(&json!({}), LIMITS, |_| true).await;
    assert!(matches!(&end, End::UpstreamError(_) | End::Truncated), "{end:?}");
}

#[tokio::test]
async fn cancelling_closes_the_connection_to_the_model() {
    let silent = Reply::Pieces(vec![line("Look").into_bytes()], After::Silence);
    let fake = FakeOllama::start(silent).await.expect("a port");
    let client = Client::new(&fake.url(), LIMITS.connect).expect("a client");
    let body = json!({});
    tokio::select! {
        end = client.chat(&body, LIMITS, |_| true) => panic!("it ended: {end:?}"),
        () = fake.wait_until(|seen| seen.open == 1) => {}
    }
    fake.wait_until(|seen| seen.open == 0).await;
    assert_eq!(fake.counts().abandoned, 1);

    let end = client.chat(&body, LIMITS, |_| false).await;
    assert_eq!(end, End::Cancelled);
    fake.wait_until(|seen| seen.abandoned == 2).await;
}
