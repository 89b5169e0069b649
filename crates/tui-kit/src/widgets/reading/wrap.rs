//! Wraps text into lines. The lines are byte ranges, so styles and search highlights can be applied afterwards.

use std::ops::Range;

use textwrap::core::Word;
use textwrap::{WordSeparator, WrapAlgorithm};
use unicode_segmentation::UnicodeSegmentation;

use super::ink::{Run, Tone};
use crate::text;

/// Word-wraps `text` to `max_width` columns, and returns the byte range of each line.
///
/// Lines break at newlines, at spaces, and between characters in scripts without spaces, such as Chinese. Spaces at a
/// break are dropped. The caller must have replaced tabs with spaces.
pub fn ranges(text: &str, max_width: usize) -> Vec<Range<usize>> {
    let widths = [max_width.max(1)];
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

/// Like [`ranges`], but keeps short inline code on one line, because the spaces in it may matter.
pub fn ranges_around_code(text: &str, runs: &[Run], max_width: usize) -> Vec<Range<usize>> {
    let mut joined = text.to_owned();
    for run in runs.iter().filter(|run| run.style.tone == Tone::Code) {
        if let Some(code) = text.get(run.range.clone()).filter(|code| text::width(code) <= max_width / 2) {
            joined.replace_range(run.range.clone(), &code.replace(' ', "_"));
        }
    }
    ranges(&joined, max_width)
}

/// Wraps code without dropping any spaces: a line breaks only when it is full. Returns each line's byte range, and
/// whether the line continues the previous one.
pub fn hard_wrap(text: &str, max_width: usize) -> Vec<(Range<usize>, bool)> {
    let mut lines = Vec::new();
    let mut start = 0;
    for source_line in text.split('\n') {
        let parts = cut_line(source_line, max_width.max(1)).into_iter();
        lines.extend(parts.map(|part| (start + part.start..start + part.end, part.start > 0)));
        start += source_line.len() + 1;
    }
    lines
}

/// Splits a paragraph wherever a line may end.
fn pieces(paragraph: &str, width: usize) -> Vec<Word<'_>> {
    let mut pieces = Vec::new();
    for Word { word, whitespace, .. } in WordSeparator::AsciiSpace.find_words(paragraph) {
        let (mut start, mut before) = (0, "");
        if !word.is_ascii() {
            for (offset, grapheme) in word.grapheme_indices(true) {
                if may_break(before, grapheme) {
                    push_piece(&mut pieces, &word[start..offset], "", width);
                    start = offset;
                }
                before = grapheme;
            }
        }
        push_piece(&mut pieces, &word[start..], whitespace, width);
    }
    pieces
}

/// Adds a piece of text and the spaces after it. If the piece is wider than a line, it is cut into parts, and the first
/// part starts on a new line.
fn push_piece<'a>(pieces: &mut Vec<Word<'a>>, mut word: &'a str, whitespace: &'a str, width: usize) {
    if text::width(word) > width {
        let mut parts = cut_line(word, width);
        let last = parts.pop().unwrap_or_default();
        // Mark these parts as wider than a line, so that each gets its own line.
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

/// Returns true if a line may break between two characters of a word. Breaks are allowed next to a wide character, but
/// not after an opening bracket or before closing punctuation.
fn may_break(before: &str, after: &str) -> bool {
    const CLOSING: &str = "、。，．・：；！？）」』】〉》〕｝,.!?:;)]}";
    const OPENING: &str = "（「『【〈《〔｛([{";
    let is_wide = |grapheme: &str| text::width(grapheme) > 1;
    !before.is_empty() && (is_wide(before) || is_wide(after)) && !CLOSING.contains(after) && !OPENING.contains(before)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str, max_width: usize) -> Vec<&str> {
        ranges(text, max_width).into_iter().map(|range| &text[range]).collect()
    }

    #[test]
    fn wraps_at_spaces_and_splits_long_words() {
        assert_eq!(lines("one two three", 7), ["one two", "three"]);
        assert_eq!(lines("abcdefghij kl", 4), ["abcd", "efgh", "ij", "kl"]);
        assert_eq!(lines("call f(x), then", 9), ["call", "f(x),", "then"]);
        assert_eq!(lines("a\n\nb", 4), ["a", "", "b"]);
        assert_eq!(lines("  indented text", 10), ["  indented", "text"]);
    }

    #[test]
    fn cjk_text_never_breaks_before_punctuation() {
        assert_eq!(lines("see 漢字漢字", 8), ["see 漢字", "漢字"]);
        assert_eq!(lines("漢字。漢", 4), ["漢", "字。", "漢"]);
        assert_eq!(lines("漢", 1), ["漢"]);
    }

    #[test]
    fn hard_wrap_preserves_spaces() {
        let text = "if  x {\n  y";
        let lines: Vec<_> =
            hard_wrap(text, 5).into_iter().map(|(range, is_continuation)| (&text[range], is_continuation)).collect();
        assert_eq!(lines, [("if  x", false), (" {", true), ("  y", false)]);
    }

    proptest::proptest! {
        #[test]
        fn wrapped_lines_fit_and_keep_all_text(text in "[a-c漢。( \n]{0,60}", max_width in 2_usize..12) {
            let lines = lines(&text, max_width);
            proptest::prop_assert!(lines.iter().all(|line| text::width(line) <= max_width), "{lines:?}");
            let letters = |text: &str| text.chars().filter(|c| !c.is_whitespace()).collect::<String>();
            proptest::prop_assert_eq!(letters(&lines.concat()), letters(&text));
        }
    }
}
