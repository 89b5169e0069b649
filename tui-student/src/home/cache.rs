//! Caches the home screen's data on disk, per user and cluster. The cached data is shown while the server is
//! unreachable.

use lectern_frontend::features::coursework::local_drafts;
use lectern_frontend::session::Session;
use lectern_proto::v1;
use prost::Message as _;
use serde::{Deserialize, Serialize};

/// The contents of the cache file: a protobuf-encoded `GetHomeResponse`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct CachedHome {
    home: Vec<u8>,
}

fn file(session: &Session, username: &str) -> std::path::PathBuf {
    local_drafts::file(session, username, "home", "")
}

/// Replaces the cached home data. Only the owner can read the file.
pub async fn save(session: &Session, home: &v1::GetHomeResponse) {
    let Some(user) = &home.user else { return };
    let cached = CachedHome { home: home.encode_to_vec() };
    // If the disk is full, the previous cache remains.
    local_drafts::change(file(session, &user.username), move |before: &mut CachedHome| *before = cached).await;
}

/// Returns the user's cached home data, if any.
pub async fn read(session: &Session, username: &str) -> Option<v1::GetHomeResponse> {
    let cached: CachedHome = local_drafts::read(file(session, username)).await;
    let home = v1::GetHomeResponse::decode(&*cached.home).ok()?;
    home.user.is_some().then_some(home)
}

/// Clears the user's cache, so that nobody can read it after the user signs out.
pub async fn forget(session: &Session, username: &str) {
    local_drafts::change(file(session, username), |cached: &mut CachedHome| *cached = CachedHome::default()).await;
}
