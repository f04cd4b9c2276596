//! The page's entry point.

fn main() {
    #[cfg(target_arch = "wasm32")]
    ha_lab_ui::run();
    #[cfg(not(target_arch = "wasm32"))]
    eprintln!("This binary is the page and runs in a browser: ./dev serve. On the command line use halab.");
}
