using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Model;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Backups;
using Akka.Smr.Node.Slots;
using Akka.Smr.Node.Validation;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Node;

/// <summary>A group that was started on this node, with or without a replica.</summary>
internal sealed class RunningGroup
{
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _guardian;
    private GroupSettings _requestedSettings;
    private IActorRef? _replica;
    private bool _claimsSlot;

    private RunningGroup(
        GroupSettings requested, GroupSettings resolved, StartedGroup description, IActorRef proxy, ExtendedActorSystem system,
        IActorRef guardian)
    {
        (_requestedSettings, _system, _guardian) = (requested, system, guardian);
        Description = description;
        Proxy = proxy;
        Client = new SmrClient(requested.Name, proxy, system)
        {
            BackupSettings = requested.Backup,
            LeaseMaxDrift = requested.Lease?.MaxDrift ?? requested.LeaseMaxDrift,
            ListedMembers = resolved.Members,
            ClusterRole = resolved.BootstrapExpect > 0 ? resolved.Role : null,
        };
    }

    /// <summary>The ref that users get.</summary>
    public IActorRef Proxy { get; }

    public SmrClient Client { get; }

    /// <summary>The public description of the group.</summary>
    public StartedGroup Description { get; private set; }

    /// <summary>
    /// Validates the settings and creates the actors. They are created directly under the system guardian, which restarts them, and on the
    /// calling thread, so that no caller has to wait for another actor.
    /// </summary>
    public static RunningGroup Start(Smr smr, GroupSettings requested, Props? stateMachine, Props? effects)
    {
        var system = smr.System;
        var guardian = smr.Guardian;
        var settings = Validated(system, requested, hostsReplica: stateMachine is not null);
        if (settings.Region.Length == 0)
            RestoreAudit.Of(system).OnStarted(RestoreTarget.Of(settings), settings.RestoreFrom, settings.RestoreAtTime);
        if (settings.Region.Length == 0 && stateMachine is not null)
            NewGroupCheck.Of(system).Declare(settings.Name, stateMachine);
        IActorRef? effectExecutor = null;

        // With slots, the node runs a replica only while it holds one.
        var claimsSlot = stateMachine is not null && settings.FollowMode == FollowMode.Slots;
        var replica = stateMachine is null || claimsSlot
            ? null
            : CreateReplica(system, ref settings, stateMachine, effects, out effectExecutor);
        if (claimsSlot)
            CheckSlotStorage(system, settings, stateMachine!);

        // If a member lacks a property that a host's code has, a deployment is under way.
        var ofProxy = stateMachine is null ? settings : settings with { StrictRequests = true };
        var proxy = system.SystemActorOf(
            GroupProxy.Props(ofProxy, replica).OnDispatcherOf(settings).WithMailbox(TracedMailbox.Id), GroupPaths.Proxy(settings.Name));
        guardian.Tell(new GroupStarted(settings, replica, proxy) { EffectExecutor = effectExecutor });
        var description = new StartedGroup(settings.Name, settings.NodeName, replica is not null);
        var group = new RunningGroup(requested, settings, description, proxy, system, guardian) { _replica = replica };
        if (claimsSlot)
        {
            group._claimsSlot = true;
            SlotKeeper.Start(system, settings, settings.BootstrapExpect, proxy, guardian, grant => Props.Create<GroupSlotHolder>(
                new GroupSlotHolder.Replica(group, grant.ApplyTo(requested), stateMachine!, effects)));
        }

        ArchiveScheduler.Start(smr, ArchiveSubject.OfGroup(group.Client), settings);
        BackupScheduler.Start(system, $"smr-backups-{settings.Name}", settings, group.Client.Backup);
        return group;
    }

    /// <summary>
    /// Starts a replica of a group that so far ran here only as a proxy. The proxy keeps running. The replica actor is created only once,
    /// because other nodes keep their refs to it. A replica that was stopped starts a new incarnation with its original state machine. This
    /// method is not thread-safe.
    /// </summary>
    public void StartReplica(GroupSettings requested, Props stateMachine, Props? effects)
    {
        if (Description.HasReplica)
            throw new InvalidOperationException($"A replica of the group \"{requested.Name}\" runs on this node already.");
        var settings = Validated(_system, requested, hostsReplica: true);
        if (_replica is null)
        {
            _replica = CreateReplica(_system, ref settings, stateMachine, effects, out var effectExecutor);
            _guardian.Tell(new GroupStarted(settings, _replica, Proxy) { EffectExecutor = effectExecutor });
        }
        else
        {
            _replica.Tell(new ReactivateReplica(PluginInstances.DeclareAndValidate(_system, settings)), ActorRefs.NoSender);
        }

        if (!_claimsSlot)
            _requestedSettings = requested;
        Description = new StartedGroup(settings.Name, settings.NodeName, true);
        Proxy.Tell(new ReplicaMoved(_replica, [.. settings.Members.Select(static member => member.Address)]), ActorRefs.NoSender);
    }

