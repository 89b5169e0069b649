//! Calculates compiled formulas for one student.
//!
//! Failures propagate like errors in a spreadsheet: an expression fails if one of its operands fails. The exceptions
//! are the unused branch of an `if`, and an operand of `and` or `or` that doesn't decide the result.

use std::cell::OnceCell;
use std::cmp::Reverse;

use super::catalog::Group;
use super::compiler::{Fact, Pairing, Reducer};
use super::{Formula, ItemOp, Node, Number, Op, Operator, Program};
use crate::{Edition, Mark, Tally, Totals};

/// One item in the list that a formula evaluates to.
pub(crate) type Item = Result<Number, Failure>;

/// The reason why an item in a formula's result has no value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The item is omitted from its list, because the student is excused from the given assignment.
    Left(usize),
    /// The item is omitted from its list, because the given assignment is unpublished or only for other students.
    Absent(usize),
    /// The formula needs an assignment that is only for other students.
    NotAssigned(usize),
    /// The item is omitted from its list, because `best` dropped it.
    Dropped,
    /// The formula needs an assignment from which the student is excused.
    Excused(usize),
    /// The item depends on work that has no score yet. Only occurs in [`Mode::Current`].
    Open,
    /// The student has no course total, because no assignment counts towards it.
    NoWork,
    /// The formula needs a value from a list, but the `best` function dropped all of the list's items.
    EmptyList,
    /// A group has more assignments than the list that gives them their places, such as a list of weights.
    NoPlace,
    /// The student has a score for the given retake, but the work that it replaces is only for other students.
    NoOriginal(usize),
    DivisionByZero,
    TooLarge,
    /// The given column doesn't compile.
    InvalidColumn(usize),
    /// A condition doesn't compile.
    InvalidCondition,
}

/// How work without a score is treated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    /// Ungraded work is left out of percentages, and its score is unknown.
    Current,
    /// Ungraded work is left out of percentages, and adds nothing to anything else.
    GradedParts,
    /// Ungraded work counts as 0.
    Final,
}

/// Evaluates formulas for one student. Holds the student's totals and the values of all calculated columns.
pub(crate) struct Evaluator<'a> {
    program: &'a Program,
    totals: &'a Totals,
    mode: Mode,
    total: OnceCell<Item>,
    columns: Vec<Vec<Item>>,
    /// In [`Mode::GradedParts`], the evaluator that knows which conditions depend on ungraded work.
    current: Option<&'a Evaluator<'a>>,
}

impl<'a> Evaluator<'a> {
    /// Calculates all columns.
    pub fn new(program: &'a Program, totals: &'a Totals, mode: Mode) -> Self {
        Self { program, totals, mode, total: OnceCell::new(), columns: Vec::new(), current: None }.with_columns(None)
    }

    /// Calculates all columns in [`Mode::GradedParts`]. `self` must be in [`Mode::Current`], and `totals` must have
    /// scores for the same work.
    pub fn graded_parts<'b>(&'b self, totals: &'b Totals) -> Evaluator<'b> {
        let evaluator = Evaluator {
            program: self.program,
            totals,
            mode: Mode::GradedParts,
            total: OnceCell::new(),
            columns: Vec::new(),
            current: Some(self),
        };
        evaluator.with_columns(None)
    }

    /// Calculates all columns for a student whose course grade was overridden with `value`. If `score` is the index of
    /// a column, `value` replaces that column. Otherwise it replaces the course total.
    pub fn with_override(program: &'a Program, totals: &'a Totals, score: Option<usize>, value: Number) -> Self {
        let total = if score.is_some() { OnceCell::new() } else { OnceCell::from(Ok(value)) };
        let evaluator = Self { program, totals, mode: Mode::Final, total, columns: Vec::new(), current: None };
        evaluator.with_columns(score.map(|score| (score, value)))
    }

