//! Adds one person by name and email. Instructors can create accounts only by importing, so this imports one row.

use lectern_frontend::session::{Change, Error, Query as _, Result, Session};
use lectern_proto::v1::{self, EnrollmentState, EnrollmentType};
use lectern_tables::sis::{Enrollment, People, Person, Role};

use super::registrar::{FIRST_LINE, student_row};
use super::{Roster, known_accounts, update, username_of};
use crate::ui::import_rows::is_refused;

/// Creates an account and enrols it.
#[derive(Clone, Debug, PartialEq)]
pub struct AddNewPerson {
    /// The full name.
    pub name: String,
    pub email: String,
    /// The id in the registrar's system. It may be empty, and an existing account keeps its own.
    pub student_id: String,
    /// The course, role and sections. Its `user` is the new username, which may be the email address.
    pub enroll: v1::EnrollRequest,
}

impl Change for AddNewPerson {
    type Output = v1::Enrollment;

    async fn apply(self, session: &Session) -> Result<v1::Enrollment> {
        let course = self.enroll.course.clone();
        let username = self.enroll.user.clone();
        self.check_email(&Roster::of(&course).run(session).await?)?;
        self.check_section_limit(session).await?;

        if self.has_account(session).await? {
            // An address identifies its owner, but a username may be a stranger's.
            let is_known = async || {
                Ok::<_, Error>(self.known_username(session).await?.is_some_and(|it| it.eq_ignore_ascii_case(&username)))
            };
            if !username.eq_ignore_ascii_case(&self.email) && !is_known().await? {
                return Err(Error::usage(format!(
                    "the username {username} is taken; choose another, or give only the username to add that account"
                )));
            }
            return Ok(session.call(self.enroll).await?.enrollment.unwrap_or_default());
        }

        // The server looks for an account with the same address only if the row has no id.
        let has_id = !self.student_id.is_empty();
        let request = v1::ImportRosterRequest { by_hand: true, preview: has_id, ..self.import_request() };
        let response = session.call(request).await?;
        if let Some(row) = response.rows.iter().find(|row| is_refused(row)) {
            let has_username = !username.eq_ignore_ascii_case(&self.email);
            let known = if has_username { None } else { self.known_username(session).await? };
            let Some(user) = known else { return Err(Error::usage(row.message.clone())) };
            return Ok(session.call(v1::EnrollRequest { user, ..self.enroll }).await?.enrollment.unwrap_or_default());
        }

        if has_id {
            self.import_with_id(session).await?;
        }

        if self.enroll.only_sections.is_some() {
            let only_sections = self.enroll.only_sections;
            let limit = v1::UpdateEnrollmentRequest { only_sections, ..update(&course, &username, String::new()) };
            let advice = "the person was added, but is not limited to any section yet";
            session.call(limit).await.map_err(|error| error.with_advice(advice).if_refused(advice))?;
        }

        let members = Roster::of(&course).run(session).await?;
        Ok(members.into_iter().find(|it| username_of(it).eq_ignore_ascii_case(&username)).unwrap_or_default())
    }
}

/// Returns a warning if the person already had an account, which therefore didn't get `student_id`.
pub fn unused_id_warning(student_id: &str, added: &v1::Enrollment) -> Option<String> {
    let is_unused = !student_id.is_empty() && added.sis_user_id != student_id;
    is_unused.then(|| format!("Added the existing account {}. Ask an administrator to set its id.", username_of(added)))
}

impl AddNewPerson {
    /// Creates the account with its id. It previews first, because a mistyped id would enrol the id's owner.
    async fn import_with_id(&self, session: &Session) -> Result<()> {
        let id = &self.student_id;
        for preview in [true, false] {
            let request = v1::ImportRosterRequest { users_csv: self.users_csv(id), preview, ..self.import_request() };
            let response = session.call(request).await?;

            if let Some(row) = response.rows.iter().find(|row| is_refused(row)) {
                return Err(Error::usage(row.message.clone()));
            }
            if preview && response.invited == 0 {
                return Err(Error::usage(format!(
                    "another account has the student id {id}; correct it, or give only that account's username"
                )));
            }
        }
        Ok(())
    }

