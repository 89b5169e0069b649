//! The base of a course folder: a digest of each field's value when the folder was last applied. The cluster stores the
//! base. Comparing with it shows whether a field was changed in the folder or on the server.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::{BaseEntry, BaseField};
use serde_json::Value;

use crate::merge::is_set_after_creation;
use crate::parts::{Kind, Part, PartId, Parts};

/// The name of the base entry whose `id` holds the last applied git commit. A part's entry has a name such as
/// `assignment:hw1`, so the names can't collide.
const COMMIT: &str = "commit";
/// The name of a marker field in a base entry. It means that the course part was pulled from the server into a folder,
/// but was never applied from a folder. No real field has this name.
const ONLY_PULLED: &str = "only pulled";
/// The start of the names of the entries that describe the last apply's uncommitted files.
const UNCOMMITTED: &str = "uncommitted:";
/// The name of an entry that exists if git decided which files the folder has.
const FOLLOWS_GIT: &str = "follows git";
const MAX_ID_BYTES: usize = 400;
const DIGEST_BYTES: usize = 16;

/// The git blob id of each file that differs from its commit, by path. The id of a removed file is empty.
pub type Uncommitted = BTreeMap<String, String>;

/// The server's ids of a course's parts. A rubric, quiz, checker or extension has the id of its assignment.
pub type Ids = BTreeMap<PartId, String>;

/// A digest of each field of a course, as of the last time that its folder was applied to the server. This is the
/// common ancestor in the three-way merge of the folder and the server's course.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Base {
    entries: BTreeMap<String, BaseEntry>,
}

/// Returns the digest of a field's value, or `None` if the field is absent.
pub(crate) fn digest(value: &Value) -> Option<Vec<u8>> {
    let mut value = value.clone();
    value.sort_all_objects();
    (!value.is_null()).then(|| blake3::hash(value.to_string().as_bytes()).as_bytes()[..DIGEST_BYTES].to_vec())
}

/// Returns the digest of `field` that is stored in `entry`.
pub(crate) fn recorded(entry: &BaseEntry, field: &str) -> Option<Vec<u8>> {
    entry.fields.iter().find(|it| it.name == field).map(|it| it.digest.clone())
}

/// Returns the names of the fields stored in `entry`, except for the `ONLY_PULLED` marker.
pub(crate) fn recorded_names(entry: &BaseEntry) -> impl Iterator<Item = &String> {
    entry.fields.iter().map(|field| &field.name).filter(|name| name.as_str() != ONLY_PULLED)
}

/// Returns true if the entry's part has been applied from a folder, and not only pulled.
pub(crate) fn was_applied(entry: &BaseEntry) -> bool {
    recorded(entry, ONLY_PULLED).is_none()
}

pub(crate) fn field_names<'a>(a: &'a Part, b: &'a Part) -> BTreeSet<&'a str> {
    a.fields.keys().chain(b.fields.keys()).map(String::as_str).collect()
}

fn entry_of(part: &Part) -> BaseEntry {
    let field = |(name, value): (&String, &Value)| Some(BaseField { name: name.clone(), digest: digest(value)? });
    let mut fields: Vec<BaseField> = part.fields.iter().filter_map(field).collect();
    fields.sort_by(|a, b| a.name.cmp(&b.name));
    BaseEntry { name: part.id.name(), fields, ..BaseEntry::default() }
}

/// Returns each part with its 1-based position among the parts of its kind. Only modules and materials are ordered, so
/// all other parts get position 0.
pub(crate) fn with_positions(parts: &Parts) -> impl Iterator<Item = (&Part, u32)> {
    let mut counts: BTreeMap<Kind, u32> = BTreeMap::new();
    parts.0.iter().map(move |part| {
        let count = counts.entry(part.id.kind).or_default();
        *count += u32::from(matches!(part.id.kind, Kind::Module | Kind::Material));
        (part, *count)
    })
}

impl Base {
    /// Creates a base from the server's entries.
    pub fn new(entries: Vec<BaseEntry>) -> Self {
        Self { entries: entries.into_iter().map(|entry| (entry.name.clone(), entry)).collect() }
    }

