//! Sends the planned requests that update a whole course, and uploads the files that those requests need.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use futures_util::future::join_all;
use lectern_archive::{Kind, StoredFile};
use lectern_cli::scratch::Scratch;
use lectern_cli::{Error, Result, Session};
use lectern_client::{Code, LocalFile, upload_declared};
use lectern_proto::{PUBLIC_TESTS, v1};

use super::files::Files;
use super::live::Live;
use super::steps::{Step, Write};
use super::{Listener, bundles};

/// The number of steps whose files are uploaded at once. The calls stay in order, because that gives parts their
/// positions.
const CONCURRENT_UPLOADS: usize = 8;

/// Runs the steps in order, and stops at the first that fails.
pub async fn run(
    steps: &[Step],
    live: &Live,
    files: &mut Files,
    listener: Listener<'_>,
    session: &Session,
) -> Result<()> {
    let mut module_ids = BTreeMap::new();
    for (part, id) in &live.ids {
        if part.kind == Kind::Module {
            module_ids.insert(part.key.clone(), id.clone());
        }
    }
    let mut sender = Sender { course: live.course.about.slug.clone(), module_ids, files, listener, session };
    // An interrupted run leaves its uploads open for an hour, and a user may have only 20. So later runs send one file
    // at a time.
    let is_first = live.course.materials.is_empty() && live.course.assignments.is_empty();
    for steps in steps.chunks(if is_first { CONCURRENT_UPLOADS } else { 1 }) {
        let uploads = Box::pin(sender.upload_files(steps)).await;
        for (step, upload_id) in steps.iter().zip(uploads) {
            let upload_id = upload_id.map_err(|error| with_part(error, step))?;
            Box::pin(sender.step(step, upload_id)).await.map_err(|error| with_part(error, step))?;
            if let Some(note) = &step.note {
                (listener.note)(note);
            }
        }
    }
    Ok(())
}

fn with_part(mut error: Error, step: &Step) -> Error {
    if let Error::Refused { message, .. } | Error::LocalFile { message } = &mut error {
        *message = format!("{}: {message}", step.part);
    }
    error
}

struct Sender<'a> {
    course: String,
    /// Maps each module's key in the course files to the module's id on the server.
    module_ids: BTreeMap<String, String>,
    files: &'a mut Files,
    listener: Listener<'a>,
    session: &'a Session,
}

