//! The staff's quiz screen. It shows statistics for each question and the students' attempts, and opens the quiz's
//! settings in the user's editor.

use lectern_cli::courses::section::InSection;
use lectern_cli::quizzes::quiz;
use lectern_client::WatchItem;
use lectern_items::{read_quiz, write_quiz};
use lectern_proto::v1::{self, QuizAttemptState};
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::{KitAnswer, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Screen, Tone, Unsaved};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::form;
use super::keys::{QUIZ_SCOPE, REGRADE_ITEM, SWITCH_RESULTS};
use crate::app::effects::{Change, Effect, Made, Message, QuizResults, Read};
use crate::app::model::{AssignmentRef, Model, WorkRef};
use crate::app::program::{Cx, Instructor};
use crate::assignments::builder;
use crate::assignments::builder::BuilderScreen;
use crate::legacy::section_filter::SectionFilter;
use crate::quizzes::bank::command::first_line;
use crate::quizzes::proctoring::screen::LiveQuizScreen;
use crate::quizzes::quiz::command::{format_share, format_two_decimals};
use crate::ui::detail::DetailScreen;
use crate::ui::keys::{EDIT, EDIT_TOML, LIVE_QUIZ, SECTION_FILTER};
use crate::ui::labels;
use crate::ui::writing::ExternalEdit;

/// Shows a quiz's results, either by question or by attempt.
pub struct QuizScreen {
    hw: AssignmentRef,
    results: LiveQuery<QuizResults>,
    items: Table<v1::ItemStatistics>,
    attempts: Table<v1::QuizAttempt>,
    showing_attempts: bool,
    section: SectionFilter,
    settings: ExternalEdit<v1::Quiz>,
    /// The in-flight request for an attempt. The attempt opens when the response arrives.
    attempt_request: Option<RequestId>,
    change: ConfirmedChange<Change>,
}

