//! Runs the `checker` subcommands, which manage automatic tests of students' programs.

use std::path::Path;

use jiff::tz::TimeZone;
use lectern_course::folder::COURSE_FILE;
use lectern_frontend::bundle::Choices;
use lectern_frontend::bundle::preparation::Samples;
use lectern_frontend::features::checks::{check, runner};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::progress::Spinner;
use lectern_frontend::session::{Change as _, Error, OptionalRead as _, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckScores, RerunAction};
use serde_json::{Value, json};

use super::reruns::{POLL_INTERVAL, RETEST_QUEUED, StartRerun, preview_rerun, rerun_request};
use super::summary::{describe, describe_failure, format_rerun};
use super::verify::verify;
use super::{Check, Checks, approval, bundles, get, request, set_stopped, trial, upload_new};
use crate::autograding::args::{CheckerCommand, TestsArgs};
use crate::gate;
use crate::grading::score_notes;
use crate::rule_change::args::PreviewArgs;
use crate::rule_change::{self, Impact};
use crate::ui::settings::flags::Flags;

pub async fn run(command: CheckerCommand, session: &Session) -> Result<()> {
    match command {
        CheckerCommand::New(args) => new(&args, session).await,
        CheckerCommand::Set { assignment, tests, settings, reason, preview } => {
            set(&assignment, tests, &settings, reason.reason, preview, session).await
        }
        CheckerCommand::Show { assignment } => show(&assignment, session).await,
        CheckerCommand::Approvals => approval::list(session).await,
        CheckerCommand::Review { assignment, save } => approval::review(&assignment, save.as_deref(), session).await,
        CheckerCommand::Approve { assignment, reviewed, reason } => {
            approval::approve(&assignment, reviewed, reason.reason, session).await?;
            trial::wait(&assignment, session).await?;
            show(&assignment, session).await
        }
        CheckerCommand::Trust { course, revoke, reason } => {
            approval::trust(course, !revoke, reason.reason, session).await
        }
        CheckerCommand::Results { assignment, student: Some(student), attempt, .. } => {
            let found = Check { hw: assignment.clone(), user: student, attempt }.run(session).await?;
            check::show(&assignment, found.as_ref(), true, session)
        }
        CheckerCommand::Results { assignment, student: None, section, .. } => {
            section.require_names(&assignment, session).await?;
            results(&assignment, &section, session).await
        }
        CheckerCommand::Stop { assignment, reason } => {
            stop_start_or_remove(&assignment, Some(true), reason.reason, PreviewArgs::default(), session).await
        }
        CheckerCommand::Start { assignment, reason, preview } => {
            stop_start_or_remove(&assignment, Some(false), reason.reason, preview, session).await
        }
        CheckerCommand::Remove { assignment, reason } => {
            stop_start_or_remove(&assignment, None, reason.reason, PreviewArgs::default(), session).await
        }
        CheckerCommand::Rerun { assignment, undo: true, yes, reason, .. } => {
            undo(&assignment, yes, reason.reason, session).await
        }
        CheckerCommand::Rerun { assignment, discard: true, reason, .. } => {
            discard(&assignment, reason.reason, session).await
        }
        CheckerCommand::Rerun { assignment, student: Some(user), .. } => {
            session.call(v1::RetestAttemptRequest { user: user.clone(), attempt: 0, ..assignment.request() }).await?;
            session.show(json!({ "retested": user }), || RETEST_QUEUED.into())
        }
        CheckerCommand::Rerun { assignment, yes, reason, .. } => rerun(&assignment, yes, reason.reason, session).await,
    }
}

async fn new(args: &runner::NewTestsArgs, session: &Session) -> Result<()> {
    let ended = runner::capture(args.command(session.is_json())).await?;
    let notes = String::from_utf8_lossy(&ended.stderr);
    if !ended.status.success() {
        let error: Value = serde_json::from_str(notes.lines().last().unwrap_or_default()).unwrap_or_default();
        let printed = notes.trim().trim_start_matches("error: ");
        let message = error["error"]["message"].as_str().unwrap_or(printed.trim_end_matches("\nSee --help."));
        return Err(if ended.status.code() == Some(2) { Error::usage(message) } else { Error::environment(message) });
    }
    notes.lines().for_each(output::note);
    output::bytes(&ended.stdout);
    if !session.is_json() {
        output::note(&next_step(&args.output));
    }
    Ok(())
}

