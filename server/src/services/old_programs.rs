//! Tells Lectern's own programs when they are too old for this server. Other clients of the API are never refused.

use lectern_lms::Reason;
use lectern_proto::FORMAT;
use lectern_proto::v1::{GetStatusRequest, LeaseChecksRequest, RunnerPause};
use lectern_rpc::Call as _;
use tonic::codegen::http::HeaderMap;
use tonic::codegen::http::header::USER_AGENT;
use tonic::{Code, Status};

use super::errors::{self, reasons};

/// The major and minor version of the oldest apps and tutors that work with this server.
const OLDEST_SUPPORTED: (u32, u32) = (0, 8);
const SERVER_VERSION: &str = env!("CARGO_PKG_VERSION");

/// Returns the refusal for a call from an app or a tutor that is too old.
pub(super) fn refusal(path: &str, headers: &HeaderMap) -> Option<Status> {
    let user_agent = headers.get(USER_AGENT)?.to_str().ok()?;
    let (name, version) = user_agent.split(' ').next()?.split_once('/')?;
    let program = match name {
        "lectern-cli" => "app",
        "lectern-tutor" => "tutor",
        _ => return None,
    };

    let mut numbers = version.split('.').map(str::parse::<u32>);
    if (numbers.next()?.ok()?, numbers.next()?.ok()?) >= OLDEST_SUPPORTED {
        return None;
    }

    // Without a status, the app would report an outage instead of the refusal.
    if path == GetStatusRequest::PATH {
        return None;
    }

    // `DISKS_FULL` is the only reason that every old app treats as temporary. After any other, the outbox of some
    // release marks its work as refused, and the new app would not send it. None of them words this reason itself.
    let message = format!(
        "this {program} (Lectern {version}) is too old for the server; install the new {program} ({SERVER_VERSION})"
    );
    Some(errors::status(Code::FailedPrecondition, reasons::DISKS_FULL, message))
}

/// If the runner has another format, turns its request into a pause, and returns the refusal to answer it with.
///
/// A paused runner gets no work, and the staff and `doctor` see why.
pub(super) fn pause_other_format(request: &mut LeaseChecksRequest) -> Option<Status> {
    if request.format == FORMAT {
        return None;
    }

    let reason = format!("its release doesn't match the server's ({SERVER_VERSION})");
    request.pause = Some(RunnerPause { reason, remaining_ms: 0, has_other_format: true });

    // After `WRONG_STATE`, a runner logs the message and keeps asking, so it stays listed.
    let message = format!(
        "this runner gets no work, because its release doesn't match the server's; install lectern-runner \
         {SERVER_VERSION}"
    );
    Some(errors::refused(Reason::WrongState, message))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::SubmitRequest;
    use tonic_types::StatusExt as _;

    use super::*;

    fn refusal_for(user_agent: &str, path: &str) -> Option<Status> {
        refusal(path, &HeaderMap::from_iter([(USER_AGENT, user_agent.parse().unwrap())]))
    }

    #[test]
    fn old_app_is_told_to_install_the_new_one() {
        for user_agent in ["lectern-cli/0.1.0 tonic/0.14.2", "lectern-cli/0.7.0"] {
            let status = refusal_for(user_agent, SubmitRequest::PATH).unwrap();
            assert_eq!(status.code(), Code::FailedPrecondition);
            assert!(status.message().contains("install the new app"), "{status}");
            assert_eq!(status.get_details_error_info().unwrap().reason, "DISKS_FULL");

            assert!(refusal_for(user_agent, GetStatusRequest::PATH).is_none());
        }

        let tutor = refusal_for("lectern-tutor/0.7.0", SubmitRequest::PATH).unwrap();
        assert!(tutor.message().contains("install the new tutor"), "{tutor}");
    }

    #[test]
    fn other_clients_are_served() {
        for user_agent in [
            "lectern-cli/0.8.0 tonic/0.1.0",
            "lectern-cli/0.10.0",
            "lectern-cli/1.0.0",
            "lectern-cli/",
            "lectern-runner/0.7.0",
            "grpc-python/0.1.0",
            "tonic/0.14.2",
            "",
        ] {
            assert!(refusal_for(user_agent, SubmitRequest::PATH).is_none(), "{user_agent}");
        }
        assert!(refusal(SubmitRequest::PATH, &HeaderMap::new()).is_none());
    }

    #[test]
    fn runner_of_another_format_is_paused() {
        for (format, is_paused) in [(0, true), (FORMAT, false), (FORMAT + 1, true)] {
            let mut request = LeaseChecksRequest { format, most: 1, ..Default::default() };
            assert_eq!(pause_other_format(&mut request).is_some(), is_paused);
            assert_eq!(request.pause.is_some_and(|pause| pause.has_other_format), is_paused);
        }
    }
}
