//! Formats practice questions, their results and a student's mastery of each topic.

use std::time::Duration;

use clap::ValueEnum;
use lectern_client::{ClientError, citation_label};
use lectern_course::questions::kind_name;
use lectern_proto::v1;
use lectern_proto::v1::ExplanationStyle;
use serde_json::{Value, json};

use crate::features::json;
use crate::features::json::time;
use crate::features::quizzes::quiz::{describe_options, describe_result};
use crate::features::quizzes::{quiz_json, rounds};
use crate::session::args::CourseArg;
use crate::session::{OptionalRead as _, Result, Session};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// How long to wait for the tutor to find a passage.
const PASSAGE_TIMEOUT: Duration = Duration::from_secs(5);

/// A style for the tutor's answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StyleArg {
    /// The tutor chooses by your level.
    Auto,
    /// With an example.
    Example,
    /// In full.
    Full,
    /// Short.
    Short,
}

impl From<StyleArg> for ExplanationStyle {
    fn from(style: StyleArg) -> Self {
        match style {
            StyleArg::Auto => Self::Unspecified,
            StyleArg::Example => Self::WorkedExample,
            StyleArg::Full => Self::Hints,
            StyleArg::Short => Self::Questions,
        }
    }
}

/// Returns a sentence that says how the tutor answers a student who has chosen `style`.
pub fn describe_style(style: ExplanationStyle) -> &'static str {
    match style {
        ExplanationStyle::Unspecified => "The tutor's answers follow your level.",
        ExplanationStyle::WorkedExample => "The tutor answers with an example.",
        ExplanationStyle::Hints => "The tutor answers in full.",
        ExplanationStyle::Questions => "The tutor's answers are short.",
    }
}

/// Prints the style that the student chose for the tutor's answers. Sets it first if `style` is given.
pub async fn style(course: &CourseArg, style: Option<StyleArg>, session: &Session) -> Result<()> {
    let course = course.to_string();
    let style = match style {
        Some(style) => {
            let request = v1::SetExplanationStyleRequest { course, style: ExplanationStyle::from(style).into() };
            session.call(request).await?.style()
        }
        None => {
            session.call(v1::ListMasteryRequest { course, page_size: 1, ..Default::default() }).await?.chosen_style()
        }
    };
    let arg = StyleArg::value_variants().iter().find(|arg| ExplanationStyle::from(**arg) == style);
    let name = arg.and_then(ValueEnum::to_possible_value).map(|value| value.get_name().to_owned());
    session.show(json!({"style": name}), || describe_style(style).into())
}

/// Describes the assignments that count towards a topic's level, such as `hw1 80%, hw2 tests 50%`.
pub fn describe_coursework(topic: &v1::TopicMastery) -> String {
    let describe = |work: &v1::Coursework| {
        format!("{}{} {}%", work.assignment_slug, if work.from_tests { " tests" } else { "" }, work.percent)
    };
    topic.coursework.iter().map(describe).collect::<Vec<_>>().join(", ")
}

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
    let mut topics = session
        .list(v1::ListMasteryRequest { course: course.to_string(), user: user.into(), ..Default::default() })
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
            let percent = topic.percent.map_or_else(|| "–".into(), |percent| format!("{percent}%"));
            let answers = format!("{} of {}", topic.right, topic.answers);
            vec![text::clean(&topic.topic), level(topic).into(), percent, answers, describe_coursework(topic)]
        });
        let columns = [cut("topic"), keep("level"), keep("solves"), spare("right"), cut("assignments")];
        text::table(&columns, rows, "No levels yet. They come from quizzes, practice and assignments.")
    })
}

/// Converts a student's mastery of a topic to JSON.
pub fn topic_json(topic: &v1::TopicMastery) -> Value {
    json!({
        "topic": topic.topic, "answers": topic.answers, "right": topic.right, "percent": topic.percent,
        "level": topic.percent.map(|_| level(topic)),
        "answered_at": time((topic.answers > 0).then_some(topic.answered_at_ms)),
        "coursework": topic.coursework.iter().map(|work| json!({
            "assignment": work.assignment_slug, "percent": work.percent, "from_tests": work.from_tests,
        })).collect::<Value>(),
    })
}

