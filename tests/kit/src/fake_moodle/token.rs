//! Issues access tokens.

use std::collections::HashMap;

use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine as _};
use lectern_frontend::lti::Response;
use ring::signature::{RSA_PKCS1_2048_8192_SHA256, UnparsedPublicKey};
use serde_json::{Value, json};
use x509_parser::prelude::{FromDer as _, SubjectPublicKeyInfo};

use crate::fake_moodle::services::reply;
use crate::fake_moodle::{CLIENT_ID, Mistake, Site};

const GRADE_SCOPES: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/";
const MEMBER_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly";

impl Site {
    pub(crate) fn issue_token(&mut self, body: &str) -> Response {
        let form: HashMap<_, _> = url::form_urlencoded::parse(body.as_bytes()).collect();
        let field = |name: &str| form.get(name).map_or("", |value| &**value);
        let scopes: Vec<&str> = field("scope").split(' ').filter(|scope| self.permits(scope)).collect();

        let is_known_grant = field("grant_type") == "client_credentials"
            && field("client_assertion_type") == "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
        let refusal =
            if is_known_grant { self.refusal(field("client_assertion")) } else { Some("unsupported_grant_type") };
        if let Some(error) = refusal.or(scopes.is_empty().then_some("invalid_scope")) {
            return reply(400, &json!({ "error": error }));
        }

        let token = format!("token-{}", self.log.len());
        self.tokens.push(token.clone());
        let scope = scopes.join(" ");
        reply(200, &json!({ "access_token": token, "token_type": "Bearer", "expires_in": 3600, "scope": scope }))
    }

    fn permits(&self, scope: &str) -> bool {
        match scope.strip_prefix(GRADE_SCOPES) {
            Some("lineitem" | "score" | "result.readonly") => !self.mistakes.contains(&Mistake::NoGrades),
            _ => scope == MEMBER_SCOPE && !self.mistakes.contains(&Mistake::NoMembers),
        }
    }

    fn refusal(&self, assertion: &str) -> Option<&'static str> {
        let (signed, signature) = assertion.rsplit_once('.').unwrap_or_default();
        let (_, claims) = signed.split_once('.').unwrap_or_default();
        let claims: Value = serde_json::from_slice(&decode(claims)).unwrap_or_default();

        if claims["sub"] != CLIENT_ID {
            Some("invalid_client")
        } else if self.public_key.is_empty() {
            Some("error/No public key configured")
        } else if self.verify(signed, &decode(signature)).is_none() {
            Some("Signature verification failed")
        } else if claims["iat"].as_i64() > Some(self.now()) {
            Some("Cannot handle token with iat prior to now")
        } else if claims["exp"].as_i64() <= Some(self.now()) {
            Some("Expired token")
        } else {
            None
        }
    }

    fn verify(&self, message: &str, signature: &[u8]) -> Option<()> {
        let lines = self.public_key.lines().filter(|line| !line.starts_with("-----"));
        let der = BASE64_STANDARD.decode(lines.collect::<String>()).ok()?;
        let (_, info) = SubjectPublicKeyInfo::from_der(&der).ok()?;

        let key = UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA256, info.subject_public_key.data.to_vec());
        key.verify(message.as_bytes(), signature).ok()
    }
}

fn decode(part: &str) -> Vec<u8> {
    BASE64_URL_SAFE_NO_PAD.decode(part).unwrap_or_default()
}