/// Says how new tests get to the server. In a course folder, they go with their assignment.
pub(super) fn next_step(tests: &Path) -> String {
    let assignment = tests.parent().filter(|_| tests.ends_with("tests"));
    let root = assignment.and_then(Path::parent).filter(|it| it.ends_with("assignments")).and_then(Path::parent);
    let (Some(assignment), Some(root)) = (assignment, root.filter(|it| it.join(COURSE_FILE).exists())) else {
        return format!("To use them: test set COURSE/ASSIGNMENT {}", tests.display());
    };
    let root = if root.as_os_str().is_empty() { Path::new(".") } else { root }.display();
    let task = assignment.join("task.md");
    if task.exists() {
        format!("To use them: course apply {root}")
    } else {
        format!("To use them, write {}, then run: course apply {root}", task.display())
    }
}

async fn set(
    target: &AssignmentRef,
    mut tests: TestsArgs,
    flags: &Flags<v1::Checker>,
    reason: String,
    preview: PreviewArgs,
    session: &Session,
) -> Result<()> {
    session.require_token()?;
    let found = get(target, session).await?;
    if found.checker.is_none() && tests.bundle.is_none() {
        return Err(Error::usage(format!("{target} has no tests yet; name a zip or a folder with them")));
    }
    let before = found.checker.clone().unwrap_or_default();
    let mut kept = before.clone();
    if tests.public.take_if(|path| gate::is_none(path)).is_some() {
        kept.files.clear();
    }
    if tests.solution.take_if(|path| gate::is_none(path)).is_some() {
        kept.samples = None;
    }
    let samples = Samples::pack(tests.solution.as_deref(), tests.starter.as_deref())?;

    let choices =
        Choices { solution: tests.solution.clone(), starter: tests.starter.clone(), ..tests.project.choices() };
    let open = async |path: Option<&Path>, is_public: bool| {
        let Some(path) = path else { return Ok(None) };
        let stored = before.files.iter().find(|file| (file.name == PUBLIC_TESTS) == is_public);
        let choices = Box::pin(bundles::with_earlier_plan(choices.clone(), stored, session)).await?;
        bundles::open(path, &choices).map(Some)
    };
    let mut bundle = open(tests.bundle.as_deref(), false).await?;
    let mut public = open(tests.public.as_deref(), true).await?;

    let wanted = flags.apply(&before, &TimeZone::UTC)?;
    let total = flags.edited().has("total").then_some(wanted.total);
    let mut settings = wanted.settings.unwrap_or_default();
    // The server decides whether new files keep an earlier approval.
    settings.setup_approved = tests.allow_setup || (settings.setup_approved && bundle.is_none());
    let solution_max_score = verify(&tests, bundle.iter_mut().chain(&mut public).collect(), &settings).await?;
    let mut request =
        v1::SetCheckerRequest { total, solution_max_score, ..request(target, Some(settings), before.version, reason) };
    if let Some(bundle) = &bundle
        && let Some(warning) = upload_new(&mut request, bundle, public.as_ref(), samples, &kept, session).await?
    {
        output::note(&format!("note: {warning}"));
    }
    let Some(response) = rule_change::apply(request, preview.into(), session).await? else {
        return Ok(());
    };
    let checker = response.checker.unwrap_or_default();
    if let Some(bundle) = &tests.bundle {
        warn_about_attached_folder(target, bundle, session).await?;
    }
    let set = checker.settings.unwrap_or_default();
    for warning in bundle.iter().flat_map(|bundle| bundle.warnings(&set)) {
        output::note(&format!("note: {}", warning.replace("COURSE/ASSIGNMENT", &target.to_string())));
    }
    trial::wait(target, session).await?;

    let mut found = get(target, session).await?;
    // The run on this machine has shown the sheet already.
    if let Some(trial) = found.trial.as_mut().filter(|_| solution_max_score.is_some() && !session.is_json()) {
        trial.sheet.clear();
    }
    show_found(target, &found, session).await?;
    if let Some(note) = super::rerun_note(target, found.rerun.as_ref()) {
        output::note(&format!("note: {note}"));
    }
    Ok(())
}

