//! The static file server of `halab serve`, `./dev serve` and the tests. It runs until it is dropped.
//!
//! ```
//! use ha_lab_serve::{Body, Server};
//!
//! let server = Server::start(0, |request| {
//!     (request.path == "index.html").then(|| Body { bytes: "<h1>Hello</h1>".into(), is_gzip: false })
//! })?;
//! assert!(server.url().starts_with("http://127.0.0.1:"));
//! # Ok::<(), std::io::Error>(())
//! ```
//!
//! The server is read-only, and everything it serves is public. The function that finds a file may block.
#![cfg(not(target_arch = "wasm32"))]

mod http;
mod path;
mod site;

use std::fs;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::Arc;
use std::thread::{self, JoinHandle};

use tokio::runtime;
use tokio::sync::Notify;

pub use http::Limits;
pub use hyper::body::Bytes;
pub use site::SITE;

/// The ports to try when none is specified.
const PORTS: RangeInclusive<u16> = 8080..=8099;

/// An HTTP request for a file.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The path without a leading slash; ends in `index.html` for a directory.
    pub path: &'a str,
    /// Whether the client accepts `gzip` encoding.
    pub accepts_gzip: bool,
}

/// The content of a file.
#[derive(Clone, Debug)]
pub struct Body {
    /// The file's bytes.
    pub bytes: Bytes,
    /// Whether the bytes are compressed; see [`Request::accepts_gzip`].
    pub is_gzip: bool,
}

/// A running server.
#[derive(Debug)]
pub struct Server {
    address: SocketAddr,
    stop: Arc<Notify>,
    thread: Option<JoinHandle<()>>,
}

impl Server {
    /// Serves the files that `find` returns on the loopback interface, on `port` (0 picks a free one).
    ///
    /// # Errors
    ///
    /// If the port cannot be bound.
    pub fn start(port: u16, find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static) -> io::Result<Self> {
        Self::with_listener(TcpListener::bind((Ipv4Addr::LOCALHOST, port))?, Limits::LOOPBACK, find)
    }

    /// Serves the files that `find` returns to the clients of `listener`.
    ///
    /// # Errors
    ///
    /// If the process is out of file descriptors.
    pub fn with_listener(
        listener: TcpListener,
        limits: Limits,
        find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static,
    ) -> io::Result<Self> {
        let address = listener.local_addr()?;
        // Every connection may be waiting for a file.
        let runtime =
            runtime::Builder::new_current_thread().max_blocking_threads(limits.connections).enable_all().build()?;
        listener.set_nonblocking(true)?;
        let listener = runtime.block_on(async { tokio::net::TcpListener::from_std(listener) })?;
        runtime.spawn(http::accept(listener, Arc::new(find), limits));
        let stop = Arc::new(Notify::new());
        let stopped = Arc::clone(&stop).notified_owned();
        let thread = thread::spawn(move || {
            runtime.block_on(stopped);
            // Dropping the runtime would wait for every call of `find`.
            runtime.shutdown_background();
        });
        Ok(Self { address, stop, thread: Some(thread) })
    }

    /// Like [`Server::start`], on the first free port from 8080.
    ///
    /// # Errors
    ///
    /// If no port can be bound.
    pub fn start_anywhere(find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static) -> io::Result<Self> {
        Self::with_listener(bind_anywhere(Ipv4Addr::LOCALHOST.into())?, Limits::LOOPBACK, find)
    }

    /// Returns the server's URL, with a trailing slash.
    pub fn url(&self) -> String {
        format!("http://{}/", self.address)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop.notify_one();
        drop(self.thread.take().map(JoinHandle::join));
    }
}

/// Listens on the first free port from 8080, or on any free port if those are taken.
pub fn bind_anywhere(host: IpAddr) -> io::Result<TcpListener> {
    for port in PORTS {
        match TcpListener::bind((host, port)) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {}
            other => return other,
        }
    }
    TcpListener::bind((host, 0))
}

