//! Generates a continuous load of submissions, then verifies that each acknowledged submission was stored exactly once.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use lectern_client::{Client, ClientOptions, Secret, v1};
use tokio::runtime::Runtime;
use tokio::task::{JoinHandle, JoinSet};

use crate::cluster::TIMEOUT;
use crate::{Class, Person, wait};

/// A writer's pause between submissions. Without it, one test's load would take the processors from all other tests.
const PAUSE: Duration = Duration::from_millis(50);

/// The outcomes of one writer's submissions.
#[derive(Default)]
struct Outcomes {
    /// Acknowledged texts by submission id.
    acknowledged: BTreeMap<String, String>,
    /// Texts whose submission failed with a transient error. These texts may or may not have been stored.
    unknown: Vec<String>,
}

/// A group of students who keep submitting in the background.
pub struct Load {
    runtime: Runtime,
    clients: Vec<Client>,
    writers: Vec<JoinHandle<Outcomes>>,
    stop: Arc<AtomicBool>,
    acknowledged: Arc<AtomicUsize>,
}

/// Returns a library client for `endpoints`, signed in as `person`. Its calls use the standard test timeout.
pub fn client(person: &Person, endpoints: &str) -> Client {
    let token = Secret::new(person.token("library"));
    let mut options = ClientOptions::new(endpoints.split(',')).with_token(Some(token));
    options.call_deadline = TIMEOUT;
    Client::connect(options).expect("the addresses are valid")
}

/// Returns a request that submits a text to `cs101/hw1`.
pub fn submit_request(text: &str) -> v1::SubmitRequest {
    v1::SubmitRequest { course: "cs101".into(), assignment: "hw1".into(), text: text.into(), ..Default::default() }
}

impl Load {
    /// Enrolls new students in `cs101` and has them submit texts to `hw1` in a loop. `writers` is the number of
    /// students. Retries of a call reuse its idempotency key.
    pub fn start(class: &Class, writers: usize) -> Self {
        let endpoints = class.cluster.endpoints();
        let runtime = Runtime::new().expect("a runtime");
        let (stop, acknowledged) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
        let clients: Vec<Client> =
            (0..writers).map(|number| client(&class.another_student(&format!("writer{number}")), &endpoints)).collect();
        let writers = clients.iter().enumerate().map(|(number, client)| {
            let writer = Writer {
                client: client.clone(),
                number,
                stop: Arc::clone(&stop),
                acknowledged: Arc::clone(&acknowledged),
            };
            runtime.spawn(writer.write())
        });
        let writers = writers.collect();
        let load = Self { runtime, clients, writers, stop, acknowledged };
        load.await_more();
        load
    }

    /// Waits for more writes to be acknowledged, which shows that the cluster is making progress.
    pub fn await_more(&self) {
        const MORE: usize = 20;
        let before = self.acknowledged.load(Ordering::Relaxed);
        wait::until_true("further acknowledged writes", || self.acknowledged.load(Ordering::Relaxed) >= before + MORE);
    }

    /// Stops the writers and returns the number of acknowledged submissions.
    ///
    /// Panics unless each acknowledged text is stored exactly once, and each text with an unknown outcome is stored at
    /// most once.
    #[track_caller]
    pub fn finish(self) -> usize {
        self.await_more();
        self.stop.store(true, Ordering::Relaxed);
        let mut count = 0;
        for (client, writer) in self.clients.iter().zip(self.writers) {
            let outcomes = self.runtime.block_on(writer).expect("no writer panics");
            let stored = self.runtime.block_on(list_submissions(client));
            for (id, text) in &outcomes.acknowledged {
                let found: Vec<_> = stored.iter().filter(|(_, other)| *other == text).collect();
                assert_eq!(found, [(id, text)], "an acknowledged text is stored once, under its id");
            }
            for text in &outcomes.unknown {
                assert!(stored.values().filter(|other| *other == text).count() <= 1, "{text} was stored twice");
            }
            let sent = outcomes.acknowledged.len() + outcomes.unknown.len();
            assert!(stored.len() <= sent, "{} are stored and {sent} were sent", stored.len());
            count += outcomes.acknowledged.len();
        }
        count
    }
}

/// Saves `count` drafts of `cs101/hw1`, `concurrency` at a time. Returns when all are acknowledged.
pub fn save_drafts(client: &Client, concurrency: u64, count: u64) {
    Runtime::new().expect("a runtime").block_on(async {
        let mut workers = JoinSet::new();
        for worker in 0..concurrency {
            let client = client.clone();
            workers.spawn(async move {
                for round in 0..count / concurrency {
                    let request = v1::SaveDraftRequest {
                        course: "cs101".into(),
                        assignment: "hw1".into(),
                        text: format!("worker {worker}, round {round}"),
                        ..Default::default()
                    };
                    client.call(request).await.expect("a majority is up");
                }
            });
        }
        workers.join_all().await;
    });
}

/// A student who submits texts in a loop until `stop` is set.
struct Writer {
    client: Client,
    number: usize,
    stop: Arc<AtomicBool>,
    acknowledged: Arc<AtomicUsize>,
}

impl Writer {
    async fn write(self) -> Outcomes {
        let mut outcomes = Outcomes::default();
        for round in 0_u64.. {
            tokio::time::sleep(PAUSE).await;
            if self.stop.load(Ordering::Relaxed) {
                break;
            }
            let text = format!("writer {}, round {round}", self.number);
            match self.client.call(submit_request(&text)).await {
                Ok(response) => {
                    let id = response.submission.expect("the response includes the submission").submission_id;
                    outcomes.acknowledged.insert(id, text);
                    self.acknowledged.fetch_add(1, Ordering::Relaxed);
                }
                Err(error) if error.is_transient() => outcomes.unknown.push(text),
                Err(error) => panic!("writer {} was refused: {error:?}", self.number),
            }
        }
        outcomes
    }
}

/// Returns the texts that the client's student has submitted to `hw1`, by submission id.
pub(crate) async fn list_submissions(client: &Client) -> BTreeMap<String, String> {
    let mut stored = BTreeMap::new();
    let mut page_token = String::new();
    loop {
        let request = v1::ListAttemptsRequest {
            course: "cs101".into(),
            assignment: "hw1".into(),
            page_size: 500,
            page_token,
            ..Default::default()
        };
        let page = client.call(request).await.expect("a majority is up");
        stored.extend(page.attempts.into_iter().map(|attempt| (attempt.submission_id, attempt.text)));
        if page.next_page_token.is_empty() {
            return stored;
        }
        page_token = page.next_page_token;
    }
}
