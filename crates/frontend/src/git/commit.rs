//! Exports the files of a commit to disk for submission.
//!
//! The exported files are named after their git object ids, and symlinks are resolved within the commit's tree. Paths
//! from the commit are never passed to the file system, so a malicious commit can't cause reads or writes elsewhere on
//! disk.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read as _, Write};
use std::ops::Bound;
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use lectern_client::{LocalFile, make_executable};
use lectern_proto::{MAX_FILES, MAX_UPLOAD_BYTES};

use crate::features::coursework::folder;
use crate::session::{Error, Result, output};
use crate::text;

/// The size limit for symlink targets and Git LFS pointers, which are read into memory.
const MAX_SMALL_BLOB_BYTES: u64 = 4096;
/// The longest chain of symlinks that is followed.
const MAX_LINK_DEPTH: usize = 8;
/// The maximum number of files and folders that are listed. A commit with only a few git objects can expand to billions
/// of files.
const MAX_LISTED: usize = 20_000;
/// The maximum length of a line of `git ls-tree` output.
const MAX_LINE_BYTES: u64 = 4096;
/// The maximum number of problems or files that a message lists.
const MAX_LISTED_ITEMS: usize = 5;
/// The first bytes of a Git LFS pointer file.
const LFS_POINTER: &[u8] = b"version https://git-lfs.github.com/spec/";

/// An entry in the output of `git ls-tree`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    kind: Kind,
    /// The git object id.
    id: String,
    bytes: u64,
    executable: bool,
    path: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    File,
    Link,
    Submodule,
}

