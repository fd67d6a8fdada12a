// Renders the overview: the nodes, the regions, and the groups that belong to no region.

const healths = ["healthy", "degraded", "unavailable"];
const worstOf = all => healths.findLast(health => all.includes(health)) ?? "healthy";
const linkTo = (group, ...content) => element("a", { href: `#${encodeURIComponent(group)}` }, ...content);
const sum = (items, valueOf) => items.reduce((total, item) => total + (valueOf(item) ?? 0), 0);
const recentRate = view => sum(view.traffic.commits_per_second.slice(-3), rate => rate) / Math.min(3, view.traffic.commits_per_second.length || 1);

/** Combines what the regions and groups know about each node. A node is identified by its address. */
function nodesOf({ regions, groups, site }) {
  const nodes = new Map();
  const at = (address, name) => {
    const key = address.replace(/^.*@/, "");
    if (!nodes.has(key)) nodes.set(key, { name, address: key, answers: false, replicas: 0, leaders: 0, faults: 0, warnings: 0 });
    return nodes.get(key);
  };
  for (const region of regions) {
    const byName = new Map();
    for (const { name, address, zone, dismissed, answers, replicas, leaders } of region.nodes) {
      const node = at(address, name);
      byName.set(name, node);
      node.zone ||= zone;
      node.isDraining ||= dismissed;
      node.isHere ||= name === region.node;
      node.answers ||= answers;
      node.replicas += replicas;
      node.leaders += leaders;
    }
    for (const shard of region.shards) {
      for (const member of shard.members) {
        byName.get(member.name).faults += stateOf(shard, member) === "faulty" ? 1 : 0;
        byName.get(member.name).warnings += member.warning ? 1 : 0;
      }
    }
  }
  for (const group of groups) {
    for (const member of group.members) {
      const node = at(member.address, member.name);
      node.isHere ||= member.name === group.node;
      node.answers ||= member.answers;
      node.replicas++;
      node.leaders += member.answers && member.name === group.leader ? 1 : 0;
      node.faults += hasProblem(member, group, "fault", "starting") ? 1 : 0;
      node.warnings += member.answers && member.said.warning ? 1 : 0;
    }
  }
  for (const node of nodes.values()) node.follows = isAtStandby({ site }) && node.replicas > 0 && !node.leaders;
  return [...nodes.values()].sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
}

/** Returns the overview's headline, the line below it, and their mood. */
function summarizeAll({ regions, groups, site, projections }, nodes) {
  const isStandby = isAtStandby({ site });
  if (site?.detail && !isStandby) return ["This site takes no commands.", site.detail, "bad"];
  if (!regions.length && !groups.length) return ["No group was started here.", "Groups and regions appear here as soon as they start.", ""];
  const those = health => {
    const shards = sum(regions, region => region.shards.filter(shard => shard.number > 0 && shard.slices > 0 && shard.health === health).length);
    const others = groups.filter(group => group.health === health).length + regions.filter(region => region.shards[0]?.health === health).length;
    return { many: shards + others > 1, text: list([shards && count(shards, "shard"), others && count(others, "group")].filter(Boolean)) };
  };
  const down = those("unavailable"), weak = those("degraded");
  const silent = nodes.filter(node => !node.answers).map(node => node.name), faults = sum(nodes, node => node.faults);
  const warnings = sum(nodes, node => node.warnings);
  const cause = silent.length ? `${silent.length > 4 ? count(silent.length, "node") : list(silent)} ${silent.length === 1 ? "does" : "do"} not answer.`
    : faults ? `${count(faults, "replica has", "replicas have")} a fault.`
    : warnings ? `${count(warnings, "replica has", "replicas have")} a warning.` : "";
  const exposed = weak.text && `${weak.text} ${weak.many ? "are" : "is"} degraded${isStandby ? "" : ", but can write"}.`;
  const waiting = regions.filter(region => !region.shards.some(shard => shard.slices)).map(region => region.region);
  if (down.text && isStandby) return [`${down.text} ${down.many ? "are" : "is"} unavailable.`, `${cause} ${exposed}`.trim() || site.detail, "bad"];
  if (down.text) return [`${down.text} can't write.`, `${cause} ${exposed}`.trim() || "An election takes a second or two. Commands wait for it.", "bad"];
  const unknown = regions.find(region => region.failure);
  if (unknown) return [`The state of ${unknown.region} is unknown.`, unknown.failure, "bad"];
  if (waiting.length) return [`${list(waiting)} ${waiting.length === 1 ? "has" : "have"} not started.`, regions.find(region => region.detail)?.detail ?? "A region starts when all of its first nodes are up.", "warn"];
  const late = projections?.find(projection => projection.degraded);
  if (late && !weak.text) return [`The projection ${late.name} ${late.state === "stopped" ? "has stopped" : `lags by ${duration(1000 * late.lag_seconds)}`}.`, late.problem ?? "", "warn"];
  if (weak.text || cause) return [cause || "The cluster needs attention.", exposed, "warn"];
  if (isStandby) return ["All replicas of the standby are healthy.", site.detail, ""];
  const suspended = regions.find(region => region.plan.suspended)?.region
    ?? groups.find(group => group.members.some(member => member.answers && member.said?.suspended))?.group;
  if (suspended) return [`The timers and effects of ${suspended} are suspended.`, `To resume them after the restore or recovery, run: smr resume ${suspended}`, "warn"];
  const shards = sum(regions, region => region.shards.filter(shard => shard.slices).length);
  const parts = [shards && `${count(shards, "shard")} in ${count(regions.length, "region")}`, groups.length && count(groups.length, "group")];
  return ["Everything is healthy.", `${list(parts.filter(Boolean))} on ${count(nodes.length, "node")}.`, ""];
}

