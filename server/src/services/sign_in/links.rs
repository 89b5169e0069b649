//! Resolves the names that administrators use for identity providers.

use lectern_lms::Reason;
use tonic::Status;

use super::directory;
use super::single_sign_on::SingleSignOn;
use crate::services::{Api, errors};

/// The short name that administrators can type instead of the OpenID Connect provider's issuer URL.
const OIDC: &str = "oidc";

/// The identity providers (LDAP and OpenID Connect) configured on this node.
pub(in crate::services) struct ProviderNames<'a> {
    has_directory: bool,
    issuer: Option<&'a str>,
}

impl Api {
    pub(in crate::services) fn providers(&self) -> ProviderNames<'_> {
        let issuer = self.single_sign_on.as_ref().map(SingleSignOn::issuer);
        ProviderNames { has_directory: self.directory.is_some(), issuer }
    }
}

impl ProviderNames<'_> {
    /// If `name` is `oidc`, replaces it with the OpenID Connect issuer. Other names are left unchanged, because
    /// accounts may still be linked to a former provider.
    pub(in crate::services) fn expand(&self, name: &mut String) {
        if let Some(issuer) = self.issuer.filter(|_| name.as_str() == OIDC) {
            issuer.clone_into(name);
        }
    }

    /// Resolves `name` to a configured provider, and fails if there is no match. If only one provider is configured, an
    /// empty name selects it.
    pub(in crate::services) fn require(&self, name: &mut String) -> Result<(), Status> {
        self.expand(name);
        let known: Vec<&str> =
            self.has_directory.then_some(directory::PROVIDER).into_iter().chain(self.issuer).collect();
        let message = match known.as_slice() {
            [] => "this server has no identity provider; an operator adds one to server.toml".to_owned(),
            [only] if name.is_empty() => {
                (*only).clone_into(name);
                return Ok(());
            }
            _ if known.contains(&name.as_str()) => return Ok(()),
            _ if name.is_empty() => "this server has two identity providers; choose `ldap` or `oidc`".to_owned(),
            _ => format!("this server has no such identity provider; choose {}", known.join(" or ")),
        };
        Err(errors::refused(Reason::InvalidArgument, message))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ISSUER: &str = "https://login.example.edu";

    #[test]
    fn only_configured_providers_are_accepted() {
        for (has_directory, issuer, typed, expected) in [
            (true, None, "", Some("ldap")),
            (true, None, "oidc", None),
            (false, Some(ISSUER), "", Some(ISSUER)),
            (false, Some(ISSUER), "ldap", None),
            (true, Some(ISSUER), "", None),
            (true, Some(ISSUER), "oidc", Some(ISSUER)),
            (true, Some(ISSUER), "https://former.example.edu", None),
            (false, None, "", None),
        ] {
            let mut name = typed.to_owned();
            let result = ProviderNames { has_directory, issuer }.require(&mut name);
            assert_eq!(result.ok().map(|()| name.as_str()), expected, "{typed}");
        }
    }
}
