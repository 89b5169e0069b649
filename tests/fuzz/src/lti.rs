//! The fuzz target for what a teacher pastes, and what Moodle sends.

use lectern_frontend::lti::{Address, Cell, Certificates, Column, Member, PrivateKey, next_page};

use crate::round_trip::assert_display_round_trip;

/// Parses a tool's address, a `Link` header, the parts of a link file, and the rows of Moodle's lists.
pub(crate) fn lti(bytes: &[u8]) {
    if let Ok(certificates) = Certificates::parse(bytes) {
        assert_eq!(Certificates::try_from(String::from(certificates.clone())).ok(), Some(certificates));
    }
    drop(serde_json::from_slice::<Vec<Member>>(bytes));
    drop(serde_json::from_slice::<Vec<Column>>(bytes));
    drop(serde_json::from_slice::<Vec<Cell>>(bytes));

    let text = String::from_utf8_lossy(bytes);
    drop(PrivateKey::try_from(text.to_string()));
    assert_display_round_trip::<Address>(&text);
    if let Some(target) = next_page(&text) {
        assert!(text.contains(&format!("<{target}>")) && text.to_lowercase().contains("next"), "{target}");
    }
}
