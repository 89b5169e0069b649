//! Tells a student's own files from those that came with the assignment.

use std::collections::BTreeSet;

use lectern_client::SmallFiles;
use lectern_frontend::features::coursework::{assignment, transfer};
use lectern_frontend::files::zip_file::is_zip;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::{PUBLIC_TESTS, v1};

use crate::autograding::bundles;

/// A larger archive holds data, and isn't worth a download just to list it.
const MAX_ARCHIVE_BYTES: u64 = 16 << 20;
/// A larger file is no source code, so its line endings don't matter.
const MAX_TEXT_BYTES: u64 = 1 << 20;

/// The files that students were given.
#[derive(Debug, Default)]
pub struct Handouts {
    /// The hexadecimal digests of the files, including those inside archives.
    digests: BTreeSet<String>,
    /// The starter files and the public tests.
    files: Vec<v1::FileRef>,
    /// The archive of the public tests.
    pub public_tests: Option<v1::FileRef>,
}

impl Handouts {
    /// Looks up an assignment's starter files and public tests.
    pub async fn of(hw: &AssignmentRef, session: &Session) -> Result<Self> {
        let found = assignment::get(hw, session).await?;
        let mut handouts = Self::default();
        if found.has_checker {
            let files = session.call(hw.request::<v1::GetCheckerRequest>()).await?.checker.unwrap_or_default().files;
            handouts.public_tests = files.into_iter().find(|file| file.name == PUBLIC_TESTS);
        }

        let mut files = found.attachments;
        files.extend(handouts.public_tests.clone());
        for file in &files {
            handouts.add(file);
            if is_archive(file) {
                match bundles::list(file, session).await {
                    Ok(inside) => handouts.digests.extend(inside.into_iter().map(|it| it.digest)),
                    Err(error) if error.is_transient() => return Err(error),
                    // Students couldn't unpack a damaged archive either.
                    Err(_) => {}
                }
            }
        }
        handouts.files = files;
        Ok(handouts)
    }

    /// Downloads the handouts and `materials`, to recognise copies whose line endings git or an editor has converted.
    pub async fn ignore_line_endings(&mut self, materials: &[v1::FileRef], session: &Session) -> Result<()> {
        let mut files = self.files.clone();
        files.extend_from_slice(materials);
        files.retain(|file| is_archive(file) || file.size <= MAX_TEXT_BYTES);

        let mut small_files = SmallFiles::new(session.client(), &files);
        for file in &files {
            let bytes = match small_files.get(file).await {
                Some(bytes) => bytes,
                None => transfer::download_bytes(file, session).await?,
            };

            if is_archive(file) {
                // Students couldn't unpack a damaged archive either.
                let _ = bundles::unpack(&bytes, |_, content| {
                    self.add_text(content);
                    Ok(())
                });
            } else {
                self.add_text(&bytes);
            }
        }
        Ok(())
    }

    /// Counts a text as handed out, both with LF and with CRLF.
    fn add_text(&mut self, content: &[u8]) {
        for ending in ["\n", "\r\n"] {
            let mut hasher = blake3::Hasher::new();
            for line in content.split_inclusive(|byte| *byte == b'\n') {
                if let Some(line) = line.strip_suffix(b"\n") {
                    hasher.update(line.strip_suffix(b"\r").unwrap_or(line));
                    hasher.update(ending.as_bytes());
                } else {
                    hasher.update(line);
                }
            }
            self.digests.insert(hasher.finalize().to_hex().to_string());
        }
    }

    /// Counts another file as handed out.
    pub fn add(&mut self, file: &v1::FileRef) {
        self.digests.insert(text::hex(&file.digest));
    }

    /// Returns true if a submitted file is an unchanged copy of a handout, under any name.
    pub fn has(&self, file: &v1::FileRef) -> bool {
        self.digests.contains(&text::hex(&file.digest))
    }
}

/// Returns true if the files inside this one count as handouts.
fn is_archive(file: &v1::FileRef) -> bool {
    file.name == PUBLIC_TESTS || (is_zip(&file.name) && file.size <= MAX_ARCHIVE_BYTES)
}

/// Returns true for the files that tools write, such as `.gitignore`, `.idea/misc.xml` and `Main.class`.
pub fn is_from_tool(path: &str) -> bool {
    const WRAPPERS: [&str; 4] = ["gradlew", "gradlew.bat", "mvnw", "mvnw.cmd"];
    let extension = path.rsplit_once('.').map_or("", |(_, extension)| extension);
    matches!(extension, "iml" | "jar" | "lock")
        || path.split('/').any(|name| name.starts_with('.') || name == "target" || WRAPPERS.contains(&name))
        || lectern_base::file_kind::is_clutter(path)
        || lectern_base::file_kind::is_leftover(path)
}

/// Sorts a submission's files for a grader: the student's own work comes first.
pub fn own_work_first(files: &mut [v1::FileRef], handouts: &Handouts) {
    files.sort_by_cached_key(|file| (handouts.has(file), is_from_tool(&file.name)));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn converted_line_endings_are_no_change() {
        let file = |content: &str| v1::FileRef {
            digest: blake3::hash(content.as_bytes()).as_bytes().to_vec(),
            ..Default::default()
        };

        for given in ["a\nb\nc", "a\r\nb\r\nc", "a\r\nb\nc"] {
            let mut handouts = Handouts::default();
            handouts.add_text(given.as_bytes());

            assert!(handouts.has(&file("a\nb\nc")));
            assert!(handouts.has(&file("a\r\nb\r\nc")));
            assert!(!handouts.has(&file("a\r\nb\r\nd")));
        }
    }

    #[test]
    fn changed_files_come_first() {
        let file = |name: &str| v1::FileRef { name: name.into(), digest: name.into(), ..Default::default() };
        let mut handouts = Handouts::default();
        handouts.add(&file("pom.xml"));

        let mut files = [".gitignore", "lib/a.jar", "pom.xml", "src/Square.java"].map(file);
        own_work_first(&mut files, &handouts);
        assert_eq!(files.map(|it| it.name), ["src/Square.java", ".gitignore", "lib/a.jar", "pom.xml"]);
    }
}
