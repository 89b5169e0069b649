//! Issues certificates for nodes, operators, tutors and metrics collectors.

use std::net::IpAddr;
use std::path::Path;

use crate::{Name, is_operator_name, read_certificates};
use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair, KeyUsagePurpose, PublicKeyData, SanType};
use x509_parser::prelude::{FromDer as _, GeneralName, X509Certificate};

use crate::certs::{Authority, CertsError, Issued, SigningRequest, ValidityPeriod};

/// Returns true if the text is an IP address or a well-formed DNS name.
pub fn is_host(text: &str) -> bool {
    let label =
        |label: &str| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    text.parse::<IpAddr>().is_ok() || text.split('.').all(label)
}

/// Returns the DNS names and IP addresses in a certificate file. The list is empty if the file can't be read.
fn hosts_of(certificate: &Path) -> Vec<String> {
    let chain = read_certificates(certificate).unwrap_or_default();
    let parsed = chain.first().and_then(|first| X509Certificate::from_der(first).ok());
    let names = parsed.as_ref().and_then(|(_, parsed)| parsed.subject_alternative_name().ok().flatten());
    names.map_or_default(|names| names.value.general_names.iter().filter_map(host).collect())
}

fn host(name: &GeneralName<'_>) -> Option<String> {
    match name {
        GeneralName::DNSName(name) => Some((*name).to_owned()),
        GeneralName::IPAddress(bytes) => {
            let v4 = <[u8; 4]>::try_from(*bytes).map(IpAddr::from);
            let address = v4.or_else(|_| <[u8; 16]>::try_from(*bytes).map(IpAddr::from));
            address.ok().map(|address| address.to_string())
        }
        _ => None,
    }
}

/// Rejects a name that can't be used in a certificate or in its file name.
fn require_name(name: &str, role: &str) -> Result<(), CertsError> {
    if is_operator_name(name) {
        return Ok(());
    }
    let message = format!("{name:?} is not a name for {role}; use at most 40 letters, digits, '-', '_' and '.'");
    Err(CertsError::Request(message))
}

impl Authority {
    /// Issues a node certificate. `hosts` are the DNS names and IP addresses that third-party clients use to reach the
    /// node. If `hosts` is empty when renewing, the old certificate's hosts are kept.
    pub fn issue_node(
        &self,
        node: u64,
        hosts: &[String],
        validity: ValidityPeriod,
        renew: bool,
    ) -> Result<Issued, CertsError> {
        if node == 0 {
            return Err(CertsError::Request("0 is not a node's number".into()));
        }
        let name = Name::Node { cluster: self.cluster().to_owned(), node };
        self.issue(&name, &format!("node-{node}"), hosts, validity, renew)
    }

    /// Issues a client certificate for an operator.
    pub fn issue_operator(&self, name: &str, validity: ValidityPeriod, renew: bool) -> Result<Issued, CertsError> {
        require_name(name, "an operator")?;
        let stem = format!("operator-{name}");
        let name = Name::Operator { cluster: self.cluster().to_owned(), name: name.to_owned() };
        self.issue(&name, &stem, &[], validity, renew)
    }

    /// Issues a server certificate for a tutor. The certificate can't be used to authenticate a client.
    pub fn issue_tutor(
        &self,
        name: &str,
        hosts: &[String],
        validity: ValidityPeriod,
        renew: bool,
    ) -> Result<Issued, CertsError> {
        require_name(name, "a tutor")?;
        let stem = format!("tutor-{name}");
        let name = Name::Tutor { cluster: self.cluster().to_owned(), name: name.to_owned() };
        self.issue(&name, &stem, hosts, validity, renew)
    }

    /// Issues a client certificate for a metrics collector. The certificate only grants access to metrics.
    pub fn issue_collector(&self, name: &str, validity: ValidityPeriod, renew: bool) -> Result<Issued, CertsError> {
        require_name(name, "a collector")?;
        let stem = format!("collector-{name}");
        let name = Name::Collector { cluster: self.cluster().to_owned(), name: name.to_owned() };
        self.issue(&name, &stem, &[], validity, renew)
    }

    /// Signs the public key in a request, and returns the certificate chain in PEM. The rest of the request is ignored,
    /// so its sender has no say in what the certificate allows.
    pub fn sign(
        &self,
        request: &SigningRequest,
        name: &Name,
        hosts: &[String],
        validity: ValidityPeriod,
    ) -> Result<String, CertsError> {
        self.certify(&request.0, name, hosts.to_vec(), validity)
    }

    fn issue(
        &self,
        name: &Name,
        stem: &str,
        hosts: &[String],
        validity: ValidityPeriod,
        renew: bool,
    ) -> Result<Issued, CertsError> {
        let key = KeyPair::generate()?;
        let hosts = if renew && hosts.is_empty() { hosts_of(&self.certificate_path(stem)) } else { hosts.to_vec() };
        self.write(stem, self.certify(&key, name, hosts, validity)?, &key.serialize_pem(), renew)
    }

    fn certify(
        &self,
        key: &impl PublicKeyData,
        name: &Name,
        hosts: Vec<String>,
        validity: ValidityPeriod,
    ) -> Result<String, CertsError> {
        if let Some(host) = hosts.iter().find(|host| !is_host(host)) {
            return Err(CertsError::Request(format!("{host:?} is neither a host name nor an IP address")));
        }
        let validity = self.clamp_validity(validity);
        let mut params = CertificateParams::new(hosts)?;
        params.subject_alt_names.push(SanType::URI(name.to_string().try_into()?));
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::OrganizationName, self.cluster());
        params.distinguished_name.push(DnType::CommonName, name.describe());
        params.not_before = validity.not_before;
        params.not_after = validity.not_after;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = match name {
            Name::Node { .. } => vec![ServerAuth, ClientAuth],
            Name::Tutor { .. } => vec![ServerAuth],
            Name::Operator { .. } | Name::Collector { .. } => vec![ClientAuth],
        };
        params.use_authority_key_identifier_extension = true;
        self.chain(&params.signed_by(key, &self.issuer)?.pem())
    }
}
