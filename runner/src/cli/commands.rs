//! Runs the subcommands.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Instant;

use clap::CommandFactory as _;
use lectern_client::ClusterAddress;
use lectern_frontend::bundle::plan::TestPlan;
use lectern_frontend::bundle::test_files::skipped_note;
use lectern_frontend::session::{Error, Result, output};
use lectern_runner::contracts::Contract;
use lectern_runner::{
    Bundle, Finding, LimitReached, Machine, Outcome, Runner, System, Unsolved, Visibility, Work, check_requirements,
    describe_difference,
};
use serde_json::json;

use crate::cli::args::{Cli, Command, ConfigArg, TryArgs, VerifyArgs};
use crate::cli::local_tests::LocalTests;
use crate::cli::{counting, display, images, new_tests, verify};
use crate::serve;

pub fn main() -> ExitCode {
    // Root's sandboxes run as other users, who must be able to read what the runner prepares.
    if rustix::process::getuid().is_root() {
        lectern_client::setup::files::use_standard_umask();
    }

    let cli: Cli = match lectern_frontend::session::parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    let result = state_path(&cli).and_then(|state| match &cli.command {
        Command::New(args) => {
            let runner = Runner::new(Machine::find()?, &state, cli.system())?;
            new_tests::run(args, &runner, cli.json).map(|()| ExitCode::SUCCESS)
        }
        Command::Try(args) => try_bundle(&cli, args, &state),
        Command::Verify(args) => verify_bundle(&cli, args, &state),
        Command::Questions { file, language } => make_questions(&cli, file, language, &state),
        Command::Check => Ok(check_machine(&cli, &state)),
        Command::Image(command) => images::run(command, &state, cli.json).map(|()| ExitCode::SUCCESS),
        Command::Join { token, install } => {
            let check = || require_sandbox(&state, &cli.system());
            serve::join(token, install, cli.json, &check).map(|()| ExitCode::SUCCESS)
        }
        Command::Connect { address, username, config } => connect(&cli, address, username, config),
        Command::Serve { jobs, config } => serve(&cli, *jobs, config, &state),
        Command::Manual(manual) => {
            output::bytes(&manual.run(Cli::command(), &[]).map_err(|error| Error::io("the manual", error))?);
            Ok(ExitCode::SUCCESS)
        }
    });
    result.unwrap_or_else(|error| output::fail(&error, cli.json))
}

/// Returns the path of the state folder, which holds environments and downloads.
fn state_path(cli: &Cli) -> Result<PathBuf> {
    match &cli.state {
        Some(folder) => Ok(folder.clone()),
        None if rustix::process::getuid().is_root() => Ok("/var/lib/lectern-runner".into()),
        None => Ok(lectern_client::Dirs::from_env()?.state.join("runner")),
    }
}

fn make_questions(cli: &Cli, file: &Path, language: &str, state: &Path) -> Result<ExitCode> {
    let examples: Vec<String> = serde_json::from_str(&lectern_frontend::session::input::read_text(file)?)
        .map_err(|error| Error::local_file(format!("{} is not a list of examples: {error}", file.display())))?;
    let runner = Runner::new(Machine::find()?, state, cli.system())?;
    output::unversioned_json(&runner.make_questions(language, &examples)?);
    Ok(ExitCode::SUCCESS)
}

fn require_folder(path: &Path) -> Result<()> {
    if path.is_dir() { Ok(()) } else { Err(Error::local_file(format!("{} is not a folder", path.display()))) }
}

