//! How long students' work is kept.

use lectern_lms::{own_records, retention};
use lectern_rpc::v1::retention_service_server::RetentionService;

use super::service;

service! {
    RetentionService {
        read get_retention(GetRetentionRequest) = retention::get_retention;
        read preview_deletion(PreviewDeletionRequest) = retention::preview_deletion;
        read list_own_records(ListOwnRecordsRequest) = own_records::list_own_records;
        write set_retention(SetRetentionRequest) = SetRetention;
    }
    custom {}
}
