//! Messages for users. A message isn't stored as a finished sentence. It is stored as a *phrase*: the name of a
//! template, plus the values for its placeholders.
//!
//! The node that answers a request renders the sentence, so the wording can change without a new format. Phrase
//! names and the order of their values are part of the replicated state, and must never change.
//!
//! | file | contents |
//! |---|---|
//! | `because/` | refusals, by subject |
//! | `rows.rs` | errors and results for the rows of an imported file |
//! | `audit_messages.rs` | subjects, values and reasons in the audit log, and descriptions of changes |
//! | `names.rs` | display names of states, roles and fields |
//!
//! In a sentence template, `{name}` inserts a value. `{size byte}` inserts a count with its noun: `1 byte`, `2 bytes`.

#[macro_use]
mod catalog;
pub(crate) mod audit_messages;
pub(crate) mod because;
pub(crate) mod names;
pub(crate) mod rows;

use lectern_proto::internal::v1::{ImportRows, ImportedRow, Refusal, RowProblem, Words};
use lectern_proto::v1::ImportRow;
use prost::Message;

pub(crate) use crate::store::phrases::catalog::{Phrase, phrase};
pub use crate::store::phrases::catalog::{Value, count};

/// A refusal rendered as text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sentence {
    /// The full message: what happened, followed by a semicolon and the advice, if any.
    pub message: String,
    /// The advice alone, or an empty string if the message has none.
    pub advice: String,
}

/// Renders a refusal in this release's wording. A refusal that was stored as plain text is returned unchanged.
pub fn sentence(refusal: &Refusal) -> Sentence {
    let Some(words) = &refusal.words else {
        return Sentence { message: refusal.message.clone(), advice: String::new() };
    };
    let advice = catalog::find(&words.phrase)
        .map_or_else(String::new, |phrase| catalog::fill(phrase.advice, phrase.values, &words.values, render));
    Sentence { message: render(words), advice }
}

/// Renders the error message for an invalid import row.
pub fn row_message(row: &RowProblem) -> String {
    row.words.as_ref().map_or_else(|| row.message.clone(), render)
}

/// Renders the messages for `rows` and appends the rows to an encoded import response.
pub fn append_import_rows(mut response: Vec<u8>, rows: &[ImportedRow]) -> Vec<u8> {
    // All import responses use the same field number for their rows, and Protobuf allows fields in any order.
    let rows = rows.iter().map(import_row).collect();
    response.extend(ImportRows { rows }.encode_to_vec());
    response
}

pub(crate) fn import_row(row: &ImportedRow) -> ImportRow {
    let message = row.words.as_ref().map_or_default(render);
    ImportRow { line: row.line, action: row.action, subject: row.subject.clone(), message }
}

/// Converts `words` to the two fields of a stored record: plain text and phrase (template name and values). Only one of
/// the two is set.
pub(crate) fn to_stored(words: Words) -> (String, Option<Words>) {
    let is_text = words.phrase.is_empty() && words.values.is_empty();
    if is_text { (words.text, None) } else { (String::new(), Some(words)) }
}

/// Renders a stored record's `words`, or returns its plain `text` if it has no `words`.
pub(crate) fn render_stored(text: String, words: Option<&Words>) -> String {
    words.map_or(text, render)
}

/// Returns true if `part` equals `words` or is nested anywhere inside it.
pub(crate) fn contains(words: &Words, part: &Words) -> bool {
    words == part || words.values.iter().any(|value| contains(value, part))
}

pub(crate) fn joined(separator: &str, mut values: Vec<Words>) -> Words {
    match values.len() {
        0 | 1 => values.pop().unwrap_or_default(),
        _ => Words { phrase: String::new(), text: separator.to_owned(), values },
    }
}

/// Returns a copy of `words` with `change` applied to every text, including nested values.
pub(crate) fn map(words: &Words, change: &dyn Fn(&str) -> String) -> Words {
    let values = words.values.iter().map(|value| map(value, change)).collect();
    Words { phrase: words.phrase.clone(), text: change(&words.text), values }
}

/// Renders `words` as text in this release's wording.
pub(crate) fn render(words: &Words) -> String {
    if words.phrase.is_empty() {
        return render_plain(words);
    }
    let Some(phrase) = catalog::find(&words.phrase) else {
        // The template is from a newer release. Fall back to showing its name and values.
        let values: Vec<String> = words.values.iter().map(render).collect();
        return format!("{}: {}", words.phrase.replace('_', " "), values.join(", "));
    };
    let fill = |text| catalog::fill(text, phrase.values, &words.values, render);
    let (description, advice) = (fill(phrase.says), fill(phrase.advice));
    if advice.is_empty() { description } else { format!("{description}; {advice}") }
}

fn render_plain(words: &Words) -> String {
    if words.values.is_empty() {
        return words.text.clone();
    }
    words.values.iter().map(render).collect::<Vec<_>>().join(&words.text)
}

#[cfg(test)]
mod tests;
