//! Signing in with a browser: the program's side of `SingleSignOnService`.
//!
//! The provider's answer arrives in one of three ways. A browser on this machine brings it to a port of 127.0.0.1
//! (RFC 8252). From a browser elsewhere, the person pastes the address of the last page. With a device code, the
//! program asks until the person has confirmed (RFC 8628).

use std::env;
use std::io::{self, BufRead as _, IsTerminal as _};
use std::net::Ipv4Addr;
use std::process::Stdio;
use std::time::Duration;

use lectern_proto::v1;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::Command;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::{Error, Result, Session, guest, output, text};

/// The time that `slow_down` adds to the pause between two questions (RFC 8628, 3.5).
const SLOWER: Duration = Duration::from_secs(5);
/// The longest request of a browser, with the cookies of everything else on localhost.
const MAX_REQUEST_BYTES: u64 = 64 << 10;
/// The time for a browser to send its request. Browsers open connections that they never use.
const REQUEST_PATIENCE: Duration = Duration::from_secs(30);
/// Connections that are read at once.
const MAX_CONNECTIONS: usize = 32;

/// A sign-in that waits for the person.
pub struct Waiting {
    /// The page to open, and how its answer comes back.
    pub begun: v1::BeginSingleSignOnResponse,
    /// Absent with a device code, and if the provider's port is in use.
    listener: Option<TcpListener>,
}

impl Waiting {
    /// Begins a sign-in.
    pub async fn begin(session: &Session, prefer_device_code: bool) -> Result<Self> {
        let no_port = |error| Error::io("a port of 127.0.0.1", error);
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.map_err(no_port)?;
        let port = listener.local_addr().map_err(no_port)?.port();
        let request = v1::BeginSingleSignOnRequest { prefer_device_code, redirect_port: port.into() };
        let begun = call(session, request).await?;
        let listener = match port_of(&begun.redirect_uri) {
            Some(asked) if asked == port => Some(listener),
            Some(registered) => TcpListener::bind((Ipv4Addr::LOCALHOST, registered)).await.ok(),
            None => None,
        };
        Ok(Self { begun, listener })
    }

    /// Waits until a browser on this machine comes back, or the device code is confirmed.
    pub async fn signed_in(&self, session: &Session, device_label: &str) -> Result<v1::SignInResponse> {
        let waiting = async {
            match &self.listener {
                Some(listener) => {
                    let (browser, target) = redirected(listener, &self.begun.state).await;
                    let signed_in = finish(session, &self.begun.pending, &target, device_label).await;
                    answer(browser, &signed_in).await;
                    signed_in
                }
                None if self.begun.user_code.is_empty() => std::future::pending().await,
                None => self.confirmed(session, device_label).await,
            }
        };
        let time = Duration::from_secs(self.begun.expires_in_seconds.into());
        tokio::time::timeout(time, waiting).await.unwrap_or_else(|_| Err(ended("this sign-in has expired")))
    }

    /// Asks until the device code is confirmed, also while servers or the provider are away.
    async fn confirmed(&self, session: &Session, device_label: &str) -> Result<v1::SignInResponse> {
        let mut pause = Duration::from_secs(self.begun.interval_seconds.max(1).into());
        loop {
            tokio::time::sleep(pause).await;
            match call(session, finish_request(&self.begun.pending, "", device_label)).await {
                Ok(v1::FinishSingleSignOnResponse { signed_in: Some(signed_in), .. }) => return Ok(signed_in),
                Ok(waiting) if waiting.slow_down => pause += SLOWER,
                Err(error) if !can_be_repeated(&error) => return Err(error),
                Ok(_) | Err(_) => {}
            }
        }
    }
}

/// Finishes a sign-in with the address to which the provider sent the browser.
pub async fn finish(session: &Session, pending: &[u8], address: &str, label: &str) -> Result<v1::SignInResponse> {
    let finished = call(session, finish_request(pending, address, label)).await?;
    finished.signed_in.ok_or_else(|| ended("the provider has not confirmed this sign-in"))
}

