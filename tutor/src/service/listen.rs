//! Runs the tutor's gRPC server, with health checks and reflection, from startup to graceful shutdown.

use std::net::SocketAddr;
use std::option;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use lectern_base::metrics::BuildError;
use lectern_base::metrics::supervisor::{self, Phase};
use lectern_client::{ClientError, Secret, new_key, v1};
use lectern_proto::{MAX_REQUEST_BYTES, V1_DESCRIPTORS};
use lectern_rpc::v1::tutor_service_server::{TutorService, TutorServiceServer};
use lectern_tls::{Accepts, MaterialError};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio_stream::adapters::Chain;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tokio_stream::{Iter, StreamExt as _};
use tonic::transport::Server;
use tonic::{Code, Request, Response, Status};

use super::config::{Config, ConfigError};
use super::question::{self, Shared};
use super::refusal::status;
use super::tls_listener::{self, Certificate};
use super::{drafter, metrics, model_status, passage_finder};
use crate::answer::Tutor;
use crate::model::queue::Queue;
use crate::passages::material_index::{IndexingError, MaterialIndex};
use crate::passages::semantic_ranker::SemanticRanker;

/// How long to wait at shutdown for unfinished answers. The wait is short enough to end before a service manager would
/// kill the process.
const SHUTDOWN_GRACE_PERIOD: Duration = Duration::from_mins(1);
const REGISTER_RETRY_DELAY: Duration = Duration::from_secs(5);
/// How often the tutor registers again. A cluster that was restored from a backup may have lost the registration.
const REREGISTER_INTERVAL: Duration = Duration::from_mins(1);
/// The maximum number of concurrent calls on one connection.
const STREAMS_PER_CONNECTION: u32 = 64;
const KEEPALIVE: Duration = Duration::from_secs(20);

