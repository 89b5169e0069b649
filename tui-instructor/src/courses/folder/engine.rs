//! Compares the wanted state of a course with the live course on the server. The caller chooses which of the
//! differences to apply to the live course.
//!
//! This is a three-way merge. Its base records each field as it was last applied, which shows whether the folder or the
//! server has changed the field since.

use std::collections::BTreeSet;

use lectern_client::{OnProgress, Reason};
use lectern_course::merge::{self, Detail, Difference, History, Side};
use lectern_course::{Base, Course, Fault, Kind, NEVER, PartId, Parts, normalize};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::{Error, Result, Session};

use super::files::Files;
use super::live::{Live, save_base};
use super::sources::{self, SourceTests};
use super::steps::{self, Options, Step};
use super::{invalid, screening, send};
use crate::gate::Pass;

/// The field with a material's release date.
const RELEASE: &str = "release_at";

/// The desired state of a course, read from a folder, an archive or another course.
#[derive(Clone, Default)]
pub struct Wanted {
    /// The desired course, in normalized form. Its slug selects the course to change on the server.
    pub course: Course,
    /// The date fields that were given relative to today. Such a date is only used when its part (an assignment, for
    /// example) is first created.
    pub relative_dates: BTreeSet<(PartId, String)>,
    /// Hashes of the values that `course pull` has written into the folder. They keep later edits of those values from
    /// looking like conflicts.
    pub pulled: BTreeSet<String>,
    /// When copying a course, the course that is being copied. It is recorded as the new course's merge base, instead
    /// of `course`. The shifted dates then look like edits made on the server, so `course pull` can write them into the
    /// original course's folder.
    pub original: Option<Parts>,
}

/// The differences between the desired state of a course and its current state on the server.
pub struct Comparison {
    /// The parts of the wanted course. If a part already exists, its relative dates are replaced with the dates on the
    /// server.
    pub parts: Parts,
    pub live: Live,
    pub base: Base,
    pub differences: Vec<Difference>,
}

/// The API calls that apply a chosen set of differences to the course on the server.
pub struct Plan {
    target: Parts,
    pub steps: Vec<Step>,
    /// Shows that students may get what the steps upload.
    pub pass: Pass,
    /// Whether the user sees the effect of all steps on grades. Otherwise each step reports its own.
    pub is_effect_shown: bool,
}

impl Comparison {
    /// Compares the desired course with the course on the server. If no merge base was read, an empty one is used.
    pub fn new(wanted: &Wanted, live: Live) -> Result<Self> {
        let mut base = live.base.clone().unwrap_or_default();
        let mut parts = Parts::of(&wanted.course).map_err(invalid)?;
        merge::settle(&mut parts, &live.parts, &wanted.relative_dates);
        base.forget_replaced(&live.ids);
        let history = History { base: &base, pulled: &wanted.pulled, initial: &wanted.relative_dates };
        let differences = merge::compare(&parts, &live.parts, history);
        Ok(Self { parts, live, base, differences })
    }

    /// Returns the course that results from applying the `chosen` differences to the live course. Fails if the result
    /// is invalid.
    pub fn merge(&self, chosen: &[&Difference]) -> Result<(Course, Parts)> {
        let clash = |fault: Fault| {
            let key = &fault.part.key;
            Error::rejected(
                Reason::Conflict,
                format!(
                    "the changes in the folder and on the server don't fit together, so nothing was changed. In {}, {}. \
                 Correct it on either side, or choose one side with --overwrite {key}",
                    fault.part, fault.message
                ),
            )
        };
        let mut course = merge::merge(&self.parts, &self.live.parts, chosen).to_course().map_err(clash)?;
        normalize(&mut course);
        let mut faults = lectern_course::check(&course);
        if !faults.is_empty() {
            let known = lectern_course::check(&self.live.course);
            faults.retain(|fault| !known.contains(fault));
        }
        if let Some(fault) = faults.into_iter().next() {
            return Err(clash(fault));
        }
        let parts = Parts::of(&course).map_err(clash)?;
        Ok((course, parts))
    }

    /// Adds the differences that hide the materials which the folder no longer has. If such a file comes back, so does
    /// its date.
    pub fn hide_removed_materials(&mut self) -> Result<()> {
        let never = jiff::Timestamp::from_millisecond(NEVER).map_err(|error| Error::internal(error.to_string()))?;
        let never = serde_json::Value::from(never.to_string());

        let live = self.live.parts.by_id();
        let mut hidden = Vec::new();
        for Difference { part, detail, side } in &self.differences {
            let is_removed = part.kind == Kind::Material && *detail == Detail::OnlyOnServer && *side != Side::Server;
            let Some(stored) = live.get(part).filter(|_| is_removed) else { continue };
            let server = stored.get(RELEASE).clone();
            if server != never {
                self.base.set_value(part, RELEASE, &never);
                let detail = Detail::Field { name: RELEASE.into(), folder: never.clone(), server };
                hidden.push(Difference { part: part.clone(), detail, side: Side::Folder });
            }
        }
        self.differences.extend(hidden);
        self.differences.sort_by_key(|difference| difference.part.kind);
        Ok(())
    }

