using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Workloads;

namespace Akka.Smr.Product.Simulation.Runner;

/// <summary>The state of one run. Actions are scripts that advance its world, while clients and faults run inside the loop.</summary>
internal sealed class ProductRun : IRun
{
    private readonly Action<string>? _log;
    private readonly SeededRandom _ticks;
    private TimeSpan _hurriesUntil;
    private TimeSpan _forksAhead;

    public ProductRun(Plan plan, SimulatedWorld world, string folder, Action<string>? log)
    {
        (Plan, World, Folder, _log, _ticks) = (plan, world, folder, log, world.RandomOf("ticks"));
        Result = new RunResult(plan);
        (Fleet, Faults, Admin, Health) = (new Fleet(this), new FaultInjector(this), new Administrator(this), new HealthWatch(this));
        Logs = new DroppedLogs(this);
        Cluster = plan.Layout.IsInCluster ? new ClusterKeeper(this) : null;
        Workloads[ProbeWorkload.Group] = Probe = new ProbeWorkload(this);
        foreach (var name in plan.Workloads)
        {
            Workloads[name] = WorkloadCatalog.All.Concat([WorkloadCatalog.Validators, WorkloadCatalog.Fares])
                .FirstOrDefault(one => one.Name == name).Create?.Invoke(this)
                ?? throw new FormatException($"There is no workload '{name}'.");
        }

        world.Network.Repeated = frame => RepeatedCommands.AddRange(RepeatedCommand.In(frame));
        world.Trace.Logged = (node, text) =>
        {
            if (log is not null && !text.Contains("/endpointManager", StringComparison.Ordinal))
                Note($"  {node} {text}");
            LogCheck.Verify(this, node, text);
        };
    }

    public Plan Plan { get; }

    public SimulatedWorld World { get; }

    /// <summary>A folder for backups, which is deleted after the run.</summary>
    public string Folder { get; }

    public RunResult Result { get; }

    public Fleet Fleet { get; }

    /// <summary>Null unless the members follow an Akka.Cluster.</summary>
    public ClusterKeeper? Cluster { get; }

    public FaultInjector Faults { get; }

    public Administrator Admin { get; }

    public HealthWatch Health { get; }

    public DroppedLogs Logs { get; }

    public ProbeWorkload Probe { get; }

    public OrderedDictionary<string, IWorkload> Workloads { get; } = [];

    public List<Part> Parts => [.. Workloads.Values.SelectMany(static workload => workload.Parts).Distinct()];

    public List<string> Groups => [.. Parts.Where(static part => !part.IsRegion).Select(static part => part.Name)];

    public List<string> Regions => [.. Parts.Where(static part => part.IsRegion).Select(static part => part.Name)];

    public List<Fork> Forks { get; } = [];

    IReadOnlyList<Fork> IRun.Forks => Forks;

    public List<RepeatedCommand> RepeatedCommands { get; } = [];

    public IReadOnlyList<Host> Hosts => Fleet.Hosts;

    public string Primary => Fleet.Primary;

    public bool BeginsHeld => Plan.Layout.IsHeld;

    public bool HasSkewedClocks => Faults.HasSkewedClocks;

    public bool IsFailingOver => World.Now < FailoverEndsAt;

    public TimeSpan FailoverEndsAt { get; set; }

    public int Release { get; set; }

    /// <summary>The latest backup that can be restored; null for none.</summary>
    public TakenBackup? Backup { get; set; }

    /// <summary>True while the clients start no operations.</summary>
    public bool IsIdle { get; set; }

    /// <summary>True once the workloads' checks have ended, because a mistake is about to destroy their data.</summary>
    public bool IsDestroyed { get; set; }

    public Host? Pick(SeededRandom random)
    {
        var site = Plan.Layout.HasStandby && random.Chance(0.1) ? Fleet.Standby : Primary;
        return Fleet.Hosts.FindAll(host => host.IsRunning && host.Site == site) is [_, ..] running ? random.Pick(running) : null;
    }

