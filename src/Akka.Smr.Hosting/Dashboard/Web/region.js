// Renders a region: its figures, its changes, and the shards that need attention.

const maxListed = 6;

const titleOf = shard => (shard.number ? `Shard ${shard.number}` : "Coordinator");

function problemOf(shard) {
  const silent = shard.problems.filter(({ kind, state }) => kind === "silent" && state === "does not answer").map(({ member }) => member);
  const others = shard.problems.filter(({ member }) => !silent.includes(member));
  return sentences([
    shard.health === "unavailable" && (shard.members.some(member => member.role === "Standby") ? "No replica follows." : "Can't write."),
    silent.length && `${list(silent)} ${silent.length === 1 ? "does" : "do"} not answer.`,
    ...new Set(others.map(({ kind, member, text, detail }) => (kind === "warning" ? detail : kind === "fault" && detail ? `${member}: ${detail}` : text))),
  ]);
}

/** Returns the drains, splits, merges and moves in progress, each with its shards and a text. */
function changesOf({ shards, nodes, plan }) {
  const byNumber = new Map(shards.map(shard => [shard.number, shard]));
  const drains = nodes.filter(node => node.dismissed && node.replicas)
    .map(({ name, replicas }) => ({ key: `drain ${name}`, shards: [], text: `${name} is draining: ${count(replicas, "replica remains", "replicas remain")}` }));
  const handovers = plan.handovers.filter(({ from }) => byNumber.has(from)).map(({ from, to, slices }) => ({
    key: `handover ${from} ${to}`, shards: [byNumber.get(from)],
    text: slices === byNumber.get(from).slices ? `merges into shard ${to}` : `splits: ${count(slices, "slice goes", "slices go")} to shard ${to}`,
  }));
  const moves = shards.filter(shard => shard.joining || shard.leaving).map(shard => ({
    key: `move ${shard.number}`, shards: [shard],
    text: shard.joining && shard.leaving ? `moves from ${shard.leaving} to ${shard.joining}` : shard.joining ? `gets a replica on ${shard.joining}` : `leaves ${shard.leaving}`,
  }));
  return [...drains, ...handovers, ...moves];
}

/** Returns one item for all shards with the same problem, the unavailable ones first. */
function problemsOf(shards) {
  const worstFirst = shards.filter(problemOf).sort((one, other) => healths.indexOf(other.health) - healths.indexOf(one.health));
  return [...Map.groupBy(worstFirst, problemOf)].map(([text, same]) => ({ key: same[0].number, shards: same, text, mood: colourOf(same[0]) }));
}

/** A titled list whose items link to their shards. It shows only the first few items, and the first few shards of each. */
function shardList(title, nothing) {
  const items = element("ul");
  const link = ([shard]) => {
    const comma = element("span"), target = linkTo(shard.group);
    return {
      node: element("span", {}, comma, target),
      update([, before]) {
        setText(comma, before ? ", " : "");
        setText(target, before?.number ? `${shard.number}` : titleOf(shard));
      },
    };
  };
  const row = () => {
    const links = element("span"), rest = element("span"), words = element("span");
    return {
      node: element("li", {}, links, rest, " ", words),
      update({ shards, text, mood }) {
        keep(links, shards.slice(0, maxListed).map((shard, i) => [shard, shards[i - 1]]), ([shard]) => shard.number, link);
        setText(rest, shards.length > maxListed ? ` and ${whole.format(shards.length - maxListed)} more` : "");
        setText(words, text);
        words.className = mood ?? "";
      },
    };
  };
  return {
    node: element("div", {}, element("h3", {}, title), items),
    update(all) {
      const note = !all.length ? nothing : all.length > maxListed ? `and ${whole.format(all.length - maxListed)} more` : null;
      keep(items, [...all.slice(0, maxListed), ...(note ? [{ key: "note", shards: [], text: note, mood: "quiet" }] : [])], item => item.key, row);
    },
  };
}

function regionSection({ region: name }) {
  let current;
  const dot = element("span"), paused = element("span", { className: "pill" }, "Rebalancing is paused");
  const manage = element("button", { type: "button", on: { click: () => manageRegion(() => current) } }, "Manage", element("span", { className: "unseen" }, ` ${name}`));
  const suspended = element("span", { className: "pill" }, "Timers and effects are suspended");
  const recovering = element("span", { className: "pill" }, "A recovery has not finished");
  const figures = ["Shards", "Aggregates", "Size", "Commands per second"].map(label => [label, element("dd")]);
  const map = shardMap(), upgrade = element("p", { className: "upgrade" }), following = element("p", { className: "following" });
  const problems = shardList("Needs attention", "Nothing."), changes = shardList("In progress", "No moves, splits or merges.");
  const busiest = shardList("Busiest shards", "No commands were measured.");
  const node = element("section", { className: "region", ariaLabel: `Region ${name}` },
    element("div", { className: "title" }, element("h2", {}, dot, name, element("span", {}, "region"), paused, suspended, recovering),
      button("Open a shard", "", () => chooseShard(current)), button("Look up an aggregate", "", () => askForAggregate(name)),
      button("Transactions", "", () => showTransactions(name)), button("Back up", "", () => confirmBackup(name, route`regions/${name}/backup`)), manage),
    element("div", { className: "card flush" },
      element("dl", {}, ...figures.map(([label, value]) => element("div", {}, element("dt", {}, label), value))),
      element("div", { className: "lists" }, problems.node, changes.node, busiest.node), map.node, following, upgrade));
  return {
    node,
    update(region) {
      current = region;
      const used = region.shards.filter(shard => shard.slices), measured = used.filter(shard => shard.load);
      const total = (valueOf, format) => (measured.length ? `${measured.length < used.length ? "≥ " : ""}${format(sum(measured, shard => valueOf(shard.load)))}` : "–");
      const troubled = problemsOf(region.shards.filter(shard => !isProgressing(shard)));

      // The node rounds each shard's rate, so zero does not mean that there are no commands.
      const rate = measured.some(shard => shard.load.commands) ? total(load => load.commands, whole.format) : measured.length && measured.length === used.length ? "about 0" : "–";
      const values = [region.failure ? "–" : whole.format(used.length), total(load => load.aggregates, whole.format), total(load => load.bytes, bytes), rate];
      figures.forEach(([, figure], i) => setText(figure, values[i]));
      dot.className = `dot ${region.health === "degraded" && !troubled.length ? "busy" : region.health}`;
      paused.hidden = !region.plan.held;
      suspended.hidden = !region.plan.suspended || Boolean(region.site?.detail);
      recovering.hidden = !region.plan.recovering || Boolean(region.site?.detail);
      manage.hidden = Boolean(region.failure || region.site?.detail);
      map.update(region);
      setText(upgrade, upgradeOf(region));
      setText(following, followingOf(region));
      following.hidden = !region.following;
      problems.update(region.failure ? [{ key: "failure", shards: [], text: region.failure, mood: "unavailable" }] : troubled);
      changes.update([...changesOf(region), ...problemsOf(region.shards.filter(isProgressing))]);
      busiest.update(measured.filter(shard => shard.load.commands).sort((one, other) => other.load.commands - one.load.commands).slice(0, 3)
        .map(shard => ({ key: shard.number, shards: [shard], text: `${commandRate(shard.load.commands)}, ${bytes(shard.load.bytes)}` })));
    },
  };
}
