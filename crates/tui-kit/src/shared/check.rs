//! Formats the results of an assignment's automatic tests for students and graders.

use lectern_frontend::features::checks::check;
use lectern_frontend::features::checks::check::Part;
use lectern_proto::v1::{self, CheckState};
use ratatui::text::{Line, Span};

use crate::render_context::RenderContext;
use crate::text;

/// Returns a check's progress, or its score once it has finished.
pub fn status(check: &v1::Check, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    let style = match (check.state(), &check.report) {
        (CheckState::Failed, _) => theme.warn,
        _ if !check::has_score(check) => theme.info,
        (_, Some(report)) if report.score >= report.max_score && report.tests.iter().all(|test| test.passed) => {
            theme.good
        }
        _ => theme.text,
    };
    Span::styled(format!("tests: {}", check::status_text(check)), style)
}

/// Lists the test names side by side, each marked as passed or failed. Lines are wrapped to `width`.
///
/// If they need more than `max_lines`, failed tests come first, and the list ends with the number left out.
pub fn tests(check: &v1::Check, width: u16, max_lines: usize, ctx: &RenderContext) -> Vec<Line<'static>> {
    let mut tests: Vec<&v1::TestResult> = check.report.iter().flat_map(|report| &report.tests).collect();
    let total = tests.len();
    let all_failed = count_failed(&tests);
    let lay_out = |shown: &[&v1::TestResult]| {
        let names = shown.iter().map(|test| Line::from(with_result_mark(&test.name, test.passed, ctx)));
        let failed = match all_failed - count_failed(shown) {
            0 => String::new(),
            count => format!(" ({count} failed)"),
        };
        let left_out = total - shown.len();
        let rest = (left_out > 0).then(|| Line::styled(format!("{left_out} more{failed}"), ctx.theme.dim));
        ctx.facts(names.chain(rest), width)
    };
    let all = lay_out(&tests);
    if all.len() <= max_lines {
        return all;
    }
    tests.sort_by_key(|test| test.passed);
    (1..=total)
        .map(|count| lay_out(&tests[..count]))
        .take_while(|lines| lines.len() <= max_lines)
        .last()
        .unwrap_or_default()
}

fn count_failed(tests: &[&v1::TestResult]) -> usize {
    tests.iter().filter(|test| !test.passed).count()
}

/// Formats the full result, wrapped to `width`. Set `is_staff` for users who may see all tests.
pub fn lines(check: &v1::Check, is_staff: bool, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let mut lines: Vec<Line<'static>> = text::wrapped(&status(check, ctx).content, width, ctx.theme.title).collect();
    for part in check::parts(check, is_staff) {
        match part {
            Part::Remark(remark) => lines.extend(text::wrapped(&remark, width, ctx.theme.dim)),
            Part::Test(title, passed) => {
                let line = Line::from(with_result_mark(&title, passed, ctx));
                lines.push(text::fit_line(line, width.into(), ctx.glyphs.ellipsis));
            }
            Part::Output(output) => {
                let output_width = usize::from(width).saturating_sub(2).max(1);
                let rows = output.clone().lines().flat_map(|line| text::wrap(line, output_width)).collect::<Vec<_>>();
                lines.extend(rows.into_iter().map(|row| Line::raw(format!("  {row}"))));
            }
        }
    }
    lines
}

fn with_result_mark(label: &str, passed: bool, ctx: &RenderContext) -> Vec<Span<'static>> {
    let (mark, style) = if passed { (ctx.glyphs.done, ctx.theme.good) } else { (ctx.glyphs.failed, ctx.theme.bad) };
    vec![Span::styled(format!("{mark} "), style), Span::raw(label.to_owned())]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theme::ThemeName;

    #[test]
    fn formats_summary_and_full_result() {
        let test = |name: &str, passed, output: &str| v1::TestResult {
            name: name.into(),
            passed,
            output: output.into(),
            ..Default::default()
        };
        let tests = vec![test("hours", true, ""), test("zero minutes", false, "Expected:\n0 min\nActual:\n")];
        let report = v1::CheckReport { tests, ..Default::default() };
        let check = v1::Check { state: CheckState::Checked.into(), report: Some(report), ..Default::default() };
        let ctx = RenderContext::new(ThemeName::Dark, false);
        let to_strings = |lines: Vec<Line<'_>>| lines.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(to_strings(super::tests(&check, 40, 1, &ctx)), ["✓ hours · ✗ zero minutes"]);
        assert_eq!(to_strings(super::tests(&check, 23, 1, &ctx)), ["✗ zero minutes · 1 more"]);
        assert_eq!(
            to_strings(lines(&check, false, 40, &ctx)),
            ["tests: 1 of 2 tests", "✓ hours", "✗ zero minutes", "  Expected:", "  0 min", "  Actual:"]
        );
    }
}
