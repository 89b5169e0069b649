//! A quiz before and after it is taken: what to know, and one's attempts.

pub mod asked;
mod essay;
mod field;
pub mod sheet;
pub mod take;
pub mod view;

use lectern_cli::quiz;
use lectern_proto::v1::{self, QuizAttemptState};
use lectern_tui_kit::action::{Action, BACK, OPEN, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::program::{self, Change};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, Cx, Screen, Tone};
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::actions::{BEGIN, QUIZ_SCOPE};
use crate::effects::{Effect, Message, Read};
use crate::model::{AssignmentRef, Model};
use crate::program::Student;
use crate::screens::header;
use crate::words;
use take::Take;

/// The quiz.
pub struct QuizScreen {
    place: AssignmentRef,
    quiz: LiveQuery<v1::GetQuizResponse>,
    attempts: Table<v1::QuizAttempt>,
    /// The access code, while it is typed.
    code: Option<LineInput>,
    /// The question before a new attempt.
    asked: Option<RequestId>,
    beginning: Mutation<String>,
}

impl QuizScreen {
    /// A quiz by its place.
    pub fn new(place: AssignmentRef) -> Self {
        Self {
            place,
            quiz: LiveQuery::default(),
            attempts: table(),
            code: None,
            asked: None,
            beginning: Mutation::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.quiz.ask(cx, Effect::Read(Read::Quiz(self.place.clone())));
    }

    fn quiz(&self) -> Option<&v1::Quiz> {
        self.quiz.value()?.quiz.as_ref()
    }

    /// The attempt that is under way.
    fn under_way(&self) -> Option<&v1::QuizAttempt> {
        let attempts = &self.quiz.value()?.attempts;
        attempts.iter().find(|attempt| attempt.state() == QuizAttemptState::InProgress)
    }

    /// Returns how often it was begun, and how often it may be; 0 for any number of times.
    fn begun_of(&self) -> (u32, u32) {
        let begun = self.quiz.value().map_or(0, |found| found.attempts.len());
        (u32::try_from(begun).unwrap_or(u32::MAX), self.quiz().map_or(0, |quiz| quiz.allowed_attempts))
    }

    fn begin(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(attempt) = self.under_way() {
            cx.push(Take::new(self.place.clone(), attempt.attempt));
        } else if self.quiz().is_some_and(|quiz| quiz.needs_access_code) {
            self.code = Some(LineInput::default());
        } else {
            self.ask(cx);
        }
    }

    /// An attempt that has begun cannot be given back, and the key that opened this screen begins one, too.
    fn ask(&mut self, cx: &mut Cx<'_, Student>) {
        let limit = self.quiz().map_or(0, |quiz| quiz.time_limit_seconds);
        let runs = match limit {
            0 => "It counts as one of your attempts.".into(),
            _ => format!("You have {} once you start.", lectern_cli::text::span(limit.into())),
        };
        let (begun, allowed) = self.begun_of();
        let consequence = match words::last_attempt(begun, allowed) {
            Some(last) => format!("{runs} {last}"),
            None => runs,
        };
        let question = format!("Start a new attempt at {}?", self.place);
        self.asked = Some(cx.confirm(Confirm { question, consequence, yes: "start".into() }));
    }

    fn send(&mut self, access_code: String, cx: &mut Cx<'_, Student>) {
        let key = self.beginning.key(&access_code);
        let request = cx.request(Effect::StartQuiz { key, place: self.place.clone(), access_code });
        self.beginning.start(request);
    }

    fn facts(&self, room: u16, look: &RenderContext) -> Vec<Line<'static>> {
        let theme = look.theme;
        let Some(quiz) = self.quiz() else { return Vec::new() };
        let points = lectern_cli::text::with_points(quiz.points_possible);
        let title = [Span::styled(text::clean(&quiz.title), theme.title), Span::styled(points, theme.dim)];
        let mut lines = look.facts(title, room);
        if let Some(attempt) = self.under_way() {
            let left = attempt.ends_at_ms.map_or_else(|| "under way".into(), |end| view::time_left(end, look.now_ms));
            let words = format!("Attempt {}: {left}. Press b to continue.", attempt.attempt);
            lines.extend(text::wrapped(&words, room, theme.warn));
        }
        for fact in quiz::facts(quiz) {
            let wrapped = text::wrap(&fact, usize::from(room).saturating_sub(2));
            let lead = |at: usize| if at == 0 { look.glyphs.bullet } else { " " };
            lines.extend(wrapped.iter().enumerate().map(|(at, words)| Line::raw(format!("{} {words}", lead(at)))));
        }
        lines
    }
}

