//! Waits and tries again when the model's server is busy.
//!
//! A server says so with 429 (RFC 6585) or 503, and may say for how long in `Retry-After` (RFC 9110, section 10.2.3).

use std::time::Duration;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use reqwest::header::RETRY_AFTER;
use reqwest::{RequestBuilder, Response, StatusCode};
use tokio::time::{Instant, sleep};

const MAX_RETRIES: u32 = 4;
/// The first delay if the server names none. It doubles with each retry.
const FIRST_DELAY: Duration = Duration::from_secs(1);
/// How long one request may wait in all. Most gateways count their limits by the minute.
const MAX_WAIT: Duration = Duration::from_secs(90);

/// Sends a request until the server takes it. Returns the last refusal if the next try would come after `deadline`.
pub(super) async fn send(request: RequestBuilder, deadline: Instant) -> reqwest::Result<Response> {
    let deadline = deadline.min(Instant::now() + MAX_WAIT);
    for retries in 0..MAX_RETRIES {
        let Some(attempt) = request.try_clone() else { break };
        let response = attempt.send().await?;
        if !matches!(response.status(), StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE) {
            return Ok(response);
        }

        let header = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok());
        let delay = delay(header, retries, Timestamp::now());
        if delay >= deadline.saturating_duration_since(Instant::now()) {
            return Ok(response);
        }

        drop(response);
        sleep(delay).await;
    }
    request.send().await
}

/// Returns true if a response from [`send`] comes from a server that works, but has no capacity.
///
/// A lasting 503 without `Retry-After` doesn't, because proxies also send that for a server that is down.
pub(super) fn is_busy(response: &Response) -> bool {
    match response.status() {
        StatusCode::TOO_MANY_REQUESTS => true,
        StatusCode::SERVICE_UNAVAILABLE => response.headers().contains_key(RETRY_AFTER),
        _ => false,
    }
}

fn delay(retry_after: Option<&str>, retries: u32, now: Timestamp) -> Duration {
    retry_after.and_then(|value| parse_retry_after(value.trim(), now)).unwrap_or(FIRST_DELAY * 2_u32.pow(retries))
}

/// Reads a number of seconds, or a date that lies ahead.
fn parse_retry_after(value: &str, now: Timestamp) -> Option<Duration> {
    if let Ok(seconds) = value.parse::<f64>() {
        return Duration::try_from_secs_f64(seconds).ok();
    }

    let date = DateTimeParser::new().parse_timestamp(value).ok()?;
    date.duration_since(now).try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_sets_the_delay_or_it_doubles() {
        let now: Timestamp = "1999-12-31T23:59:29Z".parse().unwrap();
        for (header, seconds) in [
            (Some("2"), 2),
            (Some("Fri, 31 Dec 1999 23:59:59 GMT"), 30),
            (Some("Fri, 31 Dec 1999 23:00:00 GMT"), 8),
            (Some("-1"), 8),
            (Some("inf"), 8),
            (Some("soon"), 8),
            (None, 8),
        ] {
            assert_eq!(delay(header, 3, now), Duration::from_secs(seconds), "{header:?}");
        }
    }
}
