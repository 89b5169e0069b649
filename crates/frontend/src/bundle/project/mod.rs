//! Recognises a project that has its own test command, and tells the instructor's files from the students'.

pub(crate) mod command_line;
pub mod inline_tests;
mod make_rule;
pub mod names;
mod recipes;
mod scripts;

use std::collections::{BTreeMap, BTreeSet};

use recipes::RECIPES;
pub use recipes::Recipe;
pub use scripts::Scripts;

use crate::bundle::plan::TestPlan;
use crate::bundle::test_files::{TestFiles, file_name};
use crate::session::{Error, Result};
use crate::text;

/// A repository with tests, and the commands that run them.
#[derive(Clone, Debug, PartialEq)]
pub struct Project {
    /// The recipe for the project's manifest, if it has a known one.
    pub recipe: Option<&'static Recipe>,
    /// The folder in which the commands run. It is empty, or ends with a slash.
    pub folder: String,
    /// The instructor's build command, which replaces the recipe's.
    pub build: Option<String>,
    /// The instructor's test command, which replaces the recipe's.
    pub run: Option<String>,
    /// What a runner starts.
    pub scripts: Box<Scripts>,
    /// True if the recipe has to download packages, which needs an approval.
    pub downloads: bool,
    /// The files that replace a student's copies.
    pub restored: BTreeSet<String>,
    /// The students' files that the bundle lacks, because the instructor's copies are the solution.
    pub solved: Vec<String>,
    /// The text of the project's makefiles.
    makefiles: String,
    /// The names of the project's source files, without their extensions.
    stems: BTreeSet<String>,
}

impl Project {
    /// Returns the project in a bundle, if it has a test command from a recipe or from the `plan`.
    pub(crate) fn find(files: &TestFiles, plan: &TestPlan) -> Result<Option<Self>> {
        let manifests = &files.manifests;
        let top = top_manifests(manifests);
        let has_manifest = |recipe: &Recipe, path: &str| recipe.manifests.contains(&file_name(path));
        let candidates = RECIPES.iter().flat_map(|recipe| top.iter().map(move |path| (recipe, *path)));
        let mut candidates: Vec<_> = candidates.filter(|(recipe, path)| has_manifest(recipe, path)).collect();

        let mut command = plan.run.as_deref();
        if plan.build.is_none() {
            command = command.map(|run| without_cd(run, &candidates).unwrap_or(run));

            // A makefile that starts cargo, Go or npm needs that tool's dependencies.
            if candidates.first().is_some_and(|(recipe, path)| !path.contains('/') && is_behind_make(recipe, manifests))
            {
                candidates.retain(|(_, path)| !names::is_makefile(path) || command.is_none());
            }
        }
        let usable: Vec<_> = candidates.iter().filter(|(recipe, path)| (recipe.applies)(&manifests[*path])).collect();

        // The usual spelling of a recipe's command selects it, with its options for a report.
        let named = command.and_then(|run| usable.iter().find(|it| it.0.commands.contains(&run)));
        let run = if named.is_some() { None } else { command.map(str::to_owned) };

        // With arguments, it still runs beside its own manifest, unless they lead there themselves.
        let with_arguments = candidates.iter().copied().find(|(recipe, path)| {
            let folder = path.split_once('/').map(|(folder, _)| folder);
            let starts_tool = |run: &str| recipe.is_started_by(run) && folder.is_none_or(|it| !run.contains(it));
            run.as_deref().is_some_and(starts_tool)
        });
        let found = match (named.or(usable.first()), &run) {
            (Some(found), None) => Some(**found),
            (_, Some(_)) => candidates.first().copied(),
            (None, None) if plan.build.is_some() => return Err(Error::usage("--build needs --run for this project")),
            (None, None) => return Ok(None),
        };

        // Other commands start at the top of the project, as they would in a shell.
        let found = found.filter(|(_, path)| run.is_none() || !path.contains('/'));
        let (recipe, manifest) = with_arguments.or(found).unzip();
        let manifest = manifest.unwrap_or_default();
        let own_manifests = manifests.iter().filter(|(path, _)| recipe.is_some_and(|it| names::is_own_file(it, path)));
        let makefiles = manifests.iter().filter(|(path, _)| names::is_makefile(path));

        let mut project = Self {
            recipe,
            folder: manifest.strip_suffix(file_name(manifest)).unwrap_or_default().to_owned(),
            build: plan.build.clone(),
            run,
            scripts: Box::default(),
            downloads: recipe.is_some_and(|it| own_manifests.into_iter().any(|(_, text)| (it.downloads)(text))),
            restored: BTreeSet::new(),
            stems: names::source_stems(files.paths().chain(plan.solved.iter().map(String::as_str))),
            solved: plan.solved.clone(),
            makefiles: makefiles.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join("\n"),
        };
        project.restored = project.choose_restored(files, plan);

        let text_of = |name: &str| manifests.get(&format!("{}{name}", project.folder)).map(String::as_str);
        let package = text_of("package.json").unwrap_or_default();
        let makefile = names::MAKEFILES.into_iter().find_map(text_of).unwrap_or_default();
        *project.scripts = Scripts::of(&project, package, makefile);
        Ok(Some(project))
    }

