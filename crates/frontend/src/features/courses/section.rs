//! Filters a command's list by course section, such as one lab group.
//!
//! The filtering is done by the client, so it works for every list.

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use lectern_client::{Code, Reason};
use lectern_proto::v1;

use crate::features::coursework::assignment;
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session};
use crate::text;

/// A section and its members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section {
    /// The section's name.
    pub name: String,
    user_ids: BTreeSet<String>,
}

impl Section {
    /// Returns the course sections that have students, ordered by name. A TA whose access is limited to certain
    /// sections counts as a member of those sections.
    pub fn all(members: &[v1::Enrollment]) -> Vec<Self> {
        let (mut user_ids, mut with_students) = (BTreeMap::<&String, BTreeSet<String>>::new(), BTreeSet::new());
        for member in members {
            let Some(person) = &member.person else { continue };
            for name in [&member.section].into_iter().chain(&member.more_sections).chain(&member.only_sections) {
                user_ids.entry(name).or_default().insert(person.user_id.clone());
                if member.r#type() == v1::EnrollmentType::Student {
                    with_students.insert(name);
                }
            }
        }
        let sections = user_ids.into_iter().filter(|(name, _)| with_students.contains(name));
        sections.map(|(name, user_ids)| Self { name: name.clone(), user_ids }).collect()
    }

    /// Returns true if the person is a member.
    pub fn contains(&self, person: Option<&v1::PersonRef>) -> bool {
        person.is_some_and(|person| self.user_ids.contains(&person.user_id))
    }

    fn is_in_audience(&self, sections: &[String]) -> bool {
        sections.is_empty() || sections.contains(&self.name)
    }
}

/// A list row that can be filtered by course section.
pub trait InSection {
    /// Returns true if the row concerns the section.
    fn is_in(&self, section: &Section) -> bool;
}

macro_rules! about_person {
    ($($row:ident . $person:ident),* $(,)?) => {
        $(impl InSection for v1::$row {
            fn is_in(&self, section: &Section) -> bool {
                section.contains(self.$person.as_ref())
            }
        })*
    };
}

about_person! {
    Access.student, Check.student, Enrollment.person, ExtensionRequest.requester, GradebookRow.student,
    Opening.student, QuizAttempt.student, StudentAdmission.student, StudentAllowances.student,
    SubmissionSummary.submitter, Thread.author, TimeRequest.student,
}

impl InSection for v1::Override {
    fn is_in(&self, section: &Section) -> bool {
        self.section == section.name || section.contains(self.student.as_ref())
    }
}

impl InSection for v1::Team {
    fn is_in(&self, section: &Section) -> bool {
        self.members.iter().any(|member| section.contains(Some(member)))
    }
}

impl InSection for v1::Assignment {
    fn is_in(&self, section: &Section) -> bool {
        self.settings.as_ref().is_none_or(|settings| section.is_in_audience(&settings.sections))
    }
}

impl InSection for v1::Announcement {
    fn is_in(&self, section: &Section) -> bool {
        section.is_in_audience(&self.sections)
    }
}

/// The `--section` option of a list.
#[derive(Args, Clone, Debug, Default)]
pub struct SectionArg {
    /// Only this section (for staff).
    #[arg(long, value_name = "NAME")]
    pub section: Option<String>,
}

impl SectionArg {
    /// Fetches the section named by `--section`, with its members. Returns `None` if `--section` wasn't given.
    pub async fn load(&self, course: &str, session: &Session) -> Result<Option<Section>> {
        let Some(typed) = self.section.as_deref().map(str::trim) else { return Ok(None) };
        let known = session.call(v1::ListSectionsRequest { course: course.into() }).await?.sections;
        let by_id = || known.iter().find(|it| !typed.is_empty() && it.sis_section_id == typed);
        let Some(found) = known.iter().find(|it| it.name == typed).or_else(by_id) else {
            let names: Vec<&str> = known.iter().map(|it| it.name.as_str()).collect();
            let message = format!("{course} has no section `{typed}`; choose one of: {}", names.join(", "));
            return Err(Error::refused(Code::NotFound, Reason::NotFound, text::clean(&message)));
        };
        let request = v1::ListEnrollmentsRequest::of(course);
        let section = Section::all(&session.list(request).await?).into_iter().find(|it| it.name == found.name);
        Ok(Some(section.unwrap_or_else(|| Section { name: found.name.clone(), ..Section::default() })))
    }

    /// Returns the rows that belong to the section named by `--section`, or all rows if none was named.
    pub async fn filter<T: InSection>(&self, course: &str, mut rows: Vec<T>, session: &Session) -> Result<Vec<T>> {
        if let Some(section) = self.load(course, session).await? {
            rows.retain(|row| row.is_in(&section));
        }
        Ok(rows)
    }

    /// Fails if `--section` was given for an assignment that is graded anonymously.
    pub async fn require_names(&self, target: &AssignmentRef, session: &Session) -> Result<()> {
        if self.section.is_some() && assignment::get(target, session).await?.names_hidden {
            return Err(Error::usage(format!("{target} is graded anonymously, so its sections are hidden")));
        }
        Ok(())
    }

    /// Returns the message for an empty list. With `--section`, the message refers to the section. Without it, the
    /// message is `otherwise`.
    pub fn empty_message(&self, otherwise: &'static str) -> &'static str {
        if self.section.is_some() { "Nothing in this section." } else { otherwise }
    }
}

/// Describes which sections something is for, such as `for Lab 101, Lab 102`. Returns `None` if `sections` is empty,
/// which means the whole course.
pub fn audience(sections: &[String]) -> Option<String> {
    (!sections.is_empty()).then(|| format!("for {}", text::clean(&sections.join(", "))))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(user_id: &str, kind: v1::EnrollmentType, sections: &[&str]) -> v1::Enrollment {
        v1::Enrollment {
            person: Some(v1::PersonRef { user_id: user_id.into(), ..Default::default() }),
            r#type: kind.into(),
            section: sections[0].into(),
            more_sections: sections[1..].iter().map(|&name| name.to_owned()).collect(),
            ..Default::default()
        }
    }

    #[test]
    fn student_belongs_to_all_their_sections() {
        let members = [
            member("ada", v1::EnrollmentType::Student, &["Lecture", "Lab 1"]),
            member("bob", v1::EnrollmentType::Student, &["Lecture", "Lab 10"]),
            member("ines", v1::EnrollmentType::Instructor, &["Staff"]),
        ];
        let count = |section: &Section| members.iter().filter(|member| member.is_in(section)).count();
        let sections = Section::all(&members);
        let counts: Vec<_> = sections.iter().map(|section| (section.name.as_str(), count(section))).collect();
        assert_eq!(counts, [("Lab 1", 1), ("Lab 10", 1), ("Lecture", 2)]);
    }
}
