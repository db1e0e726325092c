// The page of an order that is not settled: keeps the time left fresh, and loads the page again when there is news.

const FIRST_PAUSE_MS = 1500;
const PAUSE_MS_MAX = 15000;
const TIMEOUT_MS = 15000;

/** @param {Document} page */
const stampOf = (page) => page.getElementById("purchase")?.dataset.live;

async function currentPage() {
  const answer = await fetch(location.href, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  return answer.ok ? new DOMParser().parseFromString(await answer.text(), "text/html") : undefined;
}

/** @param {number} pause */
async function check(pause) {
  const page = document.hidden ? undefined : await currentPage().catch(() => undefined);
  // Reloading would send a refused form again.
  if (page && stampOf(page) !== stampOf(document)) return location.replace(location.pathname + location.search);

  const timeLeft = page?.getElementById("time-left");
  if (timeLeft) document.getElementById("time-left")?.replaceWith(timeLeft);
  setTimeout(check, pause, Math.min(pause * 1.5, PAUSE_MS_MAX));
}

setTimeout(check, FIRST_PAUSE_MS, FIRST_PAUSE_MS);
