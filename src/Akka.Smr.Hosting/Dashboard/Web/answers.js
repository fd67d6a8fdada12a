// Polls the node, and keeps the newest answer with its age. The page shows nothing else as the present.

const interval = 1000, tickInterval = 200, intervalPerShard = 4, maxLateness = 1700, maxPending = 3;

/** A node answers within this time, also without a majority. A later answer is already old when it arrives. */
const maxLatency = 3500;

/** A node that has answered within this time counts as one of those behind the page's address. */
const nodeMemory = 10_000;

/**
 * Polls a path while the page is visible. A request does not wait for the one before it, so that neither a slow survey nor one frozen
 * node behind a load balancer stops the answers.
 */
class Answers {
  /** The newest answer, and the failure of a later request. */
  body;
  failure;

  #path;
  #check;
  #onChange;
  #interval = interval;
  #pending = [];
  #byNode = new Map();
  #sent = 0;
  #shown = 0;
  #sentAt = -Infinity;
  #receivedAt = Date.now();

  /** `check` returns an answer's node and its number of shards, or throws if the answer is not usable. */
  constructor(path, check, onChange) {
    this.#path = path;
    this.#check = check;
    this.#onChange = onChange;
  }

  /** The clock can be set back, which must not make an answer young. */
  get age() {
    return Math.abs(Date.now() - this.#receivedAt);
  }

  /** The first answer gets more time, because the node waits for silent members, and the page claims nothing meanwhile. */
  get isOld() {
    return this.age > (this.body ? this.#interval : maxLatency) + maxLateness || this.failure instanceof SignedOut;
  }

  /** The last answer of each node that has answered recently. Their order is stable. */
  get recent() {
    return [...this.#byNode.values()];
  }

  tick() {
    const isDue = Math.abs(Date.now() - this.#sentAt) > this.#interval - tickInterval / 2;
    if (isDue && !document.hidden) this.poll();
  }

  async poll() {
    // A browser has few connections, and changes need one. The oldest request keeps its time, because the node may be just slow.
    if (this.#pending.length >= maxPending) this.#pending.splice(1, 1)[0].abort();
    const number = ++this.#sent, sentAt = (this.#sentAt = Date.now()), control = new AbortController();
    this.#pending.push(control);
    try {
      const body = await getJson(this.#path, AbortSignal.any([control.signal, AbortSignal.timeout(requestTimeout)]));
      if (number > this.#shown) this.#accept(body, number, Math.min(Date.now(), sentAt + maxLatency));
    } catch (failure) {
      if (number > this.#shown && !control.signal.aborted) this.failure = failure;
    }
    this.#pending = this.#pending.filter(other => other !== control);
    this.#onChange();
  }

  stop() {
    this.#onChange = () => {};
    for (const control of this.#pending) control.abort();
  }

  #accept(body, number, at) {
    const { node, shards = 0 } = this.#check(body);
    this.body = body;
    this.failure = undefined;
    this.#shown = number;
    this.#receivedAt = at;

    // The node asks every replica for each poll, so a large region is polled less often.
    this.#interval = Math.max(interval, intervalPerShard * shards);
    this.#byNode.set(node, { body, at, number });
    for (const [name, last] of this.#byNode) if (at - last.at > nodeMemory) this.#byNode.delete(name);
  }
}
