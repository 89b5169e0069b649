//! The `start` subcommand, which creates a working folder with the assignment's starter files.

use lectern_client::Saved;
use lectern_features::coursework::starter::StarterDownloads;
use lectern_features::coursework::{assignment, starter, timed, transfer};
use lectern_proto::v1::{self, SubmissionType};
use lectern_session::{Error, Result, Session, guest};
use lectern_text as text;
use serde_json::json;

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
    let time = timed::describe_time(&found, details.now_ms)
        .map(|time| format!("{time}\nTo read the task: assignment show {name}"));
    if guest::is_on() {
        let time = time.ok_or_else(|| Error::invalid_input(NO_FOLDER_OVER_SSH))?;
        let value = json!({ "assignment": name.to_string(), "clock": clock });
        return session.show(value, || format!("{time}\nTo get your files: git clone me@HOST:{name}"));
    }

    let folder = args.dir.unwrap_or_else(|| transfer::local_name(&found.slug));
    let resumes = time.is_some() && !args.force.force && found.mine.is_some_and(|mine| mine.attempts_used > 0);
    let begun = if resumes {
        super::folder::fill(&folder, name, &found, session).await?
    } else {
        starter::begin(&folder, name, &found, args.force, session).await?
    };

    let StarterDownloads { downloads, saved, unpacked } = &begun;
    let value = json!({
        "folder": folder.display().to_string(), "assignment": name.to_string(), "clock": clock,
        "files": downloads.iter().zip(saved).map(|(wanted, saved)| wanted.json(*saved)).collect::<Vec<_>>(),
        "unpacked": unpacked.iter().map(|file| &file.name).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let saved = saved.iter().filter(|saved| **saved == Saved::Written).count();
        let new = saved + unpacked.iter().filter(|file| !file.kept_existing).count();
        let files = if resumes {
            "Any missing files came from your last submission.".into()
        } else {
            starter_files_text(&found, new)
        };
        let next = submit_hint(&found.settings.clone().unwrap_or_default());
        let next = if found.content_hidden { "Run `start` again once it opens." } else { next };
        let time = time.as_ref().map(|time| format!("\n{time}")).unwrap_or_default();
        format!("{} is your folder for {name}. {files} {next}{time}", folder.display())
    })
}

/// Says how many starter files were saved, or why there are none.
fn starter_files_text(found: &v1::Assignment, saved: usize) -> String {
    match (found.mine.and_then(|mine| mine.unlock_at_ms), saved) {
        (Some(at_ms), _) if found.content_hidden => format!("The assignment opens {}.", text::time(at_ms)),
        _ if found.content_hidden => "The assignment is not open yet.".into(),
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
