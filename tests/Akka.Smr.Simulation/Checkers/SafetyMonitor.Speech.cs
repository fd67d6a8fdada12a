using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>Checks each message at the moment it is sent.</summary>
internal sealed partial class SafetyMonitor
{
    /// <summary>A replica sends a message.</summary>
    public void OnSend(SimulatedNode node, Envelope envelope)
    {
        var disk = node.Disk;
        var term = envelope.Term.Value;
        switch (envelope.Body)
        {
            case RequestVote request:
                _votes.OnCandidacy(disk.Number, term, request.Last);
                _votes.CheckUpToDate(disk.Number, term, envelope.From, disk.Floor);
                _votes.OnVoteSent(disk.Number, term, envelope.From, disk.DurableHard);
                break;
            case RequestVoteResponse { Granted: true }:
                _votes.OnVoteSent(disk.Number, term, envelope.To, disk.DurableHard);
                _votes.CheckUpToDate(disk.Number, term, envelope.To, disk.Durable.Last);
                _votes.CheckUpToDate(disk.Number, term, envelope.To, disk.Floor);
                if (disk.Floor != EntryId.Zero)
                    _coverage.Count(CoveragePoint.VotedDuringRepair);
                if (disk.Kind == MemberKind.Witness)
                    _coverage.Count(CoveragePoint.WitnessVoted);
                break;
            case AppendEntries append:
                CheckIsElected(node, term);
                _commits.OnCommitSent(disk.Number, term, append.Commit.Value);
                _commitRule.OnFollowerCommit(disk.Number, append.Commit.Value);
                break;
            case Heartbeat heartbeat:
                CheckIsElected(node, term);
                _matches.Heartbeat(disk.Number, term, Majority.DiskOf(envelope.To), heartbeat.Session, heartbeat.Commit.Value);
                _commitRule.OnFollowerCommit(disk.Number, heartbeat.Commit.Value);
                if (heartbeat.Announced > LogIndex.Zero)
                    _commitRule.OnAnnounced(Majority.DiskOf(envelope.To), term, heartbeat.Announced.Value, node.Configuration!);
                break;
            case HeartbeatResponse when _elections.LeaderOf(term) == Majority.DiskOf(envelope.To):
                VoteRule.OnResponseToLeader(disk.Number, term, disk.DurableHard);
                break;
            case AppendResponse { Success: true } response:
                CheckAcknowledgement(node, envelope, response.Index.Value);
                break;
            case InstallSnapshotResponse { Installed: true } response:
                CheckAcknowledgement(node, envelope, response.Index.Value);
                break;
            case TimeoutNow:
                CheckTimeoutNow(node, envelope);
                break;
            case PreVoteResponse { Granted: true }:
                CheckPreVote(node, envelope);
                break;
            case ReadIndexResponse { Confirmed: true } when node.CurrentMessage is ReadIndexRequest:
                if (Majority.Commits(node.Configuration!, Majority.MaskOf(envelope.From) | Majority.MaskOf(envelope.To)))
                    _coverage.Count(CoveragePoint.ReadByQuorumOfTwo);
                else
                    OnLeaseRead(node);
                break;
            default:
                break;
        }
    }

    /// <summary>A replica has received a message that was not addressed to it.</summary>
    public void OnStrayMessage(SimulatedNode node, Envelope envelope, in ObservableState before, in ObservableState after)
    {
        _coverage.Count(envelope.Group == node.Replica!.Group ? CoveragePoint.StrayOfAnotherDisk : CoveragePoint.StrayOfAnotherGroup);
        Strays.OnReceived(node.Disk.Number, envelope, before, after);
    }

