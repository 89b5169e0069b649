//! The quiz overview screen, shown before and after an attempt. It lists the quiz's rules and the student's attempts.

pub mod sheet;
pub mod take;
pub mod view;

use lectern_frontend::features::quizzes::quiz;
use lectern_proto::v1;
use lectern_proto::v1::QuizAttemptState;
use lectern_tui_kit::action::{Action, BACK, OPEN};
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, Screen, UserInput};
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use take::QuizAttemptScreen;

use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model, stale_home};
use crate::app::program::Student;
use crate::courses::AssignmentDetails;
use crate::extensions;
use crate::extensions::screen as more_time;
use crate::quizzes::QuizOverview;
use crate::quizzes::keys::{QUIZ_SCOPE, START_ATTEMPT};
use crate::ui::keys::MORE_TIME;
use crate::ui::{header, labels, show_failure};

/// Shows a quiz's rules and the student's attempts, and lets the student start or continue an attempt.
pub struct QuizScreen {
    assignment_ref: AssignmentRef,
    quiz: Live<QuizOverview>,
    /// The quiz's assignment, which holds its due date and late penalty.
    assignment: Live<AssignmentDetails>,
    attempts: Table<v1::QuizAttempt>,
    code_input: Option<LineInput>,
    /// The open confirmation prompt for starting a new attempt.
    start_prompt: Option<RequestId>,
    start_request: Mutation<String>,
}