impl QuizScreen {
    /// Creates the screen for the quiz with the given course and assignment slugs.
    pub fn new(hw: AssignmentRef) -> Self {
        Self {
            hw,
            results: LiveQuery::default(),
            items: questions_table(),
            attempts: attempts_table(),
            showing_attempts: false,
            section: SectionFilter::default(),
            settings: ExternalEdit::default(),
            attempt_request: None,
            change: ConfirmedChange::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.results.load(cx, Effect::Read(Read::Quiz(self.hw.clone())));
    }

    fn table(&mut self) -> &mut dyn Part {
        if self.showing_attempts { &mut self.attempts } else { &mut self.items }
    }

    /// Requests the selected attempt and its questions. The attempt opens when the response arrives.
    fn open(&mut self, cx: &mut Cx<'_>) {
        if let Some(selected) = self.attempts.selected() {
            let work = WorkRef { hw: self.hw.clone(), user: labels::username(selected.student.as_ref()) };
            self.attempt_request = Some(cx.request(Effect::Read(Read::QuizAttempt(work, selected.attempt))));
        }
    }

    fn regrade(&self, cx: &mut Cx<'_>) {
        if let Some(item) = self.items.selected() {
            cx.push(form::regrade(&self.hw, item));
        }
    }

    fn edit(&mut self, cx: &mut Cx<'_>) {
        let Some(results) = self.results.value() else { return };
        let text_of = |quiz: &v1::Quiz| {
            let help = "# [[entry]] item = 12, or draw = 3 with topic, difficulty, items and points\n";
            format!("{help}{}", write_quiz(&quiz.settings.clone().unwrap_or_default()))
        };
        self.settings.open(results.quiz.clone(), text_of, cx);
    }

    fn save_edited(&mut self, quiz: v1::Quiz, text: String, cx: &mut Cx<'_>) {
        match read_quiz(&text) {
            Ok(settings) if Some(&settings) == quiz.settings.as_ref() => {}
            Ok(settings) => {
                let request = v1::SetQuizRequest {
                    course: self.hw.course.clone(),
                    assignment: self.hw.assignment.clone(),
                    settings: Some(settings),
                    base_revision: quiz.revision,
                    ..Default::default()
                };
                self.settings.keep_draft(quiz, text);
                self.change.send(Change::SetQuiz(request), cx);
            }
            Err(problem) => self.settings.reject(quiz, text, &problem.to_string(), cx),
        }
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let Some(QuizResults { quiz, statistics, attempts }) = self.results.value() else { return Vec::new() };
        let theme = ctx.theme;
        let running = attempts.iter().filter(|it| it.state() == QuizAttemptState::InProgress).count();
        let mut first = vec![
            Span::styled(text::clean(&quiz.title), theme.title),
            Span::styled(text::count(quiz.questions, "question"), theme.dim),
            Span::styled(lectern_text::with_points(quiz.points_possible), theme.dim),
        ];
        first.extend(quiz.exam.then(|| Span::styled("exam", theme.warn)));
        let (mean, possible) = (labels::rounded(statistics.mean), text::points(statistics.points_possible));
        let second = [
            format!("{} submitted", attempts.len() - running),
            format!("{running} in progress"),
            format!("mean of first attempts {mean} of {possible}"),
        ];
        let mut lines = ctx.facts(first, width);
        lines.extend(ctx.facts(second.map(|fact| Span::styled(fact, theme.dim)), width));
        lines
    }
}

impl Screen<Instructor> for QuizScreen {
    fn scope(&self) -> &'static Scope {
        &QUIZ_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        format!("quiz {}", self.hw.assignment)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EDIT_TOML if self.results.value().is_none() => Some("The quiz is not loaded yet.".into()),
            EDIT_TOML if self.change.is_under_way() => Some("The last change is still being saved.".into()),
            OPEN if self.showing_attempts && self.attempts.selected().is_none() => {
                Some("No attempt is selected.".into())
            }
            OPEN | REGRADE_ITEM if !self.showing_attempts && self.items.selected().is_none() => {
                Some("No question has been answered yet.".into())
            }
            SECTION_FILTER if !self.showing_attempts => Some("Press tab to show the attempts first.".into()),
            REGRADE_ITEM if self.showing_attempts => Some("Press tab and select a question first.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            EDIT => cx.push(BuilderScreen::new(self.hw.clone(), builder::Part::Rules)),
            EDIT_TOML => self.edit(cx),
            SWITCH_RESULTS => self.showing_attempts = !self.showing_attempts,
            OPEN if self.showing_attempts => self.open(cx),
            OPEN | REGRADE_ITEM => self.regrade(cx),
            SECTION_FILTER => {
                self.section.select_next(&self.hw.course, cx);
                self.attempts.restrict(self.section.restriction(InSection::is_in));
            }
            LIVE_QUIZ => cx.push(LiveQuizScreen::new(self.hw.clone())),
            REFRESH => self.load(cx),
            _ => return self.table().act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(if self.showing_attempts { &self.attempts } else { &self.items })
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(self.table())
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        if self.section.receive(request, &message, cx) {
            return self.attempts.restrict(self.section.restriction(InSection::is_in));
        }
        match message {
            Message::Quiz(result) => {
                if self.results.finish(request, result.map(|it| *it))
                    && let Some(results) = self.results.value()
                {
                    self.items.set_rows(results.statistics.items.clone());
                    self.attempts.set_rows(results.attempts.clone());
                }
                if self.results.is_stale() {
                    self.load(cx);
                }
            }
            Message::QuizAttempt(result) => {
                if self.attempt_request.take_if(|asked| *asked == request).is_none() {
                    return;
                }
                match result {
                    Ok(attempt) => cx.push(attempt_screen(&attempt, cx.now_ms)),
                    Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
                }
            }
            Message::Changed(result) => {
                if let Some(Made::SetQuiz(set)) = self.change.finish(request, result.map(|made| *made), cx) {
                    self.settings = ExternalEdit::default();
                    cx.toast(
                        Tone::Good,
                        format!("The quiz is worth {}.", lectern_text::with_points(set.points_possible)),
                    );
                    self.load(cx);
                }
                self.settings.handle_failure(self.change.failure());
            }
            _ => {}
        }
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) {
        if let Some((quiz, text)) = self.settings.finish(request, answer, cx) {
            self.save_edited(quiz, text, cx);
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.settings.unsaved(&self.change)
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        use v1::EventKind::{Assignment, Quiz};
        if concerns(change, cx.model.course_id(&self.hw.course), &[Assignment, Quiz]) {
            self.load(cx);
        }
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
            self.items.view(below, canvas, true);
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

fn questions_table() -> Table<v1::ItemStatistics> {
    let columns = vec![
        Column::new("no.", Width::Fixed(5), |row: &v1::ItemStatistics, _| Line::raw(row.item.to_string())).right(),
        Column::new("asks", Width::Fill(1), |row: &v1::ItemStatistics, _| Line::raw(first_line(&row.prompt)))
            .min_width(24),
        Column::new("asked", Width::Fixed(5), |row: &v1::ItemStatistics, _| Line::raw(row.asked.to_string()))
            .right()
            .drop_order(2),
        Column::new("right", Width::Fixed(6), |row: &v1::ItemStatistics, _| {
            Line::raw(format_share(row.right, row.asked))
        })
        .right()
        .sorted_by(|a, b| (a.right * b.asked.max(1)).cmp(&(b.right * a.asked.max(1)))),
        Column::new("discrim.", Width::Fixed(8), |row: &v1::ItemStatistics, ctx| match row.discrimination {
            Some(index) if index < 0 => Line::styled(format_two_decimals(index), ctx.theme.bad),
            Some(index) => Line::raw(format_two_decimals(index)),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right()
        .sorted_by(|a, b| a.discrimination.cmp(&b.discrimination)),
        Column::new("chosen", Width::Fixed(22), |row: &v1::ItemStatistics, ctx| {
            let counts: Vec<String> = (1..).zip(&row.chosen).map(|(at, count)| format!("{at}: {count}")).collect();
            Line::styled(counts.join(", "), ctx.theme.dim)
        })
        .drop_order(3),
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
        Column::new("student", Width::Fixed(10), move |row: &v1::QuizAttempt, _| Line::raw(name(row).username))
            .sorted_by(move |a, b| name(a).username.cmp(&name(b).username)),
        Column::new("name", Width::Fill(1), move |row: &v1::QuizAttempt, _| Line::raw(text::clean(&name(row).name)))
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
