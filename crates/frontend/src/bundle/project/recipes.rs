//! The commands that fetch, build and test a project, for each kind of manifest. To support another tool, add a row.
//!
//! A recipe's `test` and `single` apply unless [`super::Scripts`] can adapt the project's own command.
//!
//! The commands run in bash, in the manifest's folder. They can use these variables:
//!
//! - `CACHE` is a folder that the preparation fills, and every run can read.
//! - `REPORTS` is an empty folder for reports.
//! - `TEST`, `SUITE` and `PATTERN` name one test. `PATTERN` is its name, escaped for a regular expression.

/// How to test the projects of one tool.
#[derive(Debug)]
pub struct Recipe {
    /// The names that the project's manifest can have.
    pub manifests: &'static [&'static str],
    /// Says from the manifest's text whether this recipe can test the project.
    pub(super) applies: fn(&str) -> bool,
    /// Says from the text of a manifest whether the project downloads packages.
    pub(super) downloads: fn(&str) -> bool,
    /// The test command as people type it, in its usual spellings.
    pub commands: &'static [&'static str],
    /// The programs that a runner needs.
    pub programs: &'static [&'static str],
    /// Patterns for the tool's configuration, and for the tests that it finds by itself. A pattern that ends with a
    /// slash names a folder.
    pub(super) own_files: &'static [&'static str],
    /// Comes before every command.
    pub environment: &'static str,
    /// Downloads the dependencies. It runs once, with network access.
    pub fetch: &'static str,
    /// Compiles the dependencies. It runs once, and may fail, because it has only the starter code.
    pub precompile: &'static str,
    /// Puts the prepared dependencies into the project, at the start of each run. It deletes the tests that were
    /// compiled with them, because some may be hidden.
    pub link: &'static str,
    /// Builds the submission and the tests.
    pub build: &'static str,
    /// Runs all tests.
    pub test: &'static str,
    /// Runs one test, after a crash or an endless loop has kept it from running.
    pub single: &'static str,
}

impl Recipe {
    /// Returns true if a command starts this recipe's tool.
    pub(super) fn is_started_by(&self, command: &str) -> bool {
        command.split_whitespace().next() == self.commands[0].split(' ').next()
    }
}

impl PartialEq for Recipe {
    fn eq(&self, other: &Self) -> bool {
        self.test == other.test
    }
}

/// The recipes, in their order of precedence.
pub(super) static RECIPES: [Recipe; 10] = [CARGO, GO, VITEST, JEST, MOCHA, NODE, NPM, CMAKE, MAKE_TEST, MAKE_CHECK];

const DEFAULTS: Recipe = Recipe {
    manifests: &[],
    applies: |_| true,
    downloads: |_| false,
    commands: &[],
    programs: &[],
    own_files: &[],
    environment: "",
    fetch: "",
    precompile: "",
    link: "",
    build: "",
    test: "",
    single: "",
};

