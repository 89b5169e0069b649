//! Reattaches accents to their letters when a PDF draws the two as separate glyphs.
//!
//! Without T1 fonts, LaTeX typesets `ó` as two glyphs: `´` and an `o` below it. The parser orders glyphs by position,
//! so in the extracted text the accent can end up before the letter, after the word, or at the end of the line. This
//! module uses the glyph positions to find the letter that each accent belongs to.
//!
//! The parser's line order is kept. Each line of extracted text is matched against the page's glyphs, and then rebuilt
//! from those glyphs. A line without a match is left unchanged.

mod jumble;

use std::collections::BTreeMap;
use std::ops::Range;

use unicode_normalization::UnicodeNormalization as _;

/// The maximum horizontal distance between the centres of an accent and its letter, as a fraction of the font size.
const MAX_ACCENT_OFFSET: f32 = 0.2;
/// The maximum height of an accent above its letter's baseline, as a fraction of the font size. The allowance is needed
/// because accents on capitals are raised.
const MAX_ACCENT_RAISE: f32 = 0.7;
/// Glyphs are on the same line if their baselines differ by less than this fraction of the font size.
const BASELINE_TOLERANCE: f32 = 0.45;
/// A gap wider than this fraction of the font size separates two words.
const WORD_GAP: f32 = 0.15;
/// A gap wider than this fraction of the font size separates two columns. A line of extracted text covers either a
/// whole line of the page, or the part of that line that lies in one column.
const COLUMN_GAP: f32 = 0.8;
/// The maximum number of comparisons per page. A page that would need more comparisons is not ordinary text, and is
/// left unchanged.
const MAX_COMPARISONS: usize = 50_000_000;

/// A character and its position on the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Glyph {
    pub letter: char,
    pub left: f32,
    pub width: f32,
    pub baseline: f32,
    /// The font size.
    pub size: f32,
}

/// A letter with the accents that are drawn over it.
#[derive(Clone, Debug)]
struct Letter {
    glyph: Glyph,
    marks: Vec<char>,
}

/// Returns true if the text contains standalone accents, which may belong to nearby letters.
pub fn has_loose_accents(text: &str) -> bool {
    text.contains(|c| combining_mark(c).is_some())
}

/// Returns a page's text with each standalone accent combined with its letter, based on the positions of the `glyphs`.
pub fn compose(text: &str, glyphs: &[Glyph]) -> String {
    let (mut lines, mut accent_counts) = group_into_lines(glyphs);
    if accent_counts.is_empty() || text.lines().count().saturating_mul(glyphs.len()) > MAX_COMPARISONS {
        return text.to_owned();
    }
    let mut composed = Vec::new();
    for line in text.split_inclusive('\n') {
        let (content, end) = line.strip_suffix('\n').map_or((line, ""), |content| (content, "\n"));
        match recompose_line(content, &mut lines, &mut accent_counts) {
            // The line contained only accents that belong to letters on the next line, so drop it.
            Some(empty) if empty.is_empty() && !content.is_empty() => {}
            Some(rebuilt) => composed.push(TextLine { text: rebuilt, end, is_matched: true }),
            None => composed.push(TextLine { text: content.to_owned(), end, is_matched: false }),
        }
    }
    jumble::restore_lines(&mut composed, &mut lines, &mut accent_counts);
    composed.into_iter().map(|line| line.text + line.end).collect()
}

/// A line of the text that the parser extracted.
struct TextLine<'a> {
    text: String,
    /// The line ending: a newline, or empty on the last line.
    end: &'a str,
    /// True if the line was matched to glyphs on the page.
    is_matched: bool,
}

/// A line of letters on the page, from left to right. `taken` holds the ranges that are already matched to a
/// `TextLine`.
struct PageLine {
    letters: Vec<Letter>,
    taken: Vec<Range<usize>>,
}

impl PageLine {
    /// Returns true if there is a boundary just before index `at`. A boundary is the start or end of the line or of a
    /// column.
    fn is_boundary(&self, at: usize) -> bool {
        let (Some(before), Some(after)) = (at.checked_sub(1).and_then(|at| self.letters.get(at)), self.letters.get(at))
        else {
            return true;
        };
        after.glyph.left - (before.glyph.left + before.glyph.width) > COLUMN_GAP * after.glyph.size
    }
}

