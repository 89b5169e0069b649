//! Decides which helpers of unit tests a student may still extend.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use zip::ZipArchive;

use crate::bundle::archive::list_files;
use crate::bundle::test_files::file_name;

/// Returns the `helpers` with source code that the `tests` in `zip` don't name, directly or through another helper.
pub(crate) fn unused(zip: &Path, tests: &BTreeSet<&str>, helpers: &BTreeSet<String>) -> io::Result<BTreeSet<String>> {
    let mut archive = ZipArchive::new(File::open(zip)?)?;
    let indices: BTreeMap<_, _> = list_files(&mut archive)?.into_iter().map(|(index, path)| (path, index)).collect();

    let mut by_module: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for path in helpers.iter().filter(|path| crate::text::languages::is_code(path)) {
        by_module.entry(module_name(path)).or_default().push(path);
    }

    let mut pending: Vec<&str> = tests.iter().copied().collect();
    while let Some(path) = pending.pop() {
        let Some(&index) = indices.get(path) else { continue };
        let entry = archive.by_index(index)?;
        let size = entry.size();
        let mut code = Vec::new();
        entry.take(size).read_to_end(&mut code)?;

        for word in lectern_base::encoding::decode(&code).text.split(is_separator) {
            pending.extend(by_module.remove(word).unwrap_or_default());
        }
    }
    Ok(by_module.into_values().flatten().map(str::to_owned).collect())
}

/// Returns the first word of the name by which code imports or includes a file.
fn module_name(path: &str) -> &str {
    let module = path.strip_suffix("/__init__.py").unwrap_or(path);
    file_name(module).split(is_separator).next().unwrap_or_default()
}

fn is_separator(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}
