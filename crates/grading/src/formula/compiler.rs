//! Resolves the names in formulas.
//!
//! Every value is a list whose length is the same for all students. A single number is a list of one item.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use lectern_proto::v1::CalculatedColumn;

use super::pairing::Pairs;
use super::parser::{self, Expr, ExprKind, Function};
use super::{Catalog, ErrorKind, FormulaError, Number, Operator};
use crate::Edition;

/// The maximum number of list items that a course's formulas may calculate for one student.
const MAX_COST: usize = 50_000;

/// The compiled formulas of a course's calculated gradebook columns.
#[derive(Debug, Default)]
pub(crate) struct Program {
    pub catalog: Catalog,
    /// The calculated columns, in the order in which the instructor listed them.
    pub columns: Vec<Column>,
    /// The indexes of the columns, ordered so that each follows the columns that it uses.
    pub order: Vec<usize>,
    /// The indexes of the assignments that the compiled formulas read.
    pub used: BTreeSet<usize>,
    /// The groups and assignments that the formulas name.
    pub names: BTreeMap<String, Named>,
    pub pairs: Pairs,
    /// Whether a formula uses `points`.
    pub reads_points: bool,
    /// Whether a formula uses `done` or `on_time`.
    pub reads_done: bool,
    /// Whether a compiled formula names an unpublished assignment.
    pub has_unpublished: bool,
    /// The number of list items that the compiled formulas calculate for one student. Limited to `MAX_COST`.
    cost: usize,
}

#[derive(Debug)]
pub(crate) struct Column {
    pub name: String,
    pub formula: Formula,
    /// Whether the column's formula must produce a single value, as opposed to a list.
    is_single: bool,
}

/// A formula's text, and the result of compiling it.
#[derive(Debug)]
pub(crate) struct Formula {
    pub text: String,
    pub root: Result<Node, FormulaError>,
}

#[derive(Debug)]
pub(crate) struct Node {
    pub op: Op,
    pub arguments: Vec<Node>,
    pub shape: Shape,
    /// The byte range of this expression in the formula's text.
    pub span: Range<usize>,
}

/// The compile-time properties of the list that an expression produces, such as its length.
#[allow(clippy::struct_excessive_bools, reason = "independent properties")]
#[derive(Clone, Debug, Default)]
pub(crate) struct Shape {
    /// For each item of the list, the index of the assignment that it comes from, if any.
    pub items: Vec<Option<usize>>,
    /// Whether the items come from an assignment group. When two groups are combined, their items are paired by name
    /// (`hw1` with `redo1`) instead of by position.
    pub is_group: bool,
    /// The groups whose order decides the order of the items.
    pub groups: BTreeSet<usize>,
    /// For the result of `best`, the number of items that it has once enough work is published. Otherwise 0.
    pub ranks: usize,
    /// Whether the value depends on `total` or `points`.
    pub reads_total: bool,
    /// Whether the items are booleans, as opposed to numbers.
    pub is_condition: bool,
    /// Whether the value depends on an unpublished assignment.
    pub has_unpublished: bool,
}

