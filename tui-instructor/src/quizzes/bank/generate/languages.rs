//! The languages whose examples become questions, and how their code blocks are recognised.

use lectern_documents::markdown::CodeBlock;

const MAX_EXAMPLE_BYTES: usize = 16 << 10;

/// A language that the runner can make questions from.
#[derive(Debug, PartialEq)]
pub(super) struct Language {
    /// The name that the runner and a question's code block use.
    pub name: &'static str,
    pub title: &'static str,
    /// What the sandbox needs to run it.
    pub tools: &'static str,
    /// The words that mark a block as this language.
    marks: &'static [&'static str],
    /// The starts of lines that give an unmarked block away.
    starts: &'static [&'static str],
}

pub(super) const PYTHON: &Language = &Language {
    name: "python",
    title: "Python",
    tools: "python3",
    marks: &["python", "python3", "py", "py3", "pycon", "ipython", "ipython3"],
    starts: &[">>> ", "print(", "def "],
};

pub(super) const JAVA: &Language = &Language {
    name: "java",
    title: "Java",
    tools: "a JDK",
    marks: &["java", "jshell"],
    starts: &["System.out.print", "public class ", "public static ", "jshell> "],
};

pub(super) const LANGUAGES: [&Language; 2] = [PYTHON, JAVA];

impl Language {
    /// Returns true if a block is marked as this language, or is unmarked and looks like it.
    pub fn is_used_in(&self, block: &CodeBlock) -> bool {
        if block.text.len() > MAX_EXAMPLE_BYTES {
            return false;
        }
        if block.info.is_empty() {
            return block.text.lines().any(|line| self.starts.iter().any(|start| line.trim_start().starts_with(start)));
        }
        block.info.to_lowercase().split(|c: char| !c.is_alphanumeric()).any(|word| self.marks.contains(&word))
    }
}
