//! A TCP proxy in front of a node. It can drop traffic to simulate lost replies or a partition.

use std::io::{ErrorKind, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;

/// Forwards TCP connections from a listening address to a target, and records their traffic.
pub struct Proxy {
    dropping_requests: Arc<AtomicBool>,
    dropping_replies: Arc<AtomicBool>,
    trigger: Arc<Mutex<Option<Trigger>>>,
    connections: Arc<Mutex<Vec<TcpStream>>>,
    recorded: Arc<Mutex<Vec<u8>>>,
}

/// Once clients have sent `text` more than `spared` times, the proxy starts dropping replies.
struct Trigger {
    text: Vec<u8>,
    spared: u32,
    seen: u32,
}

impl Trigger {
    fn fires_on(&mut self, data: &[u8]) -> bool {
        self.seen += u32::from(data.windows(self.text.len()).any(|part| part == self.text));
        self.seen > self.spared
    }
}

impl Proxy {
    /// Starts forwarding connections from `listen` to `target`.
    pub fn start(listen: &str, target: &str) -> Self {
        let listener =
            TcpListener::bind(listen).unwrap_or_else(|error| panic!("the proxy cannot listen on {listen}: {error}"));
        let dropping_requests = Arc::new(AtomicBool::new(false));
        let dropping_replies = Arc::new(AtomicBool::new(false));
        let trigger = Arc::new(Mutex::new(None::<Trigger>));
        let connections = Arc::new(Mutex::new(Vec::new()));
        let recorded = Arc::new(Mutex::new(Vec::new()));
        let proxy = Self {
            dropping_requests: Arc::clone(&dropping_requests),
            dropping_replies: Arc::clone(&dropping_replies),
            trigger: Arc::clone(&trigger),
            connections: Arc::clone(&connections),
            recorded: Arc::clone(&recorded),
        };
        let target = target.to_owned();
        thread::spawn(move || {
            for client in listener.incoming().map_while(Result::ok) {
                let Ok(server) = TcpStream::connect(&target) else { continue };
                let mut open = connections.lock().expect("the lock is not poisoned");
                for stream in [&client, &server] {
                    open.push(stream.try_clone().expect("a socket can be cloned"));
                }
                let clone = |stream: &TcpStream| stream.try_clone().expect("a socket can be cloned");
                let (to_server, from_server) = ((clone(&client), clone(&server)), (server, client));
                let traffic = Arc::clone(&recorded);
                let (trigger, drop_flag) = (Arc::clone(&trigger), Arc::clone(&dropping_replies));
                let dropping_requests = Arc::clone(&dropping_requests);
                thread::spawn(move || {
                    pump(to_server.0, to_server.1, &dropping_requests, &traffic, |data| {
                        let mut trigger = trigger.lock().expect("the lock is not poisoned");
                        if trigger.as_mut().is_some_and(|trigger| trigger.fires_on(data)) {
                            drop_flag.store(true, Ordering::SeqCst);
                        }
                    });
                });
                let (dropping_replies, traffic) = (Arc::clone(&dropping_replies), Arc::clone(&recorded));
                thread::spawn(move || pump(from_server.0, from_server.1, &dropping_replies, &traffic, |_| {}));
            }
        });
        proxy
    }

    /// Starts dropping all data from the node to clients.
    pub fn drop_replies(&self) {
        self.dropping_replies.store(true, Ordering::SeqCst);
    }

    /// Starts dropping all data in both directions.
    pub fn drop_everything(&self) {
        self.dropping_requests.store(true, Ordering::SeqCst);
        self.drop_replies();
    }

    /// Starts dropping replies on all connections as soon as clients have sent `text` more than `spared` times.
    pub fn drop_replies_after(&self, text: &str, spared: u32) {
        *self.trigger.lock().expect("the lock is not poisoned") = Some(Trigger { text: text.into(), spared, seen: 0 });
    }

    /// Returns all bytes that the proxy has received so far, on all connections and in both directions.
    pub fn recorded(&self) -> Vec<u8> {
        self.recorded.lock().expect("the lock is not poisoned").clone()
    }

    /// Closes all connections and stops dropping traffic, so that new connections work normally.
    pub fn reset(&self) {
        self.dropping_requests.store(false, Ordering::SeqCst);
        self.dropping_replies.store(false, Ordering::SeqCst);
        *self.trigger.lock().expect("the lock is not poisoned") = None;
        for stream in self.connections.lock().expect("the lock is not poisoned").drain(..) {
            // The connection may already be closed.
            let _ = stream.shutdown(Shutdown::Both);
        }
    }
}

fn pump(
    mut from: TcpStream,
    mut to: TcpStream,
    dropping: &AtomicBool,
    recorded: &Mutex<Vec<u8>>,
    on_data: impl Fn(&[u8]),
) {
    let mut buffer = [0; 16 * 1024];
    loop {
        let count = match from.read(&mut buffer) {
            Ok(0) => break,
            Ok(count) => count,
            Err(error) if error.kind() == ErrorKind::Interrupted => continue,
            Err(_) => break,
        };
        recorded.lock().expect("the lock is not poisoned").extend_from_slice(&buffer[..count]);
        on_data(&buffer[..count]);
        let lost = dropping.load(Ordering::SeqCst);
        if !lost && to.write_all(&buffer[..count]).is_err() {
            break;
        }
    }
    let _ = to.shutdown(Shutdown::Both);
}
