// Keeps the empty page and its files, so that a reload without a network still says so, and connects again by itself.
// Nothing of a sale passes through here.

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const CACHE = "touch";
/** A till on the shop's network answers at once, or not at all. */
const DEADLINE_MS = 3000;
const SCREEN = /^\/till\/\d+\/(till|display|self-checkout|attendant)$/;
const FILE = /\/touch\.(css|js)$/;

/**
 * Returns the name under which an answer is kept. A file has one, whatever its version.
 * @param {string} path
 * @returns {string | undefined}
 */
function keyOf(path) {
  return SCREEN.test(path) ? path : FILE.exec(path)?.[0];
}

/**
 * @param {Request} request
 * @param {string} key
 * @returns {Promise<Response>}
 */
async function freshOrKept(request, key) {
  const cache = await caches.open(CACHE);
  try {
    const answer = await fetch(request, { signal: AbortSignal.timeout(DEADLINE_MS) });
    if (answer.ok && key !== "/") await cache.put(key, answer.clone());
    return answer;
  } catch (error) {
    // The installed app starts at the front page, which only sends it on to its screen.
    const screen = (await cache.keys()).find((kept) => SCREEN.test(new URL(kept.url).pathname));
    if (key === "/" && screen) return Response.redirect(screen.url);
    const kept = await cache.match(key);
    if (kept) return kept;
    throw error;
  }
}

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("activate", (event) => event.waitUntil(worker.clients.claim()));

// The first visit came before this worker, so the page names what it has loaded.
worker.addEventListener("message", (event) => {
  const addresses = /** @type {string[]} */ (event.data);
  const keep = addresses.map((address) => freshOrKept(new Request(address, { redirect: "manual" }), keyOf(new URL(address).pathname) ?? "/"));
  event.waitUntil(Promise.allSettled(keep));
});

worker.addEventListener("fetch", (event) => {
  const address = new URL(event.request.url);
  const key = address.pathname === "/" && !address.search ? "/" : keyOf(address.pathname);
  if (key && event.request.method === "GET") event.respondWith(freshOrKept(event.request, key));
});
