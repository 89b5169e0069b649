//! Reads a course's roster (Names and Role Provisioning Services 2.0).

use std::collections::HashSet;

use serde::Deserialize;

use crate::lti::{Error, Moodle, json};

const MEMBERSHIP_CONTAINER: &str = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json";
/// Moodle sends the role's short name, and the specification prefers the full one.
const LEARNER: [&str; 2] = ["Learner", "http://purl.imsglobal.org/vocab/lis/v2/membership#Learner"];

/// A course's title and its active members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Membership {
    /// The course's full name in Moodle.
    pub title: String,
    /// The members, each once.
    pub members: Vec<Member>,
}

/// A person in a Moodle course. A field is empty if the tool's privacy settings withhold it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Member {
    /// Moodle's own id, by which scores name the person.
    #[serde(deserialize_with = "json::text")]
    pub user_id: String,
    /// The "ID number", which is usually the registrar's.
    #[serde(rename = "lis_person_sourcedid", deserialize_with = "json::html_text")]
    pub student_id: String,
    /// The name with which the person signs in to Moodle.
    #[serde(rename = "ext_user_username", deserialize_with = "json::html_text")]
    pub username: String,
    /// The full name.
    #[serde(deserialize_with = "json::html_text")]
    pub name: String,
    /// The given name.
    #[serde(deserialize_with = "json::html_text")]
    pub given_name: String,
    /// The family name.
    #[serde(deserialize_with = "json::html_text")]
    pub family_name: String,
    /// The email address.
    #[serde(deserialize_with = "json::html_text")]
    pub email: String,
    /// The roles in the course.
    pub roles: Vec<String>,
    /// `Active`, `Inactive` or `Deleted`. A member without a status is active.
    pub status: Option<String>,
}

impl Member {
    /// Returns true if Moodle lists the member as a learner. It lists teaching assistants that way too.
    pub fn is_learner(&self) -> bool {
        self.roles.iter().any(|role| LEARNER.contains(&role.as_str()))
    }
}

#[derive(Deserialize)]
struct Page {
    context: Context,
    members: Vec<Member>,
}

#[derive(Deserialize)]
struct Context {
    #[serde(default, deserialize_with = "json::text")]
    title: String,
}

impl Moodle {
    /// Reads the whole roster. Moodle leaves out suspended people.
    pub async fn membership(&self) -> Result<Membership, Error> {
        let pages: Vec<Page> = match self.pages(self.address.members(), MEMBERSHIP_CONTAINER).await {
            // The grade services answer 403 instead.
            Err(Error::Status { status: 404, reason }) if !reason.is_empty() => return Err(Error::OtherCourse),
            other => other?,
        };
        let title = pages.first().map_or_default(|page| page.context.title.clone());

        let mut members: Vec<Member> = pages.into_iter().flat_map(|page| page.members).collect();
        if members.iter().any(|member| member.user_id.is_empty()) {
            return Err(Error::Malformed("a member has no id".into()));
        }
        members.retain(|member| member.status.as_deref().is_none_or(|status| status == "Active"));

        // A site that sends pages anyway may list a member on two of them.
        let mut seen = HashSet::new();
        members.retain(|member| seen.insert(member.user_id.clone()));
        Ok(Membership { title, members })
    }
}
