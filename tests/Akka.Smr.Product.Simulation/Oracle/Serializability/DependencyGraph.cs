namespace Akka.Smr.Product.Simulation.Oracle.Serializability;

/// <summary>The reason why one transaction must precede another. Each kind is searched together with all earlier kinds.</summary>
internal enum Dependency
{
    /// <summary>The second transaction appended after the first.</summary>
    Write,

    /// <summary>The second transaction read what the first appended.</summary>
    Read,

    /// <summary>The first transaction did not see what the second appended.</summary>
    Anti,

    /// <summary>The first transaction completed before the second was invoked.</summary>
    RealTime,
}

/// <summary>The order constraints between transactions, which are numbered from zero.</summary>
internal sealed class DependencyGraph(int transactions)
{
    // The nodes after the transactions are points in time.
    private readonly List<List<Edge>> _outgoing = [.. Enumerable.Range(0, transactions).Select(static _ => new List<Edge>())];

    public void Add(int from, int to, Dependency kind, string key)
    {
        if (from != to)
            _outgoing[from].Add(new Edge(from, to, kind, key));
    }

    /// <summary>
    /// Orders each transaction after all that completed before it was invoked. A chain of one node per completion keeps the number of edges
    /// linear.
    /// </summary>
    public void AddRealTime(IEnumerable<(int Transaction, long At)> invocations, IEnumerable<(int Transaction, long At)> completions)
    {
        // At equal times the invocation comes first, so that the two transactions count as concurrent.
        var moments = invocations.Select(static each => (each.At, IsCompletion: false, each.Transaction))
            .Concat(completions.Select(static each => (each.At, IsCompletion: true, each.Transaction)));
        int? latest = null;
        foreach (var (_, isCompletion, transaction) in moments.Order())
        {
            var next = isCompletion ? _outgoing.Count : transaction;
            if (latest is { } previous)
                Add(previous, next, Dependency.RealTime, "");
            if (!isCompletion)
                continue;
            _outgoing.Add([]);
            Add(transaction, next, Dependency.RealTime, "");
            latest = next;
        }
    }

    /// <summary>Returns the edges that leave the transactions of a short cycle, in order; null if there is no cycle.</summary>
    /// <param name="upTo">The last kind of edge that the cycle may use.</param>
    public IReadOnlyList<Edge>? FindCycle(Dependency upTo) =>
        NodesOfAnyCycle(upTo)?.Where(node => node < transactions).Take(50).Select(node => ShortestCycle(node, upTo))
            .MinBy(static cycle => cycle.Count);

    // A depth-first search with its own stack, because a path can be as long as the history.
    private List<int>? NodesOfAnyCycle(Dependency upTo)
    {
        var (nextEdge, isOnPath, path) = (new int[_outgoing.Count], new bool[_outgoing.Count], new List<int>());
        for (var root = 0; root < transactions; root++)
        {
            path.Add(root);
            while (path is [.., var node])
            {
                isOnPath[node] = nextEdge[node] < _outgoing[node].Count;
                if (!isOnPath[node])
                {
                    path.RemoveAt(path.Count - 1);
                    continue;
                }

                var edge = _outgoing[node][nextEdge[node]++];
                if (edge.Kind > upTo)
                    continue;
                if (isOnPath[edge.To])
                    return path[path.IndexOf(edge.To)..];
                path.Add(edge.To);
            }
        }

        return null;
    }

    // A breadth-first search in which points in time add no length.
    private List<Edge> ShortestCycle(int start, Dependency upTo)
    {
        var (reachedBy, queue) = (new Dictionary<int, Edge>(), new LinkedList<int>([start]));
        while (!reachedBy.ContainsKey(start))
        {
            var node = queue.First!.Value;
            queue.RemoveFirst();
            foreach (var edge in _outgoing[node].Where(edge => edge.Kind <= upTo && reachedBy.TryAdd(edge.To, edge)))
                _ = edge.To < transactions ? queue.AddLast(edge.To) : queue.AddFirst(edge.To);
        }

        List<Edge> cycle = [reachedBy[start]];
        while (cycle[^1].From != start)
            cycle.Add(reachedBy[cycle[^1].From]);
        return [.. cycle.Where(edge => edge.From < transactions).Reverse()];
    }

    internal readonly record struct Edge(int From, int To, Dependency Kind, string Key);
}
