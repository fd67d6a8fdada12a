namespace Akka.Persistence.Log.Tests.Workloads;

/// <summary>One request of an actor. Operations derive from a seed, so another process can reconstruct them from their count.</summary>
/// <param name="Kind">The kind of operation.</param>
/// <param name="Id">The persistence id.</param>
/// <param name="Number">The first event to write, the snapshot to save, or the last one to delete.</param>
/// <param name="Count">The number of events written atomically.</param>
/// <param name="Bytes">The size of each event or of the snapshot.</param>
internal sealed record Operation(OperationKind Kind, string Id, long Number, int Count, int Bytes)
{
    /// <summary>All persistence ids in use.</summary>
    public static IReadOnlyList<string> Ids { get; } = ["actor 0", "actor 1", "actor 2"];

    /// <summary>Returns operations that include at least one of each kind.</summary>
    public static Operation[] Mixed(int count, int seed)
    {
        Operation[] some = [.. From(seed).Take(count)];
        return some.DistinctBy(static one => one.Kind).Count() == Enum.GetValues<OperationKind>().Length ? some : Mixed(count, seed + 1000);
    }

    /// <summary>Returns an infinite sequence of operations.</summary>
    public static IEnumerable<Operation> From(int seed)
    {
        var random = new Random(seed);
        var highest = new Dictionary<string, long>();
        while (true)
        {
            var id = Ids[random.Next(Ids.Count)];
            var written = highest.GetValueOrDefault(id);
            var kind = random.Next(10) switch
            {
                0 or 1 when written > 0 => OperationKind.Delete,
                2 when written > 0 => OperationKind.SaveSnapshot,
                3 when written > 0 => OperationKind.DeleteSnapshots,
                _ => OperationKind.Write,
            };
            if (kind != OperationKind.Write)
            {
                yield return new Operation(
                    kind, id, kind == OperationKind.SaveSnapshot ? written : random.NextInt64(1, written + 1), 0, random.Next(3000));
                continue;
            }

            var count = random.Next(1, 5);
            yield return new Operation(kind, id, written + 1, count, random.Next(1500));
            highest[id] = written + count;
        }
    }
}
