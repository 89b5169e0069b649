//! Decides which fields a form opens with. The others wait behind the More row.

use super::field::Input;
use super::{Field, Form};

/// A form opens with at most this many fields, apart from those that are set.
pub const MAX_OPEN_FIELDS: usize = 6;

/// How a field takes part in folding.
#[derive(Default)]
pub(super) struct Folding {
    /// The value that counts as not set.
    pub(super) usual: String,
    /// Whether the field is behind the More row when the form opens.
    pub(super) is_folded: bool,
    pub(super) is_continuation: bool,
}

impl Field {
    /// Names the value that counts as not set, if that is not the empty text, the first option or "no".
    #[must_use]
    pub fn usually(mut self, value: &str) -> Self {
        value.clone_into(&mut self.folding.usual);
        self
    }

    /// Treats the initial value as a mere suggestion, so that the field may still be folded.
    #[must_use]
    pub fn suggested(mut self) -> Self {
        self.folding.usual = self.raw();
        self
    }

    /// Makes this field a part of the one above it, such as the next row of a list. They count and fold as one.
    #[must_use]
    pub fn continuing(mut self) -> Self {
        self.folding.is_continuation = true;
        self
    }

    /// Returns true if the form opened with an unusual value in this field.
    pub(super) fn is_set(&self) -> bool {
        !self.initial.is_empty() && self.initial != self.folding.usual
    }
}

impl Form {
    /// Returns each field with its continuations.
    pub(super) fn questions(&self) -> impl Iterator<Item = &[Field]> {
        self.fields.chunk_by(|_, next| next.folding.is_continuation)
    }

    /// Moves the fields that don't fit into the first six, and those already marked as folded, behind a More row.
    /// Required and set fields stay.
    pub(super) fn fold(&mut self) {
        let is_asked = |question: &[Field]| question.iter().any(|field| self.applies(field));
        let is_required = |question: &[Field]| question.iter().any(|field| field.required);
        let required = self.questions().filter(|it| is_required(it) && is_asked(it)).count();
        let mut free = MAX_OPEN_FIELDS.saturating_sub(required);

        let mut folded = Vec::new();
        for question in self.questions() {
            // A field that only appears after some answer takes no place.
            let fits = !question[0].folding.is_folded && (free > 0 || !is_asked(question));
            if fits && is_asked(question) && !is_required(question) {
                free -= 1;
            }
            let stays = fits || is_required(question) || question.iter().any(Field::is_set);
            folded.extend(question.iter().map(|_| !stays));
        }

        for (field, is_folded) in self.fields.iter_mut().zip(folded) {
            field.folding.is_folded = is_folded;
        }
        self.fields.sort_by_key(|field| field.folding.is_folded);
        if let Some(first) = self.fields.iter().position(|field| field.folding.is_folded) {
            self.fields.insert(first, Field::more());
        }
    }

    /// Returns the fields that the More row would reveal.
    pub(super) fn hidden(&self) -> impl Iterator<Item = &Field> {
        self.fields.iter().filter(|field| field.folding.is_folded && !self.is_unfolded && self.applies(field))
    }

    /// Returns true if the field is on the screen, or can be scrolled to.
    pub(super) fn is_shown(&self, field: &Field) -> bool {
        match field.input {
            Input::More => self.hidden().next().is_some(),
            _ => (self.is_unfolded || !field.folding.is_folded) && self.applies(field),
        }
    }

    /// Replaces the More row by its fields, and focuses the first of them.
    pub(super) fn unfold(&mut self) {
        let first = self.hidden().next().map(|field| self.index(&field.name));
        if let Some(first) = first {
            self.focus_at(first);
        }
    }
}
