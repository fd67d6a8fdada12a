using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Clients;
using Akka.Smr.Simulation.Linearizability;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Liveness;

/// <summary>
/// Checks liveness after the faults end. Some runs first heal only partly: links stay cut, and if some voter can still become leader, a
/// leader must be elected. Then all faults end. An entry must be committed within ten maximum election timeouts and at most two further
/// terms. Finally, joint configurations must be left, learners must catch up, transfers must end, every waiter must be answered, and all
/// replicas must be equal.
/// </summary>
internal sealed class LivenessPhase(SimulatedGroup group)
{
    private const int FurtherTerms = 2;
    private const long SettleTimeout = 30_000 * SimulationParameters.Ms;
    private const long PollInterval = 20 * SimulationParameters.Ms;

    private readonly SplitMixRandom _random = new SplitMixRandom(group.Parameters.Seed).Fork(7);
    private readonly long _longestTimeout = group.Parameters.Options.ElectionTimeoutMax.Ticks;
    private long _probes;

    /// <summary>Heals all faults and waits for the liveness conditions.</summary>
    public void Run()
    {
        group.Heal();
        if (group.Parameters.InitialMembers > 2 && _random.Happens(350))
        {
            Cut();
            CheckPartialHealing();
            group.Heal();
        }

        WaitForMessages();
        RequireCommit("after healing");
        Settle();
    }

    private void Cut()
    {
        group.Coverage.Count(CoveragePoint.HealedIntoCuts);
        var count = group.Nodes.Count;
        if (_random.Happens(500))
        {
            var bridge = _random.Below(count);
            var side = _random.Next();
            group.Cut((from, to) => from != bridge && to != bridge && ((side >> from) & 1) != ((side >> to) & 1));
            return;
        }

        for (var cuts = 1 + _random.Below(count); cuts > 0; cuts--)
        {
            var (mute, deaf) = (_random.Below(count), _random.Below(count));
            group.Cut((from, to) => from == mute && to == deaf);
        }
    }

    /// <summary>If some member can become leader, an entry must be committed. Otherwise the term must at least not keep growing.</summary>
    private void CheckPartialHealing()
    {
        WaitForDeposedLeaders();
        if (CanElectLeader())
        {
            RequireCommit("with links cut, where a voter in contact with a quorum has a log as new as the quorum's");
            return;
        }

        group.Coverage.Count(CoveragePoint.HealedWithoutPossibleLeader);
        var term = HighestTerm();
        group.RunUntil(group.Now + (10 * _longestTimeout));
        if (HighestTerm() > term + FurtherTerms)
            throw new RuleViolationException(
                "TermGrowth", $"nobody can lead, and in ten timeouts the term has grown from {term} to {HighestTerm()}");
    }

    /// <summary>
    /// Waits for messages in flight to arrive and for processes to start. This also excludes from the term limit any term reached through a
    /// pre-vote that was requested during the faults (seed 50178).
    /// </summary>
    private void WaitForMessages() => group.RunUntil(group.Now + (group.Parameters.MaxDelay * 2) + (group.Parameters.MaxFlush * 4));

    /// <summary>
    /// Waits until a leader that was cut off from its quorum has stepped down and its messages have arrived. It leads for another election
    /// timeout, and its appends can change the logs on which another member's votes depend (seed 718211).
    /// </summary>
    private void WaitForDeposedLeaders()
    {
        group.RunUntil(group.Now + _longestTimeout);
        WaitForMessages();
    }

    private void RequireCommit(string when)
    {
        var term = HighestTerm();
        var start = group.Monitor.Committed.LastIndex;
        var until = group.Now + (10 * _longestTimeout);
        var first = ++_probes;
        Term? committedIn;
        while ((committedIn = TermOfProbe(start, first)) is null)
        {
            if (group.Now >= until)
                throw new RuleViolationException("Liveness", $"nothing was committed within ten of the longest election timeouts {when}");
            WakeQuiescedFollowers();
            Probe(first);
            group.RunUntil(group.Now + PollInterval);
        }

        // A leader that has committed may have legitimately stepped down since (seed 726895).
        if (committedIn.Value.Value > term + FurtherTerms)
            throw new RuleViolationException(
                "Liveness", $"{when} it took the terms from {term} to {committedIn} until something was committed");
    }

    /// <summary>
    /// Waits for the group to converge. The deadline is extended while clients make progress, because a client that always found the
    /// session table full may have a long backlog.
    /// </summary>
    private void Settle()
    {
        var least = int.MaxValue;
        var until = group.Now + SettleTimeout;
        while (Unsettled() is { } what)
        {
            if (group.Now >= until)
                throw new RuleViolationException("Liveness", $"long after healing {what}");
            group.RunUntil(group.Now + (5 * PollInterval));
            var unfinished = group.Clients.Sum(static client => client.Unfinished);
            if (unfinished >= least)
                continue;
            least = unfinished;
            until = group.Now + SettleTimeout;
        }
    }

