using System.Runtime.CompilerServices;
using Akka.Smr.Extensibility;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.TestKit.Clusters;
using Akka.Smr.TestKit.Loop;
using Akka.Smr.Values.Types;

namespace Akka.Smr.TestKit.Regions;

/// <summary>
/// Runs your aggregates on complete simulated nodes in virtual time, with one seed that determines everything. A test script specifies the
/// clients, the faults and the rules that all aggregates must keep.
/// When the script ends, all faults are healed. The replicas must then agree, and the events must match the replies of all calls.
/// </summary>
/// <example>
/// <code>
/// SimulatedCluster.RunRegions(seeds: 5, [AggregateTest.Region&lt;Account&gt;("accounts")], cluster =>
/// {
///     cluster.Always("No overdraft", all => all.Query&lt;decimal&gt;("accounts", new GetBalance()).Values.All(left => left >= 0));
///     cluster.StartNemesis();
///     cluster.StartClients(5, "accounts", random => ($"a{random.Next(20)}", random.Chance(0.5) ? new Deposit(3) : new Withdraw(5)));
///     cluster.RunFor(TimeSpan.FromSeconds(10));
/// });
/// </code>
/// </example>
public sealed class SimulatedRegions : SimulatedNodes
{
    private readonly RegionParts _parts;

    internal SimulatedRegions(RegionParts parts)
        : base(parts) => _parts = parts;

    /// <summary>
    /// Sends a command or query to an aggregate, and runs until it is answered. The call goes through any running node and is retried as
    /// needed; a command executes only once.
    /// </summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="message">The command or query, without an envelope.</param>
    /// <exception cref="SmrCommandFailedException">The aggregate refused the message or threw an exception.</exception>
    /// <exception cref="SmrRejectedException">The aggregate has no handler for the message, or the message cannot be sent.</exception>
    /// <exception cref="SimulationException">There was no reply within a minute of virtual time.</exception>
    public T Ask<T>(string region, string id, object message)
    {
        var call = _parts.Clients.Send(Find(region), id, message);
        if (!_parts.TryRunUntil(() => call.Reply is not null, NodeParts.DefaultTimeout))
            throw new SimulationException($"a call is not answered within a minute of virtual time: {_parts.Clients.Describe(call)}");
        var answer = call.Reply!.Result.ValueOrThrow();
        return UnionType.TryConvert<T>(answer, out var reply)
            ? reply
            : throw new InvalidCastException($"{message} was answered with {UnionType.Describe(answer)}, but {typeof(T)} was expected.");
    }

    /// <summary>Sends a command or query like <see cref="Ask{T}"/>, but does not wait. The reply is checked like any other.</summary>
    public void Send(string region, string id, object message) => _parts.Clients.Send(Find(region), id, message);

