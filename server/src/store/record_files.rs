//! Verifies checksums in RocksDB's write-ahead logs, manifests and blob files.
//!
//! RocksDB only reads write-ahead logs and manifests at startup, so it doesn't notice damage to them while running.
//! RocksDB does detect damaged blob files, but doesn't report which file is affected.

use std::fs::File;
use std::io::{self, BufReader, Read};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use super::StoreProblem;

/// The block size of RocksDB's log format. Records never cross a block boundary.
pub(super) const LOG_BLOCK: usize = 32 << 10;
/// The size of a log record header: CRC (4 bytes), length (2) and type (1).
const LOG_HEADER: usize = 7;
/// The size of a record header in a recycled log file, which adds a 4-byte log number.
const RECYCLED_LOG_HEADER: usize = 11;
const BLOB_FILE_HEADER: u64 = 30;
const BLOB_FILE_FOOTER: u64 = 32;
/// The size of a blob record header: key size (8 bytes), value size (8), expiration (8), header CRC (4), and CRC of the
/// key and value (4).
const BLOB_RECORD_HEADER: usize = 32;
/// The maximum size of a blob's key or value.
const MAX_BLOB_BYTES: u64 = 64 << 20;

/// Corruption found in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Damage {
    /// The damaged file.
    pub path: PathBuf,
    /// A description of the damage, including where it is.
    pub problem: String,
}

/// Lists the files in a database directory whose names match `filter`, oldest first.
pub(super) fn files(dir: &Path, filter: impl Fn(&str) -> bool) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(dir)? {
        let path = entry?.path();
        if path.file_name().and_then(|name| name.to_str()).is_some_and(&filter) {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

/// Fails if the directory has data files but no `CURRENT` file, for example after an interrupted copy. RocksDB would
/// otherwise create a new database there and delete the data.
pub(super) fn require_current(dir: &Path) -> Result<(), StoreProblem> {
    let is_data_file = |name: &str| ["sst", "blob", "log"].iter().any(|extension| has_extension(name, extension));
    if !dir.join("CURRENT").exists() && files(dir, is_data_file).is_ok_and(|found| !found.is_empty()) {
        return Err(StoreProblem::Damaged { what: "the file CURRENT", path: dir.display().to_string() });
    }
    Ok(())
}

/// Returns true if the file is a write-ahead log or a manifest. Both use the same record format.
pub(super) fn is_log(name: &str) -> bool {
    name.starts_with("MANIFEST-")
        || (has_extension(name, "log") && name.starts_with(|first: char| first.is_ascii_digit()))
}

pub(super) fn is_blob_file(name: &str) -> bool {
    has_extension(name, "blob")
}

/// Returns true if the file name has the given extension. The comparison is case-sensitive.
pub(super) fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, found)| found == extension)
}

/// Verifies every record in a write-ahead log or manifest, except for records that RocksDB appends during the check.
/// Reports the number of bytes read to `on_read`.
pub(super) fn check_log(path: &Path, mut on_read: impl FnMut(usize)) -> io::Result<Option<Damage>> {
    let Some((file, length)) = open(path)? else { return Ok(None) };
    let mut file = BufReader::with_capacity(LOG_BLOCK, file).take(length);
    let (mut block, mut at) = (Vec::with_capacity(LOG_BLOCK), 0_u64);
    loop {
        block.clear();
        file.by_ref().take(LOG_BLOCK as u64).read_to_end(&mut block)?;
        on_read(block.len());
        if let Some(offset) = damaged_record(&block) {
            let problem = format!("the record at {} does not match its checksum", at + offset as u64);
            return Ok(Some(Damage { path: path.into(), problem }));
        }
        if block.len() < LOG_BLOCK {
            return Ok(None);
        }
        at += LOG_BLOCK as u64;
    }
}

/// Returns the offset of the first damaged record in a block. An incomplete record at the end of the file doesn't count
/// as damaged.
pub(super) fn damaged_record(block: &[u8]) -> Option<usize> {
    let mut offset = 0;
    while let Some(header) = block.get(offset..offset + LOG_HEADER) {
        let length = usize::from(u16::from_le_bytes([header[4], header[5]]));
        let kind = header[6];
        if kind == 0 && length == 0 {
            // An empty header marks unused space. The block is damaged unless the rest of it is all zeros.
            return block[offset..].iter().position(|byte| *byte != 0).map(|_| offset);
        }
        let recycled = matches!(kind, 5..=8 | 11 | 131);
        let end = offset + if recycled { RECYCLED_LOG_HEADER } else { LOG_HEADER } + length;
        match block.get(offset + 6..end) {
            Some(record) if masked(crc32c::crc32c(record)) == read_u32(header) => offset = end,
            // The file ends mid-record, so the rest hasn't been written yet. However, a record that would extend past
            // the end of the block counts as damaged.
            None if end <= LOG_BLOCK && block.len() < LOG_BLOCK => return None,
            Some(_) | None => return Some(offset),
        }
    }
    None
}

