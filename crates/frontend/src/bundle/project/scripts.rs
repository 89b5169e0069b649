//! Turns a project's test command into the scripts that a runner starts.
//!
//! The command keeps its arguments. It loses those that would stop at the first failure or change the report, and gets
//! Lectern's own instead. The scripts can use the variables of a [recipe](super::Recipe).

use serde_json::Value;

use super::command_line::{CommandLine, quote, split};
use super::recipes::parse_package;
use super::{Project, make_rule};
use crate::bundle::test_files::file_name;

/// The number of npm scripts that may start each other.
const MAX_NESTED_SCRIPTS: usize = 4;
/// A command with more words runs as it is.
const MAX_WORDS: usize = 500;

/// The bash scripts that build and test a project. A script is empty if the project has no such step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scripts {
    /// Builds the submission and the tests.
    pub build: String,
    /// Runs all tests.
    pub test: String,
    /// Runs one test, after a crash or an endless loop has kept it from running.
    pub single: String,
    /// Runs all tests again, and goes on after a program that fails.
    pub past_failures: String,
    /// True if pytest runs the tests, and reports them in JUnit XML.
    pub is_pytest: bool,
}

impl Scripts {
    /// Returns a project's scripts. It takes the texts of its `package.json` and its makefile, which may be empty.
    pub(super) fn of(project: &Project, package: &str, makefile: &str) -> Self {
        let adapted = adapt(project, &parse_package(package), makefile);
        let mut scripts = adapted.unwrap_or_else(|| match (&project.run, project.recipe) {
            (None, Some(recipe)) => Self::new(&recipe.test, &recipe.single),
            _ => Self::new(&project.short_command(), &""),
        });

        if let Some(build) = &project.build {
            scripts.build.clone_from(build);
        } else if scripts.build.is_empty() {
            scripts.build = project.recipe.map_or_default(|recipe| recipe.build).into();
        }
        scripts
    }

    fn new(test: &dyn ToString, single: &dyn ToString) -> Self {
        Self { test: test.to_string(), single: single.to_string(), ..Self::default() }
    }
}

/// Returns `None` unless the command starts exactly one known tool.
fn adapt(project: &Project, package: &Value, makefile: &str) -> Option<Scripts> {
    let words = split(project.short_command())?;
    let behind_make = make_rule::only_command(&words, makefile).and_then(|inner| adapt_words(inner, project, package));
    behind_make.or_else(|| adapt_words(words, project, package))
}

fn adapt_words(mut words: Vec<String>, project: &Project, package: &Value) -> Option<Scripts> {
    let mut needs_npm = false;
    for _ in 0..MAX_NESTED_SCRIPTS {
        let Some(expanded) = expand_npm_script(&words, package) else { break };
        words = expanded;
        needs_npm = true;
    }
    if words.len() > MAX_WORDS {
        return None;
    }

    let mut found = (0..words.len()).filter_map(|index| for_tool(&CommandLine::at(&words, index), project));
    let mut scripts = found.next().or_else(|| python_script(&words))?;
    if found.next().is_some() {
        return None;
    }

    if needs_npm {
        let all = [&mut scripts.build, &mut scripts.test, &mut scripts.single, &mut scripts.past_failures];
        for script in all.into_iter().filter(|script| !script.is_empty()) {
            // npm is slow to start, and only its own variables need it.
            let shell = if script.contains("npm_") {
                "npm exec --script-shell=bash"
            } else {
                "PATH=$PWD/node_modules/.bin:$PATH bash"
            };
            *script = format!("export REPORTS TEST SUITE PATTERN\n{shell} -c {}", quote(script));
        }
    }
    Some(scripts)
}

