//! What every program needs: files, text encodings, archives, and differences between platforms.

pub mod atomic_file;
pub mod encoding;
pub mod file_kind;
pub mod manual;
// Only servers have metrics, and the apps must build for Windows too.
#[cfg(unix)]
pub mod metrics;
pub mod platform;
pub mod ssh_key;