#[derive(Debug)]
pub(crate) enum Op {
    Number(Number),
    Column(usize),
    Total,
    Points,
    /// Reads a fact, such as the score, about each assignment listed in the node's `shape.items`.
    Read(Fact),
    GroupPercent(usize),
    /// An unpublished assignment or a group without published assignments. It is treated as work that has no score yet.
    Unpublished,
    /// Joins the arguments into one list.
    List,
    /// Combines lists item by item, as in `hw + bonus`. Each argument has a `Pairing` that says how its items line up.
    Each(ItemOp, Vec<Pairing>),
    /// Reduces the items of all arguments to one.
    Reduce(Reducer),
    Best,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    Score,
    Percent,
    Possible,
    Done,
    OnTime,
    Excused,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ItemOp {
    Binary(Operator),
    Negate,
    Not,
    Min,
    Max,
    Round,
    Floor,
    Ceil,
    If,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reducer {
    Min,
    Max,
    Sum,
    Mean,
    Count,
}

/// How an argument's items line up with the result's items, in an item-by-item operation such as `max(hw, redo)`.
#[derive(Debug)]
pub(crate) enum Pairing {
    /// The argument has a single item, which is used for every item of the result.
    Repeat,
    ByPosition,
    /// The argument has fewer items than the group that it is paired with by position, so the result has no value.
    TooShort,
    /// For each item of the result, the position in the argument of the assignment with the matching name (`redo1` for
    /// `hw1`). If there is no match, the value 0 is used.
    ByName(Vec<Option<usize>>),
}

/// The column, group or assignment that a name in a formula refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Named {
    Column(usize),
    Group(usize),
    Assignment(usize),
    Unpublished,
}

impl Shape {
    pub(super) fn can_grow_to(&self, length: usize) -> bool {
        self.items.len() < length && self.ranks == length
    }

    pub(super) fn single() -> Self {
        Self { items: vec![None], ..Self::default() }
    }
}

impl Formula {
    /// Returns the source text of `node`, on one line.
    pub fn source(&self, node: &Node) -> String {
        self.text[node.span.clone()].split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Records a compile error if the formula produces a list instead of a single value.
    fn require_single(&mut self) {
        if let Ok(root) = &self.root
            && let Err(error) = require_single(root)
        {
            self.root = Err(error);
        }
    }
}

impl Program {
    /// Compiles a course's columns. A column with an error keeps that error, and doesn't affect unrelated columns.
    ///
    /// The columns named in `single` must have a single value.
    pub fn new(catalog: Catalog, columns: &[CalculatedColumn], single: &[&str]) -> Self {
        let mut program = Self { catalog, ..Self::default() };
        for column in columns {
            // A placeholder, which `compile_column` replaces.
            let formula = Formula { text: column.formula.clone(), root: Err(ErrorKind::TooComplex.at(0..0)) };
            program.columns.push(Column {
                name: column.name.clone(),
                formula,
                is_single: single.contains(&&*column.name),
            });
        }
        for index in 0..columns.len() {
            program.compile_column(columns, index, &mut Vec::new());
        }
        program
    }

    /// Compiles a condition, such as `total >= 50`. It may refer to calculated columns, and must produce a single
    /// value.
    pub fn compile_condition(&mut self, text: &str) -> Formula {
        let root = parser::parse(text).and_then(|expr| self.compile(&expr));
        let mut formula = Formula { text: text.into(), root };
        formula.require_single();
        formula
    }

    /// Compiles a condition that is evaluated separately from the course grade, such as an assignment's prerequisite.
    /// It doesn't use up any of the `MAX_COST` budget for formulas that are compiled later.
    pub fn compile_extra(&mut self, text: &str) -> Formula {
        self.catalog.set_keys();
        let cost = self.cost;
        let formula = self.compile_condition(text);
        self.cost = cost;
        formula
    }

    pub fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }

    /// Compiles a column, after recursively compiling the columns that it uses. `path` is the stack of columns that are
    /// being compiled, and is used to detect cycles.
    fn compile_column(&mut self, columns: &[CalculatedColumn], index: usize, path: &mut Vec<usize>) {
        if self.order.contains(&index) {
            return;
        }
        path.push(index);
        let root = parser::parse(&columns[index].formula).and_then(|expr| {
            for (used, span) in self.used_columns(&expr) {
                if let Some(start) = path.iter().position(|waiting| *waiting == used) {
                    let names: Vec<&str> = path[start..].iter().chain([&used]).map(|at| &*columns[*at].name).collect();
                    return Err(ErrorKind::Cycle(names.join(" uses ")).at(span));
                }
                self.compile_column(columns, used, path);
            }
            self.compile(&expr)
        });
        path.pop();
        let column = &mut self.columns[index];
        column.formula.root = root;
        if column.is_single {
            column.formula.require_single();
        }
        self.order.push(index);
    }

