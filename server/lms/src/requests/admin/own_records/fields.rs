//! Builds exported records field by field.

use lectern_proto::v1::own_field::Value;
use lectern_proto::v1::{FileRef, OwnField, OwnRecord};

/// A builder for one record of a user's personal data export.
pub(super) struct Record(pub(super) OwnRecord);

impl Record {
    pub(super) fn new(kind: &str) -> Self {
        Self(OwnRecord { kind: kind.into(), ..OwnRecord::default() })
    }

    fn field(mut self, name: &str, value: Option<Value>) -> Self {
        self.0.fields.push(OwnField { name: name.into(), value });
        self
    }

    pub(super) fn text(self, name: &str, text: impl Into<String>) -> Self {
        self.field(name, Some(Value::Text(text.into())))
    }

    /// Adds an enum value as lower-case text without `prefix`. For example, `ENROLLMENT_STATE_ACTIVE` becomes `active`.
    pub(super) fn variant(self, name: &str, variant: &str, prefix: &str) -> Self {
        self.text(name, variant.trim_start_matches(prefix).to_lowercase())
    }

    pub(super) fn number(self, name: &str, number: impl TryInto<i64>) -> Self {
        self.field(name, number.try_into().ok().map(Value::Number))
    }

    pub(super) fn flag(self, name: &str, flag: bool) -> Self {
        self.field(name, Some(Value::Flag(flag)))
    }

    pub(super) fn time(self, name: &str, time_ms: impl Into<Option<i64>>) -> Self {
        self.field(name, time_ms.into().map(Value::TimeMs))
    }

    pub(super) fn points(self, name: &str, points: i64) -> Self {
        self.field(name, Some(Value::Points(points)))
    }

    pub(super) fn files(mut self, files: Vec<FileRef>) -> Self {
        self.0.files = files;
        self
    }
}
