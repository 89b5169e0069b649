//! Generates the gRPC clients and servers. They use the message types from `lectern-proto`.

use std::{env, error::Error, fs, path::PathBuf};

fn main() -> Result<(), Box<dyn Error>> {
    let files = proto_files("../lectern/v1")?.into_iter().chain(proto_files("../lectern/internal/v1")?);
    let descriptors = protox::compile(files, [".."])?;
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);
    let clients = tonic_prost_build::configure().build_server(false);
    let servers = tonic_prost_build::configure().build_client(false).codec_path("crate::RequestCodec");
    for (stubs, dir) in [(clients, out.join("clients")), (servers, out.join("servers"))] {
        fs::create_dir_all(&dir)?;
        stubs
            .out_dir(dir)
            .extern_path(".lectern.v1", "::lectern_proto::v1")
            .extern_path(".lectern.internal.v1", "::lectern_proto::internal::v1")
            .compile_fds(descriptors.clone())?;
    }
    Ok(())
}

fn proto_files(dir: &str) -> Result<Vec<PathBuf>, Box<dyn Error>> {
    println!("cargo::rerun-if-changed={dir}");
    let mut files = fs::read_dir(dir)?.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>, std::io::Error>>()?;
    files.sort();
    Ok(files)
}
