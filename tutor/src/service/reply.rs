//! Produces the reply to a question whose limit and passages are known. The model answers if it may, and if it can.

use std::time::Duration;

use lectern_client::v1::{self, ask_event};
use lectern_proto::fingerprint::Fingerprint;
use lectern_search::Passage;

use super::busy::Place;
use super::compose::{self, Composer};
use super::conversation::Conversation;
use super::fallback::Fallback;
use super::grounding::Grounding;
use super::model_gate::instead_of_model;
use super::question::{EventSender, Shared, describe_end};
use crate::answer::instructions;
use crate::answer::leaks::{Guard, OpenTasks, Subject};
use crate::answer::lengths::Lengths;
use crate::answer::policy::Level;
use crate::answer::{Event, Outcome};
use crate::model::budget::PromptTruncated;
use crate::model::prompt::Prompt;
use crate::model::queue::Ticket;
use crate::model::stream::End;
use crate::rules::context::{QuestionContext, is_quiz};
use crate::rules::explanation_style::Adaptation;
use crate::rules::open_work::is_program;
use crate::rules::{dates, failed_test, intent};

/// A student is told how long the model needs if it is at least this long.
const NOTICEABLE_WAIT: Duration = Duration::from_secs(15);

/// An answer's text and metadata.
type Reply = (String, v1::TutorAnswer);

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
    /// Whether the client understands an estimate of the wait.
    pub wants_wait_seconds: bool,
    pub out: &'a EventSender,
}

