//! The time zone in which times are shown. This is the account's time zone if one is set, and otherwise this machine's
//! time zone.
//!
//! The time zone is global to the process, like `TZ`, because much of the code that formats times has no access to a
//! `Session`.

use std::sync::{PoisonError, RwLock};

use jiff::tz::TimeZone;

static ACCOUNT_ZONE: RwLock<Option<TimeZone>> = RwLock::new(None);

/// Returns the user's time zone.
pub fn current() -> TimeZone {
    let account_zone = ACCOUNT_ZONE.read().unwrap_or_else(PoisonError::into_inner).clone();
    account_zone.unwrap_or_else(TimeZone::system)
}

/// Returns the IANA name of the user's time zone, or an empty string if it has none.
pub fn name() -> String {
    current().iana_name().unwrap_or_default().to_owned()
}

/// Sets the account's time zone by name. An empty or unknown name clears the setting.
pub fn set(name: &str) {
    *ACCOUNT_ZONE.write().unwrap_or_else(PoisonError::into_inner) = TimeZone::get(name).ok();
}
