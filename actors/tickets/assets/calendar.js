// The week's calendar. Ticks go into the forms below it, and a dragged session fills in and sends the first of them.

const calendar = /** @type {HTMLElement} */ (document.getElementById("calendar"));
/** @type {HTMLElement | null} */
let dragged = null;

/** @param {string} selector */
const inputs = (selector) => /** @type {HTMLInputElement[]} */ ([...document.querySelectorAll(selector)]);

/**
 * @param {EventTarget | null} target
 * @param {string} selector
 * @returns {HTMLElement | null}
 */
const closest = (target, selector) => (target instanceof Element ? target.closest(selector) : null);

function copyTicks() {
  const ticked = inputs(".calendar-card :checked").map((box) => box.value);
  for (const input of inputs("input[name=sessions]")) input.value = ticked.join();
  document.getElementById("calendar-count")?.replaceChildren(String(ticked.length));
}

/** @param {HTMLElement | null} cell */
function markTarget(cell) {
  calendar.querySelector("[data-target]")?.removeAttribute("data-target");
  cell?.setAttribute("data-target", "");
}

document.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLInputElement && target.dataset.ticks) {
    for (const box of inputs(`${target.dataset.ticks} .calendar-card:not([data-cancelled]) input`)) box.checked = target.checked;
  }
  copyTicks();
});
calendar.addEventListener("dragstart", (event) => {
  dragged = closest(event.target, ".calendar-card");
});
calendar.addEventListener("dragend", () => {
  dragged = null;
  markTarget(null);
});
calendar.addEventListener("dragover", (event) => {
  const cell = dragged && closest(event.target, "[data-day]");
  markTarget(cell);
  if (cell) event.preventDefault();
});
calendar.addEventListener("drop", (event) => {
  const from = closest(dragged, "[data-day]");
  const to = closest(event.target, "[data-day]");
  const { form } = inputs("input[name=days]")[0];
  if (!dragged || !from || !to || !form || from === to) return;
  event.preventDefault();
  const isCopy = event.ctrlKey || event.altKey;
  const days = Number(to.dataset.day) - Number(from.dataset.day);
  const values = { sessions: dragged.querySelector("input")?.value, hall: to.dataset.hall, days, minutes: "", show: "", scale: "" };
  for (const [name, value] of Object.entries(values)) form[name].value = value;
  form.requestSubmit(/** @type {HTMLElement} */ (form.querySelector(`button[value=${isCopy ? "copy" : "change"}]`)));
});
addEventListener("pageshow", copyTicks);
copyTicks();
