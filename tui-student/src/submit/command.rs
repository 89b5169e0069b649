//! The `submit` subcommand, which submits text, files or a directory. It first sends the files' digests to the cluster,
//! in a step called the pledge. It then uploads the files' contents.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_client::outbox::{is_cluster_unavailable, should_queue};
use lectern_client::receipt::SignedReceipt;
use lectern_client::{Destination, LocalFile, NewSubmission, Reason, SubmitOutcome, declare, submit_work_once};
use lectern_frontend::features::coursework::starter::WorkFolder;
use lectern_frontend::features::coursework::{assignment, folder, offline, starter, submission, transfer};
use lectern_frontend::features::deadlines::{earn_back, late_rule, lateness};
use lectern_frontend::features::json;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::files::zip_file;
use lectern_frontend::session::args::{AssignmentRef, ForceArg};
use lectern_frontend::session::{Error, OptionalRead as _, Result, Session, guest, input, output};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::SubmissionType;
use serde_json::json;

use super::args::SubmitArgs;
use super::delivered::{Attempt, Delivered};
use super::file_warning;
use crate::submit::outbox;
use crate::ui::labels;
use crate::ui::piped::{Content, Piped, content_root};
use crate::{checks, drafts};

/// How long reading the accepted file types may delay a submission.
const SETTINGS_TIMEOUT: Duration = Duration::from_secs(1);

pub async fn run(args: SubmitArgs, session: &Session) -> Result<()> {
    let (assignment, started) = resolve_assignment(&args)?;
    let comment = input::text_or_stdin(&args.comment)?;
    let receipt_destination = transfer::output_destination(args.receipt.as_deref(), ForceArg::default())?;
    let mut submission_text = match (&args.text, args.draft) {
        (Some(file), _) => input::read_text(file)?,
        (None, true) => drafts::get(&assignment, 0, false, session).await?.text,
        (None, false) => String::new(),
    };
    session.require_token()?;
    let piped = if is_piped(&args) { Some(Piped::read("submit", &assignment)?) } else { None };
    let may_prompt = !args.yes && input::is_interactive(session);
    let needs_settings = may_prompt || single_archive(&args).is_some() || piped.is_some();
    let details = if needs_settings { Some(fetch_assignment(&assignment, session).await) } else { None };
    let (details, connect_error) = match details {
        // Piped work can't be queued, because the assignment's settings are needed to tell whether the input is text, a
        // file or an archive. A guest's work can't be queued either, because guests have no outbox.
        Some(Err(error)) if is_cluster_unavailable(&error) && (piped.is_some() || guest::is_on()) => {
            return Err(not_queued(error));
        }
        Some(Err(error)) if is_cluster_unavailable(&error) => (None, Some(error)),
        details => (details.transpose()?, None),
    };
    let is_working_folder = started.is_some();
    let CollectedFiles { mut files, directory, unpacked: _unpacked } = match &piped {
        Some(piped) => collect_piped(piped, &args, details.as_ref(), &mut submission_text, session)?,
        None => collect(&args, started, details.as_ref(), session)?,
    };
    let is_folder = directory || is_working_folder;
    if is_folder
        && (may_prompt || args.folder.skip_junk)
        && let Some(settings) = known_settings(&assignment, details.as_ref(), session).await
    {
        folder::leave_out_unaccepted(&mut files, &settings, &args.folder, may_prompt)?;
    }
    let names: Vec<String> = files.iter().map(|file| file.name.clone()).collect();
    let known = details.as_ref().and_then(|details| details.assignment.as_ref());
    if let Some(known) = known {
        file_warning::print(known, &names, session);
    }
    let is_warned = known.is_some() || names.is_empty() || session.is_json();

    let details = details.filter(|_| may_prompt);
    if let Some(question) = details.as_ref().and_then(|details| cost_warning(&assignment, details))
        && !input::confirm(&question)?
    {
        return session.show(json!({ "submitted": false }), || "Nothing was submitted.".into());
    }
    let AssignmentRef { course, assignment: slug } = assignment.clone();
    let work = NewSubmission { course, assignment: slug, text: submission_text, comment, files, directory, push: None };
    let submitting = async {
        if let Some(error) = connect_error {
            return Err(error);
        }
        if guest::is_on() {
            return submit_once(&work, &assignment, session).await;
        }
        match outbox::command::send_earlier(&work, session).await? {
            Some(item) => outbox::command::submit(&item, session).await,
            None => transfer::submit(&work, session).await,
        }
    };
    let submitting = Box::pin(submitting);
    let submitted = if is_warned {
        submitting.await
    } else {
        file_warning::print_during(submitting, &assignment, &names, session).await
    };
    let response = match submitted {
        Err(error) if is_cluster_unavailable(&error) && guest::is_on() => return Err(not_queued(error)),
        Err(error) if should_queue(&error) && !guest::is_on() => {
            return Err(outbox::command::queue(&work, error, session).await);
        }
        Err(error) => {
            if let Some(hint) =
                folder::largest_folder_hint(&work.files).filter(|_| error.is_refused_for(Reason::TooMany))
            {
                output::note(&hint);
            }
            if is_folder
                && !session.is_json()
                && error.is_refused_for(Reason::WrongType)
                && has_mixed_types(&work.files, &assignment, session).await
            {
                output::note("To submit only the files that the assignment accepts, add --skip-junk.");
            }
            return Err(error);
        }
        Ok(response) => response,
    };
    let choice = details.and_then(|details| choice_question(&details, &response));
    report(response, &assignment, receipt_destination.as_ref(), session).await?;
    if let Some((attempt, question)) = choice
        && input::confirm_with(&question, "Make it count?")?
    {
        session.call(v1::ChooseAttemptRequest { attempt, ..assignment.request() }).await?;
        output::note(&format!("Attempt {attempt} counts."));
    }
    Ok(())
}

