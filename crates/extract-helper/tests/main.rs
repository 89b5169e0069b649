//! Integration tests of PDF extraction.

mod extract;
mod layout;
mod odd;
mod odd_documents;
mod pdf;
mod word;
