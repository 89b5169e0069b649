//! The `attend` subcommand, which records the student's attendance using the code that the staff show in class.

use lectern_frontend::features::coursework::attendance;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use serde_json::json;

pub async fn run(code: String, session: &Session) -> Result<()> {
    let done = session.call(super::check_in(code)).await?;
    let value = json!({
        "course": done.course_slug, "assignment": done.assignment_slug, "title": done.title,
        "score": done.score.map(text::points), "points_possible": text::points(done.points_possible),
        "repeated": done.repeated, "guest_in": Some(&done.guest_in).filter(|section| !section.is_empty()),
    });
    session.show(value, || attendance::describe_check_in(&done))
}
