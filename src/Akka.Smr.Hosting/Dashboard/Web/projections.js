// Renders the projections that were started on this node.

function showProjections(projections = []) {
  byId("projection-status").hidden = !projections.length;
  showRows(byId("projection-rows"), projections.map(({ name, version, source, state, runner, lag_seconds, problem }) => [
    name, `${version}`, source, state === "waiting" && runner ? `running on ${runner}` : state === "running" ? "running here" : state,
    lag_seconds < 1 ? "under 1 s" : duration(1000 * lag_seconds), problem ?? "",
  ]));
}
