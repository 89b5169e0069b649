//! Answers one question: waits in the queue, prompts the model, and releases its answer sentence by sentence.

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::leaks::{Guard, Verdict};
use super::lengths::Lengths;
use super::quota::{Exceeded, Quotas};
use super::release::{Release, Released};
use super::translation;
use crate::model::breaker::Breaker;
use crate::model::budget::{Estimate, PromptTruncated};
use crate::model::catalogue::Catalogue;
use crate::model::choice::{Choice, Chosen, NoModel};
use crate::model::client::{CallError, Client, Limits};
use crate::model::pace::{Pace, Timing};
use crate::model::profile::Profile;
use crate::model::prompt::Prompt;
use crate::model::queue::{Queue, Refused, Ticket};
use crate::model::request::{self, Model, Thinking};
use crate::model::stream::End;
use crate::model::{lock, trial};

/// Answers questions using one server.
#[derive(Debug)]
pub struct Tutor {
    client: Client,
    model: Model,
    limits: Limits,
    queue: Arc<Queue>,
    breaker: Mutex<Breaker>,
    quotas: Mutex<Quotas>,
    estimate: Mutex<Estimate>,
    pace: Mutex<Pace>,
    /// Whether the latest choice found a model that may answer.
    has_model: AtomicBool,
    /// The lengths that fit the model of the latest choice.
    lengths: Mutex<Lengths>,
    /// The results of the tutor's own trials, by the model's digest.
    trials: tokio::sync::Mutex<HashMap<String, Profile>>,
    catalogue: Catalogue,
    choice: Choice,
    translations: Mutex<translation::Cache>,
}

const KEEP_LOADED_INTERVAL: Duration = Duration::from_mins(5);
const LOAD_RETRY_INTERVAL: Duration = Duration::from_secs(30);
/// The most messages that are translated for one answer. After a restart, a chat's earlier messages aren't cached.
const MAX_TRANSLATIONS: usize = 3;

/// Identifies who is asking, and in which course.
#[derive(Debug, Clone, Copy)]
pub struct Requester<'a> {
    /// The course's id.
    pub course: &'a str,
    /// The student's id. Only used for the queue and the quota, and never included in a prompt.
    pub student: &'a str,
}

/// A progress event for an answer. Events are emitted in display order.
#[derive(Debug, Clone, PartialEq)]
pub enum Event {
    /// The student's position in the queue. 0 means that the wait is over.
    Waiting(usize),
    /// The question is about to be sent to the model with this name.
    Model(String),
    /// The question is about to be sent to a cloud model at this host.
    Cloud(String),
    /// The question is about to be sent to a model that failed the test in the `fitness` module.
    UnreliableModel,
    /// A sentence or code block from the model.
    Sentence(String),
    /// A sentence or code block was withheld.
    Withheld(Verdict),
}

/// The result of answering a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The model answered. Contains the reason its stream ended.
    Answered(End),
    /// The model didn't answer or didn't finish, so the caller must show something else. `None` if no model
    /// is available.
    FellBack(Option<End>),
    /// The student disconnected.
    Abandoned,
}

