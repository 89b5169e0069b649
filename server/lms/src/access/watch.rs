//! Decides which users may receive an event, based on the enrolments at the time the event is sent.

use lectern_proto::v1::{CourseState, EnrollmentType, EventKind};

use crate::access::context::Event;
use crate::access::prelude::*;
use crate::access::{cases, enrollment, sections};
use crate::store::StoreError;

/// A group of watchers. Topics rule out most events without reading the state, and [`may_see`] decides on the others.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Topic {
    /// All watchers.
    Everybody,
    /// The administrators.
    Admins,
    /// The user with this id.
    User(String),
    /// Everybody who has an enrolment in the course with this id.
    Course(String),
    /// The staff of the course with this id.
    Staff(String),
}

impl Topic {
    /// Returns the topics that a user belongs to.
    pub fn of_user(store: &dyn Store, user_id: &UserId, admin: bool) -> Result<Vec<Self>, StoreError> {
        if admin {
            return Ok(vec![Self::Everybody, Self::Admins]);
        }
        let mut topics = vec![Self::Everybody, Self::User(user_id.into())];
        for course_id in enrollment::courses_of(store, user_id, usize::MAX)? {
            let enrollment = store.get(tables::Enrollments, (&course_id, user_id))?.unwrap_or_default();
            if matches!(enrollment.r#type(), EnrollmentType::Ta | EnrollmentType::Instructor) {
                topics.push(Self::Staff(course_id.to_string()));
            }
            topics.push(Self::Course(course_id.into()));
        }
        Ok(topics)
    }

    /// Returns topics that together include everybody who may see the event.
    pub fn of_event(event: &Event) -> Vec<Self> {
        let course_id = event.course_id.clone();
        match &event.audience {
            // A roster's event doesn't name the people who have just joined.
            Audience::Course if event.kind == EventKind::Enrollment => vec![Self::Everybody],
            Audience::Course | Audience::Examinees(_) => vec![Self::Admins, Self::Course(course_id)],
            Audience::Staff | Audience::StaffOf(_) => vec![Self::Admins, Self::Staff(course_id)],
            Audience::UserAndStaff(user) | Audience::Case { author: user, .. } => {
                vec![Self::Admins, Self::Staff(course_id), Self::User(user.clone())]
            }
            Audience::User(user) => vec![Self::Admins, Self::User(user.clone())],
            Audience::Admins => vec![Self::Admins],
        }
    }
}

/// Returns true if the user may receive `event`. `admin` must say whether the user is currently an administrator.
///
/// A course's events only go to users who can open the course. Only staff can open an unpublished course, and only
/// administrators can open a deleted one. As an exception, users always receive enrolment events addressed to them, so
/// that the client learns when its user joins or leaves a course.
pub fn may_see(store: &dyn Store, user_id: &UserId, admin: bool, event: &Event) -> Result<bool, StoreError> {
    let is_addressee = match &event.audience {
        Audience::Admins => return Ok(admin),
        Audience::Case { author, number } => {
            let thread = store.get(tables::Threads, (event.course_id(), *number))?.unwrap_or_default();
            let as_private = Event { audience: Audience::UserAndStaff(author.clone()), ..event.clone() };
            return Ok(cases::may_read(store, &thread, user_id, admin)? != Some(false)
                && may_see(store, user_id, admin, &as_private)?);
        }
        Audience::User(user) | Audience::UserAndStaff(user) => user == user_id,
        Audience::Course | Audience::Examinees(_) | Audience::Staff | Audience::StaffOf(_) => false,
    };
    if event.course_id.is_empty() || event.kind == EventKind::Enrollment {
        if is_addressee {
            return Ok(true);
        }
        if event.course_id.is_empty() {
            return Ok(admin && !matches!(event.audience, Audience::User(_)));
        }
    }
    let (staff, member) = membership(store, user_id, admin, event)?;
    Ok(match &event.audience {
        Audience::Course => member,
        Audience::Examinees(assignment_id) => {
            let attempts = (AssignmentId::new(assignment_id), user_id);
            staff || (member && store.contains_prefix(tables::QuizAttempts, attempts)?)
        }
        Audience::Staff | Audience::StaffOf(_) => staff,
        Audience::UserAndStaff(_) => staff || (is_addressee && member),
        Audience::User(_) => is_addressee && member,
        Audience::Admins | Audience::Case { .. } => admin,
    })
}

