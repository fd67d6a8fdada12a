using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Smr.TestKit.Loop;
using Akka.Smr.TestKit.Network;

namespace Akka.Smr.TestKit;

/// <summary>
/// A machine of the world: a process with one actor system at a time, a disk that outlives it, and clocks. An actor system
/// whose process died is abandoned: none of its code runs again.
/// </summary>
public sealed class SimulatedNode
{
    private readonly EventLoop _loop;
    private readonly string _systemName;
    private Config _config;
    private Incarnation? _process;
    private int _starts;
    private double _lateness = 1.0 / 32;
    private Latency _lateBy = Latency.LongTail(TimeSpan.FromMicroseconds(1), TimeSpan.FromMicroseconds(50));

    internal SimulatedNode(string name, uint index, string systemName, Config config, EventLoop loop, SimulatedNetwork network)
    {
        (Name, Index, _systemName, _config, _loop, Network) = (name, index, systemName, config, loop, network);
        Disk = new SimulatedDisk(this, loop);
        Clock = new SimulatedClock(this, loop, new SeededRandom(loop.Seed, $"clock {name}"));
        var (bound, told) = SimulatedConfiguration.Places(name, config.GetConfig("akka.remote.dot-netty.tcp"));
        Places = [bound, told];
    }

    /// <summary>The node's name, which is also its host name.</summary>
    public string Name { get; }

    /// <summary>What the node's process does.</summary>
    public NodeState State => _process?.State ?? NodeState.Down;

    /// <summary>The actor system that runs, or the last one that did.</summary>
    public ActorSystem System { get; private set; } = null!;

    /// <summary>The node's disk.</summary>
    public SimulatedDisk Disk { get; }

    /// <summary>The node's clocks.</summary>
    public SimulatedClock Clock { get; }

    internal uint Index { get; }

    internal SimulatedNetwork Network { get; }

    /// <summary>Where the node's processes listen, or would.</summary>
    internal HashSet<Place> Places { get; }

    /// <summary>Without power a machine answers nobody; with it, it refuses connections nobody listens for.</summary>
    internal bool IsPowered { get; private set; } = true;

    /// <summary>Starts the node's process, and its actor system in it.</summary>
    /// <exception cref="InvalidOperationException">It runs already.</exception>
    public ActorSystem Start()
    {
        if (State != NodeState.Down)
            throw new InvalidOperationException($"{Name} is running.");
        Record("start");
        if (!IsPowered)
            PowerUp();
        _process = new Incarnation(this, _loop, ++_starts);
        AkkaRandomSeeder.Seed(new SeededRandom(_loop.Seed, $"node {Name} {_starts}").NextUInt64());
        System = _process.Start(() => ActorSystem.Create(_systemName, _config));
        return System;
    }

    /// <summary>
    /// The process dies, as of <c>kill -9</c>: peers see their connections reset; what was written stays, flushed or not.
    /// </summary>
    public void Kill()
    {
        Record("kill");
        if (State != NodeState.Down)
            _loop.Befell("process killed");
        End(static end => end.Connection.AbandonedBy(end), Disk.OnProcessDied);
    }

    /// <summary>
    /// The machine loses its power: peers hear nothing until it is back and disowns their connections; only what was flushed
    /// is on the disk, and the last write may be torn.
    /// </summary>
    public void Crash()
    {
        Record("crash");
        if (State != NodeState.Down)
            _loop.Befell("power lost");
        IsPowered = false;
        End(Connection.SilencedBy, Disk.OnPowerLost);
    }

    /// <summary>From its next start on, these settings go over those that it has. Its host stays.</summary>
    internal void Reconfigure(Config over) => _config = over.WithFallback(_config);

