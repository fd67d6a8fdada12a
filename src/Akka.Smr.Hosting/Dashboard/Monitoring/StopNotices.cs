using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Runtime;

namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>
/// Tells the other nodes when this one is stopped in order, and remembers their notices. A notice only changes the words for a member's
/// absence, and never a level or a tolerance, so it may get lost. Thread-safe.
/// </summary>
internal sealed class StopNotices : IExtension
{
    private const string ActorName = "smr-stop-notices";

    // Every Akka.NET node can read a string, so a node of an earlier version gets only a dead letter.
    private const string Stopping = "stopping";

    private static readonly TimeSpan MaxAbsence = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MaxStart = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMilliseconds(300);

    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _listener;

    // The time until which the absence of each host and port is expected.
    private readonly ConcurrentDictionary<string, TimeSpan> _expected = new(StringComparer.Ordinal);

    private StopNotices(ExtendedActorSystem system)
    {
        _system = system;
        _listener = system.SystemActorOf(Props.Create(() => new Listener(this)), ActorName);
        system.EventStream.Subscribe(_listener, typeof(AssociatedEvent));
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, ActorName, Announce);
    }

    private TimeSpan Now => _system.Scheduler.MonotonicClock;

    public static void Start(ActorSystem system) => PerSystem.Get(system, static system => new StopNotices(system));

    /// <summary>Returns the names of the members whose nodes were stopped in order a short while ago.</summary>
    public static List<string> Among(ActorSystem system, IEnumerable<GroupMember> members) =>
        system.TryGetExtension<StopNotices>(out var notices)
            ? [.. members.Where(member => notices.IsExpected(NodeAddress.Shorten(member.Address))).Select(static member => member.Name)]
            : [];

    private bool IsExpected(string node) => _expected.TryGetValue(node, out var until) && Now < until;

    private async Task<Done> Announce()
    {
        var isDowned = CoordinatedShutdown.Get(_system).ShutdownReason is CoordinatedShutdown.ClusterDowningReason;
        if (isDowned || !_system.TryGetExtension<Smr>(out var smr))
            return Done.Instance;
        var regions = IRegionEndpoints.Load();
        var hosted = smr.Groups.Where(static group => group.HasReplica);
        var groups = await Task.WhenAll(hosted.Select(group => NodesOf(smr, regions, group.Name))).ConfigureAwait(false);
        foreach (var node in groups.SelectMany(static nodes => nodes).Distinct())
        {
            if (Address.TryParse(node, out var address))
                _system.ActorSelection(new RootActorPath(address) / "system" / ActorName).Tell(Stopping, _listener);
        }

        return Done.Instance;
    }

    private async Task<IEnumerable<string>> NodesOf(Smr smr, IRegionEndpoints? regions, string group)
    {
        if (smr.Names.RegionOf(group) is not null)
            return regions?.NodesOf(_system, group)?.Select(static node => node.Address) ?? [];
        try
        {
            return (await smr.Status(group).WaitAsync(StatusTimeout).ConfigureAwait(false)).Members.Select(static member => member.Address);
        }
        catch (Exception failure) when (failure is TimeoutException or SmrRejectedException or InvalidOperationException)
        {
            return [];
        }
    }

    private void OnStopping(Address node)
    {
        foreach (var (expired, _) in _expected.Where(notice => notice.Value <= Now))
            _expected.TryRemove(expired, out _);
        _expected[NodeAddress.Shorten($"{node}")] = Now + MaxAbsence;
    }

    /// <summary>A new connection comes from the node's next process, whose failure the notice must not excuse.</summary>
    private void OnConnected(Address node)
    {
        var key = NodeAddress.Shorten($"{node}");
        if (_expected.TryGetValue(key, out var until) && until > Now + MaxStart)
            _expected[key] = Now + MaxStart;
    }

    private sealed class Listener(StopNotices notices) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Stopping)
                notices.OnStopping(Sender.Path.Address);
            else if (message is AssociatedEvent connection)
                notices.OnConnected(connection.RemoteAddress);
            else
                Unhandled(message);
        }
    }
}
