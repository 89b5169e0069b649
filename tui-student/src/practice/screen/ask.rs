//! A practice session. It asks one question at a time, shows the correct answer as soon as the student has answered,
//! and sums up each round.

use lectern_frontend::features::quizzes::quiz::non_numeric_warning;
use lectern_frontend::features::quizzes::rounds::{self, Topic, topic_name};
use lectern_proto::v1;
use lectern_proto::v1::Answer;
use lectern_tui_kit::action::{Action, BACK, BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, TOP, UP};
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::quiz;
use lectern_tui_kit::quiz::actions::{OPTIONS, SCROLL_DOWN, SCROLL_UP};
use lectern_tui_kit::quiz::question_view::instruction_for;
use lectern_tui_kit::quiz::scroll::QuestionScroll;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Event, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::shared::material;
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;

use crate::app::model::Model;
use crate::app::program::Student;
use crate::practice;
use crate::practice::keys::{
    NEXT_PRACTICE, OPEN_PASSAGE, PRACTICE_SCOPE, REVEAL_ANSWER, SAME_TOPIC, SELECT_OPTION, SUBMIT_ANSWER,
};
use crate::practice::{NextQuestion, Passage, Plan};
use crate::quizzes::screen::sheet::{is_answered, is_complete, is_typed, pick_option};
use crate::ui::show_failure;

/// A short answer can't explain more.
const MAX_MISSES_IN_CHAT: usize = 3;

/// A typed answer that was wrong, with the text of its question.
pub(super) struct TypedMiss {
    pub prompt: String,
    pub answer: String,
}

/// The screen for practising one topic of a course, or whichever is next.
#[derive(Default)]
pub struct PracticeScreen {
    course: String,
    /// The topic that the student chose, or empty if the server chooses.
    topic: String,
    pub(super) current: Option<v1::PracticeQuestion>,
    question_request: Ticket<v1::PracticeQuestion>,
    /// Why the first question couldn't be loaded.
    pub(super) failure: Option<Failure>,
    /// The student's answer to the current question.
    pub(super) answer: Answer,
    pub(super) cursor: usize,
    pub(super) scroll: QuestionScroll,
    /// The positions in the result, the passage and the misses. They scroll together with the question.
    pub(super) card_scrolls: [Scroll; 3],
    pub(super) input: Option<LineInput>,
    answer_request: Ticket<v1::AnswerPracticeResponse>,
    pub(super) feedback: Option<v1::AnswerPracticeResponse>,
    /// True if the student has gone on from a round's last result to its summary.
    shows_summary: bool,
    /// The passage that explains the current question if the student missed it, and the request that finds it.
    pub(super) passage: Option<v1::Excerpt>,
    passage_request: Ticket<Option<v1::Excerpt>>,
    /// The passage for the round's latest miss.
    notes: Option<v1::Excerpt>,
    /// The topics that can be practised, as of the start of the round.
    pub(super) topics: Vec<Topic>,
    topics_request: Ticket<Vec<Topic>>,
    /// The wrong answers that the student has typed in this round. The server keeps only some of them.
    pub(super) typed_misses: Vec<TypedMiss>,
    /// The number of correct answers and the total number of answers in this session.
    pub(super) tally: (u32, u32),
}

impl PracticeScreen {
    /// Creates a practice session on a topic of a course. If `topic` is empty, questions can come from any topic.
    pub fn new(course: &str, topic: &str) -> Self {
        Self { course: course.into(), topic: topic.into(), ..Self::default() }
    }

    /// Returns the round, including the latest answer.
    pub(super) fn round(&self) -> Option<&v1::PracticeRound> {
        match &self.feedback {
            Some(answered) => answered.round.as_deref(),
            None => self.current.as_ref()?.round.as_deref(),
        }
    }

    fn summary(&self) -> Option<&v1::RoundSummary> {
        self.feedback.as_ref()?.summary.as_deref()
    }

    pub(super) fn shown_summary(&self) -> Option<&v1::RoundSummary> {
        self.summary().filter(|_| self.shows_summary)
    }

