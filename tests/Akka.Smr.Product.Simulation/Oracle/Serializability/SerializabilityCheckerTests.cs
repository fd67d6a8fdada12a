using Xunit;

namespace Akka.Smr.Product.Simulation.Oracle.Serializability;

/// <summary>
/// Tests the checker on known anomalies, and against a search of all serial orders. In a history, "|" separates transactions. "x+1" appends
/// 1 to x, and "x=12" reads the list [1, 2]. A transaction is committed unless it starts with "aborted" or "unknown". "@1-2" gives its
/// times; without times, it is concurrent with all others.
/// </summary>
public sealed class SerializabilityCheckerTests
{
    [Theory]
    [InlineData("x+1 y+1 @1-2 | x=1 y=1 x+2 x=12 @3-4 | x=12 y=1 @5-6")]
    [InlineData("x+1 y+1 @1-4 | x= y= @2-3 | x=1 y=1 @2-3")]
    [InlineData("x+1 @1-2 | x= @2-3")]
    [InlineData("aborted x+1 y=7 @1-2 | x= @3-4")]
    [InlineData("unknown x+1 y+1 @1-2 | x= y= @3-4")]
    [InlineData("unknown x+1 y+1 @1-2 | x= y= @3-4 | x=1 y=1 @5-6")]
    [InlineData("x+1 | x+2 | x+3 | x=2")]
    public void Valid_history_is_accepted(string history) => Assert.Null(SerializabilityChecker.Check(Parse(history)));

    [Theory]
    [InlineData("value from nowhere", "x+1 | x=12", AnomalyKind.GarbageRead)]
    [InlineData("retry applied twice", "x+1 | x=11", AnomalyKind.DuplicateAppend)]
    [InlineData("aborted read", "aborted x+1 | x=1", AnomalyKind.AbortedRead)]
    [InlineData("aborted read that is later undone", "aborted x+1 | x=1 | x+2 x+3 | x=23", AnomalyKind.AbortedRead)]
    [InlineData("intermediate read", "x+1 x+2 | x=1 | x=12", AnomalyKind.IntermediateRead)]
    [InlineData("intermediate read under an own append", "x+1 x+2 | x+3 x=13", AnomalyKind.IntermediateRead)]
    [InlineData("own append is missing", "x+1 x=", AnomalyKind.ProgramOrder)]
    [InlineData("own append is read early", "x=1 x+1", AnomalyKind.ProgramOrder)]
    [InlineData("non-repeatable read", "x+1 | x= x=1", AnomalyKind.ProgramOrder)]
    [InlineData("appends are swapped", "x+1 x+2 | x=21", AnomalyKind.ProgramOrder)]
    [InlineData("diverged replicas", "x+1 | x+2 | x=12 | x=21", AnomalyKind.IncompatibleOrder)]
    [InlineData("dirty write", "x+1 y+1 | x+2 y+2 | x=12 y=21", AnomalyKind.WriteCycle)]
    [InlineData("interleaved appends", "x+1 x+3 | x+2 | x=123", AnomalyKind.WriteCycle)]
    [InlineData("each reads the other", "x+1 y=1 | y+1 x=1", AnomalyKind.CircularInformationFlow)]
    [InlineData("lost update", "x= x+1 | x= x+2 | x=12", AnomalyKind.AntiDependencyCycle)]
    [InlineData("read skew", "x+1 y+1 | x=1 y=", AnomalyKind.AntiDependencyCycle)]
    [InlineData("write skew", "x= y+1 | y= x+1", AnomalyKind.AntiDependencyCycle)]
    [InlineData("long fork", "x+1 | y+1 | x=1 y= | x= y=1", AnomalyKind.AntiDependencyCycle)]
    [InlineData("partial commit with an unknown outcome", "unknown x+1 y+1 | x=1 y=", AnomalyKind.AntiDependencyCycle)]
    [InlineData("stale read", "x+1 @1-2 | x= @3-4 | x=1 @5-6", AnomalyKind.RealTimeCycle)]
    [InlineData("lost write", "x+1 @1-2 | x+2 @3-4 | x=2 @5-6", AnomalyKind.RealTimeCycle)]
    [InlineData("read from the future", "x=1 @1-2 | unknown x+1 @3-4", AnomalyKind.RealTimeCycle)]
    [InlineData("causal reverse", "x+1 @1-2 | y+1 @3-4 | x= y=1 @0-9", AnomalyKind.RealTimeCycle)]
    [InlineData("partial commit, seen by plain reads", "x+1 y+1 @0-9 | x=1 @1-2 | z= @3-4 | y= @5-6", AnomalyKind.RealTimeCycle)]
    public void Known_anomaly_is_found_and_named(string anomaly, string history, object kind)
    {
        var found = SerializabilityChecker.Check(Parse(history));

        Assert.True(kind.Equals(found?.Kind), $"{anomaly}: {found}");
    }

