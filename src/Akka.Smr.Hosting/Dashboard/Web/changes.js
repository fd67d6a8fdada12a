// What an operator does: chosen in a dialog, asked for once more, carried out beside the page.

const dialog = byId("dialog");
let subject; // The group that was on the page when the dialog was opened: whatever is shown meanwhile, the change is for this one.
const button = (text, className, click) => element("button", { type: "button", className, on: { click } }, text);
const cancel = () => button("Cancel", "", () => dialog.close());

function openDialog(title, ...content) {
  dialog.replaceChildren(element("h2", { id: "dialog-title" }, title), ...content);
  if (!dialog.open) {
    subject = page.view.group;
    dialog.showModal();
  }
  dialog.querySelector("[autofocus], input, select, button")?.focus();
}

/** The last question before anything is done. Cancel has the focus: Enter alone changes nothing. */
function confirm({ title, consequence, verb, grave, path, body, doing, done }) {
  const cancelling = cancel();
  openDialog(title,
    element("p", {}, consequence),
    element("p", { className: "sure" }, "Sure?"),
    element("div", { className: "buttons" }, cancelling, button(verb, grave ? "danger" : "main", () => {
      dialog.close();
      carryOut(subject, path, body, doing, done);
    })));
  cancelling.focus();
}

async function carryOut(group, path, body, doing, done) {
  const notice = notify(`${doing} …`);
  let isSent = false;
  try {
    const token = await ask(`${group}/token`);
    isSent = true;
    const answer = await fetch(`${page.base}/${encodeURIComponent(group)}/admin/${path}`, {
      method: "POST",
      headers: { "Content-Type": "application/json", [token.header]: token.token },
      body: JSON.stringify(body),
    });
    const said = await answer.json();
    if (answer.ok) notice.end(done);
    else if (said.error === "unknown") notice.fail(`Not known yet: ${doing.toLowerCase()}. ${said.detail ?? ""}`);
    else if (said.error === "no_live_majority") notice.fail(`Not done: ${said.detail}`, forceButton(group, { path, body, doing, done }));
    else notice.fail(`Not done: ${said.detail ?? said.error}`);
  } catch (failure) {
    notice.fail(isSent ? "No answer came. It may have been done; the members say whether it was." : `Not done: ${failure.message}`);
  }
  page.look();
}

/** Repeats a refused membership change with force, after another confirmation. */
const forceButton = (group, change) => button("Force …", "", () => {
  confirm({
    ...change, body: { ...change.body, force: true }, verb: "Force the change", grave: true, title: `Stop the group ${group}?`,
    consequence: "After this change the group has no live majority. It accepts no commands until enough of its voters are back.",
  });
  subject = group;
});

/** A line at the foot of the page. Good news goes by itself. */
function notify(text) {
  const words = element("span", {}, text);
  const notice = element("div", { className: "notice" }, words);
  byId("notices").append(notice);
  return {
    end(news) {
      say(words, news);
      setTimeout(() => notice.remove(), 6000);
    },
    fail(news, ...actions) {
      say(words, news);
      notice.classList.add("bad");
      notice.append(...actions, button("Dismiss", "", () => notice.remove()));
    },
  };
}

function handOver(to) {
  confirm({
    title: to ? `Hand leadership over to ${to}?` : "Hand leadership over?",
    consequence: `Commands wait for a moment, until ${to ?? "the member that is furthest"} has taken over. Nothing is lost.`,
    verb: "Hand over", path: "transfer", body: to ? { to } : {}, doing: `Handing over${to ? ` to ${to}` : ""}`, done: `Done: ${to ?? "another member"} leads.`,
  });
}

function manageMember(member) {
  const { name, kind, said } = member;
  const leads = member.answers && said.role === "Leader";
  const choice = (title, text, click, grave) => element("button", { type: "button", className: grave ? "grave" : "", on: { click } }, element("b", {}, title), element("small", {}, text));
  const choices = [
    !leads && kind === "voter" && choice("Hand leadership over to it", "Commands wait for a moment.", () => handOver(name)),
    kind === "learner" && choice("Promote", "It votes and counts from then on.", () => confirm({
      title: `Promote ${name}?`, consequence: "It becomes a voter: it counts in every majority, and may lead.",
      verb: "Promote", path: "members", body: { promote: { name } }, doing: `Promoting ${name}`, done: `Done: ${name} is a voter.`,
    })),
    kind !== "witness" && choice("Take a snapshot", "What it covers is dropped from the log.", () => confirm({
      title: `Take a snapshot on ${name}?`, consequence: "It writes its whole state to its disk. The group goes on meanwhile.",
      verb: "Take it", path: `snapshot?on=${encodeURIComponent(name)}`, body: {}, doing: `Taking a snapshot on ${name}`, done: `Done: ${name} has a snapshot.`,
    })),
    choice("Change its priority", `Now ${member.priority}. Members of the highest stand for election first.`, () => changePriority(member)),
    choice("Remove from the group", "For ever: it comes back only as a new member, on an empty disk.", () => confirm({
      title: `Remove ${name} from the group?`,
      consequence: `${leads ? "It leads now, and another member will take over. " : ""}The group goes on without its copy${kind === "learner" ? "" : " and its vote"}. It comes back only as a new member, on an empty disk.`,
      verb: "Remove", grave: true, path: "members", body: { remove: { name } }, doing: `Removing ${name}`, done: `Done: ${name} is no member any more.`,
    }), true),
  ];
  openDialog(name, element("div", { className: "choices" }, ...choices.filter(Boolean)), element("div", { className: "buttons" }, cancel()));
}

