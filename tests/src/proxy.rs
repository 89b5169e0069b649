//! A TCP proxy in front of a node. It can drop traffic to simulate lost replies or a partition.

use std::io::{ErrorKind, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;

/// Forwards TCP connections from a listening address to a target, and records their traffic.
#[derive(Clone, Default)]
pub struct Proxy(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    drops_requests: bool,
    drops_replies: bool,
    trigger: Option<Trigger>,
    connections: Vec<Arc<TcpStream>>,
    /// For each connection, first the bytes from the client and then those from the node.
    recorded: Vec<Vec<u8>>,
}

/// Once clients have sent `text` more than `spared` times, the proxy starts dropping replies.
struct Trigger {
    text: Vec<u8>,
    spared: u32,
    seen: u32,
}

impl State {
    fn passes_request(&mut self, data: &[u8]) -> bool {
        if let Some(trigger) = &mut self.trigger {
            trigger.seen += u32::from(data.windows(trigger.text.len()).any(|part| part == trigger.text));
            self.drops_replies |= trigger.seen > trigger.spared;
        }
        !self.drops_requests
    }
}

impl Proxy {
    /// Starts forwarding connections from `listen` to `target`.
    pub fn start(listen: &str, target: &str) -> Self {
        let listener =
            TcpListener::bind(listen).unwrap_or_else(|error| panic!("the proxy cannot listen on {listen}: {error}"));
        let proxy = Self::default();
        let (accepting, target) = (proxy.clone(), target.to_owned());
        thread::spawn(move || {
            for client in listener.incoming().map_while(Result::ok).map(Arc::new) {
                let Ok(server) = TcpStream::connect(&target).map(Arc::new) else { continue };
                accepting.state().connections.extend([client.clone(), server.clone()]);
                accepting.forward(client.clone(), server.clone(), State::passes_request);
                accepting.forward(server, client, |state, _| !state.drops_replies);
            }
        });
        proxy
    }

    /// Starts dropping all data from the node to clients.
    pub fn drop_replies(&self) {
        self.state().drops_replies = true;
    }

    /// Starts dropping all data in both directions.
    pub fn drop_everything(&self) {
        self.state().drops_requests = true;
        self.drop_replies();
    }

    /// Starts dropping replies on all connections as soon as clients have sent `text` more than `spared` times.
    pub fn drop_replies_after(&self, text: &str, spared: u32) {
        self.state().trigger = Some(Trigger { text: text.into(), spared, seen: 0 });
    }

    /// Returns all bytes that the proxy has received so far, on all connections and in both directions.
    pub fn recorded(&self) -> Vec<u8> {
        self.state().recorded.concat()
    }

    /// Returns the bytes that the client has sent on each connection so far.
    pub fn requests(&self) -> Vec<Vec<u8>> {
        self.state().recorded.iter().step_by(2).cloned().collect()
    }

    /// Closes all connections and stops dropping traffic, so that new connections work normally.
    pub fn reset(&self) {
        let mut state = self.state();
        (state.drops_requests, state.drops_replies, state.trigger) = (false, false, None);
        for stream in state.connections.drain(..) {
            // The connection may already be closed.
            let _ = stream.shutdown(Shutdown::Both);
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("the lock is not poisoned")
    }

    /// Starts a thread that records one direction of a connection, and forwards the data that `passes`.
    fn forward(&self, from: Arc<TcpStream>, to: Arc<TcpStream>, passes: fn(&mut State, &[u8]) -> bool) {
        let index = self.state().recorded.len();
        self.state().recorded.push(Vec::new());

        let proxy = self.clone();
        thread::spawn(move || {
            let mut buffer = [0; 16 * 1024];
            loop {
                let data = match from.as_ref().read(&mut buffer) {
                    Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                    Ok(0) | Err(_) => break,
                    Ok(count) => &buffer[..count],
                };
                proxy.state().recorded[index].extend_from_slice(data);
                let is_passed = passes(&mut proxy.state(), data);
                if is_passed && to.as_ref().write_all(data).is_err() {
                    break;
                }
            }
            let _ = to.shutdown(Shutdown::Both);
        });
    }
}
