//! Import logic shared by Moodle's formats (GIFT and XML): weighted answers, categories, and reading passages.

use std::collections::HashSet;

use lectern_grading::decimal::Decimal;
use lectern_grading::quiz::FULL_WEIGHT;
use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, NumericAnswer};

use crate::questions::html::Missing;
use crate::questions::imported::{Imported, Location, Note, Passage, Question, missing_file_remarks, quote};
use crate::questions::limits::Budget;
use crate::questions::{Problem, parts};

/// How far the sum of the weights may exceed 100 % because of rounding, as with six weights of 16.6667 %.
const ROUNDING: i64 = 50;
/// The most topics that the question bank accepts for one question.
const MAX_TOPICS: usize = 20;
/// The longest topic that the question bank accepts.
const MAX_TOPIC_BYTES: usize = 200;

/// An answer, with the percentage of the question's points that it earns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WeightedAnswer {
    pub percent: Decimal,
    pub text: String,
    pub feedback: String,
}

impl WeightedAnswer {
    /// Returns the percentage as an option's weight.
    fn weight(&self) -> i64 {
        crate::questions::numbers::points(&self.percent.to_string()).unwrap_or(0).clamp(-FULL_WEIGHT, FULL_WEIGHT)
    }

    fn is_full_credit(&self) -> bool {
        self.percent == percent(100)
    }

    fn earns_points(&self) -> bool {
        self.percent > percent(0)
    }
}

pub(crate) fn percent(whole: u32) -> Decimal {
    Decimal::parse(&whole.to_string()).expect("an integer parses as a decimal")
}

/// A question that is being converted from Moodle's format.
pub(crate) struct Draft {
    pub item: ItemContent,
    /// Describes how the imported question differs from the original.
    pub remarks: Vec<String>,
    pub missing: Vec<Missing>,
}

impl Default for Draft {
    fn default() -> Self {
        let item = ItemContent { points: POINT, difficulty: 1, ..ItemContent::default() };
        Self { item, remarks: Vec::new(), missing: Vec::new() }
    }
}

impl Draft {
    pub(crate) fn set_true_false(&mut self, right: bool, right_feedback: &str, wrong_feedback: &str) {
        self.item.set_kind(ItemKind::Choice);
        let option = |(text, right): (&str, bool)| ItemOption {
            text: text.into(),
            right,
            feedback: if right { right_feedback.into() } else { wrong_feedback.into() },
            weight: 0,
        };
        self.item.options = [("True", right), ("False", !right)].map(option).to_vec();
    }

    /// Makes this draft a single-choice or multiple-answer question. The options get weights only if Lectern's usual
    /// rule would score them differently.
    pub(crate) fn set_choices(&mut self, answers: Vec<WeightedAnswer>, multiple: bool) -> Result<(), String> {
        let Some(share) = answers.iter().map(WeightedAnswer::weight).find(|weight| *weight > 0) else {
            return Err("a choice without a right answer was left out".into());
        };
        if !multiple && !answers.iter().any(WeightedAnswer::is_full_credit) {
            return Err("a choice was left out: none of its options gives all points".into());
        }
        // By the usual rule, each right option adds an equal share of the points, and each wrong one deducts that share.
        let sum: i64 = answers.iter().map(|answer| answer.weight().max(0)).sum();
        let is_usual = answers.iter().all(|answer| answer.weight().abs() == share) && sum <= FULL_WEIGHT + ROUNDING;
        self.item.set_kind(if multiple { ItemKind::Choices } else { ItemKind::Choice });
        self.item.partial_credit = multiple;
        for answer in answers {
            let (right, weight) = match (multiple, answer.weight()) {
                (true, weight) => (weight > 0, if is_usual { 0 } else { weight }),
                (false, FULL_WEIGHT) => (true, 0),
                (false, weight) => (false, weight.max(0)),
            };
            self.item.options.push(ItemOption { right, weight, text: answer.text, feedback: answer.feedback });
        }
        Ok(())
    }

