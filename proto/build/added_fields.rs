//! Compares the current API contract with the released one in `releases.tsv`, and generates the table that
//! `src/contract.rs` includes.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fmt::Write as _;
use std::{env, fs};

use protox::prost_reflect::{DescriptorPool, Kind, MessageDescriptor};

type Version = [u32; 3];

/// Generates `LAST_RELEASE` and `added_fields`.
pub fn generate(pool: &DescriptorPool) -> Result<String, Box<dyn Error>> {
    let (released, last @ [major, minor, patch]) = read_releases()?;
    // An unreleased field must count as newer than every release, even if the crate's version number hasn't been raised
    // yet.
    let unreleased = parse_version(&env::var("CARGO_PKG_VERSION")?)?.max([major, minor, patch + 1]);
    let since = |name: &str| released.get(name).copied().unwrap_or(unreleased);

    let mut arms = String::new();
    for service in pool.services() {
        for method in service.methods() {
            let method_since = since(&format!("{}.{}", service.name(), method.name()));
            let mut names = BTreeSet::new();
            collect_names(&method.input(), &mut names);
            let mut added = String::new();
            for name in names.iter().filter(|name| since(name) > method_since) {
                write!(added, "AddedField {{ name: {name:?}, since: {:?} }}, ", since(name))?;
            }
            if !added.is_empty() {
                writeln!(arms, "\"/{}/{}\" => &[{added}],", service.full_name(), method.name())?;
            }
        }
    }
    Ok(format!(
        "pub const LAST_RELEASE: Version = {last:?};\n\
         pub fn added_fields(path: &str) -> &'static [AddedField] {{ match path {{ {arms} _ => &[] }} }}\n"
    ))
}

/// Returns the release that introduced each method, field and enum value. Also returns the latest release's version.
fn read_releases() -> Result<(BTreeMap<String, Version>, Version), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=releases.tsv");
    let mut since = BTreeMap::new();
    for row in fs::read_to_string("releases.tsv")?.lines() {
        let [owner, second, third, _, release] = row.split('\t').collect::<Vec<_>>()[..] else {
            return Err(format!("expected five columns: {row}").into());
        };
        // The row of a field or enum value has its number in the second column and its name in the third. A method's
        // name is in the second column. For a field in a oneof, the first column is `Message.oneof`.
        let name = if second.parse::<u32>().is_ok() { third } else { second };
        let owner = owner.split('.').next().unwrap_or(owner);
        since.insert(format!("{owner}.{name}"), parse_version(release)?);
    }

    let last = *since.values().max().ok_or("releases.tsv is empty")?;
    Ok((since, last))
}

/// Collects the fields and enum values that a message can contain, at any depth.
fn collect_names(message: &MessageDescriptor, names: &mut BTreeSet<String>) {
    for field in message.fields() {
        if !names.insert(format!("{}.{}", message.name(), field.name())) {
            continue;
        }
        match field.kind() {
            Kind::Message(inner) => collect_names(&inner, names),
            Kind::Enum(inner) => names.extend(inner.values().map(|value| format!("{}.{}", inner.name(), value.name()))),
            _ => {}
        }
    }
}

fn parse_version(text: &str) -> Result<Version, Box<dyn Error>> {
    let numbers = text.split(['.', '-', '+']).take(3).map(str::parse).collect::<Result<Vec<u32>, _>>()?;
    numbers.try_into().map_err(|_| format!("{text} is not a version").into())
}
