//! The page's entry point.

fn main() {
    #[cfg(split)]
    split::run();
    #[cfg(all(target_arch = "wasm32", not(split)))]
    ha_lab_ui::run();
    #[cfg(not(target_arch = "wasm32"))]
    eprintln!("This binary is the page and runs in a browser: ./dev serve. On the command line use halab.");
}

/// The split points. They are here, because in a library they would keep their code in every binary that uses it.
#[cfg(split)]
#[allow(clippy::unnecessary_wraps, reason = "`wasm_split` returns the error of a failed fetch")]
mod split {
    use ha_lab_ui::{Features, Group};
    use wasm_split_helpers::{SplitLoaderError, wasm_split};

    pub fn run() {
        ha_lab_ui::run_split(|group| Box::pin(fetch(group)), async {
            install_interpreter().await.ok()?;
            work().await.ok()
        });
    }

    async fn fetch(group: Group) -> Option<Features> {
        match group {
            Group::Menus => menus().await.ok(),
            Group::Families => families().await.ok(),
            Group::Embed => embed().await.ok(),
            Group::Lessons => lessons().await.ok(),
            Group::Tools => tools().await.ok(),
            Group::Pages => pages().await.ok(),
            Group::Code => code().await.ok(),
            Group::Sequence => sequence().await.ok(),
        }
    }

    #[wasm_split(menus, fallible)]
    fn menus() -> Result<Features, SplitLoaderError> {
        Ok(Features::MENUS)
    }

    #[wasm_split(families, fallible)]
    fn families() -> Result<Features, SplitLoaderError> {
        Ok(Features::FAMILIES)
    }

    #[wasm_split(embed, fallible)]
    fn embed() -> Result<Features, SplitLoaderError> {
        Ok(Features::EMBED)
    }

    #[wasm_split(lessons, fallible)]
    fn lessons() -> Result<Features, SplitLoaderError> {
        Ok(Features::LESSONS)
    }

    #[wasm_split(tools, fallible)]
    fn tools() -> Result<Features, SplitLoaderError> {
        Ok(Features::TOOLS)
    }

    #[wasm_split(pages, fallible)]
    fn pages() -> Result<Features, SplitLoaderError> {
        Ok(Features::PAGES)
    }

    #[wasm_split(code, fallible)]
    fn code() -> Result<Features, SplitLoaderError> {
        Ok(Features::CODE)
    }

    #[wasm_split(sequence, fallible)]
    fn sequence() -> Result<Features, SplitLoaderError> {
        Ok(Features::SEQUENCE)
    }

    /// It is apart from [`work`], so that the calculator doesn't need the interpreter.
    #[wasm_split(code, fallible)]
    fn install_interpreter() -> Result<(), SplitLoaderError> {
        ha_lab_ui::install_interpreter();
        Ok(())
    }

    /// Only the single file's workers call this. It is a split point to keep the studies out of the main module.
    #[wasm_split(pages, fallible)]
    fn work() -> Result<fn(), SplitLoaderError> {
        Ok(ha_lab_ui::work_without_scripts)
    }
}
