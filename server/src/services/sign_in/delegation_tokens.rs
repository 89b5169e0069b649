//! Delegation tokens. A student or instructor gives the tutor a delegation token instead of the user's regular token.
//!
//! A delegation token is valid for an hour. It lets the tutor read the data that one [`Delegation`] needs, with the
//! user's permissions, and it allows no writes. Instructors send tokens when they ask the tutor to draft questions.
//! These limits keep an attacker who takes over the tutor's machine from gaining those instructors' rights.
//!
//! Delegation tokens aren't stored. They are signed with a key that only the cluster's nodes have. A delegation token
//! stops working when the user's own token does.
//!
//! The signing key is derived from the cluster's secret and a salt in the replicated state. The salt changes when a
//! node leaves. A removed node's disk reveals all token IDs, but can't be used to forge delegation tokens.

use lectern_lms::delegation::{Delegation, Subject};
use lectern_lms::{Reason, Refusal, Store, from_hex, receipt_key, receipts, refuse, to_hex};
use lectern_proto::v1::{
    GetAssignmentRequest, GetCourseRequest, GetMaterialRequest, GetThreadRequest, GuardAnswerRequest,
    ListAssignmentsRequest, ListMasteryRequest, ListMaterialsRequest, PrepareAnswerRequest, ReadPagesRequest,
    WhoAmIRequest,
};
use lectern_rpc::Call as _;
use tonic::codegen::http::HeaderValue;

/// The context string for deriving the signing key.
pub const CONTEXT: &str = "lectern 2026-12 passes for tutors";
/// The prefix of every delegation token, so that secret scanners can detect leaked tokens.
const PREFIX: &str = "lcp_";
/// How long a delegation token is valid. The lifetime covers the time that a question waits in the tutor's queue.
const LIFETIME_MS: i64 = 60 * 60 * 1000;
/// How long tokens signed with the previous salt stay valid, so that reads in progress can finish.
const GRACE_MS: i64 = 60 * 1000;

/// The token type for answering a question.
const ANSWER: &str = "answer";
/// The RPCs allowed when answering a question. The tutor reads what `PrepareAnswer` leaves out with the others.
const ANSWER_METHODS: &[&str] = &[
    PrepareAnswerRequest::PATH,
    WhoAmIRequest::PATH,
    GetCourseRequest::PATH,
    GetThreadRequest::PATH,
    GetAssignmentRequest::PATH,
    ListAssignmentsRequest::PATH,
    ListMasteryRequest::PATH,
    ListMaterialsRequest::PATH,
    ReadPagesRequest::PATH,
];
/// The token type for previewing an answer. It allows the same RPCs as answering, and `GuardAnswer`.
const PREVIEW: &str = "preview";
/// The token type for drafting questions about a material.
const DRAFT: &str = "draft";
/// The RPCs allowed when drafting questions.
const DRAFT_METHODS: &[&str] =
    &[WhoAmIRequest::PATH, GetCourseRequest::PATH, GetMaterialRequest::PATH, ReadPagesRequest::PATH];

/// The key that signs and verifies delegation tokens.
#[derive(Clone, Copy)]
pub struct DelegationTokens([u8; blake3::KEY_LEN]);

/// A parsed delegation token, stored in the request's extensions. It can't be trusted until [`DelegationToken::verify`]
/// succeeds.
#[derive(Clone)]
pub struct DelegationToken {
    /// The ID of the user's own token.
    pub token_id: Vec<u8>,
    delegation_tokens: DelegationTokens,
    payload: String,
    proof: blake3::Hash,
    delegation: Delegation,
    expires_at_ms: i64,
}

impl std::fmt::Debug for DelegationToken {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("DelegationToken")
    }
}

impl DelegationTokens {
    /// Wraps a key that all nodes of the cluster share.
    pub fn new(key: [u8; blake3::KEY_LEN]) -> Self {
        Self(key)
    }

