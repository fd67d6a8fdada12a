// Polls once a second while the page is visible.

const page = { base: location.pathname.replace(/\/+$/, ""), group: null, view: null, poll };
const interval = 1000, requestTimeout = 10_000;
let timer, lastReplyAt, isPolling = false;

async function getJson(path) {
  // If the login session has expired, the application may redirect to its sign-in page.
  const answer = await fetch(`${page.base}/${path.split("/").map(encodeURIComponent).join("/")}`, { signal: AbortSignal.timeout(requestTimeout), redirect: "manual" })
    .catch(() => { throw new Error("This node does not answer. Retrying."); });
  if (answer.type === "opaqueredirect" || answer.status === 401) throw new Error("You are signed out. Reload the page and sign in.");
  const said = await answer.json().catch(() => ({ error: `Invalid response (status ${answer.status}). Reload the page.` }));
  if (!answer.ok || said.error) throw new Error(said.detail ?? said.error);
  return said;
}

async function poll() {
  if (isPolling || document.hidden) return;
  isPolling = true;
  clearTimeout(timer);
  try {
    const { groups } = await getJson("groups");
    const wanted = decodeURIComponent(location.hash.slice(1));
    page.group = (groups.find(group => group.name === wanted) ?? groups[0])?.name ?? null;
    showGroups(groups);
    if (page.group === null) showNothing();
    else show(await getJson(`${page.group}/members`));
    lastReplyAt = Date.now();
    live("on", "Live");
    byId("main").classList.remove("old");
  } catch (failure) {
    live("off", lastReplyAt ? `No answer for ${duration(Date.now() - lastReplyAt)}` : "No answer");
    byId("main").classList.add("old");
    setText(byId(page.view ? "margin" : "summary"), failure.message);
  }
  isPolling = false;
  timer = setTimeout(poll, interval);
}

function show(view) {
  document.title = `${view.group} · ${view.leader ? `${view.leader} leads` : "no leader"}`;
  page.view = view;
  byId("main").classList.remove("empty");
  showHeadline(view);
  showFigures(view);
  showMembers(view);
  showRest(view);
  byId("scripts").replaceChildren(...["members", "status", "digest", "log"].flatMap((name, i) => [i ? ", " : "", element("a", { href: `${page.base}/${encodeURIComponent(view.group)}/${name}` }, name)]));
}

function showNothing() {
  page.view = null;
  byId("main").classList.add("empty");
  setText(byId("name"), "This node");
  setText(byId("summary"), "No group was started here.");
  setText(byId("margin"), "Groups appear here as soon as they start.");
}

/** Renders the group selector, which is empty if there is only one group. */
function showGroups(groups) {
  keep(byId("groups"), groups.length > 1 ? groups : [], group => group.name, ({ name }) => {
    const dot = element("span", { className: "dot" });
    const node = element("a", { href: `#${encodeURIComponent(name)}` }, dot, name);
    return {
      node,
      update(group) {
        dot.className = `dot ${group.healthy ? "" : "off"}`;
        node.title = group.leader ? `${group.leader} leads` : "no leader is known";
        if (name === page.group) node.setAttribute("aria-current", "page");
        else node.removeAttribute("aria-current");
      },
    };
  });
}

function live(state, text) {
  byId("live").className = `live ${state}`;
  setText(byId("live"), text);
}

byId("add").addEventListener("click", addMember);
byId("hand-over").addEventListener("click", () => transferLeadership());
byId("change-lease").addEventListener("click", changeLease);
byId("change-sessions").addEventListener("click", changeSessions);
document.addEventListener("visibilitychange", poll);
window.addEventListener("hashchange", poll);
poll();
