//! Writes the course folder, and applies it with `lectern-instructor`.

use serde_json::{Value, json};

use super::computer::Computer;
use super::model::{Assignment, slug};
use crate::chaos::retry::until_ok;

pub const COURSE: &str = "graded";
/// The time of the first submission: 2024-01-20T00:00:00Z.
pub const FIRST_SUBMISSION_MS: i64 = 1_705_708_800_000;
const DAY_MS: i64 = 86_400_000;

/// Returns the due date that makes submissions `days_late` days late.
pub fn due_ms(days_late: u32) -> i64 {
    FIRST_SUBMISSION_MS + DAY_MS / 2 - i64::from(days_late) * DAY_MS
}

/// Writes a course folder with these assignments, and retries `lectern-instructor course apply` until it succeeds.
pub async fn apply(computer: &Computer, assignments: &[Assignment]) -> Result<(), String> {
    let header = format!("format = 2\nslug = '{COURSE}'\ntitle = 'Graded'\ntime_zone = 'UTC'\n");
    computer.write("course.toml", &(header + "[[group]]\nkey = 'homework'\n"))?;
    // Include the assignments' settings in a course page, so that changing them also makes `apply` upload a file.
    computer.write("materials/rules.md", &format!("# Rules\n\n```\n{assignments:#?}\n```\n"))?;
    for (number, assignment) in assignments.iter().enumerate() {
        computer.write(&format!("assignments/{}/task.md", slug(number)), &task(*assignment))?;
    }
    until_ok(|| computer.run("lectern-instructor course apply . --yes --lower --keep-points")).await.map(drop)
}

fn task(Assignment { points, days_late, late_percent }: Assignment) -> String {
    let rule = |percent| format!("late = {{ steps = 'deduct={percent},every=1d', allowance = 'none' }}\n");
    format!(
        "+++\ntitle = 'Homework'\ngroup = 'homework'\ntypes = ['text']\npost_manually = false\npoints = {points}\n\
         due = 2024-01-{}T12:00:00\n{}+++\n",
        20 - days_late,
        late_percent.map_or_default(rule)
    )
}

/// Fails if the course on the server differs from the local course folder.
pub async fn verify(computer: &Computer) -> Result<(), String> {
    let plan = until_ok(|| computer.run("lectern-instructor course plan . --json")).await?;
    verify_plan(&serde_json::from_str(&plan).map_err(|error| format!("{error}: {plan}"))?)
}

/// Fails if the output of `course plan` lists any difference between the course folder and the server. Ignores changes
/// to the grading policy on the server, because the simulated instructor edits it there.
fn verify_plan(plan: &Value) -> Result<(), String> {
    let is_applied = ["changes", "not_deleted", "conflicts"].iter().all(|list| plan[list] == json!([]));
    let is_policy = |change: &Value| change["kind"] == "policy";
    if is_applied && plan["changed_on_server"].as_array().is_some_and(|changes| changes.iter().all(is_policy)) {
        return Ok(());
    }
    Err(format!("the course differs from its applied folder: {plan}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verification_fails_if_course_differs_from_folder() {
        let clean =
            json!({"changes": [], "not_deleted": [], "conflicts": [], "changed_on_server": [{"kind": "policy"}]});
        assert_eq!(verify_plan(&clean), Ok(()));
        for list in ["changes", "not_deleted", "conflicts", "changed_on_server"] {
            let mut plan = clean.clone();
            plan[list] = json!([{"kind": "material"}]);
            assert!(verify_plan(&plan).is_err(), "{plan}");
        }
    }
}
