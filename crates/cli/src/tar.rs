//! Tar archives, with or without gzip, as GNU tar, macOS and Windows write them: recognising and unpacking them.

use std::fs::{self, File};
use std::io::{self, BufReader, Read, Seek as _};
use std::path::Path;

use flate2::read::MultiGzDecoder;

use crate::{Error, Result, output, packed, text, transfer};

const BLOCK: usize = 512;
/// The largest size that an archive may unpack to.
const MOST_BYTES: u64 = 2 << 30;
/// The most entries: more than any assignment takes.
const MOST_ENTRIES: usize = 20_000;
/// The largest header that carries a long name.
const MOST_HEADER_BYTES: u64 = 1 << 20;

/// Tells whether a file is a tar archive, by its content.
pub fn is_one(path: &Path) -> bool {
    let mut block = [0; BLOCK];
    open(path).and_then(|mut archive| archive.read_exact(&mut block)).is_ok() && block[257..].starts_with(b"ustar")
}

fn open(path: &Path) -> io::Result<Box<dyn Read>> {
    let (mut file, mut magic) = (File::open(path)?, [0; 2]);
    file.read_exact(&mut magic)?;
    file.rewind()?;
    Ok(if magic == [0x1f, 0x8b] { Box::new(MultiGzDecoder::new(file)) } else { Box::new(BufReader::new(file)) })
}

/// Unpacks an archive into a folder. Nothing is written outside it, and `.git` and symbolic links are left out. An archive without its end is
/// refused.
pub fn unpack(path: &Path, into: &Path) -> Result<()> {
    open(path).and_then(|archive| entries(archive.take(MOST_BYTES), into)).map_err(|error| {
        let why = match error.kind() {
            io::ErrorKind::UnexpectedEof => "it is incomplete".into(),
            io::ErrorKind::StorageFull => "it is too large".into(),
            _ => text::clean(&error.to_string()),
        };
        Error::local_file(format!("the archive cannot be unpacked: {why}"))
    })
}

