//! Sends email through the institution's mail server. Only the leader sends.
//!
//! Recipients and subjects are derived from the replicated state (`lectern_lms::mail`). The state also records which
//! emails have been sent. There is no in-memory queue, so a new leader continues where the previous one stopped. An
//! email that was sent but not recorded is sent again with the same Message-ID.

mod check;
mod compose;
mod rejection;
mod settings;
mod smtp;

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_lms::Store;
use lectern_lms::mail::{self, Email, MailTask};
use lectern_lms::prelude::*;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{DoneMailMark, NoteMail, SentMail};
use tokio::time::Instant;

use crate::node::{Node, NodeError};
pub(crate) use check::{HELP, MailCommand};
use rejection::DeliveryError;
pub use settings::{MailSecurity, MailSettings};
use smtp::SmtpClient;

/// How often to check for emails to send.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often to check for upcoming due dates.
const REMINDER_INTERVAL: Duration = Duration::from_mins(10);
/// The maximum backoff after a mail server failure.
const MAX_BACKOFF: Duration = Duration::from_mins(10);
/// The delay before the first retry of an email that the server rejected temporarily. The delay quadruples with each
/// attempt. Retries continue until the event that the email announces is too old to report. That leaves enough time for
/// a mail server's daily quota to reset.
const FIRST_RETRY_DELAY: Duration = Duration::from_mins(1);
const MAX_RETRY_DELAY: Duration = Duration::from_hours(1);
/// How often to recount the recipient addresses that the mail server has refused. Only applies while the count is above
/// zero.
const RECOUNT_INTERVAL: Duration = Duration::from_secs(10);

/// Why a round of sending ended early.
#[derive(Debug, thiserror::Error)]
enum RoundError {
    /// The mail server is unavailable.
    #[error("{0}")]
    Server(String),
    /// The cluster is unavailable, or this node is no longer the leader.
    #[error(transparent)]
    Node(#[from] NodeError),
    /// The state could not be read.
    #[error("{0}")]
    State(String),
}

/// Runs the mail loop until the node stops. Emails are only sent while this node is the leader.
pub(crate) async fn run(node: Node, settings: MailSettings) {
    let mut mailer = Mailer {
        node,
        smtp: SmtpClient::new(settings.clone()),
        settings,
        retries: BTreeMap::new(),
        deferred_tasks: BTreeMap::new(),
        last_rejection: String::new(),
        has_delivered: false,
        next_reminder_check: Instant::now(),
        refused: None,
    };
    let mut pause = POLL_INTERVAL;
    loop {
        tokio::time::sleep(pause).await;
        let node = &mailer.node;
        if node.leading_term().is_none() {
            mailer.retries.clear();
            mailer.deferred_tasks.clear();
            node.set_mail_notice(String::new());
            pause = POLL_INTERVAL;
            continue;
        }
        pause = match mailer.round().await {
            Ok(()) => POLL_INTERVAL,
            Err(RoundError::Server(problem)) => {
                tracing::warn!(problem, "mail waits");
                mailer.node.set_mail_notice(format!("mail waits: {problem}"));
                next_pause(pause, mailer.has_delivered)
            }
            Err(problem) => {
                tracing::debug!(%problem, "mail waits");
                POLL_INTERVAL
            }
        };
    }
}

/// Returns how long to wait after a mail server failure, given the previous `pause`.
///
/// The pause normally grows with each failure. But if some mail was delivered just before the failure, the server is
/// probably enforcing a rate limit. The pause is then reset, so that sending resumes soon after the limit allows it.
fn next_pause(pause: Duration, has_delivered: bool) -> Duration {
    if has_delivered { POLL_INTERVAL } else { (pause + pause / 4 + POLL_INTERVAL).min(MAX_BACKOFF) }
}

/// The leader's in-memory state for sending email.
struct Mailer {
    node: Node,
    settings: MailSettings,
    smtp: SmtpClient,
    /// The attempt count and next retry time of each temporarily rejected email, keyed by user id and mail id.
    retries: BTreeMap<(String, String), (u32, Instant)>,
    /// The tasks whose remaining emails are all waiting for a retry. Each task maps to the time of its earliest retry.
    deferred_tasks: BTreeMap<MailTask, Instant>,
    /// The latest temporary rejection, for the operators' notice.
    last_rejection: String,
    /// True if the current round has delivered an email.
    has_delivered: bool,
    next_reminder_check: Instant,
    /// The cached number of refused addresses and when they were counted, or `None` if they need to be recounted.
    refused: Option<(usize, Instant)>,
}

impl Mailer {
    /// Sends all pending emails, then closes the connection to the mail server.
    async fn round(&mut self) -> Result<(), RoundError> {
        self.has_delivered = false;
        let done = self.send_all().await;
        self.smtp.close().await;
        done
    }

    async fn send_all(&mut self) -> Result<(), RoundError> {
        if !self.query(|store, _| Ok(mail::has_started(store)?)).await? {
            self.note(NoteMail { begins: true, ..NoteMail::default() }).await?;
        }
        let delay_ms = i64::try_from(self.settings.delay_seconds * 1000).unwrap_or(i64::MAX);
        let mut after = None;
        loop {
            let last = after.clone();
            let tasks = self
                .query(move |store, now_ms| Ok(mail::tasks(store, now_ms.saturating_sub(delay_ms), last.as_ref())?));
            let tasks = tasks.await?;
            let Some(last) = tasks.last().cloned() else { break };
            for task in tasks {
                if self.deferred_tasks.get(&task).is_some_and(|until| *until > Instant::now()) {
                    continue;
                }
                self.deferred_tasks.remove(&task);
                if let Some(next) = self.run_task(&task).await? {
                    self.deferred_tasks.insert(task, next);
                    continue;
                }
                let MailTask { course_id, subject, last_index } = task;
                let done = vec![DoneMailMark { course_id: course_id.into(), subject, last_index }];
                self.note(NoteMail { done, ..NoteMail::default() }).await?;
            }
            after = Some(last);
        }
        if Instant::now() >= self.next_reminder_check {
            self.send_reminders().await?;
            (self.next_reminder_check, self.refused) = (Instant::now() + REMINDER_INTERVAL, None);
            // Forget retries that are long overdue. Their emails no longer need sending, or they would have been
            // retried by now.
            self.retries.retain(|_, (_, next)| next.elapsed() < MAX_RETRY_DELAY);
            self.deferred_tasks.retain(|_, next| next.elapsed() < MAX_RETRY_DELAY);
        }
        self.update_notice().await
    }

