//! Finds the changes that a student hadn't submitted when their time ended.

use std::path::PathBuf;
use std::time::SystemTime;

use lectern_frontend::features::coursework::sitting::Sitting;
use lectern_frontend::features::coursework::{assignment, offline, starter, starter_update, timed};
use lectern_frontend::session::{Error, Query, Result, Session, guest};
use lectern_proto::v1::{self, EventKind, SubmissionType};

use super::folder;
use crate::app::model::AssignmentRef;
use crate::submissions::MyAttempts;
use crate::ui::labels;

/// The paths to send after this sitting has ended. There are none if the student finished it themselves, or if the
/// server already has what is in their folder.
#[derive(Clone, Debug, PartialEq)]
pub struct UnsentWork(pub Sitting);

impl Query for UnsentWork {
    type Output = Vec<PathBuf>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let name = self.0.name();
        let Some((modified, path)) = last_changed_folder(&name, session).await else { return Ok(Vec::new()) };
        let mut files = match folder::digests(&path, &name).await {
            Ok(files) => files,
            // The folder is empty or gone.
            Err(Error::LocalFile(_)) => return Ok(Vec::new()),
            Err(error) => return Err(error),
        };

        let attempts = MyAttempts(name.clone()).run(session).await?;
        let found = assignment::get(&name, session).await?;
        let timed_out = timed::clock(&found).is_some_and(|clock| clock.timed_out);
        let has_finished = !timed_out && timed::was_finished_here(&name, self.0.ends_at_ms, session).await;
        // In a reopened exam, the files would become a submission.
        if has_finished || timed::running_clock(&found).is_some() {
            return Ok(Vec::new());
        }

        let settings = found.settings.unwrap_or_default();
        files.retain(|file| labels::accepts_file(&file.name, &settings));
        let local: Vec<_> = files.iter().collect();
        let latest = attempts.attempts.last();
        let mut stored = latest.map(|it| &it.files).into_iter().chain(attempts.requests.iter().map(|it| &it.files));
        if stored.any(|stored| is_same_work(&local, stored)) {
            return Ok(Vec::new());
        }

        // The student may have gone on in another folder, or on another computer.
        let is_unused = is_contained(&local, &found.attachments) || starter_update::are_untouched(&path, &name, &files);
        let is_left_behind = latest.is_some_and(|latest| unix_ms(modified) < latest.submitted_at_ms)
            && attempts.attempts.iter().any(|attempt| is_same_work(&local, &attempt.files));
        if is_unused || is_left_behind {
            return Ok(Vec::new());
        }

        // The app may be open in two windows.
        if !offline::claim(session, &format!("rescue {name} {:?}", self.0.ends_at_ms)) {
            return Ok(Vec::new());
        }

        // Single files lose their subfolders.
        let needs_folder = found.takes_folders && files.iter().any(|it| it.name.contains('/'));
        if needs_folder || labels::accepts(&settings, &[SubmissionType::Directory]) {
            return Ok(vec![path]);
        }
        Ok(files.iter().map(|file| path.join(&file.name)).collect())
    }
}

/// Returns the working folder or clone in which a file was saved last, and that time.
async fn last_changed_folder(name: &AssignmentRef, session: &Session) -> Option<(SystemTime, PathBuf)> {
    if guest::is_on() {
        return None;
    }

    let mut folders = Vec::new();
    for path in starter::locate_all(name, session).await {
        let files = folder::watch(&path, None).await.unwrap_or_default();
        folders.extend(files.iter().map(|file| file.modified).max().map(|modified| (modified, path)));
    }
    folders.into_iter().max()
}

fn unix_ms(time: SystemTime) -> i64 {
    jiff::Timestamp::try_from(time).map_or(0, jiff::Timestamp::as_millisecond)
}

/// Returns true if each local file is among the stored ones.
pub(super) fn is_contained(local: &[&v1::FileDeclaration], stored: &[v1::FileRef]) -> bool {
    local.iter().all(|file| stored.iter().any(|it| it.name == file.name && it.digest == file.digest))
}

/// Returns true if no file was added, changed or deleted. An editor's swap file may have been submitted by hand.
pub(super) fn is_same_work(local: &[&v1::FileDeclaration], stored: &[v1::FileRef]) -> bool {
    let stored_count = stored.iter().filter(|file| !lectern_base::file_kind::Junk::Editor.matches(&file.name)).count();
    local.len() == stored_count && is_contained(local, stored)
}
