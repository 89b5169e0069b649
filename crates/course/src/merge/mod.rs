//! A field-by-field, three-way merge of a course folder and the course on the server (the live course). Their common
//! ancestor is the base, which records the folder as it was last applied.
//!
//! [`compare`] lists the differences, and says which side made each. [`merge`] takes the folder's value for the
//! differences that the caller selects, and the server's value for the rest. Applying and pulling differ only in which
//! differences they select.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::BaseEntry;
use serde_json::Value;

use crate::base::{Base, digest, field_names, recorded, recorded_names, was_applied, with_positions};
use crate::parts::{Kind, Part, PartId, Parts};

/// The name of the pseudo-field under which a difference in the order of a course's modules is reported.
pub const MODULE_ORDER: &str = "module order";
/// The name of the pseudo-field under which a difference in the order of materials is reported. It belongs to their
/// module, or to the course if they are in no module.
pub const MATERIAL_ORDER: &str = "material order";

/// The field with an announcement's posting time. The server sets it, so it never counts as an edit.
const POSTED_AT: &str = "posted_at";

/// Which side has changed since the folder was last applied: the folder, the server or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    /// Only the folder has changed.
    Folder,
    /// Only the course on the server has changed.
    Server,
    /// A conflict: both sides have changed, or no earlier value is recorded that would show which one did.
    Both,
}

/// How one part of a course, such as an assignment, differs between the folder and the server.
#[derive(Clone, Debug, PartialEq)]
pub enum Detail {
    /// The server lacks the part.
    OnlyInFolder,
    /// The folder lacks the part.
    OnlyOnServer,
    /// A question was removed from the folder, and is archived on the server. The server never deletes questions.
    Archived,
    /// A field has different values.
    Field {
        /// The field's name.
        name: String,
        /// The value in the folder, or null.
        folder: Value,
        /// The value on the server, or null.
        server: Value,
    },
}

/// A difference between the folder and the live course.
#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    /// The part that differs.
    pub part: PartId,
    /// How it differs.
    pub detail: Detail,
    /// The side that made the difference.
    pub side: Side,
}

impl Difference {
    /// Returns the name of the field that differs, or `None` if one side lacks the whole part.
    pub fn field(&self) -> Option<&str> {
        match &self.detail {
            Detail::Field { name, .. } => Some(name.as_str()),
            _ => None,
        }
    }
}

/// Records what was applied and pulled earlier, so that `compare` can tell whether the folder or the server changed.
#[derive(Clone, Copy)]
pub struct History<'a> {
    /// The state that was last applied.
    pub base: &'a Base,
    /// The [`fingerprints`] of the course when this folder last pulled it. They let the user edit a pulled value
    /// without causing a conflict.
    pub pulled: &'a BTreeSet<String>,
    /// The fields that only take effect when their part is first created, such as relative dates.
    pub initial: &'a BTreeSet<(PartId, String)>,
}

