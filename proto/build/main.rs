//! Generates code and descriptors from the `.proto` files:
//!
//! - the message types of `lectern.v1` and `lectern.internal.v1`
//! - a descriptor set for server reflection, and another for displaying messages
//! - the `Shape` of each request, for estimating its decoded size
//! - `Debug` implementations that hide the fields marked `(lectern.v1.secret)`
//!
//! Also checks the options of methods and commands (`methods.rs`), and generates tables from them (`tables.rs`).

#![allow(clippy::print_stdout, reason = "Cargo reads build script instructions from stdout")]

mod added_fields;
mod methods;
mod options;
mod tables;

use std::{env, error::Error, fmt::Write as _, fs, path::PathBuf};

use prost::Message as _;
use protox::{
    Compiler,
    prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor},
};

use crate::methods::{camel, snake};

fn main() -> Result<(), Box<dyn Error>> {
    let files: Vec<PathBuf> =
        proto_files("lectern/v1")?.into_iter().chain(proto_files("lectern/internal/v1")?).collect();
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);
    // Encode with protox, because prost-types drops options it doesn't know, such as `(lectern.v1.secret)`.
    let compiled = compile(&files, false)?;
    fs::write(out.join("lectern_descriptors.bin"), compiled.encode_file_descriptor_set())?;
    let contract = options::read(&compiled.descriptor_pool());
    let errors = contract.errors();
    if !errors.is_empty() {
        // Cargo prints these and fails the build.
        for error in errors {
            println!("cargo::error={error}");
        }
        return Ok(());
    }
    fs::write(out.join("tables.rs"), tables::generate(&contract))?;
    fs::write(out.join("shapes.rs"), shapes(&compiled.descriptor_pool()))?;
    fs::write(out.join("added_fields.rs"), added_fields::generate(&compiled.descriptor_pool())?)?;
    let with_secrets = messages_with_secrets(&compiled.descriptor_pool());
    let debug_impls: String = with_secrets.iter().map(redacted_debug_impls).collect();
    fs::write(out.join("debug.rs"), debug_impls)?;
    let descriptors = compile(&files, true)?.file_descriptor_set();
    let public = prost_types::FileDescriptorSet {
        file: descriptors.file.iter().filter(|file| file.package() != "lectern.internal.v1").cloned().collect(),
    };
    fs::write(out.join("lectern_v1_descriptors.bin"), public.encode_to_vec())?;
    prost_build::Config::new()
        .enable_type_names()
        .btree_map(["."])
        .bytes(["lectern.v1.PutChunkRequest.data", "lectern.v1.PackedChunk.data", "lectern.v1.PledgedContent.files"])
        // Every open watch has a buffer of events, and few events have these fields.
        .boxed(".lectern.v1.WatchEvent.status")
        .boxed(".lectern.v1.WatchEvent.unread")
        // Few questions have a source, and a bank of short ones must fit a request's memory budget.
        .boxed(".lectern.v1.ItemContent.source")
        .boxed(".lectern.v1.QuestionResult.source")
        // These would make practice's answers several times as large as any other variant of the enums that hold them.
        .boxed(".lectern.v1.PracticeQuestion.round")
        .boxed(".lectern.v1.AnswerPracticeResponse.round")
        .boxed(".lectern.v1.AnswerPracticeResponse.summary")
        .skip_debug(with_secrets.iter().map(|message| format!(".{}", message.full_name())))
        .compile_fds(descriptors)?;
    Ok(())
}

/// Returns the messages that have a secret field.
fn messages_with_secrets(pool: &DescriptorPool) -> Vec<MessageDescriptor> {
    let messages = pool.all_messages().filter(|message| message.package_name().starts_with("lectern."));
    let messages: Vec<_> = messages.filter(|message| message.fields().any(|field| is_secret(&field))).collect();
    for message in &messages {
        // When prost skips `Debug` for a message, it also skips `Debug` for nested messages. A message with a secret
        // therefore can't be nested or contain nested messages.
        assert!(
            message.parent_message().is_none(),
            "{}: move this nested message to the top level",
            message.full_name()
        );
        assert_eq!(
            message.child_messages().count(),
            0,
            "{}: move its nested messages to the top level",
            message.full_name()
        );
    }
    messages
}

