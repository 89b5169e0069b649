//! Tells from the name of a source's file who may get it. A wrong guess keeps a file back, and `withhold` corrects it.

use lectern_base::file_kind::{Kind, Place, is_leftover};

/// Who gets a file of a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::folder) enum Role {
    /// Students and the tests.
    Starter,
    /// Only the tests.
    Withheld,
    /// Nobody. Students' code runs beside the tests, so a solution must not be among those either.
    LeftOut,
}

impl Role {
    /// Returns the role of a file that an entry of `withhold` names.
    pub fn stated(is_withheld: bool) -> Self {
        if is_withheld { Self::Withheld } else { Self::Starter }
    }

    /// Guesses the role of the file at `name` in a source. A doubtful file counts as starter code, so that the
    /// instructor is asked about it before the upload.
    pub fn of(name: &str) -> Self {
        if is_leftover(name) {
            return Self::LeftOut;
        }
        match Kind::of_name(name, Place::Project) {
            Kind::Junk | Kind::Password | Kind::Solution => Self::LeftOut,
            Kind::Grader | Kind::HiddenTest => Self::Withheld,
            Kind::Test | Kind::Doubtful | Kind::ForStudents => Self::Starter,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_decide_who_gets_a_file() {
        let starter =
            "src/list.c tests/test_list.py hidden_layer.py resolution.py Token.sol src/target/a.py answers.txt";
        let withheld = "test/secret/a.ml tests/HiddenTest.java run_autograder .github/x.yml cases/q1.solution";
        let left_out = "list_sol.py SOLUTIONS.md ref/a.c tests/solution.py ListSolution.java target/a a.o #a.ml# .env";

        for (names, role) in [(starter, Role::Starter), (withheld, Role::Withheld), (left_out, Role::LeftOut)] {
            for name in names.split(' ') {
                assert_eq!(Role::of(name), role, "{name}");
            }
        }
    }
}
