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
    public static TheoryData<ulong> Played => Seeds.Of(2);

    [Theory]
    [MemberData(nameof(Played))]
    public void Nothing_is_lost_and_no_two_work_on_the_same(ulong seed) => CoordinationWorld.Run(seed, world => new Workshop(world).Play());

    private sealed class Workshop(CoordinationWorld world)
    {
        private readonly SeededRandom _chance = world.World.RandomOf("workshop");
        private readonly Dictionary<long, Referee> _referees = [];
        private readonly List<Task> _all = [];
        private readonly HashSet<string> _added = [];
        private readonly HashSet<string> _saidDone = [];
        private readonly HashSet<long> _completed = [];
        private bool _isOver;

        public void Play()
        {
            new Hardship(world, Enter, () => _referees.Values.ToList().ForEach(referee => referee.Judge())).Play(strokes: 12);
            _isOver = true;
            world.AwaitKeys("x.queue/", 0);
            Assert.All(_all, one => Assert.Null(one.Exception));
            Assert.Empty(_added.Except(_saidDone));
            Assert.True(_added.Count > 20, $"{_added.Count} items were added.");
            Assert.True(_referees.Values.Sum(referee => referee.Taken) > _referees.Count, "No item was taken again.");
        }

        private void Enter(string node)
        {
            _all.AddRange(Order(node), Work(node), Work(node));
        }

        private async Task Order(string node)
        {
            while (!_isOver)
            {
                await world.Rest(node, 200 + _chance.Next(2000));
                var item = $"{node} {world.World.Now}";
                try
                {
                    await world[node].Queue("x").Add(item, _chance.Next(3));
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
                    Judge(node, item);
                    await world.Rest(node, _chance.Next(1000));
                    if (_chance.Chance(0.1))
                        continue;
                    _saidDone.Add(item.Text);
                    await item.Complete();
                    Assert.True(_completed.Add(item.Id), $"{item.Text} was completed twice.");
                }
                catch (Exception expected) when (expected is SmrRejectedException or SmrUnknownOutcomeException or NoLongerHeldException)
                {
                    await world.Rest(node, 100);
                }
            }
        }

        private void Judge(string node, QueueItem item)
        {
            if (!_referees.TryGetValue(item.Id, out var referee))
                _referees[item.Id] = referee = new Referee(world, 1);
            referee.Took(node, item.Token, () => item.IsHeld);
        }
    }
}
