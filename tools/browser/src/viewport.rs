//! The viewport sizes that the page is built and tested for.

/// The size of a viewport.
#[derive(Clone, Copy, Debug)]
pub struct Size {
    /// The width in CSS pixels.
    pub width: u32,
    /// The height in CSS pixels.
    pub height: u32,
}

/// A projector or a small laptop.
pub const DESKTOP: Size = Size { width: 1280, height: 720 };
/// An iframe in another page.
pub const FRAME: Size = Size { width: 640, height: 400 };
/// A small phone.
pub const PHONE: Size = Size { width: 375, height: 812 };