/** A form whose fields become a question. Each field is [name, label, hint, properties]; options make it a choice. */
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
    element("div", { className: "buttons" }, ...more, cancel(), element("button", { type: "submit", className: "main" }, "Go on"))));
}

function changePriority({ name, priority }) {
  const options = [0, 1, 2, 3].map(each => [each, each]);
  openForm(`Priority of ${name}`, "Members of the highest priority stand for election first. Who leads goes on leading.",
    [["priority", "Priority", "", { options, value: priority }]],
    form => ({
      title: `Give ${name} priority ${form.priority}?`, consequence: "It counts from the next election on.", verb: "Change", path: "members",
      body: { prioritize: { name, priority: Number(form.priority) } }, doing: `Changing the priority of ${name}`, done: `Done: ${name} has priority ${form.priority}.`,
    }));
}

function addMember() {
  openForm("Add a member", "Its node must run on an empty disk, with bootstrap = join.", [
    ["name", "Name", "", { placeholder: "n4" }],
    ["address", "Address", "Host and port of its actor system.", { placeholder: "10.0.0.4:4051" }],
    ["kind", "As", "", { options: [["voter", "Voter: counts once it has caught up"], ["learner", "Learner: receives the log and does not count"], ["witness", "Witness: votes, and keeps no data"]] }],
  ], ({ name, address, kind }) => ({
    title: `Add ${name} as ${kinds[kind]}?`, consequence: `It is at ${address}${kind === "witness" ? ", and keeps no data" : ", and receives the whole state"}.`, verb: "Add", path: "members",
    body: { add: { name, address, kind } }, doing: `Adding ${name}`, done: `Done: ${name} is ${kinds[kind]}.`,
  }));
}

function changeLease() {
  const { lease } = page.view;
  const drop = () => confirm({
    title: "Give the leases up?", consequence: "Each read asks a majority again.", verb: "Give up", path: "lease", body: {}, doing: "Giving the leases up", done: "Done: there are no leases.",
  });
  openForm("Leases for reads", "While its lease lasts, a leader reads without asking a majority. If it is lost, another one leads only when the lease is over.", [
    ["duration_ms", "Duration, in milliseconds", "", { type: "number", min: 1, max: 60000, value: lease?.duration_ms ?? 900 }],
    ["max_drift_ms", "Most drift of clocks in that time, in milliseconds", "", { type: "number", min: 0, max: 60000, value: lease?.max_drift_ms ?? 100 }],
  ], form => ({
    title: `Agree on leases of ${form.duration_ms} ms?`, consequence: `Reads by lease are right only as long as no two clocks drift apart by more than ${form.max_drift_ms} ms in that time.`,
    verb: "Agree", path: "lease", body: numbers(form), doing: "Agreeing on leases", done: "Done: the leases are in force.",
  }), ...(lease ? [button("No leases", "", drop)] : []));
}

function changeSessions() {
  const now = page.view.sessions ?? {};
  const field = (name, label, hint) => [name, label, hint, { type: "number", min: 0, required: false, value: now[name] ?? "" }];
  openForm("Limits of sessions", "They decide which repeated commands are known. Narrower ones forget at once what they have no room for.", [
    field("max_sessions", "Most sessions"), field("window_commands", "Window, in commands"), field("expire_after_ms", "Forgotten after, in milliseconds"),
    field("max_reply_bytes", "Remembered replies, in bytes"), field("max_name_bytes", "Longest name, in bytes", "It can't be made shorter."),
    field("max_expired_names", "Most names of expired sessions"),
  ], form => ({
    title: "Agree on these limits?", consequence: "All members keep to them from the same place in the log on.", verb: "Agree", path: "sessions", body: numbers(form),
    doing: "Agreeing on limits", done: "Done: the limits are in force.",
  }));
}

/** The fields that are filled in. */
const numbers = form => Object.fromEntries(Object.entries(form).filter(([, text]) => text !== "").map(([name, text]) => [name, Number(text)]));
