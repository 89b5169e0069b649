//! Writes, parses and verifies the text of a receipt.

use std::fmt::Write as _;

use jiff::Timestamp;
use lectern_proto::v1::Submission;

use crate::receipt::key::from_hex;
use crate::receipt::{PublicKey, SigningKey, to_hex};

const HEADING: &str = "Lectern receipt, format 1";
const SIGNATURE: &str = "signature: ";
/// The length of a signature, in hexadecimal digits.
const SIGNATURE_DIGITS: usize = 128;

/// The maximum size of a receipt. It is large enough for 500 files with names of maximum length.
pub const MAX_RECEIPT_BYTES: u64 = 1 << 20;

/// The reason why a receipt is invalid or can't be verified.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReceiptError {
    /// The input is not in the receipt format.
    #[error("this is not a receipt: {0}")]
    NotAReceipt(&'static str),
    /// The receipt was signed with an unknown key. Contains the key's id.
    #[error("it is signed with key {0}, which is not known here, so it can't be verified")]
    UnknownKey(String),
    /// The signature doesn't match the receipt's content.
    #[error("this is not what the server signed: the receipt was changed or forged")]
    Changed,
}

/// Builds and signs the receipt for a stored submission.
pub fn sign(cluster_id: &str, submission: &Submission, key: &SigningKey) -> String {
    let text = receipt_body(cluster_id, submission, &key.public().id());
    let signature = to_hex(key.sign(text.as_bytes()));
    format!("{text}{SIGNATURE}{signature}\n")
}

/// Builds the part of the receipt that the signature covers, which is everything but the last line.
fn receipt_body(cluster_id: &str, submission: &Submission, key_id: &str) -> String {
    let student = submission.submitter.clone().unwrap_or_default();
    let mut text = format!("{HEADING}\n");
    let mut write_field = |name: &str, value: &str| {
        let _ = writeln!(text, "{name}: {}", escape_control_chars(value));
    };
    write_field("cluster", cluster_id);
    write_field("course", &submission.course_slug);
    write_field("assignment", &submission.assignment_slug);
    write_field("student", &format!("{} {}", student.username, student.user_id));
    write_field("attempt", &submission.attempt.to_string());
    write_field("submission", &submission.submission_id);
    if let Some(staff) = submission.by_staff.as_ref().and_then(|it| it.staff.as_ref()) {
        write_field("submitted by staff", &format!("{} {}", staff.username, staff.user_id));
    }
    write_field("handed in", &format_time(submission.submitted_at_ms));
    write_field("stored", &format_time(submission.stamped_at_ms));
    if let Some(unconfirmed_at_ms) = submission.unconfirmed_at_ms {
        write_field("time", &format!("unconfirmed; the server's clock said {}", format_time(unconfirmed_at_ms)));
    }
    write_field("due", &submission.due_at_ms.map_or_else(|| "no date".into(), format_time));
    write_field("late", if submission.late { "yes" } else { "no" });
    write_field("log", &format!("index {}, term {}", submission.index, submission.term));
    write_field("digests", "BLAKE3");
    if !submission.text_digest.is_empty() {
        write_field("text", &format!("{} {}", to_hex(&submission.text_digest), submission.text.len()));
    }
    for file in &submission.files {
        write_field("file", &format!("{} {} {}", to_hex(&file.digest), file.size, file.name));
    }
    write_field("key", key_id);
    text
}

/// Formats Unix milliseconds as a UTC timestamp, with fractional seconds only if needed.
fn format_time(ms: i64) -> String {
    Timestamp::from_millisecond(ms).map_or_else(|_| format!("{ms} ms"), |time| time.to_string())
}

/// Escapes control characters, so that a value such as a file name can't inject a line into the receipt.
fn escape_control_chars(value: &str) -> String {
    value.chars().flat_map(|c| if c.is_control() { c.escape_unicode().collect() } else { vec![c] }).collect()
}

