//! Measures how much of a large request has reached the node, so that no timer cuts off an upload that moves.
//!
//! A successful write proves nothing, because buffers on the way can hold minutes of a slow link's traffic. An ordinary
//! keep-alive waits behind all of it. `relay` therefore puts pings between the data, whose answers arrive as the data
//! does. They come from the node's process, so a frozen node sends none.

mod relay;

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use lectern_tls::ClientStream;
use tokio::io::DuplexStream;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use crate::connection::PingTimes;

/// The size of the buffer between tonic and the relay.
const BUFFER_BYTES: usize = 64 << 10;
/// The length of the prefix that gRPC gives each message.
const MESSAGE_PREFIX_BYTES: usize = 5;
/// A link may pause for this many times its longest pause so far, on top of a ping's timeout. Lost packets make a slow
/// link deliver in bursts.
const PAUSE_FACTOR: u32 = 3;
/// A link counts as fast from 4 Mbit/s.
const FAST_BYTES_PER_MS: u128 = 500;
/// A rate is measured over at least this time, because a throttled link lets a short burst through.
const MIN_MEASUREMENT: Duration = Duration::from_millis(250);

/// The bytes of all requests on a connection.
#[derive(Clone, Copy, Debug, Default)]
struct Traffic {
    sent: u64,
    delivered: u64,
    /// Since when sent bytes have waited for the next confirmation.
    waiting_since: Option<Instant>,
    longest_pause: Duration,
    /// The sum of all pauses, which is the time that the delivered bytes took.
    time_in_transit: Duration,
}

/// What the relay shares with the calls.
#[derive(Debug, Default)]
struct Meter {
    traffic: watch::Sender<Traffic>,
    /// Changes whenever the node sends anything.
    heard: watch::Sender<()>,
    ping_wanted: Notify,
}

impl Meter {
    fn is_fast(&self) -> bool {
        let traffic = *self.traffic.borrow();
        u128::from(traffic.delivered) >= FAST_BYTES_PER_MS * traffic.time_in_transit.max(MIN_MEASUREMENT).as_millis()
    }

    /// Returns the new total.
    fn record_sent(&self, bytes: usize) -> u64 {
        if bytes > 0 {
            self.traffic.send_modify(|traffic| {
                traffic.sent += bytes as u64;
                traffic.waiting_since.get_or_insert_with(Instant::now);
            });
        }
        self.traffic.borrow().sent
    }

    fn record_delivered(&self, total: u64) {
        self.traffic.send_if_modified(|traffic| {
            let Some(since) = traffic.waiting_since else { return false };
            if total <= traffic.delivered {
                return false;
            }

            traffic.delivered = total.min(traffic.sent);
            traffic.longest_pause = traffic.longest_pause.max(since.elapsed());
            traffic.time_in_transit += since.elapsed();
            traffic.waiting_since = (total < traffic.sent).then(Instant::now);
            true
        });
    }
}

/// The sending side of a connection for large requests.
#[derive(Debug)]
pub(crate) struct Uplink {
    meter: Arc<Meter>,
    ping_times: Arc<PingTimes>,
    /// Held while a request is written. If requests shared a slow link, all would exceed the node's limit for a call.
    turn: tokio::sync::Mutex<()>,
    /// Changes with each answer. The leader paces chunks, so a call may be waiting for those before it.
    answered: watch::Sender<()>,
    /// Dropping this closes the socket, even if a write to it hangs.
    relay: Mutex<JoinSet<std::io::Result<()>>>,
}

impl Uplink {
    pub(crate) fn new(ping_times: Arc<PingTimes>) -> Self {
        Self {
            meter: Arc::default(),
            ping_times,
            turn: tokio::sync::Mutex::default(),
            answered: watch::Sender::new(()),
            relay: Mutex::default(),
        }
    }

    /// Starts measuring a new socket, and returns the stream that takes its place.
    pub(crate) fn attach(&self, socket: ClientStream) -> DuplexStream {
        let (stream, caller) = tokio::io::duplex(BUFFER_BYTES);
        let meter = Arc::clone(&self.meter);
        meter.traffic.send_modify(|traffic| traffic.waiting_since = None);

        let mut relay = JoinSet::new();
        relay.spawn(async move { relay::run(caller, socket, &meter).await });
        *self.relay.lock().unwrap_or_else(PoisonError::into_inner) = relay;
        stream
    }

    /// Runs a call once the earlier requests are written. Returns `None` if its request stops moving, or if the node
    /// has the request and answers no call for `time_limit`.
    pub(crate) async fn call<T>(
        &self,
        request_bytes: usize,
        time_limit: Duration,
        call: impl Future<Output = T>,
    ) -> Option<T> {
        let turn = self.turn.lock().await;
        let end = self.meter.traffic.borrow().sent + (MESSAGE_PREFIX_BYTES + request_bytes) as u64;

        let timer = async {
            let is_sent = self.moves_until(time_limit, |traffic| traffic.sent >= end).await;
            drop(turn);
            if is_sent && self.moves_until(time_limit, |traffic| traffic.delivered >= end).await {
                let mut answered = self.answered.subscribe();
                while timeout(time_limit, answered.changed()).await.is_ok() {}
            }
        };
        tokio::select! {
            biased;
            answer = call => {
                self.answered.send_replace(());
                Some(answer)
            }
            () = timer => None,
        }
    }

    /// Waits until the node has stopped answering pings. The silence before a ping counts towards its timeout.
    pub(crate) async fn fallen_silent(&self) {
        let mut heard = self.meter.heard.subscribe();
        loop {
            if timeout(self.ping_times.silence, heard.changed()).await.is_ok() {
                continue;
            }

            self.meter.ping_wanted.notify_one();
            if timeout(self.patience().saturating_sub(self.ping_times.silence), heard.changed()).await.is_err() {
                return;
            }
        }
    }

    /// Returns false if the bytes stop moving first. A node can answer pings, and yet read no request.
    async fn moves_until(&self, time_limit: Duration, is_done: impl Fn(Traffic) -> bool) -> bool {
        let mut traffic = self.meter.traffic.subscribe();
        while !is_done(*traffic.borrow_and_update()) {
            if timeout(time_limit + self.patience(), traffic.changed()).await.is_err() {
                return false;
            }
        }
        true
    }

    fn patience(&self) -> Duration {
        self.ping_times.timeout() + self.meter.traffic.borrow().longest_pause * PAUSE_FACTOR
    }
}
