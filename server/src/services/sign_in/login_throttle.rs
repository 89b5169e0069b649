//! Throttles guesses of passwords and codes.
//!
//! Guesses are counted per pair of account and address. So an attacker only slows down sign-ins to the attacked account
//! from the attacker's own address. A whole class may share one address, so many wrong guesses from an address never
//! block users who haven't guessed wrong themselves. Instead, such an address gets one free guess per account rather
//! than five.
//!
//! When a signed-in user guesses a code, the guess is counted against that user's account, whatever the address. Other
//! users are unaffected, and the user can't evade the throttle by changing addresses.
//!
//! An attempt is counted before the password is checked, so parallel attempts gain nothing. The attempt is refunded if
//! the password was correct. Attempts made while the user has to wait are refused and not counted. The caller provides
//! the current time.

use std::collections::HashMap;
use std::hash::Hash;
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use crate::limits::network;

/// The number of wrong guesses allowed per account and address before the user has to wait between guesses.
const FREE_GUESSES: u32 = 5;
/// The number of free guesses per account once the address has used up `ADDRESS_ALLOWANCE`.
const FREE_GUESSES_WHEN_SPENT: u32 = 1;
/// The maximum wait between guesses for one account and address.
const MAX_WAIT_MS: i64 = 15 * 60 * 1000;
/// The wait after the free guesses are used up. It doubles with each further wrong guess.
const FIRST_WAIT_MS: i64 = 1000;
/// An account's wrong guesses are forgotten after this long without a new guess.
const FORGET_AFTER_MS: i64 = 60 * 60 * 1000;
/// The number of wrong guesses that an address may make across all accounts. Beyond this number, the address gets fewer
/// free guesses per account.
const ADDRESS_ALLOWANCE: i64 = 100;
/// The maximum number of guesses counted against an address. The cap ensures that the address's allowance refills
/// within minutes.
const MAX_SPENT: i64 = 2 * ADDRESS_ALLOWANCE;
/// An address regains one guess of its allowance per interval.
const ADDRESS_REFILL_MS: i64 = 2000;
/// The maximum number of entries in each table.
const MAX_ENTRIES: usize = 50_000;

#[derive(Clone, Copy, Debug)]
struct Guesses {
    count: u32,
    last_ms: i64,
}

/// How much of an address's allowance is used up, stored as the time when the allowance will be full again.
#[derive(Clone, Copy, Debug)]
struct SpentAllowance {
    refilled_at_ms: i64,
}

/// Tracks wrong guesses by account and by address.
#[derive(Debug, Default)]
pub struct LoginThrottle {
    by_account: HashMap<(String, IpAddr), Guesses>,
    by_address: HashMap<IpAddr, SpentAllowance>,
}

impl LoginThrottle {
    /// Counts an attempt for `account` (case-insensitive) from `address`. If throttled, returns how long to wait
    /// instead.
    pub fn begin(&mut self, account: &str, address: IpAddr, now_ms: i64) -> Result<(), Duration> {
        let (key, network) = (key(account, address), network(address));
        let guesses = self.by_account.get(&key).copied().filter(|it| it.last_ms + FORGET_AFTER_MS > now_ms);
        let refilled_at_ms = self.by_address.get(&network).map_or(now_ms, |it| it.refilled_at_ms.max(now_ms));
        let all_spent_ms = now_ms + ADDRESS_ALLOWANCE * ADDRESS_REFILL_MS;
        let free = if refilled_at_ms >= all_spent_ms { FREE_GUESSES_WHEN_SPENT } else { FREE_GUESSES };
        let wait = guesses.map_or(0, |it| it.last_ms + wait_after(it.count, free) - now_ms);
        if wait > 0 {
            return Err(Duration::from_millis(wait.unsigned_abs()));
        }
        let next = Guesses { count: guesses.map_or(0, |it| it.count).saturating_add(1), last_ms: now_ms };
        let refilled_at_ms = (refilled_at_ms + ADDRESS_REFILL_MS).min(now_ms + MAX_SPENT * ADDRESS_REFILL_MS);
        // Evict the entries with the fewest guesses first, so that an attacker can't reset a count by trying many other
        // accounts.
        evict_if_full(&mut self.by_account, |it| it.last_ms + FORGET_AFTER_MS > now_ms, |it| (it.count, it.last_ms));
        evict_if_full(&mut self.by_address, |it| it.refilled_at_ms > now_ms, |it| it.refilled_at_ms);
        self.by_account.insert(key, next);
        self.by_address.insert(network, SpentAllowance { refilled_at_ms });
        Ok(())
    }

