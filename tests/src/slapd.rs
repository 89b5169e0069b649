//! A university's LDAP directory for tests. Runs Debian's `slapd` as a child process with its own data directory and
//! port.
//!
//! Like a real university directory, the server locks an account after [`LOCKED_AFTER`] wrong passwords.

use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

/// Where Debian installs `slapd` and `slapadd`. This directory isn't on every user's PATH.
const SBIN_DIR: &str = "/usr/sbin";
/// The directory's base DN.
pub const BASE: &str = "dc=uni,dc=example";
/// An account is locked after this many wrong passwords.
pub const LOCKED_AFTER: u32 = 5;
/// The password of the service account `cn=lectern`, which may search the directory.
pub const SERVICE_PASSWORD: &str = "service password";

const START_TIMEOUT: Duration = Duration::from_mins(1);

/// The directory's users, as (username, password, full name, ID assigned by the registrar).
const PEOPLE: [(&str, &str, &str, &str); 4] = [
    ("zoe", "zoe's password", "Zoe Zhang", "4711"),
    ("yan", "yan's password", "Yan Yu", "4712"),
    ("ines", "ines's password", "Ines Ito", "4713"),
    ("xavier", "xavier's password", "Xavier Xu", "4714"),
];

/// An LDAP server that runs until dropped.
pub struct Slapd {
    folder: TempDir,
    port: u16,
    process: Option<Child>,
}

impl Slapd {
    /// Starts a server with the users in `PEOPLE`. The user `ines` is in the group `staff`, the password of `edna` has
    /// expired, and `ou=abroad` is a referral. The server supports TLS if
    /// a certificate and key are given.
    pub fn start(certificate: Option<(&Path, &Path)>) -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        fs::create_dir(folder.path().join("db")).expect("the db folder can be created");
        fs::write(folder.path().join("slapd.conf"), configuration(folder.path(), certificate)).expect("written");
        let mut add = tool("slapadd", folder.path());
        let mut add = add.stdin(Stdio::piped()).spawn().expect("slapd is installed (scripts/test installs it)");
        add.stdin.take().expect("piped").write_all(entries().as_bytes()).expect("slapadd reads");
        assert!(add.wait().expect("slapadd ends").success(), "slapadd failed to load the entries");
        let listener = TcpListener::bind("127.0.0.1:0").expect("there is a free port");
        let port = listener.local_addr().expect("it listens").port();
        drop(listener);
        let mut slapd = Self { folder, port, process: None };
        slapd.resume();
        slapd
    }

    /// Restarts the server on the same port.
    pub fn resume(&mut self) {
        let mut process = tool("slapd", self.folder.path());
        let mut process = process.args(["-d", "0", "-h", &self.url()]).spawn().expect("slapd starts");
        let started = Instant::now();
        while TcpStream::connect(("127.0.0.1", self.port)).is_err() {
            assert!(started.elapsed() < START_TIMEOUT, "timed out waiting for slapd to listen");
            assert!(process.try_wait().expect("the child process can be waited for").is_none(), "slapd ended");
            std::thread::sleep(Duration::from_millis(10));
        }
        self.process = Some(process);
    }

    /// Kills the server to simulate a crash.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            process.kill().and_then(|()| process.wait()).expect("the child process can be waited for");
        }
    }

    /// Returns the server's `ldap://` URL.
    pub fn url(&self) -> String {
        format!("ldap://127.0.0.1:{}", self.port)
    }

    /// Returns the port that the server listens on.
    pub fn port(&self) -> u16 {
        self.port
    }

    /// Returns a user's distinguished name (DN).
    pub fn dn(username: &str) -> String {
        format!("uid={username},ou=people,{BASE}")
    }
}

impl Drop for Slapd {
    fn drop(&mut self) {
        self.kill();
    }
}

fn tool(name: &str, folder: &Path) -> Command {
    // Ubuntu's AppArmor profile for /usr/sbin/slapd forbids temporary folders. It doesn't cover a copy.
    let copy = folder.join(name);
    if !copy.exists() {
        // If this process wrote the copy, another test's child could inherit the open file, and it couldn't be run.
        let copied = Command::new("cp").arg(Path::new(SBIN_DIR).join(name)).arg(&copy).status();
        assert!(copied.expect("cp starts").success(), "{name} is not installed (scripts/test installs it)");
    }
    let mut command = Command::new(copy);
    command.arg("-f").arg(folder.join("slapd.conf")).stdout(Stdio::null()).stderr(Stdio::null());
    command
}

fn configuration(folder: &Path, certificate: Option<(&Path, &Path)>) -> String {
    let tls = certificate.map(|(certificate, key)| {
        format!("TLSCertificateFile {}\nTLSCertificateKeyFile {}\n", certificate.display(), key.display())
    });
    format!(
        "include /etc/ldap/schema/core.schema\n\
         include /etc/ldap/schema/cosine.schema\n\
         include /etc/ldap/schema/inetorgperson.schema\n\
         modulepath /usr/lib/ldap\n\
         moduleload back_mdb\n\
         moduleload ppolicy\n\
         {}\
         database mdb\n\
         maxsize 16777216\n\
         suffix \"{BASE}\"\n\
         rootdn \"cn=admin,{BASE}\"\n\
         directory {}\n\
         overlay ppolicy\n\
         ppolicy_default \"cn=policy,{BASE}\"\n\
         access to attrs=userPassword by anonymous auth by * none\n\
         access to * by dn.exact=\"cn=lectern,{BASE}\" read by self read by users read by anonymous auth\n",
        tls.unwrap_or_default(),
        folder.join("db").display()
    )
}

fn entries() -> String {
    let mut entries = format!(
        "dn: {BASE}\nobjectClass: dcObject\nobjectClass: organization\no: University\ndc: uni\n\n\
         dn: cn=policy,{BASE}\nobjectClass: device\nobjectClass: pwdPolicy\npwdAttribute: userPassword\n\
         pwdLockout: TRUE\npwdMaxFailure: {LOCKED_AFTER}\npwdMaxAge: 86400\n\n\
         dn: cn=lectern,{BASE}\nobjectClass: organizationalRole\nobjectClass: simpleSecurityObject\n\
         userPassword: {SERVICE_PASSWORD}\n\n\
         dn: ou=people,{BASE}\nobjectClass: organizationalUnit\n\n\
         dn: uid=edna,ou=people,{BASE}\nobjectClass: inetOrgPerson\ncn: Edna Eze\nsn: Eze\n\
         userPassword: edna's password\npwdChangedTime: 20200101000000Z\n\n\
         dn: ou=abroad,{BASE}\nobjectClass: referral\nobjectClass: extensibleObject\nou: abroad\n\
         ref: ldap://abroad.invalid/ou=abroad,{BASE}\n\n\
         dn: cn=staff,{BASE}\nobjectClass: groupOfNames\nmember: {}\n\n",
        Slapd::dn("ines")
    );
    for (username, password, name, number) in PEOPLE {
        let surname = name.rsplit(' ').next().unwrap_or(name);
        let _ = write!(
            entries,
            "dn: {}\nobjectClass: inetOrgPerson\ncn: {name}\nsn: {surname}\nmail: {username}@uni.example\n\
             employeeNumber: {number}\nuserPassword: {password}\n\n",
            Slapd::dn(username)
        );
    }
    entries
}