/// Warns if the tests' folder is attached to the assignment as a subfolder. Students would then edit `starter/main.py`,
/// while the tests run `main.py`.
async fn warn_about_attached_folder(place: &AssignmentRef, bundle: &Path, session: &Session) -> Result<()> {
    let Some(name) = bundle.file_name().filter(|_| bundle.is_dir()) else { return Ok(()) };
    let prefix = format!("{}/", name.to_string_lossy());
    let attachments = assignment::get(place, session).await?.attachments;
    if attachments.iter().any(|file| file.name.starts_with(&prefix)) {
        output::note(&format!(
            "note: Students get these files in {prefix}, but the tests run at the top of their work. To move the \
             files there: assignment update {place} --starter {}",
            bundle.display()
        ));
    }
    Ok(())
}

async fn show(target: &AssignmentRef, session: &Session) -> Result<()> {
    show_found(target, &get(target, session).await?, session).await
}

async fn show_found(target: &AssignmentRef, found: &v1::GetCheckerResponse, session: &Session) -> Result<()> {
    session.show(to_json(target, found), || match &found.checker {
        Some(checker) if found.runners == 0 && found.paused_runners.is_empty() => format!(
            "{target}\n{}\nSubmissions wait until an administrator connects a runner (see docs/operating/runners.md).",
            describe(checker, found).join("\n")
        ),
        Some(checker) => format!("{target}\n{}", describe(checker, found).join("\n")),
        None => format!("{target} has no tests. Set them with: test set {target} BUNDLE"),
    })?;

    let Some(details) = assignment::get(target, session).await.or_warn("the assignment") else { return Ok(()) };
    if details.starter_held {
        session.note(&trial::held_remedy(target));
    }

    let scores = found.checker.as_ref().and_then(|it| it.settings.as_ref()).map(v1::CheckerSettings::scores);
    if !session.is_json()
        && matches!(scores, Some(CheckScores::Grade | CheckScores::Criteria))
        && details.settings.is_some_and(|it| it.post_manually)
    {
        output::note(&format!("Students see their grades after: grade post {target}"));
    }
    Ok(())
}

fn to_json(target: &AssignmentRef, found: &v1::GetCheckerResponse) -> Value {
    let counts = found.counts.unwrap_or_default();
    let checker = found.checker.as_ref().map(|checker| {
        let settings = checker.settings.clone().unwrap_or_default();
        let limits = settings.limits.unwrap_or_default();
        let criteria: Vec<Value> =
            settings.criteria.iter().map(|it| json!({"criterion": it.criterion, "tests": it.tests})).collect();
        json!({
            "version": checker.version, "stopped": checker.stopped, "files": json::files(&checker.files),
            "scores": json::enum_name(settings.scores().as_str_name(), "CHECK_SCORES"), "criteria": criteria,
            "total": (checker.total > 0).then(|| text::points(checker.total)),
            "total_source": json::enum_name(checker.total_source().as_str_name(), "TOTAL_SOURCE"),
            "largest_max_score": text::points(checker.largest_max_score), "blocked_by_rubric": checker.blocked_by_rubric,
            "results_per_day": settings.results_per_day, "best_counts": settings.best_counts, "history": settings.history,
            "runs_per_day": settings.runs_per_day.unwrap_or(lectern_proto::DEFAULT_RUNS_PER_DAY),
            "has_setup": settings.has_setup, "setup_approved": settings.setup_approved,
            "image": settings.image, "pinned_image": checker.pinned_image, "trial": found.trial.as_ref().map(trial::to_json),
            "reads_metadata": settings.reads_metadata,
            "limits": {
                "cpu_seconds": limits.cpu_seconds, "wall_seconds": limits.wall_seconds,
                "memory_mib": limits.memory_mib, "processes": limits.processes,
            },
            "set_at": json::time(Some(checker.set_at_ms)), "set_by": json::person(checker.set_by.as_ref()),
        })
    });
    let paused = |runner: &v1::PausedRunner| json!({"name": runner.name, "reason": runner.reason, "until": json::time(Some(runner.until_ms))});
    json!({
        "assignment": target.to_string(), "checker": checker,
        "waiting": counts.waiting, "running": counts.running, "checked": counts.checked, "failed": counts.failed,
        "queued_tests": found.queue.map(|queue| queue.length),
        "oldest_wait_seconds": found.queue.and_then(|queue| queue.oldest_wait_ms).map(|ms| ms / 1_000),
        "runners": found.runners, "rerun": found.rerun.as_ref().map(rerun_json),
        "paused_runners": found.paused_runners.iter().map(paused).collect::<Vec<_>>(),
    })
}

