//! The grades tab, which is the fifth tab of the course screen.

use std::collections::BTreeMap;

use lectern_frontend::features::deadlines::late_rule;
use lectern_frontend::features::grading::{course_grade, what_if};
use lectern_frontend::text::format;
use lectern_grading::Percent;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, OPEN};
use lectern_tui_kit::operation::LiveData;
use lectern_tui_kit::previews::{ListShape, Previews};
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::screen::{About, Cx, Event, Screen, Tone, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Timing, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::keys::{CLEAR_WHAT_IF, EXPLAIN_GRADE, GRADES_SCOPE, WHAT_IF};
use super::scale::Scale;
use crate::app::model::{AssignmentRef, Model};
use crate::app::previews;
use crate::app::program::Student;
use crate::grades::screen::GradeScreen;
use crate::grades::{Grades, MyGrades};
use crate::ui::labels;

/// The least width of the course grade's bar. With less room beside the grade, the bar goes below it.
const MIN_SCALE_WIDTH: u16 = 30;
/// In a lower pane, the bar would push the grade itself out of view.
const MIN_HEIGHT_FOR_SCALE: u16 = 6;

#[derive(Clone, Debug, PartialEq)]
struct Row {
    mine: v1::MyGrade,
    /// The state of the work, if it is unsubmitted.
    work: Option<v1::MySubmissionState>,
}

/// Lists the student's grades in a course, and lets them try what-if scores.
pub struct GradesTab {
    course: String,
    list: LiveTable<MyGrades, Row>,
    previews: Previews<Student>,
    /// The what-if scores, by assignment slug. `None` means that the assignment has no score.
    what_if_scores: BTreeMap<String, Option<i64>>,
    /// The assignment slug and the input field, while the user is typing a what-if score.
    score_input: Option<(String, LineInput)>,
}

impl GradesTab {
    pub fn new(course: &str) -> Self {
        let list = LiveTable::with_rows(MyGrades::of(course), table(), "your grades", rows);
        Self {
            course: course.into(),
            list,
            previews: Previews::default(),
            what_if_scores: BTreeMap::new(),
            score_input: None,
        }
    }

    fn load(&mut self) {
        self.list.live().set_next(MyGrades { course: self.course.clone(), scores: self.what_if_scores.clone() });
    }

    fn open(&self, cx: &mut Cx<'_, Student>) {
        if let Some(row) = self.list.selected() {
            cx.push(GradeScreen::new(AssignmentRef::new(&self.course, &row.mine.assignment_slug)));
        }
    }

    fn open_score_input(&mut self) {
        let Some(row) = self.list.selected() else { return };
        self.score_input = Some((row.mine.assignment_slug.clone(), LineInput::default()));
    }

    /// Applies the typed what-if score. Empty input means no score.
    fn apply_typed_score(&mut self, cx: &mut Cx<'_, Student>) {
        let Some((slug, line)) = &self.score_input else { return };
        let score = match line.text().trim() {
            "" => Ok(None),
            typed => format::parse_points(typed).map(Some),
        };
        match score {
            Ok(score) => {
                self.what_if_scores.insert(slug.clone(), score);
                self.score_input = None;
                self.load();
            }
            Err(why) => cx.toast(Tone::Bad, why),
        }
    }

    /// Returns the result of the what-if scores, once the server has sent it.
    fn projection<'a>(&self, grades: &'a Grades) -> Option<&'a v1::GradeProjection> {
        let (scores, projection) = grades.what_if.as_ref()?;
        (!scores.is_empty() && *scores == self.what_if_scores).then_some(projection)
    }

    /// Returns the lines below the table: what-if scores, group totals, the late policy and the course total.
    fn summary(&self, grades: &Grades, has_ended: bool, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let width = area.width;
        let projection = self.projection(grades);
        let mut lines = Vec::new();
        if !self.what_if_scores.is_empty() {
            let score = |(slug, score): (&String, &Option<i64>)| {
                format!("{slug} = {}", score.map_or_else(|| "no score".into(), text::points))
            };
            let scores = self.what_if_scores.iter().map(score).collect::<Vec<_>>().join(", ");
            let hint = ctx.key_hint(&format!("What if {scores}? Press {CLEAR_WHAT_IF} to clear it."));
            lines.extend(text::wrapped(&hint, width, theme.accent));
        }
        let total = projection.and_then(|it| it.total.as_ref()).unwrap_or(&grades.total);
        let groups = grades.groups.iter().zip(projection.map_or(&grades.group_totals, |it| &it.group_totals));
        let groups = groups.filter(|(_, total)| total.usage() != v1::GroupUse::Scores);
        lines.extend(groups.flat_map(|(group, total)| ctx.facts(group_facts(group, total, ctx), width)));
        let cost = late_rule::describe_for_course(&grades.policy, grades.late_days_left);
        let cost = cost.unwrap_or_else(|| "no late days; each assignment shows its own rule".into());
        lines.extend(text::wrapped(&format!("Late: {cost}"), width, theme.dim));
        if let Some(left) = late_rule::other_balances(&grades.allowances) {
            lines.extend(text::wrapped(&left, width, theme.dim));
        }
        let tried = grades.what_if.as_ref().zip(projection);
        let penalties =
            tried.and_then(|((scores, _), projection)| what_if::deductions(&grades.rows, scores, projection));
        let curves = tried.and_then(|((scores, _), _)| super::replaced_curves(&grades.rows, scores));
        for note in penalties.into_iter().chain(curves).chain(course_grade::caveats(total)) {
            lines.extend(text::wrapped(&note, width, theme.warn));
        }

        let mut total_lines = ctx.facts(total_facts(total, projection.is_some(), has_ended, ctx), width);
        if !ctx.plain
            && area.height >= MIN_HEIGHT_FOR_SCALE
            && let Some(scale) = Scale::of(total, &grades.policy)
        {
            let style = if projection.is_some() { theme.accent } else { theme.info };
            add_scale(&mut total_lines, &scale, area, style, ctx);
        }
        lines.extend(total_lines);
        lines
    }
}

