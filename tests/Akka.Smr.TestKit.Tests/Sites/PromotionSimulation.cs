using Akka.Smr.TestKit.Tests.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Tests.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Tests.Sites;

/// <summary>
/// Loses the primary under load, several times in a row, while nodes of both sites crash and the link fails. Each writer alternates between
/// two groups, and sends a command only after its last one was acknowledged. So a consistent cut keeps a prefix of each writer's commands.
/// </summary>
[Trait("Category", "Slow")]
public sealed class PromotionSimulation
{
    public static TheoryData<int> Seeds => Soak.Number("SMR_SEED") is { } seed
        ? [seed]
        : [.. Enumerable.Range(1, Soak.Number("SMR_SITE_SEEDS") ?? Soak.Seeds(regular: 4, soak: 200))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Each_promotion_keeps_one_consistent_cut_and_each_switch_over_keeps_everything(int seed) => Run(
        (ulong)seed,
        sites =>
        {
            var disasters = new Disasters(sites);
            for (var round = 0; round < 3; round++)
                disasters.Play();
        },
        seed % 2 == 0
            ? "akka.smr { site.retain-for = 0 s, group.raft { snapshot-after-entries = 60, trailing-entries = 40 } }"
            : "akka.smr.group.raft.snapshot-after-entries = 100",
        Notes,
        Copies);

    private sealed class Disasters(SiteWorld sites)
    {
        private const int WriterSpan = 100_000;

        private readonly SimulatedWorld _world = sites.World;
        private readonly SeededRandom _random = sites.World.RandomOf("disasters");
        private readonly List<Writer> _writers = [];
        private string[] _primary = East;
        private string[] _standby = West;

        public void Play()
        {
            sites.AwaitCaughtUp(_standby[0]);
            StartWriters();
            for (var trouble = _random.Next(1, 5); trouble > 0; trouble--)
                CauseTrouble();
            if (_random.Chance(0.3))
                SwitchOver();
            else
                Promote();
        }

        private void SwitchOver()
        {
            RepeatWithInterruptions(
                node => sites.Site(node).SwitchOver(), () => _standby.All(node => sites.Site(node).Role == SiteRole.Primary));
            Check(static (_, _) => true);
        }

        private void Promote()
        {
            sites.Link.Partition();
            _world.RunFor(TimeSpan.FromMilliseconds(_random.Next(0, 500)));
            sites.Crash(_primary);
            if (_random.Chance(0.3))
                Restart(_standby);
            sites.AwaitRole(_standby, SiteRole.Standby);
            sites.Until(
                () => sites.Site(_standby[0]).InspectPromotion(), static plan => plan is { Obstacle: null, HasConsistentCut: true });
            PromotionReport? report = null;
            RepeatWithInterruptions(async node => report = await sites.Site(node).Promote(Confirmed).ConfigureAwait(false), () => false);

            Assert.True(report!.IsConsistent);
            Check((group, result) => result.Index <= report.Groups.Single(promoted => promoted.Group == group).Index);
            sites.Link.Heal();
            sites.Start(_standby);
            sites.AwaitRole(_standby, SiteRole.Halted);
            sites.AwaitStatus(_standby[0], static status => status.Nodes.All(static node => node.Role is not null));
            sites.Await(sites.Site(_standby[0]).Rejoin(discardLostCommands: true));
        }

        /// <summary>Makes a call through two nodes at once, or crashes a node during it, until it succeeds.</summary>
        private void RepeatWithInterruptions(Func<string, Task> call, Func<bool> isDone)
        {
            for (var attempt = 0; ; attempt++)
            {
                _world.RunUntil(() => _standby.All(node => sites.Site(node).Role != SiteRole.Starting), Long);
                var caller = _random.Pick(_standby);
                List<Task> calls = [call(caller)];
                if (attempt == 0 && _random.Chance(0.3))
                    calls.Add(call(_random.Pick(_standby.Except([caller]).ToList())));
                if (attempt < 2 && calls.Count == 1 && _random.Chance(0.6))
                {
                    // A promotion first waits for the lost site's nodes.
                    var isSilent = _world[_primary[0]].State == NodeState.Down;
                    _world.RunFor(TimeSpan.FromMilliseconds((isSilent ? 3000 : 0) + _random.Next(0, 1500)));
                    var crashed = _random.Pick(_standby);
                    Restart(crashed);
                    if (crashed == caller)
                        continue;
                }

                _world.RunUntil(() => calls.TrueForAll(static one => one.IsCompleted), Long);
                if (calls.Exists(static one => one.IsCompletedSuccessfully) || isDone())
                    return;
                Assert.True(attempt < 6, $"Seed {_world.Seed}: {Assert.IsType<SmrRejectedException>(calls[0].Exception?.InnerException)}");
                _world.RunFor(TimeSpan.FromSeconds(2));
            }
        }

        /// <summary>Checks the new primary's state, and exchanges the sites.</summary>
        private void Check(Func<string, SmrResult<int>, bool> isPromised)
        {
            _writers.ForEach(static writer => writer.IsStopped = true);
            _world.RunFor(TimeSpan.FromSeconds(5));
            (_primary, _standby) = (_standby, _primary);
            var kept =
                sites.Groups.SelectMany(group => sites.Read(_primary[0], group: group)).ToLookup(static number => number / WriterSpan);
            foreach (var writer in _writers)
            {
                var own = kept[writer.Id].Select(static number => number % WriterSpan).Order().ToList();
                Assert.Equal(Enumerable.Range(0, own.Count), own);
                var promised = writer.Kept ?? writer.Results.Where((result, number) => isPromised(GroupOf(number), result)).Count();
                Assert.InRange(own.Count, promised, writer.Kept ?? (promised + 1));
                writer.Kept = own.Count;
            }
        }

        private void CauseTrouble()
        {
            _world.RunFor(TimeSpan.FromMilliseconds(_random.Next(100, 1500)));
            if (_random.Chance(0.3))
            {
                sites.Link.Partition();
                _world.RunFor(TimeSpan.FromMilliseconds(_random.Next(100, 5000)));
                sites.Link.Heal();
            }
            else
            {
                Restart(_random.Pick(_random.Chance(0.5) ? _primary : _standby));
            }

            _world.RunFor(TimeSpan.FromMilliseconds(_random.Next(0, 1500)));
        }

        private void Restart(params string[] nodes)
        {
            sites.Crash(nodes);
            _world.RunFor(TimeSpan.FromMilliseconds(_random.Next(0, 1000)));
            sites.Start(nodes);
        }

        private void StartWriters()
        {
            var nodes = _primary;
            for (var i = 0; i < 3; i++)
            {
                _writers.Add(new Writer(_writers.Count));
                Send(_writers[^1]);
            }

            void Send(Writer writer)
            {
                var (number, node) = (writer.Results.Count, _random.Pick(nodes));
                var call = _world[node].State != NodeState.Running ? null : sites[node, GroupOf(number)].Execute<int>(
                    new Note((writer.Id * WriterSpan) + number), $"writer-{writer.Id}", (number / 2) + 1);
                Check(_world.Now + TimeSpan.FromSeconds(5));

                void Check(TimeSpan end) => _world.After(TimeSpan.FromMilliseconds(_random.Next(1, 25)), "writer", () =>
                {
                    if (call is { IsCompleted: false } && _world.Now < end)
                    {
                        Check(end);
                        return;
                    }

                    if (call is { IsCompleted: true, Result.IsDone: true })
                        writer.Results.Add(call.Result);
                    if (!writer.IsStopped)
                        Send(writer);
                });
            }
        }

        private static string GroupOf(int number) => number % 2 == 0 ? Notes : Copies;
    }

    private sealed class Writer(int id)
    {
        public int Id => id;

        /// <summary>The results of its acknowledged commands, in order.</summary>
        public List<SmrResult<int>> Results { get; } = [];

        public bool IsStopped { get; set; }

        /// <summary>The number of its commands that the first check has found. No later round may change it.</summary>
        public int? Kept { get; set; }
    }
}
