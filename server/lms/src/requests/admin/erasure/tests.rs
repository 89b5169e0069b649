use lectern_proto::POINT;

use super::*;
use crate::fixture::{ADMIN, Class, RunResult, on, sample};

fn erase(class: &mut Class, who: &str, user: &str) -> RunResult<v1::User> {
    let request = v1::EraseUserRequest { user: user.into(), reason: "asked for it".into(), with_work: false };
    Ok(class.send(who, request)?.user.unwrap())
}

#[test]
fn replaces_names_only_as_whole_words() {
    let names = ["Ada Lovelace".to_owned(), "ada".to_owned()];
    let redact = |text: &str| replace_names(text, &names, "deleted-1");
    assert_eq!(redact("cs101/hw1 ada"), "cs101/hw1 deleted-1");
    assert_eq!(redact("hidden: ada, adam, mada, ada."), "hidden: deleted-1, adam, mada, deleted-1.");
    assert_eq!(redact("Ada Lovelace → Ada"), "deleted-1 → Ada");
    assert_eq!(redact("ada.lovelace, dr.ada and ada..."), "ada.lovelace, dr.ada and deleted-1...");
}

#[test]
fn erasure_removes_names_but_keeps_grades() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    class.by("ada").save_draft("hw1", "private thoughts").unwrap();
    for number in 0..i64::try_from(BATCH_SIZE).unwrap() + 50 {
        let request = v1::SetGradeRequest {
            user: "ada".into(),
            score: number % 10 * POINT,
            attempt: 1,
            base_revision: u64::try_from(number).unwrap(),
            reason: format!("ada asked {number} times"),
            ..on("hw1")
        };
        class.send("ines", request).unwrap();
    }
    let renamed = v1::UpdateUserRequest {
        user: "ada".into(),
        name: Some("Ada King".into()),
        email: Some("countess@example.org".into()),
        sis_user_id: Some("S7".into()),
        ..Default::default()
    };
    class.send("root", renamed).unwrap();
    assert_eq!(erase(&mut class, "ines", "ada").unwrap_err(), "WRONG_ROLE");
    let erased = erase(&mut class, "root", "ada").unwrap();
    assert_eq!((&*erased.name, &*erased.email, &*erased.sis_user_id), (ERASED_NAME, "", ""));
    class.advance(1_000);

    let audit_log = class.world.audit_records();
    assert!(audit_log.len() > BATCH_SIZE);
    for entry in &audit_log {
        let text = format!("{} {} {} {}", entry.subject, entry.before, entry.after, entry.reason);
        for name in ["ada", "Name of ada", "sis-ada", "Ada King", "countess", "S7"] {
            assert!(!text.contains(name), "{text}");
        }
    }
    assert!(audit_log.iter().any(|entry| entry.subject == format!("cs101/hw1 {}", erased.username)));
    assert_eq!(lookup::user(&class.world.store, "ada").unwrap(), None, "the name is free again");
    assert_eq!(class.world.store.len(Table::DraftRevisions), 0);
    let record = class.stored_grade("hw1", &class.ada).unwrap();
    assert_eq!(record.revision, u64::try_from(BATCH_SIZE + 50).unwrap(), "the grade stays");
}

#[test]
fn erasure_deletes_conflicting_draft_revisions() {
    let mut class = Class::with_hw1();
    for base_revision in [0, 0].into_iter().chain(2..limits::DRAFT_REVISIONS + 3) {
        let draft = v1::SaveDraftRequest { text: "private thoughts".into(), base_revision, ..on("hw1") };
        class.send("ada", draft).unwrap();
    }
    erase(&mut class, "root", "ada").unwrap();
    class.advance(1_000);
    assert_eq!(class.world.store.len(Table::DraftRevisions), 0);
}

#[test]
fn erasing_numeric_username_keeps_logged_scores() {
    let mut class = Class::with_hw1();
    class.add_student("7");
    class.by("ines").grade("hw1", "ada", 7).unwrap();
    erase(&mut class, "root", "7").unwrap();
    class.advance(1_000);
    let audit_log = class.world.audit_records();
    assert!(audit_log.iter().any(|entry| entry.after == "7, hidden"), "{audit_log:?}");
}

#[test]
fn erasing_user_named_admin_keeps_logged_rights() {
    let mut class = Class::new();
    class.world.person("admin", ADMIN);
    class.send("root", v1::CreateUserRequest { rights: Some(ADMIN), ..sample::user("carl", "Carl") }).unwrap();
    erase(&mut class, "root", "admin").unwrap();
    class.advance(1_000);
    let audit_log = class.world.audit_records();
    let carl_entry = audit_log.iter().find(|entry| entry.subject == "carl").unwrap();
    assert_eq!(carl_entry.after, "invited, admin");
}

#[test]
fn erases_former_usernames() {
    let mut class = Class::new();
    let rename = v1::UpdateUserRequest { user: "ada".into(), username: Some("countess".into()), ..Default::default() };
    class.send("root", rename).unwrap();
    erase(&mut class, "root", "countess").unwrap();
    class.advance(1_000);
    let entries = class.world.audit_records();
    let renamed = entries.iter().find(|entry| entry.action == "account.username").unwrap();
    assert!(renamed.subject.starts_with("deleted-") && renamed.before.is_empty() && renamed.after.is_empty());
    assert!(lookup::user(&class.world.store, &class.ada).unwrap().unwrap().former_usernames.is_empty());
}
