use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, on};
use crate::records::receipt_key::current_key;

fn set(class: &mut Class, who: &str, number: u8) -> RunResult<v1::RotateReceiptKeyResponse> {
    let request = SetReceiptKey {
        salt: vec![number; 32],
        public_key: vec![number + 100; 32],
        key_id: format!("key {number}"),
        reason: "a laptop was lost".into(),
        departed_nodes: 7,
    };
    class.send(who, request)
}

fn receipt(class: &Class, who: &str, user: &str) -> RunResult<ReceiptData> {
    let request = v1::GetReceiptRequest { user: user.into(), attempt: 1, ..on("hw1") };
    class.world.query(who, |view| get_receipt(view, &request))
}

#[test]
fn old_keys_are_kept_when_admin_rotates_key() {
    let mut class = Class::new();
    assert_eq!(current_key(&class.world.store), Ok(None));
    set(&mut class, "", 1).unwrap();
    for who in ["ada", "tom", "ines"] {
        assert_eq!(set(&mut class, who, 9).unwrap_err(), "WRONG_ROLE", "{who}");
    }
    class.world.now_ms += 1_000;
    set(&mut class, "root", 2).unwrap();
    let listed = list_receipt_keys(&class.world.store).unwrap().keys;
    let summary: Vec<_> = listed.iter().map(|key| (&*key.key_id, key.public_key[0], key.retired_at_ms)).collect();
    assert_eq!(summary, [("key 1", 101, Some(class.world.now_ms)), ("key 2", 102, None)]);
    assert_eq!(current_key(&class.world.store).unwrap().unwrap().salt, [2; 32]);
    let asked = v1::ListAuditRequest::default();
    let audit = class.ask("root", &asked).unwrap().entries;
    assert_eq!((&*audit[0].action, &*audit[0].before, &*audit[0].after), ("receipt_key.set", "key 1", "key 2"));
    assert_eq!(audit[0].reason, "a laptop was lost");
}

#[test]
fn oldest_key_is_evicted_at_limit() {
    let mut class = Class::new();
    set(&mut class, "", 1).unwrap();
    for _ in 1..MAX_KEYS {
        set(&mut class, "", 2).unwrap();
    }
    let known = |class: &Class| list_receipt_keys(&class.world.store).unwrap().keys;
    assert_eq!((known(&class).len(), &*known(&class)[0].key_id), (MAX_KEYS, "key 1"));
    set(&mut class, "", 3).unwrap();
    assert_eq!((known(&class).len(), &*known(&class)[0].key_id), (MAX_KEYS, "key 2"));
    assert_eq!(current_key(&class.world.store).unwrap().unwrap().key_id, "key 3");
}

#[test]
fn number_of_departed_nodes_is_stored_with_key() {
    let mut class = Class::new();
    set(&mut class, "", 2).unwrap();
    assert_eq!(current_key(&class.world.store).unwrap().unwrap().departed_nodes, 7);
}

#[test]
fn rejects_malformed_key() {
    let mut class = Class::new();
    let valid =
        SetReceiptKey { salt: vec![1; 32], public_key: vec![1; 32], key_id: "k".into(), ..SetReceiptKey::default() };
    for wrong in [
        SetReceiptKey { salt: vec![1; 31], ..valid.clone() },
        SetReceiptKey { public_key: Vec::new(), ..valid.clone() },
        SetReceiptKey { key_id: String::new(), ..valid.clone() },
    ] {
        let refused = class.send("", wrong);
        assert_eq!(refused.unwrap_err(), "INVALID_ARGUMENT");
    }
}

#[test]
fn receipt_requires_signing_key_and_permission() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    assert_eq!(receipt(&class, "ada", "").unwrap_err(), "WRONG_STATE");
    set(&mut class, "", 1).unwrap();
    let own = receipt(&class, "ada", "").unwrap();
    assert_eq!((own.submission.attempt, &*own.key.key_id), (1, "key 1"));
    assert_eq!(receipt(&class, "tom", "ada"), Ok(own));
    assert_eq!(receipt(&class, "bob", "ada").unwrap_err(), "WRONG_ROLE");
    assert_eq!(receipt(&class, "eve", "ada").unwrap_err(), "NOT_FOUND");
    assert_eq!(receipt(&class, "bob", "").unwrap_err(), "NOT_FOUND", "bob has no submission");
}

#[test]
fn receipt_is_unchanged_when_due_date_moves() {
    let mut class = Class::with_hw1();
    let due_ms = class.world.now_ms + HOUR_MS;
    set(&mut class, "", 1).unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    class.submit("ada", "hw1", "an hour late", "").unwrap();
    let original = receipt(&class, "ada", "").unwrap();
    assert_eq!((original.submission.due_at_ms, original.submission.late), (Some(due_ms), true));
    class.postpone("hw1", due_ms + 2 * HOUR_MS);
    let now = class.view_of("ada").my_submission("hw1").unwrap().submission.unwrap();
    assert_eq!((now.due_at_ms, now.late), (Some(due_ms + 2 * HOUR_MS), false));
    assert_eq!(receipt(&class, "ada", "").unwrap(), original);
}
