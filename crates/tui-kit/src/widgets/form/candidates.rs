//! What a picker offers. Each list comes from a read that the user can make anyway, so the server decides who sees what.

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EnrollmentType, EventKind};

use crate::text;

/// One thing that can be picked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The username or short name, which becomes the field's value.
    pub(super) name: String,
    /// The id, by which stored settings may refer to it.
    id: String,
    title: String,
    /// The words of the title and the name, without case and accents.
    words: Vec<String>,
}

impl Candidate {
    /// Creates a candidate with its short name, its id and the name that people see.
    pub fn new(name: &str, id: &str, title: &str) -> Self {
        let folded = text::folded(&format!("{title} {name}"));
        let parts = folded.split(|c: char| !c.is_alphanumeric());
        let words = folded.split_whitespace().chain(parts).map(str::to_owned).collect();
        Self { name: name.to_owned(), id: id.to_owned(), title: text::clean(title), words }
    }

    /// Creates the candidate for a person.
    pub fn person(person: &v1::PersonRef) -> Self {
        Self::new(&person.username, &person.user_id, &person.name)
    }

    /// Creates the candidate for an assignment group.
    pub fn group(group: &v1::AssignmentGroup) -> Self {
        Self::new(&group.slug, &group.group_id, group.settings.as_ref().map_or("", |it| &it.name))
    }

    /// Creates the candidate for an assignment.
    pub fn assignment(assignment: &v1::Assignment) -> Self {
        Self::new(&assignment.slug, &assignment.assignment_id, assignment.settings.as_ref().map_or("", |it| &it.title))
    }

    /// Returns true if a field's value refers to this candidate.
    pub(super) fn is(&self, value: &str) -> bool {
        self.name == value || self.id == value
    }

    /// Returns true if each of the folded words starts one of this candidate's.
    pub(super) fn matches(&self, folded: &str) -> bool {
        folded.split_whitespace().all(|typed| self.words.iter().any(|word| word.starts_with(typed)))
    }

    /// Returns true if each typed word starts a word of the title.
    pub(super) fn title_matches(&self, typed: &str) -> bool {
        let title = text::folded(&self.title);
        let starts_word = |typed: &str| title.split([' ', '-']).any(|word| word.starts_with(typed));
        text::folded(typed).split_whitespace().all(starts_word)
    }

    pub(super) fn has_title(&self, typed: &str) -> bool {
        text::folded(&self.title) == text::folded(typed)
    }

    /// Returns the title with the short name, such as `Ada Lovelace (ada)`.
    pub(super) fn label(&self) -> String {
        let name = text::clean(&self.name);
        if self.title.is_empty() {
            name
        } else if self.title.eq_ignore_ascii_case(&name) {
            self.title.clone()
        } else {
            format!("{} ({name})", self.title)
        }
    }
}

/// The kinds of things that are picked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The course's students. Inactive ones are included, or their username could match the start of another's name.
    Students,
    /// The course's active instructors and teaching assistants.
    Staff,
    /// The people of the other courses that the user teaches.
    KnownPeople,
    /// All accounts for an administrator, and the known people for anybody else.
    Accounts,
    /// The course's sections.
    Sections,
    /// The course's assignment groups.
    Groups,
    /// The course's team sets.
    TeamSets,
    /// The course's assignments.
    Assignments,
    /// The course's groups and assignments.
    GroupsAndAssignments,
    /// The assignments of the other courses that the user teaches, as `course/assignment`.
    OtherAssignments,
}

impl Kind {
    /// Returns the query for these things in the course with this slug.
    pub fn of(self, course: &str) -> Candidates {
        Candidates { kind: self, course: course.to_owned() }
    }