/// Groups glyphs into lines and attaches each accent to its letter. Also returns how many accents of each kind were
/// attached.
fn group_into_lines(glyphs: &[Glyph]) -> (Vec<PageLine>, BTreeMap<char, usize>) {
    let is_visible = |glyph: &Glyph| !glyph.letter.is_whitespace() && glyph.size > 0.0;
    let (accents, others): (Vec<Glyph>, Vec<Glyph>) =
        glyphs.iter().copied().filter(is_visible).partition(|glyph| combining_mark(glyph.letter).is_some());
    let mut letters: Vec<Letter> = others.into_iter().flat_map(split_ligature).collect();
    let mut accent_counts = BTreeMap::new();
    if accents.len().saturating_mul(letters.len()) > MAX_COMPARISONS {
        return (Vec::new(), accent_counts);
    }
    for accent in accents {
        let below = letters.iter_mut().filter(|letter| letter.glyph.letter.is_alphabetic());
        let near = below.filter_map(|letter| Some((distance(&accent, &letter.glyph)?, letter)));
        let nearest = near.min_by(|(one, _), (other, _)| one.total_cmp(other));
        match (nearest, combining_mark(accent.letter)) {
            (Some((_, letter)), Some(mark)) => {
                letter.marks.push(mark);
                *accent_counts.entry(mark).or_default() += 1;
            }
            _ => letters.push(Letter { glyph: accent, marks: Vec::new() }),
        }
    }
    letters.sort_by(|one, other| other.glyph.baseline.total_cmp(&one.glyph.baseline));
    let mut lines: Vec<Vec<Letter>> = Vec::new();
    for letter in letters {
        let is_near =
            |last: &Letter| last.glyph.baseline - letter.glyph.baseline < BASELINE_TOLERANCE * letter.glyph.size;
        match lines.last_mut().filter(|line| line.last().is_some_and(is_near)) {
            Some(line) => line.push(letter),
            None => lines.push(vec![letter]),
        }
    }
    for line in &mut lines {
        line.sort_by(|one, other| one.glyph.left.total_cmp(&other.glyph.left));
    }
    (lines.into_iter().map(|letters| PageLine { letters, taken: Vec::new() }).collect(), accent_counts)
}

/// Returns the distance between an accent and a letter, or `None` if the accent is not over that letter.
fn distance(accent: &Glyph, letter: &Glyph) -> Option<f32> {
    let middle = |glyph: &Glyph| glyph.left + glyph.width / 2.0;
    let (horizontal, vertical) = ((middle(accent) - middle(letter)).abs(), accent.baseline - letter.baseline);
    let size = letter.size;
    (horizontal < MAX_ACCENT_OFFSET * size
        && vertical > -MAX_ACCENT_OFFSET * size
        && vertical < MAX_ACCENT_RAISE * size)
        .then_some(horizontal + vertical.abs())
}

/// Splits a ligature into its letters, because the extracted text has them as separate letters. Any other glyph gives a
/// single letter.
fn split_ligature(glyph: Glyph) -> Vec<Letter> {
    let letters = expand_ligature(glyph.letter);
    let width = glyph.width / f32::from(u8::try_from(letters.len()).unwrap_or(1));
    let positions = std::iter::successors(Some(glyph.left), |left| Some(left + width));
    let to_letter = |(letter, left)| Letter { glyph: Glyph { letter, left, width, ..glyph }, marks: Vec::new() };
    letters.into_iter().zip(positions).map(to_letter).collect()
}

/// Expands a ligature character into its letters. Returns any other character unchanged.
fn expand_ligature(c: char) -> Vec<char> {
    if ('\u{fb00}'..='\u{fb06}').contains(&c) { c.nfkd().collect() } else { vec![c] }
}

/// Finds the glyphs on the page that match a line of extracted text, and rebuilds the line with the accents on their
/// letters. Returns `None` if there is no match.
fn recompose_line(line: &str, lines: &mut [PageLine], accent_counts: &mut BTreeMap<char, usize>) -> Option<String> {
    let line: String = line.chars().flat_map(expand_ligature).collect();
    let visible: Vec<(usize, char)> = line.char_indices().filter(|(_, c)| !c.is_whitespace()).collect();
    if !visible.is_empty()
        && visible.iter().all(|(_, c)| combining_mark(*c).is_some_and(|mark| accent_counts.contains_key(&mark)))
    {
        return consume_accents(&visible, accent_counts).then(String::new);
    }
    for page_line in lines {
        for first in 0..page_line.letters.len() {
            if !page_line.is_boundary(first) || page_line.taken.iter().any(|taken| taken.contains(&first)) {
                continue;
            }
            let Some(matches) = match_letters(&visible, &page_line.letters[first..]) else { continue };
            let count = matches.iter().flatten().count();
            if !page_line.is_boundary(first + count) {
                continue;
            }
            let dropped: Vec<(usize, char)> =
                visible.iter().zip(&matches).filter(|(_, at)| at.is_none()).map(|(visible, _)| *visible).collect();
            if !consume_accents(&dropped, accent_counts) {
                continue;
            }
            page_line.taken.push(first..first + count);
            return Some(rebuild_line(&line, &visible, &matches, &page_line.letters[first..]));
        }
    }
    None
}

