//! Zip files as Macs and Windows make them: the names of what is in them, and unpacking them.
//!
//! - A Mac adds `__MACOSX/` and `.DS_Store`, which nobody packed, and writes `ü` as two characters.
//! - Windows writes names in the code page of the country, and older programs on it put `\` between folders.

use std::fs::{self, File};
use std::io::{self, Read, Seek, Write as _};
use std::path::Path;

use encoding_rs::{SHIFT_JIS, WINDOWS_1252};
use lectern_encoding::code_page_850;
use unicode_normalization::UnicodeNormalization as _;
use zip::ZipArchive;
use zip::result::ZipError;

use crate::{Error, Result, text, transfer};

/// The largest size that a zip file may unpack to.
const MOST_BYTES: u64 = 2 << 30;
/// Files that it may have: more than any assignment takes.
const MOST_FILES: usize = 20_000;
/// A file of an archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unpacked {
    /// Its path below the folder, with `/` between folders.
    pub name: String,
    /// BLAKE3 of what the archive has there.
    pub digest: [u8; 32],
    /// Another file was there already, and stayed.
    pub kept: bool,
}

/// Returns whether a file can be unpacked, by its name.
pub fn is_one(name: &str) -> bool {
    name.to_lowercase().ends_with(".zip")
}

/// The name that somebody gave a file which is now in a zip file, with `/` between folders.
pub fn name_of(raw: &[u8]) -> String {
    let name = match str::from_utf8(raw) {
        Ok(name) => name.to_owned(),
        Err(_) => japanese(raw).unwrap_or_else(|| western(raw)),
    };
    name.replace('\\', "/").nfc().collect()
}

/// Returns whether a system made this file by itself: a Mac for its Finder, Windows for its Explorer.
pub fn is_of_the_system(name: &str) -> bool {
    name.split('/').any(|part| part == "__MACOSX" || part.starts_with("._"))
        || matches!(name.rsplit('/').next(), Some(".DS_Store" | "Thumbs.db" | "desktop.ini"))
}

/// A name in Shift-JIS, where it is clear: `é` and the letter behind it are a Japanese character, too.
fn japanese(raw: &[u8]) -> Option<String> {
    let name = SHIFT_JIS.decode_without_bom_handling_and_without_replacement(raw)?;
    let is_wide = |c: char| matches!(c, '\u{3040}'..='\u{30ff}' | '\u{4e00}'..='\u{9fff}');
    let letters: Vec<char> = name.chars().collect();
    let is_clear = letters.windows(2).any(|pair| pair.iter().copied().all(is_wide));
    (is_clear && letters.iter().all(|c| c.is_ascii() || is_wide(*c) || *c >= '\u{ff01}')).then(|| name.into_owned())
}

/// A name in the code page that makes words of it.
fn western(raw: &[u8]) -> String {
    let (dos, (windows, _)) = (code_page_850(raw), WINDOWS_1252.decode_without_bom_handling(raw));
    if !is_word(&dos) && is_word(&windows) { windows.into_owned() } else { dos }
}

/// Returns whether all letters beyond ASCII are letters, and none is a capital behind a small one.
fn is_word(name: &str) -> bool {
    let mut before = ' ';
    name.chars().all(|c| {
        let fits = c.is_ascii() || (c.is_alphabetic() && !(c.is_uppercase() && before.is_lowercase()));
        before = c;
        fits
    })
}

/// Refuses a zip file that lists too many files or bytes, without unpacking it.
///
/// The listed sizes may be wrong, so the caller must still limit what it reads.
pub fn check_size(archive: &mut ZipArchive<impl Read + Seek>, max_files: usize) -> std::result::Result<(), String> {
    if archive.len() > max_files {
        return Err(format!("it has more than {max_files} files"));
    }
    let sizes = (0..archive.len()).filter_map(|index| Some(archive.by_index_raw(index).ok()?.size()));
    if sizes.fold(0, u64::saturating_add) > MOST_BYTES { Err("it unpacks to over 2 GiB".into()) } else { Ok(()) }
}

/// Unpacks a zip file into a folder. What is there already and differs stays, unless it is to be replaced. Nothing is
/// written outside the folder, whatever the archive says; links in it are left out.
pub fn unpack(zip: &Path, into: &Path, replace: bool) -> Result<Vec<Unpacked>> {
    let file = File::open(zip).map_err(|error| Error::io(zip, error))?;
    let trouble = |error: ZipError| {
        let why = match error {
            ZipError::UnsupportedArchive(ZipError::PASSWORD_REQUIRED) => "it is protected by a password".into(),
            error => text::clean(&error.to_string()),
        };
        Error::local_file(format!("{} cannot be unpacked: {why}", zip.display()))
    };
    let mut archive = ZipArchive::new(file).map_err(trouble)?;
    check_size(&mut archive, MOST_FILES)
        .map_err(|why| Error::local_file(format!("{} cannot be unpacked: {why}", zip.display())))?;
    let (mut unpacked, mut left) = (Vec::new(), MOST_BYTES);
    for at in 0..archive.len() {
        let mut entry = archive.by_index(at).map_err(trouble)?;
        let name = name_of(entry.name_raw());
        if entry.is_dir() || name.ends_with('/') || entry.is_symlink() || is_of_the_system(&name) {
            continue;
        }
        let relative = transfer::local_name(&name);
        let path = into.join(&relative);
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
        }
        let part = lectern_client::Destination::at(&path)?.beside();
        let written = File::create_new(&part).and_then(|to| copy(&mut entry, to, &mut left));
        let placed = written.map_err(|error| Error::io(&path, error)).and_then(|digest| {
            let kept = !replace && path.exists();
            if !kept {
                fs::rename(&part, &path).map_err(|error| Error::io(&path, error))?;
            }
            Ok(Unpacked { name: relative.to_string_lossy().into_owned(), digest, kept })
        });
        // It has its own name now, or is not wanted.
        let _ = fs::remove_file(&part);
        unpacked.push(placed?);
    }
    Ok(unpacked)
}

