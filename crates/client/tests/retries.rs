//! Commands that are repeated after their answer was lost.

use crate::support::{Cluster, Fault};
use lectern_client::{Answered, Client, ClientError, Dirs, ListedSecret, Made, RetryJournal, v1};

/// A machine on which somebody repeats commands.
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

    /// The number of changes that wait for an answer.
    fn waiting(&self) -> usize {
        std::fs::read_dir(self.dir.path().join("state/retries")).map_or(0, Iterator::count)
    }

    async fn post(
        &self,
        client: &Client,
        title: &str,
    ) -> Result<Answered<v1::CreateAnnouncementResponse>, ClientError> {
        let request = v1::CreateAnnouncementRequest { title: title.into(), ..Default::default() };
        self.journal.change(client, title.as_bytes(), request).await
    }

    async fn make_token(&self, client: &Client) -> Result<Made<v1::CreateTokenResponse>, ClientError> {
        let list = async || {
            let tokens = client.call(v1::ListTokensRequest::default()).await?.tokens;
            let listed = tokens.into_iter().map(|it| ListedSecret {
                id: it.token_id,
                made_at_ms: it.created_at_ms,
                is_used: it.last_used_at_ms.is_some(),
            });
            Ok(listed.collect())
        };
        let revoke = async |id: &str| client.call(v1::RevokeTokenRequest { token_id: id.into() }).await.map(drop);
        let request = v1::CreateTokenRequest { name: "ci".into(), ..Default::default() };
        self.journal.make_secret(client, b"ci", request, list, revoke).await
    }
}

/// Loses the answers to all calls of a method, until the cluster is healed.
fn lose<Q: lectern_client::Call>(cluster: &Cluster) {
    cluster.fail::<Q>(std::iter::repeat_n(Fault::LoseReply, 1000));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_announcement_is_posted_once_if_its_command_is_repeated_after_a_lost_answer() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    lose::<v1::CreateAnnouncementRequest>(&cluster);
    let hasty = Client::connect(cluster.ending(&[0])).unwrap();
    assert_eq!(fixture.post(&hasty, "Room 2").await.unwrap_err().exit_code(), 6);
    assert_eq!(fixture.waiting(), 1);

    cluster.heal();
    let client = cluster.client(&[0]);
    assert_eq!(fixture.post(&client, "Room 3").await.unwrap().continued_from_ms, None, "that is another one");
    let again = fixture.post(&client, "Room 2").await.unwrap();
    assert!(again.continued_from_ms.is_some());
    assert_eq!(again.response.announcement.unwrap().announcement_id, "A0");
    assert_eq!((cluster.done::<v1::CreateAnnouncementRequest>(), fixture.waiting()), (2, 0));
    assert_eq!(fixture.post(&client, "Room 2").await.unwrap().continued_from_ms, None);
    assert_eq!(cluster.done::<v1::CreateAnnouncementRequest>(), 3, "after an answer, the same words are a new one");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deletion_that_was_made_without_an_answer_is_not_told_as_refused() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    lose::<v1::DeleteAnnouncementRequest>(&cluster);
    let delete = async |client: &Client| {
        fixture.journal.change(client, b"A1", v1::DeleteAnnouncementRequest::default()).await.map(|it| it.response)
    };
    let hasty = Client::connect(cluster.ending(&[0])).unwrap();
    assert_eq!(delete(&hasty).await.unwrap_err().exit_code(), 6);
    cluster.heal();
    let client = cluster.client(&[0]);
    delete(&client).await.unwrap();
    assert!(delete(&client).await.unwrap_err().is_refused_for("NOT_FOUND"), "now it is another deletion");
    assert_eq!(fixture.waiting(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_that_depends_on_what_is_there_is_continued_before_anybody_looks() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    lose::<v1::RevokeTokenRequest>(&cluster);
    let looks = std::cell::Cell::new(0);
    let revoke_latest = async |client: &Client| {
        let latest = async || {
            looks.set(looks.get() + 1);
            Ok(v1::RevokeTokenRequest { token_id: format!("T{}", looks.get()) })
        };
        fixture.journal.change_once(client, b"latest", latest).await
    };
    let hasty = Client::connect(cluster.ending(&[0])).unwrap();
    assert_eq!(revoke_latest(&hasty).await.unwrap_err().exit_code(), 6);
    cluster.heal();
    revoke_latest(&cluster.client(&[0])).await.unwrap();
    assert_eq!((looks.get(), cluster.done::<v1::RevokeTokenRequest>()), (1, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_that_nobody_received_is_revoked_when_its_command_is_repeated() {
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
