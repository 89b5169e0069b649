//! The `manifest.json` file, which lists the archive's format and version, and the size and digest of every file.

use serde::{Deserialize, Serialize};

/// The format name in every archive's manifest.
pub const FORMAT: &str = "lectern-course";
/// The format version that this release writes. Newer versions can't be read.
pub const VERSION: u32 = 2;

pub const MANIFEST: &str = "manifest.json";
/// The directory for the files that records and JSON files refer to. They are named by their digests.
pub const FILES_DIR: &str = "files/";
/// The directory for records of people, work and grades. These records are exported but never imported.
pub const RECORD_DIR: &str = "record/";

#[derive(Debug, Serialize, Deserialize)]
pub struct Manifest {
    pub format: String,
    pub version: u32,
    pub entries: Vec<Entry>,
    /// The modules and materials that were hidden until the staff released them, such as `material:solution1`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub released_by_hand: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    pub path: String,
    pub size: u64,
    /// The BLAKE3 digest in lowercase hexadecimal.
    pub digest: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub executable: bool,
}
