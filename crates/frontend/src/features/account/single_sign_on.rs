//! Single sign-on with a browser: the client side of `SingleSignOnService`.
//!
//! The identity provider's response arrives in one of three ways:
//!
//! - A browser on this machine is redirected to a port on 127.0.0.1 (RFC 8252).
//! - With a browser on another machine, the user pastes the URL that the browser was redirected to.
//! - With a device code, the program polls until the user has confirmed the code (RFC 8628).

use std::io::{self, BufRead as _, IsTerminal as _};
use std::net::Ipv4Addr;
use std::time::Duration;

use lectern_base::platform::System;
use lectern_base::platform::desktop::Opener;
use lectern_client::Reason;
use lectern_proto::v1;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::session::{Error, Result, Session, guest, output};
use crate::text;

/// How much each `slow_down` response adds to the polling interval (RFC 8628, section 3.5).
const SLOW_DOWN_STEP: Duration = Duration::from_secs(5);
/// The maximum size of a browser's request. The limit must leave room for cookies set by other services on localhost.
const MAX_REQUEST_BYTES: u64 = 64 << 10;
/// The time limit for a browser to send its request. A limit is needed because browsers open some connections that they
/// never use.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
const MAX_CONNECTIONS: usize = 32;

/// A sign-in that has started and is waiting for the user.
pub struct PendingSignIn {
    /// The server's response when the sign-in was started. The response says which page to open and how the result will
    /// arrive.
    pub begin_response: v1::BeginSingleSignOnResponse,
    /// Receives the browser's redirect. `None` if the sign-in uses a device code, or if the port registered with the
    /// provider is already in use.
    listener: Option<TcpListener>,
}

impl PendingSignIn {
    /// Starts a sign-in. If a browser redirect is expected, listens for it on 127.0.0.1.
    pub async fn begin(session: &Session, prefer_device_code: bool) -> Result<Self> {
        let port_error = |error| Error::io("a port of 127.0.0.1", error);
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.map_err(port_error)?;
        let port = listener.local_addr().map_err(port_error)?.port();
        let request = v1::BeginSingleSignOnRequest { prefer_device_code, redirect_port: port.into() };
        let begin_response = call_with_retry(session, request).await?;
        let listener = match port_of(&begin_response.redirect_uri) {
            Some(requested) if requested == port => Some(listener),
            Some(registered) => TcpListener::bind((Ipv4Addr::LOCALHOST, registered)).await.ok(),
            None => None,
        };
        Ok(Self { begin_response, listener })
    }

    /// Waits until a browser on this machine is redirected back, or the device code is confirmed. Fails when the
    /// sign-in expires.
    pub async fn wait(&self, session: &Session, device_label: &str) -> Result<v1::SignInResponse> {
        let waiting = async {
            match &self.listener {
                Some(listener) => {
                    let (browser, target) = wait_for_redirect(listener, &self.begin_response.state).await;
                    let signed_in = finish(session, &self.begin_response.pending, &target, device_label).await;
                    respond_to_browser(browser, &signed_in).await;
                    signed_in
                }
                None if self.begin_response.user_code.is_empty() => std::future::pending().await,
                None => self.poll_device_code(session, device_label).await,
            }
        };
        let lifetime = Duration::from_secs(self.begin_response.expires_in_seconds.into());
        tokio::time::timeout(lifetime, waiting)
            .await
            .unwrap_or_else(|_| Err(sign_in_ended_error("this sign-in has expired")))
    }

    /// Polls until the device code is confirmed. Keeps polling while the servers or the provider are unreachable.
    async fn poll_device_code(&self, session: &Session, device_label: &str) -> Result<v1::SignInResponse> {
        let mut interval = Duration::from_secs(self.begin_response.interval_seconds.max(1).into());
        loop {
            tokio::time::sleep(interval).await;
            match call_with_retry(session, finish_request(&self.begin_response.pending, "", device_label)).await {
                Ok(v1::FinishSingleSignOnResponse { signed_in: Some(signed_in), .. }) => return Ok(signed_in),
                Ok(waiting) if waiting.slow_down => interval += SLOW_DOWN_STEP,
                Err(error) if !is_retryable(&error) => return Err(error),
                Ok(_) | Err(_) => {}
            }
        }
    }
}

/// Finishes a sign-in, given the URL that the provider redirected the browser to.
pub async fn finish(session: &Session, pending: &[u8], address: &str, label: &str) -> Result<v1::SignInResponse> {
    let finished = call_with_retry(session, finish_request(pending, address, label)).await?;
    finished.signed_in.ok_or_else(|| sign_in_ended_error("the provider has not confirmed this sign-in"))
}

fn finish_request(pending: &[u8], redirected_to: &str, device_label: &str) -> v1::FinishSingleSignOnRequest {
    v1::FinishSingleSignOnRequest {
        pending: pending.to_vec(),
        redirected_to: redirected_to.into(),
        device_label: device_label.into(),
    }
}

