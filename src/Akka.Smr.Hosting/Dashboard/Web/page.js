// Looks once a second while somebody can see it, and not at all while the page is hidden.

const page = { base: location.pathname.replace(/\/+$/, ""), group: null, view: null, look };
const interval = 1000, patience = 10_000;
let timer, heardAt, isLooking = false;

async function ask(path) {
  // Where a session has ended, the application may send whoever asks to a page where people sign in.
  const answer = await fetch(`${page.base}/${path.split("/").map(encodeURIComponent).join("/")}`, { signal: AbortSignal.timeout(patience), redirect: "manual" })
    .catch(() => { throw new Error("This node does not answer. The page goes on asking."); });
  if (answer.type === "opaqueredirect" || answer.status === 401) throw new Error("You are signed out. Load the page again, and sign in.");
  const said = await answer.json().catch(() => ({ error: `The answer makes no sense (status ${answer.status}). Load the page again.` }));
  if (!answer.ok || said.error) throw new Error(said.detail ?? said.error);
  return said;
}

async function look() {
  if (isLooking || document.hidden) return;
  isLooking = true;
  clearTimeout(timer);
  try {
    const { groups } = await ask("groups");
    const wanted = decodeURIComponent(location.hash.slice(1));
    page.group = (groups.find(group => group.name === wanted) ?? groups[0])?.name ?? null;
    showGroups(groups);
    if (page.group === null) showNothing();
    else show(await ask(`${page.group}/members`));
    heardAt = Date.now();
    live("on", "Live");
    byId("main").classList.remove("old");
  } catch (failure) {
    live("off", heardAt ? `No answer for ${lasting(Date.now() - heardAt)}` : "No answer");
    byId("main").classList.add("old");
    say(byId(page.view ? "margin" : "summary"), failure.message);
  }
  isLooking = false;
  timer = setTimeout(look, interval);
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
  say(byId("name"), "This node");
  say(byId("summary"), "No group was started here.");
  say(byId("margin"), "The page shows a group as soon as one is.");
}

/** One group needs no choice. */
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
  say(byId("live"), text);
}

byId("add").addEventListener("click", addMember);
byId("hand-over").addEventListener("click", () => handOver());
byId("change-lease").addEventListener("click", changeLease);
byId("change-sessions").addEventListener("click", changeSessions);
document.addEventListener("visibilitychange", look);
window.addEventListener("hashchange", look);
look();
