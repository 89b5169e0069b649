//! The warning before grades are posted while students are still working on a timed assignment.

use lectern_client::Reason;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text;
use lectern_grading::timed;
use lectern_proto::v1::{self, EventKind, ExamineeState};

use crate::quizzes::proctoring::Examinees;

/// A warning that says how many students are still working, or `None` if nobody is.
///
/// It counts the whole class even if only one grade is posted, because that student could pass on the hidden tests.
#[derive(Clone, Debug, PartialEq)]
pub struct StillWorking {
    pub course: String,
    /// The slugs of the assignments to post. Quizzes and assignments without a time limit are ignored.
    pub assignments: Vec<String>,
}

impl Query for StillWorking {
    type Output = Option<String>;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut exams = Vec::new();
        for slug in &self.assignments {
            let hw = AssignmentRef::new(&self.course, slug);
            if is_timed(&hw, session).await? {
                let list = Examinees { hw, section: String::new() }.run(session).await?;
                exams.push((slug.as_str(), list.examinees));
            }
        }

        Ok(warning(&exams))
    }
}

async fn is_timed(hw: &AssignmentRef, session: &Session) -> Result<bool> {
    match session.call(hw.request::<v1::GetAssignmentRequest>()).await {
        Ok(found) => Ok(found.assignment.unwrap_or_default().settings.as_ref().is_some_and(timed::is_timed)),
        // The request that posts the grades reports a wrong name.
        Err(error) if error.is_refused_for(Reason::NotFound) => Ok(false),
        Err(error) => Err(error),
    }
}

/// Builds the warning from each exam's slug and students.
pub(super) fn warning(exams: &[(&str, Vec<v1::Examinee>)]) -> Option<String> {
    let mut sentences = Vec::new();
    for (slug, examinees) in exams {
        let working = examinees.iter().filter(|it| it.state() == ExamineeState::InProgress).count();
        if working > 0 {
            sentences.push(format!("{} still working on {slug}.", text::count(working, "student is", "students are")));
        }
    }
    if sentences.is_empty() {
        return None;
    }

    sentences.push("Posted scores include hidden tests, and students who have finished may see those tests.".into());
    Some(sentences.join(" "))
}