/// The result of resolving a symlink.
#[derive(Debug, PartialEq, Eq)]
enum Target<'a> {
    File(&'a Entry),
    /// The link doesn't resolve to a file and is skipped. Holds the reason, which is shown to the user.
    Skipped(&'static str),
    Outside,
}

/// Writes the files of a commit to the directory `into`. Fails without writing anything if any file can't be submitted.
///
/// Returns the written files, and the paths of those that `is_wanted` rejected.
pub fn files(
    commit: &str,
    into: &Path,
    max_file_bytes: u64,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<(Vec<LocalFile>, Vec<String>)> {
    let entries = list_tree(commit)?;
    let (candidates, rejected): (Vec<&Entry>, Vec<&Entry>) =
        entries.iter().partition(|entry| entry.kind == Kind::Submodule || is_wanted(&entry.path));
    let regular: Vec<&str> =
        candidates.iter().filter(|entry| entry.kind == Kind::File).map(|entry| &*entry.path).collect();
    fail_on_problems(check_file_count(&regular).as_slice())?;
    let mut objects = ObjectReader::open()?;
    let by_path: BTreeMap<&str, &Entry> = entries.iter().map(|entry| (&*entry.path, entry)).collect();
    let (mut wanted, mut problems) = (Vec::new(), Vec::new());
    for entry in candidates {
        let content = match entry.kind {
            Kind::File => entry,
            Kind::Submodule => {
                problems.push(format!(
                    "{} is a submodule, whose files are not in this commit; commit them as ordinary files",
                    entry.path
                ));
                continue;
            }
            Kind::Link => match resolve_link(entry, &by_path, |link| objects.read_small(link))? {
                Target::File(content) => content,
                Target::Skipped(why) => {
                    output::note(&format!("left out: {} ({why})", entry.path));
                    continue;
                }
                Target::Outside => {
                    problems.push(format!(
                        "{} is a link that leads out of the repository; untrack it with `git rm --cached`",
                        entry.path
                    ));
                    continue;
                }
            },
        };
        if content.bytes > max_file_bytes {
            let (size, limit) = (text::size(content.bytes), text::size(max_file_bytes));
            problems.push(format!("{} has {size}, and a file may have {limit}", entry.path));
        } else if content.bytes < MAX_SMALL_BLOB_BYTES && objects.read_small(content)?.starts_with(LFS_POINTER) {
            problems.push(format!("{} is in Git LFS, and this commit has only a pointer to it", entry.path));
        }
        wanted.push((entry, content));
    }
    problems.extend(check_file_count(&wanted.iter().map(|(entry, _)| &*entry.path).collect::<Vec<_>>()));
    let total = wanted.iter().map(|(_, content)| content.bytes).fold(0, u64::saturating_add);
    if total > MAX_UPLOAD_BYTES {
        let (total, limit) = (text::size(total), text::size(MAX_UPLOAD_BYTES));
        problems.push(format!("the files have {total} together, and a submission may have {limit}"));
    }
    fail_on_problems(&problems)?;
    fs::create_dir_all(into).map_err(|error| Error::io(into, error))?;
    let mut files = Vec::new();
    for (entry, content) in wanted {
        let path = into.join(format!("{}{}", content.id, if content.executable { "x" } else { "" }));
        if !path.exists() {
            let mut file = File::create(&path).map_err(|error| Error::io(&path, error))?;
            objects.copy(&content.id, &mut file)?;
            if content.executable {
                make_executable(&path)?;
            }
        }
        files.push(LocalFile::named(path, &entry.path));
    }
    Ok((files, rejected.into_iter().map(|entry| entry.path.clone()).collect()))
}

/// Returns an error message if there are too many files. The message suggests removing the directory with the most
/// files.
fn check_file_count(names: &[&str]) -> Option<String> {
    let count = names.len();
    let hint = folder::largest_folder(names.iter().copied()).map(|(folder, inside)| {
        format!(". {inside} of them are in {folder}/: `git rm -r --cached {folder}` takes them out of the next commit")
    });
    (count > MAX_FILES).then(|| format!("{count} files are more than {MAX_FILES}{}", hint.unwrap_or_default()))
}

fn fail_on_problems(problems: &[String]) -> Result<()> {
    if problems.is_empty() { Ok(()) } else { Err(Error::local_file(summarize(problems, "; "))) }
}

/// Joins the first few items, and counts the rest.
pub fn summarize(items: &[String], separator: &str) -> String {
    let (listed, rest) = items.split_at(items.len().min(MAX_LISTED_ITEMS));
    let listed = listed.join(separator);
    if rest.is_empty() { listed } else { format!("{listed}{separator}and {} more", rest.len()) }
}

/// Lists the files, symlinks and submodules of a commit.
fn list_tree(commit: &str) -> Result<Vec<Entry>> {
    let mut list = Command::new("git");
    list.args(["ls-tree", "-r", "-t", "-z", "--long", "--full-tree", commit]);
    list.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut git = list.spawn().map_err(|error| Error::io("git", error))?;
    let entries = git.stdout.take().map_or(Ok(Vec::new()), |listed| read_list(BufReader::new(listed)));
    if entries.is_err() {
        // If `kill` fails, git has already exited.
        let _ = git.kill();
    }
    let ended = git.wait_with_output().map_err(|error| Error::io("git", error))?;
    if entries.is_ok() && !ended.status.success() {
        let why = String::from_utf8_lossy(&ended.stderr).trim().to_owned();
        return Err(Error::environment(format!("the commit cannot be read: {why}")));
    }
    entries
}

/// Reads up to [`MAX_LISTED`] lines of `git ls-tree` output. Folders count toward that limit, but are not returned.
fn read_list(mut listed: impl BufRead) -> Result<Vec<Entry>> {
    let (mut entries, mut line) = (Vec::new(), Vec::new());
    for _ in 0..=MAX_LISTED {
        line.clear();
        listed.by_ref().take(MAX_LINE_BYTES).read_until(0, &mut line).map_err(|error| Error::io("git", error))?;
        match line.pop() {
            None => return Ok(entries),
            Some(0) if line.starts_with(b"040000 ") => {}
            Some(0) => entries.push(parse_entry(&line)?),
            Some(_) => return Err(Error::local_file("the commit has a path of 4 KiB or more; shorten it")),
        }
    }
    let advice = folder::largest_folder(entries.iter().map(|entry| &*entry.path))
        .map(|(folder, _)| format!(". `git rm -r --cached {folder}` takes {folder}/ out of the next commit"));
    Err(Error::local_file(format!(
        "the commit has over {MAX_LISTED} files and folders, and a submission may have {MAX_FILES} files{}",
        advice.unwrap_or_default()
    )))
}

/// Parses a line of `git ls-tree` output: `MODE TYPE ID SIZE<TAB>PATH`.
fn parse_entry(line: &[u8]) -> Result<Entry> {
    let Ok(line) = str::from_utf8(line) else {
        let name = String::from_utf8_lossy(line.rsplit(|byte| *byte == b'\t').next().unwrap_or(line)).into_owned();
        return Err(Error::local_file(format!("{name}: its name is not UTF-8; rename it")));
    };
    let entry = || {
        let (fields, path) = line.split_once('\t')?;
        let mut fields = fields.split_ascii_whitespace();
        let (mode, _, id, size) = (fields.next()?, fields.next()?, fields.next()?, fields.next()?);
        let kind = match mode {
            "120000" => Kind::Link,
            "160000" => Kind::Submodule,
            _ => Kind::File,
        };
        // A submodule has no size.
        Some(Entry {
            kind,
            id: id.into(),
            bytes: size.parse().unwrap_or(0),
            executable: mode == "100755",
            path: path.into(),
        })
    };
    entry().ok_or_else(|| Error::environment(format!("git lists a file in an unknown way: {line}")))
}

/// Resolves a symlink within the commit's tree. `read_link` returns the target path of a symlink entry.
fn resolve_link<'a>(
    link: &'a Entry,
    entries: &BTreeMap<&str, &'a Entry>,
    mut read_link: impl FnMut(&Entry) -> Result<Vec<u8>>,
) -> Result<Target<'a>> {
    let mut link = link;
    for _ in 0..MAX_LINK_DEPTH {
        let leads_to = String::from_utf8_lossy(&read_link(link)?).into_owned();
        let Some(path) = resolve_path(&link.path, &leads_to) else { return Ok(Target::Outside) };
        match entries.get(&*path) {
            Some(entry) if entry.kind == Kind::File => return Ok(Target::File(entry)),
            Some(entry) if entry.kind == Kind::Link => link = entry,
            Some(_) => return Ok(Target::Skipped("a link to a submodule")),
            None if path.is_empty() || is_folder(entries, &path) => {
                return Ok(Target::Skipped("a link to a directory"));
            }
            None => return Ok(Target::Skipped("a broken link")),
        }
    }
    Ok(Target::Skipped("a link that leads to too many others"))
}

