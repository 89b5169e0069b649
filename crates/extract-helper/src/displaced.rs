//! Replaces formulas with a placeholder on a PDF page whose layout can't be recovered.
//!
//! The PDF text parser reads 2⁸ as `28`, and doesn't say which glyph became which character. So if an 8 is raised or
//! lowered anywhere on the page, every formula that contains an 8 is replaced, and likewise for the other digits.

use std::collections::BTreeSet;

use lectern_documents::extract::FORMULA_MARK;

use crate::accents::Glyph;

/// The minimum baseline offset of a raised or lowered digit, in ems of the larger glyph. Smaller offsets are just
/// imprecise positioning.
const MIN_OFFSET: f32 = 0.12;
/// The maximum baseline offset of a raised or lowered digit, in ems of the smaller glyph. Glyphs that are further apart
/// are on separate lines.
const MAX_OFFSET: f32 = 0.9;
/// The widest horizontal gap at which two glyphs still count as neighbours, in ems of the larger glyph.
const MAX_GAP: f32 = 0.8;

/// Replaces each formula in `text` that may have been misread with `FORMULA_MARK`.
pub fn mark(text: &str, glyphs: &[Glyph]) -> String {
    let digits = displaced_digits(glyphs);
    let mark_line = |line: &str| {
        let words: Vec<&str> = line.split(' ').collect();
        let runs = words.chunk_by(|one, next| !is_prose(one) && !is_prose(next)).map(|run| run.join(" "));
        let marked =
            runs.map(|run| if run.contains(|c: char| digits.contains(&c)) { FORMULA_MARK.into() } else { run });
        marked.collect::<Vec<String>>().join(" ")
    };
    text.split('\n').map(mark_line).collect::<Vec<_>>().join("\n")
}

/// Returns the digits that are slightly above or below a neighbouring glyph, like the 8 in 2⁸.
fn displaced_digits(glyphs: &[Glyph]) -> BTreeSet<char> {
    let mut visible: Vec<&Glyph> = glyphs.iter().filter(|glyph| !glyph.letter.is_whitespace()).collect();
    visible.sort_by(|one, other| one.baseline.total_cmp(&other.baseline));
    let mut digits = BTreeSet::new();
    for digit in visible.iter().filter(|glyph| glyph.letter.is_numeric()) {
        let start = visible.partition_point(|other| other.baseline < digit.baseline - digit.size);
        let mut near = visible[start..].iter().take_while(|other| other.baseline < digit.baseline + digit.size);
        if near.any(|other| is_displaced(digit, other)) {
            digits.insert(digit.letter);
        }
    }
    digits
}

fn is_displaced(digit: &Glyph, other: &Glyph) -> bool {
    let (smaller, larger) = (digit.size.min(other.size), digit.size.max(other.size));
    let gap = (digit.left - other.left - other.width).max(other.left - digit.left - digit.width);
    // If the neighbour is a smaller digit, this digit is the base, like the 2 in 2⁸. The neighbour is the displaced
    // one, and is checked separately.
    let is_base = other.letter.is_numeric() && other.size < 0.86 * digit.size;
    let offset = (digit.baseline - other.baseline).abs();
    !is_base && gap < MAX_GAP * larger && (MIN_OFFSET * larger..MAX_OFFSET * smaller).contains(&offset)
}

/// Returns true if the word is ordinary prose, and therefore not part of a formula.
fn is_prose(word: &str) -> bool {
    let is_foreign = word.chars().filter(|c| c.is_alphabetic() && !c.is_ascii()).count() > 1;
    let letters = word.trim_matches(|c: char| c.is_ascii_punctuation()).to_lowercase();
    let is_word = letters.chars().all(char::is_alphabetic) && lectern_documents::math::is_prose(&letters);
    !word.contains(char::is_numeric) && (is_foreign || is_word)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn glyph(letter: char, left: f32, baseline: f32, size: f32) -> Glyph {
        Glyph { letter, left, width: size / 2.0, baseline, size }
    }

    #[test]
    fn powers_and_fractions_become_placeholders() {
        let power = [glyph('2', 0.0, 0.0, 10.0), glyph('8', 5.0, 4.0, 7.0)];
        assert_eq!(mark("שלום 28 = 256 values\nPage 2", &power), "שלום ⟦formula⟧ values\nPage 2");
        let half = [glyph('=', 0.0, 0.0, 10.0), glyph('1', 9.0, 7.0, 10.0), glyph('2', 9.0, -7.0, 10.0)];
        assert_eq!(mark("Then x = 1\n2", &half), "Then ⟦formula⟧\n⟦formula⟧");
    }

    #[test]
    fn digits_on_the_baseline_are_unchanged() {
        let lines = [glyph('2', 0.0, 0.0, 10.0), glyph('8', 5.0, 0.0, 10.0), glyph('3', 0.0, -12.0, 10.0)];
        assert_eq!(mark("28  days\n3\n", &lines), "28  days\n3\n");
    }
}
