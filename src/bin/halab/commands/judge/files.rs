//! Collects the files of a class from folders and zip archives, and decodes their text.
//!
//! Every file is passed on, with its text or the reason why it has none. Only system files and folders that were read already
//! are ignored, and those are counted. Archives are read in memory, so the names in them never reach the file system.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufReader, Cursor, Read, Seek};
use std::path::{Path, PathBuf};

use encoding_rs::UTF_8;
use ha_lab_typed::{NoText, text_of};
use zip::ZipArchive;

use super::links::{has_link, markup_text};
use super::name_encoding;
use crate::error::Error;
use crate::input;
use crate::language::{pick, tr};

/// The maximum number of files and folders in all, and in one archive.
const MAX_FILES: usize = 20_000;
const MAX_ARCHIVE_FILES: usize = 5_000;
/// The maximum nesting of folders, and of archives.
const MAX_FOLDER_DEPTH: usize = 16;
const MAX_ARCHIVE_DEPTH: usize = 4;
/// The maximum size of a text, of an archive inside another, of an archive's contents, and of everything that is read.
const MAX_TEXT_BYTES: u64 = 8 << 20;
const MAX_INNER_ARCHIVE_BYTES: u64 = 128 << 20;
const MAX_UNPACKED_BYTES: u128 = 2 << 30;
const MAX_TOTAL_BYTES: u64 = 8 << 30;
/// The flag of an archive's entry that declares its name to be UTF-8 (APPNOTE 4.4.4).
const UTF_8_FLAG: u16 = 1 << 11;

/// Why a file has no text.
#[derive(Debug)]
pub enum Unreadable {
    /// The argument is not a file, a link or a built-in scenario.
    Argument(Error),
    Io(io::Error),
    NoText(NoText),
    EmptyFolder,
    Archive,
    TooLarge,
    TooDeep,
}

impl Unreadable {
    pub fn reason(&self) -> String {
        let text = match self {
            Self::Argument(error) => return error.to_string(),
            Self::Io(error) => return tr!("The file can't be read: {error}", "无法读取文件：{error}"),
            Self::NoText(NoText::Empty) => pick("The file is empty.", "文件是空的。"),
            Self::NoText(NoText::Picture) => pick("This is a picture, not a hand-in.", "这是图片，不是作业文件。"),
            Self::NoText(_) => pick(
                "This format can't be read. Unpack it, or ask for the hand-in file or link.",
                "无法读取这种格式。请先解压，或让学生提交作业文件或链接。",
            ),
            Self::EmptyFolder => pick("The folder or archive is empty.", "文件夹或压缩包是空的。"),
            Self::Archive => pick(
                "The archive is damaged, has a password, or uses an unsupported compression method.",
                "压缩包已损坏、设有密码，或使用了不支持的压缩方式。",
            ),
            Self::TooLarge => {
                pick("It is too large, or has too many files or links.", "文件太大，或其中的文件、链接太多。")
            }
            Self::TooDeep => pick("The folders or archives are nested too deeply.", "文件夹或压缩包嵌套得太深。"),
        };
        text.to_owned()
    }
}

/// Walks through folders and archives. A file in an archive has the path `ARCHIVE/NAME`.
pub struct Collector<'a> {
    on_file: &'a mut dyn FnMut(&str, Result<String, Unreadable>),
    /// The canonical paths of the folders that were read, of the roster, and of the command's own output.
    seen: BTreeSet<PathBuf>,
    files: usize,
    bytes: u64,
    /// The number of files and folders that were ignored.
    pub ignored: usize,
}

impl<'a> Collector<'a> {
    pub fn new(skipped: [Option<&Path>; 2], on_file: &'a mut dyn FnMut(&str, Result<String, Unreadable>)) -> Self {
        let seen = skipped.into_iter().filter_map(|path| path?.canonicalize().ok()).collect();
        Self { on_file, seen, files: 0, bytes: 0, ignored: 0 }
    }

    /// Reads a file, a folder or an archive, or standard input for `-`.
    ///
    /// # Errors
    ///
    /// Fails if the total number or size of the files exceeds its limit, because a table would then lack students.
    pub fn collect(&mut self, argument: &str) -> Result<(), Error> {
        match argument {
            "-" => self.stream(argument, &mut io::stdin().lock(), 0),
            path => self.path(Path::new(path), 0),
        }
    }

    /// Passes on a text that doesn't come from a file.
    pub fn add(&mut self, name: &str, text: Result<String, Unreadable>) {
        (self.on_file)(name, text);
    }

