//! The screen for a quiz attempt. It shows the questions during the attempt, and the results afterwards.
//!
//! Each answer is saved as soon as it is entered. If a question takes a typed answer, its input field opens
//! automatically. Typed text is saved periodically and when the student leaves the field. The cluster's clock decides
//! when the attempt ends, regardless of the timer on this screen.

use crossterm::event::{KeyCode, KeyEvent};
use lectern_client::{Reason, WatchItem, new_key};
use lectern_proto::v1;
use lectern_proto::v1::{Answer, ItemKind};
use lectern_tui_kit::action::{Action, BACK, BOTTOM, DOWN, TOP, UP};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::quiz::actions::{
    CLEAR_ANSWER, FINISH, NEXT_QUESTION, OPTIONS, PICK, PREVIOUS_QUESTION, SCROLL_DOWN, SCROLL_UP,
};
use lectern_tui_kit::quiz::field::Field;
use lectern_tui_kit::quiz::scroll::QuestionScroll;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, program, quiz};
use ratatui::layout::Rect;

use super::sheet::{
    SaveOutcome, SaveState, Sheet, is_answered, is_complete, is_open, is_typed, pick_option, with_newer_answers,
};
use super::view;
use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::exam_questions::keys::ASK_STAFF;
use crate::exam_questions::{self};
use crate::quizzes::QuizAttempt;
use crate::quizzes::answers::{AnswerRequest, AttemptRef};
use crate::quizzes::keys::TAKE_QUIZ_SCOPE;
use crate::quizzes::not_numbers;
use crate::ui::echoes::Echoes;
use crate::ui::show_failure;

/// The maximum delay before typed text is saved, even if the student keeps typing.
const AUTOSAVE_MS: u64 = 1_500;

/// The screen for taking or reviewing one quiz attempt.
#[derive(Default)]
pub struct QuizAttemptScreen {
    assignment_ref: AssignmentRef,
    number: u32,
    loaded: Live<QuizAttempt>,
    /// The loaded attempt, with the answers that were saved since it was read.
    pub(super) attempt: Option<v1::QuizAttempt>,
    pub(super) sheet: Sheet,
    /// The zero-based index of the displayed question.
    pub(super) question_index: usize,
    /// The zero-based index of the option under the cursor.
    pub(super) cursor: usize,
    /// An incomplete answer to an ordering question. It can't be saved until all options are picked.
    pub(super) partial_order: Option<Answer>,
    /// The input field, while the student is typing an answer.
    pub(super) input: Option<Field>,
    pub(super) scroll: QuestionScroll,
    /// The error that is keeping answers from reaching the cluster, if any.
    pub(super) save_error: Option<Failure>,
    autosave_timer: Option<RequestId>,
    finish_prompt: Option<RequestId>,
    clear_prompt: Option<RequestId>,
    finish_request: Mutation<()>,
    /// True while a confirmed submission waits for the last answers to be saved.
    waits_to_finish: bool,
    /// True once the student has confirmed submitting here, even if the outcome is unknown.
    has_asked_to_finish: bool,
    echoes: Echoes,
    /// The quiz events that arrived during a save. Only its response tells which of them is its echo.
    held_events: Vec<WatchItem>,
}

impl QuizAttemptScreen {
    pub fn new(assignment_ref: AssignmentRef, number: u32) -> Self {
        let loaded = Live::new(QuizAttempt(assignment_ref.clone(), number));
        Self { assignment_ref, number, loaded, ..Self::default() }
    }

    /// Creates the screen for an attempt that has just started. Its first read already covers the event about that.
    pub fn started(assignment_ref: AssignmentRef, start: v1::StartQuizAttemptResponse) -> Self {
        let mut screen = Self::new(assignment_ref, start.attempt);
        screen.echoes.expect(v1::EventKind::Quiz, start.now_ms);
        screen
    }

    fn attempt_ref(&self, model: &Model) -> AttemptRef {
        AttemptRef { username: model.account.username.clone(), quiz: self.assignment_ref.clone(), number: self.number }
    }

    pub(super) fn question(&self) -> Option<&v1::Question> {
        self.attempt.as_ref()?.questions.get(self.question_index)
    }

    pub(super) fn is_essay(&self) -> bool {
        self.question().is_some_and(|question| question.kind() == ItemKind::Essay)
    }

    fn is_open(&self) -> bool {
        self.attempt.as_ref().is_some_and(is_open)
    }

    /// Returns the number of the first question whose answer was refused.
    pub(super) fn first_refused(&self) -> Option<u32> {
        let mut questions = self.attempt.as_ref()?.questions.iter();
        questions.find(|question| self.sheet.save_state(question) == SaveState::Refused).map(|question| question.number)
    }

