//! Creates a course and the parts that it lacks, for `load`, `import` and `copy`. Existing parts stay as they are.

use lectern_archive::merge::{Detail, Difference, Side, is_set_after_creation};
use lectern_archive::{Course, Kind, Parts};
use lectern_cli::{Error, Result, Session};
use lectern_proto::v1;
use serde_json::Value;

use super::engine::{Comparison, Wanted};
use super::files::Files;
use super::journal::{self, ExistingCourse, Journal};
use super::live::Live;
use super::report::{self, Direction, Reporter};
use super::steps::Options;
use super::{Listener, invalid};

/// Options for creating a course.
pub struct CreateOptions<'a> {
    /// The instructor's username. If empty, the caller becomes the instructor.
    pub instructor: &'a str,
    /// What to do if somebody else's course has the slug.
    pub existing: IfExisting,
    /// Identifies the input. An interrupted run with the same seed is resumed.
    pub seed: &'a [u8],
    pub listener: Listener<'a>,
}

/// What to do with an existing course that an earlier run didn't create.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum IfExisting {
    Refuse,
    /// Add to it. The input comes from another course, so its keys have nothing to do with this course's base.
    Add,
    /// Add to it. The input is this course's own folder.
    AddOwn,
}

/// What a run has created, and what it has left alone.
#[derive(Default)]
pub struct Outcome {
    /// Counts of the created parts, such as "2 modules".
    pub made: Vec<String>,
    /// A line for each part that exists with other settings, under a heading.
    pub differences: Option<String>,
    pub differences_json: Value,
}

impl Outcome {
    /// Returns the differences as a paragraph to append to a message.
    pub fn differences_text(&self) -> String {
        self.differences.as_ref().map(|text| format!("\n\n{text}")).unwrap_or_default()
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

/// Fails if the caller may not create the course, or add to it if it `exists`.
pub async fn check_rights(wanted: &Course, instructor: &str, exists: bool, session: &Session) -> Result<()> {
    match session.call(v1::CheckCourseRequest { course: Some(request(wanted, instructor)), add: exists }).await {
        Err(error) if error.is_refused_for("DUPLICATE_NAME") => Err(journal::hidden_course_error(&wanted.about.slug)),
        other => other.map(drop),
    }
}

/// Checks that the run may go ahead. Returns which course, if any, has the slug.
async fn check(options: &CreateOptions<'_>, wanted: &Course, session: &Session) -> Result<ExistingCourse> {
    let slug = &wanted.about.slug;
    let existing = Journal::new(slug, options.seed, session).check_existing(slug, session).await?;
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

/// Returns what a run would create. Fails if it would be refused.
pub async fn preview(options: &CreateOptions<'_>, wanted: &Wanted, session: &Session) -> Result<Outcome> {
    let before = check(options, &wanted.course, session).await?;
    let live = match before {
        ExistingCourse::Nothing => Live::empty(&wanted.course)?,
        ExistingCourse::Ours | ExistingCourse::Other => read(options, before, wanted, session).await?,
    };
    let comparison = compare(before, wanted, live)?;
    Ok(outcome(before, &comparison))
}

/// Creates the course, unpublished, unless it exists. Returns which course, if any, had the slug before.
pub async fn course(options: &CreateOptions<'_>, wanted: &Course, session: &Session) -> Result<ExistingCourse> {
    let (slug, before) = (&wanted.about.slug, check(options, wanted, session).await?);
    if before != ExistingCourse::Other {
        let journal = Journal::new(slug, options.seed, session);
        if journal.create(request(wanted, options.instructor), session).await?.is_some() {
            return Ok(before);
        }
    }
    if options.existing == IfExisting::Refuse {
        return Err(slug_taken_error(slug));
    }
    (options.listener.note)(&format!("{slug} exists already; adding what is missing"));
    Ok(ExistingCourse::Other)
}

/// Creates the parts that the course lacks, and finishes those that an interrupted run began.
pub async fn contents(
    options: &CreateOptions<'_>,
    before: ExistingCourse,
    wanted: &Wanted,
    files: &mut Files,
    session: &Session,
) -> Result<Outcome> {
    let comparison = compare(before, wanted, read(options, before, wanted, session).await?)?;
    let plan = comparison.plan(wanted, &split(before, &comparison).0, Options::default())?;
    Box::pin(comparison.run(wanted, &plan, files, options.listener, session)).await?;
    Ok(outcome(before, &comparison))
}

async fn read(options: &CreateOptions<'_>, before: ExistingCourse, wanted: &Wanted, session: &Session) -> Result<Live> {
    let with_base = before != ExistingCourse::Other || options.existing == IfExisting::AddOwn;
    Box::pin(Live::read(&wanted.course.about.slug, &wanted.course, with_base, session)).await
}

fn compare(before: ExistingCourse, wanted: &Wanted, live: Live) -> Result<Comparison> {
    let mut base = live.base.clone().unwrap_or_default();
    if live.base.is_none() && before == ExistingCourse::Ours {
        // An older server doesn't know how far the interrupted run got, so every part may be unfinished.
        base.begin(&Parts::of(&wanted.course).map_err(invalid)?, &Parts::default());
    }
    Comparison::new(wanted, live, base)
}

/// Returns the differences that count as creating something, and the other differences that the input has made.
fn split(before: ExistingCourse, comparison: &Comparison) -> (Vec<&Difference>, Vec<&Difference>) {
    let has_policy = comparison.live.parts.of_kind(Kind::Policy).any(|policy| !policy.fields.is_empty());
    let is_creation = |difference: &&Difference| {
        let (part, field) = (&difference.part, difference.field());
        difference.side == Side::Folder
            && match (part.kind, field) {
                (_, None) => true,
                (Kind::Course, _) => before != ExistingCourse::Other,
                (Kind::Policy, _) => !has_policy,
                (kind, Some(field)) => comparison.base.is_pending(part) && is_set_after_creation(kind, field),
            }
    };
    let is_from_input =
        |it: &&Difference| it.side != Side::Server && matches!(it.detail, Detail::OnlyInFolder | Detail::Field { .. });
    comparison.differences.iter().filter(is_from_input).partition(is_creation)
}

fn outcome(before: ExistingCourse, comparison: &Comparison) -> Outcome {
    let (created, mut others) = split(before, comparison);
    let mut kinds: Vec<Kind> = created.iter().filter(|it| it.field().is_none()).map(|it| it.part.kind).collect();
    kinds.extend(created.iter().map(|it| it.part.kind).find(|kind| *kind == Kind::Policy));
    let course = (before == ExistingCourse::Nothing).then(|| "1 course".to_owned());
    // A course under another name differs in its general settings anyway.
    others.retain(|it| it.part.kind != Kind::Course || comparison.live.base.is_some());
    let reporter = Reporter::new(&comparison.live.course.about.time_zone);
    Outcome {
        made: course.into_iter().chain(report::count(&kinds)).collect(),
        differences: reporter.section("These differ, and were not changed:", &others, Direction::Undecided),
        differences_json: reporter.to_json(&others, Direction::FromFolder),
    }
}
