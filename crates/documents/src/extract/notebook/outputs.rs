//! Converts the outputs of a cell to text. Pictures and the data of interactive plots are skipped.

use serde::de::{MapAccess, SeqAccess};

use super::json::{self, Sink};
use crate::extract::sanitise;

/// The formats that can be shown as text, best first.
const READABLE: [&str; 6] = ["text/markdown", "text/plain", "text", "text/latex", "latex", "application/json"];

/// The text of all outputs of a cell. Each line ends with a newline.
#[derive(Default)]
pub struct Outputs(pub String);

impl Sink for Outputs {
    fn element<'de, A: SeqAccess<'de>>(&mut self, array: &mut A) -> Result<bool, A::Error> {
        let mut output = Output::default();
        let found = json::element(array, &mut output)?;
        let text = output.into_text();
        if !text.is_empty() {
            self.0.push_str(&text);
            self.0.push('\n');
        }
        Ok(found)
    }
}

/// One output of a notebook cell, such as printed text, a result or an error.
#[derive(Default)]
struct Output {
    kind: String,
    error_name: String,
    error_value: String,
    traceback: Traceback,
    data: Option<Formats>,
    /// The output's remaining fields. They hold the text of a stream output and, in notebook format 3, the output data.
    inline: Formats,
}

impl Sink for Output {
    fn field<'de, A: MapAccess<'de>>(&mut self, key: &str, object: &mut A) -> Result<(), A::Error> {
        match key {
            "output_type" => json::value(object, &mut self.kind),
            "ename" => json::value(object, &mut self.error_name),
            "evalue" => json::value(object, &mut self.error_value),
            "traceback" => json::value(object, &mut self.traceback),
            "data" => json::value(object, self.data.insert(Formats::default())),
            _ => self.inline.field(key, object),
        }
    }
}

impl Output {
    fn into_text(self) -> String {
        let raw = match &*self.kind {
            "error" | "pyerr" if self.traceback.0.is_empty() => format!("{}: {}", self.error_name, self.error_value),
            "error" | "pyerr" => self.traceback.0,
            _ => self.data.unwrap_or(self.inline).into_text(),
        };
        let mut text = String::new();
        for line in strip_ansi_codes(&raw).lines() {
            text.push_str(as_overwritten(line));
            text.push('\n');
        }
        sanitise(text.trim_end())
    }
}

/// The text of a traceback. The file stores its lines without newlines.
#[derive(Default)]
struct Traceback(String);

impl Sink for Traceback {
    fn element<'de, A: SeqAccess<'de>>(&mut self, array: &mut A) -> Result<bool, A::Error> {
        let found = json::element(array, &mut self.0)?;
        if found {
            self.0.push('\n');
        }
        Ok(found)
    }
}

/// The alternative representations of one cell output, such as `text/plain` and `image/png`.
#[derive(Default)]
struct Formats {
    has_picture: bool,
    /// The output's text in each format, in the order of [`READABLE`].
    readable: [String; READABLE.len()],
    /// The name of the output's first format, such as `text/html`. It is shown if no format is readable.
    first: Option<String>,
}

impl Sink for Formats {
    fn field<'de, A: MapAccess<'de>>(&mut self, key: &str, object: &mut A) -> Result<(), A::Error> {
        self.has_picture |= key.starts_with("image/") || matches!(key, "png" | "jpeg" | "svg");
        if key.contains('/') || key == "html" {
            self.first.get_or_insert_with(|| key.to_owned());
        }
        match READABLE.iter().position(|format| *format == key) {
            Some(index) => json::value(object, &mut self.readable[index]),
            None => json::skip(object),
        }
    }
}

impl Formats {
    /// Returns the text in the best readable format. If no format is readable, returns a description of the kind of
    /// output.
    fn into_text(self) -> String {
        if self.has_picture {
            return "(a picture)".into();
        }
        let readable = self.readable.into_iter().find(|text| !text.trim().is_empty());
        let named = self.first.map(|format| format!("(an output that only a notebook shows: {format})"));
        readable.or(named).unwrap_or_default()
    }
}

/// Removes ANSI escape sequences, such as colour codes.
fn strip_ansi_codes(text: &str) -> String {
    let mut pieces = text.split("\u{1b}[");
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        // An escape sequence ends at the first character in the range `@` to `~`.
        let end = piece.find(|c: char| ('@'..='~').contains(&c));
        plain.push_str(end.map_or(piece, |end| &piece[end + 1..]));
    }
    plain
}

/// Returns the final state of a line that was rewritten with carriage returns, as progress bars do.
fn as_overwritten(line: &str) -> &str {
    line.rsplit('\r').find(|part| !part.is_empty()).unwrap_or_default()
}
