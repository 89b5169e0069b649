//! Parses a formula into a syntax tree, by precedence climbing.

use std::ops::Range;

use super::lexer::{self, Token};
use super::{ErrorKind, FormulaError, MAX_LENGTH, Number};

/// The maximum height of a syntax tree. The parser, the compiler and the evaluator recurse that deep.
const MAX_HEIGHT: usize = 100;

/// The precedence of `not`. It binds less tightly than comparisons.
const NOT: u8 = 3;
/// The precedence of comparisons.
const COMPARISON: u8 = 4;
/// The precedence of unary minus. It binds most tightly.
const SIGN: u8 = 7;

/// A node of the syntax tree.
#[derive(Debug)]
pub(super) struct Expr<'a> {
    pub kind: ExprKind<'a>,
    pub arguments: Vec<Expr<'a>>,
    pub span: Range<usize>,
    height: usize,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum ExprKind<'a> {
    Number(Number),
    /// A column, group or assignment.
    Name(&'a str),
    Assignment(&'a str),
    Total,
    Points,
    List,
    Negate,
    Not,
    Binary(Operator),
    Call(Function),
}

/// A binary operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operator {
    Or,
    And,
    Less,
    AtMost,
    Equal,
    NotEqual,
    AtLeast,
    Greater,
    Add,
    Subtract,
    Multiply,
    Divide,
}

impl Operator {
    fn from_token(token: Token<'_>) -> Option<Self> {
        Some(match token {
            Token::Word("or") => Self::Or,
            Token::Word("and") => Self::And,
            Token::Symbol("<") => Self::Less,
            Token::Symbol("<=") => Self::AtMost,
            Token::Symbol("=" | "==") => Self::Equal,
            Token::Symbol("!=" | "<>") => Self::NotEqual,
            Token::Symbol(">=") => Self::AtLeast,
            Token::Symbol(">") => Self::Greater,
            Token::Symbol("+") => Self::Add,
            Token::Symbol("-") => Self::Subtract,
            Token::Symbol("*") => Self::Multiply,
            Token::Symbol("/") => Self::Divide,
            _ => return None,
        })
    }

    fn precedence(self) -> u8 {
        match self {
            Self::Or => 1,
            Self::And => 2,
            Self::Less | Self::AtMost | Self::Equal | Self::NotEqual | Self::AtLeast | Self::Greater => COMPARISON,
            Self::Add | Self::Subtract => 5,
            Self::Multiply | Self::Divide => 6,
        }
    }

    /// Returns true if the operator produces a boolean.
    pub fn is_condition(self) -> bool {
        self.precedence() <= COMPARISON
    }

    /// Returns the operator's symbol if it is a comparison.
    pub fn comparison(self) -> Option<&'static str> {
        Some(match self {
            Self::Less => "<",
            Self::AtMost => "<=",
            Self::Equal => "=",
            Self::NotEqual => "!=",
            Self::AtLeast => ">=",
            Self::Greater => ">",
            _ => return None,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Function {
    Min,
    Max,
    Sum,
    Mean,
    Count,
    Best,
    Round,
    Floor,
    Ceil,
    If,
    Percent,
    Possible,
    Done,
    OnTime,
    Excused,
}

/// Each function with its name, its minimum and maximum number of arguments, and its usage.
const FUNCTIONS: [(Function, &str, usize, usize, &str); 15] = [
    (Function::Min, "min", 1, usize::MAX, "min(LIST) or min(A, B)"),
    (Function::Max, "max", 1, usize::MAX, "max(LIST) or max(A, B)"),
    (Function::Sum, "sum", 1, usize::MAX, "sum(LIST)"),
    (Function::Mean, "mean", 1, usize::MAX, "mean(LIST)"),
    (Function::Count, "count", 1, usize::MAX, "count(LIST)"),
    (Function::Best, "best", 2, 2, "best(NUMBER, LIST)"),
    (Function::Round, "round", 1, 2, "round(VALUE) or round(VALUE, STEP)"),
    (Function::Floor, "floor", 1, 2, "floor(VALUE) or floor(VALUE, STEP)"),
    (Function::Ceil, "ceil", 1, 2, "ceil(VALUE) or ceil(VALUE, STEP)"),
    (Function::If, "if", 3, 3, "if(CONDITION, THEN, OTHERWISE)"),
    (Function::Percent, "percent", 1, 1, "percent(ASSIGNMENT) or percent(GROUP)"),
    (Function::Possible, "possible", 1, 1, "possible(ASSIGNMENT) or possible(GROUP)"),
    (Function::Done, "done", 1, 1, "done(ASSIGNMENT) or done(GROUP)"),
    (Function::OnTime, "on_time", 1, 1, "on_time(ASSIGNMENT) or on_time(GROUP)"),
    (Function::Excused, "excused", 1, 1, "excused(ASSIGNMENT) or excused(GROUP)"),
];

impl Function {
    /// Returns the error for a call with the wrong arguments.
    pub fn usage(self) -> ErrorKind {
        let entry = FUNCTIONS.iter().find(|entry| entry.0 == self).expect("every function is listed");
        ErrorKind::Arguments(entry.4)
    }
}

pub(super) fn function_names() -> String {
    FUNCTIONS.map(|entry| entry.1).join(", ")
}

pub(super) fn parse(formula: &str) -> Result<Expr<'_>, FormulaError> {
    if let Some((start, _)) = formula.char_indices().nth(MAX_LENGTH) {
        return Err(ErrorKind::TooLong.at(start..formula.len()));
    }
    let mut parser = Parser { tokens: lexer::tokenize(formula)?, next: 0, length: formula.len(), depth: 0 };
    let expr = parser.expression(0)?;
    match parser.peek() {
        None => Ok(expr),
        Some(_) => Err(parser.expected("an operator, or the end of the formula")),
    }
}

struct Parser<'a> {
    tokens: Vec<(Token<'a>, Range<usize>)>,
    next: usize,
    /// The formula's length in bytes.
    length: usize,
    /// The current recursion depth of `expression()`.
    depth: usize,
}

impl<'a> Parser<'a> {
    fn peek(&self) -> Option<Token<'a>> {
        self.tokens.get(self.next).map(|(token, _)| *token)
    }

    fn next_span(&self) -> Range<usize> {
        self.tokens.get(self.next).map_or(self.length..self.length, |(_, span)| span.clone())
    }

    /// Returns the range from `start` to the end of the last consumed token.
    fn span_from(&self, start: usize) -> Range<usize> {
        start..self.tokens[self.next - 1].1.end
    }

    fn expected(&self, what: &'static str) -> FormulaError {
        ErrorKind::Expected(what).at(self.next_span())
    }

    /// Consumes the next token if it is `symbol`.
    fn accept(&mut self, symbol: &'static str) -> bool {
        let is_next = self.peek() == Some(Token::Symbol(symbol));
        self.next += usize::from(is_next);
        is_next
    }

    /// Parses an expression whose operators have at least the given precedence.
    fn expression(&mut self, min_precedence: u8) -> Result<Expr<'a>, FormulaError> {
        self.depth += 1;
        if self.depth > MAX_HEIGHT {
            return Err(ErrorKind::TooComplex.at(self.next_span()));
        }
        let mut left = self.operand()?;
        let mut is_comparison = false;
        while let Some(operator) = self.peek().and_then(Operator::from_token)
            && operator.precedence() >= min_precedence
        {
            if is_comparison && operator.precedence() == COMPARISON {
                return Err(self.expected("`and` between two comparisons, as in 1 < x and x < 5"));
            }
            is_comparison = operator.precedence() == COMPARISON;
            self.next += 1;
            let (start, right) = (left.span.start, self.expression(operator.precedence() + 1)?);
            left = self.node(ExprKind::Binary(operator), vec![left, right], start)?;
        }
        self.depth -= 1;
        Ok(left)
    }

