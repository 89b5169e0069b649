//! Reads a course folder from disk, and keeps a record of the values that `course pull` wrote into the folder.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Component, Path, PathBuf};

use lectern_base::platform::System;
use lectern_base::platform::fs::{canonicalize, is_executable};
use lectern_client::{private_file, read_regular, walk_directory};
use lectern_course::PartId;
use lectern_course::folder::{self, COURSE_FILE, Folder, Source, Today};
use lectern_frontend::files::line_ends::{converted_files, to_lf};
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text::{self as text, zone};
use lectern_proto::MAX_FILE_BYTES;

use super::engine::Wanted;
use super::files::{Files, Place};
use super::line_ends::Stored;
use super::listing::Listing;
use super::live::{self, Live};
use super::sources;

/// The maximum number of problems to list in the error for an invalid folder.
const MAX_PROBLEMS: usize = 50;

pub struct Directory {
    pub folder: Folder,
    paths: Paths,
    /// True if what is read depends on what the server has.
    needs_server: bool,
    /// False if the course keeps a choice of files that git disagrees with.
    pub follows_git: bool,
}

/// The files of a directory, without those that git ignores.
struct Paths {
    root: PathBuf,
    /// Maps each file's name, normalized to Unicode's composed form (NFC), to its actual path on disk.
    by_name: BTreeMap<String, PathBuf>,
    /// The files to which git added CRLF line ends. They are read with LF, unless the server has them with CRLF.
    converted: BTreeSet<PathBuf>,
    stored: Stored,
    /// The converted files that the server has with CRLF.
    kept_crlf: BTreeSet<String>,
    /// The scripts read so far that have CRLF line endings, which Linux can't run.
    crlf_scripts: BTreeSet<String>,
    /// The files that git records as executable. Only set if the file system's executable bits mean nothing.
    executables: Option<BTreeSet<String>>,
}

impl Paths {
    fn get(&self, name: &str) -> PathBuf {
        self.by_name.get(name).cloned().unwrap_or_else(|| self.root.join(name))
    }
}

impl Source for Paths {
    fn paths(&self) -> Vec<String> {
        self.by_name.keys().cloned().collect()
    }

    fn read(&mut self, path: &str) -> io::Result<Vec<u8>> {
        let mut bytes = read_regular(&self.get(path), MAX_FILE_BYTES).map_err(|error| match error {
            Error::Io { source, .. } => source,
            other => io::Error::other(other.to_string()),
        })?;
        if self.converted.contains(&self.get(path)) {
            if self.stored.has_crlf(path, &bytes) {
                self.kept_crlf.insert(path.to_owned());
            } else {
                bytes = to_lf(&bytes);
            }
        }
        if is_crlf_script(&bytes) {
            self.crlf_scripts.insert(path.to_owned());
        }
        Ok(bytes)
    }

    fn is_executable(&self, path: &str) -> bool {
        self.executables.as_ref().map_or_else(|| is_executable(&self.get(path)), |all| all.contains(path))
    }

    fn real_path(&self, path: &str) -> Option<String> {
        let real = canonicalize(&self.get(path)).ok()?;
        Some(real.strip_prefix(&self.root).ok()?.to_string_lossy().replace(std::path::MAIN_SEPARATOR, "/"))
    }

    fn unlisted_files(&self, path: &str) -> Vec<String> {
        // A link could lead anywhere on this machine.
        let surroundings = self.root.parent().unwrap_or(&self.root);
        let real = canonicalize(&self.root.join(path)).ok().filter(|real| real.starts_with(surroundings));
        match real {
            Some(real) if real.is_file() => vec![path.into()],
            Some(real) => {
                let files = walk_directory(&real).unwrap_or_default().files;
                files.into_iter().map(|file| format!("{path}/{}", file.name)).collect()
            }
            None => Vec::new(),
        }
    }
}