fn is_folder(entries: &BTreeMap<&str, &Entry>, path: &str) -> bool {
    let prefix = format!("{path}/");
    let mut after = entries.range::<str, _>((Bound::Included(&*prefix), Bound::Unbounded));
    after.next().is_some_and(|(name, _)| name.starts_with(&prefix))
}

/// Resolves `target` relative to the symlink at `path`. Returns `None` if the result is outside the repository.
fn resolve_path(path: &str, target: &str) -> Option<String> {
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

/// Reads objects from the repository through a `git cat-file --batch` process.
struct ObjectReader {
    git: Child,
    ids: ChildStdin,
    contents: BufReader<ChildStdout>,
}

impl ObjectReader {
    fn open() -> Result<Self> {
        let mut cat = Command::new("git");
        cat.args(["cat-file", "--batch"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut git = cat.spawn().map_err(|error| Error::io("git", error))?;
        match (git.stdin.take(), git.stdout.take()) {
            (Some(ids), Some(contents)) => Ok(Self { git, ids, contents: BufReader::new(contents) }),
            _ => Err(Error::environment("git has no input or output")),
        }
    }

    /// Writes the content of object `id` to `to`.
    fn copy(&mut self, id: &str, to: &mut impl Write) -> Result<()> {
        self.try_copy(id, to).map_err(|error| Error::io(id, error))
    }

    fn try_copy(&mut self, id: &str, to: &mut impl Write) -> io::Result<()> {
        writeln!(self.ids, "{id}")?;
        self.ids.flush()?;
        let mut header = String::new();
        self.contents.read_line(&mut header)?;
        let bytes = header.trim_end().rsplit(' ').next().and_then(|size| size.parse().ok());
        let bytes: u64 = bytes.ok_or_else(|| io::Error::other(format!("git answered {:?}", header.trim_end())))?;
        // Git writes a newline after the content. Consume it too.
        if io::copy(&mut (&mut self.contents).take(bytes), to)? < bytes || self.contents.read(&mut [0])? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }

    /// Reads a small file or a symlink target into memory.
    fn read_small(&mut self, entry: &Entry) -> Result<Vec<u8>> {
        if entry.bytes > MAX_SMALL_BLOB_BYTES {
            return Err(Error::local_file(format!("{} leads to a path that is too long", entry.path)));
        }
        let mut bytes = Vec::new();
        self.copy(&entry.id, &mut bytes)?;
        Ok(bytes)
    }
}

impl Drop for ObjectReader {
    fn drop(&mut self) {
        // The git process only reads data, so killing it is safe. An error means that the process has already exited.
        let _ = self.git.kill().and_then(|()| self.git.wait());
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn entry(kind: Kind, path: &str) -> Entry {
        Entry { kind, id: path.into(), bytes: 3, executable: false, path: path.into() }
    }

    #[test]
    fn parses_ls_tree_entries() {
        let line = b"100755 blob 3b18e512dba79e4c8300dd08aeb37f8e728b8dad      12\ta b/c\td";
        let file = parse_entry(line).unwrap();
        assert_eq!((file.kind, file.bytes, &*file.path), (Kind::File, 12, "a b/c\td"));
        assert!(file.executable);
        assert_eq!(parse_entry(b"160000 commit 3b18       -\tlib").unwrap().kind, Kind::Submodule);
        assert!(parse_entry(b"100644 blob 3b18 1\t\xff.py").unwrap_err().to_string().contains("not UTF-8"));
        assert!(parse_entry(b"100644 blob").is_err());
    }

    #[test]
    fn resolves_symlinks_only_within_repository() {
        let entries = [
            entry(Kind::File, "data/a.csv"),
            entry(Kind::Link, "src/data"),
            entry(Kind::Link, "src/same"),
            entry(Kind::Link, "src/self"),
            entry(Kind::Submodule, "lib"),
        ];
        let by_path: BTreeMap<&str, &Entry> = entries.iter().map(|entry| (&*entry.path, entry)).collect();
        let resolve = |leads_to: &str| {
            let target = |link: &Entry| {
                let next = match &*link.path {
                    "src/same" => "./data",
                    "src/self" => "self",
                    _ => leads_to,
                };
                Ok(next.as_bytes().to_vec())
            };
            resolve_link(&entries[1], &by_path, target).unwrap()
        };
        assert_eq!(resolve("../data/a.csv"), Target::File(&entries[0]));
        for (leads_to, why) in [
            ("../data", "a link to a directory"),
            ("..", "a link to a directory"),
            ("../lib", "a link to a submodule"),
            ("gone", "a broken link"),
            ("same", "a link that leads to too many others"),
            ("self", "a link that leads to too many others"),
        ] {
            assert_eq!(resolve(leads_to), Target::Skipped(why), "{leads_to}");
        }
        for outside in ["/etc/passwd", "../../x", "../data/../../x"] {
            assert_eq!(resolve(outside), Target::Outside, "{outside}");
        }
    }

    #[test]
    fn summarises_problems_in_one_error() {
        let problems: Vec<String> = (1..=7).map(|number| format!("{number} is wrong")).collect();
        let message = fail_on_problems(&problems).unwrap_err().to_string();
        assert!(message.starts_with("1 is wrong; 2 is wrong") && message.ends_with("; and 2 more"), "{message}");
        let names: Vec<String> = (0..=MAX_FILES).map(|number| format!("node_modules/{number}.js")).collect();
        let message = check_file_count(&names.iter().map(String::as_str).collect::<Vec<_>>()).unwrap();
        assert!(message.contains("`git rm -r --cached node_modules`"), "{message}");
        assert_eq!(check_file_count(&["a.py"]), None);
    }

    proptest! {
        #[test]
        fn resolved_paths_stay_inside_repository(path in "[a-c](/[a-c]){0,3}", target in "/?(\\.\\.|\\.|[a-c]|)(/(\\.\\.|\\.|[a-c]|)){0,6}") {
            if let Some(path) = resolve_path(&path, &target) {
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
