//! Connects each public method to its handler, following the method options in the `.proto` files.
//!
//! A read calls the query of the same name in `lectern_lms::handlers`, and a write proposes its request as a command. A
//! method with `custom: true` calls the function of the same name on [`Api`].
//!
//! All unary methods share one gRPC handler, which works on bytes. tonic's generated servers would compile the whole
//! path of a call once for each of over 250 methods.

use bytes::Bytes;
use lectern_lms::{View, handlers};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::{MAX_REQUEST_BYTES, v1};
use lectern_rpc::{BytesCodec, Call, Method, RequestCodec, decode_request, encode};
use tonic::codegen::BoxFuture;
use tonic::server::Grpc;
use tonic::{Request, Response, Status};
use tower::service_fn;

use super::routes::Services;
use super::{Api, errors, priority};
use crate::limits::Priority;
use crate::node::with_urgency;

/// A decoded read, which returns its encoded response.
type Query = Box<dyn FnOnce(&View<'_>) -> lectern_lms::Result<Bytes> + Send>;

type ResponseFuture = BoxFuture<Response<Bytes>, Status>;

/// A decoded write.
struct Write {
    /// The request, encoded again. Its hash must not depend on how the client's library encoded it.
    canonical: Bytes,
    command: Body,
}

/// The only part of a unary method that knows its message types.
#[derive(Clone, Copy)]
enum Handler {
    Read(fn(Bytes) -> Result<Query, Status>),
    Write(fn(Bytes) -> Result<Write, Status>),
    Custom(fn(Api, Request<()>, Bytes) -> ResponseFuture),
}

macro_rules! unary_handlers {
    (
        reads { $($read:ident, $read_request:ident;)* }
        writes { $($variant:ident, $write_request:ident;)* }
        custom { $($custom:ident, $custom_request:ident;)* }
    ) => {
        const UNARY_HANDLERS: &[(Method, Handler)] = &[
            $((v1::$read_request::METHOD, Handler::Read(|encoded| {
                let request: v1::$read_request = decode_request(encoded)?;
                Ok(Box::new(move |view| {
                    let response: <v1::$read_request as Call>::Response = handlers::$read(view, &request)?;
                    Ok(encode(&response))
                }))
            })),)*
            $((v1::$write_request::METHOD, Handler::Write(|encoded| {
                let request: v1::$write_request = decode_request(encoded)?;
                Ok(Write { canonical: encode(&request), command: Body::$variant(request) })
            })),)*
            $((v1::$custom_request::METHOD, Handler::Custom(|api, head, encoded| Box::pin(async move {
                let request: v1::$custom_request = decode_request(encoded)?;
                let response = api.$custom(head.map(|()| request)).await?;
                Ok(response.map(|message: <v1::$custom_request as Call>::Response| encode(&message)))
            }))),)*
        ];
    };
}

lectern_proto::server_methods!(unary_handlers, {});

/// Returns the routes to all public methods.
pub(super) fn services(api: &Api) -> Services {
    let mut services = Services::default();
    for &(method, handler) in UNARY_HANDLERS {
        let api = api.clone();
        let service = service_fn(move |request| call_unary(api.clone(), method, handler, request));
        services.add_method(method.path, move |request| {
            let service = service.clone();
            let mut grpc = Grpc::new(BytesCodec).max_decoding_message_size(MAX_REQUEST_BYTES);
            Box::pin(async move { Ok(grpc.unary(service, request).await) })
        });
    }

    macro_rules! add_stream {
        ($path:literal, $function:ident) => {{
            let api = api.clone();
            services.add_method($path, move |request| {
                let api = api.clone();
                let service = service_fn(move |request| {
                    let api = api.clone();
                    async move {
                        require_upgraded(&api, $path)?;
                        api.$function(request).await
                    }
                });
                let mut grpc = Grpc::new(RequestCodec::default()).max_decoding_message_size(MAX_REQUEST_BYTES);
                Box::pin(async move { Ok(grpc.server_streaming(service, request).await) })
            });
        }};
    }
    add_stream!("/lectern.v1.ClusterService/WatchStatus", watch_status);
    add_stream!("/lectern.v1.FileService/Download", download);
    add_stream!("/lectern.v1.GradeService/ExportGradebook", export_gradebook);
    add_stream!("/lectern.v1.WatchService/Watch", watch);
    services
}

async fn call_unary(
    api: Api,
    method: Method,
    handler: Handler,
    request: Request<Bytes>,
) -> Result<Response<Bytes>, Status> {
    require_upgraded(&api, method.path)?;

    let priority = priority::of(method, request.metadata());
    let is_counted = !matches!(handler, Handler::Custom(_)) || priority::COUNTED_CUSTOM_METHODS.contains(&method);
    let _ticket = if is_counted { Some(api.admit_call(priority)?) } else { None };

    with_urgency(priority == Priority::Urgent, run_handler(&api, method, handler, request)).await
}

/// During an upgrade, a node serves only its status. To every other caller, that is an ordinary outage.
fn require_upgraded(api: &Api, path: &str) -> Result<(), Status> {
    if api.node.is_upgrading() && !path.starts_with("/lectern.v1.ClusterService/") {
        return Err(errors::no_leader());
    }
    Ok(())
}

async fn run_handler(
    api: &Api,
    method: Method,
    handler: Handler,
    request: Request<Bytes>,
) -> Result<Response<Bytes>, Status> {
    let (head, encoded) = split(request);
    match handler {
        Handler::Read(decode) => {
            let query = decode(encoded)?;
            api.serve_read(method, &head, query).await
        }
        Handler::Write(decode) => {
            let Write { canonical, command } = decode(encoded)?;
            Box::pin(api.write_encoded(method, &head, canonical, command)).await
        }
        Handler::Custom(handle) => handle(api.clone(), head, encoded).await,
    }
}

/// Splits a request into its head, which has the metadata and the extensions, and its message.
pub(super) fn split<Q>(request: Request<Q>) -> (Request<()>, Q) {
    let (metadata, extensions, message) = request.into_parts();
    (Request::from_parts(metadata, extensions, ()), message)
}
