// The changes of a region's placement: splits, merges, moves and drains.

const shardNumberOf = ({ group, region }) => Number(group.slice(region.length + 1));
const shardField = (name, label, value, min = 1) => [name, label, "", { type: "number", min, value: value ?? "" }];
const nodeField = (name, label, nodes, value) => [name, label, "", { options: nodes.map(node => [node.name, node.name]), value }];
const ofRegion = ({ region }, change) => ({ target: route`regions/${region}`, ...change, action: `admin/${change.action}` });
const rebalancingNote = ({ plan }) => (plan.held ? "" : " While rebalancing is on, the region may change this again.");

const obstacleOfRegion = ({ shards }) => (shards[0] && shards[0].health !== "unavailable" ? null : "The coordinator group can't write, so the placement cannot change.");

/** Returns a shard that can take part in a change, or throws the reason why it cannot. */
function usableShard({ region, shards }, number) {
  const shard = shards.find(each => each.number === Number(number));
  if (!shard) throw new Error(`${region} has no shard ${number}.`);
  if (shard.health === "unavailable") throw new Error(`${titleOf(shard)} can't write. Start its nodes first.`);
  return shard;
}

/** A shard's page has no data of its region. */
async function withRegion(name, open) {
  const waiting = element("p", { role: "status" }, `Asking ${name} …`);
  openDialog(name, waiting, buttons(cancel()));
  const region = await getJson(route`regions/${name}/shards`).catch(failure => ({ failure: failure.message }));
  if (!dialog.open || !waiting.isConnected) return;
  const obstacle = region.failure ?? obstacleOfRegion(region);
  if (obstacle) refuse(name, obstacle);
  else open(region);
}

const shardChoices = (region, number) => [
  number !== 0 && { title: "Split a shard", text: "Half of its slices go to another shard.", run: () => splitShard(region, number) },
  number !== 0 && { title: "Merge two shards", text: "All slices of one go to the other.", run: () => mergeShards(region, number) },
  { title: "Move a replica", text: "Another node gets one of a shard's replicas.", run: () => moveReplica(region, number) },
];

const manageShard = view => withRegion(view.region, region => openMenu(view.group, () => shardChoices(region, shardNumberOf(view))));

function manageRegion(current) {
  openMenu(current().region, () => {
    const region = current(), obstacle = obstacleOfRegion(region);
    return [
      ...shardChoices(region),
      { title: "Drain a node", text: "All its replicas move to other nodes, so that it can be removed.", run: () => drainNode(region) },
      region.nodes.some(node => node.dismissed) && { title: "Undrain a node", text: "It may host replicas again.", run: () => undrainNode(region) },
      { title: `${region.plan.held ? "Resume" : "Pause"} rebalancing`, text: "Automatic moves, splits and merges.", run: () => switchRebalancing(region) },
    ].map(choice => choice && { ...choice, obstacle });
  });
}

function splitShard(region, number) {
  openForm(`Split a shard of ${region.region}`, "Half of its slices go to an empty or new shard.", [shardField("shard", "Shard", number)], form => {
    const shard = usableShard(region, form.shard);
    return ofRegion(region, {
      title: `Split shard ${shard.number}?`, consequence: `Commands to an aggregate wait while its slice is copied.${rebalancingNote(region)}`,
      verb: "Split", action: "split", body: { shard: shard.number }, doing: `Splitting shard ${shard.number}`, done: `The split of shard ${shard.number} has started.`,
    });
  });
}

function mergeShards(region, number) {
  openForm(`Merge two shards of ${region.region}`, "All slices of one shard go to the other.",
    [shardField("shard", "Shard that is emptied", number), shardField("into", "Shard that remains")], form => {
      const [shard, into] = [usableShard(region, form.shard), usableShard(region, form.into)];
      if (shard === into) throw new Error("Choose two different shards.");
      return ofRegion(region, {
        title: `Merge shard ${shard.number} into shard ${into.number}?`,
        consequence: `Shard ${into.number} then carries the load of both. Commands to an aggregate wait while its slice is copied.${rebalancingNote(region)}`,
        verb: "Merge", action: "merge", body: { shard: shard.number, into: into.number }, doing: `Merging shard ${shard.number}`, done: `The merge of shard ${shard.number} has started.`,
      });
    });
}

function moveReplica(region, number, source) {
  openForm(`Move a replica of ${region.region}`, "Shard 0 is the coordinator group.",
    [shardField("shard", "Shard", number, 0), nodeField("from", "From", region.nodes, source), nodeField("to", "To", region.nodes)], ({ shard: given, from, to }) => {
      const shard = usableShard(region, given), names = shard.members.map(member => member.name);
      if (!names.includes(from) || names.includes(to)) throw new Error(`${titleOf(shard)} is on ${list(names)}. Move it from one of these to another node.`);
      if (!region.nodes.find(node => node.name === to).answers) throw new Error(`${to} does not answer. Start it first.`);
      return ofRegion(region, {
        title: `Move shard ${shard.number} from ${from} to ${to}?`, consequence: `${to} receives the shard's data, and then ${from} deletes its copy.${rebalancingNote(region)}`,
        verb: "Move", action: "move", body: { group: shard.number, from, to }, doing: `Moving shard ${shard.number}`, done: `The move of shard ${shard.number} has started.`,
      });
    });
}

function drainNode(region) {
  const staying = region.nodes.filter(node => !node.dismissed);
  openForm(`Drain a node of ${region.region}`, "Drain a node before you remove it permanently. A restart needs no drain.", [nodeField("node", "Node", staying)], ({ node: name }) => {
    const others = staying.filter(node => node.name !== name && node.answers);
    const hosted = region.shards.filter(shard => shard.members.some(member => member.name === name));
    const stuck = hosted.filter(shard => others.every(node => shard.members.some(member => member.name === node.name)));
    return ofRegion(region, {
      title: `Drain ${name}?`, typed: name,
      consequence: sentences([`It gives up its ${count(hosted.length, "replica")}, and deletes their data.`,
        stuck.length && `No other node can take ${whole.format(stuck.length)} of them, so the drain cannot finish until you start one.`,
        region.plan.held && "Nothing moves until you resume rebalancing."]),
      verb: "Drain", action: "dismiss", body: { node: name }, doing: `Draining ${name}`, done: `${name} is draining. Stop it when it has no replicas.`,
    });
  });
}

function undrainNode(region) {
  openForm(`Undrain a node of ${region.region}`, "Its drain ends.", [nodeField("node", "Node", region.nodes.filter(node => node.dismissed))], ({ node }) => ofRegion(region, {
    title: `Undrain ${node}?`, consequence: "The region may move replicas to it again.",
    verb: "Undrain", action: "recall", body: { node }, doing: `Undraining ${node}`, done: `Done: ${node} may host replicas again.`,
  }));
}

const switchRebalancing = region => confirm(ofRegion(region, region.plan.held ? {
  title: `Resume the rebalancing of ${region.region}?`, consequence: "Replicas move, and shards split and merge, automatically again.",
  verb: "Resume", action: "release", doing: "Resuming rebalancing", done: "Done: rebalancing is on.",
} : {
  title: `Pause the rebalancing of ${region.region}?`, consequence: "No automatic move, split or merge starts until you resume it. Drains wait too.",
  verb: "Pause", action: "hold", doing: "Pausing rebalancing", done: "Done: rebalancing is paused.",
}));
