//! Tells `halab --version` which commit the program was compiled from.
//!
//! A macro runs exactly when the program is compiled. A build script would either have to watch git, and rebuild the
//! whole package after every commit, or would miss changes to the sources.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use proc_macro::{Literal, TokenStream, TokenTree};

/// Where `./dev package` records the commit in the sources that it writes.
const PACKAGED: &str = "crates/serve/site/commit.txt";

/// Expands to a string such as ` (4c5baaf7)`, which is empty if the commit is unknown. With uncommitted changes, it is
/// ` (4c5baaf7-dirty)`.
#[proc_macro]
pub fn version_suffix(_: TokenStream) -> TokenStream {
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());
    let commit = fs::read_to_string(root.join(PACKAGED)).ok().or_else(|| checked_out(&root));
    let suffix = commit.map_or_default(|commit| format!(" ({})", commit.trim()));
    TokenTree::from(Literal::string(&suffix)).into()
}

fn checked_out(root: &Path) -> Option<String> {
    // Without --git-dir, git would describe any repository that the sources were unpacked in.
    let arguments = "--git-dir .git describe --always --dirty --abbrev=8 --exclude *".split(' ');
    let output = Command::new("git").args(arguments).current_dir(root).output().ok()?;
    String::from_utf8(output.stdout).ok().filter(|_| output.status.success())
}
