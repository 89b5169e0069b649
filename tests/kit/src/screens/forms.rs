//! Opens every form of a program, and checks it against the rules for forms.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lectern_tui_kit::program::Program;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;

use super::Harness;
use super::features::rust_files;

const CONSTRUCTORS: [&str; 3] = ["Form::new(", "Form::with_more(", "Form::folded("];

/// A walk through a program's forms. It fails if the source builds a form that it never saw.
#[derive(Default)]
pub struct FormWalk {
    /// The file and the line that built each form.
    seen: BTreeSet<(&'static str, usize)>,
    problems: Vec<String>,
}

impl FormWalk {
    /// Checks the form that `open` ends on. `is_blank` says that it creates something, and so shows no stored values.
    pub fn visit<P: Program>(&mut self, name: &str, is_blank: bool, open: impl Fn() -> Harness<P>) {
        let mut program = open();
        let ctx = RenderContext { now_ms: program.now_ms, ..RenderContext::new(ThemeName::Mono, true) };
        let Some(form) = program.form() else {
            return self.problems.push(format!("`{name}` opens no form:\n{}", program.screen()));
        };
        self.seen.insert((form.origin().file(), form.origin().line() as usize));
        self.problems.extend(form.broken_rules(is_blank, &ctx).iter().map(|rule| format!("`{name}`: {rule}")));

        // Some input is only read when the form is sent.
        for example in form.examples() {
            let mut program = open();
            let form = program.form().expect("the form opens again");
            form.focus(&example.field);
            program.type_text(&example.text);
            program.form().expect("typing keeps the form open").fill_required(&ctx);
            program.keys("ctrl-s");

            if let Some(error) = program.form().and_then(|form| form.error(&example.field)) {
                self.problems.push(format!("`{name}`: `{}` refuses `{}`: {error}", example.field, example.text));
            }
        }
    }

    /// Asserts that no form broke a rule, and that the walk saw every form that the files in `src` build.
    #[track_caller]
    pub fn finish(mut self, src: &Path) {
        for file in rust_files(src) {
            if file.with_extension("").strip_prefix(src).is_ok_and(|name| name.iter().any(|part| part == "tests")) {
                continue;
            }
            let source = fs::read_to_string(&file).expect("a source can be read");
            for (line, _) in (1..).zip(source.lines()).filter(|(_, code)| builds_form(code)) {
                if !self.seen.iter().any(|(seen, at)| file.ends_with(seen) && *at == line) {
                    self.problems.push(format!("the walk never opens the form of {}:{line}", file.display()));
                }
            }
        }
        assert!(self.problems.is_empty(), "{}", self.problems.join("\n"));
    }
}

fn builds_form(code: &str) -> bool {
    let mut starts = CONSTRUCTORS.iter().flat_map(|constructor| code.match_indices(constructor));
    starts.any(|(at, _)| !code[..at].ends_with(char::is_alphanumeric))
}
