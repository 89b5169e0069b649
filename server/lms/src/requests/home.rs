//! The home page: the caller's courses, due work, unread items and latest grades, all read from one consistent view of
//! the state.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, CourseState, HomeCourse};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::access::enrollment;
use crate::records::assignment::{self, points_possible};
use crate::records::course_totals::{self, Ledger};
use crate::records::quizzes::{attempt, quiz};
use crate::records::section_view::SectionView;
use crate::records::{dates, grade, late_work, submission, term};
use crate::requests::checks::summary;
use crate::requests::{announcements, drafts, extensions, invitations, notifications, regrades, threads};
use crate::store::keys::{key1, key2};
use crate::store::refusal::{Failure, Result};
use crate::store::{Order, Store, StoreExt, tables};

/// The maximum number of courses to show. The most recent ones are kept.
const MAX_COURSES: usize = 100;
/// The maximum number of due items to show.
const MAX_DUE: usize = 20;
/// The maximum number of grades to show.
const MAX_GRADES: usize = 10;
/// The maximum number of unread items to show, such as threads and announcements.
const MAX_UNREAD: usize = 20;
/// The counts of ungraded attempts and pending late-work requests are capped at this number.
const MAX_COUNTED: usize = 1_000;

/// Returns the caller's home page. Courses that the caller can't currently open are only listed by name.
pub fn get_home(view: &View<'_>, _request: &v1::GetHomeRequest) -> Result<v1::GetHomeResponse> {
    let user = view.actor.user()?;
    let mut home =
        v1::GetHomeResponse { now_ms: view.now_ms, user: Some(user.clone()), ..v1::GetHomeResponse::default() };
    for course_id in enrollment::courses_of(view.store, &user.user_id, MAX_COURSES)? {
        let access = match CourseAccess::open(view.store, view.actor, &course_id) {
            Ok(access) if access.enrollment.is_some() => access,
            Ok(_) | Err(Failure::Refused(_)) => {
                home.closed.extend(invitations::closed_course(view, &course_id)?);
                continue;
            }
            Err(error) => return Err(error),
        };
        let ledger = Ledger::open(view.store, &access.course.course_id)?;
        let assignments = assignment::only_visible(view.store, &access, ledger.assignments.clone())?;
        let mut course = course_summary(view, &access, &assignments, &mut home.unread)?;
        let unread = notifications::unread(view, &access, &assignments)?;
        course.unread_notifications = u32::try_from(unread.len()).unwrap_or(u32::MAX);
        if access.is_student() {
            home.unread.extend(unread);
            add_student_items(view, &access, ledger, &mut course, &mut home)?;
        }
        home.courses.push(course);
    }
    // Work without a due date is sorted by its closing date. Work with neither date comes last.
    home.due.sort_by_key(|item| item.due_at_ms.or(item.lock_at_ms).unwrap_or(i64::MAX));
    home.due.truncate(MAX_DUE);
    home.grades.sort_by_key(|grade| std::cmp::Reverse(grade.posted_at_ms));
    home.grades.truncate(MAX_GRADES);
    home.unread.sort_by_key(|item| std::cmp::Reverse(item.at_ms));
    home.unread.truncate(MAX_UNREAD);
    Ok(home)
}