/// Returns a handler that reads files from a directory on each request.
pub fn folder(folder: PathBuf) -> impl Fn(Request) -> Option<Body> + Send + Sync + 'static {
    move |request| {
        let is_below =
            request.path.split('/').all(|part| !matches!(part, "" | "." | "..") && !part.contains(['\\', ':']));
        let bytes = is_below.then(|| fs::read(folder.join(request.path)).ok())??;
        Some(Body { bytes: bytes.into(), is_gzip: false })
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, Write as _};
    use std::net::TcpStream;
    use std::sync::Barrier;

    use super::*;

    fn send(server: &Server, request: &str) -> String {
        let mut stream = TcpStream::connect(server.address).expect("the server accepts connections");
        write!(stream, "{request}\r\nConnection: close\r\n\r\n").expect("the request can be sent");
        stream.shutdown(std::net::Shutdown::Write).expect("the write half can be closed");
        let mut response = String::new();
        stream.read_to_string(&mut response).expect("the server responds");
        response
    }

    #[test]
    fn only_files_inside_the_folder_are_served() {
        let server =
            Server::start(0, folder(PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("src"))).expect("a free port");
        let file = send(&server, "GET /lib.rs?lang=zh HTTP/1.1");
        assert!(file.starts_with("HTTP/1.1 200 OK\r\n") && file.contains("\r\ncache-control: no-cache\r\n"), "{file}");
        assert!(file.ends_with(include_str!("lib.rs")));
        for outside in ["/../Cargo.toml", "//etc/hostname", "/./lib.rs", "/", "/none.js"] {
            assert!(send(&server, &format!("GET {outside} HTTP/1.1")).starts_with("HTTP/1.1 404 "), "{outside}");
        }
        assert!(send(&server, "POST /lib.rs HTTP/1.1").starts_with("HTTP/1.1 405 "));
    }

    #[test]
    fn compressed_files_go_to_clients_that_accept_gzip() {
        let find = |request: Request| Some(Body { bytes: "?".into(), is_gzip: request.accepts_gzip });
        let server = Server::start(0, find).expect("a free port");
        let compressed = send(&server, "HEAD /app-0123456789abcdef_bg.wasm HTTP/1.1\r\nAccept-Encoding: gzip, br");
        for header in ["content-encoding: gzip", "content-type: application/wasm", "immutable", "content-length: 1"] {
            assert!(compressed.contains(header), "no {header}: {compressed}");
        }
        assert!(compressed.ends_with("\r\n\r\n"), "a HEAD has no body: {compressed}");
        assert!(!send(&server, "GET /app.js HTTP/1.1").contains("content-encoding"));
    }

    #[test]
    fn a_path_without_an_extension_is_served_as_html() {
        let find = |_: Request| Some(Body { bytes: "?".into(), is_gzip: false });
        let server = Server::start(0, find).expect("a free port");
        for (path, mime) in
            [("v1.2/lab?embed", "text/html"), ("lab.js", "text/javascript"), ("lab.bin", "application/octet-stream")]
        {
            let response = send(&server, &format!("HEAD /{path} HTTP/1.1"));
            assert!(response.contains(&format!("\r\ncontent-type: {mime}")), "{path}: {response}");
        }
    }

    #[test]
    fn dropping_the_server_closes_its_connections_without_waiting_for_a_file() {
        let barrier = Arc::new(Barrier::new(2));
        let shared = Arc::clone(&barrier);
        let find = move |_: Request| {
            shared.wait();
            shared.wait();
            None
        };
        let server = Server::start(0, find).expect("a free port");
        let mut stream = TcpStream::connect(server.address).expect("the server accepts connections");
        stream.write_all(b"GET / HTTP/1.1\r\n\r\n").expect("the request can be sent");
        barrier.wait();
        drop(server);
        assert_eq!(io::read_to_string(stream).unwrap_or_default(), "");
        barrier.wait();
    }

    #[test]
    fn a_port_that_is_taken_is_an_error() {
        let find = |_: Request| None;
        let server = Server::start(0, find).expect("a free port");
        let error = Server::start(server.address.port(), find).expect_err("it is taken");
        assert_eq!(error.kind(), ErrorKind::AddrInUse);
    }
}