/// Returns `(staff, member)` for the event's course. `staff` is true if the user is staff and can see the student that
/// the event is about. `member` is true if the user can open the course.
fn membership(store: &dyn Store, user_id: &UserId, admin: bool, event: &Event) -> Result<(bool, bool), StoreError> {
    if admin {
        return Ok((true, true));
    }
    let course_id = event.course_id();
    let enrollment = store.get(tables::Enrollments, (course_id, user_id))?;
    let Some(enrollment) = enrollment else { return Ok((false, false)) };
    if !enrollment::grants_access(&enrollment) {
        return Ok((false, false));
    }
    let has_staff_role = matches!(enrollment.r#type(), EnrollmentType::Ta | EnrollmentType::Instructor);
    let staff = match &event.audience {
        Audience::UserAndStaff(student) | Audience::StaffOf(student) => {
            has_staff_role && sections::sees(store, &enrollment, UserId::new(student))?
        }
        Audience::Course
        | Audience::Examinees(_)
        | Audience::Staff
        | Audience::User(_)
        | Audience::Admins
        | Audience::Case { .. } => has_staff_role,
    };
    let course = store.get(tables::Courses, course_id)?;
    Ok(match course.unwrap_or_default().state() {
        CourseState::Available | CourseState::Completed => (staff, true),
        CourseState::Unpublished => (staff, has_staff_role),
        CourseState::Deleted | CourseState::Unspecified => (false, false),
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::internal::v1::EnrollmentRecord;
    use lectern_proto::v1::EnrollmentState;

    use super::*;
    use crate::fixture::Class;

    fn event(class: &Class, kind: EventKind, audience: Audience) -> Event {
        Event { index: 9, kind, course_id: class.course_id.clone(), id: "x".into(), at_ms: 0, audience }
    }

    /// Returns the usernames of the users who may see the event.
    fn recipients(class: &Class, event: &Event) -> Vec<&'static str> {
        let sees = |username: &str| {
            let id = class.world.user_id(username);
            let sees = may_see(&class.world.store, &id, username == "root", event).unwrap();
            let topics = Topic::of_user(&class.world.store, &id, username == "root").unwrap();
            let is_routed = Topic::of_event(event).iter().any(|topic| topics.contains(topic));
            assert!(is_routed || !sees, "no topic brings {event:?} to {username}");
            sees
        };
        ["ada", "bob", "tom", "ines", "eve", "root"].into_iter().filter(|username| sees(username)).collect()
    }

    #[test]
    fn events_reach_only_their_audience() {
        let class = Class::new();
        let ada = class.ada.clone();
        let grade = |audience| event(&class, EventKind::Grade, audience);
        assert_eq!(recipients(&class, &grade(Audience::Course)), ["ada", "bob", "tom", "ines", "root"]);
        assert_eq!(recipients(&class, &grade(Audience::Staff)), ["tom", "ines", "root"]);
        assert_eq!(recipients(&class, &grade(Audience::UserAndStaff(ada.clone()))), ["ada", "tom", "ines", "root"]);
        assert_eq!(recipients(&class, &grade(Audience::User(ada))), ["ada"]);
        assert_eq!(recipients(&class, &grade(Audience::Admins)), ["root"]);
    }

    /// Only staff get events from an unpublished course, and only administrators from a deleted one.
    #[test]
    fn course_state_restricts_event_recipients() {
        let mut class = Class::new();
        let ada = class.ada.clone();
        let posted = event(&class, EventKind::Grade, Audience::UserAndStaff(ada));
        let course = event(&class, EventKind::Course, Audience::Course);
        class.set_course_state(CourseState::Unpublished);
        assert_eq!(recipients(&class, &posted), ["tom", "ines", "root"]);
        assert_eq!(recipients(&class, &course), ["tom", "ines", "root"]);
        class.set_course_state(CourseState::Deleted);
        assert_eq!(recipients(&class, &course), ["root"]);
    }

    #[test]
    fn removed_student_gets_only_enrollment_event() {
        let mut class = Class::new();
        let (course_id, ada) = (class.course_id.clone(), class.ada.clone());
        let key = (CourseId::new(&course_id), UserId::new(&ada));
        let mut enrollment: EnrollmentRecord = class.world.store.get(tables::Enrollments, key).unwrap().unwrap();
        enrollment.set_state(EnrollmentState::Deleted);
        class.put(Table::Enrollments, tables::Enrollments.key(key), &enrollment);
        let ended = event(&class, EventKind::Enrollment, Audience::UserAndStaff(ada.clone()));
        assert_eq!(recipients(&class, &ended), ["ada", "tom", "ines", "root"]);
        let grade = event(&class, EventKind::Grade, Audience::UserAndStaff(ada));
        assert_eq!(recipients(&class, &grade), ["tom", "ines", "root"]);
        assert_eq!(
            recipients(&class, &event(&class, EventKind::Thread, Audience::Course)),
            ["bob", "tom", "ines", "root"]
        );
    }

    #[test]
    fn account_events_reach_user_or_admins() {
        let class = Class::new();
        let account = |audience| Event { course_id: String::new(), ..event(&class, EventKind::Account, audience) };
        assert_eq!(recipients(&class, &account(Audience::User(class.bob.clone()))), ["bob"]);
        assert_eq!(recipients(&class, &account(Audience::Admins)), ["root"]);
        assert_eq!(recipients(&class, &account(Audience::UserAndStaff(class.bob.clone()))), ["bob", "root"]);
    }
}
