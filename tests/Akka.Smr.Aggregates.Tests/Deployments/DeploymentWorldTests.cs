using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Coordination.Tests.Nemesis;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.Tests.Deployments;

/// <summary>
/// Deploys changed command handlers, types and settings to a simulated region under load, during faults, splits and merges. Under an even
/// seed, the region starts by replicating commands and is switched to decisions midway.
/// </summary>
[Trait("Category", "Slow")]
public sealed class DeploymentWorldTests(ITestOutputHelper output)
{
    private const int Rounds = 5;

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    // Two of them share a slice, and every split of the first shard separates some.
    private static readonly string[] Aggregates = [IdIn(100, 0), IdIn(100, 1), IdIn(400, 0), IdIn(900, 0)];

    public static TheoryData<ulong> Seeds => RegionWorldTests.SeedRange(regular: 2, soak: 20);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_acknowledged_reply_or_event_changes_during_deployments_faults_splits_and_merges(ulong seed) =>
        SimulatedWorld.Run(seed, world => output.WriteLine(new Run(world, startsWithCommands: seed % 2 == 0).Execute()));

    private static string IdIn(int slice, int skip) =>
        Enumerable.Range(0, int.MaxValue).Select(number => $"id-{number}").Where(id => Slices.Of(id) == slice).ElementAt(skip);

    private sealed class Run
    {
        private readonly SimulatedWorld _world;
        private readonly SeededRandom _random;
        private readonly SimulatedRegion _region;
        private readonly StockClients _clients;
        private readonly StockDeployments _deployments;
        private readonly NemesisFaultInjector _faults;
        private readonly List<string> _replicaFaults = [];
        private readonly HashSet<(string Node, string Group)> _leaders = [];
        private readonly Dictionary<string, string> _outdated = [];
        private bool _mayChangeHandlers;

        public Run(SimulatedWorld world, bool startsWithCommands)
        {
            (_world, _random, _mayChangeHandlers) = (world, world.RandomOf("run"), !startsWithCommands);
            var first = new StockRelease(world, 1) { Entropy = startsWithCommands ? null : world.RandomOf("release 1") };
            var ofEffects = world.RandomOf("effects");
            _region = new SimulatedRegion(world, nodes: 3, $$"""
                shards = 1
                replace-after = 1 h
                group {
                  max-command-bytes = 4000
                  digest-interval-entries = 100
                  sessions.expire-after = {{StockClients.SessionLifetime.TotalSeconds}} s
                  effects { max-attempts = 2, retry-interval = 100 ms }
                  raft { snapshot-after-entries = 150, trailing-entries = 20 }
                }
                """)
            {
                Aggregate = first.Props,
                Effects = Props.Create(() => new StockEffects(ofEffects)),
                BootstrapsWithCommands = startsWithCommands,
                Observer = OnEvent,
            };
            _clients = new StockClients(world, _region, Aggregates);
            _deployments = new StockDeployments(world, _region, first);
            _faults = new NemesisFaultInjector(world, node => _region.Start(node.Name), () => _random.Pick(_region.Nodes));
        }

        /// <summary>Runs and verifies the simulation, and returns a summary.</summary>
        public string Execute()
        {
            _region.StartAll();
            _clients.Start();
            for (var round = 0; round < Rounds; round++)
            {
                RunRound(switches: round > 0);
                Assert.True(_replicaFaults.Count == 0, string.Join('\n', _replicaFaults));
            }

            _clients.Stop();
            _region.Until(plan => !plan.IsMoving && _clients.Open == 0, Long);
            _world.RunFor(TimeSpan.FromSeconds(10));
            return Verify();
        }

        private void RunRound(bool switches)
        {
            if (!_mayChangeHandlers && switches)
                _mayChangeHandlers = _world.RunUntil(_region.Operator(_region.Refs[0].Node).GetDecisions(), Long).HandlersMayChange;

            // The longer a commit takes, the more decisions build on speculative state.
            _world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(_random.Pick([1, 5, 25]))));
            SplitOrMerge();
            _world.RunFor(_random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
            if (!_mayChangeHandlers && switches)
                _region.RunAdmin(static region => region.ReplicateDecisions());

            _clients.AreFaultsActive = true;
            _clients.Disturbances++;
            var injectsFaults = _random.Chance(0.7);
            _deployments.Deploy(_mayChangeHandlers, () =>
            {
                _world.RunFor(_faults.NextInterval());
                if (injectsFaults)
                    _faults.InjectFault();
                else
                    TransferLeadership();
                _world.RunFor(_faults.NextInterval() / 2);
            });
            _faults.Heal();

            // Requests from before must have ended, including their retries.
            _world.RunFor(TimeSpan.FromSeconds(4));
            _clients.AreFaultsActive = false;
        }

