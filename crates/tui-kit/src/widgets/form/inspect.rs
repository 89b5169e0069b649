//! Tells the simulator how to fill in a field.

use super::Form;
use super::field::{Input, LineKind};
use super::rules::examples;
use crate::render_context::RenderContext;

/// How a field is filled in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldKind {
    /// One line of text, a number or a date.
    Line,
    /// The paths of local files.
    Paths,
    /// Several lines of text.
    Body,
    /// A list to pick from.
    Picker,
    /// A choice, a toggle or the More row.
    Switch,
}

/// The field that has the cursor.
#[derive(Clone, Debug)]
pub struct FocusedField {
    /// The field's name in its form.
    pub name: String,
    /// How it is filled in.
    pub kind: FieldKind,
    /// Whether the form refuses it as it is.
    pub needs_input: bool,
    /// Texts that it accepts. The examples in its hint come first.
    pub accepted: Vec<String>,
    /// Whether the form waits for the server.
    pub is_busy: bool,
}

impl Form {
    pub(crate) fn focused_field(&self, texts: &[&str], ctx: &RenderContext) -> Option<FocusedField> {
        let field = self.fields.get(self.focused)?;
        let kind = match field.input {
            Input::Line(LineKind::Paths, _) => FieldKind::Paths,
            Input::Line(..) => FieldKind::Line,
            Input::Body(_) => FieldKind::Body,
            Input::Picker(_) => FieldKind::Picker,
            Input::Choice(..) | Input::Toggle(_) | Input::More => FieldKind::Switch,
        };

        let mut accepted = examples(&field.hint);
        accepted.extend(texts.iter().map(|text| (*text).to_owned()));
        accepted.retain(|text| field.refusal(text, ctx).is_none());

        let needs_input = field.error.is_some() || field.refusal(&field.trimmed_value(), ctx).is_some();
        Some(FocusedField { name: field.name.clone(), kind, needs_input, accepted, is_busy: self.busy })
    }
}
