//! The line breaks of a text, as byte ranges. Styles and matches can be laid over them afterwards.

use std::ops::Range;

use textwrap::core::Word;
use textwrap::{WordSeparator, WrapAlgorithm};
use unicode_segmentation::UnicodeSegmentation;

use crate::text;

/// The lines of a text in a room of so many columns, broken at spaces where there are some, and between the characters of
/// scripts that write without spaces. The spaces a break stands for are in no line. A newline ends a line; tabs are taken to
/// be spaces already.
pub fn ranges(text: &str, room: usize) -> Vec<Range<usize>> {
    let widths = [room.max(1)];
    let mut ranges = Vec::new();
    let mut start = 0;
    for paragraph in text.split('\n') {
        let pieces = pieces(paragraph, widths[0]);
        let lines = WrapAlgorithm::FirstFit.wrap(&pieces, &widths);
        for line in &lines {
            let next = start + line.iter().map(|piece| piece.word.len() + piece.whitespace.len()).sum::<usize>();
            let end = next - line.last().map_or(0, |piece| piece.whitespace.len());
            // Indentation that leaves no room for the first word is dropped.
            if end > start || lines.len() == 1 {
                ranges.push(start..end);
            }
            start = next;
        }
        start += 1;
    }
    ranges
}

/// The lines of a text that is cut only where it is full: code, whose spaces mean something. With each, whether it goes on
/// a line that was cut.
pub fn cut(text: &str, room: usize) -> Vec<(Range<usize>, bool)> {
    let mut lines = Vec::new();
    let mut start = 0;
    for whole in text.split('\n') {
        let parts = cut_line(whole, room.max(1)).into_iter();
        lines.extend(parts.map(|part| (start + part.start..start + part.end, part.start > 0)));
        start += whole.len() + 1;
    }
    lines
}

/// Splits a paragraph wherever a line may end.
fn pieces(paragraph: &str, width: usize) -> Vec<Word<'_>> {
    let mut pieces = Vec::new();
    for Word { word, whitespace, .. } in WordSeparator::AsciiSpace.find_words(paragraph) {
        let (mut start, mut before) = (0, "");
        if !word.is_ascii() {
            for (offset, letter) in word.grapheme_indices(true) {
                if may_break(before, letter) {
                    push_piece(&mut pieces, &word[start..offset], "", width);
                    start = offset;
                }
                before = letter;
            }
        }
        push_piece(&mut pieces, &word[start..], whitespace, width);
    }
    pieces
}

/// Adds a piece and the spaces after it. A piece that is wider than a line is cut, and starts on a new line.
fn push_piece<'a>(pieces: &mut Vec<Word<'a>>, mut word: &'a str, whitespace: &'a str, width: usize) {
    if text::width(word) > width {
        let mut parts = cut_line(word, width);
        let last = parts.pop().unwrap_or_default();
        // These parts count as overfull, so that each gets its own line.
        pieces.extend(parts.into_iter().map(|part| Word {
            word: &word[part],
            whitespace: "",
            penalty: "",
            width: width + 1,
        }));
        word = &word[last];
    }
    pieces.push(Word { word, whitespace, penalty: "", width: text::width(word) });
}

/// Cuts a line between graphemes into parts of at most `width` columns. Returns at least one part.
fn cut_line(line: &str, width: usize) -> Vec<Range<usize>> {
    let mut parts = Vec::new();
    let (mut start, mut used) = (0, 0);
    for (offset, letter) in line.grapheme_indices(true) {
        let letter_width = text::width(letter);
        if used + letter_width > width && offset > start {
            parts.push(start..offset);
            (start, used) = (offset, 0);
        }
        used += letter_width;
    }
    parts.push(start..line.len());
    parts
}

/// Returns whether a line may end between two characters of a word: beside a wide one, unless a bracket or a stop would
/// be torn from what it belongs to.
fn may_break(before: &str, after: &str) -> bool {
    const CLOSING: &str = "、。，．・：；！？）」』】〉》〕｝,.!?:;)]}";
    const OPENING: &str = "（「『【〈《〔｛([{";
    let is_wide = |letter: &str| text::width(letter) > 1;
    !before.is_empty() && (is_wide(before) || is_wide(after)) && !CLOSING.contains(after) && !OPENING.contains(before)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str, room: usize) -> Vec<&str> {
        ranges(text, room).into_iter().map(|range| &text[range]).collect()
    }

    #[test]
    fn lines_break_at_spaces_and_words_that_are_too_long_are_cut() {
        assert_eq!(lines("one two three", 7), ["one two", "three"]);
        assert_eq!(lines("abcdefghij kl", 4), ["abcd", "efgh", "ij", "kl"]);
        assert_eq!(lines("call f(x), then", 9), ["call", "f(x),", "then"]);
        assert_eq!(lines("a\n\nb", 4), ["a", "", "b"]);
        assert_eq!(lines("  indented text", 10), ["  indented", "text"]);
    }

    #[test]
    fn scripts_without_spaces_break_between_characters_but_not_before_a_stop() {
        assert_eq!(lines("see 漢字漢字", 8), ["see 漢字", "漢字"]);
        assert_eq!(lines("漢字。漢", 4), ["漢", "字。", "漢"]);
        assert_eq!(lines("漢", 1), ["漢"]);
    }

    #[test]
    fn code_is_cut_where_it_is_full_and_keeps_its_spaces() {
        let text = "if  x {\n  y";
        let lines: Vec<_> = cut(text, 5).into_iter().map(|(range, goes_on)| (&text[range], goes_on)).collect();
        assert_eq!(lines, [("if  x", false), (" {", true), ("  y", false)]);
    }

    proptest::proptest! {
        #[test]
        fn wrapped_lines_fit_and_lose_no_letter(text in "[a-c漢。( \n]{0,60}", room in 2_usize..12) {
            let lines = lines(&text, room);
            proptest::prop_assert!(lines.iter().all(|line| text::width(line) <= room), "{lines:?}");
            let letters = |text: &str| text.chars().filter(|c| !c.is_whitespace()).collect::<String>();
            proptest::prop_assert_eq!(letters(&lines.concat()), letters(&text));
        }
    }
}
