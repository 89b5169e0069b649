//! Writes mathematics as one line of Unicode text, without changing its meaning.
//!
//! [`linear`] writes the parts of a formula on one line, and adds parentheses where the two-dimensional layout showed
//! the grouping, as in `(a + b)/2`. The PDF extractor calls it directly. [`find`] finds LaTeX formulas in a text, and
//! [`latex_to_unicode`] converts them.
//!
//! ```
//! assert_eq!(lectern_documents::math::latex_to_unicode(r"\frac{n(n+1)}{2} \le 2^n").unwrap(), "n(n + 1)/2 ≤ 2ⁿ");
//! ```

mod find;
mod latex;
mod linear;

pub use find::{Formula, find};
pub use latex::{latex_to_unicode, negated, styled};
pub use linear::{Part, accented, is_function_name, is_prose, linear};
