using System.Globalization;

namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>A stamp that a client has received, and everything that was read at it.</summary>
/// <param name="Value">The stamp.</param>
/// <param name="Source">The call that has returned it: a transaction, or a request for a current stamp.</param>
internal sealed record KnownStamp(long Value, Attempt Source)
{
    /// <summary>The regions of a current stamp; empty for that of a transaction.</summary>
    public IReadOnlyList<string> CurrentOf { get; init; } = [];

    /// <summary>The lists as each read has shown them. A scan shows a list that it leaves out as empty.</summary>
    public List<StaleRead> Reads { get; } = [];

    public override string ToString() => $"the stamp {Value} of {Source.Operation}";
}

/// <summary>
/// Judges the reads at stamps. A stamp belongs to the history in which it was returned, and a read at it must show that history, also
/// after a fork. Stamps order the transactions, and each shows exactly those up to it.
/// </summary>
internal sealed class StampChecker(IRun run, ClientLog log)
{
    private readonly Histories _histories = log.Histories();

    /// <summary>Returns the stamp of a transaction that is done; zero for any other answer.</summary>
    public static long StampOf(Answer answer) =>
        answer.IsDone && answer.Identity.Split('@') is [_, var stamp] ? long.Parse(stamp, CultureInfo.InvariantCulture) : 0;

    public void Check(IEnumerable<KnownStamp> stamps)
    {
        var certain = stamps.Where(stamp => _histories.EarliestAt(stamp.Source.Operation.Attempts[0].SentAt) == HistoryOf(stamp));
        foreach (var ofHistory in certain.GroupBy(HistoryOf))
        {
            var history = ofHistory.Key;
            var reads = ofHistory.SelectMany(static stamp => stamp.Reads, static (stamp, read) => (stamp, read))
                .Where(one => _histories.IsIntact(one.read.List, history)).ToList();
            foreach (var ofList in reads.GroupBy(static one => one.read.List))
                CheckGrowth([.. ofList.OrderBy(static one => one.stamp.Value)]);
            foreach (var ofStamp in reads.GroupBy(static one => one.stamp, static one => one.read))
            {
                var state = ofStamp.DistinctBy(static read => read.List).ToDictionary(static read => read.List, static read => read.Values);
                foreach (var operation in log.Operations)
                    CheckOperation(operation, ofStamp.Key, state, history);
            }
        }
    }

    private int HistoryOf(KnownStamp stamp) => _histories.LatestAt(stamp.Source.AnsweredAt);

    /// <summary>Checks that a list is the same at equal stamps, and only grows with the stamp.</summary>
    private void CheckGrowth(List<(KnownStamp Stamp, StaleRead Read)> reads)
    {
        foreach (var (earlier, later) in reads.Zip(reads.Skip(1)))
        {
            var (before, after) = (earlier.Read.Values, later.Read.Values);
            if (earlier.Stamp.Value == later.Stamp.Value ? !after.SequenceEqual(before) : !after.AsSpan().StartsWith(before))
                run.Fail(Violations.Stamp, $"{Describe(earlier.Stamp, earlier.Read)}, but {Describe(later.Stamp, later.Read)}.");
        }

        static string Describe(KnownStamp stamp, StaleRead read) =>
            $"{read.Reader} saw {read.List} = [{string.Join(' ', read.Values)}] at {read.At} and {stamp}";
    }

    private void CheckOperation(Operation operation, KnownStamp stamp, Dictionary<ListId, int[]> state, int history)
    {
        var written = operation.Steps.Where(step => state.ContainsKey(step.List))
            .SelectMany(step => step.Values, (step, value) => state[step.List].Contains(value)).Distinct().ToList();
        var done = operation.Attempts.Find(attempt => attempt.Answer.IsDone && _histories.Binds(attempt, history));
        if (written.Count > 1)
            Fail("only a part of");
        if (stamp.CurrentOf.Count > 0)
        {
            var isNamed = operation.Steps.Any(step => step.Values.Length > 0 && stamp.CurrentOf.Contains(step.List.Part));
            if (isNamed && written is [false] && done?.AnsweredPosition < stamp.Source.SentPosition)
                Fail("nothing of the earlier");
            if (isNamed && written is [true] && operation.Attempts[0].SentPosition > stamp.Source.AnsweredPosition)
                Fail("the later");
        }

        // A transaction has seen each of its lists at its own stamp.
        if (done is null || StampOf(done.Answer) is not (> 0 and var own))
            return;
        if (written is [var isShown] && isShown != own <= stamp.Value)
            Fail(isShown ? "the later" : "nothing of the earlier");
        foreach (var (step, seen) in operation.Steps.Zip(done.Answer.Lists).Reverse().DistinctBy(static pair => pair.First.List))
        {
            if (seen is not null && state.TryGetValue(step.List, out var shown) && !IsInOrder(own, seen, stamp.Value, shown))
                Fail($"{step.List} = [{string.Join(' ', shown)}], which contradicts");
        }

        void Fail(string what) => run.Fail(Violations.Stamp, $"A read at {stamp} shows {what} {operation}.");
    }

    private static bool IsInOrder(long one, int[] atOne, long other, int[] atOther) =>
        (one > other || atOther.AsSpan().StartsWith(atOne)) && (other > one || atOne.AsSpan().StartsWith(atOther));
}
