// Why one height of a Byzantine group is safe: the conditions under which an honest validator may sign. Line numbers refer to algorithm 1
// of "The latest gossip on BFT consensus". Faulty validators have no actions, because they count as having signed everything.
module tendermint {
  type Vote = { signer: int, round: int, phase: int, value: str }

  var s: { count: int, faulty: Set[int], firstProposer: int, votes: List[Vote], decisions: Set[str] }

  pure val Nil = ""
  pure val Invalid = "bad"
  pure val Propose = 1
  pure val Prevote = 2
  pure val Precommit = 3

  /// Names a condition, so that the checker can report it and the tests can remove it.
  pure def guard(name: str, holds: bool): bool = holds

  def proposer(round: int): int = (s.firstProposer + round) % s.count
  def signers(matches: Vote => bool): Set[int] = s.votes.select(matches).foldl(s.faulty, (found, v) => found.union(Set(v.signer)))
  def isQuorum(validators: Set[int]): bool = 3 * validators.size() > 2 * s.count
  def signersOf(round: int, phase: int, value: str): Set[int] = signers(v => v.round == round and v.phase == phase and v.value == value)
  def anyQuorum(round: int, phase: int): bool = signers(v => v.round == round and v.phase == phase).isQuorum()

  /// Lines 23 and 29. The lock is the validator's last precommit for a value.
  def lockAllows(p: int, round: int, value: str): bool =
    val locks = s.votes.select(v => v.signer == p and v.phase == Precommit and v.value != Nil)
    locks.length() == 0 or {
      val lock = locks[locks.length() - 1]
      lock.value == value or 0.to(round).exists(r => lock.round <= r and r < round and signersOf(r, Prevote, value).isQuorum())
    }

  action sign(p: int, round: int, phase: int, value: str): bool = all {
    guard("a validator signs each step once, in order",
      s.votes.select(v => v.signer == p and (v.round > round or (v.round == round and v.phase >= phase))).length() == 0),
    guard("a round follows a quorum of precommits", round == 0 or anyQuorum(round - 1, Precommit)),
    s' = { ...s, votes: s.votes.append({ signer: p, round: round, phase: phase, value: value }) },
  }

  action founded(count: int, faulty: Set[int], firstProposer: int): bool = all {
    guard("fewer than a third are faulty", 3 * faulty.size() < count),
    s' = { count: count, faulty: faulty, firstProposer: firstProposer, votes: [], decisions: Set() },
  }

  /// Lines 14 to 19.
  action proposed(p: int, round: int, value: str): bool = all {
    guard("only the proposer proposes", p == proposer(round)),
    sign(p, round, Propose, value),
  }

  /// Lines 22 to 33, and 57.
  action prevoted(p: int, round: int, value: str): bool = all {
    guard("a prevote is for a proposal", value == Nil or signersOf(round, Propose, value).contains(proposer(round))),
    guard("a prevote is for a valid value", value != Invalid),
    guard("a prevote respects the lock", value == Nil or lockAllows(p, round, value)),
    sign(p, round, Prevote, value),
  }

  /// Lines 34 to 46, and 61.
  action precommitted(p: int, round: int, value: str): bool = all {
    guard("a precommit follows a quorum of prevotes",
      if (value == Nil) anyQuorum(round, Prevote) else signersOf(round, Prevote, value).isQuorum()),
    sign(p, round, Precommit, value),
  }

  /// Line 49.
  action decided(round: int, value: str): bool = all {
    guard("a decision has a quorum of precommits", value != Nil and signersOf(round, Precommit, value).isQuorum()),
    s' = { ...s, decisions: s.decisions.union(Set(value)) },
  }

  /// Agreement and validity.
  val safety = s.decisions.size() <= 1 and not(s.decisions.contains(Invalid))
}
