//! Completes the registrar's file of final grades for students whose accounts have no SIS id. The ids come from a list,
//! and go only into the file, since only an administrator may change an account.

use std::path::{Path, PathBuf};

use futures_util::future::try_join;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_grading::{Percent, contract};
use lectern_proto::v1::{self, EventKind};
use lectern_tables::sis::{Person, read_people};

use super::Report;
use crate::people::roster::Roster;
use crate::ui::import::Preview;
use crate::ui::import_rows::{bad_file, read_file};
use crate::ui::private_files::SaveFile;
use crate::ui::records;
use crate::ui::table_file::{Export, escape_cell};

/// The registrar's file without the students who have no SIS id, and the end-of-term warnings.
#[derive(Clone, Debug, PartialEq)]
pub struct Exported {
    pub course: String,
}

impl Query for Exported {
    type Output = (v1::GetFinalGradesResponse, Option<String>);
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let report = Report::settled(&self.course, session).await?;
        let exported = export(&self.course, &report, true, session).await?;
        Ok((exported, report.summary(" ")))
    }
}

/// A preview of the registrar's file, which says what happens to each student without a SIS id.
#[derive(Clone, Debug, PartialEq)]
pub struct Completed {
    pub course: String,
    /// The registrar's list with the missing ids.
    pub list: Option<PathBuf>,
    /// Whether to leave out students who still have no id.
    pub without_others: bool,
    pub path: PathBuf,
}

impl Query for Completed {
    type Output = Preview<SaveFile>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let report = Report::settled(&self.course, session).await?;
        let file = build(&self.course, &report, self.list.as_deref(), self.without_others, session).await?;
        let change = SaveFile { path: self.path.clone(), bytes: Export::FinalGrades.encode(&file.csv, &self.path)? };
        let row = |(subject, id): (String, Option<String>)| {
            let (action, message) = match id {
                Some(id) => (v1::ImportAction::Create, format!("is in the file as {id}")),
                None => (v1::ImportAction::Unspecified, "has no id".into()),
            };
            v1::ImportRow { action: action.into(), subject, message, line: 0 }
        };
        Ok(Preview {
            change,
            rows: file.others.into_iter().map(row).collect(),
            counts: vec![(file.students, "students in the file")],
        })
    }
}

/// Fetches the server's file. Fails if a grade in it is unfinished, or if a student has no SIS id and `without_others`
/// is not set.
pub async fn export(
    course: &str,
    report: &Report,
    without_others: bool,
    session: &Session,
) -> Result<v1::GetFinalGradesResponse> {
    let exported = session.call(v1::GetFinalGradesRequest { course: course.into(), without_others }).await?;
    report.require_finished(|student| !student.sis_user_id.is_empty())?;
    Ok(exported)
}

/// The file, and what happened to each student without a SIS id.
#[derive(Default)]
pub struct RegistrarFile {
    pub csv: Vec<u8>,
    pub students: u32,
    /// The name of each student without a SIS id, with the id from the list. Those without one are left out.
    pub others: Vec<(String, Option<String>)>,
    /// The usernames of those who got an id from the list.
    listed: Vec<String>,
}

/// Builds the file. Fails if a student has no id in `list` either, unless `without_others` is set.
pub async fn build(
    course: &str,
    report: &Report,
    list: Option<&Path>,
    without_others: bool,
    session: &Session,
) -> Result<RegistrarFile> {
    let people = match list {
        Some(path) => read_people(&[read_file(path)?]).map_err(bad_file)?.people,
        None => Vec::new(),
    };
    let exported = export(course, report, true, session).await?;
    let (book, members) = try_join(records::gradebook(course, session), Roster::of(course).run(session)).await?;
    let mut file = RegistrarFile { csv: exported.csv, students: exported.students, ..RegistrarFile::default() };
    file.add_others(&book.rows, &members, &people)?;
    report.require_finished(|student| file.listed.contains(&student.person.username))?;

    let missing: Vec<&str> = file.others.iter().filter(|(_, id)| id.is_none()).map(|(name, _)| &**name).collect();
    if !missing.is_empty() && !without_others {
        let names = text::clean(&missing.join(", "));
        return Err(Error::usage(format!("no id for {names}; name a list that has them, or leave them out")));
    }
    Ok(file)
}

