using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Determinism;

/// <summary>Each cause of divergence between replicas is detected, reported and distinguished from the other causes.</summary>
[Trait("Clock", "Real")]
public sealed class DeterminismCheckTests
{
    private static readonly object[] Words =
        [new Say("ada"), new Say("bob"), new Say("eve"), new Forget("bob"), new Forget("nobody"), new Say("ian"), new Say("Ada"),
            new GetWords()];

    private static readonly object[] Said = [.. Words.OfType<Say>()];

    [Fact]
    public void Deterministic_state_machine_passes() => DeterminismCheck.Of<Sound>(Words);

    [Fact]
    public void Reading_the_clock_is_detected() => Finds<ReadsTheClock>("gives different results in two runs", 1);

    /// <summary>A second can end before any command, so the first one that differs is not known.</summary>
    [Fact]
    public void Reading_the_clock_in_whole_seconds_is_detected() =>
        Finds<ReadsTheClockBySeconds>("gives different results in two runs", command: null);

    [Fact]
    public void New_guids_are_detected() => Finds<MakesGuids>("gives different results in two runs", 1);

    [Fact]
    public void Dependence_on_the_culture_is_detected()
    {
        var found = Finds<WritesAsItsThreadDoes>("depends on the culture", 1);
        Assert.Contains("\"1.5\" and \"1,5\"", found, StringComparison.Ordinal);
    }

    [Fact]
    public void Dependence_on_HashSet_order_is_detected()
    {
        object[] commands = [new Say("ada"), new Say("bob"), new Say("eve"), new Forget("bob"), new Forget("ada"), new Say("ian")];
        Finds<ShowsTheOrderOfASet>("the order of a HashSet", 6, commands);
    }

    [Fact]
    public void Dependence_on_hash_code_order_is_detected() =>
        Finds<ShowsTheOrderOfHashCodes>(
            "hash codes of strings", null, [.. Enumerable.Range(0, 50).Select(static i => new Say($"word {i}"))]);

    [Fact]
    public void State_missing_from_a_snapshot_is_detected() => Finds<ForgetsInItsSnapshot>("its Snapshot omits", 2);

    [Fact]
    public void Lost_comparer_is_detected()
    {
        var found = Finds<LosesAComparer>("the comparer of a collection", 5);
        Assert.Contains("2 and 1", found, StringComparison.Ordinal);
    }

    [Fact]
    public void Restore_that_does_not_clear_the_old_state_is_detected() =>
        Finds<RestoresOnTop>("does not return to its earlier state after a restore", 1);

    [Fact]
    public void Dependence_on_the_time_zone_is_detected() => Finds<KnowsItsTimeZone>("depends on the time zone", 1);

    [Fact]
    public void State_machine_with_constructor_arguments_can_be_checked() =>
        DeterminismCheck.Of(Props.Create(() => new Greets("hello", 3)), Said);

    [Fact]
    public void Unhandled_message_type_is_reported()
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