/// Returns the assignment's settings from the server's answer, or else from this machine's copy.
async fn known_settings(
    assignment: &AssignmentRef,
    details: Option<&v1::GetAssignmentResponse>,
    session: &Session,
) -> Option<v1::AssignmentSettings> {
    if let Some(details) = details {
        return details.assignment.as_ref()?.settings.clone();
    }
    match tokio::time::timeout(SETTINGS_TIMEOUT, assignment::get(assignment, session)).await {
        Ok(Ok(found)) => found.settings,
        // The submission itself reports what is wrong with the server.
        _ => offline::assignment(session, assignment).await?.settings,
    }
}

/// Returns true if the assignment accepts some of the files, but not all.
async fn has_mixed_types(files: &[LocalFile], assignment: &AssignmentRef, session: &Session) -> bool {
    let details = assignment::fetch(assignment, session).await.or_warn("the accepted file types");
    let settings = details.and_then(|details| details.assignment?.settings).unwrap_or_default();

    let accepted = files.iter().filter(|file| labels::accepts_file(&file.name, &settings)).count();
    (1..files.len()).contains(&accepted)
}

/// Returns a warning if submitting now has a cost, because the attempt is a retake or is late.
fn cost_warning(assignment: &AssignmentRef, details: &v1::GetAssignmentResponse) -> Option<String> {
    let retake = details.assignment.as_ref().and_then(late_rule::retake_notice);
    retake.into_iter().chain(lateness::penalty_warning(assignment, details)).reduce(|all, next| format!("{all} {next}"))
}

/// Builds a prompt that offers to make the new, late attempt count instead of an earlier on-time attempt. Returns the
/// new attempt's number and the prompt, or `None` if there is no such choice.
fn choice_question(details: &v1::GetAssignmentResponse, outcome: &SubmitOutcome) -> Option<(u32, String)> {
    let (submission, counted) = (outcome.submission.as_ref()?, outcome.counted?);
    if !submission.late || counted.locked || counted.because() != v1::CountsBecause::OnTime {
        return None;
    }
    let assignment = details.assignment.as_ref()?;
    let cost = late_rule::cost_at(assignment, submission.submitted_at_ms, "That");
    let (new, cost) = (submission.attempt, cost.unwrap_or_else(|| "That costs nothing.".into()));
    Some((new, format!("Attempt {new} can count instead of attempt {}. {cost}", counted.attempt)))
}