/// Returns the commands that `npm test` or `npm run NAME` stands for.
fn expand_npm_script(words: &[String], package: &Value) -> Option<Vec<String>> {
    let line = CommandLine::at(words, words.iter().position(|word| word == "npm")?);
    if !line.is_alone() || !line.launcher().is_empty() || line.has("--prefix -C --workspace --workspaces -w") {
        return None;
    }

    // npm takes the options before `--` for itself.
    let mut parts = line.arguments.splitn(2, |word| word == "--");
    let own = parts.next()?.iter().filter(|word| !word.starts_with('-'));
    let operands: Vec<&str> = own.chain(parts.flatten()).map(String::as_str).collect();
    let (name, arguments) = match &operands[..] {
        ["test" | "t", arguments @ ..] => ("test", arguments),
        ["run" | "run-script", name, arguments @ ..] => (*name, arguments),
        _ => return None,
    };

    let scripts = &package["scripts"];
    let hook = |when: &str| scripts.get(format!("{when}{name}")).map(|_| format!("npm run {when}{name}"));
    let mut commands: Vec<String> = line.before.iter().map(|variable| format!("export {variable}")).collect();
    commands.extend(hook("pre"));
    commands.push(format!("{} {}", scripts[name].as_str()?, arguments.join(" ")));
    commands.extend(hook("post"));
    split(&commands.join(" && "))
}

fn for_tool(line: &CommandLine, project: &Project) -> Option<Scripts> {
    let is_started = match line.launcher()[..] {
        [] | [.., "-m"] => true,
        [first, ..] => matches!(first, "npx" | "node" | "env" | "cross-env" | "nyc" | "c8" | "timeout"),
    };
    if !is_started {
        return None;
    }

    let has_own_command = project.run.is_some();
    let is_test = line.arguments.first().is_some_and(|word| word == "test");
    Some(match file_name(&line.tool) {
        "cargo" if is_test && has_own_command => cargo(line),
        "go" if is_test && has_own_command => go(line),
        "ctest" if has_own_command => ctest(line, project),
        "make" if line.after.is_empty() && line.launcher().is_empty() => make(line),
        "jest" | "jest.js" => jest(line),
        "react-scripts" if is_test => jest(line),
        "vitest" => vitest(line),
        "mocha" | "_mocha" | "mocha.js" | "ts-mocha" => mocha(line),
        "node" | "tsx" if line.has("--test") => node(line),
        "pytest" | "pytest-3" | "py.test" => pytest(line),
        "unittest" if line.launcher().last() == Some(&"-m") => {
            Scripts::new(&line.without("-f --failfast -q --quiet", "").with("--verbose --buffer"), &"")
        }
        _ => return None,
    })
}

/// Has a Python script name its tests if it leaves its arguments to unittest. Any other script runs unchanged.
fn python_script(words: &[String]) -> Option<Scripts> {
    let mut starts = (0..words.len()).filter(|index| matches!(file_name(&words[*index]), "python" | "python3"));
    let line = CommandLine::at(words, starts.next()?);
    let file = line.arguments.iter().find(|word| !word.starts_with('-'))?;
    if starts.next().is_some() || !matches!(file.rsplit_once('.'), Some((_, "py"))) {
        return None;
    }

    let options = format!(r"$(! grep -qsE 'unittest\.main\((verbosity *= *.)?\)' {file} || echo --verbose --buffer)");
    Some(Scripts::new(&line.with(&options), &""))
}