    public T Choose<T>(string name, params T[] values)
    {
        var value = World.RandomOf($"choice {name}").Pick(values);
        Result.Choices[name] = $"{value}";
        return value;
    }

    public void Count(string outcome) => Result.Counts[outcome] = Result.Counts.GetValueOrDefault(outcome) + 1;

    public void Note(string text) => _log?.Invoke($"{World.Now.TotalSeconds,8:f3} {text}");

    public void Fail(string check, string detail) => Result.Failure ??= new(check, $"At {World.Now.TotalSeconds:f3} s: {detail}");

    void IRun.Fail(string check, string detail)
    {
        if (!IsDestroyed)
            Fail(check, detail);
    }

    /// <summary>Fails the run and ends the script, unless the condition is true.</summary>
    public void Require(bool condition, string check, string detail)
    {
        if (!condition)
            Fail(check, detail);
        ThrowIfFailed();
    }

    public void After(double seconds, Action action) => World.After(TimeSpan.FromSeconds(seconds), "action", action);

    /// <summary>Runs the world for some time, or until a condition is true.</summary>
    public void Wait(double seconds, Func<bool>? condition = null)
    {
        var isOver = false;
        After(seconds, () => isOver = true);
        World.RunUntil(() => isOver || Result.Failure is not null || condition?.Invoke() == true, TimeSpan.FromSeconds(seconds + 1));
        ThrowIfFailed();
    }

    /// <summary>Makes the clients several times as fast, so that requests are in flight at a critical moment.</summary>
    public void Hurry(double seconds) => _hurriesUntil = World.Now + TimeSpan.FromSeconds(seconds);

    public void StartClients()
    {
        foreach (var workload in IsIdle ? [] : Workloads.Values.ToList())
            workload.Tick();
        After(_ticks.Seconds(0, World.Now < _hurriesUntil ? 0.1 : 0.6), StartClients);
    }

    public Fork BeginFork(ForkKind kind, TimeSpan keptBefore)
    {
        Note($"{kind} begins, and keeps what was acknowledged before {keptBefore.TotalSeconds}");
        Backup = kind == ForkKind.Restore ? Backup : null;
        Forks.Add(new Fork(kind, World.Now) { KeptBefore = keptBefore, Revision = RevisionOfFork(clockError: TimeSpan.Zero) });
        return Forks[^1];
    }

    /// <summary>Returns the <see cref="Fork.Revision"/> that the manual advises for a fork under a wrong or right clock.</summary>
    public long RevisionOfFork(TimeSpan clockError)
    {
        _forksAhead = clockError > _forksAhead ? clockError : _forksAhead;
        var latest = SimulatedWorld.Epoch + World.Now + _forksAhead - DateTimeOffset.UnixEpoch;
        return clockError < _forksAhead ? latest.Ticks / TimeSpan.TicksPerMicrosecond : 0;
    }

    /// <summary>Waits until everything serves again, and lets the workloads examine the new history.</summary>
    public void CompleteFork(Fork fork)
    {
        Note($"{fork.Kind} has kept {string.Join(", ", fork.Kept)}; damaged: {string.Join(", ", fork.Damaged)}");
        Count($"fork: {fork.Kind}");
        Health.Settle();
        Logs.GiveUp(Hosts);
        foreach (var workload in Workloads.Values)
            workload.Forked(fork);
    }

    /// <summary>Returns the call that ends an action. It counts a pair for each workload that was acknowledged in between.</summary>
    public Action BeginOverlap(string action)
    {
        var before = Plan.Workloads.Select(name => (Name: name, Workloads[name].Acknowledged)).ToList();
        return () => Result.Pairs.UnionWith(
            before.Where(old => Workloads[old.Name].Acknowledged > old.Acknowledged).Select(old => (old.Name, action)));
    }

    private void ThrowIfFailed()
    {
        if (Result.Failure is not null)
            throw new OperationCanceledException("The run has failed.");
    }
}
