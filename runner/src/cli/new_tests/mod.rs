//! `lectern-runner new`: makes tests from a solution and inputs, and tries them.

mod inputs;
mod restored;
mod roles;

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use lectern_client::walk_directory;
use lectern_diagnosis::SourceFile;
use lectern_frontend::features::checks::runner::NewTestsArgs;
use lectern_frontend::session::{Error, Result, input, output};
use lectern_frontend::text;
use lectern_runner::{
    Bundle, Example, ImageRef, Invocation, Limits, Outcome, Recipe, Runner, Status, TESTS_FILE, Test, Work,
    truncate_middle,
};
use serde_json::json;

use inputs::Inputs;
use roles::{is_hidden, is_tool};

/// The longest input or output that fits into a table.
const MAX_CELL_CHARS: usize = 28;
/// Longer inputs and outputs are shown without their middle.
const MAX_SHOWN_BYTES: usize = 2_000;

pub fn run(args: &NewTestsArgs, runner: &Runner, as_json: bool) -> Result<()> {
    let target = args.output.join(TESTS_FILE);
    if target.exists() && !args.force {
        return Err(Error::usage(format!("{} exists already. To replace it, add --force", target.display())));
    }
    let real_solution = fs::canonicalize(&args.solution).map_err(|error| Error::io(&args.solution, error))?;
    if fs::canonicalize(&args.output).is_ok_and(|folder| real_solution.starts_with(folder)) {
        return Err(Error::usage(
            "the solution is in the tests' folder, so it would replace students' work. Choose another --output",
        ));
    }

    let mut inputs = Inputs::read(args)?;
    let single = runner.state().create_scratch()?;
    let solution = if args.solution.is_dir() {
        args.solution.as_path()
    } else {
        let copy = single.path().join(args.solution.file_name().unwrap_or_default());
        runner.state().write(&copy, &input::read_bytes(&args.solution)?, true)?;
        single.path()
    };

    // A command names the program too, but a copy of the solution would replace every student's work.
    inputs.data.retain(|place, path| !(solution.join(place).exists() && (is_tool(place) || is_executable(path))));
    let named = restored::named(solution, &args.files)?;
    inputs.data.retain(|_, path| !named.values().any(|other| other == path));
    let recipe = choose_recipe(args, solution, &inputs.examples)?;

    let image = args.image.as_deref().map(ImageRef::from_argument).transpose()?;
    let first_draft = draft(&recipe, &inputs, runner)?;
    let mut warnings = runner.record(&recipe, solution, &first_draft, &mut inputs.examples, image.as_ref())?;
    require_pass(&draft(&recipe, &inputs, runner)?, solution, image.as_ref(), runner)?;
    let data: Vec<String> = inputs.data.keys().cloned().collect();

    let passes = |inputs: &Inputs, work: &Path| -> Result<bool> {
        Ok(first_failure(&draft(&recipe, inputs, runner)?, work, image.as_ref(), runner)?.is_none())
    };
    let mut own = restored::find(solution, runner, |work| passes(&inputs, work))?;
    own.extend(named);
    let generated = runner.state().create_scratch()?;
    restored::add_build_files(&mut own, solution, generated.path())?;
    inputs.data.extend(own.clone());
    if !own.is_empty() && passes(&inputs, runner.state().create_scratch()?.path())? {
        let list = own.keys().cloned().collect::<Vec<_>>().join(", ");
        warnings.push(format!("Students keep their copies of {list}, because yours would pass without any work."));
        inputs.data.retain(|place, _| !own.contains_key(place));
        own.clear();
    }
    if !own.is_empty() {
        require_pass(&draft(&recipe, &inputs, runner)?, solution, image.as_ref(), runner)?;
    }

    refuse_overwrite(&own, args)?;
    save(&recipe, &inputs, &args.output)?;

    if inputs.compared.iter().any(|name| args.output.join(name).exists() && !inputs.data.contains_key(name)) {
        let folder = args.output.display();
        warnings.push(format!("Students' code can read the expected outputs in {folder}. Choose another --output."));
    }

    let protection = Bundle::read(&args.output, runner.state())?.protection;
    let mut students: Vec<String> = restored::program_files(solution)?.into_keys().collect();
    let has_choice = students.len() > 1;
    students.retain(|name| has_choice && !own.contains_key(name));
    let own: Vec<String> = own.into_keys().collect();

    let value = json!({
        "file": target.to_string_lossy(), "build": recipe.build, "run": recipe.run, "protected": protection.is_enforced(),
        "tests": inputs.examples.iter().map(|it| &it.name).collect::<Vec<_>>(),
        "data_files": data, "restored": own, "compared": inputs.compared, "left_out": inputs.left_out, "warnings": warnings,
    });
    output::show(as_json, value, || {
        let start = if recipe.run.is_empty() { "each test's own command" } else { &recipe.run };
        let commands: Vec<&str> = recipe.build.as_deref().into_iter().chain([start]).collect();
        let count = text::count(inputs.examples.len(), "test", "tests");
        let mut lines = vec![
            describe(&inputs.examples),
            format!("Wrote {count} to {}. The solution passes.", target.display()),
            format!("Students' work is run with: {}", text::clean(&commands.join("; "))),
        ];

        let lists = [
            ("Data files", &data),
            ("Your files replace a student's copies", &own),
            ("Taken from students (to use your copy, add --file)", &students),
            ("Compared with the solution", &inputs.compared),
            ("Left out", &inputs.left_out),
        ];
        for (label, names) in lists.into_iter().filter(|(_, names)| !names.is_empty()) {
            lines.push(format!("{label}: {}", text::clean(&names.join(", "))));
        }
        lines.extend(warnings.iter().map(|warning| format!("Warning: {}", text::clean(warning))));
        lines.push(protection.describe());
        lines.join("\n")
    });
    Ok(())
}

