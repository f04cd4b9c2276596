//! Marking a clicked control as busy, whichever view has rendered it.

use std::cell::Cell;
use std::rc::Rc;

use wasm_bindgen::JsCast as _;
use web_sys::Element;

const BUSY: &str = "aria-busy";

/// The control whose command is waiting, if there is one.
pub struct BusyControl {
    /// The target of the last click, unless a key has been pressed since.
    clicked: Rc<Cell<Option<Element>>>,
    marked: Option<Element>,
}

impl BusyControl {
    pub fn new() -> Self {
        let clicked = Rc::new(Cell::new(None));
        let (on_click, on_key) = (Rc::clone(&clicked), Rc::clone(&clicked));
        super::intercept("click", move |event| on_click.set(event.target().and_then(|it| it.dyn_into().ok())));
        super::intercept("keydown", move |_| on_key.set(None));
        Self { clicked, marked: None }
    }

    /// Moves the mark to the button or link that was clicked last.
    pub fn mark(&mut self) {
        self.clear();
        self.marked = self.clicked.take().and_then(|target| target.closest("button, a").ok()?);
        if let Some(control) = &self.marked {
            let _ = control.set_attribute(BUSY, "true");
        }
    }

    pub fn clear(&mut self) {
        if let Some(control) = self.marked.take() {
            let _ = control.remove_attribute(BUSY);
        }
    }
}
