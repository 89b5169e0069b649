//! The staff's quiz screen. It shows statistics for each question and the students' attempts, and opens the quiz's
//! settings in the user's editor.

use std::cmp::{Ordering, Reverse};

use lectern_course::questions::{read_quiz, write_quiz};
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1::{self, QuizAttemptState};
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::RowFilter as _;
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen, Tone, Unsaved};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::exam::SaveRules;
use super::keys::{QUIZ_SCOPE, REGRADE_ITEM, SWITCH_RESULTS};
use super::{Attempt, QuizResults, Results, draw_row, form, format_share, format_two_decimals, row_label};
use crate::app::{Cx, Instructor, Job, Model, open};
use crate::grading::score_notes;
use crate::ui::detail::DetailScreen;
use crate::ui::keys::{EDIT, EDIT_TOML, SECTION_FILTER};
use crate::ui::labels::first_line;
use crate::ui::section_filter::SectionFilter;
use crate::ui::writing::ExternalEdit;
use crate::ui::{labels, roles};

/// Explains the column whose full name is too wide for its heading.
const DISCRIMINATION_NOTE: &str = "discrim. (discrimination) says whether students who did well on the other \
    questions also got this one right. If it is negative, check the answer key.";

/// Shows a quiz's results, either by question or by attempt.
pub struct QuizScreen {
    hw: AssignmentRef,
    results: Live<Results>,
    items: Table<v1::ItemStatistics>,
    attempts: Table<v1::QuizAttempt>,
    showing_attempts: bool,
    section: SectionFilter<v1::QuizAttempt>,
    settings: ExternalEdit<v1::Quiz>,
    /// The attempt that opens once it has loaded.
    attempt: Ticket<v1::QuizAttempt>,
}

impl QuizScreen {
    pub fn new(hw: AssignmentRef) -> Self {
        Self {
            results: Live::new(Results(hw.clone())),
            items: questions_table(),
            attempts: attempts_table(),
            showing_attempts: false,
            section: SectionFilter::new(&hw.course),
            settings: ExternalEdit::default(),
            attempt: Ticket::default(),
            hw,
        }
    }

    fn table(&mut self) -> &mut dyn Part {
        if self.showing_attempts { &mut self.attempts } else { &mut self.items }
    }

    /// Requests the selected attempt and its questions. The attempt opens when the response arrives.
    fn open(&mut self, cx: &mut Cx<'_>) {
        if let Some(selected) = self.attempts.selected() {
            let user = labels::username(selected.student.as_ref());
            self.attempt = cx.fetch(Attempt { hw: self.hw.clone(), user, number: selected.attempt });
        }
    }

    fn regrade(&self, cx: &mut Cx<'_>) {
        let (Some(row), Some(results)) = (self.items.selected(), self.results.value()) else { return };
        if row.item > 0 {
            cx.push(form::regrade(&self.hw, row));
            return;
        }

        let draw = results.statistics.draws.iter().find(|draw| draw.entry == row.version);
        let topic = draw.and_then(|draw| draw.pool.clone()).unwrap_or_default().topic;
        if topic.is_empty() {
            cx.toast(Tone::Bad, "This draw has no topic. Select one of its questions.");
        } else {
            cx.push(form::regrade_topic(&self.hw, topic));
        }
    }

    /// Returns the quiz's entry for the selected row, with its position. A drawn question leads to the draw that lists
    /// it, or else to the first draw.
    fn selected_entry(&self) -> Option<(usize, &v1::QuizEntry)> {
        if self.showing_attempts {
            return None;
        }
        let row = self.items.selected()?;
        let mut entries = self.results.value()?.quiz.settings.as_ref()?.entries.iter().enumerate();
        if row.item == 0 {
            return entries.nth((row.version as usize).checked_sub(1)?);
        }

        let lists_it = |entry: &v1::QuizEntry| entry.pool.as_ref().is_some_and(|pool| pool.items.contains(&row.item));
        let exact = entries.clone().find(|(_, entry)| entry.item == row.item || lists_it(entry));
        exact.or_else(|| entries.find(|(_, entry)| entry.pool.is_some()))
    }

    fn edit(&mut self, cx: &mut Cx<'_>) {
        let Some(results) = self.results.value() else { return };
        let text_of = |quiz: &v1::Quiz| {
            let help = "# [[entry]] item = 12, or draw = 3 with topic, difficulty, items and points\n";
            format!("{help}{}", write_quiz(&quiz.settings.clone().unwrap_or_default()))
        };
        self.settings.open(results.quiz.clone(), text_of, cx);
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let Some(QuizResults { quiz, statistics, attempts }) = self.results.value() else { return Vec::new() };
        let theme = ctx.theme;
        let running = attempts.iter().filter(|it| it.state() == QuizAttemptState::InProgress).count();
        let mut first = vec![
            Span::styled(quiz.title.clone(), theme.title),
            Span::styled(text::count(quiz.questions, "question"), theme.dim),
            Span::styled(lectern_frontend::text::with_points(quiz.points_possible), theme.dim),
        ];
        first.extend(quiz.exam.then(|| Span::styled("exam", theme.warn)));
        let (mean, possible) = (labels::rounded(statistics.mean), text::points(statistics.points_possible));
        let second = [
            format!("{} submitted", attempts.len() - running),
            format!("{running} in progress"),
            format!("mean of first attempts {mean} of {possible}"),
        ];
        let mut lines = ctx.facts(first, width);
        let second = second.into_iter().chain(most_missed(&statistics.items));
        lines.extend(ctx.facts(second.map(|fact| Span::styled(fact, theme.dim)), width));
        lines
    }

