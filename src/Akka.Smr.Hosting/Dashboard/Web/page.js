// Shows the overview, or the group that the address names after "#".

/** The group that is shown, or "" for the overview; its answers; the one that is drawn; and that one's headline. */
const page = { group: "", answers: null, view: null, headline: null };

/** An address that can name no group leads to the overview. */
function wanted() {
  try {
    const name = decodeURIComponent(location.hash.slice(1));
    return /^\.+$/.test(name) ? "" : name;
  } catch {
    return "";
  }
}

function navigate() {
  dialog.close();
  page.answers?.stop();
  const group = wanted();
  const answers = group ? new Answers(route`${group}/members`, ({ node }) => ({ node }), render) : new Answers("overview?shards=true", checkOverview, render);
  Object.assign(page, { group, answers, view: null, headline: null });
  byId("back").hidden = !group;
  tick();
}

function tick() {
  page.answers.tick();
  render();
}

/** Derives the page from the newest answer and its age. */
function render() {
  const { group, answers } = page;
  if (page.view !== (answers.body ?? null)) {
    page.view = answers.body;
    page.headline = group ? showGroup(answers.body, answers.recent) : showOverview(answers.body, answers.recent);
  }
  byId("group").hidden = !page.view || !group;
  byId("overview").hidden = !page.view || Boolean(group);
  byId("main").classList.toggle("old", answers.isOld);
  byId("sign-in").hidden = !(answers.failure instanceof SignedOut);
  showHeadline({ name: group || "Overview", ...currentHeadline(answers) });
  byId("live").className = `live ${answers.isOld ? "off" : page.view ? "on" : ""}`;
  setText(byId("live"), answers.isOld ? `No answer for ${duration(answers.age)}` : page.view ? "Live" : "Connecting");
}

/** Old data gives no verdict. Only a problem is worth repeating. */
function currentHeadline({ isOld, failure }) {
  const last = page.headline, reason = failure?.message ?? "The node does not answer.";
  if (!last) return isOld || failure ? { state: "no data", summary: "There is no data.", margin: reason, mood: "bad" } : { state: "connecting", summary: "Contacting the members …" };
  if (!isOld) return last;
  const margin = `${reason} The page shows its last answer${last.state === "healthy" ? "." : `: ${last.summary}`}`;
  return { state: "old data", summary: "This data is old.", margin, mood: "bad" };
}

function showHeadline({ name, state, summary, margin = "", mood = "", changing = "" }) {
  const title = `${state} · ${page.group || "Akka.Smr"}`;
  if (document.title !== title) document.title = title;
  setText(byId("name"), name);
  setText(byId("summary"), summary);
  setText(byId("margin"), margin);
  setText(byId("changing"), changing);
  byId("summary").className = `summary ${mood === "bad" ? "bad" : ""}`;
  byId("margin").className = `margin ${mood}`;
  byId("changing").hidden = !changing;
}

byId("add").addEventListener("click", addMember);
byId("hand-over").addEventListener("click", () => transferLeadership());
byId("back-up").addEventListener("click", () => confirmBackup(page.group, route`${page.group}/backup`));
byId("place").addEventListener("click", () => manageShard(page.view));
byId("change-quorum").addEventListener("click", changeCommitQuorum);
byId("change-lease").addEventListener("click", changeLease);
byId("change-sessions").addEventListener("click", changeSessions);
byId("sign-in").addEventListener("click", () => location.reload());
document.addEventListener("visibilitychange", tick);
window.addEventListener("hashchange", navigate);
navigate();
setInterval(tick, tickInterval);
