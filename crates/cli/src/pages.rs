//! Fetches paginated lists from the server.

use lectern_proto::v1;
use lectern_rpc::Call;

use crate::{Result, Session};

/// A response that holds one page of a paginated list.
pub trait Page {
    /// The type of the items.
    type Item;

    /// Returns the page's items and the token for the next page. The token is empty on the last page.
    fn into_items(self) -> (Vec<Self::Item>, String);
}

macro_rules! pages {
    ($($response:ident . $items:ident : $item:ident;)*) => {
        $(impl Page for v1::$response {
            type Item = v1::$item;

            fn into_items(self) -> (Vec<v1::$item>, String) {
                (self.$items, self.next_page_token)
            }
        })*
    };
}

pages! {
    ListTokensResponse.tokens: Token;
    ListGradeChangesResponse.changes: PastGradeChange;
    ListRegradesResponse.regrades: Thread;
    ListUsersResponse.users: User;
    ListLinksResponse.links: AccountLink;
    ListCoursesResponse.courses: Course;
    ListCourseBaseResponse.entries: BaseEntry;
    ListEnrollmentsResponse.enrollments: Enrollment;
    ListJoinCodesResponse.join_codes: JoinCode;
    ListTermsResponse.terms: Term;
    ListTeamsResponse.teams: Team;
    ListModulesResponse.modules: Module;
    ListMaterialsResponse.materials: Material;
    ListOpeningsResponse.openings: Opening;
    ListAssignmentsResponse.assignments: Assignment;
    ListSubmissionsResponse.submissions: SubmissionSummary;
    ListDraftRevisionsResponse.revisions: DraftRevision;
    ListExtensionRequestsResponse.requests: ExtensionRequest;
    ListAllowancesResponse.students: StudentAllowances;
    ListTimeRequestsResponse.requests: TimeRequest;
    ListOverridesResponse.overrides: Override;
    ListAdmissionsResponse.students: StudentAdmission;
    ListItemsResponse.items: Item;
    ListExamineesResponse.examinees: Examinee;
    ListQuizAttemptsResponse.attempts: QuizAttempt;
    ListMasteryResponse.topics: TopicMastery;
    ListRefusedAddressesResponse.addresses: RefusedAddress;
    ListThreadsResponse.threads: Thread;
    GetThreadResponse.messages: ThreadMessage;
    ListAnnouncementsResponse.announcements: Announcement;
    ListAuditResponse.entries: AuditEntry;
    ListDatesResponse.dates: CalendarDate;
    ListOutagesResponse.outages: Outage;
    ListNotificationsResponse.notifications: Notification;
    ListAccessesResponse.accesses: Access;
    ListAttemptsResponse.attempts: Submission;
    ListChecksResponse.checks: Check;
    ListOwnRecordsResponse.records: OwnRecord;
}

/// Fetches every page of a list. `request` builds the request for a given page token.
pub async fn all<Q>(session: &Session, request: impl FnMut(String) -> Q) -> Result<Vec<<Q::Response as Page>::Item>>
where
    Q: Call,
    Q::Response: Page,
{
    at_most(session, usize::MAX, request).await
}

/// Fetches up to `limit` items of a paginated list. `request` builds the request for a given page token.
pub async fn at_most<Q>(
    session: &Session,
    limit: usize,
    mut request: impl FnMut(String) -> Q,
) -> Result<Vec<<Q::Response as Page>::Item>>
where
    Q: Call,
    Q::Response: Page,
{
    let mut all = Vec::new();
    let mut token = String::new();
    loop {
        let (mut items, next) = session.call(request(token)).await?.into_items();
        all.append(&mut items);
        if next.is_empty() || all.len() >= limit {
            all.truncate(limit);
            return Ok(all);
        }
        token = next;
    }
}