    /// <summary>Describes the first unmet final condition, or returns null.</summary>
    private string? Unsettled()
    {
        if (group.FindLeader() is not { Configuration: { } configuration } leader)
            return "nobody leads";
        if (configuration.IsJoint)
            return $"the configuration is joint: {configuration}";
        if (configuration.Intent is { } intent && intent.Members.All(IsAlive))
            return $"a change is not carried through: {configuration}";
        foreach (var client in group.Clients)
        {
            if (client.Unfinished > 0)
                return $"a client waits for {client.Unfinished} operations";
        }

        foreach (var node in group.Nodes)
        {
            if (node.Waiters.Count > 0)
                return $"node {node.Number} has {node.Waiters.Count} waiters without an answer";
        }

        foreach (var member in configuration.Members)
        {
            if (!IsAlive(member) || member.IsWitness)
                continue;
            var node = group.Nodes[(int)member.Id.Value - 1];
            if (node.Machine.Applied != leader.LastEntry.Index.Value)
                return $"node {node.Number} has applied {node.Machine.Applied} of {leader.LastEntry}";
            if (!node.Machine.Save().AsSpan().SequenceEqual(leader.Machine.Save()))
                return $"node {node.Number} has applied the same as the leader and is not the same";
        }

        return null;
    }

    private bool IsAlive(Member member) => group.Nodes[(int)member.Id.Value - 1].Disk.Identity == member.Identity;

    /// <summary>Returns whether a voter has two-way contact with a quorum whose logs are no newer than its own (§3.6.1).</summary>
    private bool CanElectLeader()
    {
        foreach (var node in group.Nodes)
        {
            if (node.Configuration?.Find(node.Disk.Identity) is not { IsVoter: true, IsWitness: false } || node.Disk.Floor != default)
                continue;
            var quorum = Majority.MaskOf(node.Disk.Identity);
            foreach (var member in node.Configuration.Members)
            {
                var other = group.Nodes[(int)member.Id.Value - 1];
                var isInContact = group.Network.IsOpen(node.Number, other.Number) && group.Network.IsOpen(other.Number, node.Number);
                if (other != node && IsAlive(member) && isInContact && node.LastEntry.IsAtLeastAsUpToDateAs(other.LastEntry)
                    && node.LastEntry.IsAtLeastAsUpToDateAs(other.Disk.Floor))
                    quorum |= Majority.MaskOf(member.Identity);
            }

            if (Majority.Agrees(node.Configuration, quorum))
                return true;
        }

        return false;
    }

    /// <summary>Returns the highest term of any node. For a node that is down, uses the term on its disk.</summary>
    private long HighestTerm()
    {
        var highest = 0L;
        foreach (var node in group.Nodes)
            highest = Math.Max(highest, node.IsUp ? node.Replica!.Term.Value : node.Disk.DurableHard.Term.Value);
        return highest;
    }

    /// <summary>Acts as the host of quiesced followers: sends them a hint when their leader is unreachable or no longer leads.</summary>
    private void WakeQuiescedFollowers()
    {
        foreach (var node in group.Nodes)
        {
            if (!node.IsUp || node.Role == RoleKind.Leader || node.Replica is not { IsAsleep: true } asleep)
                continue;
            var leader = group.Nodes[(int)asleep.Leader.Member.Value - 1];
            var isReached = group.Network.IsOpen(node.Number, leader.Number) && group.Network.IsOpen(leader.Number, node.Number);
            if (!isReached || !leader.IsUp || leader.Role != RoleKind.Leader || leader.Term != asleep.Term)
                node.OnEvent(
                    new SimulationEvent(
                        group.Now,
                        SimulationEventKind.Hint,
                        node.Number,
                        0,
                        (asleep.Leader.Member.Value << 2) | (long)PeerHintKind.Lost,
                        null));
        }
    }

    /// <summary>Proposes a probe, a harmless Get command, on every node that considers itself leader.</summary>
    private void Probe(long number)
    {
        foreach (var node in group.Nodes)
        {
            if (!node.IsUp || node.Role != RoleKind.Leader)
                continue;
            var bytes = new byte[Command.Bytes];
            new Command(OperationKind.Get, 0, 0, 0, -(number * 1_000_000) - ++_probes).Write(bytes);
            node.ProposeProbe(bytes);
        }
    }

    /// <summary>The term in which one of the probes was committed, or null.</summary>
    private Term? TermOfProbe(long after, long number)
    {
        for (var index = group.Monitor.Committed.LastIndex; index > after; index--)
        {
            var entry = group.Monitor.Committed[index];
            if (entry.Kind == Raft.Log.EntryKind.Command && entry.Payload.Length == Command.Bytes
                && Command.Read(entry.Payload.Span).Operation <= -(number * 1_000_000))
                return group.Monitor.Committed.KnownIn(index);
        }

        return null;
    }
}
