//! Reads the files of the assignments that have a `source`, and keeps their secrets from students.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::{
    bare_name, has_solution_markers, has_test_word, is_clutter, is_compiled, is_data, is_in_solutions, is_leftover,
    may_be_stub, names_solution,
};
use lectern_documents::markdown::{Format, is_picture, linked_path, path_key};

use super::{Reader, Table, read_file, read_text, store};
use crate::folder::sources::{BESIDE, Declaration, Role, SolutionPath, common_directory, is_within};
use crate::folder::{ASSIGNMENTS, AssignmentSource, QUIZ, RUBRIC, TASK, document, exposure, file_name, links, pages};
use crate::keys::title_from;
use crate::kinds::StoredFile;
use crate::{Problem, Result};

/// The names that a README can have, in lower case. The first that exists is the task.
const READMES: [&str; 6] = ["readme.md", "readme.markdown", "readme", "readme.txt", "readme.rst", "readme.adoc"];
/// A shorter file can equal a solution by chance.
const MIN_SOLUTION_BYTES: u64 = 20;

/// An assignment's text, from its README.
#[derive(Default)]
pub(super) struct Task {
    pub title: String,
    pub text: String,
    /// The pictures that the text shows, and that are outside the source.
    pub pictures: Vec<StoredFile>,
}