    fn used_columns(&self, expr: &Expr<'_>) -> Vec<(usize, Range<usize>)> {
        let (mut used, mut pending) = (Vec::new(), vec![expr]);
        while let Some(expr) = pending.pop() {
            if let ExprKind::Name(name) = expr.kind {
                used.extend(self.column(name).map(|column| (column, expr.span.clone())));
            }
            pending.extend(expr.arguments.iter().rev());
        }
        used
    }

    fn compile(&mut self, expr: &Expr<'_>) -> Result<Node, FormulaError> {
        let mut arguments = Vec::new();
        let (op, mut shape) = if let Some((fact, name)) = as_fact(expr) {
            self.read(fact, name, expr)?
        } else {
            for argument in &expr.arguments {
                arguments.push(self.compile(argument)?);
            }
            self.combine(expr.kind, &arguments)?
        };
        match op {
            Op::Read(fact) => {
                self.used.extend(shape.items.iter().flatten());
                self.reads_done |= matches!(fact, Fact::Done | Fact::OnTime);
                self.has_unpublished |= shape.has_unpublished;
            }
            Op::Points => self.reads_points = true,
            Op::GroupPercent(group) => self.used.extend(&self.catalog.groups[group].members),
            Op::Unpublished => self.has_unpublished = true,
            _ => {}
        }
        shape.has_unpublished |= arguments.iter().any(|argument| argument.shape.has_unpublished);
        shape.reads_total |= matches!(op, Op::Total | Op::Points) || arguments.iter().any(|it| it.shape.reads_total);
        self.cost += shape.items.len() * arguments.len().clamp(1, 3);
        if self.cost > MAX_COST {
            return Err(ErrorKind::TooComplex.at(expr.span.clone()));
        }
        Ok(Node { op, arguments, shape, span: expr.span.clone() })
    }

    /// Compiles a name, or a function of a name such as `done(hw)`. `expr` is the whole expression.
    fn read(&mut self, fact: Fact, name: &Expr<'_>, expr: &Expr<'_>) -> Result<(Op, Shape), FormulaError> {
        let is_condition = matches!(fact, Fact::Done | Fact::OnTime | Fact::Excused);
        let single = Shape { is_condition, ..Shape::single() };
        let named = self.resolve(name)?;
        match (name.kind, named) {
            (ExprKind::Name(name), Some(named @ (Named::Group(_) | Named::Assignment(_)))) => {
                self.names.insert(name.into(), named);
            }
            (ExprKind::Assignment(name), Some(named @ Named::Assignment(_))) => {
                self.names.insert(format!("assignment.{name}"), named);
            }
            _ => {}
        }
        let named = named.map(|named| match named {
            Named::Assignment(index) if self.catalog.is_draft(index) => Named::Unpublished,
            Named::Group(index) => {
                let group = &self.catalog.groups[index];
                let items = if fact == Fact::Percent { &group.members } else { &group.list };
                if items.is_empty() { Named::Unpublished } else { named }
            }
            _ => named,
        });
        Ok(match (named, expr.kind) {
            (Some(Named::Column(_)) | None, ExprKind::Call(function)) => {
                return Err(function.usage().at(expr.span.clone()));
            }
            (Some(Named::Column(index)), _) => {
                let root = self.columns[index].formula.root.as_ref();
                (Op::Column(index), root.map_or(single, |root| root.shape.clone()))
            }
            (Some(Named::Group(index)), _) if fact == Fact::Percent => (Op::GroupPercent(index), single),
            (Some(Named::Group(index)), _) => {
                let list = &self.catalog.groups[index].list;
                let has_unpublished = list.iter().any(|item| self.catalog.is_draft(*item));
                let items = list.iter().copied().map(Some).collect();
                (Op::Read(fact), Shape { items, is_group: true, groups: [index].into(), has_unpublished, ..single })
            }
            (Some(Named::Assignment(index)), _) => (Op::Read(fact), Shape { items: vec![Some(index)], ..single }),
            (Some(Named::Unpublished) | None, _) => (Op::Unpublished, Shape { has_unpublished: true, ..single }),
        })
    }

