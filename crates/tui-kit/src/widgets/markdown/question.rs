//! Renders the text of a quiz question.
//!
//! A question isn't parsed as Markdown, because asterisks, underscores and backticks may be part of its content. Only
//! formulas and fenced code blocks are recognised. Code between backticks is coloured. The caller says whether the
//! backticks stay visible, because a grade may depend on them.

use std::ops::Range;

use ratatui::style::Style;
use ratatui::text::Line;

use super::parse::syntax_runs;
use crate::render_context::RenderContext;
use crate::widgets::reading::ink::{Piece, Row, Run, TextStyle, Tone};
use crate::widgets::reading::wrap;
use crate::{code, text};

/// What happens to the backticks around code in prose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Backticks {
    /// They stay as they were typed.
    Shown,
    /// Colour replaces them. Code that contains a backtick is written between two, as in Markdown.
    Hidden,
}

/// Renders a quiz question, an answer option or feedback as lines of at most `width` columns. `style` applies to the
/// prose. Backticks always stay if code has no colour of its own.
pub fn question(
    backticks: Backticks,
    source: &str,
    width: usize,
    style: Style,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let hides_backticks = backticks == Backticks::Hidden && !ctx.plain && ctx.theme.info != ctx.theme.text;
    let source = text::clean_body(source).replace('\t', "    ");
    let mut ctx = ctx.clone();
    ctx.theme.text = style;
    let all: Vec<&str> = source.trim_end().split('\n').collect();
    let (mut lines, mut rest) = (Vec::new(), all.as_slice());
    let mut render = |text: &str, runs: &[Run], ranges: Vec<Range<usize>>| {
        lines.extend(ranges.into_iter().map(|range| Row(vec![Piece::Text(range)]).line(text, runs, &[], &ctx)));
    };
    while !rest.is_empty() {
        let block = next_block(rest);
        let prose = &rest[..block.as_ref().map_or(rest.len(), |block| block.start)];
        if !prose.is_empty() {
            let (mut text, mut runs) = with_formulas(&prose.join("\n"));
            if hides_backticks {
                (text, runs) = without_backticks(&text);
            }
            render(&text, &runs, wrap::ranges_around_code(&text, &runs, width));
        }
        let Some(block) = block else { break };
        // Plain mode has no colours to set the code apart, so it shows the lines of backticks around the code.
        let text = if ctx.plain { &rest[block.clone()] } else { &rest[block.start + 1..block.end - 1] }.join("\n");
        let runs = match code::language_named(rest[block.start].trim_start_matches([' ', '`'])) {
            Some(language) => syntax_runs(language, &text),
            None => vec![Run { range: 0..text.len(), style: TextStyle::of(Tone::Code) }],
        };
        render(&text, &runs, wrap::hard_wrap(&text, width).into_iter().map(|(range, _)| range).collect());
        rest = &rest[block.end..];
    }
    lines
}

/// Returns the lines of the first code block, with its fences. Returns `None` if the block is never closed.
pub(super) fn next_block(lines: &[&str]) -> Option<Range<usize>> {
    let ticks = |line: &str| line.trim_start().bytes().take_while(|byte| *byte == b'`').count();
    let start = lines.iter().position(|line| ticks(line) >= 3 && line.matches('`').count() == ticks(line))?;
    let closes = |line: &&str| ticks(line) >= ticks(lines[start]) && line.trim().len() == ticks(line);
    Some(start..start + lines[start + 1..].iter().position(closes)? + 2)
}

/// Converts the LaTeX formulas in `prose` to Unicode. Returns the new text, and the styles for any code between
/// backticks.
fn with_formulas(prose: &str) -> (String, Vec<Run>) {
    let (mut text, mut end) = (String::new(), 0);
    for formula in lectern_documents::math::find(prose, &code_spans(prose)) {
        if let Some(converted) = lectern_documents::math::latex_to_unicode(&prose[formula.body]) {
            text.push_str(&prose[end..formula.range.start]);
            text.push_str(&converted);
            end = formula.range.end;
        }
    }
    text.push_str(&prose[end..]);
    let runs = code_spans(&text).into_iter().map(|range| Run { range, style: TextStyle::of(Tone::Code) }).collect();
    (text, runs)
}

/// Removes the backticks around code. Returns the new text, and the styles for that code.
fn without_backticks(prose: &str) -> (String, Vec<Run>) {
    let mut text = String::new();
    let mut runs = Vec::new();
    let mut rest = prose;
    while let Some(start) = rest.find('`') {
        let fence = if rest[start..].starts_with("``") { "``" } else { "`" };
        let (before, after) = rest.split_at(start + fence.len());
        let end = after.find(fence).filter(|end| !after[..*end].contains('\n'));
        let Some(end) = end else {
            text.push_str(before);
            rest = after;
            continue;
        };

        let code = if fence == "``" { after[..end].trim() } else { &after[..end] };
        // Blank code would be invisible without its backticks.
        let code = if code.trim().is_empty() { &rest[start..start + end + 2 * fence.len()] } else { code };
        text.push_str(&rest[..start]);
        runs.push(Run { range: text.len()..text.len() + code.len(), style: TextStyle::of(Tone::Code) });
        text.push_str(code);
        rest = &after[end + fence.len()..];
    }
    (text + rest, runs)
}

/// Returns the ranges between pairs of backticks on one line.
fn code_spans(text: &str) -> Vec<Range<usize>> {
    let (mut spans, mut open) = (Vec::new(), None);
    for (at, mark) in text.match_indices(['`', '\n']) {
        match open.take() {
            Some(start) if mark == "`" => spans.push(start..at + 1),
            None if mark == "`" => open = Some(at),
            _ => {}
        }
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::testing::dark;

    fn shown(source: &str) -> String {
        let lines = question(Backticks::Shown, source, 60, Style::new(), &dark());
        lines.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn backticks_stay_visible_except_for_code_fences() {
        assert_eq!(shown("What is 7 `div` 2, or 2*3*4?"), "What is 7 `div` 2, or 2*3*4?");
        assert_eq!(shown("Run:\n```js\nlog(`a ${b}$`)\n```\nWhy?"), "Run:\nlog(`a ${b}$`)\nWhy?");
        assert_eq!(shown("````\n```\n````"), "```");
        assert_eq!(shown("```\nnever closed"), "```\nnever closed");
    }

    #[test]
    fn hiding_keeps_backticks_that_are_content() {
        for (source, expected) in [
            ("Is `a` like `b * 2`?", "Is a like b * 2?"),
            ("Try `` 7 `div` 2 ``.", "Try 7 `div` 2."),
            ("Press ` once,\nor ` twice", "Press ` once,\nor ` twice"),
            ("` ` and ``", "` ` and ``"),
        ] {
            assert_eq!(without_backticks(source).0, expected);
        }
    }

    #[test]
    fn converts_formulas_outside_code() {
        assert_eq!(shown(r"Is $2^8 \ge 256$, or `$a$`, or $\odd{x}$?"), r"Is 2⁸ ≥ 256, or `$a$`, or $\odd{x}$?");
    }
}