async fn results(target: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let checks = section.filter(&target.course, target.request::<Checks>().run(session).await?, session).await?;
    session.show(json::list("checks", checks.iter().map(check::to_json).collect()), || {
        let rows = checks.iter().map(|it| {
            let student = it.student.clone().unwrap_or_default();
            let failure = (!it.failure.is_empty()).then(|| describe_failure(it));
            vec![
                student.username,
                student.name,
                it.attempt.to_string(),
                match failure {
                    Some(failure) if it.compiler_errors.is_empty() => failure,
                    _ => check::status_text(it),
                },
            ]
        });
        text::table(&["username", "name", "attempt", "result"], rows, "Nothing has been tested yet.")
    })
}

/// Stops the tests if `stopped` is `Some(true)`, starts them if it is `Some(false)`, and removes them if it is `None`.
async fn stop_start_or_remove(
    target: &AssignmentRef,
    stopped: Option<bool>,
    reason: String,
    preview: PreviewArgs,
    session: &Session,
) -> Result<()> {
    let before = approval::current(target, session).await?;
    let request = match stopped {
        Some(stopped) => set_stopped(target, stopped, before.version, reason),
        None => request(target, None, before.version, reason),
    };
    let Some(_) = rule_change::apply(request, preview.into(), session).await? else { return Ok(()) };
    match stopped {
        Some(_) => show(target, session).await,
        None => session.show(json!({ "removed": target.to_string() }), || format!("{target} has no tests any more.")),
    }
}

async fn undo(target: &AssignmentRef, yes: bool, reason: String, session: &Session) -> Result<()> {
    let last = get(target, session).await?.rerun.filter(|rerun| rerun.applied && !rerun.undone);
    let Some(last) = last else {
        return Err(Error::usage(format!("{target} has no rerun that can be undone")));
    };
    if !yes && input::is_interactive(session) {
        let request = rerun_request(target, RerunAction::Undo, &last.rerun_id, String::new());
        let impact = rule_change::preview(&[v1::rule_change::Request::RerunChecks(request)], true, session).await?;
        if impact.down > 0 && !input::confirm(&format!("{}\nUndo the rerun?", impact.describe(usize::MAX)))? {
            return session.show(json!({ "rerun": rerun_json(&last) }), || "Nothing was changed.".into());
        }
    }

    let undone = finish_step(target, RerunAction::Undo, &last.rerun_id, reason, session).await?;
    session.show(json!({ "rerun": rerun_json(&undone) }), || "Restored the scores from before the rerun.".into())
}

async fn discard(target: &AssignmentRef, reason: String, session: &Session) -> Result<()> {
    // The server says whether there is none, or the user may not see it.
    let open = get(target, session).await?.rerun.filter(|rerun| !rerun.applied).unwrap_or_default();
    session.call(rerun_request(target, RerunAction::Drop, &open.rerun_id, reason)).await?;
    session.show(json!({ "rerun": null }), || "Discarded the results that were not applied. The scores stay.".into())
}

