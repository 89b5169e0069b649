//! Everything that a person can read about the course. The list comes from the contract, so it covers new reads.

use std::rc::Rc;
use std::sync::LazyLock;

use lectern_proto::v1;
use prost::Message as _;
use prost_reflect::MethodDescriptor;
use serde_json::{Value as Json, json};

use crate::class::{COURSE, Name, TEAM_SET};
use crate::json;
use crate::tables::ComparingStore;
use crate::term::Term;

type Query = fn(&Term, Name, &[u8]) -> Option<Vec<u8>>;

struct Method {
    name: &'static str,
    rpc: MethodDescriptor,
    query: Query,
}

/// One read with its arguments.
pub(crate) struct Page {
    method: &'static Method,
    request: Vec<u8>,
}

macro_rules! methods {
    (reads { $($name:ident, $request:ident;)* } $($others:tt)*) => {
        fn reads() -> Vec<Method> {
            vec![$(Method::new(stringify!($name), stringify!($request), |term, who, request| {
                let request = v1::$request::decode(request).expect("the request decodes");
                Some(term.query(who, lectern_lms::handlers::$name, &request)?.encode_to_vec())
            })),*]
        }
    };
}

lectern_proto::server_methods!(methods, {});

/// The services whose reads the laws compare.
const SERVICES: &str = "AccountService AnnouncementService AssignmentService AttendanceService AuditService \
    BulkGradeService CalendarService CheckService CommentService CourseService GradeService GraderService \
    GradingService HelpQueueService HomeService LatenessService PracticeService ProctoringService QuizService \
    RegradeService RetentionService RubricService SubmissionService TeamService ThreadService";

static METHODS: LazyLock<Vec<Method>> = LazyLock::new(|| {
    let mut methods = reads();
    methods.retain(|it| SERVICES.split_whitespace().any(|name| name == it.rpc.parent_service().name()));
    methods.sort_by_key(|it| it.rpc.parent_service().name().to_owned());
    methods
});

impl Method {
    fn new(name: &'static str, request: &str, query: Query) -> Self {
        let request = json::descriptor(&format!("v1.{request}"));
        let method = json::POOL.services().find_map(|service| service.methods().find(|it| it.input() == request));
        Self { name, rpc: method.expect("a method takes the request"), query }
    }
}

impl Page {
    /// Returns every read, both without arguments and about the given assignment and student.
    pub fn all(term: &Term, assignment: &str, user: &str) -> Vec<Self> {
        let mut pages: Vec<Self> = Vec::new();
        for method in &*METHODS {
            let request = method.rpc.input();
            let has = |field: &str| request.get_field_by_name(field).is_some();
            for (assignment, user) in [("", ""), (assignment, ""), ("", user), (assignment, user)] {
                if (!assignment.is_empty() && !has("assignment")) || (!user.is_empty() && !has("user")) {
                    continue;
                }
                let texts = [("course", COURSE), ("assignment", assignment), ("user", user), ("team_set", TEAM_SET)];
                let mut fields: Json = texts.into_iter().filter(|(field, _)| has(field)).collect();
                if has("number") {
                    fields["number"] = json!(1);
                }
                if method.name == "list_own_records" {
                    fields["page_token"] = json!(lectern_lms::to_hex(&term.ids.course));
                }
                pages.push(Self { method, request: json::encode(&request, &fields).expect("the fields exist") });
            }
        }
        pages
    }

    pub fn name(&self) -> &'static str {
        self.method.name
    }

    pub fn read(&self, term: &Term, who: Name) -> Option<Vec<u8>> {
        (self.method.query)(term, who, &self.request)
    }
}

/// Two terms whose pages are compared.
pub(crate) struct TermPair<'a> {
    old: Term,
    new: &'a Term,
    store: Rc<ComparingStore>,
}

impl<'a> TermPair<'a> {
    pub fn new(old: &Term, new: &'a Term) -> Self {
        let store = Rc::new(ComparingStore::new(old.tables.clone(), new.tables.clone()));
        Self { old: old.reading_through(Rc::clone(&store)), new, store }
    }

    /// Returns the fields in which the page differs between the terms, each with both values.
    pub fn differences(&self, page: &Page, who: Name) -> Vec<(String, String)> {
        let old = page.read(&self.old, who);
        // A query that finds the same rows at the same time gives the same response.
        if !self.store.take_difference() && self.old.now_ms == self.new.now_ms {
            return Vec::new();
        }

        let new = page.read(self.new, who);
        if old == new {
            return Vec::new();
        }

        let [old, new] =
            [old, new].map(|it| it.map_or(json!("refused"), |it| json::decode(page.method.rpc.output(), &it)));
        json::differences(page.name(), &old, &new)
    }
}
