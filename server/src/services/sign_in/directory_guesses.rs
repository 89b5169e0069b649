//! Limits how many wrong passwords are sent to the institution's directory.
//!
//! A directory locks an account after too many wrong passwords, no matter who typed them. To avoid such a lockout, this
//! module counts guesses per LDAP bind name, across all addresses.
//!
//! A single address may use all but one of the allowed guesses. So if someone keeps trying passwords for a classmate's
//! account, the classmate can still sign in from elsewhere. The caller provides the current time.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::Duration;

use super::login_throttle::evict_if_full;
use crate::limits::network;

/// The time and address of recent wrong passwords, keyed by the lowercase LDAP bind name.
#[derive(Debug)]
pub struct DirectoryGuesses {
    max_guesses: usize,
    window_ms: i64,
    by_name: HashMap<String, Vec<(i64, IpAddr)>>,
}

impl DirectoryGuesses {
    /// Creates a limiter that allows `max_guesses` wrong passwords per user within `window`.
    pub fn new(max_guesses: u32, window: Duration) -> Self {
        let max_guesses = usize::try_from(max_guesses).unwrap_or(usize::MAX);
        let window_ms = i64::try_from(window.as_millis()).unwrap_or(i64::MAX);
        Self { max_guesses, window_ms, by_name: HashMap::new() }
    }

    /// Counts a guess before it is sent to the directory. If the limit is reached, returns how long to wait instead.
    pub fn begin(&mut self, name: &str, address: IpAddr, now_ms: i64) -> Result<(), Duration> {
        let window_start_ms = now_ms.saturating_sub(self.window_ms);
        evict_if_full(
            &mut self.by_name,
            |guesses| last_guess_ms(guesses) > window_start_ms,
            |guesses| (guesses.len(), last_guess_ms(guesses)),
        );
        let guesses = self.by_name.entry(name.to_lowercase()).or_default();
        guesses.retain(|(at_ms, _)| *at_ms > window_start_ms);
        let wait_for = |oldest: Option<&(i64, IpAddr)>| {
            let at_ms = oldest.map_or(now_ms, |(at_ms, _)| *at_ms);
            Err(Duration::from_millis((at_ms - window_start_ms).unsigned_abs()))
        };
        let from_address = guesses.iter().filter(|(_, from)| *from == network(address));
        if from_address.clone().count() + 1 >= self.max_guesses {
            return wait_for(from_address.clone().next());
        }
        if guesses.len() >= self.max_guesses {
            return wait_for(guesses.first());
        }
        guesses.push((now_ms, network(address)));
        Ok(())
    }

    /// Resets the count after a correct password, as the directory itself does.
    pub fn succeeded(&mut self, name: &str) {
        self.by_name.remove(&name.to_lowercase());
    }

    /// Removes the address's latest guess from the count, because the directory never checked that guess.
    pub fn refund(&mut self, name: &str, address: IpAddr) {
        let Some(guesses) = self.by_name.get_mut(&name.to_lowercase()) else { return };
        if let Some(index) = guesses.iter().rposition(|(_, from)| *from == network(address)) {
            guesses.remove(index);
        }
    }
}

fn last_guess_ms(guesses: &[(i64, IpAddr)]) -> i64 {
    guesses.last().map_or(i64::MIN, |(at_ms, _)| *at_ms)
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    const MINUTE_MS: i64 = 60_000;

    fn address(host: u8) -> IpAddr {
        IpAddr::V4(Ipv4Addr::new(192, 0, 2, host))
    }

    fn guesses() -> DirectoryGuesses {
        DirectoryGuesses::new(4, Duration::from_mins(15))
    }

    /// One address can't use up all guesses, so the real user can still sign in from elsewhere.
    #[test]
    fn limits_guesses_per_address_and_in_total() {
        let mut guesses = guesses();
        for minute in 0..3 {
            assert_eq!(guesses.begin("uid=Zoe,dc=uni", address(1), minute * MINUTE_MS), Ok(()));
        }
        assert_eq!(guesses.begin("uid=zoe,dc=uni", address(1), 3 * MINUTE_MS), Err(Duration::from_mins(12)));
        assert_eq!(guesses.begin("uid=yan,dc=uni", address(1), 3 * MINUTE_MS), Ok(()));
        assert_eq!(guesses.begin("uid=zoe,dc=uni", address(2), 3 * MINUTE_MS), Ok(()));
        assert!(guesses.begin("uid=zoe,dc=uni", address(3), 4 * MINUTE_MS).is_err());
        assert_eq!(guesses.begin("uid=zoe,dc=uni", address(1), 15 * MINUTE_MS), Ok(()));
    }

    #[test]
    fn guess_count_is_reduced_by_success_or_refund() {
        let mut guesses = guesses();
        for _ in 0..20 {
            guesses.begin("zoe", address(1), 0).unwrap();
            guesses.refund("zoe", address(1));
        }
        for _ in 0..3 {
            guesses.begin("zoe", address(1), 0).unwrap();
        }
        assert!(guesses.begin("zoe", address(1), 0).is_err());
        guesses.succeeded("ZOE");
        assert_eq!(guesses.begin("zoe", address(1), 0), Ok(()));
    }
}