    private void CheckAcknowledgement(SimulatedNode node, Envelope envelope, long index)
    {
        var term = envelope.Term.Value;
        var leaderDisk = Majority.DiskOf(envelope.To);
        VoteRule.OnResponseToLeader(node.Disk.Number, term, node.Disk.DurableHard);
        if (_elections.LeaderOf(term) != leaderDisk)
            return;
        var leader = LeaderOn(leaderDisk, term);
        Acknowledgement.OnAcknowledge(node.Disk.Number, term, index, node.Disk.Durable, leader is null ? null : at => TermAt(leader, at));
    }

    /// <summary>Returns the leader only if it still leads the term. The log of a former leader may have changed since.</summary>
    private SimulatedNode? LeaderOn(int disk, long term)
    {
        foreach (var node in Nodes)
        {
            if (node.Disk.Number == disk)
                return node.Role == RoleKind.Leader && node.Term.Value == term ? node : null;
        }

        return null;
    }

    /// <summary>Returns the term of the leader's entry at an index. Uses the committed log if the leader has compacted the entry.</summary>
    private long TermAt(SimulatedNode leader, long index) =>
        leader.TermAt(index) is { } term ? term.Value : index < leader.FirstIndex ? Committed.TermAt(index) : -1;

    private void CheckIsElected(SimulatedNode node, long term)
    {
        if (_elections.LeaderOf(term) != node.Disk.Number)
            throw new RuleViolationException(
                nameof(ElectionSafety), $"disk {node.Disk.Number} speaks as the leader of term {term}, and was not elected");
    }

    /// <summary>A configuration entry is submitted to a disk.</summary>
    private void OnConfigurationWritten(SimulatedNode node, Entry entry)
    {
        var configuration = _configurations.Read(entry);
        var (_, before) = ConfigurationBefore(node, entry.Index.Value);
        if (before is not null)
            ConfigurationRule.CheckSuccessor(entry.Id, before, configuration);

        // The first entry of a log may only repeat the bootstrap configuration, in place of a no-op.
        if (node.Role == RoleKind.Leader && entry.Term == node.Term && entry.Index.Value > 1)
            _appended.Add(entry.Id);
    }

    /// <summary>Runs at the end of a step, because a leader may append a configuration in the step that commits the previous one.</summary>
    private void CheckAppendedConfigurations(SimulatedNode node)
    {
        foreach (var at in _appended)
        {
            var (before, configuration) = ConfigurationBefore(node, at.Index.Value);
            var waitsFor = Math.Max(before, _noops[node.Disk.Number]);
            var id = new EntryId(new LogIndex(waitsFor), new Term(node.Disk.Written.TermAt(waitsFor)));
            var isCommitted = waitsFor <= _commitRule.Proven || (configuration is not null && _commitRule.IsOnQuorum(id, configuration));
            ConfigurationRule.OnAppend(at, id, isCommitted);
        }

        _appended.Clear();
    }

    /// <summary>Once no write is in flight, a member's active configuration must be the last one in its log.</summary>
    private void CheckActiveConfiguration(SimulatedNode node)
    {
        var disk = node.Disk;
        if (_records[disk.Number].InFlight || node.Configuration is null)
            return;

        // A joining member whose only configuration was truncated has none again. The host is not notified of that.
        if (disk.WrittenSnapshot is null && disk.Written.LastConfiguration == 0 && node.Replica!.Configuration is null)
            return;
        ConfigurationRule.CheckActive(
            disk.Number, node.ConfigurationIndex, disk.Written.LastConfiguration, disk.WrittenSnapshot?.ConfigurationIndex.Value ?? 0,
            disk.Written.LastIndex.Value);
    }

    private (long Index, Configuration? Configuration) ConfigurationBefore(SimulatedNode node, long index)
    {
        var log = node.Disk.Written;
        var before = log.ConfigurationBefore(index);
        return before > 0
            ? (before, _configurations.Find(new EntryId(new LogIndex(before), new Term(log.TermAt(before)))))
            : (node.Disk.WrittenSnapshot?.ConfigurationIndex.Value ?? 0, node.Disk.WrittenSnapshot?.Configuration);
    }
}
