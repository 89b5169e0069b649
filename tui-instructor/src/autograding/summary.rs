//! Describes an assignment's tests and their rerun, for `test show` and the screens.

use lectern_frontend::text;
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckScores, TotalSource};

use super::trial;

/// Returns the lines that describe a checker's settings, queue and runners.
pub fn describe(checker: &v1::Checker, found: &v1::GetCheckerResponse) -> Vec<String> {
    let settings = checker.settings.clone().unwrap_or_default();
    let mut lines = Vec::new();
    if checker.stopped {
        lines.push("STOPPED  students see no results, and nothing is tested".into());
    }
    let (public, files): (Vec<_>, Vec<_>) = checker.files.iter().partition(|file| file.name == PUBLIC_TESTS);
    let files: Vec<String> = files.iter().map(|file| text::clean(&file.name)).collect();
    let files = if files.len() > 3 { text::count(files.len(), "file", "files") } else { files.join(", ") };
    let by = checker.set_by.as_ref().map_or_default(|person| format!(" by {}", text::clean(&person.name)));
    lines.push(format!("Tests    {files}, version {}, set {}{by}", checker.version, text::time(checker.set_at_ms)));
    if !public.is_empty() {
        lines.push(match settings.runs_per_day.unwrap_or(lectern_proto::DEFAULT_RUNS_PER_DAY) {
            0 => "Public   students can use `test run`, but not on a runner".into(),
            runs => format!("Public   students can use `test run`, and get {runs} a day on a runner"),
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
    let failed = if counts.failed > 0 { format!(", {} without a score", counts.failed) } else { String::new() };
    lines.push(format!(
        "Queue    {} waiting, {} running, {} tested{failed}",
        counts.waiting, counts.running, counts.checked
    ));
    lines.extend(found.queue.and_then(describe_backlog));
    if counts.failed > 0 {
        lines.push("Failed   `test results` says why. Grade it by hand, or correct the tests".into());
    }
    lines.push(match found.runners {
        0 if found.paused_runners.is_empty() => "Runners  NONE asked for work in the last five minutes".into(),
        0 => "Runners  NONE is working; submissions wait".into(),
        runners => format!("Runners  {runners}"),
    });
    lines.extend(found.paused_runners.iter().map(|runner| {
        let (name, reason) = (text::clean(&runner.name), text::clean(&runner.reason));
        format!("PAUSED   {name}: {reason}")
    }));
    if let Some(rerun) = &found.rerun {
        lines.push(format!("Rerun    {}", format_rerun(rerun)));
        if rerun.held > 0 && !rerun.applied {
            let students = text::count(rerun.held, "student", "students");
            lines.push(format!("WAITING  lower scores for {students}; accept or discard them in the rerun"));
        }
    }

    let sheet = found.trial.iter().flat_map(|trial| trial.sheet.lines()).enumerate();
    lines.extend(
        sheet.map(|(index, line)| format!("{:<8} {}", if index == 0 { "Sheet" } else { "" }, text::clean(line))),
    );
    lines
}

/// Says in one line why an attempt has no result.
pub fn describe_failure(check: &v1::Check) -> String {
    let state = if check.unreadable { "needs your grade" } else { "could not be tested" };
    format!("{state}: {}", text::clean(check.failure.lines().next().unwrap_or_default()))
}

/// Describes the queue that all courses share, unless it is empty.
fn describe_backlog(queue: v1::QueueStatus) -> Option<String> {
    let length = text::count(queue.length, "test run", "test runs");
    let oldest = queue.oldest_wait_ms.map(|ms| format!("; oldest wait {}", text::span(ms.unsigned_abs() / 1_000)));
    (queue.length > 0).then(|| format!("Backlog  {length} in all courses{}", oldest.unwrap_or_default()))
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
        let maximum = checker.largest_max_score;
        lines.push(if checker.total_source() == TotalSource::Assignment {
            let points = text::points(maximum);
            format!(
                "NO GRADE the tests report a maximum of {points}. If that is full marks: `test set --total {points}`"
            )
        } else {
            format!("Worth    the tests report a maximum of {}", text::with_points(maximum))
        });
    }
    lines
}

fn limits(limits: &v1::CheckLimits) -> Option<String> {
    let limit = |value: u32, unit: &str| (value > 0).then(|| format!("{value}{unit}"));
    let set: Vec<String> = [
        limit(limits.cpu_seconds, " s of CPU time"),
        limit(limits.wall_seconds, " s"),
        limit(limits.memory_mib, " MiB"),
        limit(limits.processes, " processes"),
    ]
    .into_iter()
    .flatten()
    .collect();
    (!set.is_empty()).then(|| format!("Limits   {}", set.join(", ")))
}

/// Summarises a rerun, such as `12 up, 3 down, 80 the same`.
pub fn format_rerun(rerun: &v1::Rerun) -> String {
    let state = match (rerun.undone, rerun.applied) {
        (true, _) => " (undone)",
        (false, true) => " (applied)",
        (false, false) if rerun.busy || rerun.done < rerun.total => {
            return format!("{} of {} tested", rerun.done, rerun.total);
        }
        (false, false) => "",
    };
    let failed = if rerun.failed > 0 { format!(", {} could not be tested", rerun.failed) } else { String::new() };
    format!("{} up, {} down, {} the same{failed}{state}", rerun.up, rerun.down, rerun.same)
}
