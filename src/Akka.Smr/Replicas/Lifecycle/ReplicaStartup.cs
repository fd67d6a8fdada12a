using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// Starts an incarnation: reads the journal, and executes the verdicts of <see cref="StartupRules"/>. If the storage is empty, a
/// <see cref="GroupSearch"/> continues.
/// </summary>
internal sealed class ReplicaStartup
{
    private readonly ReplicaContext _host;
    private readonly IActorRef _journal;
    private readonly StorageOwners _owners;
    private readonly RestoreCheck _restoreCheck;
    private readonly Action<StartupResult> _onStarted;
    private readonly Action<ReplicaFault, string> _fail;
    private readonly TimeSpan _startedAt;
    private IReadOnlyList<MemberAddress>? _expected;
    private StorageInspection? _inspection;
    private GroupSearch? _search;

    /// <param name="host">The state that outlives the incarnation.</param>
    /// <param name="number">The incarnation number.</param>
    /// <param name="expected">The members that bootstrap the group, if cluster membership determines them.</param>
    /// <param name="onStarted">Called with the result when the incarnation can start.</param>
    /// <param name="fail">Called with the fault if it cannot start.</param>
    public ReplicaStartup(
        ReplicaContext host,
        long number,
        IReadOnlyList<MemberAddress>? expected,
        Action<StartupResult> onStarted,
        Action<ReplicaFault, string> fail)
    {
        _host = host;
        _restoreCheck = new RestoreCheck(host);
        _expected = expected;
        _onStarted = onStarted;
        _fail = fail;
        _startedAt = host.Clock;
        _journal = host.Context.Watch(
            host.Context.ActorOnSameDispatcher(JournalActor.Props(host.Settings, host.Acknowledged), $"{ChildNames.Journal}-{number}"));
        _owners = new StorageOwners(host, number);
    }

    /// <summary>True if the storage was empty and the replica is looking for its group.</summary>
    public bool IsBootstrapping => _search is not null;

    /// <inheritdoc cref="JournalFailed.IsUnavailable" />
    public bool IsStorageUnavailable { get; private set; }

    /// <summary>The member's identity, once the journal has been read.</summary>
    public Identity Self { get; private set; }

    /// <summary>The name of the current stage, for status reports.</summary>
    public string Stage => IsBootstrapping ? RoleNames.Founding : RoleNames.Recovering;

    /// <summary>Handles a start-up message. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case JournalCorrupt damaged when _host.Sender.Equals(_journal):
                _host.IsRepairable = damaged.IsRepairable;
                _fail(ReplicaFault.StorageDamaged, damaged.Detail);
                return true;
            case JournalFailed failed when _host.Sender.Equals(_journal):
                IsStorageUnavailable = failed.IsUnavailable;
                if (!failed.IsUnavailable)
                    _host.JournalReadTime ??= _host.Clock - _startedAt;
                _fail(failed.Fault, failed.Detail);
                return true;
            case JournalRecovered found when _host.Sender.Equals(_journal):
                OnRecovered(found);
                return true;
            default:
                return _search?.Receive(message) ?? _inspection?.Receive(message) ?? false;
        }
    }

    /// <summary>Sets the members that bootstrap the group, as determined by cluster membership.</summary>
    public void Expect(IReadOnlyList<MemberAddress> members)
    {
        _expected = members;
        _search?.Expect(members);
    }

    private void OnRecovered(JournalRecovered found)
    {
        _host.JournalReadTime = _host.Clock - _startedAt;
        Self = new Identity(_host.Member, found.Storage);
        _host.Acknowledged = new AcknowledgedRecord(found.Storage, found.State?.LastRecord ?? 0);
        if (_host.IsFollowed || (found.State is not null && _host.SiteSettings.IsEnabled))
            StoredRoles.Of(_host.Context.System).KeepIn(_host.Settings);
        _inspection = new StorageInspection(_host, found, _owners, () => Advance(found), detail => _fail(ReplicaFault.DiskFault, detail));
        Advance(found);
    }

    private void Advance(JournalRecovered found)
    {
        var verdict = StartupRules.Decide(_inspection!.Facts);
        if (verdict.Step == StartupStep.Refuse)
            _fail(ReplicaFault.DiskFault, verdict.Reason!);
        else if (!_inspection.TryStart(verdict.Step))
            Open(found, hasGroup: verdict.Step == StartupStep.Run);
    }

    private void Open(JournalRecovered found, bool hasGroup)
    {
        _host.Replacement = found.Replacement;
        _host.IsRefilling = found.Replacement is not null || found.State?.Promises is { IsRepairing: true };
        var blank = new StartupResult(Self, default, RecoveredState.Blank(), _journal, found.RecordsActor, _owners)
        {
            Direct = found.Direct,
        };
        if (!hasGroup)
        {
            // The search may wait for a rollout, which a stale fault would halt. A failed restore stays reported while it is retried.
            if (_host.Health.Fault == ReplicaFault.DiskFault && _host.Settings.RestoreFrom.Length == 0)
                _host.Health.Recover();
            _search = new GroupSearch(_host, blank, _inspection!, _restoreCheck, Complete);
            _search.Start(_expected);
            return;
        }

        var group = found.State is null ? found.Replacement!.Group : found.Group!.Value;
        _host.Announce(
            LogLevel.InfoLevel, $"member {_host.Settings.NodeName} has read its journal.", $"It has {found.Records} records of {group}.");
        Complete(blank with
        {
            Group = group,
            State = found.State ?? blank.State,
            IsBootstrapDurable = true,
            RecoveryFence = found.RecoveryFence,
            MayBeClone = found.MayBeClone,
        });
    }

    private void Complete(StartupResult result)
    {
        _host.ReportToNode(PartState.Data, []);
        _restoreCheck.WarnIfIgnored(result.Group);
        _onStarted(result);
    }
}
