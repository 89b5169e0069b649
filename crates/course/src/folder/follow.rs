//! Recognizes a course's materials and modules in its folder, after their files were renamed or got namesakes.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;

use super::{Folder, file_name, naming};
use crate::base::{Base, digest, recorded};
use crate::course::Course;
use crate::kinds::{Material, StoredFile};
use crate::parts::{Kind, PartId};

type Likeness = fn(&Material) -> (&str, &str);

/// What shows that two materials are the same, strongest first.
const LIKENESSES: [Likeness; 5] = [
    |it| (&it.file.name, ""),
    |it| (&it.file.digest, file_name(&it.file.name)),
    |it| (&it.file.digest, ""),
    |it| (&it.slug, ""),
    |it| (&it.title, file_name(&it.file.name)),
];

/// Maps a key in the folder to the key on the server.
type Keys = BTreeMap<String, String>;

fn id(slug: &str) -> PartId {
    PartId::new(Kind::Material, slug)
}

impl Folder {
    /// Gives the materials and modules that state no key the key that they have in `live`, the course on the server.
    pub fn follow(&mut self, live: &Course, base: &Base) {
        let keys = self.material_keys(live, base);
        if !self.has_content_setting() {
            self.keep_bare_names(live, base, &keys);
        }
        self.rename(Kind::Material, &keys);
        self.rename(Kind::Module, &self.module_keys(live, base));
        self.keep_unlimited_exams(live, base);
        self.keep_longer_titles(live);
        self.keep_released(live);
    }

    /// Keeps a title that told a material from its namesakes, so that changing one of them doesn't change the others.
    pub(super) fn keep_longer_titles(&mut self, live: &Course) {
        let titles: BTreeMap<&String, &String> = live.materials.iter().map(|it| (&it.slug, &it.title)).collect();
        for material in &mut self.course.materials {
            if let Some(title) = titles.get(&material.slug)
                && let Some(placed) = self.layout.materials.get_mut(&material.slug)
                && placed.titles.as_ref().is_some_and(|it| it.has_longer_form(title))
            {
                placed.default_title.clone_from(title);
                material.title.clone_from(title);
            }
        }
    }

    fn material_keys(&self, live: &Course, base: &Base) -> Keys {
        let on_server: BTreeMap<&str, &Material> = live.materials.iter().map(|it| (&*it.slug, it)).collect();
        let is_settled = |it: &&Material| {
            let is_same = |old: &&Material| [&*it.file.name, file_name(&it.file.name)].contains(&&*old.file.name);
            self.layout.materials.get(&it.slug).is_none_or(|it| it.states_key)
                || on_server.get(&*it.slug).is_some_and(is_same)
        };
        let (settled, mut open): (Vec<&Material>, Vec<&Material>) = self.course.materials.iter().partition(is_settled);
        let mut taken: BTreeSet<String> = settled.iter().map(|it| it.slug.clone()).collect();
        let mut keys = Keys::new();

        // The base also knows the files that somebody has since replaced or deleted on the server.
        let applied =
            base.ids(Kind::Material).filter_map(|(key, _)| Some((recorded(base.get(&id(key))?, "file")?, key)));
        let applied: BTreeMap<Vec<u8>, &str> = applied.collect();
        for material in &open {
            if let Some(key) = digest(&json!(material.file)).and_then(|file| applied.get(&file))
                && taken.insert((*key).into())
            {
                keys.insert(material.slug.clone(), (*key).into());
            }
        }
        for likeness in LIKENESSES {
            let mut groups: BTreeMap<_, [Vec<&String>; 2]> = BTreeMap::new();
            for new in open.iter().filter(|it| !keys.contains_key(&it.slug)) {
                groups.entry(likeness(new)).or_default()[0].push(&new.slug);
            }
            for old in live.materials.iter().filter(|it| !taken.contains(&it.slug) && base.get(&id(&it.slug)).is_some())
            {
                groups.entry(likeness(old)).or_default()[1].push(&old.slug);
            }
            for [new, old] in groups.values().filter(|[new, old]| new.len() == 1 && old.len() == 1) {
                keys.insert(new[0].clone(), old[0].clone());
                taken.insert(old[0].clone());
            }
        }

        // A new file needs another key if a renamed one has kept this key.
        open.retain(|it| !keys.contains_key(&it.slug) && taken.contains(&it.slug));
        taken.extend(self.course.materials.iter().chain(&live.materials).map(|it| it.slug.clone()));
        let lists: Vec<_> = open.iter().map(|it| naming::material_keys(&it.file.name)).collect();
        keys.extend(open.iter().map(|it| it.slug.clone()).zip(naming::choose(&lists, taken)));
        keys.retain(|new, old| new != old);
        keys
    }

