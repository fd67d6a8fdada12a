// Words the node's verdicts for the overview. The page judges nothing itself, so it agrees with the tool and the health checks.

const healths = ["healthy", "degraded", "unavailable"];
const worstOf = all => healths.findLast(health => all.includes(health)) ?? "healthy";

/** True if a group or shard is degraded only by steps that need no repair, such as those of a restart. */
const isProgressing = ({ health, problems }) => health === "degraded" && problems.length > 0 && problems.every(problem => problem.is_progress);

/** The class of a verdict's colour. */
const colourOf = judged => (isProgressing(judged) ? "busy" : judged.health);

/** Says how many nodes may fail. A node has at most one member of each group, so the weakest group decides. */
function toleranceOf({ regions, groups }) {
  const all = [...regions.map(({ region, may_fail }) => [region, may_fail]), ...groups.map(({ group, may_fail }) => [group, may_fail])];
  const least = Math.min(...all.map(([, mayFail]) => mayFail));
  const weakest = all.filter(([, mayFail]) => mayFail === least).map(([name]) => name);
  return least > 0 ? { text: `${least === 1 ? "One node" : `${least} nodes`} may fail without stopping writes.` }
    : { isNone: true, text: `One failure could stop the writes of ${weakest.length > 4 ? `${weakest.slice(0, 4).join(", ")} and ${weakest.length - 4} more` : list(weakest)}.` };
}

/** Names the most urgent kind of problem. */
function causeOf(judged, nodes) {
  const problems = judged.flatMap(each => each.problems);
  const silent = nodes.filter(node => node.isDown).map(node => node.name);
  const number = kind => problems.filter(problem => problem.kind === kind).length;
  const replicas = kind => count(number(kind), "replica has", "replicas have");
  return silent.length ? `${silent.length > 4 ? count(silent.length, "node") : list(silent)} ${silent.length === 1 ? "does" : "do"} not answer.`
    : number("fault") ? `${replicas("fault")} a fault.`
    : number("warning") ? `${replicas("warning")} a warning.`
    : (problems.find(problem => problem.member && !problem.is_progress) ?? problems.find(problem => problem.member))?.text ?? "";
}

/** Returns the overview's headline, the line below it, and their mood. */
function summarizeAll(overview, nodes) {
  const { regions, groups, site, sites, projections } = overview;
  const isStandby = isAtStandby({ site });
  if (site?.detail && !isStandby) return ["This site takes no commands.", site.detail, "bad"];
  if (!regions.length && !groups.length) return ["No group was started here.", "Groups and regions appear here as soon as they start.", ""];
  const shards = regions.flatMap(region => region.shards), judged = [...shards, ...groups];
  const those = health => {
    const data = shards.filter(shard => shard.number > 0 && shard.health === health).length;
    const others = judged.filter(each => each.health === health).length - data;
    return { many: data + others > 1, text: list([data && count(data, "shard"), others && count(others, "group")].filter(Boolean)) };
  };
  const down = those("unavailable"), weak = those("degraded"), cause = causeOf(judged, nodes);
  const tolerance = isStandby ? {} : toleranceOf(overview);
  const exposed = weak.text && `${weak.text} ${weak.many ? "are" : "is"} degraded${isStandby ? "" : ", but can write"}.`;
  if (down.text && isStandby) return [`${down.text} ${down.many ? "are" : "is"} unavailable.`, sentences([cause, exposed]) || site.detail, "bad"];
  if (down.text) return [`${down.text} can't write.`, sentences([cause, exposed]) || "An election takes a second or two. Commands wait for it.", "bad"];
  const unknown = regions.find(region => region.failure);
  if (unknown) return [`The state of ${unknown.region} is unknown.`, unknown.failure, "bad"];
  const waiting = regions.find(region => region.health === "unavailable");
  if (waiting) return [`${waiting.region} ${waiting.shards.some(shard => shard.slices) ? "is unavailable" : "has not started"}.`, waiting.detail ?? "A region starts when all of its first nodes are up.", "bad"];

  const margin = tolerance.isNone ? `No node may fail${weak.text ? " now" : ""}. ${tolerance.text}` : tolerance.text;
  if (judged.some(each => each.health === "degraded" && !isProgressing(each))) return [cause || "The cluster needs attention.", sentences([exposed, margin]), "warn"];
  const late = projections.find(projection => projection.degraded);
  if (late) {
    const state = late.is_paused_by_operator ? "is still paused" : late.state === "stopped" ? "has stopped" : `lags by ${lagOf(late)}`;
    return [`The ${kindOf(late)} ${late.name} ${state}.`, sentences([late.problem, `Its operations are under “Manage”, below.`]), "warn"];
  }
  if (sites?.problems.length) return ["The sites need attention.", sites.problems[0], "warn"];
  if (weak.text) return [cause, margin, ""];
  if (site && !sites) return ["Asking the sites …", margin, ""];
  if (isStandby) return ["All replicas of the standby are healthy.", site.detail, ""];
  const suspended = regions.find(region => region.plan.suspended)?.region
    ?? groups.find(group => group.members.some(member => member.answers && member.said?.suspended))?.group;
  if (suspended) return [`The timers and effects of ${suspended} are suspended.`, `To resume them after the restore or recovery, run: smr resume ${suspended}`, "warn"];
  const blocked = projections.find(isBlocked);
  if (blocked) return [`The ${kindOf(blocked)} ${blocked.name} is blocked.`, blocked.problem, blocked.failing_event ? "warn" : ""];
  const used = shards.filter(shard => shard.slices).length;
  const parts = [used && `${count(used, "shard")} in ${count(regions.length, "region")}`, groups.length && count(groups.length, "group")];
  const size = `${list(parts.filter(Boolean))} on ${count(nodes.length, "node")}.`;
  return [tolerance.isNone ? "Everything is healthy, but no node may fail." : "Everything is healthy.", `${size} ${tolerance.text}`, ""];
}

/** Returns the worst of the node's verdicts, for the tab's title. Nothing is healthy before the sites have answered. */
function healthOfAll({ regions, groups, site, sites, projections }) {
  const worst = worstOf([...[...regions, ...groups].map(each => each.health), (projections.some(each => each.degraded) || sites?.problems.length) && "degraded"]);
  return worst === "healthy" && site && !sites ? "connecting" : worst;
}