fn verify_bundle(cli: &Cli, args: &VerifyArgs, state: &Path) -> Result<ExitCode> {
    let samples: Vec<PathBuf> = std::iter::once(&args.solution).chain(&args.starter).cloned().collect();
    samples.iter().try_for_each(|folder| require_folder(folder))?;
    let runner = Runner::new(Machine::find()?, state, cli.system())?;
    let tests = LocalTests {
        runner: &runner,
        path: &args.bundle,
        project: &args.project,
        image: args.image.as_deref(),
        samples: &samples,
        allow_setup: args.allow_setup,
        as_json: cli.json,
    };
    let (mut bundle, environment) = tests.open_with_solution(&args.solution, args.starter.as_deref())?;
    let limits = args.limits.limits();

    // A script's own list is checked, unless it is to be recorded anew.
    let is_listed_script = bundle.contract == Contract::Gradescope && bundle.expected_tests().is_some();
    let first = if args.record_tests.is_none() && is_listed_script {
        runner.check(&bundle, &environment, &Work::of(&args.solution), &limits)?
    } else {
        runner.define_by_solution(&mut bundle, &environment, (&args.solution, args.starter.as_deref()), &limits)?
    };

    let solution = Some(args.solution.as_path());
    let check = |folder: &PathBuf| runner.check(&bundle, &environment, &Work { solution, ..Work::of(folder) }, &limits);
    if let (Some(path), Outcome::Checked(report)) = (&args.max_score_file, &first) {
        // Some checkers report only a score.
        let max_score = if report.max_score > 0 { report.max_score } else { report.score.max(0) };
        fs::write(path, lectern_grading::points::format(max_score)).map_err(|error| Error::io(path, error))?;
    }
    let mut steps = vec![verify::check_solution(&first)];
    let plan = bundle.plan();
    if let Outcome::Checked(report) = &first
        && steps[0].is_met
    {
        steps[0].detail = counting::describe(&bundle, report);
    }
    let scorer_advice = bundle.scorer_advice().map(|advice| format!("Warning: {advice}"));
    if (bundle.needs_work() || bundle.sheet().is_err()) && !steps[0].is_met {
        let notes: Vec<String> = bundle.package_advice(&first).into_iter().chain(scorer_advice).collect();
        verify::show(&steps, &notes, cli.json);
        return Ok(ExitCode::FAILURE);
    }

    steps.push(verify::check_agreement(&first, &check(&args.solution)?));
    let must_fail = bundle.needs_work() || bundle.holds_file_of(&args.solution);
    let tries_unsolved = must_fail || (args.starter.is_none() && bundle.has_starter_code());
    let unsolved = tries_unsolved.then(|| runner.try_unsolved(&bundle, &environment, &limits)).transpose()?;
    if must_fail {
        steps.extend(unsolved.iter().map(|it| verify::check_unsolved(it.problem().as_deref())));
    }
    steps.extend(args.expect_test.iter().map(|name| verify::check_test_exists(&first, name)));
    steps.extend(bundle.visibility_patterns().map(|pattern| verify::check_test_exists(&first, pattern)));
    let starter = args.starter.as_ref().map(check).transpose()?;
    steps.extend(starter.as_ref().map(verify::check_starter));

    let mut notes = Vec::new();
    if let Some(unsolved) = &unsolved
        && steps.iter().all(|step| step.is_met)
    {
        if starter.is_none() {
            notes.extend(unsolved.score_note());
        }
        notes.extend(unsolved.warnings(&bundle, &first, starter.as_ref()));
    } else {
        notes.extend(Unsolved::own_score_warning(&bundle, &first));
    }
    if let Outcome::Checked(report) = &first
        && !report.skipped.is_empty()
    {
        notes.push(skipped_note(&report.skipped));
    }
    // The grader's own format says more than its last line, so this advice comes first.
    notes.splice(0..0, scorer_advice);
    if !verify::show(&steps, &notes, cli.json) {
        return Ok(ExitCode::FAILURE);
    }

    if let Some(path) = args.record_tests.as_ref().filter(|_| plan != TestPlan::default()) {
        fs::write(path, plan.to_text()).map_err(|error| Error::io(path, error))?;
    }
    Ok(ExitCode::SUCCESS)
}

