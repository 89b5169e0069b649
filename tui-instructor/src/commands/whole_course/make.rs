//! Creates a course and its contents on the cluster, skipping the parts that already exist.
//!
//! Each part is created with the ordinary API call, so the usual permission checks apply. `make/bank.rs` creates
//! questions and quizzes, and `make/assignments.rs` creates assignments.

mod assignments;
mod bank;

use std::collections::BTreeMap;

use lectern_archive::{Announcement, Comment, Course, Group, Material, Module, Policy, Section, StoredFile, TeamSet};
use lectern_cli::args::CourseArg;
use lectern_cli::scratch::Scratch;
use lectern_cli::{Error, Result, Session};
use lectern_client::{OnProgress, upload_files};
use lectern_proto::v1;

use super::diff;
use super::files::Files;
use super::journal::{self, ExistingCourse, Journal};
use super::read::{self, FetchedCourse};
use crate::commands::material;

/// Callbacks that receive notices and the progress of file transfers. Each caller can display this information in its
/// own way.
#[derive(Clone, Copy)]
pub struct Listener<'a> {
    /// Called with a notice for the user.
    pub note: &'a (dyn Fn(&str) + Send + Sync),
    /// Called with the progress of a file transfer.
    pub progress: OnProgress<'a>,
}

/// Options for creating a course.
pub struct CreateOptions<'a> {
    /// The course's short name.
    pub slug: &'a str,
    /// The instructor's username. If empty, the caller becomes the instructor.
    pub instructor: &'a str,
    /// Whether to add to an existing course with this slug, even if someone else created it.
    pub add: bool,
    /// A digest of the inputs. An interrupted run with the same digest is resumed.
    pub seed: &'a [u8],
    /// Receives notices and progress updates.
    pub listener: Listener<'a>,
}

/// Counts of the created parts as text, such as "2 modules".
pub type CreatedSummary = Vec<String>;

/// Previews what `create_course` and [`create_contents`] would create, without changing anything. Fails if creating the
/// course would be refused.
pub async fn preview(options: &CreateOptions<'_>, session: &Session, wanted: &Course) -> Result<CreatedSummary> {
    let existing = check(options, session, wanted).await?;
    let found = match existing {
        ExistingCourse::Nothing => Course::default(),
        ExistingCourse::Ours | ExistingCourse::Other => {
            Box::pin(read::course(&CourseArg::new(options.slug), session)).await?.course
        }
    };
    Ok(summarize(existing, &diff::missing_parts(wanted, &found)))
}

/// Counts the missing parts by kind. The list starts with "1 course" if the course itself is new.
fn summarize(before: ExistingCourse, missing: &Course) -> CreatedSummary {
    let course = (before == ExistingCourse::Nothing).then(|| "1 course".to_owned());
    course.into_iter().chain(diff::describe_contents(missing)).collect()
}

/// Checks that the course can be created, or that content can be added to it. Changes nothing. Returns which course, if
/// any, already has the slug.
async fn check(options: &CreateOptions<'_>, session: &Session, wanted: &Course) -> Result<ExistingCourse> {
    let existing = Journal::new(options.slug, options.seed, session).check_existing(options.slug, session).await?;
    if existing == ExistingCourse::Other && !options.add {
        return Err(slug_taken_error(options.slug));
    }
    let request = v1::CheckCourseRequest {
        course: Some(create_request(options, wanted)),
        add: existing != ExistingCourse::Nothing,
    };
    match session.call(request).await {
        Err(error) if error.is_refused_for("DUPLICATE_NAME") => Err(journal::hidden_course_error(options.slug)),
        other => other.map(|_| existing),
    }
}

fn create_request(options: &CreateOptions<'_>, wanted: &Course) -> v1::CreateCourseRequest {
    let about = &wanted.about;
    v1::CreateCourseRequest {
        slug: options.slug.into(),
        code: about.code.clone(),
        title: about.title.clone(),
        term: about.term.clone(),
        time_zone: about.time_zone.clone(),
        syllabus: about.syllabus.clone(),
        instructor: options.instructor.into(),
    }
}

fn slug_taken_error(slug: &str) -> Error {
    Error::usage(format!(
        "a course {slug} exists already, and nothing was changed; choose another name, or add what is missing with \
         --add"
    ))
}