impl Screen<Student> for GradesTab {
    fn about(&self, _model: &Model) -> About {
        About::new(&GRADES_SCOPE, "grades")
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_course(&self.course)
            .with_assignment(self.list.selected().map_or("", |row| &row.mine.assignment_slug))
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => {
                self.list.set_cached(cx.model.grades.get(&self.course).cloned());
            }
            Event::Resumed => {
                self.previews.reload();
                self.load();
            }
            Event::Answered => {
                if let Some(grades) = self.list.live().arrived() {
                    cx.model.grades.insert(self.course.clone(), grades.clone());
                }
            }
            _ => {}
        }
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            OPEN | WHAT_IF if self.list.selected().is_none() => Some("No assignment is selected.".into()),
            CLEAR_WHAT_IF if self.what_if_scores.is_empty() => Some("You have not tried a score.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            BACK if self.score_input.is_some() => self.score_input = None,
            WHAT_IF => self.open_score_input(),
            CLEAR_WHAT_IF => {
                self.what_if_scores.clear();
                self.load();
            }
            OPEN => self.open(cx),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        match &mut self.score_input {
            Some((_, line)) => Some(line),
            None => Some(&mut self.list),
        }
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        let outcome = input.give_to(self.part());
        match (outcome, self.score_input.is_some()) {
            (Outcome::Chosen, true) => self.apply_typed_score(cx),
            (Outcome::Left, true) => self.score_input = None,
            (Outcome::Chosen, false) => cx.try_act(self, &OPEN),
            _ => {}
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.list, &mut self.previews]
    }

