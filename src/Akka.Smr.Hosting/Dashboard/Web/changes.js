// Admin actions: each is chosen in a dialog, confirmed, and then submitted in the background.

const dialog = byId("dialog");
let subject; // The group that was shown when the dialog opened. The change applies to it even if the page switches groups.
const button = (text, className, click) => element("button", { type: "button", className, on: { click } }, text);
const cancel = () => button("Cancel", "", () => dialog.close());

function openDialog(title, ...content) {
  dialog.replaceChildren(element("h2", { id: "dialog-title" }, title), ...content);
  if (!dialog.open) {
    subject = page.view?.group;
    dialog.showModal();
  }
  dialog.querySelector("[autofocus], input, select, button")?.focus();
}

/** Asks for confirmation. Cancel has the focus, so pressing Enter changes nothing. */
function confirm({ title, consequence, verb, grave, path, body, doing, done }) {
  const cancelling = cancel();
  openDialog(title,
    element("p", {}, consequence),
    element("p", { className: "sure" }, "Are you sure?"),
    element("div", { className: "buttons" }, cancelling, button(verb, grave ? "danger" : "main", () => {
      dialog.close();
      submitChange(subject, path, body, doing, done);
    })));
  cancelling.focus();
}

async function submitChange(group, path, body, doing, done) {
  const notice = notify(`${doing} …`);
  let isSent = false;
  try {
    const token = await getJson(`${group}/token`);
    isSent = true;
    const answer = await fetch(`${page.base}/${encodeURIComponent(group)}/admin/${path}`, {
      method: "POST",
      headers: { "Content-Type": "application/json", [token.header]: token.token },
      body: JSON.stringify(body),
    });
    const said = await answer.json();
    if (answer.ok) notice.end(done);
    else if (said.error === "unknown") notice.fail(`Outcome unknown: ${doing.toLowerCase()}. ${said.detail ?? ""}`);
    else if (said.error === "no_live_majority") notice.fail(`Not done: ${said.detail}`, forceButton(group, { path, body, doing, done }));
    else notice.fail(`Not done: ${said.detail ?? said.error}`);
  } catch (failure) {
    notice.fail(isSent ? "No response. The change may have been applied; check the member list." : `Not done: ${failure.message}`);
  }
  page.poll();
}

/** Repeats a refused membership change with force, after another confirmation. */
const forceButton = (group, change) => button("Force …", "", () => {
  confirm({
    ...change, body: { ...change.body, force: true }, verb: "Force the change", grave: true, title: `Stop the group ${group}?`,
    consequence: "After this change the group has no live majority. It accepts no commands until enough of its voters are back.",
  });
  subject = group;
});

/** Shows a notification at the bottom of the page. Success messages disappear automatically. */
function notify(text) {
  const words = element("span", {}, text);
  const notice = element("div", { className: "notice" }, words);
  byId("notices").append(notice);
  return {
    progress: message => setText(words, message),
    end(message) {
      setText(words, message);
      setTimeout(() => notice.remove(), 6000);
    },
    fail(message, ...actions) {
      setText(words, message);
      notice.classList.add("bad");
      notice.append(...actions, button("Dismiss", "", () => notice.remove()));
    },
  };
}

function transferLeadership(to) {
  confirm({
    title: to ? `Transfer leadership to ${to}?` : "Transfer leadership?",
    consequence: `Commands wait for a moment, until ${to ?? "the most up-to-date member"} has taken over. Nothing is lost.`,
    verb: "Transfer", path: "transfer", body: to ? { to } : {}, doing: `Transferring leadership${to ? ` to ${to}` : ""}`, done: `Done: ${to ?? "another member"} leads.`,
  });
}

const isLeading = member => member.answers && member.said.role === "Leader";

