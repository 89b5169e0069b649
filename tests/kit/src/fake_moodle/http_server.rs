//! Serves the site over HTTP on loopback, with one request for each connection.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::thread;

use http::header::CONTENT_LENGTH;
use lectern_frontend::lti::{Request, Response};

use crate::fake_moodle::{FakeMoodle, Site};

impl FakeMoodle {
    /// Starts a site on a free port. It runs until the process ends.
    pub fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let origin = format!("http://{}", listener.local_addr().expect("the listener has an address"));
        let moodle = Self::in_memory(Site { origin, ..Site::default() });

        let server = moodle.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                // A client may give up at any time.
                let _ = server.serve(&stream);
            }
        });
        moodle
    }

    fn serve(&self, stream: &TcpStream) -> io::Result<()> {
        let request = read_request(stream)?;
        let response = self.site().answer(&request);
        response.map_or(Ok(()), |response| write_response(stream, &response))
    }
}

fn read_request(stream: &TcpStream) -> io::Result<Request> {
    let mut reader = BufReader::new(stream);
    let mut lines = reader.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty());

    let first = lines.next().unwrap_or_default();
    let mut words = first.split(' ');
    let mut head = http::Request::builder().method(words.next().unwrap_or_default());
    head = head.uri(words.next().unwrap_or_default());
    for line in lines {
        let (name, value) = line.split_once(": ").unwrap_or_default();
        head = head.header(name, value);
    }

    let mut request = head.body(String::new()).map_err(io::Error::other)?;
    let length = request.headers().get(CONTENT_LENGTH).and_then(|length| length.to_str().ok()?.parse().ok());
    reader.take(length.unwrap_or(0)).read_to_string(request.body_mut())?;
    Ok(request)
}

fn write_response(mut stream: &TcpStream, response: &Response) -> io::Result<()> {
    let mut bytes = Vec::new();
    write!(bytes, "HTTP/1.0 {}\r\n", response.status())?;
    for (name, value) in response.headers() {
        write!(bytes, "{name}: {}\r\n", String::from_utf8_lossy(value.as_bytes()))?;
    }
    write!(bytes, "content-length: {}\r\n\r\n", response.body().len())?;

    bytes.extend(response.body());
    stream.write_all(&bytes)
}