    fn choose_restored(&self, files: &TestFiles, plan: &TestPlan) -> BTreeSet<String> {
        let commands = plan.run.iter().chain(&plan.build).chain(files.manifests.values());
        let words =
            commands.flat_map(|text| text.split(|letter: char| letter.is_whitespace() || "/\"';".contains(letter)));
        let mentioned: BTreeSet<&str> = words.collect();

        let tested: BTreeSet<String> = files.paths().filter_map(names::tested_file).collect();

        let is_guessed = |path: &str| {
            // Some courses keep each exercise beside its test, even in a folder for tests.
            if tested.contains(path) {
                return plan.helpers.contains(path);
            }

            let is_test = files.looks_like_test(path) || names::is_test_program(path, &self.stems);
            let is_started = names::is_test_script(path) && mentioned.contains(file_name(path));
            is_test || is_started || self.is_found_by_tool(path) || plan.helpers.contains(path)
        };

        let is_restored = |path: &&str| {
            let is_chosen = files.is_in_list(path).unwrap_or_else(|| is_guessed(path));
            (is_chosen || self.is_manifest(path)) && !files.is_students(path)
        };
        files.paths().filter(is_restored).map(str::to_owned).collect()
    }

    /// Returns true if a file says how to build the project, or which packages it needs.
    pub fn is_manifest(&self, path: &str) -> bool {
        names::is_build_file(path) || self.recipe.is_some_and(|recipe| recipe.manifests.contains(&file_name(path)))
    }

    /// Returns true if the project's tools would take a file as a test or as their configuration.
    fn is_found_by_tool(&self, path: &str) -> bool {
        names::is_build_file(path)
            || names::is_in_tests(path)
            || self.recipe.is_some_and(|recipe| names::is_own_file(recipe, path))
    }

    /// Returns true if a file that a student has added could change which tests run, or how.
    pub fn ignores(&self, path: &str) -> bool {
        // Rust's modules must stay, because the student's code declares them. Their tests are taken out instead.
        let is_test = names::is_test_program(path, &self.stems) && !inline_tests::is_rust(path);
        is_test || self.ignores_folder(path)
    }

    /// Returns true if a tool would take anything at this path, even a folder, as its own.
    pub fn ignores_folder(&self, path: &str) -> bool {
        // make would take it as the finished target, and skip its commands.
        let is_target = !file_name(path).contains('.') && recipes::has_target(&self.makefiles, file_name(path));
        is_target || self.is_found_by_tool(path)
    }

    /// Returns the test command as people type it.
    pub fn short_command(&self) -> &str {
        self.run.as_deref().or(self.recipe.map(|recipe| recipe.commands[0])).unwrap_or_default()
    }

    /// Tells the instructor how submissions are tested.
    pub fn describe(&self) -> String {
        let build = self.build.as_ref().map_or_default(|command| format!("built with `{command}` and "));
        let place = if self.folder.is_empty() { String::new() } else { format!(" in {}", self.folder) };
        text::clean(&format!("Submissions are {build}tested with `{}`{place}.", self.short_command()))
    }
}

/// Returns the rest of a command such as `cd app && npm test`, if its recipe runs in that folder anyway.
fn without_cd<'a>(command: &'a str, candidates: &[(&Recipe, &str)]) -> Option<&'a str> {
    let (folder, rest) = command.strip_prefix("cd ")?.split_once("&&")?;
    let folder = folder.trim().trim_start_matches("./").trim_end_matches('/');
    let is_beside = |manifest: &str| manifest.rsplit_once('/').is_some_and(|(parent, _)| parent == folder);

    let has_recipe = candidates.iter().any(|(recipe, manifest)| is_beside(manifest) && recipe.is_started_by(rest));
    // A command that names the folder again would be taken to lead there itself.
    let names_folder = rest.contains(folder.split('/').next()?);
    (has_recipe && !names_folder).then_some(rest.trim())
}

/// Returns true if the makefile in the top folder starts the package manager of a recipe.
fn is_behind_make(recipe: &Recipe, manifests: &BTreeMap<String, String>) -> bool {
    let makefile = names::MAKEFILES.into_iter().find_map(|name| manifests.get(name)).map_or("", String::as_str);
    let tools = makefile.split(|letter: char| !letter.is_alphanumeric());
    let mut tools = tools.map(|word| if word == "npx" { "npm" } else { word });
    tools.any(|tool| matches!(tool, "cargo" | "go" | "npm") && recipe.is_started_by(tool))
}

/// Returns true if the recipes need the text of a file.
pub(crate) fn is_read_by_recipes(path: &str) -> bool {
    let name = file_name(path);
    let is_manifest = RECIPES.iter().any(|recipe| recipe.manifests.contains(&name));
    is_manifest || name.starts_with("CMakeLists.txt") || matches!(name.rsplit_once('.'), Some((_, "cmake")))
}

/// Returns the manifests in the folder that is nearest to the top. If several folders are, the bundle isn't one project.
fn top_manifests(manifests: &BTreeMap<String, String>) -> Vec<&str> {
    let is_manifest = |path: &&str| RECIPES.iter().any(|recipe| recipe.manifests.contains(&file_name(path)));
    let mut paths: Vec<&str> = manifests.keys().map(String::as_str).filter(is_manifest).collect();
    let depth = |path: &str| path.matches('/').count();
    let least = paths.iter().map(|path| depth(path)).min().unwrap_or_default();
    paths.retain(|path| depth(path) == least);

    let folders: BTreeSet<_> = paths.iter().map(|path| path.strip_suffix(file_name(path))).collect();
    if folders.len() == 1 { paths } else { Vec::new() }
}

#[cfg(test)]
mod tests;
