//! Has students submit without a break, and then checks that every acknowledged submission is stored exactly once.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_client::{Client, new_key, v1};
use serde::Serialize;
use tokio::task::JoinSet;

use crate::error::{Result, fail};
use crate::wait::{self, block_on};

const ASSIGNMENT: &str = "work";
/// A pause between a student's submissions that leaves a small machine time for the programs that watch.
pub const STEADY_PACE: Duration = Duration::from_millis(200);

/// The texts of submissions, by their ids.
type Texts = BTreeMap<String, String>;

/// Students who are submitting. Dropping it stops them.
pub struct Load {
    course: String,
    students: Vec<Client>,
    tally: Arc<Mutex<Tally>>,
    writers: JoinSet<()>,
}

#[derive(Default)]
struct Tally {
    acknowledged: Texts,
    /// The number of calls that got no answer.
    unknown: usize,
    last_answer: Option<Instant>,
    longest_pause: Duration,
    is_stopping: bool,
}

/// What became of the submissions. The names of the fields are part of `scripts/cluster drill --json`.
#[derive(Debug, Serialize)]
pub struct Outcome {
    acknowledged: usize,
    lost: usize,
    doubled: usize,
    unknown: usize,
    longest_pause_ms: u128,
}

impl Load {
    /// Enrols signed-in students in a new course, so that other courses stay as they are. Each then submits with `pause`
    /// between the attempts. Returns after the first acknowledgement.
    pub fn start(admin: &Client, students: Vec<Client>, pause: Duration) -> Result<Self> {
        let course = unique_name();
        block_on(create_course(admin, &course, &students))?;
        let tally = Arc::default();
        let mut writers = JoinSet::new();
        for student in &students {
            writers.spawn_on(write(student.clone(), course.clone(), pause, Arc::clone(&tally)), wait::RUNTIME.handle());
        }
        let load = Self { course, students, tally, writers };
        load.await_more(1)?;
        Ok(load)
    }

    pub fn acknowledged(&self) -> usize {
        lock(&self.tally).acknowledged.len()
    }

    /// Waits until `count` more submissions are acknowledged.
    pub fn await_more(&self, count: usize) -> Result {
        let wanted = self.acknowledged() + count;
        wait::until("submissions to be acknowledged", || Ok((self.acknowledged() >= wanted).then_some(())))
    }

    /// Stops the students, and reads back their submissions.
    pub fn finish(self) -> Result<Outcome> {
        lock(&self.tally).is_stopping = true;
        block_on(self.writers.join_all());
        let mut stored = Texts::new();
        for student in &self.students {
            block_on(read_back(student, &self.course, &mut stored))?;
        }
        Ok(Outcome::new(&lock(&self.tally), &stored))
    }
}

impl Outcome {
    fn new(tally: &Tally, stored: &Texts) -> Self {
        Self {
            acknowledged: tally.acknowledged.len(),
            lost: tally.acknowledged.iter().filter(|(id, text)| stored.get(*id) != Some(text)).count(),
            doubled: stored.len() - stored.values().collect::<BTreeSet<_>>().len(),
            unknown: tally.unknown,
            longest_pause_ms: tally.longest_pause.as_millis(),
        }
    }

    /// Returns the counts in a form that fits one line of an app.
    pub fn summary(&self) -> String {
        let Self { acknowledged, lost, doubled, longest_pause_ms, .. } = self;
        format!("{acknowledged} submissions, {lost} lost, {doubled} duplicated. Longest pause: {longest_pause_ms} ms.")
    }

    /// Fails if a submission was lost or stored twice.
    pub fn check(&self) -> Result {
        if self.lost + self.doubled == 0 {
            Ok(())
        } else {
            fail("the stored submissions differ from the acknowledged ones")
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { acknowledged, lost, doubled, longest_pause_ms, .. } = self;
        write!(
            formatter,
            "{acknowledged} submissions were acknowledged, {lost} lost, {doubled} doubled; the longest pause was \
             {longest_pause_ms} ms."
        )
    }
}

/// Returns a name for a course or an account that no earlier run has used.
pub fn unique_name() -> String {
    format!("drill-{}", &new_key().to_lowercase()[16..])
}

fn lock(tally: &Mutex<Tally>) -> MutexGuard<'_, Tally> {
    tally.lock().unwrap_or_else(PoisonError::into_inner)
}

async fn create_course(admin: &Client, course: &str, students: &[Client]) -> Result {
    let title = "Failover drill".into();
    admin
        .call(v1::CreateCourseRequest { slug: course.into(), code: course.into(), title, ..Default::default() })
        .await?;
    let state = Some(v1::CourseState::Available.into());
    admin.call(v1::UpdateCourseRequest { course: course.into(), state, ..Default::default() }).await?;
    let settings = Some(v1::AssignmentSettings {
        title: "Drill".into(),
        submission_types: vec![v1::SubmissionType::Text.into()],
        published: true,
        ..Default::default()
    });
    let slug = ASSIGNMENT.into();
    admin.call(v1::CreateAssignmentRequest { course: course.into(), slug, settings, ..Default::default() }).await?;
    for student in students {
        let user = student.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default().username;
        let r#type = v1::EnrollmentType::Student.into();
        admin.call(v1::EnrollRequest { course: course.into(), user, r#type, ..Default::default() }).await?;
    }
    Ok(())
}

async fn write(student: Client, course: String, pause: Duration, tally: Arc<Mutex<Tally>>) {
    let request = v1::SubmitRequest { course, assignment: ASSIGNMENT.into(), ..Default::default() };
    while !lock(&tally).is_stopping {
        let text = new_key();
        let answer = student.call(v1::SubmitRequest { text: text.clone(), ..request.clone() }).await;
        if let Ok(v1::SubmitResponse { submission: Some(submission), .. }) = answer {
            let mut tally = lock(&tally);
            tally.acknowledged.insert(submission.submission_id, text);
            let gap = tally.last_answer.replace(Instant::now()).map_or(Duration::ZERO, |last| last.elapsed());
            tally.longest_pause = tally.longest_pause.max(gap);
        } else {
            lock(&tally).unknown += 1;
        }
        tokio::time::sleep(pause).await;
    }
}

async fn read_back(student: &Client, course: &str, stored: &mut Texts) -> Result {
    let assignment = ASSIGNMENT.into();
    let mut request =
        v1::ListAttemptsRequest { course: course.into(), assignment, page_size: 500, ..Default::default() };
    loop {
        let page = student.call(request.clone()).await?;
        stored.extend(page.attempts.into_iter().map(|attempt| (attempt.submission_id, attempt.text)));
        if page.next_page_token.is_empty() {
            return Ok(());
        }
        request.page_token = page.next_page_token;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fails_unless_each_submission_is_stored_once() {
        let texts = |pairs: &[(&str, &str)]| pairs.iter().map(|&(id, text)| (id.into(), text.into())).collect();
        let tally = Tally { acknowledged: texts(&[("1", "a"), ("2", "b")]), ..Tally::default() };
        let judge = |stored: &[(&str, &str)]| {
            let outcome = Outcome::new(&tally, &texts(stored));
            (outcome.lost, outcome.doubled, outcome.check().is_ok())
        };
        assert_eq!(judge(&[("1", "a"), ("2", "b"), ("3", "unanswered")]), (0, 0, true));
        assert_eq!(judge(&[("1", "a")]), (1, 0, false));
        assert_eq!(judge(&[("1", "a"), ("2", "changed")]), (1, 0, false));
        assert_eq!(judge(&[("1", "a"), ("2", "b"), ("3", "b")]), (0, 1, false));
    }
}
