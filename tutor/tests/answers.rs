//! Tests complete answers against a fake Ollama: queueing, disconnects, and the fallback to quotations.

use crate::common::{ask, collect, start};
use lectern_test_kit::fake_ollama::{After, FakeOllama, Reply, answer, done, line};
use lectern_tutor::answer::{Denied, Event, Outcome, Requester};
use lectern_tutor::queue::{Refused, Ticket};
use lectern_tutor::stream::End;
use serde_json::json;

const QUESTION: &str = "When does a while loop end?";

fn silent() -> Reply {
    Reply::Pieces(vec![line("The loop ").into_bytes()], After::Silence)
}

#[tokio::test]
async fn answer_arrives_unchanged_without_thoughts() {
    let (fake, tutor) = start(answer("<think>Hm. So.</think> It gives [2, 5]. Try word[1].")).await;
    let (outcome, events) = collect(&tutor, "ada", QUESTION).await;
    assert!(matches!(outcome, Outcome::Answered(End::Stop(_))), "{outcome:?}");
    assert_eq!(events[1..], ["It gives [2, 5]. ", "Try word[1]."].map(|text| Event::Sentence(text.into())));
    assert!(!fake.requests()[0].to_string().contains("ada"));
}

/// Also checks that a student can't queue twice, and that disconnecting frees the queue slot.
#[tokio::test]
async fn waiting_student_gets_queue_position() {
    let (fake, tutor) = start(silent()).await;
    let mut waiting_events = Vec::new();
    {
        let first = ask(&tutor, "ada", QUESTION, |_| true);
        tokio::pin!(first);
        tokio::select! {
            outcome = &mut first => panic!("it ended: {outcome:?}"),
            () = fake.wait_until(|seen| seen.open == 1) => {}
        }
        let again = ask(&tutor, "ada", QUESTION, |_| true).await;
        assert_eq!(again, Err(Denied::Queue(Refused::AlreadyQueued)));
        let mut waited = false;
        let second = ask(&tutor, "bob", QUESTION, |event| {
            waited |= event == Event::Waiting(1);
            !waited
        });
        assert_eq!(second.await, Ok(Outcome::Abandoned));
        assert!(waited);
    }
    fake.wait_until(|seen| seen.open == 0).await;
    fake.set_reply(answer("It ends [1]."));
    let third = ask(&tutor, "eve", QUESTION, |event| {
        waiting_events.extend(matches!(event, Event::Waiting(_)).then_some(event));
        true
    });
    assert!(matches!(third.await, Ok(Outcome::Answered(_))));
    assert!(waiting_events.is_empty());
}

#[tokio::test]
async fn end_of_wait_is_reported_before_answer() {
    let (_fake, tutor) = start(answer("It ends [1].")).await;
    let mut ticket_ahead = tutor.enter(Requester { course: "cs", student: "ada" }).ok();
    assert_eq!(ticket_ahead.as_mut().map(Ticket::request_model), Some(0));
    let mut events = Vec::new();
    let asked = ask(&tutor, "bob", QUESTION, |event| {
        if event == Event::Waiting(1) {
            drop(ticket_ahead.take());
        }
        events.push(event);
        true
    });
    assert!(matches!(asked.await, Ok(Outcome::Answered(_))));
    assert_eq!(events[..2], [Event::Waiting(1), Event::Waiting(0)]);
    assert!(matches!(events[3], Event::Sentence(_)), "{events:?}");
}

/// A student whose course is still being indexed holds a queue ticket but doesn't need the model yet.
#[tokio::test]
async fn indexing_does_not_block_other_students() {
    let (_fake, tutor) = start(answer("It ends [1].")).await;
    let _indexing_ticket = tutor.enter(Requester { course: "math", student: "ada" }).expect("room");
    let asked = ask(&tutor, "bob", QUESTION, |event| event != Event::Waiting(1));
    assert!(matches!(asked.await, Ok(Outcome::Answered(_))));
}

/// Some models think even if told not to, and then only mark the end of their thoughts.
#[tokio::test]
async fn endless_thinking_is_retried_without_it() {
    let (fake, tutor) = start(answer("Hm. So.</think> It ends.")).await;
    fake.install(json!({"name": "fake", "digest": "1", "capabilities": ["completion", "thinking"]}));
    collect(&tutor, "ada", QUESTION).await;
    let asked_before = fake.requests().len();
    fake.reply_once(Reply::Pieces(vec![done("length", 400, 2_144).into_bytes()], After::End));

    let (_, events) = collect(&tutor, "ada", QUESTION).await;
    assert_eq!(events[1..], [Event::Sentence("It ends.".into())]);
    assert_eq!(thinking(&fake)[asked_before..], [true, false]);
}

fn thinking(fake: &FakeOllama) -> Vec<serde_json::Value> {
    fake.requests().iter().map(|it| it["think"].clone()).collect()
}

#[tokio::test]
async fn one_trial_turns_thinking_off() {
    let (fake, tutor) = start(answer("It ends.")).await;
    fake.install(json!({"name": "fake", "digest": "1", "capabilities": ["completion", "thinking"]}));

    collect(&tutor, "ada", QUESTION).await;
    collect(&tutor, "ada", QUESTION).await;

    assert_eq!(thinking(&fake), [false; 3]);
}

