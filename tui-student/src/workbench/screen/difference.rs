//! Lays out a test's message: its input, and the expected and actual output with their differences marked.

use lectern_diagnosis::{Comparison, describe_hint, split_hint};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};
use similar::{Algorithm, DiffTag, DiffableStr, TextDiff, capture_diff_slices};

use crate::ui::layout::hard_wrap;

/// The width of the column of labels such as "expected" and "got", including the gap after it.
const LABEL_WIDTH: usize = 10;
/// Only this many lines are compared, because a diff can take quadratic time.
const MAX_LINES: usize = 500;
/// Lines above this size aren't diffed by word, which can take quadratic time. Instead, everything after their common
/// prefix is marked as different.
const MAX_WORD_DIFF_BYTES: usize = 1_000;
const CONTEXT_LINES: usize = 2;
/// A test's input is shown above the diff if it has at most this many lines, and below the diff otherwise.
const MAX_LEADING_INPUT: usize = 6;

/// A piece of a line of output, and whether the expected and actual lines differ in this piece.
type Piece<'a> = (&'a str, bool);

/// Lays out a test's message in rows of `width` columns.
pub fn lines(output: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (hint, output) = split_hint(output);
    let mut page = Page { lines: Vec::new(), width: usize::from(width).saturating_sub(LABEL_WIDTH).max(1), ctx };
    let comparison = Comparison::parse(output).or_else(|| output.lines().find_map(|line| assertion(line, output)));
    if let Some(comparison) = &comparison {
        let is_short = comparison.input.lines().count() <= MAX_LEADING_INPUT;
        page.block("input", if is_short { comparison.input } else { "" }, ctx.theme.text);
        page.block("pattern", if comparison.is_pattern() { comparison.expected } else { "" }, ctx.theme.dim);
        match comparison.expected_text(comparison.actual) {
            Some(expected) => page.comparison(&expected, comparison.actual),
            None => page.block("got", comparison.actual, ctx.theme.bad),
        }
        page.block("input", if is_short { "" } else { comparison.input }, ctx.theme.text);
    }
    let rest = match (comparison, crash(output)) {
        (Some(comparison), _) => comparison.preamble.trim_end().to_owned(),
        (None, Some((input, message))) => {
            page.block("input", input, ctx.theme.text);
            message
        }
        (None, None) => output.trim_end().to_owned(),
    };
    let rest = lectern_diagnosis::with_local_paths(&rest);
    let hint = hint.map(|hint| (describe_hint(hint), ctx.theme.info));
    for (paragraph, style) in [(rest, ctx.theme.text)].into_iter().chain(hint).filter(|(text, _)| !text.is_empty()) {
        page.lines.extend((!page.lines.is_empty()).then(Line::default));
        page.lines.extend(text::wrapped(&paragraph, width, style));
    }
    page.lines
}

/// Splits the runner's report of a crashed program into the test's input and the remaining text. The report has three
/// parts: the program's errors, the input, and a last line that says how the program ended.
fn crash(output: &str) -> Option<(&str, String)> {
    let (errors, rest) = output.split_once("Input:\n")?;
    let (input, ending) = rest.trim_end().rsplit_once('\n')?;
    (errors.is_empty() || errors.ends_with('\n')).then(|| (input, format!("{errors}{ending}")))
}

/// Parses the expected and actual values from an assertion message such as `expected: <3> but was: <4>`. `line` is one
/// line of `output`.
fn assertion<'a>(line: &'a str, output: &'a str) -> Option<Comparison<'a>> {
    const FORMS: [[&str; 3]; 5] = [
        ["expected: <", "> but was: <", ">"],
        ["expected:<", "> but was:<", ">"],
        ["expected ", ", but got ", ""],
        ["expected ", " but got ", ""],
        ["expected ", ", got ", ""],
    ];
    let lower = line.to_ascii_lowercase();
    FORMS.into_iter().find_map(|[start, middle, end]| {
        let from = lower.find(start)? + start.len();
        let to = from + lower[from..].find(middle)?;
        let actual = line[to + middle.len()..].trim_end().strip_suffix(end)?;
        Some(Comparison { preamble: output, input: "", expected: &line[from..to], actual })
    })
}

