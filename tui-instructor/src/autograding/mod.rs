//! Automatic tests of students' programs.

pub mod approval;
pub mod args;
pub mod bundles;
pub mod command;
mod form;
pub mod keys;
mod public;
pub mod rerun;
pub mod reruns;
pub mod results;
pub mod screen;
mod summary;
#[cfg(test)]
pub mod tests;
pub mod trial;
pub mod verify;

use std::path::PathBuf;
use std::sync::Arc;

use lectern_client::LocalFile;
use lectern_frontend::bundle::preparation::Samples;
use lectern_frontend::bundle::{Bundle, Choices};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{All, Change, Error, Query, Result, Session};
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, EventKind};

use crate::gate::{self, Pass};

/// An assignment's tests, their queue and their runners.
pub type Checker = v1::GetCheckerRequest;

/// The overall result of every attempt, without the results of single tests.
pub type Checks = All<v1::ListChecksRequest>;

/// The result of one attempt, if it has one.
#[derive(Clone, Debug, PartialEq)]
pub struct Check {
    pub hw: AssignmentRef,
    /// The student's username.
    pub user: String,
    /// The attempt, or 0 for the latest.
    pub attempt: u32,
}

impl Query for Check {
    type Output = Option<v1::Check>;
    const EVENTS: &[EventKind] = &[];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        lectern_frontend::features::checks::check::get(&self.hw, &self.user, self.attempt, session).await
    }
}

/// Reads an assignment's tests.
pub async fn get(target: &AssignmentRef, session: &Session) -> Result<v1::GetCheckerResponse> {
    session.call(target.request::<v1::GetCheckerRequest>()).await
}

/// Builds the request that sets an assignment's checker. If `settings` is `None`, the request removes the checker.
pub fn request(
    target: &AssignmentRef,
    settings: Option<v1::CheckerSettings>,
    base_version: u32,
    reason: String,
) -> v1::SetCheckerRequest {
    v1::SetCheckerRequest { settings, base_version, reason, ..target.request() }
}

/// Builds the request that stops or starts the tests.
fn set_stopped(hw: &AssignmentRef, stopped: bool, base_version: u32, reason: String) -> v1::SetCheckerRequest {
    v1::SetCheckerRequest { stopped: Some(stopped), ..request(hw, None, base_version, reason) }
}

/// Says what happens to the scored work, if a change of the tests has started a rerun that is still open.
pub fn rerun_note(target: &AssignmentRef, rerun: Option<&v1::Rerun>) -> Option<String> {
    rerun.filter(|rerun| rerun.is_automatic && !rerun.applied)?;
    Some(format!(
        "The submitted work is tested again. Higher scores apply at once, and lower ones wait until you accept them: \
         test rerun {target}"
    ))
}

/// Uploads tests through the gate, and makes `request` set them. Without `public` tests or `samples`, those of `kept`
/// stay. Returns a warning if the total may then be wrong.
pub async fn upload_new(
    request: &mut v1::SetCheckerRequest,
    bundle: &Bundle,
    public: Option<&Bundle>,
    samples: Option<Samples>,
    kept: &v1::Checker,
    session: &Session,
) -> Result<Option<String>> {
    let scratch = Scratch::new()?;
    let stored = kept.files.iter().find(|file| file.name == PUBLIC_TESTS && public.is_none()).cloned();
    let file = public.map(Bundle::public_file).or(gate::download(stored.as_slice(), &scratch, session).await?.pop());
    let stored = kept.samples.clone().filter(|_| samples.is_none());
    let stored = gate::download(stored.as_slice(), &scratch, session).await?.pop();
    let samples = samples.or(stored.map(|file| Samples::existing(&file.path)));

    let hw = AssignmentRef::new(&request.course, &request.assignment);
    let pass = Box::pin(public::clear(&hw, bundle, file.as_ref(), public.is_some(), session)).await?;
    upload(request, bundle, file, samples.as_ref(), pass, session).await
}

/// Uploads tests that have passed the gate, and makes `request` set them. Returns a warning if the total may then be
/// wrong.
pub async fn upload(
    request: &mut v1::SetCheckerRequest,
    bundle: &Bundle,
    public: Option<LocalFile>,
    samples: Option<&Samples>,
    pass: Pass,
    session: &Session,
) -> Result<Option<String>> {
    // With a solution, a runner may still list further tests.
    if samples.is_none() {
        bundle.require_sheet()?;
    }

    let mut files = vec![bundle.file()?];
    files.extend(public);
    files.extend(samples.map(Samples::file));
    request.setup_digest.clone_from(&bundle.setup_digest);
    request.setup_digest.extend(samples.map(Samples::setup_digest).transpose()?.unwrap_or_default());
    let settings = request.settings.get_or_insert_default();
    settings.upload_id = gate::upload(&request.course, "tests", &files, pass, session).await?;
    settings.has_setup = bundle.has_setup;
    settings.reads_metadata = bundle.reads_metadata;
    bundle.propose_total(request, session).await
}

/// Changes the settings of an assignment's tests, and uploads new tests if there are any. Returns warnings.
#[derive(Clone, Debug, PartialEq)]
pub struct SetTests {
    /// The request, without an upload.
    pub request: v1::SetCheckerRequest,
    /// A zip or a folder with new tests.
    pub tests: Option<PathBuf>,
    /// The solution and the commands that go with new tests. A runner tries the solution after the upload.
    pub choices: Choices,
}

impl Change for SetTests {
    type Output = Vec<String>;

    async fn apply(self, session: &Session) -> Result<Vec<String>> {
        let Self { mut request, tests, choices } = self;
        let prepare = async {
            let found = get(&AssignmentRef::new(&request.course, &request.assignment), session).await?;
            let Some(tests) = tests else { return Ok((request, None, None)) };

            let stored = found.checker.unwrap_or_default();
            let graded = stored.files.iter().find(|file| file.name != PUBLIC_TESTS);
            let choices = Box::pin(bundles::with_earlier_plan(choices, graded, session)).await?;
            let open = tokio::task::spawn_blocking(move || {
                let samples = Samples::pack(choices.solution.as_deref(), choices.starter.as_deref())?;
                Ok::<_, Error>((bundles::open(&tests, &choices)?, samples))
            });
            let (bundle, samples) = open.await.map_err(|error| Error::internal(error.to_string()))??;

            let about_total = upload_new(&mut request, &bundle, None, samples, &stored, session).await?;
            Ok((request, about_total, Some(Arc::new(bundle))))
        };

        let (request, about_total, bundle) = session.once("upload", Box::pin(prepare)).await?;
        let target = AssignmentRef::new(&request.course, &request.assignment);
        let saved = session.call(request).await?.checker.and_then(|it| it.settings).unwrap_or_default();
        let rerun = get(&target, session).await?.rerun;

        let warnings = about_total.into_iter().chain(bundle.iter().flat_map(|bundle| bundle.warnings(&saved)));
        let warnings = warnings.map(|warning| warning.replace("COURSE/ASSIGNMENT", &target.to_string()));
        Ok(warnings.chain(rerun_note(&target, rerun.as_ref())).collect())
    }
}
