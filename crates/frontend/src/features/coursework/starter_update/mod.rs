//! Brings a working folder up to date with its assignment's starter files, without erasing work.
//!
//! `.lectern.toml` records the digest of each starter file as the folder last got it. A file that still has that digest
//! is untouched, and follows the staff's changes. Any other file is the student's: it stays, and the starter's version
//! is put into [`NEW_VERSIONS_DIR`].
//!
//! An update may be killed at any point. Files are downloaded out of sight and then renamed, and the digests are
//! recorded last, so the next update finishes the job.

mod files;
mod report;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::path::Path;
use std::time::Duration;

use files::{Folder, Local, Starter};
use lectern_client::NEW_VERSIONS_DIR;
use lectern_proto::v1;
pub use report::{Outcome, Report};

use crate::features::coursework::transfer::{self, Download};
use crate::features::coursework::{offline, starter, submission};
use crate::files::git::git;
use crate::files::safe_filename::LocalNames;
use crate::files::zip_file::{self, Unpacked};
use crate::session::args::{AssignmentRef, ForceArg};
use crate::session::{Error, Result, Session};
use crate::text;

/// The key of the digest of the whole set of attachments, which is empty while an update is incomplete. No file has this
/// name.
const WHOLE_SET: &str = "/";
/// The folder in [`NEW_VERSIONS_DIR`] for untouched files that are no longer starter files.
const REMOVED_DIR: &str = "removed";
/// How often to check whether another program has finished its update.
const LOCK_POLL: Duration = Duration::from_millis(100);
const REPLACE: ForceArg = ForceArg { force: true };

/// What to do about files that the folder lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// A file that the student deleted comes back only if the staff have changed it. No file is removed.
    Leave,
    /// They come from the starter files.
    FromStarter,
    /// They come from the latest submission, or else from the starter files.
    FromSubmission,
}

/// Creates or updates the working folder at `path`. A git clone is left alone, because git merges its corrections.
pub async fn update(
    path: &Path,
    name: &AssignmentRef,
    details: &v1::Assignment,
    missing: Missing,
    session: &Session,
) -> Result<Report> {
    let _lock = lock(name, session).await;
    let recorded = starter::recorded_digests(path, name)?;
    let is_new_folder = recorded.is_none();
    let folder = Folder { path: path.to_owned(), recorded: recorded.unwrap_or_default() };
    if is_clone(path, name) {
        starter::remember_folder(path, name, session).await;
        return Ok(Report { is_clone: true, ..Report::default() });
    }

    let whole_set = whole_set_digest(&details.attachments);
    let is_current = missing == Missing::Leave && folder.recorded.get(WHOLE_SET) == Some(&whole_set);
    // A hidden assignment lists no files, which doesn't mean that the staff removed them.
    let is_held = crate::features::coursework::assignment::require_starter(details);
    if is_current || ((details.content_hidden || is_held.is_err()) && !is_new_folder) {
        return Ok(Report { outcomes: folder.unmerged(), ..Report::default() });
    }
    is_held?;

    let submitted = match missing {
        Missing::FromSubmission => submission::latest(name, session).await?.unwrap_or_default().files,
        Missing::Leave | Missing::FromStarter => Vec::new(),
    };
    let lacks_digests = !is_new_folder && !folder.recorded.contains_key(WHOLE_SET);
    let needs_history = lacks_digests || !submitted.is_empty();
    let gets_new_files = !details.attachments.is_empty() && folder.recorded.get(WHOLE_SET) != Some(&whole_set);
    let mut history = Vec::new();
    if needs_history || gets_new_files {
        let found = read_history(name, session).await?;
        starter::mark_fetched(name, &found, session).await;
        if needs_history {
            history = found.starters;
        }
    }
    restore_submitted(&folder, &submitted, &details.attachments, &history, session).await?;

    folder.prepare()?;
    if is_new_folder {
        let incomplete: starter::Digests = [(WHOLE_SET.to_owned(), String::new())].into();
        folder.write_marker(&starter::marker_text(name, details, &[], &incomplete)?)?;
    }
    starter::remember_folder(path, name, session).await;

    let staged = stage(&folder, &details.attachments, &history, missing, session).await?;
    let (name, details) = (name.clone(), details.clone());
    let finishing = tokio::task::spawn_blocking(move || finish(&folder, &name, &details, staged, missing));
    let report = finishing.await.map_err(|error| Error::internal(error.to_string()))??;
    Ok(Report { is_new_folder, ..report })
}

