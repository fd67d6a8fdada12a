using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Clusters;
using Akka.Smr.TestKit.Regions;
using Akka.Smr.Values.Types;

namespace Akka.Smr.TestKit;

/// <summary>
/// Replicates your state machine on complete simulated nodes in virtual time, with one seed that determines everything. A test script
/// specifies the clients' calls and the faults to inject. When the script ends, all faults are healed, and every reply is compared with
/// that of an unreplicated copy of the state machine that executes each of the same commands once.
/// The simulation advances only during calls that wait, such as <see cref="SimulatedNodes.RunFor"/> and <see cref="Ask{T}"/>. For
/// aggregates, use <see cref="RunRegions"/>.
/// </summary>
/// <example>
/// <code>
/// SimulatedCluster.Run&lt;Account&gt;(seeds: 100, cluster =>
/// {
///     cluster.StartNemesis();
///     cluster.StartClients(5, random => new Deposit(random.Next(100)));
///     cluster.RunFor(TimeSpan.FromSeconds(20));
/// });
/// </code>
/// </example>
public sealed class SimulatedCluster : SimulatedNodes
{
    private readonly ClusterParts _parts;

    internal SimulatedCluster(ClusterParts parts)
        : base(parts) => _parts = parts;

    /// <summary>
    /// Runs a script under many seeds, each in its own cluster, one per processor at a time. If the environment variable <c>SMR_SEED</c> is
    /// set, runs only that seed.
    /// </summary>
    /// <typeparam name="TMachine">The state machine.</typeparam>
    /// <param name="seeds">The number of seeds. More seeds find more bugs.</param>
    /// <param name="script">The test script. It must not be <c>async</c> or share mutable state between seeds.</param>
    /// <param name="settings">The cluster's settings, or null for three nodes.</param>
    /// <param name="test">The name of the test, which a failure message uses in its command to reproduce the failure.</param>
    /// <returns>The number of replies and of the faults that took effect.</returns>
    /// <exception cref="SimulationException">A seed failed. The message describes the failure and how to rerun that seed.</exception>
    public static SimulatedClusterReport Run<TMachine>(
        int seeds, Action<SimulatedCluster> script, SimulatedClusterSettings? settings = null, [CallerMemberName] string test = "")
        where TMachine : StateMachineBase
    {
        settings ??= new SimulatedClusterSettings();
        settings = settings with { StateMachine = settings.StateMachine ?? Props.Create<TMachine>() };
        SeedRuns.Check(settings, script);
        return new SeedRuns(settings.StateMachine.Type.Name, test, seed => new ClusterParts(seed, settings, script))
            .Run(settings.FirstSeed, seeds);
    }

    /// <summary>Like <see cref="Run{TMachine}"/>, for regions of aggregates. Every node runs all of them.</summary>
    /// <param name="seeds">The number of seeds. More seeds find more bugs.</param>
    /// <param name="regions">The regions, each from <c>AggregateTest.Region</c> of Akka.Smr.Aggregates.</param>
    /// <param name="script">The test script. It must not be <c>async</c> or share mutable state between seeds.</param>
    /// <param name="settings">The cluster's settings, or null for three nodes.</param>
    /// <param name="test">The name of the test, which a failure message uses in its command to reproduce the failure.</param>
    /// <returns>The number of completed calls and operations, and of the faults that took effect.</returns>
    /// <exception cref="SimulationException">A seed failed. The message describes the failure and how to rerun that seed.</exception>
    public static SimulatedClusterReport RunRegions(
        int seeds,
        IReadOnlyList<TestedRegion> regions,
        Action<SimulatedRegions> script,
        SimulatedClusterSettings? settings = null,
        [CallerMemberName] string test = "")
    {
        settings ??= new SimulatedClusterSettings();
        var first = SimulatedRelease.OfRegions(regions);
        SeedRuns.Check(settings, script);
        if (settings is not { StateMachine: null, Effects: null, Model: null })
        {
            throw new ArgumentException(
                "StateMachine, Effects and Model are settings of a replicated actor. Pass the Props of an aggregate and of its effects to "
                + "AggregateTest.Region, and check its rules with Always and Eventually.",
                nameof(settings));
        }

        var name = string.Join(" with ", regions.Select(static region => region.Aggregate.Type.Name).Distinct());
        return new SeedRuns(name, test, seed => new RegionParts(seed, first, settings, script)).Run(settings.FirstSeed, seeds);
    }

    /// <summary>
    /// Sends a command or query and runs until it is answered. The call goes through any running node and is retried as needed; a command
    /// executes only once.
    /// </summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <exception cref="SmrCommandFailedException">The state machine refused the message or threw an exception.</exception>
    /// <exception cref="SimulationException">There was no reply within a minute of virtual time.</exception>
    public T Ask<T>(object message)
    {
        var call = _parts.Clients.Send(message);
        RunUntil(() => !call.IsOpen);
        if (call.Failure is { } failure)
            throw failure;
        return UnionType.TryConvert<T>(call.Answer.Value, out var reply) ? reply : throw new InvalidCastException(
            $"{message} was answered with {UnionType.Describe(call.Answer.Value)}, but {typeof(T)} was expected.");
    }

    /// <summary>Sends a command or query like <see cref="Ask{T}"/>, but does not wait. The reply is checked like any other.</summary>
    public void Send(object message) => _parts.Clients.Send(message);

    /// <summary>
    /// Starts clients that keep sending calls until <see cref="SimulatedNodes.StopClients"/> or the end of the script. Each client makes
    /// one call at a time, a few per second.
    /// </summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="next">Returns a client's next message. It must depend only on the random generator that it receives.</param>
    public void StartClients(int count, Func<SeededRandom, object> next)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentNullException.ThrowIfNull(next);
        for (var i = 0; i < count; i++)
            _parts.Clients.Start(next);
    }

    /// <summary>
    /// Starts readers of the events that the state machine publishes. At the end, each reader must have received every event once and in
    /// order, except for those reported as no longer retained. Every replica must have all retained events.
    /// </summary>
    /// <param name="count">The number of readers.</param>
    public void StartReaders(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        for (var i = 0; i < count; i++)
        {
            var reader = new ClusterReader(World, _parts.Group, $"reader-{_parts.Readers.Count + 1}");
            _parts.Readers.Add(reader);
            reader.Poll();
        }
    }

    /// <summary>Runs until a node is the leader, and returns its name. The leader may change soon afterwards.</summary>
    /// <exception cref="SimulationException">No leader was elected within a minute of virtual time.</exception>
    public string Leader()
    {
        string? leader = null;
        RunUntil(() => (leader = _parts.Operator.Leader) is not null);
        return leader!;
    }
}