/// Fetches the practice question that a student asked the tutor for. If the topic has none, any topic will do.
pub async fn question_for_chat(request: v1::PractiseRequest, session: &Session) -> Result<v1::PracticeQuestion> {
    let response = match session.call(request.clone()).await {
        Err(ClientError::Refused { .. }) if !request.topic.is_empty() => {
            crate::session::output::note("That topic has no practice questions, so the tutor tries another.");
            session.call(v1::PractiseRequest { topic: String::new(), ..request }).await
        }
        response => response,
    };
    Ok(response?.question.unwrap_or_default())
}

/// Converts a practice question to JSON.
pub fn question_json(asked: &v1::PracticeQuestion) -> Value {
    let question = asked.question.clone().unwrap_or_default();
    json!({
        "number": asked.number, "kind": kind_name(question.kind()), "prompt": question.prompt,
        "options": question.options, "topics": asked.topics, "seen_before": asked.seen_before,
        "difficulty": (asked.difficulty > 0).then_some(asked.difficulty), "no_harder": asked.no_harder,
        "case_sensitive": question.case_sensitive,
        "round": asked.round.as_deref().map(rounds::round_json), "retry": rounds::retry_json(asked.retry()),
    })
}

/// Describes a practice question's difficulty.
pub fn describe_difficulty(asked: &v1::PracticeQuestion) -> Option<String> {
    let reason = if asked.no_harder { ", no harder than your previous question" } else { "" };
    (asked.difficulty > 0).then(|| format!("difficulty {} of 5{reason}", asked.difficulty))
}

/// Formats a practice question as text, followed by the command for answering it.
pub fn describe_question(course: &str, asked: &v1::PracticeQuestion) -> String {
    let question = asked.question.clone().unwrap_or_default();
    let topics = (!asked.topics.is_empty()).then(|| text::clean(&asked.topics.join(", ")));
    let case = question.case_sensitive.then(|| "case-sensitive".to_owned());
    let place = asked.round.as_deref().map(rounds::describe_place);
    let facts: Vec<String> = topics.into_iter().chain(place).chain(describe_difficulty(asked)).chain(case).collect();
    let mut lines = vec![text::clean_body(&question.prompt)];
    lines.extend((!facts.is_empty()).then(|| format!("({})", facts.join("; "))));
    if !question.options.is_empty() {
        lines.extend(describe_options(&question, &v1::Answer::default()));
    }
    lines.extend(rounds::question_notes(asked).into_iter().map(str::to_owned));
    lines.push(format!("Answer it with `practice answer {course} {} …`.", asked.number));
    lines.join("\n")
}

/// Builds the search query for a passage that explains a wrongly answered question. Returns `None` if the answer was
/// right.
pub fn passage_query(asked: &v1::PracticeQuestion, answered: &v1::AnswerPracticeResponse) -> Option<String> {
    let result = answered.result.as_ref().filter(|result| !result.right)?;
    let prompt = asked.question.as_ref().map_or("", |question| question.prompt.as_str());
    // If there is feedback, leave the question's code out of the query. The feedback names the concept that the student
    // missed, whereas the code would only match similar code.
    let parts = lectern_documents::markdown::split_at_fence(prompt).filter(|_| !result.feedback.is_empty());
    let prompt = parts.map_or(prompt, |(before_code, _)| before_code);
    Some(format!("{}\n{prompt}\n{}", result.feedback, asked.topics.join(" ")))
}

/// Finds the passage of the course that explains a missed question. Without a tutor, falls back to the cluster's search
/// for the question's topic. A failure is only a warning, because the passage is optional.
pub async fn find_passage(session: &Session, course: &str, query: &str, topic: &str) -> Option<v1::Excerpt> {
    if let Ok(Ok(excerpt)) = tokio::time::timeout(PASSAGE_TIMEOUT, session.client().find_passage(course, query)).await {
        return excerpt;
    }
    let kinds = vec![v1::SearchKind::Material.into()];
    let request = v1::SearchRequest { query: topic.into(), course: course.into(), kinds, limit: 1 };
    let hit = session.client().call(request).await.or_warn("the course's materials")?.hits.pop()?;
    let words: String = hit.excerpt.iter().map(|part| part.text.as_str()).collect();
    let citation = v1::Citation {
        material_id: hit.id,
        material_slug: hit.slug,
        material_title: hit.title,
        pages: vec![hit.page.max(1)],
        ..Default::default()
    };
    let text = if words.is_empty() { words } else { format!("… {words} …") };
    Some(v1::Excerpt { citation: Some(citation), section: String::new(), text })
}