impl Screen<Student> for QuizScreen {
    fn scope(&self) -> &'static Scope {
        &QUIZ_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        self.place.to_string()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            BEGIN if self.quiz().is_none() => Some("The quiz is not loaded yet.".into()),
            BEGIN if self.beginning.is_under_way() => Some("It is starting.".into()),
            BEGIN if self.under_way().is_none() => {
                let (begun, allowed) = self.begun_of();
                words::used_up(begun, allowed)
            }
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            BACK if self.code.is_some() => self.code = None,
            BEGIN => self.begin(cx),
            OPEN => match self.attempts.selected() {
                Some(attempt) => cx.push(Take::new(self.place.clone(), attempt.attempt)),
                None => self.attempt(&BEGIN, cx),
            },
            REFRESH => self.load(cx),
            _ => return self.attempts.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(self.code.as_ref().map_or(&self.attempts as &dyn Part, |code| code as &dyn Part))
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(match &mut self.code {
            Some(code) => code,
            None => &mut self.attempts,
        })
    }

    fn used(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        match (outcome, &self.code) {
            (Outcome::Chosen, Some(code)) => {
                let code = code.text().trim().to_owned();
                self.send(code, cx);
            }
            (Outcome::Left, Some(_)) => self.code = None,
            (Outcome::Chosen, None) => self.attempt(&OPEN, cx),
            _ => {}
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::Quiz(answer) => {
                if let Ok(found) = &answer {
                    cx.set_cluster_time(found.now_ms);
                }
                if self.quiz.finish(request, answer)
                    && let Some(found) = self.quiz.value()
                {
                    // The latest is what one looks for.
                    self.attempts.set_rows(found.attempts.iter().rev().cloned().collect());
                }
            }
            Message::QuizStarted(answer) => match self.beginning.finish(request, answer) {
                Some(begun) => {
                    self.code = None;
                    cx.set_cluster_time(begun.now_ms);
                    cx.push(Take::new(self.place.clone(), begun.attempt));
                }
                None => {
                    if let Some(failure) = self.beginning.failure() {
                        cx.toast(Tone::Bad, format!("Not started: {}", placeholders::sentence(failure)));
                    }
                }
            },
            _ => return,
        }
        if self.quiz.is_stale() {
            self.load(cx);
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if self.asked.take_if(|asked| *asked == request).is_some() {
            self.send(String::new(), cx);
        }
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        use v1::EventKind::{Assignment, Grade, Quiz};
        if program::concerns(change, None, &[Assignment, Grade, Quiz]) {
            self.load(cx);
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        self.under_way().and_then(|attempt| attempt.ends_at_ms).map(|end| view::timer_changes_at(end, now_ms))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = placeholders::room(self.quiz.remote(), "the quiz", area, canvas) else { return };
        let mut below = header::draw(self.facts(area.width, canvas.look), area, canvas);
        if let Some(code) = &self.code {
            code.view("Access code: ", below, canvas, true);
            below = Rect { y: below.y.saturating_add(2), height: below.height.saturating_sub(2), ..below };
        }
        self.attempts.view(below, canvas, self.code.is_none());
    }
}

fn table() -> Table<v1::QuizAttempt> {
    let state = |attempt: &v1::QuizAttempt, look: &RenderContext| {
        let words = match (attempt.state(), attempt.timed_out) {
            (QuizAttemptState::InProgress, _) => "under way",
            (_, true) => "time ran out",
            (_, false) => "submitted",
        };
        Line::raw(words).style(if words == "under way" { look.theme.warn } else { look.theme.good })
    };
    let score = |attempt: &v1::QuizAttempt, look: &RenderContext| match attempt.score {
        Some(score) => Line::raw(format!("{} of {}", text::points(score), text::points(attempt.points_possible))),
        None if attempt.waits_for_marking > 0 => Line::styled("to be marked", look.theme.warn),
        None => Line::styled("not shown", look.theme.dim),
    };
    let columns = vec![
        Column::new("attempt", Width::Fixed(7), |attempt: &v1::QuizAttempt, _| Line::raw(attempt.attempt.to_string())),
        Column::new("state", Width::Fixed(13), state),
        Column::new("answered", Width::Fixed(9), |attempt: &v1::QuizAttempt, _| {
            Line::raw(format!("{} of {}", attempt.questions_answered, attempt.questions_total))
        })
        .keep(1),
        Column::new("score", Width::Fixed(12), score),
        Column::new("ended", Width::Fill(1), |attempt: &v1::QuizAttempt, look| {
            Line::styled(look.optional_time(attempt.completed_at_ms), look.theme.dim)
        })
        .least(17)
        .keep(2),
    ];
    Table::new(columns, |attempt| attempt.attempt.to_string(), "No attempts yet. Press b to start one.")
}
