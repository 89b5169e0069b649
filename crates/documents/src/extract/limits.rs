//! Resource limits for extracting one document.

use std::time::Duration;

/// The child's default CPU time limit, in seconds.
pub const DEFAULT_CPU_SECONDS: u64 = 30;

/// The child's default address space limit: 1 GiB.
pub const DEFAULT_ADDRESS_SPACE_BYTES: u64 = 1 << 30;

/// Resource limits for extracting one document. The defaults are far higher than real documents need. They were tested with
/// Debian manuals of 300 pages and more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Limits {
    /// The wall-clock time limit. When this time is up, the parent kills the child.
    pub wall: Duration,
    /// The CPU time limit, enforced by the kernel.
    pub cpu_seconds: u64,
    /// The address space limit, enforced by the kernel. An allocation beyond it fails and aborts the child.
    pub address_space_bytes: u64,
    /// The maximum size of the child's output, which is the text of all pages as JSON.
    pub max_output_bytes: u64,
}

impl Default for Limits {
    /// Allows 60 s of wall-clock time, 30 s of CPU time, 1 GiB of address space and 32 MiB of output.
    fn default() -> Self {
        Self {
            wall: Duration::from_mins(1),
            cpu_seconds: DEFAULT_CPU_SECONDS,
            address_space_bytes: DEFAULT_ADDRESS_SPACE_BYTES,
            max_output_bytes: 32 << 20,
        }
    }
}