        private void SplitOrMerge()
        {
            var plan = _region.RunAdmin(static region => region.Plan());
            var admin = _region.Operator(_random.Pick(_region.Refs).Node);
            var shard = plan.Slices[Slices.Of(_random.Pick(Aggregates))];
            var others = plan.Slices.Distinct().Where(other => other != shard).ToList();
            _world.RunUntil(others.Count > 0 && _random.Chance(0.6) ? admin.Merge(shard, _random.Pick(others)) : admin.Split(shard), Long);
        }

        private void TransferLeadership()
        {
            foreach (var (node, group) in _leaders.Where(IsRunning).Order().ToList())
                _ = Smr.Get(_world[node].System).Client(group).TransferLeadership(_random.Pick(_region.Nodes));

            bool IsRunning((string Node, string Group) replica) =>
                _world[replica.Node] is { State: NodeState.Running } host && Smr.Get(host.System).HasReplica(replica.Group);
        }

        private void OnEvent(string node, SmrEvent published)
        {
            // A member that was silent when a new event type was first used stops until it is upgraded. A majority must never stop.
            if (published is SmrReplicaFaulted fault
                && fault.Detail.Contains($"{nameof(Rebooked)} has no handler", StringComparison.Ordinal)
                && (_outdated.TryAdd(fault.Group, node) || _outdated[fault.Group] == node))
                return;
            if (published is SmrReplicaFaulted { Kind: not (ReplicaFault.DiskFault or ReplicaFault.Quarantined) } or SmrDiverged)
                _replicaFaults.Add($"{node} at {_world.Now}: {published}");
            if (published is SmrRoleChanged { Role: "Leader" })
                _leaders.Add((node, published.Group));
            else if (published is SmrRoleChanged && _leaders.Remove((node, published.Group)))
                _clients.Disturbances++;
        }

        private string Verify()
        {
            Assert.True(_replicaFaults.Count == 0, string.Join('\n', _replicaFaults));
            var plan = _region.RunAdmin(static region => region.Plan());
            foreach (var status in plan.Groups.SelectMany(group => group.Members.Select(node => _region.StatusOf(group.Number, node))))
                Assert.True(status is { Fault: null, SnapshotFault: null, ScheduledWorkFault: null }, $"{status}");

            var copies = _region.Nodes.Select(node => _region.Events(through: node)).ToList();
            foreach (var id in Aggregates)
            {
                var events = copies.ConvertAll(copy => copy.FindAll(stored => stored.AggregateId == id));
                Assert.All(events, copy => Assert.Equal(events[0].Select(static one => one.Event), copy.Select(static one => one.Event)));
                var history = new StockHistory(events[0]);
                history.Check(_clients.Calls.FindAll(call => call.Aggregate == id));
                Assert.True(history.PendingWork.Count == 0, $"The work of {string.Join(", ", history.PendingWork)} of {id} is pending.");
                Assert.All(_region.Nodes, node => Assert.Equal(
                    history.Final, _region.Ask<StockPosition>(id, new SmrQuery(new GetPosition(), ReadConsistency.Local), node)));
            }

            var calls = _clients.Calls;
            var done = calls.Count(static call => call.Results.FirstOrDefault() is StockPosition);
            var refused = calls.Count(static call => call.Results.FirstOrDefault() is string);
            Assert.True(done > 100 && refused > 10 && _mayChangeHandlers, $"The run proves little: {done} replies, {refused} refusals.");
            return $"{calls.Count} calls, {done} replies, {refused} refusals, {calls.Count(static one => one.IsUndisturbed)} undisturbed, "
                + $"{copies[0].Count} events, {plan.Groups.Count} groups, {_outdated.Count} outdated members stopped, {_world.Now}";
        }
    }
}
