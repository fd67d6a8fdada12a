// Renders the overview: the nodes, the regions, and the groups that belong to no region.

const linkTo = (group, ...content) => element("a", { href: `#${encodeURIComponent(group)}` }, ...content);
const sum = (items, valueOf) => items.reduce((total, item) => total + (valueOf(item) ?? 0), 0);

/** Returns the node and the size of an answer. */
function checkOverview({ regions, groups }) {
  if (regions.some(region => !region.survey)) throw new Error("A node of an earlier version has answered. Open the page at one node's own address.");
  return { node: regions[0]?.node ?? groups[0]?.node, shards: sum(regions, region => region.survey.shards?.length) };
}

/** A region that cannot be read does not hide the others. */
const regionOf = ({ name, node, survey }) => (survey.error
  ? { region: name, node, health: "unavailable", failure: survey.detail ?? survey.error, plan: { handovers: [] }, nodes: [], shards: [] }
  : { ...survey, node });

/** Combines what the regions and groups know about each node. A node is identified by its address. */
function nodesOf({ regions, groups, site }, isOneNode) {
  const nodes = new Map();
  const at = (address, name) => nodes.get(hostOf(address))
    ?? nodes.set(hostOf(address), { name, address: hostOf(address), answers: false, replicas: 0, leaders: 0, problems: [] }).get(hostOf(address));
  for (const region of regions) {
    const problems = Map.groupBy(region.shards.flatMap(shard => shard.problems), problem => problem.member);
    for (const { name, address, zone, dismissed, answers, replicas, leaders } of region.nodes) {
      const node = at(address, name);
      node.zone ||= zone;
      node.isDraining ||= dismissed;
      node.isHere ||= isOneNode && name === region.node;
      node.answers ||= answers && replicas > 0;
      node.replicas += replicas;
      node.leaders += leaders;
      node.problems.push(...problems.get(name) ?? []);
    }
  }
  for (const group of groups) {
    for (const member of group.members) {
      const node = at(member.address, member.name);
      node.isHere ||= isOneNode && member.name === group.node;
      node.answers ||= member.answers;
      node.replicas++;
      node.leaders += member.answers && member.name === group.leader ? 1 : 0;
      node.problems.push(...group.problems.filter(problem => problem.member === member.name));
    }
  }
  for (const node of nodes.values()) {
    // A node's first replica is silent until it has started, which the verdict does not count.
    node.isDown = !node.answers && node.problems.some(problem => !problem.is_progress);
    node.follows = isAtStandby({ site }) && node.replicas > 0 && !node.leaders;
  }
  return [...nodes.values()].sort((one, other) => byName(one.name, other.name));
}

/** Returns the text and the colour of a node's state. */
function stateOfNode({ isDown, problems, follows, replicas, leaders }) {
  const number = kind => problems.filter(problem => problem.kind === kind).length;
  const worst = problems.find(problem => !problem.is_progress) ?? problems[0];
  if (isDown) return ["Does not answer", "off"];
  if (number("fault")) return [count(number("fault"), "fault"), "degraded"];
  if (number("warning")) return [count(number("warning"), "warning"), "degraded"];
  if (worst) return [worst.text, worst.is_progress ? "busy" : "degraded"];
  return [follows ? `Follows ${count(replicas, "group")}` : replicas ? `Leads ${whole.format(leaders)} of ${whole.format(replicas)}` : "No replicas", ""];
}

function nodeCard() {
  const dot = element("span"), name = element("b"), tag = element("span", { className: "quiet" });
  const where = element("span", { className: "more" }), state = element("p");
  return {
    node: element("li", { className: "card" }, element("div", { className: "who" }, dot, element("span", {}, name, tag), where), state),
    update(node) {
      const [text, colour] = stateOfNode(node);
      dot.className = `dot ${colour}`;
      setText(name, node.name);
      setText(tag, [node.isHere && " this node", node.isDraining && " draining"].filter(Boolean).join(","));
      setText(where, [node.address, node.zone].filter(Boolean).join(", "));
      setText(state, text);
      state.className = node.isDown ? "bad" : "";
    },
  };
}

function groupRow({ group }) {
  const dot = element("span"), state = element("span"), members = element("span", { className: "chips" }), rate = element("span", { className: "quiet" });
  return {
    node: element("li", {}, linkTo(group, dot, element("b", {}, group)), state, members, rate),
    update(view) {
      dot.className = `dot ${colourOf(view)}`;
      setText(state, summarize(view)[0]);
      setText(rate, commandRate(recentRate(view)));
      keep(members, view.members.map(member => [member, view]), ([member]) => member.name, ([{ name }]) => {
        const node = element("span", {}, name);
        return { node, update: ([member, view]) => (node.className = problemOfMember(member, view)?.is_progress ? "busy" : isOut(member, view) ? "off" : name === view.leader ? "leads" : "") };
      });
    },
  };
}

/** Draws the overview, and returns its headline. */
function showOverview(answer, recent) {
  const overview = { ...answer, regions: answer.regions.map(regionOf), projections: projectionsIn(recent), sites: answer.site && sites };
  const nodes = nodesOf(overview, recent.length === 1);
  byId("nodes").parentNode.hidden = !nodes.length;
  byId("groups").parentNode.hidden = !overview.groups.length;
  showSites(overview.site);
  showProjections(overview.projections);
  keep(byId("nodes"), nodes, node => node.address, nodeCard);
  keep(byId("regions"), overview.regions, region => region.region, regionSection);
  keep(byId("groups"), overview.groups, group => group.group, groupRow);
  refreshMenu();
  const [summary, margin, mood] = summarizeAll(overview, nodes);
  const changes = overview.regions.flatMap(changesOf).length + overview.groups.filter(group => group.members.some(member => member.becomes)).length;
  return { state: healthOfAll(overview), summary, margin, mood, changing: changes ? `${count(changes, "planned change")} in progress` : "" };
}
