using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Tracks which replicas are members of the group, in particular this one. Raft sends nothing to a removed member, so it would never learn
/// of its removal. The remaining members therefore notify it when the removal is committed, and again whenever it requests a vote or, as a
/// learner, sends a hello.
/// </summary>
internal sealed class MembershipStatus(IReplicaIncarnation life, StartupResult beginning, DuplicateGroupDetector otherGroups, LeaderFailureDetector leaderWatch)
{
    private const string Unknown = "The group exists and does not know this disk. Add the member, or add it again if its storage was lost.";
    private const string IsRemoved = "The group's configuration no longer includes this member: it was removed. Stop its node, or add the member again.";

    private readonly ReplicaContext _host = life.Host;
    private readonly List<Member> _parting = [];
    private readonly SnapshotMeta? _founding = beginning.Founding;
    private bool _isFoundingDurable = beginning.IsFoundingDurable;
    private Raft.Membership.Configuration? _configuration;
    private LogIndex _removedAt;
    private bool _isToBeJudged;

    /// <summary>The log index of the active configuration.</summary>
    public LogIndex ConfiguredAt { get; private set; }

    private bool IsLearner => life.Core.Configuration is { } configuration && IsNamed(configuration) && configuration.Find(life.Self) is { IsVoter: false };

    public void ConfigurationInForce(Raft.Membership.Configuration configuration, LogIndex since)
    {
        _host.Book.Learn(configuration);
        otherGroups.WatchOut(configuration);
        if (life.Core.Leader == life.Self)
            Part(configuration);
        else
            _parting.Clear();
        (_configuration, ConfiguredAt, _isToBeJudged) = (configuration, since, true);
        LookForLeaderLater();
        _host.Publish(new SmrMembershipChanged(_host.Settings.Name, StatusReports.Of(configuration)));
    }

    /// <summary>
    /// Checks this replica's membership after recovery. The stored configuration may be the last that it ever receives, so it is treated as
    /// committed.
    /// </summary>
    public void JudgeRecovered()
    {
        if (life.HasEnded)
            return;
        _isToBeJudged = false;
        if (life.Core.Configuration is { } configuration && IsNamed(configuration))
            return;
        var whose = beginning.Residents.Whose;
        Report(WasNamed(beginning.State) ? IsRemoved : whose is null ? Unknown : $"{Unknown} {whose}");
    }

    /// <summary>
    /// Updates this replica's membership. As in the core, being added takes effect immediately. A removal takes effect when it is
    /// committed.
    /// </summary>
    public void Judge()
    {
        if (!_isToBeJudged || life.HasEnded || life.Core.Configuration is not { } configuration)
            return;
        var isCommitted = ConfiguredAt <= life.Core.CommitIndex;
        _isToBeJudged = !isCommitted;
        if (IsNamed(configuration))
        {
            if (_host.Health.Fault == ReplicaFault.NotAMember)
                _host.Health.Recover();
        }
        else if (isCommitted && _host.Health.Fault == ReplicaFault.None)
        {
            Report(IsRemoved);
        }

        if (isCommitted)
            TellParting(configuration);
    }

    /// <summary>
    /// Records that the group's initial snapshot is stored. Announcing the bootstrap earlier could lead to a second bootstrap after a
    /// crash.
    /// </summary>
    public void FoundingIsDurable() => _isFoundingDurable = true;

    /// <summary>Replies to a hello with what its sender needs to know about the group.</summary>
    public void Answer(BootstrapHello introduction)
    {
        if (_host.Sender.IsNobody() || introduction.Self.Identity == life.Self)
            return;
        life.Heard(introduction.Self.Identity);

        // The sender of a hello has no contact with a leader and may never request votes, so wake the quiesced group.
        if (life.Core.IsAsleep)
            life.Step(Input.PeerHint(introduction.Self.Identity.Member, PeerHintKind.Back));
        if (introduction.Group == life.Core.Group && TellIfRemoved(introduction.Self.Identity))
            return;
        if (_founding is { } founding && founding.Configuration.Find(introduction.Self.Identity) is not null)
        {
            if (_isFoundingDurable)
                _host.Sender.Tell(new BootstrapCompleted(_host.Settings.Name, founding), _host.Me);
            return;
        }

        if (life.Core.Configuration is not null)
            _host.Sender.Tell(new GroupExists(_host.Settings.Name, life.Core.Group, LogIndex.Zero), _host.Me);
    }

