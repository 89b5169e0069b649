//! Produces the reply to a question whose limit and passages are known: by the model if there is one, else by quoting.

use lectern_client::v1::{self, ask_event};
use lectern_diagnosis::explain_error;
use lectern_fingerprint::Fingerprint;
use lectern_search::Passage;

use super::asker::{QuestionContext, is_quiz};
use super::compose::{self, Composer};
use super::explanation_style::{self, Adaptation, Reason};
use super::failed_test::{FOLLOW_UP_NOTE, TestThread};
use super::grounding::{self, Grounding};
use super::open_work::is_program;
use super::question::{EventSender, Shared, describe_end};
use super::quoting::QuotedAnswer;
use super::{intent, metrics};
use crate::answer::{Event, Outcome};
use crate::budget::{Estimate, PromptTruncated};
use crate::fences::Fences;
use crate::instructions;
use crate::leaks::{Guard, OpenTasks, Subject};
use crate::policy::Level;
use crate::queue::Ticket;
use crate::request::{self, Model, Question, Request};
use crate::stream::End;

/// The reply to a greeting or thanks if there is no model.
const SMALL_TALK: &str = "Ask me about the course, or say \"quiz me\".";

/// Everything that a reply is made from.
pub(super) struct Replier<'a> {
    pub shared: &'a Shared,
    pub asked: &'a QuestionContext,
    pub level: Level,
    pub fingerprint: Fingerprint,
    pub open_tasks: OpenTasks,
    pub grounding: &'a Grounding,
    pub topic: Option<&'a v1::TopicMastery>,
    pub adaptation: Adaptation,
    pub fences: Fences,
    pub out: &'a EventSender,
}