    fn wakes_at(&self, _model: &Model, _now_ms: i64) -> Option<i64> {
        self.previews.wakes_at()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let has_ended = model.has_ended(&self.course, canvas.ctx.now_ms);
        let summary = |grades| self.summary(grades, has_ended, area.inner(Margin::new(1, 1)), canvas.ctx).len();
        let shape = ListShape::rows(self.list.table().rows().len() + self.list.value().map_or(0, summary));
        let area = self.previews.view(shape, model, area, canvas, |pane| {
            Some(previews::grade(&self.course, &self.list.selected()?.mine, pane))
        });

        let area = canvas.pane(area, "Grades", true);
        let Some(area) = self.list.view_status(area, canvas) else { return };
        let Some(grades) = self.list.value() else { return };
        let mut lines = self.summary(grades, has_ended, area, canvas.ctx);
        // The summary takes half of the height, or more if the table doesn't need it.
        let table_height = u16::try_from(grades.rows.len() + 1).unwrap_or(u16::MAX);
        let room = (area.height / 2).max(area.height.saturating_sub(table_height));
        let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(room).max(1.min(area.height));
        lines.drain(..lines.len().saturating_sub(rows.into()));
        let below = Rect { y: area.bottom().saturating_sub(rows), height: rows, ..area };
        let gap = u16::from(area.height > 12);
        let table = Rect { height: area.height.saturating_sub(rows + gap), ..area };
        self.list.table().view(table, canvas, self.score_input.is_none());
        if let Some((slug, line)) = &self.score_input {
            let possible =
                grades.rows.iter().find(|row| row.assignment_slug == *slug).map_or(0, |row| row.points_possible);
            let label = format!("Try a score for {slug} (out of {}): ", text::points(possible));
            let input_area = Rect { height: below.height.min(1), ..below };
            line.view(&label, input_area, canvas, true);
            let rest = Rect { y: below.y + input_area.height, height: below.height - input_area.height, ..below };
            lines.drain(..1.min(lines.len()));
            return canvas.lines(rest, lines);
        }
        canvas.lines(below, lines);
    }
}

/// Formats the total of an assignment group, such as `Homework (weight 40%) 17.5 / 20` and `87.5%`.
fn group_facts(group: &v1::AssignmentGroup, total: &v1::GroupTotal, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (theme, settings) = (ctx.theme, group.settings.clone().unwrap_or_default());
    let weight = match settings.weight {
        _ if !course_grade::applies_weight(total.usage()) => String::new(),
        0 => String::new(),
        weight if settings.bonus => format!(" (bonus of up to {})", format::percent(Some(weight.into()))),
        weight => format!(" (weight {})", format::percent(Some(weight.into()))),
    };
    let name = Span::styled(format!("{}{weight} ", settings.name), theme.dim);
    if (total.current_score, total.current_possible) == (0, 0) {
        return vec![Line::from(vec![name, Span::styled("nothing graded yet", theme.dim)])];
    }
    let score = Span::raw(labels::format_score(total.current_score, total.current_possible));
    let percent = Percent::of(total.current_score, total.current_possible).map(|percent| percent.0);
    vec![Line::from(vec![name, score]), Line::styled(format::percent(percent), theme.dim)]
}

/// Formats the course total, such as `Current grade 87.5% (B+)` and `Final grade 43% (F) with missing work as 0`.
///
/// The final grade counts future work as 0 too, so it is left out until the course has ended.
fn total_facts(total: &v1::CourseTotal, is_what_if: bool, has_ended: bool, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    if lectern_grading::contract::is_set_by_hand(total) {
        let grade = lectern_frontend::features::grading::course_grade::final_grade(total);
        return vec![Line::from(vec![Span::styled("Final grade ", theme.dim), Span::styled(grade, theme.title)])];
    }
    if !total.problem.is_empty() {
        let hint = ctx.key_hint(&format!("Your course grade cannot be calculated. Press {EXPLAIN_GRADE} to see why."));
        return vec![Line::styled(hint, theme.warn)];
    }
    let final_text = format!("Final grade {} with missing work as 0", course_grade::final_grade(total));
    let final_line = total.r#final.filter(|_| has_ended).map(|_| Line::styled(final_text, theme.dim));
    if total.current.is_none() {
        // The current grade can also be missing because its formula depends on work that has no score yet.
        let none = if total.is_score {
            ctx.key_hint(&format!("No current grade yet. Press {EXPLAIN_GRADE} to see why."))
        } else {
            "No grades yet.".into()
        };
        return vec![final_line.filter(|_| total.is_score).unwrap_or_else(|| Line::styled(none, theme.dim))];
    }
    let current_text = course_grade::current_grade(total);
    let (label, grade_style) =
        if is_what_if { ("Current grade would be ", theme.accent) } else { ("Current grade ", theme.title) };
    let current_line = Line::from(vec![Span::styled(label, theme.dim), Span::styled(current_text, grade_style)]);
    [current_line].into_iter().chain(final_line).collect()
}

