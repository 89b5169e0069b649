//! Looks up host names, and remembers the answers for the life of the process.
//!
//! If the first name server is silent, every lookup takes five seconds, which is longer than any connection timeout.
//! So only a name's first lookup is awaited. Later connections use the last answer while a new lookup runs.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs as _};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::watch;

/// An answer older than this is looked up again when it is used.
const REFRESH_AFTER: Duration = Duration::from_secs(1);
/// How long a first lookup is awaited. The system gives each silent name server five seconds.
const FIRST_LOOKUP_TIMEOUT: Duration = Duration::from_secs(12);

/// The resolver that asks the operating system.
pub(crate) static SYSTEM: Resolver = Resolver::new(|host| Ok((host, 0).to_socket_addrs()?.collect()));

type Lookup = fn(&str) -> io::Result<Vec<SocketAddr>>;

pub(crate) struct Resolver {
    lookup: Lookup,
    names: Mutex<BTreeMap<String, watch::Sender<Entry>>>,
}

struct Entry {
    /// The last successful answer. A failed lookup doesn't replace it.
    addresses: Vec<SocketAddr>,
    last_error: String,
    first_asked: Instant,
    finished: Option<Instant>,
    is_running: bool,
}

impl Resolver {
    const fn new(lookup: Lookup) -> Self {
        Self { lookup, names: Mutex::new(BTreeMap::new()) }
    }

    /// Waits until `host` has been looked up once, with or without success.
    pub(crate) async fn prepare(&self, host: &str) {
        if host.parse::<IpAddr>().is_err() {
            let mut entry = self.refresh(host);
            let deadline = entry.borrow().first_asked + FIRST_LOOKUP_TIMEOUT;
            let _ = tokio::time::timeout_at(deadline.into(), entry.wait_for(|entry| entry.finished.is_some())).await;
        }
    }

    /// Returns at least one address of `host`. The ports are 0.
    pub(crate) async fn addresses(&self, host: &str) -> io::Result<Vec<SocketAddr>> {
        if let Ok(address) = host.parse() {
            return Ok(vec![SocketAddr::new(address, 0)]);
        }
        let mut entry = self.refresh(host);
        let entry =
            entry.wait_for(|entry| !entry.addresses.is_empty() || !entry.is_running).await.map_err(io::Error::other)?;
        if entry.addresses.is_empty() {
            Err(io::Error::other(entry.last_error.clone()))
        } else {
            Ok(entry.addresses.clone())
        }
    }

    /// Starts a lookup, unless one is running or has just ended.
    fn refresh(&self, host: &str) -> watch::Receiver<Entry> {
        let mut names = self.names.lock().unwrap_or_else(PoisonError::into_inner);
        let entry = names.entry(host.to_owned()).or_insert_with(|| watch::Sender::new(Entry::new()));
        if entry.send_if_modified(Entry::begin_if_due) {
            let lookup = self.lookup;
            let host = host.to_owned();
            let sender = entry.clone();
            // Not a blocking task of Tokio, because a runtime waits for those before the program can exit.
            let spawned = std::thread::Builder::new().name("resolve".into()).spawn(move || {
                let answer = lookup(&host);
                sender.send_modify(|entry| entry.finish(answer));
            });
            if let Err(error) = spawned {
                entry.send_modify(|entry| entry.finish(Err(error)));
            }
        }
        entry.subscribe()
    }
}

impl Entry {
    fn new() -> Self {
        Self {
            addresses: Vec::new(),
            last_error: "the name has no address".into(),
            first_asked: Instant::now(),
            finished: None,
            is_running: false,
        }
    }

    fn begin_if_due(&mut self) -> bool {
        let is_due = !self.is_running && self.finished.is_none_or(|at| at.elapsed() >= REFRESH_AFTER);
        self.is_running |= is_due;
        is_due
    }

    fn finish(&mut self, answer: io::Result<Vec<SocketAddr>>) {
        match answer {
            Ok(addresses) => self.addresses = addresses,
            Err(error) => self.last_error = error.to_string(),
        }
        self.finished = Some(Instant::now());
        self.is_running = false;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU8, Ordering};

    use super::*;

    /// The name server answers, fails, gives a new address, and then stays silent.
    #[tokio::test]
    async fn uses_last_answer_until_there_is_a_new_one() {
        static LOOKUPS: AtomicU8 = AtomicU8::new(0);
        let resolver = Resolver::new(|_| match LOOKUPS.fetch_add(1, Ordering::Relaxed) {
            1 => Err(io::Error::other("no answer")),
            count @ (0 | 2) => Ok(vec![([127, 0, 0, count], 0).into()]),
            _ => loop {
                std::thread::park();
            },
        });
        while LOOKUPS.load(Ordering::Relaxed) < 4 {
            resolver.addresses("node").await.unwrap();
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        resolver.prepare("node").await;
        assert_eq!(resolver.addresses("node").await.unwrap(), [SocketAddr::from(([127, 0, 0, 2], 0))]);
    }
}
