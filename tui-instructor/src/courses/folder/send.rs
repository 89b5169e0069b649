//! Sends the planned requests that update a whole course, and uploads the files that those requests need.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use futures_util::future::join_all;
use lectern_client::{Code, LocalFile, OnProgress, Reason};
use lectern_course::{Kind, StoredFile};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::{PUBLIC_TESTS, v1};
use tokio::sync::{Mutex, SetOnce};

use super::engine::Plan;
use super::files::Files;
use super::live::Live;
use super::old_keys::OldKeys;
use super::order::{self, Waits};
use super::steps::{Step, Write};
use super::test_notes::TestNotes;
use crate::autograding::{self, bundles, trial};
use crate::gate::{self, Pass};

const NEEDS_APPROVAL: &str = "Nothing is tested until an administrator reads the tests with `test review \
                              COURSE/ASSIGNMENT`, and approves them with `test approve`.";

/// Runs the steps, and returns the error of the first that fails. All steps before that one are completed.
///
/// Independent steps run side by side only in an empty course that students can't see yet.
pub async fn run(
    plan: &Plan,
    live: &Live,
    files: &mut Files,
    progress: OnProgress<'_>,
    session: &Session,
) -> Result<()> {
    let steps = &plan.steps;
    let modules = live.ids.iter().filter(|(part, _)| part.kind == Kind::Module);
    let module_ids = modules.map(|(part, id)| (part.key.clone(), id.clone())).collect();
    let sender = Sender {
        course: live.course.about.slug.clone(),
        is_published: live.is_published,
        pass: plan.pass,
        is_effect_shown: plan.is_effect_shown,
        module_ids: Mutex::new(module_ids),
        files: Mutex::new(files),
        old_keys: Mutex::default(),
        test_notes: Mutex::default(),
        ended: std::iter::repeat_with(SetOnce::new).take(steps.len()).collect(),
        first_failed: AtomicUsize::new(usize::MAX),
        progress,
        session,
    };
    let is_first = !live.is_published && live.course.materials.is_empty() && live.course.assignments.is_empty();
    let waits = if is_first { order::side_by_side(steps) } else { order::one_by_one(steps) };
    let mut running = Vec::new();
    for (index, (step, waits)) in steps.iter().zip(&waits).enumerate() {
        running.push(sender.run(index, step, waits));
    }
    let results = join_all(running).await;

    if !sender.is_published && results.iter().all(Result::is_ok) {
        Box::pin(note_held_starters(&sender.course, steps, session)).await;
    }
    for note in sender.test_notes.lock().await.lines(&sender.course) {
        session.note(&note);
    }
    for note in sender.old_keys.lock().await.notes(&sender.course) {
        session.note(&note);
    }
    results.into_iter().collect()
}

/// Tells the user whose starter code is held back. The assignments share their round trips, unless a runner tries one.
async fn note_held_starters(course: &str, steps: &[Step], session: &Session) {
    let keys: BTreeSet<_> = steps.iter().filter(|step| starts_trial(step)).map(|step| &step.part.key).collect();
    let targets: Vec<_> = keys.into_iter().map(|key| AssignmentRef::new(course, key)).collect();
    let doubts = join_all(targets.iter().map(|target| trial::may_be_held(target, session))).await;
    for (target, may_be_held) in targets.iter().zip(doubts) {
        if may_be_held {
            trial::note_if_held(target, session).await;
        }
    }
}

fn with_part(mut error: Error, step: &Step) -> Error {
    if let Error::Refused { message, .. } | Error::LocalFile(message) = &mut error {
        *message = format!("{}: {message}", step.part);
    }
    error
}

/// Returns true if a runner tries the assignment's starter code after this step.
fn starts_trial(step: &Step) -> bool {
    step.files.is_some() && matches!(step.write, Write::SetChecker(_) | Write::UpdateAssignment(_))
}

fn asks_approval(write: &Write) -> bool {
    let Write::SetChecker(request) = write else { return false };
    request.settings.as_ref().is_some_and(|settings| settings.has_setup && settings.setup_approved)
}

struct Sender<'a> {
    course: String,
    is_published: bool,
    pass: Pass,
    is_effect_shown: bool,
    /// Maps each module's key in the course files to the module's id on the server.
    module_ids: Mutex<BTreeMap<String, String>>,
    files: Mutex<&'a mut Files>,
    old_keys: Mutex<OldKeys>,
    test_notes: Mutex<TestNotes>,
    /// Set for each step once it has succeeded, failed or been skipped.
    ended: Vec<SetOnce<()>>,
    /// The index of the first step that has failed. Later steps are skipped.
    first_failed: AtomicUsize,
    progress: OnProgress<'a>,
    session: &'a Session,
}

