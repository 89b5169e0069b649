//! Hides formulas from the Markdown parser, which would treat characters such as `*` and `\` as markup.
//!
//! The parser's own math option is not enough. The parser looks for lists and table cells before it looks for formulas,
//! so it can split a formula apart.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::ops::Range;

use pulldown_cmark::{Event, LinkType, Options, Parser, Tag};

/// The delimiter of the placeholders that replace formulas during parsing. A placeholder is this character, the
/// formula's index, and this character again. Unicode reserves the character for a program's internal use.
const FENCE: char = '\u{fdd0}';

/// A formula that was taken out of a document.
#[derive(Debug)]
pub struct Formula {
    /// The formula as it was typed, with its delimiters.
    pub typed: String,
    /// The formula in Unicode, if it could be converted.
    pub converted: Option<String>,
    /// True if the formula is displayed on separate lines instead of inline.
    pub display: bool,
}

/// The formulas of a document.
#[derive(Debug, Default)]
pub struct Formulas(Vec<Formula>);

impl Formulas {
    /// Replaces each formula in `markdown` with a placeholder.
    pub fn hide(markdown: &str, options: Options) -> (Cow<'_, str>, Self) {
        if !markdown.contains(['$', '\\']) {
            return (markdown.into(), Self::default());
        }
        let markdown = markdown.replace(FENCE, "");
        let (mut hidden, mut formulas, mut end) = (String::new(), Vec::new(), 0);
        for found in lectern_documents::math::find(&markdown, &code_ranges(&markdown, options)) {
            let before = &markdown[end..found.range.start];
            let _ = write!(hidden, "{before}{FENCE}{}{FENCE}", formulas.len());
            let in_quote = || {
                let line = markdown[..found.range.start].rsplit('\n').next().unwrap_or_default();
                line.trim_start().starts_with('>')
            };
            let unquoted = |text: &str| {
                if text.contains('\n') && in_quote() { strip_quote_marks(text) } else { text.to_owned() }
            };
            formulas.push(Formula {
                typed: unquoted(&markdown[found.range.clone()]),
                converted: lectern_documents::math::latex_to_unicode(&unquoted(&markdown[found.body.clone()])),
                display: found.display,
            });
            end = found.range.end;
        }
        hidden.push_str(&markdown[end..]);
        (hidden.into(), Self(formulas))
    }

    /// Splits `text` at its placeholders. Returns each piece of text with the formula that follows it.
    pub fn split<'a>(&'a self, text: &'a str) -> impl Iterator<Item = (&'a str, Option<&'a Formula>)> {
        let mut pieces = text.split(FENCE);
        std::iter::from_fn(move || {
            let piece = pieces.next()?;
            let index = pieces.next().and_then(|index| index.parse::<usize>().ok());
            Some((piece, index.and_then(|index| self.0.get(index))))
        })
    }

    /// Puts the formulas back into `text`, as they were typed.
    pub fn restore(&self, text: &str) -> String {
        self.split(text).flat_map(|(piece, formula)| [piece, formula.map_or("", |it| it.typed.as_str())]).collect()
    }
}

/// Returns the ranges of `markdown`, such as code, in which a dollar sign doesn't start a formula.
fn code_ranges(markdown: &str, options: Options) -> Vec<Range<usize>> {
    let is_code = |event: &Event<'_>| {
        matches!(
            event,
            Event::Code(_)
                | Event::Start(
                    Tag::CodeBlock(_) | Tag::MetadataBlock(_) | Tag::Link { link_type: LinkType::Autolink, .. }
                )
        )
    };
    let events = Parser::new_ext(markdown, options).into_offset_iter();
    events.filter(|(event, _)| is_code(event)).map(|(_, range)| range).collect()
}

/// Removes the leading block quote markers (`>`) from every line except the first.
fn strip_quote_marks(text: &str) -> String {
    let lines = text.split('\n').enumerate();
    let lines = lines.map(|(at, line)| if at == 0 { line } else { line.trim_start_matches(['>', ' ']) });
    lines.collect::<Vec<_>>().join("\n")
}