    /// Calculates all columns. `fixed` gives one column's index, and the value that replaces its formula.
    pub fn with_columns(mut self, fixed: Option<(usize, Number)>) -> Self {
        let program = self.program;
        self.columns = vec![Vec::new(); program.columns.len()];
        for &index in &program.order {
            self.columns[index] = match (fixed, &program.columns[index].formula.root) {
                (Some((column, value)), _) if column == index => vec![Ok(value)],
                (_, Ok(root)) => self.items(root),
                (_, Err(_)) => vec![Err(Failure::InvalidColumn(index))],
            };
        }
        self
    }

    pub fn mode(&self) -> Mode {
        self.mode
    }

    pub fn column(&self, index: usize) -> &[Item] {
        &self.columns[index]
    }

    /// Returns the course percentage, unrounded.
    pub fn total(&self) -> Item {
        *self.total.get_or_init(|| match self.mode {
            Mode::Current | Mode::GradedParts => {
                Number::from_share(&self.totals.course.exact_current).map_or_else(|| self.open(), Ok)
            }
            Mode::Final => Number::from_share(&self.totals.course.exact_final).ok_or(Failure::NoWork),
        })
    }

    /// Returns the total points possible in the groups that count towards the course percentage.
    pub fn possible(&self) -> i64 {
        self.program.catalog.counted_groups().map(|(index, _)| self.tally(index).possible).sum()
    }

    /// Converts the student's course percentage to a score out of `possible` points.
    pub fn share_of(&self, possible: i64) -> Item {
        divide(fits(self.total()?.times(Number::from_points(possible)))?, Number::HUNDRED)
    }

    /// Calculates a formula that has a single value.
    pub fn formula(&self, formula: &Formula) -> Item {
        formula.root.as_ref().map_or(Err(Failure::InvalidCondition), |root| self.single(root))
    }

    /// Calculates a node that has a single value.
    pub fn single(&self, node: &Node) -> Item {
        required(self.items(node)[0])
    }

    pub fn items(&self, node: &Node) -> Vec<Item> {
        match &node.op {
            Op::Number(number) => vec![Ok(*number)],
            Op::Column(index) => self.columns[*index].clone(),
            Op::Total => vec![self.total()],
            Op::Points => vec![self.points()],
            Op::Unpublished => vec![self.open()],
            Op::GroupPercent(group) => vec![self.group_percent(*group)],
            Op::Read(_) if node.shape.items.iter().flatten().all(|at| self.program.catalog.is_draft(*at)) => {
                vec![self.open(); node.shape.items.len()]
            }
            // This lets `if(excused(exam-a), exam-b, exam-a)` choose the exam of the student's section.
            Op::Read(Fact::Excused) if node.shape.items.len() == 1 => node
                .shape
                .items
                .iter()
                .flatten()
                .map(|at| Ok(Number::from_bool(self.totals.marks[*at].excused)))
                .collect(),
            Op::Read(fact) => {
                let is_list = node.shape.items.len() > 1;
                let read = |assignment: &usize| self.read(*fact, *assignment);
                let items = node.shape.items.iter().flatten().map(read);
                // An excused assignment is omitted from a list. If it is the only item, no value would remain, so
                // report a failure instead.
                items.map(|item| if is_list { item } else { required(item) }).collect()
            }
            Op::List => node.arguments.iter().flat_map(|argument| self.items(argument)).collect(),
            // A hurdle such as `if(final >= 40, total, 0)` isn't failed before the exam is graded.
            Op::Each(ItemOp::If, _) if node.shape.items.len() == 1 && self.is_undecided(&node.arguments[0]) => {
                let branches = node.arguments[1..].iter().map(|branch| self.single(branch));
                vec![branches.max_by_key(|item| item.ok()).unwrap_or(Err(Failure::Open))]
            }
            Op::Each(op, _) => {
                let mut items = Vec::with_capacity(node.shape.items.len());
                self.for_each_pair(node, |arguments| items.push(apply(*op, arguments)));
                items
            }
            Op::Reduce(reducer) => {
                let items: Vec<Item> = node.arguments.iter().flat_map(|argument| self.alternatives(argument)).collect();
                let is_draft = |item: &Item| self.is_draft(*item);
                let is_to_come = items.iter().any(is_draft) && items.iter().all(has_left);
                vec![if is_to_come { self.open() } else { reduce(*reducer, &items) }]
            }
            Op::Best => {
                let list = self.items(&node.arguments[1]);
                let mut items: Vec<Item> = match best_positions(self.single(&node.arguments[0]), &list) {
                    Ok(kept) => kept.into_iter().map(|position| list[position]).collect(),
                    Err(failure) => return vec![Err(failure); node.shape.items.len()],
                };
                items.resize(node.shape.items.len(), Err(Failure::Dropped));
                items
            }
        }
    }

