//! Safe wrappers for system calls that no well-maintained crate covers. Currently, the only wrapper is
//! `max_clock_error`.
//!
//! `rustix` and `nix` don't wrap `adjtimex`, and `clock-steering` only sets clocks. This is a separate crate because
//! the rest of the workspace forbids unsafe code.

use std::io;
use std::time::Duration;

/// Returns the kernel's estimate of the system clock's maximum error. Without a time server, the estimate grows until
/// it reaches 16 seconds.
#[cfg(target_os = "linux")]
pub fn max_clock_error() -> io::Result<Duration> {
    // SAFETY: `timex` only contains integers, so all zeros is a valid value. With `modes` zero, the call is read-only.
    let mut status: libc::timex = unsafe { std::mem::zeroed() };
    // SAFETY: the kernel only writes to `status`, which outlives the call and isn't aliased.
    if unsafe { libc::adjtimex(&raw mut status) } == -1 {
        return Err(io::Error::last_os_error());
    }
    let microseconds = u64::try_from(status.maxerror).map_err(io::Error::other)?;
    Ok(Duration::from_micros(microseconds))
}

/// Always returns an error, because only Linux is supported.
#[cfg(not(target_os = "linux"))]
pub fn max_clock_error() -> io::Result<Duration> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn clock_error_is_at_most_16_seconds() {
        assert!(max_clock_error().is_ok_and(|error| error <= Duration::from_secs(16)));
    }
}
