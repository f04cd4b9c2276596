//! Prints the opening picture, which `tools/page` puts into `index.html`.

fn main() {
    println!("{}", ha_lab_ui::opening_picture());
}
