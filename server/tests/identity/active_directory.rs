//! Tests Active Directory features that can't be tested with `slapd`. Uses a mock based on Microsoft's documentation.

use std::io::{self, Write as _};
use std::net::{TcpListener, TcpStream};
use std::thread;

use lectern_server::identity::{Claims, Directory, ProviderError};

use crate::identity::ber::{element, entry, read_message, result};

const FACULTY: &str = "CN=Faculty,DC=uni";

/// Serves one LDAP connection as a mock Active Directory. The user Ines belongs to the `FACULTY` group only through a
/// nested group. A password such as `data 532` makes the bind fail with that Windows error code.
fn serve(mut stream: TcpStream) -> io::Result<()> {
    loop {
        let message = read_message(&mut stream)?;
        let (id, request) = message.split_at(3);
        let content = String::from_utf8_lossy(request);
        let done = result(0x65, 0, "");
        let responses = match (request[0], content.find("data ")) {
            (0x60, Some(at)) => {
                let code = &content[at..at + 8];
                vec![result(0x61, 49, &format!("80090308: LdapErr: AcceptSecurityContext error, {code}, v4563"))]
            }
            (0x60, None) => vec![result(0x61, 0, "")],
            _ if !content.contains(FACULTY) => vec![entry("CN=Ines,DC=uni", &[("objectGUID", "guid")]), done],
            _ if content.contains("1.2.840.113556.1.4.1941") => vec![entry(FACULTY, &[]), done],
            _ => vec![done],
        };
        for response in responses {
            stream.write_all(&element(0x30, &[id, &response].concat()))?;
        }
    }
}

async fn sign_in(password: &str) -> Result<Claims, ProviderError> {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let settings = format!(
        "url = 'ldap://{}'\nbind_dn = '{{username}}@uni.example'\nsearch_base = 'DC=uni'\n\
         filter = '(sAMAccountName={{username}})'\nattributes.subject = 'objectGUID'\ncourse_creators = ['{FACULTY}']",
        listener.local_addr().unwrap()
    );
    thread::spawn(move || serve(listener.accept()?.0));
    Directory::new(toml::from_str(&settings).unwrap())?.find("ines").await?.verify(password).await
}

#[tokio::test]
async fn membership_through_nested_group_is_found() {
    assert_eq!(sign_in("right").await.unwrap().groups, [FACULTY]);
}

#[tokio::test]
async fn rejected_sign_in_includes_the_reason() {
    for password in ["data 532", "data 773"] {
        assert!(matches!(sign_in(password).await, Err(ProviderError::PasswordExpired(_))), "{password}");
    }
    assert!(matches!(sign_in("data 52e").await, Err(ProviderError::NotAccepted(_))));
    assert!(sign_in("data 533").await.unwrap_err().to_string().contains("account disabled"));
}