fn try_bundle(cli: &Cli, args: &TryArgs, state: &Path) -> Result<ExitCode> {
    args.prepare_with.iter().chain([&args.submission]).try_for_each(|folder| require_folder(folder))?;
    let read = |path: &PathBuf| fs::read(path).map_err(|error| Error::io(path, error));
    let metadata = args.metadata.as_ref().map(read).transpose()?;
    let runner = Runner::new(Machine::find()?, state, cli.system())?;
    let tests = LocalTests {
        runner: &runner,
        path: &args.bundle,
        project: &args.project,
        image: args.image.as_deref(),
        samples: &args.prepare_with,
        allow_setup: args.allow_setup,
        as_json: cli.json,
    };
    let (bundle, environment) = tests.open_and_define(&args.limits.limits())?;

    let work = Work { metadata: metadata.as_deref(), ..Work::of(&args.submission) };
    let check = || runner.check(&bundle, &environment, &work, &args.limits.limits());
    let outcome = check()?;
    let disagreement = if args.twice { describe_difference(&outcome, &check()?) } else { None };

    let solved = Work { solution: args.prepare_with.first().map(PathBuf::as_path), ..work.clone() };
    let mut outcome =
        runner.require_evidence(outcome, &bundle, &environment, &solved, &args.limits.limits(), Instant::now())?;
    if args.as_student {
        if args.trace {
            runner.add_traces(&mut outcome, &bundle, &environment, &work, &args.limits.limits());
        }
        let check = display::to_student(&outcome, bundle.protection.is_enforced());
        output::show(
            cli.json,
            json!({ "check": lectern_frontend::features::checks::check::to_json_with_traces(&check) }),
            || display::format_check(&check, false),
        );
    } else if cli.json {
        output::show(true, run_info(&bundle, &outcome, disagreement.as_deref()), String::new);
        output::unversioned_json(&outcome.to_json());
    } else {
        output::show(false, json!({}), || display::format_check(&display::to_staff(&outcome), true));
        output::note(&bundle.protection.describe());
    }
    if let Some(disagreement) = disagreement {
        return Err(Error::autograder(format!("two runs with the same files disagree: {disagreement}")));
    }
    Ok(if matches!(outcome, Outcome::Checked(_)) { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn config(config: &ConfigArg) -> Result<PathBuf> {
    config.config.clone().map_or_else(serve::default_path, Ok)
}

fn connect(cli: &Cli, address: &ClusterAddress, username: &str, path: &ConfigArg) -> Result<ExitCode> {
    let runtime = tokio::runtime::Runtime::new().map_err(|error| Error::io("the program's threads", error))?;
    runtime.block_on(serve::connect(address, username, &config(path)?, cli.json))?;
    Ok(ExitCode::SUCCESS)
}

/// Checks submissions from a cluster. Fails on startup if this machine can't run sandboxes.
fn serve(cli: &Cli, jobs: Option<u16>, path: &ConfigArg, state: &Path) -> Result<ExitCode> {
    serve::run(&config(path)?, jobs.map(usize::from), |config| {
        let system = cli.system.clone().or_else(|| config.system.clone()).map_or(System::Host, System::Folder);
        require_sandbox(state, &system)?;
        Runner::new(Machine::find()?, state, system)
    })?;
    Ok(ExitCode::SUCCESS)
}

/// Fails if this machine can't run sandboxes.
fn require_sandbox(state: &Path, system: &System) -> Result<()> {
    match check_requirements(state, system).into_iter().find(|finding| finding.is_required && !finding.is_met) {
        Some(unmet) => Err(Error::environment(format!("{}: {}. {}", unmet.name, unmet.description, unmet.advice))),
        None => Ok(()),
    }
}

/// Builds the JSON line printed before the outcome. It describes the bundle and the run as a whole.
fn run_info(bundle: &Bundle, outcome: &Outcome, disagreement: Option<&str>) -> serde_json::Value {
    let mut info = json!({
        "contract": bundle.contract.name(),
        "bundle": bundle.digest,
        "protected": bundle.protection.is_enforced(),
        "notes": bundle.contract.notes(),
    });
    if let Outcome::Checked(report) = outcome {
        info["limit"] = report.limit_reached.map(LimitReached::name).into();
        info["output"] = report.output.clone().into();
        info["log"] = report.log.clone().into();
        info["log_visibility"] = report.log_visibility.map_or("hidden", Visibility::name).into();
        info["leaderboard"] = report.leaderboard.clone().into();
    }
    if let Some(disagreement) = disagreement {
        info["disagreement"] = disagreement.into();
    }
    info
}

fn check_machine(cli: &Cli, state: &Path) -> ExitCode {
    let findings = check_requirements(state, &cli.system());
    let is_ready = findings.iter().all(|finding| finding.is_met || !finding.is_required);
    let row = |finding: &Finding| {
        json!({
            "name": finding.name,
            "there": finding.is_met,
            "needed": finding.is_required,
            "found": finding.description,
            "advice": finding.advice,
        })
    };
    let text = || {
        let line = |finding: &Finding| {
            let sign = if finding.is_met {
                '✓'
            } else if finding.is_required {
                '✗'
            } else {
                '-'
            };
            let advice = if finding.advice.is_empty() { String::new() } else { format!("\n    {}", finding.advice) };
            format!("{sign} {}: {}{advice}", finding.name, finding.description)
        };
        let end = if is_ready { "Students' code can run here." } else { "Students' code cannot run here." };
        findings.iter().map(line).chain([end.to_owned()]).collect::<Vec<_>>().join("\n")
    };
    output::show(cli.json, json!({"ready": is_ready, "findings": findings.iter().map(row).collect::<Vec<_>>()}), text);
    if is_ready { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
