//! Rebuilds the crate when a file is added to the embedded sample course, which rustc can't notice by itself.

fn main() {
    println!("cargo::rerun-if-changed=../../data/sample-course");
}
