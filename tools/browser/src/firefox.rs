//! Firefox's options, and what W3C WebDriver lacks, implemented as scripts in the privileged browser window.

use std::time::{Duration, Instant};
use std::{env, thread};

use serde_json::{Value, json};

use crate::driver::{Driver, timeouts};
use crate::process::Process;

/// The shell script that starts geckodriver, which is `$0`. The window fits the largest viewport.
pub(crate) const START: &str = r#"export HOME="$TMPDIR" MOZ_HEADLESS_WIDTH=2000 MOZ_HEADLESS_HEIGHT=1300
exec "$0" --port=0 --allow-system-access"#;

/// Collects script errors, policy violations, `console.error` calls and failed requests. Errors of Firefox's own
/// scripts, such as one about an empty icon, are ignored.
const LISTEN: &str = r"
    const collected = window.errors = [];
    window.listener = { observe(message) {
      if (!(message instanceof Ci.nsIScriptError) || message.flags & Ci.nsIScriptError.warningFlag) return;
      if (/^(http|file|blob)/.test(message.sourceName))
        collected.push(`${message.sourceName}:${message.lineNumber} ${message.errorMessage}`);
    } };
    Services.console.registerListener(window.listener);
    window.examine = (channel) => {
      const { responseStatus, URI } = channel.QueryInterface(Ci.nsIHttpChannel);
      if (responseStatus >= 400) collected.push(`${URI.spec}: ${responseStatus}`);
    };
    Services.obs.addObserver(window.examine, 'http-on-examine-response');
    Services.ppmm.addMessageListener('page-error', ({ data }) => collected.push(data));
    Services.ppmm.loadProcessScript('data:,' + encodeURIComponent(`
      Cc['@mozilla.org/consoleAPI-storage;1'].getService(Ci.nsIConsoleAPIStorage).addLogEventListener((event) => {
        const { level, filename, arguments: words } = event.wrappedJSObject;
        if (level !== 'error' || /^(resource|chrome):/.test(filename)) return;
        Services.cpmm.sendAsyncMessage('page-error', filename + ' ' + words.map(String).join(' '));
      }, Services.scriptSecurityManager.getSystemPrincipal());
    `), true);";

/// Returns the port that geckodriver has printed, if any.
pub(crate) fn port(process: &Process) -> Option<u16> {
    process.output().split_once("Listening on 127.0.0.1:")?.1.split_once('\n')?.0.parse().ok()
}

/// Returns the capabilities of a new session.
pub(crate) fn capabilities() -> Value {
    let prefs = json!({
        "intl.accept_languages": "en",
        // Scrollbars that take up space, as most users with a mouse have them.
        "ui.useOverlayScrollbars": 0,
        // Otherwise a click can miss its target while the page is still scrolling.
        "general.smoothScroll": false,
        // The default for users, which Marionette would relax.
        "security.fileuri.strict_origin_policy": true,
        // Turn off background requests.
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
    let mut options = json!({ "args": ["--headless"], "prefs": prefs });
    if let Ok(binary) = env::var("FIREFOX") {
        options["binary"] = binary.into();
    }
    json!({ "moz:firefoxOptions": options, "timeouts": timeouts() })
}

/// Starts collecting errors. Call it once, before the first page.
pub(crate) fn prepare(driver: &Driver) -> Result<(), String> {
    in_window(driver, LISTEN).map(drop)
}

/// Resets the browser for reuse.
pub(crate) fn reset(driver: &Driver) -> Result<(), String> {
    in_window(driver, "Services.prefs.clearUserPref('ui.prefersReducedMotion')")?;
    errors(driver).map(drop)
}

/// Runs a script in the privileged browser window instead of the page.
fn in_window(driver: &Driver, code: &str) -> Result<Value, String> {
    driver.command("POST", "/moz/context", &json!({ "context": "chrome" }))?;
    let result = driver.command("POST", "/execute/sync", &json!({ "script": code, "args": [] }));
    driver.command("POST", "/moz/context", &json!({ "context": "content" }))?;
    result
}

/// Resizes the content area, because the window's minimum size is larger than a phone.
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
        let actual = driver.command("POST", "/execute/sync", &size)?;
        if actual == json!([width, height]) {
            return Ok(());
        }
        if start.elapsed() > Duration::from_secs(20) {
            return Err(format!("the viewport is {actual}"));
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

/// Moves a stylus through these points. Firefox supports pen input, but its WebDriver does not.
pub(crate) fn pen(driver: &Driver, points: &Value) -> Result<(), String> {
    let stroke = format!(
        "const page = gBrowser.selectedBrowser.getBoundingClientRect(), points = {points};
         const pen = {{ inputSource: MouseEvent.MOZ_SOURCE_PEN, identifier: windowUtils.DEFAULT_PEN_POINTER_ID, clickCount: 1 }};
         const send = (kind, [x, y], buttons) => new Promise((sent) =>
           window.synthesizeMouseEvent(kind, page.x + x, page.y + y, {{ ...pen, buttons }}, {{ isAsyncEnabled: true }}, sent));
         return (async () => {{
           await send('mousedown', points[0], 1);
           for (const point of points.slice(1)) await send('mousemove', point, 1);
           await send('mouseup', points.at(-1), 0);
         }})();"
    );
    in_window(driver, &stroke).map(drop)
}

pub(crate) fn errors(driver: &Driver) -> Result<Vec<String>, String> {
    // The first window collects the errors of all windows.
    let collected =
        in_window(driver, "return [...Services.wm.getEnumerator(null)].find((one) => one.errors).errors.splice(0)")?;
    Ok(collected.as_array().into_iter().flatten().map(|error| error.as_str().unwrap_or_default().to_owned()).collect())
}
