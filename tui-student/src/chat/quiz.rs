//! Practice questions inside the chat. They count like any other practice, and aren't saved in the thread.

use lectern_frontend::features::quizzes::quiz::{describe_result, non_numeric_warning, parse_answer};
use lectern_proto::v1;
use lectern_proto::v1::ItemKind;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::quiz::backticks::backticks_of;
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::widgets::markdown::Backticks;

use crate::app::program::Student;
use crate::practice;
use crate::practice::NextQuestion;

/// Phrases that ask for help with the question. Each has several words, because a single word could be the answer.
const HELP: &str = "im lost,am lost,still lost,so lost,totally lost,completely lost,bit lost,im confused,am confused,\
    im stuck,am stuck,dont get,dont understand,do not understand,dont know,do not know,no idea,too hard,help me,a hint,\
    please explain,explain it,explain this,ich verstehe,keine ahnung,no entiendo,estoy perdido,comprends pas";
/// Whole messages that ask for the right answer.
const GIVING_UP: [&str; 7] = ["idk", "i dunno", "dunno", "no clue", "i give up", "show me", "show me the answer"];
/// Other phrases that are meant for the tutor.
const REQUESTS: &str = "quiz me,test me,ask me,show me,another example,another question,thank you,\
    how do i,how can i,why do,why does,can you";
/// How a question starts. A bare "do" could also start an answer.
const QUESTION_STARTS: &str = "whats,hows,what about,what if,what happens,how about,how come,how to,why not,explain,\
    tell me,give me,i need,i want,is there,is it,is this,are there,can i,do i,should i,does";
/// These start both questions and answers: "what does it return", but "what it returns".
const QUESTION_WORDS: &str = "what,why,how,which,who,when,where";
const AUXILIARIES: &str = "am,is,isnt,are,arent,was,were,do,dont,does,doesnt,did,didnt,can,cant,could,should,would,\
    will,wont,must";
/// Words that start the subject of a clause.
const SUBJECT_STARTS: &str = "a,an,the,i,you,we,it,they,there,this,that,these,my,your,its,each,every";

/// Returns true if `typed` is a question, even without a question mark.
fn is_question(typed: &str) -> bool {
    let plain = typed.to_lowercase().replace(['\'', '’', ','], "");
    let plain =
        ["wait ", "ok ", "but ", "so "].iter().fold(plain.as_str(), |rest, word| rest.trim_start_matches(*word));
    typed.ends_with(['?', '？', '؟'])
        || QUESTION_STARTS.split(',').any(|start| plain.starts_with(&format!("{start} ")))
        || has_question_order(plain)
}

/// Returns true if `plain` starts with a question word, and has its verb before its subject. "How long is the list"
/// asks, whereas "how long the list is" answers.
fn has_question_order(plain: &str) -> bool {
    let is_in = |list: &str, word: &str| list.split(',').any(|it| it == word);
    let words: Vec<&str> = plain.split_whitespace().collect();
    // The last word can't be a verb before its subject.
    let [first, middle @ .., _] = words.as_slice() else { return false };

    // Only these words form longer phrases, such as "how many times". "When x is zero" is an answer.
    let reach = if is_in("how,what,which", first) { middle.len() } else { 1 };
    let mut before_subject = middle.iter().take(reach).take_while(|word| !is_in(SUBJECT_STARTS, word));
    is_in(QUESTION_WORDS, first) && before_subject.any(|word| is_in(AUXILIARIES, word))
}

fn gives_up(typed: &str) -> bool {
    let plain = typed.trim_end_matches(['.', '!', '?']);
    GIVING_UP.iter().any(|phrase| phrase.eq_ignore_ascii_case(plain))
}

/// Returns true if `typed` has one of the comma-separated phrases.
fn has_phrase(typed: &str, phrases: &str) -> bool {
    let plain = typed.to_lowercase().replace(['\'', '’'], "").replace(|c: char| !c.is_alphanumeric(), " ");
    let padded = format!(" {plain} ");
    phrases.split(',').any(|phrase| padded.contains(&format!(" {phrase} ")))
}

/// A question or a result in the transcript.
pub(super) struct Note {
    /// The number of the message that it follows.
    pub after_message: u32,
    pub text: String,
    pub backticks: Backticks,
}

#[derive(Default)]
pub(super) struct Quiz {
    pub notes: Vec<Note>,
    /// The question that waits for an answer.
    pub open: Option<v1::PracticeQuestion>,
    request: v1::PractiseRequest,
    after_message: u32,
    fetching: Ticket<v1::PracticeQuestion>,
    answering: Ticket<v1::AnswerPracticeResponse>,
    /// The last answer, as it was typed. `None` if the student gave up.
    typed: Option<String>,
}

