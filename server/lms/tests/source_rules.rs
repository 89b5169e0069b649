//! Tests the rules for the domain's source that the compiler can't check.

use std::fs;
use std::path::{Path, PathBuf};

fn collect_files(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("the sources are there") {
        let path = entry.expect("the folder can be read").path();
        if path.is_dir() {
            collect_files(&path, found);
        } else {
            found.push(path);
        }
    }
}

/// Returns each file below `src`, as its relative path and its text.
fn sources() -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    collect_files(&root, &mut files);

    let read = |file: &PathBuf| {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        (name, fs::read_to_string(file).expect("the source is text"))
    };
    files.iter().map(read).collect()
}

#[test]
fn refusal_messages_are_defined_in_catalog() {
    for (name, source) in sources() {
        let has_inline_message = source.contains("Refusal::new(") && !name.contains("test");
        assert!(!has_inline_message, "{name} has an inline refusal message: move it to store/phrases/because/");
    }
}

#[test]
fn only_settle_writes_grades() {
    let mut writers = Vec::new();
    for (name, source) in sources() {
        let source: String = source.split_whitespace().collect();
        let has_call =
            |call: &str| ["tables", "Table"].iter().any(|path| source.contains(&format!("{call}({path}::Grades,")));
        if ["put", "put_raw", "delete", "delete_row", "delete_prefix"].into_iter().any(has_call)
            && !name.contains("test")
        {
            writers.push(name);
        }
    }
    writers.sort();
    assert_eq!(writers, ["rules/deletion/rows.rs", "rules/settle/write.rs"]);
}

/// `Table::Grades` accepts any bytes as a key, so the compiler can't check the key's parts.
#[test]
fn only_deletion_and_migrations_use_untyped_keys() {
    for (name, source) in sources() {
        let is_test = ["test", "fixture"].iter().any(|word| name.contains(word));
        if is_test || ["rules/deletion", "migrations"].iter().any(|folder| Path::new(&name).starts_with(folder)) {
            continue;
        }
        let code: String = source.split("mod tests {").next().unwrap_or_default().split_whitespace().collect();
        for call in
            ["get", "get_raw", "value", "contains", "scan", "keys", "records", "prefix", "put", "put_raw", "delete"]
        {
            assert!(
                !code.contains(&format!(".{call}(Table::")),
                "{name} calls `{call}` with `Table::`: use `tables::`"
            );
        }
    }
}