    fn is_undecided(&self, condition: &Node) -> bool {
        self.current.is_some_and(|current| current.single(condition) == Err(Failure::Open))
    }

    /// Calculates an argument of a function such as `max`, which can do without work that is for other students.
    fn alternatives(&self, node: &Node) -> Vec<Item> {
        let mut items = self.items(node);
        if let (Op::Read(_) | Op::GroupPercent(_), &[Err(Failure::NotAssigned(assignment))]) = (&node.op, &*items) {
            items[0] = Err(Failure::Absent(assignment));
        }
        items
    }

    fn is_draft(&self, item: Item) -> bool {
        matches!(item, Err(Failure::Absent(assignment)) if self.program.catalog.is_draft(assignment))
    }

    /// Lines up the arguments of an [`Op::Each`] node, and calls `visit` once for each item of the result. For
    /// `max(hw, redo)`, it passes the scores of `hw1` and `redo1`, then those of `hw2` and `redo2`, and so on.
    pub fn for_each_pair(&self, node: &Node, mut visit: impl FnMut(&[Item])) {
        let Op::Each(op, pairings) = &node.op else { return };
        let values: Vec<Vec<Item>> = node.arguments.iter().zip(pairings).map(|pair| self.operand(*op, pair)).collect();
        let has_places = pairings.iter().any(|pairing| matches!(pairing, Pairing::ByPosition));
        // In `max(exam, retake)`, being excused from a retake must not remove the exam.
        let keeps_first = *op == ItemOp::Max && !matches!(pairings[0], Pairing::Repeat);
        let mut arguments: Vec<Item> = Vec::with_capacity(values.len());
        for position in 0..node.shape.items.len() {
            arguments.clear();
            arguments.extend(values.iter().zip(pairings).map(|(items, pairing)| match pairing {
                Pairing::Repeat => items[0],
                Pairing::ByPosition => items.get(position).copied().unwrap_or_else(|| self.open()),
                Pairing::TooShort => Err(Failure::NoPlace),
                Pairing::ByName(partners) => match partners.get(position) {
                    Some(partner) => partner.map_or(Ok(Number::ZERO), |partner| items[partner]),
                    None => self.open(),
                },
            }));
            if arguments.contains(&Err(Failure::NoPlace)) {
                arguments.fill(Err(Failure::NoPlace));
            } else if let Some(retake) = self.retake_without_original(node, position) {
                arguments.fill(Err(Failure::NoOriginal(retake)));
            }
            if has_places {
                arguments.iter_mut().filter(|item| self.is_draft(**item)).for_each(|item| *item = self.open());
            }
            // A retake that is open to everybody doesn't give a student another section's homework.
            if !keeps_first || !has_left(&arguments[0]) || self.is_draft(arguments[0]) {
                replace_absent(*op, pairings, position, &mut arguments);
            }
            if keeps_first {
                let first = arguments[0];
                arguments.iter_mut().filter(|item| has_left(item)).for_each(|item| *item = first);
            }
            visit(&arguments);
        }
    }