/// Prints the result of a submission, including its receipt. Fails if the work arrived after the assignment closed.
async fn report(
    response: SubmitOutcome,
    assignment: &AssignmentRef,
    receipt_destination: Option<&Destination>,
    session: &Session,
) -> Result<()> {
    match Delivered::record(response, session).await? {
        Delivered::Attempt(mut attempt) => {
            if let (Ok((signed, _)), Some(destination)) = (&attempt.receipt, receipt_destination)
                && let Err(error) = destination.write(signed.text.as_bytes(), false)
            {
                attempt.receipt = Err(error);
            }
            let value = json!({
                "submission": json::submission(&attempt.submission), "counted": json::counted(attempt.counted.as_ref()),
                "receipt": attempt.receipt_json(),
            });

            let Attempt { submission, counted, receipt: signed } = *attempt;
            let counted = counted.unwrap_or_default();
            session.show(value, || confirmation_text(&submission, &counted, signed.as_ref().ok()))?;
            if let Err(error) = signed {
                output::note(&format!(
                    "Your work is submitted, but its receipt did not arrive: {error}\nTo get it later: receipt {} {assignment} \
                     --attempt {}",
                    if guest::is_on() { "show" } else { "save" },
                    submission.attempt
                ));
            }
            checks::waiting::wait_for_result(&submission, session).await;
            Ok(())
        }
        Delivered::LateWork(request) => {
            if session.is_json() {
                session.show(json!({ "extension_request": json::extension_request(&request) }), String::new)?;
            }
            let details = fetch_assignment(assignment, session).await.or_warn("the assignment's dates");
            let found = details.and_then(|details| details.assignment);
            Err(late_work_error(assignment, found.as_ref(), &request))
        }
    }
}

/// Adds advice to a connection error: the work wasn't queued, so the user must run the command again.
fn not_queued(error: Error) -> Error {
    if !matches!(error, Error::OutcomeUnknown { .. }) {
        output::note("NOT submitted.");
    }
    error.with_advice("nothing is queued: run the command again later; nothing is submitted twice")
}

/// Submits a guest's work, unless it is identical to the latest attempt.
///
/// The ssh gate keeps no journal of submissions, so the idempotency keys are derived from the work itself. Running the
/// same command on a new connection therefore resumes an interrupted upload.
async fn submit_once(work: &NewSubmission, assignment: &AssignmentRef, session: &Session) -> Result<SubmitOutcome> {
    let declared = declare(&work.files, &|_| {}).await?;
    let files: BTreeSet<_> = declared.iter().map(|file| (&file.name, &file.digest)).collect();
    let latest = submission::latest(assignment, session).await?;
    let is_same = |latest: &v1::Submission| {
        let stored: BTreeSet<_> = latest.files.iter().map(|file| (&file.name, &file.digest)).collect();
        (&latest.text, &latest.comment, &stored) == (&work.text, &work.comment, &files)
    };
    if latest.as_ref().is_some_and(is_same) {
        output::note("This is your latest attempt already. It was not submitted again.");
        return Ok(SubmitOutcome { submission: latest, ..SubmitOutcome::default() });
    }
    let after = latest.map_or(0, |latest| latest.attempt);
    let name = format!("{assignment} {after} {:?} {:?} {files:?}", work.text, work.comment);
    let (client, dirs) = (session.client(), session.profiles().dirs());
    submit_work_once(client, dirs, &session.owner(), work, &blake3::hash(name.as_bytes()).to_hex(), &|_| {}).await
}

/// Returns true if the work should be read from standard input.
fn is_piped(args: &SubmitArgs) -> bool {
    match &*args.paths {
        [] => args.name.is_some() || (guest::is_on() && args.text.is_none() && !args.draft),
        [path] => path == Path::new("-"),
        _ => false,
    }
}

