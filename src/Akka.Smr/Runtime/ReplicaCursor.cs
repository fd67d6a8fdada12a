namespace Akka.Smr.Runtime;

/// <summary>Visits replicas in rounds, each replica once per round. The user decides when to move on and what follows a round.</summary>
/// <typeparam name="T">The address or ref of a replica.</typeparam>
/// <param name="replicas">The replicas, in order. The list may be empty.</param>
/// <param name="first">The index at which each round starts; the round wraps around the end of the list.</param>
internal sealed class ReplicaCursor<T>(IReadOnlyList<T> replicas, int first = 0)
{
    // The number of replicas visited in this round, including the current one.
    private int _visited;

    /// <summary>The number of replicas.</summary>
    public int Count => replicas.Count;

    /// <summary>True if the cursor is on a replica. False before the first round and between rounds.</summary>
    public bool HasCurrent => _visited > 0;

    /// <summary>The current replica. Valid only if <see cref="HasCurrent"/>.</summary>
    public T Current => replicas[(first + _visited - 1) % replicas.Count];

    /// <summary>Moves to the next replica. Returns false at the end of a round; the next call starts another round.</summary>
    public bool MoveNext()
    {
        _visited = _visited < replicas.Count ? _visited + 1 : 0;
        return HasCurrent;
    }
}
