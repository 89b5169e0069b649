//! Join codes, with which students enrol themselves.

pub mod args;
mod columns;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_client::{CreatedSecret, ListedSecret};
use lectern_frontend::session::{All, Change, Query, Result, Session};
use lectern_proto::v1::{self};

/// A course's join codes, without the codes themselves.
pub type JoinCodes = All<v1::ListJoinCodesRequest>;

/// Creates a join code. If an earlier try got no answer, the code that it may have created is revoked.
#[derive(Clone, Debug, PartialEq)]
pub struct Create(pub v1::CreateJoinCodeRequest);

impl Change for Create {
    type Output = CreatedSecret<v1::CreateJoinCodeResponse>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let v1::CreateJoinCodeRequest { course, label, max_uses, .. } = &self.0;
        let list = async || {
            let mut codes = JoinCodes::of(course).run(session).await?;
            codes.retain(|it| it.works && it.label == *label && it.max_uses == *max_uses);
            let listed = |it: v1::JoinCode| ListedSecret {
                id: it.number.to_string(),
                created_at_ms: it.created_at_ms,
                is_used: it.uses > 0,
            };
            Ok(codes.into_iter().map(listed).collect())
        };
        let revoke = async |id: &str| revoke(course, id.parse().unwrap_or_default()).apply(session).await.map(drop);
        session.make_secret(self.0.clone(), list, revoke).await
    }
}

fn revoke(course: &str, number: u32) -> v1::RevokeJoinCodeRequest {
    v1::RevokeJoinCodeRequest { course: course.to_owned(), number }
}

/// Formats how often a code has been used, with its limit if it has one, such as `3 of 40`.
fn uses(code: &v1::JoinCode) -> String {
    match code.max_uses {
        0 => code.uses.to_string(),
        max => format!("{} of {max}", code.uses),
    }
}

/// Says whether a code can be used, or why not.
fn state(code: &v1::JoinCode) -> &'static str {
    if code.works {
        "active"
    } else if code.revoked_at_ms.is_some() {
        "revoked"
    } else if code.max_uses > 0 && code.uses >= code.max_uses {
        "used up"
    } else {
        "expired"
    }
}
