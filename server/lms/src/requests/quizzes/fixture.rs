//! Test fixture for quizzes: a class with a question bank and one quiz.

use lectern_proto::POINT;
use lectern_proto::internal::v1::QuizAttemptRecord;
use lectern_proto::v1::{
    self, Answer, ItemContent, ItemKind, ItemOption, NumericAnswer, QuizEntry, QuizSettings, ResultsWhen,
    SubmissionType,
};

use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::store::prelude::*;

/// The quiz's time limit (half an hour).
pub(crate) const LIMIT_MS: i64 = HOUR_MS / 2;

/// Returns a two-point question of the given kind. The correct answers are:
///
/// * `Choice`: option 2.
/// * `Choices`: options 1 and 3, with partial credit.
/// * `Numeric`: 3.14, with a tolerance of 0.01.
/// * `ShortText`: "Ada Lovelace".
/// * `Ordering`: the options in their listed order.
pub(crate) fn item(kind: ItemKind) -> ItemContent {
    let options = |right: &[usize]| -> Vec<ItemOption> {
        let option = |at: usize| ItemOption {
            weight: 0,
            text: format!("{} {}", ["one", "two", "three", "four"][at], kind.as_str_name()),
            right: right.contains(&at),
            feedback: format!("about option {}", at + 1),
        };
        (0..4).map(option).collect()
    };
    let content = ItemContent {
        kind: kind.into(),
        prompt: format!("What about {}?", kind.as_str_name()),
        topics: vec!["loops".into()],
        difficulty: 2,
        points: 2 * POINT,
        feedback: "why it is so".into(),
        ..ItemContent::default()
    };
    match kind {
        ItemKind::Choice => ItemContent { options: options(&[1]), ..content },
        ItemKind::Choices => ItemContent { options: options(&[0, 2]), partial_credit: true, ..content },
        ItemKind::Ordering => ItemContent { options: options(&[]), partial_credit: true, ..content },
        ItemKind::Numeric => {
            ItemContent { numbers: vec![NumericAnswer { value: "3.14".into(), tolerance: "0.01".into() }], ..content }
        }
        ItemKind::ShortText => ItemContent { accepted: vec!["Ada Lovelace".into()], ..content },
        ItemKind::Essay | ItemKind::Unspecified => content,
    }
}

/// The kinds of questions 1 to 5 in the fixture's question bank.
pub(crate) const KINDS: [ItemKind; 5] =
    [ItemKind::Choice, ItemKind::Choices, ItemKind::Numeric, ItemKind::ShortText, ItemKind::Ordering];

pub(crate) fn single(item: u32) -> QuizEntry {
    QuizEntry { item, ..QuizEntry::default() }
}

/// Returns an entry that draws two-point questions from a topic, or from the whole bank if `topic` is empty.
pub(crate) fn draw(count: u32, topic: &str) -> QuizEntry {
    let pool = v1::ItemPool { draw: count, topic: topic.into(), ..v1::ItemPool::default() };
    QuizEntry { pool: Some(pool), points: 2 * POINT, ..QuizEntry::default() }
}

/// Returns a numeric question on the topic `sums`, which accepts `answer`.
pub(crate) fn variant(number: u32, answer: u32) -> ItemContent {
    ItemContent {
        prompt: format!("What is {number} + 0?"),
        topics: vec!["sums".into()],
        numbers: vec![NumericAnswer { value: answer.to_string(), tolerance: String::new() }],
        ..item(ItemKind::Numeric)
    }
}

pub(crate) fn settings(entries: Vec<QuizEntry>) -> QuizSettings {
    QuizSettings {
        entries,
        time_limit_seconds: u32::try_from(LIMIT_MS / 1000).unwrap(),
        scores: ResultsWhen::AfterAttempt.into(),
        answers: ResultsWhen::AfterAttempt.into(),
        ..QuizSettings::default()
    }
}

pub(crate) fn chosen(numbers: &[u32]) -> Answer {
    Answer { chosen: numbers.to_vec(), ..Answer::default() }
}

pub(crate) fn typed(text: &str) -> Answer {
    Answer { text: text.into(), ..Answer::default() }
}

/// Course `cs101` with five questions, and the published quiz `q1` that asks all of them.
///
/// The quiz allows two attempts of half an hour each. Its due date and its closing date are both an hour from now.
/// Grades are posted automatically, and scores and correct answers are shown after each attempt.
pub(crate) struct Exam {
    pub class: Class,
    pub id: String,
}

