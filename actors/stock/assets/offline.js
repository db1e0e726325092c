// Lets the phone's page be opened again without a line: it keeps the last copy of all that the page loads.

const CACHE = "stock-scan";
const ANSWER_WITHIN_MS = 8000;

async function freshOrKept(request) {
  const cache = await caches.open(CACHE);
  try {
    const late = new Promise((_, refuse) => setTimeout(refuse, ANSWER_WITHIN_MS));
    const answer = await Promise.race([fetch(request), late]);
    if (answer.ok && !answer.redirected) await cache.put(request, answer.clone());
    // A store server without its head office answers 503.
    return answer.status < 500 ? answer : ((await cache.match(request, { ignoreVary: true })) ?? answer);
  } catch {
    return (await cache.match(request, { ignoreVary: true })) ?? Response.error();
  }
}

addEventListener("install", () => skipWaiting());
addEventListener("activate", (event) => event.waitUntil(clients.claim()));
addEventListener("fetch", (event) => {
  if (event.request.method === "GET") event.respondWith(freshOrKept(event.request));
});
