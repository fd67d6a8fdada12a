// Renders the member table.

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
  if (!member.answers) return `silent for ${duration(member.silent_ms)}`;
  return isLagging(member, view) || isOut(member, view) || (member.becomes && member.behind) ? count(member.behind, "entry", "entries") : "up to date";
}

function storageOf({ answers, said }) {
  const { scrub, corruptions, repairs } = (answers && said?.storage) || {};
  return [scrub?.is_running && `scrubbing, ${percent(scrub.percent)} %`, corruptions && `${count(corruptions, "corruption")}, ${repairs} repaired`]
    .filter(Boolean).join("; ");
}

function memberRow(first) {
  const cell = (label, ...more) => element("td", { "data-label": label }, ...more);
  const dot = element("span", { className: "dot" }), name = element("b"), here = element("span", { className: "quiet" });
  const more = () => element("span", { className: "more" });
  const where = more(), term = more(), applied = more(), entries = more(), covered = more(), storage = more();
  const role = element("span"), becomes = element("span", { className: "becomes" });
  const behind = element("span"), bar = element("i"), progress = element("span", { className: "progress" }, bar);
  const log = element("span"), snapshot = element("span"), note = element("td", { colSpan: 6 });
  const manage = element("button", { type: "button", on: { click: () => manageMember(first.name) } }, "Manage", element("span", { className: "unseen" }, ` ${first.name}`));
  const row = element("tr", {},
    element("th", { scope: "row" }, element("div", { className: "who" }, dot, element("span", {}, name, here), where)),
    cell("Role", role, term, becomes), cell("Behind", behind, applied, progress), cell("Log", log, entries), cell("Snapshot", snapshot, covered, storage), element("td", {}, manage));
  const notes = element("tr", { className: "note" }, note);
  const node = element("tbody", {}, row, notes);

  return {
    node,
    update([member, view, ownName]) {
      manage.hidden = member.kind === "standby";
      const { said } = member;
      const late = isLagging(member, view), leads = isLeading(member);
      setText(name, member.name);
      setText(here, member.name === ownName ? " this node" : "");
      setText(where, [member.address, member.said?.zone, said?.release && `version ${said.release.version}`, member.priority && `priority ${member.priority}`].filter(Boolean).join(", "));
      const problem = problemOfMember(member, view);
      dot.className = `dot ${problem?.is_progress ? "busy" : isOut(member, view) ? "off" : problem ? "late" : member.becomes ? "busy" : ""}`;
      row.className = member.answers ? "" : "silent";
      setText(role, roleOf(member));
      role.className = leads ? "role leads" : "role";
      setText(becomes, !member.becomes ? "" : member.becomes === "removed" ? "is being removed" : `becomes ${kinds[member.becomes] ?? member.becomes}`);
      setText(behind, behindOf(member, view));
      behind.className = late ? "late" : "";
      progress.hidden = !late;
      bar.style.width = `${view.commit ? percent((100 * (view.commit - member.behind)) / view.commit) : 0}%`;
      setText(log, said ? bytes(said.log_bytes) : "–");
      setText(snapshot, !said ? "–" : said.snapshot_index ? bytes(said.snapshot_bytes) : "none");
      setText(term, said ? `term ${whole.format(said.term)}` : "");
      setText(applied, said ? `at ${whole.format(said.applied)}` : "");
      setText(entries, said ? count(said.log_entries, "entry", "entries") : "");
      setText(covered, said?.snapshot_index ? `up to ${whole.format(said.snapshot_index)}` : "");
      setText(storage, storageOf(member));
      const fetching = said?.missing_events && `Still fetching ${said.missing_events} events from the other members.`;
      const wrong = [!member.answers ? null : said.fault, said?.snapshot_fault && `The snapshot failed: ${said.snapshot_fault}`, fetching,
        said?.suspended && "Timers and effects are suspended after a restore or recovery.",
        said?.scheduled_work_fault, said?.scheduled_work_loss,
        said?.serialization_loss !== said?.snapshot_fault && said?.serialization_loss].filter(Boolean);
      const detail = problem?.detail;
      if (detail && !wrong.includes(detail)) wrong.unshift(detail);
      notes.hidden = !wrong.length;
      notes.classList.toggle("calm", Boolean(problem?.is_progress) && wrong.every(text => text === detail || text === fetching));
      setText(note, [...new Set(wrong)].join(" "));
    },
  };
}

function showMembers(view, ownName) {
  const table = byId("member-table");
  table.keptAfter = table.tHead;
  keep(table, view.members.map(member => [member, view, ownName]), ([member]) => `${member.name} ${member.address}`, ([member]) => memberRow(member));
}
