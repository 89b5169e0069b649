//! Metrics of each method: the outcome and duration of its calls.
//!
//! Finding a metric by its labels takes longer than counting, so each method remembers its own.

use std::collections::HashMap;
use std::pin::Pin;
use std::sync::{LazyLock, OnceLock};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use http_body::{Body, Frame, SizeHint};
use lectern_rpc::methods::PATHS;
use metrics::{Counter, Histogram};
use tonic::codegen::http::HeaderMap;
use tonic::{Code, Status};

/// Methods beside the unary ones, so that metrics name them too.
const OTHERS: &[&str] = &[
    "/lectern.v1.ClusterService/WatchStatus",
    "/lectern.v1.FileService/Download",
    "/lectern.v1.GradeService/ExportGradebook",
    "/lectern.v1.WatchService/Watch",
    "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/Watch",
];

static KNOWN: LazyLock<HashMap<&'static str, Method>> = LazyLock::new(|| {
    let paths = PATHS.iter().map(|(path, _)| *path).chain(OTHERS.iter().copied());
    paths.map(|path| (path, Method::new(path.rsplit_once('.').map_or(path, |(_, name)| name)))).collect()
});
/// All others are one, so that strangers cannot make labels.
static UNKNOWN: Method = Method::new("other");

/// A method as metrics name it.
pub(super) struct Method {
    name: &'static str,
    /// Calls that ended with OK, as most do.
    done: OnceLock<Counter>,
    took: OnceLock<Histogram>,
}

impl Method {
    const fn new(name: &'static str) -> Self {
        Self { name, done: OnceLock::new(), took: OnceLock::new() }
    }

    /// The method that a call's path names.
    pub(super) fn of(path: &str) -> &'static Self {
        KNOWN.get(path).unwrap_or(&UNKNOWN)
    }

    /// Shows every method from the start, with 0 calls that were done and 0 that failed by a node's fault.
    pub(super) fn announce() {
        for method in KNOWN.values().chain([&UNKNOWN]) {
            for code in [Code::Ok, Code::Internal, Code::Unavailable] {
                method.counter(code).increment(0);
            }
        }
    }

    fn counter(&self, code: Code) -> Counter {
        metrics::counter!("lectern_rpc_requests_total", "method" => self.name, "code" => code_name(code))
    }

    /// A call ended.
    fn ended(&self, code: Code) {
        match code {
            Code::Ok => self.done.get_or_init(|| self.counter(code)).increment(1),
            _ => self.counter(code).increment(1),
        }
    }

    /// The answer to a call began.
    pub(super) fn answered(&self, took: Duration) {
        let name = self.name;
        let histogram = || metrics::histogram!("lectern_rpc_duration_seconds", "method" => name);
        self.took.get_or_init(histogram).record(took);
    }
}

/// The body of an answer, counted once: by the trailers that say how the call ended, or as cancelled where its caller left before.
pub(super) struct Counted<B> {
    body: B,
    /// None once the call is counted.
    call: Option<&'static Method>,
}

impl<B> Counted<B> {
    /// The answer to a call of this method, which may have failed already, as its headers say.
    pub(super) fn new(body: B, method: &'static Method, headers: &HeaderMap) -> Self {
        let mut counted = Self { body, call: Some(method) };
        counted.ended_by(headers);
        counted
    }

    fn ended(&mut self, code: Code) {
        if let Some(method) = self.call.take() {
            method.ended(code);
        }
    }

    fn ended_by(&mut self, headers: &HeaderMap) {
        if let Some(status) = Status::from_header_map(headers) {
            self.ended(status.code());
        }
    }
}

impl<B> Drop for Counted<B> {
    fn drop(&mut self) {
        self.ended(Code::Cancelled);
    }
}

impl<B: Body<Error = Status> + Unpin> Body for Counted<B> {
    type Data = B::Data;
    type Error = Status;

