//! A simulator for the full-screen apps.
