//! Lists the contents of a submitted zip or tar archive as a tree. Nothing is extracted, and the amount of data read is
//! limited.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read};

use flate2::read::MultiGzDecoder;
use lectern_base::file_kind::Junk;
use zip::ZipArchive;

use crate::files::zip_file;
use crate::text;

/// The maximum number of lines in a listing. Further lines are only counted.
const MAX_LINES: usize = 2_000;
const MAX_ENTRIES: usize = 50_000;
/// The maximum number of bytes to decompress from a gzipped tar.
const MAX_UNPACKED_BYTES: u64 = 512 * 1024 * 1024;
/// The maximum size of a GNU or PAX long-name record. Such a record holds a name that doesn't fit in a tar header.
const MAX_LONG_NAME_BYTES: u64 = 64 * 1024;
/// The maximum length of a name. Only the end of a longer name is kept. The limit is needed because even a small
/// archive can contain huge names.
const MAX_NAME_BYTES: usize = 1_000;
/// The maximum number of components in a path. Only the end of a deeper path is kept. The limit is needed because a
/// path can have thousands of components.
const MAX_DEPTH: usize = 40;
const BLOCK_SIZE: usize = 512;
/// The characters that mark a path component as a folder or a file in a [`sort_key`].
const FOLDER: char = '\u{1}';
const FILE: char = '\u{2}';

/// Returns true if the file name has the extension of a supported archive format.
pub fn is_archive(name: &str) -> bool {
    kind(name).is_some()
}

#[derive(Clone, Copy)]
enum Kind {
    Zip,
    Tar,
    TarGz,
}

const ENDINGS: [(&str, Kind); 5] =
    [(".zip", Kind::Zip), (".jar", Kind::Zip), (".tar", Kind::Tar), (".tar.gz", Kind::TarGz), (".tgz", Kind::TarGz)];

fn kind(name: &str) -> Option<Kind> {
    let name = name.to_lowercase();
    ENDINGS.into_iter().find(|(ending, _)| name.ends_with(ending)).map(|(_, kind)| kind)
}

/// Lists an archive's contents as a tree with file sizes. Returns an error message if the archive can't be read.
pub fn tree(name: &str, bytes: &[u8]) -> Result<String, String> {
    let entries = match kind(name) {
        Some(Kind::Zip) => zip_entries(bytes),
        Some(Kind::Tar) => tar_entries(bytes),
        Some(Kind::TarGz) => tar_entries(MultiGzDecoder::new(bytes)),
        None => return Err("this is not an archive".into()),
    };
    Ok(format_tree(&entries.map_err(|error| format!("the archive cannot be read: {error}"))?))
}

/// An entry's full path and size. The size is `None` for directories.
type Entry = (String, Option<u64>);

fn entry(mut name: String, size: Option<u64>) -> Entry {
    let end = name.floor_char_boundary(name.len().saturating_sub(MAX_NAME_BYTES));
    (name.split_off(end), size)
}

fn check_count(entries: usize) -> io::Result<()> {
    if entries > MAX_ENTRIES {
        Err(io::Error::other(format!("it has more than {MAX_ENTRIES} entries")))
    } else {
        Ok(())
    }
}

fn zip_entries(bytes: &[u8]) -> io::Result<Vec<Entry>> {
    let mut archive = ZipArchive::new(Cursor::new(bytes))?;
    let mut entries = Vec::new();
    check_count(archive.len())?;
    for at in 0..archive.len() {
        let file = archive.by_index_raw(at)?;
        let name = zip_file::decode_entry_name(file.name_raw());
        if !Junk::System.matches(&name) {
            let is_dir = file.is_dir() || name.ends_with('/');
            entries.push(entry(name, (!is_dir).then(|| file.size())));
        }
    }
    Ok(entries)
}

