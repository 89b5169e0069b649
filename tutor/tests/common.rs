//! Test helpers that create a tutor, ask it questions and collect its events.

use std::time::Duration;

use lectern_proto::fingerprint::Fingerprint;
use lectern_test_kit::fake_ollama::{FakeOllama, Reply};
use lectern_tutor::answer::{Denied, Event, Outcome, Requester, Tutor};
use lectern_tutor::choice::Choice;
use lectern_tutor::client::{Client, Limits};
use lectern_tutor::form::Form;
use lectern_tutor::instructions::{self, Request, Style};
use lectern_tutor::leaks::Guard;
use lectern_tutor::policy::Level;
use lectern_tutor::prompt::{Exchange, Prompt, Quote};
use lectern_tutor::queue::Queue;
use lectern_tutor::quota::{Quota, Quotas};
use lectern_tutor::request::{Model, Thinking};

/// Timeouts that are long enough for a slow machine but still end a hung test.
pub const LIMITS: Limits = Limits {
    connect: Duration::from_secs(2),
    first: Duration::from_mins(2),
    idle: Duration::from_mins(1),
    total: Duration::from_mins(4),
};

const PASSAGE: &str = "A while loop repeats its body as long as its condition is true.";

pub fn model() -> Model {
    Model {
        name: "fake".into(),
        context: 2_048,
        answer: 96,
        temperature: 0.0,
        form: Form::USUAL,
        threads: None,
        cloud: false,
        thinking: Thinking::Unable,
    }
}

/// Starts a fake Ollama, and a tutor that sends it one request at a time.
pub async fn start(reply: Reply) -> (FakeOllama, Tutor) {
    let fake = FakeOllama::start(reply).await.expect("a port");
    let client = Client::new(&fake.url(), LIMITS.connect).expect("a client");
    let plenty = Quota { requests: 1_000, period: Duration::from_secs(1) };
    (fake, Tutor::new(client, model(), LIMITS, Queue::new(1, 32), Quotas::new(plenty, plenty), Choice::default()))
}

/// Asks a question as `student`, passing each event to `show`.
pub async fn ask(
    tutor: &Tutor,
    student: &str,
    message: &str,
    show: impl FnMut(Event) -> bool,
) -> Result<Outcome, Denied> {
    let exchange = Exchange {
        quotes: message.contains("loop").then(|| Quote::new("course page", PASSAGE)).into_iter().collect(),
        message: message.into(),
        instruction: instructions::for_turn(Request::Question, Level::FullExplanation, Style::Hints, 60),
        answer: None,
    };
    let prompt = Prompt { system: instructions::system("Python", ""), exchanges: vec![exchange] };
    let guard = Guard::new(Fingerprint::default(), message);
    let asking = Requester { course: "cs", student };
    let mut ticket = tutor.enter(asking)?;
    Ok(tutor.answer(&mut ticket, &prompt, guard, show, |cut| panic!("{cut}")).await)
}

/// Asks a question, and returns the outcome and all events.
pub async fn collect(tutor: &Tutor, student: &str, message: &str) -> (Outcome, Vec<Event>) {
    let mut events = Vec::new();
    let outcome = ask(tutor, student, message, |event| {
        events.push(event);
        true
    })
    .await;
    (outcome.expect("an answer"), events)
}
