//! Practice questions inside the chat. They count like any other practice, and aren't saved in the thread.

use lectern_cli::quizzes::quiz::{describe_result, parse_answer};
use lectern_proto::v1::{self, ItemKind};
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Cx, Tone};

use crate::effects::Effect;
use crate::program::Student;

/// Phrases that ask for help with the question. Each has several words, because a single word could be the answer.
const HELP: &str = "im lost,am lost,still lost,so lost,totally lost,completely lost,bit lost,im confused,am confused,\
    im stuck,am stuck,dont get,dont understand,do not understand,dont know,do not know,no idea,too hard,help me,a hint,\
    please explain,explain it,explain this,ich verstehe,keine ahnung,no entiendo,estoy perdido,comprends pas";
/// Other phrases that are meant for the tutor.
const REQUESTS: &str = "quiz me,test me,ask me,show me,another example,another question,thank you";

/// Returns true if `typed` has one of the comma-separated phrases.
fn has_phrase(typed: &str, phrases: &str) -> bool {
    let plain = typed.to_lowercase().replace(['\'', '’'], "").replace(|c: char| !c.is_alphanumeric(), " ");
    let padded = format!(" {plain} ");
    phrases.split(',').any(|phrase| padded.contains(&format!(" {phrase} ")))
}

#[derive(Default)]
pub(super) struct Quiz {
    /// The questions and results in Markdown, each with the number of the message that it follows.
    pub notes: Vec<(u32, String)>,
    /// The question that waits for an answer.
    pub open: Option<v1::PracticeQuestion>,
    request: v1::PractiseRequest,
    after_message: u32,
    fetching: Mutation<v1::PractiseRequest>,
    answering: Mutation<(u32, String)>,
}

impl Quiz {
    pub fn is_busy(&self) -> bool {
        self.fetching.is_under_way() || self.answering.is_under_way()
    }

    pub fn start(&mut self, request: v1::PractiseRequest, after_message: u32, cx: &mut Cx<'_, Student>) {
        let key = self.fetching.key(&request);
        self.fetching.start(cx.request(Effect::Practise {
            key,
            course: request.course.clone(),
            topic: request.topic.clone(),
        }));
        self.request = request;
        self.after_message = after_message;
    }

    pub fn on_question(
        &mut self,
        request: RequestId,
        result: Result<v1::PracticeQuestion, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        if !self.fetching.awaits(request) {
            return;
        }
        self.open = self.fetching.finish(request, result);
        if let Some(question) = self.open.as_ref().and_then(|asked| asked.question.as_ref()) {
            let option = |(number, text): (u32, &String)| format!("{number}. {}", text.replace('\n', "\n   "));
            let options: Vec<String> = (1..).zip(&question.options).map(option).collect();
            self.notes.push((self.after_message, format!("{}\n\n{}", question.prompt, options.join("\n"))));
        } else if !self.request.topic.is_empty() {
            // The topic has no questions, so any topic will do.
            self.start(v1::PractiseRequest { topic: String::new(), ..self.request.clone() }, self.after_message, cx);
        } else if let Some(failure) = self.fetching.failure() {
            self.notes.push((self.after_message, format!("No practice question: {}", failure.sentence())));
        }
    }

    /// If `typed` asks for help with the open question, returns both. The tutor can only read the thread.
    pub fn help_request(&self, typed: &str) -> Option<String> {
        let question = self.open.as_ref()?.question.as_ref()?;
        has_phrase(typed, HELP).then(|| format!("{typed}\n\n{}", question.prompt))
    }

    /// Sends `typed` as the answer to the open question. Returns false if it is a message for the tutor instead.
    pub fn answer(&mut self, typed: &str, cx: &mut Cx<'_, Student>) -> bool {
        let Some(v1::PracticeQuestion { number, question: Some(question), .. }) = &self.open else { return false };
        let is_typed = |option: &String| option.trim_matches('`').eq_ignore_ascii_case(typed);
        let by_text = || {
            (1..)
                .zip(&question.options)
                .find(|(_, option)| is_typed(option))
                .map(|(at, _)| v1::Answer { chosen: vec![at], text: String::new() })
        };
        let is_message = typed.ends_with(['?', '？', '؟'])
            || has_phrase(typed, HELP)
            || has_phrase(typed, REQUESTS)
            || (question.kind() == ItemKind::Numeric && !typed.contains(char::is_numeric));
        let Some(answer) = parse_answer(question.kind(), typed).ok().filter(|_| !is_message).or_else(by_text) else {
            self.open = None;
            return false;
        };
        let key = self.answering.key(&(*number, typed.into()));
        self.answering.start(cx.request(Effect::AnswerPractice {
            key,
            course: self.request.course.clone(),
            number: *number,
            answer,
        }));
        true
    }

    /// Shows an answer's result, and returns the student's new level.
    pub fn on_result(
        &mut self,
        request: RequestId,
        result: Result<v1::AnswerPracticeResponse, Failure>,
        cx: &mut Cx<'_, Student>,
    ) -> Option<v1::TopicMastery> {
        if let Err(failure) = &result {
            cx.toast(Tone::Bad, failure.sentence());
        }
        let typed = self.answering.sent()?.1.1.clone();
        let answered = self.answering.finish(request, result)?;
        let options = self.open.take()?.question?.options;
        let lines = describe_result(&answered.result.unwrap_or_default(), &options, false);
        let lines: Vec<&str> = lines.iter().map(|line| line.trim()).collect();
        self.notes.push((self.after_message, format!("`{typed}` is {}", lines.join("  \n"))));
        answered.topics.into_iter().next()
    }
}
