//! Tests streaming over a real HTTP connection: failures, arbitrary chunk boundaries and callers that disconnect.

use crate::common::LIMITS;
use crate::common::streams::{ask, failure_cases, split_cases, truncated_cases};
use lectern_test_kit::fake_ollama::{After, FakeOllama, Reply, answer, line};
use lectern_tutor::client::Client;
use lectern_tutor::stream::End;
use serde_json::json;

#[tokio::test]
async fn streams_are_read_correctly_when_split_or_failing() {
    let fake = FakeOllama::start(answer("")).await.expect("a port");
    for case in split_cases().into_iter().chain(truncated_cases()).chain(failure_cases()) {
        assert_eq!(case.read(&fake).await, case.expected, "{case:?}");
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
