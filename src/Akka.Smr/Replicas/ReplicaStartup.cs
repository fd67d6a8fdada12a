using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>
/// Starts an incarnation by recovering from storage. If the storage is empty, the replica finds its group or bootstraps one with the
/// expected members; see <see cref="BootstrapProtocol"/>.
/// </summary>
internal sealed class ReplicaStartup
{
    private readonly ReplicaContext _host;
    private readonly IActorRef _journal;
    private readonly StorageOwnerCheck _residents;
    private readonly Action<StartupResult> _begin;
    private readonly Action<ReplicaFault, string> _fail;
    private IReadOnlyList<MemberAddress>? _expected;
    private BootstrapProtocol? _founding;
    private Identity _self;
    private IActorRef _recorder = ActorRefs.Nobody;

    /// <param name="host">The state that outlives the incarnation.</param>
    /// <param name="number">The incarnation number.</param>
    /// <param name="expected">The members that bootstrap the group, if cluster membership determines them.</param>
    /// <param name="begin">Called with the result when the incarnation can start.</param>
    /// <param name="fail">Called with the fault if it cannot start.</param>
    public ReplicaStartup(ReplicaContext host, long number, IReadOnlyList<MemberAddress>? expected, Action<StartupResult> begin, Action<ReplicaFault, string> fail)
    {
        _host = host;
        _expected = expected;
        _begin = begin;
        _fail = fail;
        _journal = host.Context.Watch(host.Context.ActorBeside(JournalActor.Props(host.Settings), $"{ReplicaActor.JournalName}-{number}"));
        _residents = StorageOwnerCheck.Begin(host, number);
    }

    /// <summary>True if the storage was empty and the replica is looking for its group.</summary>
    public bool IsFounding => _founding is not null;

    /// <summary>The name of the current stage, for status reports.</summary>
    public string Stage => IsFounding ? "Founding" : "Recovering";

    /// <summary>Handles a start-up message. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case JournalDamaged damaged when _host.Sender.Equals(_journal):
                _fail(ReplicaFault.StorageDamaged, damaged.Detail);
                return true;
            case JournalFailed failed when _host.Sender.Equals(_journal):
                _fail(ReplicaFault.DiskFault, failed.Detail);
                return true;
            default:
                return _founding is { } founding ? Found(message, founding) : Recover(message);
        }
    }

    /// <summary>Sets the members that bootstrap the group, as determined by cluster membership.</summary>
    public void Expect(IReadOnlyList<MemberAddress> members)
    {
        _expected = members;
        _founding?.Expect(members);
    }

    private bool Recover(object message)
    {
        switch (message)
        {
            case JournalRecovered found when _host.Sender.Equals(_journal):
                Recovered(found);
                return true;
            case ResidentsFound found when _residents.IsFrom(_host.Sender):
                _residents.Know(found.Names);
                BeginFounding();
                return true;
            case ResidentsUnknown unknown when _residents.IsFrom(_host.Sender):
                _fail(ReplicaFault.DiskFault, unknown.Detail);
                return true;
            default:
                return false;
        }
    }

    private bool Found(object message, BootstrapProtocol founding)
    {
        var group = _host.Settings.Name;
        switch (message)
        {
            case ReplicaSignals.IntroduceAgain:
                RefuseToFound();
                Introduce(founding);
                return true;
            case BootstrapHello introduction when introduction.GroupName == group:
                founding.Hear(introduction);
                TryFound(founding);
                return true;
            case GetIdentity question when question.GroupName == group:
                _host.Sender.Tell(founding.Introduce(), _host.Me);
                return true;
            case BootstrapCompleted founded when founded.GroupName == group && founded.Founding.Configuration.Find(founding.Self.Identity) is not null:
                Begin(founding, founded.Founding);
                return true;
            case GroupExists exists when exists.GroupName == group:
                BeginBlank(founding, exists.Group);
                return true;
            default:
                return false;
        }
    }

    private void Recovered(JournalRecovered found)
    {
        _self = new Identity(_host.Member, found.Storage);
        _recorder = found.Recorder;
        if (found is not { State: { } state, Group: { } group })
        {
            _residents.Find();
            return;
        }

        _host.Log.Info("Group {0}: member {1} recovered {2} records of {3}.", _host.Settings.Name, _host.Settings.NodeName, found.Records, group);
        _begin(new StartupResult(_self, group, state, _journal, _recorder, _residents) { IsFoundingDurable = true });
    }

    private void BeginFounding()
    {
        _founding = new BootstrapProtocol(_host.Settings, _host.LineOf(_self), _residents.IsFree);
        if (_expected is not null)
            _founding.Expect(_expected);
        Introduce(_founding);
    }

    private void Introduce(BootstrapProtocol founding)
    {
        foreach (var peer in founding.Peers)
            MessageBatcher.Of(_host.Context.System).Tell(_host.Book.RefAt(peer), founding.Introduce(), _host.Me);
        var again = ReplicaSignals.IntroduceAgain.Instance;
        _host.Timers.StartSingleTimer(again, again, _host.Settings.IntroductionInterval);
        TryFound(founding);
    }

    private void TryFound(BootstrapProtocol founding)
    {
        var before = founding.Hindrance;
        if (founding.TryFound(_host.Chance.NextGuid) is { } founded)
            Begin(founding, founded);
        else if (founding.Hindrance is { } hindrance && hindrance != before)
            _host.Log.Warning("Group {0} can't be bootstrapped: {1}", _host.Settings.Name, hindrance);
    }

    private void Begin(BootstrapProtocol founding, SnapshotMeta founded)
    {
        _host.Log.Info("Group {0} was bootstrapped as {1} with the configuration {2}.", _host.Settings.Name, founded.Group, founded.Configuration);
        Begin(founding, founded.Group, RecoveredState.Founded(founded));
    }

    /// <summary>Starts with empty storage in an existing group, and waits to be contacted by the leader.</summary>
    private void BeginBlank(BootstrapProtocol founding, GroupId group)
    {
        if (_host.Settings.Bootstrap == BootstrapMode.Join)
            _residents.AreExpected();
        _host.Log.Warning(
            "Group {0} exists as {1} and does not know this disk. Member {2} is inactive until it is added as a new member. If its storage was lost, add it again under the same name. {3}",
            _host.Settings.Name, group, _host.Settings.NodeName, _residents.Whose ?? "");
        Begin(founding, group, RecoveredState.Blank());
    }

    private void Begin(BootstrapProtocol founding, GroupId group, RecoveredState state)
    {
        _host.Timers.Cancel(ReplicaSignals.IntroduceAgain.Instance);
        _begin(new StartupResult(founding.Self.Identity, group, state, _journal, _recorder, _residents));
    }

    /// <summary>Reports a fault if no group was found and the storage's earlier use forbids bootstrapping one.</summary>
    private void RefuseToFound()
    {
        if (_residents.Whose is { } whose)
            _host.Health.Report(ReplicaFault.NotAMember, $"Cannot bootstrap a new group in storage that was already used by this group. {whose} To discard the old data, wipe the journal and the snapshots.");
    }
}
