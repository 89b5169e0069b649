//! The subcommand `assignment remind`.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use serde_json::json;

use super::{describe, request};

pub async fn run(hw: &AssignmentRef, section: Option<&str>, session: &Session) -> Result<()> {
    let students = session.call(request(hw, section)).await?.students;
    session.show(json!({ "reminded": students }), || describe(students))
}
