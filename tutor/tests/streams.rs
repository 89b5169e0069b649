//! Streams through a real HTTP connection: faults replayed, pieces split anywhere, callers that leave.

use crate::common::LIMITS;
use crate::common::streams::{ask, ended_early, faults, split};
use lectern_fake_ollama::{After, FakeOllama, Reply, answer, line};
use lectern_tutor::client::Client;
use lectern_tutor::stream::End;
use serde_json::json;

#[tokio::test]
async fn no_byte_is_lost_and_every_end_is_told_wherever_an_answer_is_split_or_fails() {
    let fake = FakeOllama::start(answer("")).await.expect("a port");
    for case in split().into_iter().chain(ended_early()).chain(faults()) {
        assert_eq!(case.read(&fake).await, case.expected, "{case:?}");
    }
}

#[tokio::test]
async fn a_refusal_is_told_in_ollamas_words() {
    let fake = FakeOllama::start(Reply::Refusal(404, "model 'x' not found".into())).await.expect("a port");
    assert_eq!(ask(&fake, LIMITS).await, (String::new(), End::UpstreamError("model 'x' not found".into())));
}

#[tokio::test]
async fn who_is_not_there_cannot_be_reached() {
    let fake = FakeOllama::start(answer("")).await.expect("a port");
    let url = fake.url();
    drop(fake);
    let client = Client::new(&url, LIMITS.connect).expect("a client");
    let end = client.chat(&json!({}), LIMITS, |_| true).await;
    assert!(matches!(&end, End::UpstreamError(_) | End::Truncated), "{end:?}");
}

#[tokio::test]
async fn a_caller_that_leaves_frees_the_model() {
    let silent = Reply::Pieces(vec![line("Look").into_bytes()], After::Silence);
    let fake = FakeOllama::start(silent).await.expect("a port");
    let client = Client::new(&fake.url(), LIMITS.connect).expect("a client");
    let body = json!({});
    tokio::select! {
        end = client.chat(&body, LIMITS, |_| true) => panic!("it ended: {end:?}"),
        () = fake.wait_until(|seen| seen.open == 1) => {}
    }
    fake.wait_until(|seen| seen.open == 0).await;
    assert_eq!(fake.seen().left, 1);

    let end = client.chat(&body, LIMITS, |_| false).await;
    assert_eq!(end, End::Cancelled);
    fake.wait_until(|seen| seen.left == 2).await;
}
