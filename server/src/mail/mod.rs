//! Mail through the institution's server, sent by the node that leads.
//!
//! Recipients and subjects are derived from the state (`lectern_lms::mail`), which also records sent mail. So nothing
//! waits in memory, and another leader continues where this one stopped. Mail that was sent and not recorded is sent
//! again, with the same Message-ID.

mod check;
mod compose;
mod post;
mod settings;

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_lms::mail::{self, Letter, MailTask};
use lectern_lms::{Store, levels};
use lectern_proto::internal::v1::{DoneMailMark, NoteMail, SentMail, command::Body};
use tokio::time::Instant;

use crate::node::{Node, NodeError};
pub(crate) use check::{HELP, MailCommand};
use post::{Post, Trouble};
pub use settings::{MailSecurity, MailSettings};

/// Between two looks at what is to be sent, and between two at what is due soon.
const INTERVAL: Duration = Duration::from_secs(1);
const REMINDERS: Duration = Duration::from_mins(10);
/// The longest pause after the mail server failed. It begins with [`INTERVAL`] and doubles.
const LONGEST_PAUSE: Duration = Duration::from_mins(10);
/// The pause before a letter is tried again that the server did not take for now. It becomes four times as long with each try.
const FIRST_RETRY: Duration = Duration::from_mins(1);
const LONGEST_RETRY: Duration = Duration::from_hours(6);
/// After so many tries, which take a day, an address counts as refused.
const TRIES: u32 = 8;
/// Letters that wait for another try. When there are more, all begin again.
const WAITING: usize = 10_000;

/// Why a round of sending ended early.
#[derive(Debug, thiserror::Error)]
enum Stopped {
    /// The mail server cannot be used now.
    #[error("{0}")]
    Server(String),
    /// The cluster cannot be asked, or this node no longer leads.
    #[error(transparent)]
    Node(#[from] NodeError),
    /// The state could not be read.
    #[error("{0}")]
    State(String),
}

/// Sends mail while this node leads, until it stops.
pub(crate) async fn keep(node: Node, settings: MailSettings) {
    let (waiting, resting) = (BTreeMap::new(), BTreeMap::new());
    let mut mailer = Mailer { node, settings, waiting, resting, reminders: Instant::now(), refused: None };
    let mut pause = INTERVAL;
    loop {
        tokio::time::sleep(pause).await;
        let node = &mailer.node;
        if node.leading_term().is_none() || node.feature_level() < levels::MAIL {
            mailer.waiting.clear();
            mailer.resting.clear();
            node.set_mail_notice(String::new());
            pause = INTERVAL;
            continue;
        }
        pause = match mailer.round().await {
            Ok(()) => INTERVAL,
            Err(Stopped::Server(problem)) => {
                tracing::warn!(problem, "mail waits");
                mailer.node.set_mail_notice(format!("mail waits: {problem}"));
                (pause * 2).min(LONGEST_PAUSE)
            }
            Err(problem) => {
                tracing::debug!(%problem, "mail waits");
                INTERVAL
            }
        };
    }
}

/// A leader's notes on the mail that it sends.
struct Mailer {
    node: Node,
    settings: MailSettings,
    /// Tries, and the time of the next one, of letters that the server did not take for now: by person and subject.
    waiting: BTreeMap<(String, String), (u32, Instant)>,
    /// Tasks of which nothing but such letters is left, and when the next of them is tried.
    resting: BTreeMap<MailTask, Instant>,
    /// When due dates are looked at next.
    reminders: Instant,
    /// How many addresses are refused; `None` when they are to be counted again.
    refused: Option<usize>,
}

impl Mailer {
    /// Sends all that is to be sent now.
    async fn round(&mut self) -> Result<(), Stopped> {
        let mut post = Post::new(self.settings.clone());
        let done = self.send_all(&mut post).await;
        post.close().await;
        done
    }

