//! Explanations of the errors of C compilers and programs.

use super::{Rule, rule};

/// The fallback explanation for a compiler error that matches no other rule.
pub(super) static OTHER: Rule = rule(
    &[],
    "The compiler rejects this line, so nothing was run. Later errors often follow from the first one.",
    "What does the message say about that line, or the one before it?",
);

/// The rules for gcc, clang and the linker, from specific to general.
pub(super) static COMPILER: &[Rule] = &[
    rule(
        &["expected", "';'"],
        "A statement or declaration isn't finished. The compiler often notices that only in the next line.",
        "How does the statement before this point end?",
    ),
    rule(&["at end of input"], "The file ends inside a block.", "Does every opening brace have a closing one?"),
    rule(&["expected '}'"], "A block isn't closed.", "Does every opening brace have a closing one?"),
    rule(
        &["expected ')'"],
        "A bracket isn't closed, or a comma is missing inside it.",
        "Do the brackets in that line come in pairs?",
    ),
    undeclared_function(&["undeclared function"]),
    undeclared_function(&["implicit declaration"]),
    rule(
        &["undeclared"],
        "The name isn't declared here. It is misspelt, declared later, or declared inside another block.",
        "Where is it declared, and is it spelt the same there?",
    ),
    rule(&["unknown type name"], "The compiler doesn't know this type.", "Is it misspelt, or is its header missing?"),
    missing_header(&["No such file"]),
    missing_header(&["file not found"]),
    rule(
        &["missing terminating"],
        "A string or character starts, but doesn't end.",
        "Do the quotation marks in that line come in pairs?",
    ),
    rule(
        &["too few arguments"],
        "The call has fewer arguments than the function has parameters.",
        "Which parameters does the declaration have?",
    ),
    rule(
        &["too many arguments"],
        "The call has more arguments than the function has parameters.",
        "Which parameters does the declaration have?",
    ),
    rule(
        &["conflicting types"],
        "Two declarations of this name have different types.",
        "Do the prototype and the definition agree?",
    ),
    rule(&["redefinition"], "The name is defined twice in one scope.", "Did you mean to assign to it the second time?"),
    rule(
        &["lvalue required"],
        "The left side of `=` must be a variable. `==` compares.",
        "Do you mean to assign or to compare?",
    ),
    rule(
        &["format"],
        "A conversion in the format doesn't fit its argument. `scanf` needs addresses, and `printf` needs values.",
        "Which type does each argument have?",
    ),
    rule(
        &["invalid operands"],
        "The operator doesn't work on these types. For example, `%` needs two integers.",
        "Which type does each side have?",
    ),
    rule(
        &["pointer", "integer"],
        "The code mixes a pointer and a number. A string is a pointer, and a character is a number.",
        "Do you need the address here, or the value?",
    ),
    rule(
        &["incompatible"],
        "The value's type isn't the one that is needed here.",
        "Which two types does the message name?",
    ),
    rule(&["uninitialized"], "The variable is read before it has a value.", "Which value should it start with?"),
    rule(
        &["unused"],
        "The variable is never used, and these tests treat warnings as errors.",
        "Did you mean to use it somewhere?",
    ),
    rule(
        &["non-void function"],
        "The function can end without returning a value.",
        "What does it return in each case?",
    ),
    rule(
        &["undefined reference to 'main'"],
        "The program has no function called `main`.",
        "Is its name spelt in small letters?",
    ),
    rule(
        &["undefined reference"],
        "The function is declared or called, but the linker finds no definition.",
        "Is its name spelt the same everywhere, and is its file or library included?",
    ),
    rule(
        &["multiple definition"],
        "Two files define the same name.",
        "Is a definition in a header, or is a `.c` file included?",
    ),
];

/// The rules for runtime errors, as reported by sanitizers, Valgrind, the C library, the shell or the test runner.
pub(super) static RUNTIME: &[Rule] = &[
    overflow(&["-buffer-overflow"]),
    overflow(&["stack smashing detected"]),
    overflow(&["runtime error: index"]),
    rule(
        &["heap-use-after-free"],
        "The program uses memory after freeing it.",
        "Which pointer still refers to that memory?",
    ),
    bad_free(&["double free"]),
    bad_free(&["attempting double-free"]),
    bad_free(&["free(): invalid"]),
    rule(
        &["Sanitizer: stack-overflow"],
        "A function keeps calling itself, or a local array is too large.",
        "Which case ends the recursion?",
    ),
    rule(
        &["detected memory leaks"],
        "The program allocates memory that it never frees.",
        "Where is that memory used for the last time?",
    ),
    rule(
        &["runtime error: signed integer overflow"],
        "The result is too large for its type.",
        "How large can the value get?",
    ),
    bad_memory(&["Invalid read of size"]),
    bad_memory(&["Invalid write of size"]),
    bad_memory(&["Sanitizer: SEGV"]),
    bad_memory(&["Segmentation fault"]),
    bad_memory(&["crashed (signal 11)"]),
    division_by_zero(&["Floating point exception"]),
    division_by_zero(&["crashed (signal 8)"]),
    rule(
        &["Assertion '", "' failed"],
        "The condition of an `assert` is false.",
        "Which values does the condition have at that moment?",
    ),
    rule(
        &["crashed (signal 6)"],
        "The program was aborted, usually because it damaged its memory.",
        "Which arrays and pointers does it write to?",
    ),
];

/// Explains an invalid memory access.
const fn bad_memory(signs: &'static [&'static str]) -> Rule {
    rule(
        signs,
        "The program used memory that isn't its own. Usual causes are an index past the end, a null pointer, and `scanf` without an address.",
        "Which indexes and pointers does it use for this input?",
    )
}

/// Explains an access past the end of an array.
const fn overflow(signs: &'static [&'static str]) -> Rule {
    rule(
        signs,
        "The program reads or writes past the end of an array. A string needs one more byte for its final zero.",
        "How large is the array, and what is the largest index that you use?",
    )
}

const fn division_by_zero(signs: &'static [&'static str]) -> Rule {
    rule(signs, "The program divided an integer by 0, with `/` or `%`.", "For which input is the divisor 0?")
}

/// Explains a wrong call of `free`.
const fn bad_free(signs: &'static [&'static str]) -> Rule {
    rule(
        signs,
        "The program frees memory twice, or memory that it didn't allocate.",
        "Which single place should free it?",
    )
}

const fn undeclared_function(signs: &'static [&'static str]) -> Rule {
    rule(
        signs,
        "The function is called before it is declared.",
        "Is its name misspelt, or is its header or prototype missing?",
    )
}

const fn missing_header(signs: &'static [&'static str]) -> Rule {
    rule(
        signs,
        "The compiler can't find this header.",
        "Is its name misspelt? If it is your own, did you include the file?",
    )
}