impl Directory {
    /// Reads and validates a folder. The error lists every problem with its file and line.
    pub fn open(dir: &Path) -> Result<Self> {
        Self::open_with(dir, Stored::default())
    }

    /// Reads a folder for comparing it with a course, by default the one that the folder names.
    pub async fn open_for(dir: &Path, slug: Option<&str>, session: &Session) -> Result<Self> {
        let directory = Self::open(dir)?;
        let course = &directory.folder.course;
        let slug = slug.unwrap_or(&course.about.slug);
        if !directory.needs_server || live::find(slug, session).await?.is_none() {
            return Ok(directory);
        }
        directory.reread(dir, &Box::pin(Live::read(slug, course, true, session)).await?)
    }

    /// Reads the folder again, for comparing it with `live`.
    pub fn reread(&self, dir: &Path, live: &Live) -> Result<Self> {
        let mut stored = Stored::of(live);
        stored.overrules_git &= !self.folder.has_content_setting();
        Self::open_with(dir, stored)
    }

    /// Gives the folder's materials and modules the keys that they have on the server.
    pub fn follow(&mut self, live: &Live) {
        self.folder.follow(&live.course, &live.base.clone().unwrap_or_default());
    }

    /// Reads a folder, and keeps the line ends of the files in `stored`.
    fn open_with(dir: &Path, stored: Stored) -> Result<Self> {
        if !dir.join(COURSE_FILE).exists() {
            return Err(Error::local_file(not_a_course(dir)));
        }
        let mut listing = Listing::read(dir)?;
        let mut executables = super::git::executables(dir);
        let has_other_modes = executables.is_some() && System::CURRENT.is_unix();
        let mut overruled = Vec::new();
        let keeps_modes = stored.overrules_git && has_other_modes;
        executables.take_if(|_| keeps_modes);
        for (name, path) in listing.disputed.iter().filter(|_| stored.overrules_git) {
            let is_stored = read_regular(path, MAX_FILE_BYTES).is_ok_and(|bytes| stored.has(name, &bytes));
            let was_listed = listing.files.remove(name).is_some();
            listing.files.extend(is_stored.then(|| (name.clone(), path.clone())));
            overruled.extend((is_stored != was_listed).then_some(name));
        }
        let mut paths = Paths {
            converted: converted_files(&listing.root),
            stored,
            kept_crlf: BTreeSet::new(),
            root: listing.root.clone(),
            by_name: listing.files.clone(),
            crlf_scripts: BTreeSet::new(),
            executables,
        };
        let today = Today { now_ms: text::now_ms(), zone: zone::current() };
        let mut folder = folder::read(&mut paths, &today).map_err(|problems| invalid_folder(dir, &problems))?;
        folder.hide_drafts(&mut paths, &today).map_err(|problems| invalid_folder(dir, &problems))?;
        folder.warnings.extend(paths.crlf_scripts.iter().map(|name| {
            format!("{name} has Windows line endings, so Linux can't run it. Save it with LF, and add `* -text` to .gitattributes")
        }));
        if let Some(name) = paths.kept_crlf.iter().find(|name| name.contains("tests/")) {
            folder.warnings.push(format!(
                "tests such as {name} have Windows line endings on the server, which can fail correct work. To replace \
                 them, apply a clone made with `git clone -c core.autocrlf=false`"
            ));
        }
        let mut about_sources = Vec::new();
        for key in folder.course.checkers.iter().map(|checker| &checker.assignment) {
            let Some(source) = folder.sources().get(key) else { continue };
            about_sources.extend(sources::missed_warning(key, source));
            about_sources.extend(sources::visibility_warning(key, source));
        }
        folder.warnings.extend(about_sources);
        if !folder.is_legacy {
            check_left_out(&listing, &mut folder)?;
        }
        let needs_server =
            has_other_modes || !paths.converted.is_empty() || listing.disputed.keys().any(|name| folder.holds(name));
        let follows_git = !keeps_modes && !overruled.iter().any(|name| folder.holds(name));
        Ok(Self { folder, paths, needs_server, follows_git })
    }

