//! Unpacks zip files and decodes their entry names, handling the quirks of macOS and Windows.
//!
//! - macOS adds `__MACOSX/` and `.DS_Store` entries, and stores `ü` in decomposed form, as two characters.
//! - Windows encodes names in the local code page, and older Windows programs use `\` as the path separator.

use std::fs::{self, File};
use std::io::{self, Read, Seek, Write as _};
use std::path::Path;

use encoding_rs::{SHIFT_JIS, WINDOWS_1252};
use lectern_base::file_kind::Junk;
use unicode_normalization::UnicodeNormalization as _;
use zip::ZipArchive;
use zip::result::ZipError;

use crate::files::safe_filename::LocalNames;
use crate::session::{Error, Result};
use crate::text;

/// The maximum total size of the files unpacked from one archive.
const MAX_UNPACKED_BYTES: u64 = 2 << 30;
/// The maximum number of entries in an archive. The limit is higher than the number of files that any assignment
/// accepts.
const MAX_FILES: usize = 20_000;
/// The result of unpacking one file from an archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unpacked {
    /// The `/`-separated path, relative to the destination folder.
    pub name: String,
    /// The BLAKE3 digest of the file's content in the archive.
    pub digest: [u8; 32],
    /// True if a file already existed at this path and was not replaced.
    pub kept_existing: bool,
    /// True if the archive marks the file as executable.
    pub executable: bool,
}

/// Returns true if the file name has a `.zip` extension, in any letter case.
pub fn is_zip(name: &str) -> bool {
    name.to_lowercase().ends_with(".zip")
}

/// Decodes the raw name of an archive entry, guessing the encoding if it isn't UTF-8. The result is NFC-normalised and
/// uses `/` as the separator.
pub fn decode_entry_name(raw: &[u8]) -> String {
    let name = match str::from_utf8(raw) {
        Ok(name) => name.to_owned(),
        Err(_) => decode_shift_jis(raw).unwrap_or_else(|| decode_western(raw)),
    };
    name.replace('\\', "/").nfc().collect()
}

/// Decodes a name as Shift-JIS. Returns `None` unless the result has two Japanese characters in a row. One Japanese
/// character is not enough, because a Western `é` followed by a letter also decodes as one.
fn decode_shift_jis(raw: &[u8]) -> Option<String> {
    let name = SHIFT_JIS.decode_without_bom_handling_and_without_replacement(raw)?;
    let is_kana_or_kanji = |c: char| matches!(c, '\u{3040}'..='\u{30ff}' | '\u{4e00}'..='\u{9fff}');
    let chars: Vec<char> = name.chars().collect();
    let has_japanese_pair = chars.windows(2).any(|pair| pair.iter().copied().all(is_kana_or_kanji));
    (has_japanese_pair && chars.iter().all(|c| c.is_ascii() || is_kana_or_kanji(*c) || *c >= '\u{ff01}'))
        .then(|| name.into_owned())
}

/// Decodes a name as code page 850. If the result is implausible but Windows-1252 gives plausible text, uses
/// Windows-1252 instead.
fn decode_western(raw: &[u8]) -> String {
    let (dos, (windows, _)) = (code_page_850(raw), WINDOWS_1252.decode_without_bom_handling(raw));
    if !is_plausible_name(&dos) && is_plausible_name(&windows) { windows.into_owned() } else { dos }
}

/// Decodes the DOS code page, which Windows still uses in zip files and `encoding_rs` lacks.
fn code_page_850(bytes: &[u8]) -> String {
    const UPPER_HALF: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤\
                              ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}";
    let upper = |byte: u8| UPPER_HALF.chars().nth(byte.checked_sub(128)?.into());
    bytes.iter().map(|byte| upper(*byte).unwrap_or(char::from(*byte))).collect()
}

/// Returns true if all non-ASCII characters in the name are letters, and no non-ASCII capital directly follows a
/// lower-case letter.
fn is_plausible_name(name: &str) -> bool {
    let mut previous = ' ';
    name.chars().all(|c| {
        let fits = c.is_ascii() || (c.is_alphabetic() && !(c.is_uppercase() && previous.is_lowercase()));
        previous = c;
        fits
    })
}

/// Rejects a zip file whose index lists too many files or too large a total size. Nothing is unpacked.
///
/// The listed sizes may be wrong, so the caller must still limit what it reads.
pub fn check_size(archive: &mut ZipArchive<impl Read + Seek>, max_files: usize) -> std::result::Result<(), String> {
    if archive.len() > max_files {
        return Err(format!("it has more than {max_files} files"));
    }
    let sizes = (0..archive.len()).filter_map(|index| Some(archive.by_index_raw(index).ok()?.size()));
    if sizes.fold(0, u64::saturating_add) > MAX_UNPACKED_BYTES {
        Err("it unpacks to over 2 GiB".into())
    } else {
        Ok(())
    }
}

