//! Generates the gRPC service implementations from the method options in the `.proto` files.

/// Implements a service for `Api`.
///
/// A read calls the query of the same name in `lectern_lms::handlers`. A write proposes its request as a command. Write
/// the remaining methods inside the braces: streaming methods, and methods that the contract marks with `custom: true`.
macro_rules! service {
    ($service:ident { $($custom:tt)* }) => {
        lectern_proto::service_methods!($service, $crate::services::service, { @custom { $($custom)* } });
    };
    (
        @custom { $($custom:tt)* }
        $module:ident::$service:ident
        reads { $($read:ident, $read_request:ident;)* }
        writes { $($write:ident, $write_request:ident, $variant:ident;)* }
    ) => {
        #[tonic::async_trait]
        impl lectern_rpc::v1::$module::$service for $crate::services::Api {
            $(async fn $read(
                &self,
                request: tonic::Request<lectern_proto::v1::$read_request>,
            ) -> Result<
                tonic::Response<<lectern_proto::v1::$read_request as lectern_rpc::Call>::Response>,
                tonic::Status,
            > {
                self.read(request, lectern_lms::handlers::$read).await
            })*
            $(async fn $write(
                &self,
                request: tonic::Request<lectern_proto::v1::$write_request>,
            ) -> Result<
                tonic::Response<<lectern_proto::v1::$write_request as lectern_rpc::Call>::Response>,
                tonic::Status,
            > {
                self.write(request, lectern_proto::internal::v1::command::Body::$variant).await
            })*
            $($custom)*
        }
    };
}
pub(super) use service;

// Services without custom methods. Each of the others has its own file.
service! { AnnouncementService {} }
service! { AssignmentService {} }
service! { CalendarService {} }
service! { CommentService {} }
service! { FeedbackService {} }
service! { GraderService {} }
service! { GradingService {} }
service! { HomeService {} }
service! { MailService {} }
service! { PracticeService {} }
service! { ProctoringService {} }
service! { LatenessService {} }
service! { RegradeService {} }
service! { RetentionService {} }
service! { RubricService {} }
service! { SubmissionService {} }
