//! The address of a tool's edit page in Moodle, from which the addresses of all services follow.

use std::fmt;
use std::str::FromStr;

use lectern_tls::is_loopback;
use serde::{Deserialize, Serialize};
use url::Url;

const EDIT_PAGE: &str = "/mod/lti/coursetooledit.php";

/// Names a Moodle site, a course, and an external tool in that course.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Address {
    /// The scheme, host and port.
    origin: Url,
    /// The path below which Moodle is installed. It is empty, or starts with a slash.
    root: String,
    course: u64,
    tool: u64,
}

/// Why a text isn't the address of a tool's edit page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// The text is no web address.
    #[error("this is not a web address; copy it from the browser while the tool's edit page is open")]
    Malformed,
    /// The address is one of Canvas.
    #[error(
        "this looks like Canvas, where only an administrator can add a tool; send a file instead, with `gradebook \
         export COURSE --like FILE`"
    )]
    Canvas,
    /// The address is that of another page.
    #[error(
        "this is not a tool's edit page, whose address has `coursetooledit.php`; in the course, open More, then LTI \
         External tools, and choose Edit in the tool's menu"
    )]
    OtherPage,
    /// The page is that of a tool which isn't saved yet.
    #[error("the address lacks the number of the course or the tool; save the tool, then choose Edit in its menu")]
    Unsaved,
    /// The address has no TLS, and isn't on this machine.
    #[error("the address must start with https://, because grades would travel unencrypted")]
    Unencrypted,
}

impl Address {
    /// Returns the site's host, with its port if that isn't the usual one.
    pub fn host(&self) -> &str {
        self.origin.authority()
    }

    /// Returns true if `url` has this site's scheme, host and port.
    pub fn is_same_origin(&self, url: &Url) -> bool {
        url.origin() == self.origin.origin()
    }

    pub(crate) fn token(&self) -> Url {
        self.page("/mod/lti/token.php", None)
    }

    /// The address has no `limit`. Moodle's pages are offsets, so it would skip a member if another leaves meanwhile.
    pub(crate) fn members(&self) -> Url {
        let Self { course, tool, .. } = self;
        let path = format!("/mod/lti/services.php/CourseSection/{course}/bindings/{tool}/memberships");
        self.page(&path, None)
    }

    pub(crate) fn columns(&self) -> Url {
        let Self { course, tool, .. } = self;
        self.page(&format!("/mod/lti/services.php/{course}/lineitems"), Some(&format!("type_id={tool}")))
    }

    fn page(&self, path: &str, query: Option<&str>) -> Url {
        let mut url = self.origin.clone();
        url.set_path(&format!("{}{path}", self.root));
        url.set_query(query);
        url
    }
}

impl FromStr for Address {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        let url = parse_web_address(text.trim()).ok_or(AddressError::Malformed)?;
        let Some(root) = url.path().strip_suffix(EDIT_PAGE) else {
            return Err(if is_canvas(&url) { AddressError::Canvas } else { AddressError::OtherPage });
        };
        if url.scheme() == "http" && !is_loopback(&url) {
            return Err(AddressError::Unencrypted);
        }

        Ok(Self {
            // This drops a password in the address.
            origin: url.origin().ascii_serialization().parse().map_err(|_| AddressError::Malformed)?,
            root: root.to_owned(),
            course: number(&url, "course").ok_or(AddressError::Unsaved)?,
            tool: number(&url, "typeid").ok_or(AddressError::Unsaved)?,
        })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let query = format!("course={}&typeid={}", self.course, self.tool);
        self.page(EDIT_PAGE, Some(&query)).fmt(formatter)
    }
}

impl TryFrom<String> for Address {
    type Error = AddressError;

    fn try_from(text: String) -> Result<Self, AddressError> {
        text.parse()
    }
}

impl From<Address> for String {
    fn from(address: Address) -> Self {
        address.to_string()
    }
}

/// Browsers hide the scheme, so people leave it out.
fn parse_web_address(text: &str) -> Option<Url> {
    let url = if text.contains("://") { Url::parse(text) } else { Url::parse(&format!("https://{text}")) };
    url.ok().filter(|url| matches!(url.scheme(), "http" | "https"))
}

fn number(url: &Url, name: &str) -> Option<u64> {
    let (_, value) = url.query_pairs().find(|(key, _)| key == name)?;
    value.parse().ok().filter(|number| *number > 0)
}

fn is_canvas(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default();
    let course = url.path().strip_prefix("/courses/").unwrap_or_default();
    host.split('.').any(|label| ["canvas", "instructure"].contains(&label))
        || course.starts_with(|first: char| first.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn at(site: &str) -> Result<Address, AddressError> {
        format!("{site}{EDIT_PAGE}?course=2&typeid=1").parse()
    }

    #[test]
    fn derives_services_below_a_path() {
        let address = at(" ada:secret@uni.example:8443/moodle").unwrap();
        let site = "https://uni.example:8443/moodle/mod/lti";

        assert_eq!(address.host(), "uni.example:8443");
        assert_eq!(address.to_string(), format!("{site}/coursetooledit.php?course=2&typeid=1"));
        assert_eq!(address.token().as_str(), format!("{site}/token.php"));
        assert_eq!(address.columns().as_str(), format!("{site}/services.php/2/lineitems?type_id=1"));
        let members = format!("{site}/services.php/CourseSection/2/bindings/1/memberships");
        assert_eq!(address.members().as_str(), members);
    }

    #[test]
    fn plain_http_needs_loopback() {
        for site in ["http://localhost", "http://127.0.0.1:8080", "http://[::1]"] {
            assert!(at(site).is_ok(), "{site}");
        }
        for site in ["http://uni.example", "http://localhost.uni.example", "http://127.0.0.1@uni.example"] {
            assert_eq!(at(site), Err(AddressError::Unencrypted), "{site}");
        }
    }

    #[test]
    fn names_each_mistake() {
        for (text, error) in [
            ("", AddressError::Malformed),
            ("file:///mod/lti/coursetooledit.php?course=2&typeid=1", AddressError::Malformed),
            ("https://uni.instructure.example/", AddressError::Canvas),
            ("https://lms.example/courses/1234/settings", AddressError::Canvas),
            ("https://uni.example/course/view.php?id=2", AddressError::OtherPage),
            ("https://uni.example/mod/lti/coursetooledit.php?course=2", AddressError::Unsaved),
        ] {
            assert_eq!(text.parse::<Address>(), Err(error), "{text}");
        }
    }

    proptest! {
        #[test]
        fn accepted_address_round_trips_and_stays_on_its_site(site in r"(https?://)?[a-c1:@/\\.%2e#? é\[\]]{1,14}") {
            if let Ok(address) = at(&site) {
                prop_assert_eq!(address.to_string().parse(), Ok(address.clone()));
                for url in [address.token(), address.members(), address.columns()] {
                    prop_assert!(address.is_same_origin(&url.as_str().parse().unwrap()));
                    prop_assert!(url.scheme() == "https" || is_loopback(&address.origin));
                }
            }
        }
    }
}
