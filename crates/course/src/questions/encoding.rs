//! Decodes question files into text and normalises their line endings.

use std::borrow::Cow;

use lectern_base::encoding::EncodingWarning;

use crate::questions::Problem;

pub(crate) struct Decoded<'a> {
    /// The text, with `\n` line endings.
    pub text: Cow<'a, str>,
    /// Set if the encoding is uncertain. Points to the first line whose characters may be wrong.
    pub warning: Option<Problem>,
}

/// Detects a file's encoding and decodes it.
pub(crate) fn decode(bytes: &[u8]) -> Decoded<'_> {
    let decoded = lectern_base::encoding::decode(bytes);
    let warning =
        decoded.warning().map(|EncodingWarning { line, message }| Problem::new(line, format!("the file {message}")));
    Decoded { text: normalise_newlines(decoded.text), warning }
}

fn normalise_newlines(text: Cow<'_, str>) -> Cow<'_, str> {
    if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n").into() } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warning_has_correct_line_despite_mixed_line_endings() {
        let decoded = decode(b"one\r\ntwo\rthree \x93caf\xe9\x94");
        assert_eq!((&*decoded.text, decoded.warning.map(|doubt| doubt.line)), ("one\ntwo\nthree “café”", Some(3)));
    }
}
