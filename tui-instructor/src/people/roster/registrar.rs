//! Imports rosters from the registrar's files. A file can cover many courses, so its rows are split by course. Each
//! course's rows are sent as one ordinary roster import.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use jiff::Timestamp;
use lectern_client::BadRow;
use lectern_frontend::features::courses::course;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, ImportAction, ImportRosterRequest, ImportRosterResponse};
use lectern_tables::sis::{
    Enrollment, File, FileError, Note, Person, Role, Roster, SectionColumn, read_people, read_roster,
    read_roster_with_sections,
};

use super::known_accounts::{KnownAccounts, found_note};
use super::members::{fill_missing_roles, match_addresses, match_by_email, missing_students, renamed_notes};
use super::{Roster as Members, latecomers};
use crate::rule_change::{self, ImportArgs};
use crate::ui::import_rows::{
    bad_file, bad_row, bad_rows, display_name, is_refused, read_file, refused_row, require_all,
};

/// The line of a CSV file's first row, below the header.
pub const FIRST_LINE: u64 = 2;
/// The advice added to the error when an import fails partway.
const RESUME_ADVICE: &str = "import again to continue: what was imported is kept";
/// The maximum number of courses to name in the note about skipped rows.
const MAX_COURSES_SHOWN: usize = 5;

/// The files and options of a roster import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RosterImportOptions {
    /// The course to import into. If empty, imports into every course that the files name.
    pub course: String,
    /// The term in which the files' course codes are looked up. If empty, any term matches.
    pub term: String,
    /// The main file: `enrollments.csv`, a class list, or a zip file that contains `enrollments.csv` and related files.
    pub enrollments: PathBuf,
    /// Additional files: `users.csv`, `sections.csv` and `courses.csv`.
    pub extra_files: Vec<PathBuf>,
    /// Whether a bad row stops the whole import.
    pub all_or_nothing: bool,
    /// Whether to remove students from the course if they aren't in the files.
    pub remove_missing: bool,
    /// The column that holds the sections, if its header doesn't say so.
    pub sections: SectionColumn,
}

/// A planned import: the requests to send, and a preview of their result.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RosterImportPlan {
    /// The import requests, one per course.
    pub rosters: Vec<ImportRosterRequest>,
    /// The combined response for all courses.
    pub response: ImportRosterResponse,
    /// Warnings about the files, including skipped rows.
    pub notes: Vec<Note>,
    /// A warning that only a preview shows, because it comes too late after the import.
    pub caveat: Option<Note>,
    /// The line number of the last enrolment in the file.
    pub last_line: u64,
}

/// Converts a roster file for a single course to the CSV format that the server reads. Fails if a row is invalid or
/// belongs to another course.
pub fn single_course_csv(file: &File, slug: &str) -> Result<Vec<u8>> {
    let roster = read_roster(std::slice::from_ref(file), &[], Timestamp::now()).map_err(bad_file)?;
    let other_course_rows =
        roster.enrollments.iter().filter(|row| !row.course_id.is_empty() && !row.course_id.eq_ignore_ascii_case(slug));
    let other_course_rows = other_course_rows.map(|row| BadRow {
        location: format!("{}, line {}", file.name, row.line),
        message: format!("is for the course `{}`, not {slug}", row.course_id),
    });
    let bad: Vec<BadRow> =
        roster.notes.iter().filter(|note| note.left_out).map(bad_row).chain(other_course_rows).collect();
    if bad.is_empty() { Ok(Roster::enrollments_csv(&roster.enrollments)) } else { Err(bad_rows(bad)) }
}

/// Converts a file of people to the CSV format that the server reads. Fails if a row is invalid.
pub fn people_csv(file: File) -> Result<Vec<u8>> {
    let people = read_people(&[file]).map_err(bad_file)?;
    require_all(&people.notes, true)?;
    Ok(people.to_csv(|_| true))
}

