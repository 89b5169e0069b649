use lectern_proto::v1::{FileRef, PersonRef};
use proptest::prelude::*;

use super::*;

fn key() -> SigningKey {
    SigningKey::from_seed(&[7; 32])
}

fn submission() -> Submission {
    let file = |name: &str, size| FileRef { name: name.into(), size, digest: vec![9; 32], ..FileRef::default() };
    Submission {
        submission_id: "01K4SUBMISSION".into(),
        course_slug: "cs101".into(),
        assignment_slug: "hw1".into(),
        submitter: Some(PersonRef { user_id: "01K4ADA".into(), username: "ada".into(), name: "Ada".into() }),
        attempt: 2,
        submitted_at_ms: 1_788_264_000_123,
        stamped_at_ms: 1_788_264_001_000,
        due_at_ms: Some(1_788_270_000_000),
        text: "hello".into(),
        text_digest: vec![8; 32],
        files: vec![file("src/main file.rs", 12), file("notes.txt", 0)],
        index: 118,
        term: 2,
        ..Submission::default()
    }
}

fn verify(bytes: &[u8]) -> Result<PublicKey, ReceiptError> {
    Receipt::read(bytes)?.verify(&[key().public()])
}

#[test]
fn signature_covers_staff_line() {
    let staff = Some(PersonRef { user_id: "01K4TOM".into(), username: "tom".into(), name: "Tom".into() });
    let by_staff = Some(lectern_proto::v1::StaffSubmission { staff, reason: "mailed".into() });
    let text = sign("01K4CLUSTER", &Submission { by_staff, ..submission() }, &key());
    assert!(verify(text.as_bytes()).is_ok());
    let without = text.replace("submitted by staff: tom 01K4TOM\n", "");
    assert_eq!(verify(without.as_bytes()).unwrap_err(), ReceiptError::Changed);
}

#[test]
fn receipt_has_expected_text_and_verifies() {
    let text = sign("01K4CLUSTER", &submission(), &key());
    let expected = format!(
        "Lectern receipt, format 1\ncluster: 01K4CLUSTER\ncourse: cs101\nassignment: hw1\nstudent: ada 01K4ADA\nattempt: 2\n\
         submission: 01K4SUBMISSION\nhanded in: 2026-09-01T12:00:00.123Z\nstored: 2026-09-01T12:00:01Z\n\
         due: 2026-09-01T13:40:00Z\nlate: no\nlog: index 118, term 2\ndigests: BLAKE3\ntext: {} 5\n\
         file: {nine} 12 src/main file.rs\nfile: {nine} 0 notes.txt\nkey: {}\nsignature: ",
        "08".repeat(32),
        key().public().id(),
        nine = "09".repeat(32),
    );
    assert!(text.starts_with(&expected), "{text}");
    assert_eq!(text.len(), expected.len() + SIGNATURE_DIGITS + 1);
    assert_eq!(verify(text.as_bytes()), Ok(key().public()));
    assert_eq!(sign("01K4CLUSTER", &submission(), &key()), text, "signing is deterministic");
}

#[test]
fn unconfirmed_time_is_flagged_in_receipt() {
    let unconfirmed = Submission { unconfirmed_at_ms: Some(1_788_271_200_000), ..submission() };
    let receipt = Receipt::read(sign("C", &unconfirmed, &key()).as_bytes()).unwrap();
    assert_eq!(receipt.field("time"), Some("unconfirmed; the server's clock said 2026-09-01T14:00:00Z"));
    assert!(receipt.verify(&[key().public()]).is_ok());
    assert_eq!(Receipt::read(sign("C", &submission(), &key()).as_bytes()).unwrap().field("time"), None);
}

#[test]
fn verification_failures_have_distinct_errors() {
    let text = sign("C", &submission(), &key());
    let receipt = Receipt::read(text.as_bytes()).unwrap();
    let other = SigningKey::from_seed(&[8; 32]).public();
    assert_eq!(receipt.verify(&[other]), Err(ReceiptError::UnknownKey(key().public().id())));
    assert_eq!(receipt.verify(&[other, key().public()]), Ok(key().public()));
    assert_eq!(verify(text.replace("late: no", "late: yes").as_bytes()), Err(ReceiptError::Changed));
    for malformed in
        ["", "hello\n", "Lectern receipt, format 2\n", "Lectern receipt, format 1\n", &text[..text.len() - 1]]
    {
        assert!(matches!(verify(malformed.as_bytes()), Err(ReceiptError::NotAReceipt(_))), "{malformed}");
    }
}