impl QuizScreen {
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self {
            quiz: Live::new(QuizOverview(assignment_ref.clone())),
            assignment: Live::new(AssignmentDetails(assignment_ref.clone())),
            assignment_ref,
            attempts: table(),
            code_input: None,
            start_prompt: None,
            start_request: Mutation::default(),
        }
    }

    fn assignment(&self) -> Option<&v1::Assignment> {
        self.assignment.value().map(|(assignment, _)| assignment)
    }

    /// Returns a warning if a new attempt has a cost, because it is a retake or is late.
    fn cost_warning(&self, now_ms: i64) -> Option<String> {
        if self.running_attempt().is_some() {
            return None;
        }
        lectern_frontend::features::deadlines::late_rule::quiz_warning(self.assignment()?, self.quiz()?, now_ms)
    }

    fn quiz(&self) -> Option<&v1::Quiz> {
        self.quiz.value()?.quiz.as_ref()
    }

    fn running_attempt(&self) -> Option<&v1::QuizAttempt> {
        let attempts = &self.quiz.value()?.attempts;
        attempts.iter().find(|attempt| attempt.state() == QuizAttemptState::InProgress)
    }

    /// Returns the number of attempts started and the number of attempts allowed. If the second number is 0, there is
    /// no limit.
    fn attempt_counts(&self) -> (u32, u32) {
        let begun = self.quiz.value().map_or(0, |found| found.attempts.len());
        (u32::try_from(begun).unwrap_or(u32::MAX), self.quiz().map_or(0, |quiz| quiz.allowed_attempts))
    }

    fn begin(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(attempt) = self.running_attempt() {
            cx.push(QuizAttemptScreen::new(self.assignment_ref.clone(), attempt.attempt));
        } else if self.quiz().is_some_and(|quiz| quiz.needs_access_code) {
            self.code_input = Some(LineInput::default());
        } else {
            self.confirm_start(cx);
        }
    }

    /// Asks for confirmation before starting an attempt. Starting can't be undone. It is also easy to do by mistake,
    /// because the same key opens this screen.
    fn confirm_start(&mut self, cx: &mut Cx<'_, Student>) {
        let limit = self.quiz().map_or(0, |quiz| quiz.time_limit_seconds);
        let warning = match limit {
            0 => "It counts as one of your attempts.".into(),
            _ => format!("You have {} once you start.", lectern_frontend::text::span(limit.into())),
        };
        let (begun, allowed) = self.attempt_counts();
        let consequence = match labels::last_attempt_warning(begun, allowed) {
            Some(last) => format!("{warning} {last}"),
            None => warning,
        };
        let consequence =
            self.cost_warning(cx.now_ms).map_or(consequence.clone(), |cost| format!("{consequence} {cost}"));
        let question = format!("Start a new attempt at {}?", self.assignment_ref);
        self.start_prompt = Some(cx.confirm(Confirm { question, consequence, yes: "start".into() }));
    }

    fn start_attempt(&mut self, access_code: String, cx: &mut Cx<'_, Student>) {
        let key = self.start_request.key(&access_code);
        let request = cx.request(Effect::StartQuiz { key, assignment_ref: self.assignment_ref.clone(), access_code });
        self.start_request.start(request);
        cx.model.sittings.starting = Some(self.assignment_ref.clone());
    }

    fn header_lines(&self, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let width = area.width;
        let theme = ctx.theme;
        let Some(quiz) = self.quiz() else { return Vec::new() };
        let points = lectern_frontend::text::with_points(quiz.points_possible);
        let title = [Span::styled(quiz.title.clone(), theme.title), Span::styled(points, theme.dim)];
        let mut lines = ctx.facts(title, width);
        lines.extend(self.assignment().into_iter().flat_map(|it| ctx.facts(labels::dates(it, ctx), width)));
        if let Some(attempt) = self.running_attempt() {
            let left = attempt.ends_at_ms.map_or_else(|| "in progress".into(), |end| view::time_left(end, ctx.now_ms));
            let message =
                ctx.key_hint(&format!("Attempt {}: {left}. Press {START_ATTEMPT} to continue.", attempt.attempt));
            lines.extend(text::wrapped(&message, width, theme.warn));
        }
        if let Some(cost) = self.cost_warning(ctx.now_ms) {
            lines.extend(text::wrapped(&cost, width, theme.warn));
        }
        if let Some(status) = self.assignment().and_then(extensions::screen::request_status) {
            lines.extend(text::wrapped(&status, width, theme.info));
        }
        let attempts = self.quiz.value().map_or(&[][..], |found| &found.attempts);
        for fact in quiz::describe_rules(quiz, attempts) {
            // On a short screen the rules share rows, so they need no bullets.
            if is_short(area) {
                lines.extend(text::wrapped(&fact, width, theme.text));
                continue;
            }

            let wrapped = text::wrap(&fact, usize::from(width).saturating_sub(2));
            let prefix = |at: usize| if at == 0 { ctx.glyphs.bullet } else { " " };
            lines
                .extend(wrapped.iter().enumerate().map(|(at, message)| Line::raw(format!("{} {message}", prefix(at)))));
        }
        lines
    }

    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        let Message::QuizStarted(answer) = message else { return };
        if let Some(begun) = self.start_request.finish(request, answer) {
            self.code_input = None;
            cx.set_cluster_time(begun.now_ms);
            cx.push(QuizAttemptScreen::started(self.assignment_ref.clone(), begun));
        } else if let Some(failure) = self.start_request.failure() {
            show_failure(failure, "Not started", cx);
            cx.model.sittings.starting = None;

            // The attempt may have started all the same, and its event was ignored.
            if failure.transient {
                cx.model.stale_home.is_stale = true;
                stale_home::refresh(cx);
            }
            self.on(Event::Resumed, cx);
        }
    }
}