/// Shows how each roster would change grades, and asks if needed. Returns false if the user cancels a subcommand.
pub async fn review(rosters: &mut [ImportRosterRequest], consent: ImportArgs, session: &Session) -> Result<bool> {
    for roster in rosters {
        if !rule_change::confirm_import(roster, consent, session).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Previews an import without changing anything. The result includes notes about effects that the user may not expect.
pub async fn plan(options: &RosterImportOptions, session: &Session) -> Result<RosterImportPlan> {
    let others = options.extra_files.iter().map(|path| read_file(path)).collect::<Result<Vec<_>>>()?;
    let main = [read_file(&options.enrollments)?];
    let mut roster =
        read_roster_with_sections(&main, &others, &options.sections, Timestamp::now()).map_err(bad_file)?;
    if roster.enrollments.is_empty() && !roster.notes.iter().any(|note| note.left_out) {
        let problem = "contains no people, only the names of columns".into();
        return Err(bad_file(FileError { file: display_name(&options.enrollments), problem }));
    }

    let courses = if options.course.is_empty() {
        session.list(v1::ListCoursesRequest { all: true, ..Default::default() }).await?
    } else {
        vec![course::get(&CourseArg::new(&options.course), session).await?]
    };
    let is_in_term = |course: &v1::Course| course.term.to_lowercase() == options.term.to_lowercase();
    if !options.term.is_empty() && !courses.iter().any(is_in_term) {
        return Err(Error::usage(format!(
            "no course is in the term `{}`; create its courses first with `course create --term`, or see `term list`",
            options.term
        )));
    }
    if options.course.is_empty() {
        let in_term = courses.iter().filter(|course| options.term.is_empty() || is_in_term(course));
        find_courses_by_section(&mut roster, in_term.collect(), &display_name(&options.enrollments), session).await?;
    }
    let (by_course, unmatched_notes) = group_by_course(&roster, options, &courses);
    let last_line = roster.enrollments.last().map_or(0, |row| row.line);
    let mut planned = RosterImportPlan {
        notes: [roster.notes.clone(), unmatched_notes].concat(),
        last_line,
        ..RosterImportPlan::default()
    };
    let accounts = KnownAccounts::read(&roster.people.people, &options.course, session).await?;
    let (mut responses, mut has_usable) = (Vec::with_capacity(by_course.len()), false);
    for (slug, rows) in by_course {
        let (request, students) =
            build_request(slug, rows, &roster, &accounts, options, session, &mut planned.notes).await?;
        match session.call(ImportRosterRequest { preview: true, ..request.clone() }).await {
            Ok(response) => {
                has_usable |= response.rows.iter().any(|row| is_enrollment(row, slug, last_line));
                let newcomers = newcomers(slug, &students, &response);
                planned.notes.extend(latecomers::missed_work_note(slug, &newcomers, session).await?);
                planned.rosters.push(request);
                responses.push(response);
            }
            // The server refuses the whole roster if it can't read the file.
            Err(Error::Refused { rows, .. }) if !rows.is_empty() => {
                for BadRow { location, message } in rows {
                    let note = Note { file: location, message, left_out: true, ..Note::default() };
                    // A person in several courses has only one row in `users.csv`, but each course may repeat a note
                    // about that row. Keep each note only once.
                    if !planned.notes.contains(&note) {
                        planned.notes.push(note);
                    }
                }
            }
            Err(error) if options.course.is_empty() && matches!(error, Error::Refused { .. }) => {
                let message = error.to_string();
                planned.notes.push(Note { file: slug.into(), message, left_out: true, ..Note::default() });
            }
            Err(error) => return Err(error),
        }
    }
    planned.response = merge_responses(responses);
    clear_removal_line_numbers(&mut planned.response, last_line);
    planned.caveat =
        accounts.caveat(&roster.people.people, &planned.response.rows, &display_name(&options.enrollments));
    let refused: Vec<&v1::ImportRow> = planned.response.rows.iter().filter(|row| is_refused(row)).collect();
    let bad = planned.notes.iter().filter(|note| note.left_out).map(bad_row);
    let bad: Vec<BadRow> = bad.chain(refused.into_iter().map(refused_row)).collect();
    if !bad.is_empty() && (options.all_or_nothing || !has_usable) { Err(bad_rows(bad)) } else { Ok(planned) }
}

/// Returns true if `row` comes from a line of the file, was accepted by the server, and adds someone to this course or
/// removes someone from it.
///
/// Rows that only create accounts don't count. Nor do the removals that are generated for students who are missing from
/// the file. If the file has no usable rows, a student's absence doesn't show that the student has left.
fn is_enrollment(row: &v1::ImportRow, slug: &str, last_line: u64) -> bool {
    let is_for_course = row.subject.strip_suffix(slug).is_some_and(|who| who.ends_with(' '));
    is_for_course && row.line <= last_line && !is_refused(row)
}

/// Clears the line numbers of generated removals, which don't correspond to any line of the file.
pub fn clear_removal_line_numbers(response: &mut ImportRosterResponse, last_line: u64) {
    let removals = response.rows.iter_mut().filter(|row| row.action() == ImportAction::Delete && row.line > last_line);
    removals.for_each(|row| row.line = 0);
}

/// Imports the rosters one course at a time, and returns the combined response.
pub async fn import(rosters: Vec<ImportRosterRequest>, session: &Session) -> Result<ImportRosterResponse> {
    let mut responses = Vec::with_capacity(rosters.len());
    for roster in rosters {
        let response = rule_change::send_as_is(roster, session).await;
        responses.push(response.map_err(|error| error.with_advice(RESUME_ADVICE))?);
    }
    Ok(merge_responses(responses))
}

/// Returns the totals of a roster import, with their names. Enrolments that become inactive or completed count as
/// deactivated.
pub fn totals(response: &ImportRosterResponse) -> [(&'static str, u32); 5] {
    let count = |action| u32::try_from(response.rows.iter().filter(|row| row.action() == action).count()).unwrap_or(0);
    // Every created or updated row is an invitation, an enrolment or a deactivation.
    let changed = count(ImportAction::Create) + count(ImportAction::Update);
    [
        ("invited", response.invited),
        ("enrolled", response.enrolled),
        ("unchanged", response.unchanged),
        ("removed", count(ImportAction::Delete)),
        ("deactivated", changed.saturating_sub(response.invited + response.enrolled)),
    ]
}

/// Merges the responses for several courses. A person who is in more than one course counts as invited once.
fn merge_responses(responses: Vec<ImportRosterResponse>) -> ImportRosterResponse {
    let mut total = ImportRosterResponse::default();
    let mut row_indexes: BTreeMap<(u64, String), usize> = BTreeMap::new();
    for response in responses {
        total.invited += response.invited;
        total.enrolled += response.enrolled;
        total.unchanged += response.unchanged;
        for row in response.rows {
            let index = *row_indexes.entry((row.line, row.subject.clone())).or_insert(total.rows.len());
            match total.rows.get_mut(index) {
                None => total.rows.push(row),
                Some(known) if known.action() != ImportAction::Create => *known = row,
                Some(_) => total.invited -= u32::from(row.action() == ImportAction::Create),
            }
        }
    }
    total
}

/// Fills in the course of each row that has only a section, which Canvas's format allows.
async fn find_courses_by_section(
    roster: &mut Roster,
    courses: Vec<&v1::Course>,
    file_name: &str,
    session: &Session,
) -> Result<()> {
    if !roster.enrollments.iter().any(has_only_section) {
        return Ok(());
    }
    let mut sections = Vec::new();
    for course in courses {
        match session.call(v1::ListSectionsRequest { course: course.slug.clone() }).await {
            Ok(listed) => sections.extend(listed.sections.into_iter().map(|section| (course, section))),
            Err(error) if error.is_permanent_refusal() => {}
            Err(error) => return Err(error),
        }
    }
    assign_courses(roster, &sections, file_name);
    Ok(())
}

fn has_only_section(row: &Enrollment) -> bool {
    row.course_id.is_empty() && !row.section_id.is_empty()
}

/// Fills in the course of each row that names only a section, by finding the course that has that section. If no course
/// or several courses have it, drops the row and adds a note.
fn assign_courses(roster: &mut Roster, sections: &[(&v1::Course, v1::Section)], file_name: &str) {
    let mut courses: BTreeMap<String, BTreeMap<&str, &str>> = BTreeMap::new();
    for (course, section) in sections {
        for name in [&section.sis_section_id, &section.name] {
            courses.entry(name.clone()).or_default().insert(&course.slug, &course.course_id);
        }
    }
    // If a section doesn't exist on the server yet, another row of the file may say which course it belongs to.
    let named = roster.enrollments.iter().filter(|row| !row.course_id.is_empty());
    let named: BTreeSet<(String, String)> = named.map(|row| (row.section_id.clone(), row.course_id.clone())).collect();
    for (section, course) in named.iter().filter(|(section, _)| !courses.contains_key(section)).collect::<Vec<_>>() {
        courses.entry(section.clone()).or_default().insert(course, course);
    }
    let notes = &mut roster.notes;
    roster.enrollments.retain_mut(|row| {
        if !has_only_section(row) {
            return true;
        }
        let found: Vec<(&&str, &&str)> = courses.get(&row.section_id).into_iter().flatten().collect();
        let owners = match found[..] {
            [(_, course_id)] => {
                (*course_id).clone_into(&mut row.course_id);
                return true;
            }
            [] => "no course".to_owned(),
            _ => found.iter().map(|(slug, _)| **slug).collect::<Vec<_>>().join(" and "),
        };
        let message = format!("`{}` is a section of {owners}; add the column `course_id`", row.section_id);
        let subject = row.identifier().to_owned();
        notes.push(Note { file: file_name.into(), line: row.line, subject, message, left_out: true });
        false
    });
}

/// Groups the roster's rows by course slug. Also returns notes about rows that match none of `courses`.
fn group_by_course<'a, 'r>(
    roster: &'r Roster,
    options: &RosterImportOptions,
    courses: &'a [v1::Course],
) -> (BTreeMap<&'a str, Vec<&'r Enrollment>>, Vec<Note>) {
    let mut by_id: BTreeMap<&str, Vec<&Enrollment>> = BTreeMap::new();
    for row in &roster.enrollments {
        by_id.entry(&row.course_id).or_default().push(row);
    }
    let mut by_course: BTreeMap<&str, Vec<&Enrollment>> = BTreeMap::new();
    let mut unmatched: Vec<(&str, u64, usize, String)> = Vec::new();
    for (course_id, rows) in by_id {
        match resolve_course(roster, course_id, options, courses) {
            Ok(slug) => by_course.entry(slug).or_default().extend(rows),
            Err(problem) => unmatched.push((course_id, rows[0].line, rows.len(), problem)),
        }
    }
    for rows in by_course.values_mut() {
        rows.sort_by_key(|row| row.line);
    }
    let note = |line, subject: &str, message| Note {
        file: display_name(&options.enrollments),
        line,
        subject: subject.into(),
        message,
        left_out: true,
    };
    if options.course.is_empty() || by_course.is_empty() {
        let notes =
            unmatched.into_iter().map(|(id, line, _, problem)| note(line, &format!("course_id `{id}`"), problem));
        return (by_course, notes.collect());
    }
    let rows: usize = unmatched.iter().map(|(_, _, rows, _)| rows).sum();
    let named = unmatched.iter().take(MAX_COURSES_SHOWN).map(|(id, ..)| *id).collect::<Vec<_>>().join(", ");
    let more = if unmatched.len() > MAX_COURSES_SHOWN { ", …" } else { "" };
    let rows = text::count(rows, "row is", "rows are");
    let message = format!("{rows} for other courses ({named}{more}); `roster import --all` imports them");
    let notes = unmatched.first().map(|(_, line, ..)| note(*line, "", message));
    (by_course, notes.into_iter().collect())
}

/// Returns the slug of the course that the files call `course_id`, or a message explaining why no course matches.
fn resolve_course<'a>(
    roster: &Roster,
    course_id: &str,
    options: &RosterImportOptions,
    courses: &'a [v1::Course],
) -> std::result::Result<&'a str, String> {
    if options.course.is_empty() {
        let found: Vec<_> =
            roster.names_of_course(course_id).map(|name| find_course(name, &options.term, courses)).collect();
        let first = found.first().cloned();
        return found
            .into_iter()
            .find(std::result::Result::is_ok)
            .or(first)
            .unwrap_or_else(|| Err("there is no such course".into()));
    }
    let course = &courses[0];
    let names = [&course.slug, &course.course_id, &course.code, &course.sis_course_id];
    let matches_course = |name: &str| name.is_empty() || names.iter().any(|own| own.eq_ignore_ascii_case(name));
    if roster.names_of_course(course_id).any(matches_course) {
        return Ok(&course.slug);
    }
    let slug = &course.slug;
    Err(format!(
        "this is not {slug}. If the file means this course, save its id once: course edit {slug} --sis-id \
         \"{course_id}\""
    ))
}

/// Returns the slug of the course identified by `name`. Tries slugs and course ids first, then SIS ids and course
/// codes.
///
/// Courses in different terms can share a code, and the file may be from an earlier term. So a code only matches if it
/// is unique within `term`. If `term` is empty, the code must be unique among all courses.
fn find_course<'a>(name: &str, term: &str, courses: &'a [v1::Course]) -> std::result::Result<&'a str, String> {
    if name.is_empty() {
        return Err("it is not clear which course this row is for; add the column `course_id`".into());
    }
    let matches_name = |own: &str| own.eq_ignore_ascii_case(name);
    let is_in_term = |course: &v1::Course| term.is_empty() || course.term.to_lowercase() == term.to_lowercase();
    // A name such as `cs102` may equal one course's slug, although the file means it as a course code. That code can
    // also belong to courses in other terms.
    let normalize = |text: &str| text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "");
    let may_match_slug = |course: &v1::Course| {
        course.term.is_empty() || is_in_term(course) || normalize(&course.code) != normalize(name)
    };
    if let Some(course) =
        courses.iter().find(|it| matches_name(&it.course_id) || (matches_name(&it.slug) && may_match_slug(it)))
    {
        return Ok(&course.slug);
    }
    let has_code = |course: &&v1::Course| {
        (matches_name(&course.sis_course_id) || matches_name(&course.code)) && is_in_term(course)
    };
    match &*courses.iter().filter(has_code).map(|course| &*course.slug).collect::<Vec<_>>() {
        [slug] => Ok(slug),
        [] if term.is_empty() => Err("there is no such course".into()),
        [] => Err(format!("there is no such course in {term}")),
        slugs => {
            let or = if term.is_empty() { ", or give the term of the file" } else { "" };
            Err(format!("this is the code of {}: use one of these instead{or}", slugs.join(" and ")))
        }
    }
}

