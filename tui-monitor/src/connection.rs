//! Describes connection errors for operators.

use lectern_proto::v1::ConnectFailure;

/// Says what is known about a node that doesn't answer, to follow "Node 3".
pub fn describe_silence(failure: ConnectFailure) -> &'static str {
    match failure {
        ConnectFailure::Refused => "is down",
        ConnectFailure::NoAnswer => "is down or cut off",
        ConnectFailure::HandshakeStuck => "accepts connections, but finishes no handshake",
        ConnectFailure::Unspecified => "does not answer",
    }
}

/// Says why a connection failed, without the names of libraries and their error numbers.
pub fn describe_failure(reason: &str) -> String {
    const LOST: [&str; 6] = ["http2", "h2 protocol", "transport error", "connection reset", "broken pipe", "canceled"];

    let lowercase = reason.to_lowercase();
    if lowercase.contains("connection refused") {
        "connection refused".into()
    } else if lowercase.contains("deadline has elapsed") || lowercase.contains("operation timed out") {
        "timed out".into()
    } else if LOST.iter().any(|sign| lowercase.contains(sign)) && !lowercase.contains("certificate") {
        "connection lost".into()
    } else {
        reason.split_once(" (os error").map_or(reason, |(cause, _)| cause).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_are_described_plainly() {
        assert_eq!(describe_failure("Connection refused (os error 111)"), "connection refused");
        assert_eq!(describe_failure("h2 protocol error: http2 error"), "connection lost");
        assert_eq!(describe_failure("deadline has elapsed"), "timed out");
        assert_eq!(describe_failure("operation timed out"), "timed out");
        assert_eq!(describe_failure("No route to host (os error 113)"), "No route to host");
        assert_eq!(describe_failure("http2 error: CertificateExpired"), "http2 error: CertificateExpired");
    }
}