    /// Looks a name up among the columns, the bindings, the groups and the assignments, in this order. Published work
    /// comes before drafts. Returns `None` if `expr` is not a name.
    fn resolve(&self, expr: &Expr<'_>) -> Result<Option<Named>, FormulaError> {
        let (name, column, group) = match expr.kind {
            ExprKind::Name(name) => (name, self.column(name), self.catalog.group(name)),
            ExprKind::Assignment(name) => (name, None, None),
            _ => return Ok(None),
        };
        let catalog = &self.catalog;
        let assignment = catalog.assignments.iter().position(|it| it.slug == name);
        let bound = catalog.bindings.names.iter().find(|it| it.name == name && matches!(expr.kind, ExprKind::Name(_)));
        let is_allowed = |id: &String| bound.is_none_or(|bound| bound.id == *id);
        let group = group.filter(|group| is_allowed(&catalog.groups[*group].id));
        let assignment = assignment.filter(|assignment| is_allowed(&catalog.assignments[*assignment].id));
        let candidates = [
            column.map(Named::Column),
            group.filter(|group| !catalog.groups[*group].members.is_empty()).map(Named::Group),
            assignment.filter(|assignment| !catalog.is_draft(*assignment)).map(Named::Assignment),
            group.filter(|group| !catalog.groups[*group].all.is_empty()).map(Named::Group),
            assignment.map(Named::Assignment),
            group.map(Named::Group),
        ];
        match candidates.into_iter().flatten().next() {
            Some(named) => Ok(Some(named)),
            None if !catalog.is_complete => Ok(Some(Named::Unpublished)),
            None => Err(ErrorKind::UnknownName { name: name.into(), hint: self.hint(name) }.at(expr.span.clone())),
        }
    }

    /// Suggests what an unknown name may have meant.
    fn hint(&self, name: &str) -> String {
        let known = || {
            let columns = self.columns.iter().map(|column| &*column.name);
            let groups = self.catalog.groups.iter().map(|group| &*group.slug).filter(|slug| !slug.is_empty());
            columns.chain(groups).chain(self.catalog.assignments.iter().map(|it| &*it.slug)).chain(["total", "points"])
        };
        let lowercase = name.to_lowercase();
        if ["and", "or", "not"].contains(&&*lowercase) {
            return format!(" (did you mean {lowercase}?)");
        }
        if let Some(similar) = known().find(|other| is_one_typo_apart(&lowercase, &other.to_lowercase())) {
            return format!(" (did you mean {similar}?)");
        }
        if name.match_indices('-').any(|(at, _)| known().any(|other| other == &name[..at])) {
            return " (to subtract, put spaces around the minus sign)".into();
        }
        String::new()
    }

