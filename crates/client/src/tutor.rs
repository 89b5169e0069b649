//! Sends questions to the cluster's first available tutor, and formats the citations in the tutor's answers.

use std::time::Duration;

use lectern_proto::v1;
use lectern_rpc::v1::tutor_service_client::TutorServiceClient;
use lectern_tls::Connector;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Response, Status, Streaming};

use crate::address::is_loopback;
use crate::attempt::attach_token;
use crate::error::{final_error, server_reason};
use crate::failure::root_cause;
use crate::{Client, ClientError, ClusterAddress, Reason, Secret};

/// The HTTP/2 keepalive interval, which is also the keepalive timeout. The value is generous, because running a model
/// keeps the tutor's machine busy.
const KEEPALIVE: Duration = Duration::from_secs(10);

type Service = TutorServiceClient<Channel>;

/// A tutor's answer, streamed as it is generated. Dropping the stream stops the tutor.
#[derive(Debug)]
pub struct AnswerStream {
    events: Streaming<v1::AskEvent>,
}

/// Formats the pages of a citation, such as `page 3` or `pages 3–5`.
pub fn cited_pages(pages: &[u32]) -> String {
    match pages {
        [page] => format!("page {page}"),
        [first, .., last] => format!("pages {first}–{last}"),
        [] => "no page".into(),
    }
}

/// Formats the source of a citation, such as `Notes, page 3`. For a document without pages, such as a syllabus, returns
/// only the title.
pub fn citation_label(title: &str, pages: &[u32]) -> String {
    if pages.is_empty() { title.to_owned() } else { format!("{title}, {}", cited_pages(pages)) }
}

/// Merges citations that refer to the same page of the same material.
pub fn merge_citations(citations: &[v1::Citation]) -> Vec<v1::Citation> {
    let mut merged = Vec::<v1::Citation>::new();
    for citation in citations {
        let overlaps = |existing: &v1::Citation| {
            let shares = existing.pages.iter().any(|page| citation.pages.contains(page));
            // Compare the titles too, because sources other than materials, such as the syllabus, have no id.
            (&existing.material_id, &existing.material_title) == (&citation.material_id, &citation.material_title)
                && (shares || existing.pages == citation.pages)
        };
        if let Some(existing) = merged.iter_mut().find(|it| overlaps(it)) {
            existing.pages.extend(&citation.pages);
            existing.pages.sort_unstable();
            existing.pages.dedup();
            existing.verified &= citation.verified;
        } else {
            merged.push(citation.clone());
        }
    }
    merged
}

impl AnswerStream {
    /// Waits for the next event. Returns `None` once the answer is complete.
    pub async fn next(&mut self) -> Result<Option<v1::ask_event::Event>, ClientError> {
        let message = self.events.message().await.map_err(|status| tutor_error(&status))?;
        Ok(message.and_then(|message| message.event))
    }
}

/// A stream of questions that a tutor drafts for a question bank.
#[derive(Debug)]
pub struct DraftStream {
    items: Streaming<v1::DraftedItem>,
}

impl DraftStream {
    /// Waits for the next question. Returns `None` after the last one.
    pub async fn next(&mut self) -> Result<Option<v1::DraftedItem>, ClientError> {
        self.items.message().await.map_err(|status| tutor_error(&status))
    }
}

impl Client {
    /// Asks a tutor to answer the last message of a thread. The cluster issues a delegation token, which lets
    /// the tutor read data on this user's behalf. If every tutor's queue is full, one answers without its model.
    pub async fn ask_tutor(&self, request: v1::AskRequest) -> Result<AnswerStream, ClientError> {
        let preview = request.preview.is_some();
        let advice = if preview {
            "ask your operator to start one"
        } else {
            "your question is saved, and you can send it to your instructor"
        };
        let ask = |mut tutor: Service, request: Request<v1::AskRequest>| async move { tutor.ask(request).await };
        let delegation = v1::ListTutorsRequest {
            course: request.course.clone(),
            number: request.number,
            preview,
            ..Default::default()
        };
        let events = match self.call_any_tutor(delegation.clone(), &request, advice, ask).await {
            Err(error) if error.is_refused_for(Reason::Busy) => {
                let request = v1::AskRequest { may_skip_model: true, ..request };
                self.call_any_tutor(delegation, &request, advice, ask).await?
            }
            result => result?,
        };
        Ok(AnswerStream { events })
    }