/// An error that prevents the service from running.
#[derive(Debug, thiserror::Error)]
pub enum ServiceError {
    /// The configuration is invalid.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The search index can't be opened.
    #[error(transparent)]
    MaterialIndex(#[from] IndexingError),
    /// The TLS certificate can't be loaded.
    #[error(transparent)]
    Certificate(#[from] MaterialError),
    /// Binding to a listen address failed.
    #[error("cannot listen on {address}: {source}")]
    Listen {
        /// The address to listen on.
        address: SocketAddr,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The metrics exporter can't be installed.
    #[error("cannot collect metrics: {0}")]
    Metrics(#[from] BuildError),
    /// The gRPC server failed.
    #[error("the listener failed: {0}")]
    Transport(#[from] tonic::transport::Error),
    /// The built-in gRPC descriptors can't be decoded.
    #[error("the gRPC descriptors are damaged: {0}; install lectern-tutor again")]
    Reflection(#[from] tonic_reflection::server::Error),
    /// The cluster refused to register this account as a tutor.
    #[error("the cluster does not accept this token as a tutor's: {0}")]
    NotATutor(ClientError),
}

/// Runs the tutor until the `shutdown` future completes.
pub async fn run(config: Config, shutdown: impl Future<Output = ()> + Send + 'static) -> Result<(), ServiceError> {
    let (listener, local) = bind(config.listen).await?;
    if let Some(address) = config.metrics_listen {
        let (listener, local) = bind(address).await?;
        let remote = config.certificate().filter(|_| !address.ip().is_loopback());
        let certificate = remote.map(|paths| Certificate::load(paths, Accepts::Collectors)).transpose()?;
        let scheme = if certificate.is_some() { "https" } else { "http" };
        metrics::serve(listener, certificate)?;
        tracing::info!("metrics are at {scheme}://{local}/metrics");
    }
    let address = config.address.clone().unwrap_or_else(|| local.clone());
    let certificate = config.certificate().map(|paths| Certificate::load(paths, Accepts::Everybody)).transpose()?;
    let secure = certificate.is_some();
    let registration = v1::RegisterTutorRequest { address, secure, process: new_key() };
    let shared = build_shared(config)?;
    let (tutor_client, background) = (shared.tutor_client.clone(), Arc::clone(&shared));
    let (reporter, health) = tonic_health::server::health_reporter();
    reporter.set_serving::<TutorServiceServer<Service>>().await;
    let (stop, stopped) = oneshot::channel::<()>();
    let service = TutorServiceServer::new(Service { shared }).max_decoding_message_size(MAX_REQUEST_BYTES);
    let serving = Server::builder()
        .http2_keepalive_interval(Some(KEEPALIVE))
        .max_concurrent_streams(STREAMS_PER_CONNECTION)
        .add_service(service)
        .add_service(health)
        .add_service(reflection().build_v1()?)
        .add_service(reflection().build_v1alpha()?)
        .serve_with_incoming_shutdown(
            tls_listener::incoming(listener, certificate, tls_listener::MAX_CONNECTIONS),
            async move {
                notify_supervisor(Phase::Ready);
                // The sender signals shutdown by being dropped, so an error is expected.
                let _ = stopped.await;
            },
        );
    let mut serving = pin!(serving);
    tracing::info!("the tutor listens on {local}{}", if secure { " in TLS" } else { "" });
    let ended = tokio::select! {
        served = serving.as_mut() => Some(served.map_err(ServiceError::from)),
        error = keep_registered(&tutor_client, &registration, REREGISTER_INTERVAL) => Some(Err(ServiceError::NotATutor(error))),
        () = background.tutor.keep_loaded() => None,
        () = model_status::follow(&background.config, &background.tutor) => None,
        () = background.material_index.run_embedding_loop() => None,
        () = background.material_index.keep_clean() => None,
        () = shutdown => None,
    };
    notify_supervisor(Phase::Stopping);
    // Deregister first, so that no new clients are sent here while the last answers finish.
    if let Err(error) = tutor_client.call(v1::LeaveTutorRequest { process: registration.process }).await {
        tracing::warn!("the cluster still tells programs that this tutor is running: {error}");
    }
    if let Some(result) = ended {
        return result;
    }
    drop(stop);
    tokio::time::timeout(SHUTDOWN_GRACE_PERIOD, serving).await.unwrap_or(Ok(())).map_err(ServiceError::from)
}

fn notify_supervisor(phase: Phase<'_>) {
    if let Err(error) = supervisor::notify(phase) {
        tracing::warn!("cannot tell the service manager that this tutor is {phase:?}: {error}");
    }
}

/// Binds a listener and returns it with its actual local address.
async fn bind(address: SocketAddr) -> Result<(TcpListener, String), ServiceError> {
    let failed = |source| ServiceError::Listen { address, source };
    let listener = TcpListener::bind(address).await.map_err(failed)?;
    let local = listener.local_addr().map_err(failed)?.to_string();
    Ok((listener, local))
}

/// Creates the state that all requests share.
fn build_shared(config: Config) -> Result<Arc<Shared>, ServiceError> {
    let timeouts = config.timeouts();
    let ollama = config.ollama.client()?;
    let ranker = SemanticRanker::new(
        config.ollama.embedding_client()?,
        config.ollama.embedding.clone(),
        config.data_dir.join("embeddings"),
    );
    let tutor_client = config.own_client()?;
    // Before the index is opened, because an index of another release empties the folder.
    tutor_client.remember_members(config.data_dir.join("members"));
    let material_index = Arc::new(MaterialIndex::open(&config.data_dir, ranker)?);
    let queue = Queue::new(config.ollama.parallel, config.limits.waiting);
    let tutor = Tutor::new(ollama, config.ollama.settings(), timeouts, queue, config.quotas(), config.choice());
    Ok(Arc::new(Shared { config, tutor_client, material_index, tutor }))
}

/// Registers the tutor with the cluster, and registers it again every `interval`.
///
/// Returns only if the tutor has not yet registered successfully and the cluster refuses it permanently.
async fn keep_registered(
    tutor_client: &lectern_client::Client,
    registration: &v1::RegisterTutorRequest,
    interval: Duration,
) -> ClientError {
    let mut is_registered = false;
    loop {
        match tutor_client.call(registration.clone()).await {
            Ok(_) => {
                if !std::mem::replace(&mut is_registered, true) {
                    tracing::info!("the cluster tells programs to find the tutor at {}", registration.address);
                }
                tokio::time::sleep(interval).await;
            }
            Err(error) if is_registered || error.is_transient() => {
                tracing::warn!("cannot tell the cluster about this tutor: {error}");
                tokio::time::sleep(if is_registered { interval } else { REGISTER_RETRY_DELAY }).await;
            }
            Err(error) => return error,
        }
    }
}

fn reflection() -> tonic_reflection::server::Builder<'static> {
    tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(V1_DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
}

struct Service {
    shared: Arc<Shared>,
}

#[tonic::async_trait]
impl TutorService for Service {
    type AskStream = EventStream<v1::AskEvent>;

    async fn ask(&self, request: Request<v1::AskRequest>) -> Result<Response<Self::AskStream>, Status> {
        let token = bearer_token(&request)?;
        let (out, events) = mpsc::unbounded_channel();
        tokio::spawn(question::run(Arc::clone(&self.shared), request.into_inner(), token, out));
        respond_after_first_event(events).await
    }

    type FindPassageStream = tokio_stream::Once<Result<v1::FindPassageResponse, Status>>;

    async fn find_passage(
        &self,
        request: Request<v1::FindPassageRequest>,
    ) -> Result<Response<Self::FindPassageStream>, Status> {
        let token = bearer_token(&request)?;
        let found = passage_finder::run(&self.shared, request.into_inner(), token).await?;
        Ok(Response::new(tokio_stream::once(Ok(found))))
    }

    type DraftItemsStream = EventStream<v1::DraftedItem>;

    async fn draft_items(
        &self,
        request: Request<v1::DraftItemsRequest>,
    ) -> Result<Response<Self::DraftItemsStream>, Status> {
        let token = bearer_token(&request)?;
        let (out, drafts) = mpsc::unbounded_channel();
        tokio::spawn(drafter::run(Arc::clone(&self.shared), request.into_inner(), token, out));
        respond_after_first_event(drafts).await
    }
}

/// A response stream: the first event, which was already received, followed by the remaining events.
type EventStream<T> = Chain<Iter<option::IntoIter<Result<T, Status>>>, UnboundedReceiverStream<Result<T, Status>>>;

/// Waits for the first event before returning the response stream. If that event is a refusal, the call itself fails.
/// The client can then try the next tutor before showing anything to the user.
async fn respond_after_first_event<T>(
    mut events: mpsc::UnboundedReceiver<Result<T, Status>>,
) -> Result<Response<EventStream<T>>, Status> {
    let first = events.recv().await.transpose()?;
    Ok(Response::new(tokio_stream::iter(first.map(Ok)).chain(UnboundedReceiverStream::new(events))))
}

/// Extracts the request's bearer token, which is either a delegation token or the user's own token.
fn bearer_token<T>(request: &Request<T>) -> Result<Secret, Status> {
    let header = request.metadata().get("authorization").and_then(|value| value.to_str().ok());
    let token = header.and_then(|value| value.strip_prefix("Bearer ")).map(str::trim).filter(|token| !token.is_empty());
    let refused = || status(Code::Unauthenticated, "NOT_SIGNED_IN", "sign in first: the tutor reads what you may read");
    token.map(Secret::new).ok_or_else(refused)
}

#[cfg(test)]
mod tests {
    use lectern_client::{Client, ClientOptions};
    use lectern_rpc::v1::tutor_directory_service_server::{TutorDirectoryService, TutorDirectoryServiceServer};
    use tokio::sync::watch;
    use tokio_stream::wrappers::TcpListenerStream;

    use super::*;

    /// A fake node that counts tutor registrations.
    #[derive(Clone)]
    struct Directory(watch::Sender<usize>);

    #[tonic::async_trait]
    impl TutorDirectoryService for Directory {
        async fn register_tutor(
            &self,
            _: Request<v1::RegisterTutorRequest>,
        ) -> Result<Response<v1::RegisterTutorResponse>, Status> {
            self.0.send_modify(|times| *times += 1);
            Ok(Response::new(v1::RegisterTutorResponse {}))
        }

        async fn leave_tutor(
            &self,
            _: Request<v1::LeaveTutorRequest>,
        ) -> Result<Response<v1::LeaveTutorResponse>, Status> {
            Err(Status::unimplemented("not on this node"))
        }

        async fn list_tutors(
            &self,
            _: Request<v1::ListTutorsRequest>,
        ) -> Result<Response<v1::ListTutorsResponse>, Status> {
            Err(Status::unimplemented("not on this node"))
        }

        async fn prepare_answer(
            &self,
            _: Request<v1::PrepareAnswerRequest>,
        ) -> Result<Response<v1::PrepareAnswerResponse>, Status> {
            Err(Status::unimplemented("not on this node"))
        }
    }

    /// The tutor must register repeatedly, because a cluster that was restored from a backup may have lost the
    /// registration.
    #[tokio::test]
    async fn tutor_registers_periodically() {
        let (listener, address) = bind("127.0.0.1:0".parse().expect("an address")).await.expect("a port");
        let directory = Directory(watch::Sender::new(0));
        let mut registrations = directory.0.subscribe();
        let node = Server::builder().add_service(TutorDirectoryServiceServer::new(directory));
        tokio::spawn(node.serve_with_incoming(TcpListenerStream::new(listener)));
        let tutor_client = Client::connect(ClientOptions::new([address])).expect("the address is valid");
        let registration = v1::RegisterTutorRequest { address: "owl:7650".into(), ..Default::default() };
        tokio::select! {
            error = keep_registered(&tutor_client, &registration, Duration::from_millis(1)) => panic!("{error}"),
            times = registrations.wait_for(|times| *times > 1) => assert!(times.is_ok()),
        }
    }
}
