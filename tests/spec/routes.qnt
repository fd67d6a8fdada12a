// The order of one sender's commands to an aggregate whose slice moves between two shards. Each shard keeps the order in which its proxy
// has received them, as order.qnt shows. A command that was redirected is submitted again, and then gets a new number.
module routes {
  type Route = { shard: int, index: int }
  type Submission = { command: int, number: int, route: Route }

  /// `open` has the submissions without a result, and `unapplied` those that can still reach a log. `index` counts the moves.
  var s: {
    waiting: Set[int], route: Route, count: int, open: Set[Submission], unapplied: Set[Submission], redirected: Set[Submission],
    owner: int, index: int, last: int -> int, effects: List[int],
  }

  pure def guard(name: str, holds: bool): bool = holds

  action init = s' = {
    waiting: 1.to(3), route: { shard: 0, index: 0 }, count: 0, open: Set(), unapplied: Set(), redirected: Set(),
    owner: 0, index: 0, last: Set(0, 1).mapBy(_ => 0), effects: [],
  }

  action submit(command: int): bool = {
    val added = Set({ command: command, number: s.count + 1, route: s.route })
    all {
      guard("waiting commands are submitted in order", s.waiting.forall(other => command <= other)),
      s' = { ...s, waiting: s.waiting.exclude(Set(command)), count: s.count + 1, open: s.open.union(added),
        unapplied: s.unapplied.union(added) },
    }
  }

  action execute(it: Submission): bool = all {
    it.route.shard == s.owner,
    it.number > s.last.get(s.owner),
    s.open.intersect(s.unapplied).forall(other => other.route.shard != s.owner or other.number >= it.number),
    guard("the route is not older than the slice's return", it.route.index == s.index),
    s' = { ...s, unapplied: s.unapplied.exclude(Set(it)), last: s.last.set(s.owner, it.number), effects: s.effects.append(it.command) },
  }

  action redirect(it: Submission): bool = all {
    it.route != { shard: s.owner, index: s.index },
    s' = { ...s, unapplied: s.unapplied.exclude(Set(it)), redirected: s.redirected.union(Set(it)) },
  }

  /// The region gets a reply, a redirect or a timeout.
  action finish(it: Submission): bool =
    s' = { ...s, open: s.open.exclude(Set(it)), waiting: if (s.redirected.contains(it)) s.waiting.union(Set(it.command)) else s.waiting }

  action reroute = all {
    s.route.index != s.index,
    guard("a route changes only when it has no open command", s.open == Set()),
    s' = { ...s, route: { shard: s.owner, index: s.index } },
  }

  /// The slice stays with its shard if the target rejects it.
  action move(shard: int): bool = all { s.index < 3, s' = { ...s, owner: shard, index: s.index + 1 } }

  action step = any {
    reroute,
    { nondet shard = Set(0, 1).oneOf() move(shard) },
    { nondet command = s.waiting.oneOf() submit(command) },
    { nondet it = s.unapplied.oneOf() any { execute(it), redirect(it) } },
    { nondet it = s.open.oneOf() finish(it) },
  }

  val safety = s.effects.indices().forall(i => i == 0 or s.effects[i - 1] < s.effects[i])
}
