//! Tests that use the apps against the real domain. They share one process, so none may depend on the current folder.

mod bugs;
mod screens;
mod walks;
