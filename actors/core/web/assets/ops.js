// Keeps the page fresh: replaces <main> every few seconds, while the page is visible and nothing in <main> has the
// focus.
const EVERY_MS = 5000;

async function refresh() {
  const main = document.querySelector("main[data-live]");
  if (document.hidden || main.contains(document.activeElement)) return;
  const answer = await fetch("/ops", { headers: { Accept: "text/html" }, signal: AbortSignal.timeout(EVERY_MS) });
  if (answer.status === 401) return location.reload();
  if (!answer.ok) throw new Error(answer.statusText);
  const fresh = new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("main[data-live]");
  for (const open of main.querySelectorAll("details[open]")) {
    const same = fresh.querySelector(`#${CSS.escape(open.id)}`);
    if (same) same.open = true;
  }
  main.replaceWith(fresh);
}

setInterval(() => refresh().catch(() => { document.querySelector("#lost").hidden = false; }), EVERY_MS);
