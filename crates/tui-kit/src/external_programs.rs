//! Runs the user's text editor and file viewers.

use std::ffi::OsStr;
use std::fs::{self, File, TryLockError};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use lectern_client::Dirs;
use tokio::process::Command;
use tokio::signal::unix::{SignalKind, signal};

use crate::program::KitAnswer;
use crate::remote::Failure;

/// How long to wait to see whether a viewer fails. A viewer that is still running after this time is assumed to have
/// opened the file.
const VIEWER_TIMEOUT: Duration = Duration::from_secs(2);
/// Extensions of files that must not be opened. Some desktops don't display such a file. Instead they run the file, or
/// the target of its link.
const EXECUTABLE_EXTENSIONS: [&str; 7] = ["desktop", "fileloc", "inetloc", "jar", "jnlp", "terminal", "webloc"];
/// Editors that accept `+LINE` before the file name.
const LINE_EDITORS: [&str; 9] = ["emacs", "emacsclient", "hx", "kak", "micro", "nano", "nvim", "vi", "vim"];

/// Returns the directory for the temporary files that the external editor works on.
pub fn edit_dir(dirs: &Dirs) -> PathBuf {
    dirs.state.join("edit")
}

/// Returns a startup notice about files left over from interrupted editor sessions, if there are any.
///
/// A leftover file is deleted instead of reported if it is empty, or if `is_saved` says that its text is saved
/// elsewhere.
pub(crate) fn check_leftover_edits(dir: &Path, is_saved: impl Fn(&str) -> bool) -> Option<String> {
    if File::open(dir).is_ok_and(|dir| matches!(dir.try_lock(), Err(TryLockError::WouldBlock))) {
        return None;
    }
    // Skip editors' swap and backup files, such as `.KEY.md.swp` and `KEY.md~`.
    let is_text = |name: &str| name.starts_with(|c: char| c.is_ascii_alphanumeric()) && !name.ends_with('~');
    let names = fs::read_dir(dir).ok()?.flatten().filter_map(|file| file.file_name().into_string().ok());
    let is_needed = |name: &String| {
        let path = dir.join(name);
        let is_redundant = fs::read_to_string(&path).is_ok_and(|text| text.trim().is_empty() || is_saved(&text));
        !(is_redundant && fs::remove_file(&path).is_ok())
    };
    let mut leftovers: Vec<String> = names.filter(|name| is_text(name)).filter(is_needed).collect();
    leftovers.sort();
    let dir = dir.display();
    Some(match &*leftovers {
        [] => return None,
        [name] => {
            let subject = subject_from_file_name(name).map(|subject| format!(" for {subject}")).unwrap_or_default();
            format!("Your editor was interrupted. Its text{subject} is in {dir}/{name}. Delete it once you have it.")
        }
        several => {
            let mut subject: Vec<String> = several.iter().filter_map(|name| subject_from_file_name(name)).collect();
            subject.dedup();
            let subject = if subject.is_empty() { String::new() } else { format!(", for {}", subject.join(", ")) };
            let count = several.len();
            format!("Your editor was interrupted. {count} texts are in {dir}{subject}. Delete them once you have them.")
        }
    })
}

/// Extracts the subject, such as `cs101/hw1`, from the name of an editor file.
fn subject_from_file_name(name: &str) -> Option<String> {
    name.rsplit_once(SUBJECT_SEPARATOR).map(|(subject, _)| subject.replace(SUBJECT_SEPARATOR, "/"))
}

/// The character that replaces `/` in the names of editor files. Slugs never contain it.
const SUBJECT_SEPARATOR: char = '+';

/// Lets the user edit `text` in `$VISUAL`, `$EDITOR`, `nano` or `vi`, and returns the result.
///
/// The text is stored in a file in `dir` that only the user can read. The file is kept if the editor fails.
pub async fn edit(dir: &Path, text: &str, extension: &str) -> Result<String, Failure> {
    edit_file(&new_edit_path(dir, "", extension), text).await
}

