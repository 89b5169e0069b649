//! An attempt at a quiz: its questions while it runs, and what they came to afterwards.
//!
//! Each answer is saved as it is given. Where one is typed, its line is open at once; what is typed is saved every few moments,
//! and when the line is left. The cluster's clock ends the attempt, whatever this screen shows.

use crossterm::event::{KeyCode, KeyEvent};
use lectern_cli::quiz::no_number;
use lectern_client::new_key;
use lectern_proto::v1::{self, Answer, ItemKind};
use lectern_tui_kit::action::{Action, BACK, BOTTOM, DOWN, REDO, REFRESH, Scope, TOP, UNDO, UP};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::placeholders;
use lectern_tui_kit::program::{self, Change};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, KitWork, Screen, Tone, Unsaved};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;

use super::field::Field;
use super::sheet::{Came, SaveState, Sheet, is_answer, is_open, is_typed, is_whole, picked, with_newer};
use super::view;
use crate::actions::{CLEAR_ANSWER, FINISH, NEXT_QUESTION, OPTIONS, PICK, PREVIOUS_QUESTION, TAKE_SCOPE};
use crate::answers::ToSend;
use crate::effects::{Effect, Message, Read};
use crate::model::{AssignmentRef, Model};
use crate::program::Student;

/// The longest time before typed text is saved, whether or not the person goes on typing.
const AUTOSAVE_MS: u64 = 1_500;

/// The attempt.
pub struct Take {
    place: AssignmentRef,
    number: u32,
    pub(super) attempt: LiveQuery<v1::QuizAttempt>,
    pub(super) sheet: Sheet,
    /// The question that is shown, from 0.
    pub(super) at: usize,
    /// The option that the cursor is on, from 0.
    pub(super) option: usize,
    /// An order that is not whole yet.
    pub(super) partial: Option<Answer>,
    /// The field that is being typed in.
    pub(super) typing: Option<Field>,
    /// The part of a written answer that is read.
    pub(super) reading: Scroll,
    /// Why answers wait on this machine.
    pub(super) waits: Option<Failure>,
    pause: Option<RequestId>,
    finishing: Option<RequestId>,
    finish: Mutation<()>,
}

