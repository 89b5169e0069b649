//! Working on an assignment in a folder, and running its public tests there.

pub mod args;
pub mod command;
mod folder;
pub mod keys;
pub mod rescue;
pub mod screen;
#[cfg(test)]
pub mod tests;

use std::path::PathBuf;

pub use folder::{FolderWork, WorkFile};
use lectern_frontend::features::checks::public_tests::{self, Run};
use lectern_frontend::features::checks::remote_tests::RemoteRun;
use lectern_frontend::features::coursework::starter_update::{self, Missing, Report};
use lectern_frontend::features::coursework::{assignment, starter, transfer};
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::app::model::AssignmentRef;

/// The assignment's working folder on this machine, if there is one.
#[derive(Clone, Debug, PartialEq)]
pub struct WorkingFolder(pub AssignmentRef);

impl Query for WorkingFolder {
    type Output = Option<PathBuf>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok(starter::locate(&self.0, session).await)
    }
}

/// Creates the assignment's working folder, and returns its path.
#[derive(Clone, Debug, PartialEq)]
pub struct StartFolder {
    pub assignment_ref: AssignmentRef,
    /// Where to create the folder, or `None` for the current directory.
    pub parent: Option<PathBuf>,
}

impl Change for StartFolder {
    type Output = PathBuf;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let parent = self.parent.map_or_else(std::env::current_dir, Ok).map_err(|error| Error::io(".", error))?;
        let details = assignment::get(&self.assignment_ref, session).await?;
        let path = parent.join(transfer::local_name(&details.slug));
        starter_update::update(&path, &self.assignment_ref, &details, Missing::FromSubmission, session).await?;
        Ok(path)
    }
}

/// Gets corrected starter files into a working folder. It is a query, because it can be repeated or cancelled at any time.
#[derive(Clone, Debug, PartialEq)]
pub struct UpdateStarter(pub AssignmentRef, pub PathBuf);

impl Query for UpdateStarter {
    type Output = Report;
    const EVENTS: &[EventKind] = &[EventKind::Assignment];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self(name, path) = self;
        let details = assignment::get(name, session).await?;
        // A folder that the student has moved or deleted must not come back.
        if starter::at(path, name)?.is_none() {
            return Ok(Report::default());
        }
        starter_update::update(path, name, &details, Missing::Leave, session).await
    }
}

/// The edited starter files whose new versions are still in a working folder.
#[derive(Clone, Debug, PartialEq)]
pub struct UnmergedStarter(pub AssignmentRef, pub PathBuf);

impl Query for UnmergedStarter {
    type Output = Report;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, _session: &Session) -> Result<Self::Output> {
        let Self(name, folder) = self.clone();
        crate::ui::in_background(move || starter_update::unmerged(&folder, &name)).await
    }
}

/// The files of a working folder, as soon as they differ from the known ones.
#[derive(Clone, Debug, PartialEq)]
pub struct FolderChange {
    /// The working folder.
    pub folder: PathBuf,
    /// The known files, or `None` to answer at once.
    pub known: Option<Vec<WorkFile>>,
}

impl Query for FolderChange {
    type Output = Vec<WorkFile>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, _session: &Session) -> Result<Self::Output> {
        folder::watch(&self.folder, self.known.clone()).await
    }
}

/// The paths to submit for a working folder.
#[derive(Clone, Debug, PartialEq)]
pub struct FolderPaths(pub AssignmentRef, pub PathBuf);

impl Query for FolderPaths {
    type Output = FolderWork;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, _session: &Session) -> Result<Self::Output> {
        folder::paths_to_submit(self.1.clone(), &self.0).await
    }
}

/// The names and digests of the files to submit from a working folder.
#[derive(Clone, Debug, PartialEq)]
pub struct FolderDigests(pub AssignmentRef, pub PathBuf);

impl Query for FolderDigests {
    type Output = Vec<v1::FileDeclaration>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, _session: &Session) -> Result<Self::Output> {
        folder::digests(&self.1, &self.0).await
    }
}

/// The result of the public tests on a working folder.
#[derive(Clone, Debug, PartialEq)]
pub struct LocalTests {
    pub assignment_ref: AssignmentRef,
    /// The working folder.
    pub folder: PathBuf,
    /// Whether the tests' setup script may run.
    pub allow_setup: bool,
}

impl Query for LocalTests {
    type Output = v1::Check;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let name = &self.assignment_ref;
        if !public_tests::can_run_here() {
            public_tests::find(name, session).await?;
            return Err(Error::environment("they need Linux"));
        }
        let (files, _) = folder::work_files(&self.folder, name).await?;
        let run = Run::prepare(name, files, self.allow_setup, session).await?;
        run.require_no_image()?;

        let mut found = run.result().await?;
        public_tests::add_answers(&mut found, name, session).await;
        Ok(found)
    }
}

/// The result of the public tests on a working folder, from a runner.
#[derive(Clone, Debug, PartialEq)]
pub struct RemoteTests(pub AssignmentRef, pub PathBuf);

impl Query for RemoteTests {
    type Output = v1::PublicRun;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self(name, path) = self;
        let (files, _) = folder::work_files(path, name).await?;
        RemoteRun::begin(name, files, session).await?.finish(session, |_| {}).await
    }
}
