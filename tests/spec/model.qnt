// Chooses arguments for the actions of raft.qnt, so that Quint's simulator can check `safety`. The steps also try what Raft forbids,
// such as a second vote or a needless truncation. Only the guards prevent it.
module model {
  import raft.* from "raft"

  pure val Members = Set("a", "b", "c")
  pure val Halves = Members.powerset().exclude(Set(Set()))

  pure def idAt(log: Log, index: int): Id = { index: index, term: log[index].term, hash: log[index].hash }

  val latestTerm = terms.fold(0, max)
  val recentTerms = terms.filter(t => t > 0 and t >= latestTerm - 2)

  /// The second vote of a term repeats the first, or most elections would have no winner.
  action castVote(m: Member): bool = {
    nondet term = latestTerm.to(latestTerm + 2).oneOf()
    val cast = s.votes.select(v => v.term == term)
    nondet candidate = (if (cast.length() == 1) Set(cast[0].candidate) else Members).oneOf()
    stored(m, term, candidate, [], 0, [])
  }

  /// The candidate's log in memory may be any that a leader has had.
  action elect(m: Member): bool = {
    nondet source = terms.filter(t => t >= latestTerm - 2).oneOf()
    nondet log = Set(s.disks.get(m).log, logOf(source)).oneOf()
    nondet term = s.votes.select(v => v.candidate == m and v.term >= latestTerm - 1).foldl(Set(), (ts, v) => ts.union(Set(v.term))).oneOf()
    elected(m, term, log.lastIndex(), log.last().term)
  }

  action extend(term: int): bool = {
    val leader = s.leaders.get(term)
    val id = { index: leader.log.length(), term: term, hash: s.votes.length() }
    val current = leader.log.last().config.voters
    nondet other = Halves.oneOf()
    nondet halves = Set((Set(), Set()), (other, current), (current, Set()), (other, Set())).oneOf()
    val quorum = leader.log.last().config.quorum
    extended(leader.member, id, halves._1, halves._2, quorum, quorum)
  }

  /// Among three members, only a commit quorum of one differs from a majority. It is safe, although the product refuses it.
  action changeQuorum(term: int): bool = {
    val leader = s.leaders.get(term)
    val old = leader.log.last().config
    nondet quorum = Set(0, 1).oneOf()
    nondet outgoing = Set(Set(), old.voters).oneOf()
    extended(leader.member, { index: leader.log.length(), term: term, hash: 0 }, old.voters, outgoing, quorum, old.quorum)
  }

  /// Stores a part of a leader's log, in that leader's term or in the member's own.
  action replicate(m: Member, source: int): bool = {
    val disk = s.disks.get(m)
    val log = logOf(source)
    val common = log.indices().filter(i => agree(disk.log, log, i)).size()
    nondet term = Set(source, disk.term).oneOf()
    nondet cut = Set(common, disk.log.length()).filter(i => i <= log.length()).oneOf()
    nondet end = Set(cut + 1, log.length()).filter(i => i <= log.length()).oneOf()
    val entries = range(cut, end).foldl([], (ids, i) => ids.append(log.idAt(i)))
    stored(m, term, if (term == disk.term) disk.vote else Nobody, [], cut, entries)
  }

  action install(m: Member, source: int): bool = {
    val disk = s.disks.get(m)
    nondet index = 1.to(logOf(source).lastIndex()).oneOf()
    nondet cut = Set(0, index + 1).oneOf()
    val entry = logOf(source)[index]
    stored(m, disk.term, disk.vote, [{ index: index, term: entry.term, config: entry.config }], cut, [])
  }

  action applyEntry(m: Member): bool = {
    val log = s.disks.get(m).log
    nondet index = max(1, s.lastApplied - 1).to(log.lastIndex()).oneOf()
    applied(m, [log.idAt(index)])
  }

  action discard(m: Member): bool = {
    val disk = s.disks.get(m)
    nondet floor = Set(disk.log, disk.floor).oneOf()
    discarded(m, disk.term, disk.vote, floor.lastIndex(), floor.last().term)
  }

  action init = founded(Members, 0)

  action intactStep = {
    nondet m = Members.oneOf()
    nondet source = recentTerms.union(Set(latestTerm)).oneOf()
    any {
      castVote(m),
      elect(m),
      all { source > 0, extend(source) },
      all { source > 0, replicate(m, source) },
      all { source > 0, replicate(m, latestTerm) },
      all { source > 0, any { install(m, source), applyEntry(m) } },
    }
  }

  /// Corruption is rare, or no log would grow long enough for the other rules to matter.
  action step = {
    nondet m = Members.oneOf()
    nondet roll = 1.to(6).oneOf()
    if (roll == 1) any { discard(m), intactStep } else intactStep
  }

  action announce(term: int): bool = {
    nondet follower = Members.oneOf()
    nondet index = logOf(term).indices().oneOf()
    announced(s.leaders.get(term).member, term, follower, index)
  }

  action flexibleStep = {
    nondet roll = 1.to(3).oneOf()
    if (roll == 1 and latestTerm > 0) any { changeQuorum(latestTerm), announce(latestTerm), step } else step
  }
}
