//! The user's editor, browser, viewer and clipboard, and the machine's name.

use std::ffi::OsStr;
use std::io;
use std::process::Stdio;
use std::sync::LazyLock;

use tokio::task::JoinHandle;

use crate::platform::{System, process, shell, variable};

/// Returns the editor to use if none is configured. `search_path` is the value of `PATH`.
///
/// Prefers a terminal editor that displays its key bindings, such as nano, so that beginners can exit it.
pub fn default_editor(system: System, search_path: &OsStr) -> &'static str {
    let (preferred, fallback) = if system.is_unix() { ("nano", "vi") } else { ("edit", "notepad") };
    if shell::find_program(system, preferred, search_path).is_some() { preferred } else { fallback }
}

/// A way to open a file or a web address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Opener {
    /// A command, which may include arguments.
    Command(String),
    /// The application that Windows associates with the file type or URL.
    WindowsShell,
}

impl Opener {
    /// Returns the opener that starts the default application.
    pub fn default_for(system: System) -> Self {
        match system {
            System::Linux => Self::Command("xdg-open".into()),
            System::MacOs => Self::Command("open".into()),
            System::Windows => Self::WindowsShell,
        }
    }

    /// Returns the user's browser, or `None` if this session has none. `variable` reads the environment.
    pub fn browser(system: System, variable: impl Fn(&str) -> Option<String>) -> Option<Self> {
        if variable("SSH_CONNECTION").is_some() {
            return None;
        }
        // `BROWSER` may list several commands, and may contain `%s` as a placeholder for the URL.
        if let Some(list) = variable("BROWSER") {
            let first = list.split(if system.is_unix() { ':' } else { ';' }).next().unwrap_or_default();
            return Some(Self::Command(first.replace("%s", "")));
        }
        let has_desktop = system != System::Linux || variable("DISPLAY").or(variable("WAYLAND_DISPLAY")).is_some();
        has_desktop.then(|| Self::default_for(system))
    }

    /// Returns the opener's name for messages.
    pub fn name(&self) -> &str {
        match self {
            Self::Command(command) => command,
            Self::WindowsShell => "Windows",
        }
    }

    /// Opens `target`. Returns a task that finishes when the opener exits, with true on success.
    ///
    /// Opening a file may execute it, so check the file with [`crate::platform::viewer`] first. Must be called in a Tokio
    /// runtime.
    pub fn start(&self, target: &OsStr) -> io::Result<JoinHandle<bool>> {
        let Self::Command(setting) = self else {
            let target = target.to_owned();
            return Ok(tokio::task::spawn_blocking(move || shell_execute(&target)));
        };
        let search_path = std::env::var_os("PATH").unwrap_or_default();
        let mut command = tokio::process::Command::from(shell::command(System::CURRENT, setting, &search_path));
        // Start the application in its own process group, so that Ctrl-C in this terminal doesn't kill it.
        #[cfg(unix)]
        command.process_group(0);
        #[cfg(windows)]
        command.creation_flags(0x200); // CREATE_NEW_PROCESS_GROUP
        let mut child = command.arg(target).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        Ok(tokio::spawn(async move { child.wait().await.is_ok_and(|status| status.success()) }))
    }
}

#[cfg(windows)]
fn shell_execute(target: &OsStr) -> bool {
    open::that_detached(target).is_ok()
}

#[cfg(unix)]
fn shell_execute(_target: &OsStr) -> bool {
    false
}

/// Copies text to the system clipboard. If this returns false, the caller should fall back to the terminal's OSC 52
/// escape sequence.
///
/// The system clipboard is tried first because Terminal.app and older Windows consoles ignore OSC 52.
pub fn copy(text: &str) -> bool {
    has_own_clipboard(System::CURRENT, variable) && set_clipboard(text).is_some()
}

/// Returns true if the system clipboard should be used. That is the case on macOS and Windows, except over ssh, where
/// the user's clipboard is on another machine.
fn has_own_clipboard(system: System, variable: impl Fn(&str) -> Option<String>) -> bool {
    system != System::Linux && variable("SSH_CONNECTION").is_none()
}

#[cfg(windows)]
fn set_clipboard(text: &str) -> Option<()> {
    clipboard_win::set_clipboard_string(&text.replace("\r\n", "\n").replace('\n', "\r\n")).ok()
}

#[cfg(unix)]
fn set_clipboard(text: &str) -> Option<()> {
    use std::io::Write as _;
    let mut command = std::process::Command::new("/usr/bin/pbcopy");
    // pbcopy takes the encoding from the locale.
    command.env("LC_ALL", "en_US.UTF-8").stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    let mut child = command.spawn().ok()?;
    let written = child.stdin.take()?.write_all(text.as_bytes());
    (child.wait().ok()?.success() && written.is_ok()).then_some(())
}

/// Returns this machine's name, if it has one.
pub fn host_name() -> Option<&'static str> {
    static NAME: LazyLock<Option<String>> = LazyLock::new(|| {
        let name = match System::CURRENT {
            System::Linux => std::fs::read_to_string("/etc/hostname").ok(),
            // Use `LocalHostName` on macOS, since the regular host name can change from one network to the next.
            System::MacOs => process::output_of("/usr/sbin/scutil", &["--get", "LocalHostName"]),
            System::Windows => variable("COMPUTERNAME"),
        };
        name.filter(|name| !name.trim().is_empty()).or_else(|| variable("HOSTNAME"))
    });
    NAME.as_deref().map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn only(name: &'static str, value: &'static str) -> impl Fn(&str) -> Option<String> {
        move |asked| (asked == name).then(|| value.to_owned())
    }

    #[test]
    fn default_editor_is_nano_or_edit_if_installed() {
        let bin = tempfile::tempdir().unwrap();
        let editors = || System::ALL.map(|system| default_editor(system, bin.path().as_os_str()));
        assert_eq!(editors(), ["vi", "vi", "notepad"]);
        for name in ["nano", "edit.exe"] {
            std::fs::write(bin.path().join(name), "").unwrap();
        }
        assert_eq!(editors(), ["nano", "nano", "edit"]);
    }

    #[test]
    fn browser_choice_depends_on_os_and_environment() {
        let command = |text: &str| Some(Opener::Command(text.into()));
        let browsers = |name, value| System::ALL.map(|system| Opener::browser(system, only(name, value)));
        assert_eq!(browsers("TERM", "xterm"), [None, command("open"), Some(Opener::WindowsShell)]);
        assert_eq!(browsers("DISPLAY", ":0")[0], command("xdg-open"));
        assert_eq!(browsers("SSH_CONNECTION", "1"), [None, None, None]);
        assert_eq!(browsers("BROWSER", "firefox%s:lynx")[0], command("firefox"));
        assert_eq!(browsers("BROWSER", r"C:\firefox.exe")[2], command(r"C:\firefox.exe"));
    }

    #[test]
    fn system_clipboard_is_not_used_over_ssh() {
        assert_eq!(System::ALL.map(|system| has_own_clipboard(system, |_| None)), [false, true, true]);
        assert!(!has_own_clipboard(System::MacOs, only("SSH_CONNECTION", "1")));
    }
}