fn course_summary(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
    unread: &mut Vec<v1::UnreadItem>,
) -> Result<HomeCourse> {
    let counts = threads::counts(view, access)?;
    let announcements = announcements::unread(view, access)?;
    let mut course = HomeCourse {
        course_id: access.course.course_id.clone(),
        state: access.course.state,
        time_zone: access.course.time_zone.clone(),
        slug: access.course.slug.clone(),
        code: access.course.code.clone(),
        title: access.course.title.clone(),
        my_type: u32::try_from(i32::from(access.enrollment_type())).unwrap_or(0),
        unread_announcements: u32::try_from(announcements.len()).expect("the announcement scan is bounded"),
        unread_messages: counts.unread_messages,
        term: term::find(view.store, &access.course.term)?,
        done: access.has_completed(),
        ..HomeCourse::default()
    };
    unread.extend(announcements);
    unread.extend(counts.unread);
    if access.is_staff() {
        course.open_threads = counts.open_threads;
        course.needs_grading = match SectionView::for_caller(view.store, access)? {
            Some(sections) => sections.needs_grading(assignments),
            None => needs_grading(view.store, assignments)?,
        };
        let regrades = regrades::counts(view, access)?;
        (course.open_regrades, course.my_regrades) = (regrades.open, regrades.mine);
        let pending = extensions::pending_count(view.store, access, MAX_COUNTED)?;
        course.pending_extension_requests = u32::try_from(pending).expect("the count is at most MAX_COUNTED");
    }
    Ok(course)
}

fn needs_grading(store: &dyn Store, assignments: &[AssignmentRecord]) -> Result<u32> {
    let mut waiting = 0;
    for assignment in assignments {
        let prefix = key1(&assignment.assignment_id);
        for (key, _) in store.prefix(tables::NeedsGrading, &prefix, None, Order::Ascending, MAX_COUNTED - waiting)? {
            // Don't count work by students who have left the course.
            let key = key2(&assignment.course_id, &key[prefix.len()..]);
            let enrollment = store.record(tables::Enrollments, &key)?;
            waiting += usize::from(enrollment.is_some_and(|it| enrollment::is_graded_student(&it)));
        }
        if waiting == MAX_COUNTED {
            break;
        }
    }
    Ok(u32::try_from(waiting).expect("the count is at most MAX_COUNTED"))
}

/// Adds a student's current score, posted grades and due work to the home page. Due work is only added while the course
/// is running.
fn add_student_items(
    view: &View<'_>,
    access: &CourseAccess,
    mut ledger: Ledger,
    course: &mut HomeCourse,
    home: &mut v1::GetHomeResponse,
) -> Result<()> {
    let marks = grade::posted_marks(view.store, &ledger, &access.course.course_id, view.actor.user_id())?;
    let late_work = late_work::pending_assignment_ids(view.store, &access.course.course_id, view.actor.user_id())?;
    let totals = ledger.totals(&marks);
    (course.current_score, course.current_possible, ..) = course_totals::sums(&totals);
    // Omit a total that comes from the calculated column `score`, because it might not be a percentage.
    let total = ledger.total(&totals, None);
    course.current_percent = total.current.filter(|_| !total.is_score);
    for assignment in &ledger.assignments {
        if !assignment::is_visible(view.store, access, assignment)? {
            continue;
        }
        let grade = grade::grade(view.store, &assignment.assignment_id, view.actor.user_id())?;
        let grade = grade.filter(|grade| grade.posted);
        if access.course.state() == CourseState::Available && !access.has_completed() {
            let due = due_item(view, access, assignment, late_work.contains(&assignment.assignment_id))?;
            home.due.extend(due.map(|due| v1::DueItem { score: grade.as_ref().map(grade::score), ..due }));
        }
        if let Some(posted) = grade {
            home.grades.push(v1::HomeGrade {
                assignment_id: assignment.assignment_id.clone(),
                course_slug: access.course.slug.clone(),
                assignment_slug: assignment.slug.clone(),
                title: assignment::title(assignment).into(),
                score: grade::score(&posted),
                points_possible: points_possible(assignment),
                posted_at_ms: posted.posted_at_ms.unwrap_or(posted.graded_at_ms),
            });
        }
    }
    Ok(())
}

