using Akka.Actor;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// Runs complete nodes under the nemesis, and checks linearizability, exactly-once execution, equal digests and liveness after healing.
/// </summary>
public sealed class PluginTests(ITestOutputHelper output)
{
    private const int RegularSeeds = 15;
    private const int SoakSeeds = 200;

    // Injecting a fault proves nothing unless it took effect and the responsible component detected it.
    private static readonly string[] AllFaults =
    [
        "all killed", "clock drifts", "clock jumped", "connection reset", "damage found", "disk full", "disk too slow", "frame held back",
        "kill", "left in good order", "message repeated", "own writes read", "packet lost", "past state gone", "past state read", "pause",
        "power cut", "quarantine", "quarantine heard", "read failed", "read stalled", "recent state read",
        "record damaged", "snapshot", "transfer", "wiped disk", "write failed", "write failed but landed", "write of unknown outcome",
        "write rejected", "write stalled", "write torn",
    ];

    [Fact]
    public void Complete_nodes_keep_all_guarantees_under_every_seed()
    {
        var chosen = Soak.Number("SMR_PLUGIN_SEEDS");
        var seeds = chosen ?? Soak.Seeds(RegularSeeds, SoakSeeds);
        var needsCoverage = chosen is null or >= SoakSeeds;
        var from = Environment.GetEnvironmentVariable("SMR_PLUGIN_FROM") is { Length: > 0 } first ? ulong.Parse(first, null) : 1;
        var faults = new SortedDictionary<string, long>(StringComparer.Ordinal);
        var done = 0L;
        var played = 0;

        // A regular run continues until it has covered every fault.
        for (; played < seeds || (needsCoverage && played < SoakSeeds && !AllFaults.All(IsCovered)); played++)
        {
            var run = PluginRun.Of(from + (ulong)played);
            done += run.Done;
            foreach (var (fault, count) in run.FaultCounts)
                faults[fault] = faults.GetValueOrDefault(fault) + count;
        }

        output.WriteLine($"{played} seeds, {done} operations; {string.Join(", ", faults.Select(pair => $"{pair.Key} {pair.Value}"))}");
        if (needsCoverage)
            Assert.DoesNotContain(AllFaults, fault => !IsCovered(fault));

        bool IsCovered(string fault) => faults.GetValueOrDefault(fault) > 0;
    }

    [Fact]
    public void Same_seed_gives_the_same_run()
    {
        var (one,
            other) = (PluginRun.Of(3, new PluginScenario { KeepsText = true }), PluginRun.Of(3, new PluginScenario { KeepsText = true }));
        Assert.Null(SimulationTrace.FirstDifference(one.Trace, other.Trace));
        Assert.NotEqual(one.Trace.Hash, PluginRun.Of(4).Trace.Hash);
    }

    [Fact]
    public async Task A_seed_has_the_same_run_in_another_process()
    {
        // String hash codes differ between processes, and so does everything that depends on the order of a dictionary.
        var there = await Program.RunInChildProcess("plugin", 5);
        Assert.Equal(Program.Describe(PluginRun.Of(5).Trace), there);
    }

    [Fact]
    public void Stale_read_is_detected() => SomeSeedFails(new PluginScenario { Read = ReadConsistency.Local }, "the history of key");

    [Fact]
    public void Read_older_than_its_bound_is_detected() =>
        SomeSeedFails(new PluginScenario { ClientsForgetBounds = true }, "who asked for");

    [Fact]
    public void Command_applied_twice_is_detected() =>
        SomeSeedFails(new PluginScenario { ClientsRepeatBlindly = true }, "was run", "the history of key");

    [Fact]
    public void State_machine_that_differs_on_one_node_is_detected() =>
        SomeSeedFails(OneNodeDiffers with { ComparesResults = false }, "do not agree", "digests differ", "the history of key");

    [Fact]
    public void State_machine_that_differs_on_one_node_is_stopped_by_the_plugin() =>
        SomeSeedFails(OneNodeDiffers, "has another result than the leader recorded");

    private static PluginScenario OneNodeDiffers =>
        new() { Machine = static node => Props.Create(() => new Store(node == "n2" ? 1UL : 0UL)) };

    private static void SomeSeedFails(PluginScenario scene, params string[] verdicts)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            try
            {
                PluginRun.Of(seed, scene);
            }
            catch (SimulationException seen) when (verdicts.Any(verdict => seen.Message.Contains(verdict, StringComparison.Ordinal)))
            {
                return;
            }
        }

        Assert.Fail("Nobody has noticed.");
    }
}