/// Copies a file, and gives its digest. Takes what it has off the bytes that are `left`.
fn copy(from: &mut impl Read, mut to: File, left: &mut u64) -> io::Result<[u8; 32]> {
    let (mut hasher, mut piece) = (blake3::Hasher::new(), vec![0; 64 * 1024]);
    loop {
        let read = from.read(&mut piece)?;
        if read == 0 {
            return Ok(*hasher.finalize().as_bytes());
        }
        *left = left.checked_sub(read as u64).ok_or_else(|| io::Error::other("the archive unpacks to over 2 GiB"))?;
        hasher.update(&piece[..read]);
        to.write_all(&piece[..read])?;
    }
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use proptest::prelude::*;
    use zip::ZipWriter;
    use zip::write::SimpleFileOptions;

    use super::*;

    #[test]
    fn names_of_each_system_are_read_as_they_were_given() {
        for (raw, name) in [
            (&b"hw/main.py"[..], "hw/main.py"),
            ("u\u{308}ben/lo\u{308}sung.py".as_bytes(), "üben/lösung.py"),
            (b"L\x94sung\\Gr\x94\xe1e.txt", "Lösung/Größe.txt"),
            (b"ch\x83teau et caf\x82.txt", "château et café.txt"),
            (b"programa\x87\xc6o.py", "programação.py"),
            (b"Gr\xf6\xdfe.txt", "Größe.txt"),
            (b"caf\xe9.txt", "café.txt"),
            (b"\x89\xdb\x91\xe8\x82P/\x93\x9a\x82\xa6.py", "課題１/答え.py"),
        ] {
            assert_eq!(name_of(raw), name, "{raw:?}");
        }
    }

    fn packed(files: &[(&str, &str)]) -> Vec<u8> {
        let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
        for (name, content) in files {
            zip.start_file(*name, SimpleFileOptions::default()).unwrap();
            zip.write_all(content.as_bytes()).unwrap();
        }
        zip.finish().unwrap().into_inner()
    }

    #[test]
    fn a_zip_from_a_mac_is_unpacked_without_what_the_mac_added_and_replaces_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let (zip, into) = (folder.path().join("hw.zip"), folder.path().join("out"));
        let files = [
            ("hw/a.py", "1"),
            ("hw/b.py", "2"),
            ("__MACOSX/hw/._a.py", "x"),
            ("hw/.DS_Store", "x"),
            ("../../up.txt", "3"),
        ];
        fs::write(&zip, packed(&files)).unwrap();
        fs::create_dir_all(into.join("hw")).unwrap();
        fs::write(into.join("hw/b.py"), "mine").unwrap();
        let unpacked = unpack(&zip, &into, false).unwrap();
        let names: Vec<_> = unpacked.iter().map(|file| (&*file.name, file.kept)).collect();
        assert_eq!(names, [("hw/a.py", false), ("hw/b.py", true), ("up.txt", false)]);
        assert_eq!(unpacked[1].digest, *blake3::hash(b"2").as_bytes());
        assert_eq!(fs::read_to_string(into.join("hw/b.py")).unwrap(), "mine");
        assert_eq!(fs::read_dir(into.join("hw")).unwrap().count(), 2, "nothing is left over");
        unpack(&zip, &into, true).unwrap();
        assert_eq!(fs::read_to_string(into.join("hw/b.py")).unwrap(), "2");
        assert!(unpack(&into.join("up.txt"), &into, false).unwrap_err().to_string().contains("cannot be unpacked"));
    }

    proptest! {
        #[test]
        fn every_name_is_one_and_utf_8_is_kept(raw in prop::collection::vec(any::<u8>(), 1..40), name in "[a-zé漢/]{1,20}") {
            prop_assert!(!name_of(&raw).is_empty());
            prop_assert_eq!(name_of(name.as_bytes()), name);
        }
    }

    #[test]
    fn listed_size_is_checked() {
        let mut writer = zip::ZipWriter::new(io::Cursor::new(Vec::new()));
        writer.start_file("a", zip::write::SimpleFileOptions::default()).unwrap();
        writer.write_all(b"a").unwrap();
        let mut bytes = writer.finish().unwrap().into_inner();
        let check =
            |bytes: &[u8], max_files| check_size(&mut ZipArchive::new(io::Cursor::new(bytes)).unwrap(), max_files);
        assert_eq!((check(&bytes, 1), check(&bytes, 0)), (Ok(()), Err("it has more than 0 files".into())));
        // The central directory has the unpacked size at offset 24.
        let size = bytes.windows(4).position(|magic| magic == b"PK\x01\x02").unwrap() + 24;
        bytes[size..size + 4].copy_from_slice(&(3_u32 << 30).to_le_bytes());
        assert_eq!(check(&bytes, 1), Err("it unpacks to over 2 GiB".into()));
    }
}
