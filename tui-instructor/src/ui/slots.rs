//! Lists inside a form, such as a question's options. Each row has numbered fields, and filling the last row adds one.

use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

/// How many rows the user can add before saving.
const SPARE_ROWS: usize = 12;

/// The rows of one list. A row counts if its first field has text.
#[derive(Clone, Copy)]
pub struct Slots {
    name: &'static str,
    count: usize,
}

impl Slots {
    pub fn new(name: &'static str, existing: usize) -> Self {
        Self { name, count: existing + SPARE_ROWS }
    }

    pub fn rows(self) -> std::ops::Range<usize> {
        0..self.count
    }

    /// Returns the name of a row's field. `part` is empty for the first field.
    pub fn field(self, row: usize, part: &str) -> String {
        format!("{}-{row}{part}", self.name)
    }

    pub fn text(self, form: &Form, row: usize, part: &str) -> String {
        form.text(&self.field(row, part))
    }

    pub fn is_filled(self, form: &Form, row: usize) -> bool {
        !self.text(form, row, "").trim().is_empty()
    }

    /// Returns true for the rows up to the one after the last filled row, and for the row with the focus.
    pub fn is_shown(self, form: &Form, row: usize) -> bool {
        row == 0 || form.focused() == self.field(row, "") || (row - 1..self.count).any(|row| self.is_filled(form, row))
    }

    pub fn filled(self, form: &Form) -> impl Iterator<Item = usize> {
        self.rows().filter(move |row| self.is_filled(form, *row))
    }
}

/// Makes the first field of a row a part of its list, which counts as one field of the form.
pub fn in_list(row: usize, field: Field) -> Field {
    if row == 0 { field } else { field.continuing() }
}

/// Builds a field with one line, or with several if `value` needs them.
pub fn text_field(name: impl Into<String>, label: impl Into<String>, value: &str) -> Field {
    if text::clean(value) == value { Field::text(name, label) } else { Field::body(name, label).rows(2) }.value(value)
}
