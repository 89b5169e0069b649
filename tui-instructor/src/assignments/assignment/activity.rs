//! Runs `assignment activity`, which shows the number of submissions per day and the tests that fail most often.

use std::collections::BTreeMap;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text::{self as text, dates, zone};
use lectern_proto::v1;
use serde_json::{Value, json};

/// Prints an assignment's activity. Days are in the user's time zone.
pub async fn show(hw: &AssignmentRef, session: &Session) -> Result<()> {
    let activity = session.call(hw.request::<v1::GetActivityRequest>()).await?;
    let zone = zone::current();
    let mut days: BTreeMap<String, u32> = BTreeMap::new();
    for at_ms in &activity.submitted_at_ms {
        *days.entry(dates::to_local(*at_ms, &zone).date().to_string()).or_default() += 1;
    }
    let tests: Vec<Value> =
        activity.failed_tests.iter().map(|test| json!({"name": test.name, "students": test.students})).collect();
    let value = json!({
        "submitted": activity.submitted_at_ms.len(), "late": activity.late, "per_day": days,
        "tested": activity.tested, "failed_tests": tests,
    });
    session.show(value, || {
        let rows = days.iter().map(|(day, count)| vec![day.clone(), count.to_string()]);
        let per_day = text::table(&["day", "submissions"], rows, "No submissions yet.");
        if activity.tested == 0 {
            return per_day;
        }
        let row = |test: &v1::FailedTest| vec![test.name.clone(), format!("{} of {}", test.students, activity.tested)];
        let tests = text::table(&["test", "failed by"], activity.failed_tests.iter().map(row), "No failed tests.");
        format!("{per_day}\n\n{tests}")
    })
}