/// Subtracts `accents` from `accent_counts`. If too few remain, returns false and changes nothing.
fn consume_accents(accents: &[(usize, char)], accent_counts: &mut BTreeMap<char, usize>) -> bool {
    let mut remaining = accent_counts.clone();
    for mark in accents.iter().filter_map(|(_, c)| combining_mark(*c)) {
        match remaining.get_mut(&mark) {
            Some(count) if *count > 0 => *count -= 1,
            _ => return false,
        }
    }
    *accent_counts = remaining;
    true
}

/// Matches a line's characters against the start of `letters`.
///
/// Returns one entry per character. The entry is the character's index in `letters`, or `None` for a standalone accent.
/// The whole result is `None` if the line does not match.
fn match_letters(visible: &[(usize, char)], letters: &[Letter]) -> Option<Vec<Option<usize>>> {
    let (mut at, mut matches) = (0, Vec::new());
    for (_, c) in visible {
        match letters.get(at) {
            Some(letter) if is_same_letter(*c, letter.glyph.letter) => {
                matches.push(Some(at));
                at += 1;
            }
            _ if combining_mark(*c).is_some() => matches.push(None),
            _ => return None,
        }
    }
    (at > 0).then_some(matches)
}

/// Returns true if two characters are the same letter, ignoring accents.
fn is_same_letter(one: char, other: char) -> bool {
    if one == other {
        return true;
    }
    match (combining_mark(one), combining_mark(other)) {
        (None, None) => base_letter(one) == base_letter(other),
        (one, other) => one == other,
    }
}

/// Strips the accents from a letter, and maps dotless `ı` and `ȷ` to `i` and `j`.
fn base_letter(c: char) -> char {
    match c.nfkd().next().unwrap_or(c) {
        'ı' => 'i',
        'ȷ' => 'j',
        first => first,
    }
}

/// Rebuilds a line, combining each accent with its letter. Where a standalone accent is removed, a space is inserted if
/// the neighbouring glyphs are far enough apart.
fn rebuild_line(line: &str, visible: &[(usize, char)], matches: &[Option<usize>], letters: &[Letter]) -> String {
    let mut text = String::new();
    let mut previous: Option<(usize, usize)> = None;
    let mut skipped_accent = false;
    for ((at, c), index) in visible.iter().zip(matches) {
        let Some(index) = index else {
            skipped_accent = true;
            continue;
        };
        let letter = &letters[*index];
        match previous {
            // Preserve the line's indentation.
            None => text.extend(line.chars().take_while(|c| c.is_whitespace())),
            Some((_, last)) if skipped_accent => {
                let last = &letters[last].glyph;
                if letter.glyph.left - (last.left + last.width) > WORD_GAP * letter.glyph.size {
                    text.push(' ');
                }
            }
            Some((end, _)) => text.push_str(&line[end..*at]),
        }
        text.push_str(&apply_accents(*c, letter));
        previous = Some((at + c.len_utf8(), *index));
        skipped_accent = false;
    }
    if let Some((end, _)) = previous.filter(|_| !skipped_accent) {
        text.push_str(&line[end..]);
    }
    text
}

/// Returns `c` with the accents that are drawn over `letter` on the page.
fn apply_accents(c: char, letter: &Letter) -> String {
    let plain = letter.glyph.letter;
    if letter.marks.is_empty() {
        // The parser may have attached an accent that belongs to another letter.
        let is_wrong =
            combining_mark(c).is_none() && c.nfd().count() > 1 && plain.nfd().count() == 1 && base_letter(c) == plain;
        return if is_wrong { plain } else { c }.to_string();
    }
    let base = match plain {
        'ı' => 'i',
        'ȷ' => 'j',
        plain => plain,
    };
    std::iter::once(base).chain(letter.marks.iter().copied()).nfc().collect()
}