    /// <summary>Creates this replica's hello.</summary>
    public BootstrapHello Introduce() => new(_host.Settings.Name, _host.LineOf(life.Self) with { Kind = life.Core.Kind }, MayFound: false, life.Core.Group);

    /// <summary>
    /// A learner never requests votes. If it has no contact with a leader, it sends a hello instead, and members reply if it has been
    /// removed.
    /// </summary>
    public void LookForLeader()
    {
        if (IsLearner && !life.Core.IsAsleep && _host.Clock - leaderWatch.HeardAt >= _host.Settings.Raft.ElectionTimeoutMax)
        {
            foreach (var member in life.Core.Configuration!.Members)
            {
                if (member.Identity != life.Self)
                    _host.Book.Tell(member.Identity, Introduce(), _host.Me);
            }
        }

        LookForLeaderLater();
    }

    /// <summary>Notifies the sender of a vote request if it has been removed.</summary>
    public void TellIfRemoved(Envelope envelope)
    {
        if (envelope.Body is PreVote or RequestVote)
            TellIfRemoved(envelope.From);
    }

    /// <summary>
    /// Handles a member's report of a configuration that excludes this replica. The report is ignored unless it is newer than the local
    /// configuration, because a later configuration may include this replica again.
    /// </summary>
    public void HearOfRemoval(GroupExists exists)
    {
        if (exists.Without <= ConfiguredAt || exists.Group != life.Core.Group || life.Core.Configuration is not { } configuration)
            return;
        if (configuration.Find(_host.Book.MemberAt(_host.Sender.Path.Address)) is null)
        {
            _host.Metrics.Drop("stranger");
            return;
        }

        _removedAt = exists.Without;
        if (_host.Health.Fault == ReplicaFault.None)
            Report(IsRemoved);
    }

    private void Report(string detail) => _host.Health.Report(ReplicaFault.NotAMember, detail, isRunning: true);

    /// <summary>
    /// Returns true if any stored configuration includes this replica. A new member first receives the configurations from before it was
    /// added, and those do not mean that it was removed.
    /// </summary>
    private bool WasNamed(RecoveredState recovered) =>
        recovered.Snapshot?.Configuration.Find(life.Self) is not null
        || recovered.Entries.Any(entry => entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span)?.Find(life.Self) is not null);

    // An older configuration that is replayed on the way to the current one does not revoke a removal.
    private bool IsNamed(Raft.Membership.Configuration configuration) => ConfiguredAt >= _removedAt && configuration.Find(life.Self) is not null;

    /// <summary>On the leader, records the members that the next configuration removes.</summary>
    private void Part(Raft.Membership.Configuration next)
    {
        foreach (var member in _configuration is { } present ? present.Members : [])
        {
            if (member.Identity != life.Self && next.Find(member.Identity) is null)
                _parting.Add(member);
        }
    }

    private void TellParting(Raft.Membership.Configuration configuration)
    {
        foreach (var member in _parting)
        {
            // A member with the same name and new storage is at the same address, and must not get this notice.
            if (!configuration.Members.ToArray().Any(stays => stays.Id == member.Id))
                _host.Book.Tell(member.Identity, new GroupExists(_host.Settings.Name, life.Core.Group, ConfiguredAt), _host.Me);
        }

        _parting.Clear();
    }

    private void LookForLeaderLater()
    {
        var look = ReplicaSignals.LookForLeader.Instance;
        if (IsLearner && !_host.Timers.IsTimerActive(look))
            _host.Timers.StartSingleTimer(look, look, _host.Settings.Raft.ElectionTimeoutMax);
    }

    /// <summary>Notifies a replica if the committed configuration excludes it, and returns true in that case.</summary>
    private bool TellIfRemoved(Identity member)
    {
        if (life.HasEnded || life.Core.Configuration is not { } configuration || ConfiguredAt > life.Core.CommitIndex || configuration.Find(member) is not null)
            return false;
        _host.Sender.Tell(new GroupExists(_host.Settings.Name, life.Core.Group, ConfiguredAt), _host.Me);
        return true;
    }
}
