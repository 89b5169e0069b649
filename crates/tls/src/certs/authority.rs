//! Creates, opens and rotates a cluster's certificate authority (CA).

use std::path::{Path, PathBuf};

use crate::{CertificateDer, Fingerprint, Name, Validity, read_certificates};
use rcgen::{BasicConstraints, CertificateParams, DistinguishedName, DnType, IsCa, Issuer, KeyPair, KeyUsagePurpose};
use time::{Duration, OffsetDateTime};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::certs::CertsError;
use crate::certs::files::{self, PUBLIC, SECRET};

/// The paths of a newly issued certificate and its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issued {
    /// The file with the certificate and its chain.
    pub certificate: PathBuf,
    /// The file with the private key.
    pub key: PathBuf,
}

/// How far certificates are backdated, to allow for clock skew.
const BACKDATE: Duration = Duration::hours(1);

/// The period during which a certificate is valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ValidityPeriod {
    pub(crate) not_before: OffsetDateTime,
    pub(crate) not_after: OffsetDateTime,
}

impl ValidityPeriod {
    /// Returns a period that starts now (backdated slightly) and ends in `days` days.
    pub fn days(days: u32) -> Self {
        let now = OffsetDateTime::now_utc();
        Self { not_before: now - BACKDATE, not_after: now + Duration::days(days.into()) }
    }

    /// Creates a validity period whose start and end are offsets from now, in seconds. Tests use this for certificates
    /// that have expired or aren't valid yet.
    pub fn seconds(from: i64, to: i64) -> Self {
        let now = OffsetDateTime::now_utc();
        Self { not_before: now + Duration::seconds(from), not_after: now + Duration::seconds(to) }
    }
}

/// The contents of a CA's files, in PEM. Doesn't implement `Debug`, so that the private key can't be logged.
pub struct AuthorityFiles {
    /// The contents of `ca.pem`.
    pub certificates: String,
    /// The contents of `ca.key`.
    pub key: String,
    /// The contents of `succession.pem`. Empty if the CA has no predecessor.
    pub succession: String,
}

impl AuthorityFiles {
    /// Generates a cluster's first CA, without writing anything.
    pub fn generate(cluster: &str, validity: ValidityPeriod) -> Result<Self, CertsError> {
        let key = KeyPair::generate()?;
        let certificates = params(cluster, 1, validity).self_signed(&key)?.pem();
        Ok(Self { certificates, key: key.serialize_pem(), succession: String::new() })
    }
}

/// A certificate authority (CA), loaded from its directory and ready to sign certificates.
#[derive(Debug)]
pub struct Authority {
    dir: PathBuf,
    cluster: String,
    generation: u32,
    not_after: OffsetDateTime,
    /// The current CA certificate, followed by earlier ones that are still trusted.
    trusted: Vec<CertificateDer<'static>>,
    /// The contents of `succession.pem`: earlier CA certificates and the cross-signatures that link them to this CA.
    succession: String,
    pub(crate) issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    /// Creates a new CA for a cluster. Fails if the directory already contains a CA.
    pub fn create(dir: &Path, cluster: &str, validity: ValidityPeriod) -> Result<Self, CertsError> {
        files::create_private_dir(dir)?;
        let AuthorityFiles { certificates, key, .. } = AuthorityFiles::generate(cluster, validity)?;
        files::create(&[(dir.join("ca.key"), key, SECRET), (dir.join("ca.pem"), certificates, PUBLIC)])?;
        Self::open(dir)
    }

    /// Loads the CA from a directory.
    pub fn open(dir: &Path) -> Result<Self, CertsError> {
        let unusable = |problem: String| CertsError::NoAuthority { dir: dir.to_owned(), problem };
        let trusted = read_certificates(&dir.join("ca.pem")).map_err(|error| unusable(error.to_string()))?;
        let key = std::fs::read_to_string(dir.join("ca.key")).map_err(|error| unusable(format!("ca.key: {error}")))?;
        let key = KeyPair::from_pem(&key).map_err(|_| unusable("ca.key contains no key from this program".into()))?;
        let parsed = X509Certificate::from_der(&trusted[0]).map_err(|_| unusable("ca.pem is damaged".into()))?.1;
        let require_name =
            |text: Option<&str>| text.map(str::to_owned).ok_or_else(|| unusable("it has no name".into()));
        let cluster = require_name(parsed.subject().iter_organization().next().and_then(|name| name.as_str().ok()))?;
        let common_name = require_name(parsed.subject().iter_common_name().next().and_then(|name| name.as_str().ok()))?;
        let generation = common_name.rsplit(' ').next().and_then(|number| number.parse().ok()).unwrap_or(1);
        if parsed.public_key().raw != rcgen::PublicKeyData::subject_public_key_info(&key) {
            return Err(unusable("ca.key belongs to another certificate authority".into()));
        }
        let not_after = parsed.validity().not_after.to_datetime();
        let succession = match dir.join("succession.pem") {
            path if path.exists() => files::read(&path)?,
            _ => String::new(),
        };
        let issuer = Issuer::from_ca_cert_der(&trusted[0], key)?;
        Ok(Self { dir: dir.to_owned(), cluster, generation, not_after, trusted, succession, issuer })
    }