impl History<'_> {
    /// Returns true if the user hasn't edited this part in the folder: each field has the value that was last applied
    /// or pulled. Ignores the fields in `self.initial`.
    fn is_unchanged(&self, part: &Part, entry: &BaseEntry) -> bool {
        part.fields.keys().chain(recorded_names(entry)).all(|name| {
            self.is_known_value(part, entry, name) || self.initial.contains(&(part.id.clone(), name.clone()))
        })
    }

    /// Returns true if a field has the value that was last applied to the server, or last pulled from it.
    fn is_known_value(&self, part: &Part, entry: &BaseEntry, name: &str) -> bool {
        let (value, applied) = (part.get(name), recorded(entry, name));
        name == POSTED_AT
            || digest(value) == applied
            || self.pulled.contains(&field_fingerprint(&part.id, name, applied.as_deref(), value))
    }

    /// Returns the position that a module or material had on the server when the folder last pulled it.
    fn pulled_position(&self, id: &PartId) -> Option<u32> {
        let prefix = position_prefix(id, self.base);
        self.pulled.range(prefix.clone()..).next()?.strip_prefix(prefix.as_str())?.parse().ok()
    }

    fn side_of_field(&self, id: &PartId, name: &str, folder: &Value, server: &Value) -> Side {
        let base = match self.base.get(id) {
            // Applying the folder was interrupted after creating this part but before setting this field, so the
            // folder's value still has to be applied. A field that is already set on the server, whether by that run or
            // by a user, is compared as usual.
            Some(entry) if entry.pending && is_set_after_creation(id.kind, name) && is_unset(server) => {
                return Side::Folder;
            }
            Some(entry) => recorded(entry, name),
            // Every course starts with empty settings and an empty policy, so use "unset" as the common ancestor.
            None if id.kind.is_single() => None,
            None => return Side::Both,
        };
        let is_pulled = |value: &Value| self.pulled.contains(&field_fingerprint(id, name, base.as_deref(), value));
        if digest(folder) == base || (is_pulled(folder) && !is_pulled(server)) {
            Side::Server
        } else if digest(server) == base || is_pulled(server) {
            Side::Folder
        } else {
            Side::Both
        }
    }

    /// Compares the order of modules or materials in the folder (`order`) and on the server. Ignores those that exist
    /// on only one side.
    fn compare_order(&self, order: &Order<'_>, server: &[&str]) -> Option<Difference> {
        let (ours, theirs) = (common(&order.keys, server), common(server, &order.keys));
        if ours == theirs {
            return None;
        }
        let position =
            |key: &str| Some(self.base.get(&PartId::new(order.kind, key)).filter(|it| !it.pending)?.position);
        // Require strictly increasing positions. A pulled part may have the same position as an applied part, and in
        // that case the base doesn't determine their order.
        let is_as_applied = |keys: &[&str]| keys.iter().filter_map(|key| position(key)).is_sorted_by(|a, b| a < b);
        let is_as_pulled = |keys: &[&str]| {
            let positions = keys.iter().map(|key| self.pulled_position(&PartId::new(order.kind, key)));
            positions.collect::<Option<Vec<u32>>>().is_some_and(|positions| positions.is_sorted())
        };
        let side = if is_as_pulled(&ours) || (is_as_applied(&ours) && !is_as_applied(&theirs)) {
            Side::Server
        } else if is_as_applied(&theirs) || is_as_pulled(&theirs) {
            Side::Folder
        } else {
            Side::Both
        };
        let detail = Detail::Field { name: order.field.into(), folder: ours.into(), server: theirs.into() };
        Some(Difference { part: order.owner.clone(), detail, side })
    }
}

/// Returns true if this field is set by a second request after its part is created. For example, an assignment is
/// created first and published later.
pub fn is_set_after_creation(kind: Kind, field: &str) -> bool {
    matches!(
        (kind, field),
        (Kind::Assignment, "published" | "prerequisite" | "points")
            | (Kind::Group, "never_drop")
            | (Kind::Question, "archived" | "practice")
    )
}

/// Returns true for null and `"0"`, the initial values of the fields listed in `is_set_after_creation`.
fn is_unset(value: &Value) -> bool {
    value.is_null() || value.as_str() == Some("0")
}

fn common<'a>(keys: &[&'a str], others: &[&str]) -> Vec<&'a str> {
    let others: BTreeSet<&str> = others.iter().copied().collect();
    keys.iter().copied().filter(|key| others.contains(*key)).collect()
}

/// An ordered list of modules or materials.
struct Order<'a> {
    owner: PartId,
    field: &'static str,
    kind: Kind,
    keys: Vec<&'a str>,
}

fn orders(parts: &Parts) -> Vec<Order<'_>> {
    let course = PartId::single(Kind::Course);
    let materials = |owner, module: &str| Order {
        owner,
        field: MATERIAL_ORDER,
        kind: Kind::Material,
        keys: parts.materials_in(module),
    };
    let modules =
        Order { owner: course.clone(), field: MODULE_ORDER, kind: Kind::Module, keys: parts.keys(Kind::Module) };
    let mut orders = vec![modules, materials(course, "")];
    orders.extend(parts.of_kind(Kind::Module).map(|module| materials(module.id.clone(), &module.id.key)));
    orders
}