    /// Asks a tutor to draft questions for a course's question bank. Only for course staff.
    pub async fn draft_items(&self, request: &v1::DraftItemsRequest) -> Result<DraftStream, ClientError> {
        let draft = |mut tutor: Service, request: Request<v1::DraftItemsRequest>| async move {
            tutor.draft_items(request).await
        };
        let advice = "start one, or write the questions yourself";
        let (course, material) = (request.course.clone(), request.material.clone());
        let delegation = v1::ListTutorsRequest { course, material, ..Default::default() };
        Ok(DraftStream { items: self.call_any_tutor(delegation, request, advice, draft).await? })
    }

    /// Asks a tutor for the passage of a course's materials that best explains `text`. Only for students.
    pub async fn find_passage(&self, course: &str, text: &str) -> Result<Option<v1::Excerpt>, ClientError> {
        let request = v1::FindPassageRequest { course: course.into(), text: text.into() };
        let find = |mut tutor: Service, request: Request<v1::FindPassageRequest>| async move {
            tutor.find_passage(request).await
        };
        let delegation = v1::ListTutorsRequest { course: course.into(), ..Default::default() };
        let mut stream = self.call_any_tutor(delegation, &request, "use the search", find).await?;
        let found = stream.message().await.map_err(|status| tutor_error(&status))?;
        Ok(found.and_then(|found| found.excerpt))
    }

    /// Tries each tutor in turn until one accepts the call. If no tutor is running, the error message includes
    /// `advice`.
    async fn call_any_tutor<Q: Clone, R, F>(
        &self,
        delegation: v1::ListTutorsRequest,
        request: &Q,
        advice: &str,
        call: impl Fn(Service, Request<Q>) -> F,
    ) -> Result<R, ClientError>
    where
        F: Future<Output = Result<Response<R>, Status>>,
    {
        let (mut unavailable, mut busy) = (no_tutor(advice), None);
        let listed = self.call(delegation).await?;
        for tutor in &listed.tutors {
            let result: Result<R, ClientError> = async {
                let service = TutorServiceClient::new(self.connect_to_tutor(tutor).await?);
                let response = call(service, self.with_authorization(request.clone(), &listed.pass)?).await;
                Ok(response.map_err(|status| tutor_error(&status))?.into_inner())
            }
            .await;
            match result {
                Err(error) if error.is_refused_for(Reason::Busy) => busy = Some(error),
                // Treat a tutor with an internal error as unavailable, and try the next one.
                Err(error) if error.is_transient() || error.is_refused_for(Reason::Internal) => unavailable = error,
                result => return result,
            }
        }
        // Prefer the `BUSY` error, because it is more informative than "no tutor is available".
        Err(busy.unwrap_or(unavailable))
    }

    /// Adds the delegation token to a request. Uses the user's own token instead if the cluster didn't issue a
    /// delegation token.
    fn with_authorization<Q>(&self, request: Q, delegation_token: &str) -> Result<Request<Q>, ClientError> {
        let mut request = Request::new(request);
        let token = if delegation_token.is_empty() { self.token() } else { Some(Secret::new(delegation_token)) };
        attach_token(request.metadata_mut(), token.as_ref()).map_err(|status| final_error(&status))?;
        Ok(request)
    }

