using Akka.Event;
using Akka.Smr.Model.Health;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Monitoring;

/// <summary>
/// Logs the changes that an operator needs to follow a group: its leader, its majority, its members, and members that do not respond. It
/// compares the core's state with what was last logged, and sets no timers.
/// </summary>
internal sealed class ReplicaLog(IReplicaIncarnation incarnation, MembershipStatus membership)
{
    private readonly ReplicaContext _host = incarnation.Host;

    // On the leader: the members that are not live, each with the time since when, and whether that was logged.
    private readonly Dictionary<Identity, (TimeSpan Since, bool IsLogged)> _silent = [];
    private (Identity Member, long Term) _leader;
    private TimeSpan? _leaderlessSince;
    private bool _isMajorityLost;
    private int? _commitQuorum;
    private Raft.Membership.Configuration? _configuration;

    /// <summary>An election normally ends well within this time, even after a split vote.</summary>
    private TimeSpan MajorityLostAfter => 2 * _host.Settings.Raft.ElectionTimeoutMax;

    /// <summary>Lists the members by name, as in "n1, n2, n4 (learner)".</summary>
    public static string Describe(Raft.Membership.Configuration configuration) => string.Join(
        ", ",
        StatusReports.Of(configuration).OrderBy(static member => member.Name, StringComparer.Ordinal)
            .Select(static member => member.Kind == MemberKinds.Voter ? member.Name : $"{member.Name} ({member.Kind})"));

    /// <summary>Logs what has changed. Called after each step of the core.</summary>
    public void Check()
    {
        var core = incarnation.Core;
        if (!ReferenceEquals(core.Configuration, _configuration))
            CheckMembers(core);
        if (core.Leader == Identity.None)
        {
            CheckMajority(core);
            return;
        }

        if ((core.Leader, core.Term.Value) != _leader || _isMajorityLost)
            OnLeader(core);
        _leaderlessSince = null;
    }

    /// <summary>On the leader, logs the members that have stopped or resumed responding. Called when the core's timer has fired.</summary>
    public void CheckFollowers()
    {
        var core = incarnation.Core;
        if (incarnation.HasEnded || core is not { Role: RoleKind.Leader, Configuration: { } configuration })
        {
            _silent.Clear();
            _host.Metrics.UnreachableMembers = 0;
            return;
        }

        var unreachable = 0;
        foreach (var member in configuration.Members)
            unreachable += IsUnreachable(core, member) ? 1 : 0;
        _host.Metrics.UnreachableMembers = unreachable;
    }

    private bool IsUnreachable(RaftReplica core, Member member)
    {
        if (core.IsLive(member.Identity))
        {
            if (_silent.Remove(member.Identity, out var ended) && ended.IsLogged)
                _host.Announce(LogLevel.InfoLevel, $"member {MemberNames.NameOf(member)} responds again.");
            return false;
        }

        if (!_silent.TryGetValue(member.Identity, out var silence))
            _silent[member.Identity] = silence = (_host.Clock, false);
        if (silence.IsLogged || _host.Clock - silence.Since < _host.Settings.Raft.ElectionTimeoutMax)
            return silence.IsLogged;
        _silent[member.Identity] = (silence.Since, true);
        _host.Announce(LogLevel.WarningLevel, $"member {MemberNames.NameOf(member)} does not respond to the leader.");
        return true;
    }

    private void OnLeader(RaftReplica core)
    {
        var name = _host.Peers.NameOf(core.Leader.Member);
        var term = $"The term is {core.Term.Value}.";
        if (_isMajorityLost)
        {
            var seconds = (long)(_host.Clock - _leaderlessSince!.Value).TotalSeconds;
            _host.Announce(LogLevel.InfoLevel, $"a majority is reachable again, and {name} is the leader.", $"{term} It took {seconds} s.");
        }
        else
        {
            var previous = _leader.Member == Identity.None ? "" : $" The previous leader was {_host.Peers.NameOf(_leader.Member.Member)}.";
            _host.Announce(LogLevel.InfoLevel, $"{name} is the leader.", term + previous);
        }

        (_leader, _isMajorityLost) = ((core.Leader, core.Term.Value), false);
        _silent.Clear();
        _host.Metrics.UnreachableMembers = 0;
    }

    // A voter without a leader starts a pre-vote at each election timeout, so this is called often enough.
    private void CheckMajority(RaftReplica core)
    {
        if (_isMajorityLost)
            return;
        if (_host.Health.Fault != ReplicaFault.None || core.Configuration?.Find(incarnation.Self) is not { IsVoter: true })
        {
            _leaderlessSince = null;
            return;
        }

        _leaderlessSince ??= _host.Clock;
        if (_host.Clock - _leaderlessSince < MajorityLostAfter)
            return;
        _isMajorityLost = true;
        var needed = core.Configuration.HasCommitQuorum ? "an election quorum" : "a majority";
        _host.Announce(
            LogLevel.WarningLevel,
            $"{_host.Settings.NodeName} has no leader, because it cannot reach {needed} of the voters. Commands cannot be committed "
            + "through this node until it can. Start the members that are down, or repair the network.",
            $"The members are {Describe(core.Configuration)}.");
    }

    // These change without a step of the core, so the gauge reads them when it is observed.
    private IEnumerable<string> WarningsOf(ReplicaHealth health)
    {
        if (health.SnapshotFault is not null)
            yield return "snapshot";
        if (health.WorkFault is not null)
            yield return "scheduled_work";
        if (health.SerializationLoss is not null)
            yield return "serialization";
        if (health.UpgradeWarning is not null)
            yield return "upgrade";
        if (health.HasOutdatedMembers || _host.SiteVersionWarning is not null)
            yield return "version";
        if (health.HasCopyWarning)
            yield return "copy";
        if (health.PackageWarning is not null)
            yield return "package";
        if (health.PartialTransactions is not null)
            yield return "partial_transactions";
        if (health.WarningOf(WarningKinds.Restore) is not null)
            yield return "restore";
    }

    private void CheckMembers(RaftReplica core)
    {
        if (core.Configuration is not { } next)
            return;
        if (_configuration is { } previous)
        {
            // Only the committed result of a change is logged, not its intermediate steps.
            if (next is { IsJoint: true } or { Intent: not null } || membership.ConfiguredAt > core.CommitIndex)
                return;
            var (before, after) = (Describe(previous), Describe(next));
            if (before != after)
                _host.Log.Write(
                    _host.RoutineLevel, "Group {0}: the members are now {1}. They were {2}.", _host.Settings.Name, after, before);
        }

        CheckCommitQuorum(next);
        _configuration = next;
        var health = _host.Health;
        _host.Metrics.Warnings = () => WarningsOf(health);
        _host.Metrics.Voters = next.Members.ToArray().Count(static member => member.IsVoter);
    }

    /// <summary>An operator who has only edited the setting would otherwise misjudge which failures the group survives.</summary>
    private void CheckCommitQuorum(Raft.Membership.Configuration configuration)
    {
        if (configuration.CommitQuorum == _commitQuorum || configuration.Find(incarnation.Self) is null)
            return;
        _commitQuorum = configuration.CommitQuorum;
        if (_commitQuorum == _host.Settings.CommitQuorum)
            return;
        _host.Announce(
            LogLevel.WarningLevel,
            $"its commit quorum is {_commitQuorum}, but commit-quorum is {_host.Settings.CommitQuorum} on this node; 0 means a majority. "
            + "The setting applies only to a bootstrap or restore. Adjust it, or call SmrClient.ChangeCommitQuorum.");
    }
}
