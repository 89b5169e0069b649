//! Accents that a document draws over its letters, put together with them.
//!
//! LaTeX without T1 fonts sets `ó` as two glyphs, `´` and below it `o`. The parser orders glyphs by their places, so that
//! the accent comes out before the letter, behind the word, or at the end of the line. Where the glyphs are on the page
//! tells which letter each accent belongs to.
//!
//! The text stays as the parser has ordered it. Each of its lines is found again among the glyphs, and takes its letters
//! from there; a line that is not found stays as it is.

mod jumble;

use std::collections::BTreeMap;
use std::ops::Range;

use unicode_normalization::UnicodeNormalization as _;

/// An accent stands over a letter when their middles are this near, as a part of the size of the type.
const MIDDLE: f32 = 0.2;
/// Over a capital it is raised by up to this much, …
const RAISED: f32 = 0.7;
/// … and glyphs whose baselines differ by less than this are on one line.
const SAME_LINE: f32 = 0.45;
/// Between two words there is more room than this.
const WORD_GAP: f32 = 0.15;
/// Between two columns there is more than this. A line of the text is a line of the page, or what one column has of it.
const COLUMN_GAP: f32 = 0.8;
/// Comparisons that one page may take: more is no page of text.
const MOST_WORK: usize = 50_000_000;

/// A character on the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Glyph {
    pub letter: char,
    pub left: f32,
    pub width: f32,
    pub baseline: f32,
    /// The size of the type.
    pub size: f32,
}

/// A letter with the accents that are drawn over it.
#[derive(Clone, Debug)]
struct Letter {
    glyph: Glyph,
    marks: Vec<char>,
}

/// Returns whether a text has accents that may belong to letters beside them.
pub fn has_loose(text: &str) -> bool {
    text.contains(|c| mark_of(c).is_some())
}

/// The text of a page, where its accents are over the letters to which they belong by the places of the `glyphs`.
pub fn compose(text: &str, glyphs: &[Glyph]) -> String {
    let (mut lines, mut loose) = lines_of(glyphs);
    if loose.is_empty() || text.lines().count().saturating_mul(glyphs.len()) > MOST_WORK {
        return text.to_owned();
    }
    let mut composed = Vec::new();
    for line in text.split_inclusive('\n') {
        let (words, end) = line.strip_suffix('\n').map_or((line, ""), |words| (words, "\n"));
        match recomposed(words, &mut lines, &mut loose) {
            // The line had nothing but accents, whose letters are on the next one.
            Some(empty) if empty.is_empty() && !words.is_empty() => {}
            Some(better) => composed.push(TextLine { words: better, end, is_found: true }),
            None => composed.push(TextLine { words: words.to_owned(), end, is_found: false }),
        }
    }
    jumble::sort_out(&mut composed, &mut lines, &mut loose);
    composed.into_iter().map(|line| line.words + line.end).collect()
}

/// A line of the text.
struct TextLine<'a> {
    words: String,
    /// The text that ends it.
    end: &'a str,
    /// Its letters have their places on the page.
    is_found: bool,
}

/// A line on the page from left to right, and which of its letters a line of the text has taken.
struct SetLine {
    letters: Vec<Letter>,
    taken: Vec<Range<usize>>,
}

impl SetLine {
    /// Returns whether the line, or what a column has of it, begins or ends before this letter.
    fn is_edge(&self, at: usize) -> bool {
        let (Some(before), Some(after)) = (at.checked_sub(1).and_then(|at| self.letters.get(at)), self.letters.get(at))
        else {
            return true;
        };
        after.glyph.left - (before.glyph.left + before.glyph.width) > COLUMN_GAP * after.glyph.size
    }
}

