//! Firefox: how it is started, and what W3C WebDriver has no words for, done by scripts in the browser's own window.

use std::fmt::Write;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::driver::Driver;
use crate::keeper::Keeper;

/// A script for the shell. `$0`: Firefox, `$1`: its settings. Its window has room for the largest page.
pub(crate) const START: &str = r#"printf %s "$1" >"$TMPDIR/user.js"
export HOME="$TMPDIR" MOZ_HEADLESS_WIDTH=2000 MOZ_HEADLESS_HEIGHT=1300 MOZ_CRASHREPORTER_DISABLE=1
exec "$0" --headless --marionette --remote-allow-system-access --no-remote --profile "$TMPDIR" about:blank"#;

/// Gathers what pages complain about: errors of scripts and policies, what they write to their console as an error, and requests
/// that failed. What Firefox's own scripts write there, as about an empty icon, is no page's fault.
const LISTEN: &str = r"
    const heard = window.complaints = [];
    window.listener = { observe(message) {
      if (!(message instanceof Ci.nsIScriptError) || message.flags & Ci.nsIScriptError.warningFlag) return;
      if (/^(http|file|blob)/.test(message.sourceName)) heard.push(`${message.sourceName}:${message.lineNumber} ${message.errorMessage}`);
    } };
    Services.console.registerListener(window.listener);
    window.examine = (channel) => {
      const { responseStatus, URI } = channel.QueryInterface(Ci.nsIHttpChannel);
      if (responseStatus >= 400) heard.push(`${URI.spec}: ${responseStatus}`);
    };
    Services.obs.addObserver(window.examine, 'http-on-examine-response');
    Services.ppmm.addMessageListener('complaint', ({ data }) => heard.push(data));
    Services.ppmm.loadProcessScript('data:,' + encodeURIComponent(`
      Cc['@mozilla.org/consoleAPI-storage;1'].getService(Ci.nsIConsoleAPIStorage).addLogEventListener((event) => {
        const { level, filename, arguments: words } = event.wrappedJSObject;
        if (level !== 'error' || /^(resource|chrome):/.test(filename)) return;
        Services.cpmm.sendAsyncMessage('complaint', filename + ' ' + words.map(String).join(' '));
      }, Services.scriptSecurityManager.getSystemPrincipal());
    `), true);";

/// Where Firefox listens, once it does.
pub(crate) fn port(keeper: &Keeper) -> Option<u16> {
    keeper.file("MarionetteActivePort")?.trim().parse().ok()
}

/// `user.js` of a profile.
pub(crate) fn settings() -> String {
    let settings = json!({
        "marionette.port": 0,
        "intl.accept_languages": "en",
        // Bars that take room, as most have them who use a mouse.
        "ui.useOverlayScrollbars": 0,
        // What a key scrolls to is there at once, and a click after it meets what it was aimed at.
        "general.smoothScroll": false,
        // As everybody has it. With Marionette, Firefox would be more generous.
        "security.fileuri.strict_origin_policy": true,
        // Nothing that is not the test's is fetched.
        "app.normandy.enabled": false,
        "browser.newtabpage.enabled": false,
        "browser.region.network.url": "",
        "browser.startup.page": 0,
        "datareporting.policy.dataSubmissionEnabled": false,
        "extensions.systemAddon.update.enabled": false,
        "media.gmp-manager.url": "data:,",
        "network.captive-portal-service.enabled": false,
        "network.connectivity-service.enabled": false,
        "services.settings.server": "data:,",
    });
    settings.as_object().into_iter().flatten().fold(String::new(), |mut file, (name, value)| {
        let _ = writeln!(file, "user_pref(\"{name}\", {value});");
        file
    })
}

/// Once, before the first page.
pub(crate) fn prepare(driver: &Driver) -> Result<(), String> {
    in_window(driver, LISTEN).map(drop)
}

/// Before somebody else uses the browser.
pub(crate) fn tidy(driver: &Driver) -> Result<(), String> {
    in_window(driver, "Services.prefs.clearUserPref('ui.prefersReducedMotion')")?;
    complaints(driver).map(drop)
}

/// A script of the browser's window, not of the page.
fn in_window(driver: &Driver, code: &str) -> Result<Value, String> {
    driver.command("POST", "/moz/context", &json!({ "value": "chrome" }))?;
    let answer = driver.command("POST", "/execute/sync", &json!({ "script": code, "args": [] }));
    driver.command("POST", "/moz/context", &json!({ "value": "content" }))?;
    answer
}

/// Gives the page a place of this size in the window, whose own smallest size is larger than a phone.
pub(crate) fn resize(driver: &Driver, width: u32, height: u32) -> Result<(), String> {
    in_window(
        driver,
        &format!(
            "Object.assign(gBrowser.selectedBrowser.style, {{ width: '{width}px', height: '{height}px' }});
             document.synchronouslyUpdateRemoteBrowserDimensions(true);"
        ),
    )?;
    let start = Instant::now();
    let size = json!({ "script": "return [innerWidth, innerHeight]", "args": [] });
    loop {
        let has = driver.command("POST", "/execute/sync", &size)?;
        if has == json!([width, height]) {
            return Ok(());
        }
        if start.elapsed() > Duration::from_secs(20) {
            return Err(format!("the page has {has}"));
        }
        thread::sleep(Duration::from_millis(5));
    }
}

pub(crate) fn reduce_motion(driver: &Driver) -> Result<(), String> {
    in_window(driver, "Services.prefs.setIntPref('ui.prefersReducedMotion', 1)").map(drop)
}

pub(crate) fn set_medium(driver: &Driver, medium: &str) -> Result<(), String> {
    in_window(driver, &format!("gBrowser.selectedBrowser.browsingContext.mediumOverride = '{medium}'")).map(drop)
}

/// A stylus that goes through these places of the page. Firefox knows one, but its WebDriver does not.
pub(crate) fn pen(driver: &Driver, places: &Value) -> Result<(), String> {
    let stroke = format!(
        "const page = gBrowser.selectedBrowser.getBoundingClientRect(), places = {places};
         const pen = {{ inputSource: MouseEvent.MOZ_SOURCE_PEN, identifier: windowUtils.DEFAULT_PEN_POINTER_ID, clickCount: 1 }};
         const send = (kind, [x, y], buttons) => new Promise((sent) =>
           window.synthesizeMouseEvent(kind, page.x + x, page.y + y, {{ ...pen, buttons }}, {{ isAsyncEnabled: true }}, sent));
         return (async () => {{
           await send('mousedown', places[0], 1);
           for (const place of places.slice(1)) await send('mousemove', place, 1);
           await send('mouseup', places.at(-1), 0);
         }})();"
    );
    in_window(driver, &stroke).map(drop)
}

pub(crate) fn complaints(driver: &Driver) -> Result<Vec<String>, String> {
    // The first window listens for all.
    let heard = in_window(
        driver,
        "return [...Services.wm.getEnumerator(null)].find((one) => one.complaints).complaints.splice(0)",
    )?;
    Ok(heard.as_array().into_iter().flatten().map(|one| one.as_str().unwrap_or_default().to_owned()).collect())
}
