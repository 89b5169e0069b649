use std::time::Duration;

use lectern_proto::v1;
use lectern_student::Student;
use lectern_tui_kit::app::Focus;
use lectern_walk::{Server, User, class};

use super::{staff, student_at};

/// Returns the generated questions that are drafts, or else those that are approved.
fn generated(server: &Server, drafted: bool) -> Vec<v1::Item> {
    let request = v1::ListItemsRequest { course: "cs1".into(), drafted, ..Default::default() };
    let mut items = server.call("ines", &request).unwrap().items;
    items.retain(|item| item.content.as_ref().is_some_and(|it| it.source.is_some()));
    items
}

#[test]
fn drafts_are_generated_reviewed_and_released_once() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter b v a");
    ines.wait(Duration::from_secs(2));
    let drafts = generated(&server, true);
    ines.assert_shows(&format!("Drafted {} questions.", drafts.len()));
    ines.assert_shows("Right: When its condition is false");

    ines.press("x y p");
    ines.assert_shows(&format!("A model wrote {} of them", drafts.len() - 1));
    assert!(generated(&server, false).is_empty());
    ines.press("y");
    let approved = generated(&server, false);
    assert_eq!(approved.len(), drafts.len() - 1);
    assert!(approved.iter().all(|item| item.practice && item.number != drafts[0].number));

    ines.press("a");
    ines.wait(Duration::from_secs(2));
    ines.assert_shows("No new drafts.");
    assert!(generated(&server, true).is_empty());
}

/// The draft's feedback repeats one line, so several of its pages have the same text.
#[test]
fn every_page_of_a_draft_looks_different() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter b v a");
    ines.resize(125, 13);
    ines.wait(Duration::from_secs(10));

    while !ines.screen().contains("See ") {
        let before = ines.screen().to_owned();
        ines.press("shift-down");
        assert_ne!(ines.screen(), before);
    }
}

/// Adds a draft for each of `originals`, where 0 stands for a question that is no variant. Returns the first number.
fn add_drafts(server: &Server, originals: &[u32]) -> u32 {
    let draft = |(index, variant_of): (usize, &u32)| v1::ItemContent {
        kind: v1::ItemKind::ShortText.into(),
        prompt: format!("What does this print?\n\n```python\nprint({index} + 0)\n```"),
        accepted: vec![index.to_string()],
        difficulty: 1,
        pools: v1::ItemPools::None.into(),
        source: Some(Box::new(v1::ItemSource {
            material: "notes".into(),
            page: 1,
            key: "a".into(),
            ..Default::default()
        })),
        variant_of: *variant_of,
        ..Default::default()
    };
    let items = originals.iter().enumerate().map(draft).collect();
    server.call("ines", &v1::CreateItemsRequest { course: "cs1".into(), items, drafted: true }).unwrap().first_number
}

#[test]
fn variants_are_decided_with_their_originals() {
    let server = class();
    let first = add_drafts(&server, &[0, 0]);
    add_drafts(&server, &[first, first, first + 1]);
    let mut ines = staff(&server, "ines", "enter b v");
    ines.assert_shows(&format!("Variant {} with print(1 + 0) gives 1", first + 3));

    ines.press("v x y esc");
    ines.assert_shows(&format!("Draft {first} and 1 variant"));
    ines.press("down x y p");
    ines.assert_shows("Approve and release 1 draft and 1 variant?");
    ines.press("y");
    let released: Vec<u32> = generated(&server, false).iter().filter(|it| it.practice).map(|it| it.number).collect();
    assert_eq!(released, [first, first + 3]);

    // Declining a released question's new variants leaves it alone.
    add_drafts(&server, &[first, first]);
    let mut ines = staff(&server, "ines", "enter b v");
    ines.assert_shows(&format!("2 variants of question {first}"));
    ines.press("x y");
    assert!(generated(&server, true).is_empty());
    assert_eq!(generated(&server, false).len(), 2);
}

