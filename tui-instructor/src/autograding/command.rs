//! Runs the `checker` subcommands, which manage automatic tests of students' programs.

use std::path::Path;
use std::time::Duration;

use lectern_archive::folder::COURSE_FILE;
use lectern_bundle::Bundle;
use lectern_bundle::preparation::Samples;
use lectern_cli::checks::{check, runner};
use lectern_cli::courses::section::SectionArg;
use lectern_cli::coursework::{assignment, transfer};
use lectern_cli::json;
use lectern_files::scratch::Scratch;
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckScores, RerunAction, TotalSource};
use lectern_session::args::AssignmentRef;
use lectern_session::progress::Spinner;
use lectern_session::{Error, Result, Session, input, output, pages};
use lectern_text::{self as text, format};
use serde_json::{Value, json};

use super::{approval, trial};
use crate::autograding::args::{CheckerArgs, CheckerCommand, ScoresArg, TestsArgs};
use crate::rule_change::args::PreviewArgs;
use crate::rule_change::{self, Impact};

/// How often to poll the progress of a rerun.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);

pub async fn run(command: CheckerCommand, session: &Session) -> Result<()> {
    match command {
        CheckerCommand::New(args) => new(&args, session).await,
        CheckerCommand::Set { assignment, tests, settings, reason, preview } => {
            set(&assignment, &tests, &settings, reason.reason, preview, session).await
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
            let found = check::get(&assignment, &student, attempt, session).await?;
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
        CheckerCommand::Rerun { assignment, undo: true, reason, .. } => undo(&assignment, reason.reason, session).await,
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
        return Err(if ended.status.code() == Some(2) { Error::usage(message) } else { Error::local_file(message) });
    }
    notes.lines().for_each(output::note);
    output::bytes(&ended.stdout);
    if !session.is_json() {
        output::note(&next_step(&args.output));
    }
    Ok(())
}

/// Says how new tests get to the server. In a course folder, they go with their assignment.
fn next_step(tests: &Path) -> String {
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

pub async fn get(target: &AssignmentRef, session: &Session) -> Result<v1::GetCheckerResponse> {
    let AssignmentRef { course, assignment } = target.clone();
    session.call(v1::GetCheckerRequest { course, assignment }).await
}

async fn set(
    target: &AssignmentRef,
    tests: &TestsArgs,
    args: &CheckerArgs,
    reason: String,
    preview: PreviewArgs,
    session: &Session,
) -> Result<()> {
    session.require_token()?;
    let mut bundle = tests.bundle.as_deref().map(Bundle::open).transpose()?;
    let mut public = tests.public.as_deref().map(Bundle::open).transpose()?;
    let v1::GetCheckerResponse { checker: before, has_trials, .. } = get(target, session).await?;
    if before.is_none() && bundle.is_none() {
        return Err(Error::usage(format!("{target} has no tests yet; name a zip or a folder with them")));
    }
    let before = before.unwrap_or_default();
    if let Some(bundle) = &mut bundle {
        bundle.keep_rules(&before.files, public.as_mut())?;
    }
    let mut settings = apply_args(args, before.settings.unwrap_or_default()).map_err(Error::usage)?;
    if !has_trials && !settings.image.is_empty() {
        return Err(Error::usage("this server is too old for --image. Ask for an upgrade"));
    }
    let samples = Samples::pack(tests.solution.as_deref(), tests.starter.as_deref())?.filter(|_| has_trials);
    let solution_max_score = verify(tests, &settings, args.allow_setup).await?;
    let mut setup_digest = Vec::new();
    if let Some(bundle) = &bundle {
        let mut files = vec![bundle.file()?];
        files.extend(public.as_ref().map(Bundle::public_file));
        files.extend(samples.as_ref().map(Samples::file));
        setup_digest.clone_from(&bundle.setup_digest);
        setup_digest.extend(samples.as_ref().map(Samples::setup_digest).transpose()?.unwrap_or_default());
        settings.upload_id = transfer::upload_named(&target.course, &files, session).await?;
        settings.has_setup = bundle.has_setup;
        settings.reads_metadata = bundle.reads_metadata;
        // The server decides whether new files keep an earlier approval.
        settings.setup_approved = args.allow_setup;
    }
    let request = request(target, Some(settings), before.version, reason);
    let mut request = v1::SetCheckerRequest { total: args.total, solution_max_score, setup_digest, ..request };
    if let Some(bundle) = &bundle
        && let Some(warning) = bundle.propose_total(&mut request, session).await?
    {
        output::note(&format!("note: {warning}"));
    }
    let Some(response) = crate::rule_change::command::apply(request, preview.into(), session).await? else {
        return Ok(());
    };
    let checker = response.checker.unwrap_or_default();
    if args.total.is_some_and(|total| total != checker.total) {
        return Err(Error::usage("the tests were set, but this server is too old for --total. Ask for an upgrade"));
    }
    if args.runs_per_day.is_some() && checker.settings.as_ref().is_none_or(|it| it.runs_per_day.is_none()) {
        return Err(Error::usage(
            "the tests were set, but this server is too old for --runs-per-day. Ask for an upgrade",
        ));
    }
    if args.history == Some(true) && !checker.settings.as_ref().is_some_and(|settings| settings.history) {
        return Err(Error::usage("the tests were set, but this server is too old for --history. Ask for an upgrade"));
    }
    if bundle.as_ref().is_some_and(|bundle| bundle.reads_metadata)
        && !checker.settings.as_ref().is_some_and(|settings| settings.reads_metadata)
    {
        output::note("note: This server is too old to give the tests real dates and names. They get placeholders.");
    }
    if before.largest_max_score > 0 && before.total != checker.total {
        output::note(&format!("note: Existing results keep the old total. To change them: test rerun {target}"));
    }
    if let Some(bundle) = &tests.bundle {
        warn_about_attached_folder(target, bundle, session).await?;
    }
    let set = checker.settings.unwrap_or_default();
    for warning in bundle.iter().flat_map(|bundle| bundle.warnings(&set)) {
        output::note(&format!("note: {}", warning.replace("COURSE/ASSIGNMENT", &target.to_string())));
    }
    if bundle.is_some() && public.is_none() && before.files.iter().any(|file| file.name == PUBLIC_TESTS) {
        output::note(
            "note: The public tests were removed with the tests that they belonged to. Set them with --public.",
        );
    }
    trial::wait(target, session).await?;
    show(target, session).await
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

/// Runs the tests and the public tests locally, against both the solution and the starter code. Does nothing if no
/// solution was given.
///
/// Returns the maximum score that the tests report for the solution, or `None` if the tests have no points.
async fn verify(tests: &TestsArgs, settings: &v1::CheckerSettings, allow_setup: bool) -> Result<Option<i64>> {
    let Some(solution) = &tests.solution else { return Ok(None) };
    let scratch = Scratch::new()?;
    let max_score_file = scratch.path().join("max-score");
    for (index, bundle) in tests.bundle.iter().chain(&tests.public).enumerate() {
        output::note(&format!("Trying {} on this machine:", bundle.display()));
        let mut command = runner::command("verify", settings.limits);
        command.args((!settings.image.is_empty()).then(|| format!("--image={}", settings.image)));
        command.args(allow_setup.then_some("--allow-setup"));
        if index == 0 {
            command.arg("--max-score-file").arg(&max_score_file);
            let named = settings.criteria.iter().flat_map(|criterion| &criterion.tests);
            command.args(named.map(|test| format!("--expect-test={test}")));
        }
        if let Some(starter) = &tests.starter {
            command.arg("--starter").arg(starter);
        }
        // Send the runner's output to stderr, since stdout is reserved for this command's result.
        command.arg("--").arg(bundle).arg(solution).stdout(std::io::stderr());
        if !runner::run(command).await? {
            return Err(Error::local_file("the tests were not set. Correct them, or leave out --solution"));
        }
    }
    let max_score = format::parse_points(input::read_text(&max_score_file)?.trim()).map_err(Error::local_file)?;
    Ok(Some(max_score).filter(|max_score| *max_score > 0))
}

/// Builds the request that sets an assignment's checker. If `settings` is `None`, the request removes the checker.
pub fn request(
    target: &AssignmentRef,
    settings: Option<v1::CheckerSettings>,
    base_version: u32,
    reason: String,
) -> v1::SetCheckerRequest {
    let AssignmentRef { course, assignment } = target.clone();
    v1::SetCheckerRequest { course, assignment, settings, base_version, reason, ..Default::default() }
}

/// Applies the command-line options to `settings`. Returns an error if `--scores` and `--criterion` conflict.
fn apply_args(
    args: &CheckerArgs,
    mut settings: v1::CheckerSettings,
) -> std::result::Result<v1::CheckerSettings, String> {
    settings.upload_id = String::new();
    if !args.criteria.is_empty() {
        let tests = |it: &crate::autograding::args::CriterionArg| v1::CriterionTests {
            criterion: it.criterion.clone(),
            tests: it.tests.clone(),
        };
        settings.criteria = args.criteria.iter().map(tests).collect();
        settings.set_scores(CheckScores::Criteria);
    }
    match args.scores {
        Some(ScoresArg::Criteria) if settings.criteria.is_empty() => {
            return Err("name the tests of each criterion, such as --criterion style=pep8,names".into());
        }
        Some(ScoresArg::Criteria) => settings.set_scores(CheckScores::Criteria),
        Some(_) if !args.criteria.is_empty() => return Err("--criterion needs --scores criteria".into()),
        Some(ScoresArg::Grade) => settings.set_scores(CheckScores::Grade),
        Some(ScoresArg::Shown) => settings.set_scores(CheckScores::Shown),
        None if settings.scores() == CheckScores::Unspecified => settings.set_scores(CheckScores::Grade),
        None => {}
    }
    if settings.scores() != CheckScores::Criteria {
        settings.criteria.clear();
    }
    settings.results_per_day = args.results_per_day.unwrap_or(settings.results_per_day);
    settings.runs_per_day = args.runs_per_day.or(settings.runs_per_day);
    settings.best_counts = args.best_counts.unwrap_or(settings.best_counts);
    settings.history = args.history.unwrap_or(settings.history);
    if let Some(image) = args.image.clone().filter(|image| *image != settings.image) {
        settings.setup_approved &= image.is_empty();
        settings.image = image;
    }
    settings.setup_approved |= args.allow_setup;
    let mut limits = settings.limits.unwrap_or_default();
    let seconds = |limit: Option<Duration>, current: u32| {
        limit.map_or(current, |limit| u32::try_from(limit.as_secs()).unwrap_or(u32::MAX))
    };
    limits.cpu_seconds = seconds(args.cpu, limits.cpu_seconds);
    limits.wall_seconds = seconds(args.wall, limits.wall_seconds);
    limits.memory_mib = args.memory.unwrap_or(limits.memory_mib);
    limits.processes = args.processes.unwrap_or(limits.processes);
    settings.limits = Some(limits).filter(|limits| *limits != v1::CheckLimits::default());
    Ok(settings)
}

async fn show(target: &AssignmentRef, session: &Session) -> Result<()> {
    let found = get(target, session).await?;
    session.show(to_json(target, &found), || match &found.checker {
        Some(checker) if found.runners == 0 && found.paused_runners.is_empty() => format!(
            "{target}\n{}\nSubmissions wait until an administrator connects a runner (see docs/operating/runners.md).",
            describe(checker, &found).join("\n")
        ),
        Some(checker) => format!("{target}\n{}", describe(checker, &found).join("\n")),
        None => format!("{target} has no tests. Set them with: test set {target} BUNDLE"),
    })?;
    let scores = found.checker.as_ref().and_then(|it| it.settings.as_ref()).map(v1::CheckerSettings::scores);
    if !session.is_json()
        && matches!(scores, Some(CheckScores::Grade | CheckScores::Criteria))
        && assignment::get(target, session).await.is_ok_and(|it| it.settings.is_some_and(|it| it.post_manually))
    {
        output::note(&format!("Students see their grades after: grade post {target}"));
    }
    Ok(())
}

/// Returns the lines that describe a checker's settings, queue and runners.
pub fn describe(checker: &v1::Checker, found: &v1::GetCheckerResponse) -> Vec<String> {
    let settings = checker.settings.clone().unwrap_or_default();
    let mut lines = Vec::new();
    if checker.stopped {
        lines.push("STOPPED  students see no results, and nothing is checked".into());
    }
    let (public, files): (Vec<_>, Vec<_>) = checker.files.iter().partition(|file| file.name == PUBLIC_TESTS);
    let files: Vec<String> = files.iter().map(|file| text::clean(&file.name)).collect();
    let files = if files.len() > 3 { text::count(files.len(), "file", "files") } else { files.join(", ") };
    let by = checker.set_by.as_ref().map(|person| format!(" by {}", text::clean(&person.name))).unwrap_or_default();
    lines.push(format!("Tests    {files}, version {}, set {}{by}", checker.version, text::time(checker.set_at_ms)));
    if !public.is_empty() {
        lines.push(match settings.runs_per_day.unwrap_or(lectern_proto::DEFAULT_RUNS_PER_DAY) {
            // Running public tests on a runner needs feature level 10. Trial runs need the same level, so `has_trials`
            // shows whether the cluster supports both.
            runs if runs > 0 && found.has_trials => {
                format!("Public   students can use `test run`, and get {runs} a day on a runner")
            }
            _ => "Public   students can use `test run`, but not on a runner".into(),
        });
    }
    lines.push(match settings.scores() {
        CheckScores::Grade if checker.blocked_by_rubric => {
            "Scores   change NO grade, because there is a rubric. Name the criteria that tests fill".into()
        }
        CheckScores::Grade => "Scores   become the grade".into(),
        CheckScores::Criteria => {
            let criterion = |it: &v1::CriterionTests| format!("{} by {}", it.criterion, it.tests.join(", "));
            format!(
                "Scores   fill the rubric: {}",
                settings.criteria.iter().map(criterion).collect::<Vec<_>>().join("; ")
            )
        }
        CheckScores::Shown | CheckScores::Unspecified => "Scores   are shown, and change no grade".into(),
    });
    lines.extend(describe_total(checker));
    if settings.best_counts {
        lines.push("Counts   the attempt with the best result".into());
    }
    if settings.history {
        lines.push("History  the tests can read the git history of pushed work".into());
    }
    if settings.reads_metadata {
        lines.push("Metadata the tests can read dates and names. After an extension, run `test rerun`".into());
    }
    if settings.results_per_day > 0 {
        lines.push(format!("Shown    {} a day", text::count(settings.results_per_day, "result", "results")));
    }
    lines.extend(settings.limits.as_ref().and_then(limits));
    lines.extend(trial::describe(checker, found));
    let counts = found.counts.unwrap_or_default();
    let failed = if counts.failed > 0 { format!(", {} could not be checked", counts.failed) } else { String::new() };
    lines.push(format!(
        "Queue    {} waiting, {} running, {} checked{failed}",
        counts.waiting, counts.running, counts.checked
    ));
    if counts.failed > 0 {
        lines.push("Failed   `test results` says why. Fix the cause, then run `test set` and `test rerun`".into());
    }
    lines.push(match found.runners {
        0 if found.paused_runners.is_empty() => "Runners  NONE asked for work in the last five minutes".into(),
        0 => "Runners  NONE is working; submissions wait".into(),
        runners => format!("Runners  {runners}"),
    });
    lines.extend(found.paused_runners.iter().map(|runner| {
        let (name, reason) = (text::clean(&runner.name), text::clean(&runner.reason));
        format!("PAUSED   {name} until {}: {reason}", text::time(runner.until_ms))
    }));
    lines.extend(found.rerun.as_ref().map(|rerun| format!("Rerun    {}", format_rerun(rerun))));
    lines
}

/// Describes the score that earns full points, and adds a line if the tests report a different maximum.
fn describe_total(checker: &v1::Checker) -> Vec<String> {
    let source = match checker.total_source() {
        TotalSource::Unspecified => return Vec::new(),
        _ if checker.total == 0 => return vec!["Total    the largest maximum that the tests report".into()],
        TotalSource::Instructor => "",
        TotalSource::Solution => " (the tests' maximum)",
        TotalSource::Assignment => " (the assignment's points; change it with --total)",
        TotalSource::Reports => " (the largest maximum that the tests reported)",
    };
    let mut lines = vec![format!("Total    {}{source}", text::with_points(checker.total))];
    if checker.largest_max_score > 0 && checker.largest_max_score != checker.total {
        lines.push(format!("Worth    the tests report a maximum of {}", text::with_points(checker.largest_max_score)));
    }
    lines
}

fn limits(limits: &v1::CheckLimits) -> Option<String> {
    let limit = |value: u32, unit: &str| (value > 0).then(|| format!("{value}{unit}"));
    let set: Vec<String> = [
        limit(limits.cpu_seconds, " s of processor time"),
        limit(limits.wall_seconds, " s"),
        limit(limits.memory_mib, " MiB"),
        limit(limits.processes, " processes"),
    ]
    .into_iter()
    .flatten()
    .collect();
    (!set.is_empty()).then(|| format!("Limits   {}", set.join(", ")))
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
        "runners": found.runners, "rerun": found.rerun.as_ref().map(rerun_json),
        "paused_runners": found.paused_runners.iter().map(paused).collect::<Vec<_>>(),
    })
}

/// Returns the overall result of every attempt, without the results of individual tests.
pub async fn all_results(target: &AssignmentRef, session: &Session) -> Result<Vec<v1::Check>> {
    pages::all(session, |page_token| v1::ListChecksRequest {
        course: target.course.clone(),
        assignment: target.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await
}

async fn results(target: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let checks = section.filter(&target.course, all_results(target, session).await?, session).await?;
    session.show(json::list("checks", checks.iter().map(check::to_json).collect()), || {
        let rows = checks.iter().map(|it| {
            let student = it.student.clone().unwrap_or_default();
            let failure =
                it.failure.lines().next().map(|reason| format!("could not be checked: {}", text::clean(reason)));
            vec![
                student.username,
                student.name,
                it.attempt.to_string(),
                failure.unwrap_or_else(|| check::status_text(it)),
            ]
        });
        text::table(&["username", "name", "attempt", "result"], rows, "Nothing was checked yet.")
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
    let Some(before) = get(target, session).await?.checker else {
        return Err(Error::usage(format!("{target} has no tests")));
    };
    let request = v1::SetCheckerRequest { stopped, ..request(target, None, before.version, reason) };
    let Some(_) = crate::rule_change::command::apply(request, preview.into(), session).await? else { return Ok(()) };
    match stopped {
        Some(_) => show(target, session).await,
        None => session.show(json!({ "removed": target.to_string() }), || format!("{target} has no tests any more.")),
    }
}

async fn undo(target: &AssignmentRef, reason: String, session: &Session) -> Result<()> {
    let last = get(target, session).await?.rerun.filter(|rerun| rerun.applied && !rerun.undone);
    let Some(last) = last else {
        return Err(Error::usage(format!("{target} has no rerun that can be undone")));
    };
    let undone = wait_for_rerun(
        target,
        send_rerun_action(target, RerunAction::Undo, &last.rerun_id, reason, session).await?,
        session,
    )
    .await?;
    session.show(json!({ "rerun": rerun_json(&undone) }), || "The scores from before the rerun are back.".into())
}

async fn rerun(target: &AssignmentRef, yes: bool, reason: String, session: &Session) -> Result<()> {
    let found = get(target, session).await?;
    let version = found.checker.as_ref().map(|checker| checker.version);
    let started = match found.rerun.filter(|rerun| !rerun.applied) {
        // Resume a rerun that an interrupted command started, unless the tests have changed since then.
        Some(started) if Some(started.version) == version => started,
        older => {
            if let Some(older) = older {
                send_rerun_action(target, RerunAction::Drop, &older.rerun_id, reason.clone(), session).await?;
            }
            send_rerun_action(target, RerunAction::Start, "", reason.clone(), session).await?
        }
    };
    let done = wait_for_rerun(target, started, session).await?;
    let impact = preview_rerun(target, &done.rerun_id, session).await?;
    let changes = done.up + done.down + impact.as_ref().map_or(0, |impact| impact.up + impact.down);
    let preview = match &impact {
        Some(impact) => format!("Test results: {}.\nGrades: {}.", format_rerun(&done), impact.summary()),
        None => format_rerun(&done),
    };
    let to_json =
        |rerun: &v1::Rerun| json!({ "rerun": rerun_json(rerun), "impact": impact.as_ref().map(Impact::to_json) });
    if !yes && !input::is_interactive(session) {
        return session.show(to_json(&done), || {
            format!("{preview}\nNothing was changed yet. To apply it: test rerun {target} --yes")
        });
    }
    let should_apply = yes || (changes > 0 && input::confirm(&format!("{preview}\nApply the new results?"))?);
    if !should_apply {
        send_rerun_action(target, RerunAction::Drop, &done.rerun_id, reason, session).await?;
        return session.show(to_json(&done), || format!("{preview}\nNothing was changed."));
    }
    let applied = wait_for_rerun(
        target,
        send_rerun_action(target, RerunAction::Apply, &done.rerun_id, reason, session).await?,
        session,
    )
    .await?;
    session.show(to_json(&applied), || {
        format!("{preview}\nApplied. To bring back the earlier scores: test rerun {target} --undo")
    })
}

/// Previews how applying a rerun would change grades. The test results alone don't show this, because a score that a
/// grader typed overrides the tests, and late work loses points.
async fn preview_rerun(target: &AssignmentRef, rerun_id: &str, session: &Session) -> Result<Option<Impact>> {
    let apply =
        [v1::rule_change::Request::RerunChecks(rerun_request(target, RerunAction::Apply, rerun_id, String::new()))];
    rule_change::preview(&apply, true, session).await
}

/// An assignment's last rerun.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RerunStatus {
    /// The current version of the tests.
    pub version: u32,
    /// The number of runners that are working.
    pub runners: u32,
    /// The rerun, if there is one.
    pub rerun: Option<v1::Rerun>,
    /// What applying it does to grades. Only set if it is ready.
    pub impact: Option<Impact>,
}

/// How far a rerun has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RerunPhase {
    /// There is no rerun.
    None,
    /// The tests changed before it was applied.
    Outdated,
    Checking,
    /// It can be applied.
    Ready,
    /// The server is applying or undoing it.
    Updating,
    Applied,
    Undone,
}

impl RerunStatus {
    /// Returns how far the rerun has got.
    pub fn phase(&self) -> RerunPhase {
        match &self.rerun {
            None => RerunPhase::None,
            Some(rerun) if rerun.busy && (rerun.applied || rerun.undone) => RerunPhase::Updating,
            Some(rerun) if rerun.undone => RerunPhase::Undone,
            Some(rerun) if rerun.applied => RerunPhase::Applied,
            Some(rerun) if rerun.version != self.version => RerunPhase::Outdated,
            Some(rerun) if rerun.busy || rerun.done < rerun.total => RerunPhase::Checking,
            Some(_) => RerunPhase::Ready,
        }
    }
}

/// Reads the last rerun, and previews it if it is ready.
pub async fn rerun_status(target: &AssignmentRef, session: &Session) -> Result<RerunStatus> {
    let found = get(target, session).await?;
    let version = found.checker.map_or(0, |checker| checker.version);
    let mut status = RerunStatus { version, runners: found.runners, rerun: found.rerun, impact: None };
    if status.phase() == RerunPhase::Ready {
        let rerun_id = status.rerun.clone().unwrap_or_default().rerun_id;
        status.impact = preview_rerun(target, &rerun_id, session).await?;
    }
    Ok(status)
}

/// Polls a rerun until all work is checked and the server has finished updating results. Shows the progress meanwhile.
async fn wait_for_rerun(target: &AssignmentRef, mut rerun: v1::Rerun, session: &Session) -> Result<v1::Rerun> {
    let progress = Spinner::new(session.is_json());
    while rerun.busy || rerun.done < rerun.total {
        progress.set_message(&format!("{} of {} checked", rerun.done, rerun.total));
        tokio::time::sleep(POLL_INTERVAL).await;
        let current = get(target, session).await?.rerun.filter(|current| current.rerun_id == rerun.rerun_id);
        rerun = current.ok_or_else(|| Error::usage("somebody else has ended this rerun; look at `test show`"))?;
    }
    progress.finish();
    Ok(rerun)
}

async fn send_rerun_action(
    target: &AssignmentRef,
    action: RerunAction,
    rerun_id: &str,
    reason: String,
    session: &Session,
) -> Result<v1::Rerun> {
    Ok(session.call(rerun_request(target, action, rerun_id, reason)).await?.rerun.unwrap_or_default())
}

/// Builds the request for one step of a rerun.
pub fn rerun_request(
    target: &AssignmentRef,
    action: RerunAction,
    rerun_id: &str,
    reason: String,
) -> v1::RerunChecksRequest {
    let AssignmentRef { course, assignment } = target.clone();
    v1::RerunChecksRequest { course, assignment, action: action.into(), rerun_id: rerun_id.into(), reason }
}

/// Summarises a rerun, such as `12 up, 3 down, 80 the same`.
pub fn format_rerun(rerun: &v1::Rerun) -> String {
    let state = match (rerun.undone, rerun.applied) {
        (true, _) => " (undone)",
        (false, true) => " (applied)",
        (false, false) if rerun.busy || rerun.done < rerun.total => {
            return format!("{} of {} checked", rerun.done, rerun.total);
        }
        (false, false) => "",
    };
    let failed = if rerun.failed > 0 { format!(", {} could not be checked", rerun.failed) } else { String::new() };
    format!("{} up, {} down, {} the same{failed}{state}", rerun.up, rerun.down, rerun.same)
}

fn rerun_json(rerun: &v1::Rerun) -> Value {
    json!({
        "id": rerun.rerun_id, "version": rerun.version, "total": rerun.total, "done": rerun.done,
        "failed": rerun.failed, "up": rerun.up, "down": rerun.down, "same": rerun.same,
        "applied": rerun.applied, "undone": rerun.undone, "started_at": json::time(Some(rerun.started_at_ms)),
        "started_by": json::person(rerun.started_by.as_ref()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_select_how_scores_are_used() {
        let new = apply_args(&CheckerArgs::default(), v1::CheckerSettings::default()).unwrap();
        assert_eq!((new.scores(), new.limits), (CheckScores::Grade, None));
        let args = CheckerArgs { criteria: vec!["style=pep8".parse().unwrap()], ..CheckerArgs::default() };
        let by_rubric = apply_args(&args, new).unwrap();
        assert_eq!((by_rubric.scores(), by_rubric.criteria.len()), (CheckScores::Criteria, 1));
        let kept =
            apply_args(&CheckerArgs { results_per_day: Some(5), ..CheckerArgs::default() }, by_rubric.clone()).unwrap();
        assert_eq!((kept.scores(), kept.results_per_day), (CheckScores::Criteria, 5));
        let shown = CheckerArgs { scores: Some(ScoresArg::Shown), ..CheckerArgs::default() };
        assert!(apply_args(&shown, by_rubric).unwrap().criteria.is_empty());
        let without = CheckerArgs { scores: Some(ScoresArg::Criteria), ..CheckerArgs::default() };
        assert!(apply_args(&without, v1::CheckerSettings::default()).unwrap_err().contains("--criterion"));
    }

    #[test]
    fn description_explains_why_checks_are_blocked() {
        let settings = v1::CheckerSettings { has_setup: true, ..Default::default() };
        let checker = v1::Checker { stopped: true, settings: Some(settings), ..Default::default() };
        let description = describe(&checker, &v1::GetCheckerResponse::default()).join("\n");
        for hint in ["STOPPED", "WAITS for an administrator", "NONE asked"] {
            assert!(description.contains(hint), "{description}");
        }
    }

    #[test]
    fn rerun_summary_shows_changes_or_progress() {
        let rerun = v1::Rerun { total: 95, done: 95, up: 12, down: 3, same: 80, ..Default::default() };
        assert_eq!(format_rerun(&rerun), "12 up, 3 down, 80 the same");
        assert_eq!(format_rerun(&v1::Rerun { done: 4, ..rerun }), "4 of 95 checked");
    }

    #[test]
    fn new_tests_in_a_course_folder_are_applied() {
        let folder = Scratch::new().unwrap();
        let tests = folder.path().join("assignments/hw1/tests");
        assert!(next_step(&tests).starts_with("To use them: test set "));
        std::fs::create_dir_all(&tests).unwrap();
        std::fs::write(folder.path().join(COURSE_FILE), "").unwrap();
        assert!(next_step(&tests).contains("task.md, then run: course apply "));
        std::fs::write(tests.with_file_name("task.md"), "").unwrap();
        assert_eq!(next_step(&tests), format!("To use them: course apply {}", folder.path().display()));
    }
}
