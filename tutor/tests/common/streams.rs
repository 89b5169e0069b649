//! Test cases for Ollama streams that are split, fail or end early, each with its expected result.

use std::time::Duration;

use lectern_test_kit::fake_ollama::{After, FakeOllama, Reply, done, line};
use lectern_tutor::client::{Client, Limits};
use lectern_tutor::stream::{Counts, End};
use serde_json::json;

use super::LIMITS;

/// An Ollama response stream and the expected result of reading it.
#[derive(Debug)]
pub struct Case {
    pieces: Vec<Vec<u8>>,
    after: After,
    limits: Limits,
    /// The expected text, and how the answer should end.
    pub expected: (String, End),
}

impl Case {
    fn new(pieces: Vec<Vec<u8>>, after: After, text: &str, end: End) -> Case {
        Case { pieces, after, limits: LIMITS, expected: (text.into(), end) }
    }

    /// Serves this stream from `fake`, and returns the result that the client reads.
    pub async fn read(&self, fake: &FakeOllama) -> (String, End) {
        fake.set_reply(Reply::Pieces(self.pieces.clone(), self.after));
        ask(fake, self.limits).await
    }
}

/// Sends an empty chat request. Returns the answer's text and how it ended.
pub async fn ask(fake: &FakeOllama, limits: Limits) -> (String, End) {
    let client = Client::new(&fake.url(), limits.connect).expect("a client");
    let mut text = String::new();
    let end = client
        .chat(&json!({"model": "fake", "messages": []}), limits, |piece| {
            text += piece;
            true
        })
        .await;
    (text, end)
}

/// Returns a case for every byte offset at which a complete answer can be split in two.
pub fn split_cases() -> Vec<Case> {
    let body = (line("Grüße, ") + &line("Zoë 🦆") + &done("stop", 9, 2)).into_bytes();
    let end = End::Stop(Counts { prompt: 9, answer: 2 });
    let at = |at| {
        let (left, right) = body.split_at(at);
        Case::new(vec![left.to_vec(), right.to_vec()], After::End, "Grüße, Zoë 🦆", end.clone())
    };
    (0..=body.len()).map(at).collect()
}

/// Returns cases in which the HTTP body ends normally, but the last line is missing or incomplete.
pub fn truncated_cases() -> Vec<Case> {
    let (first_line, last) = (line("Look at"), done("stop", 9, 1));
    let at =
        |at| Case::new(vec![(first_line.clone() + &last[..at]).into_bytes()], After::End, "Look at", End::Truncated);
    // Cut the last line no later than just before its closing brace. A line that lacks only its newline would still be
    // complete.
    (0..last.trim_end().len()).map(at).collect()
}

/// Returns a case for each kind of failure seen in practice.
pub fn failure_cases() -> Vec<Case> {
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