fn is_secret(field: &FieldDescriptor) -> bool {
    let secret =
        field.parent_pool().get_extension_by_name("lectern.v1.secret").expect("options.proto defines `secret`");
    field.options().get_extension(&secret).as_bool() == Some(true)
}

/// Generates `Debug` for a message and its oneofs. The output matches prost's, except that secrets are hidden.
fn redacted_debug_impls(message: &MessageDescriptor) -> String {
    let (module, name) = (module(message), message.name());
    let is_outside_oneof = |field: &FieldDescriptor| field.containing_oneof().is_none_or(|oneof| oneof.is_synthetic());
    let mut fields = String::new();
    for field in message.fields().filter(is_outside_oneof) {
        let name = field.name();
        let value =
            if is_secret(&field) { "&format_args!(\"(secret)\")".into() } else { format!("&self.{}", ident(name)) };
        let _ = writeln!(fields, ".field({name:?}, {value})");
    }
    let mut impls = String::new();
    for oneof in message.oneofs().filter(|oneof| !oneof.is_synthetic()) {
        let path = format!("{module}::{}::{}", snake(name), camel(oneof.name()));
        let mut arms = String::new();
        for field in oneof.fields() {
            let variant = camel(field.name());
            let impls = if is_secret(&field) {
                format!("(_) => f.write_str(\"{variant}((secret))\")")
            } else {
                format!("(it) => f.debug_tuple({variant:?}).field(it).finish()")
            };
            let _ = writeln!(arms, "Self::{variant}{impls},");
        }
        impls += &debug_impl(&path, &format!("match self {{ {arms} }}"));
        let _ = writeln!(fields, ".field({:?}, &self.{})", oneof.name(), ident(oneof.name()));
    }
    impls + &debug_impl(&format!("{module}::{name}"), &format!("f.debug_struct({name:?}){fields}.finish()"))
}

fn debug_impl(path: &str, body: &str) -> String {
    format!(
        "impl std::fmt::Debug for {path} {{ fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {{ {body} }} }}\n"
    )
}

/// Generates the `Shape` of each RPC method's request (see `growth.rs`).
fn shapes(pool: &DescriptorPool) -> String {
    let mut shapes = String::new();
    for method in pool.services().flat_map(|service| service.methods().collect::<Vec<_>>()) {
        let request = method.input();
        let (path, shape) = (path(&request), shape(&request));
        let _ = writeln!(shapes, "impl Request for {path} {{ const SHAPE: &'static Shape = &{shape}; }}");
    }
    shapes
}

fn shape(message: &MessageDescriptor) -> String {
    let mut parts = String::new();
    for field in message.fields() {
        let part = match field.kind() {
            Kind::Message(part) => shape(&part),
            Kind::String | Kind::Bytes if field.is_list() => "Shape { bytes: size_of::<String>(), parts: &[] }".into(),
            _ => continue,
        };
        let _ = write!(parts, "({}, {part}), ", field.number());
    }
    format!("Shape {{ bytes: size_of::<{}>(), parts: &[{parts}] }}", path(message))
}

fn path(message: &MessageDescriptor) -> String {
    format!("{}::{}", module(message), message.name())
}

fn module(message: &MessageDescriptor) -> String {
    format!("crate::{}", message.package_name().trim_start_matches("lectern.").replace('.', "::"))
}

/// Returns the Rust identifier that prost uses for a field.
fn ident(name: &str) -> String {
    match name {
        "self" => "self_".into(),
        "type" | "ref" | "move" | "match" | "use" | "where" | "in" | "for" | "as" => format!("r#{name}"),
        _ => name.into(),
    }
}

fn compile(files: &[PathBuf], comments: bool) -> Result<Compiler, protox::Error> {
    let mut compiler = Compiler::new(["."])?;
    compiler.include_imports(true).include_source_info(comments).open_files(files)?;
    Ok(compiler)
}

fn proto_files(dir: &str) -> Result<Vec<PathBuf>, Box<dyn Error>> {
    println!("cargo::rerun-if-changed={dir}");
    let mut files = fs::read_dir(dir)?.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>, std::io::Error>>()?;
    files.sort();
    Ok(files)
}
