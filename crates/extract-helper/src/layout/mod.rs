//! Recovers the text, formulas and pictures of a PDF page from the positions of its glyphs and shapes.
//!
//! ```text
//! ink      glyphs and shapes; `fonts` names the glyphs
//! symbol   glyphs become symbols; accents and slashes join the symbols under them
//! bars     fractions, roots and overlines each become one symbol
//! lines    symbols are split into lines
//! row      scripts are attached, and a line becomes text; `bidi` reverses right-to-left text
//! columns  lines are put into reading order
//! ```
//!
//! A formula whose layout is not understood is replaced by a mark as a whole. Distances are in ems unless noted, and
//! leave room around the values that TeX uses.

mod bars;
mod bidi;
mod columns;
mod fonts;
mod ink;
mod lines;
mod pictures;
mod row;
mod symbol;

use std::collections::HashSet;

use hayro::kurbo::Rect;
use lectern_documents::extract::{FORMULA_MARK, PICTURE_MARK};

pub use ink::{Caches, Glyph, Ink, Shape, ShapeKind, record};

/// The line spacing, in ems, above which two lines belong to different paragraphs.
const PARAGRAPH_GAP: f64 = 1.7;

/// A line of text with its position on the page.
struct Line {
    text: String,
    bounds: Rect,
    baseline: f64,
    size: f64,
}

impl Line {
    /// Returns true for a short text within `picture`, such as a number on an axis.
    fn is_label_of(&self, picture: Rect) -> bool {
        const MAX_CHARS: usize = 16;
        const MARGIN: f64 = 12.0;
        picture.inflate(MARGIN, 0.0).contains(self.bounds.center()) && self.text.chars().count() <= MAX_CHARS
    }
}

/// Returns the text of a page.
pub fn page_text(mut ink: Ink) -> String {
    // If the fonts don't say which letters they draw, the page can only be read as a picture.
    let is_legible = 3 * ink.glyphs.iter().filter(|glyph| is_unnamed_letter(glyph)).count() <= ink.glyphs.len();
    if !is_legible {
        ink.glyphs.retain(|glyph| !is_unnamed_letter(glyph));
    }

    bidi::to_visual_order(&mut ink.glyphs);
    let mut symbols = symbol::from_glyphs(&ink.glyphs);
    let mut pictures = pictures::find(&ink, &mut symbols);
    pictures.extend((!is_legible).then_some(ink.page));
    bars::apply(&mut symbols, &ink.shapes);

    let mut lines = Vec::new();
    let mut has_formula = false;
    for symbols in columns::separate(&lines::split(&symbols)) {
        let (text, is_formula) = row::line_text(symbols);
        has_formula |= is_formula;
        let anchor = symbol::anchor(symbols);
        lines.push(Line {
            text: bidi::to_logical_order(text),
            bounds: symbol::bounds(symbols),
            baseline: anchor.baseline(anchor.size),
            size: anchor.size,
        });
    }
    lines.dedup_by(|line, before| line.text == FORMULA_MARK && before.text == FORMULA_MARK);

    // Sorting would scatter the labels of a picture and the rows of a formula, and swap right-to-left columns.
    if pictures.is_empty() && !has_formula && !lines.iter().any(|line| line.text.contains(bidi::is_right_to_left)) {
        lines = columns::sort(lines);
    }

    // A middle dot only stands for multiplication on a page with mathematics.
    let text = join(&lines, &pictures, ink.page);
    if has_formula { text } else { text.replace('⋅', "·") }
}

fn is_unnamed_letter(glyph: &Glyph) -> bool {
    glyph.text.is_empty() && !glyph.is_math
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
