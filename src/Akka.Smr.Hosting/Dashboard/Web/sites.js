// Renders the primary and the standby site.

let isAskingSites = false;

/** The last answer of the route "site". */
let sites;

const isAtStandby = view => view.site?.role === "standby";
const roleName = role => role.replaceAll("_", " ");

function siteCard({ name }) {
  const dot = element("span"), role = element("span", { className: "quiet" }), nodes = element("span", { className: "chips" }), state = element("p");
  return {
    node: element("li", { className: "card" }, element("div", { className: "who" }, dot, element("span", {}, element("b", {}, name), role)), state, nodes),
    update({ members, view }) {
      const roles = [...new Set(members.map(member => member.role).filter(Boolean))];
      const isSettled = roles.length === 1 && ["primary", "standby"].includes(roles[0]) && members.every(member => member.role);
      dot.className = `dot ${!roles.length ? "off" : isSettled && (name === view.primary || !view.problems.length) ? "" : "degraded"}`;
      setText(role, ` ${roles.map(roleName).join(", ")}${name === view.site ? " (this site)" : ""}`);
      setText(state, !roles.length ? "Does not answer" : roles.includes("primary") ? "Takes commands" : !roles.includes("standby") ? "Takes no commands"
        : view.lag_seconds === null ? "Its lag is unknown" : `Lags by ${milliseconds(1000 * view.lag_seconds)} and ${count(view.lag_entries, "entry", "entries")}`);
      keep(nodes, members, member => member.name, member => {
        const node = element("span", { title: member.address }, member.name);
        return { node, update: ({ role }) => (node.className = role ? "" : "off") };
      });
    },
  };
}

/** A node that is down delays the answer by seconds, so the rest of the overview does not wait for it. */
async function showSites(site) {
  byId("sites").parentNode.hidden = !site;
  if (!site || isAskingSites) return;
  isAskingSites = true;
  const view = (sites = await getJson("site").catch(failure => ({ nodes: [], problems: [failure.message] })));
  isAskingSites = false;
  keep(byId("sites"), [...Map.groupBy(view.nodes, node => node.site)].map(([name, members]) => ({ name, members, view })), ({ name }) => name, siteCard);
  keep(byId("site-problems"), view.problems, text => text, text => ({ node: element("li", {}, text), update() {} }));
}