    /// Returns those of a course's members who are of this kind.
    pub fn people(self, members: &[v1::Enrollment]) -> Vec<Candidate> {
        let is_wanted = |member: &&v1::Enrollment| match self {
            Self::Students => member.r#type() == EnrollmentType::Student,
            Self::Staff => {
                matches!(member.r#type(), EnrollmentType::Ta | EnrollmentType::Instructor)
                    && member.state() == v1::EnrollmentState::Active
            }
            _ => true,
        };
        by_title(members.iter().filter(is_wanted).filter_map(|it| it.person.as_ref()).map(Candidate::person).collect())
    }
}

/// The query for a picker's list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidates {
    /// What is listed.
    pub kind: Kind,
    /// The course's slug. It is empty for a form outside any course.
    pub course: String,
}

impl Query for Candidates {
    type Output = Vec<Candidate>;
    /// A list that changed while it is open would move the highlight to somebody else.
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Vec<Candidate>> {
        let course = self.course.clone();
        Ok(match self.kind {
            Kind::Students | Kind::Staff => self.kind.people(&members(course, session).await?),
            Kind::KnownPeople => self.known_people(session).await?,
            Kind::Accounts => self.accounts(session).await?,
            Kind::Sections => {
                let sections = session.call(v1::ListSectionsRequest { course }).await?.sections;
                sections.iter().map(|it| Candidate::new(&it.name, &it.section_id, "")).collect()
            }
            Kind::TeamSets => {
                let sets = session.call(v1::ListTeamSetsRequest { course }).await?.team_sets;
                sets.iter().map(|it| Candidate::new(&it.name, &it.set_id, "")).collect()
            }
            Kind::Groups => groups(course, session).await?,
            Kind::Assignments => assignments(course, session).await?,
            Kind::GroupsAndAssignments => {
                [groups(course.clone(), session).await?, assignments(course, session).await?].concat()
            }
            Kind::OtherAssignments => self.other_assignments(session).await?,
        })
    }
}

impl Candidates {
    async fn other_courses(&self, session: &Session) -> Result<Vec<String>> {
        let courses = session.list(v1::ListCoursesRequest::default()).await?;
        let taught = courses.into_iter().filter(|it| it.my_type() == EnrollmentType::Instructor);
        Ok(taught.map(|it| it.slug).filter(|slug| *slug != self.course).collect())
    }

    async fn known_people(&self, session: &Session) -> Result<Vec<Candidate>> {
        let mut all = Vec::new();
        for course in self.other_courses(session).await? {
            all.extend(members(course, session).await?);
        }
        Ok(Kind::KnownPeople.people(&all))
    }

    async fn accounts(&self, session: &Session) -> Result<Vec<Candidate>> {
        let me = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
        if !me.rights.unwrap_or_default().admin {
            return self.known_people(session).await;
        }

        let users = session.list(v1::ListUsersRequest::default()).await?;
        Ok(by_title(users.iter().map(|it| Candidate::new(&it.username, &it.user_id, &it.name)).collect()))
    }

    async fn other_assignments(&self, session: &Session) -> Result<Vec<Candidate>> {
        let mut all = Vec::new();
        for course in self.other_courses(session).await? {
            let found = assignments(course.clone(), session).await?;
            all.extend(found.iter().map(|it| Candidate::new(&format!("{course}/{}", it.name), &it.id, &it.title)));
        }
        Ok(all)
    }
}

async fn members(course: String, session: &Session) -> Result<Vec<v1::Enrollment>> {
    session.list(v1::ListEnrollmentsRequest { course, ..Default::default() }).await
}

async fn groups(course: String, session: &Session) -> Result<Vec<Candidate>> {
    Ok(session.call(v1::GetGradingPolicyRequest { course }).await?.groups.iter().map(Candidate::group).collect())
}

async fn assignments(course: String, session: &Session) -> Result<Vec<Candidate>> {
    let mut all = session.list(v1::ListAssignmentsRequest { course, ..Default::default() }).await?;
    all.sort_by_key(|it| it.settings.as_ref().and_then(|settings| settings.due_at_ms).unwrap_or(i64::MAX));
    Ok(all.iter().map(Candidate::assignment).collect())
}

/// Sorts people by name, and lists each once.
fn by_title(mut people: Vec<Candidate>) -> Vec<Candidate> {
    people.sort_by_cached_key(|it| (text::folded(&it.title), it.name.clone()));
    people.dedup();
    people
}