/// See <https://doc.rust-lang.org/cargo/commands/cargo-test.html>. Doc tests are left out, because students can edit them.
const CARGO: Recipe = Recipe {
    manifests: &["Cargo.toml"],
    downloads: has_crates,
    commands: &["cargo test"],
    programs: &["cargo"],
    own_files: &["Cargo.toml", "Cargo.lock", "build.rs", "rust-toolchain*", ".cargo/", "benches/"],
    environment: "export CARGO_BUILD_JOBS=2 RUST_TEST_THREADS=1 CARGO_INCREMENTAL=0 \
                  CARGO_RESOLVER_INCOMPATIBLE_RUST_VERSIONS=fallback",
    fetch: "cargo fetch",
    // Cargo compares the times of files. With the old date, the starter's build never passes for a student's.
    precompile: r#"cargo build --tests --keep-going || cargo build --tests
        mv target "$CACHE" && find "$CACHE/target" -exec touch -h -d 2010-01-01 {} +"#,
    link: r#"rm -rf target; [ ! -d "$CACHE/target" ] || ln -s "$CACHE/target" target
        rm -f target/debug/.fingerprint/*/output-test-*
        [ ! -d target/debug/deps ] || find target/debug/deps -type f ! -name '*.*' -delete"#,
    build: "cargo test --tests --no-run",
    test: "cargo test --tests --no-fail-fast",
    single: r#"cargo test --tests --no-fail-fast -- --exact "$TEST""#,
    ..DEFAULTS
};

/// See <https://pkg.go.dev/cmd/go#hdr-Testing_flags>.
const GO: Recipe = Recipe {
    manifests: &["go.mod"],
    downloads: |manifest| manifest.lines().any(|line| line.starts_with("require")),
    commands: &["go test ./...", "go test", "go test -v", "go test -v ./...", "go test ./... -v"],
    programs: &["go"],
    own_files: &["go.mod", "go.sum", "go.work*", "*_test.go", "testdata/", "vendor/"],
    environment: r#"export GOTOOLCHAIN=local GOFLAGS='-p=2 -vet=off -count=1 -v'
        [ -d vendor ] || [ -f go.work ] || GOFLAGS="$GOFLAGS -mod=mod""#,
    fetch: "go mod download",
    // Go's cache is keyed by the content of files.
    precompile: "go test -exec true testing/quick; go test -exec true ./...",
    link: r#"grep -rlsZF "$PWD" "$(go env GOCACHE)" | xargs -0 rm -f"#,
    // A package that doesn't build costs only its own tests.
    build: "go test -exec true ./... || true",
    test: "go test ./...",
    single: r#"go test -run "^${PATTERN//\//\$/^}\$" ./..."#,
    ..DEFAULTS
};

/// Any other `test` script. See <https://docs.npmjs.com/cli/commands/npm-test>.
const NPM: Recipe = Recipe {
    manifests: &["package.json"],
    applies: |manifest| !test_script(manifest).is_empty() && !test_script(manifest).contains("no test specified"),
    downloads: has_packages,
    commands: &["npm test", "npm run test"],
    programs: &["node", "npm"],
    own_files: &[
        "package.json",
        "package-lock.json",
        "npm-shrinkwrap.json",
        ".npmrc",
        "babel.config.*",
        "vite.config.*",
        "jest.*",
        "vitest.*",
        ".babelrc*",
        ".mocharc*",
        "tsconfig*.json",
        "setupTests.*",
        "*.test.*",
        "*.spec.*",
        "*-test.*",
        "*_test.*",
        "test-*",
        "test.*",
        "node_modules/",
        "__mocks__/",
        "__snapshots__/",
    ],
    environment: "export CI=true VITEST_MAX_THREADS=1 VITEST_MIN_THREADS=1 VITEST_MAX_FORKS=1 VITEST_MIN_FORKS=1 \
                  VITEST_MAX_WORKERS=1",
    // Older courses often have a lock file that is out of date, or packages whose peers conflict.
    fetch: r#"{ npm ci || npm install || npm install --legacy-peer-deps; } && mkdir -p node_modules &&
        mv node_modules "$CACHE" && rm -rf ~/.npm"#,
    link: r#"rm -rf node_modules; [ ! -d "$CACHE/node_modules" ] || ln -s "$CACHE/node_modules" node_modules"#,
    test: "npm test",
    ..DEFAULTS
};

/// See <https://vitest.dev/guide/reporters#json-reporter>.
const VITEST: Recipe = Recipe {
    applies: |manifest| test_script(manifest).contains("vitest"),
    test: r#"npm test -- --run --reporter=json --outputFile="$REPORTS/tests.json""#,
    single: r#"npm test -- --run --reporter=json --outputFile="$REPORTS/tests.json" "$SUITE" -t "${PATTERN//::/ }\$""#,
    ..NPM
};

/// See <https://jestjs.io/docs/cli>. Create React App's script passes its options on to Jest.
const JEST: Recipe = Recipe {
    applies: |manifest| ["jest", "react-scripts"].iter().any(|tool| test_script(manifest).contains(tool)),
    test: r#"npm test -- --ci --watch=false --watchAll=false --coverage=false --runInBand \
        --json --outputFile="$REPORTS/tests.json""#,
    single: r#"npm test -- --ci --watch=false --watchAll=false --coverage=false --runInBand \
        --json --outputFile="$REPORTS/tests.json" -t "^${PATTERN//::/ }\$" --runTestsByPath "$SUITE""#,
    ..NPM
};

/// See <https://mochajs.org/#command-line-usage>.
const MOCHA: Recipe = Recipe {
    applies: |manifest| test_script(manifest).contains("mocha"),
    test: r#"npm test -- --no-bail --no-watch --reporter xunit --reporter-options output="$REPORTS/tests.xml""#,
    single: r#"npm test -- --no-bail --no-watch --reporter xunit --reporter-options output="$REPORTS/tests.xml" \
        --grep "$PATTERN\$""#,
    ..NPM
};

/// See <https://nodejs.org/api/test.html#test-reporters>.
const NODE: Recipe = Recipe {
    applies: |manifest| test_script(manifest).contains(" --test") && !test_script(manifest).contains("--test-reporter"),
    test: "NODE_OPTIONS=--test-reporter=tap npm test",
    single: r#"script=$(node -p 'require("./package.json").scripts.test')
        PATH=node_modules/.bin:$PATH NODE_OPTIONS=--test-reporter=tap \
            sh -c "${script/ --test/ --test --test-name-pattern=\"\$0\"}" "^${PATTERN##*::}\$""#,
    ..NPM
};

/// See <https://cmake.org/cmake/help/latest/module/FetchContent.html>.
const CMAKE: Recipe = Recipe {
    manifests: &["CMakeLists.txt"],
    downloads: |manifest| ["FetchContent", "ExternalProject", "CPMAddPackage"].iter().any(|it| manifest.contains(it)),
    commands: &["ctest"],
    programs: &["cmake", "make"],
    own_files: &["CMakeLists.txt*", "*.cmake", "CMakeCache.txt", "CMake*Presets.json"],
    environment: "export CMAKE_POLICY_VERSION_MINIMUM=3.5 CMAKE_BUILD_PARALLEL_LEVEL=2",
    // Configuring can also fail after the downloads, if students have to create a source file. A runner behind a
    // firewall can use the system's copy of GoogleTest.
    fetch: r#"is_fetched() { cmake -S . -B build "$@" || [ -e build/CMakeFiles/TargetDirectories.txt ]; }
        is_fetched || { [ -d /usr/src/googletest ] && rm -rf build &&
            is_fetched -DFETCHCONTENT_SOURCE_DIR_{GOOGLETEST,GTEST}=/usr/src/googletest >/dev/null 2>&1; }"#,
    precompile: r#"[ -f build/CMakeCache.txt ] || exit
        cmake -S . -B build -DFETCHCONTENT_FULLY_DISCONNECTED=ON
        for dependency in build/_deps/*-build; do make -j2 -C "$dependency"; done
        mv build "$CACHE""#,
    link: r#"[ ! -d "$CACHE/build" ] || cp -a "$CACHE/build" ."#,
    build: "cmake -S . -B build && cmake --build build",
    test: include_str!("ctest.sh"),
    single: include_str!("ctest.sh"),
    ..DEFAULTS
};

/// See <https://www.gnu.org/software/make/manual/html_node/Standard-Targets.html>.
const MAKE_TEST: Recipe = Recipe {
    manifests: &["GNUmakefile", "makefile", "Makefile"],
    applies: |manifest| has_target(manifest, "test"),
    commands: &["make test"],
    programs: &["make"],
    test: "make -k test",
    ..DEFAULTS
};

const MAKE_CHECK: Recipe = Recipe {
    applies: |manifest| has_target(manifest, "check"),
    commands: &["make check"],
    test: "make -k check",
    ..MAKE_TEST
};

/// Returns true if a makefile has a rule for `name`.
pub(super) fn has_target(makefile: &str, name: &str) -> bool {
    let rules = makefile.lines().filter(|line| !line.starts_with(['\t', '#'])).filter_map(|line| line.split_once(':'));
    let mut targets = rules.filter(|(_, rest)| !rest.starts_with('=')).flat_map(|(left, _)| left.split_whitespace());
    targets.any(|target| target == name)
}

pub(super) fn parse_package(manifest: &str) -> serde_json::Value {
    serde_json::from_str(manifest).unwrap_or_default()
}

fn test_script(manifest: &str) -> String {
    parse_package(manifest)["scripts"]["test"].as_str().unwrap_or_default().to_owned()
}

fn has_packages(manifest: &str) -> bool {
    let package = parse_package(manifest);
    ["dependencies", "devDependencies"].iter().any(|list| package[list].as_object().is_some_and(|it| !it.is_empty()))
}

/// Returns true if a `Cargo.toml` has a dependency that isn't a local path.
fn has_crates(manifest: &str) -> bool {
    let mut is_in_dependencies = false;
    for line in manifest.lines().map(str::trim) {
        if line.starts_with('[') {
            is_in_dependencies = line.contains("dependencies");
        } else if is_in_dependencies && line.contains('=') && !line.starts_with('#') {
            let is_local = line.split([' ', '{', ',', '=']).any(|word| word == "path");
            if !is_local {
                return true;
            }
        }
    }
    false
}
