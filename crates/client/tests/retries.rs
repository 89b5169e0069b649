//! Tests the retry journal by rerunning commands whose responses were lost.

use lectern_client::{Client, ClientError, CreatedSecret, Dirs, ListedSecret, Reason, RetryJournal, WriteOutcome, v1};

use crate::support::{Cluster, Fault};

/// A retry journal in a temporary directory.
struct Fixture {
    dir: tempfile::TempDir,
    journal: RetryJournal,
}

impl Fixture {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let dirs = Dirs { config: dir.path().join("config"), state: dir.path().join("state") };
        Self { journal: RetryJournal::new(&dirs, "ada in C1"), dir }
    }

    /// Returns the number of journaled writes that have no response yet.
    fn pending_writes(&self) -> usize {
        std::fs::read_dir(self.dir.path().join("state/retries")).map_or(0, Iterator::count)
    }

    async fn post(
        &self,
        client: &Client,
        title: &str,
    ) -> Result<WriteOutcome<v1::CreateAnnouncementResponse>, ClientError> {
        let request = v1::CreateAnnouncementRequest { title: title.into(), ..Default::default() };
        self.journal.change(client, title.as_bytes(), request).await
    }

    async fn make_token(&self, client: &Client) -> Result<CreatedSecret<v1::CreateTokenResponse>, ClientError> {
        let list = async || {
            let tokens = client.call(v1::ListTokensRequest::default()).await?.tokens;
            let listed = tokens.into_iter().map(|it| ListedSecret {
                id: it.token_id,
                created_at_ms: it.created_at_ms,
                is_used: it.last_used_at_ms.is_some(),
            });
            Ok(listed.collect())
        };
        let revoke = async |id: &str| client.call(v1::RevokeTokenRequest { token_id: id.into() }).await.map(drop);
        let request = v1::CreateTokenRequest { name: "ci".into(), ..Default::default() };
        self.journal.create_secret(client, b"ci", request, list, revoke).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rerun_does_not_duplicate_announcement() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let short_deadline_client = cluster.lose_replies::<v1::CreateAnnouncementRequest>();
    assert_eq!(fixture.post(&short_deadline_client, "Room 2").await.unwrap_err().exit_code(), 6);
    assert_eq!(fixture.pending_writes(), 1);

    cluster.heal();
    let client = cluster.client(&[0]);
    assert_eq!(
        fixture.post(&client, "Room 3").await.unwrap().continued_from_ms,
        None,
        "a different announcement is not a retry"
    );
    let again = fixture.post(&client, "Room 2").await.unwrap();
    assert!(again.continued_from_ms.is_some());
    assert_eq!(again.response.announcement.unwrap().announcement_id, "A0");
    assert_eq!((cluster.applied_count::<v1::CreateAnnouncementRequest>(), fixture.pending_writes()), (2, 0));
    assert_eq!(fixture.post(&client, "Room 2").await.unwrap().continued_from_ms, None);
    assert_eq!(
        cluster.applied_count::<v1::CreateAnnouncementRequest>(),
        3,
        "repeating an acknowledged post creates a new one"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn rerun_succeeds_when_deletion_was_already_applied() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let short_deadline_client = cluster.lose_replies::<v1::DeleteAnnouncementRequest>();
    let delete = async |client: &Client| {
        fixture.journal.change(client, b"A1", v1::DeleteAnnouncementRequest::default()).await.map(|it| it.response)
    };
    assert_eq!(delete(&short_deadline_client).await.unwrap_err().exit_code(), 6);
    cluster.heal();
    let client = cluster.client(&[0]);
    delete(&client).await.unwrap();
    assert!(
        delete(&client).await.unwrap_err().is_refused_for(Reason::NotFound),
        "repeating an acknowledged delete is a new request"
    );
    assert_eq!(fixture.pending_writes(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn request_is_not_rebuilt_when_command_is_rerun() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let short_deadline_client = cluster.lose_replies::<v1::RevokeTokenRequest>();
    let prepare_calls = std::cell::Cell::new(0);
    let revoke_latest = async |client: &Client| {
        let latest = async || {
            prepare_calls.set(prepare_calls.get() + 1);
            Ok(v1::RevokeTokenRequest { token_id: format!("T{}", prepare_calls.get()) })
        };
        fixture.journal.change_once(client, b"latest", latest).await
    };
    assert_eq!(revoke_latest(&short_deadline_client).await.unwrap_err().exit_code(), 6);
    cluster.heal();
    revoke_latest(&cluster.client(&[0])).await.unwrap();
    assert_eq!((prepare_calls.get(), cluster.applied_count::<v1::RevokeTokenRequest>()), (1, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn rerun_revokes_lost_token() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let client = cluster.client(&[0]);
    let first = fixture.make_token(&client).await.unwrap();
    assert!(first.revoked.is_empty());
    cluster.fail::<v1::CreateTokenRequest>([Fault::LoseReply]);
    assert_eq!(fixture.make_token(&client).await.unwrap_err().exit_code(), 6);
    let lost = cluster.world().tokens.last().unwrap().token_id.clone();
    let third = fixture.make_token(&client).await.unwrap();
    assert_eq!(third.revoked, std::slice::from_ref(&lost));
    let left: Vec<String> = cluster.world().tokens.iter().map(|token| token.token_id.clone()).collect();
    assert!(left.len() == 2 && !left.contains(&lost), "{left:?}");
    assert!(fixture.make_token(&client).await.unwrap().revoked.is_empty());
}
