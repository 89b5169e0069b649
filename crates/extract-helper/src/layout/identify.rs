//! Identifies glyphs that the PDF renderer can't map to a character, by looking up what the PDF text parser read at the
//! same position.

use std::collections::HashMap;

use hayro::vello_cpu::kurbo::{Point, Rect};

use super::fonts::MISNAMED;
use super::ink::{Glyph, Ink};
use super::symbol::is_unknown;

/// Substrings that identify symbol fonts by name. The text parser misreads these fonts' character codes as ASCII, so
/// TeX's ∑ becomes `X`, for example.
const SYMBOL_FONTS: [&str; 10] = ["CMSY", "CMBSY", "CMEX", "CMMI", "MSAM", "MSBM", "MATH", "SYMBOL", "DING", "XSY"];
/// The smallest plausible font size, in points. Bitmap fonts can report less, because they give the size of one pixel
/// instead.
const MIN_FONT_SIZE: f64 = 1.5;

/// A character as the text parser read it.
pub struct ParsedChar {
    pub letter: char,
    /// The start of the glyph, in the PDF's own coordinates.
    pub origin: (f32, f32),
    pub advance: f32,
    pub font: String,
}

/// Returns true if any glyph lacks its text or outline, so that [`identify`] needs to fill in the details.
pub fn needs_parser(ink: &Ink) -> bool {
    ink.glyphs.iter().any(is_incomplete)
}

fn is_incomplete(glyph: &Glyph) -> bool {
    (is_unknown(&glyph.text) && !glyph.text.contains(MISNAMED)) || !glyph.has_outline
}

/// Fills in the glyphs' missing text and sizes, using the characters that the text parser found at the same positions.
pub fn identify(ink: &mut Ink, parsed: &[ParsedChar]) {
    #[allow(clippy::cast_possible_truncation, reason = "the cast saturates and only selects a grid cell")]
    let cell = |point: Point| (point.x.floor() as i32, point.y.floor() as i32);
    let mut grid: HashMap<(i32, i32), Vec<(Point, &ParsedChar)>> = HashMap::new();
    for it in parsed.iter().filter(|it| !it.letter.is_whitespace() && !it.letter.is_control()) {
        let origin = ink.transform * Point::new(it.origin.0.into(), it.origin.1.into());
        grid.entry(cell(origin)).or_default().push((origin, it));
    }
    let mut advances: Vec<f32> = parsed.iter().filter(|it| it.letter.is_lowercase()).map(|it| it.advance).collect();
    advances.sort_by(f32::total_cmp);
    // Estimate the font size from the median width of the lowercase letters, which is about half an em.
    let typical_size =
        advances.get(advances.len() / 2).map_or(10.0, |advance| 2.0 * f64::from(*advance)).max(MIN_FONT_SIZE);
    for glyph in ink.glyphs.iter_mut().filter(|glyph| is_incomplete(glyph)) {
        let corners = [(-0.4, -0.4), (-0.4, 0.4), (0.4, -0.4), (0.4, 0.4)];
        let near = corners.iter().filter_map(|offset| grid.get(&cell(glyph.origin + *offset))).flatten();
        let mut found = near.filter(|(origin, _)| origin.distance(glyph.origin) < 0.4).map(|(_, it)| *it);
        // Ignore the match for a zero-width glyph. It starts at the same position as the glyph that it overlays, so the
        // parser's character could belong to either.
        let found = found.next().filter(|_| glyph.advance > 0.0);
        if !glyph.has_outline {
            glyph.size = if glyph.size < MIN_FONT_SIZE { typical_size } else { glyph.size };
            glyph.advance = found.map_or(glyph.size / 2.0, |it| it.advance.into());
            let Point { x, y } = glyph.origin;
            glyph.bounds = Rect::new(x, y - 0.6 * glyph.size, x + glyph.advance, y);
        }
        if let Some(letter) = found.filter(|_| is_unknown(&glyph.text)).and_then(|it| trusted(it, &glyph.text)) {
            glyph.text = letter.to_string();
        }
    }
}

/// Returns the character that `parsed` stands for, or `None` if it is uncertain. `text` is the renderer's text for the
/// same glyph.
fn trusted(parsed: &ParsedChar, text: &str) -> Option<char> {
    let font = parsed.font.rsplit('+').next().unwrap_or_default().to_uppercase();
    match parsed.letter {
        '~' if font.contains("CMMI") => Some('\u{20d7}'),
        letter if !letter.is_ascii() || !SYMBOL_FONTS.iter().any(|name| font.contains(name)) => Some(letter),
        // Office maps the Symbol font to Unicode's private use area. The font's digits and most of its punctuation have
        // their usual ASCII codes, so the parser reads those correctly.
        letter @ '('..='?' if font.starts_with("SYMBOL") && !text.is_empty() => Some(letter),
        _ => None,
    }
}
