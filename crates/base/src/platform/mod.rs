//! Everything that differs between Linux, macOS and Windows in the programs for students and staff.
//!
//! Platform-specific logic is written as pure functions that take the [`System`] as an argument, so tests on one system
//! cover all three. Conditional compilation is used only around system calls.

pub mod clock;
pub mod desktop;
pub mod fs;
pub mod names;
pub mod process;
pub mod shell;
pub mod viewer;

/// An operating system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum System {
    /// Linux, and any other Unix except macOS.
    Linux,
    /// macOS.
    MacOs,
    /// Windows.
    Windows,
}

impl System {
    /// The system that this program was built for.
    pub const CURRENT: Self = if cfg!(windows) {
        Self::Windows
    } else if cfg!(target_os = "macos") {
        Self::MacOs
    } else {
        Self::Linux
    };

    /// All systems.
    pub const ALL: [Self; 3] = [Self::Linux, Self::MacOs, Self::Windows];

    /// Returns true for Linux and macOS.
    pub const fn is_unix(self) -> bool {
        !matches!(self, Self::Windows)
    }
}

/// Returns the value of an environment variable, unless it is unset or blank.
pub fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.trim().is_empty())
}