    fn go_to_question(&mut self, to: usize, cx: &mut Cx<'_, Student>) {
        self.stop_typing(cx);
        let count = self.attempt.as_ref().map_or(0, |attempt| attempt.questions.len());
        self.question_index = to.min(count.saturating_sub(1));
        (self.cursor, self.partial_order) = (0, None);
        self.scroll = QuestionScroll::default();
        self.open_input_if_needed();
    }

    /// Opens the input field if the attempt is in progress and the current question takes a typed answer.
    fn open_input_if_needed(&mut self) {
        if self.is_open() && self.input.is_none() && self.question().is_some_and(is_typed) {
            self.open_input();
        }
    }

    fn go_to_unanswered(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(attempt) = self.attempt.as_ref().filter(|attempt| is_open(attempt)) else { return };
        let unanswered = attempt.questions.iter().position(|question| !is_answered(self.sheet.answer(question)));
        self.go_to_question(unanswered.unwrap_or(0), cx);
    }

    /// Returns the answer to display for `question`, which may be an incomplete ordering.
    pub(super) fn displayed_answer<'a>(&'a self, question: &'a v1::Question) -> Option<&'a Answer> {
        let current = self.question().is_some_and(|it| it.number == question.number);
        self.partial_order.as_ref().filter(|_| current).or_else(|| self.sheet.answer(question))
    }

    fn pick(&mut self, option: usize, cx: &mut Cx<'_, Student>) {
        let Some(question) = self.question().cloned() else { return };
        if option >= question.options.len() {
            return;
        }
        self.cursor = option;
        let number = u32::try_from(option + 1).unwrap_or(u32::MAX);
        let answer = pick_option(&question, self.displayed_answer(&question), number);
        if is_complete(&question, &answer) {
            self.partial_order = None;
            self.set_answer(answer, cx);
        } else {
            // Clear the saved answer. Otherwise the cluster could grade an ordering that is no longer on screen.
            self.partial_order = Some(answer);
            self.set_answer(Answer::default(), cx);
        }
    }

    /// Returns true if the current question is single-choice and the option under the cursor is its answer.
    fn is_picked(&self) -> bool {
        let single = self.question().filter(|question| question.kind() == ItemKind::Choice);
        let answer = single.and_then(|question| self.sheet.answer(question));
        answer.is_some_and(|answer| answer.chosen.iter().any(|number| usize::try_from(*number) == Ok(self.cursor + 1)))
    }

    fn set_answer(&mut self, answer: Answer, cx: &mut Cx<'_, Student>) {
        let Some(question) = self.attempt.as_ref().and_then(|attempt| attempt.questions.get(self.question_index))
        else {
            return;
        };
        let number = question.number;
        match self.sheet.set_answer(question, answer) {
            to_send @ Some(_) => self.send(to_send, cx),
            None => self.store_locally(number, cx),
        }
    }

    /// Stores an unsaved answer on disk, so that it isn't lost if the program exits.
    fn store_locally(&self, number: u32, cx: &mut Cx<'_, Student>) {
        if let Some(waiting) = self.sheet.waiting(number) {
            cx.request(Effect::SaveLocalAnswer(self.attempt_ref(cx.model), waiting));
        }
    }

    fn send(&mut self, to_send: Option<AnswerRequest>, cx: &mut Cx<'_, Student>) {
        if let Some(answer) = to_send {
            let number = answer.number;
            let request = cx.request(Effect::SaveAnswer(self.attempt_ref(cx.model), answer));
            self.sheet.mark_sent(number, request);
        }
    }

    /// Returns true if `effect` saves an answer to the given question of this attempt.
    fn is_save_for(&self, question: u32, effect: &Effect) -> bool {
        let Effect::SaveAnswer(attempt, answer) = effect else { return false };
        attempt.quiz == self.assignment_ref && attempt.number == self.number && answer.number == question
    }

    fn open_input(&mut self) {
        if let Some(question) = self.question() {
            let text = self.sheet.answer(question).map_or_default(|answer| answer.text.clone());
            self.input = Some(Field::new(question, &text));
        }
    }

    /// Returns the delay before typed text is saved. The delay shrinks near the end of the attempt, so that the text
    /// arrives in time.
    fn autosave_delay_ms(&self, now_ms: i64) -> u64 {
        let end = self.attempt.as_ref().and_then(|attempt| attempt.ends_at_ms);
        end.map_or(AUTOSAVE_MS, |end| u64::try_from((end - now_ms) / 2).unwrap_or(0).min(AUTOSAVE_MS))
    }

