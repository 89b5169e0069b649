//! Replaces all nodes, one at a time. In each step a new node joins, then the oldest node is removed and exits by
//! itself.

use std::time::{Duration, Instant};

use lectern_client::{Client, v1};

use super::{ActiveFault, Nemesis, POLL_INTERVAL, Undo, new_active_fault};
use crate::chaos::network::kernel::run;
use crate::chaos::round::lock;
use crate::chaos::service::Service;

/// How long to wait for a new node to join and be ready to vote, or for an old node to leave.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_mins(3);

impl<S: Service> Nemesis<S> {
    pub(super) async fn replace_all(&mut self) -> Result<ActiveFault, String> {
        let operator = lock(&self.cluster).operator()?;
        for _ in 0..self.nodes.count() {
            if let Err(why) = self.replace_oldest(&operator).await {
                // A failed replacement is a violation, because no other fault is active.
                let oldest = self.addresses.member_id(1);
                self.world.report_violation(&format!("the replacement of node {oldest}"), why.clone());
                return Err(why);
            }
        }
        Ok(new_active_fault("every node has left, after a new one had joined, in turn".into(), [], Undo::Nothing))
    }

    async fn replace_oldest(&self, operator: &Client) -> Result<(), String> {
        let next = self.nodes.count() + 1;
        let (oldest, new) = (u64::from(self.addresses.member_id(1)), u64::from(self.addresses.member_id(next)));
        let token = retry_until_ok("a token", async || {
            let request = v1::CreateJoinTokenRequest { label: "chaos".into(), ..Default::default() };
            operator.call(request).await.map(|made| made.token)
        })
        .await?;
        let join = lock(&self.cluster).prepare_join(&token)?;
        let joined = tokio::task::spawn_blocking(move || {
            let args: Vec<&str> = join[1..].iter().map(String::as_str).collect();
            run(&join[0], &args)
        });
        joined.await.map_err(|error| error.to_string())??;
        lock(&self.cluster).start(next)?;
        self.await_member(new, true).await?;
        // If the response is lost, the node can exit before the repeated request is answered.
        lock(&self.cluster).mark_oldest_leaving();
        retry_until_ok("the order to leave", async || {
            operator.call(v1::RemoveNodeRequest { node_id: oldest, only_ask: false }).await.map(drop)
        })
        .await?;
        self.await_member(oldest, false).await?;
        if self.poll_until(|cluster| (!cluster.is_alive(1)).then_some(())).await.is_none() {
            return Err("its process did not end when it had left".into());
        }
        lock(&self.cluster).retire_oldest()?;
        self.log(&format!("node {new} is in the place of node {oldest}"));
        Ok(())
    }

    /// Waits until the leader lists `member_id` as a member. If `wanted` is false, waits until the leader no longer
    /// lists it.
    async fn await_member(&self, member_id: u64, wanted: bool) -> Result<(), String> {
        let begun = Instant::now();
        while begun.elapsed() < MEMBERSHIP_TIMEOUT {
            // Also ask the joining node, which may already be the leader.
            for node in 1..=self.nodes.count() + 1 {
                let membership = self.nodes.status(node).await.and_then(|status| status.membership);
                let Some(membership) = membership.filter(|it| it.seen_by_leader && !it.joint) else { continue };
                let member = membership.members.iter().find(|member| member.node_id == member_id);
                let belongs = member.is_some_and(|member| member.standing() != v1::MemberStanding::Joining);
                if belongs == wanted {
                    return Ok(());
                }
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        let verb = if wanted { "joined" } else { "left" };
        Err(format!("node {member_id} had not {verb} after {MEMBERSHIP_TIMEOUT:?}"))
    }
}

/// Retries `request` until it succeeds or `MEMBERSHIP_TIMEOUT` expires. Refusals are expected to be temporary.
async fn retry_until_ok<T>(
    description: &str,
    request: impl AsyncFn() -> Result<T, lectern_client::ClientError>,
) -> Result<T, String> {
    let begun = Instant::now();
    loop {
        match request().await {
            Ok(response) => return Ok(response),
            Err(error) if begun.elapsed() > MEMBERSHIP_TIMEOUT => {
                return Err(format!("{description} was refused for {MEMBERSHIP_TIMEOUT:?}: {error}"));
            }
            Err(_) => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}