    [Fact]
    public void Cycle_in_a_long_history_is_reported_with_only_its_transactions()
    {
        List<RecordedTransaction> history = [.. Parse("x+1 @1-2")];
        history.AddRange(Enumerable.Range(1, 50_000).Select(
            static number => new RecordedTransaction("other", KnownOutcome.Committed, 10 * number, (10 * number) + 1, [])));
        history.Add(new RecordedTransaction("late", KnownOutcome.Committed, 900_000, 900_001, [new ListRead("x", [])]));

        Assert.Equal(
            """
            RealTimeCycle: Each transaction must precede the next, and the last must precede the first.
              T0 (Committed, 1 to 2): append 1 to x
                completed before the next was invoked
              late (Committed, 900000 to 900001): read x = []
                read x without the append of the next
            """,
            SerializabilityChecker.Check(history)?.ToString());
    }

    [Fact]
    public void History_that_appends_a_value_twice_is_rejected() =>
        Assert.Throws<ArgumentException>(() => SerializabilityChecker.Check(Parse("x+1 | x+1")));

    [Fact]
    public void Checker_agrees_with_a_search_of_all_serial_orders()
    {
        var (random, valid, cases) = (new SeededRandom(1), 0, Soak.Seeds(regular: 5_000, soak: 500_000));
        for (var i = 0; i < cases; i++)
        {
            var history = RandomHistory(random);
            var (anomaly, isValid) = (SerializabilityChecker.Check(history), HasSerialOrder(history, []));
            if (isValid != anomaly is null)
                Assert.Fail($"The checker found [{anomaly}] in:\n{string.Join('\n', history)}");
            valid += isValid ? 1 : 0;
        }

        Assert.InRange(valid, cases / 5, cases * 4 / 5);
    }

    /// <summary>Interleaves a few transactions without isolation. Some reads are stale, and some appends are lost.</summary>
    private static List<RecordedTransaction> RandomHistory(SeededRandom random)
    {
        var lists = new Dictionary<string, List<int>> { ["x"] = [], ["y"] = [] };
        var operations = Enumerable.Range(0, 2 + random.Next(4)).Select(static _ => new List<ListOperation>()).ToList();
        var current = 0;
        for (var value = 1; value < 10; value++)
        {
            current = random.Chance(0.2) ? random.Next(operations.Count) : Math.Min(current + random.Next(2), operations.Count - 1);
            var key = random.Pick(["x", "y"]);
            var isRead = random.Chance(0.4);
            if (!isRead && random.Chance(0.95))
                lists[key].Add(value);
            operations[current].Add(
                isRead ? new ListRead(key, [.. lists[key].SkipLast(random.Chance(0.1) ? 1 : 0)]) : new ListAppend(key, value));
        }

        return [.. operations.Select((own, number) => new RecordedTransaction(
            $"T{number}",
            random.Chance(0.75) ? KnownOutcome.Committed : random.Pick([KnownOutcome.Unknown, KnownOutcome.Unknown, KnownOutcome.Aborted]),
            number - random.Next(3),
            number + random.Next(3),
            own))];
    }

    private static bool HasSerialOrder(List<RecordedTransaction> remaining, List<ListAppend> applied)
    {
        var required = remaining.FindAll(static each => each.Outcome == KnownOutcome.Committed);
        return required.Count == 0 || remaining.Exists(next =>
        {
            if (next.Outcome == KnownOutcome.Aborted || required.Exists(other => other.CompletedAt < next.InvokedAt))
                return false;
            List<ListAppend> state = [.. applied];
            foreach (var operation in next.Operations)
            {
                if (operation is ListAppend append)
                    state.Add(append);
                else if (next.Outcome == KnownOutcome.Committed && !((ListRead)operation).Values.SequenceEqual(
                    state.Where(each => each.Key == operation.Key).Select(static each => each.Value)))
                    return false;
            }

            return HasSerialOrder(remaining.FindAll(other => other != next), state);
        });
    }

    private static List<RecordedTransaction> Parse(string history) => [.. history.Split('|').Select(static (text, number) =>
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var times = words[^1][0] == '@' ? words[^1][1..].Split('-').Select(long.Parse).ToArray() : [0, 100];
        return new RecordedTransaction(
            $"T{number}",
            Enum.TryParse<KnownOutcome>(words[0], ignoreCase: true, out var outcome) ? outcome : KnownOutcome.Committed,
            times[0],
            times[1],
            [.. words.Where(static word => word[1] is '+' or '=').Select(static ListOperation (word) => word[1] == '+'
                ? new ListAppend(word[..1], word[2] - '0')
                : new ListRead(word[..1], [.. word[2..].Select(static digit => digit - '0')]))]);
    })];
}
