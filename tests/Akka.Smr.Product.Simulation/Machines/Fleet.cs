using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Product.Simulation.Machines;

/// <summary>The machines of a run. It starts and stops them, and fails the run if a replica stops without a reason.</summary>
internal sealed class Fleet(ProductRun run)
{
    public const string East = "east";
    public const string West = "west";
    public const string Third = "third";

    private readonly List<Host> _machines = [];
    private readonly Dictionary<Host, Installation> _installations = [];

    /// <summary>The servers and clients that are in use.</summary>
    public List<Host> Hosts { get; } = [];

    public IReadOnlyList<Host> Machines => _machines;

    public string Primary { get; set; } = East;

    public string Standby => Primary == East ? West : East;

    public List<Host> Primaries => Servers(Primary);

    /// <summary>The primary's servers that are no witnesses.</summary>
    public List<Host> FullPrimaries => Primaries.FindAll(host => !this[host].IsWitness);

    public List<Host> Standbys => Servers(Standby);

    public Host Client => Hosts.First(host => host.IsClient && host.Site == Primary);

    /// <summary>The lease settings that the operator wants on all nodes.</summary>
    public LeaseChoice Lease { get; set; } = new(run.Plan.Layout.HasLease ? "t1" : null, 7);

    /// <summary>True until the first node is released. Only until then do new machines hold the feature level.</summary>
    public bool AllHoldLevel { get; set; } = run.Plan.Layout.IsHeld;

    public Installation this[Host host] => _installations[host];

    public List<Host> Servers(string site) => Hosts.FindAll(host => host.Site == site && !host.IsClient);

    public List<Host> At(string site) => _machines.FindAll(host => host.Site == site);

    public string AddressOf(Host host) => $"akka.tcp://sim@{host.Name}:{this[host].Port}";

    public void Build()
    {
        foreach (var (site, size) in new[] { (East, run.Plan.Layout.East), (West, run.Plan.Layout.West) })
        {
            for (var number = 1; number <= size; number++)
                Hosts.Add(Add($"{site[0]}{number}", site));
            if (size > 0)
                Hosts.Add(Add($"{site[0]}c", site, isClient: true));
        }

        if (Lease.ThirdSite is { } third)
            Add(third, Third);
        run.World.Database.Primary.StandbyLag = run.Plan.Layout.HasDatabaseStandby ? TimeSpan.FromSeconds(2) : null;
        Start(_machines);
        run.Cluster?.Tick();
    }

    /// <summary>Adds a machine without starting it.</summary>
    public Host Add(string name, string site, bool isClient = false, Host? cloneOf = null)
    {
        var database = run.Plan.Layout.Follows == FollowMode.Slots ? ConfigurationFactory.ParseString(SharedDatabase.Settings) : null;
        var host = new Host(run.World.AddNode(name, database), site, isClient)
        {
            IsClone = cloneOf is not null,
            Release = Hosts.FirstOrDefault()?.Release ?? 0,
        };
        _machines.Add(host);
        var (layout, position) = (run.Plan.Layout, At(site).IndexOf(cloneOf ?? host));
        _installations[host] = new Installation(cloneOf?.Name ?? name, Lease)
        {
            IsSuspect = host.IsClone,
            HoldsLevel = AllHoldLevel,
            IsWitness = layout.HasWitness && position == 2 && (site == East ? layout.East : layout.West) > position,
            Zone = layout.HasZones ? $"zone{position % 3}" : "",
        };
        ResetLatency(host);
        return host;
    }

    /// <summary>Adds a server to the lists of a site, without starting it.</summary>
    public Host AddServer(string site)
    {
        Hosts.Add(Add($"{site[0]}{_machines.Count}", site));
        return Hosts[^1];
    }

