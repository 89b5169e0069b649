//! Answers one question: waits in the queue, prompts the model, and releases its answer sentence by sentence.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_search::Passage;
use serde_json::Value;

use crate::breaker::Breaker;
use crate::budget::{Estimate, PromptTruncated};
use crate::citations::{Cited, Sources};
use crate::client::{Client, Limits};
use crate::fallback::{self, Step};
use crate::fences::Fences;
use crate::leaks::{Guard, Verdict};
use crate::queue::{Queue, Refused, Ticket};
use crate::quota::{Exceeded, Quotas};
use crate::release::{Release, Released};
use crate::request::{self, Model, Question, Request};
use crate::stream::End;

/// Answers questions using one Ollama server.
#[derive(Debug)]
pub struct Tutor {
    client: Client,
    model: Model,
    limits: Limits,
    queue: Arc<Queue>,
    breaker: Mutex<Breaker>,
    quotas: Mutex<Quotas>,
    estimate: Mutex<Estimate>,
    /// The model's cloud host. `None` until Ollama has been asked, and `Some(None)` for a local model.
    #[allow(clippy::option_option, reason = "distinguishes an unknown host from a local model")]
    cloud: Mutex<Option<Option<String>>>,
    admission: Mutex<Admission>,
}

/// Whether the model may answer students.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Admission {
    /// The model answers.
    #[default]
    Answers,
    /// The model answers, but students are warned that it failed the accuracy test in the `facts` module.
    AnswersWithWarning,
    /// The model isn't asked.
    QuoteOnly,
}

/// The interval between requests that keep the model loaded.
const KEEP_LOADED_INTERVAL: Duration = Duration::from_mins(5);
/// The retry interval when loading the model fails.
const LOAD_RETRY_INTERVAL: Duration = Duration::from_secs(30);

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
    /// The passages that search found.
    Excerpts(Vec<Passage>),
    /// The best passage in full, shown before the model starts answering.
    BestPassage(Box<Passage>),
    /// The question is about to be sent to a cloud model at this host.
    Cloud(String),
    /// The question is about to be sent to a model that failed the accuracy test in the `facts` module.
    UnreliableModel,
    /// A sentence from the model.
    Sentence(Cited),
    /// A sentence was withheld, and the answer ends here.
    Withheld(Verdict),
    /// The model didn't answer, so this passage is quoted verbatim instead.
    Quotation(Box<Passage>),
    /// Search found nothing, so the student should ask the instructor.
    AskInstructor,
}