/// The reason a question was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Denied {
    /// The queue is full, or the student is already in it.
    #[error(transparent)]
    Queue(#[from] Refused),
    /// The student's or the course's quota is used up.
    #[error(transparent)]
    Quota(#[from] Exceeded),
}

impl Tutor {
    /// Creates a tutor for the given model, queue and quotas. `choice` has the rules for choosing the model.
    pub fn new(
        client: Client,
        model: Model,
        limits: Limits,
        queue: Arc<Queue>,
        quotas: Quotas,
        choice: Choice,
    ) -> Tutor {
        Tutor {
            catalogue: Catalogue::new(client.clone()),
            choice,
            client,
            model,
            limits,
            queue,
            breaker: Mutex::default(),
            quotas: Mutex::new(quotas),
            estimate: Mutex::default(),
            pace: Mutex::default(),
            has_model: AtomicBool::new(false),
            lengths: Mutex::new(Lengths::SHORT),
            trials: tokio::sync::Mutex::default(),
            translations: Mutex::default(),
        }
    }

    /// Returns the model that would answer now.
    pub async fn choose_model(&self) -> Result<Chosen, NoModel> {
        let chosen = self.choice.choose(&self.catalogue, &self.model).await;
        self.has_model.store(chosen.as_ref().is_ok_and(|it| it.is_admitted), Ordering::Relaxed);
        chosen.inspect(|it| {
            lock(&self.pace).start_from(it.profile.timing);
            *lock(&self.lengths) = Lengths::fitting(it.profile.timing);
        })
    }

    /// Returns true if the latest choice found a model that may answer.
    pub fn has_model(&self) -> bool {
        self.has_model.load(Ordering::Relaxed)
    }

    /// Returns how much the model has time to read and write.
    pub fn lengths(&self) -> Lengths {
        *lock(&self.lengths)
    }

    /// Finds out once whether a model that can think does without, unless `setup` has. The error says why the model
    /// didn't answer.
    async fn try_out(&self, mut chosen: Chosen) -> Result<Chosen, End> {
        if chosen.profile.thinking.is_some() || !chosen.entry.can("thinking") {
            return Ok(chosen);
        }

        let mut trials = self.trials.lock().await;
        let profile = match trials.get(&chosen.entry.digest) {
            Some(profile) => *profile,
            None => trial::run(&self.client, &chosen.model, self.limits).await?,
        };
        trials.insert(chosen.entry.digest.clone(), profile);
        chosen.model = self.choice.configure(self.client.api(), &chosen.entry, &profile, &self.model);
        Ok(chosen)
    }

    /// Returns how long the ticket is expected to wait for its turn.
    pub fn wait_for_turn(&self, ticket: &Ticket) -> Duration {
        self.pace().until_turn(ticket.rounds_ahead())
    }

    /// Returns how long the ticket is expected to wait for the model's first word.
    pub fn wait_for_first_word(&self, ticket: &Ticket) -> Duration {
        self.pace().until_first_word(ticket.rounds_ahead())
    }

    /// Without a model, a question leaves the queue at once.
    fn pace(&self) -> Pace {
        if self.has_model() { *lock(&self.pace) } else { Pace::INSTANT }
    }

    /// Keeps the model loaded in Ollama. Runs until dropped.
    ///
    /// Without this task, the model would be loaded when a student asks a question. Loading would then be cancelled if
    /// that student disconnected.
    pub async fn keep_loaded(&self) {
        loop {
            let mut pause = LOAD_RETRY_INTERVAL;
            if let Ok(chosen) = self.choose_model().await
                && chosen.is_admitted
                && chosen.entry.cloud_host().is_none()
                && let Ok(Chosen { model, .. }) = self.try_out(chosen).await
            {
                match self.client.load(&request::load(&model)).await {
                    Ok(()) => pause = KEEP_LOADED_INTERVAL,
                    Err(error) => tracing::debug!("{} is not loaded: {error}", model.name),
                }
            }
            tokio::time::sleep(pause).await;
        }
    }

    /// Enters the queue and charges the quotas. Call this before any expensive work, so that no such work is done for a
    /// question that is denied.
    pub fn enter(&self, requester: Requester<'_>) -> Result<Ticket, Denied> {
        let ticket = self.queue.enter(requester.student)?;
        self.charge(requester)?;
        Ok(ticket)
    }

    /// Charges the quotas for a question that doesn't go to the model.
    pub fn charge(&self, requester: Requester<'_>) -> Result<(), Denied> {
        Ok(lock(&self.quotas).take(requester.course, requester.student, Instant::now())?)
    }

    /// Waits for the ticket's turn, then sends `prompt` to the model. The caller releases the ticket.
    ///
    /// `show` receives each event and returns false if the student has disconnected. The model is stopped if `show`
    /// returns false or if this future is dropped.
    ///
    /// `on_truncated` is called if the model dropped the start of the prompt, so that the operator can be alerted.
    pub async fn answer(
        &self,
        ticket: &mut Ticket,
        prompt: &Prompt,
        guard: Guard,
        mut show: impl FnMut(Event) -> bool,
        on_truncated: impl FnOnce(PromptTruncated),
    ) -> Outcome {
        let (chosen, mut attempt) = match self.wait_for_model(ticket, &mut show).await {
            Ok(ready) => ready,
            Err(outcome) => return outcome,
        };
        let Some(request) = prompt.build(&chosen.model, &lock(&self.estimate)) else {
            attempt.skip(None);
            return Outcome::FellBack(Some(End::Refused("the question is too long".into())));
        };
        let notices = [
            Some(Event::Model(chosen.model.name)),
            chosen.entry.cloud_host().map(|host| Event::Cloud(host.into())),
            (chosen.has_passed == Some(false)).then_some(Event::UnreliableModel),
        ];
        if !notices.into_iter().flatten().all(&mut show) {
            return Outcome::Abandoned;
        }
        let mut release = Release::new(guard);
        let mut progress = Progress::default();
        let (start, mut first_word) = (Instant::now(), None);
        let words = |words: &str| {
            first_word.get_or_insert_with(|| start.elapsed());
            let keep_going = release.feed(words).into_iter().all(|released| show(progress.record(released)));
            keep_going && !release.is_stopped()
        };
        let end = self.chat(&request.body, chosen.model.thinking, words).await;
        let is_stopped = release.is_stopped();
        // If the model was repeating itself, the buffered text is not a real sentence. Discard it.
        if end == End::Repeats {
            release.discard_incomplete();
        }
        let is_connected = release.finish().into_iter().all(|released| show(progress.record(released)));
        if let End::Stop(counts) | End::Length(counts) = &end {
            let total = start.elapsed();
            lock(&self.pace).record(Timing { first_word: first_word.unwrap_or(total), total });
            let calibration = lock(&self.estimate).calibrate(request.bytes, request.messages, counts.prompt);
            if let Err(truncation) = calibration {
                on_truncated(truncation);
            }
        }
        let Progress { has_sentence, withheld } = progress;
        attempt.report(&end, withheld);
        match end {
            // Treat an empty response as no answer.
            end @ (End::Stop(_) | End::Length(_) | End::Repeats) if is_connected && !has_sentence && !withheld => {
                Outcome::FellBack(Some(end))
            }
            end @ (End::Stop(_) | End::Length(_) | End::Repeats) if is_connected => Outcome::Answered(end),
            End::Cancelled if is_stopped => Outcome::Answered(End::Cancelled),
            End::Stop(_) | End::Length(_) | End::Repeats | End::Cancelled => Outcome::Abandoned,
            end => Outcome::FellBack(Some(end)),
        }
    }

    /// Streams the model's answer. If its thoughts use up all tokens, asks once more without thinking.
    async fn chat(&self, body: &Value, thinking: Thinking, mut on_text: impl FnMut(&str) -> bool) -> End {
        if thinking != Thinking::Discouraged {
            let mut has_text = false;
            let forward = |text: &str| {
                has_text |= !text.trim().is_empty();
                on_text(text)
            };
            let end = self.client.chat(body, self.limits, forward).await;
            if has_text || thinking != Thinking::On || !matches!(end, End::Length(_)) {
                return end;
            }
        }

        // Some models think anyway, and only mark where their thoughts end. So this answer is shown only when complete.
        let mut body = body.clone();
        body["think"] = false.into();
        let (output, end) = self.client.chat_to_end(&body, self.limits).await;
        let answer = output.rsplit("</think>").next().unwrap_or_default().trim_start();
        if end.is_complete() && !on_text(answer) { End::Cancelled } else { end }
    }

    /// Waits for the ticket's turn, and returns the model that may read a student's question.
    async fn wait_for_model(
        &self,
        ticket: &mut Ticket,
        show: &mut impl FnMut(Event) -> bool,
    ) -> Result<(Chosen, ModelAttempt<'_>), Outcome> {
        // Skip the queue. Otherwise the question could wait behind the breaker's trial request, which runs until its
        // timeout if the model is unresponsive.
        if lock(&self.breaker).is_blocking(Instant::now()) {
            return Err(Outcome::FellBack(None));
        }
        if !wait_for_turn(ticket, show).await {
            return Err(Outcome::Abandoned);
        }
        if !lock(&self.breaker).allow(Instant::now()) {
            return Err(Outcome::FellBack(None));
        }
        let mut attempt = ModelAttempt { breaker: &self.breaker, reported: false };
        match self.choose_model().await {
            Ok(chosen) if chosen.is_admitted => match self.try_out(chosen).await {
                Ok(chosen) => Ok((chosen, attempt)),
                Err(end) => {
                    attempt.report(&end, false);
                    Err(Outcome::FellBack(Some(end)))
                }
            },
            other => {
                attempt.skip(other.err());
                Err(Outcome::FellBack(None))
            }
        }
    }

    /// Returns the English translations of those `messages` that the model can translate. Pass the latest first.
    ///
    /// The ticket keeps its turn, so that the student doesn't wait again for the answer. `show` receives the positions
    /// in the queue.
    pub async fn translate(
        &self,
        ticket: &mut Ticket,
        messages: Vec<&str>,
        mut show: impl FnMut(Event) -> bool,
    ) -> HashMap<String, String> {
        let mut found = HashMap::new();
        let mut requests_left = MAX_TRANSLATIONS;
        for message in messages {
            let mut english = lock(&self.translations).get(message);
            if english.is_none() && requests_left > 0 {
                english = self.request_translation(ticket, message, &mut show).await;
                requests_left = if english.is_some() { requests_left - 1 } else { 0 };
            }
            found.extend(english.filter(|it| !it.is_empty()).map(|it| (message.to_owned(), it)));
        }
        found
    }

    /// Returns `None` if the model is unavailable. An unusable reply is cached too, because the model would repeat it.
    async fn request_translation(
        &self,
        ticket: &mut Ticket,
        message: &str,
        show: &mut impl FnMut(Event) -> bool,
    ) -> Option<String> {
        let (chosen, attempt) = self.wait_for_model(ticket, show).await.ok()?;
        let english = match self.complete(&translation::request(&chosen.model, message), attempt).await {
            Ok(reply) => translation::parse_reply(&reply),
            Err(End::Length(_) | End::Repeats) => String::new(),
            Err(_) => return None,
        };
        lock(&self.translations).insert(message, english.clone());
        Some(english)
    }

    /// Generates a complete text without streaming it to a student. Uses the same queue and quotas as questions.
    ///
    /// If the model doesn't finish normally, the inner error says how its stream ended.
    pub async fn generate(
        &self,
        requester: Requester<'_>,
        build: impl FnOnce(&Model) -> Value,
    ) -> Result<Result<String, End>, Denied> {
        let mut ticket = self.enter(requester)?;
        wait_for_turn(&mut ticket, &mut |_| true).await;
        let mut attempt = ModelAttempt { breaker: &self.breaker, reported: false };
        let body = match self.choose_model().await {
            Ok(chosen) => match self.try_out(chosen).await {
                Ok(chosen) => build(&chosen.model),
                Err(end) => return Ok(Err(end)),
            },
            Err(why) => {
                let end = End::UpstreamError(why.to_string());
                attempt.skip(Some(why));
                return Ok(Err(end));
            }
        };
        Ok(self.complete(&body, attempt).await)
    }

    /// Returns the model's whole reply, or how its stream ended early.
    async fn complete(&self, body: &Value, mut attempt: ModelAttempt<'_>) -> Result<String, End> {
        let (output, end) = self.client.chat_to_end(body, self.limits).await;
        attempt.report(&end, false);
        if matches!(end, End::Stop(_)) { Ok(output) } else { Err(end) }
    }
}

/// Waits for the ticket's turn, reporting each queue position. Returns false if the student has disconnected.
async fn wait_for_turn(ticket: &mut Ticket, show: &mut impl FnMut(Event) -> bool) -> bool {
    let mut position = ticket.request_model();
    if position == 0 {
        return true;
    }
    while position > 0 {
        if !show(Event::Waiting(position)) {
            return false;
        }
        position = ticket.next_position().await;
    }
    show(Event::Waiting(0))
}

/// Tracks which kinds of events an answer has emitted.
#[derive(Debug, Default)]
struct Progress {
    /// Whether at least one sentence was shown.
    has_sentence: bool,
    /// Whether a sentence was withheld.
    withheld: bool,
}

impl Progress {
    fn record(&mut self, released: Released) -> Event {
        match released {
            Released::Sentence(text) => {
                self.has_sentence = true;
                Event::Sentence(text)
            }
            Released::Withheld(verdict) => {
                self.withheld = true;
                Event::Withheld(verdict)
            }
        }
    }
}

/// A guard that reports the result of a model request to the circuit breaker. If the guard is dropped before there is a
/// result, it reports the request as cancelled.
struct ModelAttempt<'a> {
    breaker: &'a Mutex<Breaker>,
    reported: bool,
}