    fn found(&mut self, name: &str, text: Result<String, Unreadable>) -> Result<(), Error> {
        (self.on_file)(&name.replace(char::is_control, " "), text);
        self.count(name)
    }

    fn count(&mut self, name: &str) -> Result<(), Error> {
        self.files += 1;
        if self.files <= MAX_FILES && self.bytes <= MAX_TOTAL_BYTES {
            return Ok(());
        }
        let (name, gib) = (name.replace(char::is_control, " "), MAX_TOTAL_BYTES >> 30);
        Err(Error::Usage(tr!(
            "Stopped at {name}: judge reads at most {MAX_FILES} files and {gib} GiB at a time.",
            "读到 {name} 时停止：judge 一次最多读取 {MAX_FILES} 个文件、{gib} GiB。"
        )))
    }

    fn path(&mut self, path: &Path, depth: usize) -> Result<(), Error> {
        let name = name_encoding::of_path(path);
        let is_system = depth > 0 && path.file_name().is_some_and(|name| is_system_file(&name.to_string_lossy()));
        let canonical = path.canonicalize().ok();
        if is_system || depth > 0 && canonical.as_ref().is_some_and(|path| self.seen.contains(path)) {
            self.ignored += 1;
            return self.count(&name);
        }
        if path.is_dir() {
            self.seen.extend(canonical);
            return self.folder(path, depth);
        }
        // Opening a named pipe would wait for a writer, so only an argument may be one.
        if depth > 0 && path.exists() && !path.is_file() {
            return self.found(&name, Err(Unreadable::NoText(NoText::Unreadable)));
        }
        let mut file = match File::open(path) {
            Ok(file) => BufReader::new(file),
            Err(error) => return self.found(&name, Err(Unreadable::Io(error))),
        };
        if path.is_file() && io::BufRead::fill_buf(&mut file).is_ok_and(is_archive) {
            return self.archive(&name, file, 0);
        }
        self.stream(&name, &mut file, 0)
    }

    fn folder(&mut self, path: &Path, depth: usize) -> Result<(), Error> {
        let name = name_encoding::of_path(path);
        let list = |entries: fs::ReadDir| entries.take(MAX_FILES + 1).map(|entry| Ok(entry?.path())).collect();
        let mut entries: Vec<PathBuf> = match fs::read_dir(path).and_then(list) {
            Ok(entries) => entries,
            Err(error) => return self.found(&name, Err(Unreadable::Io(error))),
        };
        if depth >= MAX_FOLDER_DEPTH {
            return self.found(&name, Err(Unreadable::TooDeep));
        }
        let is_system = |path: &PathBuf| path.file_name().is_some_and(|name| is_system_file(&name.to_string_lossy()));
        if depth > 0 && entries.iter().all(is_system) {
            self.found(&name, Err(Unreadable::EmptyFolder))?;
        }
        entries.sort_unstable();
        entries.iter().try_for_each(|entry| self.path(entry, depth + 1))?;
        self.count(&name)
    }

    /// Reads a file that can't be sought in. `depth` is the number of archives around it.
    fn stream(&mut self, name: &str, file: &mut dyn Read, depth: usize) -> Result<(), Error> {
        match self.read(file) {
            Ok(bytes) if is_archive(&bytes) => self.archive(name, Cursor::new(bytes), depth),
            Ok(bytes) => self.found(name, decode(name, &bytes)),
            Err(Unreadable::Io(_)) if depth > 0 => self.found(name, Err(Unreadable::Archive)),
            Err(why) => self.found(name, Err(why)),
        }
    }

    /// Reads up to the limit for the file's kind. The size that an archive declares may be false.
    fn read(&mut self, file: &mut dyn Read) -> Result<Vec<u8>, Unreadable> {
        let mut bytes = Vec::new();
        (&mut *file).take(4).read_to_end(&mut bytes).map_err(Unreadable::Io)?;
        let limit = if is_archive(&bytes) { MAX_INNER_ARCHIVE_BYTES } else { MAX_TEXT_BYTES };
        let result = file.take(limit).read_to_end(&mut bytes);
        self.bytes += bytes.len() as u64;
        result.map_err(Unreadable::Io)?;
        if bytes.len() as u64 > limit { Err(Unreadable::TooLarge) } else { Ok(bytes) }
    }