impl Reader<'_> {
    /// Notes where the sources are, so that none of their files becomes a material. A `task.md` with a mistake is
    /// skipped here, and reported when its assignment is read.
    pub(super) fn find_sources(&mut self) {
        for path in self.paths_in(ASSIGNMENTS) {
            if path.split('/').count() == 3
                && file_name(&path) == TASK
                && let Ok(text) = read_text(&mut *self.source, &path)
                && let Some(toml) = pages::front_matter(&text).unwrap_or_default().toml
                && let Ok((settings, _)) = document::parse(toml, 1)
                && let Ok(Some(declaration)) = Declaration::parse(&settings)
            {
                let declaration = self.with_readme(declaration);
                self.folder.layout.task_places.entry(path).or_default().add(declaration.clone(), &*self.source);
                self.folder.layout.places.add(declaration, &*self.source);
            }
        }
    }

    /// Returns the source that a `task.md` declares, if any.
    pub(super) fn declaration(&self, task: &Table) -> Result<Option<Declaration>> {
        let declaration = Declaration::parse(&task.fields).map_err(|it| self.problem(task, it.setting, it.message))?;
        Ok(declaration.map(|declaration| self.with_readme(declaration)))
    }

    fn with_readme(&self, mut declaration: Declaration) -> Declaration {
        if declaration.readme.is_none() {
            let directory = format!("{}/", declaration.path);
            let rank =
                |path: &String| READMES.iter().position(|name| path[directory.len()..].eq_ignore_ascii_case(name));
            declaration.readme = self.paths_in(&directory).into_iter().filter(|it| rank(it).is_some()).min_by_key(rank);
        }
        declaration
    }

    /// Returns true if a file belongs to a source, or is a link to a file that does.
    pub(super) fn is_in_source(&self, path: &str) -> bool {
        let places = &self.folder.layout.places;
        !places.is_empty()
            && (places.contains(path) || self.source.real_path(path).is_some_and(|real| places.contains(&real)))
    }

    /// Reads a source's files.
    pub(super) fn assignment_source(&mut self, declaration: &Declaration, task: &Table) -> Result<AssignmentSource> {
        let paths = self.source_paths(declaration, task)?;
        let mut source = AssignmentSource {
            path: declaration.path.clone(),
            build: declaration.build.clone(),
            run: declaration.run.clone(),
            ..AssignmentSource::default()
        };

        let names: Vec<&str> = paths.keys().map(String::as_str).collect();
        let solution = self.solution(declaration, &names, task)?;
        for (name, path) in &paths {
            let stated =
                self.folder.layout.places.stated_role(path).or(declaration.withhold.decides(name).map(Role::stated));
            let solved = solution.get(name).filter(|_| may_be_stub(name, &names));
            self.source_file(path, name, stated, solved, &mut source)?;

            let given = source.starter.last().filter(|file| file.name == *name);
            if let Some(file) = given.filter(|_| declaration.withhold.hands_out(name)) {
                self.folder.named.insert(file.digest.clone());
            }
        }
        if let Some(directory) = &declaration.tests {
            source.withheld.extend(self.private_files(directory, "tests", task)?);
        }
        source.missed = self.missed_files(declaration, &paths, &source);

        // A solution is often a copy of the whole project.
        let tests = source.tests();
        let given: BTreeSet<(&String, &String)> = tests.iter().map(|file| (&file.name, &file.digest)).collect();
        source.solution = solution.into_values().filter(|file| !given.contains(&(&file.name, &file.digest))).collect();
        if !declaration.solution.is_empty() {
            self.require_unsolved(&source, task)?;
        }
        Ok(source)
    }

    /// Returns the data files that are left out for their names, although a test mentions them.
    ///
    /// Such a file is either an expected output or what students must write, and only its author knows which.
    fn missed_files(
        &mut self,
        declaration: &Declaration,
        paths: &BTreeMap<String, String>,
        source: &AssignmentSource,
    ) -> Vec<String> {
        let mut candidates = source.left_out.clone();
        candidates.retain(|name| is_data(name) && !is_leftover(name));
        if candidates.is_empty() {
            return candidates;
        }

        let mut texts = Vec::new();
        for file in source.tests().iter().filter(|file| has_test_word(&file.name) || declaration.tests.is_some()) {
            let in_tests = declaration.tests.as_ref().map(|directory| format!("{directory}/{}", file.name));
            for path in in_tests.iter().chain(paths.get(&file.name)) {
                texts.extend(self.source.read(path).ok().map(|bytes| crate::questions::read_text(&bytes)));
            }
        }
        candidates.retain(|name| texts.iter().any(|text| text.contains(file_name(name))));
        candidates
    }

    /// Returns the path of each of a source's files by its name. Files that have another use are skipped.
    fn source_paths(&self, declaration: &Declaration, task: &Table) -> Result<BTreeMap<String, String>> {
        let directory = &declaration.path;
        let places = &self.folder.layout.places;
        let own = self.paths_in(&format!("{directory}/"));
        if own.is_empty() {
            let message =
                format!("there is no directory `{directory}` with files; it can't be a link or ignored by git");
            return Err(self.problem(task, "source", message));
        }
        if places.is_private(directory) {
            let message =
                format!("students would get {directory}, but an assignment has its `solution` or `tests` there");
            return Err(self.problem(task, "source", message));
        }

        let mut paths = self.included_paths(declaration, task)?;
        paths.extend(own.into_iter().map(|path| (path[directory.len() + 1..].to_owned(), path)));

        // A misspelled entry would hand out the file that it was meant to keep back.
        let mut names: Vec<&str> = paths.keys().map(String::as_str).collect();
        names.extend(declaration.readme.as_deref().map(file_name));
        if let Some(entry) = declaration.withhold.unused_entry(&names) {
            let message = format!("`{entry}` in `withhold` matches no file in {directory}");
            return Err(self.problem(task, "withhold", message));
        }

        let people = [&self.folder.people.users, &self.folder.people.enrollments];
        paths.retain(|_, path| {
            let path = &*path;
            let is_nested = is_within(path, directory) && places.owners(path).iter().all(|it| it.path != *directory);
            let is_roster = people.iter().any(|file| file.as_ref() == Some(path));
            let has_other_use = places.is_private(path) || places.is_readme(path) || is_roster;
            !is_nested && !has_other_use && !self.is_assignment_file(path, directory)
        });
        Ok(paths)
    }

    /// Returns the path of each file that `include` or `beside` names, by its name in the source.
    fn included_paths(&self, declaration: &Declaration, task: &Table) -> Result<BTreeMap<String, String>> {
        let mut paths = BTreeMap::new();
        for included in &declaration.include {
            let start = included.len() - file_name(included).len();
            let found = self.shared_paths(included, "include", declaration, task)?;
            paths.extend(found.into_iter().map(|path| (path[start..].to_owned(), path)));
        }

        let start = common_directory(declaration).len();
        for beside in &declaration.beside {
            let found = self.shared_paths(beside, "beside", declaration, task)?;
            paths.extend(found.into_iter().map(|path| (format!("{BESIDE}{}", &path[start..]), path)));
        }
        Ok(paths)
    }

    /// Returns the files at or below a path that a `setting` adds to a source.
    fn shared_paths(
        &self,
        shared: &str,
        setting: &str,
        declaration: &Declaration,
        task: &Table,
    ) -> Result<Vec<String>> {
        if is_within(shared, &declaration.path) || is_within(&declaration.path, shared) {
            return Err(self.problem(task, setting, format!("`{shared}` overlaps the source; name only other files")));
        }

        let mut found = self.paths_in(&format!("{shared}/"));
        found.extend(self.paths.get(shared).cloned());
        if found.is_empty() {
            return Err(self.problem(task, setting, format!("there are no files at `{shared}`")));
        }
        Ok(found)
    }

    /// Returns true if a path in the source at `directory` is one of Lectern's own files for an assignment.
    fn is_assignment_file(&self, path: &str, directory: &str) -> bool {
        let Some((key, name)) = path.strip_prefix(ASSIGNMENTS).and_then(|rest| rest.split_once('/')) else {
            return false;
        };
        let assignment = format!("{ASSIGNMENTS}{key}");
        self.paths.contains(&format!("{assignment}/{TASK}"))
            && (!is_within(directory, &assignment) || [TASK, RUBRIC, QUIZ].contains(&name))
    }

    /// Reads one file, and adds it to the list for its role. `stated` is the role that `withhold` gives it.
    /// `solved` is the solution's version of a file that students may have to fill in.
    fn source_file(
        &mut self,
        path: &str,
        name: &str,
        stated: Option<Role>,
        solved: Option<&StoredFile>,
        source: &mut AssignmentSource,
    ) -> Result<()> {
        let mut role = stated.or_else(|| self.folder.layout.places.role(path)).unwrap_or_else(|| Role::of(name));
        // Students may have to write a file such as `Solution.java`. The solution then has another version of it.
        let solved = solved.filter(|_| role == Role::LeftOut);
        if role == Role::LeftOut && solved.is_none() {
            source.left_out.push(name.into());
            return Ok(());
        }

        let bytes = read_file(&mut *self.source, path)?;
        let file = self.store_file(path, name, &bytes);
        if solved.is_some_and(|solved| solved.digest != file.digest) {
            role = Role::Starter;
            self.folder.named.extend((!has_solution_markers(&bytes)).then(|| file.digest.clone()));
        }
        if stated.is_none() && role == Role::Starter && is_compiled(&bytes) {
            role = Role::LeftOut;
        }

        match role {
            Role::LeftOut => source.left_out.push(name.into()),
            Role::Withheld => source.withheld.push(file),
            Role::Starter => {
                self.require_no_link_to_secret(path)?;
                self.commented.extend(exposure::starter_has_comments(name, &bytes).then(|| path.to_owned()));
                source.starter.push(file);
            }
        }
        Ok(())
    }

    pub(super) fn store_file(&mut self, path: &str, name: &str, bytes: &[u8]) -> StoredFile {
        let file = store(&mut self.folder, path, name, bytes, 0);
        StoredFile { executable: self.source.is_executable(path), ..file }
    }

    fn require_no_link_to_secret(&self, path: &str) -> Result<()> {
        let Some(real) = self.source.real_path(path).filter(|real| path_key(real) != path_key(path)) else {
            return Ok(());
        };
        let places = &self.folder.layout.places;
        let is_other_assignment = real.starts_with(ASSIGNMENTS) && !places.contains(&real);
        if places.is_secret(&real) || is_other_assignment {
            return Err(Problem::new(path, format!("students would get {real} through this link; remove the link")));
        }
        Ok(())
    }

    /// Reads the file or directory that the setting `solution` or `tests` names. Git may ignore it.
    fn private_files(&mut self, path: &str, setting: &str, task: &Table) -> Result<Vec<StoredFile>> {
        let mut paths = self.paths_in(&format!("{path}/"));
        if paths.is_empty() {
            paths = if self.paths.contains(path) { vec![path.into()] } else { self.source.unlisted_files(path) };
        }

        let mut files = Vec::new();
        for found in &paths {
            let name = found.get(path.len() + 1..).unwrap_or(file_name(found));
            if !is_clutter(name) && !is_leftover(name) && !self.is_assignment_file(found, path) {
                let bytes = self.source.read(found).map_err(|error| Problem::new(found, error.to_string()))?;
                files.push(self.store_file(found, name, &bytes));
            }
        }
        if files.is_empty() {
            return Err(self.problem(task, setting, format!("there are no files at `{path}`")));
        }
        Ok(files)
    }

    /// Reads the solution's files, by the names that students give them. `names` are those of the source's files.
    fn solution(
        &mut self,
        declaration: &Declaration,
        names: &[&str],
        task: &Table,
    ) -> Result<BTreeMap<String, StoredFile>> {
        let mut solution = BTreeMap::new();
        for SolutionPath { path, name } in &declaration.solution {
            let files = self.private_files(path, "solution", task)?;
            if name.is_some() && files.len() > 1 {
                let message = format!("`{path}` is a directory, but a table names files");
                return Err(self.problem(task, "solution", message));
            }

            for file in files.into_iter().filter(|file| !READMES.contains(&file.name.to_lowercase().as_str())) {
                let name = name.clone().unwrap_or_else(|| place_in_source(&file.name, names).into());
                solution.insert(name.clone(), StoredFile { name, ..file });
            }
        }
        Ok(solution)
    }

    /// Fails if the starter code is the solution, or has a copy of a solved file.
    fn require_unsolved(&self, source: &AssignmentSource, task: &Table) -> Result<()> {
        if source.solution.is_empty() {
            let message = format!("{} has every file of the solution, so students would get it", source.path);
            return Err(self.problem(task, "solution", message));
        }

        let solved = solved_digests(source);
        let Some(copy) = source.starter.iter().find(|file| solved.contains(&file.digest)) else { return Ok(()) };
        let message = "students would get this copy of the solution; remove it, or add it to `withhold`";
        Err(Problem::new(format!("{}/{}", source.path, copy.name), message))
    }

    /// Reads a source's README. If `is_task` is false, only its title is used.
    pub(super) fn task(
        &mut self,
        declaration: &Declaration,
        source: &AssignmentSource,
        is_task: bool,
        table: &Table,
    ) -> Result<Task> {
        let fallback = file_name(&declaration.path);
        let Some(path) = &declaration.readme else {
            return Ok(Task { title: title_from("", fallback), ..Task::default() });
        };
        if !self.paths.contains(path) {
            return Err(self.problem(table, "readme", format!("there is no file `{path}`")));
        }

        let bytes = read_file(&mut *self.source, path)?;
        let text = crate::questions::read_text(&bytes);
        let front = pages::front_matter(&text).unwrap_or_default();
        let body = &text[front.len..];
        let stated = pages::yaml_value(front.yaml.unwrap_or_default(), "title").map(str::to_owned);
        let heading = stated.or_else(|| lectern_documents::markdown::title(body, Format::Page));
        let title = title_from(&heading.unwrap_or_default(), fallback);
        if !is_task {
            return Ok(Task { title, ..Task::default() });
        }

        if !table.fields.contains_key("readme") && declaration.withhold.keeps_by_name(file_name(path)) {
            let message = format!(
                "`withhold` names {path}, but it would be the task. Write the task in task.md, or name its file as `readme`"
            );
            return Err(self.problem(table, "withhold", message));
        }

        self.require_no_link_to_secret(path)?;
        if has_solution_markers(&bytes) || self.folder.layout.places.is_private(path) {
            return Err(Problem::new(path, "this would be the task, but it has a solution or is a part of one"));
        }
        if declaration.withhold.hands_out(file_name(path)) {
            self.folder.named_tasks.insert(path.clone());
        }

        let found = links::find(path, text[..front.len].lines().count() + 1, body);
        Ok(Task { title, text: body.into(), pictures: self.follow_links(path, found, source)? })
    }

    /// Returns the pictures beside a README that students don't get otherwise. A link hands out no other file.
    fn follow_links(
        &mut self,
        readme: &str,
        found: Vec<links::Link>,
        source: &AssignmentSource,
    ) -> Result<Vec<StoredFile>> {
        let directory = &readme[..readme.len() - file_name(readme).len()];
        let key = |path: &str| linked_path("", path);
        let starter: BTreeSet<String> =
            source.starter.iter().map(|file| key(&format!("{}/{}", source.path, file.name))).collect();
        let mut beside = self.paths_in(directory);
        beside.retain(|path| is_picture(path));
        let beside: BTreeMap<String, String> = beside.into_iter().map(|path| (key(&path), path)).collect();

        let mut pictures = BTreeMap::new();
        for link in found {
            let target = linked_path(readme, &link.target);
            let is_given = starter.iter().any(|path| path.strip_prefix(&target).is_some_and(is_end_of_name));
            if is_given || target == key(readme) {
                continue;
            }

            let places = &self.folder.layout.places;
            match beside.get(&target).filter(|path| !places.contains(path) && !places.is_secret(path)) {
                Some(path) => {
                    self.require_no_link_to_secret(path)?;
                    let bytes = read_file(&mut *self.source, path)?;
                    pictures.insert(target, self.store_file(path, &path[directory.len()..], &bytes));
                }
                None => self.links.push(link),
            }
        }

        let is_new = |picture: &StoredFile| source.starter.iter().all(|file| file.name != picture.name);
        Ok(pictures.into_values().filter(is_new).collect())
    }
}

fn is_end_of_name(rest: &str) -> bool {
    rest.is_empty() || rest.starts_with('/')
}

fn solved_digests(source: &AssignmentSource) -> BTreeSet<&String> {
    source.solution.iter().filter(|file| file.size >= MIN_SOLUTION_BYTES).map(|file| &file.digest).collect()
}

/// Returns the name of the source's file that a solution's file replaces. A solution often lacks directories such as
/// `src`, or calls its files like `list_sol.py`.
fn place_in_source<'a>(name: &'a str, names: &[&'a str]) -> &'a str {
    if names.contains(&name) {
        return name;
    }

    let tail = format!("/{name}");
    let bare = names_solution(file_name(name)).then(|| bare_name(file_name(name)));
    let is_stub =
        |other: &str| bare.as_ref().is_some_and(|bare| !names_solution(other) && bare_name(file_name(other)) == *bare);
    let fits = |other: &&str| (other.ends_with(&tail) && !is_in_solutions(other)) || is_stub(other);
    let fitting: Vec<&str> = names.iter().copied().filter(fits).collect();
    if let [only] = fitting[..] { only } else { name }
}