/// Returns the commands for the solution. No command for the program is needed if every test has its own.
fn choose_recipe(args: &NewTestsArgs, solution: &Path, examples: &[Example]) -> Result<Recipe> {
    let given = Recipe { build: args.build.clone(), run: args.run.clone().unwrap_or_default() };
    let have_commands = examples.iter().all(|example| matches!(example.invocation, Invocation::Command(_)));
    if args.run.is_some() || (args.build.is_some() && have_commands) {
        return Ok(given);
    }
    if args.build.is_some() {
        return Err(Error::usage("--build needs --run, unless every test has a .run file"));
    }

    match Recipe::detect(&read_sources(solution)?) {
        Ok(detected) => Ok(detected.named_as_in(examples)),
        Err(_) if have_commands => Ok(given),
        Err(error) => Err(error),
    }
}

/// Fails if one of the solution's files would overwrite another file in the tests' folder.
fn refuse_overwrite(files: &restored::Files, args: &NewTestsArgs) -> Result<()> {
    for (place, path) in files {
        let copy = args.output.join(place);
        if !args.force && copy.exists() && fs::read(&copy).ok() != fs::read(path).ok() {
            return Err(Error::usage(format!("{} exists already. To replace it, add --force", copy.display())));
        }
    }
    Ok(())
}

fn is_executable(path: &Path) -> bool {
    fs::metadata(path).is_ok_and(|file| file.mode() & 0o100 != 0)
}

/// Writes the tests and their data files into a folder.
fn save(recipe: &Recipe, inputs: &Inputs, folder: &Path) -> Result<()> {
    let tests = recipe.to_tests(&inputs.examples)?;
    fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;

    for (place, path) in &inputs.data {
        let copy = folder.join(place);
        // Copying a file onto itself would empty it.
        if fs::canonicalize(&copy).ok() != fs::canonicalize(path).ok() {
            fs::create_dir_all(copy.parent().unwrap_or(folder)).map_err(|error| Error::io(&copy, error))?;
            fs::copy(path, &copy).map_err(|error| Error::io(&copy, error))?;
        }
    }
    fs::write(folder.join(TESTS_FILE), tests).map_err(|error| Error::io(folder.join(TESTS_FILE), error))
}