#[tokio::test]
async fn truncated_or_empty_answer_falls_back_to_quotations() {
    let (fake, tutor) = start(Reply::Pieces(vec![line("The loop ends. It").into_bytes()], After::Disconnect)).await;
    assert_eq!(collect(&tutor, "ada", QUESTION).await.0, Outcome::FellBack(Some(End::Truncated)));

    fake.set_reply(answer(""));
    let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
    assert!(matches!(outcome, Outcome::FellBack(Some(End::Stop(_)))), "{outcome:?}");
}

#[tokio::test]
async fn overlong_message_falls_back_to_quotations() {
    let (fake, tutor) = start(answer("Your program is fine.")).await;
    let long = format!("{QUESTION}\n{}", "count = count + 1\n".repeat(300));
    let (outcome, _) = collect(&tutor, "ada", &long).await;
    assert!(matches!(outcome, Outcome::FellBack(Some(End::Refused(_)))), "{outcome:?}");
    assert!(fake.requests().is_empty());
}

#[tokio::test]
async fn oversized_prompts_fall_back_without_pausing_model() {
    let (fake, tutor) = start(Reply::ContextLimit(50)).await;
    for _ in 0..3 {
        let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
        assert!(matches!(outcome, Outcome::FellBack(Some(End::Refused(_)))), "{outcome:?}");
    }
    fake.set_reply(answer("It ends [1]."));
    let (outcome, _) = collect(&tutor, "bob", QUESTION).await;
    assert!(matches!(outcome, Outcome::Answered(_)), "{outcome:?}");
}

#[tokio::test]
async fn model_is_paused_after_three_failures() {
    let (fake, tutor) = start(Reply::Refusal(500, "out of memory".into())).await;
    for _ in 0..3 {
        let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
        assert_eq!(outcome, Outcome::FellBack(Some(End::UpstreamError("out of memory".into()))));
    }
    let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
    assert_eq!(outcome, Outcome::FellBack(None));
    assert_eq!(fake.requests().len(), 3);
}

#[tokio::test]
async fn busy_server_does_not_pause_model() {
    let (fake, tutor) = start(answer("It ends [1].")).await;
    for _ in 0..3 {
        fake.refuse_next(1, 429, 3_600);
        let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
        assert!(matches!(outcome, Outcome::FellBack(_)), "{outcome:?}");
    }

    let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
    assert!(matches!(outcome, Outcome::Answered(_)), "{outcome:?}");
}

/// Repetition doesn't count as a failure, so the fourth question still reaches the model.
#[tokio::test]
async fn repetition_ends_answer_without_pausing_model() {
    let error = json!({"error": "prediction aborted, token repeat limit reached"}).to_string() + "\n";
    let first_line = line("It ends when its condition is false. Then ").into_bytes();
    // Some Ollama versions report an error, while others just end the stream.
    let with_error = vec![first_line.clone(), error.into_bytes()];
    let silent = std::iter::once(first_line).chain(std::iter::repeat_n(line(" then").into_bytes(), 31)).collect();
    for pieces in [with_error, silent] {
        let (_fake, tutor) = start(Reply::Pieces(pieces, After::End)).await;
        for _ in 0..4 {
            let (outcome, events) = collect(&tutor, "ada", QUESTION).await;
            assert_eq!(outcome, Outcome::Answered(End::Repeats));
            let last = events.last();
            assert!(matches!(last, Some(Event::Sentence(it)) if it.trim_end().ends_with("false.")), "{last:?}");
        }
    }
}

#[tokio::test]
async fn cloud_model_is_not_used_unless_allowed() {
    let (fake, tutor) = start(answer("It ends.")).await;
    fake.move_to_cloud("https://ollama.example");
    let (outcome, events) = collect(&tutor, "ada", QUESTION).await;
    assert_eq!(outcome, Outcome::FellBack(None));
    assert!(events.is_empty() && fake.requests().is_empty());
}

#[tokio::test]
async fn queue_is_skipped_while_model_is_paused() {
    let (_fake, tutor) = start(Reply::Refusal(500, "out of memory".into())).await;
    for _ in 0..3 {
        collect(&tutor, "ada", QUESTION).await;
    }
    let mut ticket_ahead = tutor.enter(Requester { course: "cs", student: "ada" }).expect("room");
    assert_eq!(ticket_ahead.request_model(), 0);
    let asked = ask(&tutor, "bob", QUESTION, |event| !matches!(event, Event::Waiting(_)));
    assert_eq!(asked.await, Ok(Outcome::FellBack(None)));
}

#[tokio::test]
async fn model_answers_without_passages() {
    let (_fake, tutor) = start(answer("Photosynthesis is green.")).await;
    let (outcome, _) = collect(&tutor, "ada", "photosynthesis").await;
    assert!(matches!(outcome, Outcome::Answered(_)), "{outcome:?}");
}

#[tokio::test]
async fn model_that_moves_to_cloud_gets_no_further_question() {
    let (fake, tutor) = start(answer("It ends.")).await;
    collect(&tutor, "ada", QUESTION).await;
    fake.install(json!({"name": "fake:latest", "remote_host": "https://cloud.invalid"}));
    collect(&tutor, "ada", QUESTION).await;
    assert_eq!(fake.requests().len(), 1);
}
