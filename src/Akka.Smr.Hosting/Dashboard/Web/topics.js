// Renders the topics of a group, the replicas that are in sync, and the lag of consumer groups.

let isAskingTopics = false;

function retentionOf({ compact, retention_ms, retention_bytes }) {
  const limits = [compact && "latest of each key", retention_ms >= 0 && duration(retention_ms), retention_bytes >= 0 && `${bytes(retention_bytes)} per partition`];
  return limits.filter(Boolean).join(", ") || "everything";
}

/** The answer needs a leader, so the rest of the page does not wait for it. */
async function showTopics({ group, has_topics }) {
  const section = byId("topic-status");
  section.hidden = !has_topics || section.group !== group;
  if (!has_topics || isAskingTopics) return;
  isAskingTopics = true;
  const view = await getJson(route`${group}/topics`).catch(failure => ({ topics: [], consumer_groups: [], losses: [failure.message] }));

  // Each topic and each consumer group costs a query, so many of them are polled less often.
  setTimeout(() => (isAskingTopics = false), 20 * (view.topics.length + view.consumer_groups.length));
  Object.assign(section, { group, hidden: group !== page.group });
  setText(byId("in-sync"), view.leader ? `${view.in_sync_replicas.length} of ${count(view.replicas.length, "replica")} in sync: ${list(view.in_sync_replicas)}` : "");
  setText(byId("topic-losses"), view.losses.join(" "));
  showRows(byId("topic-rows"), view.topics.map(topic => [topic.name, retentionOf(topic), whole.format(topic.partitions.length), bytes(sum(topic.partitions, each => each.bytes))]));
  showRows(byId("consumer-rows"), view.consumer_groups.map(({ name, state, members, lag }) => [name, state, whole.format(members), whole.format(lag)]));
}
