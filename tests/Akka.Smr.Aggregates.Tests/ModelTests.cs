using System.Buffers;
using System.Globalization;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>
/// Sends random commands to many aggregates and compares the results with a reference model. Three shards receive the same commands and
/// keep all, a few or none of their aggregates active. Occasionally a shard is restored from a snapshot. SMR_SEED=n runs one seed.
/// </summary>
[Collection(nameof(OneSystem))]
[Trait("Category", "Slow")]
public sealed class ModelTests(OneSystem one)
{
    private const int Steps = 600;

    public static TheoryData<int> Seeds =>
        Environment.GetEnvironmentVariable("SMR_SEED") is { } seed
            ? [int.Parse(seed, CultureInfo.InvariantCulture)]
            : [.. Enumerable.Range(1, 8)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Active_passivated_and_restored_aggregates_match_the_model(int seed)
    {
        var random = new Random(seed);
        var model = new ModelBank();
        InMemoryShard[] shards = [one.Shard<Account>(), one.Shard<Account>(awake: 3), one.Shard<Account>(awake: 0)];
        for (var step = 0; step < Steps; step++)
        {
            if (random.Next(10) == 0)
            {
                var time = TimeSpan.FromSeconds(random.Next(20));
                var expected = model.AdvanceTime(time);
                Assert.All(shards, shard => Assert.Equal(expected, AdvanceTime(shard, time)));
            }
            else
            {
                var (id, command) = ($"{random.Next(12)}", CommandOf(random));
                var expected = model.Run(id, command);
                Assert.All(shards, shard => Assert.Equal(expected, Answer(shard.Run(new AggregateCommand(id, command)))));
            }

            if (random.Next(50) == 0)
                shards[random.Next(3)] = Restored(shards[random.Next(3)], random.Next(5));
        }

        Assert.All(shards, shard => Assert.Equal(model.Count, shard.Machine.Count.All));
        Assert.Single(shards.Select(shard => shard.Digest()).Distinct());

        // The timers and the published events must also be equal.
        Assert.Single(shards.Select(shard => Convert.ToHexString(SaveScheduledWork(shard).Span)).Distinct());
    }

    private static object CommandOf(Random random) => random.Next(12) switch
    {
        0 or 1 or 2 => new Deposit(random.Next(100)),
        3 or 4 => new Withdraw(random.Next(100)),
        5 or 6 => new Hold($"{random.Next(4)}", random.Next(50), random.Next(60)),
        7 => new Release($"{random.Next(4)}"),
        8 => new ReleaseAll(),
        9 => new Close(),
        _ => new Explode(random.Next(2) == 0 ? "event" : "reply"),
    };

    private static object? Answer((object? Reply, string? WhyNot) result) => result.WhyNot ?? result.Reply;

    private static List<object?> AdvanceTime(InMemoryShard shard, TimeSpan time)
    {
        var until = shard.ClusterTime + time;
        var answers = new List<object?>();
        while (shard.RunNextTimer(until) is { } result)
            answers.Add(Answer(result));
        shard.ClusterTime = until;
        return answers;
    }

    /// <summary>Creates a new shard from a snapshot of the given one.</summary>
    private InMemoryShard Restored(InMemoryShard from, int awake)
    {
        var shard = one.Shard<Account>(awake);
        shard.Load(from.Save());
        shard.Agenda.Load(SaveScheduledWork(from));
        (shard.Index, shard.ClusterTime) = (from.Index, from.ClusterTime);
        return shard;
    }

    private static ReadOnlyMemory<byte> SaveScheduledWork(InMemoryShard shard)
    {
        var agenda = new ArrayBufferWriter<byte>();
        shard.Agenda.Save(agenda);
        return agenda.WrittenMemory;
    }
}