/// Finds the list in `orders` with the same owner and field as `order`, and returns its keys.
fn same_list<'a>(orders: &[Order<'a>], order: &Order<'_>) -> Vec<&'a str> {
    let found = orders.iter().find(|it| it.owner == order.owner && it.field == order.field);
    found.map_or_default(|it| it.keys.clone())
}

fn fingerprint(id: &PartId, field: &str, value: &Value) -> String {
    let text = format!("{}\n{field}\n{:?}", id.name(), digest(value));
    blake3::hash(text.as_bytes()).to_hex()[..32].to_owned()
}

/// Returns the fingerprint of a field's value. The hash includes `base`, the digest of the last applied value, so the
/// fingerprint stops matching once a new value is applied.
fn field_fingerprint(id: &PartId, field: &str, base: Option<&[u8]>, value: &Value) -> String {
    fingerprint(id, &format!("{field}\n{base:?}"), value)
}

/// Returns the `HASH:` prefix of the `HASH:POSITION` string that records a module's or material's position at the last
/// pull. The hash includes the last applied position, so it stops matching once a new position is applied.
fn position_prefix(id: &PartId, base: &Base) -> String {
    let applied = base.get(id).map_or(0, |entry| entry.position);
    format!("{}:", fingerprint(id, "position", &Value::from(applied)))
}

/// Returns the strings to save after a pull, for `History::pulled`: a hash of each server value that differs from the
/// last applied one, and the position of each module and material.
pub fn fingerprints(live: &Parts, base: &Base) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for (part, position) in with_positions(live) {
        if position > 0 {
            all.insert(format!("{}{position}", position_prefix(&part.id, base)));
        }
        let Some(entry) = base.get(&part.id) else { continue };
        for name in part.fields.keys().chain(recorded_names(entry)) {
            let applied = recorded(entry, name);
            if digest(part.get(name)) != applied {
                all.insert(field_fingerprint(&part.id, name, applied.as_deref(), part.get(name)));
            }
        }
    }
    all
}

/// Copies the fields listed in `initial` from the server's course (`live`) into `folder`, so that they don't show up as
/// differences. These fields, such as relative dates, only take effect when a part is created. Also copies the posting
/// time of announcements.
pub fn settle(folder: &mut Parts, live: &Parts, initial: &BTreeSet<(PartId, String)>) {
    let live = live.by_id();
    for part in &mut folder.0 {
        let Some(current) = live.get(&part.id) else { continue };
        part.set(POSTED_AT, current.get(POSTED_AT).clone());
        let id = part.id.clone();
        for (_, field) in initial.range((id.clone(), String::new())..).take_while(|(other, _)| *other == id) {
            part.set(field, current.get(field).clone());
        }
    }
}

/// Lists the differences between a folder and a live course, sorted by kind.
pub fn compare(folder: &Parts, live: &Parts, history: History<'_>) -> Vec<Difference> {
    let (in_folder, on_server) = (folder.by_id(), live.by_id());
    let mut differences = Vec::new();
    for part in &folder.0 {
        let Some(current) = on_server.get(&part.id) else {
            let side = match history.base.get(&part.id).filter(|entry| !entry.pending) {
                None => Side::Folder,
                Some(entry) if history.is_unchanged(part, entry) => Side::Server,
                Some(_) => Side::Both,
            };
            differences.push(Difference { part: part.id.clone(), detail: Detail::OnlyInFolder, side });
            continue;
        };
        for name in field_names(part, current) {
            let (ours, theirs) = (part.get(name), current.get(name));
            if ours != theirs {
                let side = history.side_of_field(&part.id, name, ours, theirs);
                let detail = Detail::Field { name: name.into(), folder: ours.clone(), server: theirs.clone() };
                differences.push(Difference { part: part.id.clone(), detail, side });
            }
        }
    }
    for part in live.0.iter().filter(|part| !in_folder.contains_key(&part.id)) {
        let (detail, side) = match history.base.get(&part.id).filter(|entry| was_applied(entry)) {
            None => (Detail::OnlyOnServer, Side::Server),
            Some(_) if part.get("archived").as_bool() == Some(true) => (Detail::Archived, Side::Folder),
            Some(entry) if entry.pending || is_known(part, entry, history) => (Detail::OnlyOnServer, Side::Folder),
            Some(_) => (Detail::OnlyOnServer, Side::Both),
        };
        differences.push(Difference { part: part.id.clone(), detail, side });
    }
    let live_orders = orders(live);
    differences.extend(orders(folder).iter().filter_map(|it| history.compare_order(it, &same_list(&live_orders, it))));
    differences.sort_by_key(|difference| difference.part.kind);
    differences
}

