use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::ItemOption;

use super::*;
use crate::fixture::{Class, RunResult, cs101};
use crate::requests::quizzes::fixture::{KINDS, add_items, item};

fn class() -> Class {
    let mut class = Class::new();
    let made = add_items(&mut class, KINDS.map(item).to_vec()).unwrap();
    assert_eq!((made.first_number, made.count), (1, 5));
    class
}

fn list(class: &Class, request: v1::ListItemsRequest) -> Vec<u32> {
    let items = class.ask("tom", &v1::ListItemsRequest { course: "cs101".into(), ..request }).unwrap().items;
    items.into_iter().map(|item| item.number).collect()
}

fn get(class: &Class, number: u32, version: u32) -> RunResult<v1::Item> {
    class.ask("tom", &v1::GetItemRequest { number, version, ..cs101() }).map(|got| got.item.unwrap())
}

#[test]
fn questions_can_be_listed_and_filtered() {
    let mut class = class();
    let hard = ItemContent {
        topics: vec!["Recursion ".into()],
        difficulty: 5,
        prompt: "Why Towers?".into(),
        ..item(ItemKind::Choice)
    };
    assert_eq!(add_items(&mut class, vec![hard]).unwrap().first_number, 6);
    assert_eq!(list(&class, v1::ListItemsRequest::default()), [1, 2, 3, 4, 5, 6]);
    assert_eq!(list(&class, v1::ListItemsRequest { topic: "RECURSION".into(), ..Default::default() }), [6]);
    assert_eq!(list(&class, v1::ListItemsRequest { difficulty: 2, ..Default::default() }), [1, 2, 3, 4, 5]);
    let choice = v1::ListItemsRequest { kind: ItemKind::Choice.into(), ..Default::default() };
    assert_eq!(list(&class, choice), [1, 6]);
    assert_eq!(list(&class, v1::ListItemsRequest { text: "towers".into(), ..Default::default() }), [6]);
}

#[test]
fn update_keeps_older_versions() {
    let mut class = class();
    let change = |prompt: &str, version: u32| {
        let content = Some(ItemContent { prompt: prompt.into(), ..item(ItemKind::Choice) });
        v1::UpdateItemRequest { number: 1, content, version, ..cs101() }
    };
    let changed = class.send("tom", change("Another?", 1)).unwrap();
    assert_eq!(changed.version, 2);
    let stale = class.send("ines", change("Mine?", 1));
    assert_eq!(stale, Err("STALE_REVISION".into()));
    assert_eq!(get(&class, 1, 0).unwrap().content.unwrap().prompt, "Another?");
    assert_eq!(get(&class, 1, 1).unwrap().content.unwrap().prompt, item(ItemKind::Choice).prompt);
    assert_eq!(get(&class, 1, 3), Err("NOT_FOUND".into()));
}

#[test]
fn question_can_be_archived_and_restored() {
    let mut class = class();
    for (archived, expected_active, expected_archived) in
        [(true, vec![1, 3, 4, 5], vec![2]), (false, vec![1, 2, 3, 4, 5], vec![])]
    {
        class.send("tom", v1::ArchiveItemRequest { number: 2, archived, ..cs101() }).unwrap();
        assert_eq!(list(&class, v1::ListItemsRequest::default()), expected_active);
        assert_eq!(list(&class, v1::ListItemsRequest { archived: true, ..Default::default() }), expected_archived);
    }
}

