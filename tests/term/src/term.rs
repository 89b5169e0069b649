//! A term in progress: the tables and the clock. Commands go through the real `apply`, and reads through the real
//! queries.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use lectern_grading::{earn_back, late_rule};
use lectern_lms::{Actor, Failure, Order, Overlay, Store, StoreExt as _, Table, View, ids, jobs, testing};
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::{Advance, Command, GateConnection, GateRecord, command::Body, outcome};
use lectern_proto::v1;
use prost::Message;

use crate::book::{Book, Cell};
use crate::class::{INSTRUCTOR, Ids, Name};
use crate::tables::{ComparingStore, Tables};
use crate::{Law, client, mistakes};

/// The encoded response to a command, or its refusal.
pub(crate) type Answer = Result<Vec<u8>, Refused>;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Refused(pub String);

/// The state of a simulated cluster. A clone is independent, and cheap.
#[derive(Clone)]
pub(crate) struct Term {
    pub tables: Tables,
    pub ids: Rc<Ids>,
    pub now_ms: i64,
    /// The law whose known mistake is switched on.
    pub mistake: Option<Law>,
    /// The checks that the runner has leased and not reported yet.
    pub leases: Rc<Vec<v1::CheckLease>>,
    /// The latest upload and pledge.
    pub upload: Rc<v1::Pledge>,
    index: u64,
    book: Rc<OnceCell<Book>>,
    /// The instructor's gradebook, by the time at which it was read.
    gradebooks: Rc<RefCell<BTreeMap<i64, Rc<v1::GetGradebookResponse>>>>,
    /// If set, queries read this instead of `tables`.
    comparing: Option<Rc<ComparingStore>>,
}

impl Term {
    pub fn new(tables: Tables, ids: Ids, now_ms: i64, index: u64) -> Self {
        Self {
            tables,
            ids: Rc::new(ids),
            now_ms,
            mistake: None,
            leases: Rc::default(),
            upload: Rc::default(),
            index,
            book: Rc::default(),
            gradebooks: Rc::default(),
            comparing: None,
        }
    }

    /// Applies a command exactly as given. Jobs that it schedules don't run yet.
    pub fn apply(&mut self, who: Name, key: &str, body: Body) -> Answer {
        self.index += 1;
        let mut command = Command {
            version: COMMAND_VERSION,
            stamped_at_ms: self.now_ms,
            token_id: testing::token(who),
            idempotency_key: key.into(),
            request_hash: testing::token(key),
            id_seed: format!("{}{:010}000000", &ids::first_after(self.now_ms - 1)[..10], self.index),
            gate: matches!(body, Body::SignInWithSshKey(_)).then(|| self.gate()).flatten(),
            body: Some(body),
            ..Command::default()
        };
        mistakes::in_command(self, &mut command);
        let mut overlay = Overlay::new(&self.tables);
        let applied =
            lectern_lms::apply(self.index, 1, &command.encode_to_vec(), &mut overlay).expect("apply succeeds");
        let changes = overlay.into_changes();
        if changes.iter().any(|change| Book::TABLES.contains(&change.table)) {
            self.book = Rc::default();
        }
        self.gradebooks = Rc::default();
        self.tables.commit(changes);
        match applied.outcome.result.expect("every outcome has a result") {
            outcome::Result::Response(bytes) => {
                client::remember(self, command.body.as_ref(), &bytes);
                Ok(lectern_lms::phrases::append_import_rows(bytes, &applied.outcome.rows))
            }
            outcome::Result::Refusal(refusal) => {
                let refusal = testing::with_messages(refusal);
                Err(Refused(refusal.rows.first().map_or(&refusal.message, |row| &row.message).clone()))
            }
        }
    }

    /// Returns a connection through the newest ssh gate.
    fn gate(&self) -> Option<GateConnection> {
        let gate_id = self.records::<GateRecord>(Table::Gates, &[]).pop()?.gate?.gate_id;
        Some(GateConnection { connection_id: gate_id.clone(), gate_id })
    }

    /// Sends a command as a program would, with current revisions, and waits for its jobs.
    pub fn send(&mut self, who: Name, body: Body) -> Answer {
        let body = client::complete(self, who, body);
        let answer = self.apply(who, "", body);
        self.finish_jobs();
        answer
    }

    /// Returns a copy of the term after a command, or `None` if the command is refused.
    pub fn after(&self, who: Name, body: Body) -> Option<Self> {
        let mut copy = self.clone();
        copy.send(who, body).ok().map(|_| copy)
    }

    /// Returns a copy of the term after a command of the instructor.
    pub fn with(&self, body: Body) -> Option<Self> {
        self.after(INSTRUCTOR, body)
    }

    pub fn has_jobs(&self) -> bool {
        jobs::next_due(&self.tables).expect("memory is readable").is_some_and(|due_ms| due_ms <= self.now_ms)
    }

    /// Runs one batch of each job that is due.
    pub fn run_batch(&mut self) {
        self.apply("", "", Body::Advance(Advance::default())).expect("jobs are never refused");
    }

    pub fn finish_jobs(&mut self) {
        for _ in 0..1_000 {
            if !self.has_jobs() {
                return;
            }
            self.run_batch();
        }
        panic!("the scheduled jobs never end");
    }

    /// Returns a copy of the term in which time has passed and all due jobs have run.
    pub fn later(&self, milliseconds: i64) -> Self {
        let mut copy = self.clone();
        copy.now_ms += milliseconds;
        copy.finish_jobs();
        copy
    }

