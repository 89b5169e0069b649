//! The errors of the client, and which of them are worth a retry.

/// A failure to use a bucket.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The text is not an address in S3.
    #[error("write s3://BUCKET/PREFIX, with only letters, digits, `-`, `_` and `.` between the slashes")]
    InvalidAddress,
    /// There is no access key.
    #[error("set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")]
    NoCredentials,
    /// A variable has a value that can't be used.
    #[error("{name} can't be used: {problem}")]
    Setting {
        /// The variable.
        name: &'static str,
        /// What is wrong with its value.
        problem: String,
    },
    /// The request got no complete response.
    #[error("no answer from {host}: {cause}{}", network_advice(cause))]
    Network {
        /// The endpoint's host and port.
        host: String,
        /// The innermost error.
        cause: String,
    },
    /// The server refused the request.
    #[error("the server answered {status} {code}{}{}", quoted(message), advice(*status, code, message))]
    Refused {
        /// The HTTP status.
        status: u16,
        /// S3's error code, or else the status in words.
        code: String,
        /// The server's own explanation, which is safe to print. May be empty.
        message: String,
    },
    /// A listing can't be read, or is incomplete.
    #[error("the server's list of objects can't be used: {0}")]
    Listing(String),
    /// Another process holds a conflicting lock.
    #[error("another command is using it; wait until that ends. The lock of a dead machine expires after 5 minutes")]
    Locked,
    /// The lock was not renewed in time, so another process may have taken over.
    #[error("its lock could not be renewed in time; run the command again")]
    LockExpired,
    /// A thread could not be started.
    #[error(transparent)]
    System(#[from] std::io::Error),
}

impl Error {
    /// Returns true for the failures of these requests that the AWS SDKs retry in their standard mode, and for
    /// unreadable listings: `ListObjectsV2` can answer 200 with invalid XML.
    pub(crate) fn is_transient(&self) -> bool {
        match self {
            Self::Network { .. } | Self::Listing(_) => true,
            Self::Refused { status, code, message } if is_full(*status, code, message) => false,
            Self::Refused { status, code, .. } => matches!(status, 429 | 500 | 502..=504) || code == "RequestTimeout",
            _ => false,
        }
    }

    /// Returns true if the failure may pass within minutes. A listing that stays unreadable won't.
    pub(crate) fn is_outage(&self) -> bool {
        self.is_transient() && !matches!(self, Self::Listing(_))
    }

    pub(crate) fn is_missing_object(&self) -> bool {
        matches!(self, Self::Refused { status: 404, code, .. } if code != "NoSuchBucket")
    }
}

fn quoted(message: &str) -> String {
    if message.is_empty() { String::new() } else { format!(" (\"{message}\")") }
}

/// Returns true if the bucket has no room. Amazon has no quotas, so each provider says this in its own way.
fn is_full(status: u16, code: &str, message: &str) -> bool {
    let text = format!("{code} {message}").to_ascii_lowercase();
    let is_rate_limit = matches!(status, 429 | 503);

    status == 507 || (!is_rate_limit && ["quota", "storage cap"].iter().any(|words| text.contains(words)))
}

fn network_advice(cause: &str) -> &'static str {
    if ["UnknownIssuer", "CaUsedAsEndEntity"].iter().any(|name| cause.contains(name)) {
        "; to trust a private CA or a self-signed certificate, name its file in AWS_CA_BUNDLE"
    } else {
        ""
    }
}

fn advice(status: u16, code: &str, message: &str) -> &'static str {
    match (status, code) {
        _ if is_full(status, code, message) => {
            "; the bucket is full. Raise its quota, at least briefly: even `backup prune` must first write a small lock"
        }
        (_, "NoSuchBucket") => "; create the bucket first",
        (_, "InvalidAccessKeyId") => "; check AWS_ACCESS_KEY_ID and AWS_ENDPOINT_URL",
        (_, "SignatureDoesNotMatch") => "; check AWS_SECRET_ACCESS_KEY",
        (_, "ExpiredToken" | "InvalidToken") => "; check AWS_SESSION_TOKEN",
        (300..=399, _) | (_, "AuthorizationQueryParametersError") => "; check AWS_REGION and AWS_ENDPOINT_URL",
        (403, _) => "; check this machine's clock, and that the key may list, get, put and delete objects",
        // SeaweedFS does.
        (500, _) => "; some servers say this if the bucket is full, so check its quota",
        _ => "",
    }
}
