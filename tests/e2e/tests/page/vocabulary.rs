//! A scenario with a product is shown in that product's words.

use ha_lab_e2e::{DESKTOP, Lab};

use super::languages::in_both;
use super::links::{follow, halab};

/// The author's texts, which keep the lab's terms.
const OWN: [&str; 2] = ["My master and its lease", "standby-1"];

/// Returns everything that people read or hear on the page, without the author's texts and source code.
fn whole_text(lab: &Lab) -> String {
    let code = "const copy = document.body.cloneNode(true);
        copy.querySelectorAll('script, noscript, style, pre').forEach(element => element.remove());
        const labels = [...copy.querySelectorAll('*')].flatMap(element => [element.title, element.getAttribute('aria-label')]);
        return [copy.textContent, ...labels].join(' ');";
    let text = lab.browser.eval(code).as_str().unwrap_or_default().to_owned();
    OWN.iter().fold(text, |text, own| text.replace(own, "")).to_lowercase().replace("release", "")
}

#[test]
fn the_whole_page_uses_patronis_words() {
    let title = format!(r#"title={{"en": "{0}", "zh": "{0}"}}"#, OWN[0]);
    let names = format!(r#"machines.names=[{{"on": {{"node": 2}}, "name": "{}"}}]"#, OWN[1]);
    let settings =
        ["product=patroni", &title, r#"story={"en": "", "zh": ""}"#, &names].map(|setting| ["--set", setting]);
    let link = halab(&[&["link", "manager-lease", "--at", "30s"], settings.as_flattened()].concat());
    let lab = Lab::open("?lang=en", DESKTOP);
    follow(&lab, &link);
    let english = (["primary", "replica", "dcs", "leader lock"], ["master", "standby", "manager", "lease"]);
    let chinese = (["主库", "从库", "dcs", "领导者锁"], ["主节点", "备节点", "管理器", "租约"]);
    in_both(&lab, [english, chinese], |(words, terms)| {
        lab.show_theory();
        let text = ["metrics", "node", "log"]
            .map(|tab| {
                lab.tab(tab);
                whole_text(&lab)
            })
            .join(" ");
        assert_eq!(terms.iter().find(|term| text.contains(**term)), None, "{text}");
        assert!(words.iter().all(|word| text.contains(word)), "{text}");
        assert!(lab.get("scenario-open").text().contains(OWN[0]) && lab.get("stage").text().contains(OWN[1]));
    });
    lab.close();
}