    /// In `max(hw, redo)`, returns the retake at `position` if the student earned points in it, but doesn't have its
    /// homework. Neither counting nor ignoring those points is safe.
    fn retake_without_original(&self, node: &Node, position: usize) -> Option<usize> {
        let catalog = &self.program.catalog;
        let Op::Each(ItemOp::Max, pairings) = &node.op else { return None };
        if catalog.edition != Edition::Current {
            return None;
        }

        let mut assignments = node.arguments.iter().zip(pairings).map(|pair| group_member_at(position, pair));
        let original = assignments.next()??;
        if !self.totals.marks.get(original)?.not_assigned {
            return None;
        }

        // Two groups with one assignment each may be the exams of two sections.
        let is_in_series = |at: usize| catalog.groups[catalog.assignments[at].group].all.len() > 1;
        let has_points = |at: usize| self.totals.marks.get(at).is_some_and(|it| !it.excused && it.score > Some(0));
        assignments.flatten().find(|&retake| {
            self.program.are_partners(original, retake)
                && (is_in_series(original) || is_in_series(retake))
                && has_points(retake)
        })
    }

    fn operand(&self, op: ItemOp, (argument, pairing): (&Node, &Pairing)) -> Vec<Item> {
        let is_by_name = matches!(pairing, Pairing::ByName(_));
        let mut items = if op == ItemOp::Max { self.alternatives(argument) } else { self.items(argument) };
        // The first assignment of a series leaves its list like any later one.
        if is_by_name && self.program.catalog.edition != Edition::Level10 {
            match items[..] {
                [Err(Failure::Excused(at))] if argument.shape.items[0] == Some(at) => items[0] = Err(Failure::Left(at)),
                [Err(Failure::NotAssigned(at))] if argument.shape.items[0] == Some(at) => {
                    items[0] = Err(Failure::Absent(at));
                }
                _ => {}
            }
        }
        items
    }

    /// Returns the value of ungraded work: unknown for the current grade, and otherwise 0.
    fn open(&self) -> Item {
        if self.mode == Mode::Current { Err(Failure::Open) } else { Ok(Number::ZERO) }
    }

    fn read(&self, fact: Fact, assignment: usize) -> Item {
        if self.totals.marks.get(assignment).is_none_or(|mark| mark.not_assigned) {
            return Err(Failure::Absent(assignment));
        }
        let (mark, possible) = (self.totals.marks[assignment], self.program.catalog.assignments[assignment].possible);
        let score = || mark.score.map_or_else(|| self.open(), |score| Ok(Number::from_points(score)));
        match fact {
            Fact::Excused => Ok(Number::from_bool(mark.excused)),
            _ if mark.excused => Err(Failure::Left(assignment)),
            Fact::Score => score(),
            Fact::Percent => divide(fits(score()?.times(Number::HUNDRED))?, Number::from_points(possible)),
            Fact::Possible => Ok(Number::from_points(possible)),
            Fact::Done | Fact::OnTime if !mark.done && mark.score.is_none() => self.open(),
            Fact::Done => Ok(Number::from_bool(mark.done)),
            Fact::OnTime => Ok(Number::from_bool(mark.done && !mark.late)),
        }
    }