/// If any question is invalid, the valid ones are not added either.
#[test]
fn creating_questions_reports_every_invalid_one() {
    let mut class = class();
    let no_correct_option = ItemContent {
        options: vec![
            ItemOption { text: "a".into(), ..Default::default() },
            ItemOption { text: "b".into(), ..Default::default() },
        ],
        ..item(ItemKind::Choice)
    };
    let duplicate_option = ItemContent {
        options: vec![ItemOption { text: "a".into(), right: true, ..Default::default() }; 2],
        ..item(ItemKind::Choice)
    };
    let text_with_numbers = ItemContent { numbers: item(ItemKind::Numeric).numbers, ..item(ItemKind::ShortText) };
    let too_hard = ItemContent { difficulty: 6, ..item(ItemKind::Choice) };
    let numeric_with_wildcards = ItemContent { wildcards: true, ..item(ItemKind::Numeric) };
    let empty = ItemContent { prompt: "  ".into(), ..item(ItemKind::Choice) };
    let bad = vec![
        no_correct_option,
        item(ItemKind::Choice),
        duplicate_option,
        text_with_numbers,
        too_hard,
        empty,
        numeric_with_wildcards,
    ];
    let request = v1::CreateItemsRequest { items: bad, drafted: false, ..cs101() };
    let refusal = class.world.expect_refusal("tom", Body::CreateItems(request));
    let lines: Vec<u64> = refusal.rows.iter().map(|row| row.line).collect();
    assert_eq!((refusal.reason.as_str(), lines), ("BAD_ROWS", vec![1, 3, 4, 5, 6, 7]));
    assert_eq!(list(&class, v1::ListItemsRequest::default()).len(), 5);
}

#[test]
fn case_sensitive_question_keeps_both_spellings() {
    let mut class = class();
    let accepted = vec!["True".to_owned(), "true".to_owned()];
    let exact = ItemContent { accepted: accepted.clone(), case_sensitive: true, ..item(ItemKind::ShortText) };

    let number = add_items(&mut class, vec![exact]).unwrap().first_number;

    assert_eq!(get(&class, number, 0).unwrap().content.unwrap().accepted, accepted);
    assert!(add_items(&mut class, vec![ItemContent { case_sensitive: true, ..item(ItemKind::Numeric) }]).is_err());
}

#[test]
fn preview_matches_stored_question() {
    let mut class = class();
    let unnormalized = ItemContent {
        topics: vec![" Loops ".into(), "loops".into()],
        accepted: vec!["  Ada   Lovelace".into(), "ada lovelace".into()],
        ..item(ItemKind::ShortText)
    };
    let preview =
        class.ask("tom", &v1::CheckItemsRequest { items: vec![unnormalized.clone()], ..cs101() }).unwrap().items;
    let number = add_items(&mut class, vec![unnormalized]).unwrap().first_number;
    assert_eq!(get(&class, number, 0).unwrap().content.as_ref(), preview.first());
    assert_eq!((&*preview[0].topics, preview[0].accepted.len()), (&["loops".to_owned()][..], 1));
}

#[test]
fn students_cannot_access_question_bank() {
    let mut class = class();
    let request = v1::CreateItemsRequest { items: vec![item(ItemKind::Choice)], drafted: false, ..cs101() };
    let refused: RunResult<v1::CreateItemsResponse> = class.send("ada", request);
    assert_eq!(refused, Err("WRONG_ROLE".into()));
    assert_eq!(class.ask("ada", &v1::ListItemsRequest { ..cs101() }), Err("WRONG_ROLE".into()));
}

#[test]
fn rejects_contradictory_weights() {
    use v1::ItemKind::{Choice, Choices, Ordering};
    let is_valid = |kind, weights: [i64; 4]| {
        let mut weighted = crate::requests::quizzes::fixture::item(kind);
        weighted.options.iter_mut().zip(weights).for_each(|(option, weight)| option.weight = weight);
        content::check(&weighted).is_ok()
    };
    assert!(is_valid(Choices, [750_000, -1_000_000, 250_000, 0]));
    assert!(!is_valid(Choices, [750_000, 250_000, 0, 0]));
    assert!(!is_valid(Choice, [i64::MAX, 0, 0, 0]));
    assert!(!is_valid(Ordering, [1, 0, 0, 0]));
}

#[test]
fn tiny_answer_is_stored_in_scientific_notation() {
    let mut question = item(ItemKind::Numeric);
    question.numbers[0].value = "16e-20".into();
    assert_eq!(content::check(&question).unwrap().numbers[0].value, "1.6e-19");
}