/// Runs the external editor for a screen. If Lectern receives a termination signal while the editor is open, returns
/// the file's current contents so that the screen can save them.
pub(crate) async fn edit_for_screen(dir: &Path, text: &str, subject: &str, extension: &str) -> KitAnswer {
    let path = new_edit_path(dir, subject, extension);
    tokio::select! {
        // Check for signals first. Closing the terminal also kills the editor, and the editor's exit status is then
        // meaningless.
        biased;
        () = wait_for_termination() => KitAnswer::Interrupted(fs::read_to_string(&path).unwrap_or_else(|_| text.to_owned())),
        edited = edit_file(&path, text) => KitAnswer::Edited(edited),
    }
}

/// Returns a unique path for an editor file. The file name includes the text's subject, such as `cs101/hw1`.
fn new_edit_path(dir: &Path, subject: &str, extension: &str) -> PathBuf {
    let is_slug = |c: &char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '/');
    let subject: String =
        subject.chars().filter(is_slug).map(|c| if c == '/' { SUBJECT_SEPARATOR } else { c }).collect();
    let subject = subject.trim_start_matches(|c: char| !c.is_ascii_alphanumeric());
    let separator = if subject.is_empty() { String::new() } else { SUBJECT_SEPARATOR.to_string() };
    dir.join(format!("{subject}{separator}{}.{extension}", lectern_client::new_key()))
}

/// Waits for SIGHUP or SIGTERM.
async fn wait_for_termination() {
    let signals = [SignalKind::hangup(), SignalKind::terminate()].map(signal);
    let [Ok(mut hang_up), Ok(mut terminate)] = signals else { return std::future::pending().await };
    tokio::select! {
        _ = hang_up.recv() => {}
        _ = terminate.recv() => {}
    }
}

async fn edit_file(path: &Path, text: &str) -> Result<String, Failure> {
    write_private(path, text)?;
    // While this lock is held, other instances of the program don't treat the file as a leftover.
    let _in_use = path.parent().map(|dir| File::open(dir).and_then(|dir| dir.lock_shared().map(|()| dir)));
    run_editor(path, None).await?;
    let bytes = fs::read(path).map_err(|error| io_failure(path, &error))?;
    let edited = String::from_utf8(bytes)
        .map_err(|_| Failure::local(format!("the edited text is not UTF-8; it is in {}", path.display())))?;
    // Failing to remove the file is harmless, since it is in the user's own directory.
    let _ = fs::remove_file(path);
    Ok(edited)
}

/// Opens a file in the user's editor, at `line` if the editor supports that, and waits for the editor to exit.
pub(crate) async fn run_editor(path: &Path, line: Option<u32>) -> Result<(), Failure> {
    let editor = ["VISUAL", "EDITOR"]
        .into_iter()
        .find_map(|name| std::env::var(name).ok().filter(|value| !value.trim().is_empty()));
    let editor = editor.unwrap_or_else(|| default_editor(&std::env::var_os("PATH").unwrap_or_default()).into());
    let program = editor.split_whitespace().next().unwrap_or(&editor);
    let takes_line = Path::new(program).file_name().is_some_and(|name| LINE_EDITORS.iter().any(|it| name == *it));
    let jump = line.filter(|_| takes_line).map(|line| format!("+{line}"));
    // Run the editor through a shell, as git does, because the editor command may include arguments.
    let status =
        Command::new("sh").arg("-c").arg(format!("{editor} \"$@\"")).arg(&editor).args(jump).arg(path).status().await;
    match status {
        Ok(status) if status.success() => Ok(()),
        // The shell exits with 127 if it can't find the program.
        Ok(status) if status.code() == Some(127) => {
            Err(Failure::local(format!("there is no program `{program}`; set EDITOR to your editor")))
        }
        Ok(status) => Err(Failure::local(format!("`{editor}` failed ({status}); its text is in {}", path.display()))),
        Err(error) => Err(Failure::local(format!("`{editor}` cannot be started: {error}; set EDITOR"))),
    }
}

