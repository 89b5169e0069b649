//! Writes the answer when no language model does: from the student's records, by rules, or by quoting one passage.

use lectern_client::v1::{self, TutorAnswer, TutorEnd};
use lectern_diagnosis::{RULES_STYLE, explain_error};
use lectern_search::{stemmed, subject_stems};

use super::asker::QuestionContext;
use super::explanation_style::Adaptation;
use super::grounding::Grounding;
use super::quoting::{self, Quotation};
use super::{compose, intent, named_work, own_work, situation, task_parts, usage};
use crate::fences::strip_invisible;
use crate::instructions::Style;
use crate::quotation::escape;

const NOT_FOUND: &str = "The tutor found no answer to this in the course's pages.";
const NOTHING_MORE: &str = "That is all the tutor can find on this. Say \"quiz me\" to try it out, or ask a person.";
const NO_MORE_HINTS: &str =
    "The tutor has no more hints for this assignment. Ask about a term in its task, or ask a person.";

/// Everything that an answer without a model is made from.
pub(super) struct Fallback<'a> {
    pub asked: &'a QuestionContext,
    pub grounding: &'a Grounding,
    pub adaptation: &'a Adaptation,
}

impl Fallback<'_> {
    pub fn answer(&self) -> (String, TutorAnswer) {
        let asked = self.asked;
        if intent::is_small_talk(&asked.text) {
            return by_rules(usage::ABOUT.into());
        }
        if let Some(assignment) = own_work::tests_asked_about(asked, &asked.text) {
            return by_rules(own_work::explain_tests(asked, assignment));
        }
        if let Some(assignment) = situation::needs_hint(asked) {
            let (hint, answer) = self.next_hint(assignment);
            let refusal =
                if situation::wants_solution(asked) { "The tutor doesn't solve graded work.\n\n" } else { "" };
            return (format!("{refusal}{hint}"), answer);
        }

        let wants_more = !asked.history.is_empty()
            && (intent::lacks_subject(&asked.text) || Style::from_reply(&asked.text).is_some());
        let is_wanted = |text: &String| !wants_more || self.is_new(text);
        if let Some(text) = situation::answer(asked).filter(is_wanted) {
            return by_rules(text);
        }

        let question = asked.latest_question();
        let error = explain_error(&question).map(|error| compose::error_help(&error)).filter(is_wanted);
        let quotations = quoting::answers(&self.grounding.found, self.adaptation, wants_more);
        // The passage may be the one that was just shown, but a student who asks for it "in full" should get it.
        let is_restyled = Style::from_reply(&asked.text) == Some(Style::Hints);
        match (error, quotations.iter().find(|it| is_restyled || is_wanted(&it.text))) {
            (error, Some(quotation)) => self.quote(error.as_deref().unwrap_or_default(), quotation),
            (Some(error), None) => by_rules(error),
            (None, None) if wants_more => by_rules(NOTHING_MORE.into()),
            (None, None) if intent::lacks_subject(&question) => by_rules(usage::ABOUT.into()),
            (None, None) => self.not_found(&question),
        }
    }

    fn is_new(&self, text: &str) -> bool {
        !self.asked.earlier_answers.iter().any(|answer| answer.contains(text))
    }

    /// Returns the first hint that the student hasn't had: a failed test's diagnosis, then passages close to the task.
    fn next_hint(&self, assignment: &v1::Assignment) -> (String, TutorAnswer) {
        let failures = own_work::failures(self.asked, assignment);
        let tells_more = |it: &&own_work::Failure<'_>| {
            self.is_new(it.diagnosis.hint.as_ref().unwrap_or(&it.diagnosis.summary)) && self.is_new(&it.to_markdown())
        };
        if let Some(failure) = failures.iter().find(tells_more) {
            return by_rules(format!("Look at this failed test: {}", failure.to_markdown()));
        }

        match quoting::hints(&self.grounding.found).iter().find(|it| self.is_new(&it.text)) {
            Some(quotation) => self.quote("This may help with the task:", quotation),
            None => by_rules(NO_MORE_HINTS.into()),
        }
    }

    fn quote(&self, lead: &str, quotation: &Quotation) -> (String, TutorAnswer) {
        let found = &self.grounding.found;
        let citations = vec![compose::citation(&found.ranking.passages[quotation.position], &found.materials)];
        let remark = if quotation.remark.is_empty() { String::new() } else { format!("*{}*", quotation.remark) };
        let mut text = format!("{lead}\n\n{}\n\n{remark}", quotation.text).trim().to_owned();

        if quotation.position == 0 && !self.grounding.contents.is_empty() {
            text += "\n\nAlso on this page: ";
            text += &escape(&strip_invisible(&self.grounding.contents.join("; ")));
        }
        (text, TutorAnswer { citations, end: TutorEnd::Quoted.into(), ..TutorAnswer::default() })
    }

    /// Admits that nothing fits, and offers what comes closest.
    fn not_found(&self, question: &str) -> (String, TutorAnswer) {
        if let Some((assignment, section)) = task_parts::section(self.asked, question) {
            return by_rules(situation::quote_task(assignment, &format!("## {section}")));
        }

        let mut paragraphs = vec![NOT_FOUND.to_owned()];
        if let Some(assignment) = named_work::meant(self.asked, question) {
            paragraphs.push(situation::task(self.asked, assignment));
        } else {
            paragraphs.extend(self.scheduled().map(|row| format!("The syllabus lists this topic:\n\n{row}")));
            let mut questions: Vec<String> =
                self.grounding.suggestions.iter().map(|heading| format!("- Explain \"{heading}\"")).collect();
            questions.push("- What is due this week?".into());
            paragraphs.push(format!(
                "Rephrase your question, ask a person, or try one of these:\n\n{}",
                questions.join("\n")
            ));
        }
        (
            strip_invisible(&paragraphs.join("\n\n")),
            TutorAnswer { end: TutorEnd::NothingFound.into(), ..TutorAnswer::default() },
        )
    }

    /// Returns the row of the syllabus's schedule that names the question's subject, whose pages may not be out yet.
    fn scheduled(&self) -> Option<String> {
        let schedule = self.grounding.schedule.as_ref()?.text();
        let mut rows = schedule.lines().filter(|line| line.starts_with('|')).map(|line| line.trim().trim_matches('|'));
        let header = rows.next()?;
        let subject = subject_stems(&self.asked.latest_question());
        let row = rows.find(|row| {
            let stems = stemmed(row);
            !subject.is_empty() && subject.iter().all(|stem| stems.contains(stem))
        })?;

        let cells = header.split('|').zip(row.split('|')).filter(|(_, cell)| !cell.trim().is_empty());
        Some(cells.map(|(name, cell)| format!("- {}: {}", name.trim(), cell.trim())).collect::<Vec<_>>().join("\n"))
    }
}

/// Marks a text as written by fixed rules.
pub(super) fn by_rules(text: String) -> (String, TutorAnswer) {
    (text, TutorAnswer { end: TutorEnd::Quoted.into(), style: RULES_STYLE.into(), ..TutorAnswer::default() })
}
