//! The `course init` subcommand, which makes a course folder of a repository, or writes a small example.

use std::path::Path;

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use lectern_course_folder::folder::{self, COURSE_FILE, Content, Suggestion};
use lectern_course_folder::{slugify, title_from};
use lectern_session::{Error, Result, Session};
use lectern_text::{self as text, zone};
use serde_json::json;

use super::invalid;
use super::line_ends::{GIT_ATTRIBUTES, KEEP_LINE_ENDS};
use super::listing::Listing;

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

pub fn run(dir: &Path, session: &Session) -> Result<()> {
    let absolute = dir.canonicalize().unwrap_or_else(|_| dir.into());
    let slug = absolute.file_name().map(|name| slugify(&name.to_string_lossy())).filter(|slug| !slug.is_empty());
    let slug = slug.unwrap_or_else(|| "cs101".into());
    if dir.join(COURSE_FILE).exists() {
        let dir = dir.display();
        return Err(Error::local_file(format!("{dir} has a {COURSE_FILE} already. To use it: course apply {dir}")));
    }
    if dir.is_dir() {
        let paths: Vec<String> = Listing::read(dir)?.files.into_keys().collect();
        let suggestion = folder::suggest(&paths);
        // A new repository often has these two files, and nothing to teach from.
        let is_new = paths.iter().all(|path| [".", "README", "LICENSE"].iter().any(|start| path.starts_with(start)));
        if !is_new && !suggestion.content.is_empty() {
            return adopt(dir, &slug, &suggestion, session);
        }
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

/// Adds a `course.toml` to a repository, and changes nothing else.
fn adopt(dir: &Path, slug: &str, suggestion: &Suggestion, session: &Session) -> Result<()> {
    let readme = lectern_questions::read_text(&std::fs::read(dir.join("README.md")).unwrap_or_default());
    let title = lectern_markdown::title(&readme, lectern_markdown::Format::Page).unwrap_or_default();
    // A JSON string is also a TOML string.
    let quoted = |text: &str| json!(text).to_string();
    let content: Vec<String> = suggestion.content.iter().map(|entry| quoted(entry)).collect();
    let settings = format!(
        "format = 2\nslug = {}\ntitle = {}\ntime_zone = {}\n\
         # What students get. Each matching directory is a module, and \"!name\" leaves something out.\ncontent = [{}]\n",
        quoted(slug),
        quoted(&title_from(&title, slug)),
        quoted(zone::current().iana_name().unwrap_or("UTC")),
        content.join(", ")
    );
    let files = folder::Files::from([(COURSE_FILE.into(), Content::Text(settings.clone()))]);
    folder::save(dir, &files, |_| Ok(Vec::new())).map_err(invalid)?;
    let Suggestion { content, private, left_out } = suggestion;
    let value =
        json!({"course": slug, "files": [COURSE_FILE], "content": content, "private": private, "left_out": left_out});
    session.show(value, || {
        let mut lines = vec![format!("Wrote {}:\n\n{settings}", dir.join(COURSE_FILE).display())];
        for (heading, paths) in [("Left out, because the name suggests answers", private), ("Left out", left_out)] {
            let paths: Vec<&str> = paths.iter().map(String::as_str).collect();
            lines.extend((!paths.is_empty()).then(|| format!("{heading}: {}", paths.join(", "))));
        }
        lines.push(format!("Check that students may read the rest, then run: course apply {}", dir.display()));
        lines.join("\n")
    })
}

fn example(slug: &str, zone: &TimeZone, now_ms: i64) -> folder::Files {
    let today = Timestamp::from_millisecond(now_ms).unwrap_or_default().to_zoned_datetime(zone.clone()).date();
    let due = Span::new().try_days(DUE_IN_DAYS).and_then(|span| today.checked_add(span)).unwrap_or(today).to_string();
    let zone = zone.iana_name().unwrap_or("UTC");
    let fill = |text: &str| text.replace("{slug}", slug).replace("{zone}", zone).replace("{due}", &due);
    EXAMPLE.into_iter().map(|(name, text)| (name.to_owned(), Content::Text(fill(text)))).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use lectern_course_folder::folder::Today;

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