    /// Records a correct attempt, which resets the account's count for this address.
    pub fn succeeded(&mut self, account: &str, address: IpAddr) {
        self.by_account.remove(&key(account, address));
        self.refund_address(address);
    }

    /// Resets the account's counts for all addresses.
    pub fn forget(&mut self, account: &str) {
        self.by_account.retain(|(name, _), _| name != account);
    }

    /// Removes an attempt from the count, for example because it couldn't be verified.
    pub fn refund(&mut self, account: &str, address: IpAddr) {
        if let Some(guesses) = self.by_account.get_mut(&key(account, address)) {
            guesses.count = guesses.count.saturating_sub(1);
            // Counting the attempt started a new wait. Move the last guess back in time to cancel that wait, since the
            // user had already waited before this attempt.
            guesses.last_ms -= wait_after(guesses.count, FREE_GUESSES_WHEN_SPENT);
        }
        self.refund_address(address);
    }

    fn refund_address(&mut self, address: IpAddr) {
        if let Some(spent) = self.by_address.get_mut(&network(address)) {
            spent.refilled_at_ms -= ADDRESS_REFILL_MS;
        }
    }
}

fn key(account: &str, address: IpAddr) -> (String, IpAddr) {
    // Truncate to the maximum username length, so that long invalid names can't bloat the table.
    let account: String = account.chars().take(lectern_lms::limits::USERNAME_CHARS).collect();
    // When a signed-in user guesses a code, `account` is the kind of code, a space and the user's id. Usernames never
    // contain a space. Guesses of codes are counted regardless of the address.
    let from = if account.contains(' ') { IpAddr::V4(Ipv4Addr::UNSPECIFIED) } else { network(address) };
    (account.to_lowercase(), from)
}

/// Returns the wait in milliseconds after `count` wrong guesses, of which the first `free` need no wait.
fn wait_after(count: u32, free: u32) -> i64 {
    match count.checked_sub(free) {
        None => 0,
        Some(doublings) => (FIRST_WAIT_MS << doublings.min(20)).min(MAX_WAIT_MS),
    }
}

