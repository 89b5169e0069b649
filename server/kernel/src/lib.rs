//! System calls that have no safe wrapper which is well kept.
//!
//! `rustix` and `nix` leave out `adjtimex`, and `clock-steering` only sets clocks. So the call is made
//! here, in a crate of its own, because the workspace forbids unsafe code.

use std::io;
use std::time::Duration;

/// Returns the largest error of the system's clock since a time server set it. It grows up to 16 seconds while none does.
#[cfg(target_os = "linux")]
pub fn max_clock_error() -> io::Result<Duration> {
    // SAFETY: `timex` holds nothing but integers, for which zeros are valid. No `modes` set means: read, change nothing.
    let mut status: libc::timex = unsafe { std::mem::zeroed() };
    // SAFETY: the kernel writes into `status` alone, which outlives the call and which nobody else can reach.
    if unsafe { libc::adjtimex(&raw mut status) } == -1 {
        return Err(io::Error::last_os_error());
    }
    let microseconds = u64::try_from(status.maxerror).map_err(io::Error::other)?;
    Ok(Duration::from_micros(microseconds))
}

/// Returns an error: other systems are not asked.
#[cfg(not(target_os = "linux"))]
pub fn max_clock_error() -> io::Result<Duration> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn the_kernel_tells_its_estimate() {
        assert!(max_clock_error().is_ok_and(|error| error <= Duration::from_secs(16)));
    }
}
