//! A practice session. It asks one question at a time, and shows the correct answer as soon as the student has
//! answered.

use crossterm::event::MouseEvent;
use lectern_features::quizzes::practice::{describe_answer, describe_difficulty, passage_location};
use lectern_proto::v1;
use lectern_proto::v1::Answer;
use lectern_tui_kit::action::{Action, BACK, BOTTOM, DOWN, Scope, TOP, UP};
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::quiz::actions::{OPTIONS, SCROLL_DOWN, SCROLL_UP};
use lectern_tui_kit::quiz::question_view::{QuestionView, instruction_for};
use lectern_tui_kit::quiz::scroll::QuestionScroll;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::screen::{Cx, Screen, Tone, Unsaved};
use lectern_tui_kit::shared::material;
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::{Outcome, Part, markdown};
use lectern_tui_kit::{placeholders, quiz, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::app::model::Model;
use crate::app::program::Student;
use crate::practice;
use crate::practice::keys::{NEXT_PRACTICE, OPEN_PASSAGE, PRACTICE_SCOPE, REVEAL_ANSWER, SELECT_OPTION, SUBMIT_ANSWER};
use crate::practice::{NextQuestion, Passage};
use crate::quizzes::screen::sheet::{is_answered, is_complete, is_typed, pick_option};
use crate::ui::header;

/// The columns and rows that a pane's frame takes.
const PANE_COLUMNS: u16 = 4;
const PANE_ROWS: u16 = 2;

/// The screen for practising one topic of a course, or all of its topics.
pub struct PracticeScreen {
    course: String,
    topic: String,
    current: Option<v1::PracticeQuestion>,
    question_request: Ticket<v1::PracticeQuestion>,
    /// Why the first question couldn't be loaded.
    failure: Option<Failure>,
    /// The student's answer to the current question.
    answer: Answer,
    cursor: usize,
    scroll: QuestionScroll,
    input: Option<LineInput>,
    answer_request: Ticket<v1::AnswerPracticeResponse>,
    feedback: Option<v1::AnswerPracticeResponse>,
    /// The passage that explains the current question if the student missed it, and the request that finds it.
    passage: Option<v1::Excerpt>,
    passage_request: Ticket<Option<v1::Excerpt>>,
    /// The number of correct answers and the total number of answers in this session.
    tally: (u32, u32),
}

impl PracticeScreen {
    /// Creates a practice session on a topic of a course. If `topic` is empty, questions can come from any topic.
    pub fn new(course: &str, topic: &str) -> Self {
        Self {
            course: course.into(),
            topic: topic.into(),
            current: None,
            question_request: Ticket::default(),
            answer: Answer::default(),
            cursor: 0,
            scroll: QuestionScroll::default(),
            input: None,
            answer_request: Ticket::default(),
            feedback: None,
            passage: None,
            passage_request: Ticket::default(),
            failure: None,
            tally: (0, 0),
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
    fn show_question(&mut self, show_question: v1::PracticeQuestion) {
        let typed = show_question.question.as_ref().is_some_and(is_typed);
        (self.answer, self.cursor, self.feedback) = (Answer::default(), 0, None);
        (self.passage, self.passage_request) = (None, Ticket::default());
        self.input = typed.then(LineInput::default);
        self.scroll = QuestionScroll::default();
        self.current = Some(show_question);
    }

    fn show_feedback(&mut self, show_feedback: v1::AnswerPracticeResponse, cx: &mut Cx<'_, Student>) {
        if let Some(query) = self.current.as_ref().and_then(|asked| Passage::after(&self.course, asked, &show_feedback))
        {
            self.passage_request = cx.fetch(query);
        }
        if is_answered(Some(&self.answer)) {
            let right = show_feedback.result.as_ref().is_some_and(|result| result.right);
            self.tally = (self.tally.0 + u32::from(right), self.tally.1 + 1);
        }
        self.input = None;
        // Move the cursor past the last option, so that the result scrolls into view.
        self.cursor = self.question().map_or(0, |question| question.options.len());
        self.feedback = Some(show_feedback);
    }

    fn open_passage(&self, cx: &mut Cx<'_, Student>) {
        let Some(citation) = self.passage.as_ref().and_then(|passage| passage.citation.clone()) else { return };
        material::open_citation(&self.course, &citation, cx);
    }

    /// Draws the passage in at most the lower half of `area`, and returns the area above it. A short screen
    /// only names the page.
    fn view_passage(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let Some(passage) = &self.passage else { return area };
        let lines = markdown::generated(&passage.text, area.width.saturating_sub(PANE_COLUMNS), canvas.ctx);
        let max_height = if is_short(area) { area.height.min(1) } else { area.height / 2 };
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).saturating_add(PANE_ROWS).min(max_height);
        let above = Rect { height: area.height - height, ..area };
        let title = format!("Read again: {}", passage_location(passage));
        let inner = canvas.pane(Rect { y: above.bottom(), height, ..area }, &title, false);
        canvas.scroll_markers(inner, false, lines.len() > inner.height.into());
        canvas.lines(inner, lines);
        above
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let topic = if self.topic.is_empty() { "any topic".into() } else { text::clean(&self.topic) };
        let (right, all) = self.tally;
        let tally = (all > 0).then(|| format!("{right} of {all} right"));
        let facts = [format!("Practising {topic}")]
            .into_iter()
            .chain(tally)
            .chain(self.current.as_ref().and_then(describe_difficulty));
        ctx.facts(facts.map(|fact| Span::styled(fact, ctx.theme.title)), width)
    }
}

fn show_failure(failure: &Failure, prefix: &str, cx: &mut Cx<'_, Student>) {
    cx.toast(Tone::Bad, format!("{prefix}: {}", placeholders::failure_message(failure)));
}

impl Screen<Student> for PracticeScreen {
    fn scope(&self) -> &'static Scope {
        &PRACTICE_SCOPE
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::course(&self.course))
    }

    fn title(&self, _model: &Model) -> String {
        if self.topic.is_empty() { "question".into() } else { text::clean(&self.topic) }
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let reason = || match (&self.current, self.answer_request.is_running()) {
            (None, _) => "No question is loaded yet.",
            (_, true) => "Your answer is being sent.",
            (Some(_), false) => "This question is answered. Press n for the next one.",
        };
        match *action {
            NEXT_PRACTICE if self.question_request.is_running() => Some("Loading the next question.".into()),
            NEXT_PRACTICE if self.current.is_some() && self.feedback.is_none() => {
                Some("Answer this one first, or press s to see the answer.".into())
            }
            SCROLL_DOWN | SCROLL_UP => self.scroll.disabled_reason(),
            OPEN_PASSAGE if self.passage.is_none() => Some("A page is suggested after you miss a question.".into()),
            SUBMIT_ANSWER if self.feedback.is_some() => None,
            SUBMIT_ANSWER | SELECT_OPTION | REVEAL_ANSWER if !self.accepts_answer() => Some(reason().into()),
            _ if OPTIONS.contains(action) && !self.accepts_answer() => Some(reason().into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.request_next_question(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        if let Some(option) = OPTIONS.iter().position(|option| option == action) {
            self.pick(option);
            return true;
        }
        match *action {
            BACK if self.input.is_some() => self.commit_input(),
            SUBMIT_ANSWER if self.feedback.is_some() => self.try_act(&NEXT_PRACTICE, cx),
            SUBMIT_ANSWER => {
                self.commit_input();
                let Some(question) = self.question() else { return true };
                if !is_answered(Some(&self.answer)) || !is_complete(question, &self.answer) {
                    let typed = is_typed(question);
                    self.input = typed.then(LineInput::default);
                    let question = v1::Question { kind: self.question_kind().into(), ..Default::default() };
                    cx.toast(Tone::Bad, format!("No answer yet: {}.", instruction_for(&question)));
                    return true;
                }
                self.send_answer(self.answer.clone(), cx);
            }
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
            NEXT_PRACTICE => self.request_next_question(cx),
            DOWN | UP | SCROLL_DOWN | SCROLL_UP => {
                let options = self.question().map_or(0, |question| question.options.len());
                self.scroll.act(action, &mut self.cursor, options);
            }
            TOP => self.move_cursor_to(0),
            BOTTOM => self.move_cursor_to(usize::MAX),
            _ => return false,
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        self.input.as_ref().map(|line| line as &dyn Part)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        self.input.as_mut().map(|line| line as &mut dyn Part)
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        match outcome {
            Outcome::Chosen => self.try_act(&SUBMIT_ANSWER, cx),
            Outcome::Left => self.commit_input(),
            Outcome::Changed | Outcome::Ignored => {}
        }
    }

    fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        match self.question_request.take() {
            Some(Ok(asked)) => self.show_question(asked),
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
            self.passage = passage;
        }
    }

    fn confirmed(&mut self, _request: RequestId, cx: &mut Cx<'_, Student>) {
        self.reveal_answer(cx);
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.answer_request.is_running().then(|| Unsaved::InFlight("your answer".into()))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let below = header::draw(self.header_lines(area.width, canvas.ctx), area, canvas);
        let (Some(asked), Some(question)) = (&self.current, self.question()) else {
            let message = match &self.failure {
                Some(failure) => format!("Could not load a question: {}", placeholders::failure_message(failure)),
                None => "Loading a question …".into(),
            };
            return canvas.lines(below, text::wrapped(&message, below.width, canvas.ctx.theme.dim));
        };
        let repeat_note = if asked.seen_before { " (seen before, so it does not change your level)" } else { "" };
        let is_right = |answered: &v1::AnswerPracticeResponse| answered.result.as_ref().is_some_and(|it| it.right);
        let question_view = QuestionView {
            title: format!("Question {}", asked.number),
            question,
            answer: Some(&self.answer),
            cursor: self.cursor,
            instruction: format!("{}{repeat_note}", instruction_for(question)),
            input: self.input.as_ref(),
            result: self
                .feedback
                .as_ref()
                .map(|answered| (describe_answer(answered, &question.options), is_right(answered))),
        };
        let above = self.view_passage(below, canvas);
        question_view.view(&self.scroll, above, canvas);
    }
}

impl PracticeScreen {
    fn question_kind(&self) -> v1::ItemKind {
        self.question().map_or(v1::ItemKind::Unspecified, v1::Question::kind)
    }
}