impl ModelAttempt<'_> {
    /// Ends an attempt in which the model wasn't asked. It only counts as a failure if Ollama failed.
    fn skip(&mut self, why: Option<NoModel>) {
        match why {
            Some(NoModel::Ollama(CallError::Busy(message))) => self.report(&End::Busy(message), false),
            Some(NoModel::Ollama(error)) => self.report(&End::UpstreamError(error.to_string()), false),
            _ => {
                self.reported = true;
                lock(self.breaker).inconclusive();
            }
        }
    }

    fn report(&mut self, end: &End, withheld: bool) {
        self.reported = true;
        let mut breaker = lock(self.breaker);
        match end {
            End::Stop(_) | End::Length(_) | End::Repeats => breaker.succeeded(),
            // Count this as a success. The model did answer, and we only cancelled the request because of the leak
            // check.
            End::Cancelled if withheld => breaker.succeeded(),
            End::Cancelled | End::Refused(_) | End::Busy(_) => breaker.inconclusive(),
            End::UpstreamError(_) | End::Truncated | End::Idle => breaker.failed(Instant::now()),
        }
        metrics::gauge!("lectern_tutor_breaker_open").set(f64::from(u8::from(breaker.is_open())));
        metrics::counter!("lectern_tutor_model_requests_total", "end" => end.name()).increment(1);
    }
}

impl Drop for ModelAttempt<'_> {
    fn drop(&mut self) {
        if !self.reported {
            self.report(&End::Cancelled, false);
        }
    }
}
