//! Chooses the user's editor, and the arguments that open a file in it.

use std::ffi::{OsStr, OsString};
use std::io::ErrorKind;
use std::path::Path;
use std::process::Stdio;

use lectern_base::platform::desktop::default_editor;
use lectern_base::platform::{System, shell};
use lectern_frontend::session::output;
use tokio::process::Command;

use crate::host::Host;
use crate::remote::Failure;

/// Editors that accept `+LINE` before the file name.
const LINE_EDITORS: [&str; 9] = ["emacs", "emacsclient", "hx", "kak", "micro", "nano", "nvim", "vi", "vim"];
/// The commands of VS Code's editions.
const VS_CODE: [&str; 4] = ["code-server", "code", "code-insiders", "codium"];

/// An editor's command, which may include arguments.
pub(crate) struct Editor {
    command: String,
}

impl Editor {
    /// Returns `$VISUAL`, `$EDITOR`, the surrounding VS Code or the system's editor, in this order.
    pub(crate) fn current() -> Self {
        Self::choose(lectern_base::platform::variable, &std::env::var_os("PATH").unwrap_or_default())
    }

    fn choose(variable: impl Fn(&str) -> Option<String>, search_path: &OsStr) -> Self {
        if let Some(command) = variable("VISUAL").or_else(|| variable("EDITOR")) {
            return Self { command };
        }

        // Without a window to talk to, `code-server` would start a server.
        let has_remote_window = variable("VSCODE_IPC_HOOK_CLI").is_some();
        let editions = if has_remote_window { &VS_CODE[..] } else { &VS_CODE[1..] };
        let edition_in = |dir: &Path| {
            editions.iter().copied().find(|name| shell::find_program(System::CURRENT, name, dir.as_os_str()).is_some())
        };

        // A remote window puts its own command early in the path.
        if Host::detect(variable) == Host::VsCode
            && let Some(name) = std::env::split_paths(search_path).find_map(|dir| edition_in(&dir))
        {
            return Self { command: name.into() };
        }
        Self { command: default_editor(System::CURRENT, search_path).into() }
    }

    /// Returns true if the editor has a window of its own, so that the app can keep the terminal.
    pub(crate) fn has_window(&self) -> bool {
        self.is_one_of(&VS_CODE)
    }

    /// Opens a file, at `line` if the editor supports that. An editor with a window may return at once.
    pub(crate) async fn open(&self, path: &Path, line: Option<u32>) -> Result<(), Failure> {
        self.run(&self.arguments(path, line), path).await
    }

    /// Opens a file, and waits until the user has closed it.
    pub(crate) async fn open_and_wait(&self, path: &Path) -> Result<(), Failure> {
        if !self.has_window() {
            return self.open(path, None).await;
        }
        output::prompt("Your text is open in VS Code. Save it and close its tab to continue.\n");
        self.run(&["--wait".into(), path.into()], path).await
    }

    fn arguments(&self, path: &Path, line: Option<u32>) -> Vec<OsString> {
        match line {
            Some(line) if self.has_window() => {
                let mut place = OsString::from(path);
                place.push(format!(":{line}"));
                vec!["--goto".into(), place]
            }
            Some(line) if self.is_one_of(&LINE_EDITORS) => vec![format!("+{line}").into(), path.into()],
            _ => vec![path.into()],
        }
    }

    async fn run(&self, arguments: &[OsString], path: &Path) -> Result<(), Failure> {
        let editor = &self.command;
        let search_path = std::env::var_os("PATH").unwrap_or_default();
        let mut command = Command::from(shell::command(System::CURRENT, editor, &search_path));
        if self.has_window() {
            command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        }

        let missing = || format!("there is no program `{}`; set EDITOR to your editor", self.program());
        let problem = match command.args(arguments).status().await {
            Ok(status) if status.success() => return Ok(()),
            // The shell exits with 127 if it can't find the program.
            Ok(status) if status.code() == Some(127) => missing(),
            Err(error) if error.kind() == ErrorKind::NotFound => missing(),
            // A terminal that has outlived its window can't reach the new one.
            Ok(status) if self.has_window() && !arguments.iter().any(|argument| argument == "--wait") => {
                format!("`{editor}` failed ({status}); try a new terminal, or open {} yourself", path.display())
            }
            Ok(status) => format!("`{editor}` failed ({status}); its text is in {}", path.display()),
            Err(error) => format!("`{editor}` cannot be started: {error}; set EDITOR"),
        };
        Err(Failure::local(problem))
    }

    fn program(&self) -> String {
        shell::split(System::CURRENT, &self.command).into_iter().next().unwrap_or_default()
    }

    fn is_one_of(&self, names: &[&str]) -> bool {
        Path::new(&self.program()).file_stem().is_some_and(|stem| names.iter().any(|name| stem == *name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(unix)]
    #[test]
    fn own_editor_wins_over_vs_code() {
        let programs = lectern_frontend::files::scratch::Scratch::new().unwrap();
        for name in ["code", "code-server", "nano"] {
            std::fs::write(programs.path().join(name), "").unwrap();
        }
        let choose = |set: &[(&str, &str)]| {
            let variable = |name: &str| set.iter().find(|it| it.0 == name).map(|it| it.1.to_owned());
            Editor::choose(variable, programs.path().as_os_str()).command
        };
        let in_vs_code = ("TERM_PROGRAM", "vscode");

        assert_eq!(choose(&[]), "nano");
        assert_eq!(choose(&[in_vs_code]), "code");
        assert_eq!(choose(&[in_vs_code, ("VSCODE_IPC_HOOK_CLI", "socket")]), "code-server");
        assert_eq!(choose(&[in_vs_code, ("EDITOR", "vim")]), "vim");
    }

    #[test]
    fn line_is_passed_in_the_editors_syntax() {
        let arguments = |command: &str| Editor { command: command.into() }.arguments(Path::new("a.py"), Some(3));

        assert_eq!(arguments("code --wait"), ["--goto", "a.py:3"]);
        assert_eq!(arguments("vim"), ["+3", "a.py"]);
        assert_eq!(arguments("ed"), ["a.py"]);
    }
}
