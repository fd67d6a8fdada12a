// The members, a row for each.

function roleOf(member) {
  if (!member.answers) return member.said ? `was ${nameOf(member).toLowerCase()}` : "unknown";
  return nameOf(member);
}

function nameOf({ kind, said }) {
  if (said.role === "Leader") return "Leader";
  if (kind === "learner") return "Learner";
  if (kind === "witness") return "Witness";
  return { PreCandidate: "Candidate", Halted: "Stopped" }[said.role] ?? said.role;
}

function behindOf(member, view) {
  if (!member.said) return "unknown";
  if (!member.answers) return `silent for ${lasting(member.silent_ms)}`;
  return isLate(member, view) ? count(member.behind, "entry", "entries") : "up to date";
}

function memberRow(first) {
  const cell = (label, ...more) => element("td", { "data-label": label }, ...more);
  const dot = element("span", { className: "dot" }), name = element("b"), here = element("span", { className: "quiet" });
  const more = () => element("span", { className: "more" });
  const where = more(), term = more(), applied = more(), entries = more(), covered = more();
  const role = element("span"), becomes = element("span", { className: "becomes" });
  const behind = element("span"), bar = element("i"), progress = element("span", { className: "progress" }, bar);
  const log = element("span"), snapshot = element("span"), note = element("td", { colSpan: 6 });
  const manage = element("button", { type: "button", on: { click: () => manageMember(node.member) } }, "Manage", element("span", { className: "unseen" }, ` ${first.name}`));
  const row = element("tr", {},
    element("th", { scope: "row" }, element("div", { className: "who" }, dot, element("span", {}, name, here), where)),
    cell("Role", role, term, becomes), cell("Behind", behind, applied, progress), cell("Log", log, entries), cell("Snapshot", snapshot, covered), element("td", {}, manage));
  const notes = element("tr", { className: "note" }, note);
  const node = element("tbody", {}, row, notes);

  return {
    node,
    update([member, view]) {
      node.member = member;
      const { said } = member;
      const late = isLate(member, view), leads = member.answers && said.role === "Leader";
      say(name, member.name);
      say(here, member.name === view.node ? " this node" : "");
      say(where, `${member.address}${member.priority ? `, priority ${member.priority}` : ""}`);
      dot.className = `dot ${!isWell(member) ? "off" : member.becomes ? "busy" : late ? "late" : ""}`;
      row.className = member.answers ? "" : "silent";
      say(role, roleOf(member));
      role.className = leads ? "role leads" : "role";
      say(becomes, !member.becomes ? "" : member.becomes === "removed" ? "is being removed" : `becomes ${kinds[member.becomes] ?? member.becomes}`);
      say(behind, behindOf(member, view));
      behind.className = late ? "late" : "";
      progress.hidden = !late;
      bar.style.width = `${view.commit ? (100 * (view.commit - member.behind)) / view.commit : 0}%`;
      say(log, said ? bytes(said.log_bytes) : "–");
      say(snapshot, !said ? "–" : said.snapshot_index ? bytes(said.snapshot_bytes) : "none");
      say(term, said ? `term ${whole.format(said.term)}` : "");
      say(applied, said ? `at ${whole.format(said.applied)}` : "");
      say(entries, said ? count(said.log_entries, "entry", "entries") : "");
      say(covered, said?.snapshot_index ? `up to ${whole.format(said.snapshot_index)}` : "");
      const fetching = said?.missing_events && `Still fetches ${said.missing_events} events from the other members.`;
      const wrong = [!member.answers ? null : said.fault, said?.snapshot_fault && `No snapshot: ${said.snapshot_fault}`, fetching].filter(Boolean).join(" ");
      notes.hidden = !wrong;
      say(note, wrong);
    },
  };
}

function showMembers(view) {
  byId("hand-over").hidden = view.members.filter(member => member.kind === "voter").length < 2;
  const table = document.querySelector(".members");
  table.keptAfter = table.tHead;
  keep(table, view.members.map(member => [member, view]), ([member]) => `${member.name} ${member.address}`, ([member]) => memberRow(member));
}
