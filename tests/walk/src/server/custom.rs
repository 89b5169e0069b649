//! The methods in which a node does more than ask the domain: it makes secrets, signs receipts, reads files and searches.

use lectern_lms::files::{self, Content};
use lectern_lms::testing::token;
use lectern_lms::{Reason, Table, auth, codes, gradebook, materials, receipts, search};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{
    FoundCluster, IssueToken, JoinByCode, SetCodes, SetJoinCode, SetReceiptKey, UserCode,
};
use lectern_proto::v1;
use lectern_rpc::receipt::SigningKey;
use tonic::{Code, Status};

use super::{ADDRESS, Caller, State, status};

/// Everybody's password.
pub(crate) const PASSWORD: &str = "a long password";

const CLUSTER_ID: &str = "01K40000000000000000000000";
const SECRET_LIFETIME_MS: i64 = 14 * 24 * 3_600_000;
const RECEIPT_SEED: [u8; 32] = [7; 32];

impl State {
    pub(super) fn found(&mut self) {
        self.apply_internal(Body::FoundCluster(FoundCluster {
            cluster_id: CLUSTER_ID.into(),
            admin_username: "founder".into(),
            admin_code_hash: token("founder"),
        }));

        let key = SigningKey::from_seed(&RECEIPT_SEED).public();
        self.apply_internal(Body::SetReceiptKey(SetReceiptKey {
            salt: RECEIPT_SEED.into(),
            public_key: key.as_bytes().into(),
            key_id: key.id(),
            ..Default::default()
        }));
    }

    pub(super) fn status(&self) -> v1::GetStatusResponse {
        let node = v1::NodeStatus { node_id: 1, client_address: ADDRESS.into(), reachable: true, ..Default::default() };
        v1::GetStatusResponse {
            cluster_id: CLUSTER_ID.into(),
            self_: Some(node.clone()),
            leader_id: 1,
            term: 1,
            nodes: vec![node],
            now_ms: self.world.now_ms,
            feature_level: lectern_proto::FORMAT,
            ..Default::default()
        }
    }

    /// Returns a secret that no earlier command has used.
    fn new_secret(&self) -> String {
        format!("WALK-CODE-{:04}", self.world.index)
    }

    pub(super) fn sign_in(&mut self, _: &Caller, request: &v1::SignInRequest) -> Result<v1::SignInResponse, Status> {
        let record = auth::credentials(&self.world.store, &request.username).expect("memory can be read");
        let (Some(record), PASSWORD) = (record, &*request.password) else {
            return Err(status(
                Code::Unauthenticated,
                Reason::BadCredentials.as_str(),
                "username or password is wrong",
            ));
        };

        let secret = self.new_secret();
        let command = Body::IssueToken(IssueToken {
            user_id: record.user.unwrap_or_default().user_id,
            password_version: record.password_version,
            new_token_id: token(&secret),
            name: "laptop".into(),
            lifetime_ms: SECRET_LIFETIME_MS,
        });
        Ok(v1::SignInResponse { token: secret, ..self.apply_and_decode(&Caller::default(), command)? })
    }

    pub(super) fn issue_codes(
        &mut self,
        caller: &Caller,
        request: &v1::IssueCodesRequest,
    ) -> Result<v1::IssueCodesResponse, Status> {
        let (user_ids, others) = self.read(caller, |view| codes::people_for_codes(view, request))?;
        let secret = self.new_secret();
        let command = Body::SetCodes(SetCodes {
            codes: user_ids.into_iter().map(|user_id| UserCode { user_id, code_hash: token(&secret) }).collect(),
            course: request.course.clone(),
            lifetime_ms: SECRET_LIFETIME_MS,
            only_missing: request.users.is_empty() && !request.renew,
        });

        let mut response: v1::IssueCodesResponse = self.apply_and_decode(caller, command)?;
        for issued in &mut response.codes {
            issued.code.clone_from(&secret);
        }
        Ok(v1::IssueCodesResponse { kept: others.kept + response.kept, codes: response.codes, ..others })
    }

    pub(super) fn create_join_code(
        &mut self,
        caller: &Caller,
        request: &v1::CreateJoinCodeRequest,
    ) -> Result<v1::CreateJoinCodeResponse, Status> {
        let code = self.new_secret();
        let command = Body::SetJoinCode(SetJoinCode { request: Some(request.clone()), code_hash: token(&code) });
        Ok(v1::CreateJoinCodeResponse { code, ..self.apply_and_decode(caller, command)? })
    }

