//! The time zone for times on screen: that of the account, or of this machine if the account has none.
//!
//! The process has one time zone, like `TZ`, because many places that write times know no session.

use std::sync::{PoisonError, RwLock};

use jiff::tz::TimeZone;

static ACCOUNTS: RwLock<Option<TimeZone>> = RwLock::new(None);

/// Returns the person's time zone.
pub fn own() -> TimeZone {
    let accounts = ACCOUNTS.read().unwrap_or_else(PoisonError::into_inner).clone();
    accounts.unwrap_or_else(TimeZone::system)
}

/// Sets the time zone of the account by its name. An empty or unknown name means none.
pub(crate) fn set(name: &str) {
    *ACCOUNTS.write().unwrap_or_else(PoisonError::into_inner) = TimeZone::get(name).ok();
}
