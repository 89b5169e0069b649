//! Splits a shell script into simple commands.
//!
//! This is a scanner, not a parser: it knows quotes, comments, redirections, here-documents and substitutions, and leaves
//! keywords such as `if` among the words. It accepts any input.

use std::iter::Peekable;
use std::str::Chars;

/// The maximum nesting depth of subshells and substitutions. Anything nested deeper is read as part of the outer
/// command.
const MAX_DEPTH: usize = 32;

/// A simple command.
#[derive(Debug, Default)]
pub struct Command {
    /// The command's words, without quotes and redirections. A substitution is replaced by `$`, and `f()` by
    /// `function f`.
    pub words: Vec<String>,
    /// True if `||` follows the command.
    pub has_fallback: bool,
}

/// Returns the commands of a script. A command inside a substitution is listed before the command that contains the
/// substitution.
pub fn commands(script: &str) -> Vec<Command> {
    let mut scanner =
        Scanner { chars: script.chars().peekable(), commands: Vec::new(), heredocs: Vec::new(), depth: 0 };
    scanner.scan_until(None);
    scanner.commands
}

struct Scanner<'a> {
    chars: Peekable<Chars<'a>>,
    commands: Vec<Command>,
    /// The delimiters of the here-documents that start on the next line.
    heredocs: Vec<String>,
    depth: usize,
}

impl Scanner<'_> {
    /// Scans commands up to and including the character `end`.
    fn scan_until(&mut self, end: Option<char>) {
        if self.depth == MAX_DEPTH {
            return;
        }
        self.depth += 1;
        let mut words = Vec::new();
        while let Some(&next) = self.chars.peek() {
            if !is_delimiter(next) && next != '#' && Some(next) != end {
                let word = self.scan_word(end);
                let is_descriptor = word.parse::<u8>().is_ok() && matches!(self.chars.peek(), Some('<' | '>'));
                if !word.is_empty() && !is_descriptor {
                    words.push(word);
                }
                continue;
            }
            self.chars.next();
            match next {
                _ if Some(next) == end => break,
                '#' => while self.chars.next_if(|c| *c != '\n').is_some() {},
                '<' | '>' => self.skip_redirection(next, end),
                '&' if self.chars.peek() == Some(&'>') => {}
                '(' if self.consume(')') => {
                    words.insert(0, "function".into());
                    self.push(&mut words, false);
                }
                // Skip arithmetic such as `((n + 1))`, and arrays such as `list=(a b)`.
                '(' if self.chars.peek() == Some(&'(') || words.last().is_some_and(|word| word.ends_with('=')) => {
                    self.skip_parentheses();
                }
                '(' => self.scan_until(Some(')')),
                // An unmatched `)` ends a `case` pattern, so the words before it aren't a command.
                ')' => words.clear(),
                ';' | '&' | '|' => {
                    let has_fallback = next == '|' && self.consume('|');
                    self.push(&mut words, has_fallback);
                }
                '\n' => {
                    self.push(&mut words, false);
                    self.skip_heredocs();
                }
                _ => {}
            }
        }
        self.push(&mut words, false);
        self.depth -= 1;
    }

    /// Scans a word, and the commands of its substitutions.
    fn scan_word(&mut self, end: Option<char>) -> String {
        let (mut word, mut quoted) = (String::new(), false);
        while let Some(next) = self.chars.next_if(|c| quoted || !(is_delimiter(*c) || Some(*c) == end)) {
            match next {
                '"' => quoted = !quoted,
                '\'' if !quoted => word.extend(self.chars.by_ref().take_while(|c| *c != '\'')),
                '\\' => word.extend(self.chars.next().filter(|c| *c != '\n')),
                '`' => {
                    self.scan_until(Some('`'));
                    word.push('$');
                }
                '$' if self.consume('(') => {
                    if self.chars.peek() == Some(&'(') {
                        self.skip_parentheses();
                    } else {
                        self.scan_until(Some(')'));
                    }
                    word.push('$');
                }
                '$' if self.consume('{') => {
                    word.push('$');
                    word.extend(self.chars.by_ref().take_while(|c| *c != '}'));
                }
                _ => word.push(next),
            }
        }
        word
    }

    /// Skips the rest of a redirection that starts with `first`, and its target.
    fn skip_redirection(&mut self, first: char, end: Option<char>) {
        let is_heredoc = first == '<' && self.consume('<') && !self.consume('<');
        while self.chars.next_if(|c| matches!(c, '>' | '&' | '|' | '-' | ' ' | '\t')).is_some() {}
        let target = self.scan_word(end);
        if is_heredoc {
            self.heredocs.push(target);
        }
    }

    fn skip_heredocs(&mut self) {
        for delimiter in std::mem::take(&mut self.heredocs) {
            while self.chars.peek().is_some() {
                let line: String = self.chars.by_ref().take_while(|c| *c != '\n').collect();
                if line.trim() == delimiter {
                    break;
                }
            }
        }
    }

    /// Skips past the `)` that matches an already consumed `(`.
    fn skip_parentheses(&mut self) {
        let mut open = 1_usize;
        while open > 0 {
            match self.chars.next() {
                Some('(') => open += 1,
                Some(')') => open -= 1,
                Some(_) => {}
                None => return,
            }
        }
    }

    fn consume(&mut self, expected: char) -> bool {
        self.chars.next_if_eq(&expected).is_some()
    }

    fn push(&mut self, words: &mut Vec<String>, has_fallback: bool) {
        if !words.is_empty() {
            self.commands.push(Command { words: std::mem::take(words), has_fallback });
        }
    }
}

/// Returns true if the character ends an unquoted word.
fn is_delimiter(c: char) -> bool {
    c.is_whitespace() || ";&|()<>".contains(c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn script_is_split_into_simple_commands() {
        for (script, expected) in [
            ("a 1 && b | c; d\r\ne \\\n 2", "a,1 b c d e,2"),
            ("a 'x; y' \"z | $v\" # b; c", "a,x; y,z | $v"),
            ("a 2>&1 >out <in 1 &>all; b <<< text", "a,1 b"),
            ("cat <<-'END' >out\nnot a command\n\tEND\nb", "cat b"),
            ("v=\"$(a \"x\")\" b `c` $((n + 1)) ${#w}", "a,x c v=$,b,$,$,$#w"),
            ("(cd x; a); list=(p q)", "cd,x a list="),
            ("f() { a; }", "function,f {,a }"),
            ("case $v in\nx) a;;\nesac", "case,$v,in a esac"),
            ("a 'unclosed", "a,unclosed"),
        ] {
            let found: Vec<String> = commands(script).iter().map(|command| command.words.join(",")).collect();
            assert_eq!(found.join(" "), expected, "{script}");
        }
    }

    #[test]
    fn nesting_depth_is_limited() {
        assert_eq!(commands(&"$( ".repeat(100_000)).len(), MAX_DEPTH);
    }
}
