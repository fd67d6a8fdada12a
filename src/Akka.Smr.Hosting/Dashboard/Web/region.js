// Renders a region: its figures, the map of its replicas by node, and the shards that need attention.

/** Up to this many shards, each has its own column in the map. Beyond that, each node's replicas are packed. */
const maxColumns = 48;
const maxListed = 6;

// A column is too narrow for the number of a shard that was added after a fork.
const columnLabel = number => number > 9999 ? `…${`${number}`.slice(-3)}` : `${number || "C"}`;

const colourings = {
  Health: null,
  Commands: { valueOf: load => load.commands, format: value => `${whole.format(value)}/s` },
  Size: { valueOf: load => load.bytes, format: bytes },
};

const titleOf = shard => (shard.number ? `Shard ${shard.number}` : "Coordinator");

/** A replica that moves is not a member for a while, which is no fault. */
const stateOf = (shard, member) => (member.fault_kind && member.fault_kind !== "NotAMember" ? "faulty"
  : member.name === shard.joining ? "joining" : member.name === shard.leaving ? "leaving"
  : !member.answers ? "silent" : !member.healthy ? "faulty" : member.name === shard.leader ? "leader" : "follower");

/** A new replica has this warning until it has caught up, so only the leader's counts during a move. */
const handlerWarningOf = shard => shard.members
  .find(member => member.handler_change_warning && (member.name === shard.leader || !(shard.joining || shard.leaving)))?.handler_change_warning;

function problemOf(shard) {
  const silent = shard.problems.filter(({ kind }) => kind === "silent").map(({ member }) => member);
  const others = shard.problems.filter(({ kind }) => kind !== "silent");
  return [
    shard.health === "unavailable" && (shard.members.some(member => member.role === "Standby") ? "No replica follows." : "Can't write."),
    silent.length && `${list(silent)} ${silent.length === 1 ? "does" : "do"} not answer.`,
    ...new Set(others.map(({ kind, member, text, detail }) => (kind === "warning" ? detail : kind === "fault" && detail ? `${member}: ${detail}` : text))),
    handlerWarningOf(shard),
  ].filter(Boolean).join(" ");
}

function describeShard(shard) {
  const { load } = shard;
  const measured = load ? `${count(load.aggregates, "aggregate")}, ${bytes(load.bytes)}, ${commandRate(load.commands)}.` : "";
  return [`${titleOf(shard)}:`, shard.leader && `${shard.leader} leads.`, problemOf(shard), measured].filter(Boolean).join(" ");
}

/** Returns the moves, splits and merges in progress, each as a group and a text. */
function changesOf({ shards, plan }) {
  const byNumber = new Map(shards.map(shard => [shard.number, shard]));
  const handovers = plan.handovers.filter(({ from }) => byNumber.has(from)).map(({ from, to, slices }) => [byNumber.get(from),
    slices === byNumber.get(from).slices ? `merges into shard ${to}` : `splits: ${count(slices, "slice")} go to shard ${to}`]);
  const moves = shards.filter(shard => shard.joining || shard.leaving).map(shard => [shard,
    shard.joining && shard.leaving ? `moves from ${shard.leaving} to ${shard.joining}` : shard.joining ? `gets a replica on ${shard.joining}` : `leaves ${shard.leaving}`]);
  return [...handovers, ...moves].map(([shard, text]) => ({ shards: [shard], text }));
}

/** Returns one item for all shards with the same problem, the unavailable ones first. */
function problemsOf({ shards }) {
  const worstFirst = shards.filter(problemOf).sort((one, other) => healths.indexOf(other.health) - healths.indexOf(one.health));
  return [...Map.groupBy(worstFirst, problemOf)].map(([text, same]) => ({ shards: same, text, mood: same[0].health }));
}

/** A titled list whose items link to their shards. It shows only the first few items, and the first few shards of each. */
function shardList(title, nothing) {
  const items = element("ul");
  const row = ({ shards, text, mood }) => {
    const links = shards.slice(0, maxListed).flatMap((shard, i) => [i ? ", " : "", linkTo(shard.group, i && shards[i - 1].number ? `${shard.number}` : titleOf(shard))]);
    const rest = shards.length > maxListed ? ` and ${whole.format(shards.length - maxListed)} more` : "";
    return { node: element("li", {}, ...links, rest, " ", element("span", { className: mood ?? "" }, text)), update() {} };
  };
  return {
    node: element("div", {}, element("h3", {}, title), items),
    update(all) {
      const note = !all.length ? nothing : all.length > maxListed ? `and ${whole.format(all.length - maxListed)} more` : null;
      const shown = [...all.slice(0, maxListed), ...(note ? [{ shards: [], text: note, mood: "quiet" }] : [])];
      keep(items, shown, ({ shards, text, mood }) => `${shards.length} ${shards.slice(0, maxListed).map(shard => shard.number)} ${text} ${mood}`, row);
    },
  };
}