    /// Returns a copy whose queries read through `store`. Don't send commands to it.
    pub fn reading_through(&self, store: Rc<ComparingStore>) -> Self {
        Self { comparing: Some(store), ..self.clone() }
    }

    pub fn view<T>(&self, who: Name, query: impl FnOnce(&View<'_>) -> lectern_lms::Result<T>) -> Option<T> {
        let store: &dyn Store = match &self.comparing {
            Some(comparing) => &**comparing,
            None => &self.tables,
        };

        let actor = Actor::by_token(store, &testing::token(who), self.now_ms).ok()?;
        match query(&View { store, actor: &actor, now_ms: self.now_ms, recorder: None }) {
            Ok(response) => Some(response),
            Err(Failure::Refused(_)) => None,
            Err(Failure::Store(error)) => panic!("{error}"),
        }
    }

    pub fn read<Q: Default, R: 'static>(
        &self,
        who: Name,
        handler: fn(&View<'_>, &Q) -> lectern_lms::Result<R>,
        fill: impl FnOnce(&mut Q),
    ) -> Option<R> {
        let mut request = Q::default();
        fill(&mut request);
        self.query(who, handler, &request)
    }

    pub fn query<Q, R: 'static>(
        &self,
        who: Name,
        handler: fn(&View<'_>, &Q) -> lectern_lms::Result<R>,
        request: &Q,
    ) -> Option<R> {
        let mut response = self.view(who, |view| handler(view, request))?;
        mistakes::in_response(self, who, &mut response);
        Some(response)
    }

    /// Returns the records whose keys start with the given ids.
    pub fn records<M: Message + Default>(&self, table: Table, ids: &[&str]) -> Vec<M> {
        let rows = self.tables.records(table, ids.concat().as_bytes(), None, Order::Ascending, usize::MAX);
        rows.expect("the records decode").into_iter().map(|(_, record)| record).collect()
    }

    pub fn book(&self) -> &Book {
        self.book.get_or_init(|| Book::read(self))
    }

    pub fn gradebook(&self) -> Rc<v1::GetGradebookResponse> {
        let read =
            || Rc::new(read!(self, INSTRUCTOR, get_gradebook {}).expect("the instructor can read the gradebook"));
        let mut gradebooks = self.gradebooks.borrow_mut();
        Rc::clone(gradebooks.entry(self.now_ms).or_insert_with(read))
    }

    /// Returns a student's row of the gradebook.
    pub fn row(&self, user: Name) -> Option<v1::GradebookRow> {
        read!(self, INSTRUCTOR, get_student { user })?.gradebook?.rows.pop()
    }

    /// Returns an assignment as its student sees it.
    pub fn seen(&self, cell: Cell) -> Option<v1::Assignment> {
        read!(self, cell.user, get_assignment { assignment: cell.assignment })?.assignment
    }

    /// Returns what a student is told they can earn back.
    pub fn offer(&self, cell: Cell) -> Option<v1::EarnBackOffer> {
        self.seen(cell)?.late_terms?.earn_back
    }

    pub fn earns_back(&self, assignment: &str) -> bool {
        earn_back::of(&self.late_rule(assignment)).is_some()
    }

    pub fn charges_for_resubmitting(&self, cell: Cell) -> bool {
        self.offer(cell).is_some_and(|offer| offer.units_left.is_some())
    }

    pub fn policy(&self) -> v1::GradingPolicy {
        read!(self, INSTRUCTOR, get_grading_policy {}).and_then(|it| it.policy).unwrap_or_default()
    }

    pub fn groups(&self) -> Vec<v1::AssignmentGroup> {
        read!(self, INSTRUCTOR, get_grading_policy {}).unwrap_or_default().groups
    }

    pub fn group_of(&self, assignment: &str) -> Option<v1::AssignmentGroup> {
        let group_id = &self.settings(assignment)?.group;
        self.groups().into_iter().find(|it| it.group_id == *group_id)
    }

    /// Returns the late rule that applies to an assignment.
    pub fn late_rule(&self, assignment: &str) -> v1::LateRule {
        let group = self.group_of(assignment).and_then(|it| it.settings);
        late_rule::resolve(&self.policy(), group.as_ref(), self.settings(assignment))
    }

    pub fn quiz(&self, assignment: &str) -> Option<v1::Quiz> {
        read!(self, INSTRUCTOR, get_quiz { assignment })?.quiz
    }

    pub fn criteria(&self, assignment: &str) -> Option<Vec<v1::Criterion>> {
        Some(read!(self, INSTRUCTOR, get_rubric { assignment })?.rubric?.criteria)
    }

    /// Returns an attempt's rubric scores. Attempt 0 stands for the attempt that counts.
    pub fn marking(&self, cell: Cell, attempt: u32) -> Option<v1::Marking> {
        let user = client::alias(self, cell);
        read!(self, INSTRUCTOR, get_marking { assignment: cell.assignment, user, attempt })?.marking
    }

    /// Returns the student's own extension, without that of their section or team.
    pub fn extension(&self, cell: Cell) -> Option<v1::OverrideSettings> {
        client::extension(self, cell.assignment, cell.user, "")?.settings
    }
}

/// Decodes the response to a command that succeeded.
pub(crate) fn response<M: Message + Default>(answer: &Answer) -> Option<M> {
    answer.as_ref().ok().map(|bytes| M::decode(&**bytes).expect("the response decodes"))
}

pub(crate) fn username(person: Option<&v1::PersonRef>) -> &str {
    person.map_or("", |person| &person.username)
}
