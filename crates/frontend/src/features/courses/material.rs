//! Subcommands that list, read and download course materials.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Subcommand;
use lectern_client::{Code, LocalFile, Reason};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use serde_json::json;

use super::material_rows::{Entry, Folds};
use crate::features::coursework::transfer;
use crate::features::json;
use crate::session::args::{AssignmentRef, CourseArg, ForceArg, PagesArg};
use crate::session::{Error, OptionalRead as _, Query, Result, Session};
use crate::text;
use crate::text::languages;
use crate::text::table::{cut, keep, spare};

/// If more materials have a key like a mistyped one, the list is of more use.
const MAX_SUGGESTIONS: usize = 4;

/// Material subcommands for both students and staff.
#[derive(Subcommand, Debug)]
pub enum ReadCommand {
    /// List the materials of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// List every file, instead of one row for a directory of code or data.
        #[arg(long)]
        all: bool,
    },
    /// Print a material's text, page by page.
    Read {
        /// The material, such as `cs101/notes`.
        material: AssignmentRef,
        /// The pages to print.
        #[command(flatten)]
        pages: PagesArg,
    },
    /// Download and verify a material's file.
    #[command(name = "download", alias = "save")]
    Save {
        /// The material, such as `cs101/notes`.
        material: AssignmentRef,
        /// The file to write, or `-` for standard output. Defaults to the material's file name in the current folder.
        #[arg(long, short)]
        output: Option<PathBuf>,
        /// Whether to replace existing files.
        #[command(flatten)]
        force: ForceArg,
    },
}

/// Runs a material subcommand.
pub async fn read(command: ReadCommand, session: &Session) -> Result<()> {
    match command {
        ReadCommand::List { course, all } => list(&course, Viewer::Student, all, session).await,
        ReadCommand::Read { material, pages } => read_pages(&material, pages, session).await,
        ReadCommand::Save { material, output, force } => {
            let found = get(&material, session).await?;
            let file = found.file.unwrap_or_default();
            if output.as_deref() == Some(Path::new("-")) {
                transfer::print_file(&file, session).await?;
                return mark_opened(&material, session).await;
            }
            let path = output.unwrap_or_else(|| transfer::local_name(&file_to_save(&file).name));
            let wanted = transfer::Download { file, path };
            let saved = transfer::save_all(std::slice::from_ref(&wanted), force, session).await?[0];
            mark_opened(&material, session).await?;
            session.show(wanted.json(saved), || wanted.describe(saved))
        }
    }
}

/// Fetches a material.
pub async fn get(material: &AssignmentRef, session: &Session) -> Result<v1::Material> {
    let query = MaterialDetails { course: material.course.clone(), material: material.assignment.clone() };
    match query.run(session).await {
        Ok(found) => Ok(found),
        Err(error) => Err(with_advice(error, material, session).await),
    }
}

/// If there is no such material, advises those with a similar key, or else the list.
async fn with_advice(error: Error, wanted: &AssignmentRef, session: &Session) -> Error {
    if !matches!(error, Error::Refused { code: Code::NotFound, .. }) {
        return error;
    }
    let materials = Box::pin(all(&wanted.course, session)).await.or_warn("the course's materials").unwrap_or_default();
    error.if_not_found(advice(wanted, &materials))
}

fn advice(wanted: &AssignmentRef, materials: &[v1::Material]) -> String {
    let letters = |text: &str| text.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
    let name = letters(&wanted.assignment);
    let similar = materials.iter().filter(|it| letters(&it.slug).contains(&name));
    let similar: Vec<String> = similar.map(|it| format!("`{}/{}`", wanted.course, it.slug)).collect();
    if (1..=MAX_SUGGESTIONS).contains(&similar.len()) {
        format!("try {}", similar.join(" or "))
    } else {
        format!("run `material list {}`", wanted.course)
    }
}

async fn all(course: &str, session: &Session) -> Result<Vec<v1::Material>> {
    session.list(v1::ListMaterialsRequest::of(course)).await
}

/// Returns a material's path, such as `week1/notes.md`.
pub fn path_of(material: &v1::Material) -> &str {
    material.file.as_ref().map_or("", |file| &file.name)
}

/// Names a material's new file. It stays in the directory of the old one, so that links still work.
pub async fn replacement(material: &AssignmentRef, path: &Path, session: &Session) -> Result<LocalFile> {
    let file = LocalFile::new(path)?;
    Ok(match path_of(&get(material, session).await?).rsplit_once('/') {
        Some((directory, _)) => LocalFile::named(path, &format!("{directory}/{}", file.name)),
        None => file,
    })
}

/// Returns a material's file without the directories in its name.
pub fn file_to_save(file: &v1::FileRef) -> v1::FileRef {
    v1::FileRef { name: file.name.rsplit('/').next().unwrap_or_default().into(), ..file.clone() }
}