    /// Refuses a limit that couldn't be set after the import, which would leave a TA who sees every student.
    async fn check_section_limit(&self, session: &Session) -> Result<()> {
        let Some(limit) = &self.enroll.only_sections else { return Ok(()) };
        if self.enroll.r#type() != EnrollmentType::Ta {
            return Err(Error::usage("only a teaching assistant can be limited to sections"));
        }

        let course = &self.enroll.course;
        let sections = session.call(v1::ListSectionsRequest { course: course.clone() }).await?.sections;
        for name in &limit.sections {
            let exists = sections.iter().any(|it| it.name == *name || it.sis_section_id == *name);
            if !exists && *name != self.enroll.section {
                return Err(Error::usage(format!("{course} has no section `{name}`")));
            }
        }
        Ok(())
    }

    /// Refuses a second account for a member of the course.
    fn check_email(&self, members: &[v1::Enrollment]) -> Result<()> {
        let Some(member) = members.iter().find(|it| it.email.eq_ignore_ascii_case(&self.email)) else { return Ok(()) };
        let advice = match member.state() {
            EnrollmentState::Active | EnrollmentState::Invited => "who is already in the course",
            _ => "who was in the course; give only that username to bring them back",
        };

        let username = username_of(member);
        let address = if username.eq_ignore_ascii_case(&self.email) { "that address" } else { &self.email };
        Err(Error::usage(format!("{address} belongs to {username}, {advice}")))
    }

    /// Returns the username of the person with this address, if they are in another course that the caller teaches.
    async fn known_username(&self, session: &Session) -> Result<Option<String>> {
        let members = known_accounts::of_other_courses(&self.enroll.course, session).await?;
        let member = members.iter().find(|it| it.email.eq_ignore_ascii_case(&self.email));
        Ok(member.map(|member| username_of(member).to_owned()))
    }

    /// Returns true if the username could be enrolled without creating an account.
    async fn has_account(&self, session: &Session) -> Result<bool> {
        let request = v1::ImportRosterRequest { users_csv: Vec::new(), preview: true, ..self.import_request() };
        Ok(!session.call(request).await?.rows.iter().any(is_refused))
    }

    fn import_request(&self) -> v1::ImportRosterRequest {
        v1::ImportRosterRequest {
            course: self.enroll.course.clone(),
            enrollments_csv: self.enrollments_csv(),
            users_csv: self.users_csv(""),
            // Only a partial import accepts a person without an id from the registrar.
            partial: true,
            ..Default::default()
        }
    }

    fn users_csv(&self, student_id: &str) -> Vec<u8> {
        let person = Person {
            line: FIRST_LINE,
            user_id: student_id.to_owned(),
            login: self.enroll.user.clone(),
            name: self.name.clone(),
            email: self.email.clone(),
            ..Person::default()
        };
        People { people: vec![person], notes: Vec::new() }.to_csv(|_| true)
    }

    fn enrollments_csv(&self) -> Vec<u8> {
        let role = match self.enroll.r#type() {
            EnrollmentType::Instructor => Role::Teacher,
            EnrollmentType::Ta => Role::Ta,
            _ => Role::Student,
        };
        let row = |(line, section): (u64, &String)| Enrollment {
            role: Some(role),
            section_id: section.clone(),
            ..student_row(line, &self.enroll.user, "active")
        };

        let sections = std::iter::once(&self.enroll.section).chain(&self.enroll.more_sections);
        let rows: Vec<Enrollment> = (FIRST_LINE..).zip(sections).map(row).collect();
        lectern_tables::sis::Roster::enrollments_csv(&rows)
    }
}
