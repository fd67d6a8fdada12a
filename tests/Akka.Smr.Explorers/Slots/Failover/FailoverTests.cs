using Xunit;

namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>Explores the database's failovers with seeded schedules.</summary>
public sealed class FailoverTests
{
    private const int MaxSeeds = 300_000;

    public static TheoryData<FailoverMistake> Mistakes => [.. Enum.GetValues<FailoverMistake>().Except([FailoverMistake.None])];

    [Fact]
    public void No_schedule_loses_a_command_or_confirms_a_stale_read()
    {
        var outcomes = Soak.Range(3_000, MaxSeeds).SelectMany(static seed => Run((int)seed, FailoverMistake.None).Outcomes).ToHashSet();

        Assert.Equal(
            [
                "commands after two failovers", "late slot", "omitted slot", "read", "recovery", "repair", "restart", "rewrite",
                "standby ahead of a promotion", "start after a notice",
            ],
            outcomes.Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void Omitted_rule_is_found(FailoverMistake mistake)
    {
        var seed = Enumerable.Range(1, MaxSeeds).FirstOrDefault(
            seed => Record.Exception(() => new FailoverModel(seed, mistake).Run()) is SafetyViolationException);

        Assert.NotEqual(0, seed);
        Run(seed, FailoverMistake.None);
    }

    private static FailoverModel Run(int seed, FailoverMistake mistake)
    {
        try
        {
            return new FailoverModel(seed, mistake).Run();
        }
        catch (SafetyViolationException violation)
        {
            throw new InvalidOperationException($"Seed {seed}: {violation.Message}", violation);
        }
    }
}