/// Reads the work from standard input, and returns the files to submit. If the input is text, stores the text in
/// `submission_text` instead.
fn collect_piped(
    piped: &Piped,
    args: &SubmitArgs,
    details: Option<&v1::GetAssignmentResponse>,
    submission_text: &mut String,
    session: &Session,
) -> Result<CollectedFiles> {
    let found = details.and_then(|details| details.assignment.clone()).unwrap_or_default();
    let settings = found.settings.clone().unwrap_or_default();
    let (files, directory) = match piped.content(args.name.as_deref(), &found.slug, &settings)? {
        Content::Text(_) if !submission_text.is_empty() => {
            return Err(Error::usage("there are two texts; to submit standard input as a file, add --name FILE"));
        }
        Content::Text(text) => {
            *submission_text = text;
            (Vec::new(), false)
        }
        Content::File(file) => (vec![file], false),
        Content::Folder(folder) => {
            let files = folder::collect_directory(&content_root(&folder)?, &[], &args.folder, session)?;
            let assignment_ref = args.assignment.clone().unwrap_or_default();
            starter::select_files_to_submit(&assignment_ref, &found, &[], files)
        }
    };
    Ok(CollectedFiles { files, directory, unpacked: None })
}

struct CollectedFiles {
    files: Vec<LocalFile>,
    /// Whether the files are submitted as a directory.
    directory: bool,
    /// The temporary folder that holds the files, if they were unpacked from an archive.
    unpacked: Option<Scratch>,
}

/// Collects the files named on the command line, or those in the folder that `start` created.
///
/// A single archive is unpacked if the assignment accepts a directory but not individual files.
fn collect(
    args: &SubmitArgs,
    started: Option<WorkFolder>,
    details: Option<&v1::GetAssignmentResponse>,
    session: &Session,
) -> Result<CollectedFiles> {
    let settings = details.and_then(|known| known.assignment.as_ref()?.settings.as_ref());
    let takes = |kind| settings.is_some_and(|settings| labels::accepts(settings, &[kind]));
    if let Some(archive) = single_archive(args)
        && takes(SubmissionType::Directory)
        && !takes(SubmissionType::Files)
    {
        let scratch = Scratch::new()?;
        zip_file::unpack(archive, scratch.path(), false)?;
        let files = folder::collect_directory(&content_root(scratch.path())?, &[], &args.folder, session)?;
        let count = text::count(files.len(), "file", "files");
        output::note(&format!(
            "{} was unpacked, because the assignment accepts a directory. It contains {count}.",
            archive.display()
        ));
        return Ok(CollectedFiles { files, directory: true, unpacked: Some(scratch) });
    }
    let (files, directory) = match started {
        Some(mut started) => {
            if let Some(assignment) = details.and_then(|known| known.assignment.as_ref()) {
                started.refresh(assignment);
            }
            started.files_to_submit(&args.folder, session)?
        }
        None => folder::collect(&args.paths, &args.folder, session)?,
    };
    Ok(CollectedFiles { files, directory, unpacked: None })
}

/// If the command line has exactly one path and that path names an archive, returns the path.
fn single_archive(args: &SubmitArgs) -> Option<&Path> {
    match &*args.paths {
        [path] if path.is_file() && zip_file::is_zip(&path.to_string_lossy()) => Some(path),
        _ => None,
    }
}

async fn fetch_assignment(assignment: &AssignmentRef, session: &Session) -> Result<v1::GetAssignmentResponse> {
    session.call(assignment.request::<v1::GetAssignmentRequest>()).await
}

/// Returns the assignment to submit to. Also returns the working folder if the folder's files should be submitted.
///
/// If the command line names no assignment, uses the assignment that `start` recorded for the current folder. In that
/// case the folder's files are submitted, unless `--text` or `--draft` is given.
fn resolve_assignment(args: &SubmitArgs) -> Result<(AssignmentRef, Option<WorkFolder>)> {
    let has_text = args.text.is_some() || args.draft;
    if args.name.is_some() && !is_piped(args) {
        return Err(Error::usage("--name is for standard input; files keep their own names"));
    }
    if args.assignment.is_none() && (is_piped(args) || guest::is_on()) {
        return Err(Error::usage("name the assignment, such as cs101/hw3"));
    }
    if let Some(assignment) = &args.assignment {
        if args.paths.is_empty() && !has_text && !is_piped(args) {
            return Ok((assignment.clone(), Some(nearby_folder(assignment)?)));
        }
        let started = if let [path] = &*args.paths { starter::at(path, assignment)? } else { None };
        return Ok((assignment.clone(), started));
    }
    let here = std::env::current_dir().map_err(|error| Error::io(".", error))?;
    let started = starter::find(&here)?.ok_or_else(|| {
        Error::usage(
            "name the assignment, such as cs101/hw3; you can leave it out only in a folder that `start` created",
        )
    })?;
    Ok((started.assignment.clone(), (!has_text).then_some(started)))
}