    /// Returns the topic of the next round. A topic that the student chose stays while there is something to gain.
    pub(super) fn next_step(&self) -> Option<&v1::PracticeTopic> {
        let summary = self.summary()?;
        let topic = summary.topic.as_ref()?;
        let is_finished = topic.done_for_today || rounds::is_secure(&rounds::mastery_of(Some(topic)));
        if self.topic.is_empty() || is_finished { summary.next.as_ref() } else { Some(topic) }
    }

    /// Goes from a result to the next question or the summary, and from the summary to the next round.
    fn go_on(&mut self, cx: &mut Cx<'_, Student>) {
        if self.summary().is_some() && !self.shows_summary {
            self.shows_summary = true;
            self.scroll = QuestionScroll::default();
            self.card_scrolls = Default::default();
            self.passage.clone_from(&self.notes);
            return;
        }

        if self.shows_summary && rounds::mastery_of(self.next_step()).topic != self.topic {
            self.topic.clear();
        }
        self.request_next_question(cx);
    }

    fn needs_help(&self) -> bool {
        self.shown_summary().is_some_and(|summary| summary.needs_help)
    }

    /// Opens the chat with a message about the round's misses.
    fn ask_tutor(&self, cx: &mut Cx<'_, Student>) {
        let (Some(round), Some(summary)) = (self.round(), self.summary()) else { return };
        let mut parts = vec![format!("What do I misunderstand about {}? I missed these:", topic_name(&round.topic))];
        for missed in summary.missed.iter().take(MAX_MISSES_IN_CHAT) {
            parts.push(format!("{}\nRight: {}", missed.prompt, missed.right_answer));
        }

        cx.model.chat_message = Some(parts.join("\n\n"));
        cx.focus_dock();
    }

    fn repeat_topic(&mut self, cx: &mut Cx<'_, Student>) {
        self.topic = self.round().map_or_default(|round| round.topic.clone());
        self.request_next_question(cx);
    }

    fn scroll_all(&mut self, action: &Action) {
        let options = if self.feedback.is_some() { 0 } else { self.question().map_or(0, |it| it.options.len()) };
        self.scroll.act(action, &mut self.cursor, options);

        let action = match *action {
            SCROLL_DOWN => PAGE_DOWN,
            SCROLL_UP => PAGE_UP,
            other => other,
        };
        for scroll in &mut self.card_scrolls {
            scroll.act(&action);
        }
    }

    fn request_next_question(&mut self, cx: &mut Cx<'_, Student>) {
        self.failure = None;
        self.question_request = cx.fetch(NextQuestion { course: self.course.clone(), topic: self.topic.clone() });
    }

    fn question(&self) -> Option<&v1::Question> {
        self.current.as_ref()?.question.as_ref()
    }

    fn accepts_answer(&self) -> bool {
        self.current.is_some() && self.feedback.is_none() && !self.answer_request.is_running()
    }

    fn pick(&mut self, option: usize) {
        let Some(question) = self.question().filter(|question| option < question.options.len()) else { return };
        let number = u32::try_from(option + 1).unwrap_or(u32::MAX);
        self.answer = pick_option(question, Some(&self.answer), number);
        self.cursor = option;
    }

    fn move_cursor_to(&mut self, option: usize) {
        let count = self.question().map_or(0, |question| question.options.len());
        self.cursor = option.min(count.saturating_sub(1));
    }

    fn commit_input(&mut self) {
        if let Some(line) = self.input.take() {
            self.answer = Answer { chosen: Vec::new(), text: line.text().trim().to_owned() };
        }
    }

    /// Sends the student's answer, unless it could only be wrong because of its form.
    fn submit_answer(&mut self, cx: &mut Cx<'_, Student>) {
        self.commit_input();
        let Some(question) = self.question() else { return };
        let problem = if !is_answered(Some(&self.answer)) || !is_complete(question, &self.answer) {
            format!("No answer yet: {}.", instruction_for(question))
        } else if non_numeric_warning(question.kind(), &self.answer.text).is_some() {
            practice::NOT_A_NUMBER.into()
        } else {
            return self.send_answer(self.answer.clone(), cx);
        };

        self.input = is_typed(question).then(|| LineInput::new(&self.answer.text));
        cx.toast(Tone::Bad, problem);
    }

