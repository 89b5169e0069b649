//! Reads right-to-left text, such as Hebrew and Arabic.
//!
//! A PDF holds only the positions of the letters. So a line is laid out from left to right like any other, and its
//! right-to-left runs are then reversed.

use unicode_bidi::{Level, ParagraphBidiInfo};
use unicode_normalization::UnicodeNormalization as _;

use super::ink::Glyph;

/// The brackets that swap sides in right-to-left text. They include those of the placeholders.
const BRACKETS: [(char, char); 4] = [('(', ')'), ('[', ']'), ('{', '}'), ('⟦', '⟧')];

pub(super) fn is_right_to_left(c: char) -> bool {
    matches!(c, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Sorts the glyphs of each right-to-left line from left to right, because programs draw them in either direction.
pub(super) fn to_visual_order(glyphs: &mut [Glyph]) {
    for line in glyphs.chunk_by_mut(|one, next| (one.origin.y - next.origin.y).abs() < 0.6 * one.size.max(next.size)) {
        if !line.iter().any(|glyph| glyph.upright && glyph.text.contains(is_right_to_left)) {
            continue;
        }

        line.sort_by(|one, other| one.origin.x.total_cmp(&other.origin.x));
        for glyph in line.iter_mut().filter(|glyph| glyph.text.contains(is_right_to_left)) {
            // NFKC turns Arabic's ligatures and positional forms into plain letters.
            let is_letters = glyph.text.contains(char::is_alphabetic);
            let letters: String = if is_letters { glyph.text.nfkc().collect() } else { glyph.text.clone() };
            glyph.text = letters.chars().rev().collect();
        }
    }
}

/// Converts a line from the order in which it is shown to the order in which it is read.
pub(super) fn to_logical_order(line: String) -> String {
    let right_to_left = line.matches(is_right_to_left).count();
    if right_to_left == 0 {
        return line;
    }

    let letters = line.matches(char::is_alphabetic).count();
    let direction = if 3 * right_to_left > letters { Level::rtl() } else { Level::ltr() };
    let (levels, runs) = ParagraphBidiInfo::new(&line, Some(direction)).visual_runs(0..line.len());
    let mut text = String::new();
    for run in runs {
        if levels[run.start].is_rtl() {
            text.extend(line[run].chars().rev().map(mirror));
        } else {
            text.push_str(&line[run]);
        }
    }
    text
}

fn mirror(c: char) -> char {
    let pair = BRACKETS.iter().find(|(open, close)| c == *open || c == *close);
    pair.map_or(c, |&(open, close)| if c == open { close } else { open })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reversed(text: &str) -> String {
        text.chars().rev().collect()
    }

    #[test]
    fn formulas_and_placeholders_keep_their_direction() {
        let shown = format!("{} ⟦formula⟧ 2⁸ {}", reversed("עולם"), reversed("שלום לכולם"));
        let read = to_logical_order(shown);
        assert!(read.starts_with("שלום לכולם") && read.ends_with("עולם"), "{read}");
        assert!(read.contains("2⁸") && read.contains("⟦formula⟧"), "{read}");
    }
}
