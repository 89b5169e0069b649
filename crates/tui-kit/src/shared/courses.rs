//! Builds the rows of the course list on the home screen. Current courses come first, and past courses collapse into
//! one row. If a course can't be opened, its row says why.

use lectern_proto::v1;

use crate::text;

/// A row in the course list.
#[derive(Clone, Debug, PartialEq)]
pub enum CourseRow {
    /// A course that can be opened.
    Open(Box<v1::HomeCourse>),
    /// A course that can't be opened, because the user is only invited or their enrolment is inactive.
    Closed(v1::ClosedCourse),
    /// The row that expands or collapses the past courses.
    Past {
        /// The number of past courses.
        count: usize,
        /// Whether the past courses are listed below this row.
        unfolded: bool,
    },
}

impl CourseRow {
    /// Returns the course's slug, or an empty string for the `Past` row.
    pub fn slug(&self) -> &str {
        match self {
            Self::Open(course) => &course.slug,
            Self::Closed(course) => &course.slug,
            Self::Past { .. } => "",
        }
    }

    /// Returns the name to show in the list: the course's slug, or `past`.
    pub fn name(&self) -> &str {
        if let Self::Past { .. } = self { "past" } else { self.slug() }
    }

    /// Returns the course if it can be opened.
    pub fn course(&self) -> Option<&v1::HomeCourse> {
        if let Self::Open(course) = self { Some(course) } else { None }
    }

    /// Returns the course if this row is an invitation.
    pub fn invitation(&self) -> Option<&v1::ClosedCourse> {
        match self {
            Self::Closed(course) if course.state() == v1::EnrollmentState::Invited => Some(course),
            _ => None,
        }
    }

    /// Returns the course's title. For the `Past` row, returns a count such as `3 past courses`.
    pub fn title(&self) -> String {
        match self {
            Self::Open(course) => course.title.clone(),
            Self::Closed(course) => course.title.clone(),
            Self::Past { count, .. } => text::count(*count as u64, "past course"),
        }
    }

    /// Returns the name of the course's term, or an empty string if there is none.
    pub fn term(&self) -> &str {
        self.course().and_then(|course| course.term.as_ref()).map_or("", |term| &term.name)
    }

    /// Returns a one-word status, such as `invited`. Empty for ordinary courses.
    pub fn note(&self) -> &'static str {
        match self {
            Self::Closed(_) if self.invitation().is_some() => "invited",
            Self::Closed(_) => "inactive",
            Self::Past { unfolded: false, .. } => "folded",
            Self::Open(course) if course.state() == v1::CourseState::Unpublished => "unpublished",
            Self::Past { unfolded: true, .. } | Self::Open(_) => "",
        }
    }
}

/// Returns the rows in display order: invitations, then current, upcoming, inactive and past courses. Past courses are
/// listed individually only if `unfolded` is true or there are no other rows.
pub fn rows(home: &v1::GetHomeResponse, unfolded: bool) -> Vec<CourseRow> {
    let (past, current): (Vec<_>, Vec<_>) = home.courses.iter().partition(|course| is_past(course, home.now_ms));
    let (invited, inactive): (Vec<_>, Vec<_>) =
        home.closed.iter().partition(|course| course.state() == v1::EnrollmentState::Invited);
    let mut rows: Vec<CourseRow> = invited.into_iter().cloned().map(CourseRow::Closed).collect();
    rows.extend(sorted_rows(current, |course| term_start(course).filter(|starts| *starts > home.now_ms)));
    rows.extend(inactive.into_iter().cloned().map(CourseRow::Closed));
    if past.is_empty() {
        return rows;
    }
    let only_past = rows.is_empty();
    if !only_past {
        rows.push(CourseRow::Past { count: past.len(), unfolded });
    }
    if only_past || unfolded {
        rows.extend(sorted_rows(past, |course| std::cmp::Reverse(term_start(course))));
    }
    rows
}

fn sorted_rows<K: Ord>(mut courses: Vec<&v1::HomeCourse>, key: impl Fn(&v1::HomeCourse) -> K) -> Vec<CourseRow> {
    courses.sort_by_key(|course| key(course));
    courses.into_iter().map(|course| CourseRow::Open(Box::new(course.clone()))).collect()
}

fn term_start(course: &v1::HomeCourse) -> Option<i64> {
    course.term.as_ref().and_then(|term| term.starts_at_ms)
}

/// Returns true if the course's term has ended, the course's state is `Completed`, or this user has finished the
/// course.
fn is_past(course: &v1::HomeCourse, now_ms: i64) -> bool {
    let ends = course.term.as_ref().and_then(|term| term.ends_at_ms);
    course.done || course.state() == v1::CourseState::Completed || ends.is_some_and(|ends| ends < now_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn course(slug: &str, term: Option<(i64, i64)>) -> v1::HomeCourse {
        let term = term.map(|(starts, ends)| v1::Term {
            starts_at_ms: Some(starts),
            ends_at_ms: Some(ends),
            ..v1::Term::default()
        });
        let state = v1::CourseState::Available.into();
        v1::HomeCourse { slug: slug.into(), term, state, ..v1::HomeCourse::default() }
    }

    fn row_names(home: &v1::GetHomeResponse, unfolded: bool) -> Vec<String> {
        let name = |row: &CourseRow| if row.slug().is_empty() { row.title() } else { row.slug().to_owned() };
        rows(home, unfolded).iter().map(name).collect()
    }

    #[test]
    fn sorts_courses_and_folds_past_ones() {
        let closed = |slug: &str, state: v1::EnrollmentState| v1::ClosedCourse {
            slug: slug.into(),
            state: state.into(),
            ..v1::ClosedCourse::default()
        };
        let mut home = v1::GetHomeResponse {
            now_ms: 50,
            courses: vec![
                course("next", Some((60, 99))),
                course("long-ago", Some((0, 9))),
                course("now", Some((40, 60))),
                course("last", Some((20, 39))),
                course("always", None),
                v1::HomeCourse { done: true, ..course("done", Some((40, 60))) },
            ],
            closed: vec![
                closed("rests", v1::EnrollmentState::Inactive),
                closed("invited", v1::EnrollmentState::Invited),
            ],
            ..v1::GetHomeResponse::default()
        };
        let expected = ["invited", "now", "always", "next", "rests", "3 past courses"];
        assert_eq!(row_names(&home, false), expected);
        assert_eq!(row_names(&home, true)[6..], ["done", "last", "long-ago"]);
        let hidden = v1::HomeCourse { state: v1::CourseState::Unpublished.into(), ..course("hidden", None) };
        assert_eq!(CourseRow::Open(Box::new(hidden)).note(), "unpublished");
        home.courses.retain(|course| course.slug == "last");
        home.closed.clear();
        assert_eq!(row_names(&home, false), ["last"], "a lone past course is not folded");
    }
}