impl RegistrarFile {
    fn add_others(&mut self, rows: &[v1::GradebookRow], members: &[v1::Enrollment], people: &[Person]) -> Result<()> {
        let mut used: Vec<&str> = rows.iter().map(|row| &*row.sis_user_id).collect();
        let mut added: Vec<Vec<String>> = Vec::new();
        for row in rows.iter().filter(|row| row.sis_user_id.is_empty()) {
            let (student, total) = (row.student.clone().unwrap_or_default(), row.total.clone().unwrap_or_default());
            let member = members.iter().find(|it| it.person.as_ref().is_some_and(|it| it.username == student.username));
            let id = find_id(&student.username, member.map_or("", |it| &it.email), people)?;
            self.others.push((student.name.clone(), id.map(str::to_owned)));
            let Some(id) = id else { continue };
            let username = text::clean(&student.username);
            if used.contains(&id) {
                let id = text::clean(id);
                return Err(Error::usage(format!("the list gives {username} the id {id}, which another student has")));
            }
            if contract::is_not_calculable(&total) {
                return Err(Error::usage(format!("the grade of {username} cannot be calculated; see `grade explain`")));
            }
            used.push(id);
            self.listed.push(student.username.clone());
            let sections: Vec<&str> =
                [&row.section].into_iter().chain(&row.more_sections).map(String::as_str).collect();
            let mut cells = [id, &student.username, &student.name, &sections.join(", ")].map(escape_cell).to_vec();
            cells.push(contract::final_percent(&total).map_or_default(|it| Percent(it).to_string()));
            cells.push(escape_cell(&total.final_level));
            added.push(cells);
            self.students += 1;
        }
        let mut rows = Vec::new();
        for record in csv::ReaderBuilder::new().has_headers(false).from_reader(&*self.csv).records() {
            let record = record.map_err(|error| Error::internal(format!("the export is damaged: {error}")))?;
            rows.push(record.iter().map(str::to_owned).collect::<Vec<_>>());
        }
        rows.extend(added);
        self.csv = lectern_tables::spreadsheet::to_csv(b',', &rows);
        Ok(())
    }
}

/// Finds a student's id by username or e-mail address. Names don't count, since students can share one.
fn find_id<'a>(username: &str, email: &str, people: &'a [Person]) -> Result<Option<&'a str>> {
    let is_theirs = |name: &str| !name.is_empty() && [username, email].iter().any(|it| it.eq_ignore_ascii_case(name));
    let found = people.iter().filter(|it| !it.user_id.is_empty() && (is_theirs(&it.login) || is_theirs(&it.email)));
    let mut ids = found.map(|it| it.user_id.as_str());
    let first = ids.next();
    if ids.any(|other| Some(other) != first) {
        return Err(Error::usage(format!(
            "the list has several ids for {}; remove the wrong one",
            text::clean(username)
        )));
    }
    Ok(first)
}

#[cfg(test)]
mod tests {
    use lectern_tables::sis::File;

    use super::*;

    /// Exports Bob, who has the id s1, and Ada, who has none.
    fn export(list: &str) -> Result<RegistrarFile> {
        let row = |username: &str, id: &str| v1::GradebookRow {
            student: Some(v1::PersonRef { username: username.into(), name: "A Name".into(), ..Default::default() }),
            sis_user_id: id.into(),
            section: "A".into(),
            total: Some(v1::CourseTotal { r#final: Some(8_750), final_level: "B".into(), ..Default::default() }),
            ..Default::default()
        };
        let rows = [row("bob", "s1"), row("ada", "")];
        let ada = v1::Enrollment { person: rows[1].student.clone(), email: "ada@x.org".into(), ..Default::default() };
        let bytes = format!("user_id,login_id,full_name,email\n{list}").into_bytes();
        let people = read_people(&[File { name: "list.csv".into(), bytes }]).unwrap().people;
        let csv = b"sis_user_id,login_id,full_name,section,final_score,final_grade\n".to_vec();
        let mut file = RegistrarFile { csv, ..RegistrarFile::default() };
        file.add_others(&rows, &[ada], &people).map(|()| file)
    }

    #[test]
    fn id_is_found_by_email() {
        let file = export("s2,lovelace,Ada,ADA@x.org\n").unwrap();
        let csv = String::from_utf8(file.csv).unwrap();
        assert_eq!(csv.lines().nth(1).unwrap(), format!("s2,ada,A Name,A,{},B", Percent(8_750)));
        assert_eq!(export("s2,eve,A Name,eve@x.org\n").unwrap().others, [("A Name".to_owned(), None)]);
    }

    #[test]
    fn doubtful_ids_are_refused() {
        assert!(export("s1,ada,Ada,\n").is_err(), "Bob has this id");
        assert!(export("s2,ada,Ada,\ns3,other,Ada,ada@x.org\n").is_err(), "two rows match");
    }
}