    /// Works out the calls that apply the `chosen` differences to the live course. Fails if they would give students a
    /// file that they must not get.
    pub async fn plan(
        &self,
        wanted: &Wanted,
        chosen: &[&Difference],
        options: Options,
        files: &mut Files,
        session: &Session,
    ) -> Result<Plan> {
        let (mut course, target) = self.merge(chosen)?;
        // Merging drops the quizzes' access codes, so copy them back from `wanted`. Only course archives in format
        // version 1 contain such codes.
        for quiz in &mut course.quizzes {
            let source = wanted.course.quizzes.iter().find(|it| it.assignment == quiz.assignment);
            if let (Some(code), Some(given)) =
                (quiz.quiz.get_mut("access_code"), source.and_then(|it| it.quiz.get("access_code")))
                && code.as_str() != Some("")
                && given.as_str() != Some("")
            {
                code.clone_from(given);
            }
        }
        let steps = steps::plan(&course, &target, &self.live, options)?;
        let pass = Box::pin(screening::clear(&course, &self.live, files, session)).await?;
        Ok(Plan { target, steps, pass, is_effect_shown: false })
    }

    /// Sends the plan's API calls to the server. Also updates the course's merge base, if one was read from the server.
    pub async fn run(
        &self,
        wanted: &Wanted,
        plan: &Plan,
        files: &mut Files,
        progress: OnProgress<'_>,
        session: &Session,
    ) -> Result<()> {
        Box::pin(sources::record(&plan.steps, files, false, session)).await?;
        let Some(stored) = &self.live.base else {
            return send::run(plan, &self.live, files, progress, session).await;
        };
        let (slug, mut begun) = (&wanted.course.about.slug, self.base.clone());
        begun.begin(&plan.target, &self.live.parts);
        save_base(slug, &begun, stored, session).await?;
        let result = send::run(plan, &self.live, files, progress, session).await;
        if result.as_ref().is_err_and(Error::is_transient) {
            return result;
        }
        let recorded = self.record(wanted, plan, result.is_ok(), &begun, session).await;
        result.and(recorded)
    }

    async fn record(
        &self,
        wanted: &Wanted,
        plan: &Plan,
        is_complete: bool,
        begun: &Base,
        session: &Session,
    ) -> Result<()> {
        let slug = &wanted.course.about.slug;
        let reread = if plan.steps.is_empty() {
            None
        } else {
            Some(Box::pin(Live::read(slug, &wanted.course, true, session)).await?)
        };
        let (live, mut base) = (reread.as_ref().unwrap_or(&self.live), begun.clone());
        match &wanted.original {
            Some(original) if is_complete => {
                // This course is a copy. Record every part of the original course in the merge base, so that
                // announcements that weren't copied look as if they were deleted on the server. Otherwise, applying the
                // original course's folder to the copy would post them again.
                base.adopt(original, original, &live.ids);
                base.record(original, Some(original), &live.parts, &live.ids);
            }
            _ => base.record(&self.parts, is_complete.then_some(&plan.target), &live.parts, &live.ids),
        }
        save_base(slug, &base, begun, session).await
    }
}

/// Validates the test files of the assignments whose slugs are chosen. Fails if a runner couldn't run them.
pub async fn check_tests(
    course: &Course,
    is_chosen: impl Fn(&str) -> bool,
    files: &mut Files,
    session: &Session,
) -> Result<()> {
    let scratch = Scratch::new()?;
    let path = scratch.path().join("tests.zip");
    for checker in &course.checkers {
        if !is_chosen(&checker.assignment) {
            continue;
        }
        if let Some(source) = files.source_of(&checker.assignment, &checker.tests).cloned() {
            let tests = Box::pin(SourceTests::open(&source, files, session)).await;
            tests.map_err(|error| Error::local_file(format!("the tests of {}: {error}", checker.assignment)))?;
            continue;
        }

        for (name, tests) in [("tests", &checker.tests), ("public tests", &checker.public)] {
            if !tests.is_empty() {
                let bundle = files.bundle(tests, &path, session).await;
                bundle.map_err(|error| Error::local_file(format!("the {name} of {}: {error}", checker.assignment)))?;
            }
        }
    }
    Ok(())
}

impl Plan {
    /// Returns true if the plan uploads the tests of the assignment with this slug.
    pub fn uploads_tests(&self, slug: &str) -> bool {
        self.steps.iter().any(|step| step.part.kind == Kind::Checker && step.part.key == slug && step.files.is_some())
    }
}
