// The changes of a group and of its members.

const isLeading = member => member.answers && member.said.role === "Leader";
const memberOf = name => page.view.members.find(member => member.name === name);

/** Describes a change of the group that is shown. It keeps that group as its target if the page switches to another. */
function ofGroup(change) {
  const { group } = page;
  const plain = { target: route`${group}`, obstacle: obstacleOfGroup, ...change, action: `admin/${change.action}` };
  const forced = {
    ...plain, body: { ...change.body, force: true }, obstacle: null, title: `Stop the group ${group}?`, verb: "Force the change", typed: group,
    consequence: "After this change the group has no live majority. It accepts no commands until enough of its voters are back.",
  };
  return { ...plain, forced };
}

/** The node would repeat such a request until its timeout. */
const obstacleOfGroup = () => (page.view.leader ? null : "The group has no leader, so it cannot make this change.");

function obstacleOfMember(name) {
  const member = memberOf(name);
  return !member ? `${name} is no longer a member.` : member.answers ? null : `${name} does not answer. Start its node first.`;
}

/** Returns the reason why a member cannot take on more work; null if there is none. */
const obstacleOfRole = name => obstacleOfMember(name) ?? obstacleOfGroup()
  ?? (isOut(memberOf(name), page.view) ? problemOfMember(memberOf(name), page.view).text : null);

function transferLeadership(to) {
  const hasSuccessor = () => page.view.members.some(member => member.kind === "voter" && member.name !== page.view.leader && !isOut(member, page.view));
  confirm(ofGroup({
    title: to ? `Transfer leadership to ${to}?` : "Transfer leadership?",
    consequence: `Commands wait for a moment, until ${to ?? "the most up-to-date member"} has taken over. Nothing is lost.`,
    obstacle: () => (to ? obstacleOfRole(to) : obstacleOfGroup() ?? (hasSuccessor() ? null : "No other voter can take over.")),
    verb: "Transfer", action: "transfer", body: to ? { to } : {}, doing: `Transferring leadership${to ? ` to ${to}` : ""}`, done: `Done: ${to ?? "another member"} leads.`,
  }));
}

function manageMember(name) {
  const { region } = page.view;
  openMenu(name, () => {
    const member = memberOf(name);
    if (!member) return [];
    const snapshot = member.kind !== "witness"
      && { title: "Take a snapshot", text: "It stores its state, so that a restart replays less of the log.", obstacle: obstacleOfMember(name), run: () => takeSnapshot(name) };
    if (region) return [snapshot, { title: "Move to another node", text: "The new replica is complete before this one is removed.", run: () => withRegion(region, found => moveReplica(found, shardNumberOf(page.view), name)) }];
    return [
      !isLeading(member) && member.kind === "voter"
        && { title: "Transfer leadership to it", text: "Commands wait for a moment.", obstacle: obstacleOfRole(name), run: () => transferLeadership(name) },
      member.kind === "learner" && { title: "Promote", text: "It becomes a voter.", obstacle: obstacleOfRole(name), run: () => promote(name) },
      snapshot,
      { title: "Change its priority", text: `Currently ${member.priority}. Members with the highest priority campaign first.`, obstacle: obstacleOfGroup(), run: () => changePriority(member) },
      { title: "Remove from the group", text: "Permanent: it can only rejoin as a new member, with empty storage.", obstacle: obstacleOfGroup(), isGrave: true, run: () => remove(member) },
    ];
  }, region ? `The region ${region} chooses the members and the leader of its shards.` : "");
}

const promote = name => confirm(ofGroup({
  title: `Promote ${name}?`, consequence: "It becomes a voter: it counts in every majority, and may lead.", obstacle: () => obstacleOfRole(name),
  verb: "Promote", action: "members", body: { promote: { name } }, doing: `Promoting ${name}`, done: `Done: ${name} is a voter.`,
}));

function takeSnapshot(name) {
  const { group } = page;
  confirm(ofGroup({
    title: `Take a snapshot on ${name}?`, consequence: "It writes its whole state to storage. The group keeps running.", obstacle: () => obstacleOfMember(name),
    verb: "Take snapshot", action: route`snapshot?on=${name}`, doing: `Taking a snapshot on ${name}`,

    // The log keeps recent entries for members that lag, and for historical reads.
    async done() {
      const said = (await getJson(route`${group}/members`).catch(() => null))?.members.find(member => member.name === name && member.answers)?.said;
      return said ? `Done: the snapshot of ${name} covers the log up to ${whole.format(said.snapshot_index)}. Its log still has ${count(said.log_entries, "entry", "entries")}.`
        : `Done: ${name} has a snapshot.`;
    },
  }));
}

/** Says what the group can bear without a member. */
function costOfRemoval(member, view) {
  if (member.kind === "learner") return "The group loses its replica, and keeps its voters.";
  const voters = view.members.filter(other => other.kind !== "learner" && other !== member);
  const majority = Math.floor(voters.length / 2) + 1, needed = Math.max(majority, view.commit_quorum ? voters.length - view.commit_quorum + 1 : 0);
  const spare = voters.filter(other => !isOut(other, view)).length - needed;
  const margin = spare < 0 ? "too few of them work, so it would stop" : spare ? `${spare} of them may fail` : "none of them may fail";
  return `The group is left with ${count(voters.length, "voter")}, and ${margin}.`;
}