/// Returns the Unicode combining mark for a standalone accent, or `None` for other characters.
fn combining_mark(accent: char) -> Option<char> {
    Some(match accent {
        '\u{60}' => '\u{300}',
        '\u{b4}' => '\u{301}',
        '\u{5e}' | '\u{2c6}' => '\u{302}',
        '\u{7e}' | '\u{2dc}' => '\u{303}',
        '\u{af}' | '\u{2c9}' => '\u{304}',
        '\u{2d8}' => '\u{306}',
        '\u{2d9}' => '\u{307}',
        '\u{a8}' => '\u{308}',
        '\u{2da}' => '\u{30a}',
        '\u{2dd}' => '\u{30b}',
        '\u{2c7}' => '\u{30c}',
        '\u{b8}' => '\u{327}',
        '\u{2db}' => '\u{328}',
        '\u{300}'..='\u{304}' | '\u{306}'..='\u{308}' | '\u{30a}'..='\u{30c}' | '\u{327}' | '\u{328}' => accent,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Lays out `text` as 12-point glyphs, each 6 points wide. `^c` draws the accent `c` over the next letter.
    fn page(text: &str) -> Vec<Glyph> {
        let mut glyphs = Vec::new();
        for (line, content) in (0_u8..).zip(text.lines()) {
            let (mut left, mut is_accent) = (72.0, false);
            let baseline = 700.0 - 14.0 * f32::from(line);
            for letter in content.chars() {
                let glyph = Glyph { letter, left, width: 6.0, baseline, size: 12.0 };
                match (letter, is_accent) {
                    ('^', false) => is_accent = true,
                    (_, true) => {
                        glyphs.push(Glyph { left: left + 1.0, width: 4.0, baseline: baseline + 0.1, ..glyph });
                        is_accent = false;
                    }
                    _ => {
                        glyphs.push(glyph);
                        left += 6.0;
                    }
                }
            }
        }
        glyphs
    }

    #[test]
    fn combines_accents_with_their_letters() {
        let glyphs = page("la l^´ogica y los art^´ıculos\nni^˜no, fran^¸cais");
        for text in [
            "la l ´ ogica y los art ´ ıculos\nni ˜ no, fran ¸ cais\n",
            "la logica´ y los artıculos´\nnino,˜ franc¸ais\n",
            "la lógica y los artículos\nniño, français\n",
            "la l´ogica y los art´ıculos\nni˜no, fran¸cais\n",
        ] {
            assert_eq!(compose(text, &glyphs), "la lógica y los artículos\nniño, français\n", "{text}");
        }
    }

    #[test]
    fn moves_misplaced_accents_to_their_letters() {
        let glyphs = page("^´Ecole du soir\nun caf^´e noir");
        assert_eq!(compose("´\nEcole du soir\nun cáfe noir", &glyphs), "École du soir\nun café noir");
    }

    #[test]
    fn keeps_standalone_symbols_and_unmatched_lines() {
        let glyphs = page("use `x` or ~/a, na^¨ıve");
        assert_eq!(compose("use `x` or ~/a, na ¨ ıve", &glyphs), "use `x` or ~/a, naïve");
        let glyphs = page("links ab^´c\nother words");
        assert_eq!(compose("another order: ´\nother   words", &glyphs), "another order: ´\nother   words");
        assert!(!has_loose_accents("aé") && has_loose_accents("a´"));
    }

    #[test]
    fn restores_jumbled_lines() {
        let glyphs = page("leen la ^´epoca primera\n^´Epocas distintas, y mas\nUltima linea");
        let text = "leen la ´\n´Epocas distintas, y mas epoca primera\n\nUltima linea";
        assert_eq!(compose(text, &glyphs), "leen la época primera\nÉpocas distintas, y mas\nUltima linea");
        assert_eq!(compose("leen la ´\nother words", &glyphs), "leen la ´\nother words");
    }

    proptest! {
        #[test]
        fn compose_never_loses_letters(
            text in "[a-c´`^ \n]{0,40}",
            glyphs in prop::collection::vec(("[a-c´`^]", 0_u8..40, 0_u8..4), 0..40),
        ) {
            let glyph = |(letter, left, line): (String, u8, u8)| Glyph {
                letter: letter.chars().next().unwrap_or('a'),
                left: f32::from(left) * 3.0,
                width: 5.0,
                baseline: f32::from(line) * -5.0,
                size: 10.0,
            };
            let glyphs: Vec<Glyph> = glyphs.into_iter().map(glyph).collect();
            let composed = compose(&text, &glyphs);
            // Sort the letters, because restoring jumbled lines changes their order.
            let letters = |text: &str| {
                let mut letters: Vec<char> = text.nfd().filter(char::is_ascii_lowercase).collect();
                letters.sort_unstable();
                letters
            };
            prop_assert_eq!(letters(&composed), letters(&text));
        }
    }
}
