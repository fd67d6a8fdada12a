using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Determinism;

/// <summary>Each cause of divergence between replicas is detected, reported and distinguished from the other causes.</summary>
public sealed class DeterminismCheckTests
{
    private static readonly object[] Words =
        [new Say("ada"), new Say("bob"), new Say("eve"), new Forget("bob"), new Forget("nobody"), new Say("ian"), new Say("Ada"), new GetWords()];

    private static readonly object[] Said = [.. Words.OfType<Say>()];

    [Fact]
    public void A_machine_that_keeps_to_the_rules_passes() => DeterminismCheck.Of<Sound>(Words);

    [Fact]
    public void A_clock_is_found() => Finds<ReadsTheClock>("gives different results in two runs", 1);

    [Fact]
    public void A_clock_that_counts_seconds_is_found() => Finds<ReadsTheClockBySeconds>("gives different results in two runs", 1);

    [Fact]
    public void New_guids_are_found() => Finds<MakesGuids>("gives different results in two runs", 1);

    [Fact]
    public void The_culture_is_found()
    {
        var found = Finds<WritesAsItsThreadDoes>("depends on the culture", 1);
        Assert.Contains("\"1.5\" and \"1,5\"", found, StringComparison.Ordinal);
    }

    [Fact]
    public void The_order_of_a_set_is_found()
    {
        object[] commands = [new Say("ada"), new Say("bob"), new Say("eve"), new Forget("bob"), new Forget("ada"), new Say("ian")];
        Finds<ShowsTheOrderOfASet>("the order of a HashSet", 6, commands);
    }

    [Fact]
    public void The_order_of_hash_codes_is_found() =>
        Finds<ShowsTheOrderOfHashCodes>("hash codes of strings", null, [.. Enumerable.Range(0, 50).Select(static i => new Say($"word {i}"))]);

    [Fact]
    public void What_a_snapshot_forgets_is_found() => Finds<ForgetsInItsSnapshot>("its Snapshot omits", 2);

    [Fact]
    public void A_lost_comparer_is_found()
    {
        var found = Finds<LosesAComparer>("the comparer of a collection", 5);
        Assert.Contains("2 and 1", found, StringComparison.Ordinal);
    }

    [Fact]
    public void A_state_that_is_restored_on_top_of_another_is_found() => Finds<RestoresOnTop>("does not return to its earlier state after a restore", 1);

    [Fact]
    public void A_time_zone_is_found() => Finds<KnowsItsTimeZone>("depends on the time zone", 1);

    [Fact]
    public void A_machine_may_need_arguments() => DeterminismCheck.Of(Props.Create(() => new Greets("hello", 3)), Said);

    [Fact]
    public void What_it_can_not_take_is_named()
    {
        var thrown = Assert.Throws<ArgumentException>(() => DeterminismCheck.Of<Sound>(new Say("hello"), "bob"));
        Assert.Contains("Sound has no handler for String", thrown.Message, StringComparison.Ordinal);
    }

    private static string Finds<TMachine>(string reason, int? command, object[]? commands = null)
        where TMachine : StateMachineBase
    {
        var thrown = Assert.Throws<DeterminismException>(() => DeterminismCheck.Of<TMachine>(commands ?? Said));
        Assert.StartsWith($"{typeof(TMachine).Name} ", thrown.Message, StringComparison.Ordinal);
        Assert.Contains(reason, thrown.Message.Split('\n')[0], StringComparison.Ordinal);
        if (command is not null)
            Assert.Equal(command, thrown.Command);
        return thrown.Message;
    }
}
