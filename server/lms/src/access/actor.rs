//! The caller of a command or query (`Actor`), and their permissions in a course (`CourseAccess`).

use std::sync::Arc;

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, TokenRecord, UserRecord};
use lectern_proto::v1::{AccountRights, CourseState, EnrollmentState, EnrollmentType, User, UserState};

use crate::access::delegation::Delegation;
use crate::access::enrollment;
use crate::access::gate::Guest;
use crate::store::prelude::*;
use crate::store::refusal::{Failure, Reason};

/// The caller of a command or query.
#[derive(Clone, Debug, PartialEq)]
pub enum Actor {
    /// A user, authenticated by a token that was valid at the time of the call.
    Person {
        /// The user's account.
        user: Box<User>,
        /// The id of the token that authenticated the user.
        token_id: Vec<u8>,
        /// Set if a tutor is calling on the user's behalf with a delegation token.
        delegation: Option<Delegation>,
        /// The restrictions that apply if the user signed in through an ssh gate.
        guest: Option<Guest>,
    },
    /// A cluster operator, identified by name. Operators have no account and no permissions in any course.
    Operator(String),
    /// An unauthenticated caller, as in sign-in and account activation requests.
    Nobody,
    /// The cluster itself, for internal commands: advancing time and bootstrapping, for example.
    System,
}

impl Actor {
    /// Authenticates a user by `token_id`. Refuses if the token is unknown, revoked or expired at `now_ms`, or if the
    /// account is not active.
    pub fn by_token(store: &dyn Store, token_id: &[u8], now_ms: i64) -> Result<Self> {
        let token: Arc<TokenRecord> = match store.get_shared(tables::Tokens, token_id)? {
            Some(token) => token,
            None => return refuse(because::token_unknown()),
        };
        if token.expires_at_ms <= now_ms {
            return refuse(because::token_expired());
        }
        let record: Option<Arc<UserRecord>> = store.get_shared(tables::Users, token.user_id())?;
        let user = record.and_then(|record| record.user.clone()).unwrap_or_default();
        match user.state() {
            UserState::Active => {
                let guest = Guest::of(store, &token)?;
                Ok(Self::Person { user: Box::new(user), token_id: token.token_id.clone(), delegation: None, guest })
            }
            _ => refuse(because::suspended()),
        }
    }

    /// Returns the user's account. Refuses if the actor is not a signed-in user.
    pub fn user(&self) -> Result<&User> {
        match self {
            Self::Person { user, .. } => Ok(user),
            Self::Operator(_) | Self::Nobody | Self::System => refuse(because::not_signed_in()),
        }
    }

    /// Returns the user's id, or an empty string if the actor is not a user.
    pub fn user_id(&self) -> &UserId {
        match self {
            Self::Person { user, .. } => user.id(),
            Self::Operator(_) | Self::Nobody | Self::System => UserId::EMPTY,
        }
    }

    /// Returns the operator's name, or an empty string if the actor is not an operator.
    pub fn operator(&self) -> &str {
        if let Self::Operator(name) = self { name } else { "" }
    }

    /// Returns the actor's account-wide rights. A user has none when acting through a delegation token or an ssh gate.
    pub fn rights(&self) -> AccountRights {
        match self {
            Self::Person { delegation: Some(_), .. }
            | Self::Person { guest: Some(_), .. }
            | Self::Operator(_)
            | Self::Nobody => AccountRights::default(),
            Self::Person { user, .. } => user.rights.unwrap_or_default(),
            Self::System => {
                AccountRights { admin: true, course_creator: true, operator: true, ..AccountRights::default() }
            }
        }
    }

    /// Refuses unless the actor is a tutor.
    pub fn require_tutor(&self) -> Result<()> {
        if self.rights().tutor { Ok(()) } else { refuse(because::not_a_tutor()) }
    }

    /// Refuses unless the actor is a runner.
    pub fn require_runner(&self) -> Result<()> {
        if self.rights().runner { Ok(()) } else { refuse(because::not_a_runner()) }
    }

    /// Refuses unless the actor is an administrator.
    pub fn require_admin(&self) -> Result<()> {
        if self.rights().admin { Ok(()) } else { refuse(because::not_an_administrator()) }
    }
}

/// The role required to make a change in a course. Administrators count as instructors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// Students enrolled in the course.
    Student,
    /// Instructors and teaching assistants.
    Staff,
    /// Instructors only, without teaching assistants.
    Instructor,
}

/// A course, together with one user's enrolment and permissions in it.
#[derive(Clone, Debug, PartialEq)]
pub struct CourseAccess {
    /// The course's record.
    pub course: CourseRecord,
    /// The user's enrolment, if it grants access. Active enrolments grant access. Students who completed the course
    /// keep read access, and students who left the course can still read their own work.
    pub enrollment: Option<EnrollmentRecord>,
    /// True if the user is an administrator.
    pub admin: bool,
}

