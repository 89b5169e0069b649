//! A streaming writer for a JSON object. Lists are written one row per line.

use std::io::{self, Write};

use serde_json::Value;

/// A JSON object that is being written. Its members go straight to the writer and are not kept in memory.
pub(super) struct Document<'a, W: Write> {
    out: &'a mut W,
    /// Whether the object already has a member, so that the next one needs a comma.
    has_members: bool,
    has_rows: bool,
}

impl<'a, W: Write> Document<'a, W> {
    /// Opens the object.
    pub(super) fn begin(out: &'a mut W) -> io::Result<Self> {
        out.write_all(b"{")?;
        Ok(Self { out, has_members: false, has_rows: false })
    }

    pub(super) fn value(&mut self, name: &str, value: &Value) -> io::Result<()> {
        self.name(name)?;
        write!(self.out, "{value}")
    }

    /// Opens a nested object, which uses the same writer.
    pub(super) fn object(&mut self, name: &str) -> io::Result<Document<'_, W>> {
        self.name(name)?;
        Document::begin(self.out)
    }

    /// Opens a list as a member of this object.
    pub(super) fn list(&mut self, name: &str) -> io::Result<()> {
        self.name(name)?;
        self.has_rows = false;
        self.out.write_all(b"[")
    }

    /// Appends a row to the open list.
    pub(super) fn row(&mut self, row: &Value) -> io::Result<()> {
        let comma = if std::mem::replace(&mut self.has_rows, true) { "," } else { "" };
        write!(self.out, "{comma}\n{row}")
    }

    pub(super) fn end_list(&mut self) -> io::Result<()> {
        self.out.write_all(b"]")
    }

    /// Closes a nested object.
    pub(super) fn close(self) -> io::Result<()> {
        self.out.write_all(b"}")
    }

    /// Closes the top-level object and flushes the writer.
    pub(super) fn end(self) -> io::Result<()> {
        self.out.write_all(b"\n}\n")?;
        self.out.flush()
    }

    fn name(&mut self, name: &str) -> io::Result<()> {
        let comma = if std::mem::replace(&mut self.has_members, true) { "," } else { "" };
        write!(self.out, "{comma}\n{}:", Value::from(name))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn streamed_output_is_valid_json() {
        let mut out = Vec::new();
        let mut document = Document::begin(&mut out).unwrap();
        document.value("a", &json!(1)).unwrap();
        document.list("rows").unwrap();
        document.row(&json!({"n": 1})).unwrap();
        document.row(&json!({"n": 2})).unwrap();
        document.end_list().unwrap();
        let mut inner = document.object("in").unwrap();
        inner.list("none").unwrap();
        inner.end_list().unwrap();
        inner.value("b\"", &json!(null)).unwrap();
        inner.close().unwrap();
        document.value("c", &json!("x")).unwrap();
        document.end().unwrap();
        let read: Value = serde_json::from_slice(&out).unwrap();
        let expected = json!({"a": 1, "rows": [{"n": 1}, {"n": 2}], "in": {"none": [], "b\"": null}, "c": "x"});
        assert_eq!(read, expected);
    }
}
