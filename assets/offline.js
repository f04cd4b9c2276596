// The service worker for offline use. It caches all files of one build, or none. Service worker libraries are larger than
// this file, and track single files rather than builds.
//
// 1. assets/start.js registers it once the page has loaded. Files in the HTTP cache are not fetched again.
// 2. A page gets the files of its own build, even after a newer build is activated.
// 3. A newer build is cached beside the old one, and is activated when the user asks for it or no lab is open. Browsers
//    would also wait for the other pages in the folder, such as the manual.
// 4. If the URL stops serving the lab, the worker unregisters itself, because ports on localhost get reused.
//    Only 404, 410 and a 200 with a different page count. Other errors keep the cache.

// tools/page fills in this line.
const BUILD = '', FILES = [];

const home = registration.scope, ours = `ha-lab ${home} `, cacheName = ours + BUILD;
const IN_TIME_MS = 2000;
const isTemporary = (status) => [408, 421, 425, 429].includes(status) || status >= 500;
const hasChecksum = (name) => /-[0-9a-f]{16}/.test(name);

const isLabPage = ({ url }) => [home, home + 'index.html'].includes(url.split(/[?#]/)[0]);
// An embedded lab doesn't count, because it uses the build on the server.
const openLabs = async () => (await clients.matchAll({ includeUncontrolled: true }))
  .filter((client) => isLabPage(client) && !new URL(client.url).searchParams.has('embed'));

addEventListener('install', (event) => event.waitUntil((async () => {
  const page = await fetch(home, { cache: 'no-cache' }), text = await page.text();
  if (!page.ok || !text.includes(BUILD)) throw new Error('the host is between two builds');
  const cache = await caches.open(cacheName);
  await cache.addAll(FILES.map((name) => new Request(name, { cache: hasChecksum(name) ? 'default' : 'no-cache' })));
  // Copies the response, because browsers reject a redirected response for a navigation.
  await cache.put(home, new Response(text, page));
})()));

addEventListener('activate', (event) => event.waitUntil(clients.claim()));

addEventListener('message', ({ data }) => { if (data === 'ha-lab-renew') skipWaiting() });

addEventListener('fetch', (event) => {
  const { request } = event, url = new URL(request.url);
  if (request.method !== 'GET' || !request.url.startsWith(home)) return;
  const name = url.pathname.slice(new URL(home).pathname.length);
  if (request.mode !== 'navigate') {
    if (hasChecksum(name) || FILES.includes(name)) event.respondWith(part(request));
  } else if (name === '' || name === 'index.html') {
    event.respondWith(page(event, url.searchParams.has('embed')));
  }
});

async function part(request) {
  const how = { ignoreSearch: true, ignoreVary: true };
  return await caches.match(request, { ...how, cacheName }) ?? await caches.match(request, how) ?? fetch(request);
}

// An embedded lab uses the build on the server, so that it matches the embedding script.
async function page(event, isGuest) {
  // The page activates its build once it has loaded, because Chromium fails the requests of a worker that is being replaced.
  const takesOver = registration.waiting && !isGuest && (await openLabs()).length === 0;
  const kept = takesOver ? await newestPage() : await caches.match(home, { cacheName, ignoreVary: true });
  if (!kept) return fetch(event.request);
  const asked = fetch(event.request, { cache: 'no-cache' }).then(async (answer) => {
    if (isTemporary(answer.status)) return kept;
    // A redirect, a login or a bot check has to be shown, but doesn't mean that the lab is gone.
    if (![200, 404, 410].includes(answer.status)) return answer;
    const isLab = /ha-lab-build"? content="?\w/.test(await answer.clone().text());
    if (!isLab) await registration.unregister();
    event.waitUntil(forget(isLab));
    return isLab && !isGuest ? kept : answer;
  }).catch(() => kept);
  event.waitUntil(asked);
  return Promise.race([asked, new Promise((late) => setTimeout(late, IN_TIME_MS, kept))]);
}

// Caches are listed in the order of their creation, and only a complete one has the page.
async function newestPage() {
  const names = (await caches.keys()).filter((name) => name.startsWith(ours));
  const pages = await Promise.all(names.map((name) => caches.match(home, { cacheName: name, ignoreVary: true })));
  return pages.filter(Boolean).pop();
}

// Deletes older builds if no lab is open, or all builds if the lab is gone. A newer build may be installing.
async function forget(isLab) {
  const pages = await clients.matchAll({ includeUncontrolled: true });
  if (isLab && pages.some(isLabPage)) return;
  for (const name of await caches.keys()) {
    if (isLab && name === cacheName) return;
    if (name.startsWith(ours)) await caches.delete(name);
  }
}
