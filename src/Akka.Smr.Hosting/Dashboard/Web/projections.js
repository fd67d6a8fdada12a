// Renders the projections and subscribers, with the operations on them.

const kindOf = projection => (projection.is_subscriber ? "subscriber" : "projection");
const lagOf = ({ lag_seconds }) => (lag_seconds < 1 ? "under 1 s" : duration(1000 * lag_seconds));

/** True if a problem holds its next events back. The node's verdict allows for retries, until the lag is too long. */
const isBlocked = ({ state, problem }) => Boolean(problem) && (state === "running" || state === "waiting");

/** Behind a load balancer, not every node has started each projection. The newest report of each counts. */
function projectionsIn(answers) {
  const all = answers.toSorted((one, other) => one.number - other.number).flatMap(({ body }) => body.projections ?? []);
  return [...new Map(all.map(projection => [projection.name, projection])).values()].sort((one, other) => byName(one.name, other.name));
}

function projectionRow({ name }) {
  let current;
  const cell = (label, ...content) => element("td", { "data-label": label }, ...content);
  const dot = element("span"), kind = element("span", { className: "more" }), state = element("span"), runner = element("span", { className: "more" });
  const lag = cell("Lag"), skipped = cell("Skipped events"), problem = element("td", { colSpan: 5 }), note = element("tr", { className: "note" }, problem);
  const manage = element("button", { type: "button", on: { click: () => openMenu(name, () => projectionChoices(current)) } }, "Manage", element("span", { className: "unseen" }, ` ${name}`));
  return {
    node: element("tbody", {}, element("tr", {},
      element("th", { scope: "row" }, element("div", { className: "who" }, dot, element("b", {}, name), kind)),
      cell("State", state, runner), lag, skipped, element("td", {}, manage)), note),
    update(projection) {
      current = projection;

      // A node waits while another one is the runner, but the projection runs.
      const runs = !isBlocked(projection) && (projection.state === "running" || (projection.state === "waiting" && projection.runner));
      dot.className = `dot ${projection.degraded ? "degraded" : runs ? "" : "busy"}`;
      setText(kind, `${kindOf(projection)} of ${projection.source}${projection.is_subscriber ? "" : `, version ${projection.version}`}`);
      setText(state, runs ? "running" : isBlocked(projection) ? "blocked" : projection.state);
      setText(runner, runs && projection.runner ? `on ${hostOf(projection.runner)}` : "");
      setText(lag, lagOf(projection));
      setText(skipped, whole.format(projection.skipped ?? 0));
      note.hidden = !projection.problem;
      setText(problem, projection.problem ?? "");
    },
  };
}

function projectionChoices(projection) {
  const { name, is_subscriber, is_paused_by_operator, failing_event: key, skipped } = projection;
  const choice = (title, text, verb, action, change) => ({
    title, text, isGrave: Boolean(change.typed),
    run: () => confirm({ title: `${title}: ${name}?`, verb, target: "projections", action: route`${name}/${action}`, ...change }),
  });
  return [
    is_paused_by_operator
      ? choice("Resume", "It continues where it has paused.", "Resume", "resume", {
        consequence: "It gets the events that have happened since the pause.", doing: `Resuming ${name}`, done: `Done: ${name} is no longer paused.`,
      })
      : choice("Pause", "It gets no events, on any node, until you resume it.", "Pause", "pause", {
        consequence: "It falls behind, and callers that wait for it wait longer. Its source retains the events meanwhile.", doing: `Pausing ${name}`, done: `Done: ${name} is paused.`,
      }),
    key && choice("Skip the failing event", "It continues without that event, and records it.", "Skip", "skip", {
      consequence: `It gets later events without ${key}. A retry delivers that one out of order.`, typed: name, body: { key }, doing: `Skipping ${key}`,
      done: said => `Done: ${name} ${said.projection.is_paused_by_operator ? "skips the event when it resumes" : "has skipped the event"}.`,
    }),
    skipped > 0 && choice("Apply the skipped events", `It has skipped ${count(skipped, "event")}.`, "Apply", "retry-skipped", {
      consequence: "It gets them after the events that followed them. One that fails again stays skipped.", doing: `Applying the skipped events of ${name}`,
      done: said => `${name} has applied ${count(said.applied, "skipped event")}. Still skipped: ${whole.format(said.projection.skipped)}.`,
    }),
    choice("Rebuild", is_subscriber ? "It gets all its events again." : "Its tables are emptied, and filled again.", "Rebuild", "rebuild", {
      consequence: is_subscriber ? "It gets all its events again, and so repeats what it does for each, such as sending a message. "
        + "One that was started without past events can be rebuilt only after it has stopped, and continues at the oldest retained event."
        : "This empties its tables. Queries get incomplete results until it has caught up.",
      typed: name, doing: `Resetting ${name}`, done: `${name} was reset. Its lag shows the progress.`,
    }),
  ];
}

function showProjections(projections) {
  byId("projection-status").hidden = !projections.length;
  const table = byId("projections");
  table.keptAfter = table.tHead;
  keep(table, projections, projection => projection.name, projectionRow);
}