    /// Returns the contents of the CA's files, including its key.
    pub fn files(&self) -> Result<AuthorityFiles, CertsError> {
        let (certificates, key) = (files::read(&self.dir.join("ca.pem"))?, self.issuer.key().serialize_pem());
        Ok(AuthorityFiles { certificates, key, succession: self.succession.clone() })
    }

    /// Returns the id of the CA's cluster.
    pub fn cluster(&self) -> &str {
        &self.cluster
    }

    /// Returns the current CA certificate's fingerprint, which clients use to verify the cluster.
    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(&self.trusted[0])
    }

    /// Returns the number of trusted CA certificates, including the current one.
    pub fn trusted_count(&self) -> usize {
        self.trusted.len()
    }

    /// Returns when the CA expires, in Unix seconds.
    pub fn not_after(&self) -> i64 {
        self.not_after.unix_timestamp()
    }

    /// Creates the next CA. The new CA signs its own certificate, and the current CA cross-signs it. Both CAs stay
    /// trusted, but only the new one signs certificates from now on.
    pub fn rotate(self, validity: ValidityPeriod) -> Result<Self, CertsError> {
        let key = KeyPair::generate()?;
        let params = params(&self.cluster, self.generation + 1, validity);
        let certificate = params.self_signed(&key)?;
        let mut cross_params = params;
        cross_params.not_after = validity.not_after.min(self.not_after);
        cross_params.use_authority_key_identifier_extension = true;
        let cross_signed = cross_params.signed_by(&key, &self.issuer)?;
        let old_pem = files::read(&self.dir.join("ca.pem"))?;
        let old_certificate = first_certificate(&old_pem);
        files::replace(
            &self.dir.join("succession.pem"),
            &format!("{}{old_certificate}{}", cross_signed.pem(), self.succession),
            PUBLIC,
        )?;
        files::replace(&self.dir.join("ca.key"), &key.serialize_pem(), SECRET)?;
        files::replace(&self.dir.join("ca.pem"), &format!("{}{old_pem}", certificate.pem()), PUBLIC)?;
        Self::open(&self.dir)
    }

    /// Finds the directory's unexpired certificates that were signed by an earlier CA, and returns their holders'
    /// names. These certificates stop working when that CA is retired.
    pub fn signed_by_old_ca(&self) -> Result<Vec<Name>, CertsError> {
        let now = OffsetDateTime::now_utc().unix_timestamp();
        let mut names = Vec::new();
        for path in files::certificates(&self.dir)? {
            let chain = read_certificates(&path).unwrap_or_default();
            // In a chain, the certificate is followed by the CA that signed it.
            let [certificate, signer, ..] = &chain[..] else { continue };
            let is_unexpired = Validity::of(certificate).is_ok_and(|validity| now <= validity.not_after);
            if is_unexpired && self.trusted[1..].contains(signer) {
                names.extend(Name::of(certificate));
            }
        }
        Ok(names)
    }

    /// Stops trusting all CAs except the newest. Certificates [signed by an earlier CA](Self::signed_by_old_ca) stop
    /// working.
    pub fn retire(self) -> Result<Self, CertsError> {
        let path = self.dir.join("ca.pem");
        let all = files::read(&path)?;
        files::replace(&path, first_certificate(&all), PUBLIC)?;
        Self::open(&self.dir)
    }

    /// Returns the path of the certificate file with the given stem. The file may not exist yet.
    pub(crate) fn certificate_path(&self, stem: &str) -> PathBuf {
        self.dir.join(format!("{stem}.pem"))
    }

    /// Builds a certificate's chain: the certificate, then this CA, then all earlier CAs with their cross-signatures.
    pub(crate) fn chain(&self, certificate: &str) -> Result<String, CertsError> {
        let ca = files::read(&self.dir.join("ca.pem"))?;
        Ok(format!("{certificate}{}{}", first_certificate(&ca), self.succession))
    }

    /// Writes a certificate chain and its key.
    pub(crate) fn write(&self, stem: &str, chain: String, key: &str, renew: bool) -> Result<Issued, CertsError> {
        let issued = Issued { certificate: self.certificate_path(stem), key: self.dir.join(format!("{stem}.key")) };
        if !renew {
            files::create(&[(issued.key.clone(), key.into(), SECRET), (issued.certificate.clone(), chain, PUBLIC)])?;
            return Ok(issued);
        }
        if !issued.certificate.exists() {
            return Err(CertsError::Missing { path: issued.certificate });
        }
        files::replace(&issued.key, key, SECRET)?;
        files::replace(&issued.certificate, &chain, PUBLIC)?;
        Ok(issued)
    }

    /// Shortens a validity period so that it ends no later than the CA's.
    pub(crate) fn clamp_validity(&self, validity: ValidityPeriod) -> ValidityPeriod {
        ValidityPeriod { not_after: validity.not_after.min(self.not_after), ..validity }
    }
}

fn params(cluster: &str, generation: u32, validity: ValidityPeriod) -> CertificateParams {
    let mut name = DistinguishedName::new();
    name.push(DnType::OrganizationName, cluster);
    name.push(DnType::CommonName, format!("Lectern authority {generation}"));
    let mut params = CertificateParams::default();
    params.distinguished_name = name;
    params.not_before = validity.not_before;
    params.not_after = validity.not_after;
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

/// Returns the first certificate in a PEM text.
fn first_certificate(pem: &str) -> &str {
    const END: &str = "-----END CERTIFICATE-----\n";
    pem.find(END).map_or(pem, |end| &pem[..end + END.len()])
}
