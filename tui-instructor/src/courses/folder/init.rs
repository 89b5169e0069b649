//! The `course init` subcommand, which makes a course folder of a repository, or writes a small example.

use std::collections::BTreeSet;
use std::path::Path;

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use lectern_client::{read_regular, walk_directory};
use lectern_course::folder::{self, COURSE_FILE, Content, Folder, Suggestion};
use lectern_course::{slugify, title_from};
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text::{self as text, zone};
use serde_json::{Value, json};

use super::directory::Directory;
use super::invalid;
use super::line_ends::{GIT_ATTRIBUTES, KEEP_LINE_ENDS};
use super::listing::Listing;
use super::sources::proposal::{self, Proposal, Repository, Tests};

/// The files of the example course. `{slug}`, `{zone}` and `{due}` in their text are placeholders.
const EXAMPLE: [(&str, &str); 9] = [
    ("course.toml", include_str!("example/course.toml")),
    ("syllabus.md", include_str!("example/syllabus.md")),
    ("materials/welcome.md", include_str!("example/materials/welcome.md")),
    ("assignments/hw1/task.md", include_str!("example/assignments/hw1/task.md")),
    ("assignments/hw1/starter/double.py", include_str!("example/assignments/hw1/starter/double.py")),
    ("assignments/hw1/tests/autograding.json", include_str!("example/assignments/hw1/tests/autograding.json")),
    ("assignments/quiz1/task.md", include_str!("example/assignments/quiz1/task.md")),
    ("assignments/quiz1/quiz.toml", include_str!("example/assignments/quiz1/quiz.toml")),
    ("questions/basics.toml", include_str!("example/questions/basics.toml")),
];
/// The example course's assignments are due this many days from today.
const DUE_IN_DAYS: i64 = 14;
const NONE_FOUND: &str = "no new directory looks like an assignment. To add one yourself, write `source = \"DIR\"` in \
                          assignments/KEY/task.md";
/// Larger files aren't searched for tests.
const MAX_CODE_BYTES: u64 = 1 << 20;

pub fn run(dir: &Path, with_assignments: bool, session: &Session) -> Result<()> {
    let absolute = dir.canonicalize().unwrap_or_else(|_| dir.into());
    let slug = absolute.file_name().map(|name| slugify(&name.to_string_lossy())).filter(|slug| !slug.is_empty());
    let slug = slug.unwrap_or_else(|| "cs101".into());
    if dir.join(COURSE_FILE).exists() {
        if with_assignments {
            return add_assignments(dir, session);
        }
        let dir = dir.display();
        return Err(Error::local_file(format!("{dir} has a {COURSE_FILE} already. To use it: course apply {dir}")));
    }
    if dir.is_dir() {
        let listing = Listing::read(dir)?;
        let paths: Vec<String> = listing.files.keys().cloned().collect();
        let mut proposals = propose(&listing, &Folder::default());
        let found = proposals.len();
        if !with_assignments {
            proposals.clear();
        }

        let suggestion =
            folder::suggest_without(&paths, &proposals.iter().flat_map(Proposal::paths).cloned().collect());
        // A new repository often has these two files, and nothing to teach from.
        let is_new = paths.iter().all(|path| [".", "README", "LICENSE"].iter().any(|start| path.starts_with(start)));
        if !proposals.is_empty() || (!is_new && !suggestion.content.is_empty()) {
            let assignments =
                if with_assignments { Assignments::Proposed(&proposals) } else { Assignments::Found(found) };
            return adopt(dir, &slug, &suggestion, assignments, session);
        }
    }
    if with_assignments {
        return Err(Error::local_file(format!("{}: {NONE_FOUND}", dir.display())));
    }
    if let Some(path) = EXAMPLE.iter().map(|(name, _)| dir.join(name)).find(|path| path.exists()) {
        return Err(Error::local_file(format!("{} exists already; choose a new folder", path.display())));
    }
    let mut files = example(&slug, &zone::current(), text::now_ms());
    if !dir.join(GIT_ATTRIBUTES).exists() {
        files.insert(GIT_ATTRIBUTES.into(), Content::Text(KEEP_LINE_ENDS.into()));
    }
    folder::save(dir, &files, |_| Ok(Vec::new())).map_err(invalid)?;
    session.show(json!({"course": slug, "files": files.keys().collect::<Vec<_>>()}), || {
        let place = if dir == Path::new(".") { "this folder".into() } else { dir.display().to_string() };
        let dir = dir.display();
        format!("Wrote an example course to {place}. Edit it, then run: course apply {dir}\nIt will hold answers and hidden tests, so keep it from students.")
    })
}

