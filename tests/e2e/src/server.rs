//! Serves the built page on a free port, as a static host would.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex, PoisonError};

use ha_lab_serve::{Body, Server, folder as files};

/// The strict content security policy of `docs/hosting.md`.
pub const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; \
    worker-src 'self' data:; connect-src 'self'; img-src 'self' data:; manifest-src 'self'";

/// Returns `page` with a content security policy.
pub fn with_policy(policy: &str, page: &str) -> String {
    page.replacen("<head>", &format!("<head><meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">"), 1)
}

/// Scripts to run before the page's own. They are read each time the page is requested.
pub type InitScripts = Arc<Mutex<Vec<String>>>;

/// Serves `folder` on a port that no earlier call has used, and inserts `init_scripts` at the start of `index.html`.
///
/// # Errors
///
/// If the folder has no page.
pub fn start(folder: &Path, init_scripts: &InitScripts) -> io::Result<Server> {
    folder.join("index.html").metadata()?;
    on_unused_port(|| start_on_any_port(folder, Arc::clone(init_scripts)))
}

/// Calls `start` until its server has a port that no earlier one had.
///
/// # Errors
///
/// If `start` fails.
pub fn on_unused_port(start: impl Fn() -> io::Result<Server>) -> io::Result<Server> {
    // Browsers are reused, so on a recycled port a page would find an earlier test's storage.
    static USED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    loop {
        let server = start()?;
        if USED.lock().unwrap_or_else(PoisonError::into_inner).insert(server.url()) {
            return Ok(server);
        }
    }
}

fn start_on_any_port(folder: &Path, init_scripts: InitScripts) -> io::Result<Server> {
    let find = files(folder.to_owned());
    Server::start(0, move |request| {
        let mut body = find(request)?;
        let init_scripts = init_scripts.lock().ok()?;
        if request.path == "index.html" && !init_scripts.is_empty() {
            // Braces give each script its own scope.
            let scripts: Vec<_> = init_scripts.iter().map(|code| format!("<script>{{\n{code}\n}}</script>")).collect();
            let page =
                String::from_utf8_lossy(&body.bytes).replacen("<head>", &format!("<head>{}", scripts.concat()), 1);
            body.bytes = page.into_bytes().into();
        }
        Some(body)
    })
}

/// Serves `folder` compressed with `gzip -9`, for measurements.
///
/// # Errors
///
/// If the folder cannot be read.
pub fn start_gzipped(folder: &Path) -> io::Result<Server> {
    let mut files = BTreeMap::new();
    for entry in folder.read_dir()? {
        let entry = entry?;
        let compressed = Command::new("gzip").args(["-9", "-c"]).arg(entry.path()).output()?.stdout;
        files.insert(entry.file_name().to_string_lossy().into_owned(), compressed);
    }
    Server::start(0, move |request| Some(Body { bytes: files.get(request.path)?.clone().into(), is_gzip: true }))
}
