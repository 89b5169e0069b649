//! The result of an assignment's automatic tests, as students and graders see it.

use lectern_cli::check::{self, Part};
use lectern_proto::v1::{self, CheckState};
use ratatui::text::{Line, Span};

use crate::render_context::RenderContext;
use crate::text;

/// Tells how far a check is, or its score.
pub fn standing(check: &v1::Check, look: &RenderContext) -> Span<'static> {
    let theme = look.theme;
    let style = match (check.state(), &check.report) {
        (CheckState::Failed, _) => theme.warn,
        _ if !check::has_score(check) => theme.info,
        (_, Some(report)) if report.score >= report.max_score && report.tests.iter().all(|test| test.passed) => {
            theme.good
        }
        _ => theme.text,
    };
    Span::styled(format!("tests: {}", text::clean(&check::standing(check))), style)
}

/// Lists the tests beside each other, with their marks, on lines of this width.
pub fn tests(check: &v1::Check, width: u16, look: &RenderContext) -> Vec<Line<'static>> {
    let tests = check.report.iter().flat_map(|report| &report.tests);
    look.facts(tests.map(|test| Line::from(marked(&text::clean(&test.name), test.passed, look))), width)
}

/// Writes the whole result in lines of this width. `is_staff`: for people who see all tests.
pub fn lines(check: &v1::Check, is_staff: bool, width: u16, look: &RenderContext) -> Vec<Line<'static>> {
    let mut lines: Vec<Line<'static>> =
        text::wrapped(&standing(check, look).content, width, look.theme.title).collect();
    for part in check::parts(check, is_staff) {
        match part {
            Part::Remark(words) => lines.extend(text::wrapped(&text::clean_body(&words), width, look.theme.dim)),
            Part::Test(title, passed) => {
                let line = Line::from(marked(&title, passed, look));
                lines.push(text::fit_line(line, width.into(), look.glyphs.ellipsis));
            }
            Part::Output(output) => {
                let room = usize::from(width).saturating_sub(2).max(1);
                let rows =
                    text::clean_body(&output).lines().flat_map(|line| text::wrap(line, room)).collect::<Vec<_>>();
                lines.extend(rows.into_iter().map(|row| Line::raw(format!("  {row}"))));
            }
        }
    }
    lines
}

fn marked(words: &str, passed: bool, look: &RenderContext) -> Vec<Span<'static>> {
    let (mark, style) = if passed { (look.glyphs.done, look.theme.good) } else { (look.glyphs.failed, look.theme.bad) };
    vec![Span::styled(format!("{mark} "), style), Span::raw(words.to_owned())]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theme::ThemeName;

    #[test]
    fn tests_stand_beside_each_other_and_the_whole_says_why() {
        let test = |name: &str, passed, output: &str| v1::TestResult {
            name: name.into(),
            passed,
            output: output.into(),
            ..Default::default()
        };
        let tests = vec![test("hours", true, ""), test("zero minutes", false, "Expected:\n0 min\nActual:\n")];
        let report = v1::CheckReport { tests, ..Default::default() };
        let check = v1::Check { state: CheckState::Checked.into(), report: Some(report), ..Default::default() };
        let look = RenderContext::new(ThemeName::Dark, false);
        let words = |lines: Vec<Line<'_>>| lines.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(words(super::tests(&check, 40, &look)), ["✓ hours · ✗ zero minutes"]);
        assert_eq!(
            words(lines(&check, false, 40, &look)),
            ["tests: 1 of 2 tests", "✓ hours", "✗ zero minutes", "  Expected:", "  0 min", "  Actual:"]
        );
    }
}