impl Replier<'_> {
    /// Returns the reply's text and metadata, or `None` if the student has left.
    pub async fn reply(&self, ticket: &mut Ticket) -> Option<(String, v1::TutorAnswer)> {
        let mut preface = String::new();
        let answered = if let Some(thread) = TestThread::find(self.asked) {
            let answered = thread.answer(self, ticket).await;
            preface.extend(answered.is_err().then(|| format!("{FOLLOW_UP_NOTE}\n\n")));
            answered
        } else {
            self.send_excerpts();
            let error = explain_error(&self.asked.text);
            let by_rules = error.as_ref().map(|error| format!("**The error:** {error}\n\n")).unwrap_or_default();
            // A question that only names an error is the model's to answer, in the student's language.
            let is_pasted = error.as_ref().is_some_and(grounding::is_pasted);
            if is_pasted {
                self.send_piece(by_rules.clone());
            }
            let answered = self.converse(ticket).await;
            preface.extend((is_pasted || answered.is_err()).then_some(by_rules));
            answered
        };
        let (text, mut answer) = match answered {
            Ok(reply) => reply,
            Err(Outcome::FellBack(end)) => self.quote(end.as_ref()),
            Err(_) => return None,
        };
        if answer.style.is_empty() {
            answer.style = self.adaptation.style.name().into();
        }
        Some((
            preface + &text,
            v1::TutorAnswer { level: self.level.name().into(), attempts: self.asked.attempts(), ..answer },
        ))
    }

    async fn converse(&self, ticket: &mut Ticket) -> Result<(String, v1::TutorAnswer), Outcome> {
        let Replier { asked, level, grounding, adaptation, .. } = self;
        let assignment = asked.assignment_text();
        let question = Question {
            instructions: &instructions::for_question(*level, adaptation.style),
            mistakes: &explanation_style::mistakes(asked, self.topic),
            open_passages: grounding.open_passages,
            assignment: assignment.as_deref(),
            history: &asked.history,
            passages: &grounding.passages,
            message: &asked.text,
        };
        let mut given = 0;
        let build = |model: &Model, estimate: &Estimate| {
            request::build(model, estimate, &self.fences, &question).inspect(|request| given = request.passages)
        };
        let guard = guard(self.fingerprint.clone(), asked, &grounding.passages, *level);
        let (text, mut answer) = self.ask_model(ticket, question.instructions, build, guard).await?;
        if asked.says(intent::is_small_talk) {
            return Ok((text, answer));
        }
        answer.citations = compose::sources(&text, &grounding.passages[..given], &grounding.found.materials);
        // An answer in another language shares no words with its source, so the search decides.
        let ranking = &grounding.found.ranking;
        if ranking.is_sure && asked.translations.contains_key(&asked.text) {
            for citation in &mut answer.citations {
                citation.verified |= ranking.passages.first().is_some_and(|best| best.hash == citation.hash);
            }
        }
        let task = asked.assignment.as_ref().and_then(|assignment| assignment.settings.as_ref());
        if let Some(task) = task.filter(|_| *level != Level::FullExplanation) {
            answer.citations.retain(|citation| citation.verified);
            answer.citations.push(v1::Citation {
                material_title: task.title.clone(),
                verified: true,
                ..Default::default()
            });
        }
        let is_sure = answer.citations.iter().any(|citation| citation.verified);
        self.set_confidence(&mut answer, is_sure);
        // Give the reason for a style once, and only if the student didn't choose it.
        let is_news = *level == Level::FullExplanation
            && matches!(adaptation.reason, Reason::Topic(_))
            && asked.previous_style != adaptation.style.name();
        let line = compose::source_line(&answer.citations, is_news.then(|| adaptation.explain(true)).as_deref());
        Ok((format!("{text}\n\n{line}"), answer))
    }

    /// Streams the model's answer to the student, and returns it. The error says why there is none.
    pub async fn ask_model(
        &self,
        ticket: &mut Ticket,
        instructions: &str,
        build: impl FnOnce(&Model, &Estimate) -> Option<Request>,
        guard: Guard,
    ) -> Result<(String, v1::TutorAnswer), Outcome> {
        let mut composer = Composer::default();
        let show = |event: Event| {
            if let Event::Waiting(position) = event {
                self.send(ask_event::Event::Waiting(u32::try_from(position).unwrap_or(u32::MAX)));
            }
            // Don't stream an answer that the staff must approve first.
            let is_shown = self.asked.mode != v1::TutorMode::Review || matches!(event, Event::Cloud(_));
            if let Some(text) = composer.record(event).filter(|_| is_shown) {
                self.send_piece(text);
            }
            !self.out.is_closed()
        };
        let guard = guard.with_open_tasks(self.open_tasks.clone());
        let outcome = self.shared.tutor.answer(ticket, build, guard, show, report_cut_prompt).await;
        ticket.release_model();
        let asked = self.asked;
        tracing::info!(
            course = asked.course,
            thread = asked.number,
            level = self.level.name(),
            "{}",
            describe(&outcome)
        );
        let Outcome::Answered(end) = outcome else { return Err(outcome) };
        let (text, answer) = composer.finish(&end);
        Ok((text, v1::TutorAnswer { template_digest: instructions::digest(instructions), ..answer }))
    }

    /// Answers without the model. `end` says how the model failed, if it was asked.
    fn quote(&self, end: Option<&End>) -> (String, v1::TutorAnswer) {
        let config = &self.shared.config;
        let note = match end {
            Some(End::Refused(_)) => "The language model did not take your question: it may be too long.".into(),
            Some(_) => "The language model did not answer. Try again later.".into(),
            None if config.requires_test() || config.ollama.model_is_named => {
                "No language model is available. To get one, your operator runs `lectern-tutor doctor`.".into()
            }
            None => format!(
                "No language model is available. To get one, run `ollama pull {}` on the tutor's machine.",
                config.ollama.model
            ),
        };
        let found = &self.grounding.found;
        let (text, mut answer) = compose::quoted(found, &QuotedAnswer::new(found, &self.adaptation), &note);
        self.set_confidence(&mut answer, found.ranking.is_sure);
        (if intent::is_small_talk(&self.asked.text) { SMALL_TALK.into() } else { text }, answer)
    }

    fn set_confidence(&self, answer: &mut v1::TutorAnswer, is_sure: bool) {
        if self.asked.records_confidence && !answer.citations.is_empty() {
            answer.set_confidence(if is_sure { v1::TutorConfidence::Sure } else { v1::TutorConfidence::Unsure });
        }
    }

    fn send_excerpts(&self) {
        let found = &self.grounding.found;
        if found.ranking.passages.is_empty() {
            return;
        }
        let excerpts = found.ranking.passages.iter().map(|it| compose::excerpt(it, &found.materials)).collect();
        self.send(ask_event::Event::Excerpts(v1::Excerpts { excerpts }));
        // The course's own words need no approval, so the student can read them while the answer waits.
        if self.asked.mode == v1::TutorMode::Review {
            self.send_piece(QuotedAnswer::new(found, &self.adaptation).text + "\n\n");
        }
    }

    /// Shows the student the next piece of the reply.
    pub fn send_piece(&self, text: String) {
        self.send(ask_event::Event::Piece(v1::AnswerPiece { text, unverified: false }));
    }

    fn send(&self, event: ask_event::Event) {
        // An error means that the student has left, and the caller then drops the reply's future.
        let _ = self.out.send(Ok(v1::AskEvent { event: Some(event) }));
    }
}

