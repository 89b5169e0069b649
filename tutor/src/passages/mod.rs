//! A course's texts as passages that can be searched and quoted.
//!
//! Start with `material_index`, which keeps the search index in step with the cluster. [`sections`] splits a text for
//! it, and `semantic_ranker` orders the results by meaning. [`extract`] then shortens a passage for a question.

mod corpus;
pub(crate) mod course_texts;
pub mod extract;
mod markup;
pub(crate) mod material_index;
pub(crate) mod material_text;
pub mod quotation;
pub mod sections;
pub(crate) mod semantic_ranker;
#[cfg(test)]
mod test_node;
mod vectors;