    /// Sends an answer to the server. Sending an empty answer reveals the correct one.
    fn send_answer(&mut self, answer: Answer, cx: &mut Cx<'_, Student>) {
        let Some(number) = self.current.as_ref().map(|current| current.number) else { return };
        self.answer_request = cx.apply(practice::answer(&self.course, number, answer));
    }

    fn reveal_answer(&mut self, cx: &mut Cx<'_, Student>) {
        self.answer = Answer::default();
        self.send_answer(Answer::default(), cx);
    }

    /// Shows a new question and resets the answer.
    fn show_question(&mut self, asked: v1::PracticeQuestion, cx: &mut Cx<'_, Student>) {
        if self.current.is_none() || self.shows_summary {
            self.topics_request = cx.fetch(Plan(self.course.clone()));
            self.typed_misses.clear();
            self.notes = None;
        }

        self.answer = Answer::default();
        self.cursor = 0;
        self.feedback = None;
        self.shows_summary = false;
        self.passage = None;
        self.passage_request = Ticket::default();
        self.input = asked.question.as_ref().is_some_and(is_typed).then(LineInput::default);
        self.scroll = QuestionScroll::default();
        self.card_scrolls = Default::default();
        self.current = Some(asked);
    }

    fn show_feedback(&mut self, answered: v1::AnswerPracticeResponse, cx: &mut Cx<'_, Student>) {
        if let Some(query) = self.current.as_ref().and_then(|asked| Passage::after(&self.course, asked, &answered)) {
            self.passage_request = cx.fetch(query);
        }

        let right = answered.result.as_ref().is_some_and(|result| result.right);
        if is_answered(Some(&self.answer)) {
            self.tally = (self.tally.0 + u32::from(right), self.tally.1 + 1);
        }
        if !right && !self.answer.text.is_empty() {
            let prompt = self.question().map_or_default(|question| question.prompt.clone());
            self.typed_misses.push(TypedMiss { prompt, answer: self.answer.text.clone() });
        }

        self.input = None;
        self.cursor = 0;
        self.card_scrolls = Default::default();
        self.feedback = Some(answered);
        cx.model.has_practised = true;
    }

    fn open_passage(&self, cx: &mut Cx<'_, Student>) {
        let Some(citation) = self.passage.as_ref().and_then(|passage| passage.citation.clone()) else { return };
        material::open_citation(&self.course, &citation, cx);
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, Student>) {
        match self.question_request.take() {
            Some(Ok(asked)) => self.show_question(asked, cx),
            Some(Err(failure)) if self.current.is_none() => self.failure = Some(failure),
            Some(Err(failure)) => show_failure(&failure, "No question", cx),
            None => {}
        }
        match self.answer_request.take() {
            Some(Ok(answered)) => self.show_feedback(answered, cx),
            Some(Err(failure)) => show_failure(&failure, "Not answered", cx),
            None => {}
        }
        if let Some(Ok(passage)) = self.passage_request.take() {
            self.passage.clone_from(&passage);
            self.notes = passage;
        }
        if let Some(Ok(topics)) = self.topics_request.take() {
            self.topics = topics.into_iter().filter(|topic| topic.practice.is_some()).collect();
        }
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        match outcome {
            Outcome::Chosen => cx.try_act(self, &SUBMIT_ANSWER),
            Outcome::Left => self.commit_input(),
            Outcome::Changed | Outcome::Ignored => {}
        }
    }
}

impl Screen<Student> for PracticeScreen {
    fn about(&self, _model: &Model) -> About {
        let title: String = match self.round() {
            Some(round) => topic_name(&round.topic),
            None if self.topic.is_empty() => "question".into(),
            None => self.topic.clone(),
        };
        About::new(&PRACTICE_SCOPE, title)
    }

