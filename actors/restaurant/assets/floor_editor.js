// Draws the rows of the floor plan's form as tables that can be dragged. The form stays the only state.

const SIDE_MIN = 2;
const USUAL_SIDE = 6;
const USUAL_SEATS = "4";
/** @type {Record<string, {x: number, y: number} | undefined>} */
const ARROWS = { ArrowLeft: { x: -1, y: 0 }, ArrowRight: { x: 1, y: 0 }, ArrowUp: { x: 0, y: -1 }, ArrowDown: { x: 0, y: 1 } };

/** @typedef {{x: number, y: number, width: number, height: number}} Place */

/** @type {(selector: string) => HTMLElement} */
const element = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

const floor = element(".plan-floor");
const status = element("#plan-status");
const tools = element("#plan-selected");
const list = /** @type {HTMLTableSectionElement} */ (element('[name="places.table"]').closest("tbody"));
const floorWidth = Number(floor.dataset.width);
const floorHeight = Number(floor.dataset.height);
/** @type {Map<HTMLElement, HTMLButtonElement>} */
const buttons = new Map();
/** @type {HTMLElement | undefined} */
let selected;
let hasChanges = false;

/** @type {(row: HTMLElement, column?: string) => HTMLInputElement} */
const cell = (row, column) => /** @type {HTMLInputElement} */ (row.querySelector(`[name="places.${column}"]`));

/** @type {(value: number, min: number, max: number) => number} */
const clamp = (value, min, max) => Math.min(Math.max(Math.round(value), min), max);

/** @type {(first: Place, second: Place) => boolean} */
const overlap = (first, second) =>
  first.x < second.x + second.width && second.x < first.x + first.width &&
  first.y < second.y + second.height && second.y < first.y + first.height;

/** @type {(row: HTMLElement) => Place} */
function placeOf(row) {
  const [x, y, width, height] = ["x", "y", "width", "height"].map((column) => Number(cell(row, column).value) || 0);
  return { x, y, width, height };
}

/**
 * Keeps the table on the grid and within the room.
 * @type {(row: HTMLElement, wanted: Place) => void}
 */
function move(row, wanted) {
  const width = clamp(wanted.width, SIDE_MIN, floorWidth);
  const height = clamp(wanted.height, SIDE_MIN, floorHeight);
  const x = clamp(wanted.x, 0, floorWidth - width);
  const y = clamp(wanted.y, 0, floorHeight - height);
  for (const [column, value] of Object.entries({ x, y, width, height })) cell(row, column).value = String(value);
  hasChanges = true;
  draw();
}

/** @type {(row: HTMLElement, button: HTMLElement, start: PointerEvent) => void} */
function drag(row, button, start) {
  if (start.button !== 0) return;
  const from = placeOf(row);
  const cellPixels = floor.clientWidth / floorWidth;
  /** @type {(event: PointerEvent) => void} */
  const follow = (event) => {
    const x = from.x + (event.pageX - start.pageX) / cellPixels;
    const y = from.y + (event.pageY - start.pageY) / cellPixels;
    move(row, { ...from, x, y });
  };
  select(row);
  button.setPointerCapture(start.pointerId);
  button.addEventListener("pointermove", follow);
  button.addEventListener("lostpointercapture", () => button.removeEventListener("pointermove", follow), { once: true });
}

/** @type {(row: HTMLElement, event: KeyboardEvent) => void} */
function pressKey(row, event) {
  const step = ARROWS[event.key];
  if (!step && event.key !== "Enter") return;
  event.preventDefault();
  const place = placeOf(row);
  if (!step) tools.querySelector("input")?.focus();
  else if (event.shiftKey) move(row, { ...place, width: place.width + step.x, height: place.height + step.y });
  else move(row, { ...place, x: place.x + step.x, y: place.y + step.y });
}

/** @type {(row: HTMLElement | undefined) => void} */
function select(row) {
  selected = row;
  draw();
}

/** @type {(row: HTMLElement) => HTMLButtonElement} */
function addButton(row) {
  const button = Object.assign(document.createElement("button"), { type: "button", className: "plan-table" });
  button.append(document.createElement("span"), document.createElement("small"));
  button.addEventListener("pointerdown", (event) => drag(row, button, event));
  button.addEventListener("keydown", (event) => pressKey(row, event));
  button.addEventListener("focus", () => select(row));
  buttons.set(row, button);
  return floor.appendChild(button);
}