/// The glyphs by line, each accent with its letter; and how often each accent was drawn over one.
fn lines_of(glyphs: &[Glyph]) -> (Vec<SetLine>, BTreeMap<char, usize>) {
    let is_ink = |glyph: &Glyph| !glyph.letter.is_whitespace() && glyph.size > 0.0;
    let (accents, others): (Vec<Glyph>, Vec<Glyph>) =
        glyphs.iter().copied().filter(is_ink).partition(|glyph| mark_of(glyph.letter).is_some());
    let mut letters: Vec<Letter> = others.into_iter().flat_map(without_ligature).collect();
    let mut drawn = BTreeMap::new();
    if accents.len().saturating_mul(letters.len()) > MOST_WORK {
        return (Vec::new(), drawn);
    }
    for accent in accents {
        let below = letters.iter_mut().filter(|letter| letter.glyph.letter.is_alphabetic());
        let near = below.filter_map(|letter| Some((distance(&accent, &letter.glyph)?, letter)));
        let nearest = near.min_by(|(one, _), (other, _)| one.total_cmp(other));
        match (nearest, mark_of(accent.letter)) {
            (Some((_, letter)), Some(mark)) => {
                letter.marks.push(mark);
                *drawn.entry(mark).or_default() += 1;
            }
            _ => letters.push(Letter { glyph: accent, marks: Vec::new() }),
        }
    }
    letters.sort_by(|one, other| other.glyph.baseline.total_cmp(&one.glyph.baseline));
    let mut lines: Vec<Vec<Letter>> = Vec::new();
    for letter in letters {
        let is_near = |last: &Letter| last.glyph.baseline - letter.glyph.baseline < SAME_LINE * letter.glyph.size;
        match lines.last_mut().filter(|line| line.last().is_some_and(is_near)) {
            Some(line) => line.push(letter),
            None => lines.push(vec![letter]),
        }
    }
    for line in &mut lines {
        line.sort_by(|one, other| one.glyph.left.total_cmp(&other.glyph.left));
    }
    (lines.into_iter().map(|letters| SetLine { letters, taken: Vec::new() }).collect(), drawn)
}

/// Returns how far an accent is from the letter below it. None where it is not over that letter.
fn distance(accent: &Glyph, letter: &Glyph) -> Option<f32> {
    let middle = |glyph: &Glyph| glyph.left + glyph.width / 2.0;
    let (aside, above) = ((middle(accent) - middle(letter)).abs(), accent.baseline - letter.baseline);
    let size = letter.size;
    (aside < MIDDLE * size && above > -MIDDLE * size && above < RAISED * size).then_some(aside + above.abs())
}

/// The letters of a ligature, which the text has one by one.
fn without_ligature(glyph: Glyph) -> Vec<Letter> {
    let letters = one_by_one(glyph.letter);
    let width = glyph.width / f32::from(u8::try_from(letters.len()).unwrap_or(1));
    let places = std::iter::successors(Some(glyph.left), |left| Some(left + width));
    let one = |(letter, left)| Letter { glyph: Glyph { letter, left, width, ..glyph }, marks: Vec::new() };
    letters.into_iter().zip(places).map(one).collect()
}

/// The letters of a ligature; any other character as it is.
fn one_by_one(c: char) -> Vec<char> {
    if ('\u{fb00}'..='\u{fb06}').contains(&c) { c.nfkd().collect() } else { vec![c] }
}

/// A line of the text with its letters as they are on the page. None where it is not found there, or is right already.
fn recomposed(line: &str, lines: &mut [SetLine], loose: &mut BTreeMap<char, usize>) -> Option<String> {
    let line: String = line.chars().flat_map(one_by_one).collect();
    let ink: Vec<(usize, char)> = line.char_indices().filter(|(_, c)| !c.is_whitespace()).collect();
    if !ink.is_empty() && ink.iter().all(|(_, c)| mark_of(*c).is_some_and(|mark| loose.contains_key(&mark))) {
        return take_all(&ink, loose).then(String::new);
    }
    for set in lines {
        for first in 0..set.letters.len() {
            if !set.is_edge(first) || set.taken.iter().any(|taken| taken.contains(&first)) {
                continue;
            }
            let Some(found) = found(&ink, &set.letters[first..]) else { continue };
            let count = found.iter().flatten().count();
            if !set.is_edge(first + count) {
                continue;
            }
            let dropped: Vec<(usize, char)> =
                ink.iter().zip(&found).filter(|(_, at)| at.is_none()).map(|(ink, _)| *ink).collect();
            if !take_all(&dropped, loose) {
                continue;
            }
            set.taken.push(first..first + count);
            return Some(joined(&line, &ink, &found, &set.letters[first..]));
        }
    }
    None
}

/// Uses up accents that the page has over its letters. False where there are not so many.
fn take_all(accents: &[(usize, char)], loose: &mut BTreeMap<char, usize>) -> bool {
    let mut left = loose.clone();
    for mark in accents.iter().filter_map(|(_, c)| mark_of(*c)) {
        match left.get_mut(&mark) {
            Some(count) if *count > 0 => *count -= 1,
            _ => return false,
        }
    }
    *loose = left;
    true
}

/// For each character of a line the letter that it is on the page, in their order; none for an accent that is over one of
/// them. None where the line does not begin here.
fn found(ink: &[(usize, char)], letters: &[Letter]) -> Option<Vec<Option<usize>>> {
    let (mut at, mut found) = (0, Vec::new());
    for (_, c) in ink {
        match letters.get(at) {
            Some(letter) if is_same(*c, letter.glyph.letter) => {
                found.push(Some(at));
                at += 1;
            }
            _ if mark_of(*c).is_some() => found.push(None),
            _ => return None,
        }
    }
    (at > 0).then_some(found)
}

