//! Whole answers before a fake Ollama: the queue, leaving, and the ladder.

use crate::common::{LIMITS, ask, collect, tutor};
use lectern_fake_ollama::{After, FakeOllama, Reply, answer, line};
use lectern_tutor::answer::{Asking, Denied, Event, Outcome};
use lectern_tutor::queue::{Refused, Ticket};
use lectern_tutor::stream::End;
use serde_json::json;

const QUESTION: &str = "When does a while loop end?";

fn silent() -> Reply {
    Reply::Pieces(vec![line("The loop ").into_bytes()], After::Silence)
}

#[tokio::test]
async fn the_best_passage_comes_first_and_then_sentences_with_their_sources() {
    let fake = FakeOllama::start(answer("When the condition becomes false, the loop ends [1]. Try it [7]."))
        .await
        .expect("a port");
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", QUESTION).await;
    assert!(matches!(outcome, Outcome::Answered(End::Stop(_))), "{outcome:?}");
    let [Event::Excerpts(found), Event::Best(best), Event::Sentence(first), Event::Sentence(second)] =
        events.as_slice()
    else {
        panic!("{events:?}");
    };
    assert_eq!((found[0].page(), &found[0]), (42, &**best));
    assert_eq!((first.source, second.source), (Some(0), None));
    assert!(!second.text.contains('['), "{}", second.text);
    assert!(!fake.requests()[0].to_string().contains("ada"));
}

#[tokio::test]
async fn those_who_wait_know_their_place_and_are_served_when_one_leaves() {
    let fake = FakeOllama::start(silent()).await.expect("a port");
    let tutor = tutor(&fake.url(), "fake", LIMITS);
    let mut places = Vec::new();
    {
        let first = ask(&tutor, "ada", QUESTION, |_| true);
        tokio::pin!(first);
        tokio::select! {
            outcome = &mut first => panic!("it ended: {outcome:?}"),
            () = fake.wait_until(|seen| seen.open == 1) => {}
        }
        let again = ask(&tutor, "ada", QUESTION, |_| true).await;
        assert_eq!(again, Err(Denied::Queue(Refused::AlreadyThere)));
        let mut waited = false;
        let second = ask(&tutor, "bob", QUESTION, |event| {
            waited |= event == Event::Waiting(1);
            !waited
        });
        assert_eq!(second.await, Ok(Outcome::Left));
        assert!(waited);
    }
    fake.wait_until(|seen| seen.open == 0).await;
    fake.set_reply(answer("It ends [1]."));
    let third = ask(&tutor, "eve", QUESTION, |event| {
        places.extend(matches!(event, Event::Waiting(_)).then_some(event));
        true
    });
    assert!(matches!(third.await, Ok(Outcome::Answered(_))));
    assert!(places.is_empty());
}

#[tokio::test]
async fn a_user_who_has_waited_is_told_that_their_turn_has_come_before_the_model_says_a_word() {
    let fake = FakeOllama::start(answer("It ends [1].")).await.expect("a port");
    let tutor = tutor(&fake.url(), "fake", LIMITS);
    let mut before = tutor.enter(Asking { course: "cs", student: "ada" }).ok();
    assert_eq!(before.as_mut().map(Ticket::line_up), Some(0));
    let mut events = Vec::new();
    let asked = ask(&tutor, "bob", QUESTION, |event| {
        if event == Event::Waiting(1) {
            drop(before.take());
        }
        events.push(event);
        true
    });
    assert!(matches!(asked.await, Ok(Outcome::Answered(_))));
    assert_eq!(events[2..4], [Event::Waiting(1), Event::Waiting(0)]);
    assert!(matches!(events[4], Event::Sentence(_)), "{events:?}");
}

#[tokio::test]
async fn a_user_who_still_has_a_course_read_keeps_the_model_from_nobody() {
    let fake = FakeOllama::start(answer("It ends [1].")).await.expect("a port");
    let tutor = tutor(&fake.url(), "fake", LIMITS);
    let _reads = tutor.enter(Asking { course: "math", student: "ada" }).expect("room");
    let asked = ask(&tutor, "bob", QUESTION, |event| event != Event::Waiting(1));
    assert!(matches!(asked.await, Ok(Outcome::Answered(_))));
}

#[tokio::test]
async fn a_model_that_fails_midway_is_followed_by_quotations() {
    let cut = Reply::Pieces(vec![line("The loop ends. It").into_bytes()], After::Cut);
    let fake = FakeOllama::start(cut).await.expect("a port");
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", QUESTION).await;
    assert_eq!(outcome, Outcome::FellBack(Some(End::Truncated)));
    assert!(matches!(events.last(), Some(Event::Quotation(quoted)) if quoted.page() == 42), "{events:?}");
}

#[tokio::test]
async fn a_model_that_says_nothing_is_followed_by_quotations() {
    let fake = FakeOllama::start(answer("")).await.expect("a port");
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", QUESTION).await;
    assert!(matches!(outcome, Outcome::FellBack(Some(End::Stop(_)))), "{outcome:?}");
    assert!(matches!(events.as_slice(), [Event::Excerpts(_), Event::Best(_), Event::Quotation(_)]), "{events:?}");
}