impl Quiz {
    pub fn is_busy(&self) -> bool {
        self.fetching.is_running() || self.answering.is_running()
    }

    pub fn start(&mut self, request: v1::PractiseRequest, after_message: u32, cx: &mut Cx<'_, Student>) {
        self.fetching = cx.fetch(NextQuestion { course: request.course.clone(), topic: request.topic.clone() });
        self.request = request;
        self.after_message = after_message;
    }

    fn add_note(&mut self, text: String, backticks: Backticks) {
        self.notes.push(Note { after_message: self.after_message, text, backticks });
    }

    /// Shows a question that has arrived.
    pub fn take_question(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(result) = self.fetching.take() else { return };
        self.open = result.as_ref().ok().cloned();
        if let Some(question) = self.open.as_ref().and_then(|asked| asked.question.as_ref()) {
            let option = |(number, text): (u32, &String)| {
                // A fence only counts at the start of a line.
                let separator = if text.starts_with("```") { '\n' } else { ' ' };
                format!("{number}.{separator}{}", text.replace('\n', "\n   "))
            };
            let options: Vec<String> = (1..).zip(&question.options).map(option).collect();
            let text = format!("{}\n\n{}", question.prompt, options.join("\n"));
            let backticks = backticks_of(question);
            self.add_note(text, backticks);
        } else if let Err(failure) = result {
            if self.request.topic.is_empty() {
                self.add_note(format!("No practice question: {}", failure.sentence()), Backticks::Hidden);
                return;
            }

            self.add_note(format!("{}\n\nThe tutor tries another topic.", failure.sentence()), Backticks::Hidden);
            self.start(v1::PractiseRequest { topic: String::new(), ..self.request.clone() }, self.after_message, cx);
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
        if gives_up(typed) && by_text().is_none() {
            self.answering = cx.apply(practice::answer(&self.request.course, *number, v1::Answer::default()));
            self.typed = None;
            return true;
        }

        let is_message = is_question(typed)
            || has_phrase(typed, HELP)
            || has_phrase(typed, REQUESTS)
            || (question.kind() == ItemKind::Numeric
                && (!typed.contains(char::is_numeric) || has_phrase(typed, QUESTION_WORDS)));
        let Some(answer) = parse_answer(question.kind(), typed).ok().filter(|_| !is_message).or_else(by_text) else {
            self.open = None;
            return false;
        };
        if non_numeric_warning(question.kind(), &answer.text).is_some() {
            self.add_note(format!("`{typed}`: {}", practice::NOT_A_NUMBER), Backticks::Hidden);
            return true;
        }

        self.answering = cx.apply(practice::answer(&self.request.course, *number, answer));
        self.typed = Some(typed.into());
        true
    }

    /// Shows an answer's result if it has arrived, and returns the student's new levels.
    pub fn take_result(&mut self, cx: &mut Cx<'_, Student>) -> Option<Vec<v1::TopicMastery>> {
        let answered = self.answering.take()?.map_err(|failure| cx.toast(Tone::Bad, failure.sentence())).ok()?;
        let question = self.open.take()?.question?;
        let result = answered.result.unwrap_or_default();
        let lines = describe_result(&result, &question.options, false);
        let lines: Vec<&str> = lines.iter().map(|line| line.trim()).collect();
        let note = match &self.typed {
            Some(typed) => format!("`{typed}` is {}", lines.join("\n")),
            // The first line is the verdict.
            None => format!("You skipped this question.\n{}", lines[1..].join("\n")),
        };

        let backticks = if self.typed.as_ref().is_some_and(|typed| typed.contains('`')) {
            Backticks::Shown
        } else {
            backticks_of(&v1::Question { result: Some(result), ..question })
        };
        self.add_note(note, backticks);
        Some(answered.topics)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn word_order_tells_questions_from_answers() {
        for (question, answer) in [
            ("how many times does it run", "how many times it runs"),
            ("How long is the list", "How long the list is"),
            ("what does len do", "what len does"),
            ("what's a docstring", "what the function is for"),
            ("which loop should I use", "which branch runs"),
            ("when is it due", "when x is zero"),
            ("why isn't it 3", "why the result is right"),
            ("how many?", "how many"),
        ] {
            assert!(is_question(question), "{question}");
            assert!(!is_question(answer), "{answer}");
        }
    }
}
