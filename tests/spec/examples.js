// Short traces with known verdicts. Each starts after the bootstrap of the voters a, b and c, with the empty disks d and e.
const id = (index, term) => [index, term, 100 * term + index]
const vote = (members, term, candidate) => [...members].map(m => ['stored', m, term, candidate, [], 0, []])
const elect = (m, term, voters, [index, lastTerm] = [0, 0]) => [...vote(voters, term, m), ['elected', m, term, index, lastTerm]]
const append = (m, entry, voters = '', outgoing = '', quorums = [0, 0]) => [['extended', m, entry, [...voters], [...outgoing], ...quorums]]
const store = (members, term, candidate, entries, cut = 0) => [...members].map(m => ['stored', m, term, candidate, [], cut, entries])
const install = (m, term, candidate, [index, lastTerm], cut, voters = 'abc') =>
  [['stored', m, term, candidate, [[index, lastTerm, [0, [...voters], [], 0, 0]]], cut, []]]
const apply = (m, ...entries) => [['applied', m, entries]]
const discard = (m, term, candidate, [index, lastTerm]) => [['discarded', m, term, candidate, index, lastTerm]]
const event = (...parts) => [parts]
const steps = (...parts) => parts.flat()

const start = [['founded', [...'abc'], 0], ['formatted', 'd'], ['formatted', 'e']]
const led = steps(elect('a', 1, 'abc'), append('a', id(1, 1)))
const chosen = steps(led, store('ab', 1, 'a', [id(1, 1)]))
const repairing = steps(chosen, discard('b', 1, 'a', id(1, 1)))
const joint = steps(chosen, append('a', id(2, 1), 'ade', 'abc'), store('a', 1, 'a', [id(2, 1)]))
const newHalfHoldsJoint = steps(joint, store('de', 1, '', [id(1, 1), id(2, 1)]))

// Only a has 1@1. The leader of term 2, c, has 1@2 instead.
const rivals = steps(
  led, store('a', 1, 'a', [id(1, 1)]), elect('c', 2, 'bc'), append('c', id(1, 2)), store('c', 2, 'c', [id(1, 2)]))

// Figure 3.7 of the thesis: a leads term 3 and has copied 1@1 to a majority, but c can still be elected.
const oldEntryOnMajority = steps(rivals, elect('a', 3, 'ab', id(1, 1)), store('ab', 3, 'a', [id(1, 1)], 1))
const oldEntryChosen = steps(oldEntryOnMajority, append('a', id(2, 3)), store('ab', 3, 'a', [id(2, 3)]))

// All of the voters hold the configuration 3@1, which has this commit quorum.
const grownTo = (voters, quorum) => steps(
  chosen, append('a', id(2, 1), voters, 'abc', [quorum, 0]), store(voters, 1, 'a', [id(1, 1), id(2, 1)], 1),
  append('a', id(3, 1), voters, '', [quorum, 0]), store(voters, 1, 'a', [id(3, 1)]))
const onTwoOfFive = steps(grownTo('abcde', 2), append('a', id(4, 1)), store('ab', 1, 'a', [id(4, 1)]))

