//! Runs the gRPC server that clients connect to.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use crate::identity::Providers;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tonic::transport::Server;
use tower::util::MapRequestLayer;

use super::cluster::{health, reachability};
use super::course::search;
use super::measure::MeasureLayer;
use super::{Api, dispatch, reflection};
use crate::limits::ConnectionCapacity;
use crate::listener::{Listener, incoming};
use crate::node::Node;
use crate::own_thread;

/// How long a connection can be idle before the server sends a keepalive ping.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(30);
/// How long to wait for a reply to a keepalive ping before closing the connection.
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum number of concurrent calls on one connection.
const STREAMS_PER_CONNECTION: u32 = 1_024;
/// The maximum time until a call's response starts. Operations that have their own timeout reach that timeout first.
/// The only exception is extracting the text of a large PDF.
const CALL_DEADLINE: Duration = Duration::from_secs(90);
const MAX_HEADER_BYTES: u32 = 16 << 10;
/// How long in-flight calls have to finish after shutdown is requested.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(5);

/// Options for the client-facing gRPC server.
#[derive(Clone, Debug)]
pub struct ServeOptions {
    /// A directory for temporary files during text extraction. It is emptied at startup, so it must not be used for
    /// anything else.
    pub scratch_dir: PathBuf,
    /// The search index settings, or `None` if this node has no index.
    pub search: Option<crate::search_index::Options>,
    /// The institution's identity providers.
    pub providers: Providers,
    /// The maximum number of concurrent calls. Further calls are refused with `BUSY`.
    pub max_calls: usize,
    /// The limits on open connections.
    pub connections: ConnectionCapacity,
}

impl ServeOptions {
    /// Creates options with the default limits, no search index and no identity providers.
    pub fn new(scratch_dir: PathBuf) -> Self {
        let connections = ConnectionCapacity { total: 4_096, per_address: 2_048 };
        Self { scratch_dir, search: None, providers: Providers::default(), max_calls: 4_096, connections }
    }
}

/// An error that prevented the server from starting, or stopped it.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The listener failed.
    #[error("the client listener failed: {0}")]
    Transport(#[from] tonic::transport::Error),
    /// The scratch directory could not be created.
    #[error("the directory for extraction cannot be created: {0}")]
    Scratch(#[from] std::io::Error),
    /// The thread for handshakes could not be started.
    #[error("a thread cannot be started: {0}")]
    Thread(std::io::Error),
}

/// Serves clients on `listener` until `shutdown` completes, then gives in-flight calls a few seconds to finish.
pub async fn serve(
    node: Node,
    options: ServeOptions,
    listener: TcpListener,
    shutdown: impl Future<Output = ()> + Send + 'static,
) -> Result<(), ServeError> {
    let (stop, stopping) = watch::channel(false);
    let mut stopped = stopping.clone();
    let handshakes = own_thread::start("handshakes").map_err(ServeError::Thread)?;
    let connections = incoming(listener, Listener::Clients, options.connections, node.tls().cloned(), handshakes);
    let finder = options.search.is_some().then(Arc::default);
    node.set_finder(finder.clone());
    let api =
        Api::new(node, options.scratch_dir, options.connections, finder.clone(), options.providers, stopping.clone())?;
    if let Some((finder, index)) = finder.zip(options.search) {
        tokio::spawn(search::run_indexer(api.clone(), finder, index));
    }
    tokio::spawn(reachability::run(api.clone()));
    let (health, reporting) = health::service(api.node.watch_serving(), stopping);
    let routes = dispatch::services(&api).with(reflection::v1()).with(reflection::v1alpha()).with(health).routes();
    let serving = Server::builder()
        .http2_keepalive_interval(Some(KEEPALIVE_INTERVAL))
        .http2_keepalive_timeout(Some(KEEPALIVE_TIMEOUT))
        .max_concurrent_streams(STREAMS_PER_CONNECTION)
        .http2_max_header_list_size(MAX_HEADER_BYTES)
        .timeout(CALL_DEADLINE)
        .layer(MeasureLayer::new(options.max_calls))
        .layer(MapRequestLayer::new(move |request| api.limit_request(request)))
        .serve_with_incoming_shutdown(routes, connections, async move {
            shutdown.await;
            stop.send_replace(true);
        });
    let reporting = tokio::spawn(reporting);
    let result = tokio::select! {
        result = serving => result.map_err(ServeError::from),
        () = async {
            let _ = stopped.wait_for(|stopped| *stopped).await;
            tokio::time::sleep(SHUTDOWN_GRACE).await;
        } => Ok(()),
    };
    reporting.abort();
    result
}
