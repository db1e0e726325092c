// Comforts of the console's pages. Every form works without them.

/** Milliseconds without typing after which a preview is drawn again. */
const PREVIEW_PAUSE_MS = 200;
const PREVIEW_DEADLINE_MS = 10000;
const COUNT_DEADLINE_MS = 10000;
const UPLOAD_DEADLINE_MS = 600000;
const PROGRESS_INTERVAL_MS = 1000;
const REFUSED_FILES = "refused-files";

/**
 * @template {Element} Kind
 * @param {string} selector
 * @param {new () => Kind} kind
 * @returns {Kind[]}
 */
function all(selector, kind) {
  const found = [...document.querySelectorAll(selector)].filter((element) => element instanceof kind);
  return /** @type {Kind[]} */ (found);
}

addEventListener("keydown", (event) => {
  const isTyping = event.target instanceof Element && event.target.matches("input, select, textarea");
  const [search] = all(".search input", HTMLInputElement);
  if (event.key !== "/" || isTyping || !search) return;
  event.preventDefault();
  search.focus();
});

// If the count of the inbox cannot be had, its link stays without one.
for (const badge of all("[data-text-from]", HTMLElement)) {
  fetch(badge.dataset.textFrom ?? "", { redirect: "error", signal: AbortSignal.timeout(COUNT_DEADLINE_MS) })
    .then(async (answer) => (badge.textContent = answer.ok ? await answer.text() : ""))
    .catch(() => {});
}

// The field that a refusal names may be folded away.
if (document.querySelector(".refusal:not([hidden])") && !document.querySelector("[aria-invalid]")) {
  for (const fold of all("details.more", HTMLDetailsElement)) fold.open = true;
}

// The second click of a double click would do again what cannot be undone.
for (const button of all(".sure > button", HTMLButtonElement)) {
  button.addEventListener("click", (event) => event.detail > 1 && event.preventDefault());
  button.parentElement?.addEventListener("toggle", () => button.scrollIntoView({ block: "nearest" }));
}

// A browser cannot point at an empty field inside a closed fold.
for (const fold of all("details.more", HTMLDetailsElement)) {
  fold.addEventListener("invalid", () => (fold.open = true), { capture: true });
}

for (const link of all("a[href='#main-form']", HTMLAnchorElement)) {
  link.addEventListener("click", (event) => {
    const [field] = all("#main-form :is(input:not([type=hidden]), select, textarea)", HTMLElement);
    event.preventDefault();
    field.closest("details")?.setAttribute("open", "");
    field.scrollIntoView({ block: "center" });
    field.focus();
  });
}

// A side sheet takes the focus, and Escape closes it.
for (const sheet of all(".side-sheet", HTMLElement)) {
  const [first] = all(".side-sheet :is(input:not([type=hidden]), select, textarea)", HTMLElement);
  const [close] = all(".side-sheet > .card-head > a", HTMLElement);
  if (!sheet.querySelector("[autofocus]")) first?.focus({ preventScroll: true });
  sheet.addEventListener("keydown", (event) => event.key === "Escape" && !event.defaultPrevented && close.click());
}

// A dialog that the server sends open becomes modal, so that it holds the focus and closes on Escape.
for (const dialog of all("dialog[open]", HTMLDialogElement)) {
  dialog.close();
  dialog.showModal();
}

// Browsers offer the clipboard only to pages over TLS or from this machine, so the button is hidden elsewhere.
for (const button of all("button[data-copy]", HTMLButtonElement)) {
  button.hidden = !navigator.clipboard;
  button.addEventListener("click", () => navigator.clipboard.writeText(button.dataset.copy ?? ""));
}

for (const button of all("button[data-print]", HTMLButtonElement)) {
  button.hidden = false;
  button.addEventListener("click", () => window.print());
}

for (const field of all("input[data-time-zone]", HTMLInputElement)) {
  field.value = Intl.DateTimeFormat().resolvedOptions().timeZone;
}

// A form that was drawn in answer to a post cannot be reached with Back, unless its entry becomes a plain address.
if (document.querySelector("form[data-preview]:not(.filter)")) history.replaceState(null, "", location.href);

// A control with data-submits presses the button with that id when it changes. The button is for pages without script.
for (const control of all("[data-submits]", HTMLElement)) {
  document.getElementById(control.dataset.submits ?? "")?.setAttribute("hidden", "");
}
// The document listens, because a live part of the page may bring such controls later.
document.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLElement) document.getElementById(target.dataset.submits ?? "")?.click();
});

/**
 * Posts the form's text fields to its data-preview address, and shows the answer in the element with data-previewed.
 * @param {HTMLFormElement} form
 * @param {AbortSignal} signal
 * @returns {Promise<void>}
 */
async function drawPreview(form, signal) {
  const body = new URLSearchParams();
  for (const [name, value] of new FormData(form)) {
    if (typeof value === "string" && !form.querySelector(`[type=password][name="${name}"]`)) body.append(name, value);
  }
  // With the form's id the server would keep each preview as the answer to a repeat.
  body.delete("form_id");
  const answer = await fetch(form.dataset.preview ?? "", { method: "POST", body, redirect: "error", signal });
  const place = document.querySelector("[data-previewed]");
  if (answer.ok && place) place.innerHTML = await answer.text();
}