    /// Replaces this draft with one draft for each of `items`. The first new draft inherits the remarks and the list of
    /// missing files.
    pub(crate) fn split_into(mut self, items: Vec<ItemContent>, parts: &str) -> Vec<Self> {
        if items.len() > 1 {
            self.remarks.push(parts::split_remark(items.len(), parts));
        }
        let mut pending = (self.remarks, self.missing);
        let draft = |item| {
            let (remarks, missing) = std::mem::take(&mut pending);
            Self { item, remarks, missing }
        };
        items.into_iter().map(draft).collect()
    }

    pub(crate) fn set_numeric(
        &mut self,
        answers: Vec<WeightedAnswer>,
        parse: impl Fn(&str) -> Result<NumericAnswer, String>,
    ) -> Result<(), String> {
        self.item.set_kind(ItemKind::Numeric);
        for answer in self.full_credit_answers(answers) {
            self.item.numbers.push(parse(&answer.text)?);
        }
        if self.item.numbers.is_empty() {
            Err("a number was left out: none of its answers gives all points".into())
        } else {
            Ok(())
        }
    }

    /// Makes this a short text question. A `*` in an accepted answer matches any text.
    pub(crate) fn set_short_text(&mut self, answers: Vec<WeightedAnswer>) -> Result<(), String> {
        self.item.set_kind(ItemKind::ShortText);
        for answer in self.full_credit_answers(answers) {
            let text = answer.text.split_whitespace().collect::<Vec<_>>().join(" ");
            self.item.wildcards |= text.contains('*');
            self.item.accepted.push(text);
        }
        if self.item.accepted.iter().all(|text| text.chars().all(|c| c == '*')) {
            return Err("a short answer was left out: none of its answers gives all points, or every text does".into());
        }
        Ok(())
    }

    /// Returns the answers that earn full credit, and stores their feedback. If the catch-all answer `*` earns no
    /// points, its feedback is used for all wrong answers.
    fn full_credit_answers(&mut self, answers: Vec<WeightedAnswer>) -> Vec<WeightedAnswer> {
        let (full, others): (Vec<_>, Vec<_>) = answers.into_iter().partition(WeightedAnswer::is_full_credit);
        for answer in others {
            if answer.earns_points() {
                let text = quote(&answer.text);
                self.remarks.push(format!("{text} gave {} % of the points; here it gives none", answer.percent));
            } else if answer.text == "*" {
                self.item.wrong_feedback = answer.feedback;
            } else if !answer.feedback.is_empty() {
                self.remarks.push(format!("the feedback for the answer {} was left out", quote(&answer.text)));
            }
        }
        // Lectern stores one feedback text for all right answers. Keep the feedback only if every right answer has the
        // same feedback.
        let first = full.first().map_or("", |answer| &answer.feedback);
        if full.iter().all(|answer| answer.feedback == first) {
            first.clone_into(&mut self.item.right_feedback);
        } else {
            self.remarks.extend(full.iter().filter(|answer| !answer.feedback.is_empty()).map(|answer| {
                let (feedback, text) = (quote(&answer.feedback), quote(&answer.text));
                format!(
                    "the feedback {feedback} was left out: it is only for the answer {text}, not for other right answers"
                )
            }));
        }
        full
    }
}

/// Collects the questions and notes of a Moodle file while it is parsed.
#[derive(Default)]
pub(crate) struct Importer {
    imported: Imported,
    category: Category,
    passage: Option<Passage>,
    /// The names of the pictures embedded in the file.
    pictures: HashSet<String>,
    budget: Budget,
}

impl Importer {
    pub(crate) fn with_pictures(pictures: HashSet<String>) -> Self {
        Self { pictures, ..Self::default() }
    }

    fn remarks_for_missing(&self, missing: &[Missing]) -> Vec<String> {
        missing_file_remarks(missing, |path| self.pictures.get(path).cloned())
    }

    pub(crate) fn note(&mut self, line: usize, message: impl Into<String>, left_out: usize) {
        self.imported.notes.push(Note { location: Location::line(line), message: message.into(), left_out });
    }

    /// Starts a new category for the following questions, and ends the current reading passage.
    pub(crate) fn start_category(&mut self, path: &str) {
        self.end_passage();
        self.category = Category::parse(path);
    }

