const byId = id => document.getElementById(id);

async function send(method, path, body, version) {
  const headers = { "Content-Type": "application/json" };
  if (version) headers["If-Match"] = `"${version}"`;
  const response = await fetch(path, { method, headers, body: JSON.stringify(body) });
  const json = await response.json().catch(() => null);
  if (response.ok) return json;
  throw new Error(json?.detail ?? (Object.values(json?.errors ?? {}).flat().join(" ") || response.statusText));
}

// Append inserts a string as text, so nothing that a user has typed becomes HTML.
function element(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

const row = cells => element("tr", {}, ...cells.map(cell => element("td", {}, ...[cell].flat())));
const button = (text, action, disabled = false) => element("button", { onclick: () => run(action), disabled }, text);

// Runs an action, reads the desk again, and shows the action's text or its error.
async function run(action) {
  const show = (textContent, className) => Object.assign(byId("message"), { textContent, className });
  show("Working…", "");
  const [done] = await Promise.allSettled([action()]);
  const [read] = await Promise.allSettled([showDesk()]);
  const error = done.reason ?? read.reason;
  show(error?.message ?? done.value ?? "", error ? "error" : "");
}

function showTab(name) {
  for (const tab of ["desk", "history"]) byId(tab).hidden = tab !== name;
}

async function showDesk() {
  byId("stays").replaceChildren(...(await send("GET", "desk")).map(stay => {
    const [path, guest] = [`stays/${stay.stay}`, `guests/${stay.guest}`];
    const [isClosed, isErased] = [stay.status === "closed", stay.name === null];
    const choice = element("input", { type: "checkbox", value: stay.stay, disabled: isClosed, ariaLabel: `Room ${stay.room}` });
    return row([choice, stay.room, stay.name ?? "(erased)", stay.email ?? "", (stay.dueCents / 100).toFixed(2), stay.status, [
      button("Charge 20.00", () => send("POST", `${path}/charges`, { cents: 2000 }), isClosed),
      button("Pay", () => send("POST", `${path}/payments`, { cents: stay.dueCents }, stay.stayVersion), stay.dueCents === 0),
      button("Stay's history", () => showHistory(path)),
      button("Guest's history", () => showHistory(guest)),
      button("Erase guest", async () => confirm(`Erase ${stay.name} permanently?`) ? send("DELETE", guest) : null, isErased),
    ]]);
  }));
}

async function showHistory(path) {
  const events = await send("GET", `${path}/history`);
  byId("subject").textContent = path;
  byId("events").replaceChildren(...events.map(e =>
    row([e.sequence, new Date(e.at).toLocaleString(), e.type, JSON.stringify(e.event), e.metadata.causation ?? e.metadata.user ?? ""])));
  showTab("history");
}

async function checkIn(form) {
  const guest = crypto.randomUUID();
  await send("PUT", `guests/${guest}`, { name: form.guest.value, email: form.email.value });
  await send("PUT", `stays/${crypto.randomUUID()}`, { guest, room: form.room.valueAsNumber });
  form.reset();
}

async function checkOutGroup() {
  const chosen = [...document.querySelectorAll("#stays input:checked")];
  if (chosen.length === 0) throw new Error("Choose the stays of the group first.");
  const path = `checkouts/${crypto.randomUUID()}`;
  await send("PUT", path, { stays: chosen.map(box => box.value) });
  let group;
  while ((group = await send("GET", path)).pending.length > 0) await new Promise(resolve => setTimeout(resolve, 200));
  const refusals = group.refused.map(({ stay, reason }) => `${chosen.find(box => box.value === stay).ariaLabel}: ${reason}`);
  return [`Checked out: ${group.closed.length} of ${chosen.length}.`, ...refusals].join("\n");
}

async function purge() {
  const report = await send("POST", "purge");
  return [report.isComplete ? "The purge is complete." : "The purge is incomplete.", ...report.remaining, ...report.outOfReach].join("\n");
}

byId("desk-tab").onclick = () => showTab("desk");
byId("history-tab").onclick = () => showTab("history");
byId("check-out").onclick = () => run(checkOutGroup);
byId("purge").onclick = () => run(purge);
byId("check-in").onsubmit = event => {
  event.preventDefault();
  run(() => checkIn(event.target));
};
run(() => null);
