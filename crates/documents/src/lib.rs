//! The text of course materials: Markdown, formulas, notebooks, and what the PDF reader returns.

pub mod extract;
pub mod markdown;
pub mod material_text;
pub mod math;
