//! Tests the client against an OpenAI-compatible server whose certificate comes from a private authority.

use std::path::Path;
use std::sync::Arc;

use lectern_tls::certs::{Authority, ValidityPeriod};
use lectern_tutor::client::{Api, Client, Server};
use lectern_tutor::stream::End;
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;

use crate::common::LIMITS;

const EVENTS: &str =
    "data: {\"choices\":[{\"delta\":{\"content\":\"Yes.\"},\"finish_reason\":\"stop\"}]}\n\ndata: [DONE]\n\n";

fn acceptor(folder: &Path) -> TlsAcceptor {
    let authority = Authority::create(folder, "Campus", ValidityPeriod::days(2)).expect("an authority");
    let issued =
        authority.issue_tutor("models", &["127.0.0.1".into()], ValidityPeriod::days(1), false).expect("a certificate");
    let chain = lectern_tls::read_certificates(&issued.certificate).expect("readable");
    let key = PrivateKeyDer::from_pem_file(&issued.key).expect("readable");

    let builder = ServerConfig::builder_with_provider(lectern_tls::provider());
    let builder = builder.with_safe_default_protocol_versions().expect("versions").with_no_client_auth();
    TlsAcceptor::from(Arc::new(builder.with_single_cert(chain, key).expect("a matching key")))
}

/// Answers the first caller that completes a handshake, and returns its request.
async fn serve(listener: TcpListener, acceptor: TlsAcceptor) -> String {
    loop {
        let (caller, _) = listener.accept().await.expect("a call");
        let Ok(mut stream) = acceptor.accept(caller).await else { continue };
        let mut request = Vec::new();
        while !request.ends_with(b"}") {
            assert_ne!(stream.read_buf(&mut request).await.expect("a request"), 0);
        }

        let response = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{EVENTS}", EVENTS.len());
        stream.write_all(response.as_bytes()).await.expect("writable");
        stream.flush().await.expect("writable");
        return String::from_utf8(request).expect("text");
    }
}

#[tokio::test]
async fn private_authority_must_be_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = format!("https://{}", listener.local_addr().expect("an address"));
    let serving = tokio::spawn(serve(listener, acceptor(folder.path())));

    let chat = async |ca: Option<&Path>| {
        let server = Server { address: &address, api: Api::OpenAi, token: Some("key"), ca };
        let client = Client::for_server(server, LIMITS.idle).expect("a client");
        client.chat(&json!({"model": "m", "messages": []}), LIMITS, |text| text == "Yes.").await
    };
    let refused = chat(None).await;
    assert!(matches!(&refused, End::UpstreamError(why) if why.ends_with("set ollama.ca")), "{refused:?}");
    assert!(chat(Some(&folder.path().join("ca.pem"))).await.is_complete());

    let request = serving.await.expect("it ends");
    assert!(request.starts_with("POST /v1/chat/completions ") && request.contains("Bearer key"), "{request}");
}
