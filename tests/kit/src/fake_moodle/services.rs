//! Answers requests for the roster and the gradebook.

use std::collections::HashMap;

use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, DATE, LINK, RETRY_AFTER};
use http::{HeaderName, Method};
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimePrinter;
use lectern_frontend::lti::{Request, Response};
use serde_json::{Value, json};

use crate::fake_moodle::{COURSE, Cell, Column, Effect, Mistake, Person, ROOT, Role, Site, TOOL};

const MEMBERS: &str = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json";
const COLUMN: &str = "application/vnd.ims.lis.v2.lineitem+json";
const COLUMNS: &str = "application/vnd.ims.lis.v2.lineitemcontainer+json";
const RESULTS: &str = "application/vnd.ims.lis.v2.resultcontainer+json";
const SCORE: &str = "application/vnd.ims.lis.v1.score+json";

/// The parameters of a request that are numbers.
type Query = HashMap<String, usize>;

impl Site {
    /// Returns the response, or `None` if it is lost.
    pub(crate) fn answer(&mut self, request: &Request) -> Option<Response> {
        let line = format!("{} {} {}", request.method(), request.uri(), request.body());
        let fault = self.faults.iter().position(|fault| line.contains(&fault.when));
        let effect = fault.map(|at| self.faults.remove(at).effect);
        self.log.push(line);

        if let Some(Effect::ExpireTokens) = effect {
            self.tokens.clear();
        }
        let mut response = match effect {
            Some(Effect::Status(status) | Effect::Busy(status, _)) => web_page(status),
            Some(Effect::Ignore) => Response::default(),
            _ => self.route(request),
        };

        let now = Timestamp::from_second(self.now()).expect("the clock is in range");
        let date = DateTimePrinter::new().timestamp_to_rfc9110_string(&now).expect("the year has four digits");
        set_header(&mut response, DATE, &date);
        match effect {
            Some(Effect::LoseReply) => return None,
            Some(Effect::Busy(_, seconds)) => set_header(&mut response, RETRY_AFTER, &seconds.to_string()),
            Some(Effect::Suspend(username)) => {
                let person = self.people.iter_mut().find(|person| person.username == username);
                person.expect("the person exists").role = Role::Suspended;
            }
            Some(Effect::Link(header)) => set_header(&mut response, LINK, &header),
            _ => {}
        }
        Some(response)
    }

    fn route(&mut self, request: &Request) -> Response {
        let path = request.uri().path().strip_prefix(ROOT).unwrap_or_default();
        if path == "/token.php" && header(request, CONTENT_TYPE) == "application/x-www-form-urlencoded" {
            return self.issue_token(request.body());
        }
        let Some(path) = path.strip_prefix("/services.php/") else { return web_page(404) };
        if !self.tokens.iter().any(|token| header(request, AUTHORIZATION) == format!("Bearer {token}")) {
            return refuse(401, "Unauthorized");
        }

        let pairs = url::form_urlencoded::parse(request.uri().query().unwrap_or_default().as_bytes());
        let query: Query = pairs.filter_map(|(name, value)| Some((name.into_owned(), value.parse().ok()?))).collect();
        let body: Value = serde_json::from_str(request.body()).unwrap_or_default();
        let media_type = header(request, if request.method() == Method::GET { ACCEPT } else { CONTENT_TYPE });

        let parts: Vec<&str> = path.trim_start_matches("CourseSection/").split('/').collect();
        if parts[0] != COURSE.to_string() {
            return if media_type == MEMBERS {
                refuse(404, "Not Found")
            } else {
                refuse(403, "Not allowed in context")
            };
        }
        let column = parts.get(2).and_then(|id| id.parse().ok()).filter(|id| *id < self.columns.len());
        match (request.method().as_str(), &parts[1..], media_type, column) {
            ("GET", ["bindings", _, "memberships"], MEMBERS, _) => self.members(&query),
            ("GET", ["lineitems"], COLUMNS, _) => {
                reply(200, &(0..self.columns.len()).map(|id| self.column_json(id)).collect())
            }
            ("POST", ["lineitems"], COLUMN, _) => self.create_column(&body),
            (_, ["lineitems", _, ..], _, None) => refuse(404, "Line item does not exist"),
            ("PUT", ["lineitems", _, "lineitem"], COLUMN, Some(id)) => self.edit_column(id, &body),
            ("GET", ["lineitems", _, "lineitem", "results"], RESULTS, Some(id)) => self.results(id, &query),
            ("POST", ["lineitems", _, "lineitem", "scores"], SCORE, Some(id)) => self.save_score(id, &body),
            _ => refuse(400, "No handler found"),
        }
    }

    fn members(&self, query: &Query) -> Response {
        let listed = (1..).zip(&self.people).filter(|(_, person)| person.role != Role::Suspended);
        let from = query.get("from").copied().unwrap_or(0);
        let limit = query.get("limit").copied().unwrap_or(usize::MAX);
        let mut rest = listed.skip(from);

        let members: Vec<Value> = rest.by_ref().take(limit).map(|(id, person)| self.member_json(id, person)).collect();
        let context = json!({ "id": COURSE.to_string(), "label": "CS1", "title": "Programming 1" });
        let url = format!("{}{ROOT}/services.php/CourseSection/{COURSE}/bindings/{TOOL}/memberships", self.origin);
        let mut response = reply(200, &json!({ "id": url, "context": context, "members": members }));
        if rest.next().is_some() {
            set_header(&mut response, LINK, &format!("<{url}?limit={limit}&from={}>; rel=\"next\"", from + limit));
        }
        response
    }