    fn tally(&self, group: usize) -> &Tally {
        let totals = &self.totals.course.groups[group];
        if self.mode == Mode::Final { &totals.r#final } else { &totals.current }
    }

    /// Returns a group's percentage after the drops that are best for it, which need not be those of the total.
    fn group_percent(&self, group: usize) -> Item {
        let totals = &self.totals.course.groups_alone[group];
        let Tally { score, possible, .. } = if self.mode == Mode::Final { &totals.r#final } else { &totals.current };
        if let Some(percent) = Number::fraction(100 * i128::from(*score), (*possible).into()) {
            return Ok(percent);
        }

        let members = &self.program.catalog.groups[group].members;
        let mut own = members.iter().filter(|at| !self.totals.marks[**at].not_assigned).peekable();
        if own.peek().is_none() {
            return Err(Failure::NotAssigned(members[0]));
        }
        match (self.mode, own.find(|at| self.totals.marks[**at].excused)) {
            (Mode::Current | Mode::GradedParts, _) => self.open(),
            (Mode::Final, Some(assignment)) => Err(Failure::Excused(*assignment)),
            (Mode::Final, None) => Err(Failure::DivisionByZero),
        }
    }

    /// Returns the course total in points. Excused work is credited at the student's course percentage. Otherwise, an
    /// excused student might be unable to reach a grade boundary that is given in points.
    fn points(&self) -> Item {
        if self.totals.marks.iter().any(Mark::is_open) {
            self.open()?;
        }
        self.share_of(self.possible() + self.credited())
    }

    /// Returns the points possible of the excused work that `points` credits.
    pub fn credited(&self) -> i64 {
        let catalog = &self.program.catalog;
        let mut credited = 0;
        for (index, group) in catalog.counted_groups() {
            let excused = group.members.iter().filter(|at| self.totals.marks[**at].is_excused());
            let mut points: i64 = excused.map(|at| catalog.assignments[*at].possible).sum();
            let tally = &self.totals.course.groups[index].r#final;
            if catalog.edition != Edition::Level10 && points > 0 && tally.dropped.len() < group.drops {
                // Too few scores are left to drop, so the excused work only fills up what the group is worth.
                points = points.min(self.worth(group) - tally.possible).max(0);
            }
            credited += points;
        }
        credited
    }

    /// Returns the most points that a group could count without the student's excuses.
    fn worth(&self, group: &Group) -> i64 {
        let own = group.members.iter().filter(|at| !self.totals.marks[**at].not_assigned);
        let (kept, mut droppable): (Vec<_>, Vec<_>) = own
            .map(|at| &self.program.catalog.assignments[*at])
            .filter(|it| it.possible > 0)
            .partition(|it| group.never_drop.contains(&it.id));
        droppable.sort_unstable_by_key(|it| Reverse(it.possible));
        droppable.truncate(droppable.len().saturating_sub(group.drops).max(kept.is_empty().into()));
        kept.iter().chain(&droppable).map(|it| it.possible).sum()
    }
}

/// Returns the assignment that a group contributes to one `position` of an item-by-item operation.
fn group_member_at(position: usize, (argument, pairing): (&Node, &Pairing)) -> Option<usize> {
    match pairing {
        Pairing::Repeat if argument.shape.is_group => argument.shape.items[0],
        Pairing::ByName(partners) => argument.shape.items[(*partners.get(position)?)?],
        _ => None,
    }
}

/// Replaces the arguments at one `position` that don't exist for the student. Such a partner is 0 like any missing
/// partner, and `max` chooses among the others. If the student has none of the paired assignments, the item stays absent.
fn replace_absent(op: ItemOp, pairings: &[Pairing], position: usize, arguments: &mut [Item]) {
    let is_absent = |item: &Item| matches!(item, Err(Failure::Absent(_)));
    if !arguments.iter().any(is_absent) {
        return;
    }
    let has_partner = arguments.iter().zip(pairings).any(|(item, pairing)| {
        !is_absent(item)
            && matches!(pairing, Pairing::ByName(partners) if matches!(partners.get(position), Some(Some(_))))
    });
    let other = arguments.iter().copied().find(|item| !is_absent(item)).filter(|_| op == ItemOp::Max);
    for (item, pairing) in arguments.iter_mut().zip(pairings).filter(|(item, _)| is_absent(item)) {
        match pairing {
            Pairing::ByName(_) if has_partner => *item = Ok(Number::ZERO),
            Pairing::Repeat => *item = other.unwrap_or(required(*item)),
            Pairing::ByName(_) | Pairing::ByPosition | Pairing::TooShort => {}
        }
    }
}

/// Returns the positions of the `count` highest items of a list, highest first.
pub(crate) fn best_positions(count: Item, list: &[Item]) -> Result<Vec<usize>, Failure> {
    let mut present = Vec::with_capacity(list.len());
    for (position, item) in list.iter().enumerate().filter(|(_, item)| !has_left(item)) {
        present.push((Reverse((*item)?), position));
    }
    if present.is_empty() {
        required(list[0])?;
    }
    present.sort_unstable();
    present.truncate(usize::try_from(count?.floor().max(0)).unwrap_or(usize::MAX));
    Ok(present.into_iter().map(|(_, position)| position).collect())
}

fn has_left(item: &Item) -> bool {
    matches!(item, Err(Failure::Left(_) | Failure::Absent(_) | Failure::Dropped))
}

/// Turns an omitted item into an error, for callers that need a value.
fn required(item: Item) -> Item {
    match item {
        Err(Failure::Left(assignment)) => Err(Failure::Excused(assignment)),
        Err(Failure::Absent(assignment)) => Err(Failure::NotAssigned(assignment)),
        Err(Failure::Dropped) => Err(Failure::EmptyList),
        other => other,
    }
}

fn fits(number: Option<Number>) -> Item {
    number.ok_or(Failure::TooLarge)
}

fn divide(dividend: Number, divisor: Number) -> Item {
    if divisor.is_zero() { Err(Failure::DivisionByZero) } else { fits(dividend.divided_by(divisor)) }
}

fn reduce(reducer: Reducer, items: &[Item]) -> Item {
    let (mut result, mut count): (Option<Number>, i128) = (None, 0);
    for item in items.iter().filter(|item| !has_left(item)) {
        let number = if reducer == Reducer::Count { Number::from_bool(!(*item)?.is_zero()) } else { (*item)? };
        count += 1;
        result = Some(match (result, reducer) {
            (None, _) => number,
            (Some(result), Reducer::Min) => result.min(number),
            (Some(result), Reducer::Max) => result.max(number),
            (Some(result), Reducer::Sum | Reducer::Mean | Reducer::Count) => fits(result.plus(number))?,
        });
    }
    match (result, reducer) {
        (Some(sum), Reducer::Mean) => divide(sum, Number::integer(count)),
        (Some(result), _) => Ok(result),
        (None, Reducer::Sum | Reducer::Count) if items[0] == Err(Failure::Dropped) => Ok(Number::ZERO),
        (None, _) => {
            required(items.iter().copied().find(|it| !matches!(it, Err(Failure::Absent(_)))).unwrap_or(items[0]))
        }
    }
}

/// Applies `op` to one item from each argument list. If it needs an item that is omitted (excused or dropped), the
/// result is omitted too.
fn apply(op: ItemOp, arguments: &[Item]) -> Item {
    let to_step = |round: fn(Number) -> i128| {
        let (value, step) = (arguments[0]?, arguments.get(1).copied().unwrap_or(Ok(Number::ONE))?);
        fits(Number::integer(round(divide(value, step)?)).times(step))
    };
    match op {
        ItemOp::Binary(operator) => binary(operator, arguments[0], arguments[1]),
        ItemOp::Negate => fits(arguments[0]?.negated()),
        ItemOp::Not => Ok(Number::from_bool(arguments[0]?.is_zero())),
        ItemOp::Min => arguments[1..].iter().try_fold(arguments[0]?, |min, item| Ok(min.min((*item)?))),
        ItemOp::Max => arguments[1..].iter().try_fold(arguments[0]?, |max, item| Ok(max.max((*item)?))),
        ItemOp::Round => to_step(Number::round),
        ItemOp::Floor => to_step(Number::floor),
        ItemOp::Ceil => to_step(Number::ceil),
        ItemOp::If => arguments[if arguments[0]?.is_zero() { 2 } else { 1 }],
    }
}

fn binary(operator: Operator, left: Item, right: Item) -> Item {
    if let Some(item) = [left, right].into_iter().find(has_left) {
        return item;
    }
    let is_either = |value: bool| [left, right].iter().any(|item| item.is_ok_and(|number| number.is_zero() != value));
    match operator {
        Operator::And if is_either(false) => return Ok(Number::ZERO),
        Operator::Or if is_either(true) => return Ok(Number::ONE),
        _ => {}
    }
    let (left, right) = (left?, right?);
    let holds = match operator {
        Operator::Add => return fits(left.plus(right)),
        Operator::Subtract => return fits(left.plus(fits(right.negated())?)),
        Operator::Multiply => return fits(left.times(right)),
        Operator::Divide => return divide(left, right),
        Operator::And => true,
        Operator::Or => false,
        Operator::Less => left < right,
        Operator::AtMost => left <= right,
        Operator::Equal => left == right,
        Operator::NotEqual => left != right,
        Operator::AtLeast => left >= right,
        Operator::Greater => left > right,
    };
    Ok(Number::from_bool(holds))
}
