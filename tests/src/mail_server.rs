//! A fake SMTP server on loopback that records the emails it receives. It can simulate rejected recipients, missing
//! replies and outages.

use std::io::{BufRead, BufReader, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};

/// An email that the server received.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Email {
    /// The recipient's address.
    pub to: String,
    /// Headers and body.
    pub text: String,
}

impl Email {
    /// Returns a header's value, or an empty string if the header is missing.
    pub fn header(&self, name: &str) -> &str {
        let headers = self.text.lines().take_while(|line| !line.is_empty());
        headers.filter_map(|line| line.split_once(": ")).find(|(key, _)| *key == name).map_or("", |(_, value)| value)
    }
}

#[derive(Default)]
struct Shared {
    emails: Mutex<Vec<Email>>,
    refused: Mutex<Vec<String>>,
    rejects_sender: AtomicBool,
    logins: Mutex<Vec<String>>,
    is_silent: AtomicBool,
    is_stopped: AtomicBool,
    connections: Mutex<Vec<TcpStream>>,
}

/// A fake SMTP server. It runs until dropped.
pub struct MailServer {
    address: SocketAddr,
    shared: Arc<Shared>,
    listener: Option<JoinHandle<()>>,
}

impl MailServer {
    /// Starts a server on a free port.
    pub fn start() -> Self {
        Self::start_at("127.0.0.1:0".parse().expect("an address"))
    }

    /// Starts a server on the given address, for example to replace one that was stopped.
    pub fn start_at(address: SocketAddr) -> Self {
        let listener = TcpListener::bind(address).expect("the port is free");
        let address = listener.local_addr().expect("it listens");
        let shared = Arc::new(Shared::default());
        let listener_state = Arc::clone(&shared);
        let listener = thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                if listener_state.is_stopped.load(Ordering::SeqCst) {
                    return;
                }
                locked(&listener_state.connections).push(stream.try_clone().expect("a socket can be cloned"));
                let shared = Arc::clone(&listener_state);
                thread::spawn(move || {
                    let _ignored = serve(stream, &shared);
                });
            }
        });
        Self { address, shared, listener: Some(listener) }
    }

    /// Returns the address that the server listens on.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns a `[mail]` config section that makes nodes send email through this server. Nodes normally delay an email
    /// to leave time for corrections. This section turns that delay off.
    pub fn config(&self) -> String {
        format!(
            "[mail]\nserver = \"{}\"\nport = {}\nsecurity = \"none\"\nsender = \"Lectern <lectern@example.org>\"\ndelay_seconds = 0\n",
            self.address.ip(),
            self.address.port()
        )
    }

    /// Rejects all further email to `address` with a permanent error.
    pub fn refuse(&self, address: &str) {
        locked(&self.shared.refused).push(address.to_owned());
    }

    /// Sets whether the server rejects the sender's address. Like Postfix, the server delays the rejection until its
    /// reply to `RCPT TO`.
    pub fn set_rejects_sender(&self, rejects: bool) {
        self.shared.rejects_sender.store(rejects, Ordering::SeqCst);
    }

    /// Returns the `AUTH` commands received so far.
    pub fn logins(&self) -> Vec<String> {
        locked(&self.shared.logins).clone()
    }

    /// Turns silent mode on or off. In silent mode, the server records emails but doesn't acknowledge them.
    pub fn set_silent(&self, is_silent: bool) {
        self.shared.is_silent.store(is_silent, Ordering::SeqCst);
    }

    /// Returns the emails received so far, oldest first.
    pub fn emails(&self) -> Vec<Email> {
        locked(&self.shared.emails).clone()
    }
}

impl Drop for MailServer {
    fn drop(&mut self) {
        self.shared.is_stopped.store(true, Ordering::SeqCst);
        for connection in locked(&self.shared.connections).drain(..) {
            let _ignored = connection.shutdown(Shutdown::Both);
        }
        // Connect once to wake the listener thread, so that it sees `is_stopped`.
        let _refused = TcpStream::connect(self.address);
        if let Some(listener) = self.listener.take() {
            let _panicked = listener.join();
        }
    }
}

fn locked<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn serve(mut stream: TcpStream, shared: &Shared) -> std::io::Result<()> {
    let mut lines = BufReader::new(stream.try_clone()?).lines();
    let mut to = String::new();
    stream.write_all(b"220 test\r\n")?;
    while let Some(line) = lines.next().transpose()? {
        let command = line.to_ascii_uppercase();
        let reply = if command.starts_with("EHLO") {
            "250-test\r\n250 AUTH XOAUTH2"
        } else if command.starts_with("AUTH") {
            locked(&shared.logins).push(line);
            "235 2.7.0 welcome"
        } else if command.starts_with("RCPT TO:") && shared.rejects_sender.load(Ordering::SeqCst) {
            "550 5.1.0 <lectern@example.org>: Sender address rejected: User unknown in local recipient table"
        } else if command.starts_with("RCPT TO:") {
            line[8..].trim().trim_matches(['<', '>']).clone_into(&mut to);
            if locked(&shared.refused).contains(&to) { "550 5.1.1 no such user" } else { "250 ok" }
        } else if command == "DATA" {
            stream.write_all(b"354 go on\r\n")?;
            let text: Vec<String> = lines.by_ref().map_while(Result::ok).take_while(|line| line != ".").collect();
            locked(&shared.emails).push(Email { to: to.clone(), text: text.join("\n") });
            if shared.is_silent.load(Ordering::SeqCst) {
                continue;
            }
            "250 taken"
        } else if command == "QUIT" {
            stream.write_all(b"221 bye\r\n")?;
            return Ok(());
        } else {
            "250 ok"
        };
        stream.write_all(format!("{reply}\r\n").as_bytes())?;
    }
    Ok(())
}
