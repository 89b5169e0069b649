use std::fs::File;
use std::io::Read as _;

use zip::ZipArchive;

use crate::bundle::plan::{PLAN_FILE, TestPlan};
use crate::bundle::route::Route;
use crate::bundle::tests::folder;
use crate::bundle::{Bundle, Choices, preparation};

type Files<'a> = &'a [(&'a str, &'a str)];

const MAKEFILE: (&str, &str) = ("Makefile", "test: check.c half.c\n\tcc check.c half.c && ./a.out");
const STARTER: Files = &[MAKEFILE, ("check.c", "main"), ("half.c", "stub"), ("half.h", "header"), ("README.md", "")];
const SOLUTION: Files = &[MAKEFILE, ("check.c", "main"), ("half.c", "secret"), ("half.h", "header")];

fn open(files: Files, choices: &Choices) -> Bundle {
    Bundle::open_with(folder(files).path(), choices).unwrap()
}

fn solved(files: Files, solution: Files, starter: Option<Files>) -> Bundle {
    let solution = folder(solution);
    let starter = starter.map(folder);
    let starter = starter.as_ref().map(|it| it.path().to_owned());
    open(files, &Choices { solution: Some(solution.path().into()), starter, ..Choices::default() })
}

fn run(command: &str) -> Choices {
    Choices { run: Some(command.into()), ..Choices::default() }
}

fn restored(bundle: &Bundle) -> Vec<&str> {
    bundle.project().unwrap().restored.iter().map(String::as_str).collect()
}

/// Returns the names and contents of everything that is uploaded.
fn uploaded(bundle: &Bundle) -> String {
    let mut archive = ZipArchive::new(File::open(bundle.upload_path()).unwrap()).unwrap();
    let mut text = String::new();
    for index in 0..archive.len() {
        let mut entry = archive.by_index(index).unwrap();
        text += &String::from_utf8_lossy(entry.name_raw());
        entry.read_to_string(&mut text).unwrap();
    }
    text
}