#[test]
fn receipt_saved_on_windows_verifies() {
    let text = sign("C", &submission(), &key());
    let crlf = text.replace('\n', "\r\n");
    let with_mark = format!("\u{feff}{crlf}");
    let utf16: Vec<u8> = with_mark.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [crlf.as_bytes(), with_mark.as_bytes(), &utf16[..]] {
        assert_eq!(verify(bytes), Ok(key().public()));
        assert_eq!(Receipt::read(bytes).unwrap().text(), text);
    }
    assert_eq!(verify(crlf.replace("late: no", "late: yes").as_bytes()), Err(ReceiptError::Changed));
}

#[test]
fn file_name_cannot_inject_lines() {
    let mut forged = submission();
    forged.files[0].name = "a\nlate: yes\nfile: b".into();
    let text = sign("C", &forged, &key());
    let receipt = Receipt::read(text.as_bytes()).unwrap();
    assert_eq!(receipt.field("late"), Some("no"));
    assert_eq!(receipt.fields().filter(|(name, _)| *name == "late").count(), 1);
}

#[test]
fn comparison_ignores_signing_key() {
    let read = |submission: &Submission, seed| {
        Receipt::read(sign("C", submission, &SigningKey::from_seed(&[seed; 32])).as_bytes()).unwrap()
    };
    assert_eq!(read(&submission(), 1).differences(&read(&submission(), 2)), []);
    let late = Submission { late: true, ..submission() };
    assert_eq!(read(&submission(), 1).differences(&read(&late, 1)), [("late: no", "late: yes")]);
}

#[test]
fn comparison_identifies_student_by_id() {
    let read = |username: &str, user_id: &str| {
        let submitter = Some(PersonRef { user_id: user_id.into(), username: username.into(), name: String::new() });
        Receipt::read(sign("C", &Submission { submitter, ..submission() }, &key()).as_bytes()).unwrap()
    };
    assert_eq!(read("ada", "01A").differences(&read("lovelace", "01A")), []);
    assert_eq!(read("ada", "01A").differences(&read("ada", "01B")), [("student: ada 01A", "student: ada 01B")]);
}

/// A single-byte edit to a receipt.
#[derive(Clone, Debug)]
enum Change {
    Set(u8),
    Remove,
    Insert(u8),
}

fn change() -> impl Strategy<Value = Change> {
    prop_oneof![any::<u8>().prop_map(Change::Set), Just(Change::Remove), any::<u8>().prop_map(Change::Insert)]
}

proptest! {
    #[test]
    fn any_byte_edit_fails_verification(
        at in any::<prop::sample::Index>(), change in change(), name in "\\PC{0,12}", text in "\\PC{0,8}",
    ) {
        let mut submission = submission();
        submission.files[0].name = name;
        submission.text = text;
        let original = sign("01K4CLUSTER", &submission, &key()).into_bytes();
        prop_assert_eq!(verify(&original), Ok(key().public()));
        let mut bytes = original.clone();
        let at = at.index(bytes.len());
        match change {
            Change::Set(byte) => bytes[at] = byte,
            Change::Remove => drop(bytes.remove(at)),
            Change::Insert(byte) => bytes.insert(at, byte),
        }
        prop_assume!(bytes != original);
        prop_assert!(verify(&bytes).is_err(), "{}", String::from_utf8_lossy(&bytes));
    }
}

#[test]
fn any_bit_flip_fails_verification() {
    let original = sign("01K4CLUSTER", &submission(), &key()).into_bytes();
    for at in 0..original.len() {
        for bit in 0..8 {
            let mut bytes = original.clone();
            bytes[at] ^= 1 << bit;
            assert!(verify(&bytes).is_err(), "byte {at}, bit {bit}");
        }
    }
}