/// Decodes a receipt that may have been saved on Windows or sent by email, and converts line endings if they are all CRLF.
fn decode(bytes: &[u8]) -> Option<String> {
    let text = lectern_base::encoding::decode(bytes).unless_binary()?;
    let is_crlf = text.matches("\r\n").count() == text.matches('\n').count();
    Some(if is_crlf { text.replace("\r\n", "\n") } else { text.into_owned() })
}

/// A parsed receipt. Don't trust its content until [`Receipt::verify`] succeeds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Receipt {
    signed: String,
    signature: Vec<u8>,
}

impl Receipt {
    /// Parses a receipt without verifying its signature.
    pub fn read(bytes: &[u8]) -> Result<Self, ReceiptError> {
        let malformed = ReceiptError::NotAReceipt;
        if bytes.len() as u64 > MAX_RECEIPT_BYTES {
            return Err(malformed("it is too large"));
        }
        let text = decode(bytes).ok_or(malformed("it is not text"))?;
        if text.lines().next() != Some(HEADING) {
            return Err(malformed("its first line is wrong"));
        }
        let without_newline = text.strip_suffix('\n').ok_or(malformed("its last line is incomplete"))?;
        let (before, last) = without_newline.rsplit_once('\n').ok_or(malformed("it has no signature"))?;
        let digits = last.strip_prefix(SIGNATURE).filter(|digits| digits.len() == SIGNATURE_DIGITS);
        let signature = digits.and_then(from_hex).ok_or(malformed("its last line is not a signature"))?;
        Ok(Self { signed: format!("{before}\n"), signature })
    }

    /// Returns the receipt's text as it was issued.
    pub fn text(&self) -> String {
        format!("{}{SIGNATURE}{}\n", self.signed, hex::encode(&self.signature))
    }

    /// Returns the value of the first field with the given name, such as `attempt`.
    pub fn field(&self, name: &str) -> Option<&str> {
        self.fields().find(|(field_name, _)| *field_name == name).map(|(_, value)| value)
    }

    /// Returns all signed fields as (name, value) pairs, in order.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &str)> {
        self.signed.lines().skip(1).filter_map(|line| line.split_once(": "))
    }

    /// Returns the id of the key that the receipt claims to be signed with.
    pub fn key_id(&self) -> &str {
        self.field("key").unwrap_or_default()
    }

    /// Verifies the signature against `keys`, and returns the key that signed the receipt.
    pub fn verify(&self, keys: &[PublicKey]) -> Result<PublicKey, ReceiptError> {
        let candidates: Vec<&PublicKey> = keys.iter().filter(|key| key.id() == self.key_id()).collect();
        if candidates.is_empty() {
            return Err(ReceiptError::UnknownKey(self.key_id().to_owned()));
        }
        let signer = candidates.into_iter().find(|key| key.has_signed(self.signed.as_bytes(), &self.signature));
        signer.copied().ok_or(ReceiptError::Changed)
    }

    /// Compares two receipts for the same submission, and returns the lines that differ as (self, other) pairs. Ignores
    /// the signing key and usernames, which can both change after a submission.
    pub fn differences<'a>(&'a self, other: &'a Self) -> Vec<(&'a str, &'a str)> {
        let lines = |receipt: &'a Self| receipt.signed.lines().filter(|line| !line.starts_with("key: "));
        let (mut ours, mut theirs) = (lines(self), lines(other));
        let mut differing = Vec::new();
        loop {
            match (ours.next(), theirs.next()) {
                (None, None) => return differing,
                (Some(one), Some(two)) if person(one).is_some() && person(one) == person(two) => {}
                (one, two) if one != two => differing.push((one.unwrap_or("nothing"), two.unwrap_or("nothing"))),
                _ => {}
            }
        }
    }
}

/// Returns the field name and the user id, if the line names a person.
fn person(line: &str) -> Option<(&str, &str)> {
    let (field, value) = line.split_once(": ")?;
    let (_username, user_id) = value.rsplit_once(' ')?;
    matches!(field, "student" | "submitted by staff").then_some((field, user_id))
}

#[cfg(test)]
mod tests;