    /// Fails if the server would refuse one of the parts that are to be written.
    pub fn require_acceptable(&self, dir: &Path, is_written: impl Fn(&PartId) -> bool) -> Result<()> {
        let refusals = self.folder.refusals.iter().filter(|(part, _)| is_written(part));
        let messages: Vec<&String> = refusals.map(|(_, message)| message).collect();
        if messages.is_empty() { Ok(()) } else { Err(invalid_folder(dir, &messages)) }
    }

    /// Prints the folder's warnings, unless the output is JSON.
    pub fn warn(&self, session: &Session) {
        warn(&self.folder.warnings, session);
    }

    /// Returns true if this file was found when the folder was read. Files that git ignores don't count.
    pub fn has(&self, name: &str) -> bool {
        self.paths.by_name.contains_key(name)
    }

    /// Returns a `Files` that reads the course's file contents from this folder.
    pub fn files(&self) -> Result<Files> {
        let mut places = BTreeMap::new();
        for (digest, location) in &self.folder.contents {
            let path = self.paths.get(&location.path);
            let is_converted = self.paths.converted.contains(&path) && !self.paths.kept_crlf.contains(&location.path);
            let place = if is_converted { Place::Converted } else { Place::Local };
            places.insert(digest.clone(), place(path, location.offset));
        }

        let mut files = Files::new(places)?;
        files.sources.clone_from(self.folder.sources());
        files.named.clone_from(&self.folder.named);
        files.named_tasks.clone_from(&self.folder.named_tasks);
        Ok(files)
    }

    /// Returns the course that this folder describes. If `slug` is given, it replaces the course's own slug.
    pub fn wanted(&self, slug: Option<&str>) -> Wanted {
        let (mut course, relative_dates) = (self.folder.course.clone(), self.folder.relative_dates.clone());
        if let Some(slug) = slug {
            slug.clone_into(&mut course.about.slug);
        }
        Wanted { course, relative_dates, ..Wanted::default() }
    }
}

/// Prints warnings, unless the output is JSON.
pub fn warn(warnings: &[String], session: &Session) {
    if !session.is_json() {
        for warning in warnings {
            output::note(&format!("warning: {warning}"));
        }
    }
}

/// Explains that `dir` is not a course folder. If it is inside one, `course init` would be the wrong advice.
fn not_a_course(dir: &Path) -> String {
    let absolute = std::path::absolute(dir).unwrap_or_default();
    let is_below = !dir.components().any(|part| part == Component::ParentDir);
    let around = absolute.ancestors().find(|parent| is_below && parent.join(COURSE_FILE).exists());

    let dir = dir.display();
    match around {
        Some(course) => format!("{dir} has no {COURSE_FILE}. Give the course's folder, which is {}", course.display()),
        None => format!("{dir} has no {COURSE_FILE}. To start a folder: course init {dir}"),
    }
}

/// Warns about the files that the course would have if they weren't ignored. Fails if it needs a file that can't be read.
fn check_left_out(listing: &Listing, folder: &mut Folder) -> Result<()> {
    let matters = |name: &str| {
        // Only the slash shows that `target/` is a build's directory.
        if folder.is_in_source(name) {
            return folder.holds(name);
        }
        let name = name.trim_end_matches('/');
        folder.holds(name) || folder.holds(&format!("{name}/x"))
    };
    if let Some(name) = listing.missing.first() {
        return Err(Error::local_file(format!(
            "{name} is missing, perhaps because git ignores it. Commit it with `git add --force` where it was pulled, \
             or remove its line from .ignore"
        )));
    }
    let mut warnings = Vec::new();
    for skipped in &listing.skipped {
        let name = skipped.path.strip_prefix(&listing.root).unwrap_or(&skipped.path).to_string_lossy();
        let name = name.replace(std::path::MAIN_SEPARATOR, "/");
        let is_required = folder::is_course_path(&format!("{name}/x")) && !folder.is_in_source(&name);
        if matters(&name) && is_required || name == "syllabus.md" {
            return Err(Error::local_file(format!("{name} is {}; replace it with a copy", skipped.reason)));
        }
        warnings.extend(matters(&name).then(|| format!("{name} is left out, because it is {}", skipped.reason)));
    }
    let is_included = |name: &String| {
        let next = listing.files.range(name.clone()..).next();
        next.is_some_and(|(file, _)| file == name || (name.ends_with('/') && file.starts_with(name)))
    };
    for name in listing.ignored.iter().filter(|name| matters(name) && !is_included(name)) {
        warnings.push(format!("{name} is left out, because git ignores it. To include it, add !{name} to .ignore"));
    }
    folder.warnings.extend(warnings);
    Ok(())
}

