//! Creates a course for `course load`, `course import` and `course copy`, or adds missing parts (assignments, modules
//! and so on) to an existing course. Existing parts are not changed.

use lectern_client::{OnProgress, Reason};
use lectern_course::merge::{Detail, Difference, Side, is_set_after_creation};
use lectern_course::{Course, Kind};
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;
use serde_json::Value;

use super::engine::{Comparison, Wanted};
use super::files::Files;
use super::journal::{self, ExistingCourse, Journal};
use super::live::Live;
use super::report::{self, Direction, Reporter};
use super::steps::Options;

pub struct CreateOptions<'a> {
    /// The instructor's username. If empty, the caller becomes the instructor.
    pub instructor: &'a str,
    /// What to do if an unrelated course already has the same slug.
    pub existing: IfExisting,
    /// The record of earlier runs with the same input. If one of them was interrupted, this run resumes it.
    pub journal: Journal,
}

/// What to do if the course already exists, and wasn't created by an earlier run of the same command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum IfExisting {
    Refuse,
    /// Add the missing parts from a different course. The existing course's merge base is ignored, because its keys are
    /// unrelated to those of the other course.
    Add,
    /// Add the missing parts from the course's own folder, using the course's merge base.
    AddOwn,
}

/// The result of loading, importing or copying a course: the parts that were created, and existing parts that differ.
#[derive(Default)]
pub struct Outcome {
    /// Counts of the created parts, such as "2 modules".
    pub made: Vec<String>,
    /// A report that lists the parts that already exist with different settings, or `None` if there are none.
    pub differences: Option<String>,
    pub differences_json: Value,
}

impl Outcome {
    pub fn differences_text(&self) -> String {
        self.differences.as_ref().map_or_default(|text| format!("\n\n{text}"))
    }
}

pub fn request(wanted: &Course, instructor: &str) -> v1::CreateCourseRequest {
    let about = wanted.about.clone();
    v1::CreateCourseRequest {
        slug: about.slug,
        code: about.code,
        title: about.title,
        term: about.term,
        time_zone: about.time_zone,
        syllabus: about.syllabus,
        instructor: instructor.into(),
    }
}

/// Fails if the user isn't allowed to create the course or, if it already `exists`, to add content to it.
pub async fn check_rights(wanted: &Course, instructor: &str, exists: bool, session: &Session) -> Result<()> {
    match session.call(v1::CheckCourseRequest { course: Some(request(wanted, instructor)), add: exists }).await {
        Err(error) if error.is_refused_for(Reason::DuplicateName) => {
            Err(journal::hidden_course_error(&wanted.about.slug))
        }
        other => other.map(drop),
    }
}

/// Checks that the course may be created or added to. Returns whether it already exists, and if so, whether an earlier
/// run of this command created it.
async fn check(options: &CreateOptions<'_>, wanted: &Course, session: &Session) -> Result<ExistingCourse> {
    let slug = &wanted.about.slug;
    let existing = options.journal.check_existing(slug, session).await?;
    if existing == ExistingCourse::Other && options.existing == IfExisting::Refuse {
        return Err(slug_taken_error(slug));
    }
    check_rights(wanted, options.instructor, existing != ExistingCourse::Nothing, session).await?;
    Ok(existing)
}

fn slug_taken_error(slug: &str) -> Error {
    Error::usage(format!(
        "a course {slug} exists already, and nothing was changed; choose another name, or add what is missing with \
         --add"
    ))
}

/// Returns the parts that would be created, without changing anything. Fails if creating the course would be refused.
pub async fn preview(options: &CreateOptions<'_>, wanted: &Wanted, session: &Session) -> Result<Outcome> {
    let before = check(options, &wanted.course, session).await?;
    let live = match before {
        ExistingCourse::Nothing => Live::empty(&wanted.course)?,
        ExistingCourse::Ours | ExistingCourse::Other => read(options, before, wanted, session).await?,
    };
    Ok(outcome(before, &Comparison::new(wanted, live)?))
}