impl Exam {
    pub(crate) fn new() -> Self {
        let mut class = Class::new();
        add_items(&mut class, KINDS.map(item).to_vec()).unwrap();
        let closes = class.world.now_ms + HOUR_MS;
        let id = class.assignment("q1", 0, |it| {
            it.submission_types = vec![SubmissionType::Quiz.into()];
            it.post_manually = false;
            it.allowed_attempts = 2;
            it.lock_at_ms = Some(closes);
        });
        let mut exam = Self { class, id };
        exam.set(settings((1..=5).map(single).collect())).unwrap();
        exam
    }

    /// Returns an exam in which ada has begun her first attempt.
    pub(crate) fn started() -> Self {
        let mut exam = Self::new();
        exam.start("ada").unwrap();
        exam
    }

    /// Replaces the quiz's questions and settings.
    pub(crate) fn set(&mut self, settings: QuizSettings) -> RunResult<v1::SetQuizResponse> {
        let base_revision = self.quiz("tom").revision;
        self.class.send("tom", v1::SetQuizRequest { settings: Some(settings), base_revision, ..on("q1") })
    }

    pub(crate) fn quiz(&self, who: &str) -> v1::Quiz {
        self.class.ask(who, &v1::GetQuizRequest { ..on("q1") }).unwrap().quiz.unwrap()
    }

    pub(crate) fn start(&mut self, who: &str) -> RunResult<v1::StartQuizAttemptResponse> {
        self.start_with(who, "")
    }

    pub(crate) fn start_with(&mut self, who: &str, access_code: &str) -> RunResult<v1::StartQuizAttemptResponse> {
        self.class.send(who, v1::StartQuizAttemptRequest { access_code: access_code.into(), ..on("q1") })
    }

    pub(crate) fn save(
        &mut self,
        who: &str,
        (attempt, number): (u32, u32),
        answer: Answer,
        base_revision: u64,
    ) -> RunResult<v1::SaveAnswerResponse> {
        self.class.send(who, v1::SaveAnswerRequest { attempt, number, answer: Some(answer), base_revision, ..on("q1") })
    }

    pub(crate) fn finish(&mut self, who: &str, attempt: u32) -> RunResult<v1::QuizAttempt> {
        let done = self.class.send(who, v1::FinishQuizAttemptRequest { attempt, ..on("q1") });
        done.map(|done| done.attempt.unwrap())
    }

    /// Starts an attempt, saves `answers` for its first questions, and submits it.
    pub(crate) fn take(&mut self, who: &str, answers: &[Answer]) -> v1::QuizAttempt {
        let attempt = self.start(who).unwrap().attempt;
        for (answer, number) in answers.iter().zip(1..) {
            self.save(who, (attempt, number), answer.clone(), 0).unwrap();
        }
        self.finish(who, attempt).unwrap()
    }

    pub(crate) fn attempt(&self, who: &str, user: &str, attempt: u32) -> RunResult<v1::QuizAttempt> {
        let request = v1::GetQuizAttemptRequest { attempt, user: user.into(), ..on("q1") };
        self.class.ask(who, &request).map(|it| it.attempt.unwrap())
    }

    pub(crate) fn stored(&self, user: &str, attempt: u32) -> QuizAttemptRecord {
        let key = (AssignmentId::new(&self.id), &*self.class.world.user_id(user), attempt);
        self.class.world.store.get(tables::QuizAttempts, key).unwrap().unwrap()
    }

    pub(crate) fn grade(&self, user: &str) -> Option<lectern_proto::internal::v1::GradeRecord> {
        self.class.stored_grade("q1", user)
    }

    /// Changes the settings of the quiz's assignment.
    pub(crate) fn change_assignment(&mut self, edit: impl FnOnce(&mut v1::AssignmentSettings)) {
        self.class.change_settings(&self.id, edit);
    }

    /// Sets a student's override for the quiz.
    pub(crate) fn set_override(&mut self, user: &str, settings: v1::OverrideSettings) {
        self.class.set_override("q1", user, settings);
    }
}

pub(crate) fn add_items(class: &mut Class, items: Vec<ItemContent>) -> RunResult<v1::CreateItemsResponse> {
    class.send("tom", v1::CreateItemsRequest { items, drafted: false, ..cs101() })
}