/// Verifies every record in a blob file. Reports the number of bytes read to `on_read`.
pub(super) fn check_blob_file(path: &Path, mut on_read: impl FnMut(usize)) -> io::Result<Option<Damage>> {
    let Some((file, length)) = open(path)? else { return Ok(None) };
    let mut file = BufReader::with_capacity(1 << 20, file);
    let damage = |at: u64, what: &str| {
        Ok(Some(Damage { path: path.into(), problem: format!("the blob record at {at} {what}") }))
    };
    let mut at = BLOB_FILE_HEADER;
    file.seek_relative(i64::try_from(at).expect("the header size fits in i64"))?;
    let mut record = Vec::new();
    while at + BLOB_RECORD_HEADER as u64 + BLOB_FILE_FOOTER <= length {
        let mut header = [0; BLOB_RECORD_HEADER];
        file.read_exact(&mut header)?;
        if masked(crc32c::crc32c(&header[..24])) != read_u32(&header[24..]) {
            return damage(at, "has a damaged header");
        }
        let size = |bytes: &[u8]| u64::from_le_bytes(bytes.try_into().expect("the slice has 8 bytes"));
        let (key, value) = (size(&header[..8]), size(&header[8..16]));
        let end = at + BLOB_RECORD_HEADER as u64 + key.saturating_add(value);
        if key.max(value) > MAX_BLOB_BYTES || end + BLOB_FILE_FOOTER > length {
            return damage(at, "is longer than its file");
        }
        record.resize(usize::try_from(key + value).expect("sizes were checked against MAX_BLOB_BYTES"), 0);
        file.read_exact(&mut record)?;
        on_read(BLOB_RECORD_HEADER + record.len());
        if masked(crc32c::crc32c(&record)) != read_u32(&header[28..]) {
            return damage(at, "does not match its checksum");
        }
        at = end;
    }
    Ok(None)
}

/// Returns the keys in a blob file without reading the values. Returns no keys if the file has been deleted or is still
/// being written.
pub(super) fn blob_keys(path: &Path) -> io::Result<Vec<Vec<u8>>> {
    let Some((file, length)) = open(path)? else { return Ok(Vec::new()) };
    let Some(end) = length.checked_sub(BLOB_FILE_FOOTER).filter(|end| *end >= BLOB_FILE_HEADER) else {
        return Ok(Vec::new());
    };
    // Header and footer begin with the same magic number.
    let (mut first, mut last) = ([0; 4], [0; 4]);
    file.read_exact_at(&mut first, 0)?;
    file.read_exact_at(&mut last, end)?;
    let (mut keys, mut at) = (Vec::new(), BLOB_FILE_HEADER);
    while first == last && at < end {
        let mut header = [0; BLOB_RECORD_HEADER];
        file.read_exact_at(&mut header, at)?;
        let size = |bytes: &[u8]| u64::from_le_bytes(bytes.try_into().expect("the slice has 8 bytes"));
        let (key_bytes, value_bytes) = (size(&header[..8]), size(&header[8..16]));
        if masked(crc32c::crc32c(&header[..24])) != read_u32(&header[24..])
            || key_bytes.max(value_bytes) > MAX_BLOB_BYTES
        {
            return Err(io::Error::other(format!("the blob record at {at} has a damaged header")));
        }
        let mut key = vec![0; usize::try_from(key_bytes).expect("sizes were checked against MAX_BLOB_BYTES")];
        file.read_exact_at(&mut key, at + BLOB_RECORD_HEADER as u64)?;
        keys.push(key);
        at += BLOB_RECORD_HEADER as u64 + key_bytes + value_bytes;
    }
    Ok(keys)
}

/// Opens a file and returns it with its current length. Returns `None` if RocksDB has deleted the file.
fn open(path: &Path) -> io::Result<Option<(File, u64)>> {
    match File::open(path) {
        Ok(file) => {
            let length = file.metadata()?.len();
            Ok(Some((file, length)))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// Reads the first four bytes as a little-endian integer.
fn read_u32(bytes: &[u8]) -> u32 {
    u32::from_le_bytes(bytes[..4].try_into().expect("the slice has 4 bytes"))
}

/// Applies the mask that RocksDB uses when it stores a CRC-32C.
fn masked(crc: u32) -> u32 {
    crc.rotate_right(15).wrapping_add(0xa282_ead8)
}
