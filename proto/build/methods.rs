//! Describes the RPC methods and Raft commands that the `.proto` files declare, and checks them. A failed check fails
//! the build.

/// A unary method of the public API.
#[allow(clippy::struct_excessive_bools, reason = "the contract declares them independently")]
#[derive(Default)]
pub struct Method {
    pub service: String,
    pub name: String,
    /// The full name of the request type.
    pub request: String,
    /// The full name of the response type.
    pub response: String,
    /// The method's `MethodRules.Kind`, such as `READ`. `None` if the `.proto` file doesn't declare one.
    pub kind: Option<String>,
    pub rules: Rules,
    /// True if the server's implementation of this method is written by hand.
    pub custom: bool,
    /// True if repeating the write with a new idempotency key can add something twice.
    pub additive: bool,
    /// The names of the events that outdate a read's answer, such as `COURSE`.
    pub events: Vec<String>,
    /// True if the request has a string field `course`.
    pub has_course: bool,
    /// True if the request has a string field `assignment`.
    pub has_assignment: bool,
}

/// A type of Raft command, declared as a field of the `Command.body` oneof.
#[derive(Default)]
pub struct Command {
    pub number: u32,
    pub name: String,
    /// The full name of the field's type.
    pub message: String,
    /// True if the field's type has a string field `course`.
    pub has_course: bool,
    /// The rules declared on this field in `command.proto`. If the field's type is the request of an RPC method, that
    /// method's rules apply instead.
    pub rules: Rules,
}

/// Who may send a command.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Rules {
    pub gate: bool,
    pub runner: bool,
    /// The number of the `MethodRules.Role`, or 0 if none is declared.
    pub role: i32,
    /// The number of the `MethodRules.Reach`, or 0 if none is declared.
    pub reach: i32,
}

pub struct Contract {
    pub methods: Vec<Method>,
    pub commands: Vec<Command>,
}

impl Contract {
    /// Returns the Raft command that stores the method's request in the log, if any.
    pub fn command_of(&self, method: &Method) -> Option<&Command> {
        self.commands.iter().find(|command| command.message == method.request)
    }

    /// Returns the RPC method whose request type is the command's payload, if any.
    fn method_of(&self, command: &Command) -> Option<&Method> {
        self.methods.iter().find(|method| method.request == command.message)
    }

    /// Returns a command's rules. If the command's payload is the request of an RPC method, returns that method's
    /// rules.
    pub fn rules_of(&self, command: &Command) -> Rules {
        self.method_of(command).map_or(command.rules, |method| method.rules)
    }

    /// Returns a message for each mistake in the contract.
    pub fn errors(&self) -> Vec<String> {
        let mut errors = Vec::new();
        for method in &self.methods {
            errors.extend(self.check_method(method).err().map(|error| format!("rpc {}: {error}", method.name)));
        }
        for command in &self.commands {
            let name = match self.method_of(command) {
                Some(method) => format!("rpc {}", method.name),
                None => format!("command {}", command.name),
            };
            errors.extend(self.check_command(command).err().map(|error| format!("{name}: {error}")));
        }
        errors
    }

    fn check_method(&self, method: &Method) -> Result<(), String> {
        let Some(kind) = method.kind.as_deref() else {
            return Err("no kind; add `option (method) = { kind: ... };` (see options.proto)".into());
        };
        if method.additive && kind != "KEYED" {
            return Err("an additive write needs an idempotency key; use `kind: KEYED`".into());
        }
        match (kind, self.command_of(method)) {
            ("KEYED" | "REPEATABLE", Some(_)) => Ok(()),
            (_, Some(_)) => Err(format!("the request of a {kind} method must not be stored in the log")),
            ("KEYED" | "REPEATABLE", None) if !method.custom || method.rules != Rules::default() => {
                let number = self.commands.iter().map(|command| command.number).max().unwrap_or_default() + 1;
                let field = format!("{} {} = {number};", method.request, snake(&method.name));
                Err(format!("no command; add `{field}` to Command.body in command.proto"))
            }
            ("SECRET" | "CODE", None) if !method.custom => Err(format!("a {kind} method needs `custom: true`")),
            (_, None) if method.rules != Rules::default() => {
                Err("a command's rules have no effect, because the request is not a command".into())
            }
            (_, None) => Ok(()),
        }
    }

    fn check_command(&self, command: &Command) -> Result<(), String> {
        let has_method = self.method_of(command).is_some();
        if has_method && command.rules != Rules::default() {
            return Err("its rules belong on the method; remove the option from command.proto".into());
        }

        let rules = self.rules_of(command);
        if rules.role == 0 || rules.reach == 0 {
            return Err("no `role` or no `reach` (see options.proto)".into());
        }
        Ok(())
    }
}

/// Converts `snake_case` to `CamelCase`.
pub fn camel(name: &str) -> String {
    let word =
        |word: &str| word.chars().next().map(|first| first.to_uppercase().to_string() + &word[first.len_utf8()..]);
    name.split('_').filter_map(word).collect()
}

/// Converts `CamelCase` to `snake_case`.
pub fn snake(name: &str) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.extend(letter.to_lowercase());
    }
    snake
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a valid contract with an internal command and a write method.
    fn contract() -> Contract {
        let rules = Rules { role: 1, reach: 1, ..Rules::default() };
        let method = Method {
            name: "PinPost".into(),
            request: "PinPostRequest".into(),
            kind: Some("KEYED".into()),
            rules,
            ..Method::default()
        };
        let commands = vec![
            Command { number: 10, name: "advance".into(), message: "Advance".into(), has_course: false, rules },
            Command { number: 11, name: "pin_post".into(), message: "PinPostRequest".into(), ..Command::default() },
        ];
        Contract { methods: vec![method], commands }
    }

    #[track_caller]
    fn assert_error(change: impl FnOnce(&mut Contract), expected: &str) {
        let mut contract = contract();
        change(&mut contract);
        let errors = contract.errors();
        assert!(errors.iter().any(|error| error.contains(expected)), "{errors:?}");
    }

    #[test]
    fn valid_contract_has_no_errors() {
        assert_eq!(contract().errors(), Vec::<String>::new());
    }

    #[test]
    fn rejects_method_without_kind() {
        assert_error(|it| it.methods[0].kind = None, "rpc PinPost: no kind");
    }

    #[test]
    fn rejects_additive_write_without_idempotency_key() {
        let change = |it: &mut Contract| {
            it.methods[0].additive = true;
            it.methods[0].kind = Some("REPEATABLE".into());
        };
        assert_error(change, "use `kind: KEYED`");
    }

    #[test]
    fn rejects_write_without_role_or_reach() {
        assert_error(|it| it.methods[0].rules.role = 0, "rpc PinPost: no `role`");
        assert_error(|it| it.commands[0].rules.reach = 0, "command advance: no `role` or no `reach`");
    }

    #[test]
    fn rejects_write_method_without_command() {
        assert_error(|it| it.commands.truncate(1), "add `PinPostRequest pin_post = 11;`");
    }

    #[test]
    fn rejects_command_that_embeds_a_request_with_a_secret() {
        assert_error(|it| it.methods[0].kind = Some("SECRET".into()), "must not be stored in the log");
    }

    #[test]
    fn rejects_rules_declared_where_they_have_no_effect() {
        assert_error(|it| it.commands[1].rules.gate = true, "its rules belong on the method");
        let read_with_rules = |it: &mut Contract| {
            it.commands.truncate(1);
            it.methods[0].kind = Some("READ".into());
        };
        assert_error(read_with_rules, "have no effect");
    }
}
