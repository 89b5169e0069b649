//! Simulates a student, who connects at a scheduled time, submits, and retries until the submission is acknowledged.

use std::time::{Duration, Instant, SystemTime};

use lectern_client::{Client, ClientError, ClientOptions, new_key, v1};

use super::unix_ms;
use crate::caller::{ASSIGNMENT, COURSE, text_of};
use crate::seeder::Person;

/// How long a student retries before giving up. The client library itself only retries for 30 seconds.
const SUBMIT_TIMEOUT: Duration = Duration::from_mins(3);
/// The percentage of students who submit after the deadline.
const LATE_PERCENT: u32 = 5;
/// The percentage of the submission window that lies before the deadline.
const DUE_PERCENT: u32 = 80;

/// The times at which the students start to submit. The submission rate rises until the deadline, and a few students
/// start after the deadline.
#[derive(Clone, Copy, Debug)]
pub struct Schedule {
    pub students: u32,
    pub window: Duration,
}

impl Schedule {
    /// Returns the deadline, relative to the start of the window.
    pub fn due(self) -> Duration {
        self.window * DUE_PERCENT / 100
    }

    /// Returns when student `number` (counted from 0) starts to submit, relative to the start of the window.
    pub fn start_of(self, number: u32) -> Duration {
        let on_time = self.students - self.students * LATE_PERCENT / 100;
        if number < on_time {
            // The number of students who have started grows with the square of the elapsed time.
            return self.due().mul_f64((f64::from(number) / f64::from(on_time)).sqrt());
        }
        let after = f64::from(number - on_time) / f64::from(self.students - on_time);
        self.due() + (self.window * (100 - DUE_PERCENT) / 100).mul_f64(after)
    }
}

/// A submission that the cluster acknowledged, with its timing.
pub struct AckedSubmission {
    pub person: Person,
    pub text: String,
    /// When the first request was sent, in Unix milliseconds on this machine's clock.
    pub began_ms: i64,
    /// When the acknowledgement arrived, in Unix milliseconds on this machine's clock.
    pub answered_ms: i64,
    pub answered: Instant,
    /// The time from connecting to the acknowledgement.
    pub latency: Duration,
    pub submission: v1::Submission,
}

/// Waits until `at`, then submits a text as `person`. Returns an error message if the submission isn't accepted.
pub async fn submit(person: Person, endpoints: String, at: Instant) -> Result<AckedSubmission, String> {
    tokio::time::sleep_until(at.into()).await;
    let (began, began_ms) = (Instant::now(), unix_ms(SystemTime::now()));
    let text = text_of(&person.username);
    let refused = |error: ClientError| format!("{}: {error}", person.username);
    let options = ClientOptions::new(endpoints.split(',')).with_token(Some(person.token.clone()));
    let client = Client::connect(options).map_err(refused)?;
    let (course, assignment) = (COURSE.into(), ASSIGNMENT.into());
    let request = v1::SubmitRequest { course, assignment, text: text.clone(), ..Default::default() };
    let key = new_key();
    let answer = loop {
        match client.call_with_key(&key, request.clone()).await {
            Ok(answer) => break answer,
            Err(error) if error.is_transient() && began.elapsed() < SUBMIT_TIMEOUT => {}
            Err(error) => return Err(refused(error)),
        }
    };
    let submission = answer.submission.ok_or_else(|| format!("{}: it was kept and not handed in", person.username))?;
    let (answered, answered_ms) = (Instant::now(), unix_ms(SystemTime::now()));
    Ok(AckedSubmission { person, text, began_ms, answered_ms, answered, latency: answered - began, submission })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn submission_rate_rises_until_deadline() {
        let schedule = Schedule { students: 10_000, window: Duration::from_mins(1) };
        let at: Vec<_> = (0..10_000).map(|number| schedule.start_of(number)).collect();
        assert!(at.is_sorted() && at[0].is_zero() && at[9_999] < schedule.window);
        let within = |from: u64, to: u64| {
            at.iter().filter(|at| (Duration::from_secs(from)..Duration::from_secs(to)).contains(*at)).count()
        };
        assert!(within(0, 10) < within(20, 30) && within(20, 30) < within(38, 48));
        assert_eq!(within(0, 48), 9_500);
    }
}