/// Builds the leak check for the answer to this question.
pub(super) fn guard(fingerprint: Fingerprint, asked: &QuestionContext, found: &[Passage], level: Level) -> Guard {
    let titles: Vec<&str> = found.iter().map(|passage| passage.title.as_str()).collect();
    let subject = Subject {
        task: &asked.assignment_text().unwrap_or_default(),
        is_quiz: asked.assignment.as_ref().is_some_and(is_quiz),
        is_program: asked.assignment.as_ref().is_some_and(is_program),
        history: &asked.history,
        message: &asked.text,
        section_titles: &titles.join("\n"),
    };
    let pages: Vec<String> = found.iter().map(Passage::text).collect();
    subject.guard(fingerprint, level).with_course_code(&pages.join("\n"))
}

/// Records in the metrics that a prompt was truncated, and logs an error with advice for the operator.
fn report_cut_prompt(lost: PromptTruncated) {
    metrics::count_cut_prompt();
    tracing::error!("{lost}: set OLLAMA_CONTEXT_LENGTH, or make ollama.context in tutor.toml smaller");
}

/// Describes the outcome for the log, without any text from the question or the answer.
fn describe(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Answered(end) => format!("answered: {}", describe_end(end)),
        Outcome::FellBack(None) => "quoted: no model is available".into(),
        Outcome::FellBack(Some(end)) => format!("quoted: {}", describe_end(end)),
        Outcome::Abandoned => "the asker left".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::asker::tests::empty_question;
    use super::*;
    use crate::fixture::passage;
    use crate::leaks::Verdict;

    /// Also tests that, at each level tried here, the leak check blocks a sentence that reveals the value the student
    /// asked for.
    #[test]
    fn help_level_is_enforced_by_leak_check() {
        let verdict = |text: &str, level, sentence: &str| {
            let asked = QuestionContext { text: text.into(), ..empty_question() };
            let found = [Passage { title: "Lecture 3".into(), ..passage(1, "A loop repeats.") }];
            guard(Fingerprint::default(), &asked, &found, level).check(sentence)
        };
        let value = "What is wrong with my sum?";
        assert_eq!(verdict(value, Level::Hint, "Look at Lecture 3."), Verdict::Fine);
        assert_eq!(verdict(value, Level::Hint, "It should be 42."), Verdict::RevealsAnswer);
        assert_eq!(verdict(value, Level::AnalogousExample, "Say you add 4 apples to 9."), Verdict::Fine);
        let task = "How do I print the largest number?";
        let program = "So:\n```python\nprint(max(numbers))\n```";
        assert_eq!(verdict(task, Level::Hint, program), Verdict::NewCode);
        assert_eq!(verdict(task, Level::Hint, "Look at what `max` does."), Verdict::Fine);
        assert_eq!(verdict(task, Level::AnalogousExample, program), Verdict::Fine);
        let student_code = "Why does it not end?\nwhile n < 10:\n    print(n)";
        let quoted = "What changes `n` here?\n```python\nwhile n < 10:\n    print(n)\n```";
        assert_eq!(
            verdict(student_code, Level::Hint, quoted),
            Verdict::Fine,
            "quoting the student's own code is allowed"
        );
        let hidden = "So:\n```n+=1;print(n)\n```";
        for program in [&*quoted.replace("print(n)", "n += 1"), hidden] {
            assert_eq!(verdict(student_code, Level::Hint, program), Verdict::NewCode, "{program}");
        }
        let definition = "What kind of loop is a while loop?";
        assert_eq!(verdict(definition, Level::Concept, "A while loop is one with a condition."), Verdict::Fine);
        assert_eq!(verdict("What is 6 * 7?", Level::AnalogousExample, "It is 42."), Verdict::RevealsAnswer);
    }
}
