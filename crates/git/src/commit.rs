//! The files of a commit, as git stores them.
//!
//! They are written under the ids of their contents, and links are followed in git's own list. So nothing that a commit
//! names can lead anywhere on the disk.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read as _, Write};
use std::ops::Bound;
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use lectern_cli::{Error, Result, folder, output, text};
use lectern_client::LocalFile;
use lectern_proto::{MAX_FILES, MAX_UPLOAD_BYTES};

/// The longest target of a link, and the largest pointer of Git LFS.
const SMALL_BYTES: u64 = 4096;
/// The number of links that lead to a file.
const MOST_LINKS: usize = 8;
/// The maximum number of files and folders that are listed. A commit of a few objects can name billions of files.
const MAX_LISTED: usize = 20_000;
/// The maximum length of a line in git's list.
const MAX_LINE_BYTES: u64 = 4096;
/// The number of problems that are named.
const NAMED: usize = 5;
/// How a file begins whose content is in Git LFS.
const LFS_POINTER: &[u8] = b"version https://git-lfs.github.com/spec/";

/// An entry of git's list.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    kind: Kind,
    /// The id of its content.
    id: String,
    bytes: u64,
    path: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    File,
    Link,
    Submodule,
}

/// The end of a link.
#[derive(Debug, PartialEq, Eq)]
enum Target<'a> {
    File(&'a Entry),
    /// It is left out, for this reason.
    Nothing(&'static str),
    Outside,
}

/// Writes the files of a commit into a folder. Nothing is written if one of them cannot be submitted.
pub fn files(commit: &str, into: &Path, most_bytes: u64) -> Result<Vec<LocalFile>> {
    let entries = list(commit)?;
    let regular: Vec<&str> =
        entries.iter().filter(|entry| entry.kind == Kind::File).map(|entry| &*entry.path).collect();
    refuse(too_many(&regular).as_slice())?;
    let mut objects = Objects::open()?;
    let by_path: BTreeMap<&str, &Entry> = entries.iter().map(|entry| (&*entry.path, entry)).collect();
    let (mut wanted, mut problems) = (Vec::new(), Vec::new());
    for entry in &entries {
        let content = match entry.kind {
            Kind::File => entry,
            Kind::Submodule => {
                problems.push(format!("{} is a submodule, whose files are not in this commit", entry.path));
                continue;
            }
            Kind::Link => match end_of(entry, &by_path, |link| objects.small(link))? {
                Target::File(content) => content,
                Target::Nothing(why) => {
                    output::note(&format!("left out: {} ({why})", entry.path));
                    continue;
                }
                Target::Outside => {
                    problems.push(format!("{} is a link that leads out of the repository", entry.path));
                    continue;
                }
            },
        };
        if content.bytes > most_bytes {
            let (size, most) = (text::size(content.bytes), text::size(most_bytes));
            problems.push(format!("{} has {size}, and a file may have {most}", entry.path));
        } else if content.bytes < SMALL_BYTES && objects.small(content)?.starts_with(LFS_POINTER) {
            problems.push(format!("{} is in Git LFS, and this commit has only a pointer to it", entry.path));
        }
        wanted.push((entry, content));
    }
    problems.extend(too_many(&wanted.iter().map(|(entry, _)| &*entry.path).collect::<Vec<_>>()));
    let total = wanted.iter().map(|(_, content)| content.bytes).fold(0, u64::saturating_add);
    if total > MAX_UPLOAD_BYTES {
        let (total, limit) = (text::size(total), text::size(MAX_UPLOAD_BYTES));
        problems.push(format!("the files have {total} together, and a submission may have {limit}"));
    }
    refuse(&problems)?;
    fs::create_dir_all(into).map_err(|error| Error::io(into, error))?;
    let mut files = Vec::new();
    for (entry, content) in wanted {
        let path = into.join(&content.id);
        if !path.exists() {
            let mut file = File::create(&path).map_err(|error| Error::io(&path, error))?;
            objects.copy(&content.id, &mut file)?;
        }
        files.push(LocalFile::named(path, &entry.path));
    }
    Ok(files)
}

/// Names the folder with most files if there are too many.
fn too_many(names: &[&str]) -> Option<String> {
    let count = names.len();
    let most = folder::fullest(names.iter().copied()).map(|(folder, inside)| {
        format!(". {inside} of them are in {folder}/: `git rm -r --cached {folder}` takes them out of the next commit")
    });
    (count > MAX_FILES).then(|| format!("{count} files are more than {MAX_FILES}{}", most.unwrap_or_default()))
}

fn refuse(problems: &[String]) -> Result<()> {
    let more = problems.len().saturating_sub(NAMED);
    let mut told = problems.iter().take(NAMED).map(String::as_str).collect::<Vec<_>>().join("; ");
    if more > 0 {
        let _ = write!(told, "; and {more} more");
    }
    if problems.is_empty() { Ok(()) } else { Err(Error::local_file(told)) }
}

/// Lists the files, links and submodules of a commit.
fn list(commit: &str) -> Result<Vec<Entry>> {
    let mut list = Command::new("git");
    list.args(["ls-tree", "-r", "-t", "-z", "--long", "--full-tree", commit]);
    list.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut git = list.spawn().map_err(|error| Error::io("git", error))?;
    let entries = git.stdout.take().map_or(Ok(Vec::new()), |listed| read_list(BufReader::new(listed)));
    if entries.is_err() {
        // An error means that it has ended.
        let _ = git.kill();
    }
    let ended = git.wait_with_output().map_err(|error| Error::io("git", error))?;
    if entries.is_ok() && !ended.status.success() {
        let why = String::from_utf8_lossy(&ended.stderr).trim().to_owned();
        return Err(Error::local_file(format!("the commit cannot be read: {why}")));
    }
    entries
}

/// Reads the output of `git ls-tree`, up to [`MAX_LISTED`] lines. Folders are counted and skipped.
fn read_list(mut listed: impl BufRead) -> Result<Vec<Entry>> {
    let (mut entries, mut line) = (Vec::new(), Vec::new());
    for _ in 0..=MAX_LISTED {
        line.clear();
        listed.by_ref().take(MAX_LINE_BYTES).read_until(0, &mut line).map_err(|error| Error::io("git", error))?;
        match line.pop() {
            None => return Ok(entries),
            Some(0) if line.starts_with(b"040000 ") => {}
            Some(0) => entries.push(read(&line)?),
            Some(_) => return Err(Error::local_file("the commit has a path of 4 KiB or more; shorten it")),
        }
    }
    let advice = folder::fullest(entries.iter().map(|entry| &*entry.path))
        .map(|(folder, _)| format!(". `git rm -r --cached {folder}` takes {folder}/ out of the next commit"));
    Err(Error::local_file(format!(
        "the commit has over {MAX_LISTED} files and folders, and a submission may have {MAX_FILES} files{}",
        advice.unwrap_or_default()
    )))
}

/// Reads `MODE TYPE ID SIZE<TAB>PATH`.
fn read(line: &[u8]) -> Result<Entry> {
    let Ok(line) = str::from_utf8(line) else {
        let name = String::from_utf8_lossy(line.rsplit(|byte| *byte == b'\t').next().unwrap_or(line)).into_owned();
        return Err(Error::local_file(format!("{name}: its name is not UTF-8; rename it")));
    };
    let entry = || {
        let (facts, path) = line.split_once('\t')?;
        let mut facts = facts.split_ascii_whitespace();
        let (mode, _, id, size) = (facts.next()?, facts.next()?, facts.next()?, facts.next()?);
        let kind = match mode {
            "120000" => Kind::Link,
            "160000" => Kind::Submodule,
            _ => Kind::File,
        };
        // A submodule has no size.
        Some(Entry { kind, id: id.into(), bytes: size.parse().unwrap_or(0), path: path.into() })
    };
    entry().ok_or_else(|| Error::local_file(format!("git lists a file in an unknown way: {line}")))
}

/// Follows a link through the list. `target` reads where one leads.
fn end_of<'a>(
    link: &'a Entry,
    entries: &BTreeMap<&str, &'a Entry>,
    mut target: impl FnMut(&Entry) -> Result<Vec<u8>>,
) -> Result<Target<'a>> {
    let mut link = link;
    for _ in 0..MOST_LINKS {
        let leads_to = String::from_utf8_lossy(&target(link)?).into_owned();
        let Some(path) = joined(&link.path, &leads_to) else { return Ok(Target::Outside) };
        match entries.get(&*path) {
            Some(entry) if entry.kind == Kind::File => return Ok(Target::File(entry)),
            Some(entry) if entry.kind == Kind::Link => link = entry,
            Some(_) => return Ok(Target::Nothing("a link to a submodule")),
            None if path.is_empty() || is_folder(entries, &path) => {
                return Ok(Target::Nothing("a link to a directory"));
            }
            None => return Ok(Target::Nothing("a broken link")),
        }
    }
    Ok(Target::Nothing("a link that leads to too many others"))
}

