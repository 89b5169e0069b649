//! Authenticates users against the institution's identity providers. A single node handles each request to a provider.
//!
//! A successful sign-in returns [`Claims`] that describe the user. These claims are the only data that the node passes
//! on. The provider's passwords, codes and tokens never leave this module. Every request to a provider has a timeout.
//! Start reading at `Providers`.
//!
//! | module | contents |
//! |---|---|
//! | `settings` | the `[sign_in]` section of `server.toml` |
//! | `ldap` | password sign-in with a directory, such as `OpenLDAP` or Active Directory |
//! | `oidc` | browser sign-in with an OpenID Connect provider, such as Entra ID, Keycloak or Shibboleth |
//! | `access_token` | OAuth access tokens for the node itself, which it needs to send mail |

mod access_token;
mod ldap;
mod oidc;
mod settings;

use std::path::Path;

use lectern_tls::{Chain, read_certificates};

pub use access_token::{AccessTokenSettings, AccessTokenSource};
pub use ldap::{Candidate, Directory};
pub use oidc::{FinishError, FinishOutcome, OpenIdProvider, SealingKey, StartedSignIn, id_token, redirect};
pub use settings::{Attributes, ClaimNames, LdapSettings, OidcSettings, SettingsError, SignInSettings, UnknownPeople};

/// The identity providers configured on a node.
#[derive(Clone, Debug, Default)]
pub struct Providers {
    /// The LDAP directory, for signing in with a password.
    pub directory: Option<Directory>,
    /// The OpenID Connect provider, for signing in with a browser.
    pub open_id: Option<OpenIdProvider>,
}

impl Providers {
    /// Creates the providers from validated settings. Reads the files that the settings refer to, but doesn't contact
    /// any provider.
    pub fn new(settings: &SignInSettings) -> Result<Self, ProviderError> {
        Ok(Self {
            directory: settings.ldap.clone().map(Directory::new).transpose()?,
            open_id: settings.oidc.clone().map(OpenIdProvider::new).transpose()?,
        })
    }
}

/// A user's identity, as reported by a provider. All fields except `subject` may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claims {
    /// The provider's permanent identifier for the user.
    pub subject: String,
    /// The user's id in the student information system (SIS).
    pub sis_user_id: String,
    /// The username.
    pub username: String,
    /// The user's full name.
    pub name: String,
    /// The e-mail address.
    pub email: String,
    /// The user's groups, limited to those that may create courses.
    pub groups: Vec<String>,
    /// Whether the provider listed the user's groups.
    pub group_list: GroupList,
}

/// Whether a provider listed a user's groups.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum GroupList {
    /// The provider listed all groups.
    #[default]
    Complete,
    /// The provider sent no groups claim. Some providers do that for users without groups.
    Missing,
    /// The user has too many groups for a token, so their groups are unknown.
    TooLong,
}

/// The reason why a provider didn't authenticate a user.
#[derive(Clone, Debug, thiserror::Error, PartialEq, Eq)]
pub enum ProviderError {
    /// The provider rejected the user. The message is for operators and isn't shown to the user.
    #[error("{0}")]
    NotAccepted(String),
    /// The user must change their password at the provider first.
    #[error("the password has expired: {0}")]
    PasswordExpired(String),
    /// The provider didn't respond.
    #[error("{address} cannot be reached: {problem}")]
    Unreachable {
        /// The provider's URL.
        address: String,
        /// A description of the failure.
        problem: String,
    },
    /// The provider's response is unusable, because a setting is wrong in Lectern or at the provider.
    #[error("{0}")]
    Misconfigured(String),
}

impl ProviderError {
    fn misconfigured(problem: impl std::error::Error) -> Self {
        Self::Misconfigured(problem.to_string())
    }
}

fn read_ca(path: Option<&Path>) -> Result<Option<Chain>, ProviderError> {
    path.map(read_certificates).transpose().map_err(ProviderError::misconfigured)
}