    /// <summary>Stops this node's replica, which is no longer a member, and keeps the proxy. The stored data remains.</summary>
    /// <param name="addresses">The addresses of the group's members.</param>
    /// <param name="isSuspension">See <see cref="DeactivateReplica.IsSuspension"/>.</param>
    public void StopReplica(IReadOnlyList<string> addresses, bool isSuspension = false)
    {
        Description = Description with { HasReplica = false };
        Proxy.Tell(new ReplicaMoved(null, addresses), ActorRefs.NoSender);
        _replica?.Tell(DeactivateReplica.Instance with { IsSuspension = isSuspension }, ActorRefs.NoSender);
    }

    /// <summary>Lets this node claim a slot of the region whose coordinator group this is. Throws if the settings are invalid.</summary>
    public void ClaimSlot(GroupSettings requested, int size, Func<SlotGrant, Props> createHolder) =>
        SlotKeeper.Start(_system, Validated(_system, requested, hostsReplica: true), size, Proxy, _guardian, createHolder);

    /// <summary>Tells this node's replica and proxy where the holders of the slots are.</summary>
    public void UpdateSlots(SlotMembers slots)
    {
        UpdateMembers(slots.Members);
        if (slots.Founders.Count > 0)
            _replica?.Tell(new ExpectedMembersKnown(slots.Founders), ActorRefs.NoSender);
        Proxy.UpdateMembers(slots.Addresses);
    }

    /// <summary>Sends the current member addresses to this node's replica.</summary>
    public void UpdateMembers(IReadOnlyList<MemberAddress> members) =>
        _replica?.Tell(new UpdateMemberAddresses(members), ActorRefs.NoSender);

    /// <summary>Sends a region's preference for the leader to this node's replica.</summary>
    public void PreferLeader(LeaderPreference preference) => _replica?.Tell(preference, ActorRefs.NoSender);

    /// <summary>Lets this node's replica of a shard take part in a bootstrap.</summary>
    public void AllowBootstrap() => _replica?.Tell(new AllowBootstrap(), ActorRefs.NoSender);

    /// <summary>Throws if the group was already started here in a way that conflicts with this request.</summary>
    public void ThrowIfConflicting(GroupSettings settings, Props? stateMachine)
    {
        if (stateMachine is null)
            return;
        if (!Description.HasReplica && !_claimsSlot)
            throw new InvalidOperationException(
                $"The group \"{settings.Name}\" runs on this node as a proxy, and a replica cannot be added later. "
                + $"Call Start before StartProxy.");
        if (!settings.IsSameAs(_requestedSettings))
            throw new InvalidOperationException(
                $"The group \"{settings.Name}\" runs on this node with other settings. "
                + $"A group is started once, and its settings apply until the actor system terminates.");
    }

    private static GroupSettings Validated(ExtendedActorSystem system, GroupSettings requested, bool hostsReplica)
    {
        var named = hostsReplica ? MemberNameStore.Complete(system, requested, isRegion: false) : requested;
        var settings = NodeSettingsResolver.Complete(system, named, hostsReplica);
        GroupSettingsValidator.Check(settings);
        ActorSystemValidator.Check(system, settings, hostsReplica);
        return settings;
    }

    /// <summary>Throws now for what would keep a replica from starting later.</summary>
    private static void CheckSlotStorage(ExtendedActorSystem system, GroupSettings settings, Props stateMachine)
    {
        PluginInstances.DeclareAndValidate(system, settings);
        if (stateMachine.Type.IsAssignableTo(typeof(TableStateMachine)))
            TableStorages.For(system, settings);
        ConfiguredActorTypes.Effects(settings);
    }

    private static IActorRef CreateReplica(
        ExtendedActorSystem system, ref GroupSettings settings, Props stateMachine, Props? effects, out IActorRef? effectExecutor)
    {
        JitWarmup.Start(system);
        if (settings is { FollowMode: FollowMode.Moves, Region.Length: 0 })
            FollowReports.Of(system).Report(settings.Name, new FollowStatus(FollowMode.Moves, settings.BootstrapExpect));
        settings = PluginInstances.DeclareAndValidate(system, settings);
        if (stateMachine.Type.IsAssignableTo(typeof(TableStateMachine)) && TableStorages.For(system, settings).ErasureWarning is { } why)
            system.Log.Warning("Group {0}: {1}", settings.Name, why);
        var workers = EffectWorkers.Of(effects).With(AggregateCallRoute.Of(system).Route);
        workers = workers with { Actor = workers.Actor ?? ConfiguredActorTypes.Effects(settings) };
        effectExecutor = system.SystemActorOf(
            EffectExecutor.Props(settings, workers).OnDispatcherOf(settings), GroupPaths.EffectExecutor(settings.Name));
        return system.SystemActorOf(
            ReplicaActor.Props(settings, stateMachine, effectExecutor).OnDispatcherOf(settings), GroupPaths.Replica(settings.Name));
    }
}
