//! Detects and unpacks tar archives, plain or gzipped, as written by GNU tar, macOS and Windows.

use std::cell::Cell;
use std::fs::{self, File};
use std::io::{self, BufReader, Read, Seek as _};
use std::path::Path;

use flate2::read::MultiGzDecoder;
use lectern_base::file_kind::Junk;
use tar::{Archive, Entry, EntryType};

use crate::files::safe_filename::LocalNames;
use crate::files::zip_file;
use crate::session::{Error, Result, output};
use crate::text;

const BLOCK: usize = 512;
/// The maximum uncompressed size of an archive.
const MAX_BYTES: u64 = 2 << 30;
/// The maximum number of entries in an archive. The limit is higher than the number of files that any assignment
/// accepts.
const MAX_ENTRIES: usize = 20_000;
/// The largest size of an entry's headers, which include long names.
const MAX_HEADER_BYTES: u64 = 1 << 20;

/// Returns true if the file's content looks like a tar archive.
pub fn is_tar(path: &Path) -> bool {
    let mut block = [0; BLOCK];
    open(path).and_then(|mut archive| archive.read_exact(&mut block)).is_ok() && block[257..].starts_with(b"ustar")
}

fn open(path: &Path) -> io::Result<Box<dyn Read>> {
    let (mut file, mut magic) = (File::open(path)?, [0; 2]);
    file.read_exact(&mut magic)?;
    file.rewind()?;
    Ok(if magic == [0x1f, 0x8b] { Box::new(MultiGzDecoder::new(file)) } else { Box::new(BufReader::new(file)) })
}

/// Unpacks an archive into a folder. Never writes outside the folder, and skips `.git` and symbolic links. Fails if the
/// archive is truncated.
pub fn unpack(path: &Path, into: &Path) -> Result<()> {
    open(path).and_then(|archive| unpack_entries(archive.take(MAX_BYTES), into)).map_err(|error| {
        let reason = match error.kind() {
            io::ErrorKind::UnexpectedEof => "it is incomplete".into(),
            io::ErrorKind::StorageFull => "it is too large".into(),
            _ => text::clean(&error.to_string()),
        };
        Error::local_file(format!("the archive cannot be unpacked: {reason}"))
    })
}

fn unpack_entries(mut reader: impl Read, into: &Path) -> io::Result<()> {
    let limit = Cell::new(MAX_HEADER_BYTES);
    let mut archive = Archive::new(StrictReader { inner: &mut reader, limit: &limit });
    let mut names = LocalNames::default();
    for (index, entry) in archive.entries()?.enumerate() {
        if index == MAX_ENTRIES {
            return Err(io::Error::other(format!("it has more than {MAX_ENTRIES} entries")));
        }
        // The parser's own errors have the kind `Other`.
        let mut entry = entry.map_err(|error| if error.kind() == io::ErrorKind::Other { damaged() } else { error })?;
        // A sparse file takes up fewer bytes in the archive than its unpacked size.
        let stored_bytes = entry.header().entry_size()?.min(entry.size());
        if entry.raw_file_position().saturating_add(stored_bytes) >= MAX_BYTES {
            return Err(io::Error::other("it unpacks to over 2 GiB"));
        }
        // Allow for this entry's content and the next entry's headers.
        limit.set(stored_bytes.saturating_add(MAX_HEADER_BYTES));
        write_entry(&mut entry, into, &mut names)?;
    }
    // Read to the end of the stream, so that gzip verifies its trailing checksum.
    io::copy(&mut reader, &mut io::sink()).map(drop)
}

fn write_entry(entry: &mut Entry<'_, impl Read>, into: &Path, names: &mut LocalNames) -> io::Result<()> {
    let kind = entry.header().entry_type();
    let name = zip_file::decode_entry_name(&entry.path_bytes());
    let is_directory = kind.is_dir() || name.ends_with('/');
    let is_git_metadata = name.split('/').any(|part| part == ".git");
    if is_directory || is_git_metadata || kind.is_pax_global_extensions() || Junk::System.matches(&name) {
        return Ok(());
    }
    let mut local_path = |name: &str| into.join(names.choose(name));
    let path = local_path(&name);
    fs::create_dir_all(path.parent().unwrap_or(into))?;
    match kind {
        EntryType::Regular | EntryType::Continuous => {
            io::copy(entry, &mut File::create(&path)?)?;
            if entry.header().mode().is_ok_and(|mode| mode & 0o100 != 0) {
                lectern_client::make_executable(&path).map_err(io::Error::other)?;
            }
            Ok(())
        }
        EntryType::Link => {
            let target = zip_file::decode_entry_name(&entry.link_name_bytes().unwrap_or_default());
            fs::hard_link(local_path(&target), &path)
        }
        _ => {
            output::note(&format!("left out: {} (not a regular file)", text::clean(&name)));
            Ok(())
        }
    }
}

fn damaged() -> io::Error {
    io::Error::other("it is damaged")
}

/// A reader that returns an error when it reaches the end of its input, or when it has read `limit` bytes.
///
/// The first error is needed because the `tar` crate accepts an archive that is cut off between two entries. The limit
/// is needed because the crate reads file names of any length into memory.
struct StrictReader<'a, R> {
    inner: R,
    limit: &'a Cell<u64>,
}