/// Returns true if the reader shows a material with its links and pictures.
pub fn is_page(material: &v1::Material) -> bool {
    material.kind() == v1::MaterialKind::Markdown || lectern_documents::extract::is_notebook(path_of(material))
}

/// Returns true for source code and data that are plain text.
pub fn is_source(material: &v1::Material) -> bool {
    languages::of(path_of(material)).is_some_and(|language| language.kind != languages::Kind::Page)
}

/// Returns a page's text as Markdown, if the material is Markdown or a notebook.
pub fn page_markdown(material: &v1::Material, page: &str) -> Option<String> {
    if lectern_documents::extract::is_notebook(path_of(material)) {
        return Some(lectern_documents::extract::notebook_markdown(page));
    }
    (material.kind() == v1::MaterialKind::Markdown).then(|| page.into())
}

fn kind_name(material: &v1::Material) -> String {
    match material.kind() {
        v1::MaterialKind::Other if lectern_documents::extract::is_notebook(path_of(material)) => "notebook".into(),
        v1::MaterialKind::Other if is_source(material) => "source".into(),
        kind => json::enum_name(kind.as_str_name(), "MATERIAL_KIND"),
    }
}

/// Leaves out the pictures that a reader reaches through a page.
pub fn without_pictures_of_pages(materials: &[v1::Material]) -> Vec<&v1::Material> {
    let pages: BTreeSet<String> =
        materials.iter().filter(|it| is_page(it)).map(|it| format!("material/{}", it.slug)).collect();
    materials.iter().filter(|it| !it.used_by.iter().any(|text| pages.contains(text))).collect()
}

/// Whom a list of materials is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Viewer {
    /// A student, who wants to know which materials are new.
    Student,
    /// Staff, who want to know which materials students can see.
    Staff,
}

/// Names the text that a picture is released with, such as `with solutions`. Returns `None` if no text uses it.
pub fn shown_with(material: &v1::Material) -> Option<String> {
    let (first, others) = material.used_by.split_first()?;
    let name = match first.split_once('/') {
        Some(("question", number)) => format!("question {number}"),
        Some(("announcement", _)) => "an announcement".into(),
        Some((_, slug)) => slug.into(),
        None => first.clone(),
    };
    let more = if others.is_empty() { String::new() } else { format!(" +{}", others.len()) };
    Some(format!("with {}{more}", text::clean(&name)))
}

fn visibility(material: &v1::Material, modules: &[v1::Module]) -> String {
    let module = modules.iter().find(|module| module.module_id == material.module_id);
    match material.release_at_ms.max(module.and_then(|module| module.release_at_ms)) {
        Some(lectern_proto::NEVER) => "never".into(),
        Some(at) if at > text::now_ms() => format!("from {}", text::time(at)),
        _ => shown_with(material).unwrap_or_else(|| "now".into()),
    }
}

fn state(entry: &Entry, viewer: Viewer, modules: &[v1::Module]) -> String {
    if viewer == Viewer::Student {
        return entry.material().map_or("", |it| if it.opened { "opened" } else { "new" }).into();
    }

    let mut states: BTreeSet<String> = entry.files().iter().map(|it| visibility(it, modules)).collect();
    if states.len() > 1 { "varies".into() } else { states.pop_first().unwrap_or_default() }
}

/// Prints a course's materials. JSON always has every file.
pub async fn list(course: &CourseArg, viewer: Viewer, every_file: bool, session: &Session) -> Result<()> {
    let Library { modules, materials } = Materials::of(course).run(session).await?;
    let value = json!({
        "modules": modules.iter().map(json::module).collect::<Vec<_>>(),
        "materials": materials.iter().map(json::material).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let module_name = |id: &str| modules.iter().find(|module| module.module_id == id).map_or("–", |it| &it.name);
        let listed: Vec<&v1::Material> = match viewer {
            Viewer::Staff => materials.iter().collect(),
            Viewer::Student => without_pictures_of_pages(&materials),
        };
        let entries: Vec<Entry> = if every_file {
            listed.iter().map(|&it| Entry::Single(it.clone())).collect()
        } else {
            Folds::default().entries(&listed)
        };

        let rows = entries.iter().map(|entry| {
            vec![
                entry.material().map_or_else(|| "–".into(), |it| it.slug.clone()),
                entry.title(),
                module_name(entry.module_id()).to_owned(),
                entry.material().map_or_else(|| "folder".into(), kind_name),
                text::size(entry.size()),
                state(entry, viewer, &modules),
            ]
        });
        let state = keep(if viewer == Viewer::Staff { "visible" } else { "" });
        let columns = [keep("material"), cut("title"), cut("module"), spare("kind"), spare("size"), state];
        let table = text::table(&columns, rows, "This course has no materials yet.");
        if entries.len() < listed.len() {
            format!("{table}\nTo list the files in the folders, add --all.")
        } else {
            table
        }
    })
}