    pub(crate) fn get(&self, id: &PartId) -> Option<&BaseEntry> {
        self.entries.get(&id.name())
    }

    /// Returns the key and the server's id of each part of one kind.
    pub(crate) fn ids(&self, kind: Kind) -> impl Iterator<Item = (&str, &str)> {
        self.entries.values().filter_map(move |entry| {
            let key = entry.name.strip_prefix(kind.name())?.strip_prefix(':')?;
            Some((key, entry.id.as_str()))
        })
    }

    /// Returns true if an earlier attempt to apply the folder started creating this part on the server, but didn't
    /// finish.
    pub fn is_pending(&self, id: &PartId) -> bool {
        self.get(id).is_some_and(|entry| entry.pending)
    }

    /// Returns the git commit that was last applied.
    pub fn commit(&self) -> Option<&str> {
        self.entries.get(COMMIT).map(|entry| entry.id.as_str())
    }

    /// Returns the files that were last applied without being committed.
    pub fn uncommitted(&self) -> Uncommitted {
        let file = |entry: &BaseEntry| {
            let (_number, blob) = entry.name.strip_prefix(UNCOMMITTED)?.split_once(':')?;
            Some((entry.id.clone(), blob.to_owned()))
        };
        self.entries.values().filter_map(file).collect()
    }

    /// Returns a name for the last applied commit together with its uncommitted files.
    pub fn revision(&self) -> Option<String> {
        let files = serde_json::json!(self.uncommitted()).to_string();
        let commit = self.commit()?;
        Some(if files == "{}" { commit.into() } else { format!("{commit}{}", blake3::hash(files.as_bytes())) })
    }

    /// Records the git commit that is being applied, and the files that differ from it.
    pub fn set_commit(&mut self, commit: &str, uncommitted: &Uncommitted) {
        self.entries.retain(|name, _| !name.starts_with(UNCOMMITTED));
        self.note(COMMIT.into(), commit);
        for (number, (path, blob)) in uncommitted.iter().filter(|(path, _)| path.len() <= MAX_ID_BYTES).enumerate() {
            self.note(format!("{UNCOMMITTED}{number}:{blob}"), path);
        }
    }

    /// Returns false if the course came from a folder whose files were chosen without asking git.
    pub fn follows_git(&self) -> bool {
        self.entries.contains_key(FOLLOWS_GIT) || !self.entries.values().any(was_applied)
    }

    /// Records that git decides which files the folder has.
    pub fn set_follows_git(&mut self) {
        self.note(FOLLOWS_GIT.into(), "");
    }

    fn note(&mut self, name: String, id: &str) {
        self.entries.insert(name.clone(), BaseEntry { name, id: id.into(), ..BaseEntry::default() });
    }

    /// Records `new` for a field whose recorded value is `old`. The two must be forms of the same value.
    pub fn replace_value(&mut self, id: &PartId, field: &str, old: &Value, new: &Value) {
        let fields = self.entries.get_mut(&id.name()).into_iter().flat_map(|entry| &mut entry.fields);
        for recorded in fields.filter(|it| it.name == field && Some(&it.digest) == digest(old).as_ref()) {
            recorded.digest = digest(new).unwrap_or_default();
        }
    }

    /// Records a value that was applied to a part which the folder no longer has.
    pub fn set_value(&mut self, id: &PartId, field: &str, value: &Value) {
        let Some(entry) = self.entries.get_mut(&id.name()) else { return };
        entry.fields.retain(|recorded| recorded.name != field);
        entry.fields.extend(digest(value).map(|digest| BaseField { name: field.into(), digest }));
    }

    /// Removes the entries whose recorded server id differs from the current one in `ids`. The id changes when somebody
    /// deletes a part and creates a new one with the same key.
    pub fn forget_replaced(&mut self, ids: &Ids) {
        for (part, id) in ids {
            if self.get(part).is_some_and(|entry| !entry.id.is_empty() && entry.id != *id) {
                self.entries.remove(&part.name());
            }
        }
    }

