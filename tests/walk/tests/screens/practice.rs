use std::time::Duration;

use lectern_proto::v1;
use lectern_student::Student;
use lectern_walk::{Server, User, class};

use super::staff;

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

#[test]
fn chat_suggests_a_quiz_only_with_questions() {
    let server = class();
    let suggests = || {
        let mut ada = User::<Student>::open(&server, "ada");
        ada.choose("Ask the tutor");
        ada.assert_shows("What is due this week?");
        ada.screen().contains("Quiz me")
    };
    assert!(suggests());

    let withdraw = v1::ReleaseItemsRequest { course: "cs1".into(), items: vec![4, 5], withdraw: true, approve: false };
    server.call("ines", &withdraw).unwrap();
    assert!(!suggests());
}