    /// Draws the questions, and below them what students chose in the selected one. The note on discrimination comes
    /// last, unless it would crowd them out.
    fn view_questions(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let Some(selected) = self.items.selected() else { return self.items.view(area, canvas, true) };
        let room = usize::from(area.height / 3);

        let choices = text::wrapped(&describe_choices(selected), area.width, ctx.theme.text).collect::<Vec<_>>();
        let mut lines: Vec<_> = choices.into_iter().filter(|line| line.width() > 0).at_most(room, ctx).collect();
        let note: Vec<_> = text::wrapped(DISCRIMINATION_NOTE, area.width, ctx.theme.dim).collect();
        if lines.len() + note.len() <= room {
            lines.extend(note);
        }

        let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX);
        let [table, footer] = Layout::vertical([Constraint::Fill(1), Constraint::Length(rows)]).areas(area);
        self.items.view(table, canvas, true);
        canvas.lines(footer, lines);
    }

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        self.section.answered(&mut self.attempts, cx);
        self.settings.answered();
        if let Some(results) = self.results.arrived() {
            let draws = results.statistics.draws.iter().map(draw_row);
            self.items.set_rows(draws.chain(results.statistics.items.iter().cloned()).collect());
            self.attempts.set_rows(results.attempts.clone());
        }
        match self.attempt.take() {
            Some(Ok(attempt)) => cx.push(attempt_screen(&attempt, cx.now_ms)),
            Some(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            None => {}
        }
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) {
        self.settings.finish(request, answer, cx, |before, text| {
            let settings = read_quiz(text).map_err(|problem| problem.to_string())?;
            if Some(&settings) == before.settings.as_ref() {
                return Ok(None);
            }
            let request = super::set(&self.hw, settings, before.revision, String::new());
            let was_exam = before.settings.as_ref().is_some_and(|settings| settings.exam);
            Ok(Some(Job::change(SaveRules { request, was_exam }, |(set, note), cx| {
                let worth = format!("The quiz is worth {}.", lectern_frontend::text::with_points(set.points_possible));
                cx.toast(Tone::Good, score_notes::append(worth, note));
            })))
        });
    }
}

impl Screen<Instructor> for QuizScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&QUIZ_SCOPE, format!("quiz {}", self.hw.assignment))
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        let attempt = self.attempts.selected().filter(|_| self.showing_attempts);
        Selection::of_assignment(&self.hw).with_student(attempt.and_then(|attempt| attempt.student.as_ref()))
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            EDIT_TOML if self.results.value().is_none() => Some("The quiz is not loaded yet.".into()),
            EDIT_TOML if self.settings.is_saving() => Some("The last change is still being saved.".into()),
            OPEN if self.showing_attempts && self.attempts.selected().is_none() => {
                Some("No attempt is selected.".into())
            }
            OPEN | REGRADE_ITEM if !self.showing_attempts && self.items.selected().is_none() => {
                Some("No question has been answered yet.".into())
            }
            OPEN if !self.showing_attempts => {
                roles::senders_of::<v1::RegradeItemRequest>(&Selection::of_assignment(&self.hw), model)
            }
            SECTION_FILTER if !self.showing_attempts => {
                Some(format!("Press {SWITCH_RESULTS} to show the attempts first."))
            }
            REGRADE_ITEM if self.showing_attempts => {
                Some(format!("Press {SWITCH_RESULTS} and select a question first."))
            }
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.results]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Resumed | Event::Saved => self.results.reload(),
            Event::Answered => self.on_answers(cx),
            Event::Kit(request, answer) => self.on_kit_answer(request, answer, cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            EDIT => match self.selected_entry() {
                Some((position, entry)) => open::builder_at_entry(&self.hw, position, entry, cx),
                None => open::builder_at_rules(&self.hw, cx),
            },
            EDIT_TOML => self.edit(cx),
            SWITCH_RESULTS => self.showing_attempts = !self.showing_attempts,
            OPEN if self.showing_attempts => self.open(cx),
            OPEN | REGRADE_ITEM => self.regrade(cx),
            SECTION_FILTER => return self.section.act(action, &mut self.attempts, cx),
            _ => return self.table().act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(self.table())
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.settings.unsaved()
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = if self.showing_attempts { self.section.heading("Attempts") } else { "Questions".into() };
        let inner = canvas.pane(area, &title, true);
        let Some(content) = placeholders::draw_load_state(self.results.remote(), "the quiz", inner, canvas) else {
            return;
        };
        let below = canvas.header(content, self.header_lines(content.width, canvas.ctx));
        if self.showing_attempts {
            self.attempts.view(below, canvas, true);
        } else {
            self.view_questions(below, canvas);
        }
    }
}

