//! What leaves the page: figures, clips, embedded labs, file names, links and QR codes.

pub mod control;
pub mod embed;
pub mod embed_code;
pub mod figure;
pub mod file_name;
pub mod public_address;
pub mod qr;
