//! Helps a student who asks for a topic that the server doesn't find.

use lectern_frontend::features::quizzes::rounds;
use lectern_frontend::session::{Error, OptionalRead as _, Result, Session};
use lectern_frontend::text::clean;
use lectern_proto::v1;

use super::NextQuestion;

const NOTHING_TO_PRACTISE: &str = "NOTHING_TO_PRACTISE";
/// The most topics that an error names.
const MAX_NAMED: usize = 12;

/// Asks again for a topic that the student's words contain, such as `loops` in `while loops`. If there is none, makes
/// the refusal name the topics.
pub(super) async fn recover(wanted: &NextQuestion, error: Error, session: &Session) -> Result<v1::PractiseResponse> {
    if error.reason() != NOTHING_TO_PRACTISE {
        return Err(error);
    }
    let topics = rounds::topics(&wanted.course, session).await.or_warn("the course's topics").unwrap_or_default();
    let offered = topics.into_iter().filter(|topic| topic.practice.is_some()).map(|topic| topic.mastery.topic);
    let names: Vec<String> = offered.filter(|name| !name.is_empty()).collect();

    if let Some(topic) = contained_topic(&wanted.topic, &names) {
        return session.call(v1::PractiseRequest { course: wanted.course.clone(), topic: topic.into() }).await;
    }
    if names.is_empty() {
        return Err(error);
    }

    let more = if names.len() > MAX_NAMED { ", …" } else { "" };
    let list = clean(&names[..names.len().min(MAX_NAMED)].join(", "));
    Err(error.if_refused(format!("choose one of these topics: {list}{more}")))
}

/// Returns the longest topic whose words all occur in `text`.
fn contained_topic<'a>(text: &str, names: &'a [String]) -> Option<&'a str> {
    let text = text.to_lowercase();
    let typed: Vec<&str> = words(&text).collect();
    let contained = names.iter().filter(|name| words(name).all(|word| typed.contains(&word)));
    contained.max_by_key(|name| name.len()).map(String::as_str)
}

/// Returns the words of a text, without the `s` of a plural.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split_whitespace().map(|word| word.strip_suffix('s').unwrap_or(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_longest_topic_among_the_words() {
        let names = ["loops", "nested loops", "strings"].map(String::from);
        let found = ["While loop", "nested for loops", "nested lists"].map(|text| contained_topic(text, &names));
        assert_eq!(found, [Some("loops"), Some("nested loops"), None]);
    }
}