    pub(super) fn join_course(
        &mut self,
        caller: &Caller,
        request: &v1::JoinCourseRequest,
    ) -> Result<v1::JoinCourseResponse, Status> {
        self.apply_and_decode(caller, Body::JoinByCode(JoinByCode { code_hash: token(&request.code) }))
    }

    pub(super) fn get_receipt(
        &self,
        caller: &Caller,
        request: &v1::GetReceiptRequest,
    ) -> Result<v1::GetReceiptResponse, Status> {
        let facts = self.read(caller, |view| receipts::get_receipt(view, request))?;
        let key = SigningKey::from_seed(&RECEIPT_SEED);
        Ok(v1::GetReceiptResponse { receipt: lectern_rpc::receipt::sign(&facts.cluster_id, &facts.submission, &key) })
    }

    /// Returns a whole file. The class has none that is larger than a chunk.
    pub(super) fn download(
        &self,
        caller: &Caller,
        request: &v1::DownloadRequest,
    ) -> Result<v1::DownloadResponse, Status> {
        self.read(caller, |view| {
            let download = files::open_download(view, &request.file_id)?;
            let mut data = Vec::new();
            match download.content {
                Content::Redacted => data = files::read_redacted(view, &request.file_id)?,
                Content::Chunks(digests) => {
                    for digest in digests {
                        data.extend(view.store.value(Table::Chunks, &digest)?.unwrap_or_default());
                    }
                }
            }
            Ok(v1::DownloadResponse { file: Some(download.file), data })
        })
    }

    pub(super) fn read_pages(
        &self,
        caller: &Caller,
        request: &v1::ReadPagesRequest,
    ) -> Result<v1::ReadPagesResponse, Status> {
        let (_, file) = self.read(caller, |view| materials::material_file(view, request))?;
        let v1::ReadPagesRequest { first_page, page_count, .. } = *request;
        self.read_file_pages(caller, &v1::ReadFilePagesRequest { file_id: file.file_id, first_page, page_count })
    }

    /// Reads any file as text.
    pub(super) fn read_file_pages(
        &self,
        caller: &Caller,
        request: &v1::ReadFilePagesRequest,
    ) -> Result<v1::ReadPagesResponse, Status> {
        let file = self.download(caller, &v1::DownloadRequest { file_id: request.file_id.clone(), offset: 0 })?;
        let all = lectern_documents::extract::paginate_text(&String::from_utf8_lossy(&file.data));
        let total_pages = all.last().map_or(0, |page| page.number);

        let wanted = all.into_iter().filter(|page| page.number >= request.first_page);
        let pages = wanted.map(|page| v1::Page { number: page.number, text: page.text, scanned: false }).collect();
        Ok(v1::ReadPagesResponse { pages, total_pages, text_version: lectern_documents::extract::TEXT_VERSION.into() })
    }

    pub(super) fn export(
        &self,
        caller: &Caller,
        request: &v1::ExportGradebookRequest,
    ) -> Result<v1::ExportGradebookResponse, Status> {
        self.read(caller, |view| {
            let header = gradebook::csv_header(view, &request.course)?;
            let (rows, next) = gradebook::csv_page(view, &request.course, &header, None)?;
            assert!(next.is_none(), "the class fits on one page");
            Ok(v1::ExportGradebookResponse { csv: [header, rows].concat() })
        })
    }

    /// There is no index, so any query finds everything that the caller may see.
    pub(super) fn search(&self, caller: &Caller, request: &v1::SearchRequest) -> Result<v1::SearchResponse, Status> {
        self.read(caller, |view| {
            let scope = search::scope(view, &request.course)?;
            let mut candidates = Vec::new();
            for course_id in scope.staff_of.iter().chain(&scope.member_of) {
                let course = lectern_lms::prelude::CourseId::new(course_id);
                for document in search::documents(view.store, course)? {
                    let meta = search::document_meta(view.store, course, &document)?;
                    candidates.extend(meta.map(|meta| search::Candidate {
                        course_id: course_id.clone(),
                        name: document.name(),
                        stamp: meta.stamp,
                        text_stamp: meta.text_stamp,
                        page: 0,
                        excerpt: Vec::new(),
                    }));
                }
            }

            let mut hits = search::check_candidates(view, candidates)?;
            hits.retain(|hit| request.kinds.is_empty() || request.kinds.contains(&hit.kind));
            Ok(v1::SearchResponse { hits, incomplete: false })
        })
    }
}