/// Creates an empty, unpublished course, unless it already exists. Returns whether it existed, and if so, whether an
/// earlier run of this command created it.
pub async fn course(options: &CreateOptions<'_>, wanted: &Course, session: &Session) -> Result<ExistingCourse> {
    let (slug, before) = (&wanted.about.slug, check(options, wanted, session).await?);
    if before != ExistingCourse::Other
        && options.journal.create(request(wanted, options.instructor), session).await?.is_some()
    {
        return Ok(before);
    }
    if options.existing == IfExisting::Refuse {
        return Err(slug_taken_error(slug));
    }
    session.note(&format!("{slug} exists already; adding what is missing"));
    Ok(ExistingCourse::Other)
}

/// Creates the course's missing parts, such as assignments and modules. Also completes any parts that an interrupted
/// run left half created.
pub async fn contents(
    options: &CreateOptions<'_>,
    before: ExistingCourse,
    wanted: &Wanted,
    files: &mut Files,
    progress: OnProgress<'_>,
    session: &Session,
) -> Result<Outcome> {
    let comparison = Comparison::new(wanted, read(options, before, wanted, session).await?)?;
    let plan = comparison.plan(wanted, &split(before, &comparison).0, Options::default(), files, session).await?;
    Box::pin(comparison.run(wanted, &plan, files, progress, session)).await?;
    Ok(outcome(before, &comparison))
}

async fn read(options: &CreateOptions<'_>, before: ExistingCourse, wanted: &Wanted, session: &Session) -> Result<Live> {
    let with_base = before != ExistingCourse::Other || options.existing == IfExisting::AddOwn;
    Box::pin(Live::read(&wanted.course.about.slug, &wanted.course, with_base, session)).await
}

/// Returns the differences to apply, and the differences to only report. The former create a part of the course, or
/// finish creating one. The latter would change an existing part.
fn split(before: ExistingCourse, comparison: &Comparison) -> (Vec<&Difference>, Vec<&Difference>) {
    let has_policy = comparison.live.parts.of_kind(Kind::Policy).any(|policy| !policy.fields.is_empty());
    // Repeating a load, import or copy recreates a missing part, even if the merge base shows that somebody deleted it.
    let is_missing = |it: &Difference| it.detail == Detail::OnlyInFolder;
    let is_creation = |difference: &&Difference| {
        let (part, field) = (&difference.part, difference.field());
        (difference.side == Side::Folder || is_missing(difference))
            && match (part.kind, field) {
                (_, None) => true,
                (Kind::Course, _) => before != ExistingCourse::Other,
                (Kind::Policy, _) => !has_policy,
                (kind, Some(field)) => comparison.base.is_pending(part) && is_set_after_creation(kind, field),
            }
    };
    let is_from_input = |it: &&Difference| {
        is_missing(it) || (it.side != Side::Server && matches!(it.detail, Detail::OnlyInFolder | Detail::Field { .. }))
    };
    comparison.differences.iter().filter(is_from_input).partition(is_creation)
}

fn outcome(before: ExistingCourse, comparison: &Comparison) -> Outcome {
    let (created, mut others) = split(before, comparison);
    let mut kinds: Vec<Kind> = created.iter().filter(|it| it.field().is_none()).map(|it| it.part.kind).collect();
    kinds.extend(created.iter().map(|it| it.part.kind).find(|kind| *kind == Kind::Policy));
    let course = (before == ExistingCourse::Nothing).then(|| "1 course".to_owned());
    // Only report differences in the course's general settings, such as its title, if a merge base is in use. Without
    // one, the input may come from another course, whose settings are expected to differ.
    others.retain(|it| it.part.kind != Kind::Course || comparison.live.base.is_some());
    let reporter = Reporter::new(&comparison.live.course.about.time_zone);
    Outcome {
        made: course.into_iter().chain(report::count(&kinds)).collect(),
        differences: reporter.section("These differ, and were not changed:", &others, Direction::Undecided),
        differences_json: reporter.to_json(&others, Direction::FromFolder),
    }
}