/// Returns an assignment's entry for the caller's list of due work, or `None` if it doesn't belong there.
///
/// Unless the caller is excused, an assignment is listed if:
///
/// * it is due in the future,
/// * it is a quiz that the caller is currently taking, or
/// * it still accepts submissions and the caller hasn't submitted.
///
/// An assignment with a pending late-work request (`has_pending_late_work`) stays listed after the assignment closes.
fn due_item(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    has_pending_late_work: bool,
) -> Result<Option<v1::DueItem>> {
    let (id, user_id) = (&assignment.assignment_id, view.actor.user_id());
    let Some(settings) = &assignment.settings else { return Ok(None) };
    let dates = dates::effective(view.store, &access.course, assignment, user_id)?;
    if dates.excused {
        return Ok(None);
    }
    let taking_quiz = quiz::is_quiz(assignment) && attempt::has_open_attempt(view.store, id, user_id)?;
    let is_upcoming = taking_quiz || dates.due_at_ms.is_some_and(|due_at_ms| due_at_ms >= view.now_ms);
    let is_closed = dates.is_past_lock(view.now_ms) && !has_pending_late_work;
    if !is_upcoming && (is_closed || !dates::takes_submissions(settings)) {
        return Ok(None);
    }
    let submitted = submission::attempts_used(view.store, id, user_id)? > 0;
    if !is_upcoming && submitted {
        return Ok(None);
    }
    let uploading = submission::is_uploading(view, id, user_id)?;
    Ok(Some(v1::DueItem {
        assignment_id: id.clone(),
        unlock_at_ms: dates.unlock_at_ms,
        points_possible: points_possible(assignment),
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        title: assignment::title(assignment).into(),
        due_at_ms: dates.due_at_ms,
        lock_at_ms: dates.lock_at_ms,
        submitted,
        missing: !submitted && !uploading && !taking_quiz && dates.is_missing(settings, view.now_ms),
        has_draft: drafts::has_any(view.store, id, user_id)?,
        uploading,
        score: None,
        under_way: taking_quiz,
        late_work_waits: has_pending_late_work,
        tests: if submitted { summary::of_caller(view, &access.course.slug, assignment)? } else { None },
    }))
}

#[cfg(test)]
mod tests {
    use lectern_proto::internal::v1::{ExtensionRequestRecord, command::Body};
    use lectern_proto::{
        POINT,
        v1::{EnrollmentType, ExtensionState, GetHomeRequest, ThreadVisibility},
    };

    use crate::fixture::{Class, HOUR_MS};
    use crate::store::tables::Table;

    use super::*;

    fn home(class: &Class, who: &str) -> v1::GetHomeResponse {
        class.world.query(who, |view| get_home(view, &GetHomeRequest {})).unwrap()
    }

    fn due(class: &Class, who: &str) -> Vec<(String, bool, bool)> {
        home(class, who).due.into_iter().map(|item| (item.assignment_slug, item.submitted, item.missing)).collect()
    }