    fn save_typed_answer(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(field) = &self.input {
            let text = field.text();
            self.set_answer(Answer { chosen: Vec::new(), text }, cx);
        }
    }

    fn stop_typing(&mut self, cx: &mut Cx<'_, Student>) {
        self.save_typed_answer(cx);
        (self.input, self.autosave_timer) = (None, None);
    }

    /// Removes the answer, after a question if it was typed.
    fn ask_to_clear(&mut self, cx: &mut Cx<'_, Student>) {
        self.stop_typing(cx);
        self.partial_order = None;

        match quiz::removal_question(self.question().and_then(|question| self.sheet.answer(question))) {
            Some(question) => self.clear_prompt = Some(cx.confirm(question)),
            None => self.set_answer(Answer::default(), cx),
        }
    }

    fn ask_to_finish(&mut self, cx: &mut Cx<'_, Student>) {
        self.stop_typing(cx);
        let Some(attempt) = self.attempt.as_ref() else { return };
        let unanswered = attempt.questions.iter().filter(|question| !is_answered(self.sheet.answer(question)));
        let unanswered = match unanswered.count() {
            0 => "All questions are answered. ".to_owned(),
            1 => "1 question is not answered. ".into(),
            count => format!("{count} questions are not answered. "),
        };
        let not_numbers = not_numbers(&attempt.questions, |question| self.sheet.answer(question));
        let question = Confirm {
            question: format!("Submit attempt {} of {}?", self.number, self.assignment_ref),
            consequence: format!("{not_numbers}{unanswered}Nothing can be changed afterwards."),
            yes: "submit".into(),
        };
        self.finish_prompt = Some(cx.confirm(question));
    }

    /// Sends a confirmed submission once every answer is saved, so that it can't overtake one.
    fn finish_if_saved(&mut self, cx: &mut Cx<'_, Student>) {
        if !self.waits_to_finish {
            return;
        }
        if let Some(refusal) = self.refusal() {
            return self.report_unsaved(&refusal, cx);
        }
        if !self.sheet.all_saved() {
            return;
        }

        let key = self.finish_request.key(&());
        let assignment_ref = self.assignment_ref.clone();
        let request = cx.request(Effect::FinishQuiz { key, assignment_ref, attempt: self.number });
        self.finish_request.start(request);
        self.waits_to_finish = false;
        self.has_asked_to_finish = true;
    }

    /// Says why an answer wasn't saved, and withdraws a submission that waited for it.
    fn report_unsaved(&mut self, problem: &str, cx: &mut Cx<'_, Student>) {
        let was_waiting = std::mem::take(&mut self.waits_to_finish);
        let prefix = if was_waiting { "Not submitted. " } else { "" };
        cx.toast(Tone::Bad, format!("{prefix}{problem}"));
    }

    /// Explains the first refused answer, if there is one.
    fn refusal(&self) -> Option<String> {
        let number = self.first_refused()?;
        Some(format!("The answer to question {number} is not saved. Answer it again."))
    }

    /// Goes on to the next attempt, which has this one's questions and answers. Its clock may already be running.
    fn open_continuation(&self, cx: &mut Cx<'_, Student>) {
        let next = self.number + 1;
        cx.toast(Tone::Good, format!("The staff reopened attempt {}. It continues as attempt {next}.", self.number));
        cx.replace(Self::new(self.assignment_ref.clone(), next));
    }

    /// Once no save is awaited, reloads the attempt if an event was no echo. The staff may have added time, for example.
    fn release_held_events(&mut self) {
        self.held_events.retain(|event| !self.echoes.take(event));

        let is_saving = !self.sheet.all_saved() && self.first_refused().is_none();
        if !is_saving && !self.held_events.is_empty() {
            self.held_events.clear();
            self.loaded.reload();
        }
    }

