// Why the Raft core is safe, without messages, roles or timers: what disks hold, what leaders create, and what replicas apply.
// Each action is one event of a trace. See docs/internals/specification.md. Section numbers refer to the Raft thesis.
module raft {
  /// A name with a storage id, such as "2/7". A node whose disk was wiped is another member.
  type Member = str

  /// The voters that the entry at `index` has set. `outgoing` is the old half of a joint configuration, and otherwise empty.
  /// Each half has the size of its commit quorum, or 0 for a majority.
  type Config = { index: int, voters: Set[Member], outgoing: Set[Member], quorum: int, outgoingQuorum: int }

  /// `config` is the last configuration at or before this entry.
  type Entry = { term: int, hash: int, config: Config }

  /// Position 0 holds the bootstrap configuration. A snapshot hides a prefix from the replica, but does not remove it here.
  type Log = List[Entry]

  /// How events refer to entries and snapshots.
  type Id = { index: int, term: int, hash: int }
  type Snapshot = { index: int, term: int, config: Config }

  /// `floor` is a log that the member has discarded as corrupt, until its own is as recent. A replica stores only its last id.
  type Disk = { term: int, vote: Member, log: Log, floor: Log }

  /// `log` and `floor` are the voter's at the time when the vote was stored.
  type Vote = { voter: Member, term: int, candidate: Member, log: Log, floor: Log }

  /// `held` says how much of the log each member has had on disk during the term. `chosen` is the last index chosen in the term.
  /// `announced` is the index up to which a follower may commit what it holds.
  type Leader = { member: Member, log: Log, held: Member -> int, announced: Member -> int, chosen: int }

  var s: {
    disks: Member -> Disk,
    votes: List[Vote],      // every vote that was ever stored
    leaders: int -> Leader, // by term; term 0 stands for the bootstrap
    applied: List[Id],      // every entry that any replica has applied
    lastApplied: int,       // the highest index among them
    reads: List[int],       // for each read request, `lastApplied` at its arrival
  }

  pure val Nobody = ""

  /// Names a condition, so that the checker can report it and the tests can remove it.
  pure def guard(name: str, holds: bool): bool = holds

  pure def max(a: int, b: int): int = if (a > b) a else b
  pure def min(a: int, b: int): int = if (a < b) a else b
  pure def every(items: List[a], holds: a => bool): bool = items.foldl(true, (result, x) => result and holds(x))

  // Logs

  pure def lastIndex(log: Log): int = log.length() - 1
  pure def last(log: Log): Entry = log[log.length() - 1]
  pure def upTo(log: Log, index: int): Log = if (index < log.lastIndex()) log.slice(0, index + 1) else log
  pure def has(log: Log, index: int, term: int): bool = index < log.length() and log[index].term == term
  pure def hasEntry(log: Log, id: Id): bool = log.has(id.index, id.term) and log[id.index].hash == id.hash

  /// Both logs are equal up to the index. Comparing one term suffices because of `logMatching`.
  pure def agree(a: Log, b: Log, index: int): bool = index < b.length() and a.has(index, b[index].term)

  /// The logs have different entries at some index.
  pure def conflict(a: Log, b: Log): bool = not(agree(a, b, a.lastIndex()) or agree(a, b, b.lastIndex()))

  /// §3.6.1
  pure def isAsRecentAs(a: Log, b: Log): bool =
    a.last().term > b.last().term or (a.last().term == b.last().term and a.length() >= b.length())

  // Quorums. Every election quorum must intersect every commit quorum, and every other election quorum.

  /// `count` of the `total` voters of one half are enough to commit.
  pure def commits(count: int, total: int, quorum: int): bool = 2 * count > total or (quorum > 0 and count >= quorum)

  pure def elects(count: int, total: int, quorum: int): bool = and {
    guard("an election needs a majority", 2 * count > total),
    guard("the other voters cannot commit", not(commits(total - count, total, quorum))),
  }

  /// §4.3
  pure def isQuorum(config: Config, members: Set[Member], suffice: (int, int, int) => bool): bool = and {
    guard("enough of the voters", suffice(config.voters.intersect(members).size(), config.voters.size(), config.quorum)),
    guard("enough of the outgoing voters", or {
      config.outgoing.size() == 0,
      suffice(config.outgoing.intersect(members).size(), config.outgoing.size(), config.outgoingQuorum),
    }),
  }