/// Returns the assignment's working folder, if the current directory is in it or directly above it.
fn nearby_folder(assignment: &AssignmentRef) -> Result<WorkFolder> {
    let here = std::env::current_dir().map_err(|error| Error::io(".", error))?;
    let below = here.join(transfer::local_name(&assignment.assignment));
    for path in here.ancestors().chain([below.as_path()]) {
        if let Some(folder) = starter::at(path, assignment)? {
            return Ok(folder);
        }
    }
    Err(Error::usage(format!(
        "there is no folder for {assignment} here; name the files or the directory to submit, or give a text with \
         --text FILE or --draft"
    )))
}

/// Formats the confirmation message: the attempt, its submission time and its digests. If this attempt isn't the one
/// that counts, the message says so.
fn confirmation_text(
    submission: &v1::Submission,
    counted: &v1::Counted,
    signed: Option<&(SignedReceipt, PathBuf)>,
) -> String {
    let mut lines = vec![format!(
        "Submitted {}/{}, attempt {}, at {}, {}.",
        submission.course_slug,
        submission.assignment_slug,
        submission.attempt,
        text::time(submission.submitted_at_ms),
        lateness::timeliness(submission)
    )];
    if let Some(team) = &submission.team {
        lines.push(format!("It is the work of your team, {}.", text::clean(&team.name)));
    }
    if ![0, submission.attempt].contains(&counted.attempt) {
        lines.push(submission::explain_still_counts_with_hint(submission, counted));
    }
    match signed {
        Some((signed, _)) if guest::is_on() => lines.push(format!("\n{}", signed.text)),
        Some((signed, path)) => lines.push(format!(
            "\n{}\nThe receipt is saved as {}. To verify it: receipt verify FILE",
            signed.text,
            path.display()
        )),
        None => lines.extend(digest_lines(submission)),
    }
    lines.join("\n")
}

/// Lists the submission's digests and sizes. Shown when there is no signed receipt.
fn digest_lines(submission: &v1::Submission) -> Vec<String> {
    let mut lines = Vec::new();
    if !submission.text_digest.is_empty() {
        lines.push(format!(
            "  {}  text ({})",
            text::hex(&submission.text_digest),
            text::size(submission.text.len() as u64)
        ));
    }
    for file in &submission.files {
        lines.push(format!("  {}  {} ({})", text::hex(&file.digest), text::clean(&file.name), text::size(file.size)));
    }
    lines.push("A majority of the servers has stored it.".into());
    lines
}

/// Says why work became a late-work request: the assignment is closed, or the allowance can't pay.
fn late_work_error(
    assignment: &AssignmentRef,
    found: Option<&v1::Assignment>,
    request: &v1::ExtensionRequest,
) -> Error {
    let at_ms = request.offered_at_ms;
    let open = found.filter(|found| found.mine.and_then(|mine| mine.lock_at_ms).is_none_or(|lock_ms| at_ms <= lock_ms));
    let unpaid = open.and_then(|found| late_rule::cost_at(found, at_ms, "this late work"));
    let barred = found.filter(|found| earn_back::offer(found, at_ms).is_some());
    let barred = barred.and_then(|found| earn_back::status(found, at_ms, text::time));
    let reason = barred.or(unpaid).unwrap_or_else(|| format!("{assignment} is closed."));
    Error::PastLockDate(format!(
        "NOT submitted: {reason}\nYour work is kept as late-work request {}. Your instructor decides whether to \
         accept it.",
        request.request_id
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn confirmation_names_the_team() {
        let confirm = |team| {
            let submission = v1::Submission { team, ..Default::default() };
            confirmation_text(&submission, &v1::Counted::default(), None)
        };

        assert!(confirm(Some(v1::Team { name: "Owls".into(), ..Default::default() })).contains("your team, Owls."));
        assert!(!confirm(None).contains("team"));
    }
}
