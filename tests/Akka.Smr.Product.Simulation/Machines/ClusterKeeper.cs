using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Machines;

/// <summary>
/// Does what Cluster Bootstrap, the split brain resolver and a process supervisor do: it joins the nodes to one Akka.Cluster, downs those
/// that stay unreachable, and restarts those that were downed.
/// </summary>
internal sealed class ClusterKeeper(ProductRun run)
{
    private const double IntervalSeconds = 0.5;

    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(1.5);

    private readonly HashSet<(Host Host, int Starts)> _joined = [];
    private readonly HashSet<(Host Host, int Starts)> _downed = [];
    private readonly HashSet<(Host Host, int Starts)> _shuttingDown = [];
    private readonly Dictionary<UniqueAddress, TimeSpan> _unreachableSince = [];

    // The nodes that are in the cluster, and are not shutting down.
    private List<Host> Members => run.Fleet.Hosts.FindAll(host => host.Node.State != NodeState.Down && !run.Fleet[host].IsStopped
        && _joined.Contains((host, host.Starts)) && !_downed.Contains((host, host.Starts)));

    /// <summary>Joins a node through a running member. It forms a new cluster if no member is left.</summary>
    public void Join(Host host)
    {
        var members = Members;
        if (members.Count == 0)
            _joined.Add((host, host.Starts));
        if ((members.Count == 0 ? host : members.FindLast(static member => member.IsRunning)) is { } seed)
            ClusterOf(host).Join(ClusterOf(seed).SelfAddress);
    }

    /// <summary>Downs a node. It learns of that as soon as it runs, as the minority of a partition does from its own resolver.</summary>
    public void Down(Host host, Host by)
    {
        ClusterOf(by).Down(ClusterOf(host).SelfAddress);
        _downed.Add((host, host.Starts));
        if (host.IsRunning)
            ShutDown(host);
    }

    /// <summary>Describes a node that is not up, or that may still be downed; null if there is none.</summary>
    public string? FindUnsettled() => run.Hosts.Except(Members.Where(static host => host.IsRunning
        && ClusterOf(host) is { SelfMember.Status: MemberStatus.Up, State.Unreachable.Count: 0 })).FirstOrDefault() is { } unsettled
        ? $"{unsettled} is {unsettled.Node.State}, and sees {string.Join(", ", ClusterOf(unsettled).State.Members)}."
        : null;

    public void Tick()
    {
        foreach (var host in run.Fleet.Hosts.FindAll(host => host.IsRunning && !run.Fleet[host].IsStopped))
        {
            var cluster = ClusterOf(host);
            var isMember = !cluster.IsTerminated && cluster.SelfMember.Status is not (MemberStatus.Down or MemberStatus.Removed);
            if (_downed.Contains((host, host.Starts)))
                ShutDown(host);
            else if (isMember)
                _joined.Add((host, host.Starts));
            else if (!_joined.Contains((host, host.Starts)))
                Join(host);
            else if (cluster.IsTerminated || cluster.State.Members.Count > 0)
                ShutDown(host);
        }

        if (Members.FindAll(static host => host.IsRunning).MinBy(static host => ClusterOf(host).State.Unreachable.Count) is { } observer)
            Resolve(observer);
        RestartStranded();
        run.After(IntervalSeconds, Tick);
    }

    private static Cluster.Cluster ClusterOf(Host host) => Cluster.Cluster.Get(host.System);

    private void Resolve(Host observer)
    {
        var state = ClusterOf(observer).State;
        var unreachable = state.Unreachable.Where(static member => member.Status != MemberStatus.Down).Order().ToList();
        foreach (var reachable in _unreachableSince.Keys.Except(unreachable.Select(static member => member.UniqueAddress)).ToList())
            _unreachableSince.Remove(reachable);
        foreach (var member in unreachable)
        {
            if (_unreachableSince.TryAdd(member.UniqueAddress, run.World.Now)
                || run.World.Now - _unreachableSince[member.UniqueAddress] < StableAfter)
                continue;
            run.Note($"{observer} downs {member.Address}");
            if (Members.Find(host => ClusterOf(host).SelfUniqueAddress.Equals(member.UniqueAddress)) is { } live)
                Down(live, observer);
            else
                ClusterOf(observer).Down(member.Address);
        }
    }

    /// <summary>Restarts the nodes whose liveness fails because the cluster does not know them.</summary>
    private void RestartStranded()
    {
        foreach (var host in Members.FindAll(static host => host.IsRunning && IsStranded(host)))
        {
            run.Note($"The liveness probe restarts {host}, which no member of the cluster knows.");
            run.Count("node that stays Joining");
            ShutDown(host);
        }

        static bool IsStranded(Host host) => host.System.TryGetExtension<Smr>(out var smr)
            && smr.Outages.OfJoining is not null && smr.Outages.JudgeLiveness().NeedsRestart;
    }

    private void ShutDown(Host host)
    {
        var starts = host.Starts;
        _downed.Add((host, starts));
        if (!_shuttingDown.Add((host, starts)))
            return;
        run.Note($"{host} was downed");
        run.Count("downed node");
        host.Node.Leave(CoordinatedShutdown.ClusterDowningReason.Instance);
        run.After(IntervalSeconds, RestartOnceDown);

        void RestartOnceDown()
        {
            if (host.Starts != starts || run.Fleet[host].IsStopped)
                return;
            if (host.Node.State == NodeState.Down)
                run.Fleet.Start(host);
            else
                run.After(IntervalSeconds, RestartOnceDown);
        }
    }
}
