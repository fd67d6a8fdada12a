using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Clients;

/// <summary>The state and services that the parts of a <see cref="GroupProxy"/> share. Only the proxy's actor may use them.</summary>
internal sealed class ProxyContext
{
    private readonly Func<int, int> _random;

    public ProxyContext(
        IActorContext actor, GroupSettings settings, IActorRef? localReplica, Func<string, IActorRef?>? resolve, Func<int, int>? random)
    {
        (Actor, Settings) = (actor, settings);
        Lease = SiteContext.Of(actor.System).LeaseFor(settings.Owner);
        Metrics = SmrMetrics.ForProxy(settings.Name, settings.NodeName);
        Encoder = new RequestEncoder(settings, actor);
        SiteGate = new SiteGate(actor.System, settings);
        _random = random ?? RandomSource.For(actor.System, $"proxy of {settings.Name}").Next;
        Routing = new ProxyRouting(settings, actor, localReplica, resolve ?? ReplicaRefs.In(actor.System, settings.Name));
        Seen = SeenStamp.Of(actor.System);
        Budget = RetryBudget.Of(actor.System);
        Memory = MemoryDefaults.Current.HasDefaultQueue(settings) ? NodeHeap.Of(actor.System).Budget : null;
        Description = new GroupDescriptionCache(settings, Routing, NewBackoff(), Budget, UserJson.Of(Serialization).BoundNameOf);
        Shutdown = new ProxyShutdown(settings, Self, ArchiveContext.Of(actor.System));
        ShardName = new ShardNameCheck(settings, Routing, actor.System.Log);
        Session = new ProxySession(settings.Sessions.WindowCommands);
        Order = new CommandOrder(RandomSource.For(actor.System, $"sender of {settings.Name}").NextLong());
        Shedder = new LoadShedder(settings);
    }

    public IActorContext Actor { get; }

    public GroupSettings Settings { get; }

    /// <summary>Null if the group needs no site lease.</summary>
    public SiteLease? Lease { get; }

    public GroupMetrics Metrics { get; }

    public RequestEncoder Encoder { get; }

    public SiteGate SiteGate { get; }

    public HostedTypes Hosted => HostedTypes.Of(Actor.System);

    public ProxyRouting Routing { get; }

    public SeenStamp Seen { get; }

    public RetryBudget Budget { get; }

    /// <summary>Null if the settings limit the pending requests.</summary>
    public MemoryBudget? Memory { get; }

    public GroupDescriptionCache Description { get; }

    public ProxyShutdown Shutdown { get; }

    public ShardNameCheck ShardName { get; }

    public ProxySession Session { get; }

    public CommandOrder Order { get; }

    public LoadShedder Shedder { get; }

    public CommandWindow Window { get; } = new();

    public InflightTable Inflight { get; } = new();

    public IActorRef Self => Actor.Self;

    public IActorRef Sender => Actor.Sender;

    public Akka.Serialization.Serialization Serialization => Actor.System.Serialization;

    public TimeSpan Now => Actor.System.Scheduler.MonotonicClock;

    public TimeSpan PreciseNow => Actor.System.Scheduler.HighResMonotonicClock;

    public Backoff NewBackoff() => new(Settings.RetryInterval / 16, Settings.RetryInterval, _random);
}
