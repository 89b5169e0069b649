//! Chooses the style of an explanation from the student's mastery of the topic.

use lectern_client::v1::{ExplanationStyle, TopicMastery};

/// The style of the tutor's explanation. The help `Level` limits how much an answer reveals, while the style sets how
/// the answer is presented.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    /// Shows a worked example. For students who struggle with the topic.
    WorkedExample,
    /// Explains in small steps. For students with medium or unknown mastery.
    Hints,
    /// Answers briefly and asks guiding questions. For students who know the topic well.
    Questions,
}

impl Style {
    /// Chooses the style for the student's weakest topic among the topics that `text` mentions. Defaults to `Hints`.
    pub fn choose(topics: &[TopicMastery], text: &str) -> Style {
        let words: Vec<String> = words(text).collect();
        let is_mentioned = |topic: &&TopicMastery| {
            let mut name = self::words(&topic.topic).peekable();
            name.peek().is_some() && name.all(|word| words.contains(&word))
        };
        let known = topics.iter().filter(|topic| topic.percent.is_some());
        let weakest = known.filter(is_mentioned).min_by_key(|topic| topic.percent);
        match weakest.map(TopicMastery::style) {
            Some(ExplanationStyle::WorkedExample) => Style::WorkedExample,
            Some(ExplanationStyle::Questions) => Style::Questions,
            _ => Style::Hints,
        }
    }

    /// Returns the name under which the style is stored with an answer.
    pub fn name(self) -> &'static str {
        match self {
            Style::WorkedExample => "worked_example",
            Style::Hints => "hints",
            Style::Questions => "questions",
        }
    }

    /// Returns the instruction that the prompt includes for this style.
    pub fn instruction(self) -> &'static str {
        match self {
            Style::WorkedExample => {
                "The student is new to this: define the words you use, and show a small worked example of another case."
            }
            Style::Hints => "Explain in small steps.",
            Style::Questions => "The student knows this well: be brief, and lead with questions.",
        }
    }
}

/// Splits text into lowercase words and strips any plural "s", so that topic names can be matched against questions.
fn words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    words.map(|word| {
        let word = word.to_lowercase();
        match word.strip_suffix('s') {
            Some(stem) if stem.len() > 2 && !stem.ends_with('s') => stem.to_owned(),
            _ => word,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn topic(name: &str, percent: Option<u32>, style: ExplanationStyle) -> TopicMastery {
        TopicMastery { topic: name.into(), percent, style: style.into(), ..TopicMastery::default() }
    }

    #[test]
    fn style_is_chosen_for_weakest_mentioned_topic() {
        let topics = [
            topic("loops", Some(90), ExplanationStyle::Questions),
            topic("while loops", Some(20), ExplanationStyle::WorkedExample),
            topic("recursion", None, ExplanationStyle::Hints),
        ];
        assert_eq!(Style::choose(&topics, "How does a for loop end?"), Style::Questions);
        assert_eq!(Style::choose(&topics, "When does a while loop end?"), Style::WorkedExample);
        assert_eq!(Style::choose(&topics, "What is recursion?"), Style::Hints);
        assert_eq!(Style::choose(&topics, "What is a class?"), Style::Hints);
        assert_eq!(Style::choose(&[topic("?", Some(1), ExplanationStyle::WorkedExample)], "What?"), Style::Hints);
    }
}