/// Moves the staged files into place, and then records their digests.
fn finish(
    folder: &Folder,
    name: &AssignmentRef,
    details: &v1::Assignment,
    staged: Staged,
    missing: Missing,
) -> Result<Report> {
    let Staged { starters, unpacked, problems } = staged;
    let is_asked_for = missing != Missing::Leave;
    let is_complete = problems.is_empty();
    let mut outcomes = if is_complete { folder.withdraw(&starters, is_asked_for)? } else { BTreeMap::new() };
    outcomes.extend(folder.apply(&starters, is_asked_for)?);

    // A withdrawn file keeps its digest until `start` has decided about it.
    let mut digests = folder.recorded.clone();
    digests.retain(|name, _| !is_complete || (!is_asked_for && outcomes.get(name) == Some(&Outcome::Withdrawn)));
    digests.extend(starters.into_iter().map(|given| (given.name, given.digest)));
    digests.insert(WHOLE_SET.into(), if is_complete { whole_set_digest(&details.attachments) } else { String::new() });
    folder.write_marker(&starter::marker_text(name, details, &unpacked, &digests)?)?;
    folder.tidy();

    let unpacked = unpacked.into_iter().map(|file| file.name).collect();
    Ok(Report { outcomes, unpacked, problems, ..Report::default() })
}

/// Reports the edited files whose new versions are still in the working folder at `path`. Doesn't call the server.
pub fn unmerged(path: &Path, name: &AssignmentRef) -> Result<Report> {
    let folder = Folder { path: path.to_owned(), recorded: starter::recorded_digests(path, name)?.unwrap_or_default() };
    Ok(Report { outcomes: folder.unmerged(), ..Report::default() })
}

/// Returns true if each of `files` is a starter file, as the working folder at `path` last got it.
pub fn are_untouched(path: &Path, name: &AssignmentRef, files: &[v1::FileDeclaration]) -> bool {
    let recorded = starter::recorded_digests(path, name).ok().flatten().unwrap_or_default();
    files.iter().all(|file| recorded.get(&file.name) == Some(&text::hex(&file.digest)))
}

/// Waits until no other program of this user updates a folder of the assignment. Gives up if locks don't work here.
async fn lock(name: &AssignmentRef, session: &Session) -> Option<File> {
    let file = File::create(offline::path(session, &format!("lock {name}"))?).ok()?;
    while matches!(file.try_lock(), Err(TryLockError::WouldBlock)) {
        tokio::time::sleep(LOCK_POLL).await;
    }
    Some(file)
}

/// Returns true if the folder's git history begins with the commit that Lectern generates for the assignment.
fn is_clone(path: &Path, name: &AssignmentRef) -> bool {
    let is_generated = |subjects: String| subjects.lines().any(|subject| subject == format!("Starter files of {name}"));
    path.join(".git").exists() && git(path, &["log", "--max-parents=0", "--format=%s"]).is_ok_and(is_generated)
}

fn whole_set_digest(attachments: &[v1::FileRef]) -> String {
    let mut hasher = blake3::Hasher::new();
    for file in attachments {
        hasher.update(format!("{:?} {} {}\n", file.name, text::hex(&file.digest), file.executable).as_bytes());
    }
    text::hex(hasher.finalize().as_bytes())
}

/// Returns the student's history with its versions of the starter files. It is empty if the server won't tell.
async fn read_history(name: &AssignmentRef, session: &Session) -> Result<v1::GetHistoryResponse> {
    match session.call(name.request::<v1::GetHistoryRequest>()).await {
        Ok(history) => Ok(history),
        Err(error) if error.is_transient() => Err(error),
        Err(_) => Ok(v1::GetHistoryResponse::default()),
    }
}