/// Builds the import request for one course. Also returns the line numbers of its student rows.
async fn build_request(
    slug: &str,
    rows: Vec<&Enrollment>,
    roster: &Roster,
    accounts: &KnownAccounts,
    options: &RosterImportOptions,
    session: &Session,
    notes: &mut Vec<Note>,
) -> Result<(ImportRosterRequest, BTreeSet<u64>)> {
    let members = Members::of(slug).run(session).await?;
    let covers_whole_file = rows.len() == roster.enrollments.len();
    let mut rows: Vec<Enrollment> = rows.into_iter().cloned().collect();
    let by_username = match_by_email(&mut rows, &roster.people.people, &members);
    let by_address = match_addresses(&mut rows, &roster.people.people, &members);
    let elsewhere = accounts.match_rows(&mut rows, &roster.people.people, &members);
    notes.extend(found_note(&elsewhere, slug));
    let known: BTreeSet<String> =
        by_username.iter().chain(&by_address).chain(&elsewhere).map(|person| person.login.to_lowercase()).collect();
    let with_new_id = by_address.into_iter().filter(|person| !person.user_id.is_empty());
    notes.extend(by_username.into_iter().chain(with_new_id).map(|person| {
        let message = format!(
            "is in {slug} already as {}, and is not added again. The id is not stored: name this list when you export the final grades",
            person.email
        );
        Note { file: slug.into(), subject: person.name.clone(), message, ..Note::default() }
    }));
    fill_missing_roles(&mut rows, &members);
    notes.extend(renamed_notes(&roster.people.people, &members, slug));
    let named: BTreeSet<String> =
        rows.iter().flat_map(|row| [&row.user_id, &row.login]).map(|it| it.to_lowercase()).collect();
    let missing = missing_students(&members, &rows);
    let has_skipped_rows = roster.notes.iter().any(|note| note.left_out);
    if options.remove_missing && has_skipped_rows && !missing.is_empty() {
        // Don't remove anyone: the skipped rows may belong to the missing students.
        let students = text::count(missing.len(), "student", "students");
        let message =
            format!("nobody is removed from {slug}, because rows were left out; correct them to remove {students}");
        notes.push(Note { file: display_name(&options.enrollments), message, ..Note::default() });
    } else if options.remove_missing {
        let last = roster.enrollments.last().map_or(1, |row| row.line);
        rows.extend((last + 1..).zip(&missing).map(|(line, username)| student_row(line, username, "deleted")));
    } else if let (false, false) = (missing.is_empty(), options.course.is_empty()) {
        let students = text::count(missing.len(), "student", "students");
        let message = format!(
            "{students} of {slug} will stay enrolled without being in the file. To remove them, use --remove-missing, \
             or \"Remove missing\" in the app"
        );
        notes.push(Note { file: display_name(&options.enrollments), message, ..Note::default() });
    }
    let students = rows.iter().filter(|row| row.role == Some(Role::Student)).map(|row| row.line).collect();
    let is_named = |person: &Person| {
        if known.contains(&person.login.to_lowercase()) {
            return false;
        }
        covers_whole_file
            || [&person.user_id, &person.login]
                .iter()
                .any(|name| !name.is_empty() && named.contains(&name.to_lowercase()))
    };
    let has_people = roster.people.people.iter().any(is_named);
    let request = ImportRosterRequest {
        course: slug.to_owned(),
        enrollments_csv: Roster::enrollments_csv(&rows),
        users_csv: if has_people { roster.people.to_csv(is_named) } else { Vec::new() },
        partial: !options.all_or_nothing,
        ..Default::default()
    };
    Ok((request, students))
}

