//! Enrols Moodle's new learners as students, through the server's roster import.
//!
//! People who are enrolled already are never part of the import, so their roles and sections can't change. Nor are
//! people who were removed here.

use std::collections::{BTreeMap, HashSet};

use lectern_frontend::lti::Member;
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EnrollmentState, EventKind, ImportAction};
use lectern_tables::sis::{Enrollment, Note, People, Person};

use super::matching::{self, Matching, is_called, is_student};
use super::{failed, link, list_names};
use crate::app::Cx;
use crate::people::roster::import::ImportRosters;
use crate::people::roster::registrar::{FIRST_LINE, student_row};
use crate::people::roster::{has_page, latecomers, username_of};
use crate::ui::import::{Import, Preview, report};
use crate::ui::import_rows::{counts, with_notes};
use crate::ui::records::Roster;

/// What a sync of the roster would do.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CompareRoster {
    pub course: String,
    /// The email addresses or usernames of learners who must not be enrolled.
    pub skip: Vec<String>,
    /// Whether to remove the students whom Moodle doesn't list.
    pub remove_missing: bool,
}

/// An import with its preview.
pub struct RosterPlan {
    pub change: Enrol,
    pub outcome: v1::ImportRosterResponse,
    pub notes: Vec<Note>,
}

/// Imports the differences.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Enrol {
    /// The course's name in Moodle.
    title: String,
    /// The import, unless nobody is new or removed.
    pub requests: Vec<v1::ImportRosterRequest>,
    /// Who is on each line of the import.
    names: Vec<String>,
    /// How many learners are enrolled already.
    unchanged: u32,
}

impl Enrol {
    /// Merges the server's rows about a person's account and enrolment, and adds the learners who stay as they are.
    pub fn outcome(&self, mut response: v1::ImportRosterResponse) -> v1::ImportRosterResponse {
        let mut by_line: BTreeMap<u64, v1::ImportRow> = BTreeMap::new();
        for row in response.rows {
            let merged = by_line.entry(row.line).or_default();
            if merged.action() != ImportAction::Refused {
                let separator = if merged.message.is_empty() { "" } else { "; " };
                merged.message = format!("{}{separator}{}", merged.message, row.message);
                merged.action = row.action;
            }
        }

        let named = (FIRST_LINE..).zip(&self.names).filter_map(|(line, name)| Some((by_line.remove(&line)?, name)));
        response.rows = named.map(|(row, name)| v1::ImportRow { subject: name.clone(), ..row }).collect();
        response.unchanged += self.unchanged;
        response
    }
}

/// Returns the numbers of new, removed and unchanged students.
pub fn totals(outcome: &v1::ImportRosterResponse) -> [(&'static str, u32); 4] {
    let removed = outcome.rows.iter().filter(|row| row.action() == ImportAction::Delete).count();
    let removed = u32::try_from(removed).unwrap_or(u32::MAX);
    [
        ("invited", outcome.invited),
        ("enrolled", outcome.enrolled),
        ("unchanged", outcome.unchanged),
        ("removed", removed),
    ]
}

impl CompareRoster {
    pub async fn plan(&self, session: &Session) -> Result<RosterPlan> {
        let membership = link::connect(&self.course, session).await?.membership().await.map_err(failed)?;
        let people = Roster::of(&self.course).run(session).await?;
        let removed = v1::ListEnrollmentsRequest { course: self.course.clone(), removed: true, ..Default::default() };
        let removed = session.list(removed).await?;
        self.check_skipped(&membership.members)?;

        let matching = Matching::new(&membership.members, &people);
        let mut notes = notes_about_known_people(&matching);
        let newcomers = self.newcomers(&matching, &people, &removed, &mut notes);
        let leavers = self.leavers(&matching, &mut notes);

        let names = newcomers.iter().map(|member| matching::describe(member));
        let change = Enrol {
            title: membership.title.clone(),
            requests: self.request(&newcomers, &leavers).into_iter().collect(),
            names: names.chain(leavers.iter().map(|name| (*name).to_owned())).collect(),
            unchanged: u32::try_from(matching.students().count()).unwrap_or(u32::MAX),
        };
        let response = match change.requests.first() {
            Some(request) => session.call(v1::ImportRosterRequest { preview: true, ..request.clone() }).await?,
            None => v1::ImportRosterResponse::default(),
        };

        if !newcomers.is_empty() {
            let course = &self.course;
            notes.push(note(format!(
                "teaching assistants are listed as learners. If one is among the new people, first run `roster add \
                 {course} EMAIL --name NAME --role ta`"
            )));
            let logins: Vec<String> = newcomers.iter().map(|member| login(member)).collect();
            notes.extend(latecomers::missed_work_note(course, &logins, session).await?);
        }
        Ok(RosterPlan { outcome: change.outcome(response), change, notes })
    }

    /// A mistyped name would enrol the person that it was meant to leave out.
    fn check_skipped(&self, members: &[Member]) -> Result<()> {
        match self.skip.iter().find(|name| !members.iter().any(|member| is_called(member, name))) {
            Some(name) => Err(Error::usage(format!("nobody in Moodle has the email address or username `{name}`"))),
            None => Ok(()),
        }
    }

    fn newcomers<'a>(
        &self,
        matching: &Matching<'a>,
        people: &[v1::Enrollment],
        removed: &[v1::Enrollment],
        notes: &mut Vec<Note>,
    ) -> Vec<&'a Member> {
        let usernames: HashSet<&str> = people.iter().map(username_of).collect();

        let mut newcomers = Vec::new();
        let mut still_removed = Vec::new();
        for &member in &matching.only_in_moodle {
            let login = login(member);
            if self.skip.iter().any(|name| is_called(member, name)) {
                continue;
            }

            if let Some(person) = removed.iter().find(|person| may_be(member, person)) {
                still_removed.push(username_of(person));
            } else if member.email.is_empty() {
                notes.push(left_out(member, "Moodle shares no email address for this person"));
            } else if usernames.contains(&*login) {
                // The server would take them for one person.
                notes.push(left_out(member, &format!("{login} here has another ID number and email address")));
            } else {
                newcomers.push(member);
            }
        }

        if !still_removed.is_empty() {
            let learners = text::count(still_removed.len(), "learner was", "learners were");
            let names = list_names(&still_removed);
            let advice = format!("To enrol one again, run `roster add {} USERNAME`", self.course);
            notes.push(note(format!("{learners} removed here: {names}. {advice}")));
        }
        newcomers
    }

    /// Returns the usernames of the students to remove.
    fn leavers<'a>(&self, matching: &Matching<'a>, notes: &mut Vec<Note>) -> Vec<&'a str> {
        let is_current = |person: &&v1::Enrollment| {
            is_student(person) && matches!(person.state(), EnrollmentState::Active | EnrollmentState::Invited)
        };
        let missing: Vec<&str> = matching.only_here.iter().copied().filter(is_current).map(username_of).collect();
        // Whoever was left out may be one of the missing students.
        let is_certain = matching.students().next().is_some() && !notes.iter().any(|note| note.left_out);
        if missing.is_empty() || (self.remove_missing && is_certain) {
            return missing;
        }

        let advice = if is_certain {
            format!("To remove them, run `sync roster {} --remove-missing`", self.course)
        } else {
            "Nobody is removed while people are left out, or no student matches".into()
        };
        let students = text::count(missing.len(), "student here is", "students here are");
        notes.push(note(format!("{students} not listed: {}. {advice}", list_names(&missing))));
        Vec::new()
    }

    fn request(&self, newcomers: &[&Member], leavers: &[&str]) -> Option<v1::ImportRosterRequest> {
        let people: Vec<Person> = (FIRST_LINE..).zip(newcomers).map(|(line, member)| person(line, member)).collect();
        let joining = people.iter().map(|person| (&*person.user_id, &*person.login, "active"));
        let leaving = leavers.iter().map(|login| ("", *login, "deleted"));

        let rows = (FIRST_LINE..).zip(joining.chain(leaving)).map(|(line, (user_id, login, status))| Enrollment {
            user_id: user_id.to_owned(),
            ..student_row(line, login, status)
        });
        let rows: Vec<Enrollment> = rows.collect();

        (!rows.is_empty()).then(|| v1::ImportRosterRequest {
            course: self.course.clone(),
            enrollments_csv: lectern_tables::sis::Roster::enrollments_csv(&rows),
            users_csv: if people.is_empty() {
                Vec::new()
            } else {
                People { people, notes: Vec::new() }.to_csv(|_| true)
            },
            partial: true,
            ..Default::default()
        })
    }
}

