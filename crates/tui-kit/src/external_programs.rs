//! Runs the user's text editor and file viewers.

use std::ffi::OsString;
use std::fs::{self, File, TryLockError};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_base::platform::desktop::Opener;
use lectern_base::platform::fs::private_options;
use lectern_base::platform::process::{Signal, Signals};
use lectern_base::platform::{System, variable, viewer};
use lectern_client::Dirs;
use tokio::process::Command;

use crate::editor::Editor;
use crate::program::KitAnswer;
use crate::remote::Failure;
use crate::render_context::is_web_address;

/// How long to wait to see whether a viewer fails. A viewer that is still running after this time is assumed to have
/// opened the file.
const VIEWER_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the directory for the temporary files that the external editor works on.
pub fn edit_dir(dirs: &Dirs) -> PathBuf {
    dirs.state.join("edit")
}

/// Returns a startup notice about files left over from interrupted editor sessions, if there are any.
///
/// A leftover file is deleted instead of reported if it is empty, or if `is_saved` says that its text is saved
/// elsewhere.
pub(crate) fn check_leftover_edits(dir: &Path, is_saved: impl Fn(&str) -> bool) -> Option<String> {
    if File::open(lock_path(dir)).is_ok_and(|lock| matches!(lock.try_lock(), Err(TryLockError::WouldBlock))) {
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
    Some(match &*leftovers {
        [] => return None,
        [name] => {
            let subject = subject_from_file_name(name).map_or_default(|subject| format!(" for {subject}"));
            format!(
                "Your editor was interrupted. Its text{subject} is in {}. Delete it once you have it.",
                dir.join(name).display()
            )
        }
        several => {
            let mut subject: Vec<String> = several.iter().filter_map(|name| subject_from_file_name(name)).collect();
            subject.dedup();
            let subject = if subject.is_empty() { String::new() } else { format!(", for {}", subject.join(", ")) };
            let (count, dir) = (several.len(), dir.display());
            format!("Your editor was interrupted. {count} texts are in {dir}{subject}. Delete them once you have them.")
        }
    })
}

/// Returns the file that is locked while an editor works in `dir`. Windows can't lock a directory.
fn lock_path(dir: &Path) -> PathBuf {
    dir.with_extension("lock")
}

/// Extracts the subject, such as `cs101/hw1`, from the name of an editor file.
fn subject_from_file_name(name: &str) -> Option<String> {
    name.rsplit_once(SUBJECT_SEPARATOR).map(|(subject, _)| subject.replace(SUBJECT_SEPARATOR, "/"))
}

/// The character that replaces `/` in the names of editor files. Slugs never contain it.
const SUBJECT_SEPARATOR: char = '+';

/// Lets the user edit `text` in their editor, and returns the result.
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
    let Ok(mut signals) = Signals::catch(&[Signal::HangUp, Signal::Terminate]) else {
        return std::future::pending().await;
    };
    signals.recv().await;
}

async fn edit_file(path: &Path, text: &str) -> Result<String, Failure> {
    write_private(path, text)?;
    // While this lock is held, other instances of the program don't treat the file as a leftover.
    let open_lock =
        |dir: &Path| private_options().read(true).write(true).create(true).truncate(false).open(lock_path(dir));
    let _in_use = path.parent().map(|dir| open_lock(dir).and_then(|lock| lock.lock_shared().map(|()| lock)));
    Editor::current().open_and_wait(path).await?;
    let bytes = fs::read(path).map_err(|error| io_failure(path, &error))?;
    let Some(edited) = lectern_base::encoding::decode(&bytes).unless_binary() else {
        return Err(Failure::local(format!("the edited file is not text; it is in {}", path.display())));
    };
    // Failing to remove the file is harmless, since it is in the user's own directory.
    let _ = fs::remove_file(path);
    Ok(with_line_ends_of(&edited, text))
}