/// Creates the course, unpublished, and applies its settings. If another course has the slug and `add` is set, nothing
/// is created and that course keeps its settings. Returns which course, if any, already had the slug.
pub async fn create_course(options: &CreateOptions<'_>, session: &Session, wanted: &Course) -> Result<ExistingCourse> {
    let before = check(options, session, wanted).await?;
    let created = match before {
        ExistingCourse::Other => None,
        ExistingCourse::Nothing | ExistingCourse::Ours => {
            Journal::new(options.slug, options.seed, session).create(create_request(options, wanted), session).await?
        }
    };
    match created {
        Some(_) => {}
        None if options.add => {
            (options.listener.note)(&format!("{} exists already; adding what is missing", options.slug));
            return Ok(ExistingCourse::Other);
        }
        None => return Err(slug_taken_error(options.slug)),
    }
    let about = &wanted.about;
    let settings = v1::UpdateCourseRequest {
        course: options.slug.into(),
        grace_seconds: about.grace_seconds,
        tutor_mode: about.tutor_mode().map_err(Error::local_file)?.map(Into::into),
        ..Default::default()
    };
    session.call(settings).await?;
    // Set the quotas in a separate call, so that the other settings are kept if the quotas are refused.
    let quotas = v1::UpdateCourseRequest {
        course: options.slug.into(),
        student_quota_bytes: about.student_quota_bytes,
        course_quota_bytes: about.course_quota_bytes,
        ..Default::default()
    };
    match session.call(quotas).await {
        Err(error) if error.is_refused_for("WRONG_ROLE") => {
            (options.listener.note)(
                "the course has the usual storage for files; only an administrator can increase it",
            );
        }
        other => drop(other?),
    }
    Ok(before)
}

/// Creates the contents that the course is missing, and returns a summary of the created contents.
pub async fn create_contents(
    options: &CreateOptions<'_>,
    before: ExistingCourse,
    wanted: &Course,
    files: &mut Files,
    session: &Session,
) -> Result<CreatedSummary> {
    let course = CourseArg::new(options.slug);
    let existing = Box::pin(read::course(&course, session)).await?;
    let missing = diff::missing_parts(wanted, &existing.course);
    let (scratch, progress) = (Scratch::new()?, options.listener.progress);
    let mut creator = CourseCreator { course, before, existing, files, scratch, session, progress };
    creator.create_sections(&missing.sections).await?;
    creator.create_team_sets(&missing.team_sets).await?;
    creator.create_allowances(&wanted.policy).await?;
    creator.create_groups(&missing.groups).await?;
    let modules = creator.create_modules(&wanted.modules).await?;
    creator.create_materials(&missing.materials, &modules).await?;
    let item_numbers = creator.create_items(&wanted.items).await?;
    creator.create_assignments(&missing.assignments).await?;
    creator.set_up_quizzes(&missing.quizzes, wanted, &item_numbers).await?;
    creator.set_rubrics(&missing.rubrics).await?;
    creator.set_never_drop_lists(&wanted.groups).await?;
    creator.archive_and_release_items(&wanted.items, &item_numbers).await?;
    creator.set_policy(&missing.policy).await?;
    // A resumed import may have created assignments without getting to their prerequisites.
    let created = if before == ExistingCourse::Ours { wanted } else { &missing };
    creator.set_prerequisites(&created.assignments).await?;
    creator.set_overrides(&missing.overrides).await?;
    creator.create_comments(&missing.comments).await?;
    creator.create_announcements(&missing.announcements).await?;
    Ok(summarize(before, &missing))
}

/// Creates the missing parts of one course.
struct CourseCreator<'a> {
    course: CourseArg,
    /// Which course, if any, had the slug before this run.
    before: ExistingCourse,
    existing: FetchedCourse,
    files: &'a mut Files,
    scratch: Scratch,
    session: &'a Session,
    progress: OnProgress<'a>,
}

