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
/// Who the group counts among its members, this replica above all. Who is removed is not told so by the protocol, which sends nothing to
/// those who are out: so those who stay tell it, when it is done, and whenever it asks for their votes or, as a learner, whether it is
/// known still.
/// </summary>
internal sealed class MembershipStatus(IReplicaIncarnation life, StartupResult beginning, DuplicateGroupDetector otherGroups, LeaderFailureDetector leaderWatch)
{
    private const string Unknown = "The group exists and does not know this disk: add the member, anew if its disk was lost.";
    private const string IsRemoved = "The group's configuration does not name this member any more: it was removed. Stop its node, or add the member again.";

    private readonly ReplicaContext _host = life.Host;
    private readonly List<Member> _parting = [];
    private readonly SnapshotMeta? _founding = beginning.Founding;
    private bool _isFoundingDurable = beginning.IsFoundingDurable;
    private Raft.Membership.Configuration? _configuration;
    private LogIndex _removedAt;
    private bool _isToBeJudged;

    /// <summary>Since which entry the configuration in force is.</summary>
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

    /// <summary>What is on disk when a life begins may be all that this replica will ever hear, so it counts as if it were committed.</summary>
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

    /// <summary>Being named counts at once, as it does for the core; no longer being named does when it is committed.</summary>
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

    /// <summary>The founding of this group is on this disk. Told of earlier, it would be a second founding after a crash.</summary>
    public void FoundingIsDurable() => _isFoundingDurable = true;

    /// <summary>Somebody says who it is, and is told what it needs to know of the group.</summary>
    public void Answer(BootstrapHello introduction)
    {
        if (_host.Sender.IsNobody() || introduction.Self.Identity == life.Self)
            return;
        life.Heard(introduction.Self.Identity);

        // Whoever introduces itself hears no leader, and may be one who never asks for votes.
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

    /// <summary>Says who this replica is.</summary>
    public BootstrapHello Introduce() => new(_host.Settings.Name, _host.LineOf(life.Self) with { Kind = life.Core.Kind }, MayFound: false, life.Core.Group);

    /// <summary>A learner never asks for votes. One that hears no leader introduces itself instead, and who does not know it any more says so.</summary>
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

    /// <summary>Somebody asks for a vote whom the group may not know any more.</summary>
    public void TellIfRemoved(Envelope envelope)
    {
        if (envelope.Body is PreVote or RequestVote)
            TellIfRemoved(envelope.From);
    }

    /// <summary>A member says which configuration does not name this replica. A later one may: whatever is older than what is known here is void.</summary>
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

    /// <summary>Whoever is on its way to the configuration that adds it reads those before it, and was not removed by them.</summary>
    private bool WasNamed(RecoveredState recovered) =>
        recovered.Snapshot?.Configuration.Find(life.Self) is not null
        || recovered.Entries.Any(entry => entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span)?.Find(life.Self) is not null);

    // An older configuration, which is read again on the way to the present one, says nothing against a removal.
    private bool IsNamed(Raft.Membership.Configuration configuration) => ConfiguredAt >= _removedAt && configuration.Find(life.Self) is not null;

    /// <summary>A leader remembers whom its next configuration leaves out.</summary>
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
            // A new disk under the old name is at the same place, and no concern of this.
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

    /// <summary>Tells somebody of this group that it is out, and whether it is, by what is committed here.</summary>
    private bool TellIfRemoved(Identity member)
    {
        if (life.HasEnded || life.Core.Configuration is not { } configuration || ConfiguredAt > life.Core.CommitIndex || configuration.Find(member) is not null)
            return false;
        _host.Sender.Tell(new GroupExists(_host.Settings.Name, life.Core.Group, ConfiguredAt), _host.Me);
        return true;
    }
}