fn finish_request(pending: &[u8], redirected_to: &str, device_label: &str) -> v1::FinishSingleSignOnRequest {
    v1::FinishSingleSignOnRequest {
        pending: pending.to_vec(),
        redirected_to: redirected_to.into(),
        device_label: device_label.into(),
    }
}

/// Makes a call, and once more if a server died under it. If the first one used the code, the second says so.
async fn call<Q: lectern_rpc::Call>(session: &Session, request: Q) -> Result<Q::Response> {
    match session.call(request.clone()).await {
        Err(Error::OutcomeUnknown { .. }) => session.call(request).await,
        answer => answer,
    }
}

/// Returns whether a sign-in can still be finished after an error.
fn can_be_repeated(error: &Error) -> bool {
    error.is_transient() || error.is_refused_for("PROVIDER_UNREACHABLE")
}

fn ended(why: &str) -> Error {
    Error::refused(lectern_client::Code::FailedPrecondition, "SIGN_IN_ENDED", format!("{why}; sign in again"))
}

/// Returns the port of an address such as `http://127.0.0.1:4711/callback`.
fn port_of(address: &str) -> Option<u16> {
    address.strip_prefix("http://")?.split('/').next()?.rsplit_once(':')?.1.parse().ok()
}

/// Waits for the request that carries `state`, and returns its connection and target. Others are dropped.
async fn redirected(listener: &TcpListener, state: &str) -> (TcpStream, String) {
    let parameter = format!("state={state}");
    let mut reading = JoinSet::new();
    loop {
        tokio::select! {
            Ok((stream, _)) = listener.accept(), if reading.len() < MAX_CONNECTIONS => {
                reading.spawn(tokio::time::timeout(REQUEST_PATIENCE, read_request(stream)));
            }
            Some(read) = reading.join_next() => {
                if let Ok(Ok(Some((stream, target)))) = read
                    && target.split(['?', '&']).any(|it| it == parameter)
                {
                    return (stream, target);
                }
            }
            // No connection can be accepted, perhaps for lack of file descriptors.
            else => tokio::time::sleep(Duration::from_secs(1)).await,
        }
    }
}

/// Reads a GET request, and returns its target.
async fn read_request(mut stream: TcpStream) -> Option<(TcpStream, String)> {
    let mut lines = BufReader::new((&mut stream).take(MAX_REQUEST_BYTES)).lines();
    let first = lines.next_line().await.ok()??;
    let target = first.strip_prefix("GET ")?.split(' ').next()?.to_owned();
    // Closing a connection with unread headers would reset it, and the browser would show an error.
    while lines.next_line().await.is_ok_and(|line| line.is_some_and(|line| !line.is_empty())) {}
    Some((stream, target))
}

/// Shows the result in the browser, as plain text.
async fn answer(mut browser: TcpStream, signed_in: &Result<v1::SignInResponse>) {
    let page = match signed_in {
        Ok(_) => "You are signed in to Lectern. Close this tab, and go back to your terminal.\n".to_owned(),
        Err(error) => format!("You are not signed in to Lectern: {error}\n"),
    };
    let response = format!(
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=utf-8\r\nX-Content-Type-Options: nosniff\r\n\
         Cache-Control: no-store\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{page}",
        page.len()
    );
    // The terminal shows the same.
    let _ = browser.write_all(response.as_bytes()).await;
}

/// Returns the command that opens a page in front of the person; none over ssh or on a console.
pub fn browser() -> Option<String> {
    let value = |name: &str| env::var(name).ok().filter(|value| !value.trim().is_empty());
    if guest::is_on() || value("SSH_CONNECTION").is_some() {
        return None;
    }
    let has_desktop = value("DISPLAY").or_else(|| value("WAYLAND_DISPLAY")).is_some();
    let usual = if cfg!(target_os = "macos") { Some("open") } else { has_desktop.then_some("xdg-open") };
    // The variable may list several browsers, and have `%s` for the page.
    let chosen = value("BROWSER").map(|list| list.split(':').next().unwrap_or_default().replace("%s", ""));
    chosen.or(usual.map(str::to_owned))
}