async fn read_pages(material: &AssignmentRef, pages: PagesArg, session: &Session) -> Result<()> {
    let AssignmentRef { course, assignment: slug } = material.clone();
    let query = MaterialPages { course, material: slug, first_page: pages.page, page_count: pages.pages };
    let response = match query.run(session).await {
        Ok(response) => response,
        Err(error) => return Err(with_advice(error, material, session).await),
    };
    mark_opened(material, session).await?;
    show_pages(&response, session)
}

/// Prints the pages of text in the response. Fails if the requested page doesn't exist.
pub fn show_pages(response: &v1::ReadPagesResponse, session: &Session) -> Result<()> {
    if response.pages.is_empty() {
        let pages = text::count(response.total_pages, "page", "pages");
        let message = format!("the text has no such page; it has {pages}");
        return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
    }
    let value = json!({
        "total_pages": response.total_pages,
        "pages": response.pages.iter().map(json::page).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let pages = response.pages.iter().map(|page| {
            let body = if page.scanned {
                "(no text: a scanned page or a picture)".into()
            } else {
                text::clean_body(&page.text)
            };
            format!("── page {} of {} ──\n{}", page.number, response.total_pages, body.trim_end())
        });
        pages.collect::<Vec<_>>().join("\n\n")
    })
}

async fn mark_opened(material: &AssignmentRef, session: &Session) -> Result<()> {
    let request = v1::MarkOpenedRequest { course: material.course.clone(), material: material.assignment.clone() };
    match session.call(request).await {
        // The server records the opening of a material only for students. Staff get a `WRONG_ROLE` error, so ignore it.
        Err(error) if error.is_refused_for(Reason::WrongRole) => Ok(()),
        other => other.map(|_| ()),
    }
}

/// A course's modules and materials.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Library {
    /// The modules, in course order.
    pub modules: Vec<v1::Module>,
    /// The materials, in course order.
    pub materials: Vec<v1::Material>,
}

/// A course's modules and materials.
#[derive(Clone, Debug, PartialEq)]
pub struct Materials {
    /// The course's slug.
    pub course: String,
}

impl Query for Materials {
    type Output = Library;
    const EVENTS: &[EventKind] = &[EventKind::Material, EventKind::Module, EventKind::Course];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let modules = session.list(v1::ListModulesRequest::of(&self.course));
        let (modules, materials) = tokio::try_join!(modules, all(&self.course, session))?;
        Ok(Library { modules, materials })
    }
}

impl Materials {
    /// Creates the query for the course with this slug.
    pub fn of(course: &str) -> Self {
        Self { course: course.to_owned() }
    }
}

/// One material, without its text.
#[derive(Clone, Debug, PartialEq)]
pub struct MaterialDetails {
    /// The course's slug.
    pub course: String,
    /// The material's slug or id.
    pub material: String,
}

impl Query for MaterialDetails {
    type Output = v1::Material;
    const EVENTS: &[EventKind] = &[EventKind::Material];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { course, material } = self.clone();
        Ok(session.call(v1::GetMaterialRequest { course, material }).await?.material.unwrap_or_default())
    }
}

/// A range of pages of a material's text.
pub type MaterialPages = v1::ReadPagesRequest;

#[cfg(test)]
mod tests {
    use super::*;

    fn material(slug: &str, name: &str) -> v1::Material {
        let file = Some(v1::FileRef { name: name.into(), ..Default::default() });
        v1::Material { slug: slug.into(), kind: v1::MaterialKind::Other.into(), file, ..Default::default() }
    }

    #[test]
    fn advises_similar_keys() {
        let materials = ["a-lecture06", "b-lecture06", "b-lecture07"].map(|slug| material(slug, ""));
        let advise = |name: &str| advice(&AssignmentRef { course: "cs1".into(), assignment: name.into() }, &materials);
        assert_eq!(advise("Lecture_06"), "try `cs1/a-lecture06` or `cs1/b-lecture06`");
        assert_eq!(advise("lab"), "run `material list cs1`");
    }

    #[test]
    fn notebook_is_named_and_previewed_as_one() {
        let materials = ["a.ipynb", "a.py", "a.zip"].map(|name| material("a", name));
        assert_eq!(materials.each_ref().map(kind_name), ["notebook", "source", "other"]);
        let page = "-- cell 1: text --\n# Sums";
        assert_eq!(page_markdown(&materials[0], page).as_deref(), Some("# Sums"));
        assert_eq!(page_markdown(&materials[1], page), None);
    }
}
