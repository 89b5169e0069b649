//! Decides whether and when to repeat a request that Moodle was too busy for, or didn't answer.

use std::time::Duration;

use http::StatusCode;
use http::header::{DATE, RETRY_AFTER};
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use tokio::time::Instant;

use crate::lti::{Error, Response};

const BUSY: [StatusCode; 4] = [
    StatusCode::TOO_MANY_REQUESTS,
    StatusCode::BAD_GATEWAY,
    StatusCode::SERVICE_UNAVAILABLE,
    StatusCode::GATEWAY_TIMEOUT,
];
/// The pauses double from a second, so that together they outlast a limit of requests per minute.
const MAX_RETRIES: u32 = 6;
/// No try begins later than this after the first.
const MAX_TOTAL: Duration = Duration::from_mins(5);

/// The tries of one request.
pub(crate) struct Retries {
    began: Instant,
    count: u32,
}

impl Retries {
    pub(crate) fn new() -> Self {
        Self { began: Instant::now(), count: 0 }
    }

    /// Waits until the request may be repeated. Returns the `error` if it is permanent, or has lasted too long.
    pub(crate) async fn wait(&mut self, error: Error) -> Result<(), Error> {
        let pause = match error {
            Error::Busy { retry_after: Some(pause), .. } => pause,
            Error::Busy { .. } | Error::NoReply { .. } => Duration::from_secs(1 << self.count),
            _ => return Err(error),
        };
        if self.count == MAX_RETRIES || self.began.elapsed().saturating_add(pause) > MAX_TOTAL {
            return Err(error);
        }

        self.count += 1;
        tokio::time::sleep(pause).await;
        Ok(())
    }
}

/// Fails with [`Error::Busy`] if the response says to try later.
pub(crate) fn unless_busy(response: Response) -> Result<Response, Error> {
    if BUSY.contains(&response.status()) {
        return Err(Error::Busy { status: response.status().as_u16(), retry_after: retry_after(&response) });
    }
    Ok(response)
}

/// Reads `Retry-After`, which is a number of seconds, or a date on the site's clock (RFC 9110, section 10.2.3).
fn retry_after(response: &Response) -> Option<Duration> {
    let value = response.headers().get(RETRY_AFTER)?.to_str().ok()?.trim();
    if let Ok(seconds) = value.parse() {
        return Some(Duration::from_secs(seconds));
    }

    let parser = DateTimeParser::new();
    let until = parser.parse_timestamp(value).ok()?;
    let now = response.headers().get(DATE).and_then(|date| parser.parse_timestamp(date).ok());
    until.duration_since(now.unwrap_or_else(Timestamp::now)).try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_retry_after_as_seconds_or_a_date() {
        for (value, seconds) in [
            ("7", Some(7)),
            ("Sun, 06 Nov 1994 08:50:07 GMT", Some(30)),
            ("Sun, 06 Nov 1994 08:00:00 GMT", None),
            ("soon", None),
        ] {
            let response = http::Response::builder().header(DATE, "Sun, 06 Nov 1994 08:49:37 GMT");
            let response = response.header(RETRY_AFTER, value).body(Vec::new()).unwrap();
            assert_eq!(retry_after(&response), seconds.map(Duration::from_secs), "{value}");
        }
    }
}