/// Unpacks a zip file into a folder. Existing files are kept unless `replace` is set. Symbolic links are skipped, and
/// nothing is written outside the folder, whatever paths the archive contains.
pub fn unpack(zip: &Path, into: &Path, replace: bool) -> Result<Vec<Unpacked>> {
    let file = File::open(zip).map_err(|error| Error::io(zip, error))?;
    let cannot_unpack = |why: String| Error::local_file(format!("{} cannot be unpacked: {why}", zip.display()));
    let to_error = |error: ZipError| match error {
        ZipError::UnsupportedArchive(ZipError::PASSWORD_REQUIRED) => {
            cannot_unpack("it is protected by a password".into())
        }
        error => cannot_unpack(text::clean(&error.to_string())),
    };
    let mut archive = ZipArchive::new(file).map_err(to_error)?;
    check_size(&mut archive, MAX_FILES).map_err(cannot_unpack)?;
    let (mut unpacked, mut remaining_bytes) = (Vec::new(), MAX_UNPACKED_BYTES);
    let mut names = LocalNames::default();
    for index in 0..archive.len() {
        let mut entry = archive.by_index(index).map_err(to_error)?;
        let name = decode_entry_name(entry.name_raw());
        if entry.is_dir() || name.ends_with('/') || entry.is_symlink() || Junk::System.matches(&name) {
            continue;
        }
        let is_executable = entry.unix_mode().is_some_and(|mode| mode & 0o100 != 0);
        let relative = names.choose(&name);
        let path = into.join(&relative);
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
        }
        let temp_path = lectern_client::Destination::at(&path)?.temp_path();
        let written = File::create_new(&temp_path).and_then(|to| copy(&mut entry, to, &mut remaining_bytes));
        let placed = written.map_err(|error| Error::io(&path, error)).and_then(|digest| {
            let kept_existing = !replace && path.exists();
            if !kept_existing {
                lectern_base::atomic_file::publish(&temp_path, &path).map_err(|error| Error::io(&path, error))?;
                if is_executable {
                    lectern_client::make_executable(&path)?;
                }
            }
            Ok(Unpacked { name: relative, digest, kept_existing, executable: is_executable })
        });
        // Remove the temporary file if it wasn't renamed above.
        let _ = fs::remove_file(&temp_path);
        unpacked.push(placed?);
    }
    Ok(unpacked)
}

/// Copies a file and returns its digest. Subtracts the copied size from `remaining_bytes`, and fails if the file
/// exceeds that budget.
fn copy(from: &mut impl Read, mut to: File, remaining_bytes: &mut u64) -> io::Result<[u8; 32]> {
    let (mut hasher, mut buffer) = (blake3::Hasher::new(), vec![0; 64 * 1024]);
    loop {
        let read = from.read(&mut buffer)?;
        if read == 0 {
            return Ok(*hasher.finalize().as_bytes());
        }
        *remaining_bytes = remaining_bytes
            .checked_sub(read as u64)
            .ok_or_else(|| io::Error::other("the archive unpacks to over 2 GiB"))?;
        hasher.update(&buffer[..read]);
        to.write_all(&buffer[..read])?;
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
    fn decodes_names_in_common_encodings() {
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
            assert_eq!(decode_entry_name(raw), name, "{raw:?}");
        }
    }

    fn zip_bytes(files: &[(&str, &str)]) -> Vec<u8> {
        let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
        for (name, content) in files {
            zip.start_file(*name, SimpleFileOptions::default()).unwrap();
            zip.write_all(content.as_bytes()).unwrap();
        }
        zip.finish().unwrap().into_inner()
    }

    #[test]
    fn unpack_skips_metadata_and_keeps_existing_files() {
        let folder = tempfile::tempdir().unwrap();
        let (zip, into) = (folder.path().join("hw.zip"), folder.path().join("out"));
        let files = [
            ("hw/a.py", "1"),
            ("hw/b.py", "2"),
            ("__MACOSX/hw/._a.py", "x"),
            ("hw/.DS_Store", "x"),
            ("../../up.txt", "3"),
        ];
        fs::write(&zip, zip_bytes(&files)).unwrap();
        fs::create_dir_all(into.join("hw")).unwrap();
        fs::write(into.join("hw/b.py"), "mine").unwrap();
        let unpacked = unpack(&zip, &into, false).unwrap();
        let names: Vec<_> = unpacked.iter().map(|file| (&*file.name, file.kept_existing)).collect();
        assert_eq!(names, [("hw/a.py", false), ("hw/b.py", true), ("up.txt", false)]);
        assert_eq!(unpacked[1].digest, *blake3::hash(b"2").as_bytes());
        assert_eq!(fs::read_to_string(into.join("hw/b.py")).unwrap(), "mine");
        assert_eq!(fs::read_dir(into.join("hw")).unwrap().count(), 2, "no temporary files remain");
        unpack(&zip, &into, true).unwrap();
        assert_eq!(fs::read_to_string(into.join("hw/b.py")).unwrap(), "2");
        assert!(unpack(&into.join("up.txt"), &into, false).unwrap_err().to_string().contains("cannot be unpacked"));
    }

    proptest! {
        #[test]
        fn decodes_any_bytes_and_preserves_utf8(raw in prop::collection::vec(any::<u8>(), 1..40), name in "[a-zé漢/]{1,20}") {
            prop_assert!(!decode_entry_name(&raw).is_empty());
            prop_assert_eq!(decode_entry_name(name.as_bytes()), name);
        }
    }

    #[test]
    fn rejects_zip_whose_index_exceeds_limits() {
        let mut bytes = zip_bytes(&[("a", "a")]);
        let check = |bytes: &[u8], max_files| check_size(&mut ZipArchive::new(Cursor::new(bytes)).unwrap(), max_files);
        assert_eq!((check(&bytes, 1), check(&bytes, 0)), (Ok(()), Err("it has more than 0 files".into())));
        // The central directory has the unpacked size at offset 24.
        let size = bytes.windows(4).position(|magic| magic == b"PK\x01\x02").unwrap() + 24;
        bytes[size..size + 4].copy_from_slice(&(3_u32 << 30).to_le_bytes());
        assert_eq!(check(&bytes, 1), Err("it unpacks to over 2 GiB".into()));
    }
}
