//! Text helpers for the terminal: measuring display width, truncating, padding, wrapping, and removing control
//! characters.

use jiff::Timestamp;
use jiff::tz::TimeZone;
pub use lectern_frontend::text::screen_time::format as time;
pub use lectern_frontend::text::{clean, clean_body, points, size, span};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use unicode_normalization::UnicodeNormalization;
use unicode_segmentation::UnicodeSegmentation;
use unicode_width::UnicodeWidthStr;

/// Returns the display width of `text`, in columns.
pub fn width(text: &str) -> usize {
    text.width()
}

/// Lowercases `text` and removes its accents, so that the filter `nunez` matches `Núñez`.
pub fn folded(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }

    let mut folded = String::with_capacity(text.len());
    for letter in text.to_lowercase().nfd() {
        match letter {
            // Drop Latin, Greek and Cyrillic accents. Combining marks in other scripts act as letters, so they are
            // kept.
            '\u{300}'..='\u{36f}' => {}
            'ø' => folded.push('o'),
            'ł' => folded.push('l'),
            'đ' | 'ð' => folded.push('d'),
            'ı' => folded.push('i'),
            'ß' => folded.push_str("ss"),
            'æ' => folded.push_str("ae"),
            'œ' => folded.push_str("oe"),
            'þ' => folded.push_str("th"),
            other => folded.push(other),
        }
    }
    folded
}

/// Returns the first line of a user's text, cleaned. An ellipsis says that more lines follow.
pub fn first_line(text: &str) -> String {
    match text.trim().split_once('\n') {
        Some((first, _)) => format!("{} …", clean(first.trim_end())),
        None => clean(text.trim()),
    }
}

/// Truncates `text` to `max_width` columns. If the text was cut, the result ends with `ellipsis`. Never splits a
/// character.
pub fn fit(text: &str, max_width: usize, ellipsis: &str) -> String {
    if text.width() <= max_width { text.to_owned() } else { cut(text, max_width, ellipsis) }
}

/// Truncates `text` and appends `ellipsis`, unless the truncated text already ends with an ellipsis.
fn cut(text: &str, max_width: usize, ellipsis: &str) -> String {
    let Some(remaining) = max_width.checked_sub(ellipsis.width()) else {
        return fitting_prefix(text, max_width).to_owned();
    };
    let kept = fitting_prefix(text, remaining);
    format!("{}{ellipsis}", kept.strip_suffix(ellipsis).unwrap_or(kept))
}

/// Returns the longest prefix of `text` that fits in `max_width` columns.
fn fitting_prefix(text: &str, max_width: usize) -> &str {
    let mut used = 0;
    for (at, cluster) in text.grapheme_indices(true) {
        used += cluster.width();
        if used > max_width {
            return &text[..at];
        }
    }
    text
}

/// Truncates `text` or pads it with trailing spaces, to a width of exactly `columns`.
pub fn pad(text: &str, columns: usize, ellipsis: &str) -> String {
    let cut = fit(text, columns, ellipsis);
    let fill = columns.saturating_sub(cut.width());
    format!("{cut}{}", " ".repeat(fill))
}

/// Like `pad`, but aligns the text to the right.
pub fn pad_left(text: &str, columns: usize, ellipsis: &str) -> String {
    let cut = fit(text, columns, ellipsis);
    let fill = columns.saturating_sub(cut.width());
    format!("{}{cut}", " ".repeat(fill))
}

/// Truncates or pads `text` and adds a space, so that appending `value` gives a total width of `columns`.
pub fn pad_before(text: &str, value: &str, columns: usize, ellipsis: &str) -> String {
    pad(text, columns.saturating_sub(value.width() + 1), ellipsis) + " "
}

/// Truncates a styled line to `max_width` columns.
pub fn fit_line<'t>(line: Line<'t>, max_width: usize, ellipsis: &str) -> Line<'t> {
    if line.width() <= max_width {
        return line;
    }
    let style = line.style;
    let mut remaining = max_width;
    let mut spans: Vec<Span<'t>> = Vec::new();
    for span in line.spans {
        let span_width = span.content.width();
        // Keep spans whole until a span reaches the width limit. That span gets the ellipsis.
        if span_width < remaining {
            remaining -= span_width;
            spans.push(span);
            continue;
        }
        spans.push(Span::styled(cut(&span.content, remaining, ellipsis), span.style));
        break;
    }
    Line::from(spans).style(style)
}

/// Wraps `text` to `max_width` columns, breaking at spaces where possible. Keeps newlines, and replaces tabs with
/// spaces.
pub fn wrap(text: &str, max_width: usize) -> Vec<String> {
    if max_width == 0 {
        return Vec::new();
    }
    let mut lines = Vec::new();
    for paragraph in clean_body(text).split('\n') {
        wrap_paragraph(&paragraph.replace('\t', "    "), max_width, &mut lines);
    }
    lines
}

