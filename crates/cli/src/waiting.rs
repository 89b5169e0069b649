//! A note for people whose command waits for the server.

use std::time::Duration;

use lectern_client::{Client, Link};

use crate::{output, text};

/// An election takes at most this long.
const UNREMARKED: Duration = Duration::from_secs(3);

/// Prints one note if calls have failed for a while.
pub(crate) async fn tell(client: Client) {
    until_remarkable(&client).await;
    let patience = text::span(client.options().call_deadline.as_secs());
    output::note(&format!("No answer yet. Still trying, for {patience} at most (--timeout changes that)."));
}

/// Waits until calls have failed for a while.
pub async fn until_remarkable(client: &Client) {
    let mut link = client.link();
    loop {
        let left = unremarked(&link.borrow_and_update());
        match left {
            Some(left) if left.is_zero() => break,
            // Look again, whether it changed or not.
            Some(left) => drop(tokio::time::timeout(left, link.changed()).await),
            None => drop(link.changed().await),
        }
    }
}

/// Returns how long calls may still fail before the note; `None` while they do not fail.
fn unremarked(link: &Link) -> Option<Duration> {
    match link {
        Link::Retrying { since, .. } => Some(UNREMARKED.saturating_sub(since.elapsed())),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;

    #[test]
    fn a_call_is_worth_a_word_when_it_has_been_repeated_for_longer_than_an_election() {
        let since = |seconds| Instant::now().checked_sub(Duration::from_secs(seconds)).expect("the machine is up");
        let left = |seconds| unremarked(&Link::Retrying { since: since(seconds), reason: "no leader".into() });
        assert!(left(0).is_some_and(|left| !left.is_zero()));
        assert_eq!(left(4), Some(Duration::ZERO));
        assert_eq!(unremarked(&Link::Connecting), None);
    }
}
