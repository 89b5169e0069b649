//! Runs the gRPC server that clients connect to.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use lectern_identity::Providers;
use lectern_rpc::v1::account_service_server::AccountServiceServer;
use lectern_rpc::v1::announcement_service_server::AnnouncementServiceServer;
use lectern_rpc::v1::assignment_service_server::AssignmentServiceServer;
use lectern_rpc::v1::attendance_service_server::AttendanceServiceServer;
use lectern_rpc::v1::audit_service_server::AuditServiceServer;
use lectern_rpc::v1::auth_service_server::AuthServiceServer;
use lectern_rpc::v1::bulk_grade_service_server::BulkGradeServiceServer;
use lectern_rpc::v1::calendar_service_server::CalendarServiceServer;
use lectern_rpc::v1::check_service_server::CheckServiceServer;
use lectern_rpc::v1::cluster_service_server::ClusterServiceServer;
use lectern_rpc::v1::comment_service_server::CommentServiceServer;
use lectern_rpc::v1::course_service_server::CourseServiceServer;
use lectern_rpc::v1::feedback_service_server::FeedbackServiceServer;
use lectern_rpc::v1::file_service_server::FileServiceServer;
use lectern_rpc::v1::grade_service_server::GradeServiceServer;
use lectern_rpc::v1::grader_service_server::GraderServiceServer;
use lectern_rpc::v1::grading_service_server::GradingServiceServer;
use lectern_rpc::v1::home_service_server::HomeServiceServer;
use lectern_rpc::v1::lateness_service_server::LatenessServiceServer;
use lectern_rpc::v1::mail_service_server::MailServiceServer;
use lectern_rpc::v1::material_service_server::MaterialServiceServer;
use lectern_rpc::v1::membership_service_server::MembershipServiceServer;
use lectern_rpc::v1::practice_service_server::PracticeServiceServer;
use lectern_rpc::v1::proctoring_service_server::ProctoringServiceServer;
use lectern_rpc::v1::quiz_service_server::QuizServiceServer;
use lectern_rpc::v1::receipt_service_server::ReceiptServiceServer;
use lectern_rpc::v1::regrade_service_server::RegradeServiceServer;
use lectern_rpc::v1::retention_service_server::RetentionServiceServer;
use lectern_rpc::v1::rubric_service_server::RubricServiceServer;
use lectern_rpc::v1::search_service_server::SearchServiceServer;
use lectern_rpc::v1::single_sign_on_service_server::SingleSignOnServiceServer;
use lectern_rpc::v1::ssh_service_server::SshServiceServer;
use lectern_rpc::v1::submission_service_server::SubmissionServiceServer;
use lectern_rpc::v1::team_service_server::TeamServiceServer;
use lectern_rpc::v1::thread_service_server::ThreadServiceServer;
use lectern_rpc::v1::tutor_directory_service_server::TutorDirectoryServiceServer;
use lectern_rpc::v1::watch_service_server::WatchServiceServer;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tonic::transport::Server;
use tower::util::MapRequestLayer;

use super::measure::MeasureLayer;
use super::routes::Services;
use super::{Api, MAX_REQUEST_BYTES, health, reachability, reflection, search};
use crate::limits::ConnectionCapacity;
use crate::listener::{Listener, incoming};
use crate::node::Node;

/// How long a connection can be idle before the server sends a keepalive ping.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(30);
/// How long to wait for a reply to a keepalive ping before closing the connection.
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum number of concurrent calls on one connection.
const STREAMS_PER_CONNECTION: u32 = 1_024;
/// The maximum time until a call's response starts. Operations that have their own timeout reach that timeout first.
/// The only exception is extracting the text of a large PDF.
const CALL_DEADLINE: Duration = Duration::from_secs(90);
/// The maximum size of a request's headers.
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
    pub search: Option<lectern_search_index::Options>,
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
    /// Password hashing could not be initialized.
    #[error("argon2 cannot be set up: {0}; is there memory left?")]
    Passwords(#[from] argon2::password_hash::Error),
    /// The scratch directory could not be created.
    #[error("the directory for extraction cannot be created: {0}")]
    Scratch(#[from] std::io::Error),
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
    let connections = incoming(listener, Listener::Clients, options.connections, node.tls().cloned());
    let finder = options.search.is_some().then(Arc::default);
    node.set_finder(finder.clone());
    let api =
        Api::new(node, options.scratch_dir, options.connections, finder.clone(), options.providers, stopping.clone())?;
    if let Some((finder, index)) = finder.zip(options.search) {
        tokio::spawn(search::run_indexer(api.clone(), finder, index));
    }
    tokio::spawn(reachability::run(api.clone()));
    let (health, reporting) = health::service(api.node.watch_has_leader(), stopping);
    let routes = services(&api).with(health).routes();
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

fn services(api: &Api) -> Services {
    /// Wraps `api` in a generated gRPC server, and sets the maximum request size.
    macro_rules! server {
        ($server:ident) => {
            $server::new(api.clone()).max_decoding_message_size(MAX_REQUEST_BYTES)
        };
    }
    Services::default()
        .with(server!(AuthServiceServer))
        .with(server!(AccountServiceServer))
        .with(server!(AnnouncementServiceServer))
        .with(server!(AssignmentServiceServer))
        .with(server!(AttendanceServiceServer))
        .with(server!(AuditServiceServer))
        .with(server!(BulkGradeServiceServer))
        .with(server!(CalendarServiceServer))
        .with(server!(CheckServiceServer))
        .with(server!(ClusterServiceServer))
        .with(server!(CourseServiceServer))
        .with(server!(FeedbackServiceServer))
        .with(server!(FileServiceServer))
        .with(server!(GradeServiceServer))
        .with(server!(GradingServiceServer))
        .with(server!(HomeServiceServer))
        .with(server!(LatenessServiceServer))
        .with(server!(MailServiceServer))
        .with(server!(MaterialServiceServer))
        .with(server!(MembershipServiceServer))
        .with(server!(QuizServiceServer))
        .with(server!(TeamServiceServer))
        .with(server!(CommentServiceServer))
        .with(server!(GraderServiceServer))
        .with(server!(RetentionServiceServer))
        .with(server!(RubricServiceServer))
        .with(server!(PracticeServiceServer))
        .with(server!(ProctoringServiceServer))
        .with(server!(ReceiptServiceServer))
        .with(server!(RegradeServiceServer))
        .with(server!(SearchServiceServer))
        .with(server!(SingleSignOnServiceServer))
        .with(server!(SshServiceServer))
        .with(server!(SubmissionServiceServer))
        .with(server!(ThreadServiceServer))
        .with(server!(TutorDirectoryServiceServer))
        .with(server!(WatchServiceServer))
        .with(reflection::v1())
        .with(reflection::v1alpha())
}
