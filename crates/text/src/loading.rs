//! What the page says while a part of it is loading.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts about loading.
    LoadingTexts;

    waiting: "Loading more of the lab…", "正在加载其余内容…";
    failed: "Part of the lab failed to load. Check your connection.", "部分功能加载失败，请检查网络连接。";
    retry: "Try again", "重试";
}

impl Lang {
    /// Returns the fixed texts about loading.
    pub fn loading(self) -> &'static LoadingTexts {
        match self {
            Self::En => &LoadingTexts::EN,
            Self::Zh => &LoadingTexts::ZH,
        }
    }
}
