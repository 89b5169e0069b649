//! Recovers the formulas and pictures of a PDF page from the positions of its glyphs and shapes.
//!
//! The text parser reads 2⁸ as `28`, and ignores pictures. A page with any mathematics or pictures is therefore
//! written again here, in the order in which it was drawn. So is a page that the parser mistakes for two columns (see
//! `columns`). Other pages keep the parser's text.
//!
//! ```text
//! ink      glyphs and shapes; `fonts` and `identify` name the glyphs
//! symbol   glyphs become symbols; accents and slashes join the symbols under them
//! bars     fractions, roots and overlines each become one symbol
//! lines    symbols are split into lines
//! row      scripts are attached, and a line becomes text
//! ```
//!
//! A formula whose layout is not understood is replaced by a mark as a whole. Distances are in ems unless noted, and
//! leave room around the values that TeX uses.

mod bars;
mod columns;
mod fonts;
mod identify;
mod ink;
mod lines;
mod pictures;
mod row;
mod symbol;

use std::collections::HashSet;

use hayro::vello_cpu::kurbo::Rect;
use lectern_documents::extract::{FORMULA_MARK, PICTURE_MARK};

pub use identify::{ParsedChar, identify, needs_parser};
pub use ink::{Glyph, Ink, Shape, ShapeKind, record};

/// The line spacing, in ems, above which two lines belong to different paragraphs.
const PARAGRAPH_GAP: f64 = 1.7;

/// A line of text with its position on the page.
struct Line {
    text: String,
    bounds: Rect,
    baseline: f64,
    size: f64,
    has_gutter: bool,
}

impl Line {
    /// Returns true for a short text within `picture`, such as a number on an axis.
    fn is_label_of(&self, picture: Rect) -> bool {
        const MAX_CHARS: usize = 16;
        const MARGIN: f64 = 12.0;
        picture.inflate(MARGIN, 0.0).contains(self.bounds.center()) && self.text.chars().count() <= MAX_CHARS
    }
}

/// Returns the text of a page. `parsed` is the text parser's output. If the glyphs can't be read, falls back to
/// `marked`, which must return that output with placeholders for its formulas.
pub fn page_text(ink: &Ink, parsed: &str, marked: impl FnOnce() -> String) -> String {
    let mut symbols = symbol::from_glyphs(&ink.glyphs);
    let is_legible =
        ink.glyphs.iter().filter(|glyph| glyph.text.is_empty() && !glyph.is_math).count() * 3 <= ink.glyphs.len();
    let pictures = pictures::find(ink, &mut symbols);
    bars::apply(&mut symbols, &ink.shapes);
    let (mut lines, mut has_formula) = (Vec::<Line>::new(), false);
    for symbols in &lines::split(&symbols) {
        let (text, is_formula) = row::line_text(symbols);
        let anchor = symbol::anchor(symbols);
        has_formula |= is_formula;
        let (baseline, size) = (anchor.baseline(anchor.size), anchor.size);
        let has_gutter = columns::has_gutter(symbols);
        lines.push(Line { text, bounds: symbol::bounds(symbols), baseline, size, has_gutter });
    }
    lines.dedup_by(|line, before| line.text == FORMULA_MARK && before.text == FORMULA_MARK);
    // Right-to-left text is drawn in reverse order. Only the text parser corrects that, so use its output for such a
    // page.
    let is_reversed = symbols.iter().any(|symbol| symbol.text().contains(is_right_to_left));
    match (is_legible && !is_reversed, pictures.is_empty()) {
        (true, true) if !has_formula && !columns::is_torn(&lines, parsed) => parsed.to_owned(),
        (true, _) if !lines.is_empty() || parsed.trim().is_empty() => join(&lines, &pictures, ink.page),
        (_, true) => marked(),
        (true, false) => format!("{}\n{PICTURE_MARK}", parsed.trim_end()),
        (false, false) => format!("{}\n{PICTURE_MARK}", marked().trim_end()),
    }
}

fn is_right_to_left(c: char) -> bool {
    matches!(c, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Returns the line index at which to insert the placeholder for `picture`. This is the picture's first label, or else
/// the line below the picture, or else the end of the page.
fn place_of(picture: Rect, lines: &[Line]) -> usize {
    let below =
        lines.iter().enumerate().filter(|(_, it)| it.bounds.y0 > picture.center().y && it.bounds.x0 < picture.x1);
    let nearest = below.min_by(|(_, one), (_, other)| one.baseline.total_cmp(&other.baseline)).map(|(at, _)| at);
    lines.iter().position(|line| line.is_label_of(picture)).or(nearest).unwrap_or(lines.len())
}

/// Joins `lines` into the text of a page, inserting a placeholder for each picture. Pictures between the same two lines
/// share one placeholder.
fn join(lines: &[Line], pictures: &[Rect], page: Rect) -> String {
    // Handle slide backgrounds separately, so that the text on them isn't mistaken for a picture's labels.
    let (backgrounds, pictures): (Vec<Rect>, Vec<Rect>) = pictures.iter().partition(|it| it.area() > 0.6 * page.area());
    let places = pictures.iter().map(|picture| place_of(*picture, lines));
    let places: HashSet<usize> = places.chain(backgrounds.iter().map(|_| lines.len())).collect();
    let mut text = String::new();
    for (at, line) in lines.iter().enumerate() {
        let before = at.checked_sub(1).map(|at| &lines[at]);
        let is_next =
            before.is_some_and(|it| (0.0..PARAGRAPH_GAP).contains(&((line.baseline - it.baseline) / line.size)));
        let is_hyphenated =
            text.strip_suffix('-').is_some_and(ends_with_syllable) && line.text.starts_with(char::is_lowercase);
        let are_labels = |before: &Line| pictures.iter().any(|it| before.is_label_of(*it) && line.is_label_of(*it));
        if places.contains(&at) {
            text.extend([if at == 0 { "" } else { "\n" }, PICTURE_MARK, "\n"]);
        } else if is_next && is_hyphenated {
            text.pop();
        } else if before.is_some_and(are_labels) {
            text.push_str("; ");
        } else if at > 0 {
            text.push_str(if is_next { "\n" } else { "\n\n" });
        }
        text.push_str(&line.text);
    }
    if places.contains(&lines.len()) {
        text.extend([if lines.is_empty() { "" } else { "\n" }, PICTURE_MARK]);
    }
    text
}

/// Returns true if `text` ends with two letters. A single letter before a hyphen is a variable, as in "n-gram".
fn ends_with_syllable(text: &str) -> bool {
    text.chars().rev().take(2).filter(char::is_ascii_alphabetic).count() == 2
}
