//! Screens for listing a course's materials by module and reading them page by page. [`Saver`] saves and opens files of
//! any kind.

mod links;
mod list;
mod pictures;
mod preview;
mod reader;
mod saver;
mod target;

use std::path::{Path, PathBuf};

use lectern_cli::coursework::transfer;
use lectern_client::{ClientError, Progress};
use lectern_proto::v1;
use lectern_session::{Session, pages};

pub use links::{LINKS, LinksScreen, SHOW_LINKS};
pub use list::{MaterialsScreen, kind};
pub use pictures::{InlinePictures, PictureRequest};
pub use reader::{ReaderScreen, TEXT};
pub use saver::{FILES, SAVE, Saver, VIEW};

use super::{SharedScreens, call, call_with_key, check_auth};
use crate::action::{LIST, READER, Scope};
use crate::files;
use crate::program::Reply;
use crate::remote::Failure;
use crate::widgets::picture::Picture;

/// The scope of [`MaterialsScreen`] as a standalone screen. A program that shows the list in a tab passes a different
/// scope.
pub const MATERIALS_SCOPE: Scope = Scope { name: "materials", title: "Materials", groups: &[&FILES, &LIST] };
/// The scope of [`ReaderScreen`].
pub const READER_SCOPE: Scope =
    Scope { name: "material", title: "Material", groups: &[&TEXT, &LINKS, &FILES, &READER] };
/// The scope of [`LinksScreen`].
pub const LINKS_SCOPE: Scope = Scope { name: "links", title: "Links of a text", groups: &[&links::LINK, &LIST] };

/// The effects of the material screens.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Load a course's modules and materials.
    List {
        /// The course's slug.
        course: String,
    },
    /// Load a range of pages of a material's text.
    Pages {
        /// The course's slug.
        course: String,
        /// The material's slug.
        material: String,
        /// The first page, counted from 1.
        first: u32,
        /// The number of pages.
        count: u32,
    },
    /// Load a picture, or the picture of a page.
    Picture(PictureRequest),
    /// Record that the user opened a material.
    MarkOpened {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// The material's slug.
        material: String,
    },
    /// Save a file.
    Save {
        /// The file to download.
        file: v1::FileRef,
        /// The destination.
        to: Destination,
    },
}

/// The destination of a saved file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Destination {
    /// A path that the user typed.
    Path {
        /// The path.
        path: PathBuf,
        /// Whether an existing file may be replaced.
        replace: bool,
    },
    /// The program's state directory, from where an external viewer opens the file.
    Viewer,
}

/// A course's modules and materials.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Library {
    /// The modules, in course order.
    pub modules: Vec<v1::Module>,
    /// The materials, in course order.
    pub materials: Vec<v1::Material>,
}

/// A range of pages from a material's text.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Pages {
    /// The requested pages.
    pub pages: Vec<v1::Page>,
    /// The total number of pages in the material.
    pub total: u32,
}

/// The results of the material effects.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The course's modules and materials.
    Listed(Result<Library, Failure>),
    /// The requested pages of a material.
    Pages(Result<Pages, Failure>),
    /// The requested picture.
    Picture(Result<Picture, Failure>),
    /// The result of marking a material as opened.
    Opened(Result<(), Failure>),
    /// The progress of saving a file.
    Saving {
        /// The number of bytes downloaded so far.
        done: u64,
        /// The file's size in bytes.
        total: u64,
    },
    /// The file wasn't saved because a different file already exists at this path.
    Exists(PathBuf),
    /// The result of saving a file. Holds the path that was written.
    Saved(Result<PathBuf, Failure>),
}

/// Returns true if the effect is a write, which must keep running after its screen closes.
pub fn is_change(effect: &Effect) -> bool {
    matches!(effect, Effect::MarkOpened { .. } | Effect::Save { .. })
}

/// Performs a material effect and sends the result to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    let message = match effect {
        Effect::List { course } => Message::Listed(check_auth(list(session, &course).await, reply).await),
        Effect::Pages { course, material, first, count } => {
            let request = v1::ReadPagesRequest { course, material, first_page: first, page_count: count };
            let pages = call(session, request, reply).await;
            Message::Pages(pages.map(|response| Pages { pages: response.pages, total: response.total_pages }))
        }
        Effect::Picture(request) => Message::Picture(pictures::load(session, request, reply).await),
        Effect::MarkOpened { key, course, material } => {
            let request = v1::MarkOpenedRequest { course, material };
            Message::Opened(call_with_key(session, &key, request, reply).await.map(|_| ()))
        }
        Effect::Save { file, to } => save(session, &file, to, reply).await,
    };
    reply.send(P::message(super::Message::Material(message))).await;
}

async fn list(session: &Session, course: &str) -> Result<Library, ClientError> {
    let modules = pages::all(session, |page_token| v1::ListModulesRequest {
        course: course.to_owned(),
        page_token,
        ..Default::default()
    });
    let materials = pages::all(session, |page_token| v1::ListMaterialsRequest {
        course: course.to_owned(),
        page_token,
        ..Default::default()
    });
    let (modules, materials) = tokio::try_join!(modules, materials)?;
    Ok(Library { modules, materials })
}

async fn save<P: SharedScreens>(session: &Session, file: &v1::FileRef, to: Destination, reply: &Reply<P>) -> Message {
    let (path, replace) = match to {
        Destination::Path { path, replace } => (resolve_save_path(&path, &file.name), replace),
        Destination::Viewer => (viewer_path(session, file), true),
    };
    match save_at(session, file, &path, replace, reply).await {
        Ok(Some(_)) => Message::Saved(Ok(path)),
        Ok(None) => Message::Exists(path),
        Err(error) => Message::Saved(check_auth(Err(error), reply).await),
    }
}

/// Downloads a file to `path`. Returns `None` if a file with different contents exists there and `replace` is false.
async fn save_at<P: SharedScreens>(
    session: &Session,
    file: &v1::FileRef,
    path: &Path,
    replace: bool,
    reply: &Reply<P>,
) -> Result<Option<lectern_client::Saved>, ClientError> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).map_err(|error| ClientError::io(folder, error))?;
    }
    let destination = lectern_client::Destination::at(path)?;
    if !replace && destination.exists() && !destination.is_identical_to(file).await? {
        return Ok(None);
    }
    let progress = |progress: Progress| {
        let message = Message::Saving { done: progress.bytes_done, total: progress.bytes_total };
        reply.send_lossy(P::message(super::Message::Material(message)));
    };
    lectern_client::save(session.client(), file, &destination, replace, &progress).await.map(Some)
}

/// Resolves the path that the user typed. If the path is a directory, appends the file's name.
fn resolve_save_path(path: &Path, name: &str) -> PathBuf {
    let path = files::expand_tilde(path);
    if path.is_dir() { path.join(transfer::local_name(name)) } else { path }
}

/// Returns the path to which a file is downloaded for an external viewer. The path includes the file's digest, so each
/// version of a file gets its own path.
fn viewer_path(session: &Session, file: &v1::FileRef) -> PathBuf {
    let digest = lectern_text::hex(&file.digest);
    let name = transfer::local_name(&file.name);
    let name = name.file_name().map_or_else(|| "file".into(), PathBuf::from);
    session.profiles().dirs().state.join("opened").join(digest.get(..16).unwrap_or("file")).join(name)
}