const accepted = {
  'an announcement outlasts its configuration': steps(
    chosen, append('a', id(2, 1)), store('a', 1, 'a', [id(2, 1)]), event('announced', 'a', 1, 'b', 2),
    append('a', id(3, 1), 'ade', 'abc'), store('b', 1, 'a', [id(2, 1)]), apply('b', id(2, 1))),
  'two of five commit, and four elect': steps(onTwoOfFive, apply('a', id(4, 1)), elect('b', 2, 'bcde', id(4, 1))),
  'a member without its log elects a log that reaches its floor': steps(repairing, elect('a', 2, 'ab', id(1, 1))),
  'a repaired member is elected': steps(repairing, store('b', 1, 'a', [id(1, 1)]), elect('b', 2, 'bc', id(1, 1))),
  'a discarded entry still counts towards its quorum':
    steps(led, store('b', 1, 'a', [id(1, 1)]), discard('b', 1, 'a', id(1, 1)), store('a', 1, 'a', [id(1, 1)]), apply('a', id(1, 1))),
  'a leader commits on its followers before its own flush': steps(led, store('bc', 1, 'a', [id(1, 1)]), apply('b', id(1, 1))),
  'a leader commits several entries at once':
    steps(led, append('a', id(2, 1)), store('ab', 1, 'a', [id(1, 1), id(2, 1)]), apply('a', id(1, 1), id(2, 1))),
  'the member that completes a quorum has further entries':
    steps(led, append('a', id(2, 1)), store('a', 1, 'a', [id(1, 1)]), store('b', 1, 'a', [id(1, 1), id(2, 1)]), apply('a', id(1, 1))),
  "an old term's entry is chosen with a later one": steps(oldEntryChosen, apply('b', id(1, 1))),
  'a conflicting entry is replaced': steps(rivals, store('a', 2, '', [id(1, 2)], 1)),
  'a snapshot replaces a conflicting log after its term': steps(oldEntryChosen, vote('c', 4, ''), install('c', 4, '', id(2, 3), 3)),
  "a candidate's last entries are not durable yet": steps(chosen, elect('c', 2, 'bc', id(1, 1))),
  'a standby applies chosen entries': steps(chosen, store('d', 1, '', [id(1, 1)]), apply('d', id(1, 1))),
  'leaving a joint configuration chooses what the new half holds': steps(
    newHalfHoldsJoint, append('a', id(3, 1)), store('de', 1, '', [id(3, 1)]), store('b', 1, 'a', [id(2, 1)]),
    append('a', id(4, 1), 'ade'), apply('d', id(3, 1))),
  'a read misses an entry that was applied after its request':
    steps(chosen, event('requested', 0), apply('a', id(1, 1)), event('read', 0, 0)),
}