impl CourseCreator<'_> {
    async fn create_sections(&self, missing: &[Section]) -> Result<()> {
        for section in missing {
            let (course, name) = (self.course.to_string(), section.name.clone());
            self.session.call(v1::CreateSectionRequest { course, name }).await?;
        }
        Ok(())
    }

    /// Creates team sets without their teams, since each course has different students.
    async fn create_team_sets(&self, missing: &[TeamSet]) -> Result<()> {
        for set in missing {
            let request = v1::CreateTeamSetRequest {
                course: self.course.to_string(),
                name: set.name.clone(),
                max_size: set.max_size,
                self_sign_up: set.sign_up,
            };
            self.session.call(request).await?;
        }
        Ok(())
    }

    async fn current_policy(&self) -> Result<v1::GetGradingPolicyResponse> {
        self.session.call(v1::GetGradingPolicyRequest { course: self.course.to_string() }).await
    }

    /// Creates assignment groups with empty never-drop lists, since the assignments don't exist yet.
    async fn create_groups(&self, missing: &[Group]) -> Result<()> {
        for group in missing {
            let settings = v1::AssignmentGroupSettings { never_drop: Vec::new(), ..group.settings() };
            let (course, slug) = (self.course.to_string(), group.slug.clone());
            self.session.call(v1::CreateAssignmentGroupRequest { course, slug, settings: Some(settings) }).await?;
        }
        Ok(())
    }

    /// Creates the missing modules. Returns the ids of all `wanted` modules, in order.
    async fn create_modules(&self, wanted: &[Module]) -> Result<Vec<String>> {
        let indexes = diff::match_indexes(wanted, &self.existing.course.modules, |module| &module.name);
        let mut ids = Vec::new();
        for (module, index) in wanted.iter().zip(indexes) {
            let module = if let Some(index) = index {
                self.existing.modules[index].clone()
            } else {
                let (name, release_at) = (module.name.clone(), module.release_at);
                material::create_module(&self.course, name, release_at, self.session).await?
            };
            ids.push(module.module_id);
        }
        Ok(ids)
    }

    async fn upload(&mut self, files: &[StoredFile]) -> Result<String> {
        if files.is_empty() {
            return Ok(String::new());
        }
        let mut local = Vec::new();
        for file in files {
            local.push(self.files.fetch(file, &self.scratch, self.session).await?);
        }
        let upload_id = upload_files(self.session.client(), &self.course.to_string(), &local, self.progress).await?;
        // Deduplicate by path, since the same file may be listed twice.
        let paths: BTreeMap<_, _> = local.iter().map(|file| (&file.path, file)).collect();
        paths.into_values().try_for_each(|file| self.files.clean_up(file))?;
        Ok(upload_id)
    }

    /// Uploads and creates materials. Each material refers to its module by a 1-based index into `module_ids`.
    async fn create_materials(&mut self, missing: &[Material], module_ids: &[String]) -> Result<()> {
        for material in missing {
            let upload_id = self.upload(std::slice::from_ref(&material.file)).await?;
            let module_id = material.module.and_then(|index| module_ids.get(index - 1)).cloned().unwrap_or_default();
            let request = v1::CreateMaterialRequest {
                course: self.course.to_string(),
                slug: material.slug.clone(),
                title: material.title.clone(),
                module_id,
                upload_id,
                release_at_ms: material.release_at,
            };
            self.session.call(request).await?;
        }
        Ok(())
    }

    /// Adds the allowances that the course lacks. Groups and assignments can spend only allowances that exist.
    async fn create_allowances(&self, wanted: &Policy) -> Result<()> {
        let mut missing = wanted.to_message().allowances;
        missing.retain(|it| self.existing.course.policy.allowances.iter().all(|known| known.allowance != it.name));
        if missing.is_empty() {
            return Ok(());
        }
        let current = self.current_policy().await?;
        let mut policy = current.policy.unwrap_or_default();
        policy.allowances.extend(missing);
        let (course, revision) = (self.course.to_string(), current.revision);
        let request = v1::UpdateGradingPolicyRequest { course, policy: Some(policy), revision, ..Default::default() };
        self.session.call(request).await.map(drop)
    }

    async fn set_policy(&self, missing: &Policy) -> Result<()> {
        if *missing == Policy::default() {
            return Ok(());
        }
        let request = v1::UpdateGradingPolicyRequest {
            course: self.course.to_string(),
            policy: Some(missing.to_message()),
            revision: self.current_policy().await?.revision,
            reason: String::new(),
            lower: false,
        };
        self.session.call(request).await.map(drop)
    }

    /// Creates shared saved comments. The caller becomes their author.
    async fn create_comments(&self, missing: &[Comment]) -> Result<()> {
        for comment in missing {
            let (course, text) = (self.course.to_string(), comment.text.clone());
            let request = v1::SaveCommentRequest { course, text, shared: true, ..Default::default() };
            self.session.call(request).await?;
        }
        Ok(())
    }

    async fn create_announcements(&self, missing: &[Announcement]) -> Result<()> {
        for wanted in missing {
            let (title, body) = (wanted.title.clone(), wanted.body.clone());
            let course = self.course.to_string();
            self.session.call(v1::CreateAnnouncementRequest { course, title, body, sections: Vec::new() }).await?;
        }
        Ok(())
    }
}
