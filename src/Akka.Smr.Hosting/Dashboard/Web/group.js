// Renders the group's status summary and statistics.

/** The node judges the health of a group or shard. The page only shows the result. */
const problemOfMember = (member, view) => view.problems.find(problem => problem.member === member.name);
const hasProblem = (member, view, ...kinds) => kinds.includes(problemOfMember(member, view)?.kind);
const isLagging = (member, view) => hasProblem(member, view, "catching_up", "replaying");
const isOut = (member, view) => hasProblem(member, view, "silent", "fault", "starting", "cut_off");
const textOf = problems => problems.map(problem => problem.text).join(" ");

const recentRate = ({ traffic: { commits_per_second: rates } }) => sum(rates.slice(-3), rate => rate) / Math.min(3, rates.length || 1);

const upgradeOf = view => view.upgrade?.notes.join(" ") || "The versions and the feature level are unknown.";

/** Describes the slots, spares and moves of a group or region; empty unless it follows the cluster. */
const followingOf = view => view.following?.notes.join(" ") ?? "";

/** Returns a group's headline, the line below it, and their mood. */
function summarize(view) {
  const mood = { degraded: "warn", unavailable: "bad" }[colourOf(view)] ?? "";
  const follows = isAtStandby(view) && view.health !== "unavailable";
  return [follows ? `Follows ${view.site.other}. ${textOf(view.problems)}`.trim() : view.summary, view.site?.detail ?? view.advice, mood];
}

/** Draws a group, and returns its headline. */
function showGroup(view, recent) {
  const isFixed = Boolean(view.site?.detail);

  // A region would undo or refuse these changes of a shard.
  for (const id of ["add", "change-quorum", "change-lease", "change-sessions"]) byId(id).hidden = isFixed || Boolean(view.region);
  byId("hand-over").hidden = Boolean(view.region) || view.members.filter(member => member.kind === "voter").length < 2;
  byId("back-up").hidden = Boolean(view.region);
  byId("place").hidden = isFixed || !view.region;
  showMembers(view, recent.length === 1 ? view.node : null);
  showTopics(view);
  showSettings(view);
  refreshMenu();

  // Each node has its own figures and events. Behind a load balancer, the page stays with those of one node.
  showFigures(recent[0].body);
  showEvents(recent[0].body);

  const [summary, margin, mood] = summarize(view);
  const changing = view.members.filter(member => member.becomes)
    .map(member => `${member.name} is being ${member.becomes === "removed" ? "removed" : `made ${kinds[member.becomes] ?? member.becomes}`}`);
  return { name: view.term ? `${view.group}, term ${whole.format(view.term)}` : view.group, state: view.health, summary, margin, mood, changing: changing.join(", ") };
}

function showFigures(view) {
  const { commits_per_second: rates, commands, queries, writes } = view.traffic;
  setText(byId("rate"), rates.length ? amount(recentRate(view)) : "–");
  setText(byId("peak"), rates.length ? `peak ${amount(Math.max(...rates))} in ${duration(rates.length * 1000)}` : "");
  draw(rates);

  setText(byId("through"), `through ${view.node}`);
  const rows = [["Commands", commands], ["Reads", queries], ["Disk", writes]];
  showRows(byId("latencies"), rows.map(([name, took]) =>
    (took ? [name, milliseconds(took.median_ms), milliseconds(took.p99_ms), whole.format(took.count)] : [name, "–", "–", "none"])));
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

function showEvents(view) {
  setText(byId("seen-by"), `as ${view.node} saw them`);
  const events = view.events.length ? view.events : [{ at: null, weight: "quiet", text: "Nothing has happened since this page was first served." }];
  keep(byId("events"), events, event => `${event.at} ${event.text}`, event => ({
    node: element("li", {}, ...(event.at ? [element("time", { dateTime: event.at, title: new Date(event.at).toLocaleString() }, moment(event.at))] : []),
      element("span", { className: event.weight }, event.text)),
    update() {},
  }));
}

function showSettings(view) {
  const { lease, sessions } = view;
  keep(byId("scripts"), ["members", "status", "digest", "log"], name => name, name => {
    const node = element("a", {}, name);
    return { node, update: () => node.setAttribute("href", base + route`/${page.group}/${name}`) };
  });
  setText(byId("upgrade"), upgradeOf(view));
  setText(byId("following"), followingOf(view));
  byId("following").parentElement.hidden = !view.following;
  setText(byId("quorums"), view.commit_quorum
    ? `A write needs ${count(view.commit_quorum, "voter")}, and an election ${view.election_quorum}.`
    : "Writes and elections need a majority.");
  setText(byId("lease"), lease ? `${milliseconds(lease.duration_ms)}, for clocks that drift by ${milliseconds(lease.max_drift_ms)} at most.` : "Disabled: each read contacts a quorum.");
  setText(byId("sessions"), sessions
    ? `Kept for ${duration(sessions.expire_after_ms)}; ${whole.format(sessions.max_sessions)} at most, with a window of ${count(sessions.window_commands, "command")}.`
    : "Each member uses its own limits.");
}
