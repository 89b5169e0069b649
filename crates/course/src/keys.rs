//! Assigns keys, such as `week-1`, to modules, questions and announcements. A course folder needs keys to identify
//! them, because they have no slugs on the server.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

use crate::base::Base;
use crate::check::{MAX_TITLE_BYTES, is_unsafe_char};
use crate::course::Course;
use crate::parts::{Kind, PartId, VARIANT_OF};

/// The maximum length of a slug or key.
pub const MAX_SLUG_CHARS: usize = 40;
/// The maximum length of a generated key, before a suffix such as `-2` is added to make it unique.
const MAX_GENERATED_CHARS: usize = 32;
const KINDS: [Kind; 3] = [Kind::Module, Kind::Question, Kind::Announcement];

/// Converts a text to a slug. For example, `Übung 1: Loops` becomes `ubung-1-loops`. The result may be empty.
pub fn slugify(text: &str) -> String {
    shortened_slug(text, MAX_SLUG_CHARS)
}

pub(crate) fn shortened_slug(text: &str, max_chars: usize) -> String {
    let plain: String = text.nfkd().filter(|c| !is_combining_mark(*c)).collect();
    crate::questions::ascii_words(&plain.to_lowercase().replace('ß', "ss"), max_chars)
}

/// Returns the key of an assignment or announcement that is named after its file. The key is never empty.
pub(crate) fn key_of_name(name: &str, kind: Kind) -> String {
    let slug = slugify(name);
    if slug.is_empty() { crate::questions::key_from(name, kind.name(), |_| false) } else { slug }
}

/// Makes a title that the server accepts from any text. Uses `fallback` if nothing is left of the text.
pub fn title_from(text: &str, fallback: &str) -> String {
    let mut titles = [text, fallback].into_iter().map(|it| shortened_line(it, MAX_TITLE_BYTES));
    titles.find(|title| !title.is_empty()).unwrap_or_else(|| "Untitled".into())
}

/// Returns a text on one line of at most `max_bytes`, without the characters that the server refuses.
pub(crate) fn shortened_line(text: &str, max_bytes: usize) -> String {
    let safe = text.replace(['\t', '\n'], " ").replace(is_unsafe_char, "");
    let line: String = safe.trim().nfc().collect();
    line[..line.floor_char_boundary(max_bytes)].trim().into()
}

/// The server's ids of a course's modules, questions and announcements, in the order of the [`Course`].
pub type ServerIds = BTreeMap<Kind, Vec<String>>;

/// A module, question or announcement.
struct Keyed<'a> {
    key: &'a mut String,
    /// The name, prompt or title.
    label: String,
    /// The text that is compared to pair a part in the folder with one on the server, if no server id is recorded for
    /// it.
    content: String,
}

fn keyed(course: &mut Course, kind: Kind) -> Vec<Keyed<'_>> {
    let mut all = Vec::new();
    match kind {
        Kind::Module => {
            for it in &mut course.modules {
                all.push(Keyed { key: &mut it.key, label: it.name.clone(), content: it.name.clone() });
            }
        }
        Kind::Question => {
            for it in &mut course.items {
                let label = it.item.get("prompt").and_then(toml::Value::as_str).unwrap_or_default().to_owned();
                // An original may have another number in the folder than on the server.
                let settings: Vec<_> = it.item.iter().filter(|(name, _)| name.as_str() != VARIANT_OF).collect();
                all.push(Keyed { key: &mut it.key, label, content: format!("{settings:?}") });
            }
        }
        _ => {
            for it in &mut course.announcements {
                let content = format!("{}\n{}", it.title, it.body);
                all.push(Keyed { key: &mut it.key, label: it.title.clone(), content });
            }
        }
    }
    all
}

/// Generates a key for each module, question and announcement that has none.
pub(crate) fn generate(course: &mut Course) {
    for kind in KINDS {
        fill(kind, keyed(course, kind), BTreeSet::new());
    }
}