function nodeCard() {
  const dot = element("span"), name = element("b"), tag = element("span", { className: "quiet" });
  const where = element("span", { className: "more" }), state = element("p");
  return {
    node: element("li", { className: "card" }, element("div", { className: "who" }, dot, element("span", {}, name, tag), where), state),
    update(node) {
      dot.className = `dot ${!node.answers ? "off" : node.faults || node.warnings ? "degraded" : ""}`;
      setText(name, node.name);
      setText(tag, [node.isHere && " this node", node.isDraining && " draining"].filter(Boolean).join(","));
      setText(where, [node.address, node.zone].filter(Boolean).join(", "));
      setText(state, !node.answers ? "Does not answer"
        : node.faults ? count(node.faults, "fault")
        : node.warnings ? count(node.warnings, "warning")
        : node.follows ? `Follows ${count(node.replicas, "group")}`
        : node.replicas ? `Leads ${whole.format(node.leaders)} of ${whole.format(node.replicas)}` : "No replicas");
      state.className = !node.answers || node.faults ? "bad" : "";
    },
  };
}

function groupRow({ group }) {
  const dot = element("span"), state = element("span"), members = element("span", { className: "chips" }), rate = element("span", { className: "quiet" });
  return {
    node: element("li", {}, linkTo(group, dot, element("b", {}, group)), state, members, rate),
    update(view) {
      dot.className = `dot ${view.health}`;
      setText(state, summarize(view)[0]);
      setText(rate, commandRate(recentRate(view)));
      keep(members, view.members.map(member => [member, view]), ([member]) => member.name, ([{ name }]) => {
        const node = element("span", {}, name);
        return { node, update: ([member, view]) => (node.className = isOut(member, view) ? "off" : name === view.leader ? "leads" : "") };
      });
    },
  };
}

function showOverview(overview) {
  const nodes = nodesOf(overview);
  const [summary, margin, mood] = summarizeAll(overview, nodes);
  document.title = `Akka.Smr · ${worstOf([...overview.regions, ...overview.groups].map(each => each.health))}`;
  setHeadline("Overview", summary, margin, mood, "");
  byId("nodes").parentNode.hidden = !nodes.length;
  byId("groups").parentNode.hidden = !overview.groups.length;
  showSites(overview.site);
  showProjections(overview.projections);
  keep(byId("nodes"), nodes, node => node.address, nodeCard);
  keep(byId("regions"), overview.regions, region => region.region, regionSection);
  keep(byId("groups"), overview.groups, group => group.group, groupRow);
}