/** One node's row of the map. Its cells are not tab stops: the lists and the shard field lead to the same pages. */
function mapRow({ name }) {
  const cells = element("div", { className: "cells", ariaHidden: "true" }), counts = element("span", { className: "more" });
  const label = element("b", {}, name);
  const cell = ({ shard }) => {
    const node = linkTo(shard.group);
    node.tabIndex = -1;
    node.dataset.shard = shard.number;
    let shown;
    return {
      node,
      update({ className, column }) {
        if (shown === (shown = `${className} ${column}`)) return;
        node.className = className;
        node.style.gridColumn = column;
      },
    };
  };
  return {
    node: element("div", { className: "row" }, element("div", {}, label, counts), cells),
    update({ answers, leaders, replicas }) {
      label.className = answers ? "" : "bad";
      setText(counts, !answers ? "no answer" : replicas.length ? `leads ${whole.format(leaders)} of ${whole.format(replicas.length)}` : "no replicas");
      keep(cells, replicas, replica => replica.shard.number, cell);
    },
  };
}

/** Returns the nodes with the cells of their replicas. With a colouring, a cell's shade is its share of the greatest value. */
function rowsOf({ nodes, shards, plan }, colouring) {
  const rows = new Map(nodes.map(node => [node.name, { ...node, replicas: [] }]));
  const valueOf = shard => (colouring && shard.load ? colouring.valueOf(shard.load) : 0);
  const top = Math.max(1, ...shards.map(valueOf));
  const handing = new Set(plan.handovers.flatMap(({ from, to }) => [from, to]));
  shards.forEach((shard, i) => {
    const level = colouring ? Math.ceil((5 * valueOf(shard)) / top) : healths.indexOf(shard.health);
    const colour = colouring ? `heat${level}` : shard.health;
    for (const member of shard.members) {
      const rank = 2 * level + (member.name === shard.leader ? 1 : 0);
      const className = `${colour} ${stateOf(shard, member)}${handing.has(shard.number) ? " handing" : ""}`;
      rows.get(member.name).replicas.push({ shard, className, column: shards.length > maxColumns ? "" : `${i + 1}`, rank });
    }
  });

  // Packed cells of the same colour stay together, so that a row reads like a bar chart.
  if (shards.length > maxColumns) for (const { replicas } of rows.values()) replicas.sort((one, other) => other.rank - one.rank);
  return [...rows.values()];
}

function legendOf(colouring, shards) {
  const top = colouring && Math.max(0, ...shards.map(shard => (shard.load ? colouring.valueOf(shard.load) : 0)));
  const colours = colouring
    ? [["heat0 leader", "none"], ["heat1 leader", "low"], ["heat5 leader", `up to ${colouring.format(top)}`]]
    : [["healthy leader", "leader"], ["healthy follower", "follower"], ["degraded leader", "degraded"], ["unavailable leader", "can't write"]];
  return [...colours, ["silent", "no answer"], ["faulty", "fault"], ["joining", "joining"], ["leaving", "leaving"]];
}