#[test]
fn manifest_selects_the_recipe() {
    let package = |script: &str, more: &str| format!(r#"{{"scripts": {{"test": "{script}"}}{more}}}"#);
    for (manifest, text, sign, downloads) in [
        ("package.json", package("jest", r#", "devDependencies": {"jest": "29"}"#), "--runInBand", true),
        ("package.json", package("vitest", ""), "--reporter=json", false),
        ("package.json", package("node --test", r#", "dependencies": {}"#), "--test-reporter=tap", false),
        ("Cargo.toml", "[dependencies]\nown = { path = \"own\" }".into(), "cargo test", false),
        ("Cargo.toml", "[dev-dependencies]\nrand = \"0.8\"".into(), "cargo test", true),
        ("src/go.mod", "module a\nrequire b v1".into(), "go test", true),
        ("CMakeLists.txt", "include(FetchContent)".into(), "ctest", true),
        ("Makefile", "X := 1\nall check: a".into(), "make_and_run check", false),
    ] {
        let bundle = open(&[(manifest, &text), ("notes.txt", "")], &Choices::default());

        assert!(bundle.project().unwrap().scripts.test.contains(sign), "{text}");
        assert_eq!(bundle.has_setup, downloads, "{text}");
        assert!(uploaded(&bundle).contains(PLAN_FILE));
    }
}

#[test]
fn exercise_beside_its_test_comes_from_students() {
    let files = |sum| {
        let package = ("package.json", r#"{"scripts": {"test": "mocha"}}"#);
        [package, ("tests/sum.js", sum), ("tests/sum.test.js", ""), ("tests/spy.js", ""), ("tests/spy.spec.js", "")]
    };
    let bundle = solved(&files("stub"), &files("secret"), None);

    assert_eq!(restored(&bundle), ["package.json", "tests/spy.js", "tests/spy.spec.js", "tests/sum.test.js"]);
}

#[test]
fn unit_tests_come_before_makefile_and_doctests() {
    let files = &[MAKEFILE, ("test_a.py", "def test_a(): assert 1"), ("a.py", "'''>>> 1'''")];
    let bundle = open(files, &Choices::default());
    assert!(matches!(&bundle.route, Some(Route::UnitTests { doctests, .. }) if doctests.is_empty()));
    assert!(bundle.file_notes().iter().any(|note| note.contains("--run 'make test'")));

    assert_eq!(open(files, &run("make test")).project().unwrap().short_command(), "make test");
    assert_eq!(open(files, &Choices { doctests: true, ..Choices::default() }).declared_total, Some(20_000));
}

#[test]
fn files_that_the_solution_leaves_alone_are_restored() {
    assert_eq!(restored(&solved(STARTER, SOLUTION, None)), ["Makefile", "check.c", "half.h"]);
    assert_eq!(restored(&solved(STARTER, &[("half.c", "secret")], None)), ["Makefile", "check.c", "half.h"]);

    let hidden = [STARTER, &[(".ci/compare.sh", ""), (".gitignore", "")]].concat();
    assert_eq!(restored(&solved(&hidden, SOLUTION, None))[..2], [".ci/compare.sh", "Makefile"]);

    let with_list = [STARTER, &[("test-files.txt", "\u{feff}! ./half.h\r\n")]].concat();
    assert_eq!(restored(&solved(&with_list, SOLUTION, None)), ["Makefile", "check.c"]);
    let with_list = [STARTER, &[("test-files.txt", "half.h")]].concat();
    assert_eq!(restored(&solved(&with_list, SOLUTION, None)), ["Makefile", "half.h"]);
}

#[test]
fn solution_is_never_uploaded_with_the_tests() {
    let with_notes = [SOLUTION, &[("NOTES.md", "secret"), ("__pycache__/a.pyc", "secret")]].concat();
    let alone = solved(&with_notes, &with_notes, None);
    assert_eq!(restored(&alone), ["Makefile", "check.c"]);
    assert_eq!(alone.plan().solved, ["half.c", "half.h"]);

    let with_starter = solved(SOLUTION, SOLUTION, Some(STARTER));
    assert_eq!(restored(&with_starter), ["Makefile", "check.c", "half.h"]);
    assert!(uploaded(&with_starter).contains("stub"));

    let beside = solved(&[STARTER, &[("solution/half.c", "secret")]].concat(), SOLUTION, None);
    let corrected = open(&[STARTER, &[("solution/half.c", "secret")]].concat(), &Choices::default());
    let rust = &[("Cargo.toml", ""), ("src/lib.rs", "fn secret() {} #[test] fn kept() {}"), ("target/a", "secret")];
    let rust = solved(rust, rust, None);
    assert!(uploaded(&rust).contains("fn kept"));

    for bundle in [alone, with_starter, beside, corrected, rust] {
        assert!(!uploaded(&bundle).contains("secret"), "{}", uploaded(&bundle));
    }
}

#[test]
fn students_may_extend_code_that_unit_tests_do_not_use() {
    let given = &[
        ("test_a.py", "def test_a(): import check, task"),
        ("check/__init__.py", "import same"),
        ("same.py", ""),
        ("util.py", ""),
        ("task.py", "import util"),
    ];
    let bundle = solved(given, &[("task.py", "done")], None);

    let notes = bundle.file_notes();
    assert!(notes[0].ends_with("copies: check/__init__.py, same.py, test_a.py."), "{notes:?}");
}

#[test]
fn unit_tests_restore_helpers_through_their_list() {
    let given = &[("test_a.py", "def test_a(): import helper"), ("helper.py", "same"), ("task.py", "stub")];
    let bundle = solved(given, &[("helper.py", "same"), ("task.py", "done")], None);

    assert!(bundle.file_notes()[0].ends_with("copies: helper.py, test_a.py."), "{:?}", bundle.file_notes());
}

/// A student could otherwise pass with `"test": "true"`.
#[test]
fn classroom_repository_restores_its_manifest() {
    let package = ("package.json", r#"{"scripts": {"test": "jest"}}"#);
    let given = &[(".github/classroom/autograding.json", "{}"), package, ("task.js", "stub")];
    let notes = solved(given, &[package, ("task.js", "done")], None).file_notes().join("\n");

    assert!(notes.contains("copies: package.json.") && notes.contains("--run 'npm test'"), "{notes}");
}

#[test]
fn corrected_tests_keep_their_plan() {
    let text = r#"{"run": "./check", "helpers": ["half.h"], "tests": [{"name": "a"}]}"#;
    let earlier = Some(TestPlan::parse(text).unwrap());
    let corrected = open(STARTER, &Choices { earlier: earlier.clone(), ..Choices::default() });
    assert_eq!(Some(corrected.plan()), earlier.as_ref());

    let other = open(STARTER, &Choices { earlier: earlier.clone(), ..run("") });
    assert_eq!(other.plan(), &TestPlan::default());
    let script = open(&[("run_autograder", "")], &Choices { earlier, ..Choices::default() });
    assert_eq!(script.plan(), &TestPlan::default());
}

#[test]
fn approval_covers_manifests_and_commands() {
    let digest = |module: &str, test: &str, choices: &Choices| {
        open(&[("go.mod", module), ("a_test.go", test)], choices).setup_digest
    };
    let first = digest("module a", "one", &run("go test ./a"));
    assert_eq!(digest("module a", "two", &run("go test ./a")), first);
    assert_ne!(digest("module b", "one", &run("go test ./a")), first);
    assert_ne!(digest("module a", "one", &run("go test ./b")), first);
    assert_ne!(digest("module a", "one", &Choices { build: Some("true".into()), ..run("go test ./a") }), first);

    let bundle = open(&[("go.mod", "module a")], &run("go test ./a"));
    let entries = preparation::entries(File::open(bundle.upload_path()).unwrap()).unwrap();
    let shown: Vec<_> = entries.iter().filter(|it| it.is_for_review()).map(|it| (&*it.name, &*it.text)).collect();
    assert_eq!(shown, [("go.mod", "module a"), (PLAN_FILE, "run: go test ./a")]);
}

#[test]
fn stored_project_follows_todays_rules() {
    let plan = (PLAN_FILE, r#"{"run": "go test -v .", "tests": [{"name": "TestA"}]}"#);
    let stored =
        open(&[("go.mod", "module a"), ("a_test.go", ""), ("test-files.txt", "# none"), plan], &Choices::default());

    assert_eq!(restored(&stored), ["a_test.go", "go.mod"]);
    assert!(stored.plan().is_unconfirmed && !stored.project().unwrap().scripts.single.is_empty());
}

#[test]
fn options_never_collide() {
    for (script, command, expected) in [
        ("jest --bail 2 -w 4 src", "npm test -- add", "'jest src add --ci "),
        ("tsc && jest --maxWorkers=2 && eslint .", "npm test", "tests.json\" && eslint .'"),
        ("mocha -R nyan -b \\\"a b\\\"", "A=1 npm run test --silent", "'export A=1 && mocha \"a b\" $("),
        ("node --test --test-reporter spec", "npm t a.js", "'node --test-reporter=tap --test a.js'"),
        ("npm test", "npm test", "npm test"),
        ("", "npx vitest --reporter=dot a", "npx vitest a --run "),
        ("", "cargo test -q --test a -- --ignored", "cargo test --test a --no-fail-fast -- --ignored"),
        ("", "cd a&&go test -json . -args b", "cd a && go test . -v -args b"),
        ("", "pip install pytest && python3 -m pytest a", "install pytest && python3 -m pytest a --maxfail=0"),
        ("", "make clean && make test", "\nmake clean && make_and_run test"),
        ("", "go test -json | tee log", "go test -json | tee log"),
    ] {
        let package = format!(r#"{{"scripts": {{"test": "{script}"}}}}"#);
        let bundle = open(&[("package.json", &package)], &run(command));

        let test = &bundle.project().unwrap().scripts.test;
        assert!(test.contains(expected), "{test}");
    }
}

#[test]
fn added_file_shows_a_starter_in_any_language() {
    for extension in [".js", ".mjs", ".unheard", ""] {
        let [test, helper, task] = ["test_price", "rate", "price"].map(|stem| format!("{stem}{extension}"));
        let starter =
            [("Makefile", "test:\n\trun >shown.txt"), (test.as_str(), "import price, rate"), (helper.as_str(), "2")];
        let solution = [&starter[..], &[(task.as_str(), "secret")]].concat();
        assert_eq!(restored(&solved(&starter, &solution, None)), ["Makefile", helper.as_str(), test.as_str()]);

        let with_strays = [&solution[..], &[("price.log", ""), ("shown.txt", ""), ("import.txt", "")]].concat();
        assert!(!uploaded(&solved(&solution, &with_strays, None)).contains("secret"));
    }
}

#[test]
fn c_program_without_partial_credit_is_named() {
    let notes = |test: &str| open(&[("test_a.c", test)], &Choices::default()).file_notes().concat();

    assert!(notes("int main(void) { assert(a()); assert(b()); }").contains("No partial credit within test_a.c"));
    assert!(!notes("#include <criterion/criterion.h>\nTest(a, b) {}").contains("No partial credit"));
}

#[test]
fn refusal_names_its_cause() {
    for (file, cause) in [
        (("package.json", r#"{"scripts": {},}"#), "trailing comma at line 1"),
        (("test_a.py", "@pytest.mark.skip\ndef test_a(): assert 1"), "skipped: test_a"),
    ] {
        let error = Bundle::open(folder(&[file]).path()).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn cd_and_make_keep_the_recipe() {
    let package = r#"{"scripts": {"test": "jest"}, "devDependencies": {"jest": "29"}}"#;
    let nested: Files = &[("app/package.json", package), ("README.md", "")];
    let wrapped: Files = &[("package.json", package), ("Makefile", "test:\n\tnpx jest --bail")];

    for (files, command, folder) in [(nested, "cd app && npm test -- add", "app/"), (wrapped, "make test", "")] {
        let bundle = open(files, &run(command));
        let project = bundle.project().unwrap();

        assert!(project.downloads && project.scripts.test.contains("--bail=0"), "{project:?}");
        assert_eq!(project.folder, folder);
    }
}
