//! What the exam asks, and its answer key. The key works from what a student sees, and shares no code with the server's
//! scoring.

use lectern_client::v1::{self, Answer, ItemKind, Question};
use lectern_client::{Client, now_ms};
use lectern_proto::POINT;
use lectern_tests::Person;

use crate::BenchResult;
use crate::history::prose;

pub const SLUG: &str = "midterm";
pub const TITLE: &str = "Midterm";
pub const ACCESS_CODE: &str = "heron";
pub const CORRECTION: &str = "The list may be empty.";
/// The number of questions in an attempt.
pub const QUESTIONS: u32 = 40;
pub const STARTER_FILES: usize = 5;
const STARTER_FILE_BYTES: usize = 2_048;
/// The exam closes before any homework is due, so the home lists it first.
const OPEN_MINUTES: i64 = 30;

/// The first kind is worth one point, the second two, and so on. Essays are left out, because they wait for a grader.
const KINDS: [ItemKind; 5] =
    [ItemKind::Choice, ItemKind::Choices, ItemKind::Numeric, ItemKind::ShortText, ItemKind::Ordering];
const DRAWN_OF_EACH_KIND: u32 = QUESTIONS / 5;
const POOL_SIZE: u32 = 3 * DRAWN_OF_EACH_KIND;
const OPTIONS: [&str; 4] = ["the first step", "the second step", "the third step", "the last step"];

/// Creates the quiz. It draws and shuffles each student's questions, and shows the score when their time is up.
pub async fn create_quiz(staff: &Client, course: &str, seconds: u32) -> BenchResult<()> {
    let items = KINDS.into_iter().flat_map(|kind| (1..=POOL_SIZE).map(move |number| item(kind, number))).collect();
    staff.call(v1::CreateItemsRequest { course: course.into(), items, ..Default::default() }).await?;

    let closes_at_ms = Some(now_ms() + OPEN_MINUTES * 60_000);
    let settings = Some(v1::AssignmentSettings {
        title: TITLE.into(),
        due_at_ms: closes_at_ms,
        lock_at_ms: closes_at_ms,
        submission_types: vec![v1::SubmissionType::Quiz.into()],
        allowed_attempts: 1,
        published: true,
        ..Default::default()
    });
    let create =
        v1::CreateAssignmentRequest { course: course.into(), slug: SLUG.into(), settings, ..Default::default() };
    staff.call(create).await?;

    let entry = |kind| {
        let pool = v1::ItemPool { draw: DRAWN_OF_EACH_KIND, topic: topic(kind), ..Default::default() };
        v1::QuizEntry { item: 0, pool: Some(pool), points: points(kind) }
    };
    let settings = Some(v1::QuizSettings {
        entries: KINDS.map(entry).into(),
        shuffle_questions: true,
        shuffle_options: true,
        time_limit_seconds: seconds,
        scores: v1::ResultsWhen::AfterAttempt.into(),
        exam: true,
        access_code: ACCESS_CODE.into(),
        ..Default::default()
    });
    staff
        .call(v1::SetQuizRequest { course: course.into(), assignment: SLUG.into(), settings, ..Default::default() })
        .await?;
    Ok(())
}

/// Creates the programming exam, with its starter files.
pub fn create_task(staff: &Person, course: &str, seconds: u32) {
    for number in 0..STARTER_FILES {
        let (name, content) = starter_file(number);
        staff.write(&format!("starter/{name}"), content);
    }

    let content = format!("--title {TITLE} --points 40 --description '{}' --starter starter", prose(2_000));
    let rules = format!("--time-limit {seconds}s --closes +{OPEN_MINUTES}m --access-code {ACCESS_CODE} --exam");
    staff.run_line(&format!("assignment create {course}/{SLUG} {content} {rules}")).ok();
}

/// Returns a starter file's name and content.
pub fn starter_file(number: usize) -> (String, String) {
    (format!("part{number}.py"), format!("# Part {number}. {}\n", prose(STARTER_FILE_BYTES)))
}

fn item(kind: ItemKind, number: u32) -> v1::ItemContent {
    let options = |right_ones: usize| {
        let option = |(at, text): (usize, &str)| v1::ItemOption {
            text: text.into(),
            right: at < right_ones,
            ..Default::default()
        };
        OPTIONS.into_iter().enumerate().map(option).collect::<Vec<_>>()
    };
    let mut item = v1::ItemContent {
        kind: kind.into(),
        prompt: format!("{} Consider case {number}", prose(248)),
        topics: vec![topic(kind)],
        difficulty: 3,
        points: points(kind),
        ..Default::default()
    };

    match kind {
        ItemKind::Choice => item.options = options(1),
        ItemKind::Choices => item.options = options(2),
        ItemKind::Ordering => item.options = options(0),
        ItemKind::Numeric => item.numbers.push(v1::NumericAnswer { value: number.to_string(), ..Default::default() }),
        _ => item.accepted.push(format!("case {number}")),
    }
    item
}

fn topic(kind: ItemKind) -> String {
    format!("week{}", i32::from(kind))
}

fn points(kind: ItemKind) -> i64 {
    KINDS.into_iter().zip(1_i64..).find(|(other, _)| *other == kind).map_or(0, |(_, points)| points * POINT)
}

/// Returns what a student answers. Every fourth answer is wrong.
pub fn answer_of(student: u32, question: &Question) -> Answer {
    answer(question, !(student + question.number).is_multiple_of(4))
}

/// Returns the score that the saved answers deserve.
pub fn score(questions: &[Question]) -> i64 {
    let is_right = |question: &&Question| question.answer == Some(answer(question, true));
    questions.iter().filter(is_right).map(|question| points(question.kind())).sum()
}

fn answer(question: &Question, is_right: bool) -> Answer {
    let position = |text: &str| question.options.iter().zip(1_u32..).find(|(it, _)| *it == text).map(|(_, at)| at);
    let mut chosen: Vec<u32> = OPTIONS.into_iter().filter_map(position).collect();
    let mut case = question.prompt.split_whitespace().next_back().unwrap_or_default();
    if !is_right {
        chosen.reverse();
        case = "0";
    }

    let mut text = String::new();
    match question.kind() {
        ItemKind::Choice => chosen.truncate(1),
        ItemKind::Choices => {
            chosen.truncate(2);
            chosen.sort_unstable();
        }
        ItemKind::Ordering => {}
        ItemKind::Numeric => text = case.into(),
        _ => text = format!("case {case}"),
    }
    Answer { chosen, text }
}