/// Builds a student's row that has neither an id nor a section.
pub fn student_row(line: u64, username: &str, status: &'static str) -> Enrollment {
    Enrollment {
        line,
        course_id: String::new(),
        user_id: String::new(),
        login: username.to_owned(),
        role: Some(Role::Student),
        section_id: String::new(),
        section_name: String::new(),
        status,
        limited: String::new(),
    }
}

/// Returns the usernames of the students whom the import newly enrols.
fn newcomers(slug: &str, students: &BTreeSet<u64>, response: &ImportRosterResponse) -> Vec<String> {
    let suffix = format!(" {slug}");
    let new = response.rows.iter().filter(|row| row.action() == ImportAction::Create && students.contains(&row.line));
    new.filter_map(|row| row.subject.strip_suffix(&suffix)).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_of_a_folder_are_never_dropped() {
        let file = File { name: "users.csv".into(), bytes: "login_id,full_name\nada,Ada\nbob,Byte,Bob\n".into() };
        let Err(Error::Refused { rows, .. }) = people_csv(file) else { panic!("the file was accepted") };
        assert_eq!(rows[0].location, "users.csv, line 3 (bob)");
    }

    fn courses() -> Vec<v1::Course> {
        let course = |slug: &str, code: &str, term: &str| v1::Course {
            slug: slug.into(),
            code: code.into(),
            term: term.into(),
            ..v1::Course::default()
        };
        vec![
            course("cs101-f25", "CS 101", "Autumn 2025"),
            course("cs101", "CS 101", "Autumn 2026"),
            course("hist1", "HIST 1", "Autumn 2026"),
            course("hist1-b", "HIST 1", "Autumn 2026"),
            course("art1", "ART 1", "Autumn 2025"),
        ]
    }

    fn roster(enrollments: &str, courses: &str) -> Roster {
        let file = |name: &str, text: &str| File { name: name.into(), bytes: text.into() };
        let others = if courses.is_empty() { Vec::new() } else { vec![file("courses.csv", courses)] };
        read_roster(&[file("enrollments.csv", enrollments)], &others, Timestamp::UNIX_EPOCH).unwrap()
    }

    fn row(line: u64, subject: &str, action: ImportAction) -> v1::ImportRow {
        v1::ImportRow { line, subject: subject.into(), action: action.into(), ..v1::ImportRow::default() }
    }

    fn lines<'a>(found: &BTreeMap<&'a str, Vec<&Enrollment>>) -> Vec<(&'a str, Vec<u64>)> {
        found.iter().map(|(slug, rows)| (*slug, rows.iter().map(|row| row.line).collect())).collect()
    }

    /// Rows for an unknown course produce a note.
    #[test]
    fn groups_rows_by_course() {
        let enrollments = "\u{feff}Course_ID;user_id;role\r\nCS 101;s1;student\r\nhist1;s2;student\r\n\r\ncs101;s3;ta\r\nbio1;s4;student";
        let options = RosterImportOptions { term: "Autumn 2026".into(), ..RosterImportOptions::default() };
        let (roster, courses) = (roster(enrollments, ""), courses());
        let (found, notes) = group_by_course(&roster, &options, &courses);
        assert_eq!(lines(&found), [("cs101", vec![2, 5]), ("hist1", vec![3])]);
        assert_eq!(notes.iter().map(|note| (note.line, &*note.subject)).collect::<Vec<_>>(), [(6, "course_id `bio1`")]);
    }

    /// The short name comes from `courses.csv`.
    #[test]
    fn matches_course_by_sis_id_or_short_name() {
        let enrollments = "course_id,user_id,role\n2026A-40417,s1,student\nA-7,s2,student\nx,s3,student\n";
        let roster = roster(enrollments, "course_id,short_name,long_name,status\nA-7,CS 101,Computing,active\n");
        let mut courses = vec![courses().remove(1)];
        let options = RosterImportOptions { course: "cs101".into(), ..RosterImportOptions::default() };
        let (found, notes) = group_by_course(&roster, &options, &courses);
        assert_eq!(lines(&found), [("cs101", vec![3])]);
        assert!(notes[0].message.starts_with("2 rows are for other courses (2026A-40417, x)"), "{notes:?}");
        courses[0].sis_course_id = "2026a-40417".into();
        assert_eq!(lines(&group_by_course(&roster, &options, &courses).0), [("cs101", vec![2, 3])]);
        let (_, notes) =
            group_by_course(&self::roster("course_id,user_id,role\nx,s3,student\n", ""), &options, &courses);
        assert!(notes[0].message.contains("course edit cs101 --sis-id \"x\""), "{notes:?}");
    }

    #[test]
    fn member_known_by_email_is_not_enrolled_twice() {
        let person = Some(v1::PersonRef { username: "ada@x.org".into(), ..v1::PersonRef::default() });
        let mut list = roster("user_id,login_id,full_name,email\ns1,ada,Ada,Ada@x.org\ns2,bob,Bob,bob@x.org\n", "");
        let members = [v1::Enrollment { person, ..v1::Enrollment::default() }];
        assert_eq!(match_by_email(&mut list.enrollments, &list.people.people, &members).len(), 1);
        assert_eq!(list.enrollments.iter().map(Enrollment::identifier).collect::<Vec<_>>(), ["ada@x.org", "s2"]);
    }

    /// Account rows, rejected rows and generated removals don't count as enrolments.
    #[test]
    fn only_accepted_rows_for_the_course_count_as_enrollments() {
        let is_usable = |row: &v1::ImportRow| is_enrollment(row, "cs101", 9);
        assert!(is_usable(&row(2, "ada cs101", ImportAction::Unchanged)));
        assert!(!is_usable(&row(2, "ada", ImportAction::Create)));
        assert!(!is_usable(&row(2, "ada cs101", ImportAction::Refused)));
        assert!(!is_usable(&row(10, "ada cs101", ImportAction::Delete)));
    }

    #[test]
    fn course_code_must_be_unambiguous() {
        let courses = courses();
        let found = |name: &str, term: &str| find_course(name, term, &courses);
        assert_eq!((found("CS101-F25", "Autumn 2026"), found("art 1", "")), (Ok("cs101-f25"), Ok("art1")));
        assert_eq!((found("cs 101", "Autumn 2025"), found("cs 101", "autumn 2026")), (Ok("cs101-f25"), Ok("cs101")));
        let refused = found("cs 101", "").unwrap_err();
        assert!(refused.contains("cs101-f25 and cs101") && refused.contains("give the term"), "{refused}");
        assert!(found("hist 1", "Autumn 2026").unwrap_err().contains("hist1 and hist1-b"));
        assert_eq!(
            (found("art1", "Autumn 2026").is_err(), found("art1", "")),
            (true, Ok("art1")),
            "last term's course matches only if no term is given"
        );
        assert!(found("", "").is_err() && found("bio1", "").is_err() && found("art 1", "Autumn 2026").is_err());
    }

    /// The preview and the real import must report the same totals.
    #[test]
    fn user_in_two_courses_is_invited_once() {
        let response = |course: &str, account: ImportAction| ImportRosterResponse {
            rows: vec![row(2, "bob", account), row(2, &format!("bob {course}"), ImportAction::Create)],
            invited: u32::from(account == ImportAction::Create),
            enrolled: 1,
            unchanged: 0,
        };
        let previewed = merge_responses(vec![response("a", ImportAction::Create), response("b", ImportAction::Create)]);
        let imported =
            merge_responses(vec![response("a", ImportAction::Create), response("b", ImportAction::Unchanged)]);
        assert_eq!((previewed.invited, previewed.enrolled, previewed.rows.len()), (1, 2, 3));
        assert_eq!(previewed, imported);
    }

    #[test]
    fn missing_course_is_inferred_from_section() {
        let text = "course_id,section_id,user_id\n,S1,a\n,Lab,b\n,S9,c\nart1,New,d\n,New,e\n";
        let (mut roster, mut courses) = (roster(text, ""), courses());
        courses[1].course_id = "id-1".into();
        let section = |name: &str| v1::Section { name: name.into(), ..v1::Section::default() };
        let sections = [(&courses[1], section("S1")), (&courses[1], section("Lab")), (&courses[2], section("Lab"))];
        roster.notes.clear();
        assign_courses(&mut roster, &sections, "enrollments.csv");
        assert_eq!(roster.enrollments.iter().map(|row| &*row.course_id).collect::<Vec<_>>(), ["id-1", "art1", "art1"]);
        assert!(roster.notes[0].message.contains("cs101 and hist1") && roster.notes[1].message.contains("no course"));
    }

    #[test]
    fn totals_include_removals() {
        use ImportAction::{Create, Delete, Update};
        let rows = [Create, Create, Update, Delete, Delete].map(|action| row(2, "", action)).into();
        let response = ImportRosterResponse { rows, invited: 1, enrolled: 1, unchanged: 0 };
        assert_eq!(totals(&response)[3..], [("removed", 2), ("deactivated", 1)]);
    }

    #[test]
    fn changed_names_produce_notes() {
        let person =
            Some(v1::PersonRef { username: "dora".into(), name: "Dora Old".into(), ..v1::PersonRef::default() });
        let members = [v1::Enrollment { person, sis_user_id: "s1".into(), ..v1::Enrollment::default() }];
        let notes = |text: &str| renamed_notes(&roster(text, "").people.people, &members, "cs101");
        let message = &notes("user_id,login_id,name\ns1,dan,Dan O'New\n")[0].message;
        assert!(message.ends_with(r"account edit dora --username dan --name 'Dan O'\''New'"), "{message}");
        assert_eq!(notes("user_id,email\ns1,dora@example.org\n"), []);
    }
}
