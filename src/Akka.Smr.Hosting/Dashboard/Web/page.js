// Shows the overview, or the group that the address names after "#". Polls while the page is visible.

const page = { base: location.pathname.replace(/\/+$/, ""), view: null, poll };
const interval = 1000, intervalPerShard = 4, requestTimeout = 10_000;
let timer, lastReplyAt, shown, isPolling = false;

const wanted = () => decodeURIComponent(location.hash.slice(1));

/** Sends a GET request. Throws an error with a message for the operator unless it succeeds. */
async function request(path, { query = "", signal = AbortSignal.timeout(requestTimeout) } = {}) {
  // If the login session has expired, the application may redirect to its sign-in page.
  const answer = await fetch(`${page.base}/${path.split("/").map(encodeURIComponent).join("/")}${query}`, { signal, redirect: "manual" })
    .catch(() => { throw new Error("This node does not answer."); });
  if (answer.type === "opaqueredirect" || answer.status === 401) throw new Error("You are signed out. Reload the page and sign in.");
  if (answer.ok) return answer;
  const said = await jsonOf(answer);
  throw new Error(said.detail ?? said.error);
}

const jsonOf = answer => answer.json().catch(() => { throw new Error(`Invalid response (status ${answer.status}). Reload the page.`); });
const getJson = async path => jsonOf(await request(path));

/** A region that cannot be read does not hide the others. */
const getRegion = name => getJson(`regions/${name}/shards`)
  .catch(failure => ({ region: name, health: "unavailable", failure: failure.message, plan: { handovers: [] }, nodes: [], shards: [] }));

async function getOverview() {
  const { regions, groups, site, projections } = await getJson("overview");
  return { groups, site, projections, regions: await Promise.all(regions.map(async ({ name, node }) => ({ ...(await getRegion(name)), node }))) };
}

async function poll() {
  if (isPolling || document.hidden) return;
  isPolling = true;
  clearTimeout(timer);
  const group = wanted();
  let delay = interval;
  try {
    const answer = await (group ? getJson(`${group}/members`) : getOverview());
    if (group === wanted()) {
      if (group) showGroup(answer);
      else showOverview(answer);
      reveal(group);
    }

    // The node asks every replica for each poll, so a large region is polled less often.
    if (!group) delay = Math.max(interval, intervalPerShard * sum(answer.regions, region => region.shards.length));
    lastReplyAt = Date.now();
    live("on", "Live");
    byId("main").classList.remove("old");
  } catch (failure) {
    live("off", lastReplyAt ? `No answer for ${duration(Date.now() - lastReplyAt)}` : "No answer");
    byId("main").classList.add("old");
    setText(byId(shown === undefined ? "summary" : "margin"), failure.message);
  }
  isPolling = false;
  timer = setTimeout(poll, group === wanted() ? delay : 0);
}

/** Shows a group's sections, the overview's for "", or neither for undefined. */
function reveal(group) {
  shown = group;
  byId("group").hidden = !group;
  byId("overview").hidden = group !== "";
}

function navigate() {
  dialog.close();
  reveal(undefined);
  byId("back").hidden = !wanted();
  setHeadline(wanted() || "Overview", "Contacting the members …", "", "", "");
  poll();
}

function setHeadline(name, summary, margin, mood, changing) {
  setText(byId("name"), name);
  setText(byId("summary"), summary);
  setText(byId("margin"), margin);
  setText(byId("changing"), changing);
  byId("summary").className = `summary ${mood === "bad" ? "bad" : ""}`;
  byId("margin").className = `margin ${mood}`;
  byId("changing").hidden = !changing;
}

function showGroup(view) {
  document.title = `${view.group} · ${view.site?.detail ? roleName(view.site.role) : view.leader ? `${view.leader} leads` : "no leader"}`;
  for (const id of ["add", "change-quorum", "change-lease", "change-sessions"]) byId(id).hidden = Boolean(view.site?.detail);
  page.view = view;
  showHeadline(view);
  showFigures(view);
  showMembers(view);
  showTopics(view);
  showRest(view);
  byId("scripts").replaceChildren(...["members", "status", "digest", "log"].flatMap((name, i) => [i ? ", " : "", element("a", { href: `${page.base}/${encodeURIComponent(view.group)}/${name}` }, name)]));
}

function live(state, text) {
  byId("live").className = `live ${state}`;
  setText(byId("live"), text);
}

byId("add").addEventListener("click", addMember);
byId("hand-over").addEventListener("click", () => transferLeadership());
byId("back-up").addEventListener("click", () => confirmBackup(page.view.group, `${page.view.group}/backup`));
byId("change-quorum").addEventListener("click", changeCommitQuorum);
byId("change-lease").addEventListener("click", changeLease);
byId("change-sessions").addEventListener("click", changeSessions);
document.addEventListener("visibilitychange", poll);
window.addEventListener("hashchange", navigate);
navigate();
