namespace Akka.Smr.Product.Simulation.Oracle.Serializability;

/// <summary>
/// Decides whether a list-append history is strictly serializable, with the method of Elle (Kingsbury and Alvaro, 2020). Values are unique
/// and lists only grow, so the longest read of a list reveals the order of its writes, and each read names the writes that it saw. The
/// history is valid if the resulting dependencies, together with real time, have no cycle.
/// </summary>
internal sealed class SerializabilityChecker
{
    private readonly IReadOnlyList<RecordedTransaction> _history;
    private readonly Dictionary<(string Key, int Value), Write> _writes = [];
    private readonly Dictionary<string, (int Reader, ListRead Read)> _longest = [];

    // The state of each list before each committed transaction that read it.
    private readonly List<(int Reader, string Key, int Length)> _snapshots = [];

    private SerializabilityChecker(IReadOnlyList<RecordedTransaction> history)
    {
        _history = history;
        foreach (var (number, transaction) in history.Index())
        {
            foreach (var appends in transaction.Operations.OfType<ListAppend>().GroupBy(static append => append.Key))
            {
                foreach (var (position, append) in appends.Index())
                {
                    if (!_writes.TryAdd((append.Key, append.Value), new Write(number, position, position == appends.Count() - 1)))
                        throw new ArgumentException($"The history must {append} only once.", nameof(history));
                }
            }
        }
    }

    /// <summary>Returns an anomaly of the history, or null if the history is strictly serializable.</summary>
    public static Anomaly? Check(IReadOnlyList<RecordedTransaction> history) => new SerializabilityChecker(history).Check();

    private Anomaly? Check()
    {
        var reads = (from each in _history.Index()
                     where each.Item.Outcome == KnownOutcome.Committed
                     from read in each.Item.Operations.OfType<ListRead>()
                     select (Reader: each.Index, Read: read)).ToList();
        foreach (var ofKey in reads.GroupBy(static each => each.Read.Key))
            _longest[ofKey.Key] = ofKey.MaxBy(static each => each.Read.Values.Count);
        return FirstOf(_longest.Values, longest => CheckValues(longest.Reader, longest.Read))
            ?? FirstOf(reads, each => CheckPrefix(each.Reader, each.Read))
            ?? FirstOf(reads.Select(static each => each.Reader).Distinct(), CheckReadsOf)
            ?? FindCycle(BuildGraph());
    }

    private static Anomaly? FirstOf<T>(IEnumerable<T> items, Func<T, Anomaly?> check) =>
        items.Select(check).FirstOrDefault(static anomaly => anomaly is not null);

    private Anomaly? CheckValues(int reader, ListRead read)
    {
        var (seen, counts) = (new HashSet<int>(), new Dictionary<int, int>());
        foreach (var value in read.Values)
        {
            if (!_writes.TryGetValue((read.Key, value), out var write))
                return Found(AnomalyKind.GarbageRead, $"No transaction appended {value} to {read.Key}.", reader);
            if (!seen.Add(value))
                return Found(AnomalyKind.DuplicateAppend, $"{read.Key} contains {value} twice.", reader, write.Writer);
            if (_history[write.Writer].Outcome == KnownOutcome.Aborted)
                return Found(AnomalyKind.AbortedRead, $"{read.Key} contains {value} of an aborted transaction.", reader, write.Writer);
            if (write.Position != counts.GetValueOrDefault(write.Writer))
                return Found(AnomalyKind.ProgramOrder, $"{read.Key} lacks a value that precedes {value}.", reader, write.Writer);
            counts[write.Writer] = write.Position + 1;
        }

        return null;
    }

    private Anomaly? CheckPrefix(int reader, ListRead read)
    {
        var longest = _longest[read.Key];
        var common = read.Values.Zip(longest.Read.Values).TakeWhile(static pair => pair.First == pair.Second).Count();
        return common == read.Values.Count
            ? null
            : CheckValues(reader, read) ?? Found(
                AnomalyKind.IncompatibleOrder,
                $"Element {common} of {read.Key} is both {read.Values[common]} and {longest.Read.Values[common]}.",
                reader,
                longest.Reader);
    }

