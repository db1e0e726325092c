// The plan of a hall: seats are chosen by click or by keyboard, and their states follow the server's.

const REFRESH_MS = 1500;
// By the letters of a seat map. A free seat shows its number.
const SIGNS = { h: "~", p: "$", s: "×", r: "R", b: "#", a: "A", q: "Q" };
const STEPS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

const plan = document.getElementById("plan");
const picture = plan?.querySelector("svg");
const legend = [...document.querySelectorAll("[data-legend]")];
const seats = [...document.querySelectorAll("[data-seat]")].map((element) => {
  const { e: x, f: y } = element.transform.baseVal[0].matrix;
  return { element, x, y, id: Number(element.dataset.seat), label: element.ariaLabel, number: element.textContent };
});
let last = null;

const isChosen = (seat) => seat.element.ariaChecked === "true";

function choose(some, isOn) {
  for (const { element } of some) element.ariaChecked = String(isOn && element.ariaDisabled !== "true");
  const chosen = seats.filter(isChosen).map((seat) => seat.id);
  for (const input of document.querySelectorAll("input[name=seats]")) input.value = chosen.join();
  const count = document.getElementById("plan-chosen");
  // On a phone the row's label is often scrolled out of sight.
  const text = last && isChosen(last) ? `${chosen.length} (${last.label})` : String(chosen.length);
  if (count && count.textContent !== text) count.textContent = text;
}

function show(map) {
  const names = Object.fromEntries(legend.map((item) => [item.dataset.legend, item.dataset.name]));
  for (const item of legend) item.querySelector("b").textContent = map.split(item.dataset.legend).length - 1;
  for (const { element, id, label, number } of seats) {
    const state = map[id];
    if (element.dataset.state === state) continue;
    element.dataset.state = state;
    element.querySelector("text").textContent = SIGNS[state] ?? number;
    element.ariaLabel = `${label}: ${names[state] ?? plan.dataset.taken}`;
    element.ariaDisabled = state === "f" || "any" in plan.dataset ? null : "true";
  }
  choose(seats.filter(isChosen), true);
}

async function refresh() {
  const lost = document.getElementById("plan-lost");
  try {
    if (!document.hidden) show(await (await fetch(plan.dataset.from, { signal: AbortSignal.timeout(5000) })).json());
    lost.hidden = true;
  } catch {
    lost.hidden = false;
  }
  setTimeout(refresh, REFRESH_MS);
}

// One seat is in the order of Tab; arrows lead to the others.
function focus(seat) {
  for (const other of seats) other.element.tabIndex = other === seat ? 0 : -1;
  seat.element.focus();
}

function neighbour(from, [dx, dy]) {
  const cost = ({ x, y }) => {
    const along = (x - from.x) * dx + (y - from.y) * dy;
    const across = Math.abs((x - from.x) * dy) + Math.abs((y - from.y) * dx);
    return along > 8 ? along + 3 * across : Infinity;
  };
  return seats.reduce((best, seat) => (cost(seat) < cost(best) ? seat : best), from);
}

// With Shift: all seats in the rectangle from the last one to this.
function toggle(seat, isRange) {
  const within = (a, b, c) => c >= Math.min(a, b) - 8 && c <= Math.max(a, b) + 8;
  const from = isRange ? last : null;
  last = seat;
  if (from) choose(seats.filter(({ x, y }) => within(from.x, seat.x, x) && within(from.y, seat.y, y)), true);
  else choose([seat], !isChosen(seat));
}

const seatOf = (event) => seats.find(({ element }) => element.contains(event.target));

if (picture) {
  // Large enough for a finger, and not absurd in a small hall.
  const { width } = picture.viewBox.baseVal;
  const least = matchMedia("(max-width: 40rem)").matches && seats.length ? 1.1 : 0.7;
  Object.assign(picture.style, { minWidth: `${width * least}px`, maxWidth: `${width * 1.5}px` });
  plan.scrollLeft = (plan.scrollWidth - plan.clientWidth) / 2;
}
if (plan?.dataset.from) {
  for (const item of legend) item.querySelector("text").textContent = SIGNS[item.dataset.legend] ?? "";
  show(plan.dataset.map);
  const before = new Set(plan.dataset.chosen.split(","));
  choose(seats.filter((seat) => before.has(String(seat.id))), true);
  if (seats.length) seats[0].element.tabIndex = 0;
  plan.addEventListener("click", (event) => {
    const seat = seatOf(event);
    if (!seat) return;
    focus(seat);
    toggle(seat, event.shiftKey);
  });
  plan.addEventListener("keydown", (event) => {
    const seat = seatOf(event);
    if (seat && STEPS[event.key]) focus(neighbour(seat, STEPS[event.key]));
    else if (seat && [" ", "Enter"].includes(event.key)) toggle(seat, event.shiftKey);
    else return;
    event.preventDefault();
  });
  setTimeout(refresh, REFRESH_MS);
}

document.getElementById("plan-upload")?.addEventListener("submit", async (event) => {
  event.preventDefault();
  const refusal = document.getElementById("plan-refusal");
  try {
    const body = event.target.querySelector("input").files[0];
    const answer = await (await fetch(event.target.dataset.to, { method: "POST", body })).json();
    if (!answer.page) throw new Error(answer.text);
    location.assign(answer.page);
  } catch (error) {
    refusal.textContent = error.message;
    refusal.hidden = false;
  }
});