/// Returns true if a script's `#!` line ends in CRLF. Git for Windows checks out text like that by default.
fn is_crlf_script(bytes: &[u8]) -> bool {
    bytes.starts_with(b"#!") && bytes.split(|byte| *byte == b'\n').next().is_some_and(|line| line.ends_with(b"\r"))
}

fn invalid_folder(dir: &Path, problems: &[impl ToString]) -> Error {
    let mut lines = vec![format!("{} has {}:", dir.display(), text::count(problems.len(), "mistake", "mistakes"))];
    lines.extend(problems.iter().take(MAX_PROBLEMS).map(ToString::to_string));
    Error::local_file(lines.join("\n"))
}

/// A record of the values that `course pull` has written into a folder since the folder was last applied.
///
/// Without this record, editing a pulled value would look like a conflict with the server. The record is stored
/// locally, because it only applies to this checkout.
pub struct Pulled(PathBuf);

impl Pulled {
    pub fn new(dir: &Path, course_id: &str, session: &Session) -> Self {
        let dir = dir.canonicalize().unwrap_or_else(|_| dir.into());
        let name = blake3::hash(format!("{course_id}\n{}", dir.display()).as_bytes()).to_hex();
        Self(session.profiles().dirs().state.join("pulled").join(&name[..32]))
    }

    /// Returns the path of another local record of this folder and course.
    pub fn sibling(&self, extension: &str) -> PathBuf {
        self.0.with_extension(extension)
    }

    /// Returns true if this checkout applied `revision`, which comes from the merge base.
    pub fn has_applied(&self, revision: &str) -> Result<bool> {
        Ok(private_file::read(&self.sibling("applied"))?.as_deref() == Some(revision))
    }

    pub fn set_applied(&self, revision: &str) -> Result<()> {
        private_file::replace(&self.sibling("applied"), revision)
    }

    pub fn read(&self) -> Result<BTreeSet<String>> {
        Ok(private_file::read(&self.0)?.unwrap_or_default().lines().map(str::to_owned).collect())
    }

    pub fn write(&self, fingerprints: BTreeSet<String>) -> Result<()> {
        private_file::replace(&self.0, &Vec::from_iter(fingerprints).join("\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_inside_a_course_points_to_the_course() {
        let scratch = lectern_frontend::files::scratch::Scratch::new().unwrap();
        let project = scratch.path().join("labs/lab1");
        assert!(not_a_course(&project).contains("course init"));

        std::fs::write(scratch.path().join(COURSE_FILE), "").unwrap();
        assert!(not_a_course(&project).ends_with(&format!("which is {}", scratch.path().display())));
        assert!(not_a_course(&scratch.path().join("../other")).contains("course init"));
    }

    #[test]
    fn scripts_with_crlf_line_endings_are_detected() {
        assert!(is_crlf_script(b"#!/bin/sh\r\necho\r\n"));
        assert!(!is_crlf_script(b"#!/bin/sh\necho\r\n") && !is_crlf_script(b"notes\r\n"));
    }
}