impl Sender<'_> {
    async fn run(&self, index: usize, step: &Step, waits: &Waits) -> Result<()> {
        let mut result = Ok(());
        if self.may_go_on(index, &waits.before_upload).await {
            result = Box::pin(self.step(index, step, waits)).await.map_err(|error| with_part(error, step));
        }
        if result.is_err() {
            self.first_failed.fetch_min(index, Ordering::SeqCst);
        }
        // Each step runs once, so its cell is still empty.
        let _ = self.ended[index].set(());
        result
    }

    /// Waits for the steps in `earlier`. Returns false if any step before `index` has failed.
    async fn may_go_on(&self, index: usize, earlier: &[usize]) -> bool {
        for step in earlier {
            self.ended[*step].wait().await;
        }
        index < self.first_failed.load(Ordering::SeqCst)
    }

    async fn step(&self, index: usize, step: &Step, waits: &Waits) -> Result<()> {
        let mut write = step.write.clone();
        let mut upload_id = None;
        if let Some(files) = step.files.as_ref().filter(|_| step.part.kind != Kind::Checker) {
            let (_scratch, local) = self.copy(files).await?;
            upload_id = Some(self.upload(&local, files).await?);
        }
        if !self.may_go_on(index, &waits.before_call).await {
            return Ok(());
        }
        // The total that comes with the tests can depend on the earlier steps.
        if let (Write::SetChecker(request), Some(tests)) = (&mut write, &step.files) {
            let recorded = self.files.lock().await.recorded.remove(&step.part.key);
            match recorded {
                Some(recorded) => {
                    let warnings = Box::pin(recorded.upload(request, self.pass, self.session)).await?;
                    self.warn(&request.assignment, warnings).await;
                }
                None => self.upload_tests(request, tests, &step.public).await?,
            }
        }
        let module_id = match &step.module {
            Some(key) => self.module_ids.lock().await.get(key).cloned().unwrap_or_default(),
            None => String::new(),
        };
        match &mut write {
            Write::CreateAssignment(it) => {
                it.attachments_upload_id = upload_id.unwrap_or_default();
                it.attachment_notes = self.attachment_notes(step).await;
            }
            Write::UpdateAssignment(it) => {
                it.attachments_upload_id = upload_id;
                it.attachment_notes = self.attachment_notes(step).await;
            }
            Write::CreateMaterial(it) => (it.module_id, it.upload_id) = (module_id, upload_id.unwrap_or_default()),
            Write::UpdateMaterial(it) => (it.module_id, it.upload_id) = (Some(module_id), upload_id),
            Write::UpdateModule(it) => it.module_id = module_id,
            _ => {}
        }
        let asks_approval = step.files.is_some() && asks_approval(&write);
        self.send(step, write).await?;
        if asks_approval {
            Box::pin(self.check_approval(&step.part.key)).await?;
        }
        // A later step may publish the assignment.
        if self.is_published && starts_trial(step) {
            Box::pin(trial::note_if_held(&AssignmentRef::new(&self.course, &step.part.key), self.session)).await;
        }
        if let Some(note) = &step.note {
            self.session.note(note);
        }
        Ok(())
    }

    async fn send(&self, step: &Step, write: Write) -> Result<()> {
        let session = self.session;
        match write {
            Write::CreateModule(request) => {
                let module = session.call(request).await?.module.unwrap_or_default();
                self.module_ids.lock().await.insert(step.part.key.clone(), module.module_id);
            }
            Write::CreateItems(request) => {
                if session.call(request).await?.first_number != step.first_number {
                    let message = "somebody else has just added questions; run the command again";
                    return Err(Error::refused(Code::Aborted, Reason::StaleRevision, message));
                }
            }
            Write::UpdateItem(request) => {
                let number = request.number;
                let topic = request.content.as_ref().and_then(|content| content.topics.first()).cloned();
                for quiz in session.call(request).await?.old_key_quizzes {
                    self.old_keys.lock().await.add(quiz, topic.clone(), number);
                }
            }
            Write::SetChecker(request) if request.base_version > 0 => {
                let target = AssignmentRef::new(&request.course, &request.assignment);
                Write::SetChecker(request).send(self.is_effect_shown, session).await?;

                let rerun = autograding::get(&target, session).await?.rerun;
                if let Some(text) = autograding::rerun_note(&target, rerun.as_ref()) {
                    session.note(&text);
                }
            }
            Write::SetQuotas(request) => match session.call(request).await {
                Err(error) if error.is_refused_for(Reason::WrongRole) => {
                    session.note("the course keeps its storage for files; only an administrator can increase it");
                }
                other => drop(other?),
            },
            other => other.send(self.is_effect_shown, session).await?,
        }
        Ok(())
    }

    /// Lists the files of an assignment's source that students don't get.
    async fn attachment_notes(&self, step: &Step) -> Option<v1::AttachmentNotes> {
        let files = self.files.lock().await;
        let source = files.sources.get(&step.part.key).filter(|_| step.files.is_some())?;
        let names = source.withheld.iter().map(|file| &file.name).chain(&source.left_out);
        let withheld = names.take(lectern_proto::MAX_ATTACHMENT_NOTES).map(|name| {
            let reason = lectern_base::file_kind::Kind::of_name(name, lectern_base::file_kind::Place::Project).reason();
            v1::WithheldFile { name: name.clone(), reason: reason.unwrap_or("the course folder keeps it back").into() }
        });
        Some(v1::AttachmentNotes { withheld: withheld.collect(), handouts: Vec::new() })
    }

    async fn copy(&self, files: &[StoredFile]) -> Result<(Scratch, Vec<LocalFile>)> {
        let (scratch, mut local) = (Scratch::new()?, Vec::new());
        for file in files {
            let path = scratch.path().join(local.len().to_string());
            self.files.lock().await.copy(file, &path, self.session).await?;
            local.push(LocalFile::named(path, &file.name));
        }
        Ok((scratch, local))
    }

    async fn upload_tests(
        &self,
        request: &mut v1::SetCheckerRequest,
        tests: &[StoredFile],
        public: &[StoredFile],
    ) -> Result<()> {
        let (scratch, mut local, mut zips) = (Scratch::new()?, Vec::new(), Vec::new());
        for (name, files) in [("tests.zip", tests), (PUBLIC_TESTS, public)] {
            if files.is_empty() {
                continue;
            }
            let path = scratch.path().join(local.len().to_string());
            let bundle = self.files.lock().await.bundle(files, &path, self.session).await?;
            bundle.require_sheet()?;
            if bundle.upload_path() != path {
                fs::copy(bundle.upload_path(), &path).map_err(|error| Error::io(&path, error))?;
            }
            if name != PUBLIC_TESTS {
                let about_total = bundle.propose_total(request, self.session).await?;
                let settings = request.settings.get_or_insert_default();
                settings.has_setup = bundle.has_setup;
                request.setup_digest.clone_from(&bundle.setup_digest);
                settings.reads_metadata = bundle.reads_metadata;
                let warnings = bundle.warnings(settings);
                self.warn(&request.assignment, about_total.into_iter().chain(warnings).collect()).await;
            }
            let zip = describe(name, &path)?;
            bundles::remember(&zip.digest, files, self.session);
            zips.push(zip);
            local.push(LocalFile::named(path, name));
        }
        request.settings.get_or_insert_default().upload_id = self.upload(&local, &zips).await?;
        Ok(())
    }

    /// Keeps the warnings about an assignment's tests until all steps have ended.
    async fn warn(&self, assignment: &str, warnings: Vec<String>) {
        let target = format!("{}/{assignment}", self.course);
        let mut notes = self.test_notes.lock().await;
        for warning in warnings {
            notes.add(assignment, warning.replace("COURSE/ASSIGNMENT", &target));
        }
    }

    /// Warns if the server didn't approve an assignment's new tests. Asking for that isn't enough for an instructor.
    async fn check_approval(&self, assignment: &str) -> Result<()> {
        let found = autograding::get(&AssignmentRef::new(&self.course, assignment), self.session).await?;
        let settings = found.checker.and_then(|checker| checker.settings).unwrap_or_default();
        if !settings.setup_approved {
            self.warn(assignment, vec![NEEDS_APPROVAL.into()]).await;
        }
        Ok(())
    }

    async fn upload(&self, local: &[LocalFile], files: &[StoredFile]) -> Result<String> {
        let declarations: Vec<v1::FileDeclaration> = files.iter().map(declaration).collect();
        gate::upload_declared(&self.course, local, declarations, self.pass, self.progress, self.session).await
    }
}

fn describe(name: &str, path: &Path) -> Result<StoredFile> {
    Ok(StoredFile::of(name, &fs::read(path).map_err(|error| Error::io(path, error))?))
}

fn declaration(file: &StoredFile) -> v1::FileDeclaration {
    let digest = blake3::Hash::from_hex(&file.digest).map_or_default(|hash| hash.as_bytes().to_vec());
    v1::FileDeclaration { name: file.name.clone(), size: file.size, digest, executable: file.executable }
}