    /// Tells the operators about rejected emails and refused addresses.
    async fn update_notice(&mut self) -> Result<(), RoundError> {
        let refused = match self.refused {
            Some((count, at)) if count == 0 || at.elapsed() < RECOUNT_INTERVAL => (count, at),
            _ => (self.query(|store, _| Ok(mail::count_refused_addresses(store)?)).await?, Instant::now()),
        };
        self.refused = Some(refused);
        let notice = match refused.0 {
            _ if self.retries.values().any(|(_, next)| next.elapsed() < REMINDER_INTERVAL) => {
                format!("some mail waits, because the mail server rejected it: {}", self.last_rejection)
            }
            0 => String::new(),
            count => format!(
                "the mail server refuses the addresses of {count} accounts: `lectern-instructor account refused` lists them"
            ),
        };
        self.node.set_mail_notice(notice);
        Ok(())
    }

    async fn send_reminders(&mut self) -> Result<(), RoundError> {
        let mut after = String::new();
        loop {
            let last = after.clone();
            let (tasks, next) =
                self.query(move |store, now_ms| mail::reminders(store, now_ms, CourseId::new(&last))).await?;
            for task in tasks {
                self.run_task(&task).await?;
            }
            match next {
                Some(course_id) => after = course_id,
                None => return Ok(()),
            }
        }
    }

    /// Sends a task's emails. Returns the time of the next retry, or `None` if no emails remain.
    async fn run_task(&mut self, task: &MailTask) -> Result<Option<Instant>, RoundError> {
        let (mut after, mut retry_at) = (String::new(), None::<Instant>);
        loop {
            let (wanted, last) = (task.clone(), after.clone());
            let (emails, next) =
                self.query(move |store, now_ms| mail::emails(store, now_ms, &wanted, UserId::new(&last))).await?;
            for email in &emails {
                if let Some(next) = self.send(email).await? {
                    retry_at = Some(retry_at.map_or(next, |retry_at| retry_at.min(next)));
                }
            }
            match next {
                Some(user_id) => after = user_id,
                None => return Ok(retry_at),
            }
        }
    }

    /// Sends an email and records the result in the replicated state. If the mail server rejects the email temporarily,
    /// returns the time of the next retry.
    async fn send(&mut self, email: &Email) -> Result<Option<Instant>, RoundError> {
        let key = (email.user.user_id.clone(), email.mail_id.clone());
        let (tries, next) = self.retries.get(&key).copied().unwrap_or((0, Instant::now()));
        if next > Instant::now() {
            return Ok(Some(next));
        }
        let delivered = match compose::message(email, &self.settings) {
            Ok(message) => self.smtp.deliver(&message).await,
            Err(problem) => Err(DeliveryError::Refused(problem)),
        };
        let refusal = match delivered {
            Ok(()) => {
                self.has_delivered = true;
                String::new()
            }
            Err(DeliveryError::Server(problem)) => return Err(RoundError::Server(problem)),
            Err(DeliveryError::Temporary(problem)) => {
                tracing::warn!(user = email.user.user_id, problem, "a mail is tried again later");
                self.last_rejection = problem;
                let pause = FIRST_RETRY_DELAY.saturating_mul(4_u32.saturating_pow(tries)).min(MAX_RETRY_DELAY);
                let next = Instant::now() + pause;
                self.retries.insert(key, (tries + 1, next));
                return Ok(Some(next));
            }
            Err(DeliveryError::Refused(problem)) => {
                tracing::warn!(user = email.user.user_id, problem, "the mail server refuses an address");
                self.refused = None;
                problem
            }
        };
        self.retries.remove(&key);
        let sent = SentMail {
            user_id: email.user.user_id.clone(),
            mail_id: email.mail_id.clone(),
            at_ms: email.at_ms,
            address: email.user.email.clone(),
            refusal,
        };
        self.note(NoteMail { sent: vec![sent], ..NoteMail::default() }).await?;
        Ok(None)
    }

    async fn query<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Store, i64) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, RoundError> {
        self.node.read(query).await?.map_err(|failure| RoundError::State(format!("{failure:?}")))
    }

    async fn note(&self, note: NoteMail) -> Result<(), RoundError> {
        Ok(self.node.propose_internal(Body::NoteMail(note)).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates a server that accepts five emails a minute, so 300 emails need at least an hour.
    #[test]
    fn backoff_adds_little_delay_under_rate_limit() {
        let (mut now, mut pause, mut sent_at) = (Duration::ZERO, POLL_INTERVAL, Vec::<Duration>::new());
        while sent_at.len() < 300 {
            let recent = sent_at.iter().filter(|at| **at + Duration::from_mins(1) > now).count();
            sent_at.extend(std::iter::repeat_n(now, 5 - recent));
            pause = next_pause(pause, recent < 5);
            now += pause;
        }
        assert!(now < Duration::from_mins(75), "{now:?}");
    }
}