    /// Connects to a tutor. Requests carry a token, so a tutor on another machine must use TLS with a certificate from
    /// the cluster's CA.
    async fn connect_to_tutor(&self, tutor: &v1::Tutor) -> Result<Channel, ClientError> {
        let address = &tutor.address;
        let unreachable = |message: String| {
            ClientError::unavailable(Reason::TutorAway, format!("cannot reach the tutor at {address}: {message}"))
        };
        if let Some(source) = &self.options().channel {
            return source.open(address).await.map_err(|error| unreachable(root_cause(&error)));
        }

        let on_this_machine = address
            .parse::<ClusterAddress>()
            .is_ok_and(|address| is_loopback(&address.host) && address.others.is_empty());
        let connector = match (tutor.secure, self.trust().tutor_connector()) {
            (true, Some(connector)) => connector,
            (true, None) => {
                let message = "it uses TLS, and this machine does not know the cluster's certificate authority; run `connect` with an address with #sha256:…";
                return Err(unreachable(message.into()));
            }
            (false, _) if on_this_machine => Connector::plaintext(),
            (false, _) => {
                return Err(unreachable(
                    "it is on another machine, and your token would cross the network in clear text".into(),
                ));
            }
        };
        let endpoint =
            Endpoint::from_shared(format!("http://{address}")).map_err(|error| unreachable(root_cause(&error)))?;
        let endpoint = endpoint
            .connect_timeout(self.options().connect_timeout * crate::node::STREAM_CONNECT_FACTOR)
            .http2_keep_alive_interval(KEEPALIVE)
            .keep_alive_timeout(KEEPALIVE);
        connector.resolve(address).await;
        endpoint.connect_with_connector(connector).await.map_err(|error| unreachable(root_cause(&error)))
    }
}

fn no_tutor(advice: &str) -> ClientError {
    ClientError::refused(Code::FailedPrecondition, Reason::NoTutor, format!("no tutor is running; {advice}"))
}

/// Converts the gRPC status of a failed tutor call into a client error.
fn tutor_error(status: &Status) -> ClientError {
    if server_reason(status).is_some() {
        return final_error(status);
    }
    // A status without a reason comes from the transport rather than from the tutor.
    let message = if status.message().is_empty() { status.code().description() } else { status.message() };
    ClientError::unavailable(Reason::TutorAway, format!("the connection to the tutor broke: {message}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::error::status_with_reason;

    #[test]
    fn merges_citations_of_same_page() {
        let cite = |material: &str, pages: &[u32], verified| v1::Citation {
            material_id: material.into(),
            pages: pages.into(),
            verified,
            ..v1::Citation::default()
        };
        let citations =
            [cite("a", &[2], true), cite("b", &[2], true), cite("a", &[2, 3], false), cite("a", &[5], true)];
        let merged = merge_citations(&citations);
        assert_eq!(merged, [cite("a", &[2, 3], false), cite("b", &[2], true), cite("a", &[5], true)]);
    }

    #[test]
    fn syllabus_and_announcement_citations_are_not_merged() {
        let cite = |title: &str| v1::Citation { material_title: title.into(), ..v1::Citation::default() };
        assert_eq!(merge_citations(&[cite("Syllabus"), cite("Announcement"), cite("Syllabus")]).len(), 2);
    }

    #[test]
    fn prefers_delegation_token_over_user_token() {
        let options = crate::ClientOptions::new(["127.0.0.1:1"]).with_token(Some(Secret::new("lct_own")));
        let client = Client::connect(options).unwrap();
        let auth_header = |delegation_token| {
            client.with_authorization((), delegation_token).unwrap().metadata().get("authorization").cloned().unwrap()
        };
        assert_eq!(
            [auth_header("lcp_pass"), auth_header("")].map(|value| value.to_str().unwrap().to_owned()),
            ["Bearer lcp_pass", "Bearer lct_own"]
        );
    }

    #[test]
    fn transport_errors_are_transient() {
        for code in [Code::Unavailable, Code::Internal, Code::Unknown, Code::Unimplemented] {
            let error = tutor_error(&Status::new(code, ""));
            assert!(error.is_transient() && error.has_reason(Reason::TutorAway), "{code:?}: {error:?}");
            assert!(!error.to_string().ends_with(": "), "{error}");
        }
        let busy_status = status_with_reason(Code::ResourceExhausted, Reason::Busy, "too many wait");
        assert!(tutor_error(&busy_status).is_refused_for(Reason::Busy));
    }
}
