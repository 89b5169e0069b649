//! Recovers the formulas and pictures of a PDF page from the positions of its glyphs and shapes.
//!
//! The text parser reads 2⁸ as `28`, and ignores pictures. A page with any mathematics is therefore written again here,
//! in the order in which it was drawn. Other pages keep the parser's text, and only gain marks for their pictures.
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
mod fonts;
mod identify;
mod ink;
mod lines;
mod pictures;
mod row;
mod symbol;

use hayro::vello_cpu::kurbo::Rect;
use lectern_extract::{FORMULA_MARK, PICTURE_MARK};

pub use identify::{ParsedChar, identify, needs_parser};
pub use ink::{Ink, record};

/// Lines that are further apart belong to different paragraphs.
const PARAGRAPH_GAP: f64 = 1.7;

/// A line of text with its place on the page.
struct Line {
    text: String,
    bounds: Rect,
    baseline: f64,
    size: f64,
}

/// Returns the text of a page. `parsed` is the text parser's version.
pub fn page_text(ink: &Ink, parsed: &str) -> String {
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
        lines.push(Line { text, bounds: symbol::bounds(symbols), baseline, size });
    }
    lines.dedup_by(|line, before| line.text == FORMULA_MARK && before.text == FORMULA_MARK);
    let places: Vec<usize> = pictures.iter().map(|picture| line_below(&lines, *picture)).collect();
    // Right-to-left scripts are drawn in reverse, which only the parser undoes.
    let is_reversed = symbols.iter().any(|symbol| symbol.text().contains(is_right_to_left));
    if has_formula && is_legible && !is_reversed { join(&lines, &places) } else { add_marks(parsed, &lines, &places) }
}

fn is_right_to_left(c: char) -> bool {
    matches!(c, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Returns the index of the line that follows `picture`, or the number of lines if none does.
fn line_below(lines: &[Line], picture: Rect) -> usize {
    let is_below = |line: &Line| line.bounds.y0 > picture.center().y && line.bounds.x0 < picture.x1;
    let below = lines.iter().enumerate().filter(|(_, line)| is_below(line) && !picture.contains(line.bounds.center()));
    below.min_by(|(_, one), (_, other)| one.baseline.total_cmp(&other.baseline)).map_or(lines.len(), |(at, _)| at)
}

/// Joins lines into a page. `pictures` holds the index of the line after each picture.
fn join(lines: &[Line], pictures: &[usize]) -> String {
    let mut text = String::new();
    for (at, line) in lines.iter().enumerate() {
        let distance = at.checked_sub(1).map(|before| (line.baseline - lines[before].baseline) / line.size);
        let is_next = distance.is_some_and(|distance| (0.0..PARAGRAPH_GAP).contains(&distance));
        let is_hyphenated =
            text.strip_suffix('-').is_some_and(ends_with_syllable) && line.text.starts_with(char::is_lowercase);
        if pictures.contains(&at) {
            text.push_str(if at == 0 { "" } else { "\n" });
            text.push_str(&format!("{PICTURE_MARK}\n").repeat(count(pictures, at)));
        } else if is_next && is_hyphenated {
            text.pop();
        } else if at > 0 {
            text.push_str(if is_next { "\n" } else { "\n\n" });
        }
        text.push_str(&line.text);
    }
    text + &format!("\n{PICTURE_MARK}").repeat(count(pictures, lines.len()))
}

/// Returns true if `text` ends with two letters. A single letter before a hyphen is a variable, as in "n-gram".
fn ends_with_syllable(text: &str) -> bool {
    text.chars().rev().take(2).filter(char::is_ascii_alphabetic).count() == 2
}

/// Adds the marks of pictures to the parser's text, each before the line that follows the picture.
fn add_marks(parsed: &str, lines: &[Line], pictures: &[usize]) -> String {
    const COMPARED_CHARS: usize = 12;
    if pictures.is_empty() {
        return parsed.to_owned();
    }
    let start = |text: &str| text.chars().filter(char::is_ascii_alphanumeric).take(COMPARED_CHARS).collect::<String>();
    let parsed: Vec<&str> = parsed.trim_end().lines().collect();
    let starts: Vec<String> = parsed.iter().copied().map(start).collect();
    let place = |at: &usize| {
        let wanted = lines.get(*at).map(|line| start(&line.text)).filter(|wanted| !wanted.is_empty());
        wanted.and_then(|wanted| starts.iter().position(|it| *it == wanted)).unwrap_or(parsed.len())
    };
    let places: Vec<usize> = pictures.iter().map(place).collect();
    let with_marks = |at: usize| std::iter::repeat_n(PICTURE_MARK, count(&places, at)).chain(parsed.get(at).copied());
    (0..=parsed.len()).flat_map(with_marks).collect::<Vec<_>>().join("\n")
}

fn count(places: &[usize], at: usize) -> usize {
    places.iter().filter(|place| **place == at).count()
}
