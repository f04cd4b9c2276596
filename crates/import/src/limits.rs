//! The limits of an import. Past any of them, it is refused.

/// The maximum number of files.
pub const MAX_FILES: usize = 32;
/// The maximum size of a file. A `redis.conf` with all its comments has about 110 KB.
pub const MAX_FILE_BYTES: usize = 1 << 20;
/// The maximum depth of nested blocks.
pub const MAX_DEPTH: usize = 32;