/// The result of answering a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The model answered. Contains the reason its stream ended.
    Answered(End),
    /// The model didn't answer or didn't finish, so the best passage was quoted.
    FellBack(Option<End>),
    /// Search found no passages.
    NothingFound,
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
    /// Creates a tutor for the given model, queue and quotas.
    pub fn new(client: Client, model: Model, limits: Limits, queue: Arc<Queue>, quotas: Quotas) -> Tutor {
        let (breaker, estimate, cloud) = (Mutex::default(), Mutex::default(), Mutex::default());
        let admission = Mutex::default();
        Tutor { client, model, limits, queue, breaker, quotas: Mutex::new(quotas), estimate, cloud, admission }
    }

    /// Sets whether the model may answer students.
    pub fn set_admission(&self, admission: Admission) {
        *lock(&self.admission) = admission;
    }

    fn admission(&self) -> Admission {
        *lock(&self.admission)
    }

    /// Returns the digest of the model's files, or `None` if Ollama doesn't have the model.
    pub async fn model_digest(&self) -> Result<Option<String>, String> {
        self.client.model_digest(&self.model.name).await
    }

    /// Returns the current estimate of token counts, for building a prompt.
    pub fn estimate(&self) -> Estimate {
        lock(&self.estimate).clone()
    }

    /// Keeps the model loaded in Ollama. Runs until dropped.
    ///
    /// Without this task, the model would be loaded when a student asks a question. Loading would then be cancelled if
    /// that student disconnected.
    pub async fn keep_loaded(&self) {
        loop {
            if self.admission() == Admission::QuoteOnly {
                tokio::time::sleep(LOAD_RETRY_INTERVAL).await;
                continue;
            }
            let loaded = async {
                let cloud = self.fetch_cloud_host().await?;
                // A cloud model doesn't need loading.
                if cloud.is_none() { self.client.load(&request::load(&self.model)).await } else { Ok(()) }
            };
            let pause = match loaded.await {
                Ok(()) => KEEP_LOADED_INTERVAL,
                Err(error) => {
                    tracing::debug!("{} is not loaded: {error}", self.model.name);
                    LOAD_RETRY_INTERVAL
                }
            };
            tokio::time::sleep(pause).await;
        }
    }

    /// Asks Ollama for the model's cloud host and caches the result. Returns `None` for a local model.
    async fn fetch_cloud_host(&self) -> Result<Option<String>, String> {
        let cloud = self.client.cloud_host(&self.model.name).await?;
        *lock(&self.cloud) = Some(cloud.clone());
        Ok(cloud)
    }

    /// Returns the cloud host that a question would be sent to, or `None` for a local model.
    ///
    /// Fails if the configuration forbids cloud models, or if Ollama can't say where the model runs.
    async fn allowed_cloud_host(&self) -> Result<Option<String>, End> {
        let known = lock(&self.cloud).clone();
        let cloud = match known {
            Some(cloud) => cloud,
            None => self.fetch_cloud_host().await.map_err(End::UpstreamError)?,
        };
        match cloud {
            Some(host) if !self.model.cloud => {
                tracing::warn!("{} runs at {host}, but ollama.cloud does not allow that", self.model.name);
                Err(End::Cancelled)
            }
            cloud => Ok(cloud),
        }
    }

    /// Enters the queue and charges the quotas. Call this before any expensive work, so that no such work is done for a
    /// question that is denied.
    pub fn enter(&self, requester: Requester<'_>) -> Result<Ticket, Denied> {
        let ticket = self.queue.enter(requester.student)?;
        lock(&self.quotas).take(requester.course, requester.student, Instant::now())?;
        Ok(ticket)
    }

    /// Waits for the ticket's turn, then answers the question. The caller is responsible for releasing the ticket.
    ///
    /// `show` receives each event and returns false if the student has disconnected. The model is stopped if `show`
    /// returns false or if this future is dropped.
    ///
    /// `on_truncated` is called if the model dropped the start of the prompt, so that the operator can be alerted.
    pub async fn answer(
        &self,
        ticket: &mut Ticket,
        question: &Question<'_>,
        guard: Guard,
        nonce: [u8; 8],
        mut show: impl FnMut(Event) -> bool,
        on_truncated: impl FnOnce(PromptTruncated),
    ) -> Outcome {
        let found = question.passages.to_vec();
        if found.is_empty() {
            show(Event::AskInstructor);
            return Outcome::NothingFound;
        }
        if !show(Event::Excerpts(found.clone())) {
            return Outcome::Abandoned;
        }
        let Some(request) = request::build(&self.model, &self.estimate(), &Fences::new(nonce), question) else {
            return quote(found, Some(End::Refused("there is no room for an excerpt".into())), &mut show);
        };
        if !self.may_ask_model() {
            return quote(found, None, &mut show);
        }
        if !found.first().cloned().is_none_or(|best| show(Event::BestPassage(Box::new(best)))) {
            return Outcome::Abandoned;
        }
        let release = Release::new(guard, Sources::new(&question.passages[..request.passages]));
        match self.ask_model(ticket, &request, release, &mut show, on_truncated).await {
            Outcome::FellBack(end) => quote(found, end, &mut show),
            outcome => outcome,
        }
    }

    /// Returns false if the model isn't allowed to answer, or if the circuit breaker is blocking requests.
    ///
    /// The question should then skip the queue. Otherwise it could wait behind the breaker's trial request, which runs
    /// until its timeout if the model is unresponsive.
    fn may_ask_model(&self) -> bool {
        self.admission() != Admission::QuoteOnly && !lock(&self.breaker).is_blocking(Instant::now())
    }

    /// Waits for the ticket's turn, sends `request` to the model, and shows the sentences that `release` lets through.
    /// If the model gives no answer, returns [`Outcome::FellBack`], and the caller must show something else.
    pub async fn ask_model(
        &self,
        ticket: &mut Ticket,
        request: &Request,
        mut release: Release,
        show: &mut impl FnMut(Event) -> bool,
        on_truncated: impl FnOnce(PromptTruncated),
    ) -> Outcome {
        if !self.may_ask_model() {
            return Outcome::FellBack(None);
        }
        if !wait_for_turn(ticket, show).await {
            return Outcome::Abandoned;
        }
        if !lock(&self.breaker).allow(Instant::now()) {
            return Outcome::FellBack(None);
        }
        let mut attempt = ModelAttempt { breaker: &self.breaker, reported: false };
        match self.allowed_cloud_host().await {
            Ok(None) => {}
            Ok(Some(host)) => {
                if !show(Event::Cloud(host)) {
                    return Outcome::Abandoned;
                }
            }
            Err(end) => {
                attempt.report(&end, false);
                return Outcome::FellBack(Some(end).filter(|end| *end != End::Cancelled));
            }
        }
        if self.admission() == Admission::AnswersWithWarning && !show(Event::UnreliableModel) {
            return Outcome::Abandoned;
        }
        let mut progress = Progress::default();
        let words = |words: &str| {
            let keep_going = release.feed(words).into_iter().all(|released| show(progress.record(released)));
            keep_going && !release.is_stopped()
        };
        let end = self.client.chat(&request.body, self.limits, words).await;
        // If the model was repeating itself, the buffered text is not a real sentence. Discard it.
        let rest = if end == End::Repeats { Vec::new() } else { release.finish() };
        let is_connected = rest.into_iter().all(|released| show(progress.record(released)));
        if let End::Stop(counts) | End::Length(counts) = &end {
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
            End::Cancelled if withheld => Outcome::Answered(End::Cancelled),
            End::Stop(_) | End::Length(_) | End::Repeats | End::Cancelled => Outcome::Abandoned,
            end => Outcome::FellBack(Some(end)),
        }
    }

    /// Generates a complete text without streaming it to a student. Uses the same queue and quotas as questions.
    ///
    /// If the model doesn't finish normally, the inner error says how its stream ended.
    pub async fn generate(&self, requester: Requester<'_>, body: &Value) -> Result<Result<String, End>, Denied> {
        let mut ticket = self.enter(requester)?;
        wait_for_turn(&mut ticket, &mut |_| true).await;
        let mut output = String::new();
        let mut attempt = ModelAttempt { breaker: &self.breaker, reported: false };
        if let Err(end) = self.allowed_cloud_host().await {
            attempt.report(&end, false);
            return Ok(Err(end));
        }
        let end = self.client.chat(body, self.limits, |text| {
            output += text;
            true
        });
        let end = end.await;
        attempt.report(&end, false);
        Ok(if matches!(end, End::Stop(_)) { Ok(output) } else { Err(end) })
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
            Released::Sentence(cited) => {
                self.has_sentence = true;
                Event::Sentence(cited)
            }
            Released::Withheld(verdict) => {
                self.withheld = true;
                Event::Withheld(verdict)
            }
        }
    }
}

/// Falls back to quoting the best passage.
fn quote(found: Vec<Passage>, end: Option<End>, show: &mut impl FnMut(Event) -> bool) -> Outcome {
    let Step::Quotation(best) = fallback::step(false, found) else { return Outcome::NothingFound };
    if show(Event::Quotation(best)) { Outcome::FellBack(end) } else { Outcome::Abandoned }
}

/// A guard that reports the result of a model request to the circuit breaker. If the guard is dropped before there is a
/// result, it reports the request as cancelled.
struct ModelAttempt<'a> {
    breaker: &'a Mutex<Breaker>,
    reported: bool,
}

impl ModelAttempt<'_> {
    fn report(&mut self, end: &End, withheld: bool) {
        self.reported = true;
        let mut breaker = lock(self.breaker);
        match end {
            End::Stop(_) | End::Length(_) | End::Repeats => breaker.succeeded(),
            // Count this as a success. The model did answer, and we only cancelled the request because of the leak
            // check.
            End::Cancelled if withheld => breaker.succeeded(),
            End::Cancelled | End::Refused(_) => breaker.inconclusive(),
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

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
