// Renders the map of a region's replicas by node.

/** Up to this many shards, each has its own column in the map. Beyond that, each node's replicas are packed. */
const maxColumns = 48;

// A column is too narrow for the number of a shard that was added after a fork.
const columnLabel = number => number > 9999 ? `…${`${number}`.slice(-3)}` : `${number || "C"}`;

const colourings = {
  Health: null,
  Commands: { valueOf: load => load.commands, format: value => `${whole.format(value)}/s` },
  Size: { valueOf: load => load.bytes, format: bytes },
};

/** The verdict says which replicas have a problem. It excuses those that move, and those of a shard that a split has just created. */
function stateOf(shard, { name, answers, healthy }) {
  const problem = shard.problems.find(({ member }) => member === name);
  if (problem?.kind === "fault") return "faulty";
  if (name === shard.leaving) return "leaving";
  if (problem?.kind === "silent") return problem.is_progress ? "leaving" : "silent";
  if (name === shard.joining || problem?.is_progress || !answers || !healthy) return "joining";
  return name === shard.leader ? "leader" : "follower";
}

function describeShard(shard) {
  const { load } = shard;
  const measured = load ? `${count(load.aggregates, "aggregate")}, ${bytes(load.bytes)}, ${load.commands ? commandRate(load.commands) : "< 1 command/s"}.` : "";
  return [`${titleOf(shard)}:`, shard.leader && `${shard.leader} leads.`, problemOf(shard), measured].filter(Boolean).join(" ");
}

/** One node's row of the map. Its cells are not tab stops: the lists and the shard field lead to the same pages. */
function mapRow({ name }) {
  const cells = element("div", { className: "cells", ariaHidden: "true" }), counts = element("span", { className: "more" });
  const label = element("b", {}, name);
  const cell = ({ shard }) => {
    const node = linkTo(shard.group);
    node.tabIndex = -1;
    node.dataset.shard = shard.number;
    node.dataset.label = columnLabel(shard.number);
    let shown;
    return {
      node,
      update({ className, column }) {
        if (shown === (shown = `${className} ${column}`)) return;
        node.className = className;
        node.style.setProperty("--column", column);
      },
    };
  };
  return {
    node: element("div", { className: "row" }, element("div", {}, label, counts), cells),
    update({ leaders, replicas }) {
      const answers = !replicas.length || !replicas.every(({ className }) => className.includes("silent"));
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
    const colour = colouring ? `heat${level}` : isProgressing(shard) ? "healthy" : shard.health;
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
    ? [["heat0 leader", "lowest"], ["heat1 leader", "low"], ["heat5 leader", `up to ${colouring.format(top)}`]]
    : [["healthy leader", "leader"], ["healthy follower", "follower"], ["degraded leader", "degraded"], ["unavailable leader", "can't write"]];
  return [...colours, ["silent", "no answer"], ["faulty", "fault"], ["joining", "catching up"], ["leaving", "leaving"]];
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
