//! Routes each call to the handler of its path, or to the service named at the start of the path.
//!
//! A general-purpose router would match patterns and wrap every request and response. That overhead was found to cost
//! as much as serving a small request.

use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};

use foldhash::HashMap;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::BoxFuture;
use tonic::codegen::http::{Request, Response};
use tonic::server::NamedService;
use tower::Service;

use super::{errors, old_programs};
use crate::fatal;
use crate::node::NodeError;

type ResponseFuture = BoxFuture<Response<Body>, Infallible>;

type Handler = Box<dyn Fn(Request<Body>) -> ResponseFuture + Send + Sync>;

/// The registered handlers, keyed by a method's path or a service's name.
#[derive(Default)]
pub(super) struct Services(HashMap<&'static str, Handler>);

impl Services {
    pub(super) fn add_method(
        &mut self,
        path: &'static str,
        handler: impl Fn(Request<Body>) -> ResponseFuture + Send + Sync + 'static,
    ) {
        self.0.insert(path, Box::new(handler));
    }

    /// Registers a generated service under its gRPC name. Such a service is always ready, so it is never polled.
    pub(super) fn with<S>(mut self, service: S) -> Self
    where
        S: Service<Request<Body>, Response = Response<Body>, Error = Infallible, Future = ResponseFuture>
            + NamedService
            + Clone
            + Send
            + Sync
            + 'static,
    {
        self.0.insert(S::NAME, Box::new(move |request| service.clone().call(request)));
        self
    }

    pub(super) fn routes(self) -> Routes {
        Routes(Arc::new(self))
    }
}

/// Dispatches calls to services by path. Clones share the same services.
#[derive(Clone)]
pub(super) struct Routes(Arc<Services>);

impl Service<Request<Body>> for Routes {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = ResponseFuture;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> ResponseFuture {
        let Services(handlers) = &*self.0;
        let path = request.uri().path();
        if let Some(refusal) = old_programs::refusal(path, request.headers()) {
            return Box::pin(std::future::ready(Ok(refusal.into_http())));
        }

        match handlers.get(path).or_else(|| handlers.get(service_name(path)?)) {
            Some(handle) => contain_panic(handle(request)),
            None => Box::pin(std::future::ready(Ok(Status::unimplemented("").into_http()))),
        }
    }
}

/// Turns a panic into an error of that call. Otherwise, the client's retries would stop one node after the other.
fn contain_panic(mut call: ResponseFuture) -> ResponseFuture {
    let failed = || Poll::Ready(Ok(errors::from_node(&NodeError::Panicked).into_http()));
    Box::pin(std::future::poll_fn(move |context| fatal::contain(|| call.as_mut().poll(context)).unwrap_or_else(failed)))
}

/// Extracts the service name from a path. For `/lectern.v1.CourseService/GetCourse`, it returns
/// `lectern.v1.CourseService`.
fn service_name(path: &str) -> Option<&str> {
    path.strip_prefix('/')?.split_once('/').map(|(name, _)| name)
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;
    use crate::services::reflection;

    #[tokio::test]
    async fn calls_are_routed_by_service_name() {
        let routes = Services::default().with(reflection::v1()).routes();
        let code = async |path: &str| {
            let mut request = Request::new(Body::empty());
            *request.uri_mut() = path.parse().unwrap();
            let response = routes.clone().call(request).await.unwrap();
            Status::from_header_map(response.headers()).map_or(Code::Ok, |status| status.code())
        };
        assert_eq!(code("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo").await, Code::Ok);
        for path in ["/grpc.reflection.v1.ServerReflection/Other", "/lectern.v1.CourseService/GetCourse", "/"] {
            assert_eq!(code(path).await, Code::Unimplemented, "{path}");
        }
    }

    #[tokio::test]
    async fn panic_fails_only_its_call() {
        let response = contain_panic(Box::pin(async { panic!("a bug") })).await.unwrap();
        assert_eq!(Status::from_header_map(response.headers()).unwrap().code(), tonic::Code::Internal);
    }
}
