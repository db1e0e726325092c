// Lets a test find a button as a person would: on a page that has answered the last tap, and has had time to be read.
(() => {
  const READING_MS = 330;
  const QUIET_MS = 40;
  const ANSWER_MS = 1000;
  const times = { scene: 0, change: 0, tap: 0 };
  const line = { sent: 0, heard: 0, lastTap: "", socket: undefined, hasPage: false };
  window.tillLine = line;

  new MutationObserver((changes) => {
    times.change = performance.now();
    if (changes.some((change) => change.attributeName === "data-scene")) times.scene = times.change;
  }).observe(document, { subtree: true, attributes: true, childList: true, characterData: true });

  // The browser goes on aiming touches at the old layout for a moment.
  window.addEventListener("resize", () => (times.scene = performance.now()));

  window.WebSocket = class extends WebSocket {
    constructor(address) {
      super(address);
      Object.assign(line, { sent: 0, heard: 0, socket: this, hasPage: false });
      this.addEventListener("message", (event) => {
        // A heartbeat may overtake the page that answers a tap, so it counts only when no page has come for a while.
        const { heard, html } = JSON.parse(event.data);
        if (html !== undefined || performance.now() - times.tap > ANSWER_MS) line.heard = heard;
        line.hasPage ||= html !== undefined;
      });
    }

    send(text) {
      const { number, input } = JSON.parse(text);
      Object.assign(line, { sent: number, lastTap: JSON.stringify(input.tap?.tap) ?? "" });
      times.tap = performance.now();
      super.send(text);
    }
  };

  const SHORT_MS = 100;
  const setTimer = window.setTimeout;
  let held;
  window.holdTimers = () => {
    window.setTimeout = (work, ms) => (ms < SHORT_MS ? void (held = work) : setTimer(work, ms));
  };
  window.releaseTimers = () => {
    window.setTimeout = setTimer;
    held?.();
    held = undefined;
  };

  const labelOf = (button) => (button.ariaLabel ?? button.textContent).replace(/\s+/g, " ").trim();

  // Returns the middle of the button, or else a text that says why it cannot be tapped yet.
  window.spotOf = (label) => {
    const now = performance.now();
    const usable = [...document.querySelectorAll("button:enabled")].filter((it) => it.checkVisibility() && !it.closest("[inert]"));
    const button = label.startsWith(".")
      ? usable.find((it) => it.matches(label))
      : (usable.find((it) => labelOf(it) === label) ?? usable.find((it) => labelOf(it).startsWith(label)));
    if (!button) return `only ${usable.map(labelOf).join(" | ")} on ${document.body.innerText}`;
    // A page that a long script has kept busy takes the till for silent, and connects again.
    const isConnected = line.hasPage && line.socket.readyState === WebSocket.OPEN;
    if (button.dataset.tap && !isConnected) return "the page is connecting";
    const isRepeated = button.dataset.tap === line.lastTap && !line.lastTap.startsWith('{"type"');
    const isNew = now - times.scene < READING_MS || (isRepeated && now - times.tap < READING_MS);
    if (isNew || line.heard < line.sent || now - times.change < QUIET_MS) return "the page is changing";
    button.scrollIntoView({ block: "nearest", inline: "nearest" });
    const box = button.getBoundingClientRect();
    const spot = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
    return button.contains(document.elementFromPoint(spot.x, spot.y)) ? spot : "the button is covered";
  };
})();
