//! Reads the submissions of assignments that are about to be posted, to warn about them.

use futures_util::future::try_join;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session, output};

use super::{above_total, open_work, waiting_tests};
use crate::ui::records::summaries;

/// The warnings about the autograder's grades, each as one text for all assignments.
pub struct PostingWarnings {
    /// See [`above_total`].
    pub above_total: Option<String>,
    /// See [`open_work`].
    pub open_work: Option<String>,
}

/// Returns the warnings about these assignments. If `users` isn't empty, only their grades count.
pub async fn read(course: &str, slugs: &[String], users: &[String], session: &Session) -> Result<PostingWarnings> {
    let mut high_scores = Vec::new();
    let mut still_open = Vec::new();
    for slug in slugs {
        match summaries(&AssignmentRef::new(course, slug), false, session).await {
            Ok(rows) => {
                high_scores.extend(above_total::warning(slug, &rows, users));
                still_open.extend(open_work::warning(slug, &rows, users));
            }
            Err(error) if error.is_transient() => return Err(error),
            // The request that posts the grades reports a wrong name or a missing right.
            Err(_) => {}
        }
    }

    let joined = |sentences: Vec<String>| (!sentences.is_empty()).then(|| sentences.join(" "));
    Ok(PostingWarnings { above_total: joined(high_scores), open_work: joined(still_open) })
}

/// Warns a subcommand's user about `slugs`, and about unfinished tests in `scope`. It doesn't ask, because scripts run
/// at terminals too.
pub async fn warn(scope: &AssignmentRef, slugs: &[String], users: &[String], session: &Session) -> Result<()> {
    let (warnings, ()) =
        try_join(read(&scope.course, slugs, users, session), waiting_tests::warn(scope, users, session)).await?;
    if let Some(warning) = warnings.above_total {
        let advice = "Unless that is extra credit, run `grade hide`, and check the total with `test show`.";
        output::note(&format!("warning: {warning} {advice}"));
    }
    if let Some(warning) = warnings.open_work {
        output::note(&format!("warning: {warning} To let them count, run `grade hide`."));
    }
    Ok(())
}
