//! A course's materials, and the modules that order them.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod module_args;
pub mod openings;
pub mod screen;
pub mod source;
#[cfg(test)]
pub mod tests;

use std::path::{Path, PathBuf};

use lectern_client::LocalFile;
use lectern_course::questions::{key_from, read_text};
use lectern_course::title_from;
use lectern_frontend::bundle::VISIBILITY_FILE;
use lectern_frontend::features::courses::material::{self, path_of, replacement};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{All, Change, Error, Result, Session};
use lectern_proto::NEVER;
use lectern_proto::v1::{self};

use crate::gate::hidden_tests::may_have_tests;
use crate::gate::{self, Destination, File, Gate};

/// Shown in place of an empty list of [`Openings`].
const NO_OPENINGS: &str = "No student has opened it yet.";

/// A course's modules, in course order.
pub type Modules = All<v1::ListModulesRequest>;

/// The students who opened a material.
pub type Openings = All<v1::ListOpeningsRequest>;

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
        let file = LocalFile::new(file)?;
        request.upload_id = Box::pin(upload(&request.course, file, None, &mut request.release_at_ms, session)).await?;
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
            let name = AssignmentRef::new(&request.course, &request.material);
            let file = replacement(&name, &path, session).await?;
            let old = material::get(&name, session).await?;
            let uploaded = Box::pin(upload(&request.course, file, Some(&old), &mut request.release_at_ms, session));
            request.upload_id = Some(uploaded.await?);
        }
        Ok(session.call(request).await?.material.unwrap_or_default())
    }
}

/// Uploads a material's file, which may replace that of `old`. If it looks like a solution, this hides the material,
/// unless the instructor has given it a release date.
async fn upload(
    course: &str,
    file: LocalFile,
    old: Option<&v1::Material>,
    release_at_ms: &mut Option<i64>,
    session: &Session,
) -> Result<String> {
    let files = [file];
    let is_dated =
        release_at_ms.is_some() || old.is_some_and(|old| old.release_at_ms > Some(lectern_frontend::text::now_ms()));
    let contents = if is_dated { Vec::new() } else { File::read_all(&with_surroundings(&files[0]))? };

    let gate = Gate::of_course(course, None, &contents, session).await?;
    let mut review = gate.review(&contents, Destination { assignment: None, from_ms: None })?;
    review.accept_harmless();
    review.accept(|it| {
        it.finding.is_by_name && old.is_some_and(|old| path_of(old) == files[0].name && it.finding.path == it.file)
    });

    let withheld = review.withhold(|_| true);
    if !withheld.is_empty() {
        *release_at_ms = Some(NEVER);
        let secret = gate::describe(&withheld);
        session.note(&format!(
            "Hidden from students: {secret}. To show it, use `material edit --release` with a date, or `none`."
        ));
    }
    gate::upload(course, "material", &files, review.pass(|_| String::new())?, session).await
}

/// Returns a material's file with what its folder says about it: the folder's name, and the rules that hide its tests.
fn with_surroundings(file: &LocalFile) -> Vec<LocalFile> {
    let folder = file.path.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    let is_solved = lectern_base::file_kind::is_solved_folder(&folder.to_lowercase());
    let name = if is_solved { format!("{folder}/{}", file.name) } else { file.name.clone() };

    let rules = file.path.with_file_name(VISIBILITY_FILE);
    let rules = (may_have_tests(&file.name) && rules.is_file()).then(|| LocalFile::named(rules, VISIBILITY_FILE));
    std::iter::once(LocalFile::named(&file.path, &name)).chain(rules).collect()
}

fn openings_of(course: &str, material: &str) -> Openings {
    All(v1::ListOpeningsRequest { course: course.to_owned(), material: material.to_owned(), ..Default::default() })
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

    let materials = session.list(v1::ListMaterialsRequest::of(course)).await?;
    let is_taken = |key: &str| materials.iter().any(|it| it.slug == key && file_stem(Path::new(path_of(it))) != stem);
    Ok(if is_taken(&slug) { key_from(&stem, "material", is_taken) } else { slug })
}

/// Returns the first heading of a page or notebook, or else the file's name without its extension.
pub fn title_of(file: &Path) -> String {
    let heading = lectern_documents::markdown::Format::of(&file.to_string_lossy())
        .and_then(|format| lectern_documents::markdown::title(&read_text(&std::fs::read(file).ok()?), format))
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
