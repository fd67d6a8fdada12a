using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.StateMachines.Speculation;
using Akka.Smr.Storage.Disks;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Loop;
using Akka.Smr.TestKit.Network;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.TestKit;

/// <summary>
/// A simulated machine: a process with one actor system at a time, a disk that outlives the process, and clocks. When the process dies, its
/// actor system is abandoned and none of its code runs again.
/// </summary>
public sealed class SimulatedNode
{
    private readonly EventLoop _loop;
    private readonly string _systemName;
    private Config _config;
    private Config? _releaseConfig;
    private ActorSystemSetup _setup = ActorSystemSetup.Empty;
    private Incarnation? _process;
    private int _starts;
    private double _delayProbability = 1.0 / 32;
    private Latency _threadDelay = Latency.LongTail(TimeSpan.FromMicroseconds(1), TimeSpan.FromMicroseconds(50));

    internal SimulatedNode(string name, uint index, string systemName, Config config, EventLoop loop, SimulatedNetwork network)
    {
        (Name, Index, _systemName, _config, _loop, Network) = (name, index, systemName, config, loop, network);
        Disk = new SimulatedDisk(this, loop);
        Clock = new SimulatedClock(this, loop, new SeededRandom(loop.Seed, $"clock {name}"));
        var (bound, advertised) = SimulatedConfiguration.Endpoints(name, config.GetConfig("akka.remote.dot-netty.tcp"));
        Endpoints = [bound, advertised];
    }

    /// <summary>The node's name, which is also its host name.</summary>
    public string Name { get; }

    /// <summary>The state of the node's process.</summary>
    public NodeState State => _process?.State ?? NodeState.Down;

    /// <summary>The running actor system, or the last one that ran.</summary>
    public ActorSystem System { get; private set; } = null!;

    /// <summary>The node's disk.</summary>
    public SimulatedDisk Disk { get; }

    /// <summary>The node's clocks.</summary>
    public SimulatedClock Clock { get; }

    internal uint Index { get; }

    /// <summary>The configuration that the node was added with, without the simulator's own.</summary>
    internal Config Given { get; init; } = Config.Empty;

    /// <summary>Decides whether the first answer of an effect is lost.</summary>
    internal Func<bool> LosesEffectAnswer { get; init; } = static () => false;

    internal SimulatedNetwork Network { get; }

    internal SimulatedHeap Heap { get; } = new();

    /// <summary>The endpoints on which the node's processes listen, or would listen.</summary>
    internal HashSet<SimulatedEndpoint> Endpoints { get; }

    /// <summary>
    /// A machine without power does not respond at all. A machine with power refuses connections for which no process listens.
    /// </summary>
    internal bool IsPowered { get; private set; } = true;

    /// <summary>Starts the node's process and its actor system.</summary>
    /// <exception cref="InvalidOperationException">The process is already running.</exception>
    public ActorSystem Start()
    {
        if (State != NodeState.Down)
            throw new InvalidOperationException($"{Name} is running.");
        Record("start");
        if (!IsPowered)
            PowerUp();
        _process = new Incarnation(this, _loop, ++_starts);
        AkkaRandomSeeder.Seed(new SeededRandom(_loop.Seed, $"node {Name} {_starts}").NextUInt64());
        var config = new MergedConfig(_releaseConfig ?? _config);
        var setup = _setup.And(BootstrapSetup.Create().WithConfig(config)).And(new TableStorageSetup(Disk.Tables))
            .And(new ComputeClockSetup(new ComputeClock())).And(new DiskSpaceSetup(() => Disk.Space)).And(new NodeHeap(Heap))
            .And(new SlotDatabaseSetup(SimulatedSlotDatabase.Open)).And(new LostAnswersSetup(LosesEffectAnswer))
            .And(new MemberNameSetup(Disk.MemberNames, () => Disk.Snapshots.Rows.Keys.Where(id => Disk.Snapshots.Rows.Of(id).Count > 0)));
        System = _process.Start(() => ActorSystem.Create(_systemName, setup));
        return System;
    }

    /// <summary>Kills the process, like <c>kill -9</c>. Peers see their connections reset. Written data is kept, flushed or not.</summary>
    public void Kill()
    {
        Record("kill");
        if (State != NodeState.Down)
            _loop.CountFault("process killed");
        EndProcess(static end => end.Connection.AbandonedBy(end), Disk.OnProcessDied);
    }

    /// <summary>
    /// Cuts the machine's power. Peers receive nothing until the machine is back and resets their connections. Only flushed data stays on
    /// the disk, and the last write may be torn.
    /// </summary>
    public void Crash()
    {
        Record("crash");
        if (State != NodeState.Down)
            _loop.CountFault("power lost");
        IsPowered = false;
        EndProcess(Connection.SilencedBy, Disk.OnPowerLost);
    }

    /// <summary>Overrides the node's settings from its next start on. Its host does not change.</summary>
    internal void Reconfigure(Config overrides) => _config = overrides.WithFallback(_config);

    /// <summary>Replaces the settings and the setup of the previous release, from the node's next start on.</summary>
    internal void Install(Config? overrides, ActorSystemSetup setup)
    {
        _releaseConfig = overrides is { IsEmpty: false } ? SimulatedConfiguration.For(Name, overrides.WithFallback(Given)) : null;
        _setup = setup;
    }

