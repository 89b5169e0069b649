//! Integration tests of the widgets and the screen stack.

mod list;
mod stack;
mod table;
