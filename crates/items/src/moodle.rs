//! The features that Moodle's formats share: weighted answers, categories, and texts between questions.

use std::collections::HashSet;

use lectern_grading::decimal::Decimal;
use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, NumericAnswer};

use crate::html::Missing;
use crate::imported::{Imported, Location, Note, Passage, Question, of_missing, quote};
use crate::limits::Budget;
use crate::{Problem, parts};

/// An answer, and the part of the points that it gives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Given {
    pub percent: Decimal,
    pub text: String,
    pub feedback: String,
}

impl Given {
    fn is_full(&self) -> bool {
        self.percent == percent(100)
    }

    fn earns(&self) -> bool {
        self.percent > percent(0)
    }
}

pub(crate) fn percent(whole: u32) -> Decimal {
    Decimal::parse(&whole.to_string()).expect("digits are a number")
}

/// A question that is being read.
pub(crate) struct Draft {
    pub item: ItemContent,
    /// The differences from the file.
    pub remarks: Vec<String>,
    pub missing: Vec<Missing>,
    /// A wrong option costs more here than in the file.
    pub is_stricter: bool,
}

impl Default for Draft {
    fn default() -> Self {
        let item = ItemContent { points: POINT, difficulty: 1, ..ItemContent::default() };
        Self { item, remarks: Vec::new(), missing: Vec::new(), is_stricter: false }
    }
}

impl Draft {
    pub(crate) fn true_or_false(&mut self, right: bool, right_words: &str, wrong_words: &str) {
        self.item.set_kind(ItemKind::Choice);
        let option = |(text, right): (&str, bool)| ItemOption {
            text: text.into(),
            right,
            feedback: if right { right_words.into() } else { wrong_words.into() },
        };
        self.item.options = [("True", right), ("False", !right)].map(option).to_vec();
    }

    /// One option or several. Where several are right, each gives the same here, and a wrong one takes as much away.
    pub(crate) fn choice(&mut self, given: Vec<Given>, several: bool) -> Result<(), String> {
        let mut earning = given.iter().filter(|answer| answer.earns()).map(|answer| answer.percent);
        let Some(first) = earning.next() else {
            return Err("a choice without a right answer was left out".into());
        };
        if several {
            if earning.any(|percent| percent != first) {
                self.remarks
                    .push("its right options gave different shares of the points; here they all give the same".into());
            }
            self.is_stricter = given.iter().any(|answer| !answer.earns() && !answer.percent.is_negative());
        } else if !given.iter().any(Given::is_full) {
            return Err("a choice was left out: none of its options gives all points".into());
        }
        self.item.set_kind(if several { ItemKind::Choices } else { ItemKind::Choice });
        self.item.partial_credit = several;
        for answer in given {
            let right = if several { answer.earns() } else { answer.is_full() };
            if !right && answer.earns() {
                self.worth_less(&answer);
            }
            self.item.options.push(ItemOption { right, text: answer.text, feedback: answer.feedback });
        }
        Ok(())
    }

    /// The questions that this one became; what is to be said of it is said of the first.
    pub(crate) fn divided(mut self, items: Vec<ItemContent>, parts: &str) -> Vec<Self> {
        if items.len() > 1 {
            self.remarks.push(parts::remark(items.len(), parts));
        }
        let mut said = (self.remarks, self.missing);
        let draft = |item| {
            let (remarks, missing) = std::mem::take(&mut said);
            Self { item, remarks, missing, is_stricter: self.is_stricter }
        };
        items.into_iter().map(draft).collect()
    }

    fn worth_less(&mut self, answer: &Given) {
        self.remarks.push(format!(
            "{} gave {} % of the points; here it gives none",
            quote(&answer.text),
            answer.percent
        ));
    }

    pub(crate) fn numeric(
        &mut self,
        given: Vec<Given>,
        read: impl Fn(&str) -> Result<NumericAnswer, String>,
    ) -> Result<(), String> {
        self.item.set_kind(ItemKind::Numeric);
        for answer in self.full(given) {
            self.item.numbers.push(read(&answer.text)?);
        }
        if self.item.numbers.is_empty() {
            Err("a number was left out: none of its answers gives all points".into())
        } else {
            Ok(())
        }
    }

    /// Answers that are typed. A `*` in one stands for any text.
    pub(crate) fn short_text(&mut self, given: Vec<Given>) -> Result<(), String> {
        self.item.set_kind(ItemKind::ShortText);
        for answer in self.full(given) {
            let text = answer.text.split_whitespace().collect::<Vec<_>>().join(" ");
            self.item.wildcards |= text.contains('*');
            self.item.accepted.push(text);
        }
        if self.item.accepted.iter().all(|text| text.chars().all(|c| c == '*')) {
            return Err("a short answer was left out: none of its answers gives all points, or every text does".into());
        }
        Ok(())
    }

