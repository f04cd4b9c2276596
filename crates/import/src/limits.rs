//! The limits of an import. Past any of them, it is refused.

/// The maximum number of files.
pub const MAX_FILES: usize = 128;
/// The maximum size of a file. A `redis.conf` with all its comments has about 110 KB.
pub const MAX_FILE_BYTES: usize = 1 << 20;
/// The maximum depth of nested blocks.
pub const MAX_DEPTH: usize = 32;
/// The maximum number of files in a folder. Only those that matter count towards [`MAX_FILES`].
pub const MAX_FOLDER_FILES: usize = 1_000;
/// The maximum size of all files together, and of a folder without the files that are too large to be read.
pub const MAX_FOLDER_BYTES: usize = 16 << 20;
/// The maximum number of containers, and of configurations in all files together.
pub const MAX_CONFIGURATIONS: usize = 128;
/// The maximum size of the files and variables of all containers, counted once for each copy.
pub const MAX_EXPANDED_BYTES: usize = 32 << 20;
/// The maximum number of Kubernetes resources.
pub const MAX_RESOURCES: usize = 1_000;
/// The maximum number of included files, counted each time that one is included.
pub const MAX_INCLUDES: usize = 256;