    /// A material that is stored without its directory stays so, so that its folder's plan is empty.
    fn keep_bare_names(&mut self, live: &Course, base: &Base, renamed: &Keys) {
        let names: BTreeMap<&String, &String> = live.materials.iter().map(|it| (&it.slug, &it.file.name)).collect();
        for material in self.course.materials.iter_mut().filter(|it| !renamed.contains_key(&it.slug)) {
            let flat = StoredFile { name: file_name(&material.file.name).into(), ..material.file.clone() };
            let was_bare = base.get(&id(&material.slug)).is_some_and(|it| recorded(it, "file") == digest(&json!(flat)));
            if names
                .get(&material.slug)
                .map_or(was_bare, |name| **name == flat.name || (was_bare && !name.contains('/')))
            {
                if let Some(placed) = self.layout.materials.get_mut(&material.slug) {
                    placed.file = flat.clone();
                }
                material.file = flat;
            }
        }
    }

    /// Pairs each new directory with the module that its materials come from, if the folder no longer has that module.
    fn module_keys(&self, live: &Course, base: &Base) -> Keys {
        let old_modules: BTreeMap<&String, &String> =
            live.materials.iter().filter_map(|it| Some((&it.slug, &live.modules.get(it.module? - 1)?.key))).collect();
        let mut taken: BTreeSet<&String> = self.course.modules.iter().map(|it| &it.key).collect();
        let mut keys = Keys::new();
        for (module, number) in self.course.modules.iter().zip(1..) {
            let is_directory = self.layout.directories.iter().any(|it| it.key == module.key);
            if is_directory && live.modules.iter().all(|it| it.key != module.key) {
                let members = self.course.materials.iter().filter(|it| it.module == Some(number));
                let mut old = members.filter_map(|it| old_modules.get(&it.slug).copied());
                let old = old.find(|key| base.get(&PartId::new(Kind::Module, key)).is_some() && taken.insert(key));
                keys.extend(old.map(|old| (module.key.clone(), old.clone())));
            }
        }
        keys
    }

    fn rename(&mut self, kind: Kind, keys: &Keys) {
        let key = |old: &String| keys.get(old).unwrap_or(old).clone();
        let part = |old: PartId| if old.kind == kind { PartId::new(kind, &key(&old.key)) } else { old };
        let layout = &mut self.layout;
        if kind == Kind::Material {
            self.course.materials.iter_mut().for_each(|it| it.slug = key(&it.slug));
            layout.listed_materials = layout.listed_materials.iter().map(key).collect();
            layout.materials =
                std::mem::take(&mut layout.materials).into_iter().map(|(old, it)| (key(&old), it)).collect();
        } else {
            self.course.modules.iter_mut().for_each(|it| it.key = key(&it.key));
        }
        layout.local_keys.extend(keys.iter().map(|(local, live)| (PartId::new(kind, live), local.clone())));
        self.relative_dates =
            std::mem::take(&mut self.relative_dates).into_iter().map(|(id, it)| (part(id), it)).collect();
    }
}
