//! What the user is pointing at: a course, an assignment and a person.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

use crate::catalogue::Needs;
use crate::place::{ASSIGNMENT, COURSE, PERSON, Place, STUDENT};

/// The course, assignment and person under a screen's cursor. The [catalogue](crate::catalogue) acts on it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Selection {
    /// The course's slug, or empty.
    pub course: String,
    /// The assignment's slug, or empty.
    pub assignment: String,
    /// The selected member of the course. Anonymous work has none.
    pub person: Option<v1::PersonRef>,
    /// Whether that member is an active student.
    pub is_student: bool,
}

impl Selection {
    /// Selects a course.
    pub fn of_course(course: &str) -> Self {
        Self { course: course.into(), ..Self::default() }
    }

    /// Selects an assignment and its course.
    pub fn of_assignment(hw: &AssignmentRef) -> Self {
        Self::of_course(&hw.course).with_assignment(&hw.assignment)
    }

    /// Selects an assignment of the selected course.
    #[must_use]
    pub fn with_assignment(self, slug: &str) -> Self {
        Self { assignment: slug.into(), ..self }
    }

    /// Selects a student of the selected course, or nobody.
    #[must_use]
    pub fn with_student(self, student: Option<&v1::PersonRef>) -> Self {
        // The pseudonym of anonymous work is also its id. It means nothing outside that assignment.
        let student = student.filter(|student| student.user_id != student.username);
        Self { person: student.cloned(), is_student: student.is_some(), ..self }
    }

    /// Adds a place. If it is in another course, it replaces the whole selection.
    #[must_use]
    pub fn with_place(self, place: &Place) -> Self {
        let (course, name) = place.split();
        if name.is_empty() && !place.is(COURSE) {
            return Self::default();
        }

        let mut selection = if self.course == course { self } else { Self::of_course(course) };
        if place.is(ASSIGNMENT) {
            selection.assignment = name.into();
        } else if place.is(PERSON) {
            let person = v1::PersonRef { user_id: place.id.clone(), username: name.into(), name: place.title.clone() };
            selection.person = Some(person);
            selection.is_student = place.is(STUDENT);
        }
        selection
    }

    /// Returns the selected assignment.
    pub fn hw(&self) -> AssignmentRef {
        AssignmentRef::new(&self.course, &self.assignment)
    }

    /// Returns the selected person, for an entry that needs one.
    pub fn who(&self) -> v1::PersonRef {
        self.person.clone().unwrap_or_default()
    }

    /// Returns true if `place` is the selected course, assignment or person.
    pub(crate) fn contains(&self, place: &Place) -> bool {
        let (course, name) = place.split();
        let is_person = self.person.as_ref().is_some_and(|person| person.username == name);
        let is_part = (place.is(ASSIGNMENT) && self.assignment == name) || (place.is(PERSON) && is_person);
        self.course == course && (place.is(COURSE) || is_part)
    }

    /// Drops the parts that `needs` doesn't name.
    pub(crate) fn limited_to(&self, needs: Needs) -> Self {
        if !needs.course {
            return Self::default();
        }

        let mut selection = self.clone();
        if needs.assignment.is_none() {
            selection.assignment.clear();
        }
        if needs.given(self).person.is_none() {
            selection = selection.with_student(None);
        }
        selection
    }
}
