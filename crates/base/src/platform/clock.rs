//! A clock that can't be adjusted and keeps running while the machine sleeps.

use std::sync::LazyLock;
use std::time::Duration;

use crate::platform::{System, process};

/// Returns the time since a fixed starting point. On systems that have a [`boot_id`], this is the time since boot.
#[cfg(unix)]
pub fn steady() -> Duration {
    use rustix::time::{ClockId, clock_gettime};
    // `CLOCK_MONOTONIC` stops during sleep on Linux, but not on macOS.
    #[cfg(target_os = "linux")]
    const CLOCK: ClockId = ClockId::Boottime;
    #[cfg(not(target_os = "linux"))]
    const CLOCK: ClockId = ClockId::Monotonic;
    Duration::try_from(clock_gettime(CLOCK)).unwrap_or_default()
}

/// Returns the time since the first call.
#[cfg(windows)]
pub fn steady() -> Duration {
    static START: LazyLock<std::time::Instant> = LazyLock::new(std::time::Instant::now);
    START.elapsed()
}

/// Returns an id that changes when the machine boots. Processes with the same id can compare their [`steady`] times.
pub fn boot_id() -> Option<&'static str> {
    static ID: LazyLock<Option<String>> = LazyLock::new(|| match System::CURRENT {
        System::Linux => std::fs::read_to_string("/proc/sys/kernel/random/boot_id").ok(),
        System::MacOs => process::output_of("/usr/sbin/sysctl", &["-n", "kern.bootsessionuuid"]),
        System::Windows => None,
    });
    ID.as_deref().map(str::trim).filter(|id| !id.is_empty())
}