/// What `init` does with a repository's projects.
#[derive(Clone, Copy)]
enum Assignments<'a> {
    /// It only says that it has found this many.
    Found(usize),
    Proposed(&'a [Proposal]),
}

/// Proposes assignments for the projects that `folder` doesn't use yet.
fn propose(listing: &Listing, folder: &Folder) -> Vec<Proposal> {
    let paths: Vec<String> = listing.files.keys().cloned().collect();
    let read = |name: &str| {
        let bytes = listing.files.get(name).and_then(|path| read_regular(path, MAX_CODE_BYTES).ok());
        lectern_base::encoding::decode(&bytes.unwrap_or_default()).text.into_owned()
    };

    // A public repository keeps its solutions out of git.
    let mut ignored_solutions = Vec::new();
    for directory in
        listing.ignored.iter().filter(|name| name.ends_with('/') && lectern_base::file_kind::names_solution(name))
    {
        let files = walk_directory(&listing.root.join(directory)).unwrap_or_default().files;
        ignored_solutions.extend(files.into_iter().map(|file| format!("{directory}{}", file.name)));
    }

    let is_used =
        |path: &str| folder.is_in_source(path) || (path.starts_with("assignments/") && path.ends_with("/task.md"));
    let keys: BTreeSet<String> = folder.course.assignments.iter().map(|it| it.slug.clone()).collect();
    proposal::propose(&Repository { paths: &paths, ignored_solutions: &ignored_solutions, read: &read }, is_used, keys)
}

/// Names the projects that `content` still leaves out, although their proposed assignments were deleted.
pub(super) fn deleted_proposals_note(dir: &Path, folder: &Folder) -> Result<Option<String>> {
    if !folder.has_content_setting() {
        return Ok(None);
    }

    let proposals = propose(&Listing::read(dir)?, folder);
    let unused: Vec<&str> = proposals.iter().map(|it| &*it.directory).filter(|path| folder.excludes(path)).collect();
    Ok((!unused.is_empty()).then(|| {
        format!(
            "`content` leaves out {}, which no assignment uses. To make materials of that, delete its `!` entry",
            unused.join(", ")
        )
    }))
}

/// Adds proposals to an existing course folder.
fn add_assignments(dir: &Path, session: &Session) -> Result<()> {
    let folder = Directory::open(dir)?.folder;
    if folder.is_legacy {
        return Err(Error::usage(format!("{} has the first format, which has no sources", dir.display())));
    }

    let listing = Listing::read(dir)?;
    let proposals = propose(&listing, &folder);

    // A project's directory may hold more than its source, such as the solved code beside `starter/`.
    let paths: Vec<String> = listing.files.keys().cloned().collect();
    let taken: BTreeSet<String> = proposals.iter().flat_map(Proposal::paths).cloned().collect();
    let mut files = folder::leave_out(&folder, &paths, &taken).map_err(invalid)?;
    let about_content = if files.is_empty() { "" } else { "\nIn course.toml, `content` now leaves out their files." };

    files.extend(task_files(&proposals));
    folder::save(dir, &files, |_| Ok(Vec::new())).map_err(invalid)?;

    let names: Vec<&String> = files.keys().collect();
    let value = json!({"course": folder.course.about.slug, "files": names, "assignments": to_json(&proposals)});
    session.show(value, || {
        let next = format!("{about_content}\nThen run: course apply {}", dir.display());
        describe(&proposals) + if proposals.is_empty() { "" } else { &next }
    })
}

fn task_files(proposals: &[Proposal]) -> folder::Files {
    let due = example_due_date(&zone::current(), text::now_ms());
    proposals.iter().map(|it| (it.task.clone(), Content::Text(it.to_text(&due)))).collect()
}

fn to_json(proposals: &[Proposal]) -> Value {
    let to_json = |it: &Proposal| {
        let solution = it.solution.as_ref().map(proposal::Solution::paths);
        json!({"key": it.key, "file": it.task, "source": it.source, "solution": solution, "has_tests": it.tests != Tests::None})
    };
    proposals.iter().map(to_json).collect()
}

fn describe(proposals: &[Proposal]) -> String {
    if proposals.is_empty() {
        return format!("Wrote no assignments: {NONE_FOUND}");
    }

    let rows = proposals.iter().map(|it| {
        let tests = match &it.tests {
            Tests::Known => "found",
            Tests::Command(run) => run,
            Tests::None => "none",
        };
        let solution = it.solution.as_ref().map_or("none", |solution| solution.paths()[0]);
        vec![it.task.clone(), it.source.clone(), tests.to_owned(), solution.to_owned()]
    });
    format!(
        "Wrote {}:\n{}\nSet `due` and `points` in each file, and add any missing `solution` or `run`.",
        text::count(proposals.len(), "unpublished assignment", "unpublished assignments"),
        text::table(&["file", "source", "tests", "solution"], rows, "")
    )
}