    fn operand(&mut self) -> Result<Expr<'a>, FormulaError> {
        let (span, missing) = (self.next_span(), self.expected("a number or a name"));
        let token = self.peek().ok_or_else(|| missing.clone())?;
        self.next += 1;
        let (kind, arguments) = match token {
            Token::Number(number) => (ExprKind::Number(number), Vec::new()),
            Token::Symbol("-") => (ExprKind::Negate, vec![self.expression(SIGN)?]),
            Token::Symbol("[") => (ExprKind::List, self.items("]", "a comma or ]")?),
            Token::Symbol("(") => {
                let inner = self.expression(0)?;
                if !self.accept(")") {
                    return Err(self.expected("an operator or )"));
                }
                return Ok(Expr { span: self.span_from(span.start), ..inner });
            }
            Token::Symbol(_) | Token::Word("and" | "or") => return Err(missing),
            Token::Word("not") => (ExprKind::Not, vec![self.expression(NOT)?]),
            Token::Word(name) if self.peek() == Some(Token::Symbol("(")) => return self.call(name, span),
            Token::Word("total") => (ExprKind::Total, Vec::new()),
            Token::Word("points") => (ExprKind::Points, Vec::new()),
            Token::Word(name) | Token::Quoted(name) => (ExprKind::Name(name), Vec::new()),
            Token::Assignment(name) => (ExprKind::Assignment(name), Vec::new()),
        };
        self.node(kind, arguments, span.start)
    }

    /// Parses a call's arguments. The next token is the opening parenthesis.
    fn call(&mut self, name: &str, name_span: Range<usize>) -> Result<Expr<'a>, FormulaError> {
        let Some(&(function, _, min, max, _)) = FUNCTIONS.iter().find(|entry| entry.1.eq_ignore_ascii_case(name))
        else {
            return Err(ErrorKind::UnknownFunction.at(name_span));
        };
        self.next += 1;
        let arguments = if self.accept(")") { Vec::new() } else { self.items(")", "a comma or )")? };
        if !(min..=max).contains(&arguments.len()) {
            return Err(function.usage().at(self.span_from(name_span.start)));
        }
        self.node(ExprKind::Call(function), arguments, name_span.start)
    }

    /// Parses one or more expressions separated by commas, and the closing symbol.
    fn items(&mut self, close: &'static str, expected: &'static str) -> Result<Vec<Expr<'a>>, FormulaError> {
        let mut items = vec![self.expression(0)?];
        while self.accept(",") {
            items.push(self.expression(0)?);
        }
        if self.accept(close) { Ok(items) } else { Err(self.expected(expected)) }
    }

    fn node(&self, kind: ExprKind<'a>, arguments: Vec<Expr<'a>>, start: usize) -> Result<Expr<'a>, FormulaError> {
        let height = 1 + arguments.iter().map(|argument| argument.height).max().unwrap_or(0);
        let span = self.span_from(start);
        if height > MAX_HEIGHT {
            return Err(ErrorKind::TooComplex.at(span));
        }
        Ok(Expr { kind, arguments, span, height })
    }
}