fn is_folder(entries: &BTreeMap<&str, &Entry>, path: &str) -> bool {
    let prefix = format!("{path}/");
    let mut after = entries.range::<str, _>((Bound::Included(&*prefix), Bound::Unbounded));
    after.next().is_some_and(|(name, _)| name.starts_with(&prefix))
}

/// Returns where a link at `path` leads in the repository; `None` if it leaves it.
fn joined(path: &str, target: &str) -> Option<String> {
    let mut parts: Vec<&str> = path.split('/').collect();
    parts.pop();
    if target.starts_with('/') {
        return None;
    }
    for part in target.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()?),
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}

/// The contents in the repository: `git cat-file --batch`.
struct Objects {
    git: Child,
    ids: ChildStdin,
    contents: BufReader<ChildStdout>,
}

impl Objects {
    fn open() -> Result<Self> {
        let mut cat = Command::new("git");
        cat.args(["cat-file", "--batch"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut git = cat.spawn().map_err(|error| Error::io("git", error))?;
        match (git.stdin.take(), git.stdout.take()) {
            (Some(ids), Some(contents)) => Ok(Self { git, ids, contents: BufReader::new(contents) }),
            _ => Err(Error::local_file("git has no input or output")),
        }
    }

    /// Copies the content with an id.
    fn copy(&mut self, id: &str, to: &mut impl Write) -> Result<()> {
        self.try_copy(id, to).map_err(|error| Error::io(id, error))
    }

    fn try_copy(&mut self, id: &str, to: &mut impl Write) -> io::Result<()> {
        writeln!(self.ids, "{id}")?;
        self.ids.flush()?;
        let mut head = String::new();
        self.contents.read_line(&mut head)?;
        let bytes = head.trim_end().rsplit(' ').next().and_then(|size| size.parse().ok());
        let bytes: u64 = bytes.ok_or_else(|| io::Error::other(format!("git answered {:?}", head.trim_end())))?;
        // A line feed ends the content.
        if io::copy(&mut (&mut self.contents).take(bytes), to)? < bytes || self.contents.read(&mut [0])? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }

    /// Reads the content of a small file or a link.
    fn small(&mut self, entry: &Entry) -> Result<Vec<u8>> {
        if entry.bytes > SMALL_BYTES {
            return Err(Error::local_file(format!("{} leads to a path that is too long", entry.path)));
        }
        let mut bytes = Vec::new();
        self.copy(&entry.id, &mut bytes)?;
        Ok(bytes)
    }
}

impl Drop for Objects {
    fn drop(&mut self) {
        // It only reads. An error means that it has ended.
        let _ = self.git.kill().and_then(|()| self.git.wait());
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn entry(kind: Kind, path: &str) -> Entry {
        Entry { kind, id: path.into(), bytes: 3, path: path.into() }
    }

    #[test]
    fn gits_list_is_read_with_any_name() {
        let line = b"100755 blob 3b18e512dba79e4c8300dd08aeb37f8e728b8dad      12\ta b/c\td";
        let file = read(line).unwrap();
        assert_eq!((file.kind, file.bytes, &*file.path), (Kind::File, 12, "a b/c\td"));
        assert_eq!(read(b"160000 commit 3b18       -\tlib").unwrap().kind, Kind::Submodule);
        assert!(read(b"100644 blob 3b18 1\t\xff.py").unwrap_err().to_string().contains("not UTF-8"));
        assert!(read(b"100644 blob").is_err());
    }

    #[test]
    fn a_link_counts_as_the_file_that_it_leads_to_and_none_leads_outside() {
        let entries = [
            entry(Kind::File, "data/a.csv"),
            entry(Kind::Link, "src/data"),
            entry(Kind::Link, "src/same"),
            entry(Kind::Link, "src/self"),
            entry(Kind::Submodule, "lib"),
        ];
        let by_path: BTreeMap<&str, &Entry> = entries.iter().map(|entry| (&*entry.path, entry)).collect();
        let end = |leads_to: &str| {
            let target = |link: &Entry| {
                let next = match &*link.path {
                    "src/same" => "./data",
                    "src/self" => "self",
                    _ => leads_to,
                };
                Ok(next.as_bytes().to_vec())
            };
            end_of(&entries[1], &by_path, target).unwrap()
        };
        assert_eq!(end("../data/a.csv"), Target::File(&entries[0]));
        for (leads_to, why) in [
            ("../data", "a link to a directory"),
            ("..", "a link to a directory"),
            ("../lib", "a link to a submodule"),
            ("gone", "a broken link"),
            ("same", "a link that leads to too many others"),
            ("self", "a link that leads to too many others"),
        ] {
            assert_eq!(end(leads_to), Target::Nothing(why), "{leads_to}");
        }
        for outside in ["/etc/passwd", "../../x", "../data/../../x"] {
            assert_eq!(end(outside), Target::Outside, "{outside}");
        }
    }

    #[test]
    fn problems_are_told_together_and_most_of_them_counted() {
        let problems: Vec<String> = (1..=7).map(|number| format!("{number} is wrong")).collect();
        let told = refuse(&problems).unwrap_err().to_string();
        assert!(told.starts_with("1 is wrong; 2 is wrong") && told.ends_with("; and 2 more"), "{told}");
        let names: Vec<String> = (0..=MAX_FILES).map(|number| format!("node_modules/{number}.js")).collect();
        let told = too_many(&names.iter().map(String::as_str).collect::<Vec<_>>()).unwrap();
        assert!(told.contains("`git rm -r --cached node_modules`"), "{told}");
        assert_eq!(too_many(&["a.py"]), None);
    }

    proptest! {
        #[test]
        fn no_link_leaves_the_repository(path in "[a-c](/[a-c]){0,3}", target in "/?(\\.\\.|\\.|[a-c]|)(/(\\.\\.|\\.|[a-c]|)){0,6}") {
            if let Some(path) = joined(&path, &target) {
                prop_assert!(!path.starts_with('/') && path.split('/').all(|part| part != ".." && part != "."));
            }
        }
    }

    #[test]
    fn listing_stops_at_limit() {
        let (folder, file) = ("040000 tree 3b18 -\tdata\0", "100644 blob 3b18 1\tdata/a\0");
        assert_eq!(read_list(format!("{folder}{file}").as_bytes()).unwrap().len(), 1);
        for line in [folder, file] {
            let listed = line.repeat(2 * MAX_LISTED);
            let mut unread = listed.as_bytes();
            let error = read_list(&mut unread).unwrap_err().to_string();
            assert!(error.contains("may have 500 files"), "{error}");
            assert_eq!(unread.len(), line.len() * (MAX_LISTED - 1));
        }
    }
}
