//! Remembers a column's cells while its maximum changes.
//!
//! Moodle rescales the scores, and turns empty cells into zeros. Lectern knows what its current students should have,
//! but for anybody else, only the snapshot does. It is a file beside the link, until those cells are restored.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::{fs, io};

use lectern_client::read_regular;
use lectern_frontend::lti::{Cells, Column, Points};
use lectern_frontend::session::{Error, Result, Session};
use serde::{Deserialize, Serialize};

use crate::moodle::link;

const MAX_FILE_BYTES: u64 = 16 << 20;

/// The cells of a column that aren't empty, by Moodle's user id.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Snapshot {
    maximum: Points,
    cells: BTreeMap<String, SavedCell>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
struct SavedCell {
    /// The score in Moodle, out of the snapshot's maximum.
    shown: Points,
    /// The score before any rescaling.
    original: Option<Points>,
}

impl Snapshot {
    /// Records `cells`, which are out of `maximum`. `earlier` is what an interrupted run has left.
    pub(super) fn new(cells: &Cells, maximum: Points, earlier: Option<&Self>) -> Self {
        let mut saved = BTreeMap::new();
        for (id, cell) in cells {
            let Some(shown) = cell.score else { continue };
            let original = earlier.map_or(Some(shown), |earlier| earlier.undo_rescaling(id, shown, maximum));
            saved.insert(id.clone(), SavedCell { shown, original });
        }
        Self { maximum, cells: saved }
    }

    /// Rescaling keeps a cell's percentage. So a cell with another percentage has been restored or edited, and stays.
    fn undo_rescaling(&self, id: &str, shown: Points, maximum: Points) -> Option<Points> {
        let saved = self.cells.get(id).copied().unwrap_or_default();
        let [old, old_maximum, new, new_maximum] =
            [saved.shown, self.maximum, shown, maximum].map(|points| i128::from(points.0));

        // Both scores are rounded, each by less than a unit.
        let is_rescaled = (new * old_maximum - old * new_maximum).abs() < old_maximum + new_maximum;
        if is_rescaled { saved.original } else { Some(shown) }
    }

    /// Returns a person's score before any rescaling.
    pub(super) fn original(&self, id: &str) -> Option<Points> {
        self.cells.get(id)?.original
    }

    /// Returns the user id and the present score of each cell that an interrupted run has left rescaled.
    pub(super) fn rescaled(&self) -> impl Iterator<Item = (&str, Points)> {
        let wrong = self.cells.iter().filter(|(_, cell)| {
            let capped = cell.original.map(|score| score.min(self.maximum));
            ![cell.original, capped].contains(&Some(cell.shown))
        });
        wrong.map(|(id, cell)| (id.as_str(), cell.shown))
    }
}

pub(super) struct SnapshotFile(PathBuf);

impl SnapshotFile {
    pub(super) fn of(column: &Column, session: &Session) -> Self {
        let hash = blake3::hash(column.id.as_bytes()).to_hex();
        Self(link::folder(session).join(format!("cells-{}.json", &hash[..16])))
    }

    pub(super) fn read(&self) -> Result<Option<Snapshot>> {
        if !self.0.exists() {
            return Ok(None);
        }

        let snapshot = serde_json::from_slice(&read_regular(&self.0, MAX_FILE_BYTES)?);
        snapshot.map(Some).map_err(|_| {
            let path = self.0.display();
            Error::local_file(format!("{path} is damaged; delete it, and check the cells of former students in Moodle"))
        })
    }

    pub(super) fn write(&self, snapshot: &Snapshot) -> Result<()> {
        let bytes = serde_json::to_vec(snapshot).map_err(|error| Error::internal(error.to_string()))?;
        lectern_base::atomic_file::write(&self.0, &bytes, 0o600).map_err(|error| Error::io(&self.0, error))
    }

    pub(super) fn remove(&self) -> Result<()> {
        match fs::remove_file(&self.0) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::io(&self.0, error)),
            _ => Ok(()),
        }
    }
}
