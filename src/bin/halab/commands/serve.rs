//! `halab serve`: serves the page to this machine or to a classroom network, for users without a checkout.
//!
//! A packaged `halab` has the page embedded at compile time: see `crates/serve/site`.

mod site;

use std::io::{ErrorKind, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::Duration;

use ha_lab_serve::{Limits, SITE, Server, bind_anywhere};

use self::site::{LESSONS, Site};
use crate::error::Error;
use crate::progress;

/// How often to check for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Serve the lab and open it in the browser
///
/// Everything is served by this program, so it needs no internet access. Only this machine can reach it, unless you pass --host.
/// Press Ctrl-C to stop it.
#[derive(clap::Args)]
pub struct Args {
    /// A folder with a build of the lab's web page, such as dist in a source checkout [default: the build embedded in this program]
    folder: Option<PathBuf>,
    /// The IP address to listen on. With 0.0.0.0, everyone on your network can open the lab
    #[arg(long, value_name = "ADDRESS", value_parser = parse_host, default_value = "127.0.0.1")]
    host: IpAddr,
    /// The port, from 1 to 65535, or 0 for any free port [default: the first free port from 8080]
    #[arg(long, value_name = "N", value_parser = parse_port)]
    port: Option<u16>,
    /// Also serve the files in this folder, for links such as ?lesson=lessons/week-1.json
    #[arg(long, value_name = "FOLDER")]
    lessons: Option<PathBuf>,
    /// Print the address without opening a browser
    #[arg(long)]
    no_open: bool,
}

fn parse_port(text: &str) -> Result<u16, &'static str> {
    text.parse().map_err(|_| "expected a whole number from 0 to 65535")
}

fn parse_host(text: &str) -> Result<IpAddr, &'static str> {
    if text.eq_ignore_ascii_case("localhost") {
        return Ok(Ipv4Addr::LOCALHOST.into());
    }
    let expected = "expected an IP address without a port, such as 192.168.1.7, or 0.0.0.0 for all of this machine's";
    text.trim_matches(['[', ']']).parse().map_err(|_| expected)
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let site = open_site(args)?;
    let listener = listen(args.host, args.port)?;
    let port = listener.local_addr()?.port();
    let _server = Server::with_listener(listener, Limits::NETWORK, move |request| site.get(request))
        .map_err(|error| Error::Serve(format!("Cannot serve: {error}.")))?;

    let hosts = reachable_at(args.host, machine_addresses);
    let urls: Vec<_> = hosts.iter().map(|host| format!("http://{}/", SocketAddr::new(*host, port))).collect();
    writeln!(out, "HA Lab: {}   (stop with Ctrl-C)", urls[0])?;
    for url in &urls[1..] {
        writeln!(out, "    or: {url}")?;
    }
    if args.lessons.is_some() {
        writeln!(out, "Lessons: {}?lesson={LESSONS}FILE", urls[0])?;
    }
    if !hosts[0].is_loopback() {
        writeln!(out, "Everyone on this network can open it, unless a firewall blocks port {port}.")?;
    } else if !args.host.is_loopback() {
        writeln!(out, "This machine is not connected to a network, so nobody else can open it.")?;
    }
    out.flush()?;
    if !args.no_open && open::that_detached(&urls[0]).is_err() {
        eprintln!("halab: could not open a browser; open the address yourself.");
    }
    let is_interrupted = progress::interrupt_flag();
    while !is_interrupted.load(Ordering::Relaxed) {
        thread::sleep(POLL_INTERVAL);
    }
    Ok(ExitCode::SUCCESS)
}

fn open_site(args: &Args) -> Result<Site, Error> {
    let problem = match (&args.folder, &args.lessons) {
        (Some(page), _) if !page.join("index.html").is_file() => {
            format!("{} is not a built page: it has no index.html.", page.display())
        }
        (None, _) if SITE.is_empty() => "This halab has no embedded page, because it was compiled from a checkout: \
            run './dev serve' there, or './dev build' and then 'halab serve dist'."
            .to_owned(),
        (_, Some(lessons)) if !lessons.is_dir() => format!("{} is not a folder.", lessons.display()),
        (page, lessons) => match Site::new(page.as_deref(), lessons.as_deref()) {
            Ok(site) => return Ok(site),
            Err(error) => format!("Cannot open the folder: {error}."),
        },
    };
    Err(Error::Serve(problem))
}

fn listen(host: IpAddr, port: Option<u16>) -> Result<TcpListener, Error> {
    let listener = port.map_or_else(|| bind_anywhere(host), |port| TcpListener::bind((host, port)));
    listener.map_err(|error| {
        Error::Serve(match (port, error.kind()) {
            (Some(port), ErrorKind::AddrInUse) => {
                format!("Port {port} is taken: name another one with --port, or leave it out for a free one.")
            }
            (_, ErrorKind::AddrNotAvailable) => {
                format!("{host} is not an address of this machine. Use --host 0.0.0.0 for all of its addresses.")
            }
            _ => format!("Cannot listen on a port: {error}."),
        })
    })
}

/// Returns the addresses of the network interfaces that are up.
fn machine_addresses() -> Vec<IpAddr> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    interfaces.iter().filter(|it| it.is_oper_up() && !it.is_link_local()).map(if_addrs::Interface::ip).collect()
}

/// Returns the addresses to print for a server that listens on `host`, the likeliest first. There is at least one.
fn reachable_at(host: IpAddr, machine_addresses: impl FnOnce() -> Vec<IpAddr>) -> Vec<IpAddr> {
    if !host.is_unspecified() {
        return vec![host];
    }
    let mut addresses = machine_addresses();
    addresses.retain(|address| !address.is_loopback() && address.is_ipv4() == host.is_ipv4());
    // Docker and WSL take their addresses from 172.16.0.0/12, which other machines can't reach.
    addresses.sort_by_key(|address| matches!(address, IpAddr::V4(ip) if ip.is_private() && ip.octets()[0] == 172));
    if addresses.is_empty() {
        addresses.push(if host.is_ipv4() { Ipv4Addr::LOCALHOST.into() } else { std::net::Ipv6Addr::LOCALHOST.into() });
    }
    addresses
}

#[cfg(test)]
mod tests {
    use super::*;

    fn printed(host: &str, machine: &str) -> String {
        let addresses = reachable_at(parse_host(host).unwrap(), || machine.split(' ').flat_map(str::parse).collect());
        addresses.iter().map(IpAddr::to_string).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn listening_on_all_addresses_prints_those_that_students_can_open() {
        assert_eq!(printed("0.0.0.0", "127.0.0.1 172.17.0.1 fd00::1 192.168.1.7"), "192.168.1.7 172.17.0.1");
        assert_eq!(printed("[::]", "::1 fd00::1 192.168.1.7"), "fd00::1");
        assert_eq!(printed("0.0.0.0", "127.0.0.1"), "127.0.0.1");
        assert_eq!(printed("localhost", "192.168.1.7"), "127.0.0.1");
    }
}
