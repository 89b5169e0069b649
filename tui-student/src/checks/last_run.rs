//! Keeps the last `check run` of an assignment on this machine, for `test why` and `test trace`. The code is kept
//! too, because the student may edit it in between. Signing out deletes both.

use lectern_diagnosis::SourceFile;
use lectern_frontend::features::checks::check;
use lectern_frontend::features::coursework::offline;
use lectern_frontend::session::Session;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Deserialize, Serialize)]
struct Saved {
    at_ms: i64,
    check: Value,
    /// The name and text of each file.
    files: Vec<(String, String)>,
}

fn key(assignment: &AssignmentRef) -> String {
    format!("run {assignment}")
}

pub async fn save(assignment: &AssignmentRef, found: &v1::Check, files: &[SourceFile], session: &Session) {
    let files = files.iter().map(|file| (file.name.clone(), file.text.clone())).collect();
    let saved =
        Saved { at_ms: jiff::Timestamp::now().as_millisecond(), check: check::to_json_with_traces(found), files };
    offline::save(session, &key(assignment), serde_json::to_vec(&saved).unwrap_or_default()).await;
}

/// Returns the result, whose `queued_at_ms` is the time of the run, and the code that was tested.
pub async fn read(assignment: &AssignmentRef, session: &Session) -> Option<(v1::Check, Vec<SourceFile>)> {
    let saved: Saved = serde_json::from_slice(&offline::read(session, &key(assignment)).await?).ok()?;
    let found = v1::Check { queued_at_ms: saved.at_ms, attempt: 0, ..check::from_json(&saved.check) };
    Some((found, saved.files.into_iter().map(|(name, text)| SourceFile { name, text }).collect()))
}
