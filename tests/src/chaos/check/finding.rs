//! Describes a violation found in a history, with the operations that demonstrate it.

use std::fmt;

use super::history::{Entry, Nanos};

/// One operation, formatted for the table in a violation report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The client that sent the request.
    pub client: u32,
    /// The node that the request was sent to.
    pub node: u32,
    /// When the request was sent.
    pub call: Nanos,
    /// When the response arrived, if it did.
    pub end: Option<Nanos>,
    /// A description of the request.
    pub op: String,
    /// A description of the response.
    pub answer: String,
}

impl<O: fmt::Display, R: fmt::Display> From<&Entry<O, R>> for Row {
    fn from(entry: &Entry<O, R>) -> Self {
        Self {
            client: entry.client,
            node: entry.node,
            call: entry.call,
            end: entry.end.as_ref().map(|(at, _)| *at),
            op: entry.op.to_string(),
            answer: entry.ret().map_or_else(|| "no answer".into(), ToString::to_string),
        }
    }
}

/// A consistency violation: behaviour that no order of the operations can explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The affected key.
    pub key: String,
    /// A one-sentence description of the violation.
    pub message: String,
    /// The smallest part of the history that demonstrates the violation.
    pub rows: Vec<Row>,
}

impl Finding {
    /// Creates a finding, sorting the rows by time.
    pub fn new(key: &str, message: impl Into<String>, mut rows: Vec<Row>) -> Self {
        rows.sort_by_key(|row| (row.call, row.end));
        Self { key: key.into(), message: message.into(), rows }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}: {}", self.key, self.message)?;
        if self.rows.is_empty() {
            return Ok(());
        }
        let width = self.rows.iter().map(|row| row.op.chars().count()).max().unwrap_or(0).max(9);
        writeln!(f, "  {:>12}  {:>12}  client  node  {:<width$}  answer", "from ms", "to ms", "operation")?;
        for row in &self.rows {
            let end = row.end.map_or_else(|| "-".into(), millis);
            writeln!(
                f,
                "  {:>12}  {end:>12}  {:>6}  {:>4}  {:<width$}  {}",
                millis(row.call),
                row.client,
                row.node,
                row.op,
                row.answer
            )?;
        }
        Ok(())
    }
}

fn millis(at: Nanos) -> String {
    format!("{}.{:03}", at / 1_000_000, at / 1_000 % 1_000)
}
