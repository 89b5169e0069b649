//! Describes a failed attempt: whether the request may have been applied, and what to tell the user.

use std::error::Error;
use std::io;
use std::time::Duration;

use lectern_tls::Problem;
use tonic::{Code, ConnectError, Status};
use tonic_types::StatusExt as _;

use crate::error::{FailureKind, classify_failure, server_reason};
use crate::{Client, Reason};

pub(crate) struct AttemptError {
    pub(crate) kind: FailureKind,
    /// The gRPC status, if the attempt got one.
    pub(crate) status: Option<Status>,
    pub(crate) reason: String,
    pub(crate) message: String,
}

impl AttemptError {
    /// Creates the error for an attempt whose request was never sent.
    pub(crate) fn not_sent(address: &str, cause: &str) -> Self {
        let message = format!("{address}: {cause}");
        Self { kind: FailureKind::NotApplied, status: None, reason: Reason::Unreachable.as_str().into(), message }
    }

    pub(crate) fn connect_failed(client: &Client, address: &str, error: &(dyn Error + 'static)) -> Self {
        let cause = plain_cause(client, error).map_or_else(|| root_cause(error), Into::into);
        Self { reason: connect_failure_reason(error).as_str().into(), ..Self::not_sent(address, &cause) }
    }

    /// Creates the error for an unanswered attempt. `waited` is the time since its call began.
    pub(crate) fn no_response(address: &str, waited: Duration) -> Self {
        Self { kind: FailureKind::MaybeApplied, ..Self::not_sent(address, &timeout_message(waited)) }
    }

    pub(crate) fn from_status(client: &Client, address: &str, status: Status) -> Self {
        // If connecting or certificate verification failed, the request can't have changed anything.
        if is_connect_error(&status) || connect_failure_reason(&status) == Reason::Untrusted {
            return Self::connect_failed(client, address, &status);
        }

        let kind = classify_failure(&status);
        if let Some(reason) = server_reason(&status) {
            return Self { kind, reason, message: status.message().into(), status: Some(status) };
        }
        let cause = plain_cause(client, &status).map_or_else(|| status_message(&status), Into::into);
        Self { kind, status: Some(status), ..Self::not_sent(address, &cause) }
    }

    /// Returns how long to wait, if the node shed the call.
    pub(crate) fn retry_after(&self) -> Option<Duration> {
        let status = self.status.as_ref()?;
        if !status.get_details_error_info()?.metadata.contains_key(lectern_rpc::SHED_KEY) {
            return None;
        }
        status.get_details_retry_info()?.retry_delay
    }

    /// Returns true if the error's `reason` came from a node, which shows that the connection works.
    pub(crate) fn has_server_reason(&self) -> bool {
        self.reason != Reason::Unreachable.as_str() && self.reason != Reason::Untrusted.as_str()
    }
}

/// Words an error of TLS or HTTP/2 for somebody who was connected before. The libraries' messages suggest a wrong
/// address, but a full or dying node gives the same errors. Returns `None` if the usual message is right.
pub(crate) fn plain_cause(client: &Client, error: &(dyn Error + 'static)) -> Option<&'static str> {
    if !client.nodes().ever_answered() || connect_failure_reason(error) == Reason::Untrusted {
        return None;
    }

    if causes(error).any(<dyn Error>::is::<ConnectError>) {
        let is_cut_off =
            |error: &io::Error| error.kind() == io::ErrorKind::UnexpectedEof || Problem::from_io_error(error).is_some();
        let was_closed = causes(error).filter_map(<dyn Error>::downcast_ref::<io::Error>).any(is_cut_off);
        return was_closed.then_some("the server is busy, and closed the connection");
    }
    error.source().map(|_| "the connection broke")
}

/// Returns the error and its causes, from the outermost to the innermost.
fn causes<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |&error| error.source())
}

/// Returns true if the call failed while connecting, in which case the request was never sent.
pub(crate) fn is_connect_error(status: &Status) -> bool {
    causes(status).any(<dyn Error>::is::<ConnectError>)
}

/// Classifies a connection failure: `UNTRUSTED` for a certificate problem, and `UNREACHABLE` otherwise.
pub(crate) fn connect_failure_reason(error: &(dyn Error + 'static)) -> Reason {
    let mut problems =
        causes(error).filter_map(<dyn Error>::downcast_ref::<io::Error>).filter_map(Problem::from_io_error);
    if problems.any(|problem| !matches!(problem, Problem::Tls(_))) {
        return Reason::Untrusted;
    }
    // The HTTP/2 layer keeps only the message of the error that broke the connection, so compare the text.
    if root_cause(error) == Problem::SpeaksTls.to_string() { Reason::Untrusted } else { Reason::Unreachable }
}

/// Returns the error message for a call that has had no answer for `waited`.
pub(crate) fn timeout_message(waited: Duration) -> String {
    match waited.as_millis() {
        ..500 => "no answer in time".into(),
        millis => format!("no answer in {}.{} s", millis / 1000, millis % 1000 / 100),
    }
}

/// Returns a human-readable message for a status. Falls back to explaining the status code if there is no useful
/// message.
pub(crate) fn status_message(status: &Status) -> String {
    match (status.code(), server_reason(status)) {
        (_, Some(_)) => status.message().into(),
        (Code::Unimplemented, None) => {
            "it does not know this call; check that this is a node's address for clients".into()
        }
        (Code::Unknown | Code::Internal, None) => {
            let cause = root_cause(status);
            format!("it does not answer like a node ({cause}); check that this is a node's address for clients")
        }
        _ if status.message().is_empty() => status.code().to_string(),
        _ => status.message().into(),
    }
}

/// Returns the message of the innermost error, which is the most specific: "connection refused" instead of "transport
/// error".
pub(crate) fn root_cause(error: &(dyn Error + 'static)) -> String {
    causes(error).last().unwrap_or(error).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ClientOptions;

    #[test]
    fn known_cluster_is_not_taken_for_a_wrong_address() {
        let client = Client::connect(ClientOptions::new(["127.0.0.1:1"])).unwrap();
        let messages = || {
            let handshake = io::Error::other(Problem::Tls("does it use TLS?".into()));
            let errors: [Box<dyn Error + Send + Sync>; 3] = [
                Box::new(ConnectError(handshake.into())),
                Box::new(io::Error::other("see the library's manual")),
                Box::new(ConnectError(io::Error::from(io::ErrorKind::ConnectionRefused).into())),
            ];
            errors.map(|error| AttemptError::from_status(&client, "node", Status::from_error(error)).message)
        };
        let [handshake, broken, _] = messages();
        assert!(handshake.contains("TLS") && broken.contains("address"), "{handshake}\n{broken}");

        client.nodes().record_contact();
        let expected = [
            "node: the server is busy, and closed the connection",
            "node: the connection broke",
            "node: connection refused",
        ];
        assert_eq!(messages(), expected);
    }
}