impl Replier<'_> {
    /// Returns the reply, or `None` if the student has left.
    pub async fn reply(&self, place: &mut Place) -> Option<Reply> {
        self.send_excerpts();
        let (text, mut answer) = match (instead_of_model(&self.fallback(), self.level), place) {
            (Some(reply), _) if self.shared.tutor.has_model() => reply,
            (Some(_), _) => self.without_model(None),
            (None, Ok(ticket)) => match self.with_model(ticket).await {
                Ok(reply) => reply,
                Err(Outcome::FellBack(end)) => self.without_model(end.as_ref().map(describe_failure)),
                Err(_) => return None,
            },
            (None, Err(busy)) => self.without_model(Some(&busy.to_string())),
        };

        answer.topic = self.topic_name();
        if answer.style.is_empty() {
            answer.style = self.adaptation.style.name().into();
        }
        Some((text, v1::TutorAnswer { level: self.level.name().into(), attempts: self.asked.attempts(), ..answer }))
    }

    fn fallback(&self) -> Fallback<'_> {
        Fallback { asked: self.asked, grounding: self.grounding, adaptation: &self.adaptation }
    }

    fn topic_name(&self) -> String {
        self.topic.map_or_default(|it| it.topic.clone())
    }

    /// Lets the model answer from the passages. The error says why it didn't.
    async fn with_model(&self, ticket: &mut Ticket) -> Result<Reply, Outcome> {
        let wait = self.shared.tutor.wait_for_first_word(ticket);
        if self.wants_wait_seconds && wait >= NOTICEABLE_WAIT {
            self.send(ask_event::Event::WaitSeconds(u32::try_from(wait.as_secs()).unwrap_or(u32::MAX)));
        }

        let planned = self.plan();
        let lengths = if self.shared.config.ollama.long_prompts { Lengths::LONG } else { self.shared.tutor.lengths() };
        let prompt = Conversation { asked: self.asked, grounding: self.grounding, lengths }.prompt(&planned);
        let (mut text, written) = self.ask_model(ticket, &prompt).await?;
        if !self.asked.says(intent::is_small_talk) {
            text.extend(["\n\n", &compose::footer(&self.adaptation, &self.grounding.passages)]);
        }

        let v1::TutorAnswer { citations, confidence, .. } = planned;
        Ok((text, v1::TutorAnswer { citations, confidence, ..written }))
    }

    /// Returns the level, style, topic and sources of the model's answer. It is marked as unsure if it is a new question
    /// on which the course has nothing, so that the staff see it.
    fn plan(&self) -> v1::TutorAnswer {
        let asked = self.asked;
        let cite = |passage| compose::citation(passage, &self.grounding.found.materials);
        let mut citations: Vec<v1::Citation> = self.grounding.passages.iter().map(cite).collect();

        let is_small_talk = asked.says(intent::is_small_talk);
        if let Some(assignment) =
            asked.assignment.as_ref().filter(|_| self.level != Level::FullExplanation && !is_small_talk)
        {
            let material_title = dates::title(assignment).into();
            citations.push(v1::Citation { material_title, verified: true, ..Default::default() });
        }

        let is_follow_up = !asked.history.is_empty() && asked.says(intent::is_follow_up);
        let needs_no_source = is_follow_up || is_small_talk || failed_test::latest(asked).is_some();
        let confidence = if citations.is_empty() && !needs_no_source {
            v1::TutorConfidence::Unsure
        } else {
            v1::TutorConfidence::Unspecified
        };
        v1::TutorAnswer {
            level: self.level.name().into(),
            style: self.adaptation.style.name().into(),
            topic: self.topic_name(),
            citations,
            confidence: confidence.into(),
            ..Default::default()
        }
    }

    /// Streams the model's answer to the student, and returns it. The error says why there is none.
    async fn ask_model(&self, ticket: &mut Ticket, prompt: &Prompt) -> Result<Reply, Outcome> {
        let asked = self.asked;
        let guard = match failed_test::latest(asked) {
            Some(test) => failed_test::guard(asked, &test, self.level, self.fingerprint.clone()),
            None => guard(self.fingerprint.clone(), asked, &self.grounding.passages, self.level),
        };
        let guard = guard.with_course_code(&prompt.quoted()).with_open_tasks(self.open_tasks.clone());

        // Don't stream an answer that the staff must approve first.
        let is_streamed = asked.mode != v1::TutorMode::Review;
        let mut composer = Composer::default();
        let show = |event: Event| {
            if let Event::Waiting(position) = event {
                self.send(ask_event::Event::Waiting(u32::try_from(position).unwrap_or(u32::MAX)));
            }
            let is_shown = is_streamed || matches!(event, Event::Cloud(_));
            if let Some(text) = composer.record(event)
                && is_shown
            {
                self.send(ask_event::Event::Piece(v1::AnswerPiece { text, unverified: false }));
            }
            !self.out.is_closed()
        };
        let outcome = self.shared.tutor.answer(ticket, prompt, guard, show, report_cut_prompt).await;
        ticket.release_model();

        let level = self.level.name();
        tracing::info!(course = asked.course, thread = asked.number, level, "{}", describe(&outcome));
        let Outcome::Answered(end) = outcome else { return Err(outcome) };

        let (text, answer) = composer.finish(&end);
        let instruction = prompt.exchanges.last().map_or("", |it| &it.instruction);
        let template_digest = instructions::digest(&format!("{}\n{instruction}", prompt.system));
        Ok((text, v1::TutorAnswer { template_digest, ..answer }))
    }

    /// Answers without the model. `note` says why, if there is a model.
    fn without_model(&self, note: Option<&str>) -> Reply {
        let (mut text, mut answer) = self.fallback().answer();
        if answer.citations.iter().any(|it| it.verified) {
            answer.set_confidence(v1::TutorConfidence::Sure);
        }
        if let Some(note) = note {
            text.extend(["\n\n*", note, "*"]);
        }
        (text, answer)
    }

    fn send_excerpts(&self) {
        let Grounding { passages, found, .. } = self.grounding;
        if !passages.is_empty() {
            let excerpts = passages.iter().map(|it| compose::excerpt(it, &found.materials)).collect();
            self.send(ask_event::Event::Excerpts(v1::Excerpts { excerpts }));
        }
    }

    fn send(&self, event: ask_event::Event) {
        // An error means that the student has left, and the caller then drops the reply's future.
        let _ = self.out.send(Ok(v1::AskEvent { event: Some(event) }));
    }
}

/// Tells the student why the model didn't answer.
fn describe_failure(end: &End) -> &'static str {
    match end {
        End::Refused(_) => "The language model did not take your question: it may be too long.",
        End::Busy(_) => "The language model is busy. Try again in a few minutes.",
        End::Length(_) => "The language model thought for too long. Try a narrower question.",
        End::UpstreamError(error) if error.contains("memory") => {
            "The server has too little memory for its language model. Tell your instructor."
        }
        _ => "The language model did not answer. Try again later.",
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
    metrics::counter!("lectern_tutor_cut_prompts_total").increment(1);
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
    use super::*;
    use crate::answer::leaks::Verdict;
    use crate::fixture::passage;
    use crate::rules::context::tests::asking;

    /// Also tests that, at each level tried here, the leak check blocks a sentence that reveals the value the student
    /// asked for.
    #[test]
    fn help_level_is_enforced_by_leak_check() {
        let verdict = |text: &str, level, sentence: &str| {
            let asked = asking(text);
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