impl Screen<Student> for QuizScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&QUIZ_SCOPE, self.assignment_ref.to_string())
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::assignment(&self.assignment_ref))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            MORE_TIME => more_time::unavailable(self.assignment()),
            START_ATTEMPT if self.quiz().is_none() => Some("The quiz is not loaded yet.".into()),
            START_ATTEMPT if self.start_request.is_under_way() => Some("The attempt is starting.".into()),
            START_ATTEMPT if self.quiz().is_some_and(|quiz| quiz.barred) => {
                Some("The staff have ended this quiz for you. Ask them to reopen it.".into())
            }
            START_ATTEMPT if self.running_attempt().is_none() => {
                let (begun, allowed) = self.attempt_counts();
                labels::no_attempts_left_message(begun, allowed)
            }
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        // The event about the start often comes before its answer. A whole hall would reload a screen that it is leaving.
        if self.start_request.is_under_way() {
            return Vec::new();
        }
        vec![&mut self.quiz, &mut self.assignment]
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Answered => {
                if let Some(found) = self.quiz.arrived() {
                    cx.set_cluster_time(found.now_ms);
                    // List the latest attempt first, since it is the one the student usually wants.
                    self.attempts.set_rows(found.attempts.iter().rev().cloned().collect());
                }
            }
            Event::Resumed => {
                self.quiz.reload();
                self.assignment.reload();
            }
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Confirmed(request) => {
                if self.start_prompt.take_if(|prompt| *prompt == request).is_some() {
                    self.start_attempt(String::new(), cx);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            BACK if self.code_input.is_some() => self.code_input = None,
            START_ATTEMPT => self.begin(cx),
            MORE_TIME => {
                if let Some(assignment) = self.assignment() {
                    more_time::open(assignment, cx);
                }
            }
            OPEN => match self.attempts.selected() {
                Some(attempt) => cx.push(QuizAttemptScreen::new(self.assignment_ref.clone(), attempt.attempt)),
                None => cx.try_act(self, &START_ATTEMPT),
            },
            _ => return self.attempts.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(match &mut self.code_input {
            Some(code) => code,
            None => &mut self.attempts,
        })
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        let outcome = input.give_to(self.part());
        match (outcome, &self.code_input) {
            (Outcome::Chosen, Some(code)) => {
                let code = code.text().trim().to_owned();
                self.start_attempt(code, cx);
            }
            (Outcome::Left, Some(_)) => self.code_input = None,
            (Outcome::Chosen, None) => cx.try_act(self, &OPEN),
            _ => {}
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        self.running_attempt().and_then(|attempt| attempt.ends_at_ms).map(|end| view::timer_changes_at(end, now_ms))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = placeholders::draw_load_state(self.quiz.remote(), "the quiz", area, canvas) else { return };
        let below = header::draw(self.header_lines(area, canvas.ctx), area, canvas);
        let Some(code) = &self.code_input else { return self.attempts.view(below, canvas, true) };

        code.view("Access code: ", below, canvas, true);
        let rest = Rect { y: below.y.saturating_add(1), height: below.height.saturating_sub(1), ..below };
        let hint = "The code is case-sensitive. Press enter to start.";
        canvas.lines(rest, text::wrapped(hint, rest.width, canvas.ctx.theme.dim));
    }
}

fn table() -> Table<v1::QuizAttempt> {
    let state = |attempt: &v1::QuizAttempt, ctx: &RenderContext| {
        let label = match (attempt.state(), attempt.timed_out) {
            (QuizAttemptState::InProgress, _) => "in progress",
            _ if attempt.reopened => "reopened",
            (_, true) => "timed out",
            (_, false) => "submitted",
        };
        Line::raw(label).style(if label == "in progress" { ctx.theme.warn } else { ctx.theme.good })
    };
    let score = |attempt: &v1::QuizAttempt, ctx: &RenderContext| match attempt.score {
        Some(score) => Line::raw(format!("{} of {}", text::points(score), text::points(attempt.points_possible))),
        None if attempt.waits_for_marking > 0 => Line::styled("not graded yet", ctx.theme.warn),
        None => Line::styled("not shown", ctx.theme.dim),
    };
    let columns = vec![
        Column::new("attempt", Width::Fixed(7), |attempt: &v1::QuizAttempt, _| Line::raw(attempt.attempt.to_string())),
        Column::new("state", Width::Fixed(13), state),
        Column::new("answered", Width::Fixed(9), |attempt: &v1::QuizAttempt, _| {
            Line::raw(format!("{} of {}", attempt.questions_answered, attempt.questions_total))
        })
        .drop_order(1),
        Column::new("score", Width::Fixed(12), score),
        Column::new("ended", Width::Fill(1), |attempt: &v1::QuizAttempt, ctx| {
            Line::styled(ctx.optional_time(attempt.completed_at_ms), ctx.theme.dim)
        })
        .min_width(17)
        .drop_order(2),
    ];
    Table::new(
        columns,
        |attempt| attempt.attempt.to_string(),
        format!("No attempts yet. Press {START_ATTEMPT} to start one."),
    )
}
