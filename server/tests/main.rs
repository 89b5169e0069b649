//! Integration tests that run several nodes in one process.

mod cluster;
mod guessing;
mod identity;
mod loopback;
mod members;
mod migrations;
mod overload;
mod single_node;
