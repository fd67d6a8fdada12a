using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit.Network;

/// <summary>The Akka.Remote transport of a simulated system, which replaces sockets.</summary>
internal sealed class SimulatedTransport : Remote.Transport.Transport
{
    private const int FirstEphemeralPort = 49152;

    // Akka.Remote's own gate uses the real clock and is disabled. This one uses virtual time.
    private readonly Dictionary<Address, long> _gates = [];
    private readonly TimeSpan _gate;
    private readonly TimeSpan _connectTimeout;

    public SimulatedTransport(ActorSystem system, Config config)
    {
        (System, Config, SchemeIdentifier) = (system, config, "tcp");
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size", null) ?? 128_000;
        Process = SimulatedScheduler.ProcessOf(system);
        _gate = config.GetTimeSpan("simulated-gate");
        _connectTimeout = config.GetTimeSpan("connection-timeout", TimeSpan.FromSeconds(15));
        Address = Bind(Process.Node.Network, system.Name);
    }

    public Incarnation Process { get; }

    public Address Address { get; }

    /// <summary>The listener for inbound connections; null until Akka.Remote is ready.</summary>
    public IAssociationEventListener? Listener { get; private set; }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        listener.Task.ContinueWith(
            task => Listener = task.Result, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return Task.FromResult((Address, listener));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var (loop, network) = (Process.Loop, Process.Node.Network);
        var endpoint = new SimulatedEndpoint(remoteAddress.Host, remoteAddress.Port ?? 0);
        if (_gates.TryGetValue(remoteAddress, out var until) && loop.Now < until)
            return FailAt(until, $"{remoteAddress} is gated.");
        if (network.Misdirected.TryGetValue(endpoint, out var reached))
        {
            loop.CountFault("connection misdirected");
            endpoint = reached;
        }

        if (network.Machine(endpoint) is not { } machine)
            return FailAt(loop.Now, $"There is no route to {endpoint}.");

        var connection = new Connection(loop, network, this, machine, endpoint, remoteAddress);
        loop.At(
            loop.Now + _connectTimeout.Ticks, new Callback(TraceKind.Close, Process, "connection timeout", (ulong)connection.Number, () =>
        {
            if (!connection.Client.IsOpen)
                connection.Client.Abort($"{endpoint} did not answer within {_connectTimeout}");
        }));
        return connection.Opened;
    }

    /// <summary>Gates an address that could not be reached or was disconnected, so that it is not retried immediately.</summary>
    public void CloseGate(Address remote) => _gates[remote] = Process.Loop.Now + _gate.Ticks;

    public override Task<bool> Shutdown()
    {
        Process.Node.Network.StopListening(Process);
        foreach (var end in Process.Node.Network.EndsOf(Process))
            end.Close();
        return Task.FromResult(true);
    }

    public override Task<bool> ManagementCommand(object message) => Task.FromResult(true);

    /// <summary>
    /// Fails an association attempt at the given time. An attempt to a gated address fails when the gate opens, and the messages queued
    /// until then are lost. If it failed immediately, every message would trigger another attempt.
    /// </summary>
    private Task<AssociationHandle> FailAt(long time, string cause)
    {
        var failure = new TaskCompletionSource<AssociationHandle>();
        Process.Loop.At(
            time, new Callback(
                TraceKind.Close, Process, "no connection", 0, () => failure.TrySetException(new InvalidAssociationException(cause))));
        return failure.Task;
    }

    private Address Bind(SimulatedNetwork network, string systemName)
    {
        var (bound, advertised) = SimulatedConfiguration.Endpoints(Process.Node.Name, Config);
        if (bound.Port == 0)
        {
            bound = bound with { Port = FirstEphemeralPort };
            while (network.Listener(bound) is not null)
                bound = bound with { Port = bound.Port + 1 };
            if (advertised.Port == 0)
                advertised = advertised with { Port = bound.Port };
        }

        foreach (var endpoint in new HashSet<SimulatedEndpoint> { bound, advertised })
        {
            if (!network.TryListen(endpoint, this))
                throw new IOException($"{endpoint} is in use");
            Process.Node.Endpoints.Add(endpoint);
        }

        return new Address(SchemeIdentifier, systemName, advertised.Host, advertised.Port);
    }
}
