//! Records who read which student's work. Each such read is queued briefly, and the queued reads are then written as a
//! single log entry.
//!
//! Each distinct read is recorded once a day. If the node is killed, it loses the last few seconds of reads. While
//! there is no leader, reads stay queued.

use std::collections::{BTreeSet, HashSet};
use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use lectern_lms::limits;
use lectern_lms::read_recorder::WorkRead;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{NoteAccessesRequest, NoteAccessesResponse, NotedAccess};
use lectern_rpc::{Call as _, encode};
use tonic::{Request, Status};

use crate::services::metadata::Caller;
use crate::services::{Api, errors};

const DAY_MS: i64 = 24 * 60 * 60 * 1000;
/// How long to collect reads before writing them. Also the delay before retrying a failed write.
const FLUSH_INTERVAL: Duration = Duration::from_secs(2);
/// How many recorded reads are remembered, to avoid duplicates. At this limit they are all forgotten, so some reads get
/// recorded twice.
const MAX_RECORDED: usize = 200_000;
/// The maximum number of queued reads. The queue grows little during an outage, since nobody can grade without a
/// leader.
const MAX_PENDING: usize = 50_000;

/// Tracks which reads of student work are still pending, and which were already recorded today.
#[derive(Default)]
pub struct Accesses(Mutex<AccessState>);

#[derive(Default)]
struct AccessState {
    day: i64,
    recorded: HashSet<WorkRead>,
    pending: BTreeSet<WorkRead>,
    /// True while a task is writing the pending reads to the log.
    flushing: bool,
}

impl Accesses {
    /// Queues the reads that haven't been recorded yet today. Returns true if the caller must start a task to flush the
    /// queue.
    fn add(&self, reads: BTreeSet<WorkRead>, now_ms: i64) -> bool {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let day = now_ms.div_euclid(DAY_MS);
        if state.day != day || state.recorded.len() >= MAX_RECORDED {
            (state.day, state.recorded) = (day, HashSet::new());
        }
        for read in reads {
            if state.pending.len() < MAX_PENDING && !state.recorded.contains(&read) {
                state.pending.insert(read);
            }
        }
        let start_flush = !state.pending.is_empty() && !state.flushing;
        state.flushing |= start_flush;
        start_flush
    }

    /// Returns as many pending reads as fit in one log entry. If there are none, the flush task must exit.
    fn next_batch(&self) -> Vec<WorkRead> {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let batch: Vec<WorkRead> = state.pending.iter().take(limits::NOTED_ACCESSES).cloned().collect();
        state.flushing = !batch.is_empty();
        batch
    }

    fn mark_recorded(&self, reads: Vec<WorkRead>) {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for read in reads {
            state.pending.remove(&read);
            state.recorded.insert(read);
        }
    }
}

impl Api {
    /// Records reads of student work in the background.
    pub(in crate::services) fn record_accesses(&self, reads: BTreeSet<WorkRead>) {
        if !reads.is_empty() && self.accesses.add(reads, self.node.now_ms()) {
            let api = self.clone();
            tokio::spawn(async move {
                loop {
                    tokio::time::sleep(FLUSH_INTERVAL).await;
                    let batch = api.accesses.next_batch();
                    if batch.is_empty() {
                        return;
                    }
                    match api.write_accesses(&batch).await {
                        Ok(_) => api.accesses.mark_recorded(batch),
                        Err(status) => tracing::debug!(code = ?status.code(), "readings wait to be written down"),
                    }
                }
            });
        }
    }

    async fn write_accesses(&self, reads: &[WorkRead]) -> Result<NoteAccessesResponse, Status> {
        let to_proto = |read: &WorkRead| NotedAccess {
            course_id: read.course_id.clone(),
            assignment_id: read.assignment_id.clone(),
            student_id: read.student_id.clone(),
            reader_id: read.reader_id.clone(),
        };
        let request = NoteAccessesRequest { accesses: reads.iter().map(to_proto).collect() };
        match self.node.leader() {
            Some(leader) if leader.is_self => {
                let anonymous = Caller::with_token(Vec::new());
                self.propose(&anonymous, Body::NoteAccesses(request)).await
            }
            Some(leader) if !leader.client_address.is_empty() => {
                // A forwarded call carries its client's address, but this call has no client. Send 0.0.0.0, which tells
                // the leader that this node made the call itself.
                let address = IpAddr::V4(Ipv4Addr::UNSPECIFIED);
                let signed_address = self.forwarding_key.sign(
                    NoteAccessesRequest::METHOD,
                    &encode(&request),
                    address,
                    self.node.cluster_clock_ms(),
                );
                self.forwarder.call(&leader, Request::new(request), Some(signed_address)).await
            }
            _ => Err(errors::no_leader()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn work_read(student: &str) -> WorkRead {
        WorkRead { course_id: "c".into(), assignment_id: "a".into(), student_id: student.into(), reader_id: "r".into() }
    }

    #[test]
    fn records_each_read_once_per_day() {
        let accesses = Accesses::default();
        assert!(accesses.add([work_read("ada")].into(), 0));
        assert!(!accesses.add([work_read("bob"), work_read("ada")].into(), 1), "a flush is already scheduled");
        let batch = accesses.next_batch();
        assert_eq!(batch.len(), 2);
        assert_eq!(accesses.next_batch(), batch, "an unrecorded batch is returned again");
        accesses.mark_recorded(batch);
        assert!(accesses.next_batch().is_empty());
        assert!(!accesses.add([work_read("ada")].into(), DAY_MS - 1));
        assert!(accesses.add([work_read("ada")].into(), DAY_MS));
    }
}
