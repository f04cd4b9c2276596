//! The entry point of an embedded lab that has few controls or none.

fn main() {
    #[cfg(target_arch = "wasm32")]
    ha_lab_ui::run_embed();
    #[cfg(not(target_arch = "wasm32"))]
    eprintln!("This binary runs in a frame of a web page: see docs/embedding.md. On the command line use halab.");
}
