use proptest::prelude::*;

use super::*;
use crate::store::hex::from_hex;

#[test]
fn page_size_has_default_and_maximum() {
    for (requested, rows) in [(0, 50), (1, 1), (500, 500), (501, 500), (u32::MAX, 500)] {
        assert_eq!(PageRequest::new(requested, "").unwrap().rows, rows);
    }
}

#[test]
fn only_full_page_has_next_token() {
    let page = PageRequest::new(2, "").unwrap();
    assert_eq!(page.after, None);
    let token = page.next_token(2, Some(b"key"));
    assert_eq!(PageRequest::new(2, &token).unwrap().after.as_deref(), Some(&b"key"[..]));
    assert_eq!((page.next_token(1, Some(b"key")), page.next_token(0, None)), (String::new(), String::new()));
}

#[test]
fn rejects_malformed_page_token() {
    for token in ["x", "abc", "é", "0 "] {
        assert!(PageRequest::new(0, token).is_err(), "{token}");
    }
}

proptest! {
    #[test]
    fn hex_round_trips(bytes in proptest::collection::vec(any::<u8>(), 0..40)) {
        prop_assert_eq!(from_hex(&to_hex(&bytes)), Some(bytes));
    }
}