    /// Call this before applying a folder. It marks as pending each part that will be created, because it is in
    /// `target` (the intended course) but not in `live` (the server's course). If this run is interrupted, the next run
    /// then knows to finish creating those parts.
    pub fn begin(&mut self, target: &Parts, live: &Parts) {
        let live = live.by_id();
        for (part, position) in with_positions(target) {
            if !live.contains_key(&part.id) && !part.id.kind.is_single() {
                self.entries.insert(part.id.name(), BaseEntry { position, pending: true, ..entry_of(part) });
            }
        }
    }

    /// Records the result of applying `folder`. `live` is the course on the server afterwards. `target` is the intended
    /// result, or `None` if the apply failed.
    ///
    /// A field's base is set to its value in `folder` if `live` or `target` has the same value. Other fields keep their
    /// base.
    pub fn record(&mut self, folder: &Parts, target: Option<&Parts>, live: &Parts, ids: &Ids) {
        let (live, written) = (live.by_id(), target.map_or_default(Parts::by_id));
        for (part, position) in with_positions(folder) {
            let Some(current) = live.get(&part.id) else { continue };
            let (old, written) = (self.get(&part.id), written.get(&part.id));
            let mut names = field_names(part, current);
            names.extend(old.into_iter().flat_map(recorded_names).map(String::as_str));
            let field = |name: &str| {
                let value = part.get(name);
                let digest = match old {
                    _ if current.get(name) == value || written.is_some_and(|it| it.get(name) == value) => digest(value),
                    Some(old) => recorded(old, name),
                    None if part.id.kind.is_single() => None,
                    // The folder and the server disagree, and there is no earlier digest to keep. Record an empty
                    // digest, which matches no value, so that the field stays in conflict.
                    None => Some(Vec::new()),
                };
                Some(BaseField { name: name.into(), digest: digest? })
            };
            let unfinished = old.filter(|_| target.is_none());
            let is_open = |name: &str| is_set_after_creation(part.id.kind, name) && current.get(name) != part.get(name);
            let has_open_fields = field_names(part, current).into_iter().any(is_open);
            let entry = BaseEntry {
                name: part.id.name(),
                id: ids.get(&part.id).cloned().unwrap_or_default(),
                fields: names.into_iter().filter_map(field).collect(),
                position: unfinished.map_or(position, |old| old.position),
                pending: has_open_fields && unfinished.is_some_and(|old| old.pending),
            };
            self.entries.insert(entry.name.clone(), entry);
        }
        let known: BTreeSet<String> =
            folder.0.iter().map(|part| &part.id).chain(live.keys().copied()).map(PartId::name).collect();
        let is_note = |name: &str| name == COMMIT || name == FOLLOWS_GIT || name.starts_with(UNCOMMITTED);
        self.entries.retain(|name, _| is_note(name) || known.contains(name));
    }

    /// Records the result of a pull. If a part of `folder` has no base yet, the server's values become its base.
    ///
    /// Existing entries are not updated, because the old values in a colleague's checkout would then look like edits.
    /// New entries are marked `ONLY_PULLED` until their part is applied. Without the mark, a checkout that doesn't have
    /// the part yet would seem to have removed it.
    pub fn adopt(&mut self, folder: &Parts, live: &Parts, ids: &Ids) {
        let live = live.by_id();
        for (part, position) in with_positions(folder) {
            if let Some(current) = live.get(&part.id) {
                let id = ids.get(&part.id).cloned().unwrap_or_default();
                let mut entry = BaseEntry { id, position, ..entry_of(current) };
                entry.fields.push(BaseField { name: ONLY_PULLED.into(), digest: Vec::new() });
                self.entries.entry(part.id.name()).or_insert(entry);
            }
        }
    }

    /// Returns the entries to write and the names to remove, to turn `old` into this base.
    pub fn changes_since(&self, old: &Self) -> (Vec<BaseEntry>, Vec<String>) {
        let changed = self.entries.values().filter(|entry| old.entries.get(&entry.name) != Some(*entry));
        let removed = old.entries.keys().filter(|name| !self.entries.contains_key(*name));
        (changed.cloned().collect(), removed.cloned().collect())
    }
}
