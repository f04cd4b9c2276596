//! Rasterizing SVG on a canvas, and putting images into files and on the clipboard.

use js_sys::{Array, Object, Promise, Reflect, Uint8Array};
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{
    Blob, BlobPropertyBag, CanvasRenderingContext2d, ClipboardItem, HtmlCanvasElement, HtmlImageElement, Url,
};

use super::{data_url, document, download, window};

/// How long the URL of a download stays valid. The browser may ask where to save the file before it reads it.
const DOWNLOAD_MS: u32 = 600_000;

/// A canvas that isn't on the page.
pub struct Canvas {
    element: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
}

impl Canvas {
    pub fn new(width: u32, height: u32) -> Result<Self, JsValue> {
        let element: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
        element.set_width(width);
        element.set_height(height);
        let options = Object::new();
        Reflect::set(&options, &"willReadFrequently".into(), &JsValue::TRUE)?;
        let context = element.get_context_with_context_options("2d", &options)?.ok_or(JsValue::NULL)?.dyn_into()?;
        Ok(Self { element, context })
    }

    fn size(&self) -> (f64, f64) {
        (self.element.width().into(), self.element.height().into())
    }

    /// Draws an image over the whole canvas.
    pub fn draw(&self, image: &HtmlImageElement) -> Result<(), JsValue> {
        let (width, height) = self.size();
        self.context.draw_image_with_html_image_element_and_dw_and_dh(image, 0.0, 0.0, width, height)
    }

    /// Returns the RGBA pixels.
    pub fn pixels(&self) -> Result<Vec<u8>, JsValue> {
        let (width, height) = self.size();
        Ok(self.context.get_image_data(0.0, 0.0, width, height)?.data().0)
    }

    /// Returns a PNG as a data URL.
    pub fn png_url(&self) -> Result<String, JsValue> {
        self.element.to_data_url()
    }

    /// Copies a PNG to the clipboard. Resolves to `false` if the browser refuses, or has no clipboard API, as over plain HTTP.
    pub fn copy(&self) -> impl Future<Output = bool> + use<> {
        // Safari allows this only during the click, so the clipboard gets a promise of the image.
        let write = || -> Result<Promise, JsValue> {
            let clipboard = window().navigator().clipboard();
            if clipboard.is_undefined() {
                return Err(JsValue::NULL);
            }
            let png = Promise::new(&mut |resolve, reject| {
                if let Err(error) = self.element.to_blob(&resolve) {
                    let _ = reject.call1(&JsValue::NULL, &error);
                }
            });
            let formats = Object::new();
            Reflect::set(&formats, &"image/png".into(), &png)?;
            Ok(clipboard
                .write(&Array::of1(ClipboardItem::new_with_record_from_str_to_blob_promise(&formats)?.as_ref())))
        };
        let pending = write();
        async move {
            match pending {
                Ok(promise) => promise.await.is_ok(),
                Err(_) => false,
            }
        }
    }
}

/// Loads an SVG as an image. The page handles its other events in the meantime.
pub async fn load_svg(svg: &str) -> Result<HtmlImageElement, JsValue> {
    let image = HtmlImageElement::new()?;
    // Unlike `decode()` and timers, these events aren't delayed in a background tab.
    let loaded = Promise::new(&mut |resolve, reject| {
        image.set_onload(Some(&resolve));
        image.set_onerror(Some(&reject));
    });
    image.set_src(&data_url("image/svg+xml", svg));
    loaded.await?;
    Ok(image)
}

/// Downloads bytes as a file with this name.
pub fn download_bytes(name: &str, media_type: &str, bytes: &[u8]) -> Result<(), JsValue> {
    let options = BlobPropertyBag::new();
    options.set_type(media_type);
    let blob = Blob::new_with_u8_array_sequence_and_options(&Array::of1(&Uint8Array::from(bytes)), &options)?;
    let url = Url::create_object_url_with_blob(&blob)?;
    download(name, &url);
    gloo_timers::callback::Timeout::new(DOWNLOAD_MS, move || drop(Url::revoke_object_url(&url))).forget();
    Ok(())
}
