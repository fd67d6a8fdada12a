using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Queues;
using Akka.Smr.Coordination.Tests.Simulated;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Queues;

/// <summary>Workers are killed, paused and partitioned while they hold an item. One seed determines the whole run.</summary>
[Trait("Category", "Slow")]
public sealed class ManyWorkersTests
{
    public static TheoryData<ulong> Played => [.. Soak.Range(regular: 1, soak: 2)];

    [Theory]
    [MemberData(nameof(Played))]
    public void No_item_is_lost_or_held_by_two_workers_under_faults(ulong seed) =>
        CoordinationWorld.Run(seed, world => new WorkerScenario(world).Run());

    private sealed class WorkerScenario(CoordinationWorld world)
    {
        private readonly SeededRandom _random = world.World.RandomOf("workshop");
        private readonly Dictionary<long, HolderLimitChecker> _checkers = [];
        private readonly List<Task> _all = [];
        private readonly HashSet<string> _added = [];
        private readonly HashSet<string> _processed = [];
        private readonly HashSet<long> _completed = [];
        private bool _isOver;

        public void Run()
        {
            new NodeFaultInjector(world, StartClients, () => _checkers.Values.ToList().ForEach(checker => checker.Verify())).Run(steps: 12);
            _isOver = true;
            world.AwaitKeys("x.queue/", 0);
            Assert.All(_all, one => Assert.Null(one.Exception));
            Assert.Empty(_added.Except(_processed));
            Assert.True(_added.Count > 20, $"{_added.Count} items were added.");
            Assert.True(_checkers.Values.Sum(checker => checker.Taken) > _checkers.Count, "No item was taken again.");
        }

        private void StartClients(string node)
        {
            _all.AddRange(Produce(node), Work(node), Work(node));
        }

        private async Task Produce(string node)
        {
            while (!_isOver)
            {
                await world.Delay(node, 200 + _random.Next(2000));
                var item = $"{node} {world.World.Now}";
                try
                {
                    await world[node].Queue("x").Add(item, _random.Next(3));
                    _added.Add(item);
                }
                catch (Exception expected) when (expected is SmrRejectedException or SmrUnknownOutcomeException)
                {
                    // The item may or may not have been added. Processing it is harmless.
                }
            }
        }

        private async Task Work(string node)
        {
            var queue = world[node].Queue("x");
            while (true)
            {
                try
                {
                    await using var item = await queue.Take();
                    RecordTaken(node, item);
                    await world.Delay(node, _random.Next(1000));
                    if (_random.Chance(0.1))
                        continue;
                    _processed.Add(item.Text);
                    await item.Complete();
                    Assert.True(_completed.Add(item.Id), $"{item.Text} was completed twice.");
                }
                catch (Exception expected) when (expected is SmrRejectedException or SmrUnknownOutcomeException or NoLongerHeldException)
                {
                    await world.Delay(node, 100);
                }
            }
        }

        private void RecordTaken(string node, QueueItem item)
        {
            if (!_checkers.TryGetValue(item.Id, out var checker))
                _checkers[item.Id] = checker = new HolderLimitChecker(world, 1);
            checker.RecordAcquired(node, item.Token, () => item.IsHeld);
        }
    }
}