/// Shrinks a table that has reached `MAX_ENTRIES`. Removes expired entries first, then the lower-priority half if the
/// table is still full.
pub(super) fn evict_if_full<K: Eq + Hash, V, W: Ord + Copy>(
    table: &mut HashMap<K, V>,
    is_live: impl Fn(&V) -> bool,
    priority: impl Fn(&V) -> W,
) {
    if table.len() < MAX_ENTRIES {
        return;
    }
    table.retain(|_, entry| is_live(entry));
    if table.len() >= MAX_ENTRIES {
        let mut priorities: Vec<W> = table.values().map(&priority).collect();
        let middle = priorities.len() / 2;
        let (_, median, _) = priorities.select_nth_unstable(middle);
        let median = *median;
        table.retain(|_, entry| priority(entry) > median);
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv6Addr;

    use super::*;

    const HOME: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
    const ELSEWHERE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 2));

    fn fail(login_throttle: &mut LoginThrottle, times: u32, now_ms: i64) {
        fail_at(login_throttle, "ada", times, now_ms);
    }

    #[test]
    fn wait_doubles_after_five_guesses() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        let mut now = 0;
        for wait in [1000, 2000, 4000, 8000] {
            assert_eq!(login_throttle.begin("ada", HOME, now), Err(Duration::from_millis(wait)));
            now += i64::try_from(wait).unwrap();
            assert_eq!(login_throttle.begin("ADA", HOME, now), Ok(()));
        }
        for _ in 0..20 {
            let wait = login_throttle.begin("ada", HOME, now).unwrap_err();
            assert!(wait <= Duration::from_mins(15));
            now += i64::try_from(wait.as_millis()).unwrap();
            login_throttle.begin("ada", HOME, now).unwrap();
        }
    }

    #[test]
    fn throttles_per_account_and_address() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        assert!(login_throttle.begin("ada", HOME, 1).is_err());
        assert_eq!(login_throttle.begin("ada", ELSEWHERE, 1), Ok(()));
        assert_eq!(login_throttle.begin("bob", HOME, 1), Ok(()));
    }

    #[test]
    fn code_guesses_are_counted_across_addresses() {
        let mut login_throttle = LoginThrottle::default();
        let elsewhere = |host| IpAddr::V4(Ipv4Addr::new(192, 0, 2, host));
        for host in 0..5 {
            assert_eq!(login_throttle.begin("quiz 01K4", elsewhere(host), 0), Ok(()));
        }
        assert!(login_throttle.begin("quiz 01K4", elsewhere(5), 0).is_err());
        login_throttle.refund("quiz 01K4", elsewhere(6));
        assert_eq!(login_throttle.begin("quiz 01K4", elsewhere(7), 0), Ok(()));
    }

    #[test]
    fn refused_attempts_do_not_extend_wait() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        for now in 0..999 {
            assert!(login_throttle.begin("ada", HOME, now).is_err());
        }
        assert_eq!(login_throttle.begin("ada", HOME, 1000), Ok(()));
    }

    #[test]
    fn free_guesses_are_restored_by_success_or_refund() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        login_throttle.begin("ada", HOME, 1000).unwrap();
        login_throttle.succeeded("ada", HOME);
        fail(&mut login_throttle, 5, 1000);
        for _ in 0..10 {
            login_throttle.refund("ada", HOME);
            assert_eq!(login_throttle.begin("ada", HOME, 1000), Ok(()));
        }
        assert!(login_throttle.begin("ada", HOME, 1000).is_err());
    }

    #[test]
    fn forgetting_an_account_does_not_reset_other_accounts() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        fail_at(&mut login_throttle, "bob", 5, 0);
        login_throttle.forget("ada");
        assert_eq!(login_throttle.begin("ada", HOME, 1), Ok(()));
        assert!(login_throttle.begin("bob", HOME, 1).is_err());
    }

    #[test]
    fn guesses_expire_after_an_hour() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        fail(&mut login_throttle, 5, FORGET_AFTER_MS);
    }

    #[test]
    fn shared_address_does_not_block_valid_sign_in() {
        let mut login_throttle = LoginThrottle::default();
        for user in 0..10 * ADDRESS_ALLOWANCE {
            login_throttle.begin(&format!("user{user}"), HOME, 0).unwrap();
        }
        for time in 0..100 {
            assert_eq!(login_throttle.begin("ada", HOME, time), Ok(()));
            login_throttle.succeeded("ada", HOME);
        }
    }

    /// After trying many accounts, an address gets one free guess per account until its allowance refills.
    #[test]
    fn trying_many_accounts_reduces_free_guesses() {
        let mut login_throttle = LoginThrottle::default();
        for user in 0..ADDRESS_ALLOWANCE {
            login_throttle.begin(&format!("user{user}"), HOME, 0).unwrap();
        }
        assert_eq!(login_throttle.begin("another", HOME, 0), Ok(()));
        assert_eq!(login_throttle.begin("another", HOME, 0), Err(Duration::from_secs(1)));
        assert_eq!(login_throttle.begin("another", ELSEWHERE, 0), Ok(()));
        assert_eq!(login_throttle.begin("another", HOME, 1000), Ok(()));
        assert_eq!(login_throttle.begin("another", HOME, 1000), Err(Duration::from_secs(2)));
        let refilled_ms = ADDRESS_REFILL_MS * 10 + 1000;
        fail_at(&mut login_throttle, "ada", 5, refilled_ms);
    }

    fn fail_at(login_throttle: &mut LoginThrottle, account: &str, times: u32, now_ms: i64) {
        for _ in 0..times {
            login_throttle.begin(account, HOME, now_ms).expect("the attempt is not throttled");
        }
    }

    #[test]
    fn ipv6_guesses_are_counted_per_network() {
        let mut login_throttle = LoginThrottle::default();
        for host in 0..5_u16 {
            login_throttle.begin("ada", Ipv6Addr::new(0x2001, 0xdb8, 0, 1, 0, 0, 0, host).into(), 0).unwrap();
        }
        assert!(login_throttle.begin("ada", Ipv6Addr::new(0x2001, 0xdb8, 0, 1, 9, 9, 9, 9).into(), 0).is_err());
    }

    #[test]
    fn count_is_not_reset_by_flooding_the_table() {
        let mut login_throttle = LoginThrottle::default();
        fail(&mut login_throttle, 5, 0);
        login_throttle.begin("ada", HOME, 1_000).unwrap();
        for user in 0..2 * MAX_ENTRIES {
            login_throttle.begin(&format!("user{user}"), HOME, 1_001).unwrap();
        }
        assert!(login_throttle.begin("ada", HOME, 1_002).is_err());
    }

    #[test]
    fn table_sizes_are_bounded() {
        let mut login_throttle = LoginThrottle::default();
        for host in 0..u32::try_from(MAX_ENTRIES).unwrap() + 10 {
            let address = IpAddr::V4(Ipv4Addr::from_bits(host));
            login_throttle.begin("ada", address, i64::from(host)).unwrap();
        }
        assert!(login_throttle.by_account.len() <= MAX_ENTRIES);
        assert!(login_throttle.by_address.len() <= MAX_ENTRIES);
    }
}