    fn poll_frame(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<B::Data>, Status>>> {
        let this = self.get_mut();
        let frame = ready!(Pin::new(&mut this.body).poll_frame(context));
        match &frame {
            Some(Ok(frame)) => frame.trailers_ref().into_iter().for_each(|trailers| this.ended_by(trailers)),
            Some(Err(status)) => this.ended(status.code()),
            None => {}
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

fn code_name(code: Code) -> &'static str {
    match code {
        Code::Ok => "OK",
        Code::Cancelled => "CANCELLED",
        Code::Unknown => "UNKNOWN",
        Code::InvalidArgument => "INVALID_ARGUMENT",
        Code::DeadlineExceeded => "DEADLINE_EXCEEDED",
        Code::NotFound => "NOT_FOUND",
        Code::AlreadyExists => "ALREADY_EXISTS",
        Code::PermissionDenied => "PERMISSION_DENIED",
        Code::ResourceExhausted => "RESOURCE_EXHAUSTED",
        Code::FailedPrecondition => "FAILED_PRECONDITION",
        Code::Aborted => "ABORTED",
        Code::OutOfRange => "OUT_OF_RANGE",
        Code::Unimplemented => "UNIMPLEMENTED",
        Code::Internal => "INTERNAL",
        Code::Unavailable => "UNAVAILABLE",
        Code::DataLoss => "DATA_LOSS",
        Code::Unauthenticated => "UNAUTHENTICATED",
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;
    use std::task::Waker;

    use metrics::{Gauge, Key, KeyName, Metadata, Recorder, SharedString, Unit};

    use super::*;

    /// The codes that calls were counted with.
    #[derive(Default)]
    struct Codes(Mutex<Vec<String>>);

    impl Recorder for Codes {
        fn describe_counter(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}
        fn describe_gauge(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}
        fn describe_histogram(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}

        fn register_counter(&self, key: &Key, _: &Metadata<'_>) -> Counter {
            let code = key.labels().find(|label| label.key() == "code").map(|label| label.value().to_owned());
            self.0.lock().unwrap().extend(code);
            Counter::noop()
        }

        fn register_gauge(&self, _: &Key, _: &Metadata<'_>) -> Gauge {
            Gauge::noop()
        }

        fn register_histogram(&self, _: &Key, _: &Metadata<'_>) -> Histogram {
            Histogram::noop()
        }
    }

    /// A stream that fails after its headers.
    struct Failing(Option<Status>);

    impl Body for Failing {
        type Data = &'static [u8];
        type Error = Status;

        fn poll_frame(
            mut self: Pin<&mut Self>,
            _: &mut Context<'_>,
        ) -> Poll<Option<Result<Frame<Self::Data>, Status>>> {
            let trailers = self.0.take().map(|status| status.into_http::<()>().into_parts().0.headers);
            Poll::Ready(trailers.map(|trailers| Ok(Frame::trailers(trailers))))
        }
    }

    #[test]
    fn a_stream_counts_by_how_it_ended_and_not_by_how_it_began() {
        let codes = Codes::default();
        metrics::with_local_recorder(&codes, || {
            let counted = || {
                let failing = Failing(Some(Status::internal("damaged")));
                Counted::new(failing, Method::of("/made/up"), &HeaderMap::new())
            };
            let mut taken = counted();
            let frame = Pin::new(&mut taken).poll_frame(&mut Context::from_waker(Waker::noop()));
            assert!(matches!(frame, Poll::Ready(Some(Ok(_)))));
            drop(taken);
            drop(counted());
        });
        assert_eq!(*codes.0.lock().unwrap(), ["INTERNAL", "CANCELLED"]);
    }

    #[test]
    fn metrics_name_known_methods_only() {
        assert_eq!(Method::of("/lectern.v1.SubmissionService/Submit").name, "SubmissionService/Submit");
        assert_eq!(Method::of("/grpc.health.v1.Health/Check").name, "Health/Check");
        assert_eq!(Method::of("/made/up").name, "other");
    }
}
