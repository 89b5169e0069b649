//! The screen for a trial attempt. It has the widgets and keys of the student's screen.

use lectern_proto::v1::{self, Answer, ItemKind};
use lectern_tui_kit::action::{Action, BACK, BOTTOM, DOWN, EDITING, Scope, TOP, UP};
use lectern_tui_kit::quiz::actions::{
    CLEAR_ANSWER, FINISH, NEXT_QUESTION, OPTIONS, OPTIONS_BY_NUMBER, PICK, PREVIOUS_QUESTION, SCROLL_DOWN, SCROLL_UP,
    TAKING_A_QUIZ,
};
use lectern_tui_kit::quiz::field::Field;
use lectern_tui_kit::quiz::question_view::QuestionView;
use lectern_tui_kit::quiz::scroll::QuestionScroll;
use lectern_tui_kit::quiz::{essay, is_answered, is_complete, is_typed, pick_option, removal_question};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, UserInput};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::attempt::Attempt;
use crate::app::{Cx, Instructor, Model};
use crate::assignments::blueprint::Blueprint;

/// Key bindings for a trial attempt.
pub const REHEARSAL_SCOPE: Scope =
    Scope { name: "take", title: "Trying a quiz", groups: &[&TAKING_A_QUIZ, &OPTIONS_BY_NUMBER, &EDITING] };

/// Asks a quiz's questions, and then shows the score, the right answers and the feedback.
pub struct RehearsalScreen {
    quiz: v1::Quiz,
    attempt: Attempt,
    clear_prompt: Option<RequestId>,
    index: usize,
    /// The option under the cursor.
    cursor: usize,
    input: Option<Field>,
    scroll: QuestionScroll,
}

impl RehearsalScreen {
    pub fn new(blueprint: &Blueprint, seed: i64) -> Self {
        Self {
            quiz: blueprint.quiz.clone().unwrap_or_default(),
            attempt: Attempt::draw(blueprint, seed),
            clear_prompt: None,
            index: 0,
            cursor: 0,
            input: None,
            scroll: QuestionScroll::default(),
        }
    }

    /// Keeps the typed answer. An incomplete order counts as no answer, as it does for students.
    fn leave_question(&mut self) {
        let Some(question) = self.attempt.questions.get_mut(self.index) else { return };
        let typed = self.input.take().map(|field| Answer { chosen: Vec::new(), text: field.text() });
        question.answer = typed.or(question.answer.take()).filter(|answer| is_complete(question, answer));
    }

    fn go_to(&mut self, index: usize) {
        self.leave_question();
        self.index = index.min(self.attempt.questions.len().saturating_sub(1));
        self.cursor = 0;
        self.scroll = QuestionScroll::default();
        let question = self.attempt.questions.get(self.index).filter(|it| is_typed(it) && it.result.is_none());
        self.input = question.map(|it| Field::new(it, it.answer.as_ref().map_or("", |answer| &answer.text)));
    }

    /// Picks an option. Returns false if that changed nothing.
    fn pick(&mut self, option: usize) -> bool {
        let question = &mut self.attempt.questions[self.index];
        let Some(number) = u32::try_from(option + 1).ok().filter(|_| option < question.options.len()) else {
            return false;
        };
        self.cursor = option;
        let answer = pick_option(question, question.answer.as_ref(), number);
        question.answer.replace(answer) != question.answer
    }

    /// Removes the answer, after a question if it was typed.
    fn ask_to_clear(&mut self, cx: &mut Cx<'_>) {
        self.leave_question();

        let answer = &mut self.attempt.questions[self.index].answer;
        match removal_question(answer.as_ref()) {
            Some(question) => self.clear_prompt = Some(cx.confirm(question)),
            None => *answer = None,
        }
    }

    /// Scores the trial, after a question if some answers are missing.
    fn ask_to_finish(&mut self, cx: &mut Cx<'_>) {
        let open = self.attempt.questions.iter().filter(|it| !is_answered(it.answer.as_ref())).count();
        if open == 0 {
            return self.finish();
        }
        cx.confirm(Confirm {
            question: "Submit the trial?".into(),
            consequence: format!("{} not answered.", text::count(open as u64, "question")),
            yes: "submit".into(),
        });
    }

