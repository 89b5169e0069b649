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

use lectern_client::{ClientError, Progress};
pub use lectern_frontend::features::courses::material::Library;
use lectern_frontend::features::courses::material::MaterialDetails;
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::session::Session;
use lectern_proto::v1;
pub use links::{LINKS, LinksScreen, SHOW_LINKS};
pub use list::{MaterialsScreen, kind};
pub use pictures::{InlinePictures, PictureRequest};
pub use preview::preview;
pub use reader::{ReaderScreen, TEXT};
pub use saver::{FILES, SAVE, Saver, VIEW};

use super::{SharedScreens, check_auth};
use crate::action::{LIST, READER, Scope};
use crate::files;
use crate::operation::Job;
use crate::program::Reply;
use crate::remote::Failure;
use crate::screen::Cx;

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

/// The results of the material effects.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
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

/// Loads a material by its slug or id, and opens it at a page.
pub fn open<P: SharedScreens>(course: &str, material: &str, page: u32, cx: &mut Cx<'_, P>) {
    let course = course.to_owned();
    let query = MaterialDetails { course: course.clone(), material: material.to_owned() };
    cx.start(Job::query(query, move |material, cx| cx.push(ReaderScreen::at_page(&course, material, page))));
}

/// Loads the material of a search hit, and opens it at the match.
pub fn open_hit<P: SharedScreens>(hit: &v1::SearchHit, cx: &mut Cx<'_, P>) {
    let hit = hit.clone();
    let query = MaterialDetails { course: hit.course_slug.clone(), material: hit.id.clone() };
    cx.start(Job::query(query, move |material, cx| cx.push(ReaderScreen::at_hit(material, &hit))));
}

/// Loads a cited material, and opens it at the passage's heading, or else at its page.
pub fn open_citation<P: SharedScreens>(course: &str, citation: &v1::Citation, cx: &mut Cx<'_, P>) {
    let course = course.to_owned();
    let citation = citation.clone();
    let query = MaterialDetails { course: course.clone(), material: citation.material_id.clone() };
    cx.start(Job::query(query, move |material, cx| cx.push(ReaderScreen::at_citation(&course, material, &citation))));
}

/// Performs a material effect and sends the result to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    let Effect::Save { file, to } = effect;
    reply.send(P::message(super::Message::Material(save(session, &file, to, reply).await))).await;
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
    let digest = lectern_frontend::text::hex(&file.digest);
    let name = transfer::local_name(&file.name);
    let name = name.file_name().map_or_else(|| "file".into(), PathBuf::from);
    session.profiles().dirs().state.join("opened").join(digest.get(..16).unwrap_or("file")).join(name)
}