    /// <summary>
    /// Starts clients that keep calling aggregates until <see cref="SimulatedNodes.StopClients"/> or the end of the script. Each makes one
    /// call at a time, a few per second, and retries it until the outcome is known. A refusal does not fail the test.
    /// </summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="next">Returns a client's next aggregate and message. It must depend only on the generator that it receives.</param>
    public void StartClients(int count, string region, Func<SeededRandom, (string Id, object Message)> next)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentNullException.ThrowIfNull(next);
        for (var i = 0; i < count; i++)
            _parts.Clients.Start(Find(region), next);
    }

    /// <summary>
    /// Starts clients that keep running your application's code, such as a transaction. Each operation runs on some node, and ends
    /// unfinished if that node stops. It is not repeated. An exception fails the test, unless it reports an unknown outcome or a
    /// rejection that a fault can cause.
    /// </summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="operation">
    /// One operation. It may await only <see cref="Delay"/> and calls of the <see cref="Smr"/> that it receives, and take random values
    /// only from the generator.
    /// </param>
    public void StartClients(int count, Func<Smr, SeededRandom, Task> operation)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentNullException.ThrowIfNull(operation);
        for (var i = 0; i < count; i++)
            _parts.Applications.Start(operation);
    }

    /// <summary>Runs your application's code once on any running node, until it has completed, and returns its result.</summary>
    /// <param name="operation">The code. It may await only calls of the <see cref="Smr"/> that it receives.</param>
    /// <exception cref="SimulationException">The node has stopped, or the code took more than a minute of virtual time.</exception>
    public T Await<T>(Func<Smr, Task<T>> operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        return _parts.Applications.Await(operation).GetAwaiter().GetResult();
    }

    /// <summary>Like <see cref="Await{T}"/>, for code without a result.</summary>
    public void Await(Func<Smr, Task> operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        _parts.Applications.Await(operation).GetAwaiter().GetResult();
    }

    /// <summary>Replaces <c>Task.Delay</c> in an operation, for example between retries. It waits in virtual time.</summary>
    /// <param name="smr">The <see cref="Smr"/> that the operation has received. If its node stops, the wait never ends.</param>
    /// <param name="time">The time to wait.</param>
    /// <exception cref="ArgumentException">The <see cref="Smr"/> does not belong to a node of this cluster.</exception>
    public Task Delay(Smr smr, TimeSpan time)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        return smr.System.Scheduler is SimulatedScheduler scheduler && World.Nodes.Contains(scheduler.Process.Node)
            ? new TaskClock(smr.System).Delay(time)
            : throw new ArgumentException("Pass the Smr that the operation has received from this cluster.", nameof(smr));
    }

    /// <summary>
    /// Adds an invariant that must hold from now on. It is checked at the end, and about twice a second during
    /// <see cref="SimulatedNodes.RunFor"/>, if possible in the middle of a client's operation. A fault may prevent such a check.
    /// </summary>
    /// <param name="name">The rule's name in a failure message.</param>
    /// <param name="holds">Returns false, or throws, if the rule is violated.</param>
    public void Always(string name, Func<AllAggregates, bool> holds) => AddRule(name, holdsAlways: true, holds);

    /// <summary>Like <see cref="Always(string, Func{AllAggregates, bool})"/>, for a check with assertions.</summary>
    public void Always(string name, Action<AllAggregates> assert) => AddRule(name, holdsAlways: true, Asserting(assert));

    /// <summary>
    /// Adds a rule that must hold within two minutes after the script and all faults have ended. Use it if timers or effects complete the
    /// work of a command later.
    /// </summary>
    /// <param name="name">The rule's name in a failure message.</param>
    /// <param name="holds">Returns false, or throws, if the rule does not hold yet.</param>
    public void Eventually(string name, Func<AllAggregates, bool> holds) => AddRule(name, holdsAlways: false, holds);

    /// <summary>Like <see cref="Eventually(string, Func{AllAggregates, bool})"/>, for a check with assertions.</summary>
    public void Eventually(string name, Action<AllAggregates> assert) => AddRule(name, holdsAlways: false, Asserting(assert));

    /// <summary>Splits the shard with the most slices, and runs until the split has ended. Clients and faults continue meanwhile.</summary>
    /// <exception cref="SimulationException">The split has not started or ended within two minutes of virtual time.</exception>
    public void Split(string region)
    {
        var shard = ShardsOf(region)[^1];
        _parts.Insist($"{shard.Name} does not split", smr => Find(region).Split(smr, shard.Number));
        _parts.Operator.OnSplitting(shard.Name);
        ShardsOf(region);
    }

    /// <summary>Merges the two shards with the fewest slices, and runs until the merge has ended.</summary>
    /// <exception cref="InvalidOperationException">The region has only one shard.</exception>
    /// <exception cref="SimulationException">The merge has not started or ended within two minutes of virtual time.</exception>
    public void Merge(string region)
    {
        if (ShardsOf(region) is not [var shard, var into, ..])
            throw new InvalidOperationException($"The region \"{region}\" has only one shard. Call Split first.");

        // An attempt with an unknown outcome, or the nemesis, may have emptied one of the two.
        _parts.Insist($"{shard.Name} does not merge", smr => Find(region).GroupsOn(smr).Any(IsEmptied)
            ? Task.FromResult(new SmrResult<bool>())
            : Find(region).Merge(smr, shard.Number, into.Number));
        _parts.Operator.OnMerging(shard.Name, into.Name);
        ShardsOf(region);

        bool IsEmptied(TestedGroup group) => group.Slices == 0 && (group.Number == shard.Number || group.Number == into.Number);
    }

    /// <summary>Runs until a node leads the shard of an aggregate, and returns its name. The leader may change soon afterwards.</summary>
    /// <exception cref="SimulationException">No leader was elected within two minutes of virtual time.</exception>
    public string Leader(string region, string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        var found = Find(region);
        return _parts.Insist($"the shard of \"{id}\" has no leader", async smr => await found.FindLeader(smr, id).ConfigureAwait(false)
            is { } leader && World[leader].State == NodeState.Running
                ? new SmrResult<string> { Value = leader }
                : new SmrResult<string> { Outcome = SmrOutcome.Rejected, Detail = "A majority of its members must be running." });
    }

    private static Func<AllAggregates, bool> Asserting(Action<AllAggregates> assert)
    {
        ArgumentNullException.ThrowIfNull(assert);
        if (assert.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException("A check must not be async, because its failure would go unnoticed. Query blocks.", nameof(assert));
        return aggregates =>
        {
            assert(aggregates);
            return true;
        };
    }

    private void AddRule(string name, bool holdsAlways, Func<AllAggregates, bool> holds)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(holds);
        _parts.Invariants.Add(name, holdsAlways, holds);
    }

    private TestedRegion Find(string region) => _parts.Releases.Regions.Named(region);

    /// <summary>Runs until a region is at rest, and returns its shards with slices, the smallest first.</summary>
    private List<TestedGroup> ShardsOf(string region) =>
        [.. _parts.SettledGroupsOf(Find(region)).Where(static group => group.Slices > 0).OrderBy(static group => group.Slices)];
}
