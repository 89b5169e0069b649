//! Reads the records that tests of several subjects check.

use lectern_proto::v1;
use lectern_walk::Server;

pub fn grading(server: &Server, course: &str) -> v1::GetGradingPolicyResponse {
    server.call("admin", &v1::GetGradingPolicyRequest { course: course.into() }).unwrap()
}

pub fn group(server: &Server, course: &str, slug: &str) -> Option<v1::AssignmentGroup> {
    grading(server, course).groups.into_iter().find(|it| it.slug == slug)
}

pub fn assignment(server: &Server, course: &str, slug: &str) -> v1::AssignmentSettings {
    let request = v1::GetAssignmentRequest { course: course.into(), assignment: slug.into() };
    server.call("admin", &request).unwrap().assignment.unwrap().settings.unwrap()
}
