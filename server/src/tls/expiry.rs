//! Warnings and metrics that give early notice of certificate expiry.

use super::Tls;

/// A warning is logged daily once a certificate is this close to expiry.
const WARN_BEFORE_SECONDS: i64 = 30 * 24 * 60 * 60;

/// Sets the expiry time metric for each certificate file.
#[allow(clippy::cast_precision_loss)] // Unix times in seconds fit in an f64.
pub(super) fn export(tls: &Tls) {
    for (path, not_after) in tls.current().material.expiries() {
        let file = path.display().to_string();
        metrics::gauge!("lectern_tls_certificate_expiry_seconds", "file" => file).set(*not_after as f64);
    }
}

/// Logs a warning for each certificate file that has expired or expires soon.
pub(super) fn warn(tls: &Tls) {
    for (path, not_after) in tls.current().material.expiries() {
        if let Some(left) = expiry_warning(*not_after, now()) {
            tracing::warn!(file = %path.display(), "a certificate {left}; renew it with `lectern-server certs`");
        }
    }
}

impl Tls {
    /// Returns a warning for the operator if the certificate with the earliest expiry has expired or expires soon.
    pub(crate) fn notice(&self) -> Option<String> {
        let current = self.current();
        let (path, not_after) = current.material.expiries().iter().min_by_key(|(_, not_after)| *not_after)?;
        let file = path.file_name().unwrap_or_default().display();
        let left = expiry_warning(*not_after, now())?;
        Some(format!("a certificate of this node ({file}) {left}; renew it with `lectern-server certs`"))
    }

    /// Returns true if the node's own certificate has expired.
    pub(crate) fn has_expired(&self) -> bool {
        self.current().material.expiries().first().is_some_and(|(_, not_after)| *not_after < now())
    }
}

/// Returns a phrase such as "expires in 3 days", or `None` if it is too early to warn.
fn expiry_warning(not_after: i64, now: i64) -> Option<String> {
    match not_after - now {
        left if left < 0 => Some("has expired".into()),
        left if left < WARN_BEFORE_SECONDS => Some(format!("expires in {} days", left / (24 * 60 * 60))),
        _ => None,
    }
}

pub(super) fn now() -> i64 {
    jiff::Timestamp::now().as_second()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warns_thirty_days_before_expiry() {
        let day = 24 * 60 * 60;
        assert_eq!(expiry_warning(30 * day, 0), None);
        assert_eq!(expiry_warning(30 * day - 1, 0).as_deref(), Some("expires in 29 days"));
        assert_eq!(expiry_warning(0, 0).as_deref(), Some("expires in 0 days"));
        assert_eq!(expiry_warning(0, 1).as_deref(), Some("has expired"));
    }
}
