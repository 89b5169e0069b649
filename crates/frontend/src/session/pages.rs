//! Fetches paginated lists from the server.

use lectern_proto::v1;
use lectern_rpc::Call;

use crate::session::{Result, Session};

/// A response that holds one page of a paginated list.
pub trait Page {
    /// The type of the items.
    type Item;

    /// Returns the page's items, and the token for the next page. The token is empty on the last page.
    fn parts(&mut self) -> (&mut Vec<Self::Item>, &str);
}

/// A request for one page of a list.
pub trait PageRequest: Call<Response: Page> {
    /// Returns the same request for the page that `token` names.
    #[must_use]
    fn page(&self, token: String, size: u32) -> Self;
}

/// The type of the items that the request `R` lists.
pub type Item<R> = <<R as Call>::Response as Page>::Item;

/// The largest page that the server allows. It ends a page earlier if the items are large.
pub const PAGE_SIZE: u32 = 500;

impl Session {
    /// Fetches every page of a list.
    pub async fn list<R: PageRequest>(&self, request: R) -> Result<Vec<Item<R>>> {
        self.list_at_most(usize::MAX, request).await
    }

    /// Fetches the first `limit` items of a list.
    pub async fn list_at_most<R: PageRequest>(&self, limit: usize, request: R) -> Result<Vec<Item<R>>> {
        Ok(std::mem::take(self.merge_pages(limit, request).await?.parts().0))
    }

    /// Fetches every page of a list as one response. Its other fields are those of the last page.
    pub async fn all_pages<R: PageRequest>(&self, request: R) -> Result<R::Response> {
        self.merge_pages(usize::MAX, request).await
    }

    async fn merge_pages<R: PageRequest>(&self, limit: usize, request: R) -> Result<R::Response> {
        let size = u32::try_from(limit).unwrap_or(PAGE_SIZE).clamp(1, PAGE_SIZE);
        let mut all = Vec::new();
        let mut token = String::new();
        loop {
            let mut page = self.call(request.page(token.clone(), size)).await?;
            let (items, next) = page.parts();
            all.append(items);
            if next.is_empty() || all.len() >= limit {
                all.truncate(limit);
                *items = all;
                return Ok(page);
            }
            token = next.into();
        }
    }
}

macro_rules! pages {
    ($($request:ident => $response:ident . $items:ident : $item:ident;)*) => {
        $(impl PageRequest for v1::$request {
            #[allow(clippy::needless_update, reason = "some requests have no other fields")]
            fn page(&self, page_token: String, page_size: u32) -> Self {
                Self { page_token, page_size, ..self.clone() }
            }
        }

        impl Page for v1::$response {
            type Item = v1::$item;

            fn parts(&mut self) -> (&mut Vec<v1::$item>, &str) {
                (&mut self.$items, &self.next_page_token)
            }
        })*
    };
}

pages! {
    ListTokensRequest => ListTokensResponse.tokens: Token;
    ListGradeChangesRequest => ListGradeChangesResponse.changes: PastGradeChange;
    ListRegradesRequest => ListRegradesResponse.regrades: Thread;
    ListUsersRequest => ListUsersResponse.users: User;
    ListLinksRequest => ListLinksResponse.links: AccountLink;
    ListCoursesRequest => ListCoursesResponse.courses: Course;
    ListCourseBaseRequest => ListCourseBaseResponse.entries: BaseEntry;
    ListEnrollmentsRequest => ListEnrollmentsResponse.enrollments: Enrollment;
    ListJoinCodesRequest => ListJoinCodesResponse.join_codes: JoinCode;
    ListTermsRequest => ListTermsResponse.terms: Term;
    ListTeamsRequest => ListTeamsResponse.teams: Team;
    ListModulesRequest => ListModulesResponse.modules: Module;
    ListMaterialsRequest => ListMaterialsResponse.materials: Material;
    ListOpeningsRequest => ListOpeningsResponse.openings: Opening;
    ListAssignmentsRequest => ListAssignmentsResponse.assignments: Assignment;
    ListSubmissionsRequest => ListSubmissionsResponse.submissions: SubmissionSummary;
    ListDraftRevisionsRequest => ListDraftRevisionsResponse.revisions: DraftRevision;
    ListExtensionRequestsRequest => ListExtensionRequestsResponse.requests: ExtensionRequest;
    ListAllowancesRequest => ListAllowancesResponse.students: StudentAllowances;
    ListTimeRequestsRequest => ListTimeRequestsResponse.requests: TimeRequest;
    ListOverridesRequest => ListOverridesResponse.overrides: Override;
    ListAdmissionsRequest => ListAdmissionsResponse.students: StudentAdmission;
    ListItemsRequest => ListItemsResponse.items: Item;
    ListExamineesRequest => ListExamineesResponse.examinees: Examinee;
    ListQuizAttemptsRequest => ListQuizAttemptsResponse.attempts: QuizAttempt;
    ListMasteryRequest => ListMasteryResponse.topics: TopicMastery;
    ListRefusedAddressesRequest => ListRefusedAddressesResponse.addresses: RefusedAddress;
    ListThreadsRequest => ListThreadsResponse.threads: Thread;
    GetThreadRequest => GetThreadResponse.messages: ThreadMessage;
    ListAnnouncementsRequest => ListAnnouncementsResponse.announcements: Announcement;
    ListAuditRequest => ListAuditResponse.entries: AuditEntry;
    ListDatesRequest => ListDatesResponse.dates: CalendarDate;
    ListOutagesRequest => ListOutagesResponse.outages: Outage;
    ListNotificationsRequest => ListNotificationsResponse.notifications: Notification;
    ListAccessesRequest => ListAccessesResponse.accesses: Access;
    ListAttemptsRequest => ListAttemptsResponse.attempts: Submission;
    ListAttendanceRequest => ListAttendanceResponse.rows: AttendanceRow;
    ListChecksRequest => ListChecksResponse.checks: Check;
}

/// Implements the traits for lists that always fit on one page.
macro_rules! single_pages {
    ($($request:ident => $response:ident . $items:ident : $item:ident;)*) => {
        $(impl PageRequest for v1::$request {
            fn page(&self, _token: String, _size: u32) -> Self {
                self.clone()
            }
        }

        impl Page for v1::$response {
            type Item = v1::$item;

            fn parts(&mut self) -> (&mut Vec<v1::$item>, &str) {
                (&mut self.$items, "")
            }
        })*
    };
}

single_pages! {
    GetTopicMapRequest => GetTopicMapResponse.topics: TopicStanding;
    ListCommentsRequest => ListCommentsResponse.comments: SavedComment;
    ListGradingHoldsRequest => ListGradingHoldsResponse.holds: GradingHold;
    ListTeamSetsRequest => ListTeamSetsResponse.team_sets: TeamSet;
}

// The server chooses the size of these pages.
impl PageRequest for v1::ListOwnRecordsRequest {
    fn page(&self, page_token: String, _size: u32) -> Self {
        Self { page_token }
    }
}

impl Page for v1::ListOwnRecordsResponse {
    type Item = v1::OwnRecord;

    fn parts(&mut self) -> (&mut Vec<v1::OwnRecord>, &str) {
        (&mut self.records, &self.next_page_token)
    }
}