/// Removes the CRLF line endings that Windows editors may add, unless `original` had them.
fn with_line_ends_of(edited: &str, original: &str) -> String {
    if original.contains("\r\n") { edited.to_owned() } else { edited.replace("\r\n", "\n") }
}

/// Runs a program from this program's folder until it ends. It reports its own errors.
pub(crate) async fn run_sibling(program: &str, arguments: &[OsString]) -> Result<(), Failure> {
    let path = std::env::current_exe().unwrap_or_default().with_file_name(program);
    match Command::new(&path).args(arguments).status().await {
        Ok(_) => Ok(()),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Err(Failure::local(format!("{program} is not built or installed yet")))
        }
        Err(error) => Err(io_failure(&path, &error)),
    }
}

fn write_private(path: &Path, text: &str) -> Result<(), Failure> {
    let write = || {
        if let Some(dir) = path.parent() {
            fs::create_dir_all(dir)?;
        }
        let mut file = private_options().write(true).create_new(true).open(path)?;
        file.write_all(text.as_bytes())
    };
    write().map_err(|error| io_failure(path, &error))
}

fn io_failure(path: &Path, error: &std::io::Error) -> Failure {
    Failure::local(format!("{}: {error}", path.display()))
}

/// Opens a file or a web address with `$LECTERN_OPENER` or, if that is unset, with the desktop's default application.
/// Never opens a file that the desktop might run.
pub async fn open(path: PathBuf) -> Result<(), Failure> {
    let opener = variable("LECTERN_OPENER").map_or_else(|| Opener::default_for(System::CURRENT), Opener::Command);
    open_with(&opener, &path).await
}

async fn open_with(opener: &Opener, path: &Path) -> Result<(), Failure> {
    let target = if path.to_str().is_some_and(is_web_address) {
        path.to_owned()
    } else {
        let file = path.to_owned();
        let prepared = tokio::task::spawn_blocking(move || viewer::prepare(&file)).await;
        let prepared = prepared.unwrap_or_else(|error| Err(error.into())).map_err(|error| io_failure(path, &error))?;
        prepared.ok_or_else(|| Failure::local("your desktop might run it instead of showing it"))?
    };
    let failure = || Failure::local(format!("`{}` could not open it", opener.name()));
    let running = opener.start(target.as_os_str()).map_err(|_| failure())?;
    match tokio::time::timeout(VIEWER_TIMEOUT, running).await {
        // A timeout counts as success, because many viewers keep running until the user closes them.
        Err(_) | Ok(Ok(true)) => Ok(()),
        Ok(_) => Err(failure()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strips_bom_and_crlf_added_by_editor() {
        assert_eq!(with_line_ends_of("a\r\nb\r\n", "a\n"), "a\nb\n");
        assert_eq!(with_line_ends_of("a\r\nb\r\n", "a\r\n"), "a\r\nb\r\n");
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

    #[cfg(unix)]
    #[tokio::test]
    async fn long_running_viewer_counts_as_success() {
        let address = Path::new("https://example.org/a.js");
        assert_eq!(open_with(&Opener::Command("sleep 20; false #".into()), address).await, Ok(()));
        assert!(open_with(&Opener::Command("false".into()), address).await.is_err());
    }

    /// Uses `rm` as the viewer, so a file disappears only if it was passed to the viewer directly.
    #[cfg(unix)]
    #[tokio::test]
    async fn executable_files_are_never_opened_directly() {
        let scratch = lectern_frontend::files::scratch::Scratch::new().unwrap();
        for (name, content, is_opened, is_kept) in
            [("a.pdf", "%PDF", true, false), ("a.desktop", "Exec=sh", true, true), ("a.jar", "PK\0", false, true)]
        {
            let path = scratch.path().join(name);
            fs::write(&path, content).unwrap();
            let opened = open_with(&Opener::Command("rm".into()), &path).await;
            assert_eq!((opened.is_ok(), path.exists()), (is_opened, is_kept), "{name}");
        }
    }
}