fn notes_about_known_people(matching: &Matching<'_>) -> Vec<Note> {
    let privacy = matching.privacy_warning.map(|warning| note(warning.into()));
    let conflicts = matching.conflicts.iter().map(|(member, reason)| left_out(member, reason));

    let others = matching.pairs.iter().filter(|(member, person)| member.is_learner() && !has_page(person));
    let others: Vec<&str> = others.map(|(_, person)| username_of(person)).collect();
    let others = (!others.is_empty()).then(|| {
        let learners = text::count(others.len(), "learner keeps", "learners keep");
        note(format!("{learners} another role or an inactive enrolment here: {}", list_names(&others)))
    });
    privacy.into_iter().chain(conflicts).chain(others).collect()
}

fn note(message: String) -> Note {
    Note { file: "Moodle".into(), message, ..Note::default() }
}

fn left_out(member: &Member, reason: &str) -> Note {
    Note { subject: matching::describe(member), left_out: true, ..note(reason.into()) }
}

/// Returns true if the two share an id, an address or a username, by which an import could take them for one person.
fn may_be(member: &Member, person: &v1::Enrollment) -> bool {
    let has_same_id = !member.student_id.is_empty() && member.student_id.eq_ignore_ascii_case(&person.sis_user_id);
    has_same_id || is_called(member, &person.email) || is_called(member, username_of(person))
}

fn login(member: &Member) -> String {
    if member.username.is_empty() { &member.email } else { &member.username }.to_lowercase()
}

fn person(line: u64, member: &Member) -> Person {
    let Member { name, given_name, family_name, .. } = member;
    let has_parts = !given_name.is_empty() && !family_name.is_empty();
    Person {
        line,
        user_id: member.student_id.clone(),
        login: login(member),
        name: if name.is_empty() { login(member) } else { name.clone() },
        sortable_name: if has_parts { format!("{family_name}, {given_name}") } else { String::new() },
        email: member.email.clone(),
        status: String::new(),
    }
}

impl Query for CompareRoster {
    type Output = Preview<Enrol>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let RosterPlan { change, outcome, notes } = self.plan(session).await?;
        Ok(Preview { change, counts: counts(&totals(&outcome)), rows: with_notes(outcome.rows, &notes) })
    }
}

impl Change for Enrol {
    type Output = v1::ImportRosterResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        Ok(self.outcome(ImportRosters(self.requests.clone()).apply(session).await?))
    }
}

impl Import for Enrol {
    fn title(&self) -> &'static str {
        "roster from Moodle"
    }

    fn heading(&self) -> String {
        format!("People of \"{}\" in Moodle", self.title)
    }

    fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    fn finished(outcome: v1::ImportRosterResponse, cx: &mut Cx<'_>) {
        report(&counts(&totals(&outcome)), cx);
    }
}
