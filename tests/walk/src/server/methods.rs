//! Connects each method to the domain. Like a node's, the table is generated from the contract, so a new method needs
//! a line here only if it is `custom`.

use bytes::Bytes;
use lectern_lms::{Reason, bulk, courses, handlers, receipts, registrar, roster, teams, tutors};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use lectern_rpc::{Call, encode};
use tonic::{Code, Status};

use super::{Caller, State, failure_status, status};

type Handler = fn(&mut State, &Caller, Bytes) -> Result<Bytes, Status>;

fn decode<Q: prost::Message + Default>(request: Bytes) -> Q {
    Q::decode(request).expect("a request has its method's type")
}

macro_rules! read {
    ($request:ident, $query:path) => {
        (v1::$request::PATH, |state, caller, request| {
            state.read(caller, |view| Ok(encode(&$query(view, &decode::<v1::$request>(request))?)))
        })
    };
}

macro_rules! command {
    ($request:ident, $command:ident) => {
        (v1::$request::PATH, |state, caller, request| state.apply(caller, Body::$command(decode(request))))
    };
    ($request:ident, $command:ident, $preview:path) => {
        (v1::$request::PATH, |state, caller, request| {
            let request: v1::$request = decode(request);
            if request.preview {
                return state.read(caller, |view| Ok(encode(&$preview(view, &request)?)));
            }
            state.apply(caller, Body::$command(request))
        })
    };
}

macro_rules! custom {
    ($request:ident, $method:ident) => {
        (v1::$request::PATH, |state, caller, request| {
            let response: <v1::$request as Call>::Response = state.$method(caller, &decode::<v1::$request>(request))?;
            Ok(encode(&response))
        })
    };
}

macro_rules! generated_handlers {
    (
        reads { $($read:ident, $read_request:ident;)* }
        writes { $($command:ident, $write_request:ident;)* }
        custom { $($custom:tt)* }
    ) => {
        const GENERATED: &[(&str, Handler)] =
            &[$(read!($read_request, handlers::$read),)* $(command!($write_request, $command),)*];
    };
}

lectern_proto::server_methods!(generated_handlers, {});

const CUSTOM: &[(&str, Handler)] = &[
    read!(CheckCourseRequest, courses::check_course),
    read!(GetFinalGradesRequest, registrar::get_final_grades),
    read!(ListTutorsRequest, tutors::list_tutors),
    command!(AddSshKeyRequest, AddSshKey),
    command!(CheckInRequest, CheckIn),
    command!(CreateCourseRequest, CreateCourse),
    command!(CreateThreadRequest, CreateThread),
    command!(CreateUserRequest, CreateUser),
    command!(LinkAccountRequest, LinkAccount),
    command!(PledgeRequest, Pledge),
    command!(PutChunkRequest, PutChunk),
    command!(SaveDraftRequest, SaveDraft),
    command!(StartQuizAttemptRequest, StartQuizAttempt),
    command!(UnlinkAccountRequest, UnlinkAccount),
    command!(UpdateCourseRequest, UpdateCourse),
    command!(UpdateUserRequest, UpdateUser),
    command!(ChangeGradesRequest, ChangeGrades, bulk::preview_grades),
    command!(ImportRosterRequest, ImportRoster, roster::preview_roster),
    command!(ImportTeamsRequest, ImportTeams, teams::preview_teams),
    command!(ImportUsersRequest, ImportUsers, roster::preview_users),
    custom!(CreateJoinCodeRequest, create_join_code),
    custom!(GetReceiptRequest, get_receipt),
    custom!(IssueCodesRequest, issue_codes),
    custom!(JoinCourseRequest, join_course),
    custom!(ReadFilePagesRequest, read_file_pages),
    custom!(ReadPagesRequest, read_pages),
    custom!(SearchRequest, search),
    custom!(SignInRequest, sign_in),
    (v1::GetStatusRequest::PATH, |state, _, _| Ok(encode(&state.status()))),
    (v1::ListReceiptKeysRequest::PATH, |state, _, _| {
        Ok(encode(&receipts::list_receipt_keys(&state.world.store).map_err(failure_status)?))
    }),
];

impl State {
    /// Returns the messages of a call's response.
    pub(super) fn answer(&mut self, path: &str, caller: &Caller, request: Bytes) -> Result<Vec<Bytes>, Status> {
        match path {
            "/lectern.v1.FileService/Download" => Ok(vec![encode(&self.download(caller, &decode(request))?)]),
            "/lectern.v1.GradeService/ExportGradebook" => Ok(vec![encode(&self.export(caller, &decode(request))?)]),
            "/lectern.v1.TutorService/DraftItems" => Ok(vec![encode(&super::workers::draft(&decode(request)))]),
            "/lectern.v1.TutorService/Ask" => Ok(self.ask_tutor(caller, decode(request))?.iter().map(encode).collect()),
            _ => Ok(vec![self.unary(path, caller, request)?]),
        }
    }

    pub(super) fn unary(&mut self, path: &str, caller: &Caller, request: Bytes) -> Result<Bytes, Status> {
        match GENERATED.iter().chain(CUSTOM).find(|(known, _)| *known == path) {
            Some((_, handler)) => handler(self, caller, request),
            None => Err(status(Code::FailedPrecondition, Reason::WrongState.as_str(), "the simulator can't do this")),
        }
    }
}
