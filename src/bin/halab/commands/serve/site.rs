//! The files that `halab serve` offers: the page, from a folder or from this program, and a folder of lessons.
//!
//! Hidden files, and links that lead out of a folder, are never served.
#![expect(clippy::disallowed_types, reason = "modification times tell when a cached file is outdated")]

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use ha_lab_serve::SITE;
use hyper::body::Bytes;

/// The largest file that is served.
const MAX_FILE_BYTES: u64 = 64 << 20;
/// The size at which the cache is emptied.
const MAX_CACHE_BYTES: usize = 256 << 20;
/// The path below which the lessons are served.
pub const LESSONS: &str = "lessons/";

pub struct Site {
    /// The page's folder, or `None` for the embedded page.
    page: Option<PathBuf>,
    lessons: Option<PathBuf>,
    /// The files that were served, so that a whole class shares one copy of each.
    cache: Mutex<BTreeMap<PathBuf, Cached>>,
}

#[derive(Clone)]
struct Cached {
    modified: Option<SystemTime>,
    plain: Bytes,
    gzip: Bytes,
}

impl Site {
    pub fn new(page: Option<&Path>, lessons: Option<&Path>) -> io::Result<Self> {
        let [page, lessons] = [page, lessons].map(|folder| folder.map(fs::canonicalize).transpose());
        Ok(Self { page: page?, lessons: lessons?, cache: Mutex::default() })
    }

    /// Returns the content of a file, compressed if `is_gzip`.
    pub fn get(&self, path: &str, is_gzip: bool) -> Option<Bytes> {
        let file = match (self.lessons.as_ref().zip(path.strip_prefix(LESSONS)), &self.page) {
            (Some((folder, name)), _) => self.read(folder, name),
            (None, Some(folder)) => self.read(folder, path),
            (None, None) => self.embedded(path),
        }?;
        Some(if is_gzip { file.gzip } else { file.plain })
    }

    fn read(&self, folder: &Path, path: &str) -> Option<Cached> {
        if path.split('/').any(|name| name.is_empty() || name.starts_with('.') || name.contains(['\\', ':'])) {
            return None;
        }
        let file = folder.join(path).canonicalize().ok().filter(|file| file.starts_with(folder))?;
        let metadata = file.metadata().ok().filter(|it| it.is_file() && it.len() <= MAX_FILE_BYTES)?;
        self.cached(&file, metadata.modified().ok(), || {
            let plain = fs::read(&file)?;
            let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(&plain)?;
            Ok((plain.into(), encoder.finish()?.into()))
        })
    }

    fn embedded(&self, path: &str) -> Option<Cached> {
        let (name, gzip) = SITE.iter().find(|(name, _)| *name == path)?;
        self.cached(Path::new(name), None, || {
            let mut plain = Vec::new();
            GzDecoder::new(*gzip).read_to_end(&mut plain)?;
            Ok((plain.into(), Bytes::from_static(gzip)))
        })
    }

    /// Returns a file from the cache. If it is missing or outdated, `load` returns its plain and compressed content.
    fn cached(
        &self,
        file: &Path,
        modified: Option<SystemTime>,
        load: impl FnOnce() -> io::Result<(Bytes, Bytes)>,
    ) -> Option<Cached> {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cached) = cache.get(file).filter(|cached| cached.modified == modified) {
            return Some(cached.clone());
        }
        if cache.values().map(|cached| cached.plain.len() + cached.gzip.len()).sum::<usize>() > MAX_CACHE_BYTES {
            cache.clear();
        }
        let (plain, gzip) = load().ok()?;
        let cached = Cached { modified, plain, gzip };
        cache.insert(file.to_owned(), cached.clone());
        Some(cached)
    }
}