struct Page<'a> {
    lines: Vec<Line<'static>>,
    /// The width available to the right of the labels.
    width: usize,
    ctx: &'a RenderContext,
}

impl Page<'_> {
    fn push(&mut self, label: &str, mut spans: Vec<Span<'static>>) {
        spans.insert(0, Span::styled(format!("{label:LABEL_WIDTH$}"), self.ctx.theme.dim));
        self.lines.push(Line::from(spans));
    }

    /// Adds lines without marking differences. Only the first line gets the label.
    fn block(&mut self, mut label: &str, content: &str, style: Style) {
        for line in content.lines() {
            for row in hard_wrap(&[Span::styled(line, style)], self.width) {
                self.push(std::mem::take(&mut label), row);
            }
        }
    }

    /// Adds a line, with carets below the pieces that differ.
    fn marked(&mut self, mut label: &str, pieces: &[Piece<'_>], style: Style) {
        let style = style.add_modifier(Modifier::BOLD);
        let span = |(piece, differs): &Piece<'_>| {
            Span::styled((*piece).to_owned(), if *differs { style } else { Style::new() })
        };
        for row in hard_wrap(&pieces.iter().map(span).collect::<Vec<_>>(), self.width) {
            let caret = |span: &Span<'_>| (if span.style == style { "^" } else { " " }).repeat(span.width());
            let carets: String = row.iter().map(caret).collect();
            self.push(std::mem::take(&mut label), row);
            if carets.contains('^') {
                self.push("", vec![Span::styled(carets.trim_end().to_owned(), style)]);
            }
        }
    }

    fn comparison(&mut self, expected: &str, actual: &str) {
        let theme = self.ctx.theme;
        if actual.trim().is_empty() {
            self.block("expected", expected, theme.good);
            return self.block("got", "no output", theme.bad);
        }
        let [old, new] = [expected, actual].map(|output| output.lines().take(MAX_LINES).collect::<Vec<_>>());
        let ops = capture_diff_slices(Algorithm::Myers, &old, &new);
        for op in &ops {
            let (tag, old_range, new_range) = op.as_tag_tuple();
            if tag == DiffTag::Equal {
                self.equal_lines(&old[old_range]);
            } else {
                self.changed_lines(&old[old_range], &new[new_range]);
            }
        }
        if [expected, actual].iter().any(|output| output.lines().nth(MAX_LINES).is_some()) {
            self.block("", &format!("Only the first {MAX_LINES} lines are compared."), theme.warn);
        }
    }

    fn equal_lines(&mut self, lines: &[&str]) {
        let dim = self.ctx.theme.dim;
        let hidden = lines.len().saturating_sub(2 * CONTEXT_LINES);
        for (at, line) in lines.iter().enumerate() {
            if hidden < 2 || !(CONTEXT_LINES..CONTEXT_LINES + hidden).contains(&at) {
                self.block("same", if line.is_empty() { " " } else { line }, dim);
            } else if at == CONTEXT_LINES {
                self.block("", &format!("({hidden} more equal lines)"), dim);
            }
        }
    }

    /// Shows each expected line (`old`) above the corresponding actual line (`new`). Lines without a counterpart are
    /// labelled "missing" or "extra".
    fn changed_lines(&mut self, old: &[&str], new: &[&str]) {
        let theme = self.ctx.theme;
        // A program may print prompts before its answer, so skip to the line that is most like the expected one.
        let likeness = |at: &usize| match (old.first(), new.get(*at)) {
            (Some(old), Some(new)) => old.split_whitespace().filter(|word| new.contains(word)).count(),
            _ => 0,
        };
        let skipped = (0..=new.len().saturating_sub(old.len())).rev().max_by_key(likeness).unwrap_or(0);
        let (extra, new) = new.split_at(skipped);
        self.surplus("extra", extra, theme.bad);
        for (old, new) in old.iter().zip(new) {
            let (old, new) = compare_words(old, new);
            self.marked("expected", &old, theme.good);
            self.marked("got", &new, theme.bad);
        }
        let paired = old.len().min(new.len());
        self.surplus("missing", &old[paired..], theme.good);
        self.surplus("extra", &new[paired..], theme.bad);
    }

    fn surplus(&mut self, label: &str, lines: &[&str], style: Style) {
        for line in lines {
            self.block(label, if line.is_empty() { "(empty line)" } else { line }, style);
        }
    }
}