/// Adds a question with a typed answer for each prompt, and releases them for practice.
fn release(server: &Server, topic: &str, difficulty: u32, prompts: &[String], answer: &str) {
    let question = |prompt: &String| v1::ItemContent {
        kind: v1::ItemKind::ShortText.into(),
        prompt: prompt.clone(),
        accepted: vec![answer.into()],
        topics: vec![topic.into()],
        difficulty,
        ..Default::default()
    };
    let items = prompts.iter().map(question).collect();
    let created = server.call("ines", &v1::CreateItemsRequest { course: "cs1".into(), items, drafted: false }).unwrap();

    let items = (created.first_number..).take(prompts.len()).collect();
    server.call("ines", &v1::ReleaseItemsRequest { course: "cs1".into(), items, ..Default::default() }).unwrap();
}

/// Releases five questions on sums, whose answer is 0.
pub(super) fn release_sums(server: &Server) {
    let prompts: Vec<String> = (1..=5).map(|number| format!("What is {number} - {number}?")).collect();
    release(server, "sums", 3, &prompts, "0");
}

/// Makes a question with a typed answer the only one that can be practised.
fn release_only(server: &Server, prompt: &str) {
    release(server, "reading", 1, &[prompt.into()], "yes");
    withdraw_class_questions(server);
}

fn withdraw_class_questions(server: &Server) {
    let withdraw = v1::ReleaseItemsRequest { course: "cs1".into(), items: vec![4, 5], withdraw: true, approve: false };
    server.call("ines", &withdraw).unwrap();
}

#[test]
fn chat_suggests_a_quiz_only_with_questions() {
    let server = class();
    let suggests = || {
        let ada = student_at(&server, "ada", "Ask the tutor");
        ada.assert_shows("What is due this week?");
        ada.screen().contains("Quiz me")
    };
    assert!(suggests());

    withdraw_class_questions(&server);
    assert!(!suggests());
}

#[test]
fn secure_topic_is_reviewed_from_the_home_screen() {
    let server = class();
    release_sums(&server);
    withdraw_class_questions(&server);

    let mut ada = User::<Student>::open(&server, "ada");
    ada.press("p enter");
    for _ in 0..5 {
        ada.press("0 enter enter");
    }
    ada.assert_shows("Round over: 5 of 5 right");
    ada.assert_shows("Your next review");

    drop(ada);
    server.run("hours 49");
    let mut ada = User::<Student>::open(&server, "ada");
    ada.assert_shows("Due for review: 1 topic in cs1");
    ada.press("p enter");
    ada.assert_shows("Review of sums");
}

#[test]
fn summary_marks_a_long_question_as_cut() {
    let server = class();
    release_only(&server, &format!("Read this.\n\n{}", "It goes on. ".repeat(50)));

    let mut ada = User::<Student>::open(&server, "ada");
    ada.press("p enter 0 enter enter");

    ada.assert_shows("Round over: 0 of 1 right");
    ada.assert_shows("Read this. …");
    ada.assert_shows("You answered 0");
    ada.assert_shows("The answer is yes");
}

#[test]
fn home_offers_practice_and_two_bad_rounds_lead_to_the_tutor() {
    let server = class();
    release_only(&server, "What is the word?");
    let mut ada = User::<Student>::open(&server, "ada");
    ada.assert_shows("Up next in cs1: reading (no level yet). Press p to practise.");

    ada.press("p enter 0 enter enter");
    assert!(!ada.screen().contains("ask the tutor"));
    ada.press("enter 0 enter enter");
    ada.assert_shows("Next: ask the tutor about what you missed.");

    ada.press("enter");
    ada.assert_shows("Right: yes");
    ada.press("enter");
    let threads = server.call("ada", &v1::ListThreadsRequest { course: "cs1".into(), ..Default::default() }).unwrap();
    assert!(threads.threads.iter().any(|it| it.title.starts_with("What do I misunderstand about reading?")));
}

#[test]
fn leaving_asks_before_it_discards_an_answer() {
    let server = class();
    release_only(&server, "What is the word?");
    let mut ada = User::<Student>::open(&server, "ada");
    ada.press("p enter");
    ada.paste("maybe");

    ada.press("esc esc");
    assert_eq!(ada.app().focus(), Focus::Dialog);
    ada.press("n");
    ada.assert_shows("Answer: maybe");
}