    /// <summary>
    /// Shuts the process down gracefully, like <c>SIGTERM</c>. Akka.NET's coordinated shutdown runs in the loop up to the phase that
    /// terminates the actor system. The process and its connections end at that point.
    /// </summary>
    /// <returns>
    /// A task that completes when the process has ended. Wait for it with <see cref="SimulatedWorld.RunUntil(Task, TimeSpan)"/>.
    /// </returns>
    /// <exception cref="InvalidOperationException">The process is not running.</exception>
    public Task Leave() => Leave(CoordinatedShutdown.ClrExitReason.Instance);

    internal Task Leave(CoordinatedShutdown.Reason reason)
    {
        if (State != NodeState.Running)
            throw new InvalidOperationException($"{Name} is {State}.");
        Record("leave");
        var (process, system) = (_process!, System);
        return process.Shutdown ??= new LoopTaskScheduler(process).Start(async () =>
        {
            var done = await new LoopShutdown(CoordinatedShutdown.Get(system)).Run(reason);
            if (process.State != NodeState.Down)
            {
                _loop.CountFault("left in good order");
                Kill();
            }

            return done;
        });
    }

    /// <summary>
    /// Makes this node's Akka.Remote quarantine the current process of another node, as it does when it cannot deliver system messages. The
    /// two cannot communicate until the other node is restarted.
    /// </summary>
    /// <exception cref="InvalidOperationException">One of the two nodes is not running.</exception>
    public void Quarantine(SimulatedNode other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (State != NodeState.Running || other.State == NodeState.Down)
            throw new InvalidOperationException($"{Name} is {State}, and {other.Name} is {other.State}.");
        Record($"quarantine {other.Name}");
        _loop.CountFault("quarantine");
        var address = ((ExtendedActorSystem)other.System).Provider.DefaultAddress;
        ((IRemoteActorRefProvider)((ExtendedActorSystem)System).Provider).Quarantine(address, AddressUidExtension.Uid(other.System));
    }

    /// <summary>Suspends the process, like <c>kill -STOP</c>. Clocks, disk and network keep running.</summary>
    /// <exception cref="InvalidOperationException">The process is not running.</exception>
    public void Pause()
    {
        if (State != NodeState.Running)
            throw new InvalidOperationException($"{Name} is {State}.");
        Record("pause");
        _process!.State = NodeState.Paused;
    }

    /// <summary>Resumes the process. All events that it has missed are delivered at once.</summary>
    /// <exception cref="InvalidOperationException">The process is not paused.</exception>
    public void Resume()
    {
        if (State != NodeState.Paused)
            throw new InvalidOperationException($"{Name} is {State}.");
        Record("resume");
        _process!.State = NodeState.Running;
        foreach (var missed in _process.Parked)
        {
            if (missed is Turn turn)
                _loop.Ready(turn);
            else
                _loop.At(_loop.Now, (LoopEvent)missed);
        }

        if (_process.Parked.Count > 0)
            _loop.CountFault("pause");
        _process.Parked.Clear();
    }

    /// <summary>Restarts the node, killing it first if it is running.</summary>
    /// <param name="wiped">True to restart with an empty disk.</param>
    public ActorSystem Restart(bool wiped = false)
    {
        if (State != NodeState.Down)
            Kill();
        if (wiped)
            Disk.Wipe();
        return Start();
    }

    /// <summary>
    /// Sets how often and by how much a thread starts its work late, so that timers and frames can overtake it. The default is one time in
    /// 32, by tens of microseconds.
    /// </summary>
    public void DelayThreads(double probability, Latency latency) => (_delayProbability, _threadDelay) = (probability, latency);

    /// <summary>Returns a one-line summary of the node's state.</summary>
    public override string ToString()
    {
        var process = _process is { State: not NodeState.Down } ? $", started {_starts}x, {_process.Parked.Count} parked" : "";
        var disk = $"disk{(Disk.IsStalled ? " stalled" : "")}{(Disk.IsFull ? " full" : "")}";
        return $"{Name}: {State}{process}; {disk}, {Disk.Journal.Pending} journal writes and {Disk.Snapshots.Pending} snapshot "
            + $"writes pending";
    }

    /// <summary>Returns the delay of the thread that runs the turn with this priority; usually zero.</summary>
    internal long ThreadDelay(ulong priority)
    {
        // Multiplication by a power of two is exact. The priority's high bits have selected the turn, but its low bits are still random.
        if (StableHash.Add(priority, 1) >> 11 >= (ulong)(_delayProbability * (1UL << 53)))
            return 0;
        return _threadDelay.Sample(new SeededRandom(priority));
    }

    private void PowerUp()
    {
        IsPowered = true;
        if (_process is not null)
        {
            foreach (var end in Network.EndsOf(_process))
                end.Connection.AbandonedBy(end);
        }

        Network.Resume(this);
    }

    private void EndProcess(Action<ConnectionEnd> disconnect, Action disk)
    {
        if (_process is { State: not NodeState.Down } process)
        {
            process.Parked.Clear();
            process.State = NodeState.Down;
            Network.StopListening(process);
            foreach (var end in Network.EndsOf(process))
                disconnect(end);
        }

        disk();
    }

    private void Record(string what) => _loop.Record(TraceKind.Node, this, StableHash.Of(what), what);
}