/** Keeps a member's open menu current. The menu may have been opened before the page learned of a change. */
function refreshMenu(member) {
  const shown = dialog.open && dialog.querySelector(".choices")?.member;
  if (shown?.name !== member.name) return;
  if (shown.kind !== member.kind || shown.priority !== member.priority || isLeading(shown) !== isLeading(member)) manageMember(member);
}

function manageMember(member) {
  const { name, kind } = member;
  const leads = isLeading(member);
  const choice = (title, text, click, grave) => element("button", { type: "button", className: grave ? "grave" : "", on: { click } }, element("b", {}, title), element("small", {}, text));
  const choices = [
    !leads && kind === "voter" && choice("Transfer leadership to it", "Commands wait for a moment.", () => transferLeadership(name)),
    kind === "learner" && choice("Promote", "It becomes a voter.", () => confirm({
      title: `Promote ${name}?`, consequence: "It becomes a voter: it counts in every majority, and may lead.",
      verb: "Promote", path: "members", body: { promote: { name } }, doing: `Promoting ${name}`, done: `Done: ${name} is a voter.`,
    })),
    kind !== "witness" && choice("Take a snapshot", "The entries that it covers are removed from the log.", () => confirm({
      title: `Take a snapshot on ${name}?`, consequence: "It writes its whole state to storage. The group keeps running.",
      verb: "Take snapshot", path: `snapshot?on=${encodeURIComponent(name)}`, body: {}, doing: `Taking a snapshot on ${name}`, done: `Done: ${name} has a snapshot.`,
    })),
    choice("Change its priority", `Currently ${member.priority}. Members with the highest priority campaign first.`, () => changePriority(member)),
    choice("Remove from the group", "Permanent: it can only rejoin as a new member, with empty storage.", () => confirm({
      title: `Remove ${name} from the group?`,
      consequence: `${leads ? "It is the leader, so another member will take over. " : ""}The group continues without its replica${kind === "learner" ? "" : " and its vote"}. It can only rejoin as a new member, with empty storage.`,
      verb: "Remove", grave: true, path: "members", body: { remove: { name } }, doing: `Removing ${name}`, done: `Done: ${name} is no longer a member.`,
    }), true),
  ];
  const menu = element("div", { className: "choices" }, ...choices.filter(Boolean));
  menu.member = member;
  openDialog(name, menu, element("div", { className: "buttons" }, cancel()));
}

/** Opens a form that leads to a confirmation. Each field is [name, label, hint, properties]; options make it a drop-down list. */
function openForm(title, text, fields, question, ...more) {
  const inputs = fields.map(([name, label, hint, properties]) => {
    const { options, ...rest } = properties;
    const input = options
      ? element("select", { name, ...rest }, ...options.map(([value, shown]) => element("option", { value, selected: String(value) === String(rest.value) }, shown)))
      : element("input", { name, required: true, autocomplete: "off", ...rest });
    return element("label", {}, element("span", {}, label), input, ...(hint ? [element("small", {}, hint)] : []));
  });
  const submit = event => {
    event.preventDefault();
    confirm(question(Object.fromEntries(new FormData(event.target))));
  };
  openDialog(title, element("p", {}, text), element("form", { on: { submit } }, ...inputs,
    element("div", { className: "buttons" }, ...more, cancel(), element("button", { type: "submit", className: "main" }, "Continue"))));
}

function changePriority({ name, priority }) {
  const options = [0, 1, 2, 3].map(each => [each, each]);
  openForm(`Priority of ${name}`, "Members with the highest priority campaign first. The current leader is not affected.",
    [["priority", "Priority", "", { options, value: priority }]],
    form => ({
      title: `Give ${name} priority ${form.priority}?`, consequence: "It takes effect at the next election.", verb: "Change", path: "members",
      body: { prioritize: { name, priority: Number(form.priority) } }, doing: `Changing the priority of ${name}`, done: `Done: ${name} has priority ${form.priority}.`,
    }));
}

