//! Reads all acknowledged work back, and compares each score with the answer key.

use std::sync::Arc;
use std::time::Instant;

use lectern_client::{Client, v1};
use tokio::task::JoinSet;

use super::hall::Hall;
use super::paper::{self, SLUG, STARTER_FILES};
use super::record::Desk;
use crate::BenchResult;
use crate::deadline::read_back::{CONCURRENT_STUDENTS, SILENCE, check_submission};
use crate::deadline::site::Site;

/// What was checked, and what is wrong with it.
#[derive(Default)]
pub struct Findings {
    /// The answers and submissions that are stored as they were acknowledged.
    pub intact: usize,
    pub lost: Vec<String>,
    pub right_scores: usize,
    pub wrong_scores: Vec<String>,
}

impl Findings {
    pub fn is_clean(&self) -> bool {
        self.lost.is_empty() && self.wrong_scores.is_empty()
    }

    fn add(&mut self, student: u32, found: &Self) {
        let named = |problem: &String| format!("student {student}: {problem}");
        self.intact += found.intact;
        self.lost.extend(found.lost.iter().map(named));
        self.right_scores += found.right_scores;
        self.wrong_scores.extend(found.wrong_scores.iter().map(named));
    }
}

/// Checks every student's work. Work that can't be read counts as lost.
pub async fn read_back(site: &Site, hall: &Arc<Hall>) -> Findings {
    let mut findings = Findings::default();
    let students: Vec<u32> = (0..hall.scenario.students).collect();
    for batch in students.chunks(CONCURRENT_STUDENTS) {
        let began = Instant::now();
        let mut checks = JoinSet::new();
        for &student in batch {
            let client = site.admin.on_behalf_of(site.tokens[student as usize].clone());
            let hall = Arc::clone(hall);
            checks.spawn(async move { (student, Box::pin(check_student(&client, &hall, student)).await) });
        }

        for (student, checked) in checks.join_all().await {
            match checked {
                Ok(found) => findings.add(student, &found),
                Err(problem) => findings.lost.push(format!("student {student}: {problem}")),
            }
        }
        if !findings.lost.is_empty() && began.elapsed() > SILENCE {
            eprintln!("The cluster doesn't answer, so the remaining work is not checked.");
            break;
        }
    }
    findings
}

async fn check_student(client: &Client, hall: &Hall, student: u32) -> BenchResult<Findings> {
    let desk = hall.record().desk(student).clone();
    if desk.submission.is_some() {
        let copy = hall.home(student).join("copy");
        check_submission(client, desk.submission, STARTER_FILES, hall.work(student), copy).await?;
        return Ok(Findings { intact: 1, ..Findings::default() });
    }
    if desk.answers.is_empty() {
        return Ok(Findings::default());
    }

    let (course, _) = hall.scenario.term().due_next();
    let request = v1::GetQuizAttemptRequest { course: course.clone(), assignment: SLUG.into(), ..Default::default() };
    let attempt = client.call(request).await?.attempt.unwrap_or_default();
    let assignment = client.call(v1::GetAssignmentRequest { course, assignment: SLUG.into() }).await?.assignment;
    let grade = assignment.and_then(|it| it.mine?.score);
    Ok(compare(student, &desk, &attempt, grade))
}

/// Compares what a student's app was told with the stored attempt and grade.
fn compare(student: u32, desk: &Desk, attempt: &v1::QuizAttempt, grade: Option<i64>) -> Findings {
    let mut findings = Findings::default();
    for (number, acknowledged) in &desk.answers {
        // Picking two options takes two saves, and the second may have been stored without an acknowledgement.
        let has_answer = |question: &v1::Question| {
            question.answer.as_ref().is_some_and(|it| it == acknowledged || *it == paper::answer_of(student, question))
        };
        if attempt.questions.iter().any(|question| question.number == *number && has_answer(question)) {
            findings.intact += 1;
        } else {
            findings.lost.push(format!("answer {number} is missing or differs"));
        }
    }

    // An interrupted run leaves attempts without a score.
    if attempt.state() == v1::QuizAttemptState::InProgress && desk.score.is_none() {
        return findings;
    }
    let deserved = paper::score(&attempt.questions);
    let stored = attempt.score;
    let shown = desk.score;
    if stored == Some(deserved) && grade == stored && shown.is_none_or(|score| score == deserved) {
        findings.right_scores += 1;
    } else {
        findings.wrong_scores.push(format!("deserved {deserved}; attempt {stored:?}, grade {grade:?}, app {shown:?}"));
    }
    findings
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    const SCORE: Option<i64> = Some(3 * POINT);

    fn typed(text: &str) -> v1::Answer {
        v1::Answer { chosen: Vec::new(), text: text.into() }
    }

    /// Returns the numbers of lost answers and of wrong scores, after `change` to an attempt with one right answer.
    fn faults(grade: Option<i64>, change: impl FnOnce(&mut Desk, &mut v1::QuizAttempt)) -> (usize, usize) {
        let question = v1::Question {
            number: 1,
            kind: v1::ItemKind::Numeric.into(),
            prompt: "Consider case 7".into(),
            answer: Some(typed("7")),
            ..Default::default()
        };
        let mut attempt = v1::QuizAttempt { questions: vec![question], score: SCORE, ..Default::default() };
        let mut desk = Desk { answers: [(1, typed("7"))].into(), score: SCORE, ..Desk::default() };
        change(&mut desk, &mut attempt);

        let findings = compare(0, &desk, &attempt, grade);
        (findings.lost.len(), findings.wrong_scores.len())
    }

    #[test]
    fn finds_lost_answers() {
        assert_eq!(faults(SCORE, |_, _| {}), (0, 0));
        assert_eq!(faults(SCORE, |_, stored| stored.questions[0].answer = None), (1, 1));
        assert_eq!(faults(SCORE, |_, stored| stored.questions[0].answer = Some(typed("8"))), (1, 1));
        assert_eq!(faults(SCORE, |_, stored| stored.questions.clear()), (1, 1));
    }

    #[test]
    fn finds_wrong_scores() {
        assert_eq!(faults(None, |_, _| {}), (0, 1));
        assert_eq!(faults(SCORE, |_, stored| stored.score = Some(0)), (0, 1));
        assert_eq!(faults(SCORE, |desk, _| desk.score = Some(0)), (0, 1));
    }
}