    /// Issues a delegation token on behalf of the owner of `token_id`. Returns an empty string if the cluster has no
    /// salt yet.
    pub fn issue(
        &self,
        store: &dyn Store,
        delegation: &Delegation,
        token_id: &[u8],
        now_ms: i64,
    ) -> lectern_lms::Result<String> {
        let Some(key) = receipt_key::current_key(store)? else { return Ok(String::new()) };
        let Delegation { course_id, subject } = delegation;
        let delegation = match subject {
            Subject::Thread(number) => format!("{ANSWER}.{course_id}.{number}"),
            Subject::Preview => format!("{PREVIEW}.{course_id}.0"),
            Subject::Material(material_id) => format!("{DRAFT}.{course_id}.{material_id}"),
        };
        let payload = format!("{delegation}.{}.{}", to_hex(token_id), now_ms + LIFETIME_MS);
        Ok(format!("{PREFIX}{payload}.{}", self.sign(&key.salt, &payload).to_hex()))
    }

    /// Parses a delegation token from an `authorization` header, without verifying it. Returns `None` if there is no
    /// such token, or if it doesn't allow the RPC at `path`.
    pub fn parse(&self, authorization: &HeaderValue, path: &str) -> Option<DelegationToken> {
        let token = authorization.to_str().ok()?.strip_prefix("Bearer ")?.strip_prefix(PREFIX)?;
        let (payload, proof) = token.rsplit_once('.')?;
        let parts: Vec<&str> = payload.split('.').collect();
        let &[token_type, course_id, subject, token_id, expires_at_ms] = parts.as_slice() else { return None };
        let (allowed_methods, subject) = match token_type {
            ANSWER => (ANSWER_METHODS, Subject::Thread(subject.parse().ok()?)),
            PREVIEW => (ANSWER_METHODS, Subject::Preview),
            DRAFT => (DRAFT_METHODS, Subject::Material(subject.into())),
            _ => return None,
        };
        let guards_preview = token_type == PREVIEW && path == GuardAnswerRequest::PATH;
        if !allowed_methods.contains(&path) && !guards_preview {
            return None;
        }
        Some(DelegationToken {
            token_id: from_hex(token_id)?,
            delegation_tokens: *self,
            payload: payload.into(),
            proof: blake3::Hash::from_hex(proof).ok()?,
            delegation: Delegation { course_id: course_id.into(), subject },
            expires_at_ms: expires_at_ms.parse().ok()?,
        })
    }

    fn sign(&self, salt: &[u8], payload: &str) -> blake3::Hash {
        let key = blake3::keyed_hash(&self.0, salt);
        blake3::keyed_hash(key.as_bytes(), payload.as_bytes())
    }
}

impl DelegationToken {
    /// Checks the token's signature and expiry, and returns its delegation. `store` is the state that will serve the
    /// read.
    pub fn verify(self, store: &dyn Store, now_ms: i64) -> lectern_lms::Result<Delegation> {
        let salts = receipts::salts(store, now_ms - GRACE_MS)?;
        // Hashes are compared in constant time.
        let is_authentic = salts.iter().any(|salt| self.delegation_tokens.sign(salt, &self.payload) == self.proof);
        if is_authentic && now_ms <= self.expires_at_ms {
            return Ok(self.delegation);
        }
        // Don't use `NotSignedIn` here, since the user's own token is still valid.
        refuse(Refusal::new(Reason::WrongState, "the tutor can no longer read for you; ask it again"))
    }
}

#[cfg(test)]
mod tests {
    use lectern_lms::Failure;
    use lectern_lms::testing::World;
    use lectern_proto::internal::v1::{SetReceiptKey, command::Body};
    use lectern_proto::v1::{
        CreateTokenRequest, GetGradebookRequest, ListTutorsRequest, RotateReceiptKeyResponse, SetGradeRequest,
    };
    use lectern_rpc::Kind;
    use lectern_rpc::methods::PATHS;

    use super::*;

    fn world_with_salt(salt: u8) -> World {
        let mut world = World::new();
        rotate_salt(&mut world, salt);
        world
    }

    fn rotate_salt(world: &mut World, salt: u8) {
        let (salt, public_key, key_id) = (vec![salt; 32], vec![1; 32], "k".into());
        let key = SetReceiptKey { salt, public_key, key_id, ..SetReceiptKey::default() };
        world.run::<RotateReceiptKeyResponse>("", Body::SetReceiptKey(key)).unwrap();
    }

