//! A tonic server that does no work and returns empty responses. It runs in its own process, and shows the highest
//! throughput that gRPC allows.

use std::net::SocketAddr;
use std::process::{Child, Command, Stdio};

use lectern_client::v1;
use lectern_rpc::v1::cluster_service_server::{ClusterService, ClusterServiceServer};
use tokio_stream::Empty;
use tonic::{Request, Response, Status, async_trait, transport::Server};

use crate::BenchResult;

/// The hidden flag that makes this program run as the no-op server.
pub const SERVE_FLAG: &str = "--serve-empty";
/// The address that the no-op server listens on.
pub const ADDRESS: &str = "127.99.0.1:7699";

struct NoopService;

#[async_trait]
impl ClusterService for NoopService {
    type WatchStatusStream = Empty<Result<v1::GetStatusResponse, Status>>;

    async fn get_status(&self, _: Request<v1::GetStatusRequest>) -> Result<Response<v1::GetStatusResponse>, Status> {
        Ok(Response::new(v1::GetStatusResponse::default()))
    }

    async fn watch_status(
        &self,
        _: Request<v1::WatchStatusRequest>,
    ) -> Result<Response<Self::WatchStatusStream>, Status> {
        Ok(Response::new(tokio_stream::empty()))
    }
}

/// Runs the no-op server until the process is killed.
pub async fn serve() -> BenchResult<()> {
    let address: SocketAddr = ADDRESS.parse()?;
    Ok(Server::builder().tcp_nodelay(true).add_service(ClusterServiceServer::new(NoopService)).serve(address).await?)
}

/// The no-op server's process, which is killed on drop.
pub struct EmptyServer(Child);

impl EmptyServer {
    /// Spawns the server. Returns before the server is listening.
    pub fn start() -> BenchResult<Self> {
        let this = std::env::current_exe()?;
        Ok(Self(Command::new(this).arg(SERVE_FLAG).stdin(Stdio::null()).stdout(Stdio::null()).spawn()?))
    }

    pub fn pid(&self) -> u32 {
        self.0.id()
    }
}

impl Drop for EmptyServer {
    fn drop(&mut self) {
        // Ignore errors: the process may have exited already, and it holds no data.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
