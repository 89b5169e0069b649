//! Produces the reply to a question whose limit and passages are known, by the model if there is one.

use lectern_client::v1::{self, ask_event};
use lectern_diagnosis::explain_error;
use lectern_fingerprint::Fingerprint;
use lectern_search::Passage;

use super::asker::{QuestionContext, is_quiz};
use super::compose::{self, Composer};
use super::explanation_style::{self, Adaptation, Reason};
use super::failed_test::TestThread;
use super::fallback::Fallback;
use super::grounding::{self, Grounding};
use super::open_work::is_program;
use super::question::{EventSender, Shared, describe_end};
use super::{dates, intent, metrics, own_work, quoting, situation};
use crate::answer::{Event, Outcome};
use crate::budget::{Estimate, PromptTruncated};
use crate::fences::Fences;
use crate::instructions;
use crate::leaks::{Guard, OpenTasks, Subject};
use crate::policy::Level;
use crate::queue::Ticket;
use crate::request::{self, Model, Question, Request};
use crate::stream::End;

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
        let answered = match TestThread::find(self.asked) {
            Some(thread) => thread.answer(self, ticket).await,
            None => self.converse(ticket).await,
        };
        let (text, mut answer) = match answered {
            Ok(reply) => reply,
            Err(Outcome::FellBack(end)) => self.without_model(end.as_ref()),
            Err(_) => return None,
        };

        if self.asked.records_topic {
            answer.topic = self.topic.map(|it| it.topic.clone()).unwrap_or_default();
        } else {
            for citation in &mut answer.citations {
                citation.heading.clear();
            }
        }
        if answer.style.is_empty() {
            answer.style = self.adaptation.style.name().into();
        }
        Some((text, v1::TutorAnswer { level: self.level.name().into(), attempts: self.asked.attempts(), ..answer }))
    }

    /// Asks the model, after showing what the rules can say at once.
    async fn converse(&self, ticket: &mut Ticket) -> Result<(String, v1::TutorAnswer), Outcome> {
        let Replier { asked, level, grounding, adaptation, .. } = self;
        self.send_excerpts();
        let preface = preface(asked).map(|text| text + "\n\n").unwrap_or_default();
        if !preface.is_empty() {
            self.send_piece(preface.clone());
        }

        let assignment = asked.assignment_text();
        let question = Question {
            instructions: &self.with_course(&instructions::for_question(*level, adaptation.style)),
            mistakes: &explanation_style::mistakes(asked, self.topic),
            record: &own_work::record(asked),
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
        let guard =
            guard(self.fingerprint.clone(), asked, &grounding.passages, *level).with_course_code(question.record);
        let (text, mut answer) = self.ask_model(ticket, question.instructions, build, guard).await?;
        let text = preface + &text;
        if asked.says(intent::is_small_talk) {
            return Ok((text, answer));
        }

        answer.citations = self.sources(&grounding.passages[..given]);
        self.set_confidence(&mut answer);
        if answer.citations.is_empty() {
            return Ok((text, answer));
        }

        // Give the reason for a style once, and only if the student didn't choose it.
        let is_news = *level == Level::FullExplanation
            && matches!(adaptation.reason, Reason::Topic(_))
            && asked.previous_style != adaptation.style.name();
        let line = compose::source_line(&answer.citations, is_news.then(|| adaptation.explain()).as_deref());
        Ok((format!("{text}\n\n{line}"), answer))
    }

    /// Returns the sources of a model's answer: the passage that the search is sure of, and the graded task.
    fn sources(&self, given: &[Passage]) -> Vec<v1::Citation> {
        let found = &self.grounding.found;
        let mut citations = Vec::new();
        if found.ranking.is_sure
            && let Some(best) = found.ranking.passages.first()
            && given.iter().any(|it| it.hash == best.hash)
        {
            citations.push(compose::citation(best, &found.materials));
        }
        if self.level != Level::FullExplanation
            && let Some(assignment) = &self.asked.assignment
        {
            citations.push(v1::Citation {
                material_title: dates::title(assignment).into(),
                verified: true,
                ..Default::default()
            });
        }
        citations
    }

    /// Adds the course's title and the instructor's notes to the model's instructions.
    pub fn with_course(&self, instructions: &str) -> String {
        instructions::with_course(instructions, &self.asked.course_title, &self.asked.notes())
    }

    /// Streams the model's answer to the student, and returns it. The error says why there is none.
    pub async fn ask_model(
        &self,
        ticket: &mut Ticket,
        instructions: &str,
        mut build: impl FnMut(&Model, &Estimate) -> Option<Request>,
        guard: Guard,
    ) -> Result<(String, v1::TutorAnswer), Outcome> {
        // Don't stream an answer that the staff must approve first.
        let is_streamed = self.asked.mode != v1::TutorMode::Review;
        let mut composer = Composer::default();
        let show = |event: Event| {
            if let Event::Waiting(position) = event {
                self.send(ask_event::Event::Waiting(u32::try_from(position).unwrap_or(u32::MAX)));
            }
            let is_shown = is_streamed || matches!(event, Event::Cloud(_));
            if let Some(text) = composer.record(event)
                && is_shown
            {
                self.send_piece(text);
            }
            !self.out.is_closed()
        };
        let guard = guard.with_open_tasks(self.open_tasks.clone());
        let outcome = self.shared.tutor.answer(ticket, &mut build, guard.clone(), show, report_cut_prompt).await;

        if matches!(outcome, Outcome::Answered(_))
            && composer.lost_code()
            && let Some(hint) = self.ask_for_hint(ticket, build, guard).await
        {
            let piece = composer.add_hint(&hint);
            if is_streamed {
                self.send_piece(piece);
            }
        }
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

    /// Asks the model for a hint in place of withheld code. Returns `None` unless all of it passes the leak check.
    async fn ask_for_hint(
        &self,
        ticket: &mut Ticket,
        build: impl FnOnce(&Model, &Estimate) -> Option<Request>,
        guard: Guard,
    ) -> Option<String> {
        let mut hint = String::new();
        let mut is_clean = true;
        let collect = |event: Event| {
            match event {
                Event::Sentence(text) => hint += &text,
                Event::Withheld(_) => is_clean = false,
                _ => {}
            }
            is_clean
        };
        let build =
            |model: &Model, estimate: &Estimate| Some(build(model, estimate)?.followed_by(instructions::HINT_INSTEAD));
        let guard = guard.with_any_program(&self.asked.student_messages().collect::<Vec<_>>().join("\n"));

        let outcome = self.shared.tutor.answer(ticket, build, guard, collect, report_cut_prompt).await;
        (is_clean && matches!(outcome, Outcome::Answered(End::Stop(_)))).then_some(hint)
    }

    /// Answers without the model. `end` says how the model failed, if it was asked.
    fn without_model(&self, end: Option<&End>) -> (String, v1::TutorAnswer) {
        let (text, mut answer) =
            Fallback { asked: self.asked, grounding: self.grounding, adaptation: &self.adaptation }.answer();
        if !answer.citations.is_empty() {
            self.set_confidence(&mut answer);
        }

        let note = match end {
            None => return (text, answer),
            Some(End::Refused(_)) => "The language model did not take your question: it may be too long.",
            Some(End::Length(_)) => "The language model thought for too long. Try a narrower question.",
            Some(End::UpstreamError(error)) if error.contains("memory") => {
                "The server has too little memory for its language model. Tell your instructor."
            }
            Some(_) => "The language model did not answer. Try again later.",
        };
        (format!("{text}\n\n*{note}*"), answer)
    }

    /// Records whether a page answers the question. The staff see the questions that none does, so follow-ups and
    /// questions about the student's own situation are left unmarked.
    fn set_confidence(&self, answer: &mut v1::TutorAnswer) {
        let asked = self.asked;
        if !asked.records_confidence {
            return;
        }

        let is_follow_up = !asked.history.is_empty() && asked.says(intent::is_follow_up);
        if !answer.citations.is_empty() {
            answer.set_confidence(v1::TutorConfidence::Sure);
        } else if !is_follow_up && diagnosis(asked).is_none() && situation::answer(asked).is_none() {
            answer.set_confidence(v1::TutorConfidence::Unsure);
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
        if self.asked.mode == v1::TutorMode::Review
            && let Some(best) = quoting::answers(found, &self.adaptation, false).first()
        {
            self.send_piece(format!("{}\n\n", best.text));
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

/// Explains the student's test results, or an error that they pasted. A question that only names an error is the
/// model's to answer, in the student's language.
fn diagnosis(asked: &QuestionContext) -> Option<String> {
    match own_work::tests_asked_about(asked, asked.in_english(&asked.text)) {
        Some(assignment) => Some(own_work::explain_tests(asked, assignment)),
        None => explain_error(&asked.text).filter(grounding::is_pasted).map(|error| compose::error_help(&error)),
    }
}

/// Returns the diagnosis to show above the model's answer, unless the conversation already has it.
pub(super) fn preface(asked: &QuestionContext) -> Option<String> {
    let text = diagnosis(asked)?;
    let is_repeated = asked.earlier_answers.iter().any(|answer| answer.contains(&text));
    if is_repeated { None } else { Some(text) }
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
