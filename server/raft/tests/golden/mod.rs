//! Runs the golden scripts in `tests/scripts`, one per scenario. Set `UPDATE_GOLDENFILES=1` to update their expected
//! output.

mod cluster;
mod script;

#[test]
fn golden_scripts_match_expected_output() {
    let scripts = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/scripts");
    let mut paths: Vec<_> = std::fs::read_dir(scripts).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    assert!(paths.len() >= 15, "too few scripts in {scripts}");
    for path in paths {
        eprintln!("{}", path.display());
        goldenscript::run(&mut script::Script::default(), &path)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }
}