    fn archive(&mut self, name: &str, file: impl Read + Seek, depth: usize) -> Result<(), Error> {
        let Ok(mut archive) = ZipArchive::new(file) else { return self.found(name, Err(Unreadable::Archive)) };
        if depth >= MAX_ARCHIVE_DEPTH {
            return self.found(name, Err(Unreadable::TooDeep));
        }
        if archive.len() > MAX_ARCHIVE_FILES
            || archive.decompressed_size().is_some_and(|size| size > MAX_UNPACKED_BYTES)
        {
            return self.found(name, Err(Unreadable::TooLarge));
        }
        let mut entries = entries(name, &archive);
        // Word, Excel and their OpenDocument counterparts.
        if entries.iter().any(|(entry, _)| entry == "[Content_Types].xml" || entry == "META-INF/manifest.xml") {
            let text = self.office_text(&mut archive, &entries);
            return self.found(name, text);
        }
        let count = entries.len();
        entries.retain(|(entry, _)| !entry.split('/').any(is_system_file));
        self.ignored += count - entries.len();
        if entries.is_empty() {
            return self.found(name, Err(Unreadable::EmptyFolder));
        }
        for (position, (entry, index)) in entries.iter().enumerate() {
            let path = format!("{name}/{}", entry.trim_end_matches('/'));
            if entry.ends_with('/') {
                if !entries.get(position + 1).is_some_and(|(next, _)| next.starts_with(entry)) {
                    self.found(&path, Err(Unreadable::EmptyFolder))?;
                }
                continue;
            }
            match archive.by_index(*index) {
                Ok(mut file) => self.stream(&path, &mut file, depth + 1)?,
                Err(_) => self.found(&path, Err(Unreadable::Archive))?,
            }
        }
        Ok(())
    }

    /// Returns the text and the hyperlinks of an office document.
    fn office_text(
        &mut self,
        archive: &mut ZipArchive<impl Read + Seek>,
        entries: &[(String, usize)],
    ) -> Result<String, Unreadable> {
        let (mut text, start) = (String::new(), self.bytes);
        for (_, index) in entries.iter().filter(|(entry, _)| matches!(entry.rsplit('.').next(), Some("xml" | "rels"))) {
            let part = self.read(&mut archive.by_index(*index).map_err(|_| Unreadable::Archive)?)?;
            if self.bytes - start > MAX_TEXT_BYTES {
                return Err(Unreadable::TooLarge);
            }
            text.push_str(&markup_text(&String::from_utf8_lossy(&part)));
            text.push_str("\n|\n");
        }
        Ok(text)
    }
}

fn is_archive(start: &[u8]) -> bool {
    start.starts_with(b"PK\x03\x04") || start.starts_with(b"PK\x05\x06")
}

/// Whether an operating system or an editor made the file or folder.
fn is_system_file(name: &str) -> bool {
    ["__MACOSX", ".DS_Store", ".git", "Thumbs.db", "desktop.ini"].contains(&name)
        || ["._", "~$", ".~lock."].iter().any(|prefix| name.starts_with(prefix))
}

/// Returns the name and the index of each entry, sorted by name.
fn entries(archive_name: &str, archive: &ZipArchive<impl Read + Seek>) -> Vec<(String, usize)> {
    let raw = |index| {
        let entry = archive.by_index_data(index).ok()?;
        Some((entry.name_raw().to_vec(), entry.flags().as_u16() & UTF_8_FLAG != 0, index))
    };
    let raw: Vec<_> = (0..archive.len()).filter_map(raw).collect();
    let encoding = name_encoding::of_names(raw.iter().filter(|(_, is_utf_8, _)| !is_utf_8).map(|(name, ..)| &name[..]));
    if encoding != UTF_8 && raw.iter().any(|(name, is_utf_8, _)| !is_utf_8 && !name.is_ascii()) {
        let (archive, encoding) = (archive_name.replace(char::is_control, " "), encoding.name());
        eprintln!(
            "halab: {}",
            tr!("the file names in {archive} were read as {encoding}", "{archive} 中的文件名已按 {encoding} 读取")
        );
    }
    // Some tools write backslashes.
    let decode =
        |name, is_utf_8: bool| name_encoding::decode(name, if is_utf_8 { UTF_8 } else { encoding }).replace('\\', "/");
    let mut entries: Vec<_> = raw.iter().map(|(name, is_utf_8, index)| (decode(name, *is_utf_8), *index)).collect();
    entries.sort_unstable();
    entries
}

fn decode(name: &str, bytes: &[u8]) -> Result<String, Unreadable> {
    let text = match text_of(bytes) {
        Ok(found) => input::report_encoding(name, found),
        // A link is ASCII, so it can be found even in a binary file.
        Err(NoText::Unknown { .. }) if has_link(&String::from_utf8_lossy(bytes)) => {
            String::from_utf8_lossy(bytes).into_owned()
        }
        Err(why) => return Err(Unreadable::NoText(why)),
    };
    Ok(if text.trim_start().starts_with('<') { markup_text(&text) } else { text })
}
