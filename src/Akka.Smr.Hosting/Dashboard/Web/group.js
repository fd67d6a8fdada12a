// Renders the group's status summary and statistics.

/** A member lags if it has not applied what was committed half a second ago. A small backlog is normal. */
function isLagging(member, view) {
  const rate = view.traffic.commits_per_second.at(-1) ?? 0;
  return member.answers && member.behind > Math.max(20, rate / 2);
}

const isHealthy = member => member.answers && member.said.healthy;
const needsAttention = member => !isHealthy(member) || Boolean(member.said.warning || member.said.missing_events);

function summarize(view) {
  const { members, leader } = view;
  const votes = members.filter(member => member.kind !== "learner");
  if (isAtStandby(view)) return summarizeCopies(view);
  if (view.site?.detail) return ["This site takes no commands.", view.site.detail, "bad"];
  if (!members.length) return ["No members are known yet.", view.detail ?? "The group is bootstrapping, or this node is waiting to be added to it.", view.detail ? "bad" : ""];
  if (view.may_fail < 0) {
    if (votes.every(member => member.answers && member.said.replicates) && !votes.some(isHealthy))
      return ["The group can't write.", "Its members are running, but their state machines have stopped. See their faults.", "bad"];
    const missing = votes.filter(member => !isHealthy(member)).map(member => member.name);
    return ["The group can't write.", `It needs a majority, but only ${votes.length - missing.length} of ${count(votes.length, "voter")} can vote. Restart ${list(missing, "or")}. Local reads still work.`, "bad"];
  }
  if (!leader) return ["There is no leader at the moment.", "An election takes a second or two. Commands wait for it.", ""];

  const silent = members.filter(member => !member.answers).map(member => member.name);
  const ill = members.filter(member => member.answers && !isHealthy(member)).map(member => member.name);
  const warned = members.filter(member => isHealthy(member) && member.said.warning).map(member => member.name);
  const late = members.filter(member => isHealthy(member) && (isLagging(member, view) || member.said.missing_events)).map(member => member.name);
  const rest = silent.length ? `${list(silent)} ${silent.length === 1 ? "does" : "do"} not answer.`
    : ill.length ? `${list(ill)} ${ill.length === 1 ? "is" : "are"} unhealthy.`
    : warned.length ? `${list(warned)} ${warned.length === 1 ? "has" : "have"} a warning.`
    : late.length ? `${list(late)} ${late.length === 1 ? "is" : "are"} catching up.`
    : members.length > 1 ? "All members are up to date." : "";
  const margin = view.may_fail === 0
    ? votes.length === 1 ? "The group has only one voter and stops if it fails." : "One more failure would stop its writes."
    : `${view.may_fail === 1 ? "One more member" : `${view.may_fail} more members`} may fail without stopping writes.`;
  return [`${leader} leads. ${rest}`.trim(), margin, view.may_fail === 0 && votes.length > 1 ? "warn" : ""];
}

function showHeadline(view) {
  const [summary, margin, mood] = summarize(view);
  const changing = view.members.filter(member => member.becomes)
    .map(member => `${member.name} is being ${member.becomes === "removed" ? "removed" : `made ${kinds[member.becomes] ?? member.becomes}`}`);
  setHeadline(view.term ? `${view.group}, term ${whole.format(view.term)}` : view.group, summary, margin, mood, changing.join(", "));
}

function showFigures(view) {
  const { commits_per_second: rates, commands, queries, writes } = view.traffic;
  const recent = rates.slice(-3);
  setText(byId("rate"), recent.length ? whole.format(recent.reduce((sum, rate) => sum + rate, 0) / recent.length) : "–");
  setText(byId("peak"), recent.length ? `peak ${whole.format(Math.max(...rates))} in ${duration(rates.length * 1000)}` : "");
  draw(rates);

  setText(byId("through"), `through ${view.node}`);
  const rows = [["Commands", commands], ["Reads", queries], ["Disk", writes]];
  byId("latencies").replaceChildren(...rows.map(([name, took]) => element("tr", {},
    element("th", { scope: "row" }, name),
    ...(took ? [element("td", {}, milliseconds(took.median_ms)), element("td", {}, milliseconds(took.p99_ms)), element("td", {}, whole.format(took.count))]
      : [element("td", { colSpan: 3, className: "quiet" }, "none in the last minute")]))));
}

/** Draws up to two minutes of rates, with the latest at the right edge. */
function draw(rates) {
  const [area, line] = byId("chart").querySelectorAll("path");
  const top = Math.max(10, ...rates) * 1.1;
  const step = 120 / Math.max(29, rates.length - 1);
  const points = rates.map((rate, i) => `${(120 - (rates.length - 1 - i) * step).toFixed(2)},${(39 - (rate / top) * 37).toFixed(2)}`);
  line.setAttribute("d", points.length > 1 ? `M${points.join("L")}` : "");
  area.setAttribute("d", points.length > 1 ? `M${points[0].split(",")[0]},40L${points.join("L")}V40Z` : "");
}

function showRest(view) {
  setText(byId("seen-by"), `as ${view.node} saw them`);
  const events = view.events.length ? view.events : [{ at: null, weight: "quiet", text: "Nothing has happened since this page was first served." }];
  keep(byId("events"), events, event => `${event.at} ${event.text}`, event => ({
    node: element("li", {}, ...(event.at ? [element("time", { dateTime: event.at, title: new Date(event.at).toLocaleString() }, moment(event.at))] : []),
      element("span", { className: event.weight }, event.text)),
    update() {},
  }));

  const { lease, sessions } = view;
  setText(byId("lease"), lease ? `${milliseconds(lease.duration_ms)}, for clocks that drift by ${milliseconds(lease.max_drift_ms)} at most.` : "Disabled: each read contacts a majority.");
  setText(byId("sessions"), sessions
    ? `Kept for ${duration(sessions.expire_after_ms)}; ${whole.format(sessions.max_sessions)} at most, with a window of ${count(sessions.window_commands, "command")}.`
    : "Each member uses its own limits.");
}