impl<R: Read> Read for StrictReader<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        if count == 0 && !buffer.is_empty() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.limit.set(self.limit.get().checked_sub(count as u64).ok_or_else(damaged)?);
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    /// Creates a test archive with the system's tar. The archive contains a file with a long path, and that path is
    /// returned.
    fn pack(root: &Path, options: &[&str]) -> String {
        let long = format!("{}/{}.py", "ü".repeat(40), "n".repeat(60));
        let work = root.join("work");
        fs::create_dir_all(work.join(&long).parent().unwrap()).unwrap();
        fs::write(work.join(&long), "x".repeat(700)).unwrap();
        fs::write(work.join("a.py"), "print(1)").unwrap();
        fs::hard_link(work.join("a.py"), work.join("b.py")).unwrap();
        fs::write(work.join("._a.py"), "of the Finder").unwrap();
        fs::write(work.join(".git"), "gitdir: elsewhere").unwrap();
        std::os::unix::fs::symlink("a.py", work.join("link")).unwrap();
        let mut tar = Command::new("tar");
        tar.args(["-cf", "archive", "-C", "work"]).args(options).arg(".").current_dir(root);
        assert!(tar.status().unwrap().success());
        long
    }

    /// Long names and hard links are preserved. Symbolic links, `.git` and macOS metadata are skipped.
    #[test]
    fn unpacks_gnu_pax_and_ustar() {
        for options in [&["--format=gnu"][..], &["--format=pax", "--gzip"], &["--format=ustar"]] {
            let root = tempfile::tempdir().unwrap();
            let (long, archive, out) =
                (pack(root.path(), options), root.path().join("archive"), root.path().join("out"));
            assert!(is_tar(&archive) && !is_tar(&root.path().join("work").join(&long)));
            unpack(&archive, &out).unwrap();
            assert_eq!(fs::read(out.join(&long)).unwrap().len(), 700, "{options:?}");
            assert_eq!(["a.py", "b.py"].map(|name| fs::read_to_string(out.join(name)).unwrap()), ["print(1)"; 2]);
            assert_eq!(fs::read_dir(&out).unwrap().count(), 3, "{options:?}");
        }
    }

    #[test]
    fn rejects_truncated_or_corrupt_archive() {
        let root = tempfile::tempdir().unwrap();
        pack(root.path(), &[]);
        let (archive, whole) = (root.path().join("archive"), fs::read(root.path().join("archive")).unwrap());
        let end = (whole.iter().rposition(|byte| *byte != 0).unwrap() + 1).next_multiple_of(BLOCK);
        let mut damaged = whole.clone();
        damaged[0] ^= 1;
        let cut = (1..=end / 256).map(|part| (&whole[..part * 256], "incomplete"));
        for (number, (bytes, why)) in cut.chain([(&*damaged, "damaged")]).enumerate() {
            fs::write(&archive, bytes).unwrap();
            let error = unpack(&archive, &root.path().join(number.to_string())).unwrap_err().to_string();
            assert!(error.contains(why), "{} bytes: {error}", bytes.len());
        }
    }

    /// Returns an archive with one file.
    fn archive_of(name: &str, content: &[u8]) -> Vec<u8> {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        let mut builder = tar::Builder::new(Vec::new());
        builder.append_data(&mut header, name, content).unwrap();
        builder.into_inner().unwrap()
    }

    #[test]
    fn header_limit_does_not_apply_to_file_content() {
        let out = tempfile::tempdir().unwrap();
        unpack_entries(&*archive_of("large", &vec![1; 3 << 20]), out.path()).unwrap();
        assert_eq!(fs::metadata(out.path().join("large")).unwrap().len(), 3 << 20);
    }

    #[test]
    fn oversized_name_is_refused() {
        let out = tempfile::tempdir().unwrap();
        let error = unpack_entries(&*archive_of(&"n".repeat(2 << 20), b""), out.path()).unwrap_err();
        assert_eq!(error.to_string(), "it is damaged");
    }

    #[test]
    fn nothing_is_written_outside_the_folder() {
        let root = tempfile::tempdir().unwrap();
        pack(root.path(), &["--absolute-names", "--transform=s,^./,../,"]);
        unpack(&root.path().join("archive"), &root.path().join("out")).unwrap();
        assert!(root.path().join("out/a.py").exists() && !root.path().join("a.py").exists());
    }

    #[test]
    fn rejects_entry_whose_header_declares_huge_size() {
        let mut header = [0; BLOCK];
        header[0] = b'a';
        header[124..135].copy_from_slice(format!("{MAX_BYTES:011o}").as_bytes());
        let sum = header.iter().map(|byte| u32::from(*byte)).sum::<u32>() + 8 * u32::from(b' ');
        header[148..154].copy_from_slice(format!("{sum:06o}").as_bytes());
        let root = tempfile::tempdir().unwrap();
        assert_eq!(unpack_entries(&header[..], root.path()).unwrap_err().to_string(), "it unpacks to over 2 GiB");
    }
}