async fn rerun(target: &AssignmentRef, yes: bool, reason: String, session: &Session) -> Result<()> {
    let found = get(target, session).await?;
    let version = found.checker.as_ref().map(|checker| checker.version);
    let started = match found.rerun.filter(|rerun| !rerun.applied) {
        // Resume a rerun that an interrupted command started, unless the tests have changed since then.
        Some(started) if Some(started.version) == version => started,
        older => {
            let outdated = older.map(|older| older.rerun_id);
            StartRerun { hw: target.clone(), outdated, reason: reason.clone() }.apply(session).await?
        }
    };
    let done = wait_for_rerun(target, started, session).await?;
    if done.applied {
        let value = json!({ "rerun": rerun_json(&done), "impact": Impact::default().to_json() });
        return session
            .show(value, || format!("Test results: {}.\nNo score fell, so they are in use.", format_rerun(&done)));
    }

    let impact = preview_rerun(target, &done.rerun_id, session).await?;
    let changes = done.up + done.down + done.held + impact.up + impact.down;
    let rises = if done.is_automatic && done.up > 0 { " The higher ones are in use already." } else { "" };
    let preview = format!("Test results: {}.{rises}\n{}", format_rerun(&done), impact.describe(usize::MAX));
    let preview = match score_notes::left_alone(target, session).await {
        Some(left_alone) => format!("{preview}\n{left_alone}"),
        None => preview,
    };
    let to_json = |rerun: &v1::Rerun| json!({ "rerun": rerun_json(rerun), "impact": impact.to_json() });
    let asks = !yes && input::is_interactive(session);
    let should_apply = yes || (asks && changes > 0 && input::confirm(&format!("{preview}\nApply the new results?"))?);
    if !should_apply && done.is_automatic {
        return session.show(to_json(&done), || {
            format!(
                "{preview}\nThe lower scores wait. To apply them: test rerun {target} --yes\nTo keep the old ones: \
                 test rerun {target} --discard"
            )
        });
    }
    if !should_apply && !asks {
        return session.show(to_json(&done), || {
            format!("{preview}\nNothing was changed yet. To apply it: test rerun {target} --yes")
        });
    }
    if !should_apply {
        session.call(rerun_request(target, RerunAction::Drop, &done.rerun_id, reason)).await?;
        return session.show(to_json(&done), || format!("{preview}\nNothing was changed."));
    }
    let applied = finish_step(target, RerunAction::Apply, &done.rerun_id, reason, session).await?;
    session.show(to_json(&applied), || {
        format!("{preview}\nApplied. To bring back the earlier scores: test rerun {target} --undo")
    })
}

/// Polls a rerun until all work is checked and the server has finished updating results. Shows the progress meanwhile.
async fn wait_for_rerun(target: &AssignmentRef, mut rerun: v1::Rerun, session: &Session) -> Result<v1::Rerun> {
    let progress = Spinner::new(session.is_json());
    while rerun.busy || rerun.done < rerun.total {
        progress.set_message(&format!("{} of {} tested", rerun.done, rerun.total));
        tokio::time::sleep(POLL_INTERVAL).await;
        let current = get(target, session).await?.rerun.filter(|current| current.rerun_id == rerun.rerun_id);
        rerun = current.ok_or_else(|| Error::usage("somebody else has ended this rerun; look at `test show`"))?;
    }
    progress.finish();
    Ok(rerun)
}

/// Applies or undoes a rerun, and waits until the server has done so.
async fn finish_step(
    target: &AssignmentRef,
    action: RerunAction,
    rerun_id: &str,
    reason: String,
    session: &Session,
) -> Result<v1::Rerun> {
    let response = session.call(rerun_request(target, action, rerun_id, reason)).await?;
    wait_for_rerun(target, response.rerun.unwrap_or_default(), session).await
}

fn rerun_json(rerun: &v1::Rerun) -> Value {
    json!({
        "id": rerun.rerun_id, "version": rerun.version, "total": rerun.total, "done": rerun.done,
        "failed": rerun.failed, "up": rerun.up, "down": rerun.down, "same": rerun.same,
        "automatic": rerun.is_automatic, "held": rerun.held, "applied": rerun.applied, "undone": rerun.undone,
        "started_at": json::time(Some(rerun.started_at_ms)),
        "started_by": json::person(rerun.started_by.as_ref()),
    })
}
