//! Limits sessions that sign in through an ssh gate to a student's rights.
//!
//! A gate can sign in any user who has a public key, so a compromised gate must not gain more access than students
//! have. A gate session therefore has no account-wide rights, and can't see the courses that the user teaches. The
//! session can only run the commands that the API contract marks with `gate: true`.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::TokenRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::EnrollmentType;

use crate::access::actor::Actor;
use crate::access::enrollment;
use crate::store::prelude::*;

/// The restrictions on a session that was signed in through an ssh gate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guest {
    /// The ids of the courses in which the user has a role other than student.
    hidden_courses: BTreeSet<String>,
    /// True if the gate authenticated the user by ssh key. Otherwise, the cluster authenticated the user itself.
    by_key: bool,
}

impl Guest {
    /// Returns the token's restrictions, or `None` if it wasn't issued through a gate.
    pub(crate) fn of(store: &dyn Store, token: &TokenRecord) -> StoreResult<Option<Self>> {
        if token.gate.is_none() {
            return Ok(None);
        }
        let enrollments = enrollment::of_user(store, token.user_id())?.into_iter();
        let others = enrollments.filter(|it| it.r#type() != EnrollmentType::Student);
        Ok(Some(Self { hidden_courses: others.map(|it| it.course_id).collect(), by_key: !token.ssh_key.is_empty() }))
    }
}

impl Actor {
    fn guest(&self) -> Option<&Guest> {
        if let Self::Person { guest, .. } = self { guest.as_ref() } else { None }
    }

    /// Returns true if the user signed in through an ssh gate.
    pub(crate) fn is_guest(&self) -> bool {
        self.guest().is_some()
    }

    /// Returns true if the course is hidden from this gate session, even though the user is enrolled in it.
    pub fn is_course_hidden(&self, course_id: &CourseId) -> bool {
        self.guest().is_some_and(|guest| guest.hidden_courses.contains(course_id))
    }
}

/// Refuses a command from a gate session if students don't need the command, or if it would grant access that outlasts
/// the connection.
pub(crate) fn require_allowed_command(actor: &Actor, body: &Body) -> Result<()> {
    let Some(guest) = actor.guest() else { return Ok(()) };
    match body {
        Body::AddSshKey(_) if guest.by_key => refuse(because::key_adds_no_key()),
        _ if body.rules().gate => Ok(()),
        _ => refuse(because::not_over_ssh()),
    }
}