fn entries(mut archive: impl Read, into: &Path) -> io::Result<()> {
    let (mut long, mut total) = (LongNames::default(), 0);
    for _ in 0..MOST_ENTRIES {
        let mut header = [0; BLOCK];
        archive.read_exact(&mut header)?;
        if header == [0; BLOCK] {
            // The checksum of gzip comes last.
            return io::copy(&mut archive, &mut io::sink()).map(drop);
        }
        let size = size_of_entry(&header).ok_or_else(|| io::Error::other("it is damaged"))?;
        total += BLOCK as u64 + size.next_multiple_of(BLOCK as u64);
        if total >= MOST_BYTES {
            return Err(io::Error::other("it unpacks to over 2 GiB"));
        }
        let mut content = archive.by_ref().take(size);
        match header[156] {
            kind @ (b'L' | b'K' | b'x') if size <= MOST_HEADER_BYTES => {
                let mut bytes = Vec::new();
                content.read_to_end(&mut bytes)?;
                long.note(kind, &bytes);
            }
            b'g' => {}
            kind => {
                let LongNames { name, target } = std::mem::take(&mut long);
                let name = name.unwrap_or_else(|| short_name(&header));
                let target = target.unwrap_or_else(|| packed::name_of(field(&header[157..257])));
                write(kind, (&name, &target), &mut content, into)?;
            }
        }
        let rest = content.limit() + size.next_multiple_of(BLOCK as u64) - size;
        if io::copy(&mut archive.by_ref().take(rest), &mut io::sink())? < rest {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Err(io::Error::other(format!("it has more than {MOST_ENTRIES} entries")))
}

fn write(kind: u8, (name, target): (&str, &str), content: &mut impl Read, into: &Path) -> io::Result<()> {
    let is_history = name.split('/').any(|part| part == ".git");
    if kind == b'5' || name.ends_with('/') || is_history || packed::is_of_the_system(name) {
        return Ok(());
    }
    let path = into.join(transfer::local_name(name.trim_start_matches("./")));
    fs::create_dir_all(path.parent().unwrap_or(into))?;
    match kind {
        b'0' | b'7' | 0 => io::copy(content, &mut File::create(&path)?).map(drop),
        // A second name of an earlier file.
        b'1' => fs::hard_link(into.join(transfer::local_name(target.trim_start_matches("./"))), &path),
        _ => {
            output::note(&format!("left out: {} (not a regular file)", text::clean(name)));
            Ok(())
        }
    }
}

/// The names of the next entry, if its header has no room for them.
#[derive(Default)]
struct LongNames {
    name: Option<String>,
    target: Option<String>,
}

impl LongNames {
    /// Reads GNU's entry for a long name or target, or the lines of a pax header: `30 path=NAME`.
    fn note(&mut self, kind: u8, bytes: &[u8]) {
        match kind {
            b'L' => self.name = Some(packed::name_of(field(bytes))),
            b'K' => self.target = Some(packed::name_of(field(bytes))),
            _ => {
                for line in bytes.split(|byte| *byte == b'\n') {
                    let record = line.splitn(2, |byte| *byte == b' ').nth(1).unwrap_or_default();
                    if let Some(name) = record.strip_prefix(b"path=") {
                        self.name = Some(packed::name_of(name));
                    } else if let Some(target) = record.strip_prefix(b"linkpath=") {
                        self.target = Some(packed::name_of(target));
                    }
                }
            }
        }
    }
}

fn short_name(header: &[u8; BLOCK]) -> String {
    let name = packed::name_of(field(&header[..100]));
    // GNU's own format has other fields where the standard has the folder.
    match field(&header[345..500]) {
        folder if !folder.is_empty() && header[257..263] == *b"ustar\0" => {
            format!("{}/{name}", packed::name_of(folder))
        }
        _ => name,
    }
}

/// Returns the size of an entry's content, if the checksum of its header is right.
fn size_of_entry(header: &[u8; BLOCK]) -> Option<u64> {
    let octal = |bytes| u64::from_str_radix(str::from_utf8(field(bytes)).ok()?.trim(), 8).ok();
    let summed = header[..148].iter().chain(&[b' '; 8]).chain(&header[156..]);
    if octal(&header[148..156])? != summed.map(|byte| u64::from(*byte)).sum::<u64>() {
        return None;
    }
    octal(&header[124..136])
}

fn field(bytes: &[u8]) -> &[u8] {
    bytes.split(|byte| *byte == 0).next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    /// Packs a folder with the system's tar, and returns the long name in it.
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

    #[test]
    fn each_format_is_unpacked_with_long_names_and_without_symbolic_links() {
        for options in [&["--format=gnu"][..], &["--format=pax", "--gzip"], &["--format=ustar"]] {
            let root = tempfile::tempdir().unwrap();
            let (long, archive, out) =
                (pack(root.path(), options), root.path().join("archive"), root.path().join("out"));
            assert!(is_one(&archive) && !is_one(&root.path().join("work").join(&long)));
            unpack(&archive, &out).unwrap();
            assert_eq!(fs::read(out.join(&long)).unwrap().len(), 700, "{options:?}");
            assert_eq!(["a.py", "b.py"].map(|name| fs::read_to_string(out.join(name)).unwrap()), ["print(1)"; 2]);
            assert_eq!(fs::read_dir(&out).unwrap().count(), 3, "{options:?}");
        }
    }

    #[test]
    fn an_archive_that_was_cut_off_or_damaged_is_refused() {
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

    #[test]
    fn nothing_is_written_outside_the_folder() {
        let root = tempfile::tempdir().unwrap();
        pack(root.path(), &["--absolute-names", "--transform=s,^./,../,"]);
        unpack(&root.path().join("archive"), &root.path().join("out")).unwrap();
        assert!(root.path().join("out/a.py").exists() && !root.path().join("a.py").exists());
    }

    #[test]
    fn huge_entry_is_refused_by_its_header() {
        let mut header = [0; BLOCK];
        header[0] = b'a';
        header[124..135].copy_from_slice(format!("{MOST_BYTES:011o}").as_bytes());
        let sum = header.iter().map(|byte| u32::from(*byte)).sum::<u32>() + 8 * u32::from(b' ');
        header[148..154].copy_from_slice(format!("{sum:06o}").as_bytes());
        let root = tempfile::tempdir().unwrap();
        assert_eq!(entries(&header[..], root.path()).unwrap_err().to_string(), "it unpacks to over 2 GiB");
    }
}
