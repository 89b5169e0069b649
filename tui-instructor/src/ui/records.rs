//! Reads the roster, an assignment, and the work and grades of a whole class, which many features build on.

use std::time::Duration;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::pages::PAGE_SIZE;
use lectern_frontend::session::{All, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// How often to ask whether a recalculation has finished.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Returns true if students submit the assignment in teams.
pub fn has_teams(assignment: &v1::Assignment) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| !settings.team_set.is_empty())
}

/// Returns a submission summary for every student, or only for those who need a grade if `needs_grading` is set.
pub async fn summaries(
    hw: &AssignmentRef,
    needs_grading: bool,
    session: &Session,
) -> Result<Vec<v1::SubmissionSummary>> {
    session.list(v1::ListSubmissionsRequest { needs_grading, ..hw.request() }).await
}

/// One page of a course's gradebook.
pub type GradebookPage = v1::GetGradebookRequest;

/// Returns the query for a page of the gradebook. The first page has an empty token.
pub fn gradebook_page(course: &str, page_token: String) -> GradebookPage {
    GradebookPage { course: course.into(), page_size: PAGE_SIZE, page_token, with_unfinished: false }
}

/// Fetches all pages of the gradebook. Starts over if an assignment is published or changed while the pages are being
/// fetched.
pub async fn gradebook(course: &str, session: &Session) -> Result<v1::GetGradebookResponse> {
    all_pages(&gradebook_page(course, String::new()), session).await
}

/// Fetches the whole gradebook, with what is unfinished about each final grade.
pub async fn gradebook_with_unfinished(course: &str, session: &Session) -> Result<v1::GetGradebookResponse> {
    let request = GradebookPage { with_unfinished: true, ..gradebook_page(course, String::new()) };
    all_pages(&request, session).await
}

async fn all_pages(first: &v1::GetGradebookRequest, session: &Session) -> Result<v1::GetGradebookResponse> {
    let mut book = v1::GetGradebookResponse::default();
    loop {
        let page_token = std::mem::take(&mut book.next_page_token);
        let request = v1::GetGradebookRequest { page_token, ..first.clone() };
        let mut page = session.call(request).await?;
        if !has_same_columns(&book, &page) {
            book = v1::GetGradebookResponse::default();
            continue;
        }
        book.rows.append(&mut page.rows);
        book = v1::GetGradebookResponse {
            rows: book.rows,
            recalculating: book.recalculating || page.recalculating,
            ..page
        };
        if book.next_page_token.is_empty() {
            return Ok(book);
        }
    }
}

/// Returns true if `page` has the same columns and groups as the pages already collected in `book`.
fn has_same_columns(book: &v1::GetGradebookResponse, page: &v1::GetGradebookResponse) -> bool {
    book.rows.is_empty()
        || (&book.columns, &book.groups, &book.calculated_columns)
            == (&page.columns, &page.groups, &page.calculated_columns)
}

/// Waits until the server has applied all rule changes to the course's grades.
pub async fn wait_for_recalculation(course: &str, session: &Session) -> Result<()> {
    let request = v1::GetGradebookRequest { course: course.into(), page_size: 1, ..Default::default() };
    let mut needs_note = !session.is_json();
    while session.call(request.clone()).await?.recalculating {
        if std::mem::take(&mut needs_note) {
            session.note("Waiting for grades to be recalculated.");
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_column_change_between_pages() {
        let page = |slugs: &[&str]| v1::GetGradebookResponse {
            columns: slugs
                .iter()
                .map(|slug| v1::GradebookColumn { slug: (*slug).into(), ..Default::default() })
                .collect(),
            rows: vec![v1::GradebookRow::default()],
            ..Default::default()
        };
        assert!(has_same_columns(&v1::GetGradebookResponse::default(), &page(&["hw1"])));
        assert!(has_same_columns(&page(&["hw1"]), &page(&["hw1"])));
        assert!(!has_same_columns(&page(&["hw2"]), &page(&["hw1", "hw2"])), "hw1 was published in between");
    }
}

pub type Roster = All<v1::ListEnrollmentsRequest>;

#[derive(Clone, Debug, PartialEq)]
pub struct Assignment {
    pub hw: AssignmentRef,
}

impl Assignment {
    pub fn of(hw: &AssignmentRef) -> Self {
        Self { hw: hw.clone() }
    }
}

impl Query for Assignment {
    type Output = v1::Assignment;
    const EVENTS: &[EventKind] = &[EventKind::Assignment];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        lectern_frontend::features::coursework::assignment::get(&self.hw, session).await
    }
}

/// Returns true if students submit nothing through Lectern, as in an exam on paper.
pub fn is_on_paper(assignment: &v1::Assignment) -> bool {
    let mut kinds = assignment.settings.iter().flat_map(v1::AssignmentSettings::submission_types);
    kinds.any(|kind| matches!(kind, v1::SubmissionType::OnPaper | v1::SubmissionType::None))
}
