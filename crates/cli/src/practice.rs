//! Formats practice questions, their results and a student's mastery of each topic.

use lectern_items::kind_name;
use lectern_proto::v1::{self, ExplanationStyle};
use serde_json::{Value, json};

use crate::args::CourseArg;
use crate::json::time;
use crate::quiz::{describe_options, describe_result};
use crate::table::{cut, keep, spare};
use crate::{Result, Session, json, pages, quiz_json, text};

/// Returns the label for a student's mastery of a topic, or `not enough data` if there are too few answers.
pub fn level(topic: &v1::TopicMastery) -> &'static str {
    match (topic.percent, topic.style()) {
        (None, _) => "not enough data",
        (_, ExplanationStyle::WorkedExample) => "beginning",
        (_, ExplanationStyle::Questions) => "secure",
        (_, ExplanationStyle::Hints | ExplanationStyle::Unspecified) => "developing",
    }
}

/// Fetches a student's mastery of each topic, sorted by `sort_weakest_first`. An empty `user` means the caller.
pub async fn mastery(course: &CourseArg, user: &str, session: &Session) -> Result<Vec<v1::TopicMastery>> {
    let mut topics = pages::all(session, |page_token| v1::ListMasteryRequest {
        course: course.to_string(),
        user: user.into(),
        page_token,
        ..Default::default()
    })
    .await?;
    sort_weakest_first(&mut topics);
    Ok(topics)
}

/// Sorts topics from weakest to strongest. Topics without enough data come last.
pub fn sort_weakest_first(topics: &mut [v1::TopicMastery]) {
    topics.sort_by(|one, other| {
        let key = |topic: &v1::TopicMastery| (topic.percent.is_none(), topic.percent);
        key(one).cmp(&key(other)).then_with(|| one.topic.cmp(&other.topic))
    });
}

/// Prints a student's mastery of each topic.
pub async fn show_mastery(course: &CourseArg, user: &str, session: &Session) -> Result<()> {
    let topics = mastery(course, user, session).await?;
    session.show(json::list("topics", topics.iter().map(topic_json).collect()), || {
        let rows = topics.iter().map(|topic| {
            let percent = topic.percent.map_or_else(|| "–".into(), |percent| format!("{percent} %"));
            let answers = format!("{} of {}", topic.right, topic.answers);
            vec![text::clean(&topic.topic), level(topic).into(), percent, answers]
        });
        let columns = [cut("topic"), keep("level"), keep("solves"), spare("right")];
        text::table(&columns, rows, "No levels yet. They come from quizzes and practice.")
    })
}

/// Converts a student's mastery of a topic to JSON.
pub fn topic_json(topic: &v1::TopicMastery) -> Value {
    json!({
        "topic": topic.topic, "answers": topic.answers, "right": topic.right, "percent": topic.percent,
        "level": topic.percent.map(|_| level(topic)),
        "answered_at": time((topic.answers > 0).then_some(topic.answered_at_ms)),
    })
}

/// Converts a practice question to JSON.
pub fn question_json(asked: &v1::PracticeQuestion) -> Value {
    let question = asked.question.clone().unwrap_or_default();
    json!({
        "number": asked.number, "kind": kind_name(question.kind()), "prompt": question.prompt,
        "options": question.options, "topics": asked.topics, "seen_before": asked.seen_before,
    })
}

/// Formats a practice question as text, followed by the command for answering it.
pub fn describe_question(course: &str, asked: &v1::PracticeQuestion) -> String {
    let question = asked.question.clone().unwrap_or_default();
    let topics = if asked.topics.is_empty() { String::new() } else { format!(" ({})", asked.topics.join(", ")) };
    let mut lines = vec![format!("{}{}", text::clean_body(&question.prompt), text::clean(&topics))];
    lines.extend(describe_options(&question, &v1::Answer::default()));
    if asked.seen_before {
        lines.push("You have seen this one before: it does not change your level.".into());
    }
    lines.push(format!("Answer it with `practice answer {course} {} …`.", asked.number));
    lines.join("\n")
}

/// Converts the result of a practice answer to JSON.
pub fn answer_json(answered: &v1::AnswerPracticeResponse) -> Value {
    json!({
        "result": answered.result.as_ref().map(quiz_json::result), "counted": answered.counted,
        "topics": answered.topics.iter().map(topic_json).collect::<Value>(),
    })
}

/// Formats the result of a practice answer, followed by the student's mastery of the question's topics. `options` are
/// the question's answer choices.
pub fn describe_answer(answered: &v1::AnswerPracticeResponse, options: &[String]) -> Vec<String> {
    let mut lines = describe_result(&answered.result.clone().unwrap_or_default(), options, false);
    for topic in &answered.topics {
        let name = text::clean(&topic.topic);
        lines.push(match topic.percent {
            Some(percent) => format!("  {name}: {} ({percent} %)", level(topic)),
            None => format!("  {name}: not enough data ({} of 5 answers)", topic.answers),
        });
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn topic(name: &str, percent: Option<u32>) -> v1::TopicMastery {
        v1::TopicMastery { topic: name.into(), percent, ..Default::default() }
    }

    #[test]
    fn sorts_weakest_first_and_unrated_last() {
        let mut topics = [topic("a", None), topic("b", Some(80)), topic("c", Some(20))];
        sort_weakest_first(&mut topics);
        assert_eq!(topics.map(|topic| topic.topic), ["c", "b", "a"]);
    }

    #[test]
    fn mastery_level_requires_enough_answers() {
        let secure = v1::TopicMastery { style: ExplanationStyle::Questions.into(), ..topic("a", Some(80)) };
        assert_eq!([level(&secure), level(&topic("a", None))], ["secure", "not enough data"]);
    }
}