  /// Advances `chosen` to the highest index that a quorum of the leader's last configuration has held. An announcement counts too,
  /// even if the configuration has changed since.
  pure def choose(leader: Leader): Leader =
    val ahead = leader.held.keys().filter(m => leader.held.get(m) > leader.chosen)
    def isOnQuorum(index) = leader.log.last().config.isQuorum(ahead.filter(m => leader.held.get(m) >= index), commits)
    val onPairs = ahead.intersect(leader.announced.keys()).map(m => min(leader.announced.get(m), leader.held.get(m)))
    { ...leader, chosen: ahead.map(m => leader.held.get(m)).filter(isOnQuorum).union(onPairs).fold(leader.chosen, max) }

  val terms = s.leaders.keys()
  def logOf(term: int): Log = s.leaders.get(term).log
  def wasCreated(index: int, term: int): bool = terms.contains(term) and logOf(term).has(index, term)

  /// An entry is chosen in its own term, or together with a later entry of a later leader's log (§3.6.2).
  def isChosen(index: int, term: int): bool =
    def isChosenIn(t) = index <= s.leaders.get(t).chosen and logOf(t).has(index, term)
    terms.contains(term) and (isChosenIn(term) or terms.exists(isChosenIn))

  // Disks

  /// The group is bootstrapped. This is the first event.
  action founded(voters: Set[Member], quorum: int): bool =
    val log = [{ term: 0, hash: 0, config: { index: 0, voters: voters, outgoing: Set(), quorum: quorum, outgoingQuorum: 0 } }]
    s' = {
      disks: voters.mapBy(_ => { term: 0, vote: Nobody, log: log, floor: log }),
      leaders: Map(0 -> { member: Nobody, log: log, held: Map(), announced: Map(), chosen: 0 }),
      votes: [], applied: [], lastApplied: 0, reads: [],
    }

  /// A node starts on an empty disk.
  action formatted(m: Member): bool = all {
    guard("an empty disk has a new storage id", not(s.disks.keys().contains(m))),
    s' = { ...s, disks: s.disks.put(m, { term: 0, vote: Nobody, log: logOf(0), floor: logOf(0) }) },
  }

  /// A member discards its corrupt log. The event names the term, the vote and the floor that it keeps.
  action discarded(m: Member, term: int, vote: Member, floorIndex: int, floorTerm: int): bool =
    val old = s.disks.get(m)
    val floor = logOf(floorTerm).upTo(floorIndex)
    all {
      guard("a repair keeps the term and the vote", term == old.term and vote == old.vote),
      guard("the floor covers the discarded log", floor.isAsRecentAs(old.log)),
      guard("the floor does not fall", floor.isAsRecentAs(old.floor)),
      s' = { ...s, disks: s.disks.set(m, { term: term, vote: vote, log: logOf(0), floor: floor }) },
    }

  /// A snapshot replaces the entries up to its index, and keeps the others.
  def withSnapshot(log: Log, snapshot: Snapshot): Log =
    val covered = logOf(snapshot.term).upTo(snapshot.index)
    if (log.has(snapshot.index, snapshot.term)) log
    else if (log.length() > covered.length()) covered.concat(log.slice(covered.length(), log.length()))
    else covered

  /// The entry at the index has the same predecessor as in the log of the leader that created it (§3.5).
  def isLinked(log: Log, index: int): bool = index >= log.length() or agree(log, logOf(log[index].term), index - 1)

  /// The first entry that the disk loses contradicts a leader that the member may have followed since its last record.
  def isCutAtConflict(old: Disk, new: Disk): bool =
    val kept = old.log.indices().filter(i => agree(old.log, new.log, i)).size()
    terms.exists(t => and {
      guard("a deposed leader cuts nothing", t >= old.term),
      t <= new.term,
      conflict(old.log.upTo(kept), logOf(t)),
    })

  /// What a member has held still counts after it has discarded its log, because its acknowledgement may be on its way.
  pure def heldWith(leader: Leader, m: Member, index: int): int =
    if (leader.held.keys().contains(m)) max(leader.held.get(m), index) else index

  /// Counts a disk towards the commit quorum of its term. Entries that reach it after it has left their term do not count.
  def withHeld(m: Member, disk: Disk): int -> Leader =
    val index = disk.log.lastIndex()
    if (and {
      guard("only an entry of the current term is counted", disk.log.last().term == disk.term),
      terms.contains(disk.term),
      agree(disk.log, logOf(disk.term), index),
    }) s.leaders.setBy(disk.term, leader => { ...leader, held: leader.held.put(m, leader.heldWith(m, index)) }.choose())
    else s.leaders

  /// A record becomes durable. Its parts apply in order: at most one snapshot, a truncation from `cut` unless that is 0, and entries.
  action stored(m: Member, term: int, vote: Member, snapshots: List[Snapshot], cut: int, entries: List[Id]): bool =
    val old = s.disks.get(m)
    val restored = snapshots.foldl(old.log, withSnapshot)
    val kept = if (cut == 0) restored else restored.upTo(cut - 1)
    val log = entries.foldl(kept, (result, e) => result.append(logOf(e.term)[e.index]))
    val new = { term: term, vote: vote, log: log, floor: if (log.isAsRecentAs(old.floor)) logOf(0) else old.floor }
    val isNewVote = vote != Nobody and (term != old.term or vote != old.vote)
    all {
      guard("the term does not fall", term >= old.term),
      guard("one vote in a term", term != old.term or old.vote == Nobody or vote == old.vote),
      guard("a snapshot covers only chosen entries", snapshots.every(p => isChosen(p.index, p.term))),
      guard("a snapshot has the configuration of its index", snapshots.every(p => p.config == logOf(p.term)[p.index].config)),
      guard("a leader created the entries", entries.every(e => terms.contains(e.term) and logOf(e.term).hasEntry(e))),
      guard("the log has no gap or overlap", entries.indices().forall(i => entries[i].index == kept.length() + i)),
      guard("the log follows a leader's", entries.every(e => log.isLinked(e.index)) and snapshots.every(p => log.isLinked(p.index + 1))),
      guard("no entry is of a later term", log.last().term <= term),
      // A snapshot's transfer may outlast its sender's term. Entries that contradict it can never be chosen.
      guard("the log is cut only at a conflict", or {
        agree(old.log, log, old.log.lastIndex()),
        not(snapshots.every(p => old.log.has(p.index, p.term))) and snapshots.every(p => log.has(p.index, p.term)),
        isCutAtConflict(old, new),
      }),
      s' = {
        ...s,
        disks: s.disks.set(m, new),
        votes: if (isNewVote) s.votes.append({ voter: m, term: term, candidate: vote, log: log, floor: new.floor }) else s.votes,
        leaders: withHeld(m, new),
      },
    }

  /// A member sends its vote, or a candidate requests votes (§3.8).
  action voted(m: Member, term: int, candidate: Member): bool = all {
    guard("a vote is stored before it is sent", s.votes.select(v => v.term == term and v.voter == m and v.candidate == candidate) != []),
    s' = s,
  }

  /// A member tells the leader of a term that it has that leader's log up to the index (§3.8).
  action acknowledged(m: Member, term: int, index: int): bool =
    val disk = s.disks.get(m)
    all {
      guard("an acknowledgement is of the stored term", disk.term == term),
      guard("acknowledged entries are stored", terms.contains(term) and agree(disk.log, logOf(term), index)),
      s' = s,
    }

  // Leaders

  /// A candidate becomes leader. The event names the end of its log, which may not be durable yet.
  action elected(m: Member, term: int, logIndex: int, logTerm: int): bool =
    val log = logOf(logTerm).upTo(logIndex)
    val votes = s.votes.select(v => and {
      v.term == term and v.candidate == m,
      guard("no voter's log is more recent", log.isAsRecentAs(v.log)),
      // A member may lose its log, but never votes as if it had not had it. That includes its vote for itself.
      guard("no voter's floor is more recent", log.isAsRecentAs(v.floor)),
    })
    val voters = votes.foldl(Set(), (result, v) => result.union(Set(v.voter)))
    all {
      guard("one leader in a term", not(terms.contains(term))),
      guard("the candidate's log is an earlier leader's", logTerm < term and wasCreated(logIndex, logTerm)),
      guard("a quorum has stored its votes", log.last().config.isQuorum(voters, elects)),
      s' = { ...s, leaders: s.leaders.put(term, { member: m, log: log, held: Map(), announced: Map(), chosen: 0 }) },
    }

  /// The voters stay, or become the old half of a joint configuration. A joint configuration leads to its new half (§4.3).
  pure def mayFollow(new: Config, old: Config): bool =
    if (new.outgoing == Set()) new.voters == old.voters else old.outgoing == Set() and new.outgoing == old.voters

  /// Otherwise two of five voters could commit while the other three elect.
  pure def keepsQuorum(new: Config, old: Config): bool = old.quorum == (if (new.outgoing == Set()) new.quorum else new.outgoingQuorum)

  /// A leader appends an entry in memory. It is a configuration if it has voters, and then takes effect at once (§4.1).
  action extended(m: Member, id: Id, voters: Set[Member], outgoing: Set[Member], quorum: int, outgoingQuorum: int): bool =
    val leader = s.leaders.get(id.term)
    val old = leader.log.last().config
    val isConfig = voters.size() > 0
    val config =
      if (isConfig) { index: id.index, voters: voters, outgoing: outgoing, quorum: quorum, outgoingQuorum: outgoingQuorum } else old
    val longer = { ...leader, log: leader.log.append({ term: id.term, hash: id.hash, config: config }) }
    all {
      guard("only the term's leader appends", terms.contains(id.term) and leader.member == m),
      guard("a leader appends at the end", id.index == leader.log.length()),
      guard("a configuration follows a chosen one", isConfig implies old.index <= leader.chosen),
      guard("voters change only through a joint configuration", isConfig implies config.mayFollow(old)),
      guard("the commit quorum changes only through a joint configuration", isConfig implies config.keepsQuorum(old)),
      // A new quorum may already hold entries that the old one does not.
      s' = { ...s, leaders: s.leaders.set(id.term, if (isConfig) longer.choose() else longer) },
    }

  /// A leader lets a follower commit the entries up to an index, as soon as that follower holds them.
  action announced(m: Member, term: int, follower: Member, index: int): bool =
    val leader = s.leaders.get(term)
    val updated = { ...leader, announced: leader.announced.put(follower, index) }
    all {
      guard("announced entries are stored by their leader", leader.member == m and leader.heldWith(m, 0) >= index),
      guard("an announcement follows a commit in its term", leader.chosen > 0),
      guard("the leader and the follower are a commit quorum", leader.log.last().config.isQuorum(Set(m, follower), commits)),
      s' = { ...s, leaders: s.leaders.set(term, updated.choose()) },
    }

  // State machines. None of these events names a leader.

  /// A replica passes entries to its state machine.
  action applied(m: Member, entries: List[Id]): bool = all {
    guard("applied entries are stored", entries.every(e => s.disks.get(m).log.hasEntry(e))),
    guard("applied entries are chosen", entries.every(e => isChosen(e.index, e.term))),
    s' = { ...s, applied: s.applied.concat(entries), lastApplied: entries.foldl(s.lastApplied, (result, e) => max(result, e.index)) },
  }

  /// A linearizable read arrives at any replica. Requests are numbered from 0.
  action requested(request: int): bool = all {
    guard("requests are numbered in order", request == s.reads.length()),
    s' = { ...s, reads: s.reads.append(s.lastApplied) },
  }

  /// A replica may answer the request from its state at the index (§6.4).
  action read(request: int, index: int): bool = all {
    guard("a read sees all that was applied before its request", request < s.reads.length() and index >= s.reads[request]),
    s' = s,
  }

  // What the guards guarantee (figure 3.2). These compare whole logs, so that they do not depend on `agree`.

  /// The last entry of a log determines all of it.
  val logMatching = s.disks.keys().forall(m => {
    val log = s.disks.get(m).log
    log == logOf(log.last().term).upTo(log.lastIndex())
  })

  /// Every later leader has every chosen entry.
  val leaderCompleteness = terms.forall(t => {
    val chosen = s.leaders.get(t).chosen
    chosen == 0 or terms.forall(later => later > t implies logOf(later).upTo(chosen) == logOf(t).upTo(chosen))
  })

  /// No two replicas apply different entries at one index.
  val stateMachineSafety =
    val byIndex = s.applied.foldl(Map(), (result, e) => result.put(e.index, e))
    s.applied.every(e => byIndex.get(e.index) == e)

  val safety = logMatching and leaderCompleteness and stateMachineSafety
}
