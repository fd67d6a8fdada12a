namespace Akka.Smr.Explorers.Slots;

/// <summary>Visits every state of a model whose states are values. A step reports a violation by throwing.</summary>
internal static class StateSearch
{
    /// <summary>Returns the number of states.</summary>
    public static int Exhaust<TState>(TState first, Func<TState, IEnumerable<TState>> successorsOf)
    {
        HashSet<TState> seen = [first];
        Queue<TState> open = new([first]);
        while (open.TryDequeue(out var state))
        {
            foreach (var next in successorsOf(state).Where(seen.Add))
                open.Enqueue(next);
        }

        return seen.Count;
    }
}