/// Puts the bar beside the course grade, or below it if the line is too full and the pane has rows to spare.
fn add_scale(lines: &mut Vec<Line<'static>>, scale: &Scale<'_>, area: Rect, style: Style, ctx: &RenderContext) {
    let indent = u16::try_from(lines.first().map_or(0, Line::width) + 2).unwrap_or(u16::MAX);
    let room = area.width.saturating_sub(indent);
    if lines.len() > 1 || room < MIN_SCALE_WIDTH {
        if !is_short(area) {
            lines.extend(scale.lines(area.width, style, ctx));
        }
        return;
    }

    lines.resize(2, Line::default());
    let scale = scale.lines(room, style, ctx);
    lines.truncate(scale.len());
    for (line, part) in lines.iter_mut().zip(scale) {
        line.push_span(" ".repeat(usize::from(indent) - line.width()));
        line.spans.extend(part.spans);
    }
}

/// Returns the rows by due date, like the assignments.
fn rows(grades: &Grades) -> Vec<Row> {
    let row =
        |mine: &v1::MyGrade| Row { mine: mine.clone(), work: grades.unsubmitted.get(&mine.assignment_slug).copied() };
    let mut rows: Vec<Row> = grades.rows.iter().map(row).collect();
    rows.sort_by_key(due_order);
    rows
}

fn due_order(row: &Row) -> i64 {
    row.mine.due_at_ms.unwrap_or(i64::MAX)
}

/// The list opens on the newest grade. No row is dimmed, because grades are what the student came to read.
fn timing(row: &Row, _now_ms: i64) -> Timing {
    Timing { is_finished: false, date_ms: row.mine.grade.as_ref().and_then(|grade| grade.posted_at_ms) }
}

fn table() -> Table<Row> {
    let score = |row: &Row, ctx: &RenderContext| {
        if let Some(grade) = &row.mine.grade {
            return Line::raw(labels::format_score(grade.score, row.mine.points_possible));
        }
        let label = format!("{} / {}", ctx.glyphs.dash, text::points(row.mine.points_possible));
        Line::styled(label, ctx.theme.dim)
    };
    let bar = |row: &Row, ctx: &RenderContext| {
        let Some(grade) = row.mine.grade.as_ref().filter(|_| row.mine.points_possible > 0 && !ctx.plain) else {
            return Line::default();
        };
        let style = labels::score_style(grade.score, row.mine.points_possible, None, ctx);
        Line::from(ctx.meter(grade.score, row.mine.points_possible, 10, style).to_vec())
    };
    let columns = vec![
        Column::new("title", Width::Fill(1), |row: &Row, _| Line::raw(row.mine.title.clone())).min_width(24),
        Column::new("name", Width::Fixed(10), |row: &Row, _| Line::raw(row.mine.assignment_slug.clone())).drop_order(2),
        Column::new("due", Width::Fixed(16), |row: &Row, ctx| {
            Line::styled(ctx.optional_time(row.mine.due_at_ms), ctx.theme.dim)
        })
        .sorted_by(|a, b| due_order(a).cmp(&due_order(b)))
        .shown_if(|rows| rows.iter().any(|row| row.mine.due_at_ms.is_some()))
        .drop_order(4),
        Column::new("", Width::Fixed(10), bar).drop_order(3),
        Column::new("score", Width::Fixed(11), score).right(),
        Column::new("state", Width::Fixed(15), |row: &Row, ctx| {
            Line::from(labels::grade_status(&row.mine, row.work.as_ref(), ctx))
        })
        .drop_order(1),
    ];
    Table::new(columns, |row: &Row| row.mine.assignment_slug.clone(), "This course has no assignments yet.")
        .dated(timing)
}