fn fill(kind: Kind, parts: Vec<Keyed<'_>>, mut taken: BTreeSet<String>) {
    taken.extend(parts.iter().map(|part| part.key.clone()));
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for part in parts.into_iter().filter(|part| part.key.is_empty()) {
        let stem = Some(shortened_slug(&part.label, MAX_GENERATED_CHARS)).filter(|stem| !stem.is_empty());
        let stem = stem.unwrap_or_else(|| kind.name().into());
        let count = counts.entry(stem.clone()).or_default();
        loop {
            *count += 1;
            *part.key = if *count == 1 { stem.clone() } else { format!("{stem}-{count}") };
            if taken.insert(part.key.clone()) {
                break;
            }
        }
    }
}

/// Gives the modules, questions and announcements of `live` (the server's course) the keys that they have in `folder`.
/// Both courses must be normalized.
///
/// Parts are paired by the server id recorded in `base`, or else by their content. Parts that exist only on the server
/// get unused keys.
pub fn match_keys(live: &mut Course, ids: &ServerIds, folder: &Course, base: &Base) {
    let mut folder = folder.clone();
    for kind in KINDS {
        let (mut parts, wanted) = (keyed(live, kind), keyed(&mut folder, kind));
        let keys_by_id: BTreeMap<&str, &str> = base.ids(kind).map(|(key, id)| (id, key)).collect();
        for (part, id) in parts.iter_mut().zip(ids.get(&kind).into_iter().flatten()) {
            *part.key = keys_by_id.get(id.as_str()).copied().unwrap_or_default().into();
        }
        let mut taken: BTreeSet<String> = parts.iter().map(|part| part.key.clone()).collect();
        // Match by content first, then by name, prompt or title alone. The second pass is only for parts created by an
        // interrupted attempt to apply the folder, because the server may have rewritten their content.
        for by_label in [false, true] {
            for it in &wanted {
                if taken.contains(it.key.as_str())
                    || (by_label && !base.is_pending(&PartId::new(kind, it.key.as_str())))
                {
                    continue;
                }
                let is_same =
                    |part: &Keyed<'_>| if by_label { part.label == it.label } else { part.content == it.content };
                if let Some(part) = parts.iter_mut().find(|part| part.key.is_empty() && is_same(part)) {
                    it.key.as_str().clone_into(part.key);
                    taken.insert(it.key.clone());
                }
            }
        }
        taken.extend(wanted.iter().map(|it| it.key.clone()));
        taken.extend(base.ids(kind).map(|(key, _)| key.to_owned()));
        fill(kind, parts, taken);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kinds::Module;

    fn modules(modules: &[(&str, &str)]) -> Course {
        let module = |&(key, name): &(&str, &str)| Module { key: key.into(), name: name.into(), release_at: None };
        Course { modules: modules.iter().map(module).collect(), ..Course::default() }
    }

    fn keys(course: &Course) -> Vec<&str> {
        course.modules.iter().map(|module| module.key.as_str()).collect()
    }

    #[test]
    fn slugs_are_short_lowercase_ascii() {
        assert_eq!(["Übung 1: Größe", "--", "第一週"].map(slugify), ["ubung-1-grosse", "", ""]);
        assert_eq!(slugify(&"a ".repeat(50)).len(), MAX_SLUG_CHARS - 1);
    }

    #[test]
    fn generated_module_keys_are_unique() {
        let mut course = modules(&[("", "Week"), ("week-2", "Other"), ("", "Week"), ("", "第一週")]);
        generate(&mut course);
        assert_eq!(keys(&course), ["week", "week-2", "week-3", "module"]);
    }

    #[test]
    fn modules_are_matched_by_server_id_before_content() {
        let entry = lectern_proto::v1::BaseEntry { name: "module:a".into(), id: "2".into(), ..Default::default() };
        let ids = ServerIds::from([(Kind::Module, vec!["1".into(), "2".into(), "3".into()])]);
        let mut live = modules(&[("", "A"), ("", "Renamed"), ("", "B")]);
        match_keys(&mut live, &ids, &modules(&[("a", "A"), ("second", "B")]), &Base::new(vec![entry]));
        assert_eq!(keys(&live), ["a-2", "a", "second"]);
    }
}