    fn set_grade(class: &mut Class, assignment: &str, user: &str, post: bool) {
        let (course, assignment) = ("cs101".to_owned(), assignment.to_owned());
        let request = v1::SetGradeRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            user: user.into(),
            score: 7 * POINT,
            ..v1::SetGradeRequest::default()
        };
        class.world.run::<v1::SetGradeResponse>("tom", Body::SetGrade(request)).unwrap();
        if post {
            let request = v1::PostGradesRequest { course, assignment, ..v1::PostGradesRequest::default() };
            class.world.run::<v1::PostGradesResponse>("ines", Body::PostGrades(request)).unwrap();
        }
    }

    /// The list also includes missing work that can still be submitted.
    #[test]
    fn due_work_is_sorted_soonest_first() {
        let mut class = Class::new();
        let now_ms = class.world.now_ms;
        let ada = class.ada.clone();
        let at = |hours: i64| Some(now_ms + hours * HOUR_MS);
        class.assignment("undated", 5, |settings| settings.due_at_ms = None);
        class.assignment("closing", 5, |settings| (settings.due_at_ms, settings.lock_at_ms) = (None, at(3)));
        class.assignment("later", 5, |settings| (settings.due_at_ms, settings.unlock_at_ms) = (at(48), at(24)));
        let soon = class.assignment("soon", 5, |_| {});
        class.assignment("missed", 5, |settings| settings.due_at_ms = at(-2));
        class.assignment("locked", 5, |settings| (settings.due_at_ms, settings.lock_at_ms) = (at(-2), at(-1)));
        class.assignment("unpublished", 5, |settings| settings.published = false);
        let done = class.assignment("done", 5, |settings| settings.due_at_ms = at(-3));
        class.submission(&done, &ada, 1, false);
        class.submission(&soon, &ada, 1, false);
        let expected = [
            ("missed", false, true),
            ("soon", true, false),
            ("closing", false, false),
            ("later", false, false),
            ("undated", false, false),
        ];
        assert_eq!(
            due(&class, "ada"),
            expected.map(|(slug, submitted, missing)| (slug.to_owned(), submitted, missing))
        );
        assert_eq!(due(&class, "tom"), [], "staff have no work due");
        class.set_course_state(CourseState::Completed);
        assert_eq!(due(&class, "ada"), [], "nothing is due any more");
    }

    #[test]
    fn excused_work_is_not_due() {
        let mut class = Class::new();
        class.assignment("hw1", 5, |_| {});
        class.assignment("hw2", 5, |_| {});
        class.set_override("hw1", "ada", v1::OverrideSettings { excused: true, ..v1::OverrideSettings::default() });
        assert_eq!(due(&class, "ada"), [("hw2".to_owned(), false, false)]);
        assert_eq!(due(&class, "bob").len(), 2);
    }

    #[test]
    fn quiz_in_progress_stays_listed_after_closing() {
        let mut class = Class::new();
        let closed = Some(class.world.now_ms - 1);
        let quiz = class.assignment("q1", 5, |settings| {
            settings.submission_types = vec![v1::SubmissionType::Quiz.into()];
            (settings.due_at_ms, settings.lock_at_ms) = (closed, closed);
        });
        let key = key2(&quiz, &class.ada);
        class.put_raw(Table::OpenQuizAttempts, key, 1_u32.to_be_bytes().into());
        assert_eq!(due(&class, "ada"), [("q1".to_owned(), false, false)]);
        assert!(home(&class, "ada").due[0].under_way, "the attempt is in progress");
        assert_eq!(due(&class, "bob"), []);
    }

    #[test]
    fn due_items_and_grades_are_capped() {
        let mut class = Class::new();
        for number in 0..25 {
            class.assignment(&format!("hw{number}"), 10, |_| {});
        }
        for number in 0..12 {
            class.world.now_ms += 1;
            set_grade(&mut class, &format!("hw{number}"), "ada", true);
        }
        let home = home(&class, "ada");
        assert_eq!(home.due.len(), 20);
        let latest: Vec<_> = home.grades.iter().map(|grade| &*grade.assignment_slug).collect();
        assert_eq!(latest[..3], ["hw11", "hw10", "hw9"]);
        assert_eq!((home.grades.len(), home.grades[0].score), (10, 7 * POINT));
        let course = &home.courses[0];
        assert_eq!((course.current_score, course.current_possible), (12 * 7 * POINT, 12 * 10 * POINT));
    }

    #[test]
    fn home_omits_unposted_grades() {
        let mut class = Class::new();
        class.assignment("hw1", 10, |_| {});
        set_grade(&mut class, "hw1", "ada", false);
        assert_eq!(home(&class, "ada").grades, []);
        assert_eq!(home(&class, "ada").courses[0].current_possible, 0);
        assert_eq!(home(&class, "ada").due[0].score, None, "the due list hides the unposted score");
        post_hw1_grades(&mut class);
        assert_eq!(home(&class, "ada").due[0].score, Some(7 * POINT), "the due list shows the posted score");
        assert_eq!(home(&class, "bob").due[0].score, None);
        assert_eq!(home(&class, "ada").grades.len(), 1);
        assert_eq!(home(&class, "bob").grades, []);
    }

    fn post_hw1_grades(class: &mut Class) {
        let request = v1::PostGradesRequest {
            course: "cs101".into(),
            assignment: "hw1".into(),
            ..v1::PostGradesRequest::default()
        };
        class.world.run::<v1::PostGradesResponse>("ines", Body::PostGrades(request)).unwrap();
    }

    #[test]
    fn pending_work_and_unread_items_are_counted() {
        let mut class = Class::new();
        let hw1 = class.assignment("hw1", 10, |_| {});
        let (ada, bob) = (class.ada.clone(), class.bob.clone());
        class.submission(&hw1, &ada, 1, false);
        class.submission(&hw1, &bob, 1, false);
        for state in [ExtensionState::Pending, ExtensionState::Pending, ExtensionState::Declined] {
            let id = class.world.id();
            let request = ExtensionRequestRecord { state: state.into(), ..ExtensionRequestRecord::default() };
            let key = key2(&class.course_id, &id);
            class.put(Table::ExtensionRequests, key.clone(), &request);
            if state == ExtensionState::Pending {
                class.put(Table::PendingExtensionRequests, key, &request);
            }
        }
        let announcement = v1::CreateAnnouncementRequest {
            course: "cs101".into(),
            title: "Welcome".into(),
            ..v1::CreateAnnouncementRequest::default()
        };
        class.world.run::<v1::CreateAnnouncementResponse>("ines", Body::CreateAnnouncement(announcement)).unwrap();
        let question = v1::CreateThreadRequest {
            course: "cs101".into(),
            title: "Why?".into(),
            body: "I wonder.".into(),
            visibility: ThreadVisibility::Private.into(),
            ..v1::CreateThreadRequest::default()
        };
        class.world.run::<v1::CreateThreadResponse>("ada", Body::CreateThread(question)).unwrap();

        let tom = home(&class, "tom").courses.remove(0);
        let waiting = (tom.needs_grading, tom.open_threads, tom.pending_extension_requests);
        assert_eq!(waiting, (2, 1, 2));
        assert_eq!((tom.unread_messages, tom.unread_announcements), (1, 1));
        assert_eq!(tom.my_type, u32::try_from(i32::from(EnrollmentType::Ta)).unwrap());
        let unread = |who: &str| home(&class, who).unread.into_iter().map(|item| item.title).collect::<Vec<_>>();
        assert_eq!(unread("tom"), ["Welcome", "Why?"]);
        assert_eq!(unread("bob"), ["Welcome"]);
        assert_eq!(home(&class, "bob").user.unwrap().username, "bob");
        let bob = home(&class, "bob").courses.remove(0);
        assert_eq!((bob.course_id, bob.state), (class.course_id.clone(), CourseState::Available.into()));
        let bob = home(&class, "bob").courses.remove(0);
        assert_eq!((bob.unread_messages, bob.unread_announcements), (0, 1), "private threads are not even counted");
        assert_eq!((bob.needs_grading, bob.open_threads, bob.pending_extension_requests), (0, 0, 0));
    }

    #[test]
    fn unpublished_course_is_hidden_from_students() {
        let mut class = Class::new();
        class.set_course_state(CourseState::Unpublished);
        assert_eq!(home(&class, "ada").courses, []);
        assert_eq!(home(&class, "tom").courses.len(), 1);
        assert_eq!(home(&class, "root").courses, []);
    }

    #[test]
    fn marking_as_read_requires_exactly_one_existing_item() {
        let mut class = Class::new();
        let id = class.world.id();
        let mut mark = |thread_number, announcement_id: &str| {
            let request = v1::MarkReadRequest {
                course: "cs101".into(),
                thread_number,
                announcement_id: announcement_id.into(),
                ..v1::MarkReadRequest::default()
            };
            class.world.run::<v1::MarkReadResponse>("ada", Body::MarkRead(request)).unwrap_err()
        };
        assert_eq!(mark(0, ""), "INVALID_ARGUMENT");
        assert_eq!(mark(1, &id), "INVALID_ARGUMENT");
        assert_eq!(mark(0, &id), "NOT_FOUND");
        assert_eq!(mark(0, "nonsense"), "NOT_FOUND");
        assert_eq!(mark(7, ""), "NOT_FOUND");
    }
}
