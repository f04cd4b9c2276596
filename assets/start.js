// Runs before the program. Sets the theme and language so that they don't flicker, starts the program, and shows an error
// message if it fails. It is a separate file because strict content security policies forbid inline scripts.
(() => {
  const root = document.documentElement, query = new URLSearchParams(location.search);
  // The voting page doesn't need the program, so leave before it loads.
  if (query.has('vote')) return location.replace('vote.html');
  const kept = (name) => { try { return localStorage.getItem('ha-lab.' + name) } catch { return null } };
  // The frames of a page share sessionStorage, so each uses its position as a key prefix. <ha-lab> frames use their name.
  let place = '';
  for (let frame = window; frame !== frame.parent; frame = frame.parent) {
    place += ([...Array(frame.parent.length).keys()].find((index) => frame.parent[index] === frame) ?? window.name) + '.';
  }
  root.dataset.frame = place;
  const inTab = (name) => 'ha-lab.' + place + name;
  const dark = matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = query.get('theme') || kept('theme') || (dark ? 'dark' : 'light');
  root.lang = /^zh/i.test(query.get('lang') || kept('lang') || navigator.language) ? 'zh-CN' : 'en';
  root.toggleAttribute('data-details', (query.get('details') ?? kept('details')) === '1');
  const say = (en, zh) => root.lang === 'en' ? en : zh;

  // The newest features that the lab needs. assets/embed/ha-lab.js has the same check.
  const isSupported = 'adoptedStyleSheets' in document && 'DecompressionStream' in window
    && CSS.supports('(color: color-mix(in srgb, red, red)) and selector(:has(a))');
  root.toggleAttribute('data-unsupported', !isSupported);

  // An embedded lab pauses while it isn't visible. Slide decks report the current slide by message.
  if (query.has('embed')) {
    // A lesson needs the full lab.
    const wanted = query.has('lesson') || location.hash.startsWith('#lesson=') ? 'all' : query.get('controls');
    root.dataset.embed = ['all', 'none'].includes(wanted) ? wanted : 'few';
    const seen = { here: false, slide: true };
    const tell = (what, is) => {
      seen[what] = is;
      root.toggleAttribute('data-unseen', !(seen.here && seen.slide));
      dispatchEvent(new Event('ha-lab-wake'));
    };
    tell('here', false);
    // It starts when most of it is visible or fills much of the window, or on a click, and goes on until little is left.
    root.style.minHeight = '100%';
    new IntersectionObserver((all) => {
      const { height } = all.pop().intersectionRect;
      tell('here', height > Math.min(innerHeight * (seen.here ? 0.21 : 0.69), (outerHeight || 800) * 0.4));
    }, { threshold: [0, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7] }).observe(root);
    addEventListener('click', () => tell('here', true));
    addEventListener('message', ({ source, data }) => {
      if (source === parent && /^slide:(start|stop)$/.test(data)) tell('slide', data === 'slide:start');
    });
    // Paper is white.
    addEventListener('beforeprint', () => {
      const { theme } = root.dataset;
      root.dataset.theme = 'light';
      addEventListener('afterprint', () => { root.dataset.theme = theme }, { once: true });
    });
    // Returns the focus to the host page after a click, so that the arrow keys still change slides.
    addEventListener('mouseup', () => setTimeout(() => {
      if (!document.activeElement?.closest('input, select, textarea, dialog')) parent.focus();
    }));
  }

  // Pages opened from disk and sandboxed frames can load only non-module scripts.
  const plain = origin === 'null';

  // Returns our service worker's registration (assets/offline.js). The host site may have a service worker of its own.
  const keeper = async () => {
    const found = plain ? null : await navigator.serviceWorker?.getRegistration(document.baseURI);
    return [found?.active, found?.waiting, found?.installing].some((one) => one?.scriptURL.endsWith('/offline.js')) ? found : null;
  };
  // Reloads the page, with the newer build if one is waiting.
  const renew = async () => {
    const waiting = (await keeper().catch(() => {}))?.waiting;
    if (!waiting) return location.reload();
    navigator.serviceWorker.oncontrollerchange = () => location.reload();
    waiting.postMessage('ha-lab-renew');
  };
  addEventListener('ha-lab-renew', renew);

  // A site may have only the files that small frames fetch. Then `data-embed-only` is the URL of a full lab, or empty.
  const { embedOnly } = root.dataset, isSmallFrame = ['few', 'none'].includes(root.dataset.embed);
  const lacksFiles = embedOnly !== undefined && (plain || !isSmallFrame);

  const saved = () => { try { return sessionStorage.getItem(inTab('session')) } catch { return null } };
  let failed = false;
  const fail = (title, text, detail) => {
    if (failed) return;
    failed = true;
    const session = saved();
    const add = (parent, tag, content, more) => Object.assign(parent.appendChild(document.createElement(tag)), { textContent: content, ...more });
    const app = document.getElementById('app');
    app.textContent = '';
    const page = add(app, 'main', '', { className: 'shell failure' });
    page.setAttribute('role', 'alert');
    if (root.dataset.embed || !isSupported) add(page, 'img', '', { src: 'ha-lab.svg', alt: '' });
    add(page, 'h1', title);
    add(page, 'p', text);
    if (!isSupported || lacksFiles) return page;
    if (root.dataset.panic && session) {
      add(page, 'p', say('Seed: ', '种子：') + JSON.parse(session).seed);
      const row = add(page, 'p', '', { className: 'row' });
      const next = (resume) => { try { sessionStorage.setItem(inTab('resume'), resume) } catch {} };
      const again = (resume) => () => { next(resume); renew() };
      next('1'); // also applies to a manual reload
      add(row, 'button', say('Restart just before the error', '重启并回到出错前一刻'), { className: 'primary', onclick: again('1') });
      add(row, 'button', say('Start over', '从头开始'), { onclick: again('0') });
    } else {
      add(page, 'button', say('Try again', '重试'), { className: 'primary', onclick: renew });
    }
    const report = add(page, 'details', '');
    add(report, 'summary', say('Error details', '错误详情'));
    add(report, 'pre', detail + (root.dataset.panic && session ? '\n\n' + session : ''), { tabIndex: 0 });
  };
  const missing = (detail) => {
    fail(say('HA Lab could not start', '实验室无法启动'), typeof WebAssembly === 'object'
      ? say('Part of the page failed to load. Check your connection, or try a newer browser.', '页面没有加载完整。请检查网络连接，或换用较新的浏览器。')
      : say('HA Lab needs WebAssembly, which this browser does not support or has disabled.',
            '实验室需要 WebAssembly，但此浏览器不支持或已禁用它。'), String(detail));
  };

  if (!isSupported) {
    return addEventListener('DOMContentLoaded', () => fail(say('This browser is too old', '浏览器版本过旧'),
      say('HA Lab needs Safari 16.4, Chrome 111, Firefox 121 or later.', '实验室需要 Safari 16.4、Chrome 111、Firefox 121 或更新的版本。')));
  }

  if (lacksFiles) {
    const folder = (url) => url.replace(/\/?(index\.html)?([?#].*)?$/, '');
    // A page that names itself would redirect forever.
    const hasFullLab = /^https?:\/\//.test(embedOnly) && folder(embedOnly) !== folder(location.href);
    const host = query.get('origin');
    query.delete('origin');
    const href = embedOnly + (String(query) && '?' + query) + location.hash;
    if (hasFullLab && !root.dataset.embed) return location.replace(href);
    const [title, why] = isSmallFrame
      ? [say('This lab needs a web server', '此实验需要通过 Web 服务器访问'),
        say('This site leaves out the file that runs a lab from disk or in a sandboxed frame.', '本站点未包含从磁盘或在沙箱 iframe 中运行实验所需的文件。')]
      : [say('The full lab is not on this site', '本站点未部署完整实验室'),
        say('This site has only the files for embedded labs with controls="few" or "none".', '本站点只包含内嵌实验（controls="few" 或 "none"）所需的文件。')];
    return addEventListener('DOMContentLoaded', () => {
      const page = fail(title, why), textContent = say('Open in the full lab', '在完整实验室中打开');
      if (hasFullLab) page.append(Object.assign(document.createElement('a'), { href, textContent, target: '_blank' }));
      // <ha-lab> shows its poster until it gets this event.
      if (host) parent.postMessage({ 'ha-lab': 1, event: 'failed', why }, ['null', 'file://'].includes(host) ? '*' : host);
    });
  }

  const cannotLoad = (detail) => { if (!root.dataset.ready) missing(detail) };
  addEventListener('error', (e) => cannotLoad(e.message || e.target.src || e.target.href || e.type), true);
  addEventListener('unhandledrejection', (e) => cannotLoad(e.reason));
  addEventListener('ha-lab-panic', () => fail(say('The simulator has stopped', '模拟器已停止'),
    say('This is a bug in the lab, not a problem with your experiment. ', '这是实验室自身的缺陷，与你的操作无关。') + (saved()
      ? say('The seed and your actions are saved.', '种子和你的操作已保存。')
      : say('Your experiment could not be saved.', '你的实验未能保存。')), root.dataset.panic));

  // Strict content security policies block style attributes but allow style.cssText, so redirect the program's writes.
  const write = Element.prototype.setAttribute;
  Element.prototype.setAttribute = function (name, value) {
    if (name === 'style') this.style.cssText = value;
    else write.call(this, name, value);
  };

  const parsed = new Promise((done) => addEventListener('DOMContentLoaded', done));
  const meta = (name) => document.querySelector(`meta[name=ha-lab-${name}]`)?.content;
  const showProgress = async (response) => {
    const reader = response.body.getReader(), max = Number(meta('bytes'));
    for (let chunk, value = 0; (chunk = (await reader.read()).value);) {
      value += chunk.length;
      if (max) Object.assign(document.querySelector('#start progress') ?? {}, { max, value });
    }
  };
  // Fetches a file and passes the response to `read`. It tries again after each of the delays.
  const load = async (url, read, [delayMs, ...later] = [1000, 2000, 4000]) => {
    try {
      const response = await fetch(url);
      if (!response.ok) throw new Error(`${url}: HTTP ${response.status}`);
      return await read(response);
    } catch (error) {
      if (!delayMs || error instanceof WebAssembly.CompileError) throw error;
      await new Promise((done) => setTimeout(done, delayMs));
      return load(url, read, later);
    }
  };
  const compile = async (response) => {
    showProgress(response.clone()).catch(() => {});
    const canStream = response.headers.get('content-type') === 'application/wasm';
    return canStream ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
  };
  // Whether the address seems to have another system than master-standby (tools/page/src/preload.rs).
  const namesOtherFamily = async () => {
    const [keys, names] = meta('families').split(',').map((list) => list.split(' '));
    const fields = new URLSearchParams(location.hash.slice(1)), link = fields.get('m')?.slice('1.'.length);
    let text = `"of":"${query.get('scenario')}"`;
    if (link) {
      const bytes = Uint8Array.from(atob(link.replaceAll('-', '+').replaceAll('_', '/')), (letter) => letter.charCodeAt(0));
      const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw')).getReader();
      // The first chunk is enough for a guess, and limits what a link can unpack to.
      text = new TextDecoder().decode((await reader.read()).value);
      reader.cancel();
    }
    return names.some((name) => text.includes(`"of":"${name}"`)) || keys.some((key) => text.includes(`"${key}":`));
  };
  // Fetches a group's modules beside the main module.
  const preload = (script, group) => {
    for (const suffix of meta('modules').split(' ').filter((groups) => groups.split('_').includes(group))) {
      const href = script.replace(/\.js$/, `${suffix}.wasm`);
      document.head.append(Object.assign(document.createElement('link'), { rel: 'preload', as: 'fetch', crossOrigin: '', href }));
    }
  };
  const preloadGroups = async (script) => {
    if (isSmallFrame) preload(script, 'embed');
    else if (query.has('lesson')) preload(script, 'lessons');
    if (await namesOtherFamily()) preload(script, 'families');
  };
  const run = async () => {
    // ./dev names the program before this script, and Trunk after it.
    if (plain || !meta('app') || typeof WebAssembly !== 'object') await parsed;
    if (typeof WebAssembly !== 'object') return missing('no WebAssembly');
    if (!meta('app')) return; // In the single-file page, the program is inline at the end.
    if (plain) return document.head.append(Object.assign(document.createElement('script'), { src: meta('plain') }));
    const script = new URL(meta('app'), document.baseURI).href;
    // Browsers never repeat a failed import, so it waits until the script is in the cache.
    const imported = load(script, (response) => response.blob()).then(() => import(script));
    // Over HTTP/1.1, the groups would take all connections, so the scripts and styles come first.
    if (meta('modules')) Promise.all([imported, parsed]).then(() => preloadGroups(script)).catch(() => {});
    const [program, module] = await Promise.all([imported, load(script.replace(/\.js$/, '_bg.wasm'), compile)]);
    await parsed;
    const wasm = await program.default({ module_or_path: module });
    dispatchEvent(new CustomEvent('TrunkApplicationStarted', { detail: { wasm } }));
  };
  run().catch((error) => parsed.then(() => cannotLoad(error)));

  // A new deployment removes this build's files, so trying again has to reload. The program has saved the session.
  addEventListener('ha-lab-retry', async () => {
    const page = await fetch(location.href, { cache: 'no-cache' }).then((response) => response.text()).catch(() => '');
    if (page.includes('ha-lab-app') && !page.includes(meta('app'))) renew();
  });

  // Registers the service worker and the manifest once everything has loaded. Not for embedded labs.
  const settle = async () => {
    const add = (tag, more) => document.head.appendChild(Object.assign(document.createElement(tag), more));
    const colour = add('meta', { name: 'theme-color' });
    const paint = () => { colour.content = getComputedStyle(root).getPropertyValue('--surface') };
    new MutationObserver(paint).observe(root, { attributeFilter: ['data-theme'] });
    paint();
    add('link', { rel: 'manifest', href: 'manifest.json' });

    const { serviceWorker } = navigator, home = new URL('.', document.baseURI).href;
    const there = await serviceWorker.getRegistration(home);
    if (there?.scope === home && !await keeper()) return; // The host site has its own service worker for this folder.
    const kept = await serviceWorker.register('offline.js');
    // If no lab was open, the old worker has served the newest build, which can take over now.
    const isNewest = async () => (await caches.keys()).filter((name) => name.startsWith(`ha-lab ${home} `)).pop()?.endsWith(meta('build'));
    const look = async () => {
      if (!kept.waiting || !serviceWorker.controller) return;
      if (await isNewest()) kept.waiting?.postMessage('ha-lab-renew');
      else dispatchEvent(new Event('ha-lab-renewal'));
    };
    const watch = () => kept.installing?.addEventListener('statechange', look);
    kept.addEventListener('updatefound', watch);
    watch();
    look();
  };
  new MutationObserver((_, watch) => {
    if (!root.dataset.ready || 'loading' in root.dataset) return;
    watch.disconnect();
    // Only ./dev build sets a build ID. If registration is refused, the page still works online.
    if (self === top && !plain && !query.has('embed') && document.querySelector('meta[name=ha-lab-build]')?.content) settle().catch(() => {});
  }).observe(root, { attributeFilter: ['data-ready', 'data-loading'] });
})();
