//! The three calls of etcd's v3 API that the benchmark makes. Field numbers are from etcd's `api/etcdserverpb/rpc.proto`.
//!
//! The etcd-client crate would make every build of the workspace need protoc.

use prost::Message;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint};
use tonic::{Request, Status};
use tonic_prost::ProstCodec;

#[derive(Message)]
struct PutRequest {
    #[prost(bytes, tag = "1")]
    key: Vec<u8>,
    #[prost(bytes, tag = "2")]
    value: Vec<u8>,
}

#[derive(Message)]
struct RangeRequest {
    #[prost(bytes, tag = "1")]
    key: Vec<u8>,
}

#[derive(Message)]
struct RangeResponse {
    #[prost(bytes, repeated, tag = "2")]
    kvs: Vec<Vec<u8>>,
}

#[derive(Message)]
pub struct StatusResponse {
    #[prost(message, required, tag = "1")]
    pub header: ResponseHeader,
    #[prost(uint64, tag = "4")]
    pub leader: u64,
}

#[derive(Message)]
pub struct ResponseHeader {
    #[prost(uint64, tag = "2")]
    pub member_id: u64,
}

/// A connection to one etcd node. Clones share it.
#[derive(Clone)]
pub struct EtcdClient(Grpc<Channel>);

impl EtcdClient {
    pub async fn connect(address: String) -> Result<Self, tonic::transport::Error> {
        Ok(Self(Grpc::new(Endpoint::from_shared(format!("http://{address}"))?.connect().await?)))
    }

    pub async fn put(&mut self, key: &str, value: impl Into<Vec<u8>>) -> Result<(), Status> {
        self.call("/etcdserverpb.KV/Put", PutRequest { key: key.into(), value: value.into() }).await
    }

    /// Reads a key linearizably, and returns the number of values.
    pub async fn get(&mut self, key: &str) -> Result<usize, Status> {
        let response: RangeResponse = self.call("/etcdserverpb.KV/Range", RangeRequest { key: key.into() }).await?;
        Ok(response.kvs.len())
    }

    pub async fn status(&mut self) -> Result<StatusResponse, Status> {
        self.call("/etcdserverpb.Maintenance/Status", ()).await
    }

    async fn call<Q, R>(&mut self, path: &'static str, request: Q) -> Result<R, Status>
    where
        Q: Message + 'static,
        R: Message + Default + 'static,
    {
        self.0.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
        let response =
            self.0.unary(Request::new(request), PathAndQuery::from_static(path), ProstCodec::default()).await?;
        Ok(response.into_inner())
    }
}