fn cargo(line: &CommandLine) -> Scripts {
    let mut line = line.without("-q --quiet -v --verbose --no-fail-fast --nocapture --no-capture", "--format");
    if !line.has("--lib --bin --bins --test --tests --example --examples --bench --benches --all-targets --doc") {
        line = line.with("--tests");
    }

    let test = line.with("--no-fail-fast");
    let mut single = test.without("--exact", "");
    if !single.has("--") {
        single.arguments.push("--".into());
    }
    single.arguments.push(r#"--exact "$TEST""#.into());

    let can_build = line.is_alone() && !line.has("--doc");
    let build = if can_build { line.with("--no-run").to_string() } else { String::new() };
    Scripts { build, ..Scripts::new(&test, &single) }
}

fn go(line: &CommandLine) -> Scripts {
    let test = line.without("-v -json --json -failfast --failfast", "").with("-v");
    let single = test.without("", "-run --run").with(r#"-run "^${PATTERN//\//\$/^}\$""#);

    // A package that doesn't build costs only its own tests.
    let build = if line.is_alone() { format!("{} || true", test.with("-exec true")) } else { String::new() };
    Scripts { build, ..Scripts::new(&test, &single) }
}

fn ctest(line: &CommandLine, project: &Project) -> Scripts {
    let line = line.without("-V -VV --verbose -Q --quiet --output-on-failure --stop-on-failure -j --parallel", "");
    let recipe = project.recipe.filter(|recipe| recipe.is_started_by("ctest"));
    let folder = line.arguments.iter().skip_while(|word| *word != "--test-dir").nth(1);
    let is_usual_build = folder.map_or(project.build.is_none(), |folder| folder == "build");

    match recipe {
        Some(recipe) if is_usual_build && line.before.is_empty() && line.is_alone() => {
            let script = format!("set -- {}\n{}", line.without("", "--test-dir").arguments.join(" "), recipe.test);
            Scripts::new(&script, &script)
        }
        _ => Scripts::new(&line.with("-V"), &""),
    }
}

fn make(line: &CommandLine) -> Scripts {
    let script = |function: &str| {
        let line = CommandLine { tool: function.into(), ..line.clone() };
        format!("{}{line}", include_str!("make.sh"))
    };
    Scripts { test: script("make_and_run"), past_failures: script("make_past_failures"), ..Scripts::default() }
}

fn jest(line: &CommandLine) -> Scripts {
    let switches = "--bail -b --ci --json --runInBand -i --watch --no-watch --watchAll --no-watchAll --coverage \
                    --no-coverage --collectCoverage";
    let test = line
        .without(switches, "--maxWorkers --max-workers -w --outputFile")
        .with("--ci --bail=0 --watch=false --watchAll=false --coverage=false --runInBand")
        .with(r#"--json --outputFile="$REPORTS/tests.json""#);

    let unfiltered = test.without("--runTestsByPath", "-t --testNamePattern");
    Scripts::new(&test, &unfiltered.with(r#"-t "^${PATTERN//::/ }\$" --runTestsByPath "$SUITE""#))
}

fn vitest(line: &CommandLine) -> Scripts {
    let line = line.without("--bail --run --watch -w --ui --coverage", "--reporter --outputFile");
    // Only the JUnit report has the values that a failed test compared.
    let test = line
        .without("", "--outputFile.json --outputFile.junit")
        .with(r#"--run --reporter=json --outputFile.json="$REPORTS/tests.json""#)
        .with(r#"--reporter=junit --outputFile.junit="$REPORTS/vitest.junit""#);
    Scripts::new(&test, &test.without("", "-t --testNamePattern").with(r#""$SUITE" -t "${PATTERN//::/ }\$""#))
}

fn mocha(line: &CommandLine) -> Scripts {
    // A settings file can ask for both modes too. Versions before 6 have no `lib/cli`, and refuse negated options.
    let test = line
        .without("--bail -b --watch -w", "--reporter -R --reporter-options --reporter-option -O")
        .with("$([ ! -d node_modules/mocha/lib/cli ] || echo --no-bail --no-watch)")
        .with(r#"--reporter xunit --reporter-options output="$REPORTS/tests.xml""#);
    Scripts::new(&test, &test.without("--invert -i", "--grep -g --fgrep -f").with(r#"--grep "$PATTERN\$""#))
}

fn node(line: &CommandLine) -> Scripts {
    // Node.js takes everything after the first file for more files.
    let test =
        line.without("--watch", "--test-reporter --test-reporter-destination").inserting(0, "--test-reporter=tap");
    let single = test.without("", "--test-name-pattern").inserting(0, r#"--test-name-pattern="^${PATTERN##*::}\$""#);
    Scripts::new(&test, &single)
}

fn pytest(line: &CommandLine) -> Scripts {
    // The last of two options wins, also over those in a settings file.
    let test = line
        .with(r#"--maxfail=0 --capture=fd --tb=short --continue-on-collection-errors --junitxml="$REPORTS/tests.xml""#);

    let mut single = test.with("-p lectern_select");
    for variable in single.before.iter_mut().filter(|word| word.starts_with("PYTHONPATH=")) {
        variable.push_str(":$REPORTS");
    }
    let single = format!(
        "echo {} >\"$REPORTS/lectern_select.py\"\n\
         export LECTERN_TEST=$SUITE.$TEST PYTHONPATH=$REPORTS${{PYTHONPATH:+:$PYTHONPATH}}\n{single}",
        quote(include_str!("lectern_select.py"))
    );
    Scripts { is_pytest: true, ..Scripts::new(&test, &single) }
}
