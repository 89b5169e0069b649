//! What can go wrong, in words that tell a teacher what to change.

use std::time::Duration;

/// A failure to use Moodle.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// There was no connection, so nothing was sent.
    #[error("cannot reach Moodle at {host}: {cause}")]
    Unreachable {
        /// The site's host.
        host: String,
        /// What the network reported.
        cause: String,
    },
    /// The connection broke or timed out. A request that writes may have taken effect.
    #[error("Moodle at {host} did not answer: {cause}")]
    NoReply {
        /// The site's host.
        host: String,
        /// What the network reported.
        cause: String,
    },
    /// The site or its proxy is overloaded, or limits requests. A request that writes may have taken effect.
    #[error("Moodle is busy (status {status}); try again {}", when(*.retry_after))]
    Busy {
        /// The HTTP status.
        status: u16,
        /// How long the site has asked to wait.
        retry_after: Option<Duration>,
    },
    /// The site's certificate was rejected, so nothing was sent.
    #[error(
        "the certificate of {host} is not trusted ({cause}); if your campus has its own certificate authority, link \
         the course with its CA certificate (--moodle-ca FILE)"
    )]
    Untrusted {
        /// The site's host.
        host: String,
        /// What is wrong with the certificate.
        cause: String,
    },
    /// The tool has another public key, or none.
    #[error(
        "the tool in Moodle doesn't have this course's public key; on its edit page, choose the key type \"RSA key\", \
         and paste the whole key again. Moodle says: {0}"
    )]
    WrongKey(String),
    /// No tool has the client ID.
    #[error("Moodle knows no tool with this client ID; copy it from the tool's edit page")]
    UnknownClient,
    /// The tool may not read the roster, or may not manage columns.
    #[error("the tool's services are off; on its edit page, under Services, {}", service_advice(*.grades, *.members))]
    ServicesOff {
        /// Whether a grade service is missing.
        grades: bool,
        /// Whether the roster service is missing.
        members: bool,
    },
    /// The clocks differ so much that Moodle refuses to issue a token.
    #[error(
        "this computer's clock is {} seconds {} Moodle's, so Moodle refuses it; correct the clock",
        .seconds_ahead.unsigned_abs(),
        if *.seconds_ahead > 0 { "ahead of" } else { "behind" }
    )]
    Clock {
        /// This computer's time minus Moodle's.
        seconds_ahead: i64,
    },
    /// Moodle refuses a token that it has just issued.
    #[error(
        "Moodle refuses its own access token; check that the address and the client ID are those of one tool. If they \
         are, its web server may drop the Authorization header"
    )]
    TokenRefused,
    /// The tool belongs to another course.
    #[error("the tool is not allowed in this Moodle course; copy the address of its edit page again")]
    OtherCourse,
    /// The site has no token service at the address.
    #[error("the site has no Moodle at this address; copy the address of the tool's edit page again")]
    NoMoodle,
    /// A reply names an address on another site.
    #[error(
        "Moodle refers to another site, {0}, which Lectern won't contact; link the course with Moodle's main address"
    )]
    OtherSite(String),
    /// The reply is a redirect.
    #[error("the site redirects to another page, such as a sign-in, instead of answering; check the address")]
    Redirected,
    /// Moodle answered with an error that has no variant of its own.
    #[error("Moodle answered with status {status}{}{reason}", if .reason.is_empty() { "" } else { ": " })]
    Status {
        /// The HTTP status.
        status: u16,
        /// Moodle's explanation, if it gave one.
        reason: String,
    },
    /// The reply isn't what the specification describes.
    #[error("the site's answer is not what Moodle sends ({0}); check the address, and that Moodle is running")]
    Malformed(String),
    /// A file that should hold certificates doesn't.
    #[error("the file holds no valid certificate")]
    NoCertificate,
    /// The private key can't be used.
    #[error("the private key is damaged")]
    DamagedKey,
    /// The operating system gave no random numbers.
    #[error("this computer provides no random numbers")]
    NoRandomness,
}

fn when(retry_after: Option<Duration>) -> String {
    match retry_after.map(|pause| pause.as_secs().div_ceil(60)) {
        Some(minutes) if minutes > 1 => format!("in {minutes} minutes"),
        _ => "later".into(),
    }
}

fn service_advice(grades: bool, members: bool) -> String {
    let grades = grades.then_some("set Assignment and Grade Services to \"grade sync and column management\"");
    let members = members.then_some("set Names and Role Provisioning to \"retrieve members' information\"");
    grades.into_iter().chain(members).collect::<Vec<_>>().join(", and ")
}