/// Removes the characters that a terminal might interpret.
pub(crate) fn clean_line(mut line: Line<'_>) -> Line<'_> {
    for span in &mut line.spans {
        if span.content.contains(lectern_frontend::text::is_unsafe) {
            span.content = clean(&span.content).into();
        }
    }
    line
}

/// Like `wrap`, but returns lines in the given style, ready to draw.
pub fn wrapped(text: &str, max_width: u16, style: Style) -> impl Iterator<Item = Line<'static>> + use<> {
    wrap(text, max_width.into()).into_iter().map(move |line| Line::styled(line, style))
}

fn wrap_paragraph(paragraph: &str, max_width: usize, lines: &mut Vec<String>) {
    // Most lines fit, and finding word boundaries is slow.
    if paragraph.width() <= max_width {
        return lines.push(paragraph.trim_end().to_owned());
    }
    let mut line = String::new();
    for word in paragraph.split_word_bounds() {
        if line.width() + word.width() <= max_width {
            line.push_str(word);
            continue;
        }
        if word.chars().all(char::is_whitespace) {
            // Drop the whitespace at a line break.
            lines.push(std::mem::take(&mut line));
            continue;
        }
        if !line.is_empty() {
            let full = std::mem::take(&mut line);
            // Attached punctuation, such as a comma or a bracket, moves to the next line with its word.
            let (kept, carried) = split_at_last_space(&full, word);
            lines.push(kept);
            line = carried;
        }
        line.push_str(word);
        break_long(&mut line, max_width, lines);
    }
    lines.push(line.trim_end().to_owned());
}

/// Splits a full line at its last space, so that `(end,` isn't broken into `(` and `end,`. Returns the finished line
/// and the text that moves to the next line.
fn split_at_last_space(line: &str, word: &str) -> (String, String) {
    match line.rfind(' ') {
        Some(at) if at + 1 < line.len() && line[at + 1..].width() + word.width() < line.width() => {
            (line[..at].trim_end().to_owned(), line[at + 1..].to_owned())
        }
        _ => (line.trim_end().to_owned(), String::new()),
    }
}

/// Breaks an overlong line at `max_width`, even inside a word. Leaves the remainder in `line`.
fn break_long(line: &mut String, max_width: usize, lines: &mut Vec<String>) {
    let mut start = 0;
    loop {
        let rest = &line[start..];
        // A character that is wider than `max_width` gets a line of its own.
        let first = rest.graphemes(true).next().map_or(0, str::len);
        let cut = fitting_prefix(rest, max_width).len().max(first);
        if cut == rest.len() {
            break;
        }
        lines.push(rest[..cut].to_owned());
        start += cut;
    }
    line.drain(..start);
}

/// Returns the time zone's abbreviation at the given time, such as `CET`.
pub fn zone_name(ms: i64, zone: &TimeZone) -> String {
    Timestamp::from_millisecond(ms)
        .map_or_else(|_| String::new(), |at| at.to_zoned_datetime(zone.clone()).strftime("%Z").to_string())
}

/// Returns when the text that describes `ms` relative to now will next change. All times are Unix milliseconds.
///
/// The text changes every second if `ms` is within an hour of now, every minute if it is within a day, and every hour
/// otherwise.
pub fn relative_time_changes_at(ms: i64, now_ms: i64) -> i64 {
    let step = match ms.abs_diff(now_ms) / 1000 {
        0..3_600 => 1_000,
        3_600..86_400 => 60_000,
        _ => 3_600_000,
    };
    now_ms + (ms - now_ms).rem_euclid(step) + 1
}