/// Makes a call, and retries once if a server failure leaves the call's outcome unknown. If the first call already
/// consumed the authorization code, the retry reports that the code was used.
async fn call_with_retry<Q: lectern_rpc::Call>(session: &Session, request: Q) -> Result<Q::Response> {
    match session.call(request.clone()).await {
        Err(Error::OutcomeUnknown { .. }) => session.call(request).await,
        answer => answer,
    }
}

/// Returns true if the sign-in can be retried after this error.
fn is_retryable(error: &Error) -> bool {
    error.is_transient() || error.is_refused_for(Reason::ProviderUnreachable)
}

fn sign_in_ended_error(reason: &str) -> Error {
    Error::refused(lectern_client::Code::FailedPrecondition, Reason::SignInEnded, format!("{reason}; sign in again"))
}

/// Returns the port of an address such as `http://127.0.0.1:4711/callback`.
fn port_of(address: &str) -> Option<u16> {
    address.strip_prefix("http://")?.split('/').next()?.rsplit_once(':')?.1.parse().ok()
}

/// Waits for the HTTP request that carries `state`. Returns that request's connection and its target (the path and
/// query). Drops all other requests.
async fn wait_for_redirect(listener: &TcpListener, state: &str) -> (TcpStream, String) {
    let parameter = format!("state={state}");
    let mut reading = JoinSet::new();
    loop {
        tokio::select! {
            Ok((stream, _)) = listener.accept(), if reading.len() < MAX_CONNECTIONS => {
                reading.spawn(tokio::time::timeout(REQUEST_TIMEOUT, read_request(stream)));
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
    // Read the remaining headers. Closing a connection with unread data would reset it, and the browser would show an
    // error.
    while lines.next_line().await.is_ok_and(|line| line.is_some_and(|line| !line.is_empty())) {}
    Some((stream, target))
}

/// Sends the browser a plain-text page with the result of the sign-in.
async fn respond_to_browser(mut browser: TcpStream, signed_in: &Result<v1::SignInResponse>) {
    let page = match signed_in {
        Ok(_) => "You are signed in to Lectern. Close this tab, and go back to your terminal.\n".to_owned(),
        Err(error) => format!("You are not signed in to Lectern: {error}\n"),
    };
    let response = format!(
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=utf-8\r\nX-Content-Type-Options: nosniff\r\n\
         Cache-Control: no-store\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{page}",
        page.len()
    );
    // A write error can be ignored, because the terminal also shows the result.
    let _ = browser.write_all(response.as_bytes()).await;
}

/// Returns the command that opens a page in the user's browser. Returns `None` in an ssh session. Also returns `None`
/// if there is no desktop and `BROWSER` isn't set.
pub fn browser_command() -> Option<Opener> {
    Opener::browser(System::CURRENT, lectern_base::platform::variable).filter(|_| !guest::is_on())
}

/// Opens a web page in the user's browser, if a browser is available. Failures are ignored, because callers also show
/// the URL.
pub fn open_in_browser(url: &str) {
    if let Some(browser) = browser_command().filter(|_| url.starts_with("https://") || url.starts_with("http://")) {
        drop(browser.start(url.as_ref()));
    }
}

/// Runs single sign-on from the command line.
pub(crate) async fn run(session: &Session, device_code: bool, device_label: &str) -> Result<v1::SignInResponse> {
    let waiting = PendingSignIn::begin(session, device_code).await?;
    let v1::BeginSingleSignOnResponse { url, provider_name, user_code, pending, .. } = &waiting.begin_response;
    let (url, provider) = (text::clean(url), text::clean(provider_name));
    if !user_code.is_empty() {
        let code = text::clean(user_code);
        output::note(&format!("Sign in at {provider}. On any device, open\n\n  {url}\n\nand type {code}. Waiting …"));
        return waiting.wait(session, device_label).await;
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
        signed_in = waiting.wait(session, device_label) => signed_in,
        signed_in = finish_with_pasted_url(session, pending, device_label) => signed_in,
    }
}

/// Finishes a sign-in with a URL pasted on standard input. On a terminal, the user can try again after pasting the
/// wrong text.
async fn finish_with_pasted_url(session: &Session, pending: &[u8], device_label: &str) -> Result<v1::SignInResponse> {
    let (sender, mut lines) = mpsc::channel(1);
    tokio::task::spawn_blocking(move || {
        let lines = io::stdin().lock().lines().map_while(io::Result::ok);
        lines.filter(|line| !line.trim().is_empty()).try_for_each(|line| sender.blocking_send(line))
    });
    while let Some(line) = lines.recv().await {
        match finish(session, pending, &line, device_label).await {
            Err(error)
                if io::stdin().is_terminal()
                    && (error.is_refused_for(Reason::InvalidArgument) || is_retryable(&error)) =>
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
    async fn ignores_unrelated_connections_while_waiting_for_redirect() {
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
        assert_eq!(wait_for_redirect(&listener, "s1").await.1, "/callback?state=s1&code=ours");
    }

    #[test]
    fn parses_port_from_redirect_uri() {
        assert_eq!(port_of("http://127.0.0.1:4711/a:1"), Some(4711));
        assert_eq!(port_of("http://localhost:8765"), Some(8765));
        assert_eq!(port_of(""), None);
    }
}