    /// <summary>Starts nodes. A running process is killed first.</summary>
    public void Start(params IEnumerable<Host> hosts)
    {
        foreach (var host in hosts)
        {
            run.Note($"start {host}");
            this[host].IsStopped = false;
            host.Starts++;
            var setup = run.Workloads.Values.Select(workload => workload.Setup(host)).OfType<ActorSystemSetup>().SingleOrDefault();
            host.Node.Install(NodeConfiguration.Of(run, host), setup ?? ActorSystemSetup.Empty);
            var system = host.Node.Restart();
            var listener = system.ActorOf(Props.Create<FaultListener>(this, host));
            system.EventStream.Subscribe(listener, typeof(SmrReplicaFaulted));
            system.EventStream.Subscribe(listener, typeof(ThisActorSystemQuarantinedEvent));
            run.Cluster?.Join(host);
            _ = host.Smr;
            foreach (var workload in host.Site == Third ? [] : run.Workloads.Values.ToList())
                workload.Start(host);
        }
    }

    /// <summary>Cuts the power of nodes until <see cref="Start"/>.</summary>
    public void Stop(params IEnumerable<Host> hosts)
    {
        foreach (var host in hosts)
        {
            run.Note($"stop {host}");
            this[host].IsStopped = true;
            host.Node.Crash();
        }
    }

    /// <summary>Shuts a node down gracefully, and waits for that.</summary>
    public void ShutDown(Host host)
    {
        run.Note($"shut down {host}");
        this[host].IsStopped = true;
        if (host.IsRunning)
        {
            host.Node.Leave();
            run.Wait(15, () => !host.IsRunning);
        }

        host.Node.Kill();
    }

    public void Wipe(params IEnumerable<Host> hosts)
    {
        foreach (var host in hosts)
        {
            Stop(host);
            run.Note($"wipe {host}");
            host.Node.Disk.Wipe();
            (this[host].IsSuspect, this[host].WipedAt) = (false, run.World.Now);
        }
    }

    public Links Between(IEnumerable<Host> some, IEnumerable<Host> others) =>
        run.World.Network.Across([.. some.Select(static host => host.Name)], [.. others.Select(static host => host.Name)]);

    public void ResetLatency(Host host)
    {
        Between([host], _machines).Delay(Latency.Between(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(40)));
        Between([host], At(host.Site)).Delay(Latency.LongTail(TimeSpan.FromMicroseconds(200), TimeSpan.FromMilliseconds(1)));
    }

    private void Judge(Host host, SmrReplicaFaulted fault)
    {
        var isExplained = fault.Kind switch
        {
            // Another copy repairs a wrong one, so only this report shows it.
            ReplicaFault.DiskFault when fault.Detail.Contains("The rows differ", StringComparison.Ordinal) => this[host].IsSuspect,
            ReplicaFault.NotAMember or ReplicaFault.DiskFault or ReplicaFault.Quarantined => true,
            ReplicaFault.Fenced or ReplicaFault.Superseded => run.Forks.Count > 0,
            ReplicaFault.RestoreFailed when this[host].RestoreFrom.Length > 0 && host.Smr.Site.Role == SiteRole.Standby => true,
            ReplicaFault.StorageDamaged when host.Node.Disk.IsDamaged => true,
            ReplicaFault.StorageDamaged when fault.Detail.EndsWith(FailoverTexts.LostMember, StringComparison.Ordinal) =>
                run.World.Database.Primary.Timeline > 1,
            ReplicaFault.InvariantBroken => false,
            ReplicaFault.MachineFailed when fault.Detail.Contains(Faults.DiskFaults.ReadError, StringComparison.Ordinal) => true,
            _ => this[host].IsSuspect,
        };
        run.Count($"replica fault {fault.Kind}");
        if (!isExplained)
            run.Fail($"unexpected {fault.Kind}", $"{fault.Group} on {host}: {fault.Detail}");
    }

    /// <summary>
    /// Acts as the supervisor that the deployment guide requires. Akka.Remote also quarantines a restarted process without a fault, if it
    /// handles a handshake of the previous process last.
    /// </summary>
    private void RestartQuarantined(Host host, int starts) => run.After(7, () =>
    {
        if (host.IsRunning && host.Starts == starts && !this[host].IsStopped)
        {
            run.Count("restart of a quarantined process");
            Start(host);
        }
    });

    private sealed class FaultListener(Fleet fleet, Host host) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is SmrReplicaFaulted fault)
                fleet.Judge(host, fault);
            else
                fleet.RestartQuarantined(host, host.Starts);
        }
    }
}
