using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Monitoring;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// Finds the group of a replica with empty storage, or bootstraps it with the <see cref="BootstrapProtocol"/>. It asks
/// <see cref="StartupRules"/> again before each round of hellos.
/// </summary>
/// <param name="host">The replica.</param>
/// <param name="blank">The result without a group.</param>
/// <param name="storage">The facts about the storage.</param>
/// <param name="restoreCheck">The check of the restore settings.</param>
/// <param name="onFound">Called with the result.</param>
internal sealed class GroupSearch(
    ReplicaContext host, StartupResult blank, StorageInspection storage, RestoreCheck restoreCheck, Action<StartupResult> onFound)
{
    private static readonly TimeSpan WarnAfter = TimeSpan.FromMinutes(1);

    // A new node learns from the cluster that its group exists, a moment before a member answers it.
    private static readonly TimeSpan FindWithin = TimeSpan.FromSeconds(10);

    private readonly ClusterObservations _cluster = ClusterObservations.Of(host.Context.System);
    private readonly RestoreTarget _part = RestoreTarget.Of(host.Settings);
    private readonly HelloSender _hellos = new(host);
    private readonly NewGroupProbe _probe = new(host);
    private readonly FoundingGate _gate = new(host, blank.Self);
    private readonly string? _earlierUse = StartupRules.DescribeEarlierUse(storage.Facts);

    private readonly BootstrapProtocol _bootstrap = new(host.Settings, host.MemberEntryOf(blank.Self), isAllowed: false)
    {
        FindMisplacedRestore = restoreCheck.FindObstacle,
    };

    // The members at a site get its permission to bootstrap at different moments. Until this time, none reports a fault for the lack of it.
    private readonly TimeSpan _quietUntil = host.IsFollowed ? host.Clock + host.SiteSettings.Timeout : TimeSpan.Zero;

    private readonly Lazy<string?> _mistake = new(() => UntestedJournals.Describe(host.Context.System, host.Settings)
        ?? NewGroupCheck.Of(host.Context.System).FindMistake(host.Settings.Owner, host.Context));

    private TimeSpan? _warnAt = host.Settings.IsShard ? null : host.Clock + WarnAfter;
    private StartupVerdict _verdict = new(StartupStep.Join);
    private bool _hasSeenGroup;
    private TimeSpan? _refuseAt;

    private bool Joins => host.Settings.Bootstrap == BootstrapMode.Join;

    /// <summary>
    /// True if older nodes fill <c>bootstrap-expect</c>, or may do so once they are up. The storage must be unused, or be a database that
    /// several other members share.
    /// </summary>
    private bool IsSpare => host.Settings.BootstrapExpect > 0 && _bootstrap.Peers.Count() == _bootstrap.Expected.Count
        && (_earlierUse is null || (storage.Facts.Owners is { Count: > 1 } owners && !owners.Contains(host.Settings.NodeName)));

    private IEnumerable<Address> UnconfirmedNodes =>
        host.AllUpNodes.Where(node => node.ToString() != host.Address && !_cluster.HasDenied(_part, node));

    // A region's coordinator group is bootstrapped empty, and then takes its plan from the backup.
    private bool RestoresRegion => _part.IsRegion && RestoreAudit.Of(host.Context.System).FileOf(_part).Length > 0;

    /// <summary>The mistake in the application that forbids an empty start. A region has it checked by its coordinator group.</summary>
    private string? Mistake => host.Settings.IsShard || _bootstrap.IsRestoreExpected || RestoresRegion ? null : _mistake.Value;

    // A node that joins an existing group has empty storage too.
    private string? MistakeOfFounders => _bootstrap is { MayBootstrap: true, AreAllEmpty: true } ? Mistake : null;

    /// <summary>Starts the search, with the expected members if cluster membership has determined them.</summary>
    public void Start(IReadOnlyList<MemberAddress>? expected)
    {
        Expect(expected ?? []);
        if (_verdict.Step == StartupStep.WaitForSite)
            host.ReportWaiting();
        RunRound();
    }

    /// <inheritdoc cref="BootstrapProtocol.Expect" />
    public void Expect(IReadOnlyList<MemberAddress> members)
    {
        _bootstrap.Expect(members);
        Decide();
    }

    /// <summary>Handles a message of the search. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        var group = host.Settings.Name;
        switch (message)
        {
            case Signal.ResendHello:
                Decide();
                if (_verdict.Step != StartupStep.Follow)
                    ReportObstacle();
                RunRound();
                return true;
            case FetchedEntries { Kind: FetchAnswer.Described } found when host.Site.HasCopies:
                if (!restoreCheck.RefusesToCopy(found.Group))
                    Complete(blank with { Group = found.Group });
                return true;
            case BootstrapHello hello when hello.GroupName == group:
                _bootstrap.OnHello(hello);
                _hellos.OnHello(_bootstrap, hello.Self.Id);
                TryBootstrap();
                return true;
            case NodeInventory inventory:
                _probe.OnInventory(inventory);
                return true;
            case Raft.Messages.Envelope:
                // The sender already runs the group.
                _hasSeenGroup = true;
                Report();
                _hellos.AnswerIfPostponed(_bootstrap);
                return false;
            case GetIdentity request when request.GroupName == group:
                host.Sender.Tell(_bootstrap.CreateHello(), host.Me);
                return true;
            case BootstrapCompleted founded when founded.GroupName == group
                && _bootstrap.Accepts(founded.Founding.Configuration, host.Sender.Path.Address.ToString()):
                Complete(founded.Founding);
                return true;
            case GroupExists { IsMember: true } exists when exists.GroupName == group:
                Complete(blank with { Group = exists.Group, IsInvited = true });
                return true;
            case GroupExists exists when exists.GroupName == group:
                CompleteAsOutsider(exists.Group);
                return true;
            default:
                return false;
        }
    }

    private void Decide()
    {
        // These facts take a pass over all replicas of the node, and matter only for this setting.
        var needsEvidence = Joins && host.Settings.Region.Length == 0;
        var isRestoreExpected = _bootstrap.IsRestoreExpected || RestoresRegion;
        _verdict = StartupRules.Decide(storage.Facts with
        {
            HasSeenGroup = _hasSeenGroup,
            IsRestoreExpected = isRestoreExpected,
            HasExistedInCluster = !host.Settings.IsShard && _cluster.HasExisted(_part),
            LacksDenials = UnconfirmedNodes.Any(),
            HasAdmittedMember = needsEvidence && host.LocalReplicas.HasAdmittedMember,
            IsConfirmedNew = needsEvidence && _probe.IsConfirmed(_bootstrap),
        });

        // The protocol itself refuses a restore setting that is wrong or differs, and names it.
        _bootstrap.IsAllowed = _verdict.Step == StartupStep.Bootstrap
            && (isRestoreExpected || _gate.MayOffer() || restoreCheck.FindObstacle() is not null);
        _refuseAt = _verdict.Step == StartupStep.WaitForMembers ? _refuseAt ?? host.Clock + FindWithin : null;
        Report();
    }

    private void Report() => host.ReportToNode(
        _earlierUse is null && !_hasSeenGroup && _refuseAt is null ? PartState.Empty : PartState.Outside,
        [.. _bootstrap.Expected.Select(static member => member.Address)],
        wait: host.Clock >= _refuseAt ? _verdict.Reason : DescribeWait());

    private void RunRound()
    {
        if (_verdict.Step == StartupStep.RunExternal && host.Settings.ExternalOrder is { Group: var group })
        {
            Complete(blank with { Group = group, State = RecoveredState.Founded(ExternalLog.Founding(host, group)) });
        }
        else if (_verdict.Step == StartupStep.Follow)
        {
            AskPrimary();
        }
        else
        {
            if (_verdict.Step == StartupStep.ProbeMembers)
                _probe.Ask(_bootstrap);
            host.Timers.StartSingleTimer(Signal.ResendHello, _hellos.SendRound(_bootstrap));
            TryBootstrap();
        }
    }

    /// <summary>Only the primary site bootstraps a group. A standby learns the group's id from it.</summary>
    private void AskPrimary()
    {
        restoreCheck.OnAskingPrimary();
        var problem = host.Health.Fault == ReplicaFault.RestoreFailed ? host.Health.Detail : "It has not found the group at the primary.";
        host.ReportToSite(host.ProgressOf(default) with { IsCopying = true, Problem = problem });
        if (host.Site.HasCopies)
            SourceSelector.ProbePrimary(host, blank.Self, asksAll: true);
        host.Timers.StartSingleTimer(Signal.ResendHello, host.SiteSettings.HeartbeatInterval);
    }

    private void TryBootstrap()
    {
        // A node that has learned of a promotion sends its hello to those that are still standbys.
        if (_verdict.Step is StartupStep.WaitForSite or StartupStep.Follow)
            return;
        var before = _bootstrap.BlockingReason;
        var founded = _bootstrap.TryBootstrap(host.Random.NextGuid);
        if (founded is not null && (Mistake is not null || !_gate.TryClaim()))
            return;
        if (founded is not null && host.Settings.RestoreFrom.Length > 0)
            Restore(new FoundingOrder(founded.Group, founded.Configuration, host.Settings.RestoreRevision));
        else if (founded is not null)
            Complete(founded);
        else if (_bootstrap is { BlockingReason: { } obstacle, IsRestoreExpected: true } && host.Clock >= _quietUntil)
            host.Health.Report(ReplicaFault.RestoreFailed, $"The group can't be restored: {obstacle}");
        else if (_bootstrap is { BlockingReason: { } reason, IsRestoreExpected: false } && reason != before)
            host.Log.Warning("Group {0} can't be bootstrapped: {1}", host.Settings.Name, reason);
    }

    private void Complete(SnapshotMeta founded)
    {
        host.Log.Write(
            host.RoutineLevel, "Group {0} was bootstrapped as {1} with the members {2}.",
            host.Settings.Name, founded.Group, ReplicaLog.Describe(founded.Configuration));
        Complete(blank with { Group = founded.Group, State = RecoveredState.Founded(founded) });
    }

    /// <summary>Starts with empty storage in an existing group, and waits to be contacted by the leader.</summary>
    private void CompleteAsOutsider(GroupId group)
    {
        if (IsSpare || host.MovesMembers)
        {
            Complete(blank with { Group = group, IsSpare = true });
            return;
        }

        // A member that is configured to join may share a database with the other members.
        var earlierUse = Joins ? null : _earlierUse;
        var isAddedByRegion = host.Settings.IsShard || (host.Settings.IsCoordinator && host.Settings.FollowCluster);
        host.Log.Write(
            isAddedByRegion ? LogLevel.DebugLevel : LogLevel.WarningLevel,
            "Group {0} exists as {1} and has no member with this storage id. Member {2} is inactive until it is added as a new member. "
            + "If its storage was lost, add it again under the same name. {3} {4}",
            host.Settings.Name, group, host.Settings.NodeName, RecoveryAdvice.Text, earlierUse ?? "");
        Complete(blank with { Group = group, EarlierUse = earlierUse });
    }

    private void Restore(FoundingOrder order) => Complete(
        blank with { Group = order.Group, Restore = order with { OldestMember = _bootstrap.OldestMemberOf(order.Configuration) } });

    private void Complete(StartupResult result)
    {
        host.Timers.Cancel(Signal.ResendHello);
        onFound(result);
    }

    /// <summary>Reports why no group is bootstrapped, after a round has found none.</summary>
    private void ReportObstacle()
    {
        if (_verdict is { Step: StartupStep.WaitForSite, Reason: { } obstacle } && host.Clock >= _quietUntil)
        {
            host.Health.Report(ReplicaFault.NotAMember, obstacle, isRunning: true);
        }
        else if (_earlierUse is not null && !IsSpare)
        {
            host.Health.Report(
                ReplicaFault.NotAMember,
                "Cannot bootstrap a new group in storage that was already used by this group. "
                + $"{_earlierUse} The old data may be the group's last copy. To discard it, delete this group's records, snapshots and "
                + "table files.");
        }
        else if (_bootstrap.BlockingReason is null && _gate.FindObstacle(_verdict.Step, _bootstrap.AreAllEmpty) is { } refusal)
        {
            host.Health.Report(ReplicaFault.NotAMember, refusal);
        }
        else if (MistakeOfFounders is { } mistake)
        {
            host.Health.Report(ReplicaFault.NotAMember, $"The new {_part} is not bootstrapped. {mistake}");
        }
        else if (host.Clock >= _refuseAt)
        {
            host.Health.Report(ReplicaFault.NotAMember, _verdict.Reason!);
        }
        else if (host.Clock >= _warnAt && DescribeWait() is { } wait)
        {
            _warnAt = null;
            host.Log.Warning("Group {0} is not bootstrapped yet. {1} That is normal during a rolling update.", host.Settings.Name, wait);
        }
    }

    /// <summary>Names the awaited nodes and the setting; null if the search waits for something else.</summary>
    private string? DescribeWait()
    {
        var settings = host.Settings;
        if (settings.IsShard || _verdict.Step is StartupStep.Follow or StartupStep.WaitForSite or StartupStep.WaitForMembers)
            return null;
        if (_earlierUse is not null && !IsSpare)
            return _earlierUse;
        if (MistakeOfFounders is not null)
            return "It waits for corrected code or settings.";
        if (host.UpNodes.Count < settings.BootstrapExpect)
            return BootstrapWait.ForMoreNodes(settings, host.UpNodes);
        if (_verdict.Step == StartupStep.WaitForCluster)
            return BootstrapWait.ForDenials(settings, UnconfirmedNodes);

        // A node that is to be added to a group waits for an operator.
        if (Joins && !host.LocalReplicas.HasAdmittedMember)
            return null;
        var awaited = _bootstrap.Awaited.Intersect(_bootstrap.Peers).Select(static member => member.Name)
            .Concat(_verdict.Step == StartupStep.ProbeMembers ? _probe.Unconfirmed(_bootstrap) : []).ToList();
        return awaited.Count == 0 ? null : BootstrapWait.ForMembers(settings, awaited, Joins || _bootstrap.HasAbstainingPeer);
    }

    private enum Signal
    {
        ResendHello,
    }
}
