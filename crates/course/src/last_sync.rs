//! What one copy of a course folder and the server last agreed on.
//!
//! The server's base is that of the copy which applied last, so every other copy's old values look like edits. In a
//! checkout, git's history shows that. A folder outside git needs this record.

use std::collections::BTreeSet;

use lectern_proto::v1::{BaseEntry, BaseField};

use crate::base::{Base, Ids};
use crate::merge::{self, Difference, History, MATERIAL_ORDER, MODULE_ORDER, Side};
use crate::parts::Parts;

/// A part's name, and the digest of each of its fields.
type Saved = (String, Vec<(String, Vec<u8>)>);

/// A base that belongs to one copy of a folder.
#[derive(Clone, Debug)]
pub struct LastSync(Base);

impl LastSync {
    /// Starts a record from the server's base.
    pub fn new(base: &Base) -> Self {
        Self(base.clone())
    }

    /// Reads the result of [`LastSync::to_text`]. Returns `None` if it is damaged.
    pub fn parse(text: &str) -> Option<Self> {
        let entry = |(name, fields): Saved| {
            let fields = fields.into_iter().map(|(name, digest)| BaseField { name, digest }).collect();
            BaseEntry { name, fields, ..BaseEntry::default() }
        };
        let saved: Vec<Saved> = serde_json::from_str(text).ok()?;
        Some(Self(Base::new(saved.into_iter().map(entry).collect())))
    }

    /// Returns the record as text.
    pub fn to_text(&self) -> String {
        let entries = self.0.changes_since(&Base::default()).0.into_iter().filter(|entry| !entry.pending);
        let save = |it: BaseEntry| (it.name, it.fields.into_iter().map(|field| (field.name, field.digest)).collect());
        serde_json::json!(entries.map(save).collect::<Vec<Saved>>()).to_string()
    }

    /// Records the values on which the folder and the server agree after an apply or a pull.
    pub fn record(&mut self, folder: &Parts, live: &Parts) {
        self.0.record(folder, Some(live), live, &Ids::new());
    }

    /// Returns the differences that seem to be edits in `folder`, although it hasn't changed there. Another copy made
    /// them.
    pub fn made_elsewhere<'a>(
        &self,
        differences: &'a mut [Difference],
        folder: &Parts,
        live: &Parts,
    ) -> Vec<&'a mut Difference> {
        let history = History { base: &self.0, pulled: &BTreeSet::new(), initial: &BTreeSet::new() };
        let own = merge::compare(folder, live, history);
        let unedited = own.iter().filter(|it| it.side == Side::Server);
        let unedited: BTreeSet<_> = unedited.map(|it| (&it.part, it.field())).collect();
        let is_foreign = |it: &&mut Difference| {
            let is_order = matches!(it.field(), Some(MODULE_ORDER | MATERIAL_ORDER));
            it.side == Side::Folder && !is_order && unedited.contains(&(&it.part, it.field()))
        };
        differences.iter_mut().filter(is_foreign).collect()
    }
}