fn tar_entries(mut tar: impl Read) -> io::Result<Vec<Entry>> {
    let (mut entries, mut long, mut total) = (Vec::new(), None, 0_u64);
    // Even an empty tar archive is at least one block long, so reject a shorter file.
    let mut first = [0; BLOCK_SIZE];
    tar.read_exact(&mut first)?;
    let mut tar = first.as_slice().chain(tar);
    let mut header = [0; BLOCK_SIZE];
    while read_block(&mut tar, &mut header)? && header.iter().any(|byte| *byte != 0) {
        let size = parse_number(&header[124..136]).ok_or_else(|| io::Error::other("a size in it is not a number"))?;
        let padded = size.div_ceil(BLOCK_SIZE as u64).saturating_mul(BLOCK_SIZE as u64);
        total = total.saturating_add(padded).saturating_add(BLOCK_SIZE as u64);
        if total > MAX_UNPACKED_BYTES {
            return Err(io::Error::other(format!("it unpacks to more than {} MiB", MAX_UNPACKED_BYTES >> 20)));
        }
        match header[156] {
            // A GNU or PAX record with the long name of the next entry.
            b'L' | b'x' if size <= MAX_LONG_NAME_BYTES => {
                let mut bytes = vec![0; usize::try_from(padded).unwrap_or(0)];
                tar.read_exact(&mut bytes)?;
                bytes.truncate(usize::try_from(size).unwrap_or(0));
                let record = parse_string(&bytes);
                long = if header[156] == b'L' { Some(record) } else { pax_path(&record).or(long) };
                continue;
            }
            b'g' => {}
            kind => {
                let (prefix, name) = (parse_string(&header[345..500]), parse_string(&header[..100]));
                let is_ustar = header[257..262] == *b"ustar" && !prefix.is_empty();
                let short = if is_ustar { format!("{prefix}/{name}") } else { name };
                let name = long.take().unwrap_or(short);
                let is_dir = kind == b'5' || name.ends_with('/');
                entries.push(entry(name, (!is_dir).then_some(size)));
                check_count(entries.len())?;
            }
        }
        if io::copy(&mut (&mut tar).take(padded), &mut io::sink())? < size {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(entries)
}

/// Reads a whole block. Returns false at the end of the archive.
fn read_block(reader: &mut impl Read, block: &mut [u8]) -> io::Result<bool> {
    match reader.read_exact(block) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(false),
        Err(error) => Err(error),
    }
}

/// Parses a numeric field of a tar header. Numbers are stored in octal, except that large ones use base 256.
fn parse_number(field: &[u8]) -> Option<u64> {
    if field[0] & 0x80 != 0 {
        return field[1..].iter().try_fold(0_u64, |sum, byte| sum.checked_mul(256)?.checked_add((*byte).into()));
    }
    let digits = parse_string(field);
    let digits = digits.trim();
    if digits.is_empty() { Some(0) } else { u64::from_str_radix(digits, 8).ok() }
}

fn parse_string(field: &[u8]) -> String {
    String::from_utf8_lossy(field.split(|byte| *byte == 0).next().unwrap_or_default()).into_owned()
}

/// Finds the path in PAX records such as `18 path=a/long/name`.
fn pax_path(records: &str) -> Option<String> {
    let record = |line: &str| Some(line.split_once(' ')?.1.strip_prefix("path=")?.to_owned());
    records.lines().find_map(record)
}

/// Returns a key that sorts paths in display order, with folders before files.
///
/// In the key, each path component starts with [`FOLDER`] or [`FILE`] and ends with a NUL. Sanitised names never
/// contain these three characters.
fn sort_key((path, size): &Entry) -> String {
    let parts: Vec<&str> = path.split(['/', '\\']).filter(|part| !part.is_empty() && *part != ".").collect();
    let mut key = String::new();
    for (index, part) in parts.iter().enumerate().skip(parts.len().saturating_sub(MAX_DEPTH)) {
        key.push(if size.is_some() && index + 1 == parts.len() { FILE } else { FOLDER });
        key.push_str(&text::clean(part));
        key.push('\0');
    }
    key
}

/// Draws the tree directly from the sorted paths. Building a node for each folder would use too much memory: a folder
/// can take just two bytes in a path, but its node could take a kilobyte.
fn format_tree(entries: &[Entry]) -> String {
    let sorted: BTreeMap<String, Option<u64>> = entries.iter().map(|entry| (sort_key(entry), entry.1)).collect();
    let (mut lines, mut hidden, mut previous) = (Vec::new(), 0, "");
    for (key, size) in &sorted {
        let parts = || key.split_terminator('\0');
        let shared = parts().zip(previous.split_terminator('\0')).take_while(|(own, other)| own == other).count();
        for (depth, part) in parts().enumerate().skip(shared) {
            if lines.len() == MAX_LINES {
                hidden += 1;
                continue;
            }
            let (indent, name) = ("  ".repeat(depth), &part[1..]);
            lines.push(match size.filter(|_| part.starts_with(FILE)) {
                Some(size) => format!("{indent}{name}  ({})", text::size(size)),
                None => format!("{indent}{name}/"),
            });
        }
        previous = key.as_str();
    }
    let files = entries.iter().filter(|(_, size)| size.is_some()).count();
    let bytes = entries.iter().filter_map(|(_, size)| *size).fold(0, u64::saturating_add);
    let more = if hidden == 0 { String::new() } else { format!("\n... and {hidden} more lines") };
    let count = text::count(files, "file", "files");
    format!("{count}, {} unpacked\n\n{}{more}", text::size(bytes), lines.join("\n"))
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;

    fn header(name: &str, kind: u8, size: usize) -> Vec<u8> {
        let mut block = vec![0; 512];
        block[..name.len()].copy_from_slice(name.as_bytes());
        block[124..135].copy_from_slice(format!("{size:011o}").as_bytes());
        block[156] = kind;
        block[257..262].copy_from_slice(b"ustar");
        block
    }

    fn member(name: &str, kind: u8, content: &[u8]) -> Vec<u8> {
        let mut bytes = header(name, kind, content.len());
        bytes.extend_from_slice(content);
        bytes.resize(bytes.len().div_ceil(512) * 512, 0);
        bytes
    }

    fn tar() -> Vec<u8> {
        let long = "deep/".repeat(30) + "end.py";
        [
            member("src/main.py", b'0', b"print(1)"),
            member("src/", b'5', b""),
            member("././@LongLink", b'L', long.as_bytes()),
            member("deep/deep", b'0', b"12"),
            member("README", b'0', &[b'x'; 2048]),
            vec![0; 1024],
        ]
        .concat()
    }

    #[test]
    fn lists_plain_and_gzipped_tar() {
        let plain = tree("work.tar", &tar()).unwrap();
        assert!(plain.starts_with("3 files, "), "{plain}");
        assert!(plain.contains("\nsrc/\n  main.py  ("), "{plain}");
        assert!(plain.contains("end.py"), "{plain}");
        let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packed.write_all(&tar()).unwrap();
        assert_eq!(tree("work.tgz", &packed.finish().unwrap()).unwrap(), plain);
    }

    #[test]
    fn truncates_start_of_long_name() {
        let name = "x".repeat(60_000) + "/end.py";
        let tar = [member("././@LongLink", b'L', name.as_bytes()), member("x", b'0', b"12")].concat();
        let listing = tree("work.tar", &tar).unwrap();
        assert!(listing.contains("end.py") && listing.len() < 2 * MAX_NAME_BYTES, "{} bytes", listing.len());
    }

    #[test]
    fn file_names_in_zip_cannot_inject_lines() {
        let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
        for name in ["hw1/a.py", "hw1/b\nforged.py", "../../etc/passwd"] {
            zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
            zip.write_all(b"1234").unwrap();
        }
        let listing = tree("work.ZIP", &zip.finish().unwrap().into_inner()).unwrap();
        assert!(listing.contains("hw1/\n  a.py  (") && listing.contains("../\n  ../\n    etc/"), "{listing}");
        assert_eq!(listing.lines().filter(|line| line.contains("forged")).count(), 1, "{listing}");
        assert!(!listing.lines().any(|line| line.starts_with("forged")), "{listing}");
    }

    #[test]
    fn decodes_windows_names_and_skips_mac_metadata() {
        let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
        for name in ["hw1/Loesung.py", "__MACOSX/hw1/._Loesung.py", "hw1/.DS_Store"] {
            zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        }
        let mut bytes = zip.finish().unwrap().into_inner();
        // Windows Explorer encodes names in code page 850, where ö is the single byte 0x94.
        while let Some(at) = bytes.windows(4).position(|four| four == b"Loes") {
            bytes[at + 1..at + 3].copy_from_slice(b"\x94\x94");
        }
        let listing = tree("work.zip", &bytes).unwrap();
        assert!(listing.starts_with("1 file, ") && listing.contains("\nhw1/\n  Löösung.py  ("), "{listing}");
        assert!(!listing.contains("MACOSX") && !listing.contains("DS_Store"), "{listing}");
    }

    #[test]
    fn rejects_invalid_archives() {
        assert!(tree("a.zip", b"PK no").is_err());
        assert!(tree("a.tgz", b"no").is_err());
        assert!(tree("a.tar", &[b'9'; 512]).is_err());
        assert!(tree("a.txt", b"").is_err());
        assert!(is_archive("A.TAR.GZ") && !is_archive("a.gz"));
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_input_does_not_panic(bytes in proptest::collection::vec(0..=255_u8, 0..1500)) {
            for name in ["a.zip", "a.tar", "a.tgz"] {
                let _ = tree(name, &bytes);
            }
        }
    }

    #[test]
    fn error_says_which_limit_was_exceeded() {
        let error = tree("a.tar", &header("a", b'0', 0).repeat(MAX_ENTRIES + 1)).unwrap_err();
        assert!(error.ends_with("it has more than 50000 entries"), "{error}");
        let error = tree("a.tar", &header("a", b'0', 600 << 20)).unwrap_err();
        assert!(error.ends_with("it unpacks to more than 512 MiB"), "{error}");
    }

    #[test]
    fn long_listing_ends_with_number_of_omitted_lines() {
        let entries: Vec<Entry> = (0..100).map(|top| (format!("{top}/{}f", "d/".repeat(28)), Some(1))).collect();
        let drawn = format_tree(&entries);
        assert_eq!((drawn.lines().count(), drawn.lines().last()), (MAX_LINES + 3, Some("... and 1000 more lines")));
    }
}