    fn notes_delegation() -> Delegation {
        Delegation { course_id: "cs101".into(), subject: Subject::Material("notes".into()) }
    }

    fn draft_token(world: &World, delegation_tokens: &DelegationTokens, now_ms: i64) -> String {
        delegation_tokens.issue(&world.store, &notes_delegation(), &[1; 32], now_ms).unwrap()
    }

    /// Returns the delegation that `token` grants for the RPC at `path`, if any.
    fn authorize(world: &World, token: &str, path: &str, now_ms: i64) -> Option<Delegation> {
        let header = HeaderValue::try_from(format!("Bearer {token}")).unwrap();
        DelegationTokens::new([7; 32]).parse(&header, path)?.verify(&world.store, now_ms).ok()
    }

    #[test]
    fn token_is_limited_to_its_lifetime_and_allowed_methods() {
        let world = world_with_salt(1);
        let now_ms = world.now_ms;
        let token = draft_token(&world, &DelegationTokens::new([7; 32]), now_ms);
        assert_eq!(authorize(&world, &token, ReadPagesRequest::PATH, now_ms + LIFETIME_MS), Some(notes_delegation()));
        assert_eq!(authorize(&world, &token, ReadPagesRequest::PATH, now_ms + LIFETIME_MS + 1), None);
        for path in [
            GetThreadRequest::PATH,
            ListMaterialsRequest::PATH,
            GetGradebookRequest::PATH,
            GuardAnswerRequest::PATH,
            SetGradeRequest::PATH,
            CreateTokenRequest::PATH,
            ListTutorsRequest::PATH,
        ] {
            assert_eq!(authorize(&world, &token, path, now_ms), None, "{path}");
        }
    }

    #[test]
    fn expired_token_does_not_sign_user_out() {
        let (world, delegation_tokens) = (world_with_salt(1), DelegationTokens::new([7; 32]));
        let header = HeaderValue::try_from(format!("Bearer {}", draft_token(&world, &delegation_tokens, 0))).unwrap();
        let token = delegation_tokens.parse(&header, ReadPagesRequest::PATH).unwrap();
        let refused = token.verify(&world.store, world.now_ms).unwrap_err();
        assert!(matches!(refused, Failure::Refused(refusal) if refusal.reason == Reason::WrongState));
    }

    #[test]
    fn rejects_forged_or_modified_token() {
        let world = world_with_salt(1);
        let token = draft_token(&world, &DelegationTokens::new([7; 32]), world.now_ms);
        let forged = draft_token(&world, &DelegationTokens::new([8; 32]), world.now_ms);
        let changed =
            [("draft.cs101.notes", "answer.cs101.7"), ("cs101", "hist1"), ("notes", "solutions"), ("0101", "0202")]
                .map(|(from, to)| token.replace(from, to));
        for other in changed.into_iter().chain([forged, "lcp_".into()]) {
            assert_eq!(authorize(&world, &other, ReadPagesRequest::PATH, world.now_ms), None, "{other}");
        }
    }

    #[test]
    fn removed_node_cannot_issue_tokens() {
        let (mut world, removed_node) = (world_with_salt(1), world_with_salt(1));
        let delegation_tokens = DelegationTokens::new([7; 32]);
        let before = draft_token(&world, &delegation_tokens, world.now_ms);
        rotate_salt(&mut world, 2);
        let read = |token: &str, now_ms| authorize(&world, token, ReadPagesRequest::PATH, now_ms);
        let later_ms = world.now_ms + GRACE_MS;
        assert_eq!(
            read(&before, later_ms - 1),
            Some(notes_delegation()),
            "the old token is valid during the grace period"
        );
        assert_eq!(read(&before, later_ms), None);
        assert_eq!(read(&draft_token(&removed_node, &delegation_tokens, later_ms), later_ms), None);
        assert_eq!(read(&draft_token(&world, &delegation_tokens, later_ms), later_ms), Some(notes_delegation()));
    }

    #[test]
    fn delegated_methods_are_read_only() {
        for path in ANSWER_METHODS.iter().chain(DRAFT_METHODS) {
            assert!(PATHS.contains(&(*path, Kind::Read)), "{path}");
        }
    }
}