/// Returns true if each field of a part on the server still has the value that was last applied or pulled.
fn is_known(part: &Part, entry: &BaseEntry, history: History<'_>) -> bool {
    part.fields.keys().chain(recorded_names(entry)).all(|name| history.is_known_value(part, entry, name))
}

/// Returns a copy of the server's course (`live`), with the folder's version of each difference in `from_folder`.
pub fn merge(folder: &Parts, live: &Parts, from_folder: &[&Difference]) -> Parts {
    let in_folder = folder.by_id();
    let mut parts: BTreeMap<PartId, Part> = live.0.iter().map(|part| (part.id.clone(), part.clone())).collect();
    let mut reordered = BTreeSet::new();
    for Difference { part: id, detail, .. } in from_folder.iter().copied() {
        match detail {
            Detail::OnlyInFolder => parts.extend(in_folder.get(id).map(|part| (id.clone(), Part::clone(part)))),
            Detail::OnlyOnServer | Detail::Archived => drop(parts.remove(id)),
            Detail::Field { name, .. } if name == MODULE_ORDER || name == MATERIAL_ORDER => {
                reordered.insert((id, name.as_str()));
            }
            Detail::Field { name, folder, .. } => {
                if let Some(part) = parts.get_mut(id) {
                    part.set(name, folder.clone());
                }
            }
        }
    }

    let mut merged = Vec::new();
    let (folder_orders, live_orders) = (orders(folder), orders(live));
    for order in folder_orders.iter().chain(&live_orders) {
        let (ours, theirs) = (same_list(&folder_orders, order), same_list(&live_orders, order));
        let is_reordered = reordered.contains(&(&order.owner, order.field));
        let module = if order.owner.kind == Kind::Module { order.owner.key.as_str() } else { "" };
        for key in if is_reordered { weave(&ours, &theirs) } else { weave(&theirs, &ours) } {
            let id = PartId::new(order.kind, key);
            if parts.get(&id).is_some_and(|part| part.text("module") == module) {
                merged.extend(parts.remove(&id));
            }
        }
    }
    merged.extend(folder.0.iter().chain(&live.0).filter_map(|part| parts.remove(&part.id)));
    merged.sort_by_key(|part| part.id.kind);
    Parts(merged)
}

/// Returns `primary` plus the keys that only `secondary` has. Each is inserted after the key that precedes it in
/// `secondary`. For example, `[b, a]` and `[a, b, c]` give `[b, c, a]`.
fn weave<'a>(primary: &[&'a str], secondary: &[&'a str]) -> Vec<&'a str> {
    let mut keys = primary.to_vec();
    let position = |keys: &[&str], key: &str| keys.iter().position(|it| *it == key);
    let mut next = secondary.iter().find_map(|key| position(&keys, key)).unwrap_or(keys.len());
    for key in secondary {
        if let Some(index) = position(&keys, key) {
            next = index;
        } else {
            keys.insert(next, *key);
        }
        next += 1;
    }
    keys
}

#[cfg(test)]
mod tests;
