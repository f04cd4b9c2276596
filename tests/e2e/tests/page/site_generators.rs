//! Fenced `ha-lab` blocks in real sites, as `docs/site-generators.md` describes. `./dev e2e` builds them from `tests/hosts/blocks`.

use ha_lab_browser::Browser;
use ha_lab_e2e::DESKTOP;
use ha_lab_serve::{Server, folder};
use serde_json::json;

use crate::hosts::{LAB, built_site, until};

/// A site under the base path `/manual/`.
struct Site {
    browser: Browser,
    server: Server,
}

impl Site {
    fn open(name: &str) -> Self {
        let server = Server::start(0, folder(built_site(&format!("blocks/{name}")))).expect("a port");
        let browser = Browser::start();
        browser.resize(DESKTOP.width, DESKTOP.height);
        Self { browser, server }
    }

    /// Follows a link from the home page, which is client-side navigation in the generators that have it.
    fn visit(&self, title: &str) {
        self.browser.goto(&format!("{}manual/", self.server.url()));
        self.browser.eval(&format!("[...document.links].findLast((link) => link.textContent === '{title}').click()"));
        until(&self.browser, "the page has a lab", &format!("Boolean({LAB}?.shadowRoot?.querySelector('iframe'))"));
    }

    /// Waits until the lab in `element` shows `text`.
    fn wait_for(&self, element: &str, text: &str) {
        self.browser.eval(&format!("{element}.scrollIntoView({{ block: 'center', behavior: 'instant' }})"));
        until(&self.browser, &format!("the lab shows '{text}'"), &format!("{}.includes('{text}')", text_of(element)));
    }

    fn assert_shows_failsafe_mode(&self) {
        self.visit("Failsafe mode");
        self.wait_for(LAB, "postgresql0");
        self.browser.eval(&format!("{LAB}.seek(50); {LAB}.pause()"));
        for word in ["primary in failsafe mode", "leader lock", "replica", "etcd1"] {
            self.wait_for(LAB, word);
        }
        let found = self.browser.eval(&format!(
            "const page = {LAB}.shadowRoot.querySelector('iframe').contentDocument.documentElement;
             return [{}.match(/master|standby/g), {LAB}.querySelector('[slot]').checkVisibility({{ visibilityProperty: true }}),
               {LAB}.getBoundingClientRect().right <= innerWidth, page.scrollWidth <= page.clientWidth]",
            text_of(LAB)
        ));
        assert_eq!(found, json!([null, false, true, true]), "Patroni's words, no fallback, and nothing too wide");
    }

    fn assert_keeps_the_text_and_the_structure(&self) {
        self.visit("Syntax");
        let found = self.browser.eval(&format!(
            "const attributes = (names) => names.map((name) => {LAB}.getAttribute(name));
             return {{
               yaml: [...document.querySelectorAll('ha-lab')].map((lab) => lab.getAttribute('yaml')),
               options: attributes(['start', 'controls', 'autoplay', 'title', 'loop']),
               fallback: {LAB}.querySelector('[slot=poster] img')?.src.startsWith('data:image/svg')
                 ?? {LAB}.textContent.includes({LAB}.getAttribute('yaml').split('\\n')[0]),
               list: document.querySelector('#in-list').closest('ol').children.length,
               quote: document.querySelector('#in-quote').closest('blockquote').textContent.includes('The quote goes on.'),
               example: [...document.querySelectorAll('pre')].some((pre) => pre.textContent.includes('```ha-lab')),
             }}"
        ));
        let text = r#"# {{ 1 + 1 }} {% raw %} </script> <b> & &amp; "双引号" 'single' *stars* $1 \n"#;
        let expected = json!({
            "yaml": [format!("{text}\n\nscenario: crash\n"), "scenario: crash\nevents:\n  - 5s: kill master\n", "scenario: crash\n"],
            "options": ["10s", "none", "false", "A 'quoted' title", ""],
            "fallback": true, "list": 2, "quote": true, "example": true,
        });
        assert_eq!(found, expected);

        self.visit("A note");
        let labs = "return [...document.querySelectorAll('ha-lab')].map((lab) => [lab.id, Boolean(lab.closest('[class*=tip], .alert'))])";
        assert_eq!(self.browser.eval(labs), json!([["in-note", true], ["raw", false]]));
    }

    /// The site was built without `halab`.
    fn assert_shows_the_mistake(&self) {
        self.visit("A mistake");
        self.wait_for("document.querySelector('#wrong')", "failsafe_mode");
    }

    fn assert_blocks_work(&self) {
        self.assert_shows_failsafe_mode();
        self.assert_keeps_the_text_and_the_structure();
        self.assert_shows_the_mistake();
    }

    fn assert_is_embed_only(&self) {
        let page = format!("{LAB}.shadowRoot.querySelector('iframe').contentDocument.documentElement");
        assert_eq!(self.browser.eval(&format!("return {page}.dataset.embedOnly")), "");
    }

    fn assert_works_on_a_phone(&self) {
        self.browser.resize(375, 740);
        self.assert_shows_failsafe_mode();
    }
}

/// Returns the code for the visible text of a lab, in lower case.
fn text_of(element: &str) -> String {
    format!("({element}.shadowRoot.querySelector('iframe').contentDocument.body?.innerText ?? '').toLowerCase()")
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn blocks_in_sphinx() {
    let site = Site::open("sphinx");
    site.assert_blocks_work();
    site.assert_works_on_a_phone();
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn blocks_in_vitepress() {
    let site = Site::open("vitepress");
    site.assert_blocks_work();
    site.assert_works_on_a_phone();
    site.assert_is_embed_only();
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn blocks_in_mkdocs() {
    let site = Site::open("mkdocs");
    site.assert_blocks_work();
    site.assert_shows_failsafe_mode();
    site.assert_is_embed_only();
}

/// The preprocessor is `halab` itself, so a book with a mistake can't be built.
#[test]
fn blocks_in_mdbook() {
    let site = Site::open("mdbook");
    site.assert_shows_failsafe_mode();
    site.assert_keeps_the_text_and_the_structure();
    until(&site.browser, "the poster is a picture", &format!("{LAB}.querySelector('img').naturalWidth > 0"));
    site.browser.goto(&format!("{}manual/print.html", site.server.url()));
    until(&site.browser, "the page of all chapters loads the script", &format!("Boolean({LAB}.shadowRoot)"));
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn blocks_in_vuepress() {
    Site::open("vuepress").assert_blocks_work();
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn blocks_in_docusaurus() {
    Site::open("docusaurus").assert_blocks_work();
}
