//! Listening: the gRPC service with health and reflection, from the first connection to the last.

use std::net::SocketAddr;
use std::option;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use lectern_client::{ClientError, Secret, new_key, v1};
use lectern_metrics::BuildError;
use lectern_metrics::supervisor::{self, Phase};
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
use super::drafter;
use super::material_index::{IndexingError, MaterialIndex};
use super::meaning::Meaning;
use super::metrics;
use super::question::{self, Shared};
use super::refusal::status;
use super::tls_listener::{self, Certificate};
use crate::answer::Tutor;
use crate::client::{Client as Ollama, ClientError as OllamaError};
use crate::queue::Queue;

/// Answers that are under way get this long at the end: less than service managers wait before they kill.
const GRACE: Duration = Duration::from_mins(1);
/// Between two attempts to say where the tutor is.
const SAY_AGAIN: Duration = Duration::from_secs(5);
/// A cluster that knows it is told again, this often: one that was restored from a backup may have forgotten.
const REMIND: Duration = Duration::from_mins(1);
/// Questions of one connection at once.
const STREAMS_PER_CONNECTION: u32 = 64;
const KEEPALIVE: Duration = Duration::from_secs(20);

/// Why the service cannot run.
#[derive(Debug, thiserror::Error)]
pub enum ServiceError {
    /// The configuration.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The index.
    #[error(transparent)]
    MaterialIndex(#[from] IndexingError),
    /// The certificate.
    #[error(transparent)]
    Certificate(#[from] MaterialError),
    /// Ollama's address.
    #[error(transparent)]
    Ollama(#[from] OllamaError),
    /// The address cannot be listened on.
    #[error("cannot listen on {address}: {source}")]
    Listen {
        /// Which.
        address: SocketAddr,
        /// Why.
        source: std::io::Error,
    },
    /// No metrics can be recorded.
    #[error("cannot collect metrics: {0}")]
    Metrics(#[from] BuildError),
    /// The listener ended.
    #[error("the listener failed: {0}")]
    Transport(#[from] tonic::transport::Error),
    /// The built-in descriptors do not decode.
    #[error("the gRPC descriptors are damaged: {0}; install lectern-tutor again")]
    Reflection(#[from] tonic_reflection::server::Error),
    /// The cluster does not take this account for a tutor's.
    #[error("the cluster does not accept this token as a tutor's: {0}")]
    NotATutor(ClientError),
}

/// Runs a tutor until `shutdown` is done.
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
    let place = v1::RegisterTutorRequest { address, secure, process: new_key() };
    let shared = shared(config)?;
    let (own, keeper) = (shared.own.clone(), Arc::clone(&shared));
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
            tls_listener::incoming(listener, certificate, tls_listener::PLACES),
            async move {
                tell_supervisor(Phase::Ready);
                // It is dropped, and nothing is sent.
                let _ = stopped.await;
            },
        );
    let mut serving = pin!(serving);
    tracing::info!("the tutor listens on {local}{}", if secure { " in TLS" } else { "" });
    let ended = tokio::select! {
        served = serving.as_mut() => Some(served.map_err(ServiceError::from)),
        error = say_where(&own, &place, REMIND) => Some(Err(ServiceError::NotATutor(error))),
        () = keeper.tutor.keep_loaded() => None,
        () = keeper.material_index.keep_embedded() => None,
        () = keeper.material_index.keep_clean() => None,
        () = shutdown => None,
    };
    tell_supervisor(Phase::Stopping);
    // First of all: nobody is sent here any more while the last answers come to their end.
    if let Err(error) = own.call(v1::LeaveTutorRequest { process: place.process }).await {
        tracing::warn!("the cluster still tells programs that this tutor is running: {error}");
    }
    if let Some(result) = ended {
        return result;
    }
    drop(stop);
    tokio::time::timeout(GRACE, serving).await.unwrap_or(Ok(())).map_err(ServiceError::from)
}

fn tell_supervisor(phase: Phase<'_>) {
    if let Err(error) = supervisor::tell(phase) {
        tracing::warn!("cannot tell the service manager that this tutor is {phase:?}: {error}");
    }
}

/// Listens, and says where.
async fn bind(address: SocketAddr) -> Result<(TcpListener, String), ServiceError> {
    let failed = |source| ServiceError::Listen { address, source };
    let listener = TcpListener::bind(address).await.map_err(failed)?;
    let local = listener.local_addr().map_err(failed)?.to_string();
    Ok((listener, local))
}

/// Opens everything that questions stand on.
fn shared(config: Config) -> Result<Arc<Shared>, ServiceError> {
    let patience = config.patience();
    let ollama = Ollama::new(&config.ollama.url, patience.connect)?;
    let meaning = Meaning::new(ollama.clone(), config.ollama.embedding.clone(), config.data_dir.join("embeddings"));
    let material_index = Arc::new(MaterialIndex::open(&config.data_dir, meaning)?);
    let queue = Queue::new(config.ollama.parallel, config.limits.waiting);
    let tutor = Tutor::new(ollama, config.model(), patience, queue, config.quotas());
    let own = config.own_client()?;
    Ok(Arc::new(Shared { config, own, material_index, tutor }))
}

/// Tells the cluster where the tutor is, and reminds it; ends only when it refuses from the beginning.
async fn say_where(own: &lectern_client::Client, place: &v1::RegisterTutorRequest, remind: Duration) -> ClientError {
    let mut is_known = false;
    loop {
        match own.call(place.clone()).await {
            Ok(_) => {
                if !std::mem::replace(&mut is_known, true) {
                    tracing::info!("the cluster tells programs to find the tutor at {}", place.address);
                }
                tokio::time::sleep(remind).await;
            }
            Err(error) if is_known || error.is_transient() || error.is_refused_for("WRONG_STATE") => {
                tracing::warn!("cannot tell the cluster about this tutor: {error}");
                tokio::time::sleep(if is_known { remind } else { SAY_AGAIN }).await;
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
    type AskStream = Told<v1::AskEvent>;

    async fn ask(&self, request: Request<v1::AskRequest>) -> Result<Response<Self::AskStream>, Status> {
        let token = bearer(&request)?;
        let (out, events) = mpsc::unbounded_channel();
        tokio::spawn(question::run(Arc::clone(&self.shared), request.into_inner(), token, out));
        begun(events).await
    }

    type DraftItemsStream = Told<v1::DraftedItem>;

    async fn draft_items(
        &self,
        request: Request<v1::DraftItemsRequest>,
    ) -> Result<Response<Self::DraftItemsStream>, Status> {
        let token = bearer(&request)?;
        let (out, drafts) = mpsc::unbounded_channel();
        tokio::spawn(drafter::run(Arc::clone(&self.shared), request.into_inner(), token, out));
        begun(drafts).await
    }
}

/// The answer of a call: its first event, and then the rest.
type Told<T> = Chain<Iter<option::IntoIter<Result<T, Status>>>, UnboundedReceiverStream<Result<T, Status>>>;

/// Answers a call with its stream once there is something in it. A refusal is then the call's own, and a program goes on
/// to the next tutor before anybody has seen anything.
async fn begun<T>(mut events: mpsc::UnboundedReceiver<Result<T, Status>>) -> Result<Response<Told<T>>, Status> {
    let first = events.recv().await.transpose()?;
    Ok(Response::new(tokio_stream::iter(first.map(Ok)).chain(UnboundedReceiverStream::new(events))))
}

/// Returns what the asker gives to read with: a pass, or their token.
fn bearer<T>(request: &Request<T>) -> Result<Secret, Status> {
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

    /// A node that counts how often it is told of a tutor.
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

    #[tokio::test]
    async fn a_cluster_that_may_have_forgotten_the_tutor_is_told_again() {
        let (listener, address) = bind("127.0.0.1:0".parse().expect("an address")).await.expect("a port");
        let directory = Directory(watch::Sender::new(0));
        let mut told = directory.0.subscribe();
        let node = Server::builder().add_service(TutorDirectoryServiceServer::new(directory));
        tokio::spawn(node.serve_with_incoming(TcpListenerStream::new(listener)));
        let own = Client::connect(ClientOptions::new([address])).expect("the address makes sense");
        let place = v1::RegisterTutorRequest { address: "owl:7650".into(), ..Default::default() };
        tokio::select! {
            error = say_where(&own, &place, Duration::from_millis(1)) => panic!("{error}"),
            times = told.wait_for(|times| *times > 1) => assert!(times.is_ok()),
        }
    }
}
