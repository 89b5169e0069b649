//! Reads the JSON of Moodle's replies.

use lectern_base::encoding::decode;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use crate::lti::{Error, Response};

/// Error messages quote at most this much of a reply.
const MAX_REASON_CHARS: usize = 200;

/// Parses the body of a successful reply. The error doesn't quote it, because it may hold a token.
pub(crate) fn body<T: DeserializeOwned>(response: &Response) -> Result<T, Error> {
    // A PHP file that was saved with a byte order mark puts it before every reply.
    serde_json::from_str(&decode(response.body()).text)
        .map_err(|error| Error::Malformed(if error.is_data() { "unexpected fields" } else { "not JSON" }.into()))
}

/// Returns the text of a field in an error's body, or nothing if the body is a web page.
pub(crate) fn reason(response: &Response, field: &str) -> String {
    let body: Value = body(response).unwrap_or_default();
    body[field].as_str().unwrap_or_default().chars().take(MAX_REASON_CHARS).collect()
}

/// Reads a string or a number as text, and `null` as nothing. The type of an id depends on Moodle's database.
pub(crate) fn text<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(match Value::deserialize(deserializer)? {
        Value::String(text) => text,
        Value::Number(number) => number.to_string(),
        _ => String::new(),
    })
}

/// Reads a text that Moodle has escaped for a web page.
pub(crate) fn html_text<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#039;", "'"), ("&#39;", "'"), ("&amp;", "&")];
    let escaped = text(deserializer)?.trim().to_owned();
    Ok(entities.into_iter().fold(escaped, |text, (entity, character)| text.replace(entity, character)))
}