/// Replaces typographic symbols with ASCII, since screen readers read such symbols as noise and plain terminals may be
/// unable to show them. Letters are unchanged.
pub fn with_ascii_symbols(mut line: Line<'_>) -> Line<'_> {
    const REPLACEMENTS: [(char, &str); 14] = [
        ('⟦', "["),
        ('⟧', "]"),
        ('…', "..."),
        ('–', "-"),
        ('—', "-"),
        ('“', "\""),
        ('”', "\""),
        ('‘', "'"),
        ('’', "'"),
        ('→', "->"),
        ('←', "<-"),
        ('·', "-"),
        ('×', "x"),
        ('•', "-"),
    ];
    for span in &mut line.spans {
        for (sign, ascii) in REPLACEMENTS {
            if span.content.contains(sign) {
                span.content = span.content.replace(sign, ascii).into();
            }
        }
    }
    line
}

/// Removes each `(os error N)` from an error message. The words before it say the same.
pub fn without_os_error_codes(message: &str) -> String {
    let mut parts = message.split(" (os error ");
    let start = parts.next();
    start.into_iter().chain(parts.map(|part| part.split_once(')').map_or(part, |(_, rest)| rest))).collect()
}

/// Formats a count with its noun, such as `1 answer` or `3 answers`.
pub fn count(number: impl Into<u64>, noun: &str) -> String {
    lectern_frontend::text::count(number.into(), noun, &format!("{noun}s"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ascii_replacement_keeps_accented_letters() {
        let line = Line::from(vec![Span::raw("“Ästhetik” – 3 → 4"), Span::raw(" …")]);
        assert_eq!(with_ascii_symbols(line).to_string(), "\"Ästhetik\" - 3 -> 4 ...");
    }

    #[test]
    fn folding_removes_case_and_accents() {
        let names = ["Núñez", "Dvořáková", "Ødegaard", "Łukasz", "Weiß", "İnan"].map(folded);
        assert_eq!(names, ["nunez", "dvorakova", "odegaard", "lukasz", "weiss", "inan"]);
        assert_eq!(folded("कि"), "कि", "vowel signs are not stripped as accents");
    }

    #[test]
    fn truncates_and_pads_by_display_width() {
        assert_eq!(fit("漢字かな", 5, "…"), "漢字…");
        assert_eq!(fit("漢字", 4, "…"), "漢字");
        assert_eq!(fit("abcdef", 3, "..."), "...");
        assert_eq!(fit("abcdef", 2, "..."), "ab");
        assert_eq!(fit("ab … cdef", 5, "…"), "ab …");
        assert_eq!(fit("e\u{301}e\u{301}e\u{301}", 2, "…"), "e\u{301}…");
        assert_eq!(pad("ab", 4, "…"), "ab  ");
        assert_eq!(pad_left("12", 4, "…"), "  12");
        assert_eq!(pad_before("abcdef", "12", 7, "…") + "12", "abc… 12");
    }

    #[test]
    fn truncates_styled_line_to_width() {
        let line = Line::from(vec![Span::raw("abc"), Span::raw("def"), Span::raw("ghi")]);
        let text = |line: &Line| line.spans.iter().map(|span| span.content.clone()).collect::<String>();
        assert_eq!(text(&fit_line(line.clone(), 9, "…")), "abcdefghi");
        assert_eq!(text(&fit_line(line.clone(), 6, "…")), "abcde…");
        assert_eq!(text(&fit_line(line.clone(), 5, "…")), "abcd…");
        assert_eq!(text(&fit_line(line, 0, "…")), "");
    }

    #[test]
    fn wraps_at_spaces_and_splits_long_words() {
        assert_eq!(wrap("one two three", 7), ["one two", "three"]);
        assert_eq!(wrap("abcdefghij", 4), ["abcd", "efgh", "ij"]);
        assert_eq!(wrap("a\n\nb", 4), ["a", "", "b"]);
        assert_eq!(wrap("call f(x), then", 9), ["call", "f(x),", "then"].map(String::from).to_vec().as_slice());
        assert_eq!(wrap("漢字漢字", 5), ["漢字", "漢字"]);
        assert_eq!(wrap("漢", 1), ["漢"]);
    }

    proptest::proptest! {
        #[test]
        fn wrapped_lines_fit_without_losing_text(text in "[a-c漢 \n]{0,60}", max_width in 2_usize..12) {
            let lines = wrap(&text, max_width);
            proptest::prop_assert!(lines.iter().all(|line| line.width() <= max_width), "{lines:?}");
            let letters = |text: &str| text.chars().filter(|c| !c.is_whitespace()).collect::<String>();
            proptest::prop_assert_eq!(letters(&lines.concat()), letters(&text));
        }

        #[test]
        fn truncated_text_is_never_too_wide(text in "\\PC{0,40}", max_width in 0_usize..20) {
            proptest::prop_assert!(fit(&text, max_width, "…").width() <= max_width);
        }
    }

    #[test]
    fn times_and_counts_are_formatted() {
        let now = 1_764_633_540_000; // 2025-12-01T23:59Z
        assert_eq!(time(now, now, &TimeZone::UTC), "Mon 1 Dec 23:59");
        assert_eq!(time(now + 31 * 86_400_000, now, &TimeZone::UTC), "Thu 1 Jan 23:59");
        assert_eq!(time(now + 365 * 86_400_000, now, &TimeZone::UTC), "1 Dec 2026 23:59");
        assert_eq!(count(1_u32, "answer"), "1 answer");
        assert_eq!(count(2_u32, "answer"), "2 answers");
    }

    /// Guards against quadratic running time. If the rest of the word were measured again for each line, this test
    /// would take 25 billion steps.
    #[test]
    fn wraps_very_long_word() {
        let lines = wrap(&"x".repeat(1_000_001), 20);
        assert_eq!((lines.len(), lines[0].len(), &*lines[50_000]), (50_001, 20, "x"));
    }
}
