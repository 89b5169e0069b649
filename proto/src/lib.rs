//! Lectern's Protobuf messages, generated from the `.proto` files in `proto/lectern`.
//!
//! Start with `v1`, the public API. `internal::v1` holds the replicated log's commands, the records in the state
//! tables, and node-to-node messages. `growth` estimates how much memory a request takes once decoded. The gRPC stubs
//! are in `lectern-rpc`.

/// Messages of the public API.
#[allow(missing_docs, clippy::all, clippy::pedantic)]
pub mod v1 {
    include!(concat!(env!("OUT_DIR"), "/lectern.v1.rs"));
}

/// Messages that are only used within the cluster.
#[allow(missing_docs, clippy::all, clippy::pedantic)]
pub mod internal {
    /// Version 1.
    pub mod v1 {
        include!(concat!(env!("OUT_DIR"), "/lectern.internal.v1.rs"));
    }
}

pub mod contract;
pub mod fingerprint;
pub mod growth;
pub mod hint;
pub mod likeness;
/// The build script's checks, included here so that their tests run.
#[cfg(test)]
#[allow(dead_code)]
#[path = "../build/methods.rs"]
mod methods;
pub mod outage;
#[cfg(test)]
mod reference;
#[cfg(test)]
mod released_internal;
mod test_summary;
pub mod unread;

/// `Debug` implementations that redact secret fields.
#[allow(clippy::all, clippy::pedantic)]
mod debug {
    include!(concat!(env!("OUT_DIR"), "/debug.rs"));
}

/// `Body::rules` and the exported macros, generated from the options of methods and commands.
#[allow(clippy::all, clippy::pedantic)]
mod tables {
    use crate::internal::v1::{CommandRules, command::Body};

    include!(concat!(env!("OUT_DIR"), "/tables.rs"));
}

/// The access rules that the contract declares for a write's request. The apps use them to offer only what is allowed.
pub trait WriteRules {
    /// Who may make the write, as a [`v1::method_rules::Role`].
    const ROLE: i32;
    /// Whose coursework it may change, as a [`v1::method_rules::Reach`].
    const REACH: i32;
}

/// A request that names a course and one of its assignments.
pub trait AssignmentRequest {
    /// Returns the request with only these two fields set.
    fn on(course: String, assignment: String) -> Self;
}

/// What the contract declares for a read's request. The apps use it to keep the answer current.
pub trait ReadRules {
    /// The events after which the answer may be out of date.
    const EVENTS: &[v1::EventKind];

    /// Returns the course that the request is about, or an empty string.
    fn course(&self) -> &str {
        Default::default()
    }

    /// Sets the course, if the request has one.
    fn set_course(&mut self, _course: &str) {}
}

/// The encoded `FileDescriptorSet` of the public package, for server reflection.
pub const V1_DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/lectern_v1_descriptors.bin"));

/// The encoded `FileDescriptorSet` of both packages, for displaying messages. Fields that hold a secret or its hash are
/// marked with `(lectern.v1.secret)`.
pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/lectern_descriptors.bin"));

/// The format of the commands that this release writes and applies (`Command.version`).
pub const COMMAND_VERSION: u32 = 1;

/// The data format of this release, which the API calls the feature level. Nodes of different formats don't talk to
/// each other. Raise it in any release that applies a command differently.
pub const FORMAT: u32 = 16;

/// The name of the default section, which every course has.
pub const DEFAULT_SECTION: &str = "Default";

/// The grace period of a new course, in seconds.
pub const DEFAULT_GRACE_SECONDS: u32 = 60;

/// The storage quota for each student of a new course, in bytes.
pub const DEFAULT_STUDENT_QUOTA: u64 = 1024 * 1024 * 1024;

/// The storage quota of a new course, in bytes.
pub const DEFAULT_COURSE_QUOTA: u64 = 50 * 1024 * 1024 * 1024;

