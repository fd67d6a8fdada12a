using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Replicas;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Node;

/// <summary>A group as it runs on this node, with a replica or without.</summary>
internal sealed class RunningGroup
{
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _guardian;
    private GroupSettings _asked;
    private IActorRef? _replica;

    private RunningGroup(GroupSettings asked, StartedGroup description, IActorRef proxy, ExtendedActorSystem system, IActorRef guardian)
    {
        (_asked, _system, _guardian) = (asked, system, guardian);
        Description = description;
        Proxy = proxy;
        Client = new SmrClient(asked.Name, proxy, system);
    }

    /// <summary>The ref that users get.</summary>
    public IActorRef Proxy { get; }

    public SmrClient Client { get; }

    /// <summary>What users are told of it.</summary>
    public StartedGroup Description { get; private set; }

    /// <summary>
    /// Validates the settings and makes the actors: directly below the system guardian, which restarts them, and from this very
    /// thread, so that nobody has to wait for anybody.
    /// </summary>
    public static RunningGroup Start(ExtendedActorSystem system, GroupSettings asked, Props? stateMachine, Props? effects, IActorRef guardian)
    {
        var settings = Checked(system, asked, hostsReplica: stateMachine is not null);
        IActorRef? calls = null;
        var replica = stateMachine is null ? null : MakeReplica(system, ref settings, stateMachine, effects, out calls);
        var proxy = system.SystemActorOf(GroupProxy.Props(settings, replica).OnThreadsOf(settings).WithMailbox(TracedMailbox.Id), GroupPaths.Proxy(settings.Name));
        guardian.Tell(new GroupStarted(settings, replica, proxy) { Calls = calls });
        return new RunningGroup(asked, new StartedGroup(settings.Name, settings.NodeName, replica is not null), proxy, system, guardian) { _replica = replica };
    }

    /// <summary>
    /// Has a replica of a group that has run here as a proxy; the proxy goes on. The actor is made once, for other nodes keep their refs to it: when the
    /// replica was ended and comes back, it begins another life, with the state machine that it was made with. One caller at a time.
    /// </summary>
    public void BeginReplica(GroupSettings asked, Props stateMachine, Props? effects)
    {
        if (Description.HasReplica)
            throw new InvalidOperationException($"A replica of the group \"{asked.Name}\" runs on this node already.");
        var settings = Checked(_system, asked, hostsReplica: true);
        if (_replica is null)
        {
            _replica = MakeReplica(_system, ref settings, stateMachine, effects, out var calls);
            _guardian.Tell(new GroupStarted(settings, _replica, Proxy) { Calls = calls });
        }
        else
        {
            _replica.Tell(new ReactivateReplica(PluginInstances.Give(_system, settings)), ActorRefs.NoSender);
        }

        (_asked, Description) = (asked, Description with { HasReplica = true });
        Proxy.Tell(new ReplicaMoved(_replica, [.. settings.Members.Select(static member => member.Address)]), ActorRefs.NoSender);
    }

    /// <summary>Ends this node's replica, which its group counts no more, and leaves the proxy. What it has stored stays.</summary>
    /// <param name="addresses">Where the group's members are.</param>
    public void EndReplica(IReadOnlyList<string> addresses)
    {
        Description = Description with { HasReplica = false };
        Proxy.Tell(new ReplicaMoved(null, addresses), ActorRefs.NoSender);
        _replica?.Tell(DeactivateReplica.Instance, ActorRefs.NoSender);
    }

    /// <summary>Tells this node's replica where the members are now.</summary>
    public void Relist(IReadOnlyList<MemberAddress> members) => _replica?.Tell(new UpdateMemberAddresses(members), ActorRefs.NoSender);

    /// <summary>Throws if the group was started here in another way than is asked for now.</summary>
    public void MustFit(GroupSettings settings, Props? stateMachine)
    {
        if (stateMachine is null)
            return;
        if (!Description.HasReplica)
            throw new InvalidOperationException($"The group \"{settings.Name}\" runs on this node as a proxy: start it with its state machine first, or not at all.");
        if (!settings.IsSameAs(_asked))
            throw new InvalidOperationException($"The group \"{settings.Name}\" runs on this node with other settings. It is started once, with the settings that hold until the actor system ends.");
    }

    private static GroupSettings Checked(ExtendedActorSystem system, GroupSettings asked, bool hostsReplica)
    {
        var settings = NodeSettingsResolver.Complete(system, asked, hostsReplica);
        GroupSettingsValidator.Check(settings);
        ActorSystemValidator.Check(system, settings, hostsReplica);
        return settings;
    }

    private static IActorRef MakeReplica(ExtendedActorSystem system, ref GroupSettings settings, Props stateMachine, Props? effects, out IActorRef? calls)
    {
        JitWarmup.Begin(system);
        settings = PluginInstances.Give(system, settings);
        calls = (effects ?? ConfiguredActorTypes.Effects(settings)) is { } worker
            ? system.SystemActorOf(EffectExecutor.Props(settings, worker).OnThreadsOf(settings), GroupPaths.Calls(settings.Name))
            : null;
        return system.SystemActorOf(ReplicaActor.Props(settings, stateMachine, calls).OnThreadsOf(settings), GroupPaths.Replica(settings.Name));
    }
}