// The guard `by` refuses the last event. Without the guard `needs`, which defaults to `by`, the trace is accepted, and the further
// events in `harm` then violate `safety`.
const refused = {
  'a leader announces before its flush': {
    by: 'announced entries are stored by their leader', trace: steps(chosen, append('a', id(2, 1)), event('announced', 'a', 1, 'b', 2)),
    harm: steps(store('b', 1, 'a', [id(2, 1)]), elect('a', 2, 'ac', id(1, 1))),
  },
  "a leader announces an old term's entry": {
    by: 'an announcement follows a commit in its term',
    trace: steps(oldEntryOnMajority, append('a', id(2, 3)), store('a', 3, 'a', [id(2, 3)]), event('announced', 'a', 3, 'b', 1)),
  },
  'a leader announces to one of five voters': {
    by: 'the leader and the follower are a commit quorum',
    trace: steps(grownTo('abcde', 0), append('a', id(4, 1)), store('ab', 1, 'a', [id(4, 1)]), event('announced', 'a', 1, 'b', 4)),
    harm: elect('c', 2, 'cde', id(3, 1)),
  },
  'an announced entry reaches the follower after its term': {
    by: 'applied entries are chosen',
    trace: steps(
      chosen, append('a', id(2, 1)), store('a', 1, 'a', [id(2, 1)]), event('announced', 'a', 1, 'b', 2),
      store('b', 2, '', [id(2, 1)]), apply('b', id(2, 1))),
  },
  'three of five elect although two commit': {
    by: 'a quorum has stored its votes', needs: 'the other voters cannot commit',
    trace: steps(onTwoOfFive, elect('c', 2, 'cde', id(3, 1))), harm: [],
  },
  'two of four elect because three commit': {
    by: 'a quorum has stored its votes', needs: 'an election needs a majority',
    trace: steps(grownTo('abcd', 3), elect('c', 2, 'cd', id(3, 1))),
  },
  'the commit quorum shrinks in one step': {
    by: 'the commit quorum changes only through a joint configuration',
    trace: steps(grownTo('abcde', 0), append('a', id(4, 1), 'abcde', '', [2, 0])),
    harm: steps(store('ab', 1, 'a', [id(4, 1)]), elect('c', 2, 'cde', id(3, 1))),
  },
  'a repair forgets the vote': { by: 'a repair keeps the term and the vote', trace: steps(chosen, discard('b', 1, '', id(1, 1))) },
  'a repair forgets the term': {
    by: 'a repair keeps the term and the vote', trace: steps(rivals, discard('b', 1, 'a', [0, 0])), harm: store('b', 1, 'a', [id(1, 1)]),
  },
  'a log is discarded without a floor': {
    by: 'the floor covers the discarded log', trace: steps(chosen, discard('b', 1, 'a', [0, 0])), harm: elect('c', 2, 'bc'),
  },
  'a second repair forgets the floor of the first': {
    by: 'the floor does not fall', trace: steps(repairing, discard('b', 1, 'a', [0, 0])), harm: elect('c', 2, 'bc'),
  },
  'a member votes for a log below its floor': {
    by: 'a quorum has stored its votes', needs: "no voter's floor is more recent", trace: steps(repairing, elect('c', 2, 'bc')), harm: [],
  },
  'a member campaigns below its floor': {
    by: 'a quorum has stored its votes', needs: "no voter's floor is more recent", trace: steps(repairing, elect('b', 2, 'bc')), harm: [],
  },
  'a wiped member keeps its storage id': {
    by: 'an empty disk has a new storage id', trace: steps(chosen, event('formatted', 'b')), harm: elect('c', 2, 'bc'),
  },
  'a wiped member counts the votes for its old disk': {
    by: 'a quorum has stored its votes', trace: steps(vote('ab', 1, 'a'), event('formatted', 'a/2'), elect('a/2', 1, ['a/2'])),
  },
  'a wiped member votes in place of its old disk': {
    by: 'a quorum has stored its votes', needs: 'enough of the voters',
    trace: steps(chosen, event('formatted', 'b/2'), elect('c', 2, ['b/2', 'c'])), harm: [],
  },
  'a member returns to an earlier term': {
    by: 'the term does not fall', trace: steps(rivals, store('b', 1, 'a', [id(1, 1)])), harm: [],
  },
  'a member votes twice': { by: 'one vote in a term', trace: steps(vote('b', 1, 'a'), vote('b', 1, 'c')) },
  'a member forgets its vote': { by: 'one vote in a term', trace: steps(vote('b', 1, 'a'), vote('b', 1, '')) },
  'a snapshot covers an entry of a minority': {
    by: 'a snapshot covers only chosen entries', trace: steps(rivals, install('a', 1, 'a', id(1, 1), 0)),
  },
  'a snapshot has other voters': {
    by: 'a snapshot has the configuration of its index', trace: steps(chosen, install('a', 1, 'a', id(1, 1), 0, 'ab')),
  },
  'a stored entry has another hash': { by: 'a leader created the entries', trace: steps(led, store('b', 1, 'a', [[1, 1, 7]])) },
  'an entry is skipped': {
    by: 'the log has no gap or overlap', trace: steps(led, append('a', id(2, 1)), store('b', 1, 'a', [id(2, 1)])), harm: [],
  },
  'an entry is appended after a conflicting one': {
    by: "the log follows a leader's", trace: steps(rivals, append('c', id(2, 2)), store('a', 2, '', [id(2, 2)])), harm: [],
  },
  'a snapshot keeps a conflicting suffix': {
    by: "the log follows a leader's",
    trace: steps(oldEntryChosen, append('c', id(2, 2)), store('c', 2, 'c', [id(2, 2)]), install('c', 3, '', id(1, 1), 0)), harm: [],
  },
  'an entry is stored before its term': { by: 'no entry is of a later term', trace: steps(led, store('d', 0, '', [id(1, 1)])) },
  'a member drops entries without a conflict when its role changes': {
    by: 'the log is cut only at a conflict', trace: steps(chosen, store('b', 2, 'b', [], 1)), harm: elect('b', 2, 'c'),
  },
  'a snapshot drops a matching suffix': {
    by: 'the log is cut only at a conflict',
    trace: steps(chosen, append('a', id(2, 1)), store('ab', 1, 'a', [id(2, 1)]), install('b', 1, 'a', id(1, 1), 2)),
    harm: elect('b', 2, 'bc', id(1, 1)),
  },
  'a log is cut before the conflict': {
    by: 'the log is cut only at a conflict',
    trace: steps(
      chosen, append('a', id(2, 1)), store('a', 1, 'a', [id(2, 1)]), elect('b', 2, 'bc', id(1, 1)), append('b', id(2, 2)),
      store('a', 2, '', [], 1)),
    harm: elect('c', 3, 'ac'),
  },
  'a member follows a deposed leader': {
    by: 'the log is cut only at a conflict', needs: 'a deposed leader cuts nothing',
    trace: steps(oldEntryChosen, store('b', 3, 'a', [id(1, 2)], 1)), harm: elect('c', 4, 'bc', id(1, 2)),
  },
  'a vote is sent from memory': { by: 'a vote is stored before it is sent', trace: steps(vote('b', 1, ''), event('voted', 'b', 1, 'a')) },
  'a deposed leader gets an acknowledgement': {
    by: 'an acknowledgement is of the stored term',
    trace: steps(rivals, store('b', 2, 'c', [id(1, 1)]), event('acknowledged', 'b', 1, 1)),
  },
  'an entry is acknowledged from memory': { by: 'acknowledged entries are stored', trace: steps(led, event('acknowledged', 'b', 1, 1)) },
  'a conflicting entry is acknowledged': {
    by: 'acknowledged entries are stored', trace: steps(rivals, vote('a', 2, ''), event('acknowledged', 'a', 2, 1)),
  },
  'a restarted leader resumes its term': { by: 'one leader in a term', trace: steps(chosen, elect('a', 1, '')), harm: [] },
  "a candidate has a later term's entry": {
    by: "the candidate's log is an earlier leader's",
    trace: steps(vote('ab', 1, 'a'), elect('c', 2, 'bc'), append('c', id(1, 2)), elect('a', 1, '', id(1, 2))),
  },
  'a shorter log is elected': {
    by: 'a quorum has stored its votes', needs: "no voter's log is more recent",
    trace: steps(chosen, append('a', id(2, 1)), store('ab', 1, 'a', [id(2, 1)]), elect('c', 2, 'bc', id(1, 1))), harm: [],
  },
  'a longer log of an older term is elected': {
    by: 'a quorum has stored its votes', needs: "no voter's log is more recent",
    trace: steps(rivals, store('b', 2, 'c', [id(1, 2)]), append('a', id(2, 1)), elect('a', 3, 'ab', id(2, 1))), harm: [],
  },
  'the new half elects alone': {
    by: 'a quorum has stored its votes', needs: 'enough of the outgoing voters',
    trace: steps(newHalfHoldsJoint, elect('d', 2, 'de', id(2, 1))),
  },
  'the new half commits alone': {
    by: 'applied entries are chosen', needs: 'enough of the outgoing voters',
    trace: steps(newHalfHoldsJoint, apply('a', id(2, 1))), harm: elect('b', 2, 'bc', id(1, 1)),
  },
  'the old half commits alone': {
    by: 'applied entries are chosen', needs: 'enough of the voters',
    trace: steps(joint, store('b', 1, 'a', [id(2, 1)]), apply('a', id(2, 1))),
  },
  'a follower appends': { by: "only the term's leader appends", trace: steps(led, append('b', id(2, 1))) },
  'a leader overwrites its entry': { by: 'a leader appends at the end', trace: steps(led, append('a', [1, 1, 7])) },
  'a joint configuration is left before it is chosen': {
    by: 'a configuration follows a chosen one',
    trace: steps(newHalfHoldsJoint, append('a', id(3, 1), 'ade')), harm: elect('b', 2, 'bc', id(1, 1)),
  },
  'the voters change in one step': {
    by: 'voters change only through a joint configuration', trace: steps(chosen, append('a', id(2, 1), 'a')),
    harm: steps(store('a', 1, 'a', [id(2, 1)]), elect('b', 2, 'bc', id(1, 1))),
  },
  'a replica applies from memory': { by: 'applied entries are stored', trace: steps(chosen, apply('c', id(1, 1))) },
  'a replica applies an entry of a minority': {
    by: 'applied entries are chosen', trace: steps(rivals, apply('a', id(1, 1))), harm: apply('c', id(1, 2)),
  },
  "an old term's entry is applied because a majority has it": {
    by: 'applied entries are chosen', needs: 'only an entry of the current term is counted',
    trace: steps(oldEntryOnMajority, apply('a', id(1, 1))), harm: elect('c', 4, 'bc', id(1, 2)),
  },
  'an entry reaches a majority after its term': {
    by: 'applied entries are chosen', trace: steps(rivals, store('b', 2, 'c', [id(1, 1)]), apply('a', id(1, 1))),
  },
  'a request is missing': { by: 'requests are numbered in order', trace: event('requested', 1) },
  'a read misses an entry that a follower has applied': {
    by: 'a read sees all that was applied before its request',
    trace: steps(chosen, apply('b', id(1, 1)), event('requested', 0), event('read', 0, 0)),
  },
}

module.exports = { start, accepted, refused }
