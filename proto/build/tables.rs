//! Generates the tables of RPC methods and Raft commands. Other crates use these tables to generate code.
//!
//! Each table is a macro that passes the table's rows to a callback macro. `table!(callback, { extra })` expands to
//! `callback! { extra rows }`. The code that uses a table can therefore be written as ordinary source in the crate that
//! needs that code.

use std::fmt::Write as _;

use crate::methods::{Contract, Method, Rules, camel, snake};

/// The parameters of every generated macro: a callback macro, and extra tokens to pass to the callback.
const CALLBACK: &str = "$callback:path, { $($extra:tt)* }";

pub fn generate(contract: &Contract) -> String {
    [
        command_rules(contract),
        write_rules(contract),
        read_rules(contract),
        constructors(contract),
        commands(contract),
        unary_methods(contract),
        server_methods(contract),
    ]
    .concat()
}

/// Generates `Body::rules` and `Body::course`.
fn command_rules(contract: &Contract) -> String {
    let mut arms = String::new();
    let mut courses = String::new();
    for command in &contract.commands {
        let Rules { gate, runner, role, reach } = contract.rules_of(command);
        let fields = format!("gate: {gate}, runner: {runner}, role: {role}, reach: {reach}");
        if command.has_course {
            let _ = writeln!(courses, "Self::{}(request) => &request.course,", camel(&command.name));
        }
        let _ = writeln!(arms, "Self::{}(_) => CommandRules {{ {fields} }},", camel(&command.name));
    }
    format!(
        "impl Body {{
/// Returns the request's field `course`, or an empty string if it has none.
pub fn course(&self) -> &str {{ match self {{\n{courses} _ => \"\" }} }}
/// Returns the rules that the contract declares for this command.
pub fn rules(&self) -> CommandRules {{ match self {{\n{arms}}} }}
}}\n"
    )
}

/// Implements `WriteRules` for each request that is stored in the log.
fn write_rules(contract: &Contract) -> String {
    let mut code = String::new();
    for method in &contract.methods {
        let Some(command) = contract.command_of(method) else { continue };
        let Rules { role, reach, .. } = contract.rules_of(command);
        let request = short(&method.request);
        let constants = format!("const ROLE: i32 = {role}; const REACH: i32 = {reach};");
        let _ = writeln!(code, "impl crate::WriteRules for crate::v1::{request} {{ {constants} }}");
    }
    code
}

/// Implements `ReadRules` for the request of every read. A misspelt event doesn't compile.
fn read_rules(contract: &Contract) -> String {
    let mut code = String::new();
    for method in contract.methods.iter().filter(|method| method.kind.as_deref() == Some("READ")) {
        let variants =
            method.events.iter().map(|name| format!("crate::v1::EventKind::{}", camel(&name.to_lowercase())));
        let mut items =
            format!("const EVENTS: &[crate::v1::EventKind] = &[{}];", variants.collect::<Vec<_>>().join(", "));
        if method.has_course {
            items += "fn course(&self) -> &str { &self.course }";
            items += "fn set_course(&mut self, course: &str) { course.clone_into(&mut self.course); }";
        }
        let _ = writeln!(code, "impl crate::ReadRules for crate::v1::{} {{ {items} }}", short(&method.request));
    }
    code
}

/// Generates the constructors of requests about an assignment, and of reads of a course.
fn constructors(contract: &Contract) -> String {
    let mut code = String::new();
    for method in contract.methods.iter().filter(|method| method.has_course) {
        let request = short(&method.request);
        if method.has_assignment {
            let _ = writeln!(
                code,
                "#[allow(clippy::needless_update)] impl crate::AssignmentRequest for crate::v1::{request} {{
fn on(course: String, assignment: String) -> Self {{ Self {{ course, assignment, ..Default::default() }} }} }}"
            );
        }
        if method.kind.as_deref() == Some("READ") {
            let _ = writeln!(
                code,
                "#[allow(clippy::needless_update)] impl crate::v1::{request} {{
/// Returns the request with only its course set.
pub fn of(course: &str) -> Self {{ Self {{ course: course.into(), ..Default::default() }} }} }}"
            );
        }
    }
    code
}

fn commands(contract: &Contract) -> String {
    let mut rows = String::new();
    for command in &contract.commands {
        let _ = writeln!(rows, "{}, {};", camel(&command.name), command.name);
    }
    table("commands", "`Variant, field;` for each command in `Command.body`", &rows)
}

fn unary_methods(contract: &Contract) -> String {
    let mut rows = String::new();
    for method in &contract.methods {
        let kind = camel(&method.kind.as_deref().unwrap_or_default().to_lowercase());
        let _ = writeln!(rows, "{}, {}, {kind}, {};", method.service, signature(method), method.additive);
    }
    table("unary_methods", "`Service, Method, Request, Response, Kind, additive;` for each unary method", &rows)
}

fn server_methods(contract: &Contract) -> String {
    let mut reads = String::new();
    let mut writes = String::new();
    let mut custom = String::new();
    for method in &contract.methods {
        let function = snake(&method.name);
        let request = short(&method.request);
        let _ = match contract.command_of(method) {
            _ if method.custom => writeln!(custom, "{function}, {request};"),
            Some(command) => writeln!(writes, "{}, {request};", camel(&command.name)),
            None => writeln!(reads, "{function}, {request};"),
        };
    }

    let rows = format!("reads {{\n{reads}}}\nwrites {{\n{writes}}}\ncustom {{\n{custom}}}\n");
    let about = "`reads { method, Request; } writes { Variant, Request; } custom { method, Request; }`";
    table("server_methods", about, &rows)
}

fn table(name: &str, about: &str, rows: &str) -> String {
    let arm = format!("({CALLBACK}) => {{ $callback! {{ $($extra)*\n{rows}}} }};\n");
    format!(
        "/// Calls a macro with extra tokens, followed by {about}.\n#[macro_export]\nmacro_rules! {name} {{\n{arm}}}\n"
    )
}

fn signature(method: &Method) -> String {
    format!("{}, {}, {}", method.name, short(&method.request), short(&method.response))
}

/// Strips the package from a type's full name.
fn short(name: &str) -> &str {
    name.trim_start_matches("lectern.v1.")
}