for (const form of all("form[data-preview]", HTMLFormElement)) {
  let timer = 0;
  let previous = new AbortController();
  form.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      previous.abort();
      previous = new AbortController();
      const signal = AbortSignal.any([previous.signal, AbortSignal.timeout(PREVIEW_DEADLINE_MS)]);
      // The last good preview stays, and saving the form reports whatever is wrong.
      drawPreview(form, signal).catch(() => {});
    }, PREVIEW_PAUSE_MS);
  });
  if (document.querySelector("[data-previewed]:empty")) form.dispatchEvent(new Event("input"));
}

/**
 * Sends a file as it is to data-upload-to. A refusal is thrown as its sentence.
 * @param {HTMLInputElement} chooser
 * @param {File} file
 * @returns {Promise<Response>}
 */
async function send(chooser, file) {
  const { uploadTo, bytesMax, tooLarge } = chooser.dataset;
  // A server that refuses a large body closes the connection, and the browser then hides its answer.
  if (bytesMax && file.size > Number(bytesMax)) throw new Error(tooLarge);
  const address = new URL(uploadTo ?? "", location.href);
  address.searchParams.set("name", file.name);
  const answer = await fetch(address, { method: "POST", body: file, signal: AbortSignal.timeout(UPLOAD_DEADLINE_MS) });
  if (!answer.ok) throw new Error((await answer.json()).text);
  return answer;
}

/**
 * Sends the chosen files. Then it opens data-then, where an empty one means this page. Or it puts the answer's value
 * into the form's field data-fills and shows what is marked data-shown-by that field.
 * @param {HTMLInputElement} chooser
 * @param {HTMLElement} refusal
 * @returns {Promise<void>}
 */
async function upload(chooser, refusal) {
  const { then, fills } = chooser.dataset;
  const sentences = [];
  let answer;
  for (const file of chooser.files ?? []) {
    refusal.textContent = chooser.multiple ? `${file.name} …` : "";
    try {
      answer = await send(chooser, file);
    } catch (error) {
      sentences.push(error instanceof Error ? error.message : String(error));
    }
  }
  refusal.textContent = sentences.join(" ");
  if (sentences.length > 0) chooser.value = "";
  if (!answer) return;
  // The session has ended, and the page will ask to sign in.
  if (answer.redirected) return location.reload();
  if (then !== undefined) {
    // The next page shows the files that were taken, and why the others were not.
    if (sentences.length > 0) sessionStorage.setItem(REFUSED_FILES, refusal.textContent);
    return then ? location.assign(then) : location.reload();
  }
  const field = chooser.form?.elements.namedItem(fills ?? "");
  if (!(field instanceof HTMLInputElement)) return;
  field.value = (await answer.json()).value;
  field.dispatchEvent(new Event("input", { bubbles: true }));
  for (const part of all(`[data-shown-by="${fills}"]`, HTMLElement)) part.hidden = false;
}

for (const chooser of all("input[data-upload-to]", HTMLInputElement)) {
  const refusal = document.getElementById(`${chooser.id}-error`);
  if (!refusal) continue;
  chooser.addEventListener("change", () => {
    upload(chooser, refusal).catch((/** @type {Error} */ error) => (refusal.textContent = error.message));
  });
  const earlier = chooser.multiple ? sessionStorage.getItem(REFUSED_FILES) : null;
  if (earlier === null) continue;
  sessionStorage.removeItem(REFUSED_FILES);
  refusal.textContent = earlier;
  refusal.scrollIntoView({ block: "center" });
}

/**
 * Shows how far long work has come, and loads the page again when it has ended. It outlasts a restart of the server.
 * @param {HTMLElement} part
 * @returns {Promise<void>}
 */
async function followProgress(part) {
  const heading = part.querySelector("h2");
  const bar = part.querySelector("progress");
  const signal = AbortSignal.timeout(COUNT_DEADLINE_MS);
  const answer = await fetch(part.dataset.progressFrom ?? "", { signal }).catch(() => null);
  if (answer && (answer.status === 204 || answer.redirected || answer.status === 401)) return location.reload();
  setTimeout(() => followProgress(part).catch(() => {}), PROGRESS_INTERVAL_MS);
  if (!answer?.ok || !heading || !bar) return;
  const { text, percent } = await answer.json();
  if (heading.textContent !== text) heading.textContent = text;
  if (percent === null) bar.removeAttribute("value");
  else bar.value = percent;
}

for (const part of all("[data-progress-from]", HTMLElement)) followProgress(part).catch(() => {});

// The browser asks before it leaves a form whose typing would be hard to repeat.
for (const form of document.querySelectorAll("form[data-keeps-typing]")) {
  /** @type {(event: Event) => void} */
  const ask = (event) => event.preventDefault();
  form.addEventListener("input", () => addEventListener("beforeunload", ask));
  form.addEventListener("submit", () => removeEventListener("beforeunload", ask));
}
