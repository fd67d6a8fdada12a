// Requests to the node. Behind a load balancer, each may reach another node.

const base = location.pathname.replace(/\/+$/, "");
const requestTimeout = 10_000, changeTimeout = 120_000, maxChangeAttempts = 24;

/** Builds a path whose values stay single segments or parameters: route`${group}/members`. */
const route = (parts, ...values) => String.raw(parts, ...values.map(encodeURIComponent));

class SignedOut extends Error {
  message = "You are signed out.";
}

/** Returns any response of the node. If the sign-in has expired, the application redirects to its sign-in page, or answers 401. */
async function send(path, options) {
  const answer = await fetch(`${base}/${path}`, { redirect: "manual", cache: "no-store", ...options })
    .catch(() => { throw new Error("The node does not answer."); });
  if (answer.type === "opaqueredirect" || answer.status === 401) throw new SignedOut();
  return answer;
}

/** Sends a GET request. Throws an error with a message for the operator unless it succeeds. */
async function request(path, signal = AbortSignal.timeout(requestTimeout)) {
  const answer = await send(path, { signal });
  if (answer.ok) return answer;
  const said = await jsonOf(answer);
  throw new Error(said.detail ?? said.error ?? `The request has failed (status ${answer.status}).`);
}

const jsonOf = answer => answer.json().catch(() => {
  const { status } = answer;
  throw new Error(status > 500 ? `The node does not answer (status ${status}).`
    : status === 500 ? "The request has failed on the node. Its log has the exception." : `Invalid response (status ${status}). Reload the page.`);
});
const getJson = async (path, signal) => jsonOf(await request(path, signal));

/**
 * Requests a change, and returns the body of the response, with `error` unless it is done. Throws only if nothing was changed. A node
 * that does not know the token or the target has done nothing, and a load balancer may have another node that does.
 */
async function post(target, action, body) {
  let proof, said;
  for (let attempt = 0; attempt < maxChangeAttempts; attempt++) {
    // Nodes need not share their keys. A token is kept until it has reached its issuer, unless that node lacks the target.
    if (said?.error !== "token_missing") proof = await getJson(`${target}/token`);
    said = await postOnce(`${target}/${action}`, body, proof);
    if (said.error !== "token_missing" && said.status !== 404) return said;
  }
  return said.status === 404 ? said : { ...said, detail: "No node has accepted the page's anti-forgery token. Open the page at one node's own address." };
}

async function postOnce(path, body, { header, token }) {
  const headers = { "Content-Type": "application/json", [header]: token };
  try {
    const answer = await send(path, { method: "POST", headers, body: JSON.stringify(body), signal: AbortSignal.timeout(changeTimeout) });
    const { status } = answer, said = await jsonOf(answer);
    return answer.ok ? said : { error: status >= 500 ? "unknown" : `The request was refused (status ${status}).`, ...said, status };
  } catch (failure) {
    if (failure instanceof SignedOut) throw failure;
    return { error: "unknown", detail: failure.message };
  }
}