    /// Compiles any expression other than a name, given its compiled arguments.
    fn combine(&mut self, kind: ExprKind<'_>, arguments: &[Node]) -> Result<(Op, Shape), FormulaError> {
        let reduce = |reducer| Ok((Op::Reduce(reducer), Shape::single()));
        let op = match kind {
            ExprKind::Number(number) => return Ok((Op::Number(number), Shape::single())),
            ExprKind::Total => return Ok((Op::Total, Shape::single())),
            ExprKind::Points => return Ok((Op::Points, Shape::single())),
            ExprKind::List => {
                let items = arguments.iter().flat_map(|argument| argument.shape.items.clone()).collect();
                let is_condition = arguments.iter().all(|argument| argument.shape.is_condition);
                let groups = arguments.iter().flat_map(|argument| &argument.shape.groups).copied().collect();
                return Ok((Op::List, Shape { items, groups, is_condition, ..Shape::default() }));
            }
            ExprKind::Call(Function::Best) => {
                require_single(&arguments[0])?;
                let length = arguments[1].shape.items.len();
                let wanted = match arguments[0].op {
                    Op::Number(count) => usize::try_from(count.floor()).unwrap_or(length),
                    _ => length,
                };
                let ranks = if self.catalog.edition == Edition::Level10 { 0 } else { wanted };
                return Ok((Op::Best, Shape { items: vec![None; wanted.clamp(1, length)], ranks, ..Shape::default() }));
            }
            ExprKind::Call(Function::Min) if arguments.len() == 1 => return reduce(Reducer::Min),
            ExprKind::Call(Function::Max) if arguments.len() == 1 => return reduce(Reducer::Max),
            ExprKind::Call(Function::Sum) => return reduce(Reducer::Sum),
            ExprKind::Call(Function::Mean) => return reduce(Reducer::Mean),
            ExprKind::Call(Function::Count) => return reduce(Reducer::Count),
            ExprKind::Negate => ItemOp::Negate,
            ExprKind::Not => ItemOp::Not,
            ExprKind::Binary(operator) => ItemOp::Binary(operator),
            ExprKind::Call(Function::Min) => ItemOp::Min,
            ExprKind::Call(Function::Max) => ItemOp::Max,
            ExprKind::Call(Function::Round) => ItemOp::Round,
            ExprKind::Call(Function::Floor) => ItemOp::Floor,
            ExprKind::Call(Function::Ceil) => ItemOp::Ceil,
            ExprKind::Call(Function::If) => ItemOp::If,
            ExprKind::Name(_) | ExprKind::Assignment(_) | ExprKind::Call(_) => unreachable!("`read` compiles these"),
        };
        let (pairings, shape) = self.pair(op, arguments)?;
        let is_condition = match op {
            ItemOp::Binary(operator) => operator.is_condition(),
            ItemOp::If => arguments[1..].iter().all(|argument| argument.shape.is_condition),
            _ => op == ItemOp::Not,
        };
        Ok((Op::Each(op, pairings), Shape { is_condition, ..shape }))
    }
}

/// If `expr` is a name such as `hw`, or a function of a name such as `done(hw)`, returns the fact to read (here `Score`
/// or `Done`) and the expression for the name.
fn as_fact<'a, 'b>(expr: &'a Expr<'b>) -> Option<(Fact, &'a Expr<'b>)> {
    let fact = match expr.kind {
        ExprKind::Name(_) | ExprKind::Assignment(_) => return Some((Fact::Score, expr)),
        ExprKind::Call(Function::Percent) => Fact::Percent,
        ExprKind::Call(Function::Possible) => Fact::Possible,
        ExprKind::Call(Function::Done) => Fact::Done,
        ExprKind::Call(Function::OnTime) => Fact::OnTime,
        ExprKind::Call(Function::Excused) => Fact::Excused,
        _ => return None,
    };
    Some((fact, &expr.arguments[0]))
}

fn require_single(node: &Node) -> Result<(), FormulaError> {
    match node.shape.items.len() {
        1 => Ok(()),
        length => Err(ErrorKind::NotSingle(length).at(node.span.clone())),
    }
}

/// Returns true if two names are equal, apart from one added, missing or changed character, or two swapped ones.
fn is_one_typo_apart(a: &str, b: &str) -> bool {
    let (a, b): (Vec<char>, Vec<char>) = (a.chars().collect(), b.chars().collect());
    let prefix = a.iter().zip(&b).take_while(|(a, b)| a == b).count();
    let (a, b) = (&a[prefix..], &b[prefix..]);
    let suffix = a.iter().rev().zip(b.iter().rev()).take_while(|(a, b)| a == b).count();
    match (&a[..a.len() - suffix], &b[..b.len() - suffix]) {
        ([a1, a2], [b1, b2]) => (a1, a2) == (b2, b1),
        (a, b) => a.len() <= 1 && b.len() <= 1,
    }
}
