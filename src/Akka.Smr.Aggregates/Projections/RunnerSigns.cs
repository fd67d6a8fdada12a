using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Carries the signs of life of idle runners from node to node, in place of writes of their rows. A sign only delays a takeover, and is no
/// part of the fence. Thread-safe.
/// </summary>
/// <remarks>
/// Only the members of this cluster and the nodes of its regions are asked. A copy of the database may name a runner of another cluster.
/// </remarks>
internal sealed class RunnerSigns : IExtension
{
    /// <summary>The end of a <see cref="ProjectionRow.Runner"/> that answers. Version 2.0.0 could not read the question.</summary>
    public const string Marker = " answers";

    private const string ActorName = "smr-runners";

    private readonly ConcurrentDictionary<string, ProjectionTurn> _turns = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TaskCompletionSource<RunnerSign>> _replies = new(StringComparer.Ordinal);
    private readonly ExtendedActorSystem _system;
    private readonly Lazy<IActorRef> _actor;

    private RunnerSigns(ExtendedActorSystem system)
    {
        _system = system;
        _actor = new(StartActor);
    }

    /// <summary>True if the other nodes ask this one, or if there can be none.</summary>
    public bool IsAsked => _system.Provider.DefaultAddress is var own && (own.Host is null || KnownNodes().Contains(own));

    public static RunnerSigns Of(ActorSystem system) => PerSystem.Get(system, static system => new RunnerSigns(system));

    public void Add(string name, ProjectionTurn turn)
    {
        _ = _actor.Value;
        _turns[name] = turn;
    }

    public void Remove(string name, ProjectionTurn turn) => _turns.TryRemove(KeyValuePair.Create(name, turn));

    /// <summary>Returns the reply of a row's runner, or else a late reply to the asker's previous probe; null for none.</summary>
    public async Task<RunnerSign?> Ask(string runner, ProbeRunner probe, TimeSpan patience, CancellationToken cancellation)
    {
        if (NodeOf(runner) is not { } node)
            return null;
        var previous = _replies.GetValueOrDefault(probe.Asker)?.Task;
        var reply = _replies[probe.Asker] = new TaskCompletionSource<RunnerSign>(Continuations.In(_system));
        _system.ActorSelection(new RootActorPath(node) / "system" / ActorName).Tell(probe, _actor.Value);
        if (patience > TimeSpan.Zero)
        {
            using var timeout = new TaskClock(_system).Timeout(patience, cancellation);
            await ((Task)reply.Task).WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }

        if (!reply.Task.IsCompleted)
            return previous is { IsCompleted: true } ? await previous.ConfigureAwait(false) : null;
        _replies.TryRemove(probe.Asker, out _);
        return await reply.Task.ConfigureAwait(false);
    }

    private Address? NodeOf(string runner) => runner.EndsWith(Marker, StringComparison.Ordinal)
        ? KnownNodes().FirstOrDefault(node => runner.StartsWith($"{node.Host}:{node.Port} ", StringComparison.Ordinal))
        : null;

    private IEnumerable<Address> KnownNodes()
    {
        if (_system.HasExtension<Cluster.Cluster>())
        {
            foreach (var member in Cluster.Cluster.Get(_system).State.Members)
                yield return member.Address;
        }

        foreach (var node in RegionExtension.Of(_system).Names.SelectMany(name => RegionExtension.Find(_system, name)!.Plan.Nodes))
        {
            if (Address.TryParse(node.Address, out var address))
                yield return address;
        }
    }

    private IActorRef StartActor()
    {
        // A node may have only replicated actors.
        if (RegionExtension.Of(_system).Names.Count == 0)
            AggregateSerializer.Bind(_system);
        return _system.SystemActorOf(Props.Create(() => new SignActor(this)).WithDeploy(Deploy.Local), ActorName);
    }

    private sealed class SignActor(RunnerSigns signs) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case ProbeRunner probe:
                    var row = signs._turns.GetValueOrDefault(probe.Name)?.Row;
                    Sender.Tell(new RunnerSign(probe.Asker, row?.Token, row?.Checks ?? 0), ActorRefs.NoSender);
                    break;
                case RunnerSign sign:
                    signs._replies.GetValueOrDefault(sign.Asker)?.TrySetResult(sign);
                    break;
                default:
                    Unhandled(message);
                    break;
            }
        }
    }
}
