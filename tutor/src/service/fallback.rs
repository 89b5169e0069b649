//! Writes what the tutor can say without a language model: from the student's records, by rules, or from the course.

use lectern_client::v1::{self, TutorAnswer, TutorEnd};
use lectern_diagnosis::{RULES_STYLE, explain_error};
use lectern_search::{stemmed, subject_stems};

use super::compose;
use super::grounding::Grounding;
use super::quoting::{self, Quotation};
use crate::answer::instructions::Style;
use crate::model::fences::strip_invisible;
use crate::passages::quotation::{escape, escape_heading};
use crate::rules::context::QuestionContext;
use crate::rules::explanation_style::Adaptation;
use crate::rules::{dates, failed_test, intent, named_work, offer, own_work, situation, task_text, usage};

const NOT_FOUND: &str = "The tutor found no answer to this in the course's pages.";
const NOTHING_MORE: &str = "That is all the tutor can find on this. Ask about something else, or ask a person.";
const NO_MORE_HINTS: &str =
    "The tutor has no more hints for this assignment. Ask about a term in its task, or ask a person.";

/// What the task's score gains if the question's wording points at it. A score is the share of the question's subject
/// that a text has, so passages that have one more of two keywords still win.
const POINTER_BONUS: f32 = 0.3;

/// What a task has to say about a question, compared with the course's passages.
enum TaskAnswer {
    /// This part of the task is the answer.
    Best(String),
    /// The passages answer, but this sentence of the task fits as well.
    Equal(String),
}

/// Everything that an answer without a model is made from.
pub(super) struct Fallback<'a> {
    pub asked: &'a QuestionContext,
    pub grounding: &'a Grounding,
    pub adaptation: &'a Adaptation,
}

