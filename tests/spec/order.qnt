// The order of one sender's commands in one group. The log is left out: it applies any attempt, at any time and any number of times,
// which covers lost batches, refusals and failovers. Odd and even commands are in different lanes.
module order {
  type Stamp = { number: int, after: int, floor: int, epoch: int }

  pure val Commands = 1.to(5)

  /// The proxy has `issued` and `pending`, and the group's sender table has `last`, `floor` and `epoch`.
  var s: {
    issued: int, pending: Set[int], attempts: Set[Stamp], last: int -> int, floor: int, epoch: int,
    effects: List[int], rejected: Set[Stamp],
  }

  pure def guard(name: str, holds: bool): bool = holds
  pure def laneOf(number: int): int = number % 2
  pure def highest(numbers: Set[int]): int = numbers.fold(0, (a, b) => if (a > b) a else b)
  pure val NoLanes = Set(0, 1).mapBy(_ => 0)

  def hasRun(number: int): bool = s.effects.select(n => n == number).length() > 0
  def wasRejected(number: int): bool = s.rejected.exists(stamp => stamp.number == number)

  action init = s' = { issued: 0, pending: Set(), attempts: Set(), last: NoLanes, floor: 0, epoch: 0, effects: [], rejected: Set() }

  action issue = all { Commands.contains(s.issued + 1), s' = { ...s, issued: s.issued + 1, pending: s.pending.union(Set(s.issued + 1)) } }

  /// The caller gets a result: a reply, a rejection or a timeout. Attempts may still be on their way.
  action finish(number: int): bool = s' = { ...s, pending: s.pending.exclude(Set(number)) }

  action send(stamp: Stamp): bool = all {
    guard("only a pending command is stamped", s.pending.contains(stamp.number)),
    guard("the stamp names the last pending command of its lane",
      stamp.after == highest(s.pending.filter(n => n < stamp.number and laneOf(n) == laneOf(stamp.number)))),
    guard("the floor is below every pending command", s.pending.forall(n => stamp.floor < n)),
    guard("a rejected command keeps its epoch", s.rejected.forall(r => r.number != stamp.number or r.epoch == stamp.epoch)),
    s' = { ...s, attempts: s.attempts.union(Set(stamp)) },
  }

  /// A rejection for the session or key moves the lane too, but no session records it.
  action execute(stamp: Stamp, isRejected: bool): bool = {
    val floor = highest(Set(s.floor, stamp.floor))
    val passed = highest(Set(floor, s.last.get(laneOf(stamp.number))))
    val moved = { ...s, floor: floor, last: s.last.set(laneOf(stamp.number), stamp.number) }
    all {
      not(hasRun(stamp.number)), // Sessions ensure this.
      guard("the epoch is current", stamp.epoch == s.epoch),
      guard("the predecessor has passed", stamp.after <= passed),
      guard("no later command has passed", stamp.number > passed),
      s' = if (isRejected) { ...moved, rejected: s.rejected.union(Set(stamp)) } else { ...moved, effects: s.effects.append(stamp.number) },
    }
  }

  action prune(lane: int): bool = all {
    s.last.get(lane) > 0,
    guard("a lane is dropped only below the floor", s.last.get(lane) <= s.floor),
    s' = { ...s, last: s.last.set(lane, 0) },
  }

  action forget = all { s.last != NoLanes, s' = { ...s, last: NoLanes, floor: 0, epoch: s.epoch + 1 } }

  action step = any {
    issue,
    forget,
    { nondet lane = Set(0, 1).oneOf() prune(lane) },
    { nondet number = s.pending.oneOf() finish(number) },
    { nondet stamp = s.attempts.oneOf() any { execute(stamp, false), execute(stamp, true) } },
    {
      nondet number = 1.to(s.issued).oneOf()
      nondet after = Set(0, number - 2, number - 4).filter(n => n >= 0).oneOf()
      nondet floor = Set(0, number - 1).oneOf()
      send({ number: number, after: after, floor: floor, epoch: s.epoch })
    },
  }

  /// Each lane runs in order, skips no command whose caller is still waiting, and runs none that it has passed with a rejection.
  val safety = s.effects.indices().forall(i => and {
    s.effects.indices().forall(j => (j < i and laneOf(s.effects[j]) == laneOf(s.effects[i])) implies s.effects[j] < s.effects[i]),
    s.pending.forall(n => (n < s.effects[i] and laneOf(n) == laneOf(s.effects[i])) implies (hasRun(n) or wasRejected(n))),
    not(wasRejected(s.effects[i])),
  })
}
