//! A benchmark client for Lectern or etcd. Each call does an equivalent small operation on either system, without
//! retries.

use std::time::Duration;

use lectern_client::{Secret, v1};
use lectern_rpc::v1::assignment_service_client::AssignmentServiceClient;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::v1::submission_service_client::SubmissionServiceClient;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::Channel;
use tonic::{Code, Request, Status};

use crate::etcd_api::EtcdClient;
use crate::stats::CallFailure;

pub const COURSE: &str = "cs101";
/// The assignment that writers submit to and readers fetch.
pub const ASSIGNMENT: &str = "work";
/// The key that readers fetch from etcd.
pub const READ_KEY: &str = "assignment";
/// The size of each Lectern submission and etcd value.
pub const TEXT_BYTES: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Submits a 256-byte text to Lectern, or puts a 256-byte value under a new key in etcd.
    Write,
    /// Reads an assignment from Lectern, or a value of similar size from etcd. Both reads are linearizable.
    Read,
}

/// A benchmark client. Several clients may share one connection.
#[derive(Clone)]
pub enum Caller {
    /// A Lectern client, signed in as a student.
    Lectern(Box<Student>),
    Etcd(Box<EtcdClient>),
    /// A client of the no-op server.
    Empty(ClusterServiceClient<Channel>),
}

/// A Lectern client that is signed in as a student.
#[derive(Clone)]
pub struct Student {
    channel: Channel,
    submissions: SubmissionServiceClient<Channel>,
    assignments: AssignmentServiceClient<Channel>,
    authorization: MetadataValue<Ascii>,
}

impl Student {
    pub fn new(channel: Channel, token: &Secret) -> Result<Self, tonic::metadata::errors::InvalidMetadataValue> {
        let authorization = format!("Bearer {}", token.expose()).parse()?;
        let submissions = SubmissionServiceClient::new(channel.clone());
        let assignments = AssignmentServiceClient::new(channel.clone());
        Ok(Self { channel, submissions, assignments, authorization })
    }

    /// Returns the channel, so that other clients can share it.
    pub fn channel(&self) -> Channel {
        self.channel.clone()
    }

    /// Builds a request authenticated as this student. For a write, pass an idempotency key in `key`.
    pub fn request<T>(&self, message: T, key: Option<&str>) -> Result<Request<T>, Status> {
        let mut request = Request::new(message);
        request.metadata_mut().insert("authorization", self.authorization.clone());
        if let Some(key) = key {
            let key = key.parse().map_err(|_| Status::invalid_argument("the key is not visible ASCII"))?;
            request.metadata_mut().insert("idempotency-key", key);
        }
        Ok(request)
    }

    async fn submit(&mut self, key: &str) -> Result<(), Status> {
        let (course, assignment) = (COURSE.into(), ASSIGNMENT.into());
        let message = v1::SubmitRequest { course, assignment, text: text_of(key), ..Default::default() };
        let request = self.request(message, Some(key))?;
        let answer = self.submissions.submit(request).await?.into_inner();
        answer.submission.map(|_| ()).ok_or_else(|| Status::data_loss("the answer holds no submission"))
    }

    async fn read(&mut self) -> Result<(), Status> {
        let message = v1::GetAssignmentRequest { course: COURSE.into(), assignment: ASSIGNMENT.into() };
        let request = self.request(message, None)?;
        let answer = self.assignments.get_assignment(request).await?.into_inner();
        answer.assignment.map(|_| ()).ok_or_else(|| Status::data_loss("the answer holds no assignment"))
    }
}

impl Caller {
    /// Makes one attempt. If there is no response within `timeout`, the outcome is unknown.
    ///
    /// Retrying a write with the same key is safe: Lectern applies the write only once, and etcd stores the same value
    /// under the same key.
    pub async fn call(&mut self, workload: Workload, key: &str, timeout: Duration) -> Result<(), CallFailure> {
        let timed_out = |_| Err(CallFailure::Unknown(format!("no answer within {} ms", timeout.as_millis())));
        tokio::time::timeout(timeout, self.attempt(workload, key)).await.unwrap_or_else(timed_out)
    }

    async fn attempt(&mut self, workload: Workload, key: &str) -> Result<(), CallFailure> {
        match (self, workload) {
            (Self::Lectern(student), Workload::Write) => {
                student.submit(key).await.map_err(|status| classify_status(&status))
            }
            (Self::Lectern(student), Workload::Read) => student.read().await.map_err(|status| classify_status(&status)),
            (Self::Etcd(kv), Workload::Write) => {
                kv.put(key, text_of(key)).await.map_err(|status| classify_status(&status))
            }
            (Self::Etcd(kv), Workload::Read) => match kv.get(READ_KEY).await {
                Ok(1) => Ok(()),
                Ok(count) => Err(CallFailure::Error(format!("{count} values, not one"))),
                Err(status) => Err(classify_status(&status)),
            },
            (Self::Empty(client), _) => client
                .get_status(v1::GetStatusRequest::default())
                .await
                .map(|_| ())
                .map_err(|status| classify_status(&status)),
        }
    }
}

/// Returns a text of exactly [`TEXT_BYTES`] bytes that is unique to `key`.
pub fn text_of(key: &str) -> String {
    format!("{key:-<TEXT_BYTES$}")
}

/// Classifies a gRPC error. The outcome is unknown if the status code leaves open whether the call took effect.
fn classify_status(status: &Status) -> CallFailure {
    let message = format!("{:?}: {}", status.code(), status.message());
    match status.code() {
        Code::Unavailable | Code::Cancelled | Code::Unknown | Code::DeadlineExceeded | Code::Internal => {
            CallFailure::Unknown(message)
        }
        _ => CallFailure::Error(message),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_unique_with_fixed_size() {
        assert_eq!([text_of("a-1").len(), text_of("client511-round99999").len()], [TEXT_BYTES; 2]);
        assert_ne!(text_of("a-1"), text_of("a-2"));
    }

    #[test]
    fn distinguishes_unknown_outcomes_from_errors() {
        assert!(matches!(classify_status(&Status::unavailable("gone")), CallFailure::Unknown(_)));
        assert!(matches!(classify_status(&Status::cancelled("gone")), CallFailure::Unknown(_)));
        assert_eq!(
            classify_status(&Status::permission_denied("no")),
            CallFailure::Error("PermissionDenied: no".into())
        );
    }
}