/// Returns the tests as a temporary bundle.
fn draft(recipe: &Recipe, inputs: &Inputs, runner: &Runner) -> Result<Bundle> {
    let folder = runner.state().create_scratch()?;
    save(recipe, inputs, folder.path())?;
    Bundle::read(folder.path(), runner.state())
}

/// Fails unless the solution passes the new tests. It doesn't if its output depends on chance or the time.
fn require_pass(bundle: &Bundle, solution: &Path, image: Option<&ImageRef>, runner: &Runner) -> Result<()> {
    let Some(failed) = first_failure(bundle, solution, image, runner)? else { return Ok(()) };
    Err(Error::autograder(format!(
        "the solution fails `{}` in a second run. Its output must depend only on the input.\n{}",
        failed.name,
        text::clean_body(&failed.output)
    )))
}

fn first_failure(bundle: &Bundle, work: &Path, image: Option<&ImageRef>, runner: &Runner) -> Result<Option<Test>> {
    let environment = runner.environment(bundle, &runner.system_for(bundle, image)?)?;
    match runner.check(bundle, &environment, &Work::of(work), &Limits::default())? {
        Outcome::Checked(report) => Ok(report.tests.into_iter().find(|test| test.status == Status::Failed)),
        Outcome::Failed { reason, .. } | Outcome::Unreadable { reason, .. } => Err(Error::autograder(reason)),
    }
}

fn read_sources(solution: &Path) -> Result<Vec<SourceFile>> {
    let mut sources = Vec::new();
    for file in walk_directory(solution)?.files {
        if matches!(file.name.rsplit_once('.'), Some((_, "py" | "c" | "java"))) && !is_hidden(&file.name) {
            sources.push(SourceFile { text: input::read_text(&file.path)?, name: file.name });
        }
    }
    Ok(sources)
}

/// Shows each test's input and output, because the instructor must check them. Short ones are shown as a table.
fn describe(examples: &[Example]) -> String {
    let fits = |text: &String| !text.trim().contains('\n') && text.trim().chars().count() <= MAX_CELL_CHARS;
    let is_plain = |it: &Example| it.invocation.text().is_empty() && it.exit_code == 0;
    if examples.iter().all(|it| is_plain(it) && fits(&it.input) && fits(&it.output)) {
        let row = |it: &Example| [&it.name, &it.input, &it.output].map(|text| text::clean(text.trim())).to_vec();
        return text::table(&["test", "input", "output"], examples.iter().map(row), "");
    }

    let mut lines = Vec::new();
    for example in examples {
        lines.push(text::clean(format!("{}  {}", example.name, example.invocation.text()).trim_end()));
        if example.exit_code != 0 {
            lines.push(format!("  Exit code: {}", example.exit_code));
        }

        let parts = [("Input:", &example.input), ("Output:", &example.output), ("Error output:", &example.errors)];
        for (label, content) in parts.into_iter().filter(|(_, content)| !content.is_empty()) {
            lines.push(format!("  {label}"));
            let shown = text::clean_body(&truncate_middle(content.trim_end(), MAX_SHOWN_BYTES));
            lines.extend(shown.lines().map(|line| format!("    {line}")));
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_output_is_shown_whole() {
        let output = "Enter a number: The sum of digits in 12 is 3\nBye\n".into();
        let example = Example { name: "twelve".into(), input: "12\n".into(), output, ..Example::default() };
        let expected = "twelve\n  Input:\n    12\n  Output:\n    Enter a number: The sum of digits in 12 is 3\n    Bye";
        assert_eq!(describe(&[example]), expected);
    }
}
