//! Serves gRPC over a pipe in memory, so that the apps use their real client. It also injects outages.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use hyper_util::rt::TokioIo;
use lectern_proto::v1;
use lectern_rpc::methods::PATHS;
use lectern_rpc::{BytesCodec, Call, Kind, encode};
use prost::Message as _;
use tokio::sync::mpsc;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::body::Body;
use tonic::server::Grpc;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Response, Status};
use tower::service_fn;

use super::{Caller, LoggedCall, Responses, Server, State, status};

const PIPE_BYTES: usize = 1 << 20;
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(10);
const WATCH_PATH: &str = "/lectern.v1.WatchService/Watch";

impl Server {
    /// Returns a channel to this server, which works for as long as the current runtime.
    pub(crate) fn channel(&self) -> Channel {
        let server = self.clone();
        let service = service_fn(move |request| server.clone().serve(request));
        let (connections, incoming) = mpsc::unbounded_channel();
        let incoming = UnboundedReceiverStream::new(incoming);
        tokio::spawn(async { tonic::transport::Server::builder().serve_with_incoming(service, incoming).await });

        let connect = service_fn(move |_| {
            let (client_end, server_end) = tokio::io::duplex(PIPE_BYTES);
            let _ = connections.send(Ok::<_, Infallible>(server_end));
            std::future::ready(Ok::<_, Infallible>(TokioIo::new(client_end)))
        });
        Endpoint::from_static("http://memory").connect_with_connector_lazy(connect)
    }

    /// Makes a call as `username` without an app, for example to see what an app has saved.
    pub fn call<Q: Call>(&self, username: &str, request: &Q) -> Result<Q::Response, Status> {
        let response = self.state().unary(Q::PATH, &Caller::named(username), encode(request))?;
        Ok(Q::Response::decode(response).expect("a response has its method's type"))
    }

    /// Serves any method. On the wire, a unary response is a stream of one message.
    async fn serve(self, request: http::Request<Body>) -> Result<http::Response<Body>, Infallible> {
        let path = request.uri().path().to_owned();
        let method = service_fn(move |request| {
            let (responses, stream) = mpsc::unbounded_channel();
            let result = self.respond(&path, request, responses);
            std::future::ready(result.map(|()| Response::new(UnboundedReceiverStream::new(stream))))
        });
        Ok(Grpc::new(BytesCodec).server_streaming(method, request).await)
    }

    fn respond(&self, path: &str, request: Request<Bytes>, responses: Responses) -> Result<(), Status> {
        let header = |name: &str| request.metadata().get(name).and_then(|it| it.to_str().ok()).unwrap_or_default();
        let token = header("authorization").trim_start_matches("Bearer ").to_owned();
        let caller = Caller { token, idempotency_key: header("idempotency-key").to_owned() };

        if path == WATCH_PATH {
            self.state().read(&caller, |_| Ok(()))?;
            self.state().watchers.push((caller.token, responses.clone()));
            let call = LoggedCall { path: path.into(), is_write: false, request: request.into_inner(), refusal: None };
            self.state().calls.push(call);
            tokio::spawn(self.clone().send_heartbeats(responses));
            return Ok(());
        }

        for message in self.state().answer_or_fail(path, &caller, request.into_inner())? {
            let _ = responses.send(Ok(message));
        }
        Ok(())
    }

    async fn send_heartbeats(self, responses: Responses) {
        while responses.send(Ok(self.state().heartbeat())).is_ok() {
            tokio::time::sleep(HEARTBEAT_INTERVAL).await;
        }
    }
}

impl State {
    fn answer_or_fail(&mut self, path: &str, caller: &Caller, request: Bytes) -> Result<Vec<Bytes>, Status> {
        let is_write = PATHS.iter().any(|(known, kind)| *known == path && *kind != Kind::Read);
        let mut loses_answer = false;
        match &mut self.outage {
            // A node reports its status without a leader.
            _ if path == v1::GetStatusRequest::PATH => {}
            None => {}
            Some(outage) if outage.after_calls > 0 => outage.after_calls -= 1,
            Some(outage) if outage.applies_writes && is_write => loses_answer = true,
            Some(_) => return Err(status(Code::Unavailable, "NO_LEADER", "the server has no leader at the moment")),
        }

        let writer = self.writer.filter(|_| is_write).map(Caller::named);
        let result = self.answer(path, writer.as_ref().unwrap_or(caller), request.clone());
        self.calls.push(LoggedCall { path: path.into(), is_write, request, refusal: result.as_ref().err().cloned() });

        if loses_answer { Err(status(Code::Unavailable, "OUTCOME_UNKNOWN", "the answer was lost")) } else { result }
    }

    fn heartbeat(&self) -> Bytes {
        encode(&v1::WatchEvent {
            index: self.world.index,
            kind: v1::EventKind::Heartbeat.into(),
            at_ms: self.world.now_ms,
            status: Some(Box::new(self.status())),
            ..Default::default()
        })
    }
}