/// Adds a `course.toml` and any proposed assignments to a repository, and changes nothing else.
fn adopt(dir: &Path, slug: &str, suggestion: &Suggestion, assignments: Assignments, session: &Session) -> Result<()> {
    let readme = lectern_course::questions::read_text(&std::fs::read(dir.join("README.md")).unwrap_or_default());
    let title =
        lectern_documents::markdown::title(&readme, lectern_documents::markdown::Format::Page).unwrap_or_default();
    let settings = format!(
        "format = 2\nslug = {}\ntitle = {}\ntime_zone = {}\n\
         # What students get. Each matching directory is a module, and \"!name\" leaves something out.\ncontent = {}\n",
        toml::Value::from(slug),
        toml::Value::from(title_from(&title, slug)),
        toml::Value::from(zone::current().iana_name().unwrap_or("UTC")),
        toml::Value::from(suggestion.content.clone())
    );
    let proposals = if let Assignments::Proposed(proposals) = assignments { proposals } else { &[] };
    let mut files = task_files(proposals);
    files.insert(COURSE_FILE.into(), Content::Text(settings.clone()));
    folder::save(dir, &files, |_| Ok(Vec::new())).map_err(invalid)?;
    let Suggestion { content, private, left_out } = suggestion;
    let value = json!({
        "course": slug, "files": files.keys().collect::<Vec<_>>(), "content": content, "private": private,
        "left_out": left_out, "assignments": to_json(proposals),
    });
    session.show(value, || {
        let mut lines = vec![format!("Wrote {}:\n\n{settings}", dir.join(COURSE_FILE).display())];
        for (heading, paths) in [("Left out, because the name suggests answers", private), ("Left out", left_out)] {
            let paths: Vec<&str> = paths.iter().map(String::as_str).collect();
            lines.extend((!paths.is_empty()).then(|| format!("{heading}: {}", paths.join(", "))));
        }
        match assignments {
            Assignments::Found(0) => {}
            Assignments::Found(count) => lines.push(format!(
                "Found {}. To turn projects into assignments instead of materials: course init --assignments {}",
                text::count(count, "project", "projects"),
                dir.display()
            )),
            Assignments::Proposed(proposals) => lines.push(describe(proposals)),
        }
        lines.push(format!("Check that students may read the rest, then run: course apply {}", dir.display()));
        lines.join("\n")
    })
}

fn example_due_date(zone: &TimeZone, now_ms: i64) -> String {
    let today = Timestamp::from_millisecond(now_ms).unwrap_or_default().to_zoned_datetime(zone.clone()).date();
    Span::new().try_days(DUE_IN_DAYS).and_then(|span| today.checked_add(span)).unwrap_or(today).to_string()
}

fn example(slug: &str, zone: &TimeZone, now_ms: i64) -> folder::Files {
    let due = example_due_date(zone, now_ms);
    let zone = zone.iana_name().unwrap_or("UTC");
    let fill = |text: &str| text.replace("{slug}", slug).replace("{zone}", zone).replace("{due}", &due);
    EXAMPLE.into_iter().map(|(name, text)| (name.to_owned(), Content::Text(fill(text)))).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use lectern_course::folder::Today;

    use super::*;

    /// The example course has commented-out settings, such as `# attempts = 5`. It must stay valid if they are
    /// uncommented.
    #[test]
    fn example_course_folder_is_valid() {
        for with_suggestions in [false, true] {
            let mut source: BTreeMap<String, Vec<u8>> = BTreeMap::new();
            for (name, content) in example("cs1", &TimeZone::UTC, 1_800_000_000_000) {
                let Content::Text(text) = content else { panic!("{name} is no text") };
                let is_setting = |line: &&str| with_suggestions && line.split(' ').nth(1) == Some("=");
                let lines: Vec<&str> =
                    text.lines().map(|line| line.strip_prefix("# ").filter(is_setting).unwrap_or(line)).collect();
                source.insert(name, lines.join("\n").into_bytes());
            }
            let folder = folder::read(&mut source, &Today::default()).unwrap();
            assert_eq!(folder.warnings, [""; 0]);
            assert_eq!((folder.course.assignments.len(), folder.course.checkers.len()), (2, 1));
        }
    }
}