impl Fallback<'_> {
    /// Returns the answer of a tutor without a model.
    pub fn answer(&self) -> (String, TutorAnswer) {
        let asked = self.asked;
        if let Some(chosen) = self.chosen_section() {
            return chosen;
        }
        if intent::is_small_talk(&asked.text) {
            return by_rules(usage::ABOUT.into());
        }
        if let Some(diagnosis) = failed_test::diagnosis(asked) {
            return by_rules(diagnosis);
        }
        if let Some(assignment) = own_work::tests_asked_about(asked, asked.in_english(&asked.text)) {
            return by_rules(own_work::explain_tests(asked, assignment));
        }
        if let Some(assignment) = situation::needs_hint(asked) {
            let (hint, answer) = self.next_hint(assignment);
            let refusal =
                if situation::wants_solution(asked) { "The tutor doesn't solve graded work.\n\n" } else { "" };
            return (format!("{refusal}{hint}"), answer);
        }

        let wants_more = asked.wants_more();
        let is_wanted = |text: &String| !wants_more || self.asked.is_new(text);
        if let Some(text) = situation::answer(asked).filter(is_wanted) {
            return by_rules(text);
        }

        let question = asked.latest_question();
        let error = explain_error(&question).map(|error| compose::error_help(&error)).filter(is_wanted);
        let quotations = quoting::answers(&self.grounding.found, self.adaptation, wants_more);
        let from_task = if error.is_none() { self.task_answer(&question) } else { None };
        let aside = match from_task {
            Some(TaskAnswer::Best(text)) if is_wanted(&text) => return by_rules(text),
            Some(TaskAnswer::Equal(text)) if self.asked.is_new(&text) => Some(text),
            _ => None,
        };

        // The passage may be the one that was just shown, but a student who asks for it "in full" should get it.
        let is_restyled = intent::wished_style(&asked.text) == Some(Style::Hints);
        match (error, quotations.iter().find(|it| is_restyled || is_wanted(&it.text))) {
            (error, Some(quotation)) => {
                let (mut text, answer) = self.quote(error.as_deref().unwrap_or_default(), quotation);
                if let Some(aside) = aside.filter(|_| !intent::is_general_question(&question)) {
                    text = format!("{text}\n\n{aside}");
                }
                (text, answer)
            }
            (Some(error), None) => by_rules(error),
            (None, None) if wants_more => by_rules(NOTHING_MORE.into()),
            (None, None) if intent::lacks_subject(&question) => by_rules(usage::ABOUT.into()),
            (None, None) => self.not_found(&question, aside),
        }
    }

    /// Lets the part of a task that a question is about compete with the search's passages.
    fn task_answer(&self, question: &str) -> Option<TaskAnswer> {
        let (assignment, part) = task_text::find(self.asked, question)?;
        let found = &self.grounding.found;
        let is_sure = found.ranking.is_sure;
        if is_sure && named_work::meant(self.asked, question).is_none() {
            return None;
        }

        let is_named = task_text::mentions_work(question) || named_work::find(self.asked, question).is_some();
        let has_general_answer = is_sure && intent::is_general_question(question);
        let is_pointed_at =
            (is_named && !has_general_answer) || intent::points_at_task(question) || intent::asks_for_rules(question);
        let bonus = if is_pointed_at { POINTER_BONUS } else { 0.0 };
        let task_score = found.ranking.subject.coverage(&part) + bonus;
        let passage_score = quoting::coverage(found);
        if passage_score.is_none_or(|score| task_score > score) {
            return Some(TaskAnswer::Best(situation::quote_task(assignment, &part)));
        }

        let line = task_text::best_line(&part, &found.ranking.subject);
        if line.is_empty() || passage_score.is_some_and(|score| score <= 0.0 || task_score < score) {
            return None;
        }
        let title = escape(dates::title(assignment));
        Some(TaskAnswer::Equal(strip_invisible(&format!("The task of **{title}** also mentions this: {line}"))))
    }

    /// Quotes the section that the student has chosen from an offer.
    fn chosen_section(&self) -> Option<(String, TutorAnswer)> {
        self.asked.pick.as_ref()?;
        Some(self.quote("", &quoting::whole(&self.grounding.found)?))
    }

    /// Returns the first hint that the student hasn't had: a failed test's diagnosis, then passages close to the task.
    fn next_hint(&self, assignment: &v1::Assignment) -> (String, TutorAnswer) {
        let failures = own_work::failures(self.asked, assignment);
        let tells_more = |it: &&own_work::Failure<'_>| {
            self.asked.is_new(it.diagnosis.hint.as_ref().unwrap_or(&it.diagnosis.summary))
                && self.asked.is_new(&it.to_markdown())
        };
        if let Some(failure) = failures.iter().find(tells_more) {
            return by_rules(format!("Look at this failed test: {}", failure.to_markdown()));
        }

        match quoting::hints(&self.grounding.found).iter().find(|it| self.asked.is_new(&it.text)) {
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
            let headings: Vec<String> =
                self.grounding.contents.iter().map(|heading| escape_heading(&strip_invisible(heading))).collect();
            text += &headings.join("; ");
        }
        (text, TutorAnswer { citations, end: TutorEnd::Quoted.into(), ..TutorAnswer::default() })
    }

    /// Offers the sections that come closest, or admits that there are none. `aside` is a sentence of the task.
    fn not_found(&self, question: &str, aside: Option<String>) -> (String, TutorAnswer) {
        let found = &self.grounding.found;
        let closest = quoting::closest(found);
        let lead =
            if closest.is_empty() { NOT_FOUND.into() } else { offer::write(closest.iter().map(|it| it.text.as_str())) };
        let mut paragraphs = vec![lead];

        let meant = named_work::meant(self.asked, question);
        if let Some(assignment) = meant.filter(|_| closest.is_empty() || intent::points_at_task(question)) {
            paragraphs.extend(Some(situation::task(self.asked, assignment)).filter(|it| self.asked.is_new(it)));
        } else if let Some(aside) = aside {
            paragraphs.push(aside);
        } else if let Some(row) = self.scheduled() {
            paragraphs.push(format!("The syllabus lists this topic:\n\n{row}"));
        }
        if closest.is_empty() && meant.is_none() {
            let mut questions: Vec<String> =
                self.grounding.suggestions.iter().map(|heading| format!("- Explain \"{heading}\"")).collect();
            questions.push("- What is due this week?".into());
            paragraphs.push(format!(
                "Rephrase your question, ask a person, or try one of these:\n\n{}",
                questions.join("\n")
            ));
        }

        // The student can open these pages, but they aren't known to answer the question.
        let offer = |it: &Quotation| v1::Citation {
            verified: false,
            ..compose::citation(&found.ranking.passages[it.position], &found.materials)
        };
        let citations = closest.iter().map(offer).collect();
        let answer = TutorAnswer { citations, end: TutorEnd::NothingFound.into(), ..TutorAnswer::default() };
        (strip_invisible(&paragraphs.join("\n\n")), answer)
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
