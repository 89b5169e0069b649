//! Per-method RPC metrics: the status code and duration of each call.
//!
//! Looking up a metric by its labels is slower than updating it, so each method caches its metric handles.

use std::pin::Pin;
use std::sync::{LazyLock, OnceLock};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use foldhash::HashMap;
use http_body::{Body, Frame, SizeHint};
use lectern_rpc::methods::PATHS;
use metrics::{Counter, Histogram};
use tonic::codegen::http::HeaderMap;
use tonic::{Code, Status};

/// Methods that get their own metric label but aren't listed in `PATHS`, such as streams.
const EXTRA_PATHS: &[&str] = &[
    "/lectern.v1.ClusterService/WatchStatus",
    "/lectern.v1.FileService/Download",
    "/lectern.v1.GradeService/ExportGradebook",
    "/lectern.v1.WatchService/Watch",
    "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/Watch",
];

static KNOWN: LazyLock<HashMap<&'static str, Method>> = LazyLock::new(|| {
    let paths = PATHS.iter().map(|(path, _)| *path).chain(EXTRA_PATHS.iter().copied());
    paths.map(|path| (path, Method::new(path.rsplit_once('.').map_or(path, |(_, name)| name)))).collect()
});
/// All unknown methods share one label, so that clients can't create arbitrary labels.
static UNKNOWN: Method = Method::new("other");

/// An RPC method's metric label and cached metric handles.
pub(super) struct Method {
    name: &'static str,
    /// Counts calls that ended with `OK`. Cached because that is the most common code.
    ok_counter: OnceLock<Counter>,
    duration: OnceLock<Histogram>,
}

impl Method {
    const fn new(name: &'static str) -> Self {
        Self { name, ok_counter: OnceLock::new(), duration: OnceLock::new() }
    }

    pub(super) fn of(path: &str) -> &'static Self {
        KNOWN.get(path).unwrap_or(&UNKNOWN)
    }

    /// Registers each method's `OK`, `INTERNAL` and `UNAVAILABLE` counters at zero, so that they are exported from
    /// startup.
    pub(super) fn register_all() {
        for method in KNOWN.values().chain([&UNKNOWN]) {
            for code in [Code::Ok, Code::Internal, Code::Unavailable] {
                method.counter(code).increment(0);
            }
        }
    }

    fn counter(&self, code: Code) -> Counter {
        metrics::counter!("lectern_rpc_requests_total", "method" => self.name, "code" => code_name(code))
    }

    fn count_call(&self, code: Code) {
        // An app drops its ping once its call is answered. If that is before the ping is read, tonic reports a
        // missing request as INTERNAL, which would set off an alert in every rush.
        let code = if code == Code::Internal && self.name == "Health/Check" { Code::Cancelled } else { code };

        crate::load::count_call(code);
        match code {
            Code::Ok => self.ok_counter.get_or_init(|| self.counter(code)).increment(1),
            _ => self.counter(code).increment(1),
        }
    }

    /// Records how long a call took until its response began.
    pub(super) fn record_duration(&self, elapsed: Duration) {
        let name = self.name;
        let histogram = || metrics::histogram!("lectern_rpc_duration_seconds", "method" => name);
        self.duration.get_or_init(histogram).record(elapsed);
    }
}

/// A response body that counts its call exactly once. The call is counted under the status code in the trailers, or
/// under `CANCELLED` if the client disconnects first.
pub(super) struct CountedBody<B> {
    body: B,
    /// The method whose counter will be incremented. `None` once the call has been counted.
    method: Option<&'static Method>,
}

impl<B> CountedBody<B> {
    /// Wraps a response body. If `headers` already contain a status, the call is counted immediately.
    pub(super) fn new(body: B, method: &'static Method, headers: &HeaderMap) -> Self {
        let mut counted = Self { body, method: Some(method) };
        counted.count_from_headers(headers);
        counted
    }

    fn count_once(&mut self, code: Code) {
        if let Some(method) = self.method.take() {
            method.count_call(code);
        }
    }

    fn count_from_headers(&mut self, headers: &HeaderMap) {
        if let Some(code) = headers.get(Status::GRPC_STATUS) {
            self.count_once(Code::from_bytes(code.as_bytes()));
        }
    }
}

impl<B> Drop for CountedBody<B> {
    fn drop(&mut self) {
        self.count_once(Code::Cancelled);
    }
}

impl<B: Body<Error = Status> + Unpin> Body for CountedBody<B> {
    type Data = B::Data;
    type Error = Status;

    fn poll_frame(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<B::Data>, Status>>> {
        let this = self.get_mut();
        let frame = ready!(Pin::new(&mut this.body).poll_frame(context));
        match &frame {
            Some(Ok(frame)) => frame.trailers_ref().into_iter().for_each(|trailers| this.count_from_headers(trailers)),
            Some(Err(status)) => this.count_once(status.code()),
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

    /// A metrics recorder that collects the status codes of counted calls.
    #[derive(Default)]
    struct CodeRecorder(Mutex<Vec<String>>);

    impl Recorder for CodeRecorder {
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

    /// A stream that fails after its headers have been sent.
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
    fn stream_is_counted_under_its_final_status_code() {
        let codes = CodeRecorder::default();
        metrics::with_local_recorder(&codes, || {
            let counted = || {
                let failing = Failing(Some(Status::internal("damaged")));
                CountedBody::new(failing, Method::of("/made/up"), &HeaderMap::new())
            };
            let mut body = counted();
            let frame = Pin::new(&mut body).poll_frame(&mut Context::from_waker(Waker::noop()));
            assert!(matches!(frame, Poll::Ready(Some(Ok(_)))));
            drop(body);
            drop(counted());
        });
        assert_eq!(*codes.0.lock().unwrap(), ["INTERNAL", "CANCELLED"]);
    }

    #[test]
    fn dropped_ping_is_no_internal_error() {
        let codes = CodeRecorder::default();
        metrics::with_local_recorder(&codes, || Method::of("/grpc.health.v1.Health/Check").count_call(Code::Internal));
        assert_eq!(*codes.0.lock().unwrap(), ["CANCELLED"]);
    }

    #[test]
    fn unknown_methods_share_one_label() {
        assert_eq!(Method::of("/lectern.v1.SubmissionService/Submit").name, "SubmissionService/Submit");
        assert_eq!(Method::of("/grpc.health.v1.Health/Check").name, "Health/Check");
        assert_eq!(Method::of("/made/up").name, "other");
    }
}
