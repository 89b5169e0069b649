//! Fixtures for the course's question bank and for a quiz that students have taken.

use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, QuizAttemptState};
use lectern_proto::{POINT, v1};

use super::data::import_row;
use super::{HOUR, NOW, person};
use crate::assignments::blueprint::Blueprint;
use crate::quizzes::bank;
use crate::quizzes::quiz::QuizResults;
use crate::ui::import::Preview;

/// Returns three questions: one multiple-choice, one numeric and one short-text.
pub fn items() -> Vec<v1::Item> {
    let content = |kind: ItemKind, prompt: &str, topics: &[&str]| ItemContent {
        kind: kind.into(),
        prompt: prompt.into(),
        topics: topics.iter().map(|it| (*it).to_owned()).collect(),
        difficulty: 2,
        points: 2 * POINT,
        ..ItemContent::default()
    };
    let option = |text: &str, right| ItemOption { text: text.into(), right, ..ItemOption::default() };
    let choice = ItemContent {
        options: vec![option("never", false), option("three times", true)],
        ..content(ItemKind::Choice, "How often does `for i in range(3)` run?", &["loops"])
    };
    let number = v1::NumericAnswer { value: "3.14".into(), tolerance: "0.01".into() };
    let numeric = ItemContent {
        numbers: vec![number],
        ..content(ItemKind::Numeric, "How long is a circle of diameter 1?", &["numbers", "circles"])
    };
    let text = ItemContent {
        accepted: vec!["Ada Lovelace".into()],
        ..content(ItemKind::ShortText, "Who wrote the first program?", &[])
    };
    let item = |(number, content): (u32, ItemContent)| v1::Item {
        item_id: format!("item-{number}"),
        number,
        version: 1,
        content: Some(content),
        created_at_ms: NOW - HOUR,
        changed_at_ms: NOW - HOUR,
        ..v1::Item::default()
    };
    (1..).zip([choice, numeric, text]).map(item).collect()
}

/// Returns the results of a quiz made of the three questions from `items`.
pub fn results() -> QuizResults {
    let settings = v1::QuizSettings {
        entries: (1..=3).map(|item| v1::QuizEntry { item, points: 2 * POINT, ..Default::default() }).collect(),
        time_limit_seconds: 1_800,
        keep: v1::KeepScore::Highest.into(),
        scores: v1::ResultsWhen::AfterAttempt.into(),
        answers: v1::ResultsWhen::AfterClose.into(),
        ..Default::default()
    };
    let quiz = v1::Quiz {
        course_slug: "cs101".into(),
        slug: "quiz1".into(),
        title: "Loops and numbers".into(),
        settings: Some(settings),
        revision: 3,
        questions: 3,
        points_possible: 6 * POINT,
        ..Default::default()
    };
    let attempt = |student: usize, state: QuizAttemptState, score: Option<i64>| v1::QuizAttempt {
        student: Some(person(student)),
        attempt: 1,
        state: state.into(),
        score: score.map(|score| score * POINT),
        questions_total: 3,
        questions_answered: 2,
        points_possible: 6 * POINT,
        timed_out: student == 2,
        ..Default::default()
    };
    let statistics = |item: u32, prompt: &str, right: u32, discrimination, chosen: &[u32]| v1::ItemStatistics {
        item,
        version: 1,
        prompt: prompt.into(),
        asked: 12,
        answered: 11,
        right,
        discrimination,
        chosen: chosen.to_vec(),
        options: ["never", "three times"].into_iter().take(chosen.len()).map(String::from).collect(),
        ..Default::default()
    };
    QuizResults {
        quiz,
        attempts: vec![
            attempt(0, QuizAttemptState::Complete, Some(6)),
            attempt(1, QuizAttemptState::InProgress, None),
            attempt(2, QuizAttemptState::Complete, Some(2)),
        ],
        statistics: v1::GetItemStatisticsResponse {
            attempts: 12,
            mean: 38_333,
            points_possible: 6 * POINT,
            waits_for_marking: 0,
            draws: Vec::new(),
            items: vec![
                statistics(1, "How often does `for i in range(3)` run?", 9, Some(4_210), &[2, 9]),
                statistics(2, "How long is a circle of diameter 1?", 3, Some(-812), &[]),
                statistics(3, "Who wrote the first program?", 11, None, &[]),
            ],
        },
    }
}

/// Returns a completed quiz attempt with one wrong answer.
pub fn attempt(user: &str, attempt: u32) -> v1::QuizAttempt {
    let question = v1::Question {
        number: 1,
        kind: ItemKind::Choice.into(),
        prompt: "How often does `for i in range(3)` run?".into(),
        options: vec!["never".into(), "three times".into()],
        points: 2 * POINT,
        answer: Some(v1::Answer { chosen: vec![1], text: String::new() }),
        result: Some(v1::QuestionResult { right_options: vec![2], ..Default::default() }),
        ..Default::default()
    };
    v1::QuizAttempt {
        student: Some(v1::PersonRef { username: user.into(), ..Default::default() }),
        attempt,
        state: QuizAttemptState::Complete.into(),
        started_at_ms: NOW - HOUR,
        score: Some(0),
        questions_total: 1,
        questions_answered: 1,
        points_possible: 2 * POINT,
        questions: vec![question],
        ..Default::default()
    }
}

/// Returns the preview of a question import. One question is added, and one is skipped because its kind is unsupported.
pub fn preview(course: &str, topics: &[String]) -> Preview<v1::CreateItemsRequest> {
    let item = ItemContent { topics: topics.to_vec(), ..items().swap_remove(0).content.unwrap_or_default() };
    Preview {
        rows: vec![
            import_row(0, v1::ImportAction::Create, "choice", &item.prompt),
            import_row(9, v1::ImportAction::Unspecified, "", "an essay is handed in, and not asked in a quiz"),
        ],
        counts: vec![(1, "added"), (1, "left out")],
        change: bank::add(course, vec![item]),
    }
}

/// Returns how well the students are doing in each of three topics.
pub fn topics() -> Vec<v1::TopicStanding> {
    let topic = |topic: &str, (students, struggling, secure), percent, right| v1::TopicStanding {
        topic: topic.into(),
        answers: 84,
        right,
        students,
        struggling,
        secure,
        percent,
    };
    vec![
        topic("recursion", (12, 7, 1), Some(38), 31),
        topic("loops", (14, 2, 6), Some(67), 55),
        topic("lists", (0, 0, 0), None, 3),
    ]
}

/// Returns the quiz `quiz1` with its questions.
pub fn blueprint() -> Blueprint {
    let assignment = v1::Assignment { slug: "quiz1".into(), ..super::data::assignments().remove(0) };
    Blueprint { assignment, quiz: Some(results().quiz), bank: items(), ..Default::default() }
}
