use std::collections::BTreeSet;

use lectern_proto::v1::{ImportAction, ImportRosterResponse, ImportTeamsResponse, ImportUsersResponse};

use super::*;
use crate::store::refusal::{Reason, Refusal, bad_row};

/// Returns the names of the placeholders in a template.
fn placeholders(text: &str) -> Vec<&str> {
    let parts = text.split('{').skip(1).filter_map(|rest| rest.split_once('}'));
    parts.map(|(placeholder, _)| placeholder.split(' ').next().unwrap_or_default()).collect()
}

#[test]
fn all_phrases_are_well_formed() {
    let mut names = BTreeSet::new();
    for phrase in catalog::all() {
        assert!(names.insert(phrase.name), "two phrases are called {}", phrase.name);
        assert!(!phrase.says.is_empty(), "{} says nothing", phrase.name);
        for placeholder in placeholders(phrase.says).into_iter().chain(placeholders(phrase.advice)) {
            assert!(phrase.values.contains(&placeholder), "{} has no value {placeholder}", phrase.name);
        }
        for text in [phrase.says, phrase.advice] {
            assert!(!text.ends_with(['.', ';', ' ']), "{}: must not end with punctuation or a space", phrase.name);
        }
    }
}

/// A stored refusal has no message text. The responding node renders the text from the template and its values.
#[test]
fn refusal_renders_message_and_advice() {
    let refusal = because::too_long(&"the comment", &1_usize, &7_usize).to_proto();
    assert_eq!((&*refusal.message, &*refusal.reason), ("", "TOO_LONG"));
    let Sentence { message, advice } = sentence(&refusal);
    assert_eq!(message, format!("the comment has 1 byte; {advice}"));
    assert_eq!(advice, "shorten it to at most 7");
}

/// The first release stored finished messages instead of template names and values.
#[test]
fn legacy_message_is_returned_unchanged() {
    let refusal = lectern_proto::internal::v1::Refusal { message: "closed; ask {0}".into(), ..Default::default() };
    assert_eq!(sentence(&refusal), Sentence { message: "closed; ask {0}".into(), advice: String::new() });
}

#[test]
fn placeholders_in_user_input_are_not_expanded() {
    let words = because::no_assignment(&"{course} no_term", &"cs101").words;
    assert!(render(&words).contains("`{course} no_term`"), "{}", render(&words));
}

/// A newer release may store template names that this release doesn't know.
#[test]
fn unknown_phrase_shows_name_and_values() {
    let words = phrase("no_such_badge", &[&"gold", &3_u32]);
    assert_eq!(render(&words), "no such badge: gold, 3");
}

#[test]
fn row_errors_are_stored_as_phrases() {
    let problem = joined("; ", vec![rows::no_user_id(), because::empty(&"full_name").words]);
    let refusal =
        Refusal { rows: vec![bad_row(2, "ada", problem.clone())], ..because::bad_rows(&1_usize, &2_u64, &problem) };
    let stored = refusal.to_proto();
    assert_eq!((&*stored.message, &*stored.rows[0].message), ("", ""));
    assert_eq!(row_message(&stored.rows[0]), "user_id is empty; full_name is empty");
}

#[test]
fn long_values_in_refusal_are_truncated() {
    let refusal = because::no_account(&"é".repeat(2_000));
    let stored = refusal.to_proto().words.unwrap();
    assert!(stored.values[0].text.len() <= 500);
    assert_eq!(Refusal::new(Reason::NotFound, "gone").to_proto().words.unwrap().text, "gone");
}

#[test]
fn import_responses_include_rendered_rows() {
    fn rows_of<M: Message + Default>(recorded: &M, rows: fn(M) -> Vec<ImportRow>) -> Vec<ImportRow> {
        let row = ImportedRow {
            line: 2,
            action: ImportAction::Create.into(),
            subject: "ada".into(),
            words: Some(rows::will_be_enrolled_as(&names::role_student())),
        };
        rows(M::decode(&*append_import_rows(recorded.encode_to_vec(), &[row])).unwrap())
    }
    let message = "will be enrolled as student".into();
    let expected = [ImportRow { line: 2, action: ImportAction::Create.into(), subject: "ada".into(), message }];
    let users = ImportUsersResponse { created: 1, ..Default::default() };
    assert_eq!(rows_of(&users, |it| it.rows), expected);
    let roster = ImportRosterResponse { enrolled: 1, ..Default::default() };
    assert_eq!(rows_of(&roster, |it| it.rows), expected);
    let teams = ImportTeamsResponse { moved: 1, ..Default::default() };
    assert_eq!(rows_of(&teams, |it| it.rows), expected);
}