    async fn send_all(&mut self, post: &mut Post) -> Result<(), Stopped> {
        if !self.ask(|store, _| Ok(mail::is_begun(store)?)).await? {
            self.note(NoteMail { begins: true, ..NoteMail::default() }).await?;
        }
        let delay_ms = i64::try_from(self.settings.delay_seconds * 1000).unwrap_or(i64::MAX);
        let mut after = None;
        loop {
            let last = after.clone();
            let tasks =
                self.ask(move |store, now_ms| Ok(mail::tasks(store, now_ms.saturating_sub(delay_ms), last.as_ref())?));
            let tasks = tasks.await?;
            let Some(last) = tasks.last().cloned() else { break };
            for task in tasks {
                if self.resting.get(&task).is_some_and(|until| *until > Instant::now()) {
                    continue;
                }
                self.resting.remove(&task);
                if let Some(next) = self.run(post, &task).await? {
                    self.resting.insert(task, next);
                    continue;
                }
                let MailTask { course_id, subject, last_index } = task;
                let done = vec![DoneMailMark { course_id, subject, last_index }];
                self.note(NoteMail { done, ..NoteMail::default() }).await?;
            }
            after = Some(last);
        }
        if Instant::now() >= self.reminders {
            self.remind(post).await?;
            (self.reminders, self.refused) = (Instant::now() + REMINDERS, None);
        }
        let refused = match self.refused {
            Some(known) => known,
            None => self.ask(|store, _| Ok(mail::refused(store)?)).await?,
        };
        self.refused = Some(refused);
        let notice = match refused {
            0 => String::new(),
            count => format!(
                "the mail server refuses the addresses of {count} accounts: `lectern-instructor account refused` lists them"
            ),
        };
        self.node.set_mail_notice(notice);
        Ok(())
    }

    async fn remind(&mut self, post: &mut Post) -> Result<(), Stopped> {
        let mut after = String::new();
        loop {
            let last = after.clone();
            let (tasks, next) = self.ask(move |store, now_ms| mail::reminders(store, now_ms, &last)).await?;
            for task in tasks {
                self.run(post, &task).await?;
            }
            match next {
                Some(course_id) => after = course_id,
                None => return Ok(()),
            }
        }
    }

    /// Sends the mail of a task; returns when to try the rest, or `None` if everybody was told.
    async fn run(&mut self, post: &mut Post, task: &MailTask) -> Result<Option<Instant>, Stopped> {
        let (mut after, mut rest) = (String::new(), None::<Instant>);
        loop {
            let (wanted, last) = (task.clone(), after.clone());
            let (letters, next) = self.ask(move |store, now_ms| mail::letters(store, now_ms, &wanted, &last)).await?;
            for letter in &letters {
                if let Some(next) = self.tell(post, letter).await? {
                    rest = Some(rest.map_or(next, |rest| rest.min(next)));
                }
            }
            match next {
                Some(user_id) => after = user_id,
                None => return Ok(rest),
            }
        }
    }

    /// Sends a letter and writes it down; returns when to try again if the server does not take it for now.
    async fn tell(&mut self, post: &mut Post, letter: &Letter) -> Result<Option<Instant>, Stopped> {
        let key = (letter.user.user_id.clone(), letter.mail_id.clone());
        let (tries, next) = self.waiting.get(&key).copied().unwrap_or((0, Instant::now()));
        if next > Instant::now() {
            return Ok(Some(next));
        }
        let delivered = match compose::message(letter, &self.settings) {
            Ok(message) => post.deliver(&message).await,
            Err(problem) => Err(Trouble::Refused(problem)),
        };
        let refusal = match delivered {
            Ok(()) => String::new(),
            Err(Trouble::Server(problem)) => return Err(Stopped::Server(problem)),
            Err(Trouble::Later(problem)) if tries + 1 < TRIES => {
                tracing::warn!(user = letter.user.user_id, problem, "a mail is tried again later");
                if self.waiting.len() >= WAITING {
                    self.waiting.clear();
                    self.resting.clear();
                }
                let pause = FIRST_RETRY.saturating_mul(4_u32.saturating_pow(tries)).min(LONGEST_RETRY);
                let next = Instant::now() + pause;
                self.waiting.insert(key, (tries + 1, next));
                return Ok(Some(next));
            }
            Err(Trouble::Later(problem) | Trouble::Refused(problem)) => {
                tracing::warn!(user = letter.user.user_id, problem, "the mail server refuses an address");
                self.refused = None;
                problem
            }
        };
        self.waiting.remove(&key);
        let sent = SentMail {
            user_id: letter.user.user_id.clone(),
            mail_id: letter.mail_id.clone(),
            at_ms: letter.at_ms,
            address: letter.user.email.clone(),
            refusal,
        };
        self.note(NoteMail { sent: vec![sent], ..NoteMail::default() }).await?;
        Ok(None)
    }

    async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&dyn Store, i64) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, Stopped> {
        self.node.read(question).await?.map_err(|failure| Stopped::State(format!("{failure:?}")))
    }

    async fn note(&self, note: NoteMail) -> Result<(), Stopped> {
        Ok(self.node.do_duty(Body::NoteMail(note)).await?)
    }
}