/// Builds the screen that shows one attempt's questions, answers and points.
fn attempt_screen(attempt: &v1::QuizAttempt, now_ms: i64) -> DetailScreen {
    let facts =
        vec![("Student", labels::name(attempt.student.as_ref())), ("Attempt", quiz::attempt_status(attempt, now_ms))];
    let screen = DetailScreen::new("Attempt", facts, quiz::describe_questions(&attempt.questions));
    screen.with_time("Begun", attempt.started_at_ms)
}

fn by_share_right(a: &v1::ItemStatistics, b: &v1::ItemStatistics) -> Ordering {
    (a.right * b.asked.max(1)).cmp(&(b.right * a.asked.max(1)))
}

/// Names the question that the smallest share of students got right. One with ungraded answers doesn't count yet.
fn most_missed(items: &[v1::ItemStatistics]) -> Option<String> {
    let missed = || items.iter().filter(|it| it.right < it.asked && it.waits_for_marking == 0);
    let worst = missed().min_by(|a, b| by_share_right(a, b))?;
    let ties = match missed().filter(|it| by_share_right(it, worst).is_eq()).count() - 1 {
        0 => String::new(),
        others => format!(" and {others} more"),
    };
    Some(format!("most missed: question {}{ties} ({} right)", worst.item, format_share(worst.right, worst.asked)))
}

/// Says how many students chose each option, the most popular first. Returns nothing for a question without options.
fn describe_choices(row: &v1::ItemStatistics) -> String {
    let mut choices: Vec<_> = row.chosen.iter().zip(&row.options).collect();
    if choices.is_empty() {
        return String::new();
    }

    choices.sort_by_key(|(count, _)| Reverse(**count));
    let choices: Vec<_> = choices.iter().map(|(count, it)| format!("{count} chose \"{}\"", first_line(it))).collect();
    text::clean(&format!("Question {}: {}.", row.item, choices.join(", ")))
}

fn questions_table() -> Table<v1::ItemStatistics> {
    let columns = vec![
        Column::new("no.", Width::Fixed(5), |row: &v1::ItemStatistics, _| Line::raw(row_label(row))).right(),
        Column::new("asks", Width::Fill(1), |row: &v1::ItemStatistics, _| Line::raw(first_line(&row.prompt)))
            .min_width(24),
        Column::new("asked", Width::Fixed(5), |row: &v1::ItemStatistics, _| Line::raw(row.asked.to_string()))
            .right()
            .drop_order(2),
        Column::new("right", Width::Fixed(6), |row: &v1::ItemStatistics, _| {
            Line::raw(format_share(row.right, row.asked))
        })
        .right()
        .sorted_by(by_share_right),
        Column::new("discrim.", Width::Fixed(8), |row: &v1::ItemStatistics, ctx| match row.discrimination {
            Some(index) if index < 0 => Line::styled(format_two_decimals(index), ctx.theme.bad),
            Some(index) => Line::raw(format_two_decimals(index)),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right()
        .sorted_by(|a, b| a.discrimination.cmp(&b.discrimination)),
    ];
    Table::new(columns, |row| format!("{} {}", row.item, row.version), "No attempts yet.")
}

fn attempts_table() -> Table<v1::QuizAttempt> {
    let state = |row: &v1::QuizAttempt, ctx: &RenderContext| match (row.state(), row.timed_out) {
        (QuizAttemptState::InProgress, _) => Line::styled("in progress", ctx.theme.warn),
        _ if row.reopened => Line::styled("reopened", ctx.theme.dim),
        _ if row.waits_for_marking > 0 => Line::styled("to grade", ctx.theme.accent),
        (_, true) => Line::raw("timed out"),
        (_, false) => Line::raw("submitted"),
    };
    let name = |row: &v1::QuizAttempt| row.student.clone().unwrap_or_default();
    let columns = vec![
        Column::text("student", Width::Fixed(10), move |row: &v1::QuizAttempt| name(row).username),
        Column::new("name", Width::Fill(1), move |row: &v1::QuizAttempt, _| Line::raw(name(row).name.clone()))
            .drop_order(3),
        Column::new("attempt", Width::Fixed(7), |row: &v1::QuizAttempt, _| Line::raw(row.attempt.to_string()))
            .right()
            .drop_order(1),
        Column::new("state", Width::Fixed(13), state),
        Column::new("answered", Width::Fixed(8), |row: &v1::QuizAttempt, _| {
            Line::raw(format!("{}/{}", row.questions_answered, row.questions_total))
        })
        .right()
        .drop_order(2),
        Column::new("score", Width::Fixed(6), |row: &v1::QuizAttempt, ctx| match row.score {
            Some(score) => Line::raw(text::points(score)),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right()
        .sorted_by(|a, b| a.score.cmp(&b.score)),
    ];
    Table::new(columns, move |row| format!("{} {}", name(row).username, row.attempt), "No attempts yet.")
}