function addMember() {
  openForm("Add a member", "Its node must be running with empty storage and bootstrap = join.", [
    ["name", "Name", "", { placeholder: "n4" }],
    ["address", "Address", "Host and port of its actor system.", { placeholder: "10.0.0.4:4051" }],
    ["kind", "As", "", { options: [["voter", "Voter: votes once it has caught up"], ["learner", "Learner: receives the log and does not vote"], ["witness", "Witness: votes, and keeps no data"]] }],
  ], ({ name, address, kind }) => ({
    title: `Add ${name} as ${kinds[kind]}?`, consequence: `It is at ${address}${kind === "witness" ? ", and keeps no data" : ", and receives the whole state"}.`, verb: "Add", path: "members",
    body: { add: { name, address, kind } }, doing: `Adding ${name}`, done: `Done: ${name} is ${kinds[kind]}.`,
  }));
}

function changeCommitQuorum() {
  openForm("Commit quorum", "The fewer voters a write needs, the more an election needs. Regions and groups with witnesses use majorities.", [
    ["size", "Voters that must store a write", "From 2 to a majority, or 0 for a majority.", { type: "number", min: 0, value: page.view.commit_quorum ?? 0 }],
  ], form => {
    const size = Number(form.size);
    return {
      title: size ? `Commit with ${count(size, "voter")}?` : "Return to majorities?",
      consequence: size ? `The loss of ${count(size, "voter")} then stops elections, and can lose acknowledged writes.` : "Writes and elections then need a majority.",
      verb: "Apply", grave: size > 0, path: "commit-quorum", body: { size }, doing: "Changing the commit quorum", done: "Done: the commit quorum is active.",
    };
  });
}

function changeLease() {
  const { lease } = page.view;
  const drop = () => confirm({
    title: "Disable leases?", consequence: "Each read contacts a majority again.", verb: "Disable", path: "lease", body: {}, doing: "Disabling leases", done: "Done: leases are disabled.",
  });
  openForm("Leases for reads", "While its lease lasts, a leader serves reads without contacting a majority. If the leader fails, a new one takes over only after the lease expires.", [
    ["duration_ms", "Duration, in milliseconds", "", { type: "number", min: 1, max: 60000, value: lease?.duration_ms ?? 900 }],
    ["max_drift_ms", "Maximum clock drift in that time, in milliseconds", "", { type: "number", min: 0, max: 60000, value: lease?.max_drift_ms ?? 100 }],
  ], form => ({
    title: `Enable leases of ${form.duration_ms} ms?`, consequence: `Lease reads are correct only as long as no two clocks drift apart by more than ${form.max_drift_ms} ms in that time.`,
    verb: "Apply", path: "lease", body: numbers(form), doing: "Enabling leases", done: "Done: leases are enabled.",
  }), ...(lease ? [button("Disable leases", "", drop)] : []));
}

function changeSessions() {
  const now = page.view.sessions ?? {};
  const field = (name, label, hint) => [name, label, hint, { type: "number", min: 0, required: false, value: now[name] ?? "" }];
  openForm("Session limits", "They determine which retried commands are deduplicated. Lowering a limit immediately evicts what exceeds it.", [
    field("max_sessions", "Maximum sessions"), field("window_commands", "Window, in commands"), field("expire_after_ms", "Expire after, in milliseconds"),
    field("max_reply_bytes", "Cached replies, in bytes"), field("max_name_bytes", "Maximum name length, in bytes", "It cannot be reduced."),
    field("max_expired_names", "Maximum names of expired sessions"),
  ], form => ({
    title: "Apply these limits?", consequence: "All members apply them from the same log index.", verb: "Apply", path: "sessions", body: numbers(form),
    doing: "Applying the limits", done: "Done: the limits are active.",
  }));
}

/** Converts the non-empty fields to numbers. */
const numbers = form => Object.fromEntries(Object.entries(form).filter(([, text]) => text !== "").map(([name, text]) => [name, Number(text)]));
