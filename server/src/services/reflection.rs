//! The standard gRPC reflection services, for clients that don't have the `.proto` files.
//!
//! These services are rarely used and their symbol tables take two megabytes, so they are built on the first request.

use std::sync::{Arc, LazyLock};
use std::task::{Context, Poll};

use lectern_proto::V1_DESCRIPTORS;
use tonic::body::Body;
use tonic::codegen::http::Request;
use tonic::server::NamedService;
use tonic_reflection::server::Builder;
use tonic_reflection::server::v1::{ServerReflection, ServerReflectionServer};
use tonic_reflection::server::v1alpha;
use tower::Service;

const BUILT_IN: &str = "the descriptors are built in";

/// Returns the reflection service for the current `v1` protocol.
pub fn v1() -> LazyService<ServerReflectionServer<impl ServerReflection>> {
    LazyService::new(|| builder().build_v1().expect(BUILT_IN))
}

/// Returns the reflection service for the `v1alpha` protocol, which older clients use.
pub fn v1alpha() -> LazyService<v1alpha::ServerReflectionServer<impl v1alpha::ServerReflection>> {
    LazyService::new(|| builder().build_v1alpha().expect(BUILT_IN))
}

fn builder() -> Builder<'static> {
    Builder::configure()
        .register_encoded_file_descriptor_set(V1_DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
}

/// A service that is built on its first call. The inner service must always be ready, as tonic's generated services
/// are.
#[derive(Clone)]
pub struct LazyService<S>(Arc<LazyLock<S>>);

impl<S> LazyService<S> {
    fn new(make: fn() -> S) -> Self {
        Self(Arc::new(LazyLock::new(make)))
    }
}

impl<S: NamedService> NamedService for LazyService<S> {
    const NAME: &'static str = S::NAME;
}

impl<S: Service<Request<Body>> + Clone> Service<Request<Body>> for LazyService<S> {
    type Response = S::Response;
    type Error = S::Error;
    type Future = S::Future;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> S::Future {
        S::clone(&self.0).call(request)
    }
}

#[cfg(test)]
mod tests {
    use tonic_reflection::pb::v1::ServerReflectionRequest;
    use tonic_reflection::pb::v1::server_reflection_client::ServerReflectionClient;
    use tonic_reflection::pb::v1::server_reflection_request::MessageRequest;
    use tonic_reflection::pb::v1::server_reflection_response::MessageResponse;

    use super::*;

    #[tokio::test]
    async fn public_services_are_listed_by_reflection() {
        let message_request = Some(MessageRequest::ListServices(String::new()));
        let request = ServerReflectionRequest { host: String::new(), message_request };
        let mut client = ServerReflectionClient::new(v1());
        let responses = client.server_reflection_info(tokio_stream::once(request)).await.unwrap();
        let response = responses.into_inner().message().await.unwrap().unwrap();
        let Some(MessageResponse::ListServicesResponse(listed)) = &response.message_response else {
            panic!("{response:?}")
        };
        for name in ["lectern.v1.CourseService", "grpc.health.v1.Health"] {
            assert!(listed.service.iter().any(|service| service.name == name), "{name} is not in {listed:?}");
        }
    }

    #[test]
    fn v1alpha_service_can_be_built() {
        LazyLock::force(&v1alpha().0);
    }
}