    /// <summary>
    /// The process leaves in good order, as of <c>SIGTERM</c>: Akka.NET's coordinated shutdown runs in the loop up to the phase in which
    /// the actor system terminates; there the process ends, and its connections with it.
    /// </summary>
    /// <returns>What ends when the process has: await it by <see cref="SimulatedWorld.RunUntil(Task, TimeSpan)"/>.</returns>
    /// <exception cref="InvalidOperationException">The process does not run.</exception>
    public Task Leave()
    {
        if (State != NodeState.Running)
            throw new InvalidOperationException($"{Name} is {State}.");
        Record("leave");
        var (process, system) = (_process!, System);
        return new LoopTaskScheduler(process).Start(async () =>
        {
            var done = await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
            if (process.State != NodeState.Down)
            {
                _loop.Befell("left in good order");
                Kill();
            }

            return done;
        });
    }

    /// <summary>
    /// Akka.Remote here quarantines the process that runs on another node now, as it does by itself when it can't deliver what must not
    /// get lost: neither hears the other again until that one is started anew.
    /// </summary>
    /// <exception cref="InvalidOperationException">One of the two does not run.</exception>
    public void Quarantine(SimulatedNode other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (State != NodeState.Running || other.State == NodeState.Down)
            throw new InvalidOperationException($"{Name} is {State}, and {other.Name} is {other.State}.");
        Record($"quarantine {other.Name}");
        _loop.Befell("quarantine");
        var address = ((ExtendedActorSystem)other.System).Provider.DefaultAddress;
        ((IRemoteActorRefProvider)((ExtendedActorSystem)System).Provider).Quarantine(address, AddressUidExtension.Uid(other.System));
    }

    /// <summary>The process stands still, as of <c>kill -STOP</c>; clocks, disk and network go on.</summary>
    /// <exception cref="InvalidOperationException">The process does not run.</exception>
    public void Pause()
    {
        if (State != NodeState.Running)
            throw new InvalidOperationException($"{Name} is {State}.");
        Record("pause");
        _process!.State = NodeState.Paused;
    }

    /// <summary>The process goes on. All that it has missed comes at once.</summary>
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
            _loop.Befell("pause");
        _process.Parked.Clear();
    }

    /// <summary>Starts the node anew, after killing it if it runs.</summary>
    /// <param name="wiped">With an empty disk.</param>
    public ActorSystem Restart(bool wiped = false)
    {
        if (State != NodeState.Down)
            Kill();
        if (wiped)
            Disk.Wipe();
        return Start();
    }

    /// <summary>
    /// How often, and by how much, a thread takes up its work late, so that timers and frames get ahead of it. The default is
    /// one time in 32, by some ten microseconds.
    /// </summary>
    public void DelayThreads(double probability, Latency latency) => (_lateness, _lateBy) = (probability, latency);

    /// <summary>What the node is doing, in a line.</summary>
    public override string ToString()
    {
        var process = _process is { State: not NodeState.Down } ? $", started {_starts}x, {_process.Parked.Count} parked" : "";
        var disk = $"disk{(Disk.IsStalled ? " stalled" : "")}{(Disk.IsFull ? " full" : "")}";
        return $"{Name}: {State}{process}; {disk}, {Disk.Journal.Pending} journal writes and {Disk.Snapshots.Pending} snapshot writes pending";
    }

    /// <summary>How much later the thread comes that takes the turn with this lot; mostly at once.</summary>
    internal long Lateness(ulong lot)
    {
        // One multiplication by a power of two is exact. The lot's high bits have chosen the turn; its low ones are as good as new.
        if (StableHash.Add(lot, 1) >> 11 >= (ulong)(_lateness * (1UL << 53)))
            return 0;
        return _lateBy.Sample(new SeededRandom(lot));
    }

    private void PowerUp()
    {
        IsPowered = true;
        if (_process is not null)
        {
            foreach (var end in Network.EndsOf(_process))
                end.Connection.AbandonedBy(end);
        }

        Network.Thaw(this);
    }

    private void End(Action<ConnectionEnd> disconnect, Action disk)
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
