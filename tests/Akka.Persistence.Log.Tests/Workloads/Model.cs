using System.Globalization;

namespace Akka.Persistence.Log.Tests.Workloads;

/// <summary>The expected state after a sequence of operations, comparable as a few lines of text.</summary>
internal sealed class Model
{
    private readonly SortedDictionary<string, Actor> _actors = new(StringComparer.Ordinal);

    private Model()
    {
        foreach (var id in Operation.Ids)
            _actors[id] = new Actor(0, [], []);
    }

    private Model(Model other)
    {
        foreach (var (id, actor) in other._actors)
            _actors[id] = actor with { Events = new(actor.Events), Snapshots = new(actor.Snapshots) };
    }

    public static Model Empty { get; } = new();

    /// <summary>Returns the state after one more operation.</summary>
    public Model After(Operation operation)
    {
        var next = new Model(this);
        var actor = next._actors[operation.Id];
        switch (operation.Kind)
        {
            case OperationKind.Write:
                for (var i = 0; i < operation.Count; i++)
                    actor.Events[operation.Number + i] = operation.Bytes;
                next._actors[operation.Id] = actor with { Highest = operation.Number + operation.Count - 1 };
                break;
            case OperationKind.Delete:
                Remove(actor.Events, operation.Number);
                break;
            case OperationKind.SaveSnapshot:
                actor.Snapshots[operation.Number] = operation.Bytes;
                break;
            case OperationKind.DeleteSnapshots:
                Remove(actor.Snapshots, operation.Number);
                break;
        }

        return next;
    }

    /// <summary>Returns one line per persistence id.</summary>
    public string Describe() =>
        string.Join(
            '\n',
            _actors.Select(static named => Line(named.Key, named.Value.Highest, named.Value.Events, named.Value.Snapshots.TakeLast(1))));

    /// <summary>Formats the journal and snapshot state of one persistence id.</summary>
    public static string Line(
        string id, long highest, IEnumerable<KeyValuePair<long, int>> events, IEnumerable<KeyValuePair<long, int>> latestSnapshot) =>
        string.Create(CultureInfo.InvariantCulture, $"{id}: {highest}; {List(events)}; {List(latestSnapshot)}");

    private static string List(IEnumerable<KeyValuePair<long, int>> numbered) =>
        string.Join(' ', numbered.Select(static one => $"{one.Key}({one.Value})"));

    private static void Remove(SortedDictionary<long, int> numbered, long upTo)
    {
        foreach (var number in numbered.Keys.Where(number => number <= upTo).ToList())
            numbered.Remove(number);
    }

    private sealed record Actor(long Highest, SortedDictionary<long, int> Events, SortedDictionary<long, int> Snapshots);
}
