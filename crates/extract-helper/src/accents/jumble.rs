//! Lines that the parser mixes up. The accent of a capital reaches into the line above it; if that has an accent, too, words of both
//! lines end up in one. All their letters are still there, which tells where on the page they are together.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{SetLine, TextLine, WORD_GAP, bare, mark_of, one_by_one, take_all, written};

/// Lines of the text that are mixed up with each other, at most.
const MOST: usize = 4;
/// Lines this far apart, as a part of the size of the type, have an empty one between them.
const EMPTY_LINE: f32 = 1.8;

/// Letters that stand together in a line on the page.
struct Piece {
    line: usize,
    letters: Range<usize>,
}

/// Puts lines that were not found one by one as they are on the page.
pub(super) fn sort_out(text: &mut Vec<TextLine<'_>>, lines: &mut [SetLine], loose: &mut BTreeMap<char, usize>) {
    let mut at = 0;
    while at < text.len() {
        let is_lost = |line: &TextLine<'_>| !line.is_found && !line.words.trim().is_empty();
        let lost = text[at..].iter().take(MOST).take_while(|line| is_lost(line)).count();
        let found = (1..=lost).find_map(|count| Some((count, found(&text[at..at + count], lines, loose)?)));
        let Some((count, pieces)) = found else {
            at += 1;
            continue;
        };
        let mut behind = at + count;
        if !ends_paragraph(lines, &pieces) {
            behind += text[behind..].iter().take_while(|line| line.words.trim().is_empty()).count();
        }
        let mut sorted: Vec<TextLine<'_>> = pieces
            .iter()
            .map(|piece| TextLine { words: words(&lines[piece.line], &piece.letters), end: "\n", is_found: true })
            .collect();
        if let Some(last) = sorted.last_mut() {
            last.end = text[behind - 1].end;
        }
        let next = at + sorted.len();
        text.splice(at..behind, sorted);
        for piece in pieces {
            lines[piece.line].taken.push(piece.letters);
        }
        at = next;
    }
}

/// The places that have the letters of these lines, and accents over some of them.
fn found(text: &[TextLine<'_>], lines: &[SetLine], loose: &mut BTreeMap<char, usize>) -> Option<Vec<Piece>> {
    let ink = text.iter().flat_map(|line| line.words.chars()).flat_map(one_by_one).filter(|c| !c.is_whitespace());
    let (accents, letters): (Vec<char>, Vec<char>) = ink.partition(|c| mark_of(*c).is_some());
    let mut wanted: Vec<char> = letters.into_iter().map(bare).collect();
    wanted.sort_unstable();
    let all = pieces(lines);
    let pieces = (0..all.len()).find_map(|first| together(&all[first..], lines, &wanted))?;
    let accents: Vec<(usize, char)> = accents.into_iter().map(|c| (0, c)).collect();
    take_all(&accents, loose).then_some(pieces)
}

/// Returns what no line of the text has taken, from the top of the page.
fn pieces(lines: &[SetLine]) -> Vec<Piece> {
    let mut pieces = Vec::new();
    for (line, set) in lines.iter().enumerate() {
        let mut first = 0;
        for end in (1..=set.letters.len()).filter(|at| set.is_edge(*at)) {
            if !set.taken.iter().any(|taken| taken.start < end && first < taken.end) {
                pieces.push(Piece { line, letters: first..end });
            }
            first = end;
        }
    }
    pieces
}

/// The first piece and those below it, if they have exactly these letters.
fn together(pieces: &[Piece], lines: &[SetLine], wanted: &[char]) -> Option<Vec<Piece>> {
    let ends = |piece: &Piece| {
        let letters = &lines[piece.line].letters[piece.letters.clone()];
        (letters[0].glyph.left, letters[letters.len() - 1].glyph.left)
    };
    let (left, right) = ends(pieces.first()?);
    let (mut letters, mut group, mut has_accents) = (Vec::new(), Vec::new(), false);
    for piece in pieces.iter().filter(|piece| ends(piece).0 <= right && left <= ends(piece).1) {
        let there = &lines[piece.line].letters[piece.letters.clone()];
        letters.extend(there.iter().map(|letter| bare(letter.glyph.letter)));
        has_accents |= there.iter().any(|letter| !letter.marks.is_empty());
        group.push(Piece { line: piece.line, letters: piece.letters.clone() });
        if letters.len() >= wanted.len() {
            break;
        }
    }
    letters.sort_unstable();
    (has_accents && letters == wanted).then_some(group)
}

fn words(line: &SetLine, letters: &Range<usize>) -> String {
    let (mut words, mut end) = (String::new(), f32::MAX);
    for letter in &line.letters[letters.clone()] {
        if letter.glyph.left - end > WORD_GAP * letter.glyph.size {
            words.push(' ');
        }
        words += &written(letter.glyph.letter, letter);
        end = letter.glyph.left + letter.glyph.width;
    }
    words
}

/// Returns whether there is room for an empty line below the last piece.
fn ends_paragraph(lines: &[SetLine], pieces: &[Piece]) -> bool {
    let line = |at: usize| lines.get(at).and_then(|line| line.letters.first()).map(|letter| &letter.glyph);
    let last = pieces.last().map_or(0, |piece| piece.line);
    line(last).zip(line(last + 1)).is_none_or(|(last, next)| last.baseline - next.baseline > EMPTY_LINE * last.size)
}
