//! The state shared by all screens: the signed-in user, cached data and the grading session.

use std::collections::BTreeMap;

use lectern_client::WatchItem;
pub use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::help_queue::QueueStates;

use crate::grading::marking::grading_session::GradingSession;
use crate::ui::names;

/// Identifies one student's work on an assignment.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct WorkRef {
    /// The course and assignment.
    pub hw: AssignmentRef,
    /// The student's username.
    pub user: String,
}

/// The state shared by all screens.
#[derive(Default)]
pub struct Model {
    /// The state of the account screens.
    pub account: account::State,
    /// The signed-in user, once loaded from the cluster.
    pub me: Option<v1::User>,
    /// Previously loaded data, which screens show while they reload.
    pub cache: Cache,
    /// The state of grading: loaded submissions, typed input and saves.
    pub grading: GradingSession,
    /// The help queues of the user's courses.
    pub help_queues: QueueStates,
}

/// A cache of previously loaded data, keyed by course slug or assignment.
#[derive(Default)]
pub struct Cache {
    /// The home view.
    pub home: Option<v1::GetHomeResponse>,
    /// Courses by slug.
    pub courses: BTreeMap<String, v1::Course>,
    /// Each course's assignments.
    pub assignments: BTreeMap<String, Vec<v1::Assignment>>,
    /// Each course's enrollments.
    pub people: BTreeMap<String, Vec<v1::Enrollment>>,
    /// Each course's materials, for the menu.
    pub materials: BTreeMap<String, Vec<v1::Material>>,
    /// Each course's latest threads, for the menu.
    pub threads: BTreeMap<String, Vec<v1::Thread>>,
    /// For each assignment, a summary of the attempt that counts for each student.
    pub submissions: BTreeMap<AssignmentRef, Vec<v1::SubmissionSummary>>,
    /// Each course's assignment groups and grading policy.
    pub policies: BTreeMap<String, v1::GetGradingPolicyResponse>,
    /// Each assignment's grading holds, which show who is grading which student.
    pub holds: BTreeMap<AssignmentRef, Vec<v1::GradingHold>>,
    /// The first page of each course's gradebook.
    pub gradebooks: BTreeMap<String, v1::GetGradebookResponse>,
}

impl Cache {
    /// Returns true if `change` can affect the courses, people, assignments or rules that screens load for the screens
    /// above them. Submissions, grades and messages don't, and they are most of the events.
    pub fn shared_data_changes(change: &WatchItem) -> bool {
        use v1::EventKind::{Account, Assignment, Course, Enrollment, Grading};
        concerns(change, None, &[Account, Assignment, Course, Enrollment, Grading])
    }
}

impl Model {
    /// Returns the selected assignment, if a list has loaded it.
    pub fn assignment(&self, selection: &Selection) -> Option<&v1::Assignment> {
        self.cache.assignments.get(&selection.course)?.iter().find(|it| it.slug == selection.assignment)
    }

    /// Returns the user's account rights. The user has no rights until the account is loaded.
    pub fn rights(&self) -> v1::AccountRights {
        self.me.as_ref().and_then(|me| me.rights).unwrap_or_default()
    }

    /// Returns a course's id, if loaded. Change events identify courses by id.
    pub fn course_id(&self, slug: &str) -> Option<&str> {
        let cached = self.cache.courses.get(slug).map(|course| course.course_id.as_str());
        cached.or_else(|| self.home_course(slug).map(|course| course.course_id.as_str())).filter(|id| !id.is_empty())
    }

    /// Returns the time zone in which a course's dates are entered, or an empty string if the course isn't loaded.
    pub fn time_zone(&self, slug: &str) -> &str {
        let cached = self.cache.courses.get(slug).map(|course| course.time_zone.as_str());
        cached.or_else(|| self.home_course(slug).map(|course| course.time_zone.as_str())).unwrap_or_default()
    }

    /// Returns a course's entry in the home view.
    pub fn home_course(&self, slug: &str) -> Option<&v1::HomeCourse> {
        self.cache.home.as_ref()?.courses.iter().find(|course| course.slug == slug)
    }

    /// Stores an assignment's submission list and its grades. If students in `rows` have the same name, appends each
    /// one's username to the name.
    pub fn set_submissions(&mut self, hw: &AssignmentRef, rows: &mut [v1::SubmissionSummary]) {
        names::disambiguate(rows.iter_mut().filter_map(|row| row.submitter.as_mut()));
        self.grading.update_from_submissions(hw, rows);
        self.cache.submissions.insert(hw.clone(), rows.to_vec());
    }

    /// Clears all of the previous user's data, keeping only the state of the account screens.
    pub fn clear_user_data(&mut self) {
        let account = std::mem::take(&mut self.account);
        *self = Self { account, ..Self::default() };
    }
}