/// Opens a web page in the person's browser, if there is one. The page is printed too, so a failure needs no message.
pub fn open_in_browser(url: &str) {
    if let Some(browser) = browser().filter(|_| url.starts_with("https://") || url.starts_with("http://")) {
        let mut command = Command::new("sh");
        command.arg("-c").arg(format!("{browser} \"$@\"")).arg(browser).arg(url);
        // In a group of its own, a browser survives Ctrl-C in this terminal.
        let _ = command.process_group(0).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
    }
}

/// Signs in on the command line.
pub(crate) async fn run(session: &Session, device_code: bool, device_label: &str) -> Result<v1::SignInResponse> {
    let waiting = Waiting::begin(session, device_code).await?;
    let v1::BeginSingleSignOnResponse { url, provider_name, user_code, pending, .. } = &waiting.begun;
    let (url, provider) = (text::clean(url), text::clean(provider_name));
    if !user_code.is_empty() {
        let code = text::clean(user_code);
        output::note(&format!("Sign in at {provider}. On any device, open\n\n  {url}\n\nand type {code}. Waiting …"));
        return waiting.signed_in(session, device_label).await;
    }
    if device_code {
        output::note("This server offers no device codes. A browser on any device works, too.");
    }
    output::note(&format!(
        "Sign in at {provider}. If no browser opens, open this page on any device:\n\n  {url}\n\n\
         On another device the last page won't load. Paste its address here:"
    ));
    open_in_browser(&url);
    tokio::select! {
        signed_in = waiting.signed_in(session, device_label) => signed_in,
        signed_in = pasted(session, pending, device_label) => signed_in,
    }
}

/// Finishes a sign-in with an address from standard input. A person who pasted something else can try again.
async fn pasted(session: &Session, pending: &[u8], device_label: &str) -> Result<v1::SignInResponse> {
    let (sender, mut lines) = mpsc::channel(1);
    tokio::task::spawn_blocking(move || {
        let lines = io::stdin().lock().lines().map_while(io::Result::ok);
        lines.filter(|line| !line.trim().is_empty()).try_for_each(|line| sender.blocking_send(line))
    });
    while let Some(line) = lines.recv().await {
        match finish(session, pending, &line, device_label).await {
            Err(error)
                if io::stdin().is_terminal()
                    && (error.is_refused_for("INVALID_ARGUMENT") || can_be_repeated(&error)) =>
            {
                output::note(&format!("error: {error}\nPaste the address again, or press Ctrl-C:"));
            }
            signed_in => return signed_in,
        }
    }
    std::future::pending().await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn idle_connections_and_other_requests_do_not_end_the_wait_for_the_browser() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let mut connections = Vec::new();
        for request in [
            "",
            "GET /favicon.ico HTTP/1.1\r\n\r\n",
            "GET /callback?code=other&state=s11 HTTP/1.1\r\n\r\n",
            "\u{16}\u{3}\n",
            "GET /callback?state=s1&code=ours HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n",
        ] {
            let mut connection = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
            connection.write_all(request.as_bytes()).await.unwrap();
            connections.push(connection);
        }
        assert_eq!(redirected(&listener, "s1").await.1, "/callback?state=s1&code=ours");
    }

    #[test]
    fn the_port_is_read_from_a_redirect_address() {
        assert_eq!(port_of("http://127.0.0.1:4711/a:1"), Some(4711));
        assert_eq!(port_of("http://localhost:8765"), Some(8765));
        assert_eq!(port_of(""), None);
    }
}