fn has_file(version: &v1::StarterVersion, file: &v1::FileRef) -> bool {
    version.files.iter().any(|it| it.name == file.name && it.digest == file.digest)
}

/// Downloads the submitted files that the folder lacks. Starter files that were submitted unchanged are left out,
/// because they may have been corrected since.
async fn restore_submitted(
    folder: &Folder,
    submitted: &[v1::FileRef],
    attachments: &[v1::FileRef],
    history: &[v1::StarterVersion],
    session: &Session,
) -> Result<()> {
    let mut downloads = Download::in_dir(&folder.path, submitted);
    downloads.retain(|Download { file, .. }| {
        let is_missing = folder.local(&transfer::local_name_with_slashes(&file.name)) == Local::Missing;
        let is_attached = attachments.iter().any(|it| it.name == file.name);
        is_missing && !(is_attached && history.iter().any(|version| has_file(version, file)))
    });
    transfer::save_all(&downloads, ForceArg::default(), session).await?;
    Ok(())
}

/// The current starter files.
struct Staged {
    starters: Vec<Starter>,
    unpacked: Vec<Unpacked>,
    /// A message for each archive that can't be unpacked. Its files are missing from `starters`.
    problems: Vec<String>,
}

/// Lists the current starter files, including those in archives, and downloads the ones that the folder may need.
async fn stage(
    folder: &Folder,
    attachments: &[v1::FileRef],
    history: &[v1::StarterVersion],
    missing: Missing,
    session: &Session,
) -> Result<Staged> {
    let mut names = LocalNames::default();
    let (mut starters, mut downloads, mut archives) = (Vec::new(), Vec::new(), Vec::new());
    for file in attachments {
        let name = names.choose(&file.name);
        let given = Starter {
            staged: folder.staging_dir().join("attached").join(&name),
            name,
            digest: text::hex(&file.digest),
            executable: file.executable,
            was_never_changed: !history.is_empty() && history.iter().all(|version| has_file(version, file)),
        };

        // An archive inside a subfolder is treated as data and stays packed.
        let is_archive = zip_file::is_zip(&file.name) && !file.name.contains('/');
        let local = folder.local(&given.name);
        let is_there = local.is_exactly(&given.digest);
        let is_wanted = is_archive
            || folder.recorded.get(&given.name) != Some(&given.digest)
            || (local == Local::Missing && missing != Missing::Leave);
        if is_wanted && !is_there {
            downloads.push(Download { file: file.clone(), path: given.staged.clone() });
        }
        if is_archive {
            let path = if is_there { folder.path.join(&given.name) } else { given.staged.clone() };
            archives.push((path, given.was_never_changed));
        }
        starters.push(given);
    }
    transfer::save_all(&downloads, REPLACE, session).await?;

    let into = folder.staging_dir().join("unpacked");
    // An interrupted update may have left the files of an older archive.
    let _ = fs::remove_dir_all(&into);
    let (mut unpacked, mut problems) = (Vec::new(), Vec::new());
    for (archive, was_never_changed) in archives {
        let members = zip_file::unpack(&archive, &into, false).unwrap_or_else(|error| {
            let staging_dir =
                format!("{}{}", folder.staging_dir().join("attached").display(), std::path::MAIN_SEPARATOR);
            problems.push(format!("{}; unpack it yourself.", error.to_string().replace(&staging_dir, "")));
            Vec::new()
        });
        let is_attached = |member: &&Unpacked| attachments.iter().any(|file| file.name == member.name);
        starters.extend(members.iter().filter(|it| !it.kept_existing && !is_attached(it)).map(|member| Starter {
            staged: into.join(&member.name),
            name: member.name.clone(),
            digest: text::hex(member.digest),
            executable: member.executable,
            was_never_changed,
        }));
        unpacked.extend(members);
    }

    let is_ours = |name: &str| name == lectern_client::STARTER_FILE || name.split('/').next() == Some(NEW_VERSIONS_DIR);
    starters.retain(|given| !is_ours(&given.name));
    Ok(Staged { starters, unpacked, problems })
}