    fn member_json(&self, id: usize, person: &Person) -> Value {
        let role = if person.role == Role::Teacher { "Instructor" } else { "Learner" };
        let mut member = json!({
            "status": "Active", "roles": [role], "user_id": id.to_string(), "lis_person_sourcedid": person.student_id,
        });
        if !self.mistakes.contains(&Mistake::Private) {
            let name = person.name.replace('&', "&amp;");
            let (given, family) = name.rsplit_once(' ').unwrap_or_default();
            member["name"] = json!(name);
            member["given_name"] = json!(given);
            member["family_name"] = json!(family);
            member["email"] = json!(person.email);
            member["ext_user_username"] = json!(person.username);
        }
        member
    }

    fn column_json(&self, id: usize) -> Value {
        let Column { label, maximum, resource_id, .. } = &self.columns[id];
        let url = format!("{}{ROOT}/services.php/{COURSE}/lineitems/{id}/lineitem?type_id={TOOL}", self.origin);
        json!({ "id": url, "label": label, "scoreMaximum": maximum, "resourceId": resource_id })
    }

    fn create_column(&mut self, body: &Value) -> Response {
        let Some(column) = read_column(body) else { return refuse(400, "No label or Score Maximum") };
        self.columns.push(column);
        reply(201, &self.column_json(self.columns.len() - 1))
    }

    fn edit_column(&mut self, id: usize, body: &Value) -> Response {
        let Some(edited) = read_column(body) else { return refuse(400, "Bad Request") };
        let now = self.now();
        let column = &mut self.columns[id];

        let scale = edited.maximum / column.maximum;
        if (scale - 1.0).abs() > f64::EPSILON {
            for person in self.people.iter().filter(|person| is_graded(person)) {
                let cell = column.cells.entry(person.username.clone()).or_default();
                if !cell.is_locked {
                    cell.score = Some(cell.score.unwrap_or(0.0) * scale);
                    cell.changed_at = now;
                }
            }
        }
        *column = Column { cells: std::mem::take(&mut column.cells), ..edited };
        reply(200, &self.column_json(id))
    }

    fn results(&self, id: usize, query: &Query) -> Response {
        if query.contains_key("limit") {
            return web_page(404);
        }

        let column = &self.columns[id];
        let mut results = Vec::new();
        for (user_id, person) in (1_usize..).zip(&self.people) {
            let is_wanted = query.get("user_id").is_none_or(|wanted| *wanted == user_id);
            let Some(cell) = column.cells.get(&person.username).filter(|_| is_wanted) else { continue };

            let mut result = json!({ "userId": user_id.to_string() });
            if let Some(score) = cell.score {
                result["resultScore"] = json!(score);
                result["resultMaximum"] = json!(column.maximum);
            }
            if cell.score.is_some() && !cell.comment.is_empty() {
                result["comment"] = json!(cell.comment);
            }
            results.push(result);
        }
        reply(200, &results.into())
    }

    fn save_score(&mut self, id: usize, body: &Value) -> Response {
        let person = (1_usize..).zip(&self.people).find(|(user_id, _)| body["userId"] == user_id.to_string().as_str());
        let person = person.map(|(_, person)| person).filter(|person| is_graded(person));
        let time = body["timestamp"].as_str().and_then(|time| time.parse::<Timestamp>().ok());
        let given = body["scoreGiven"].as_f64();
        let out_of = body["scoreMaximum"].as_f64();

        let has_progress = body["activityProgress"].is_string() && body["gradingProgress"].is_string();
        let is_complete = has_progress && (given.is_none() || out_of.is_some());
        let (Some(person), Some(time), true) = (person, time, is_complete) else {
            return refuse(400, "Incorrect score received");
        };

        let Column { maximum, cells, .. } = &mut self.columns[id];
        let cell = cells.entry(person.username.clone()).or_default();
        if cell.changed_at >= time.as_second() {
            return refuse(409, "Refusing score with an earlier timestamp");
        }
        if cell.is_locked {
            return refuse(500, "Internal Server Error");
        }

        let given = given.filter(|_| body["gradingProgress"] == "FullyGraded");
        let score = given.zip(out_of).map(|(given, out_of)| (given * (*maximum / out_of)).clamp(0.0, *maximum));
        let comment = body["comment"].as_str().unwrap_or_default().into();
        *cell = Cell { score, comment, is_locked: false, changed_at: time.as_second() };
        Response::default()
    }
}

fn is_graded(person: &Person) -> bool {
    matches!(person.role, Role::Student | Role::Suspended)
}

fn read_column(body: &Value) -> Option<Column> {
    Some(Column {
        label: body["label"].as_str()?.into(),
        maximum: body["scoreMaximum"].as_f64()?,
        resource_id: body["resourceId"].as_str().unwrap_or_default().into(),
        ..Column::default()
    })
}

fn header(request: &Request, name: HeaderName) -> &str {
    request.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

fn set_header(response: &mut Response, name: HeaderName, value: &str) {
    response.headers_mut().insert(name, value.parse().expect("the header is valid"));
}

pub(crate) fn reply(status: u16, body: &Value) -> Response {
    with_status(status, body.to_string())
}

fn refuse(status: u16, reason: &str) -> Response {
    reply(status, &json!({ "status": status, "reason": reason }))
}

fn web_page(status: u16) -> Response {
    with_status(status, "<!DOCTYPE html><title>Error</title>".into())
}

fn with_status(status: u16, body: String) -> Response {
    http::Response::builder().status(status).body(body.into_bytes()).expect("the status is valid")
}
