//! The only way in which this app uploads files. A test of the layers checks that.

use std::path::Path;

use lectern_client::{Destination, LocalFile, OnProgress, declare};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::progress::Bar;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use super::Pass;

/// Uploads files with a progress bar. Returns the upload's id, which is empty if there are no files.
///
/// `purpose` tells apart the uploads of the same files in one change.
pub async fn upload(course: &str, purpose: &str, files: &[LocalFile], pass: Pass, session: &Session) -> Result<String> {
    session.require_token()?;
    let declarations = declare(files, &|_| {}).await?;
    let bar = Bar::of("Uploading", session);
    let progress = |progress| bar.update(progress);
    let upload = upload_declared(course, files, declarations.clone(), pass, &progress, session);
    let uploaded = session.once(format!("upload {purpose} {course} {declarations:?}"), upload).await;
    bar.finish();

    let id = uploaded?;
    if !id.is_empty() {
        session.record_upload(&id, &declarations);
    }
    Ok(id)
}

/// Uploads files whose digests are known. Returns the upload's id, which is empty if there are no files.
pub async fn upload_declared(
    course: &str,
    files: &[LocalFile],
    declarations: Vec<v1::FileDeclaration>,
    _pass: Pass,
    progress: OnProgress<'_>,
    session: &Session,
) -> Result<String> {
    if files.is_empty() {
        return Ok(String::new());
    }
    lectern_client::upload_declared(session.client(), course, files, declarations, progress).await
}

/// Downloads stored files into `scratch`, so that they can be reviewed or uploaded again.
pub async fn download(files: &[v1::FileRef], scratch: &Scratch, session: &Session) -> Result<Vec<LocalFile>> {
    let mut local = Vec::new();
    for file in files {
        let path = scratch.path().join(lectern_client::new_key());
        lectern_client::save(session.client(), file, &Destination::at(&path)?, false, &|_| {}).await?;
        if file.executable {
            lectern_client::make_executable(&path)?;
        }
        local.push(LocalFile { path, name: file.name.clone() });
    }
    Ok(local)
}

/// Returns true if a path is the word `none`, which removes stored files, and no file has that name.
pub fn is_none(path: &Path) -> bool {
    path == Path::new("none") && !path.exists()
}