impl Take {
    /// An attempt by its number.
    pub fn new(place: AssignmentRef, number: u32) -> Self {
        Self {
            place,
            number,
            attempt: LiveQuery::default(),
            sheet: Sheet::default(),
            at: 0,
            option: 0,
            partial: None,
            typing: None,
            reading: Scroll::default(),
            waits: None,
            pause: None,
            finishing: None,
            finish: Mutation::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.attempt.ask(cx, Effect::Read(Read::QuizAttempt(self.place.clone(), self.number)));
    }

    pub(super) fn question(&self) -> Option<&v1::Question> {
        self.attempt.value()?.questions.get(self.at)
    }

    pub(super) fn is_essay(&self) -> bool {
        self.question().is_some_and(|question| question.kind() == ItemKind::Essay)
    }

    fn is_open(&self) -> bool {
        self.attempt.value().is_some_and(is_open)
    }

    /// The first question whose answer the cluster did not take.
    pub(super) fn refused(&self) -> Option<u32> {
        let mut questions = self.attempt.value()?.questions.iter();
        questions.find(|question| self.sheet.kept(question) == SaveState::Refused).map(|question| question.number)
    }

    fn go(&mut self, to: usize, cx: &mut Cx<'_, Student>) {
        self.stop_typing(cx);
        let count = self.attempt.value().map_or(0, |attempt| attempt.questions.len());
        self.at = to.min(count.saturating_sub(1));
        (self.option, self.partial) = (0, None);
        self.reading.to_start();
        self.offer_line();
    }

    /// Opens the line of an answer that is typed.
    fn offer_line(&mut self) {
        if self.is_open() && self.typing.is_none() && self.question().is_some_and(is_typed) {
            self.type_answer();
        }
    }

    /// Shows the first question without an answer.
    fn go_to_open(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(attempt) = self.attempt.value().filter(|attempt| is_open(attempt)) else { return };
        let open = attempt.questions.iter().position(|question| !is_answer(self.sheet.answer(question)));
        self.go(open.unwrap_or(0), cx);
    }

    fn move_option(&mut self, step: isize) {
        let count = self.question().map_or(0, |question| question.options.len());
        self.option = self.option.saturating_add_signed(step).min(count.saturating_sub(1));
    }

    /// The answer as it is shown: also an order that is not whole.
    pub(super) fn shown<'a>(&'a self, question: &'a v1::Question) -> Option<&'a Answer> {
        let current = self.question().is_some_and(|it| it.number == question.number);
        self.partial.as_ref().filter(|_| current).or_else(|| self.sheet.answer(question))
    }

    fn pick(&mut self, option: usize, cx: &mut Cx<'_, Student>) {
        let Some(question) = self.question().cloned() else { return };
        if option >= question.options.len() {
            return;
        }
        self.option = option;
        let number = u32::try_from(option + 1).unwrap_or(u32::MAX);
        let answer = picked(&question, self.shown(&question), number);
        if is_whole(&question, &answer) {
            self.partial = None;
            self.give(answer, cx);
        } else {
            // What counts is what is shown: no longer the order of before.
            self.partial = Some(answer);
            self.give(Answer::default(), cx);
        }
    }

    /// Returns whether the option under the cursor is the answer, and the only one that can be.
    fn is_picked(&self) -> bool {
        let single = self.question().filter(|question| question.kind() == ItemKind::Choice);
        let answer = single.and_then(|question| self.sheet.answer(question));
        answer.is_some_and(|answer| answer.chosen.iter().any(|number| usize::try_from(*number) == Ok(self.option + 1)))
    }

    fn give(&mut self, answer: Answer, cx: &mut Cx<'_, Student>) {
        let Some(question) = self.attempt.value().and_then(|attempt| attempt.questions.get(self.at)) else { return };
        let number = question.number;
        match self.sheet.give(question, answer) {
            to_send @ Some(_) => self.send(to_send, cx),
            None => self.keep_waiting(number, cx),
        }
    }

    /// Saves an answer that waits for the cluster, and would be lost with the program.
    fn keep_waiting(&self, number: u32, cx: &mut Cx<'_, Student>) {
        if let Some(waiting) = self.sheet.waiting(number) {
            let (username, place) = (cx.model.account.username.clone(), self.place.clone());
            cx.request(Effect::KeepAnswer { username, place, attempt: self.number, waiting });
        }
    }

    fn send(&mut self, to_send: Option<ToSend>, cx: &mut Cx<'_, Student>) {
        if let Some(ToSend { key, number, answer, base }) = to_send {
            let (username, place, attempt) = (cx.model.account.username.clone(), self.place.clone(), self.number);
            let request = cx.request(Effect::SaveAnswer { key, username, place, attempt, number, answer, base });
            self.sheet.started(number, request);
        }
    }

    /// Returns whether an effect answers this question.
    fn is_to(&self, question: u32, effect: &Effect) -> bool {
        matches!(effect, Effect::SaveAnswer { place, attempt, number, .. }
            if (place, *attempt, *number) == (&self.place, self.number, question))
    }

    fn type_answer(&mut self) {
        if let Some(question) = self.question() {
            let text = self.sheet.answer(question).map(|answer| answer.text.clone()).unwrap_or_default();
            self.typing = Some(Field::new(question, &text));
        }
    }

    /// Returns how long what is typed may wait: less and less towards the end, when it would come too late.
    fn patience_ms(&self, now_ms: i64) -> u64 {
        let end = self.attempt.value().and_then(|attempt| attempt.ends_at_ms);
        end.map_or(AUTOSAVE_MS, |end| u64::try_from((end - now_ms) / 2).unwrap_or(0).min(AUTOSAVE_MS))
    }

    /// Keeps what is typed.
    fn keep_typed(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(field) = &self.typing {
            let text = field.text();
            self.give(Answer { chosen: Vec::new(), text }, cx);
        }
    }

    fn stop_typing(&mut self, cx: &mut Cx<'_, Student>) {
        self.keep_typed(cx);
        (self.typing, self.pause) = (None, None);
    }

    fn ask_to_finish(&mut self, cx: &mut Cx<'_, Student>) {
        self.stop_typing(cx);
        let Some(attempt) = self.attempt.value() else { return };
        let open = attempt.questions.iter().filter(|question| !is_answer(self.sheet.answer(question)));
        let open = match open.count() {
            0 => "All questions are answered. ".to_owned(),
            1 => "1 question is not answered. ".into(),
            count => format!("{count} questions are not answered. "),
        };
        let is_no_number = |question: &&v1::Question| {
            self.sheet.answer(question).is_some_and(|answer| no_number(question.kind(), &answer.text).is_some())
        };
        let not_numbers = attempt.questions.iter().filter(is_no_number);
        let not_numbers: Vec<_> =
            not_numbers.map(|it| format!("Your answer to question {} is not a number. ", it.number)).collect();
        let open = not_numbers.concat() + &open;
        let question = Confirm {
            question: format!("Submit attempt {} of {}?", self.number, self.place),
            consequence: format!("{open}Nothing can be changed afterwards."),
            yes: "submit".into(),
        };
        self.finishing = Some(cx.confirm(question));
    }

    fn saved(&mut self, request: RequestId, result: Result<v1::SaveAnswerResponse, Failure>, cx: &mut Cx<'_, Student>) {
        let ends_at_ms = result.as_ref().ok().map(|saved| saved.ends_at_ms);
        let Some(attempt) = self.attempt.value_mut() else { return };
        if let Some(ends_at_ms) = ends_at_ms {
            attempt.ends_at_ms = ends_at_ms;
            self.waits = None;
        }
        match self.sheet.finish(request, result, &mut attempt.questions) {
            Came::Nothing | Came::Kept => {}
            Came::More(number) => {
                let question = attempt.questions.iter().find(|question| question.number == number);
                let to_send = question.and_then(|question| self.sheet.next(question));
                self.send(to_send, cx);
            }
            Came::Overtaken(number, mine) => {
                let words = format!("Question {number} was answered in another window. Your answer was: {mine}.");
                cx.toast(Tone::Bad, format!("{words} Check it, then answer again."));
                self.load(cx);
            }
            Came::Refused(failure) => {
                if failure.is_for("ATTEMPT_OVER") {
                    self.sheet.clear();
                    self.typing = None;
                    self.load(cx);
                }
                cx.toast(Tone::Bad, format!("Not saved: {}", placeholders::sentence(&failure)));
            }
        }
    }
}

impl Screen<Student> for Take {
    fn scope(&self) -> &'static Scope {
        &TAKE_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        format!("attempt {}", self.number)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let answers = *action == PICK || *action == CLEAR_ANSWER || *action == FINISH || OPTIONS.contains(action);
        match *action {
            _ if answers && self.attempt.value().is_none() => Some("The attempt is not loaded yet.".into()),
            _ if answers && !self.is_open() => Some("This attempt is over.".into()),
            FINISH if self.finish.is_under_way() => Some("It is being submitted.".into()),
            FINISH if !self.sheet.is_kept() => Some(match self.refused() {
                Some(number) => format!("The answer to question {number} is not saved. Give it again."),
                None => "An answer is still being saved. Wait a moment.".into(),
            }),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        // After a sign-in that had ended, for one.
        let questions = self.attempt.value().map(|attempt| attempt.questions.as_slice()).unwrap_or_default();
        for to_send in self.sheet.again(questions) {
            self.send(Some(to_send), cx);
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            BACK if self.typing.is_some() => self.stop_typing(cx),
            NEXT_QUESTION => self.go(self.at + 1, cx),
            PREVIOUS_QUESTION => self.go(self.at.saturating_sub(1), cx),
            TOP => self.go(0, cx),
            BOTTOM => self.go(usize::MAX, cx),
            DOWN | UP if self.is_essay() => return self.reading.act(action),
            DOWN => self.move_option(1),
            UP => self.move_option(-1),
            PICK if self.question().is_some_and(is_typed) => self.type_answer(),
            PICK if self.is_picked() => self.used(Outcome::Chosen, cx),
            PICK => self.pick(self.option, cx),
            CLEAR_ANSWER => {
                self.partial = None;
                self.give(Answer::default(), cx);
            }
            FINISH => self.ask_to_finish(cx),
            REFRESH => self.load(cx),
            UNDO | REDO => return self.typing.as_mut().is_some_and(|field| field.act(action)),
            _ => match OPTIONS.iter().position(|option| option == action) {
                // A digit is the beginning of a number.
                Some(option) if self.question().is_some_and(is_typed) => {
                    self.type_answer();
                    self.paste(&(option + 1).to_string(), cx);
                }
                Some(option) => self.pick(option, cx),
                None => return false,
            },
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        self.typing.as_ref().map(|field| field as &dyn Part)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        self.typing.as_mut().map(|field| field as &mut dyn Part)
    }

    /// A letter that does nothing else, or Backspace, edits an answer that is typed.
    fn key(&mut self, key: KeyEvent, cx: &mut Cx<'_, Student>) {
        if Chord::of(&key).is_character() || key.code == KeyCode::Backspace {
            self.offer_line();
        }
        if let Some(field) = &mut self.typing {
            let (outcome, copied) = (field.key(key), field.take_copied());
            if let Some(copied) = copied {
                cx.kit(KitWork::Copy(copied));
            }
            self.used(outcome, cx);
        }
    }

    fn used(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        match outcome {
            Outcome::Changed if self.pause.is_none() => {
                self.pause = Some(cx.request(Effect::Pause { ms: self.patience_ms(cx.now_ms) }));
            }
            // The last question stays.
            Outcome::Chosen if self.attempt.value().is_some_and(|it| self.at + 1 < it.questions.len()) => {
                self.go(self.at + 1, cx);
            }
            Outcome::Chosen | Outcome::Left => self.stop_typing(cx),
            Outcome::Changed | Outcome::Ignored => {}
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::QuizAttempt(answer) => {
                if let Ok((_, now_ms)) = &answer {
                    cx.set_cluster_time(*now_ms);
                }
                let known = self.attempt.value().map(|attempt| attempt.questions.as_slice()).unwrap_or_default();
                let answer = answer.map(|(attempt, _)| with_newer(attempt, known));
                let is_first = self.attempt.value().is_none();
                if self.attempt.finish(request, answer) && !self.is_open() {
                    self.typing = None;
                }
                if is_first && self.attempt.value().is_some() {
                    let (username, place) = (cx.model.account.username.clone(), self.place.clone());
                    cx.request(Effect::WaitingAnswers { username, place, attempt: self.number });
                    self.go_to_open(cx);
                }
                self.at = self.at.min(self.attempt.value().map_or(0, |it| it.questions.len().saturating_sub(1)));
            }
            Message::WaitingAnswers(kept) => {
                for waiting in kept {
                    let number = waiting.sent.number;
                    // The next answer is sent from here now, and not also from the closed screen.
                    cx.model.next_answers.retain(|_, next| !self.is_to(number, next));
                    let to_send = self.sheet.go_on(waiting);
                    self.send(to_send, cx);
                    self.keep_waiting(number, cx);
                }
            }
            Message::AnswerSaved(result) => self.saved(request, result, cx),
            Message::AnswerWaits(failure) => self.waits = Some(failure),
            Message::Paused if self.pause == Some(request) => {
                self.pause = None;
                // A text that is too long is still being shortened.
                if !self.typing.as_ref().is_some_and(Field::is_too_long) {
                    self.keep_typed(cx);
                }
            }
            Message::QuizFinished(answer) => match self.finish.finish(request, answer) {
                Some(_) => {
                    cx.toast(Tone::Good, format!("Submitted attempt {} of {}.", self.number, self.place));
                    self.load(cx);
                }
                None => {
                    if let Some(failure) = self.finish.failure() {
                        cx.toast(Tone::Bad, format!("Not submitted: {}", placeholders::sentence(failure)));
                    }
                }
            },
            _ => return,
        }
        if self.attempt.is_stale() {
            self.load(cx);
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if self.finishing.take_if(|asked| *asked == request).is_some() {
            let key = self.finish.key(&());
            let request = cx.request(Effect::FinishQuiz { key, place: self.place.clone(), attempt: self.number });
            self.finish.start(request);
        }
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        use v1::EventKind::{Assignment, Grade, Quiz};
        // While an answer is on its way, its own event would only ask for what comes with it.
        let kinds: &[_] = if self.sheet.is_kept() { &[Assignment, Grade, Quiz] } else { &[Assignment, Grade] };
        if program::concerns(change, None, kinds) {
            self.load(cx);
        }
    }

    fn leaving(&mut self, cx: &mut Cx<'_, Student>) {
        self.stop_typing(cx);
    }

    fn closing(&mut self, cx: &mut Cx<'_, Student>) {
        for (request, number, answer) in self.sheet.behind() {
            let (username, place) = (cx.model.account.username.clone(), self.place.clone());
            let (attempt, answer) = (self.number, answer.clone());
            let next = Effect::SaveAnswer { key: new_key(), username, place, attempt, number, answer, base: 0 };
            cx.model.next_answers.insert(request, next);
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        match self.refused() {
            Some(number) => Some(Unsaved::Typed(format!("your answer to question {number}"))),
            None => (!self.sheet.is_kept()).then(|| Unsaved::OnItsWay(format!("an answer in {}", self.place))),
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let end = self.attempt.value().filter(|attempt| is_open(attempt))?.ends_at_ms?;
        Some(view::timer_changes_at(end, now_ms))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        if let Some(area) = placeholders::room(self.attempt.remote(), "the attempt", area, canvas) {
            view::draw(self, area, canvas);
        }
    }
}