/// Returns the editor to use if none is configured. Prefers `nano`, because it shows the user how to exit. `path` is
/// the search path in which to look for `nano`.
fn default_editor(path: &OsStr) -> &'static str {
    if std::env::split_paths(path).any(|dir| dir.join("nano").is_file()) { "nano" } else { "vi" }
}

fn write_private(path: &Path, text: &str) -> Result<(), Failure> {
    let write = || {
        if let Some(dir) = path.parent() {
            fs::create_dir_all(dir)?;
        }
        let mut file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
        file.write_all(text.as_bytes())
    };
    write().map_err(|error| io_failure(path, &error))
}

fn io_failure(path: &Path, error: &std::io::Error) -> Failure {
    Failure::local(format!("{}: {error}", path.display()))
}

/// Opens a file with `$LECTERN_OPENER` or, if that is unset, with the desktop's default application.
pub async fn open(path: PathBuf) -> Result<(), Failure> {
    let opener = std::env::var("LECTERN_OPENER").ok().filter(|value| !value.trim().is_empty());
    let opener = opener.unwrap_or_else(|| if cfg!(target_os = "macos") { "open".into() } else { "xdg-open".into() });
    open_with(&opener, &path).await
}

async fn open_with(opener: &str, path: &Path) -> Result<(), Failure> {
    let extension = path.extension().unwrap_or_default();
    if EXECUTABLE_EXTENSIONS.iter().any(|program| extension.eq_ignore_ascii_case(program)) {
        let path = path.display();
        return Err(Failure::local(format!("your desktop might run it instead of showing it; the file is {path}")));
    }
    let mut viewer = Command::new("sh");
    viewer.arg("-c").arg(format!("{opener} \"$@\"")).arg(opener).arg(path);
    viewer.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    match tokio::time::timeout(VIEWER_TIMEOUT, viewer.status()).await {
        // A timeout counts as success, because many viewers keep running until the user closes them.
        Err(_) => Ok(()),
        Ok(Ok(status)) if status.success() => Ok(()),
        Ok(_) => Err(Failure {
            advice: format!("set LECTERN_OPENER to your viewer; the file is {}", path.display()),
            ..Failure::local(format!("`{opener}` could not open it"))
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_editor_prefers_nano() {
        let bin = std::env::temp_dir().join(lectern_client::new_key());
        fs::create_dir(&bin).unwrap();
        assert_eq!(default_editor(bin.as_os_str()), "vi");
        fs::write(bin.join("nano"), "").unwrap();
        assert_eq!(default_editor(bin.as_os_str()), "nano");
        fs::remove_dir_all(bin).unwrap();
    }

    #[test]
    fn reports_only_unsaved_leftover_edits() {
        let dir = std::env::temp_dir().join(lectern_client::new_key());
        fs::create_dir(&dir).unwrap();
        let (lost, kept) = (new_edit_path(&dir, "cs101/hw1", "md"), new_edit_path(&dir, "cs101/hw2", "md"));
        fs::write(&lost, "A paragraph.\n").unwrap();
        fs::write(&kept, "Another one.\n").unwrap();
        let notice = check_leftover_edits(&dir, |text| text == "Another one.\n").unwrap();
        assert!(
            notice.contains("Its text for cs101/hw1 is in") && notice.contains(&*lost.to_string_lossy()),
            "{notice}"
        );
        assert!(!kept.exists() && lost.exists());
        assert_eq!(check_leftover_edits(&dir, |_| true), None);
        fs::remove_dir_all(dir).unwrap();
    }

    #[tokio::test]
    async fn long_running_viewer_counts_as_success() {
        let path = Path::new("notes.pdf");
        assert_eq!(open_with("sleep 20; false #", path).await, Ok(()));
        assert!(open_with("false", path).await.is_err());
    }

    /// A submitted file must never be executed by the viewer.
    #[tokio::test]
    async fn refuses_to_open_executable_files() {
        for name in ["thesis.desktop", "Thesis.TERMINAL", "game.jar"] {
            assert!(open_with("true", Path::new(name)).await.is_err(), "{name}");
        }
        assert_eq!(open_with("true", Path::new("desktop.pdf")).await, Ok(()));
    }
}
