//! Reads and replaces the text of Markdown notes, so that they can be edited in the app.

use lectern_frontend::features::courses::material::file_to_save;
use lectern_frontend::features::coursework::transfer::download_bytes;
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_proto::v1;

use super::Update;

/// A longer text is too much for the editor.
pub const MAX_BYTES: usize = 512 << 10;

/// Returns a material's file, if the app can edit its text.
pub fn editable_file(material: &v1::Material) -> Option<&v1::FileRef> {
    let file = material.file.as_ref()?;
    (material.kind() == v1::MaterialKind::Markdown && file.size <= MAX_BYTES as u64 / 2).then_some(file)
}

/// The text of a stored file.
#[derive(Clone, Debug, PartialEq)]
pub struct Source(pub v1::FileRef);

impl Query for Source {
    type Output = String;
    const EVENTS: &[v1::EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let bytes = download_bytes(&self.0, session).await?;
        Ok(lectern_course::questions::read_text(&bytes))
    }
}

/// Changes a material, and gives its file a new text. The text passes the same check as an upload.
#[derive(Clone, Debug, PartialEq)]
pub struct Rewrite {
    pub file: v1::FileRef,
    pub text: String,
    /// The request, without an upload.
    pub request: v1::UpdateMaterialRequest,
}

impl Change for Rewrite {
    type Output = v1::Material;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let folder = tempfile::tempdir().map_err(|error| Error::io(std::env::temp_dir(), error))?;
        let path = folder.path().join(file_to_save(&self.file).name);
        std::fs::write(&path, self.text).map_err(|error| Error::io(&path, error))?;

        Box::pin(Update { file: Some(path), request: self.request }.apply(session)).await
    }
}
