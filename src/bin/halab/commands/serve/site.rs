//! The files that `halab serve` offers: the page, from a folder or from this program, and a folder of lessons.
//!
//! Hidden files, and links that lead out of a folder, are never served.
#![expect(clippy::disallowed_types, reason = "modification times tell when a cached file is outdated")]

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::SystemTime;

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use ha_lab_serve::{Body, Bytes, Request, SITE};

/// The largest file that is served.
const MAX_FILE_BYTES: u64 = 64 << 20;
/// The largest file that is compressed. Larger ones are videos or archives, which would take seconds and not shrink.
const MAX_COMPRESSED_BYTES: usize = 32 << 20;
/// The size at which the cache is emptied.
const MAX_CACHE_BYTES: usize = 256 << 20;
/// The path below which the lessons are served.
pub const LESSONS: &str = "lessons/";

pub struct Site {
    /// The page's folder, or `None` for the embedded page.
    page: Option<PathBuf>,
    lessons: Option<PathBuf>,
    /// The files that were served, so that a whole class shares one copy of each.
    cache: Mutex<BTreeMap<PathBuf, Arc<Cached>>>,
}

struct Cached {
    modified: Option<SystemTime>,
    /// Only the requests for this file wait while it is loaded. `None` if that failed.
    content: OnceLock<Option<Content>>,
}

/// The content of a file.
#[derive(Clone)]
struct Content {
    plain: Bytes,
    gzip: Option<Bytes>,
}

impl Site {
    pub fn new(page: Option<&Path>, lessons: Option<&Path>) -> io::Result<Self> {
        let [page, lessons] = [page, lessons].map(|folder| folder.map(fs::canonicalize).transpose());
        Ok(Self { page: page?, lessons: lessons?, cache: Mutex::default() })
    }

    /// Returns the content of a file. Blocks while the file is read and compressed.
    pub fn get(&self, Request { path, accepts_gzip }: Request) -> Option<Body> {
        let content = match (self.lessons.as_ref().zip(path.strip_prefix(LESSONS)), &self.page) {
            (Some((folder, name)), _) => self.read(folder, name),
            (None, Some(folder)) => self.read(folder, path),
            (None, None) => self.embedded(path),
        }?;
        let gzip = content.gzip.filter(|_| accepts_gzip);
        Some(Body { is_gzip: gzip.is_some(), bytes: gzip.unwrap_or(content.plain) })
    }

    fn read(&self, folder: &Path, path: &str) -> Option<Content> {
        if path.split('/').any(|name| name.is_empty() || name.starts_with('.') || name.contains(['\\', ':'])) {
            return None;
        }
        let file = folder.join(path).canonicalize().ok().filter(|file| file.starts_with(folder))?;
        let metadata = file.metadata().ok().filter(|it| it.is_file() && it.len() <= MAX_FILE_BYTES)?;
        self.cached(&file, metadata.modified().ok(), || {
            let plain = fs::read(&file)?;
            if plain.len() > MAX_COMPRESSED_BYTES {
                return Ok(Content { plain: plain.into(), gzip: None });
            }
            let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(&plain)?;
            Ok(Content { plain: plain.into(), gzip: Some(encoder.finish()?.into()) })
        })
    }

    fn embedded(&self, path: &str) -> Option<Content> {
        let (name, gzip) = SITE.iter().find(|(name, _)| *name == path)?;
        self.cached(Path::new(name), None, || {
            let mut plain = Vec::new();
            GzDecoder::new(*gzip).read_to_end(&mut plain)?;
            Ok(Content { plain: plain.into(), gzip: Some(Bytes::from_static(gzip)) })
        })
    }

    /// Returns a file from the cache, or from `load` if it is missing or outdated.
    fn cached(
        &self,
        file: &Path,
        modified: Option<SystemTime>,
        load: impl FnOnce() -> io::Result<Content>,
    ) -> Option<Content> {
        self.entry(file, modified).content.get_or_init(|| load().ok()).clone()
    }

    fn entry(&self, file: &Path, modified: Option<SystemTime>) -> Arc<Cached> {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        let is_valid =
            |cached: &&Arc<Cached>| cached.modified == modified && !matches!(cached.content.get(), Some(None));
        if let Some(cached) = cache.get(file).filter(is_valid) {
            return Arc::clone(cached);
        }
        let loaded = cache.values().filter_map(|cached| cached.content.get()?.as_ref());
        if loaded.map(|file| file.plain.len() + file.gzip.as_ref().map_or(0, Bytes::len)).sum::<usize>()
            > MAX_CACHE_BYTES
        {
            cache.clear();
        }
        let cached = Arc::new(Cached { modified, content: OnceLock::new() });
        cache.insert(file.to_owned(), Arc::clone(&cached));
        cached
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpStream;
    use std::time::Duration;

    use ha_lab_serve::Server;

    use super::*;

    fn request(server: &Server, name: &str) -> io::Result<TcpStream> {
        let mut stream = TcpStream::connect(server.url().trim_start_matches("http://").trim_end_matches('/'))?;
        stream.set_read_timeout(Some(Duration::from_mins(1)))?;
        write!(stream, "GET /{name} HTTP/1.1\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n")?;
        Ok(stream)
    }

    #[test]
    fn a_file_that_is_being_loaded_holds_up_only_its_own_requests() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR"));
        let site = Arc::new(Site::new(Some(folder), None).unwrap());
        let shared = Arc::clone(&site);
        let server = Server::start(0, move |request| shared.get(request)).unwrap();
        let file = folder.join("Cargo.toml").canonicalize().unwrap();
        let mut waiting = None;
        site.cached(&file, file.metadata().unwrap().modified().ok(), || {
            waiting = Some(request(&server, "Cargo.toml")?);
            let mut other = Vec::new();
            request(&server, "Trunk.toml")?.read_to_end(&mut other)?;
            assert!(other.starts_with(b"HTTP/1.1 200 OK"));
            Ok(Content { plain: "loaded once".into(), gzip: None })
        });
        let response = io::read_to_string(waiting.unwrap()).unwrap();
        assert!(response.ends_with("loaded once") && !response.contains("content-encoding"), "{response}");
    }
}