impl CourseAccess {
    /// Looks up a course by slug or id, and returns the actor's access to it.
    ///
    /// Refuses with `NOT_FOUND` if the actor may not know that the course exists. Only administrators and enrolled
    /// users can see a course, and only staff can see an unpublished one.
    pub fn open(store: &dyn Store, actor: &Actor, course: &str) -> Result<Self> {
        let user = actor.user()?;
        let not_found = || because::no_course_of_yours(&course);
        let course = Self::find(store, actor, course)?.ok_or_else(not_found)?;
        let mut access = Self::from_record(store, user.id(), actor.rights().admin, course)?;
        let visible = match access.course.state() {
            CourseState::Deleted => false,
            CourseState::Unpublished => access.is_staff(),
            _ => access.admin || access.enrollment.is_some(),
        };
        if !visible {
            return Err(not_found().into());
        }

        if actor.is_previewing() {
            access.require_staff()?;
            if let Some(enrollment) = &mut access.enrollment {
                enrollment.set_type(EnrollmentType::Student);
            }
        }
        Ok(access)
    }

    /// Like `open`, but also admits students who have left the course. Use it for reading the caller's own work.
    pub fn open_own(store: &dyn Store, actor: &Actor, course: &str) -> Result<Self> {
        let opened = Self::open(store, actor, course);
        if matches!(&opened, Err(Failure::Refused(refusal)) if refusal.reason == Reason::NotFound)
            && let Some(found) = Self::find(store, actor, course)?
            && let Some(access) = Self::for_former_student(store, actor.user_id(), found)?
        {
            return Ok(access);
        }
        opened
    }

    pub(crate) fn find(store: &dyn Store, actor: &Actor, slug_or_id: &str) -> Result<Option<CourseRecord>> {
        let is_accessible = |id: &CourseId| actor.delegation_allows_course(id) && !actor.is_course_hidden(id);
        Ok(lookup::course(store, slug_or_id)?.filter(|course| is_accessible(course.id())))
    }

    /// For a student who has left the course, returns access that covers only the student's own work. Returns `None`
    /// for anyone else.
    pub(crate) fn for_former_student(
        store: &dyn Store,
        user_id: &UserId,
        course: CourseRecord,
    ) -> Result<Option<Self>> {
        let is_published = matches!(course.state(), CourseState::Available | CourseState::Completed);
        let enrollment = enrollment::find(store, course.id(), user_id)?;
        let left = enrollment.filter(|enrollment| is_published && enrollment::has_left(enrollment));
        Ok(left.map(|enrollment| Self { course, enrollment: Some(enrollment), admin: false }))
    }

    /// Returns the access of `user_id` to an already loaded course. Doesn't check whether the user may see the course.
    pub fn from_record(store: &dyn Store, user_id: &UserId, admin: bool, course: CourseRecord) -> Result<Self> {
        let enrollment = store.get(tables::Enrollments, (course.id(), user_id))?;
        let enrollment = enrollment.filter(enrollment::grants_access);
        Ok(Self { course, enrollment, admin })
    }

    /// Returns the user's enrolment type, or `Unspecified` if they aren't enrolled.
    pub fn enrollment_type(&self) -> EnrollmentType {
        self.enrollment.as_ref().map_or(EnrollmentType::Unspecified, EnrollmentRecord::r#type)
    }

    /// Returns true if the user is an instructor or administrator.
    pub fn is_instructor(&self) -> bool {
        self.admin || self.enrollment_type() == EnrollmentType::Instructor
    }

    /// Returns true if the user is an instructor, teaching assistant or administrator.
    pub fn is_staff(&self) -> bool {
        self.is_instructor() || self.enrollment_type() == EnrollmentType::Ta
    }

    /// Returns true if the user has completed the course, which makes it read-only for them. The course may still be
    /// running for others.
    pub fn has_completed(&self) -> bool {
        self.enrollment.as_ref().is_some_and(|enrollment| enrollment.state() == EnrollmentState::Completed)
    }

    /// Returns true if the user is a student who has left the course. Such students can only read their own work.
    pub fn has_left(&self) -> bool {
        self.enrollment.as_ref().is_some_and(enrollment::has_left)
    }

    /// Returns true if the user is a student, including one who has completed the course.
    pub fn is_student(&self) -> bool {
        self.enrollment_type() == EnrollmentType::Student
    }

    /// Refuses unless the user is an instructor or administrator.
    pub fn require_instructor(&self) -> Result<()> {
        if self.is_instructor() {
            return Ok(());
        }
        refuse(because::not_an_instructor(&self.course.slug))
    }

    /// Refuses unless the user is an instructor, teaching assistant or administrator.
    pub fn require_staff(&self) -> Result<()> {
        if self.is_staff() {
            return Ok(());
        }
        refuse(because::not_staff(&self.course.slug))
    }

    /// Refuses unless the user is a student in the course.
    pub fn require_student(&self) -> Result<()> {
        if self.is_student() {
            return Ok(());
        }
        refuse(because::not_a_student(&self.course.slug))
    }

    /// Refuses if the course is read-only, because it has ended or because this user has completed it.
    pub fn require_open(&self) -> Result<()> {
        if self.course.state() == CourseState::Completed {
            return refuse(because::course_completed(&self.course.slug));
        }
        if self.has_completed() {
            return refuse(because::you_completed_the_course(&self.course.slug));
        }
        Ok(())
    }
}