/// Returns a link to the section that a question was generated from, unless its material is hidden or deleted by now.
pub async fn source_passage(session: &Session, course: &str, source: &v1::ItemSource) -> Result<Option<v1::Excerpt>> {
    let materials = session.list(v1::ListMaterialsRequest::of(course)).await?;
    let Some(material) = materials.into_iter().find(|it| it.slug == source.material) else { return Ok(None) };

    let citation = v1::Citation {
        material_id: material.material_id,
        material_slug: material.slug,
        material_title: material.title,
        pages: vec![source.page.max(1)],
        heading: source.section.clone(),
        ..Default::default()
    };
    Ok(Some(v1::Excerpt { citation: Some(citation), section: source.section.clone(), text: source.section.clone() }))
}

/// Says where a passage is, such as `Notes 2, page 3`.
pub fn passage_location(excerpt: &v1::Excerpt) -> String {
    let citation = excerpt.citation.clone().unwrap_or_default();
    text::clean(&citation_label(&citation.material_title, &citation.pages))
}

/// Formats the passage that explains a missed question.
pub fn describe_passage(excerpt: &v1::Excerpt) -> Vec<String> {
    let body = text::clean_body(&excerpt.text);
    let quoted =
        body.lines().filter(|line| !line.starts_with("```")).map(|line| format!("  {line}").trim_end().to_owned());
    [String::new(), format!("Read again: {}", passage_location(excerpt))].into_iter().chain(quoted).collect()
}

/// Converts the result of a practice answer to JSON. `passage` explains a missed question.
pub fn answer_json(answered: &v1::AnswerPracticeResponse, passage: Option<&v1::Excerpt>) -> Value {
    json!({
        "passage": passage.map(|it| json!({"citation": it.citation.as_ref().map(json::citation), "text": it.text})),
        "result": answered.result.as_ref().map(quiz_json::result), "counted": answered.counted,
        "topics": answered.topics.iter().map(topic_json).collect::<Value>(),
        "round": answered.round.as_deref().map(rounds::round_json),
        "summary": answered.summary.as_deref().map(rounds::summary_json),
    })
}

/// Formats the result of a practice answer, followed by the student's mastery of the question's topics. `options` are
/// the question's answer choices.
pub fn describe_answer(answered: &v1::AnswerPracticeResponse, options: &[String]) -> Vec<String> {
    let mut lines = describe_result(&answered.result.clone().unwrap_or_default(), options, false);
    for topic in &answered.topics {
        let name = text::clean(&topic.topic);
        lines.push(match topic.percent {
            Some(percent) => format!("  {name}: {} ({percent}%)", level(topic)),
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

    #[test]
    fn new_question_shows_no_empty_answer() {
        let question = v1::Question { prompt: "What is 2 + 2?".into(), ..Default::default() };
        let asked = v1::PracticeQuestion { number: 5, question: Some(question), ..Default::default() };
        assert_eq!(describe_question("cs101", &asked), "What is 2 + 2?\nAnswer it with `practice answer cs101 5 …`.");
    }

    #[test]
    fn passage_query_prefers_feedback_to_code() {
        let question = v1::Question { prompt: "What is printed?\n```\nprint(n)\n```".into(), ..Default::default() };
        let asked = v1::PracticeQuestion { question: Some(question), ..Default::default() };
        let query = |right, feedback: &str| {
            let result = Some(v1::QuestionResult { right, feedback: feedback.into(), ..Default::default() });
            passage_query(&asked, &v1::AnswerPracticeResponse { result, ..Default::default() })
        };
        assert_eq!(query(true, "Yes."), None);
        assert!(query(false, "").unwrap().contains("print(n)"));
        assert!(!query(false, "A range excludes its end.").unwrap().contains("print(n)"));
    }
}
