//! Shows a checker's container image, its approval status, and the result of its trial run, in which a runner tries out
//! newly uploaded tests.

use std::time::{Duration, Instant};

use lectern_frontend::bundle::protection::correct_note;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::progress::Spinner;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, CheckState};
use serde_json::{Value, json};

/// How long to wait for a runner to start the trial run of new tests. Idle runners ask for work every second.
const START_TIMEOUT: Duration = Duration::from_secs(3);
/// How long to wait for the result of a trial run that has started. Preparing the tests can take much longer than this,
/// in which case the command stops waiting.
const RESULT_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Starts a runner's note that grades may be wrong.
const WARNING: &str = "Warning: ";

/// Waits briefly for the trial run, which tries out new tests without a student's submission. Returns at once if there
/// is no trial run, or no runner to perform it.
pub async fn wait(target: &AssignmentRef, session: &Session) -> Result<()> {
    let (began, progress) = (Instant::now(), Spinner::new(session.is_json()));
    loop {
        let found = super::get(target, session).await?;
        if began.elapsed() >= timeout(&found) {
            progress.finish();
            return Ok(());
        }
        progress.set_message("A runner is trying the tests");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn timeout(found: &v1::GetCheckerResponse) -> Duration {
    match found.trial.as_ref().map(v1::Trial::state) {
        Some(CheckState::Waiting) if found.runners > 0 => START_TIMEOUT,
        Some(CheckState::Running) => RESULT_TIMEOUT,
        _ => Duration::ZERO,
    }
}

/// Returns true if an assignment's starter code is held back, or if its trial run is worth waiting for.
pub async fn may_be_held(target: &AssignmentRef, session: &Session) -> bool {
    let is_on_trial = super::get(target, session).await.is_ok_and(|found| !timeout(&found).is_zero());
    is_on_trial || assignment::get(target, session).await.is_ok_and(|found| found.starter_held)
}

/// Says why an assignment's starter code is held back, and how to release it.
pub fn held_remedy(target: &AssignmentRef) -> String {
    format!(
        "The starter code of {target} passes every test, so it is held back from students. If it is the solution, \
         replace it. If that is intended, as in a refactoring exercise, confirm it: assignment edit {target} \
         --starter-passes true. In a course folder, that is `starter_passes = true`."
    )
}

/// Waits briefly for the trial run of an assignment's starter code. If that is held back, tells the user and
/// returns true.
pub async fn note_if_held(target: &AssignmentRef, session: &Session) -> bool {
    // The change is saved, so an error here must not fail the command.
    let Ok(found) = assignment::get(target, session).await else { return false };
    if !found.has_checker || found.attachments.is_empty() || session.screen().is_some() {
        return found.starter_held;
    }

    let _ = wait(target, session).await;
    let is_held = assignment::get(target, session).await.is_ok_and(|found| found.starter_held);
    if is_held {
        session.note(&held_remedy(target));
    }
    is_held
}

/// Describes a checker's container image, its approval status, and any problems that its trial run found.
pub fn describe(checker: &v1::Checker, found: &v1::GetCheckerResponse) -> Vec<String> {
    let settings = checker.settings.clone().unwrap_or_default();
    let mut lines = Vec::new();
    if !settings.image.is_empty() {
        let image = if checker.pinned_image.is_empty() { &settings.image } else { &checker.pinned_image };
        lines.push(format!("Image    {}", text::clean(image)));
    }
    if settings.has_setup || !settings.image.is_empty() {
        let state = match (settings.setup_approved, checker.approved_files.is_empty()) {
            (true, true) => "approved",
            (true, false) => "approved, and unchanged since",
            (false, _) => "NEEDS an administrator's approval (`test review`)",
        };
        lines.push(format!("Setup    {state}"));
    }
    let Some(trial) = &found.trial else { return lines };
    let problems: Vec<&str> = trial.problems.iter().map(String::as_str).collect();
    let warnings: Vec<&str> = trial.notes.iter().filter_map(|note| note.strip_prefix(WARNING)).collect();
    let notes: Vec<&str> = trial.notes.iter().map(String::as_str).filter(|note| !note.starts_with(WARNING)).collect();

    lines.push(match trial.state() {
        CheckState::Checked if !warnings.is_empty() => {
            format!("Trial    ended with {}", text::count(warnings.len(), "warning", "warnings"))
        }
        CheckState::Checked => "Trial    found no problem".into(),
        CheckState::Failed => format!("Trial    FOUND {}", text::count(trial.problems.len(), "problem", "problems")),
        CheckState::Running => "Trial    is running; `test show` will have its findings".into(),
        CheckState::Waiting | CheckState::Unspecified => "Trial    is waiting for a runner".into(),
    });
    for (label, findings) in [("PROBLEM", problems), ("WARNING", warnings), ("Note", notes)] {
        for (index, line) in findings.iter().flat_map(|finding| correct_note(finding).lines().enumerate()) {
            lines.push(format!("{:<8} {}", if index == 0 { label } else { "" }, text::clean(line)));
        }
    }
    lines
}

pub fn to_json(trial: &v1::Trial) -> Value {
    json!({
        "state": json::enum_name(trial.state().as_str_name(), "CHECK_STATE"),
        "problems": trial.problems, "notes": trial.notes.iter().map(|note| correct_note(note)).collect::<Value>(),
        "needs_approval": trial.needs_approval, "sheet": trial.sheet.lines().collect::<Vec<_>>(),
    })
}