#[tokio::test]
async fn a_prompt_that_the_model_has_no_room_for_is_not_cut_in_silence() {
    let fake = FakeOllama::start(Reply::Within(100)).await.expect("a port");
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", QUESTION).await;
    assert!(matches!(outcome, Outcome::FellBack(Some(End::Refused(_)))), "{outcome:?}");
    assert!(matches!(events.last(), Some(Event::Quotation(_))), "{events:?}");
}

#[tokio::test]
async fn a_message_that_leaves_no_room_for_an_excerpt_is_answered_with_quotations_and_not_without_the_course() {
    let fake = FakeOllama::start(answer("Your program is fine.")).await.expect("a port");
    let long = format!("{QUESTION}\n{}", "count = count + 1\n".repeat(245));
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", &long).await;
    assert!(matches!(outcome, Outcome::FellBack(Some(End::Refused(_)))), "{outcome:?}");
    assert!(matches!(events.as_slice(), [Event::Excerpts(_), Event::Quotation(_)]), "{events:?}");
    assert!(fake.requests().is_empty());
}

#[tokio::test]
async fn prompts_that_the_model_has_no_room_for_take_it_from_nobody_else() {
    let fake = FakeOllama::start(Reply::Within(100)).await.expect("a port");
    let tutor = tutor(&fake.url(), "fake", LIMITS);
    for _ in 0..3 {
        collect(&tutor, "ada", QUESTION).await;
    }
    fake.set_reply(answer("It ends [1]."));
    let (outcome, _) = collect(&tutor, "bob", QUESTION).await;
    assert!(matches!(outcome, Outcome::Answered(_)), "{outcome:?}");
}

#[tokio::test]
async fn a_model_that_is_gone_is_not_asked_for_a_while() {
    let fake = FakeOllama::start(Reply::Refusal(500, "out of memory".into())).await.expect("a port");
    let tutor = tutor(&fake.url(), "fake", LIMITS);
    for _ in 0..3 {
        let (outcome, _) = collect(&tutor, "ada", QUESTION).await;
        assert_eq!(outcome, Outcome::FellBack(Some(End::UpstreamError("out of memory".into()))));
    }
    let (outcome, events) = collect(&tutor, "ada", QUESTION).await;
    assert_eq!(outcome, Outcome::FellBack(None));
    assert!(matches!(events.last(), Some(Event::Quotation(_))));
    assert_eq!(fake.requests().len(), 3);
}

#[tokio::test]
async fn a_model_that_repeats_itself_is_stopped_and_asked_again() {
    let error = json!({"error": "prediction aborted, token repeat limit reached"}).to_string() + "\n";
    let said = line("It ends when its condition is false. Then ").into_bytes();
    // Some releases of Ollama say so, others end without a word.
    let with_error = vec![said.clone(), error.into_bytes()];
    let silent = std::iter::once(said).chain(std::iter::repeat_n(line(" then").into_bytes(), 31)).collect();
    for pieces in [with_error, silent] {
        let fake = FakeOllama::start(Reply::Pieces(pieces, After::End)).await.expect("a port");
        let tutor = tutor(&fake.url(), "fake", LIMITS);
        for _ in 0..4 {
            let (outcome, events) = collect(&tutor, "ada", QUESTION).await;
            assert_eq!(outcome, Outcome::Answered(End::Repeats));
            let last = events.last();
            assert!(matches!(last, Some(Event::Sentence(it)) if it.text.trim_end().ends_with("false.")), "{last:?}");
        }
    }
}

#[tokio::test]
async fn no_question_goes_to_a_cloud_that_is_not_allowed() {
    let fake = FakeOllama::start(answer("It ends.")).await.expect("a port");
    fake.move_to_cloud("https://ollama.example");
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", QUESTION).await;
    assert_eq!(outcome, Outcome::FellBack(None));
    assert!(matches!(events.last(), Some(Event::Quotation(_))) && fake.requests().is_empty());
}

#[tokio::test]
async fn nobody_waits_in_line_for_a_model_that_is_left_alone() {
    let fake = FakeOllama::start(Reply::Refusal(500, "out of memory".into())).await.expect("a port");
    let tutor = tutor(&fake.url(), "fake", LIMITS);
    for _ in 0..3 {
        collect(&tutor, "ada", QUESTION).await;
    }
    let mut tries = tutor.enter(Asking { course: "cs", student: "ada" }).expect("room");
    assert_eq!(tries.line_up(), 0);
    let asked = ask(&tutor, "bob", QUESTION, |event| !matches!(event, Event::Waiting(_)));
    assert_eq!(asked.await, Ok(Outcome::FellBack(None)));
}

#[tokio::test]
async fn what_the_course_does_not_have_goes_to_the_instructor() {
    let fake = FakeOllama::start(answer("Photosynthesis is green.")).await.expect("a port");
    let (outcome, events) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", "photosynthesis").await;
    assert_eq!((outcome, events), (Outcome::NothingFound, vec![Event::AskInstructor]));
    assert!(fake.requests().is_empty());
}
