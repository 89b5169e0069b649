//! Integration tests of the replica. README.md maps known Raft pitfalls to these tests.

mod documentation;
mod golden;
mod membership;
mod simulation;
