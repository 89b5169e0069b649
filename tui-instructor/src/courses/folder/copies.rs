//! Keeps a folder outside git from undoing what another copy of it has applied.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use lectern_client::private_file;
use lectern_course::merge::Side;
use lectern_course::{LastSync, Parts};
use lectern_frontend::session::{Result, Session};

use super::directory::Pulled;
use super::engine::Comparison;
use super::live::Live;

/// The local record of a folder's last apply or pull.
pub struct SyncFile(PathBuf);

impl SyncFile {
    /// Returns `None` for a git checkout, and if no merge base was read.
    pub fn new(dir: &Path, live: &Live, session: &Session) -> Option<Self> {
        let is_needed = live.base.is_some() && !super::git::is_checkout(dir);
        is_needed.then(|| Self(Pulled::new(dir, &live.course_id, session).sibling("synced")))
    }

    fn read(&self) -> Result<Option<LastSync>> {
        Ok(private_file::read(&self.0)?.and_then(|text| LastSync::parse(&text)))
    }

    /// Attributes the differences that another copy made to `side`. Returns the keys of their parts.
    pub fn attribute(&self, comparison: &mut Comparison, side: Side) -> Result<BTreeSet<String>> {
        let Comparison { differences, parts, live, .. } = comparison;
        let mut keys = BTreeSet::new();
        for difference in self.read()?.map_or_default(|it| it.made_elsewhere(differences, parts, &live.parts)) {
            difference.side = side;
            keys.insert(difference.part.key.clone());
        }
        Ok(keys)
    }

    /// Records a finished apply or pull. `before` is the course as it was read, and the parts are the result.
    pub fn record(&self, before: &Live, folder: &Parts, server: &Parts) -> Result<()> {
        let mut last = self.read()?.unwrap_or_else(|| LastSync::new(&before.base.clone().unwrap_or_default()));
        last.record(folder, server);
        private_file::replace(&self.0, &last.to_text())
    }
}
