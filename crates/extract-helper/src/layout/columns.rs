//! Detects a page that the text parser has mistaken for two columns.
//!
//! The parser looks for columns among runs of text in one font. If several lines change font near the middle of the
//! page, as they do for inline code, it reads their left halves first. Unlike real columns, those halves have no gutter
//! between them.

use std::collections::HashSet;

use super::Line;
use super::symbol::Symbol;

/// The narrowest gutter, in ems. A monospaced space is 0.6 wide, and LaTeX's default gutter at least 0.83.
const MIN_GUTTER: f64 = 0.75;
/// The smallest distance between two baselines of one column, in ems.
const MIN_LINE_SPACING: f64 = 0.8;
/// How many lines may be drawn out of order. This allows for a header and a footer.
const MAX_JUMPS: usize = 2;
/// A shorter piece of a line, such as a page number, says nothing about columns.
const MIN_PIECE_BYTES: usize = 4;
/// Longer lines are skipped, because the search for a cut takes quadratic time.
const MAX_LINE_BYTES: usize = 1000;

/// Returns true if a line has a gap that is wide enough to separate columns.
pub(super) fn has_gutter(symbols: &[Symbol]) -> bool {
    symbols.windows(2).any(|pair| pair[1].left - pair[0].right > MIN_GUTTER * pair[0].size.max(pair[1].size))
}

/// Returns true if `parsed` tears the page's lines apart, and the drawing order of `lines` can replace it.
pub(super) fn is_torn(lines: &[Line], parsed: &str) -> bool {
    let jumps = lines.windows(2).filter(|pair| pair[1].baseline - pair[0].baseline < MIN_LINE_SPACING * pair[1].size);
    if jumps.count() > MAX_JUMPS {
        return false;
    }

    let page = alphanumerics(parsed);
    let pieces: HashSet<String> = parsed.lines().map(alphanumerics).filter(|it| it.len() >= MIN_PIECE_BYTES).collect();
    let is_cut = |line: &&Line| {
        let text = alphanumerics(&line.text);
        text.len() <= MAX_LINE_BYTES
            && text.char_indices().any(|(at, _)| pieces.contains(&text[..at]) && pieces.contains(&text[at..]))
            && !page.contains(&text)
    };

    // Real columns may be drawn row by row. The parser is right to cut those rows.
    let (rows, torn): (Vec<&Line>, Vec<&Line>) = lines.iter().filter(is_cut).partition(|line| line.has_gutter);
    torn.len() > rows.len()
}

/// Drops spaces and punctuation, on which the parser and the glyphs can disagree.
fn alphanumerics(text: &str) -> String {
    text.chars().filter(|c| c.is_alphanumeric()).collect()
}

#[cfg(test)]
mod tests {
    use hayro::vello_cpu::kurbo::{Point, Rect};

    use crate::layout::{Glyph, Ink, page_text};

    /// The parser's output for each test page: the left halves, then the right halves.
    const AS_COLUMNS: &str = "A loop ends \nIt restarts \n\n\nat break.\nat continue.";

    /// Reads a page that draws each text at its `x` and `y`. Every glyph is 6 points wide.
    fn read(runs: &[(f64, f64, &str)]) -> String {
        let mut ink = Ink { page: Rect::new(0.0, 0.0, 595.0, 842.0), ..Ink::default() };
        for &(mut x, y, text) in runs {
            for letter in text.chars() {
                ink.glyphs.push(Glyph {
                    text: letter.to_string(),
                    origin: Point::new(x, y),
                    advance: 6.0,
                    size: 10.0,
                    bounds: Rect::new(x, y - 7.0, x + 5.0, y),
                    upright: true,
                    has_outline: true,
                    is_math: false,
                });
                x += 6.0;
            }
        }

        page_text(&ink, AS_COLUMNS, String::new)
    }

    /// Returns two rows whose right halves start `gap` points after the left halves end.
    fn rows(gap: f64) -> [(f64, f64, &'static str); 4] {
        [
            (0.0, 100.0, "A loop ends"),
            (66.0 + gap, 100.0, "at break."),
            (0.0, 112.0, "It restarts"),
            (66.0 + gap, 112.0, "at continue."),
        ]
    }

    #[test]
    fn one_column_keeps_its_sentences() {
        assert_eq!(read(&rows(6.0)), "A loop ends at break.\nIt restarts at continue.");
    }

    #[test]
    fn two_columns_stay_apart_in_any_drawing_order() {
        let runs = rows(10.0);
        for order in [[0, 1, 2, 3], [0, 2, 1, 3], [1, 3, 0, 2]] {
            assert_eq!(read(&order.map(|at: usize| runs[at])), AS_COLUMNS, "{order:?}");
        }
    }
}