    /// Starts a reading passage, which is prepended to each of the following questions.
    pub(crate) fn start_passage(&mut self, passage: String, missing: &[Missing], line: usize) {
        self.end_passage();
        for remark in self.remarks_for_missing(missing) {
            self.note(line, remark, 0);
        }
        self.passage = Some(Passage::new(passage, Location::line(line)));
    }

    /// Adds the drafts converted from one question, or a note explaining why the question was skipped. Fails if the
    /// file exceeds a limit.
    pub(crate) fn add_question(
        &mut self,
        read: Result<Vec<Draft>, String>,
        asked: &str,
        tags: &[String],
        line: usize,
    ) -> Result<(), Problem> {
        match read {
            Ok(drafts) => drafts.into_iter().try_for_each(|draft| {
                self.add_draft(draft, tags, line);
                self.budget.check()
            }),
            Err(why) => {
                self.note(line, format!("{why} ({})", quote(asked)), 1);
                self.budget.add_skipped();
                self.budget.check()
            }
        }
    }

    fn add_draft(&mut self, mut draft: Draft, tags: &[String], line: usize) {
        draft.remarks.extend(self.remarks_for_missing(&draft.missing));
        for remark in draft.remarks {
            self.note(line, remark, 0);
        }
        let topics = [self.category.name.clone()].into_iter().chain(tags.iter().map(|tag| tag.trim().to_lowercase()));
        draft.item.topics = topics.filter(|topic| !topic.is_empty()).collect();
        if draft.item.topics.len() < MAX_TOPICS {
            draft.item.topics.extend(self.category.with_parent.clone());
        }
        if let Some(passage) = &mut self.passage {
            passage.prepend_to(&mut draft.item);
        }
        self.budget.add(&draft.item);
        self.imported.questions.push(Question { content: draft.item, location: Location::line(line) });
    }

    fn end_passage(&mut self) {
        self.imported.notes.extend(self.passage.take().and_then(Passage::into_note));
    }

    pub(crate) fn finish(mut self) -> Imported {
        self.end_passage();
        self.imported.notes.sort_by_key(|note| note.location.line);
        self.imported
    }
}

/// The topics of a category's questions.
#[derive(Default)]
struct Category {
    /// The category's own name, or an empty string.
    name: String,
    /// The last two names of its path, such as `physics/exercise 1`. They tell apart categories with the same name.
    with_parent: Option<String>,
}

impl Category {
    /// Reads a path such as `$course$/top/Input//Output`. A double slash is an escaped slash within a name.
    fn parse(path: &str) -> Self {
        let path = path.replace("//", "\u{0}");
        let mut names = path.split('/').map(|name| name.trim().replace('\u{0}', "/"));
        let first = names.next().filter(|name| !(name.starts_with('$') && name.ends_with('$')));
        let names = first.into_iter().chain(names).filter(|name| !name.is_empty() && name != "top");

        let mut from_last = names.rev().map(|name| name.to_lowercase());
        let name = from_last.next().unwrap_or_default();
        let with_parent = from_last.next().map(|parent| format!("{parent}/{name}"));
        Self { name, with_parent: with_parent.filter(|topic| topic.len() <= MAX_TOPIC_BYTES) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn topics_are_the_last_name_and_the_last_two() {
        let long_parent = "x".repeat(MAX_TOPIC_BYTES) + "/Loops";
        for (path, name, with_parent) in [
            ("$course$/top/Input//Output", "input/output", None),
            ("$course$/top/Physics/Waves/Exercise 1", "exercise 1", Some("waves/exercise 1")),
            ("course/Loops", "loops", Some("course/loops")),
            ("tools", "tools", None),
            ("$course$/top", "", None),
            ("$module$/top/Default for CS101/ ", "default for cs101", None),
            (long_parent.as_str(), "loops", None),
        ] {
            let category = Category::parse(path);
            assert_eq!((&*category.name, category.with_parent.as_deref()), (name, with_parent), "{path}");
        }
    }
}