/// Splits two lines into pieces, and marks those that differ.
fn compare_words<'a>(old: &'a str, new: &'a str) -> (Vec<Piece<'a>>, Vec<Piece<'a>>) {
    if old.len().max(new.len()) > MAX_WORD_DIFF_BYTES {
        let same: usize = old.chars().zip(new.chars()).take_while(|(a, b)| a == b).map(|(a, _)| a.len_utf8()).sum();
        let split = |line: &'a str| vec![(&line[..same], false), (&line[same..], true)];
        return (split(old), split(new));
    }

    let [old_words, new_words] = [old, new].map(DiffableStr::tokenize_unicode_words);
    let diff = TextDiff::from_slices(&old_words, &new_words);
    let ops = diff.ops();
    let changes = ops.iter().filter(|op| op.tag() != DiffTag::Equal).count();
    let (mut old_pieces, mut new_pieces) = (Vec::new(), Vec::new());
    for (at, op) in ops.iter().enumerate() {
        // Many tests let a program print a prompt before its answer, so mark extra leading text only if nothing else
        // differs.
        let is_prompt = at == 0 && op.tag() == DiffTag::Insert && changes > 1;
        let differs = op.tag() != DiffTag::Equal && !is_prompt;
        old_pieces.extend(old_words[op.old_range()].iter().map(|word| (*word, differs)));
        new_pieces.extend(new_words[op.new_range()].iter().map(|word| (*word, differs)));
    }
    (old_pieces, new_pieces)
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::theme::ThemeName;
    use proptest::prelude::*;

    use super::*;

    fn shown(expected: &str, actual: &str) -> Vec<String> {
        let output = format!("Expected:\n{expected}\nActual:\n{actual}");
        let ctx = RenderContext::new(ThemeName::Mono, false);
        lines(&output, 40, &ctx).iter().map(|line| line.to_string().trim_end().to_owned()).collect()
    }

    #[test]
    fn diff_highlights_wrong_word_but_not_input_prompt() {
        assert_eq!(
            shown("1 d 0 h", "Minutes: 1 d 24 h"),
            ["expected  1 d 0 h", "              ^", "got       Minutes: 1 d 24 h", "                       ^^"]
        );
    }

    #[test]
    fn answer_from_office_hours_has_its_own_paragraph() {
        let output = lectern_proto::hint::with_answer("Hint from your instructor: Divide.", "Use //.");
        let lines = lines(&output, 60, &RenderContext::new(ThemeName::Mono, false));

        let lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
        assert_eq!(lines, ["Hint from your instructor: Divide.", "", "From office hours: Use //."]);
    }

    #[test]
    fn diff_highlights_trailing_space() {
        assert_eq!(shown("a\nb", "a \nb"), ["expected  a", "got       a", "           ^", "same      b"]);
    }

    #[test]
    fn parses_values_from_assertion_messages() {
        for line in ["AssertionFailedError: expected: <3> but was: <4>", "Expected 3, got 4"] {
            assert_eq!(assertion(line, line).map(|it| (it.expected, it.actual)), Some(("3", "4")));
        }
    }

    #[test]
    fn test_input_is_extracted_from_crash_report() {
        let found = crash("NameError\nInput:\n1\n2\nExit code 1.");
        assert_eq!(found, Some(("1\n2", "NameError\nExit code 1.".into())));
    }

    #[test]
    fn long_run_of_equal_lines_is_collapsed() {
        let shown = shown("1\n2\n3\n4\n5\n6\n7\n8", "1\n2\n3\n4\n5\n6\n7");
        assert_eq!(shown[2].trim(), "(3 more equal lines)");
        assert_eq!(shown[5], "missing   8");
    }

    #[test]
    fn comparison_skips_leading_prompt_lines() {
        assert_eq!(shown("sum is 3", "a?\nsum is 4\nbye")[..2], ["extra     a?", "expected  sum is 3"]);
    }

    proptest! {
        #[test]
        fn rows_never_exceed_available_width(expected in "[ab漢é \t\n]{0,80}", actual in "[ab漢é \t\n]{0,80}") {
            prop_assert!(shown(&expected, &actual).iter().all(|row| text::width(row) <= 40));
        }
    }
}
