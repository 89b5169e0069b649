//! The rules that every form obeys. `FormWalk` in `tests/kit` checks them for each form of a program.

use std::panic::Location;

use super::field::{Input, LineKind};
use super::{Field, Form, MAX_OPEN_FIELDS};
use crate::render_context::RenderContext;

/// A label that ends in one of these words asks for something that exists.
const PICKED_NOUNS: [&str; 10] =
    ["account", "assignment", "grader", "group", "instructor", "member", "section", "set", "student", "team"];
/// A hint with one of these phrases asks for something that exists.
const PICKED_HINTS: [&str; 5] = ["a username", "usernames", "short names", "or group", "set of teams"];

/// A text that a field's hint suggests.
pub struct Example {
    /// The name of the field.
    pub field: String,
    /// The suggested text.
    pub text: String,
}

impl Form {
    /// Returns the place in the source that built this form.
    pub fn origin(&self) -> &'static Location<'static> {
        self.origin
    }

    /// Says which rules the form breaks as it opens. A blank form has no stored values that could unfold a field.
    pub fn broken_rules(&self, is_blank: bool, ctx: &RenderContext) -> Vec<String> {
        let is_open = |field: &Field| !matches!(field.input, Input::More) && self.is_shown(field);
        let open = self.questions().filter(|it| it.iter().any(is_open) && (is_blank || !it.iter().any(Field::is_set)));
        let open: Vec<&str> = open.map(|question| &*question[0].label).collect();

        let mut broken = Vec::new();
        if open.len() > MAX_OPEN_FIELDS {
            broken.push(format!("opens with {open:?}"));
        }
        for field in &self.fields {
            broken.extend(field.broken_rules(ctx).into_iter().map(|rule| format!("`{}` {rule}", field.name)));
        }
        broken
    }

    /// Returns the examples of the fields that can be typed into now.
    pub fn examples(&self) -> Vec<Example> {
        let mut all = Vec::new();
        for field in self.fields.iter().filter(|field| self.applies(field)) {
            all.extend(examples(&field.hint).into_iter().map(|text| Example { field: field.name.clone(), text }));
        }
        all
    }

    /// Fills the empty required fields with something that they accept, so that sending gets past them.
    pub fn fill_required(&mut self, ctx: &RenderContext) {
        for field in self.fields.iter_mut().filter(|field| field.required && field.raw().is_empty()) {
            let mut texts = examples(&field.hint).into_iter().chain(["1".into(), "2030-01-01".into()]);
            let text = texts.find(|text| field.refusal(text, ctx).is_none());
            field.set(&text.unwrap_or_default());
            field.choose(0);
        }
    }

    /// Returns the error that a field shows.
    pub fn error(&self, name: &str) -> Option<String> {
        self.fields.iter().find(|field| field.name == name)?.error.clone()
    }
}

impl Field {
    fn broken_rules(&self, ctx: &RenderContext) -> Vec<String> {
        let is_line = matches!(self.input, Input::Line(..));
        let mut broken = Vec::new();
        if has_key_and_value(&self.hint) || (is_line && has_key_and_value(&self.initial)) {
            broken.push("needs key=value".into());
        }
        let spells_out_empty = self.initial == "none" || self.hint.ends_with(&format!("empty: {}", self.initial));
        if is_line && (spells_out_empty || self.hint.contains("or none")) {
            broken.push("holds \"none\" as text".into());
        }
        if matches!(self.input, Input::Line(LineKind::Text, _)) && self.asks_for_existing_thing() {
            broken.push("must be a picker".into());
        }
        if is_line && !self.initial.is_empty() && !self.is_selected {
            broken.push("adds typed text to its default".into());
        }

        let own_value = Some(self.initial.clone()).filter(|value| is_line && !value.is_empty());
        for text in examples(&self.hint).into_iter().chain(own_value) {
            broken.extend(self.refusal(&text, ctx).map(|why| format!("refuses `{text}`: {why}")));
        }
        broken
    }

    fn asks_for_existing_thing(&self) -> bool {
        let label = self.label.to_lowercase();
        let noun = label.rsplit(' ').next().unwrap_or_default().trim_end_matches('s');
        PICKED_NOUNS.contains(&noun) || PICKED_HINTS.iter().any(|phrase| self.hint.contains(phrase))
    }
}

/// Finds `a=b`, but not a comparison such as `a >= b`.
fn has_key_and_value(text: &str) -> bool {
    text.as_bytes().windows(3).any(|it| it[1] == b'=' && it[0].is_ascii_alphanumeric() && it[2].is_ascii_alphanumeric())
}

/// Reads the examples in a hint. `such as a, b or c` has three, and `such as: a, b` has one.
pub(super) fn examples(hint: &str) -> Vec<String> {
    let Some((_, rest)) = hint.split_once("such as") else { return Vec::new() };
    let cut = |text: &str, ends: &[&str]| {
        let end = ends.iter().filter_map(|end| text.find(end)).min().unwrap_or(text.len());
        text[..end].trim().to_owned()
    };

    if let Some(whole) = rest.strip_prefix(':') {
        return cut(whole, &["; empty", ". "]).split(", or ").map(str::to_owned).collect();
    }
    let list = cut(rest, &[";", ": ", ". "]).replace(" or ", ", ");
    list.split(", ").map(|example| cut(example, &[" ("])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theme::ThemeName;

    #[test]
    fn reads_examples_from_hints() {
        assert_eq!(examples("such as 0, 48h or 5wd (working days); empty: never"), ["0", "48h", "5wd"]);
        assert_eq!(examples("such as: 10% per day; after 3 days, no credit"), ["10% per day; after 3 days, no credit"]);
        assert_eq!(examples("such as: total, or sum(bonus); empty: any"), ["total", "sum(bonus)"]);
    }

    #[test]
    fn finds_each_broken_rule() {
        let ctx = RenderContext::new(ThemeName::Mono, true);
        let form = Form::new([
            Field::text("steps", "Steps").hint("such as deduct=10"),
            Field::text("limit", "Limit").value("none"),
            Field::text("only", "Only for sections"),
            Field::points("points", "Points").hint("such as ten"),
        ]);
        let broken = form.broken_rules(true, &ctx);
        let expected = ["`steps` needs key", "`limit` holds", "`only` must be a picker", "`points` refuses `ten`"];
        assert!(
            broken.len() == 4 && broken.iter().zip(expected).all(|(it, start)| it.starts_with(start)),
            "{broken:?}"
        );

        let long = Form::new((0..7).map(|at| Field::text(format!("f{at}"), "Text").required()));
        assert!(long.broken_rules(true, &ctx)[0].starts_with("opens with"));
    }
}
