//! The topics that a course's students can practise now.

use std::collections::BTreeMap;
use std::sync::Arc;

use lectern_proto::internal::v1::{CourseRecord, ItemRecord};

use crate::access::prelude::*;
use crate::records::quizzes::bank;
use crate::records::quizzes::reserved_items::ReservedItems;

pub(crate) struct PracticeTopic {
    /// Empty for the questions that have no topic.
    pub(crate) name: String,
    /// The questions that can be practised, by number. A variant belongs to its original's topics.
    pub(crate) originals: Vec<Arc<ItemRecord>>,
}

/// The topics in the course's order, which is that of their first questions in the bank. Questions without a topic
/// come last.
pub(crate) struct PracticeTopics(Vec<PracticeTopic>);

impl PracticeTopics {
    pub(crate) fn read(view: &View<'_>, course: &CourseRecord, reserved: &ReservedItems) -> Result<Self> {
        let mut topics: Vec<PracticeTopic> = Vec::new();
        let mut positions = BTreeMap::new();
        for key in view.store.keys(tables::PracticeItems, course.id(), limits::PRACTICE_ITEMS)? {
            let number = tables::PracticeItems.parts(&key).1;
            let item: Option<Arc<ItemRecord>> = view.store.get_shared(tables::Items, (course.id(), number))?;
            let Some(item) = item else { continue };
            if !reserved.allows_practice(view.store, &item)? {
                continue;
            }

            let mut names = bank::mastery_topics(&item.topics);
            if names.is_empty() {
                names.push(String::new());
            }
            for name in names {
                let position = *positions.entry(name.clone()).or_insert(topics.len());
                if position == topics.len() {
                    topics.push(PracticeTopic { name, originals: Vec::new() });
                }
                topics[position].originals.push(Arc::clone(&item));
            }
        }

        topics.sort_by_key(|topic| topic.name.is_empty());
        Ok(Self(topics))
    }

    pub(crate) fn all(&self) -> &[PracticeTopic] {
        &self.0
    }

    pub(crate) fn get(&self, name: &str) -> Option<&PracticeTopic> {
        self.0.iter().find(|topic| topic.name == name)
    }

    /// Finds the topic that a student means by `text`, which must be in lower case.
    ///
    /// An exact match wins. Otherwise it is the topic with the fewest words among those that have all of the text's.
    /// Apply uses this, so a change needs a new format.
    pub(crate) fn find(&self, text: &str) -> Option<&PracticeTopic> {
        // An imported `python/loops` is filed under `loops`.
        let short_name = text.rsplit('/').next().filter(|name| !name.is_empty());
        if let Some(topic) = self.get(text).or_else(|| self.get(short_name?)) {
            return Some(topic);
        }

        let wanted: Vec<&str> = words(text).collect();
        if wanted.is_empty() {
            return None;
        }
        let matches = self.0.iter().filter(|topic| wanted.iter().all(|word| words(&topic.name).any(|it| it == *word)));
        matches.min_by_key(|topic| words(&topic.name).count())
    }
}

/// Returns the words of a topic, without articles and without the `s` of a plural.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|it: char| it.is_whitespace() || (it.is_ascii_punctuation() && !matches!(it, '+' | '#')));
    words.filter(|word| !matches!(*word, "" | "a" | "an" | "the")).map(|word| word.strip_suffix('s').unwrap_or(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_a_topic_by_its_words() {
        let names = ["nested loops", "conditionals and recursion", "loops", "loop", "c++ basics", "c basics", ""];
        let topics =
            PracticeTopics(names.map(|name| PracticeTopic { name: name.into(), originals: Vec::new() }).into());

        for (text, expected) in [
            ("loop", Some("loop")),
            ("the loops", Some("loops")),
            ("python/loops", Some("loops")),
            ("nested loop", Some("nested loops")),
            ("recursion", Some("conditionals and recursion")),
            ("c", Some("c basics")),
            ("nested recursion", None),
            ("cursion", None),
            ("?/", None),
        ] {
            assert_eq!(topics.find(text).map(|topic| &*topic.name), expected, "{text}");
        }
    }
}
