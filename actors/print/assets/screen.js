// Asks for the tickets once a second, and reports those that it has drawn. A hidden page asks for nothing, so that the
// tills are told that nobody sees the tickets.
const screen = document.getElementById("screen");
const lost = document.getElementById("screen-lost");
const ANSWER_WITHIN_MS = 3000;
// Cards move up when one leaves, and the second half of a double tap must not bump the next.
const SETTLE_MS = 400;
let [drawn, bumpedAt, turn] = ["", -Infinity, Promise.resolve()];

async function ask(touch) {
  const body = new URLSearchParams({ name: screen.dataset.name });
  for (const card of screen.querySelectorAll("[data-new]")) body.append("seen", card.dataset.new);
  if (touch) body.append(...touch);
  try {
    const answer = await fetch("/kitchen/screen", { method: "POST", body, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
    // The session has ended: the reload shows the sign-in page.
    if (answer.redirected) return location.reload();
    if (!answer.ok) throw new Error(answer.statusText);
    draw(await answer.text());
    lost.hidden = true;
  } catch {
    lost.hidden = false;
  }
}

function draw(html) {
  if (html === drawn) return;
  const { name, value } = document.activeElement;
  screen.innerHTML = drawn = html;
  [...screen.querySelectorAll("button")].find((it) => it.name === name && it.value === value)?.focus({ preventScroll: true });
}

// One request at a time, so that an old answer never replaces a newer one.
const queue = (touch) => (turn = turn.then(() => ask(touch)));

screen.addEventListener("click", (event) => {
  const button = event.target.closest("button");
  if (!button || event.timeStamp - bumpedAt < SETTLE_MS) return;
  if (button.name !== "tick") bumpedAt = event.timeStamp;
  queue([button.name, button.value]);
});

for (;;) {
  if (!document.hidden) await queue();
  await new Promise((wake) => setTimeout(wake, 1000));
}
