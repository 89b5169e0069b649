//! Finds out why an LDAP server rejected a password. The result code doesn't say: it is "invalid credentials" for a
//! wrong password, an expired password and a locked account alike.

use ldap3::LdapResult;
use ldap3::controls::RawControl;

use super::format_result;
use crate::identity::ProviderError;

/// The password policy control (draft-behera-ldap-password-policy, 6), which `OpenLDAP` and 389 Directory Server
/// support.
const PASSWORD_POLICY_OID: &str = "1.3.6.1.4.1.42.2.27.8.5.1";
const EXPIRED: &str = "password expired";

/// Returns the LDAP control that asks the directory why a bind failed. The control is marked as non-critical, so
/// directories that don't support it ignore it.
pub(super) fn password_policy_request() -> RawControl {
    RawControl { ctype: PASSWORD_POLICY_OID.into(), crit: false, val: None }
}

/// Converts a rejected bind to an error, and logs the reason.
pub(super) fn to_error(result: &LdapResult, operation: &str) -> ProviderError {
    let reason = policy_reason(result).or_else(|| active_directory_reason(&result.text));
    let answer = format_result(result);
    // The username isn't logged, because people sometimes type their password into the username field.
    tracing::info!(reason = reason.unwrap_or("wrong username or password"), answer, "the directory refused a sign-in");
    match reason {
        Some(EXPIRED) => ProviderError::PasswordExpired(answer),
        Some(reason) => ProviderError::NotAccepted(format!("the directory refuses {operation}: {reason}; {answer}")),
        None => ProviderError::NotAccepted(format!("the directory refuses {operation}: {answer}")),
    }
}

/// Reads the `error` field of the password policy response. It is the last field, encoded as `[1] ENUMERATED`.
fn policy_reason(result: &LdapResult) -> Option<&'static str> {
    let control = result.ctrls.iter().map(|control| &control.1).find(|raw| raw.ctype == PASSWORD_POLICY_OID)?;
    match control.val.as_deref()? {
        [.., 0x81, 1, 0 | 2] => Some(EXPIRED),
        [.., 0x81, 1, 1] => Some("account locked"),
        _ => None,
    }
}

/// Reads the hexadecimal Windows error code in a message such as `AcceptSecurityContext error, data 532, v4563`.
fn active_directory_reason(message: &str) -> Option<&'static str> {
    match message.split_once(", data ")?.1.split(',').next()? {
        "532" | "773" => Some(EXPIRED),
        "530" | "531" => Some("not allowed at this time or from this machine"),
        "533" => Some("account disabled"),
        "701" => Some("account expired"),
        "775" => Some("account locked"),
        _ => None,
    }
}
