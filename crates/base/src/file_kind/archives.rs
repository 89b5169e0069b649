//! Looks inside the archives that students could unpack.

use std::io::{Cursor, Read};

use flate2::read::MultiGzDecoder;
use zip::ZipArchive;

use crate::file_kind::{Junk, needs_content};

/// How many archives may be inside each other.
const MAX_DEPTH: usize = 3;
/// A larger file in an archive is data, so only its start is read.
const MAX_FILE_BYTES: u64 = 32 << 20;
/// Once this much has been unpacked, only names are read.
const MAX_TOTAL_BYTES: u64 = 512 << 20;
/// Even the names in a tar file can be reached only by unpacking it. The apps unpack no larger one.
const MAX_TAR_BYTES: u64 = 2 << 30;

#[derive(Clone, Copy)]
enum Format {
    Zip,
    Tar,
    TarGz,
}

impl Format {
    fn of(path: &str) -> Option<Self> {
        let lower = path.to_lowercase();
        let endings = [(".zip", Self::Zip), (".tar", Self::Tar), (".tar.gz", Self::TarGz), (".tgz", Self::TarGz)];
        endings.into_iter().find(|(ending, _)| lower.ends_with(ending)).map(|(_, format)| format)
    }
}

/// Returns true if [`walk`] looks inside a file with this name.
pub fn is_archive(path: &str) -> bool {
    Format::of(path).is_some()
}

/// Calls `visit` with a file's path and content, and then with those of each file inside it, such as
/// `lab.zip/src/main.c`. The content is empty where [`needs_content`] is false. A damaged archive ends at the damage.
pub fn walk(path: &str, content: &[u8], visit: &mut dyn FnMut(&str, &[u8])) {
    Walker { visit, remaining_bytes: MAX_TOTAL_BYTES }.file(path, content, 0);
}

struct Walker<'a> {
    visit: &'a mut dyn FnMut(&str, &[u8]),
    remaining_bytes: u64,
}

impl Walker<'_> {
    fn file(&mut self, path: &str, content: &[u8], depth: usize) {
        (self.visit)(path, content);
        if depth == MAX_DEPTH {
            return;
        }
        match Format::of(path) {
            Some(Format::Zip) => self.zip(path, content, depth),
            Some(Format::Tar) => self.tar(path, content, depth),
            Some(Format::TarGz) => self.tar(path, MultiGzDecoder::new(content), depth),
            None => {}
        }
    }

    fn zip(&mut self, path: &str, content: &[u8], depth: usize) {
        let Ok(mut archive) = ZipArchive::new(Cursor::new(content)) else { return };
        for index in 0..archive.len() {
            let Ok(name) = archive.by_index_raw(index).map(|entry| entry.name_raw().to_vec()) else { continue };
            match archive.by_index(index) {
                Ok(entry) => self.entry(path, &name, entry, depth),
                // A file with a password still has a name.
                Err(_) => self.entry(path, &name, std::io::empty(), depth),
            }
        }
    }

    fn tar(&mut self, path: &str, content: impl Read, depth: usize) {
        let mut archive = tar::Archive::new(content.take(MAX_TAR_BYTES));
        for entry in archive.entries().into_iter().flatten().map_while(Result::ok) {
            if entry.header().entry_type().is_file() {
                let name = entry.path_bytes().into_owned();
                self.entry(path, &name, entry, depth);
            }
        }
    }

    fn entry(&mut self, archive: &str, name: &[u8], entry: impl Read, depth: usize) {
        let name = String::from_utf8_lossy(name).replace('\\', "/");
        if name.ends_with('/') || Junk::System.matches(&name) {
            return;
        }

        let path = format!("{archive}/{}", name.trim_start_matches("./"));
        let mut content = Vec::new();
        if needs_content(&path) {
            // After an error, `content` has what students could unpack too.
            let _ = entry.take(MAX_FILE_BYTES.min(self.remaining_bytes)).read_to_end(&mut content);
            self.remaining_bytes -= content.len() as u64;
        }
        self.file(&path, &content, depth + 1);
    }
}
