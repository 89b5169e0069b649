//! A course's materials, and the modules that order them.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod marked_solutions;
pub mod module_args;
pub mod openings;
pub mod screen;
#[cfg(test)]
pub mod tests;

use std::path::{Path, PathBuf};

use lectern_course_folder::title_from;
use lectern_features::courses::material::{path_of, replacement};
use lectern_features::coursework::transfer;
use lectern_proto::v1::{self, EventKind};
use lectern_questions::{key_from, read_text};
use lectern_session::args::AssignmentRef;
use lectern_session::{Change, Error, Query, Result, Session};

/// Shown in place of an empty list of [`Openings`].
const NO_OPENINGS: &str = "No student has opened it yet.";

/// A course's modules, in course order.
#[derive(Clone, Debug, PartialEq)]
pub struct Modules {
    /// The course's slug.
    pub course: String,
}

impl Query for Modules {
    type Output = Vec<v1::Module>;
    const EVENTS: &[EventKind] = &[EventKind::Module];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list(v1::ListModulesRequest { course: self.course.clone(), ..Default::default() }).await
    }
}

/// The students who opened a material.
#[derive(Clone, Debug, PartialEq)]
pub struct Openings {
    /// The course's slug.
    pub course: String,
    /// The material's slug.
    pub material: String,
}

impl Query for Openings {
    type Output = Vec<v1::Opening>;
    const EVENTS: &[EventKind] = &[EventKind::Material];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { course, material } = self.clone();
        session.list(v1::ListOpeningsRequest { course, material, ..Default::default() }).await
    }
}

/// Uploads a file, and adds it to a course as a material.
#[derive(Clone, Debug, PartialEq)]
pub struct Add {
    /// The file to upload.
    pub file: PathBuf,
    /// The request, without an upload. An empty slug or title is made from the file.
    pub request: v1::CreateMaterialRequest,
}

impl Change for Add {
    type Output = v1::Material;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Self { file, mut request } = self;
        if file.is_dir() {
            let advice = "add its files one by one, or as a zip file";
            return Err(Error::usage(format!(
                "{} is a folder, but a material is a single file; {advice}",
                file.display()
            )));
        }
        if request.slug.is_empty() {
            request.slug = new_slug(&request.course, &file, session).await?;
        }
        if request.title.is_empty() {
            request.title = title_of(&file);
        }
        warn_about_markers(&file, session).await?;
        request.upload_id = transfer::upload(&request.course, &[file], session).await?;
        Ok(session.call(request).await?.material.unwrap_or_default())
    }
}

/// Changes a material, and may replace its file.
#[derive(Clone, Debug, PartialEq)]
pub struct Update {
    /// The new file, if any.
    pub file: Option<PathBuf>,
    /// The request, without an upload.
    pub request: v1::UpdateMaterialRequest,
}

impl Change for Update {
    type Output = v1::Material;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Self { file, mut request } = self;
        if let Some(path) = file {
            warn_about_markers(&path, session).await?;
            let file = replacement(&AssignmentRef::new(&request.course, &request.material), &path, session).await?;
            request.upload_id = Some(transfer::upload_named(&request.course, &[file], session).await?);
        }
        Ok(session.call(request).await?.material.unwrap_or_default())
    }
}

async fn warn_about_markers(file: &Path, session: &Session) -> Result<()> {
    if !marked_solutions::is_marked(file) {
        return Ok(());
    }
    marked_solutions::warn(&[file.display().to_string()], &[], session).await
}

fn delete(course: &str, material: &str) -> v1::DeleteMaterialRequest {
    v1::DeleteMaterialRequest { course: course.to_owned(), material: material.to_owned() }
}

fn delete_module(course: &str, module_id: &str) -> v1::DeleteModuleRequest {
    v1::DeleteModuleRequest { course: course.to_owned(), module_id: module_id.to_owned() }
}

fn file_stem(file: &Path) -> String {
    title_from(&file.file_stem().unwrap_or_default().to_string_lossy(), "")
}

/// Derives a new material's slug. Names in other scripts lose their letters, so different files can clash.
async fn new_slug(course: &str, file: &Path, session: &Session) -> Result<String> {
    let stem = file_stem(file);
    let slug = slug_of(&stem);
    if stem.is_ascii() {
        return Ok(slug);
    }

    let materials = session.list(v1::ListMaterialsRequest { course: course.into(), ..Default::default() }).await?;
    let is_taken = |key: &str| materials.iter().any(|it| it.slug == key && file_stem(Path::new(path_of(it))) != stem);
    Ok(if is_taken(&slug) { key_from(&stem, "material", is_taken) } else { slug })
}

/// Returns the first heading of a page or notebook, or else the file's name without its extension.
pub fn title_of(file: &Path) -> String {
    let heading = lectern_markdown::Format::of(&file.to_string_lossy())
        .and_then(|format| lectern_markdown::title(&read_text(&std::fs::read(file).ok()?), format))
        .filter(|heading| (1..=MAX_HEADING_CHARS).contains(&heading.chars().count()));
    title_from(&heading.unwrap_or_default(), &file_stem(file))
}

/// A longer heading is a sentence rather than a title.
const MAX_HEADING_CHARS: usize = 100;

/// Derives a slug of at most 40 characters from `stem`, which is a file name without its extension.
pub fn slug_of(stem: &str) -> String {
    let lower = stem.to_lowercase();
    let parts: Vec<&str> = lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|part| !part.is_empty()).collect();
    let slug: String = parts.join("-").chars().take(40).collect();
    if slug.is_empty() { "material".into() } else { slug }
}
