//! Restores lines that the parser has jumbled.
//!
//! The accent on a capital reaches into the line above. If the line above also has an accent, the parser mixes up words
//! from both lines. No letters are lost, so the original lines can be found by searching the page for the same set of
//! letters.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{
    PageLine, TextLine, WORD_GAP, apply_accents, base_letter, combining_mark, consume_accents, expand_ligature,
};

/// The maximum number of consecutive text lines that are treated as one jumbled group.
const MAX_JUMBLED_LINES: usize = 4;
/// If two baselines are further apart than this multiple of the font size, there is a blank line between them.
const PARAGRAPH_GAP: f32 = 1.8;

/// A run of letters within one column of a line on the page.
struct Segment {
    line: usize,
    letters: Range<usize>,
}

/// Replaces groups of unmatched text lines with the corresponding lines from the page.
pub(super) fn restore_lines(
    text: &mut Vec<TextLine<'_>>,
    lines: &mut [PageLine],
    accent_counts: &mut BTreeMap<char, usize>,
) {
    let mut at = 0;
    while at < text.len() {
        let is_unmatched = |line: &TextLine<'_>| !line.is_matched && !line.text.trim().is_empty();
        let unmatched = text[at..].iter().take(MAX_JUMBLED_LINES).take_while(|line| is_unmatched(line)).count();
        let found = (1..=unmatched)
            .find_map(|count| Some((count, find_segments(&text[at..at + count], lines, accent_counts)?)));
        let Some((count, segments)) = found else {
            at += 1;
            continue;
        };
        let mut end = at + count;
        if !ends_paragraph(lines, &segments) {
            end += text[end..].iter().take_while(|line| line.text.trim().is_empty()).count();
        }
        let mut restored: Vec<TextLine<'_>> = segments
            .iter()
            .map(|segment| TextLine {
                text: segment_text(&lines[segment.line], &segment.letters),
                end: "\n",
                is_matched: true,
            })
            .collect();
        if let Some(last) = restored.last_mut() {
            last.end = text[end - 1].end;
        }
        let next = at + restored.len();
        text.splice(at..end, restored);
        for segment in segments {
            lines[segment.line].taken.push(segment.letters);
        }
        at = next;
    }
}

/// Finds segments of the page that together contain exactly the same letters as the lines in `text`. At least one
/// letter must have an accent.
fn find_segments(
    text: &[TextLine<'_>],
    lines: &[PageLine],
    accent_counts: &mut BTreeMap<char, usize>,
) -> Option<Vec<Segment>> {
    let visible =
        text.iter().flat_map(|line| line.text.chars()).flat_map(expand_ligature).filter(|c| !c.is_whitespace());
    let (accents, letters): (Vec<char>, Vec<char>) = visible.partition(|c| combining_mark(*c).is_some());
    let mut wanted: Vec<char> = letters.into_iter().map(base_letter).collect();
    wanted.sort_unstable();
    let all = unmatched_segments(lines);
    let segments = (0..all.len()).find_map(|first| match_group(&all[first..], lines, &wanted))?;
    let accents: Vec<(usize, char)> = accents.into_iter().map(|c| (0, c)).collect();
    consume_accents(&accents, accent_counts).then_some(segments)
}

/// Returns the segments that are not yet matched to a text line, from the top of the page down.
fn unmatched_segments(lines: &[PageLine]) -> Vec<Segment> {
    let mut segments = Vec::new();
    for (line, page_line) in lines.iter().enumerate() {
        let mut first = 0;
        for end in (1..=page_line.letters.len()).filter(|at| page_line.is_boundary(*at)) {
            if !page_line.taken.iter().any(|taken| taken.start < end && first < taken.end) {
                segments.push(Segment { line, letters: first..end });
            }
            first = end;
        }
    }
    segments
}

/// Forms a group from the first segment and the segments below it. Returns the group if it contains exactly the
/// `wanted` letters and at least one accent, and `None` otherwise.
fn match_group(segments: &[Segment], lines: &[PageLine], wanted: &[char]) -> Option<Vec<Segment>> {
    let ends = |segment: &Segment| {
        let letters = &lines[segment.line].letters[segment.letters.clone()];
        (letters[0].glyph.left, letters[letters.len() - 1].glyph.left)
    };
    let (left, right) = ends(segments.first()?);
    let (mut letters, mut group, mut has_accents) = (Vec::new(), Vec::new(), false);
    for segment in segments.iter().filter(|segment| ends(segment).0 <= right && left <= ends(segment).1) {
        let segment_letters = &lines[segment.line].letters[segment.letters.clone()];
        letters.extend(segment_letters.iter().map(|letter| base_letter(letter.glyph.letter)));
        has_accents |= segment_letters.iter().any(|letter| !letter.marks.is_empty());
        group.push(Segment { line: segment.line, letters: segment.letters.clone() });
        if letters.len() >= wanted.len() {
            break;
        }
    }
    letters.sort_unstable();
    (has_accents && letters == wanted).then_some(group)
}

fn segment_text(line: &PageLine, letters: &Range<usize>) -> String {
    let (mut text, mut end) = (String::new(), f32::MAX);
    for letter in &line.letters[letters.clone()] {
        if letter.glyph.left - end > WORD_GAP * letter.glyph.size {
            text.push(' ');
        }
        text += &apply_accents(letter.glyph.letter, letter);
        end = letter.glyph.left + letter.glyph.width;
    }
    text
}

/// Returns true if the last segment is followed by a paragraph gap or by the end of the page.
fn ends_paragraph(lines: &[PageLine], segments: &[Segment]) -> bool {
    let line = |at: usize| lines.get(at).and_then(|line| line.letters.first()).map(|letter| &letter.glyph);
    let last = segments.last().map_or(0, |segment| segment.line);
    line(last).zip(line(last + 1)).is_none_or(|(last, next)| last.baseline - next.baseline > PARAGRAPH_GAP * last.size)
}
