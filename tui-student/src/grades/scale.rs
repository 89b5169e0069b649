//! Draws the course grade as a bar, above the thresholds of the letter grades.

use lectern_frontend::text::format;
use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// 100%, in hundredths.
const FULL: i64 = 10_000;
/// How far the scale starts below the grade and the lowest threshold. Starting at 0 would crowd the letters.
const MARGIN: i64 = 1_000;
const MAX_CELLS: u8 = 80;

/// The current grade among the letters.
pub(super) struct Scale<'a> {
    percent: i64,
    /// The letters, from highest to lowest. Empty if the percentage alone doesn't decide the grade.
    levels: &'a [v1::GradingLevel],
}

impl<'a> Scale<'a> {
    /// Returns `None` if the grade is no calculated percentage.
    pub(super) fn of(total: &'a v1::CourseTotal, policy: &'a v1::GradingPolicy) -> Option<Self> {
        if total.is_score || !total.problem.is_empty() || lectern_grading::contract::is_set_by_hand(total) {
            return None;
        }

        let levels: &[_] = if !policy.results.is_empty() {
            &[]
        } else if total.override_levels.is_empty() {
            &policy.levels
        } else {
            &total.override_levels
        };
        Some(Self { percent: total.current?, levels })
    }

    /// Returns the bar, and below it the letters if there are any.
    pub(super) fn lines(&self, width: u16, style: Style, ctx: &RenderContext) -> Vec<Line<'static>> {
        let cells = u8::try_from(width).unwrap_or(u8::MAX).clamp(1, MAX_CELLS);
        let bar = Line::from(ctx.meter(self.filled(cells), cells.into(), cells, style).to_vec());
        if self.levels.is_empty() { vec![bar] } else { vec![bar, self.letters(cells, ctx)] }
    }

    /// Returns the index of the cell in which a percentage lies.
    fn cell_of(&self, percent: i64, cells: u8) -> i64 {
        let thresholds = self.levels.iter().map(|level| level.from).filter(|from| *from > 0);
        let start = thresholds.min().map_or(0, |lowest| lowest.min(self.percent).saturating_sub(MARGIN).max(0));
        let end = self.levels.first().map_or(FULL, |highest| highest.from.max(FULL));

        let cells = i64::from(cells);
        ((percent.clamp(start, end) - start).saturating_mul(cells) / (end - start)).min(cells - 1)
    }

    /// Counts the filled cells. The bar never reaches a letter that the student has just missed.
    fn filled(&self, cells: u8) -> i64 {
        let filled = if self.percent > 0 { self.cell_of(self.percent, cells) + 1 } else { 0 };
        let next = self.levels.iter().rfind(|level| level.from > self.percent);
        next.map_or(filled, |next| filled.min(self.cell_of(next.from, cells)))
    }

    /// Marks where each letter starts, with as much of its name and threshold as fits before the next.
    fn letters(&self, cells: u8, ctx: &RenderContext) -> Line<'static> {
        let reached = self.levels.iter().find(|level| level.from <= self.percent);
        let mut spans = Vec::new();
        let mut end = i64::from(cells);

        for level in self.levels {
            let start = self.cell_of(level.from, cells);
            let room = usize::try_from(end - start).unwrap_or(0);
            let name = format!("╵{}", level.name);
            let with_threshold = (level.from > 0).then(|| format!("{name} {}", format::percent(Some(level.from))));

            let label = with_threshold.filter(|it| text::width(it) < room);
            let label = label.into_iter().chain([name, "╵".into()]).find(|it| text::width(it) <= room);
            let style = if reached == Some(level) { ctx.theme.title } else { ctx.theme.dim };
            spans.push(Span::styled(text::pad(&label.unwrap_or_default(), room, ""), style));
            end = start;
        }

        spans.push(Span::raw(" ".repeat(usize::try_from(end).unwrap_or(0))));
        spans.reverse();
        Line::from(spans)
    }
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::theme::ThemeName;

    use super::*;

    fn policy() -> v1::GradingPolicy {
        let levels = [("A", 9_000), ("B", 8_000), ("C", 7_000), ("D", 6_000), ("F", 0)];
        let levels = levels.map(|(name, from)| v1::GradingLevel { name: name.into(), from }).into();
        v1::GradingPolicy { levels, ..Default::default() }
    }

    fn drawn(percent: i64, policy: &v1::GradingPolicy, width: u16) -> Vec<String> {
        let total = v1::CourseTotal { current: Some(percent), ..Default::default() };
        let ctx = RenderContext::new(ThemeName::Dark, false);
        let lines = Scale::of(&total, policy).unwrap().lines(width, Style::new(), &ctx);
        lines.iter().map(|line| line.to_string().trim_end().to_owned()).collect()
    }

    #[test]
    fn bar_ends_among_the_letters() {
        let expected = ["■■■■■■■■■■■■■■■■■□□□□□□□□□□□□□□□□□□", "╵F     ╵D 60% ╵C 70% ╵B 80% ╵A 90%"];
        assert_eq!(drawn(7_286, &policy(), 35), expected);
    }

    #[test]
    fn bar_reaches_a_letter_exactly_when_the_grade_does() {
        for width in 30..90 {
            for (percent, is_reached) in [(7_999, false), (8_000, true)] {
                let lines = drawn(percent, &policy(), width);
                let mark = lines[1].chars().position(|it| it == 'B').unwrap() - 1;
                assert_eq!(lines[0].chars().nth(mark) == Some('■'), is_reached, "{lines:#?}");
            }
        }
    }

    /// A result table can ask for more than a percentage, such as passing the final.
    #[test]
    fn result_table_gets_no_letters() {
        let policy = v1::GradingPolicy { results: vec![v1::ResultRow::default()], ..policy() };
        assert_eq!(drawn(4_500, &policy, 10), ["■■■■■□□□□□"]);
    }

    #[test]
    fn bonus_fills_the_bar() {
        assert_eq!(drawn(11_000, &policy(), 10)[0], "■".repeat(10));
    }
}