impl Sender<'_> {
    async fn step(&mut self, step: &Step, upload_id: Option<String>) -> Result<()> {
        let mut write = step.write.clone();
        let module_id = step.module.as_ref().and_then(|key| self.module_ids.get(key)).cloned().unwrap_or_default();
        if let (Write::SetChecker(request), Some(tests)) = (&mut write, &step.files) {
            self.upload_tests(request, tests, &step.public).await?;
        }
        match &mut write {
            Write::CreateAssignment(it) => it.attachments_upload_id = upload_id.unwrap_or_default(),
            Write::UpdateAssignment(it) => it.attachments_upload_id = upload_id,
            Write::CreateMaterial(it) => (it.module_id, it.upload_id) = (module_id, upload_id.unwrap_or_default()),
            Write::UpdateMaterial(it) => (it.module_id, it.upload_id) = (Some(module_id), upload_id),
            Write::UpdateModule(it) => it.module_id = module_id,
            _ => {}
        }
        self.send(step, write).await
    }

    async fn send(&mut self, step: &Step, write: Write) -> Result<()> {
        let (session, note) = (self.session, self.listener.note);
        match write {
            Write::CreateModule(request) => {
                let module = session.call(request).await?.module.unwrap_or_default();
                self.module_ids.insert(step.part.key.clone(), module.module_id);
            }
            Write::CreateItems(request) => {
                if session.call(request).await?.first_number != step.first_number {
                    let message = "somebody else has just added questions; run the command again";
                    return Err(Error::refused(Code::Aborted, "STALE_REVISION", message));
                }
            }
            Write::UpdateItem(request) => {
                let number = request.number;
                for quiz in session.call(request).await?.old_key_quizzes {
                    note(&format!(
                        "Attempts in {quiz} were scored by the old answer key. To regrade them: quiz regrade {}/{quiz} \
                         {number} --new-key --reason TEXT",
                        self.course
                    ));
                }
            }
            Write::SetQuotas(request) => match session.call(request).await {
                Err(error) if error.is_refused_for("WRONG_ROLE") => {
                    note("the course keeps its storage for files; only an administrator can increase it");
                }
                other => drop(other?),
            },
            other => other.send(session).await?,
        }
        Ok(())
    }

    /// Uploads the materials and starter files of several steps at once. Returns each step's upload id, which is empty
    /// for an empty list of files.
    async fn upload_files(&mut self, steps: &[Step]) -> Vec<Result<Option<String>>> {
        let mut copies = Vec::new();
        for step in steps {
            copies.push(match &step.files {
                Some(files) if step.part.kind != Kind::Checker => Some((files, self.copy(files).await)),
                _ => None,
            });
        }
        let sender = &*self;
        let mut uploads = Vec::new();
        for copy in copies {
            uploads.push(async move {
                let Some((files, copy)) = copy else { return Ok(None) };
                let (_scratch, local) = copy?;
                sender.upload(&local, files).await.map(Some)
            });
        }
        join_all(uploads).await
    }

    async fn copy(&mut self, files: &[StoredFile]) -> Result<(Scratch, Vec<LocalFile>)> {
        let (scratch, mut local) = (Scratch::new()?, Vec::new());
        for file in files {
            let path = scratch.path().join(local.len().to_string());
            self.files.copy(file, &path, self.session).await?;
            local.push(LocalFile::named(path, &file.name));
        }
        Ok((scratch, local))
    }

    async fn upload_tests(
        &mut self,
        request: &mut v1::SetCheckerRequest,
        tests: &[StoredFile],
        public: &[StoredFile],
    ) -> Result<()> {
        let (scratch, mut local, mut zips) = (Scratch::new()?, Vec::new(), Vec::new());
        let target = format!("{}/{}", self.course, request.assignment);
        for (name, files) in [("tests.zip", tests), (PUBLIC_TESTS, public)] {
            if files.is_empty() {
                continue;
            }
            let path = scratch.path().join(local.len().to_string());
            let bundle = self.files.bundle(files, &path, self.session).await?;
            if name != PUBLIC_TESTS {
                let about_total = bundle.propose_total(request, self.session).await?;
                let settings = request.settings.get_or_insert_default();
                settings.has_setup = bundle.has_setup;
                request.setup_digest.clone_from(&bundle.setup_digest);
                settings.reads_metadata = bundle.reads_metadata;
                for warning in about_total.into_iter().chain(bundle.warnings(settings)) {
                    (self.listener.note)(&format!("{target}: {}", warning.replace("COURSE/ASSIGNMENT", &target)));
                }
            }
            let zip = describe(name, &path)?;
            bundles::remember(&zip.digest, files, self.session);
            zips.push(zip);
            local.push(LocalFile::named(path, name));
        }
        request.settings.get_or_insert_default().upload_id = self.upload(&local, &zips).await?;
        Ok(())
    }

    async fn upload(&self, local: &[LocalFile], files: &[StoredFile]) -> Result<String> {
        if files.is_empty() {
            return Ok(String::new());
        }
        let declarations: Vec<v1::FileDeclaration> = files.iter().map(declaration).collect();
        upload_declared(self.session.client(), &self.course, local, declarations, self.listener.progress).await
    }
}

fn describe(name: &str, path: &Path) -> Result<StoredFile> {
    Ok(StoredFile::of(name, &fs::read(path).map_err(|error| Error::io(path, error))?))
}

fn declaration(file: &StoredFile) -> v1::FileDeclaration {
    let digest = blake3::Hash::from_hex(&file.digest).map(|hash| hash.as_bytes().to_vec()).unwrap_or_default();
    v1::FileDeclaration { name: file.name.clone(), size: file.size, digest, executable: file.executable }
}