function shardMap() {
  let region, colouring = "Health";
  const rows = element("div"), ruler = element("div", { className: "cells" }), legend = element("p", { className: "legend" });
  const hint = "Point at a replica for details, or select it to open its shard.";
  const detail = element("p", { className: "detail" }, hint);
  const map = element("div", { className: "map" }, element("div", { className: "row ruler", ariaHidden: "true" }, element("div"), ruler), rows);
  const choices = Object.keys(colourings).map(name => button(name, "", () => {
    colouring = name;
    update(region);
  }));
  const point = number => {
    const shard = region.shards.find(each => `${each.number}` === number);
    if (number === undefined || !shard) return;
    for (const cell of rows.querySelectorAll("[data-pointed]")) delete cell.dataset.pointed;
    for (const cell of rows.querySelectorAll(`[data-shard="${shard.number}"]`)) cell.dataset.pointed = "";
    setText(detail, describeShard(shard));
  };
  rows.addEventListener("pointerover", event => point(event.target.dataset.shard));

  function update(next) {
    const { shards } = (region = next);
    map.className = `map ${shards.length > 6 * maxColumns ? "packed dense" : shards.length > maxColumns ? "packed" : "aligned"}`;
    map.style.setProperty("--columns", shards.length);
    for (const choice of choices) choice.ariaPressed = `${choice.textContent === colouring}`;
    keep(ruler, shards.length > maxColumns ? [] : shards, shard => shard.number, ({ number }) => ({ node: element("span", {}, columnLabel(number)), update() {} }));
    keep(rows, rowsOf(region, colourings[colouring]), row => row.name, mapRow);
    keep(legend, legendOf(colourings[colouring], shards), entry => `${entry}`, ([className, text]) =>
      ({ node: element("span", {}, element("i", { className }), text), update() {} }));
    point(rows.querySelector("[data-pointed]")?.dataset.shard);
  }

  const choice = element("div", { className: "choice", role: "group", ariaLabel: "Colour the map by" }, ...choices);
  return { node: element("div", { className: "atlas" }, element("div", { className: "key" }, legend, choice), map, detail), update };
}

function regionSection({ region: name }) {
  let current;
  const dot = element("span"), paused = element("span", { className: "pill" }, "Rebalancing is paused");
  const frozen = element("span", { className: "pill" }, "Command handlers must not change");
  const suspended = element("span", { className: "pill" }, "Timers and effects are suspended");
  const recovering = element("span", { className: "pill" }, "A recovery has not finished");
  const figures = ["Shards", "Aggregates", "Size", "Commands per second"].map(label => [label, element("dd")]);
  const map = shardMap(), upgrade = element("p", { className: "upgrade" }), following = element("p", { className: "following" });
  const problems = shardList("Needs attention", "Nothing."), changes = shardList("In progress", "No moves, splits or merges.");
  const busiest = shardList("Busiest shards", "No commands were measured.");
  const node = element("section", { className: "region", ariaLabel: `Region ${name}` },
    element("div", { className: "title" }, element("h2", {}, dot, name, element("span", {}, "region"), paused, frozen, suspended, recovering),
      button("Open a shard", "", () => chooseShard(current)), button("Look up an aggregate", "", () => askForAggregate(name)),
      button("Transactions", "", () => showTransactions(name)), button("Back up", "", () => confirmBackup(name, `regions/${name}/backup`))),
    element("div", { className: "card flush" },
      element("dl", {}, ...figures.map(([label, value]) => element("div", {}, element("dt", {}, label), value))),
      element("div", { className: "lists" }, problems.node, changes.node, busiest.node), map.node, following, upgrade));
  return {
    node,
    update(region) {
      current = region;
      const used = region.shards.filter(shard => shard.slices), measured = used.filter(shard => shard.load);
      const total = (valueOf, format) => (measured.length ? `${measured.length < used.length ? "≥ " : ""}${format(sum(measured, shard => valueOf(shard.load)))}` : "–");
      const values = [region.failure ? "–" : whole.format(used.length), total(load => load.aggregates, whole.format), total(load => load.bytes, bytes), total(load => load.commands, whole.format)];
      figures.forEach(([, figure], i) => setText(figure, values[i]));
      dot.className = `dot ${region.health}`;
      paused.hidden = !region.plan.held;
      suspended.hidden = !region.plan.suspended || Boolean(region.site?.detail);
      recovering.hidden = !region.plan.recovering || Boolean(region.site?.detail);
      frozen.hidden = !region.shards.some(handlerWarningOf);
      map.update(region);
      setText(upgrade, upgradeOf(region));
      setText(following, followingOf(region));
      following.hidden = !region.following;
      problems.update(region.failure ? [{ shards: [], text: region.failure, mood: "unavailable" }] : problemsOf(region));
      changes.update(changesOf(region));
      busiest.update(measured.filter(shard => shard.load.commands).sort((one, other) => other.load.commands - one.load.commands).slice(0, 3)
        .map(shard => ({ shards: [shard], text: `${commandRate(shard.load.commands)}, ${bytes(shard.load.bytes)}` })));
    },
  };
}