function remove(member) {
  const { name } = member;
  const consequence = [isLeading(member) && "It is the leader, so another member will take over.", costOfRemoval(member, page.view),
    page.view.following?.mode === "moves" ? "The group follows the cluster, so it will copy its data to a spare node, which may be this one."
      : `${name} can only rejoin as a new member, with empty storage.`];
  confirm(ofGroup({
    title: `Remove ${name} from the group?`, consequence: sentences(consequence), typed: name,
    verb: "Remove", action: "members", body: { remove: { name } }, doing: `Removing ${name}`, done: `Done: ${name} is no longer a member.`,
  }));
}

function changePriority({ name, priority }) {
  const options = [0, 1, 2, 3].map(each => [each, each]);
  openForm(`Priority of ${name}`, "Members with the highest priority campaign first. The current leader is not affected.",
    [["priority", "Priority", "", { options, value: priority }]],
    form => ofGroup({
      title: `Give ${name} priority ${form.priority}?`, consequence: "It takes effect at the next election.", verb: "Change", action: "members",
      body: { prioritize: { name, priority: Number(form.priority) } }, doing: `Changing the priority of ${name}`, done: `Done: ${name} has priority ${form.priority}.`,
    }));
}

function addMember() {
  openForm("Add a member", "Its node must be running with empty storage and bootstrap = join.", [
    ["name", "Name", "", { placeholder: "n4" }],
    ["address", "Address", "Host and port of its actor system.", { placeholder: "10.0.0.4:4051" }],
    ["kind", "As", "", { options: [["voter", "Voter: votes once it has caught up"], ["learner", "Learner: receives the log and does not vote"], ["witness", "Witness: votes, and keeps no data"]] }],
  ], ({ name, address, kind }) => ofGroup({
    title: `Add ${name} as ${kinds[kind]}?`, consequence: `It is at ${address}${kind === "witness" ? ", and keeps no data" : ", and receives the whole state"}.`, verb: "Add", action: "members",
    body: { add: { name, address, kind } }, doing: `Adding ${name}`, done: `Done: ${name} is ${kinds[kind]}.`,
  }));
}

function changeCommitQuorum() {
  openForm("Commit quorum", "The fewer voters a write needs, the more an election needs. Regions and groups with witnesses use majorities.", [
    ["size", "Voters that must store a write", "From 2 to a majority, or 0 for a majority.", { type: "number", min: 0, value: page.view.commit_quorum ?? 0 }],
  ], form => {
    const size = Number(form.size);
    return ofGroup({
      title: size ? `Commit with ${count(size, "voter")}?` : "Return to majorities?",
      consequence: size ? `The loss of ${count(size, "voter")} then stops elections, and can lose acknowledged writes.` : "Writes and elections then need a majority.",
      verb: "Apply", typed: size > 0 && page.group, action: "commit-quorum", body: { size }, doing: "Changing the commit quorum", done: "Done: the commit quorum is active.",
    });
  });
}

function changeLease() {
  const { lease } = page.view;
  const drop = () => confirm(ofGroup({
    title: "Disable leases?", consequence: "Each read contacts a majority again.", verb: "Disable", action: "lease", body: {}, doing: "Disabling leases", done: "Done: leases are disabled.",
  }));
  openForm("Leases for reads", "While its lease lasts, a leader serves reads without contacting a majority. If the leader fails, a new one takes over only after the lease expires.", [
    ["duration_ms", "Duration, in milliseconds", "", { type: "number", min: 1, max: 60000, value: lease?.duration_ms ?? 900 }],
    ["max_drift_ms", "Maximum clock drift in that time, in milliseconds", "", { type: "number", min: 0, max: 60000, value: lease?.max_drift_ms ?? 100 }],
  ], form => ofGroup({
    title: `Enable leases of ${form.duration_ms} ms?`, consequence: `Lease reads are correct only as long as no two clocks drift apart by more than ${form.max_drift_ms} ms in that time.`,
    verb: "Apply", action: "lease", body: numbers(form), doing: "Enabling leases", done: "Done: leases are enabled.",
  }), ...(lease ? [button("Disable leases", "", drop)] : []));
}

function changeSessions() {
  const now = page.view.sessions ?? {};
  const isLower = form => Object.entries(numbers(form)).some(([name, limit]) => !(limit >= now[name]));
  const field = (name, label, hint) => [name, label, hint, { type: "number", min: 0, required: false, value: now[name] ?? "" }];
  openForm("Session limits", "They determine which retried commands are deduplicated. Lowering a limit immediately evicts what exceeds it.", [
    field("max_sessions", "Maximum sessions"), field("window_commands", "Window, in commands"), field("expire_after_ms", "Expire after, in milliseconds"),
    field("max_reply_bytes", "Cached replies, in bytes"), field("max_name_bytes", "Maximum name length, in bytes", "It cannot be reduced."),
    field("max_expired_names", "Maximum names of expired sessions"),
  ], form => ofGroup({
    title: "Apply these limits?", typed: isLower(form) && page.group,
    consequence: isLower(form) ? "A lower limit evicts sessions or their replies at once. A retry of one of their commands then has an unknown outcome."
      : "All members apply them from the same log index.",
    verb: "Apply", action: "sessions", body: numbers(form),
    doing: "Applying the limits", done: "Done: the limits are active.",
  }));
}

/** Converts the non-empty fields to numbers. */
const numbers = form => Object.fromEntries(Object.entries(form).filter(([, text]) => text !== "").map(([name, text]) => [name, Number(text)]));
