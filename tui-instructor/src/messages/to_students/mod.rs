//! Writes to one student or to those in a list, in private threads or through the user's mail program.

pub mod form;
pub mod keys;
pub mod screen;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// Windows and some mail programs cut a longer link, which would drop recipients without a word.
const MAX_LINK_BYTES: usize = 2_000;
/// What a `mailto:` link must escape in a header's value (RFC 6068, section 2).
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'@');

#[derive(Clone, Debug, PartialEq)]
struct Recipient {
    person: v1::PersonRef,
    /// `None` if the account has none, or the user may not see it.
    address: Option<String>,
}

/// Returns true for the number that stands for a student while grading is anonymous.
fn is_pseudonym(person: &v1::PersonRef) -> bool {
    person.user_id == person.username
}

/// Lists each student once, with their address from the roster. A limited TA's roster has only their own sections.
fn recipients(students: &[v1::PersonRef], roster: &[v1::Enrollment]) -> Vec<Recipient> {
    let mut addresses = BTreeMap::new();
    for member in roster.iter().filter(|member| !member.email.is_empty()) {
        if let Some(person) = &member.person {
            addresses.insert(&person.user_id, &member.email);
        }
    }

    let mut listed = BTreeSet::new();
    let mut recipients = Vec::new();
    for person in students {
        if listed.insert(&person.user_id) {
            let address = addresses.get(&person.user_id).copied().cloned();
            recipients.push(Recipient { person: person.clone(), address });
        }
    }
    recipients
}

/// Returns the link that starts an email, or `None` if it would be too long. The addresses are all in Bcc, so that no
/// student learns who else gets it.
fn mailto(addresses: &[&str], subject: &str) -> Option<String> {
    let escape = |value: &str| utf8_percent_encode(value, ESCAPED).to_string();
    let bcc: Vec<String> = addresses.iter().copied().map(escape).collect();

    let link = format!("mailto:?bcc={}&subject={}", bcc.join(","), escape(subject));
    (link.len() <= MAX_LINK_BYTES).then_some(link)
}

/// Says who got a message, and in which threads.
pub fn describe_sent(course: &str, numbers: &[u64]) -> String {
    match numbers {
        [first, .., last] => format!("Sent to {} students, as {course}/{first} to {course}/{last}.", numbers.len()),
        _ => format!("Sent as {course}/{}.", numbers.first().unwrap_or(&0)),
    }
}