/** @type {() => Map<HTMLElement, Place>} */
function placedRows() {
  return new Map([...list.rows].filter((row) => cell(row, "x").value).map((row) => [row, placeOf(row)]));
}

/** @type {() => void} */
function draw() {
  const placed = placedRows();
  const places = [...placed.values()];
  for (const [row, button] of buttons) button.hidden = !placed.has(row);
  for (const [row, place] of placed) {
    const button = buttons.get(row) ?? addButton(row);
    button.children[0].textContent = cell(row, "table").value;
    button.children[1].textContent = `${floor.dataset.seats}: ${cell(row, "seats").value}`;
    button.ariaPressed = String(row === selected);
    button.classList.toggle("round", cell(row, "round").value === "1");
    button.classList.toggle("overlaps", places.some((other) => other !== place && overlap(place, other)));
    button.style.left = `${(100 * place.x) / floorWidth}%`;
    button.style.top = `${(100 * place.y) / floorHeight}%`;
    button.style.width = `${(100 * place.width) / floorWidth}%`;
    button.style.height = `${(100 * place.height) / floorHeight}%`;
  }
  drawTools();
}

/** @type {() => void} */
function drawTools() {
  tools.toggleAttribute("disabled", !selected);
  for (const input of tools.querySelectorAll("input")) {
    const value = selected ? cell(selected, input.dataset.cell).value : "";
    if (input.type === "checkbox") input.checked = value === "1";
    else if (input !== document.activeElement) input.value = value;
  }
  const place = selected && placeOf(selected);
  const position = place ? `${status.dataset.x}: ${place.x}. ${status.dataset.y}: ${place.y}. ` : "";
  status.textContent = position + (floor.querySelector(".overlaps:not([hidden])") ? status.dataset.overlap : "");
}

/**
 * In a full room the table lands in the corner, marked as overlapping.
 * @type {(size: Place) => Place}
 */
function freePlace({ width, height }) {
  const taken = [...placedRows().values()];
  for (let y = 1; y + height <= floorHeight; y++) {
    for (let x = 1; x + width <= floorWidth; x++) {
      const withAisle = { x: x - 1, y: y - 1, width: width + 2, height: height + 2 };
      if (!taken.some((place) => overlap(place, withAisle))) return { x, y, width, height };
    }
  }
  return { x: 0, y: 0, width, height };
}

/**
 * Counts on from the last table, so "T4" is followed by "T5".
 * @type {() => string}
 */
function nextName() {
  const names = [...list.rows].map((row) => cell(row, "table").value).filter(Boolean);
  const [, prefix = "", digits = "0"] = names.at(-1)?.match(/^(.*?)(\d{1,9})$/) ?? [];
  let number = Number(digits) + 1;
  while (names.includes(prefix + number)) number++;
  return prefix + number;
}

/** @type {(row: HTMLElement) => void} */
function clear(row) {
  for (const input of row.querySelectorAll("input")) input.value = "";
}

/**
 * The new table has the shape of the selected one.
 * @type {() => void}
 */
function addTable() {
  const blank = [...list.rows].find((row) => !cell(row, "table").value && !cell(row, "x").value);
  const row = blank ?? list.appendChild(/** @type {HTMLElement} */ (list.rows[list.rows.length - 1].cloneNode(true)));
  clear(row);
  cell(row, "table").value = nextName();
  cell(row, "seats").value = selected ? cell(selected, "seats").value : USUAL_SEATS;
  cell(row, "round").value = selected ? cell(selected, "round").value : "";
  move(row, freePlace(selected ? placeOf(selected) : { x: 0, y: 0, width: USUAL_SIDE, height: USUAL_SIDE }));
  buttons.get(row)?.focus();
}

tools.addEventListener("input", ({ target }) => {
  if (!selected || !(target instanceof HTMLInputElement)) return;
  cell(selected, target.dataset.cell).value = target.type === "checkbox" ? String(Number(target.checked)) : target.value;
  move(selected, placeOf(selected));
});
element("#plan-add").addEventListener("click", addTable);
element("#plan-remove").addEventListener("click", () => {
  if (selected) clear(selected);
  hasChanges = true;
  select(undefined);
  element("#plan-add").focus();
});
list.addEventListener("input", draw);
list.closest("form")?.addEventListener("submit", () => {
  hasChanges = false;
});
addEventListener("beforeunload", (event) => {
  if (hasChanges) event.preventDefault();
});
element(".plan-editor").hidden = false;
draw();