    /// <summary>Checks that each read is one snapshot of the list plus the transaction's own appends, and records the snapshot.</summary>
    private Anomaly? CheckReadsOf(int reader)
    {
        foreach (var operations in _history[reader].Operations.GroupBy(static operation => operation.Key))
        {
            var (key, own, snapshot) = (operations.Key, new List<int>(), (int?)null);
            foreach (var operation in operations)
            {
                if (operation is ListAppend append)
                    own.Add(append.Value);
                if (operation is not ListRead { Values: var values })
                    continue;
                var length = values.Count - own.Count;
                var last = length > 0 ? _writes[(key, values[length - 1])] : null;
                if (length < 0 || length != (snapshot ??= length) || !values.Skip(length).SequenceEqual(own)
                    || values.Take(length).Any(value => _writes[(key, value)].Writer == reader))
                    return Found(AnomalyKind.ProgramOrder, $"A read of {key} contradicts its own transaction.", reader);
                if (last is { IsLast: false })
                    return Found(AnomalyKind.IntermediateRead, $"{key} was read between two appends.", reader, last.Writer);
            }

            if (snapshot is { } seen)
                _snapshots.Add((reader, key, seen));
        }

        return null;
    }

    private DependencyGraph BuildGraph()
    {
        var graph = new DependencyGraph(_history.Count);
        var writers = _longest.ToDictionary(
            static list => list.Key, list => list.Value.Read.Values.Select(value => _writes[(list.Key, value)].Writer).ToList());

        // A transaction with an unknown outcome has committed if any of its values was read. Otherwise it can be left out.
        var committed = Enumerable.Range(0, _history.Count).Where(number => _history[number].Outcome == KnownOutcome.Committed).ToList();
        var effective = committed.Concat(writers.Values.SelectMany(static list => list)).ToHashSet();

        // A committed value that no read contains follows all values that were read. That exposes lost writes and partial commits.
        var observed = _longest.SelectMany(static list => list.Value.Read.Values.Select(value => (list.Key, value))).ToHashSet();
        var unobserved = _writes.Where(write => effective.Contains(write.Value.Writer) && !observed.Contains(write.Key))
            .ToLookup(static write => write.Key.Key, static write => write.Value.Writer);
        IEnumerable<int> WritersAt(string key, int position) => position < writers[key].Count ? [writers[key][position]] : unobserved[key];

        foreach (var (key, order) in writers)
        {
            foreach (var (position, writer) in order.Index())
            {
                foreach (var next in WritersAt(key, position + 1))
                    graph.Add(writer, next, Dependency.Write, key);
            }
        }

        foreach (var (reader, key, length) in _snapshots)
        {
            if (length > 0)
                graph.Add(writers[key][length - 1], reader, Dependency.Read, key);
            foreach (var next in WritersAt(key, length))
                graph.Add(reader, next, Dependency.Anti, key);
        }

        graph.AddRealTime(
            effective.Select(number => (number, _history[number].InvokedAt)),
            committed.Select(number => (number, _history[number].CompletedAt)));
        return graph;
    }

    private Anomaly? FindCycle(DependencyGraph graph) => FirstOf(Enum.GetValues<Dependency>(), upTo =>
    {
        if (graph.FindCycle(upTo) is not { } cycle)
            return null;
        var kind = upTo switch
        {
            Dependency.Write => AnomalyKind.WriteCycle,
            Dependency.Read => AnomalyKind.CircularInformationFlow,
            Dependency.Anti => AnomalyKind.AntiDependencyCycle,
            _ => AnomalyKind.RealTimeCycle,
        };
        var steps = cycle.Select(edge => $"\n  {_history[edge.From]}\n    {Describe(edge)}");
        return new Anomaly(kind, $"Each transaction must precede the next, and the last must precede the first.{string.Concat(steps)}");
    });

    private static string Describe(DependencyGraph.Edge edge) => edge.Kind switch
    {
        Dependency.Write => $"appended to {edge.Key} before the next",
        Dependency.Read => $"appended to {edge.Key} what the next read",
        Dependency.Anti => $"read {edge.Key} without the append of the next",
        _ => "completed before the next was invoked",
    };

    private Anomaly Found(AnomalyKind kind, string what, params int[] transactions) =>
        new(kind, what + string.Concat(transactions.Distinct().Select(number => $"\n  {_history[number]}")));

    /// <param name="Writer">The number of the transaction.</param>
    /// <param name="Position">The number of the transaction's earlier appends to the same list.</param>
    /// <param name="IsLast">True if the transaction appends no further value to the list.</param>
    private sealed record Write(int Writer, int Position, bool IsLast);
}