    fn finish(&mut self) {
        self.attempt.finish();
        self.go_to(0);
    }

    fn header(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let questions = &self.attempt.questions;
        let mut facts = vec![
            Span::styled(self.quiz.title.clone(), ctx.theme.title),
            Span::styled("trial: nothing is saved", ctx.theme.warn),
        ];
        if self.attempt.is_finished() {
            facts.push(Span::styled(self.attempt.summary(), ctx.theme.title));
        } else {
            let answered = questions.iter().filter(|it| is_answered(it.answer.as_ref())).count();
            facts.push(Span::raw(format!("{answered} of {} answered", questions.len())));
            let limit = self.quiz.time_limit_seconds;
            facts.extend(
                (limit > 0).then(|| Span::styled(format!("students get {}", text::span(limit.into())), ctx.theme.info)),
            );
        }
        if questions.len() < self.quiz.questions as usize {
            facts.push(Span::styled("the question bank has too few questions to draw", ctx.theme.bad));
        }
        ctx.facts(facts, width)
    }

    fn on_outcome(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Chosen if self.index + 1 < self.attempt.questions.len() => self.go_to(self.index + 1),
            Outcome::Chosen | Outcome::Left => self.leave_question(),
            Outcome::Changed | Outcome::Ignored => {}
        }
    }
}

impl Screen<Instructor> for RehearsalScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&REHEARSAL_SCOPE, "as a student")
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        if matches!(*action, SCROLL_DOWN | SCROLL_UP) {
            return self.scroll.disabled_reason();
        }

        let answers = [PICK, CLEAR_ANSWER, FINISH].contains(action) || OPTIONS.contains(action);
        (answers && self.attempt.is_finished()).then(|| "This trial is over. Go back to start another.".into())
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        match event {
            Event::Opened => self.go_to(0),
            Event::Confirmed(request) => {
                if self.clear_prompt.take() == Some(request) {
                    self.attempt.questions[self.index].answer = None;
                } else {
                    self.finish();
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let Some(question) = self.attempt.questions.get_mut(self.index) else { return false };
        match *action {
            BACK if self.input.is_some() => self.leave_question(),
            NEXT_QUESTION => self.go_to(self.index + 1),
            PREVIOUS_QUESTION => self.go_to(self.index.saturating_sub(1)),
            TOP => self.go_to(0),
            BOTTOM => self.go_to(usize::MAX),
            DOWN | UP | SCROLL_DOWN | SCROLL_UP => self.scroll.act(action, &mut self.cursor, question.options.len()),
            PICK if is_typed(question) => self.go_to(self.index),
            PICK => {
                let is_new = self.pick(self.cursor);
                if !is_new {
                    self.go_to(self.index + 1);
                }
            }
            CLEAR_ANSWER => self.ask_to_clear(cx),
            FINISH => {
                self.leave_question();
                self.ask_to_finish(cx);
            }
            _ => {
                return match OPTIONS.iter().position(|option| option == action) {
                    Some(option) if is_typed(question) => {
                        self.go_to(self.index);
                        self.input.as_mut().map(|field| field.paste(&(option + 1).to_string())).is_some()
                    }
                    Some(option) => self.pick(option),
                    None => false,
                };
            }
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        self.input.as_mut().map(|field| field as &mut dyn Part)
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_>) {
        if let UserInput::Mouse(event) = input {
            if !self.input.as_mut().is_some_and(|field| field.mouse(event).was_used()) {
                self.scroll.mouse(event);
            }
        } else {
            let outcome = input.give_to(self.part());
            self.on_outcome(outcome);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let below = canvas.header(area, self.header(area.width, canvas.ctx));
        let Some(question) = self.attempt.questions.get(self.index) else { return };
        let input = self.input.as_ref();
        let shown = QuestionView {
            cursor: self.cursor,
            input: input.and_then(Field::line),
            ..QuestionView::in_quiz(question, self.attempt.questions.len())
        };
        if question.kind() == ItemKind::Essay {
            essay::view(&shown, input.and_then(Field::editor), &self.scroll, below, canvas);
        } else {
            shown.view(&self.scroll, below, canvas);
        }
    }
}