    fn handle_save_response(
        &mut self,
        request: RequestId,
        result: Result<v1::SaveAnswerResponse, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        if let Ok(saved) = &result {
            self.echoes.expect(v1::EventKind::Quiz, saved.saved_at_ms);
        }
        let ends_at_ms = result.as_ref().ok().map(|saved| saved.ends_at_ms);
        let Some(attempt) = self.attempt.as_mut() else { return };
        if let Some(ends_at_ms) = ends_at_ms {
            attempt.ends_at_ms = ends_at_ms;
            self.save_error = None;
        }
        match self.sheet.finish(request, result, &mut attempt.questions) {
            SaveOutcome::Ignored => {}
            SaveOutcome::Saved => self.finish_if_saved(cx),
            SaveOutcome::NewerPending(number) => {
                let question = attempt.questions.iter().find(|question| question.number == number);
                let to_send = question.and_then(|question| self.sheet.next_to_send(question));
                self.send(to_send, cx);
            }
            SaveOutcome::Conflict(number, local_answer) => {
                let message =
                    format!("Question {number} was answered in another window. Your answer was: {local_answer}.");
                self.report_unsaved(&format!("{message} Check it, then answer again."), cx);
                self.loaded.reload();
            }
            SaveOutcome::Refused(failure) => {
                if failure.has_reason(Reason::AttemptOver) {
                    self.sheet.clear();
                    self.input = None;
                    self.loaded.reload();
                }
                self.report_unsaved(&format!("Not saved: {}", placeholders::failure_message(&failure)), cx);
            }
        }
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, Student>) {
        let Some((loaded, now_ms)) = self.loaded.arrived().cloned() else { return };
        cx.set_cluster_time(now_ms);
        if loaded.reopened {
            return self.open_continuation(cx);
        }

        let has_just_ended = self.is_open() && !is_open(&loaded);
        if has_just_ended && !loaded.timed_out && !self.has_asked_to_finish {
            cx.toast(Tone::Plain, "The staff or another window ended this attempt. Your saved answers count.");
        }

        cx.model.sittings.show_attempt(&self.assignment_ref, &loaded);
        let known = self.attempt.take();
        let attempt = with_newer_answers(loaded, known.as_ref().map_or(&[], |known| &known.questions));
        self.question_index = self.question_index.min(attempt.questions.len().saturating_sub(1));
        self.attempt = Some(attempt);
        if !self.is_open() {
            self.input = None;
        }
        if known.is_none() {
            cx.request(Effect::WaitingAnswers(self.attempt_ref(cx.model)));
            self.go_to_unanswered(cx);
        }
    }

    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::WaitingAnswers(stored) => {
                for waiting in stored {
                    let number = waiting.sent.number;
                    // The previous screen left a copy of the queued answer when it closed. Drop that copy, because this
                    // screen now sends the answer.
                    cx.model.next_answers.retain(|_, next| !self.is_save_for(number, next));
                    let to_send = self.sheet.restore(waiting);
                    self.send(to_send, cx);
                    self.store_locally(number, cx);
                }
            }
            Message::AnswerSaved(result) => {
                self.handle_save_response(request, result, cx);
                self.release_held_events();
            }
            Message::AnswerWaits(failure) => self.save_error = Some(failure),
            Message::Paused if self.autosave_timer == Some(request) => {
                self.autosave_timer = None;
                // Don't save text that is over the size limit. The student is still shortening it.
                if !self.input.as_ref().is_some_and(Field::is_too_long) {
                    self.save_typed_answer(cx);
                }
            }
            Message::QuizFinished(answer) => match self.finish_request.finish(request, answer) {
                Some(_) => {
                    cx.toast(Tone::Good, format!("Submitted attempt {} of {}.", self.number, self.assignment_ref));
                    self.loaded.reload();
                }
                None => {
                    if let Some(failure) = self.finish_request.failure() {
                        show_failure(failure, "Not submitted", cx);
                    }
                }
            },
            _ => {}
        }
    }

    /// Passes the key to the input field. If the question takes a typed answer, Backspace or any character without a
    /// key binding opens the field first.
    fn on_key(&mut self, key: KeyEvent, cx: &mut Cx<'_, Student>) {
        if Chord::of(&key).is_character() || key.code == KeyCode::Backspace {
            self.open_input_if_needed();
        }
        if let Some(field) = &mut self.input {
            let (outcome, copied) = (field.key(key), field.take_copied());
            if let Some(copied) = copied {
                cx.kit(KitWork::Copy(copied));
            }
            self.on_outcome(outcome, cx);
        }
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        match outcome {
            Outcome::Changed if self.autosave_timer.is_none() => {
                self.autosave_timer = Some(cx.request(Effect::Pause { ms: self.autosave_delay_ms(cx.now_ms) }));
            }
            // Advance to the next question, unless this is the last one.
            Outcome::Chosen if self.attempt.as_ref().is_some_and(|it| self.question_index + 1 < it.questions.len()) => {
                self.go_to_question(self.question_index + 1, cx);
            }
            Outcome::Chosen | Outcome::Left => self.stop_typing(cx),
            Outcome::Changed | Outcome::Ignored => {}
        }
    }
}

