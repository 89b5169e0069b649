//! Asks the kernel whether the system clock is synchronised with a time server.

use std::sync::Once;
use std::time::Duration;

use crate::faults;

/// The environment variable that has the same effect as `trust_clock` in `server.toml`. Meant for scripts that start a
/// cluster on one machine.
const TRUST_CLOCK_VAR: &str = "LECTERN_TRUST_CLOCK";
/// While the clock is not synchronised, the kernel's estimate of the maximum error grows until it reaches this value.
/// The kernel also has an "unsynchronised" flag, but the estimate is more reliable. Some time services set the flag
/// even though they keep the clock correct.
const UNSYNCHRONISED_MAX_ERROR: Duration = Duration::from_secs(16);

/// Returns true if `LECTERN_TRUST_CLOCK=1` declares this machine's clock to be correct.
pub(crate) fn is_trusted() -> bool {
    std::env::var(TRUST_CLOCK_VAR).is_ok_and(|value| value == "1")
}

/// Returns true if the system clock is synchronised with a time server.
pub(crate) fn is_synchronised() -> bool {
    match faults::CLOCK_SYNCHRONISED.current() {
        Some(value) => value == "yes",
        // A clock that a test has shifted counts as unsynchronised.
        None => faults::CLOCK_OFFSET_MS.number::<i64>().unwrap_or(0) == 0 && is_kernel_clock_synchronised(),
    }
}

/// Returns true if NTP or a similar service has recently updated the kernel's clock. The query needs no privileges.
fn is_kernel_clock_synchronised() -> bool {
    static WARN_ONCE: Once = Once::new();
    match lectern_kernel::max_clock_error() {
        Ok(error) => error < UNSYNCHRONISED_MAX_ERROR,
        Err(problem) => {
            WARN_ONCE.call_once(|| {
                tracing::warn!(
                    %problem,
                    "cannot ask the kernel whether a time server sets its clock; allow the system calls adjtimex and \
                     clock_adjtime, or set `trust_clock = true` in server.toml"
                );
            });
            false
        }
    }
}