    /// The answers that give all points. What `*` is worth nothing is said to everyone else.
    fn full(&mut self, given: Vec<Given>) -> Vec<Given> {
        let (full, others): (Vec<_>, Vec<_>) = given.into_iter().partition(Given::is_full);
        for answer in others {
            if answer.earns() {
                self.worth_less(&answer);
            } else if answer.text == "*" {
                self.item.wrong_feedback = answer.feedback;
            } else if !answer.feedback.is_empty() {
                self.remarks.push(format!("the feedback for the answer {} was left out", quote(&answer.text)));
            }
        }
        // It is said for each right answer, or for none.
        let first = full.first().map_or("", |answer| &answer.feedback);
        if full.iter().all(|answer| answer.feedback == first) {
            first.clone_into(&mut self.item.right_feedback);
        } else {
            self.remarks.extend(full.iter().filter(|answer| !answer.feedback.is_empty()).map(|answer| {
                let (said, text) = (quote(&answer.feedback), quote(&answer.text));
                format!(
                    "the feedback {said} was left out: it is only for the answer {text}, not for other right answers"
                )
            }));
        }
        full
    }
}

/// A file that is being read.
#[derive(Default)]
pub(crate) struct File {
    imported: Imported,
    topic: String,
    passage: Option<Passage>,
    /// Pictures that are in the file, by their names.
    pictures: HashSet<String>,
    budget: Budget,
    is_told_of_weights: bool,
}

impl File {
    pub(crate) fn with(pictures: HashSet<String>) -> Self {
        Self { pictures, ..Self::default() }
    }

    fn of_missing(&self, missing: &[Missing]) -> Vec<String> {
        of_missing(missing, |path| self.pictures.get(path).cloned())
    }

    pub(crate) fn note(&mut self, line: usize, message: impl Into<String>, left_out: usize) {
        self.imported.notes.push(Note { place: Location::line(line), message: message.into(), left_out });
    }

    /// Puts the following questions into this category. No earlier text belongs to them.
    pub(crate) fn category(&mut self, path: &str) {
        self.end_passage();
        self.topic = topic(path);
    }

    /// Puts this text before the following questions.
    pub(crate) fn text(&mut self, words: String, missing: &[Missing], line: usize) {
        self.end_passage();
        for remark in self.of_missing(missing) {
            self.note(line, remark, 0);
        }
        self.passage = Some(Passage::new(words, Location::line(line)));
    }

    /// Adds a question, or several that it became, or why it is left out. Fails if the file exceeds a limit.
    pub(crate) fn question(
        &mut self,
        read: Result<Vec<Draft>, String>,
        asked: &str,
        tags: &[String],
        line: usize,
    ) -> Result<(), Problem> {
        match read {
            Ok(drafts) => drafts.into_iter().try_for_each(|draft| {
                self.take(draft, tags, line);
                self.budget.check()
            }),
            Err(why) => {
                self.note(line, format!("{why} ({})", quote(asked)), 1);
                self.budget.add_skipped();
                self.budget.check()
            }
        }
    }

    fn take(&mut self, mut draft: Draft, tags: &[String], line: usize) {
        if draft.is_stricter && !std::mem::replace(&mut self.is_told_of_weights, true) {
            let words = "if several options are right, a wrong one deducts as much as a right one gives; in Moodle it \
                         deducted less";
            self.note(line, words, 0);
        }
        draft.remarks.extend(self.of_missing(&draft.missing));
        for remark in draft.remarks {
            self.note(line, remark, 0);
        }
        let topics = [self.topic.clone()].into_iter().chain(tags.iter().map(|tag| tag.trim().to_lowercase()));
        draft.item.topics = topics.filter(|topic| !topic.is_empty()).collect();
        if let Some(passage) = &mut self.passage {
            passage.put_before(&mut draft.item);
        }
        self.budget.add(&draft.item);
        self.imported.questions.push(Question { content: draft.item, place: Location::line(line) });
    }

    fn end_passage(&mut self) {
        self.imported.notes.extend(self.passage.take().and_then(Passage::end));
    }

    pub(crate) fn finish(mut self) -> Imported {
        self.end_passage();
        self.imported.notes.sort_by_key(|note| note.place.line);
        self.imported
    }
}

/// The last part of a path, such as `$course$/top/Input//Output`: two slashes are one that belongs to a name.
fn topic(path: &str) -> String {
    let path = path.replace("//", "\u{0}");
    let mut names = path.split('/').map(|name| name.trim().replace('\u{0}', "/"));
    let first = names.next().filter(|name| !(name.starts_with('$') && name.ends_with('$')));
    let last = first.into_iter().chain(names).rfind(|name| !name.is_empty() && name != "top");
    last.unwrap_or_default().to_lowercase()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_last_part_of_a_path_is_the_topic() {
        for (path, topic) in [
            ("$course$/top/Input//Output", "input/output"),
            ("course/Loops", "loops"),
            ("tools", "tools"),
            ("$course$/top", ""),
            ("$module$/top/Default for CS101/ ", "default for cs101"),
        ] {
            assert_eq!(super::topic(path), topic, "{path}");
        }
    }
}