impl Screen<Student> for QuizAttemptScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&TAKE_QUIZ_SCOPE, format!("attempt {}", self.number)).exclusive()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let modifies_attempt =
            *action == PICK || *action == CLEAR_ANSWER || *action == FINISH || OPTIONS.contains(action);
        match *action {
            _ if modifies_attempt && self.attempt.is_none() => Some("The attempt is not loaded yet.".into()),
            _ if modifies_attempt && !self.is_open() => Some("This attempt is over.".into()),
            SCROLL_DOWN | SCROLL_UP => self.scroll.disabled_reason(),
            ASK_STAFF => exam_questions::screen::disabled_reason(&self.assignment_ref, self.is_open(), model),
            FINISH if self.waits_to_finish || self.finish_request.is_under_way() => Some("Still submitting.".into()),
            FINISH if self.first_refused().is_some() => self.refusal(),
            FINISH if self.save_error.is_some() && !self.sheet.all_saved() => {
                Some("An answer is still being saved. Wait a moment.".into())
            }
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.loaded]
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Answered => self.on_answers(cx),
            Event::Resumed => {
                // Retry refused answers, for example after the session expired and the student signed in again.
                let questions = self.attempt.as_ref().map_or_default(|attempt| attempt.questions.as_slice());
                for to_send in self.sheet.retry_refused(questions) {
                    self.send(Some(to_send), cx);
                }
            }
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Confirmed(request) => {
                if self.clear_prompt.take() == Some(request) && self.is_open() {
                    self.set_answer(Answer::default(), cx);
                }
                if self.finish_prompt.take_if(|prompt| *prompt == request).is_some() {
                    self.waits_to_finish = true;
                    self.finish_if_saved(cx);
                }
            }
            Event::Changed(change) => {
                use v1::EventKind::{Assignment, Grade, Quiz};
                if program::concerns(change, None, &[Assignment, Grade]) {
                    self.loaded.reload();
                } else if program::concerns(change, None, &[Quiz]) {
                    self.held_events.push(change.clone());
                    self.release_held_events();
                }
            }
            Event::Quit => self.stop_typing(cx),
            Event::Closing => {
                for (request, number, answer) in self.sheet.queued_answers() {
                    let answer = AnswerRequest { key: new_key(), number, answer: answer.clone(), base: 0 };
                    let next = Effect::SaveAnswer(self.attempt_ref(cx.model), answer);
                    cx.model.next_answers.insert(request, next);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            BACK if self.input.is_some() => self.stop_typing(cx),
            ASK_STAFF => exam_questions::screen::open(&self.assignment_ref, cx),
            NEXT_QUESTION => self.go_to_question(self.question_index + 1, cx),
            PREVIOUS_QUESTION => self.go_to_question(self.question_index.saturating_sub(1), cx),
            TOP => self.go_to_question(0, cx),
            BOTTOM => self.go_to_question(usize::MAX, cx),
            DOWN | UP | SCROLL_DOWN | SCROLL_UP => {
                let options = self.question().map_or(0, |question| question.options.len());
                self.scroll.act(action, &mut self.cursor, options);
            }
            PICK if self.question().is_some_and(is_typed) => self.open_input(),
            PICK if self.is_picked() => self.on_outcome(Outcome::Chosen, cx),
            PICK => self.pick(self.cursor, cx),
            CLEAR_ANSWER => self.ask_to_clear(cx),
            FINISH => self.ask_to_finish(cx),
            _ => match OPTIONS.iter().position(|option| option == action) {
                // For a typed answer, the digit key starts the text instead of picking an option.
                Some(option) if self.question().is_some_and(is_typed) => {
                    self.open_input();
                    self.input(UserInput::Paste(&(option + 1).to_string()), cx);
                }
                Some(option) => self.pick(option, cx),
                None => return false,
            },
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        self.input.as_mut().map(|field| field as &mut dyn Part)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        match input {
            UserInput::Key(key) => self.on_key(key, cx),
            UserInput::Mouse(event) => {
                if !self.input.as_mut().is_some_and(|field| field.mouse(event).was_used()) {
                    self.scroll.mouse(event);
                }
            }
            UserInput::Paste(_) => {
                let outcome = input.give_to(self.part());
                self.on_outcome(outcome, cx);
            }
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        match self.first_refused() {
            Some(number) => Some(Unsaved::Typed(format!("your answer to question {number}"))),
            None => {
                (!self.sheet.all_saved()).then(|| Unsaved::InFlight(format!("an answer in {}", self.assignment_ref)))
            }
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let end = self.attempt.as_ref().filter(|attempt| is_open(attempt))?.ends_at_ms?;
        Some(view::timer_changes_at(end, now_ms))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        if let Some(area) = placeholders::draw_load_state(self.loaded.remote(), "the attempt", area, canvas) {
            view::draw(self, area, canvas);
        }
    }
}
