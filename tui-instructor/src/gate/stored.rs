//! Reads the solutions and the hidden tests that a course has on the server.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use lectern_base::file_kind::{is_archive, names_solution};
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::{CHECKER_SAMPLES, PUBLIC_TESTS, v1};

use super::hidden_tests::may_have_tests;
use super::{File, Gate, is_program};

/// When each assignment closes for its last section, by its slug. These replace the dates on the server.
pub type Closings = BTreeMap<String, i64>;

/// What one assignment must keep from students.
#[derive(Default)]
struct Secrets {
    closes_at_ms: i64,
    solved: Vec<File>,
    /// The starter code of the solved files.
    stubs: Vec<File>,
    tests: Vec<File>,
}

impl Gate {
    /// Reads what `files` could give away in a course. `own` is the assignment that they belong to.
    pub async fn of_course(course: &str, own: Option<&str>, files: &[File], session: &Session) -> Result<Self> {
        if files.iter().all(|file| file.content.is_empty()) {
            return Ok(Self::default());
        }

        let with_tests = files.iter().any(|file| may_have_tests(&file.name) || is_archive(&file.name));
        let wants_tests = |slug: &str| with_tests && own.is_none_or(|own| own == slug);
        let mut gate = Self::default();
        gate.add_stored(course, &Closings::new(), &wants_tests, session).await?;
        Ok(gate)
    }

    /// Adds the solutions of a course's open assignments, and the tests of those that `wants_tests` chooses.
    pub async fn add_stored(
        &mut self,
        course: &str,
        closings: &Closings,
        wants_tests: &(dyn Fn(&str) -> bool + Sync),
        session: &Session,
    ) -> Result<()> {
        let mut assignments: Vec<v1::Assignment> = session.list(v1::ListAssignmentsRequest::of(course)).await?;
        assignments.retain(|assignment| assignment.has_checker);

        let mut reads = Vec::new();
        for assignment in &assignments {
            let closes_at_ms = closings.get(&assignment.slug).copied();
            reads.push(read_secrets(assignment, closes_at_ms, wants_tests(&assignment.slug), session));
        }
        for (assignment, secrets) in assignments.iter().zip(try_join_all(reads).await?) {
            self.add_solution(&assignment.slug, secrets.closes_at_ms, &secrets.solved, &secrets.stubs);
            // Stored tests that runners refuse must not stop other uploads.
            let _ = self.add_tests(&assignment.slug, &secrets.tests);
        }
        Ok(())
    }
}

async fn read_secrets(
    assignment: &v1::Assignment,
    closes_at_ms: Option<i64>,
    wants_tests: bool,
    session: &Session,
) -> Result<Secrets> {
    let closes_at_ms = match closes_at_ms {
        Some(at_ms) => at_ms,
        None => last_closing(assignment, session).await?,
    };
    let is_open = closes_at_ms > text::now_ms();
    let mut secrets = Secrets { closes_at_ms, ..Secrets::default() };
    if !is_open && !wants_tests {
        return Ok(secrets);
    }

    let request = v1::GetCheckerRequest { course: assignment.course_slug.clone(), assignment: assignment.slug.clone() };
    let checker = session.call(request).await?.checker.unwrap_or_default();
    let samples = checker.samples.filter(|_| is_open);
    if wants_tests || samples.is_some() {
        for file in checker.files.iter().filter(|file| file.name != PUBLIC_TESTS) {
            secrets.tests.push(read(file, session).await?);
        }
    }
    let Some(samples) = samples else { return Ok(secrets) };

    let solution = format!("{CHECKER_SAMPLES}/solution/");
    let unpacked = read(&samples, session).await?.unpacked();
    (secrets.solved, secrets.stubs) = unpacked.into_iter().partition(|file| file.name.starts_with(&solution));

    // The solution is often a copy of the whole project, with its tests and libraries.
    let tests = secrets.tests.iter().flat_map(File::contents);
    secrets.stubs.extend(tests.filter(|file| may_have_tests(&file.name) && !names_solution(&file.name)));
    for file in assignment.attachments.iter().filter(|file| is_program(&file.name) || is_archive(&file.name)) {
        let is_stub = secrets.solved.iter().any(|solved| file.name.ends_with(solved.base_name()));
        if is_stub || is_archive(&file.name) {
            secrets.stubs.push(read(file, session).await?);
        }
    }
    Ok(secrets)
}

async fn read(file: &v1::FileRef, session: &Session) -> Result<File> {
    Ok(File { name: file.name.clone(), content: transfer::download_bytes(file, session).await? })
}

/// Returns when an assignment closes for its last section. Without a closing date, that is when it is due.
async fn last_closing(assignment: &v1::Assignment, session: &Session) -> Result<i64> {
    let settings = assignment.settings.clone().unwrap_or_default();
    let own = settings.lock_at_ms.or(settings.due_at_ms).unwrap_or(i64::MAX);
    if own == i64::MAX {
        return Ok(own);
    }

    let dates = section_dates(assignment, session).await?.into_iter().flat_map(|it| [it.due, it.lock]);
    Ok(dates.filter_map(|date| date?.at_ms).fold(own, i64::max))
}

/// Returns the dates that sections have for an assignment. A TA may not be allowed to know them.
pub async fn section_dates(assignment: &v1::Assignment, session: &Session) -> Result<Vec<v1::OverrideSettings>> {
    let request: v1::ListOverridesRequest = AssignmentRef::new(&assignment.course_slug, &assignment.slug).request();
    let extensions: Vec<v1::Override> = match session.list(request).await {
        Err(error) if error.is_permanent_refusal() => Vec::new(),
        extensions => extensions?,
    };
    Ok(extensions.into_iter().filter(|it| !it.section.is_empty()).filter_map(|it| it.settings).collect())
}