/// The name of the checker file with the public tests, which students may download.
pub const PUBLIC_TESTS: &str = "public/tests.zip";

/// The name of the checker file with the instructor's solution and starter files, each in a folder.
pub const CHECKER_SAMPLES: &str = "samples/work.zip";

/// How often in 24 hours a student can run the public tests on a runner, unless the checker's settings differ.
pub const DEFAULT_RUNS_PER_DAY: u32 = 20;

/// The maximum size of all traces of one run of the public tests, in bytes.
pub const MAX_TRACE_BYTES: usize = 64 << 10;

/// The start of a similarity case's title. The rest of the title names the two students and the assignment, such as
/// `ada and grace (cs101-f25/hw1)`. The server reads the title to decide who may see the case.
pub const CASE_TITLE_PREFIX: &str = "Similar passages: ";

/// The size of a file chunk, in bytes. A file's last chunk may be smaller.
pub const CHUNK_BYTES: usize = 256 * 1024;

/// The largest encoded content that a pledge carries. More would delay the pledge, which sets the submission time.
pub const PLEDGED_CONTENT_BYTES: usize = 64 * 1024;

/// The release date of a module or material that stays hidden: the start of the year 9999.
pub const NEVER: i64 = 253_370_764_800_000;

/// One point. All scores are integers in ten-thousandths of a point.
pub const POINT: i64 = 10_000;

/// The maximum size of a file, in bytes.
pub const MAX_FILE_BYTES: u64 = 100 * 1024 * 1024;

/// The maximum number of files in one upload.
pub const MAX_FILES: usize = 500;
/// The most entries that each list of an assignment's `AttachmentNotes` keeps.
pub const MAX_ATTACHMENT_NOTES: usize = 50;

/// The maximum number of files in a `ReadFiles` call.
pub const PACKED_FILES: usize = 256;

/// The maximum total size of the files in a `ReadFiles` response.
pub const PACKED_BYTES: u64 = 512 * 1024;

/// The maximum size of all files of one upload, in bytes.
pub const MAX_UPLOAD_BYTES: u64 = 1024 * 1024 * 1024;

/// The maximum size of a request, in bytes. Larger content must be sent as an upload.
pub const MAX_REQUEST_BYTES: usize = 4 * 1024 * 1024;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_redacts_only_secrets() {
        let secret = || "top-secret".to_owned();
        let bytes = || secret().into_bytes();
        let join = v1::JoinRequest { token: secret(), peer_address: "n4:7601".into(), ..Default::default() };
        let command = internal::v1::ClusterChange {
            operator: "ada".into(),
            kind: Some(internal::v1::cluster_change::Kind::RevokeJoinToken(bytes())),
        };
        let answer = internal::v1::outcome::Result::Response(bytes());
        let shown = [
            format!("{join:?}"),
            format!("{:?}", v1::JoinResponse { cluster_secret: bytes(), node_id: 4, ..Default::default() }),
            format!("{:?}", v1::CreateJoinTokenResponse { token: secret(), ..Default::default() }),
            format!("{:?}", v1::SignInRequest { password: secret(), username: "ada".into(), ..Default::default() }),
            format!("{:?}", v1::ActivateRequest { code: secret(), new_password: secret(), ..Default::default() }),
            format!("{:?}", v1::CreateTokenResponse { token: secret(), ..Default::default() }),
            format!("{command:?}"),
            format!("{:?}", internal::v1::Outcome { result: Some(answer), ..Default::default() }),
        ];
        for text in &shown {
            assert!(text.contains("(secret)"), "{text}");
            assert!(!text.contains("top-secret") && !text.contains(&format!("{:?}", bytes())), "{text}");
        }
        assert!(shown[0].contains("JoinRequest") && shown[0].contains("peer_address: \"n4:7601\""), "{}", shown[0]);
        assert!(shown[6].contains("operator: \"ada\"") && shown[6].contains("RevokeJoinToken"), "{}", shown[6]);
    }
}
