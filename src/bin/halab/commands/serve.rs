//! `halab serve`: serves the page on the loopback interface, for users without a checkout.
//!
//! A packaged `halab` has the page embedded at compile time: see `crates/serve/site`.

use std::io::{self, ErrorKind, Read, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::Duration;

use flate2::read::GzDecoder;
use ha_lab_serve::{Body, Request, SITE, Server, folder};

use crate::error::Error;
use crate::progress;

/// How often to check for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Serve the lab locally and open it in the browser
///
/// Everything is served by this program, so it needs no network, and only this machine can reach it. Press Ctrl-C to stop it.
#[derive(clap::Args)]
pub struct Args {
    /// A built page, such as dist in a checkout [default: the page embedded in this program]
    folder: Option<PathBuf>,
    /// The port, from 1 to 65535, or 0 for any free port [default: the first free port from 8080]
    #[arg(long, value_name = "N", value_parser = parse_port)]
    port: Option<u16>,
    /// Print the address without opening a browser
    #[arg(long)]
    no_open: bool,
}

fn parse_port(text: &str) -> Result<u16, &'static str> {
    text.parse().map_err(|_| "expected a whole number from 0 to 65535")
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let server = match &args.folder {
        Some(page) if !page.join("index.html").is_file() => {
            return Err(Error::Serve(format!("{} is not a built page: it has no index.html.", page.display())));
        }
        Some(page) => start(args.port, folder(page.clone())),
        None if SITE.is_empty() => {
            let message =
                "This halab has no embedded page, because it was compiled from a checkout: run './dev serve' there.";
            return Err(Error::Serve(message.to_owned()));
        }
        None => start(args.port, embedded_file),
    }?;
    let url = server.url();
    writeln!(out, "HA Lab: {url}   (stop with Ctrl-C)")?;
    out.flush()?;
    if !args.no_open && open::that_detached(&url).is_err() {
        eprintln!("halab: could not open a browser; open the address yourself.");
    }
    let is_interrupted = progress::interrupt_flag();
    while !is_interrupted.load(Ordering::Relaxed) {
        thread::sleep(POLL_INTERVAL);
    }
    Ok(ExitCode::SUCCESS)
}

fn start(port: Option<u16>, find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static) -> Result<Server, Error> {
    let started = match port {
        Some(port) => Server::start(port, find),
        None => Server::start_anywhere(find),
    };
    started.map_err(|error| match (port, error.kind()) {
        (Some(port), ErrorKind::AddrInUse) => {
            Error::Serve(format!("Port {port} is taken: name another one with --port, or leave it out for a free one."))
        }
        _ => Error::Serve(format!("Cannot listen on a port: {error}.")),
    })
}

/// Returns a file of the embedded page.
fn embedded_file(request: Request) -> Option<Body> {
    let (_, compressed) = SITE.iter().find(|(name, _)| *name == request.path)?;
    if request.accepts_gzip {
        return Some(Body { bytes: (*compressed).into(), is_gzip: true });
    }
    decompress(compressed).ok().map(|bytes| Body { bytes: bytes.into(), is_gzip: false })
}

fn decompress(compressed: &[u8]) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    GzDecoder::new(compressed).read_to_end(&mut bytes)?;
    Ok(bytes)
}
