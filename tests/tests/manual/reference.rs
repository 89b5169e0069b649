//! Generates the reference from the programs' help and the declarations in their sources.
//!
//! A page marks each generated part with `<!-- generated: NAME -->` and `<!-- end -->`, unless it is generated whole.
//! The tests fail if a part is out of date, and rewrite it if `LECTERN_WRITE_GUIDES` is set. Sources are read as text,
//! so that the end-to-end tests needn't link the server, the tutor and the runner.

use std::fs;

use super::help::{Help, Reference, code_block, escape, table};
use super::{read, repository};

fn check(page: &str, part: &str, content: &str) {
    assert!(!content.is_empty(), "found nothing for `{part}` in {page}");
    let path = format!("docs/reference/{page}");
    let written = read(&path);
    let marker = format!("<!-- generated: {part} -->\n");
    let (before, rest) = written.split_once(&marker).expect("the page marks the part");
    let (_, after) = rest.split_once("<!-- end -->").expect("the part has an end");
    check_file(&path, &format!("{before}{marker}{content}\n<!-- end -->{after}"));
}

fn check_file(path: &str, expected: &str) {
    if std::env::var_os("LECTERN_WRITE_GUIDES").is_some() {
        fs::write(repository(path), expected).expect("the page can be written");
    } else {
        assert!(
            read(path) == expected,
            "{path} is out of date; LECTERN_WRITE_GUIDES=1 scripts/test manual:: writes it"
        );
    }
}

/// Checks the index `commands/NAME.md`, and the page of each group of commands in `commands/NAME/`.
fn check_grouped_commands(name: &str, reference: &Reference<'_>) {
    check(&format!("commands/{name}.md"), "commands", &reference.index(name));

    let folder = format!("docs/reference/commands/{name}");
    let pages = reference.group_pages(&format!("../{name}.md"));
    for (file_name, text) in &pages {
        check_file(&format!("{folder}/{file_name}"), text);
    }

    for entry in fs::read_dir(repository(&folder)).expect("the folder is readable").flatten() {
        let file_name = entry.file_name().to_string_lossy().into_owned();
        let is_page = entry.path().extension().is_some_and(|extension| extension == "md");
        assert!(!is_page || pages.contains_key(&file_name), "--help has no group for {folder}/{file_name}; delete it");
    }
}

/// Returns the first string literal in `source`.
fn literal(source: &str) -> Option<&str> {
    source.split('"').nth(1)
}

#[test]
fn commands_and_settings_are_current() {
    let settings = [("server", "run"), ("tutor", "run"), ("runner", "serve")].map(|(name, command)| {
        let keys = Help::of(&format!("lectern-{name}"), &[command]).notes;
        assert!(keys.contains(&format!("{name}.toml")), "`{command} --help` doesn't describe {name}.toml");
        check("settings.md", name, &code_block(&keys));
        keys
    });
    for name in ["student", "monitor", "server", "tutor", "runner", "ssh"] {
        let reference = Reference::of(format!("lectern-{name}"), &settings);
        check(&format!("commands/{name}.md"), "commands", &reference.single_page());
    }
    check_grouped_commands("instructor", &Reference::of("lectern-instructor".to_owned(), &settings));
}

#[test]
fn errors_are_current() {
    for (part, path, opening) in [
        ("refusals", "server/lms/src/store/refusal.rs", "\nreasons! {"),
        ("server", "server/src/services/errors.rs", "mod reasons {"),
    ] {
        let source = read(path);
        let (_, list) = source.split_once(opening).expect("the file lists reasons");
        let mut rows = Vec::new();
        let mut comment = String::new();
        for line in list.lines().take_while(|line| *line != "}") {
            if let Some(text) = line.trim().strip_prefix("///") {
                comment += text;
            } else if let Some(reason) = literal(line) {
                rows.push([format!("`{reason}`"), escape(&std::mem::take(&mut comment))]);
            }
        }
        rows.sort();
        check("errors.md", part, &table(["reason", "meaning"], rows.into_iter()));
    }
}

#[test]
fn metrics_are_current() {
    for (part, path) in [
        ("server", "server/src/metrics.rs"),
        ("tutor", "tutor/src/service/metrics.rs"),
        ("runner", "runner/src/serve/metrics.rs"),
        ("process", "crates/base/src/metrics/process.rs"),
    ] {
        let source = read(path);
        let constant = |name: &str| literal(source.split_once(&format!("const {}:", name.trim()))?.1);
        let row = |declaration: &str| {
            let (kind, arguments) = declaration.split_once('(')?;
            let (name, rest) = arguments.split_once(',')?;
            let name = literal(name).or_else(|| constant(name))?;
            Some([format!("`{name}`"), kind.to_owned(), escape(&literal(rest)?.replace("\\\n", ""))])
        };
        let declarations = source.split(" Metric::").skip(1);
        let mut rows: Vec<_> = declarations.map(|it| row(it).expect("a metric has a name and a help text")).collect();
        rows.sort();
        check("metrics.md", part, &table(["metric", "type", "meaning"], rows.into_iter()));
    }
}

/// The rows of these keys are written by hand. The instructor program's tests generate those of declared settings.
#[test]
fn every_key_of_a_course_folder_is_described() {
    let page = read("docs/reference/course-folder.md");
    let schema = read("crates/course/src/folder/schema.rs");
    let tables = schema.split(": &[Key] =").skip(1).filter_map(|rest| rest.split("];").next());
    let settings = tables.flat_map(|table| table.split("(\"").skip(1));
    let keys: Vec<&str> = settings.filter_map(|setting| Some(setting.split_once("\", \"")?.0)).collect();
    assert!(keys.contains(&"due"), "the schema's tables were not found");
    let missing: Vec<_> = keys.iter().filter(|key| !page.contains(&format!("`{key}`"))).collect();
    assert!(missing.is_empty(), "docs/reference/course-folder.md lacks {missing:?}");
}