    fn subject(&self) -> Option<Subject> {
        let citation = self.passage.as_ref().and_then(|passage| passage.citation.as_ref());
        let reading = citation.map(|cited| {
            let page = cited.pages.first().copied().unwrap_or_default();
            (cited.material_title.clone(), v1::OpenPage { material_id: cited.material_id.clone(), page })
        });
        Some(Subject { reading, ..Subject::course(&self.course) })
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        match *action {
            SUBMIT_ANSWER if self.needs_help() => "ask the tutor",
            SUBMIT_ANSWER if self.shows_summary => "next round",
            SUBMIT_ANSWER if self.summary().is_some() => "finish the round",
            SUBMIT_ANSWER if self.feedback.is_some() => "next",
            _ => action.label,
        }
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let reason = || match (&self.current, self.answer_request.is_running()) {
            (None, _) => "No question is loaded yet.".into(),
            (_, true) => "Your answer is being sent.".into(),
            (Some(_), false) => format!("This question is answered. Press {SUBMIT_ANSWER} to go on."),
        };
        match *action {
            NEXT_PRACTICE if self.question_request.is_running() => Some("Loading the next question.".into()),
            NEXT_PRACTICE if self.current.is_some() && self.feedback.is_none() => {
                Some(format!("Answer this one first, or press {REVEAL_ANSWER} to see the answer."))
            }
            SAME_TOPIC if !self.shows_summary || self.question_request.is_running() => {
                Some("Finish the round first.".into())
            }
            SCROLL_DOWN | SCROLL_UP if self.card_scrolls.iter().any(Scroll::is_cut) => None,
            SCROLL_DOWN | SCROLL_UP => self.scroll.disabled_reason(),
            OPEN_PASSAGE if self.passage.is_none() => Some("A page is suggested after you miss a question.".into()),
            SUBMIT_ANSWER if self.feedback.is_some() => None,
            SUBMIT_ANSWER | SELECT_OPTION | REVEAL_ANSWER if !self.accepts_answer() => Some(reason()),
            _ if OPTIONS.contains(action) && !self.accepts_answer() => Some(reason()),
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => self.request_next_question(cx),
            Event::Answered => self.on_answers(cx),
            Event::Confirmed(_) => self.reveal_answer(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        if let Some(option) = OPTIONS.iter().position(|option| option == action) {
            self.pick(option);
            return true;
        }
        match *action {
            BACK if self.input.is_some() => self.commit_input(),
            SUBMIT_ANSWER if self.question_request.is_running() => {}
            SUBMIT_ANSWER if self.needs_help() => self.ask_tutor(cx),
            SUBMIT_ANSWER if self.feedback.is_some() => cx.try_act(self, &NEXT_PRACTICE),
            SUBMIT_ANSWER => self.submit_answer(cx),
            SELECT_OPTION if self.question().is_some_and(is_typed) => {
                self.input = Some(LineInput::new(&self.answer.text));
            }
            SELECT_OPTION => self.pick(self.cursor),
            REVEAL_ANSWER => {
                self.commit_input();
                match quiz::removal_question(Some(&self.answer)) {
                    Some(question) => _ = cx.confirm(question),
                    None => self.reveal_answer(cx),
                }
            }
            OPEN_PASSAGE => self.open_passage(cx),
            NEXT_PRACTICE => self.go_on(cx),
            SAME_TOPIC => self.repeat_topic(cx),
            DOWN | UP | SCROLL_DOWN | SCROLL_UP => self.scroll_all(action),
            TOP | BOTTOM if self.feedback.is_some() => self.scroll_all(action),
            TOP => self.move_cursor_to(0),
            BOTTOM => self.move_cursor_to(usize::MAX),
            _ => return false,
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        self.input.as_mut().map(|line| line as &mut dyn Part)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        if let UserInput::Mouse(event) = input {
            self.scroll.mouse(event);
            for scroll in &mut self.card_scrolls {
                scroll.mouse(event);
            }
        } else {
            let outcome = input.give_to(self.part());
            self.on_outcome(outcome, cx);
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        if self.answer_request.is_running() {
            return Some(Unsaved::InFlight("your answer".into()));
        }

        let typed = self.input.as_ref().map_or(self.answer.text.as_str(), LineInput::text);
        (self.accepts_answer() && !typed.trim().is_empty()).then(|| Unsaved::Typed("your answer".into()))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        super::view::view(self, area, canvas);
    }
}
