//! The `start` subcommand, which creates a working folder or gets corrected starter files into it.

use std::path::{Path, PathBuf};

use lectern_client::{Destination, Saved};
use lectern_frontend::features::coursework::starter::StarterDownloads;
use lectern_frontend::features::coursework::starter_update::{self, Missing, Outcome, Report};
use lectern_frontend::features::coursework::transfer::Download;
use lectern_frontend::features::coursework::{assignment, starter, timed, transfer};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session, guest};
use lectern_frontend::text;
use lectern_proto::v1::{self, SubmissionType};
use serde_json::{Value, json};

use super::args::StartArgs;
use crate::exams::command::start_clock;
use crate::ui::labels;

/// Tells a student on the ssh gate how to get an assignment's files.
pub const NO_FOLDER_OVER_SSH: &str =
    "files can't be saved over ssh; get them with: git clone me@HOST:COURSE/ASSIGNMENT";

pub async fn run(args: StartArgs, session: &Session) -> Result<()> {
    let name = &args.assignment;
    let mut details = assignment::fetch(name, session).await?;
    if details.assignment.as_ref().is_some_and(timed::awaits_start) {
        if !start_clock(name, &details, args.code.as_deref(), args.yes, session).await? {
            return session.show(json!({ "started": false }), || "Your time has not started.".into());
        }
        details = assignment::fetch(name, session).await?;
    }

    let found = details.assignment.unwrap_or_default();
    let clock = timed::clock(&found).map(timed::to_json);
    // The footer gives the time left.
    let time = clock.is_some().then(|| {
        let state = timed::describe_end(&found).unwrap_or_else(|| "Your time is running.".into());
        format!("{state} To read the task: assignment show {name}")
    });
    if guest::is_on() || args.no_folder {
        let (refusal, address) = if guest::is_on() {
            (NO_FOLDER_OVER_SSH.to_owned(), format!("me@HOST:{name}"))
        } else {
            (
                format!("{name} has no time limit, so there is nothing to start without a folder"),
                format!("lectern::{name}"),
            )
        };
        let time = time.ok_or_else(|| Error::invalid_input(refusal))?;
        let value = json!({ "assignment": name.to_string(), "clock": clock });
        return session.show(value, || format!("{time}\nTo get your files: git clone {address}"));
    }

    let folder = args.dir.unwrap_or_else(|| default_folder(name, &found.slug, args.force.force, session));
    let resumes = time.is_some() && !args.force.force && found.mine.is_some_and(|mine| mine.attempts_used > 0);
    let mut replaced = Vec::new();
    if args.force.force {
        let StarterDownloads { downloads, saved, .. } =
            starter::begin(&folder, name, &found, args.force, session).await?;
        replaced
            .extend(downloads.into_iter().zip(saved).filter(|(_, it)| *it == Saved::Written).map(|(it, _)| it.path));
    }
    let missing = if resumes { Missing::FromSubmission } else { Missing::FromStarter };
    let report = starter_update::update(&folder, name, &found, missing, session).await?;

    let files = files_json(&folder, &found, &report, &replaced).await;
    let value = json!({
        "folder": folder.display().to_string(), "assignment": name.to_string(), "clock": clock,
        "files": files, "unpacked": report.unpacked, "changes": report.json(),
    });
    session.show(value, || {
        let changes = report.lines(&folder);
        let saved = replaced.len() + report.names(Outcome::Added).len();

        let mut summary = vec![format!("{} is your folder for {name}.", folder.display())];
        if resumes && !report.is_clone {
            summary.push("Any missing files came from your last submission.".into());
        } else if changes.is_empty() || (report.is_new_folder && saved > 0) {
            summary.push(starter_files_text(&found, saved));
        }
        if !resumes && report.is_new_folder && found.mine.is_some_and(|mine| mine.attempts_used > 0) {
            summary.push("To get the files that you submitted, use `submission download`.".into());
        }
        let next = submit_hint(&found.settings.clone().unwrap_or_default());
        summary.push(if found.content_hidden { "Run `start` again once it opens." } else { next }.into());

        [summary.join(" ")].into_iter().chain(changes).chain(time).collect::<Vec<_>>().join("\n")
    })
}

