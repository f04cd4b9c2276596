//! Answers HTTP requests with hyper, and limits how many connections clients hold and for how long.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{self, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::{task, time};

use crate::path::{cache_control, content_type, requested_path};
use crate::{Body, Request};

type Find = dyn Fn(Request) -> Option<Body> + Send + Sync;

/// How long to wait after a failed `accept`, which usually means that the process is out of file descriptors.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

/// What clients may demand of a server.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Further connections wait until one is closed.
    pub(crate) connections: usize,
    /// Further connections from the same address are closed. A whole class may be behind one NAT.
    connections_per_address: usize,
    /// The time to send a request's headers, and the time for which an idle connection stays open.
    request_timeout: Duration,
    /// The lifetime of a connection, which bounds a client that doesn't read its response.
    connection_timeout: Duration,
    request_bytes: usize,
}

impl Limits {
    /// The limits of `halab serve`, which other machines may reach.
    pub const NETWORK: Self = Self {
        connections: 900,
        connections_per_address: 300,
        request_timeout: Duration::from_secs(10),
        connection_timeout: Duration::from_mins(5),
        request_bytes: 65_536,
    };

    /// The limits of `./dev serve` and the tests, whose browser may be slow because it shares a busy machine.
    pub(crate) const LOOPBACK: Self =
        Self { request_timeout: Duration::from_mins(1), connection_timeout: Duration::MAX, ..Self::NETWORK };
}

pub(crate) async fn accept(listener: TcpListener, find: Arc<Find>, limits: Limits) {
    let total = Arc::new(Semaphore::new(limits.connections));
    let mut by_address = BTreeMap::<IpAddr, Arc<Semaphore>>::new();
    while let Ok(permit) = Arc::clone(&total).acquire_owned().await {
        let Ok((stream, peer)) = listener.accept().await else {
            time::sleep(ACCEPT_RETRY).await;
            continue;
        };
        by_address.retain(|_, free| free.available_permits() < limits.connections_per_address);
        let free = by_address.entry(peer.ip()).or_insert_with(|| Semaphore::new(limits.connections_per_address).into());
        let Ok(address_permit) = Arc::clone(free).try_acquire_owned() else { continue };
        let find = Arc::clone(&find);
        tokio::spawn(async move {
            serve_connection(stream, &find, limits).await;
            drop((permit, address_permit));
        });
    }
}

async fn serve_connection(stream: TcpStream, find: &Arc<Find>, limits: Limits) {
    let _ = stream.set_nodelay(true);
    let service = service_fn(|request| async { Ok::<_, Infallible>(respond(Arc::clone(find), request).await) });
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(limits.request_timeout)
        .max_buf_size(limits.request_bytes)
        .half_close(true)
        .serve_connection(TokioIo::new(stream), service);
    // A client that disconnects or is too slow is not an error of the server.
    let _ = time::timeout(limits.connection_timeout, connection).await;
}

async fn respond(find: Arc<Find>, request: hyper::Request<Incoming>) -> Response<Full<Bytes>> {
    if ![Method::GET, Method::HEAD].contains(request.method()) {
        let mut response = refusal(StatusCode::METHOD_NOT_ALLOWED, "This server is read-only.\n");
        response.headers_mut().insert(header::ALLOW, HeaderValue::from_static("GET, HEAD"));
        return response;
    }
    let path = requested_path(request.uri().path());
    let encodings = request.headers().get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok());
    let accepts_gzip = encodings.is_some_and(|encodings| encodings.contains("gzip"));
    // Reading and compressing a file must not hold up the one thread that serves all connections.
    let wanted = path.clone();
    let Ok(Some(body)) = task::spawn_blocking(move || find(Request { path: &wanted, accepts_gzip })).await else {
        return refusal(StatusCode::NOT_FOUND, "There is no such file.\n");
    };
    let headers = [
        (header::CONTENT_TYPE, content_type(&path)),
        (header::CACHE_CONTROL, cache_control(&path)),
        (header::VARY, "Accept-Encoding"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    let headers = headers.into_iter().chain(body.is_gzip.then_some((header::CONTENT_ENCODING, "gzip")));
    let mut response = Response::new(Full::new(body.bytes));
    response.headers_mut().extend(headers.map(|(name, value)| (name, HeaderValue::from_static(value))));
    response
}

fn refusal(status: StatusCode, reason: &'static str) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::from(reason));
    *response.status_mut() = status;
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("text/plain"));
    response
}

#[cfg(test)]
mod tests {
    use std::io::{self, Read as _, Write as _};
    use std::net::{Ipv4Addr, TcpListener, TcpStream};

    use super::*;
    use crate::{Server, folder};

    const LIMITS: Limits = Limits::NETWORK;
    const REQUEST: &str = "GET /Cargo.toml HTTP/1.1\r\nConnection: close\r\n\r\n";

    fn start(limits: Limits) -> Server {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        Server::with_listener(listener, limits, folder(env!("CARGO_MANIFEST_DIR").into())).unwrap()
    }

    /// Sends the text, and returns what arrives until the server closes the connection.
    fn exchange(server: &Server, text: &str) -> String {
        let mut stream = TcpStream::connect(server.address).unwrap();
        stream.set_read_timeout(Some(Duration::from_mins(1))).unwrap();
        let _ = stream.write_all(text.as_bytes());
        let mut response = String::new();
        if let Err(error) = stream.read_to_string(&mut response) {
            assert_eq!(error.kind(), io::ErrorKind::ConnectionReset, "the server keeps the connection open");
        }
        response
    }

    #[test]
    fn an_unfinished_request_times_out_and_frees_its_connection() {
        let server = start(Limits { connections: 1, request_timeout: Duration::from_millis(200), ..LIMITS });
        let _silent = TcpStream::connect(server.address).unwrap();
        assert!(!exchange(&server, "GET /Cargo.toml HTTP/1.1\r\n").contains("200 OK"));
        assert!(exchange(&server, REQUEST).starts_with("HTTP/1.1 200 OK"));
    }

    #[test]
    fn a_connection_is_closed_at_the_end_of_its_lifetime() {
        let (request_timeout, connection_timeout) = (Duration::from_hours(1), Duration::from_millis(200));
        assert_eq!(exchange(&start(Limits { request_timeout, connection_timeout, ..LIMITS }), ""), "");
    }

    #[test]
    fn one_address_cannot_hold_all_connections() {
        let server = start(Limits { connections_per_address: 2, request_timeout: Duration::from_hours(1), ..LIMITS });
        let _first = TcpStream::connect(server.address).unwrap();
        let mut second = TcpStream::connect(server.address).unwrap();
        assert_eq!(exchange(&server, REQUEST), "");
        second.write_all(REQUEST.as_bytes()).unwrap();
        assert!(io::read_to_string(second).unwrap().starts_with("HTTP/1.1 200 OK"));
    }

    #[test]
    fn long_requests_and_writes_are_refused() {
        let server = start(LIMITS);
        let long = format!("GET /Cargo.toml HTTP/1.1\r\nCookie: {}\r\n\r\n", "a".repeat(4 * LIMITS.request_bytes));
        assert!(!exchange(&server, &long).contains("200 OK"));
        assert!(exchange(&server, &REQUEST.replace("GET", "PUT")).starts_with("HTTP/1.1 405 "));
    }
}
