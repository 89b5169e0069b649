use super::*;
use crate::fixture::{Class, RunResult, on};

fn save(class: &mut Class, who: &str, text: &str, base_revision: u64) -> RunResult<v1::SaveDraftResponse> {
    let request = v1::SaveDraftRequest { text: text.into(), base_revision, device_label: "laptop".into(), ..on("hw1") };
    class.send(who, request)
}

fn get(class: &Class, who: &str, revision: u64) -> RunResult<v1::DraftRevision> {
    Ok(class.ask(who, &v1::GetDraftRequest { revision, ..on("hw1") })?.draft.unwrap())
}

#[test]
fn conflicting_saves_keep_both_revisions() {
    let mut class = Class::with_hw1();
    assert_eq!(save(&mut class, "ada", "one", 0).unwrap().conflicting_revision, None);
    assert_eq!(save(&mut class, "ada", "two", 1).unwrap().conflicting_revision, None);
    let other = save(&mut class, "ada", "other two", 1).unwrap();
    assert_eq!((other.saved.unwrap().revision, other.conflicting_revision), (3, Some(2)));
    assert_eq!(get(&class, "ada", 2).unwrap().text, "two");
    assert_eq!(get(&class, "ada", 0).unwrap().text, "other two");
    assert_eq!(save(&mut class, "ada", "from nowhere", 9).unwrap_err(), "INVALID_ARGUMENT");
}

/// A conflicting revision survives any number of other saves, until a save is based on that revision.
#[test]
fn conflicting_revision_is_kept_until_resolved() {
    let mut class = Class::with_hw1();
    for (text, base) in [("begun", 0), ("hours in the library", 1), ("minutes on the train", 1)] {
        save(&mut class, "ada", text, base).unwrap();
    }
    let latest = limits::DRAFT_REVISIONS + 3;
    for base in 3..latest {
        save(&mut class, "ada", "typed on", base).unwrap();
    }
    assert_eq!(get(&class, "ada", 1).unwrap_err(), "NOT_FOUND");
    assert_eq!(get(&class, "ada", 2).unwrap().text, "hours in the library");
    assert_eq!(get(&class, "ada", 0).unwrap().apart_revisions, [2]);
    save(&mut class, "ada", "both", 2).unwrap();
    assert_eq!(get(&class, "ada", 2).unwrap_err(), "NOT_FOUND");
    assert_eq!(get(&class, "ada", 0).unwrap().apart_revisions, [latest]);
}

#[test]
fn draft_is_private_to_author() {
    let mut class = Class::with_hw1();
    save(&mut class, "ada", "secret", 0).unwrap();
    assert_eq!(class.world.events[0].audience, Audience::User(class.ada.clone()));
    assert_eq!(get(&class, "bob", 0).unwrap_err(), "NOT_FOUND");
    for staff in ["tom", "ines", "root"] {
        assert_eq!(get(&class, staff, 0).unwrap_err(), "WRONG_ROLE", "{staff}");
        assert_eq!(save(&mut class, staff, "text", 0).unwrap_err(), "WRONG_ROLE", "{staff}");
    }
}

#[test]
fn lists_recent_revisions_newest_first() {
    let mut class = Class::with_hw1();
    for revision in 0..limits::DRAFT_REVISIONS + 2 {
        save(&mut class, "ada", &format!("text {revision}"), revision).unwrap();
    }
    assert_eq!(get(&class, "ada", 2).unwrap_err(), "NOT_FOUND");
    assert_eq!(get(&class, "ada", 3).unwrap().text, "text 2");
    let request = v1::ListDraftRevisionsRequest { page_size: 40, ..on("hw1") };
    let first = class.ask("ada", &request).unwrap();
    assert_eq!((first.revisions[0].revision, &*first.revisions[0].text), (52, ""));
    let request = v1::ListDraftRevisionsRequest { page_token: first.next_page_token, ..request };
    let rest = class.ask("ada", &request).unwrap();
    assert_eq!((rest.revisions.len(), rest.revisions.last().unwrap().revision), (10, 3));
    assert_eq!(rest.next_page_token, "");
}

#[test]
fn rejects_oversized_draft() {
    let mut class = Class::with_hw1();
    let text = "x".repeat(usize::try_from(limits::TEXT_BYTES).unwrap() + 1);
    assert_eq!(save(&mut class, "ada", &text, 0).unwrap_err(), "TOO_LONG");
}