/// Returns the folder to use without `--dir`. Inside the working folder, a new one would be submitted with the work.
fn default_folder(name: &AssignmentRef, slug: &str, is_forced: bool, session: &Session) -> PathBuf {
    match enclosing_folder(name) {
        Some(folder) if !is_forced => return folder,
        // Up to release 0.5, `--force` never replaced a file in the enclosing folder.
        Some(folder) => session.note(&format!(
            "warning: this puts a second folder inside your working folder. Delete it before you submit. To replace \
             your own files instead, add --dir {}",
            folder.display()
        )),
        None => {}
    }
    transfer::local_name(slug)
}

/// Returns the assignment's working folder, if the current directory is in it.
fn enclosing_folder(name: &AssignmentRef) -> Option<PathBuf> {
    let here = std::env::current_dir().ok()?;
    here.ancestors().find(|path| matches!(starter::at(path, name), Ok(Some(_)))).map(Path::to_owned)
}

/// Lists the attachments as JSON, except those of which the folder has another version.
async fn files_json(folder: &Path, found: &v1::Assignment, report: &Report, replaced: &[PathBuf]) -> Vec<Value> {
    let mut files = Vec::new();
    for download in Download::in_dir(folder, &found.attachments) {
        let Ok(destination) = Destination::at(&download.path) else { continue };
        let outcome = report.outcomes.get(&transfer::local_name_with_slashes(&download.file.name));
        if matches!(outcome, Some(Outcome::Added | Outcome::Updated)) || replaced.contains(&download.path) {
            files.push(download.json(Saved::Written));
        } else if destination.is_identical_to(&download.file).await.unwrap_or(false) {
            files.push(download.json(Saved::AlreadyThere));
        }
    }
    files
}

/// Says how many starter files were saved, or why there are none.
fn starter_files_text(found: &v1::Assignment, saved: usize) -> String {
    match (found.mine.and_then(|mine| mine.unlock_at_ms), saved) {
        (Some(at_ms), _) if found.content_hidden => format!("The assignment opens {}.", text::time(at_ms)),
        _ if found.content_hidden => "The assignment is not open yet.".into(),
        _ if found.starter_held => "New starter files are held back until the staff have checked them.".into(),
        _ if found.attachments.is_empty() => "There are no starter files.".into(),
        (_, 0) => "It already has the starter files.".into(),
        _ => format!("{} saved.", text::count(saved, "starter file was", "starter files were")),
    }
}

fn submit_hint(settings: &v1::AssignmentSettings) -> &'static str {
    let takes = |kind| labels::accepts(settings, &[kind]);
    if takes(SubmissionType::Directory) {
        "To submit the folder, run `lectern-student submit` in it."
    } else if takes(SubmissionType::Files) {
        "To submit its files, run `lectern-student submit` in it."
    } else if takes(SubmissionType::Text) {
        "To submit your text, run `lectern-student submit --text FILE` in it."
    } else {
        "You can't submit to this assignment from a folder."
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unopened_assignment_shows_when_it_opens() {
        let mine = Some(v1::MySubmissionState { unlock_at_ms: Some(0), ..Default::default() });
        let unopened = v1::Assignment { content_hidden: true, mine, ..Default::default() };
        assert_eq!(starter_files_text(&unopened, 0), format!("The assignment opens {}.", text::time(0)));
        assert_eq!(starter_files_text(&v1::Assignment::default(), 0), "There are no starter files.");
    }

    #[test]
    fn hint_matches_accepted_submission_types() {
        let hint = |kinds: &[SubmissionType]| {
            let submission_types = kinds.iter().map(|kind| (*kind).into()).collect();
            submit_hint(&v1::AssignmentSettings { submission_types, ..Default::default() })
        };
        assert!(hint(&[SubmissionType::Text, SubmissionType::Directory]).contains("To submit the folder"));
        assert!(hint(&[SubmissionType::Text, SubmissionType::Files]).contains("To submit its files"));
        assert!(hint(&[SubmissionType::Text]).contains("submit --text FILE`"));
        assert!(hint(&[SubmissionType::OnPaper]).contains("can't submit"));
    }
}
