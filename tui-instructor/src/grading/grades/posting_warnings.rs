//! Reads the submissions of assignments that are about to be posted, to warn about them.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use crate::ui::records::summaries;

/// Returns a warning from an assignment's slug, its submissions, and the students whose grades are posted.
type Warning = fn(&str, &[v1::SubmissionSummary], &[String]) -> Option<String>;

/// Returns the warnings about these assignments as one text.
pub async fn read(
    course: &str,
    slugs: &[String],
    users: &[String],
    warning: Warning,
    session: &Session,
) -> Result<Option<String>> {
    let mut warnings = Vec::new();
    for slug in slugs {
        match summaries(&AssignmentRef::new(course, slug), false, session).await {
            Ok(rows) => warnings.extend(warning(slug, &rows, users)),
            Err(error) if error.is_transient() => return Err(error),
            // The request that posts the grades reports a wrong name or a missing right.
            Err(_) => {}
        }
    }
    Ok((!warnings.is_empty()).then(|| warnings.join(" ")))
}
