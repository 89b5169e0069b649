//! Saves copies of a student's assignments and public tests, for use while the cluster is unreachable.
//!
//! The copies are tied to the current sign-in token, and signing out deletes them. Errors are ignored, because a
//! missing copy only means that the data isn't available offline.

use std::fs;
use std::path::PathBuf;

use lectern_client::private_file;
use lectern_proto::v1;
use prost::Message as _;

use crate::session::args::AssignmentRef;
use crate::session::{Session, guest};

/// Returns the path of the offline copy called `name`. Returns `None` on an SSH gate, where files aren't kept.
pub(super) fn path(session: &Session, name: &str) -> Option<PathBuf> {
    let hash = blake3::hash(format!("{}\n{name}", session.owner_of("")).as_bytes());
    (!guest::is_on()).then(|| session.profiles().dirs().offline().join(hash.to_hex().as_str()))
}

/// Saves `bytes` for offline use under `name`, in a file that only the user can read.
pub async fn save(session: &Session, name: &str, bytes: Vec<u8>) {
    let Some(path) = path(session, name) else { return };
    let write = move || {
        let is_current = fs::read(&path).is_ok_and(|saved| saved == bytes);
        if !is_current && path.parent().is_some_and(|folder| private_file::make_directory(folder).is_ok()) {
            let _ = lectern_base::atomic_file::write(&path, &bytes, 0o600);
        }
    };
    let _ = tokio::task::spawn_blocking(write).await;
}

/// Returns the offline copy called `name`, if there is one.
pub async fn read(session: &Session, name: &str) -> Option<Vec<u8>> {
    let path = path(session, name)?;
    tokio::task::spawn_blocking(move || fs::read(path).ok()).await.ok()?
}

/// Returns false if another of the user's programs has claimed `name` before.
pub fn claim(session: &Session, name: &str) -> bool {
    let created = path(session, name).map(fs::File::create_new);
    !matches!(created, Some(Err(error)) if error.kind() == std::io::ErrorKind::AlreadyExists)
}

/// Saves a copy of an assignment. Does nothing for staff.
pub async fn save_assignment(session: &Session, assignment: &v1::Assignment) {
    if assignment.mine.is_some() {
        let name = format!("assignment {}/{}", assignment.course_slug, assignment.slug);
        save(session, &name, assignment.encode_to_vec()).await;
    }
}

/// Saves a copy of a course's list of assignments, which includes their descriptions.
pub async fn save_assignments(session: &Session, course: &str, assignments: &[v1::Assignment]) {
    let list = v1::ListAssignmentsResponse { assignments: assignments.to_vec(), ..Default::default() };
    save(session, &format!("assignments {course}"), list.encode_to_vec()).await;
}

/// Returns the offline copy of an assignment. If it wasn't saved on its own, looks for it in the course's saved list of
/// assignments.
pub async fn assignment(session: &Session, assignment: &AssignmentRef) -> Option<v1::Assignment> {
    if let Some(bytes) = read(session, &format!("assignment {assignment}")).await {
        return v1::Assignment::decode(&*bytes).ok();
    }
    let bytes = read(session, &format!("assignments {}", assignment.course)).await?;
    let list = v1::ListAssignmentsResponse::decode(&*bytes).ok()?;
    list.assignments.into_iter().find(|listed| listed.slug == assignment.assignment)
}