/// Returns whether two characters are the same letter, whichever accents they have.
fn is_same(one: char, other: char) -> bool {
    if one == other {
        return true;
    }
    match (mark_of(one), mark_of(other)) {
        (None, None) => bare(one) == bare(other),
        (one, other) => one == other,
    }
}

/// A letter without its accents, and with its dot.
fn bare(c: char) -> char {
    match c.nfkd().next().unwrap_or(c) {
        'ı' => 'i',
        'ȷ' => 'j',
        first => first,
    }
}

/// The line again, with letters and accents put together. Where an accent had been between two letters, their places tell
/// whether a word ends there.
fn joined(line: &str, ink: &[(usize, char)], found: &[Option<usize>], letters: &[Letter]) -> String {
    let mut words = String::new();
    let mut before: Option<(usize, usize)> = None;
    let mut is_moved = false;
    for ((at, c), place) in ink.iter().zip(found) {
        let Some(place) = place else {
            is_moved = true;
            continue;
        };
        let letter = &letters[*place];
        match before {
            // A line keeps its indentation.
            None => words.extend(line.chars().take_while(|c| c.is_whitespace())),
            Some((_, last)) if is_moved => {
                let last = &letters[last].glyph;
                if letter.glyph.left - (last.left + last.width) > WORD_GAP * letter.glyph.size {
                    words.push(' ');
                }
            }
            Some((end, _)) => words.push_str(&line[end..*at]),
        }
        words.push_str(&written(*c, letter));
        before = Some((at + c.len_utf8(), *place));
        is_moved = false;
    }
    if let Some((end, _)) = before.filter(|_| !is_moved) {
        words.push_str(&line[end..]);
    }
    words
}

/// A character of the text as its letter is on the page.
fn written(c: char, letter: &Letter) -> String {
    let plain = letter.glyph.letter;
    if letter.marks.is_empty() {
        // The parser may have put an accent on it that belongs to another letter.
        let is_wrong = mark_of(c).is_none() && c.nfd().count() > 1 && plain.nfd().count() == 1 && bare(c) == plain;
        return if is_wrong { plain } else { c }.to_string();
    }
    let base = match plain {
        'ı' => 'i',
        'ȷ' => 'j',
        plain => plain,
    };
    std::iter::once(base).chain(letter.marks.iter().copied()).nfc().collect()
}

/// The mark that joins a letter, for an accent that stands by itself.
fn mark_of(accent: char) -> Option<char> {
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

    /// Letters of half a size each, `^c` for an accent over the next letter, in lines of 12 points.
    fn page(text: &str) -> Vec<Glyph> {
        let mut glyphs = Vec::new();
        for (line, words) in (0_u8..).zip(text.lines()) {
            let (mut left, mut is_accent) = (72.0, false);
            let baseline = 700.0 - 14.0 * f32::from(line);
            for letter in words.chars() {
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
    fn accents_join_the_letters_that_they_are_drawn_over() {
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
    fn accents_on_a_line_of_their_own_and_on_wrong_letters_come_to_theirs() {
        let glyphs = page("^´Ecole du soir\nun caf^´e noir");
        assert_eq!(compose("´\nEcole du soir\nun cáfe noir", &glyphs), "École du soir\nun café noir");
    }

    #[test]
    fn what_stands_by_itself_and_columns_stay_as_they_are() {
        let glyphs = page("use `x` or ~/a, na^¨ıve");
        assert_eq!(compose("use `x` or ~/a, na ¨ ıve", &glyphs), "use `x` or ~/a, naïve");
        let glyphs = page("links ab^´c\nother words");
        assert_eq!(compose("another order: ´\nother   words", &glyphs), "another order: ´\nother   words");
        assert!(!has_loose("aé") && has_loose("a´"));
    }

    #[test]
    fn lines_that_are_mixed_up_are_found_together() {
        let glyphs = page("leen la ^´epoca primera\n^´Epocas distintas, y mas\nUltima linea");
        let text = "leen la ´\n´Epocas distintas, y mas epoca primera\n\nUltima linea";
        assert_eq!(compose(text, &glyphs), "leen la época primera\nÉpocas distintas, y mas\nUltima linea");
        assert_eq!(compose("leen la ´\nother words", &glyphs), "leen la ´\nother words");
    }

    proptest! {
        #[test]
        fn no_glyphs_make_it_fail_and_no_letter_is_lost(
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
            // Lines that were mixed up have their letters in another order.
            let letters = |text: &str| {
                let mut letters: Vec<char> = text.nfd().filter(char::is_ascii_lowercase).collect();
                letters.sort_unstable();
                letters
            };
            prop_assert_eq!(letters(&composed), letters(&text));
        }
    }
}
