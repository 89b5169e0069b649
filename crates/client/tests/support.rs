//! A fake cluster for fault injection. Its nodes run in this process and share one state. Tests can make them lose
//! replies, report no leader, hang or crash.

use std::collections::{BTreeMap, VecDeque};
use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use lectern_client::{Call, Client, ClientOptions, Kind, now_ms};
use lectern_proto::FORMAT;
use lectern_proto::{CHUNK_BYTES, v1};
use lectern_rpc::v1::announcement_service_server::{AnnouncementService, AnnouncementServiceServer};
use lectern_rpc::v1::assignment_service_server::{AssignmentService, AssignmentServiceServer};
use lectern_rpc::v1::auth_service_server::{AuthService, AuthServiceServer};
use lectern_rpc::v1::cluster_service_server::{ClusterService, ClusterServiceServer};
use lectern_rpc::v1::feedback_service_server::{FeedbackService, FeedbackServiceServer};
use lectern_rpc::v1::file_service_server::{FileService, FileServiceServer};
use lectern_rpc::v1::submission_service_server::{SubmissionService, SubmissionServiceServer};
use lectern_rpc::v1::watch_service_server::{WatchService, WatchServiceServer};
use tokio::runtime::Runtime;
use tokio::sync::mpsc;
use tokio_stream::wrappers::{ReceiverStream, TcpListenerStream};
use tonic::{Code, Request, Response, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

/// A timeout that is long enough even on a busy machine.
const TIMEOUT: Duration = Duration::from_mins(2);

/// A fault to inject into a single call.
#[derive(Clone, Debug)]
pub enum Fault {
    /// The node returns an error with this status code and reason.
    Refuse(Code, &'static str),
    /// The node applies the request, but the reply is lost.
    LoseReply,
    /// The node never responds.
    Hang,
    /// The node responds after this time.
    Delay(Duration),
    /// The node sheds the call, and asks for a retry after this time.
    Shed(Duration),
}

/// A call that a node received.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReceivedCall {
    pub node: usize,
    pub path: &'static str,
    pub key: Option<String>,
    /// True if the call carried a token.
    pub signed_in: bool,
    /// The client's end of the connection.
    pub from: std::net::SocketAddr,
}

/// The state that all nodes share.
#[derive(Default)]
pub struct World {
    pub addresses: Vec<String>,
    pub leader: Option<usize>,
    /// A node whose status reports no leader.
    pub partitioned: Option<usize>,
    /// The nodes that run the previous release.
    pub older: Vec<usize>,
    /// The nodes that are upgraded, and wait for converted data.
    pub upgrading: Vec<usize>,
    /// The node that answered each status call.
    pub status_calls: Vec<usize>,
    pub received: Vec<ReceivedCall>,
    /// The method path of each applied write, in order.
    pub applied: Vec<&'static str>,
    responses_by_key: BTreeMap<String, Vec<u8>>,
    faults: VecDeque<(&'static str, Fault)>,
    /// False if the nodes ignore the content of a pledge, as they do when their disks are nearly full.
    pub accepts_content: bool,
    pub declared: Vec<v1::FileDeclaration>,
    pub chunks: BTreeMap<(u32, u32), Vec<u8>>,
    /// True once a submission has consumed the upload.
    upload_consumed: bool,
    /// The submissions that `ListAttempts` returns. Tests set this to simulate submissions from other machines.
    pub attempts: Vec<v1::Submission>,
    /// The ids of the files that `ReadFiles` returns.
    pub small_files: Vec<String>,
    pub download: Vec<u8>,
    pub download_digest: Option<Vec<u8>>,
    /// The delay before the node responds to a download request.
    pub download_delay: Duration,
    /// How long the next download waits in the node's queue after the stream has opened.
    pub queue_delay: Option<Duration>,
    /// If set, the next download fails after this many bytes.
    pub break_after: Option<usize>,
    pub offsets: Vec<u64>,
    pub events: Vec<v1::WatchEvent>,
    pub watched_from: Vec<u64>,
    /// The tokens created with `CreateToken` and not yet revoked.
    pub tokens: Vec<v1::Token>,
    /// The number of upcoming watch streams that the node will end early. Each of those streams delivers at most one
    /// event.
    pub watches_to_end: usize,
    /// How many of the next watch requests the node will refuse with `BUSY`.
    pub watches_to_refuse: usize,
    /// True if each watch stream starts with a heartbeat, as on a real node.
    pub sends_heartbeat: bool,
    /// A node that never opens a watch stream, like one that is far behind.
    pub behind: Option<usize>,
    /// The node and the sending end of each watch stream that was opened.
    pub watches: Vec<(usize, mpsc::Sender<Result<v1::WatchEvent, Status>>)>,
}

impl World {
    fn upload(&self) -> v1::Upload {
        let files = (0..).zip(&self.declared).map(|(index, declaration)| {
            let chunk_count = u32::try_from(declaration.size.div_ceil(CHUNK_BYTES as u64)).unwrap();
            let missing = (0..chunk_count).filter(|chunk| !self.chunks.contains_key(&(index, *chunk))).collect();
            v1::UploadFile { declaration: Some(declaration.clone()), chunk_count, missing }
        });
        v1::Upload { upload_id: "U1".into(), expires_at_ms: 0, files: files.collect(), accepts_more: true }
    }
}

trait Handler: Call {
    fn handle(self, _world: &mut World) -> Result<Self::Response, Status> {
        Err(Status::unimplemented("not in this cluster"))
    }
}

macro_rules! unanswered {
    ($($request:ident)*) => { $(impl Handler for v1::$request {})* };
}

unanswered! {
    ActivateRequest SignOutRequest ChangePasswordRequest BeginUploadRequest WithdrawPledgeRequest ChooseAttemptRequest ListSubmissionsRequest SaveDraftRequest GetDraftRequest
    SubmitForStudentRequest CreateAssignmentRequest UpdateAssignmentRequest DeleteAssignmentRequest RemindStudentsRequest
    ListAssignmentsRequest
    ListDraftRevisionsRequest ListExtensionRequestsRequest DecideExtensionRequestRequest UpdateAnnouncementRequest
    ListAnnouncementsRequest GetHistoryRequest MarkStarterFetchedRequest GiveFeedbackRequest
}

impl Handler for v1::PreviewFeedbackRequest {
    fn handle(self, _world: &mut World) -> Result<v1::GiveFeedbackResponse, Status> {
        Ok(v1::GiveFeedbackResponse::default())
    }
}

impl Handler for v1::SignInRequest {
    fn handle(self, _world: &mut World) -> Result<v1::SignInResponse, Status> {
        Ok(v1::SignInResponse { token: "lct_1".into(), ..Default::default() })
    }
}
impl Handler for v1::ReadFilesRequest {
    /// Each file contains its own id. A cluster without such files fails the call.
    fn handle(self, world: &mut World) -> Result<v1::ReadFilesResponse, Status> {
        if world.small_files.is_empty() {
            return Err(Status::invalid_argument(""));
        }
        let stored = self.file_ids.into_iter().filter(|file_id| world.small_files.contains(file_id));
        let files = stored.map(|file_id| v1::FileContent { data: file_id.clone().into_bytes(), file_id }).collect();
        Ok(v1::ReadFilesResponse { files })
    }
}
impl Handler for v1::WhoAmIRequest {
    fn handle(self, _world: &mut World) -> Result<v1::WhoAmIResponse, Status> {
        Ok(v1::WhoAmIResponse { now_ms: 7, ..Default::default() })
    }
}
impl Handler for v1::RevokeTokenRequest {
    fn handle(self, world: &mut World) -> Result<v1::RevokeTokenResponse, Status> {
        world.tokens.retain(|token| token.token_id != self.token_id);
        Ok(v1::RevokeTokenResponse {})
    }
}
impl Handler for v1::CreateTokenRequest {
    fn handle(self, world: &mut World) -> Result<v1::CreateTokenResponse, Status> {
        let token_id = format!("T{}", world.applied.len());
        let info = v1::Token { token_id, name: self.name, created_at_ms: now_ms(), ..Default::default() };
        world.tokens.push(info.clone());
        Ok(v1::CreateTokenResponse { token: format!("lct_{}", info.token_id), info: Some(info) })
    }
}
impl Handler for v1::ListTokensRequest {
    fn handle(self, world: &mut World) -> Result<v1::ListTokensResponse, Status> {
        Ok(v1::ListTokensResponse { tokens: world.tokens.clone(), ..Default::default() })
    }
}
impl Handler for v1::CreateAnnouncementRequest {
    fn handle(self, world: &mut World) -> Result<v1::CreateAnnouncementResponse, Status> {
        let announcement_id = format!("A{}", world.applied.len());
        let announcement = v1::Announcement { announcement_id, title: self.title, ..Default::default() };
        Ok(v1::CreateAnnouncementResponse { announcement: Some(announcement) })
    }
}
impl Handler for v1::DeleteAnnouncementRequest {
    fn handle(self, world: &mut World) -> Result<v1::DeleteAnnouncementResponse, Status> {
        if world.applied.contains(&Self::PATH) {
            return Err(status(Code::NotFound, "NOT_FOUND"));
        }
        Ok(v1::DeleteAnnouncementResponse::default())
    }
}
impl Handler for v1::PledgeRequest {
    fn handle(self, world: &mut World) -> Result<v1::PledgeResponse, Status> {
        if world.accepts_content && self.content.is_some() {
            let submission = Some(v1::Submission { attempt: 1, ..Default::default() });
            let submitted = Some(v1::SubmitResponse { submission, ..Default::default() });
            return Ok(v1::PledgeResponse { pledge: Some(v1::Pledge::default()), submitted });
        }
        world.declared = self.files;
        world.upload_consumed = false;
        let pledge = v1::Pledge { pledge_id: "P1".into(), upload: Some(world.upload()), ..Default::default() };
        Ok(v1::PledgeResponse { pledge: Some(pledge), submitted: None })
    }
}
impl Handler for v1::SubmitRequest {
    fn handle(self, world: &mut World) -> Result<v1::SubmitResponse, Status> {
        if !self.pledge_id.is_empty() {
            if world.upload_consumed {
                return Err(status(Code::FailedPrecondition, "UPLOAD_EXPIRED"));
            }
            if world.upload().files.iter().any(|file| !file.missing.is_empty()) {
                return Err(status(Code::FailedPrecondition, "CHUNKS_MISSING"));
            }
            world.upload_consumed = true;
        }
        let attempt = u32::try_from(world.applied.len()).unwrap() + 1;
        let submission = v1::Submission { attempt, text: self.text, ..Default::default() };
        Ok(v1::SubmitResponse { submission: Some(submission), ..v1::SubmitResponse::default() })
    }
}
impl Handler for v1::GetSubmissionRequest {
    fn handle(self, world: &mut World) -> Result<v1::GetSubmissionResponse, Status> {
        let attempts = world.applied.iter().filter(|path| **path == v1::SubmitRequest::PATH).count();
        Ok(v1::GetSubmissionResponse { attempts: u32::try_from(attempts).unwrap(), ..Default::default() })
    }
}
impl Handler for v1::GetAssignmentRequest {
    fn handle(self, _world: &mut World) -> Result<v1::GetAssignmentResponse, Status> {
        Ok(v1::GetAssignmentResponse::default())
    }
}
impl Handler for v1::ListAttemptsRequest {
    fn handle(self, world: &mut World) -> Result<v1::ListAttemptsResponse, Status> {
        Ok(v1::ListAttemptsResponse { attempts: world.attempts.clone(), ..v1::ListAttemptsResponse::default() })
    }
}
impl Handler for v1::GetUploadRequest {
    fn handle(self, world: &mut World) -> Result<v1::GetUploadResponse, Status> {
        if world.upload_consumed {
            return Err(status(Code::NotFound, "NOT_FOUND"));
        }
        Ok(v1::GetUploadResponse { upload: Some(world.upload()) })
    }
}
impl Handler for v1::PutChunkRequest {
    fn handle(self, world: &mut World) -> Result<v1::PutChunkResponse, Status> {
        if blake3::hash(&self.data).as_bytes()[..] != self.digest[..] {
            return Err(status(Code::InvalidArgument, "DIGEST_MISMATCH"));
        }
        world.chunks.insert((self.file_index, self.chunk_index), self.data.to_vec());
        world.chunks.extend(self.more.iter().map(|it| ((it.file_index, it.chunk_index), it.data.to_vec())));
        Ok(v1::PutChunkResponse::default())
    }
}

pub fn status(code: Code, reason: &str) -> Status {
    Status::with_error_details(code, reason.to_lowercase(), ErrorDetails::with_error_info(reason, "lectern", []))
}

/// A fake node, which serves the gRPC services from the shared state.
#[derive(Clone)]
struct Node {
    number: usize,
    world: Arc<Mutex<World>>,
}

impl Node {
    fn world(&self) -> MutexGuard<'_, World> {
        self.world.lock().unwrap()
    }

    async fn unary<Q: Handler>(&self, request: Request<Q>) -> Result<Response<Q::Response>, Status> {
        let key = request.metadata().get("idempotency-key").map(|key| key.to_str().unwrap().to_owned());
        let fault = {
            let mut world = self.world();
            let signed_in = request.metadata().contains_key("authorization");
            let from = request.remote_addr().unwrap();
            world.received.push(ReceivedCall { node: self.number, path: Q::PATH, key: key.clone(), signed_in, from });
            let due = world.faults.front().is_some_and(|(path, _)| *path == Q::PATH);
            if due { world.faults.pop_front().map(|(_, fault)| fault) } else { None }
        };
        match fault {
            Some(Fault::Refuse(code, reason)) => return Err(status(code, reason)),
            Some(Fault::Shed(retry_after)) => {
                let shed = [(lectern_rpc::SHED_KEY.to_owned(), "true".to_owned())];
                let mut details = ErrorDetails::with_error_info("BUSY", "lectern", shed);
                details.set_retry_info(Some(retry_after));
                return Err(Status::with_error_details(Code::ResourceExhausted, "busy", details));
            }
            Some(Fault::Hang) => std::future::pending().await,
            Some(Fault::Delay(time)) => tokio::time::sleep(time).await,
            Some(Fault::LoseReply) => {
                self.execute(request.into_inner(), key)?;
                return Err(Status::unavailable("connection reset"));
            }
            None => {}
        }
        let mut response = Response::new(self.execute(request.into_inner(), key)?);
        let world = self.world();
        if let Some(leader) = world.leader {
            response.metadata_mut().insert("lectern-leader", world.addresses[leader].parse().unwrap());
        }
        Ok(response)
    }

    /// Executes a request. If its idempotency key was seen before, returns the recorded response instead.
    fn execute<Q: Handler>(&self, request: Q, key: Option<String>) -> Result<Q::Response, Status> {
        let mut world = self.world();
        if let Some(recorded) = key.as_ref().and_then(|key| world.responses_by_key.get(key)) {
            return Ok(prost::Message::decode(&recorded[..]).unwrap());
        }
        let response = request.handle(&mut world)?;
        if Q::KIND != Kind::Read {
            world.applied.push(Q::PATH);
        }
        if let Some(key) = key {
            world.responses_by_key.insert(key, prost::Message::encode_to_vec(&response));
        }
        Ok(response)
    }
}

macro_rules! service {
    ($service:ident { $($method:ident: $request:ident => $response:ident,)* }) => {
        #[tonic::async_trait]
        impl $service for Node {
            $(async fn $method(&self, request: Request<v1::$request>) -> Result<Response<v1::$response>, Status> {
                self.unary(request).await
            })*
        }
    };
}

service!(AssignmentService {
    create_assignment: CreateAssignmentRequest => CreateAssignmentResponse,
    update_assignment: UpdateAssignmentRequest => UpdateAssignmentResponse,
    delete_assignment: DeleteAssignmentRequest => DeleteAssignmentResponse,
    remind_students: RemindStudentsRequest => RemindStudentsResponse,
    get_assignment: GetAssignmentRequest => GetAssignmentResponse,
    list_assignments: ListAssignmentsRequest => ListAssignmentsResponse,
});

service!(AuthService {
    sign_in: SignInRequest => SignInResponse,
    activate: ActivateRequest => SignInResponse,
    sign_out: SignOutRequest => SignOutResponse,
    who_am_i: WhoAmIRequest => WhoAmIResponse,
    change_password: ChangePasswordRequest => ChangePasswordResponse,
    create_token: CreateTokenRequest => CreateTokenResponse,
    list_tokens: ListTokensRequest => ListTokensResponse,
    revoke_token: RevokeTokenRequest => RevokeTokenResponse,
});

service!(FeedbackService {
    preview_feedback: PreviewFeedbackRequest => GiveFeedbackResponse,
    give_feedback: GiveFeedbackRequest => GiveFeedbackResponse,
});

service!(SubmissionService {
    pledge: PledgeRequest => PledgeResponse,
    submit: SubmitRequest => SubmitResponse,
    withdraw_pledge: WithdrawPledgeRequest => WithdrawPledgeResponse,
    submit_for_student: SubmitForStudentRequest => SubmitForStudentResponse,
    choose_attempt: ChooseAttemptRequest => ChooseAttemptResponse,
    get_submission: GetSubmissionRequest => GetSubmissionResponse,
    list_attempts: ListAttemptsRequest => ListAttemptsResponse,
    list_submissions: ListSubmissionsRequest => ListSubmissionsResponse,
    save_draft: SaveDraftRequest => SaveDraftResponse,
    get_draft: GetDraftRequest => GetDraftResponse,
    list_draft_revisions: ListDraftRevisionsRequest => ListDraftRevisionsResponse,
    list_extension_requests: ListExtensionRequestsRequest => ListExtensionRequestsResponse,
    decide_extension_request: DecideExtensionRequestRequest => DecideExtensionRequestResponse,
    get_history: GetHistoryRequest => GetHistoryResponse,
    mark_starter_fetched: MarkStarterFetchedRequest => MarkStarterFetchedResponse,
});

service!(AnnouncementService {
    create_announcement: CreateAnnouncementRequest => CreateAnnouncementResponse,
    update_announcement: UpdateAnnouncementRequest => UpdateAnnouncementResponse,
    delete_announcement: DeleteAnnouncementRequest => DeleteAnnouncementResponse,
    list_announcements: ListAnnouncementsRequest => ListAnnouncementsResponse,
});

type Stream<T> = ReceiverStream<Result<T, Status>>;

#[tonic::async_trait]
impl FileService for Node {
    type DownloadStream = Stream<v1::DownloadResponse>;

    async fn begin_upload(
        &self,
        request: Request<v1::BeginUploadRequest>,
    ) -> Result<Response<v1::BeginUploadResponse>, Status> {
        self.unary(request).await
    }

    async fn get_upload(
        &self,
        request: Request<v1::GetUploadRequest>,
    ) -> Result<Response<v1::GetUploadResponse>, Status> {
        self.unary(request).await
    }

    async fn put_chunk(&self, request: Request<v1::PutChunkRequest>) -> Result<Response<v1::PutChunkResponse>, Status> {
        self.unary(request).await
    }

    async fn read_files(
        &self,
        request: Request<v1::ReadFilesRequest>,
    ) -> Result<Response<v1::ReadFilesResponse>, Status> {
        self.unary(request).await
    }

    async fn read_file_pages(
        &self,
        _: Request<v1::ReadFilePagesRequest>,
    ) -> Result<Response<v1::ReadPagesResponse>, Status> {
        Err(Status::unimplemented("not in this cluster"))
    }

    async fn download(&self, request: Request<v1::DownloadRequest>) -> Result<Response<Self::DownloadStream>, Status> {
        let download_delay = self.world().download_delay;
        tokio::time::sleep(download_delay).await;
        let offset = usize::try_from(request.into_inner().offset).unwrap();
        let (bytes, digest, break_after, queue_delay) = {
            let mut world = self.world();
            world.offsets.push(offset as u64);
            let digest =
                world.download_digest.clone().unwrap_or_else(|| blake3::hash(&world.download).as_bytes().to_vec());
            (world.download.clone(), digest, world.break_after.take(), world.queue_delay.take())
        };
        let (sender, receiver) = mpsc::channel(1);
        tokio::spawn(async move {
            let size = bytes.len() as u64;
            let mut file =
                Some(v1::FileRef { file_id: "F1".into(), name: "notes.pdf".into(), size, digest, executable: false });
            if let Some(delay) = queue_delay {
                tokio::time::sleep(delay).await;
                let keepalive = v1::DownloadResponse { file: file.clone(), data: Vec::new() };
                let _ = sender.send(Ok(keepalive)).await;
            }
            let end = break_after.unwrap_or(bytes.len());
            for data in bytes[offset..end].chunks(100_000) {
                let message = v1::DownloadResponse { file: file.take(), data: data.to_vec() };
                if sender.send(Ok(message)).await.is_err() {
                    return;
                }
            }
            if break_after.is_some() {
                // Ignore the send error, since the client may have disconnected.
                let _ = sender.send(Err(Status::unavailable("the node is going away"))).await;
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }
}

#[tonic::async_trait]
impl WatchService for Node {
    type WatchStream = Stream<v1::WatchEvent>;

    async fn watch(&self, request: Request<v1::WatchRequest>) -> Result<Response<Self::WatchStream>, Status> {
        let after = request.into_inner().after_index;
        if self.world().behind == Some(self.number) {
            std::future::pending::<()>().await;
        }
        let (events, ends) = {
            let mut world = self.world();
            if let Some(left) = world.watches_to_refuse.checked_sub(1) {
                world.watches_to_refuse = left;
                return Err(status(Code::ResourceExhausted, "BUSY"));
            }
            world.watched_from.push(after);
            let ends = world.watches_to_end > 0;
            world.watches_to_end = world.watches_to_end.saturating_sub(1);
            // A watch that is going to break sends at most one event.
            let limit = if ends { 1 } else { usize::MAX };
            let should_send = |event: &&v1::WatchEvent| event.index > after || event.kind() == v1::EventKind::Resync;
            (world.events.iter().filter(should_send).take(limit).cloned().collect::<Vec<_>>(), ends)
        };
        let (sender, receiver) = mpsc::channel(8);
        if self.world().sends_heartbeat {
            let kind = v1::EventKind::Heartbeat.into();
            sender.try_send(Ok(v1::WatchEvent { index: after.max(1), kind, ..Default::default() })).unwrap();
            self.world().watches.push((self.number, sender.clone()));
        }
        tokio::spawn(async move {
            for event in events {
                if sender.send(Ok(event)).await.is_err() {
                    return;
                }
            }
            if !ends {
                sender.closed().await;
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }
}

#[tonic::async_trait]
impl ClusterService for Node {
    type WatchStatusStream = Stream<v1::GetStatusResponse>;

    async fn get_status(&self, _: Request<v1::GetStatusRequest>) -> Result<Response<v1::GetStatusResponse>, Status> {
        let mut world = self.world();
        world.status_calls.push(self.number);
        let leader = world.leader.filter(|_| world.partitioned != Some(self.number));
        let node = |(number, address): (u64, &String)| v1::NodeStatus {
            node_id: number + 1,
            client_address: address.clone(),
            reachable: true,
            ..Default::default()
        };
        let is_older = world.older.contains(&self.number);
        let is_upgrading = world.upgrading.contains(&self.number);
        let mut own = v1::NodeStatus { node_id: self.number as u64 + 1, ..Default::default() };
        if is_older {
            own.version = "0.8.0".into();
        }
        if is_upgrading {
            own.set_upgrade_stage(v1::UpgradeStage::AwaitingMajority);
        }
        Ok(Response::new(v1::GetStatusResponse {
            cluster_id: "C1".into(),
            predecessor_ids: vec!["C0".into()],
            feature_level: if is_older || is_upgrading { FORMAT - 1 } else { FORMAT },
            self_: Some(own),
            leader_id: leader.map_or(0, |leader| leader as u64 + 1),
            nodes: (0..).zip(&world.addresses).map(node).collect(),
            ..Default::default()
        }))
    }

    async fn watch_status(
        &self,
        _: Request<v1::WatchStatusRequest>,
    ) -> Result<Response<Self::WatchStatusStream>, Status> {
        Err(Status::unimplemented("not in this cluster"))
    }
}

/// A cluster of fake nodes. Each node has its own Tokio runtime, so killing a node closes its connections like a
/// process crash would.
pub struct Cluster {
    world: Arc<Mutex<World>>,
    runtimes: Mutex<Vec<Option<Runtime>>>,
    /// Dropping these lets the frozen nodes go on.
    frozen: Mutex<Vec<std::sync::mpsc::Sender<()>>>,
}

impl Cluster {
    pub fn start(nodes: usize) -> Self {
        let world = Arc::new(Mutex::new(World::default()));
        let mut runtimes = Vec::new();
        for number in 0..nodes {
            let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
            let listener = TcpListener::bind("127.0.0.1:0").unwrap();
            listener.set_nonblocking(true).unwrap();
            world.lock().unwrap().addresses.push(listener.local_addr().unwrap().to_string());
            let node = Node { number, world: world.clone() };
            runtime.spawn(async move {
                let listener = tokio::net::TcpListener::from_std(listener).unwrap();
                tonic::transport::Server::builder()
                    .add_service(AnnouncementServiceServer::new(node.clone()))
                    .add_service(AssignmentServiceServer::new(node.clone()))
                    .add_service(AuthServiceServer::new(node.clone()))
                    .add_service(SubmissionServiceServer::new(node.clone()))
                    .add_service(FeedbackServiceServer::new(node.clone()))
                    .add_service(FileServiceServer::new(node.clone()))
                    .add_service(WatchServiceServer::new(node.clone()))
                    .add_service(ClusterServiceServer::new(node))
                    .serve_with_incoming(TcpListenerStream::new(listener))
                    .await
            });
            runtimes.push(Some(runtime));
        }
        world.lock().unwrap().leader = Some(0);
        Self { world, runtimes: Mutex::new(runtimes), frozen: Mutex::default() }
    }

    pub fn world(&self) -> MutexGuard<'_, World> {
        self.world.lock().unwrap()
    }

    pub fn fail<Q: Call>(&self, faults: impl IntoIterator<Item = Fault>) {
        self.world().faults.extend(faults.into_iter().map(|fault| (Q::PATH, fault)));
    }

    /// Drops the replies to all calls of method `Q` until the cluster is healed. Returns a client that soon gives up.
    pub fn lose_replies<Q: Call>(&self) -> Client {
        self.fail::<Q>(std::iter::repeat_n(Fault::LoseReply, 1000));
        Client::connect(self.short_deadline_options(&[0])).unwrap()
    }

    /// Removes all pending faults.
    pub fn heal(&self) {
        self.world().faults.clear();
    }

    /// Puts the first node behind a proxy. The proxy delays each byte sent to the node by `delay_per_byte`.
    pub fn slow_down(&self, delay_per_byte: Duration) {
        let proxy = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = proxy.local_addr().unwrap().to_string();
        let node = std::mem::replace(&mut self.world().addresses[0], address);
        std::thread::spawn(move || {
            for caller in proxy.incoming().map_while(Result::ok) {
                let Ok(upstream) = TcpStream::connect(&node) else { return };
                proxy_with_delay(caller, upstream, delay_per_byte);
            }
        });
    }

    /// Stops a node like a machine that has lost power: its connections stay open, and it says nothing.
    pub fn freeze(&self, number: usize) {
        let (thaw, thawed) = std::sync::mpsc::channel();
        let (has_stopped, stopped) = std::sync::mpsc::channel();
        self.frozen.lock().unwrap().push(thaw);

        // This blocks the node's only thread.
        self.runtimes.lock().unwrap()[number].as_ref().unwrap().spawn(async move {
            has_stopped.send(()).unwrap();
            let _ = thawed.recv();
        });
        stopped.recv().unwrap();
    }

    /// Kills a node. The first remaining node becomes the leader.
    pub fn kill(&self, number: usize) {
        let runtime = self.runtimes.lock().unwrap()[number].take();
        let alive = self.runtimes.lock().unwrap().iter().position(Option::is_some);
        self.world().leader = alive;
        if let Some(runtime) = runtime {
            runtime.shutdown_background();
        }
        // The runtime shuts down in the background. Wait until its port is closed, as it would be after a real crash.
        let address = self.world().addresses[number].clone();
        let deadline = Instant::now() + TIMEOUT;
        while TcpStream::connect(&address).is_ok() {
            assert!(Instant::now() < deadline, "{address} still accepts connections after its node was killed");
            std::thread::yield_now();
        }
    }

    /// Returns client options with `nodes` as the initial endpoints. The timeouts are long enough for a busy machine,
    /// and the backoff is short.
    pub fn options(&self, nodes: &[usize]) -> ClientOptions {
        let world = self.world();
        let mut options = ClientOptions::new(nodes.iter().map(|node| world.addresses[*node].clone()));
        options.connect_timeout = TIMEOUT;
        options.first_contact_deadline = TIMEOUT;
        options.attempt_timeout = TIMEOUT;
        options.max_backoff = Duration::from_millis(50);
        options.call_deadline = TIMEOUT;
        options
    }

    /// Returns options with a short timeout per attempt, so that the client soon gives up on a hanging node.
    pub fn short_attempt_options(&self, nodes: &[usize]) -> ClientOptions {
        ClientOptions { attempt_timeout: Duration::from_secs(3), ..self.options(nodes) }
    }

    /// Returns options with a short call deadline, so that a call that never succeeds fails quickly.
    pub fn short_deadline_options(&self, nodes: &[usize]) -> ClientOptions {
        ClientOptions { call_deadline: Duration::from_secs(5), ..self.options(nodes) }
    }

    pub fn client(&self, nodes: &[usize]) -> Client {
        Client::connect(self.options(nodes)).unwrap()
    }

    /// Returns a client that refuses an older server, as the apps do.
    pub fn app(&self, nodes: &[usize]) -> Client {
        Client::connect(ClientOptions { refuses_older_server: true, ..self.options(nodes) }).unwrap()
    }

    /// Returns the calls of method `Q` that the nodes received.
    pub fn received<Q: Call>(&self) -> Vec<ReceivedCall> {
        self.world().received.iter().filter(|call| call.path == Q::PATH).cloned().collect()
    }

    /// Returns how many writes of method `Q` were applied.
    pub fn applied_count<Q: Call>(&self) -> usize {
        self.world().applied.iter().filter(|path| **path == Q::PATH).count()
    }
}

/// Proxies a connection from `caller` to `node`, delaying each of the caller's bytes by `delay_per_byte`. If the caller
/// disconnects, any bytes still in transit are lost.
fn proxy_with_delay(mut caller: TcpStream, mut node: TcpStream, delay_per_byte: Duration) {
    let (mut from_node, mut to_caller) = (node.try_clone().unwrap(), caller.try_clone().unwrap());
    std::thread::spawn(move || std::io::copy(&mut from_node, &mut to_caller));
    let (sender, in_transit) = std::sync::mpsc::channel::<Vec<u8>>();
    let node_socket = node.try_clone().unwrap();
    std::thread::spawn(move || {
        let mut bytes = [0; 4_096];
        while let Ok(count @ 1..) = caller.read(&mut bytes) {
            if sender.send(bytes[..count].to_vec()).is_err() {
                break;
            }
        }
        node_socket.shutdown(Shutdown::Both)
    });
    std::thread::spawn(move || {
        for bytes in in_transit {
            std::thread::sleep(delay_per_byte * u32::try_from(bytes.len()).unwrap());
            if node.write_all(&bytes).is_err() {
                return;
            }
        }
    });
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for runtime in self.runtimes.lock().unwrap().drain(..).flatten() {
            runtime.shutdown_background();
        }
    }
}
