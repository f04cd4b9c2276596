//! The entry point of a Web Worker.

fn main() {
    #[cfg(target_arch = "wasm32")]
    ha_lab_ui::work();
    #[cfg(not(target_arch = "wasm32"))]
    eprintln!("This binary runs in a Web Worker of the page: ./dev serve. On the command line use halab.");
}
