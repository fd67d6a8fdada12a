using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Explorers.Slots;

/// <summary>
/// Three processes that hold one slot in turn, each with a <see cref="CheckQueue{T}"/>. A process claims the slot at any moment, which
/// covers all clocks. Every request reaches the database, and every reply its process, arbitrarily late. A process loads the journal and
/// appends records through its writer, which needs the newest claim. It confirms reads from its memory.
/// </summary>
internal static class FenceModel
{
    /// <summary>Checks that no read is stale.</summary>
    public static int Explore(Three<Process> processes) => StateSearch.Exhaust(
        new State(processes), static state => Enumerable.Range(0, 3).SelectMany(index => Steps(state, index).Concat(Checks(state, index))));

    private static IEnumerable<State> Steps(State state, int index)
    {
        var own = state.Processes[index];
        switch (own.Stage)
        {
            case Stage.Spare when state.Claims == index:
                yield return state.With(index, own with { Stage = Stage.Claimed }) with { Claims = index + 1 };
                break;
            case Stage.Claimed when state.Claims == index + 1:
                yield return state.With(index, own with { Stage = Stage.Running, Known = state.Last });
                break;
            case Stage.Running when own.Writes > 0 && state.Claims == index + 1:
                yield return state.With(index, own with { Stage = Stage.Written, Writes = own.Writes - 1 }) with { Last = own.Known + 1 };
                break;
            case Stage.Written:
                yield return state.With(index, own with { Stage = Stage.Running, Known = own.Known + 1 }) with
                {
                    Acknowledged = Math.Max(state.Acknowledged, own.Known + 1),
                };
                break;
            default:
                break;
        }

        if (own is { Reads: > 0, Stage: >= Stage.Running })
            yield return state.With(index, own with { Reads = own.Reads - 1, Held = own.Held + (char)('0' + state.Acknowledged) });
    }

    private static IEnumerable<State> Checks(State state, int index)
    {
        var own = state.Processes[index];
        var queue = own.Queue();
        if (queue.TryBeginCheck())
            yield return state.With(index, own with { Covered = queue.Count });
        else if (own is { Covered: > 0, HasPassed: false } && state.Claims == index + 1)
            yield return state.With(index, own with { HasPassed = true });
        else if (own.HasPassed)
            yield return Pass(state, index, queue);
    }

    private static State Pass(State state, int index, CheckQueue<char> queue)
    {
        var own = state.Processes[index];
        queue.OnPassed(mustSee =>
        {
            if (own.Known < mustSee - '0')
                throw new SafetyViolationException("Linearizable", $"Process {index} confirms a stale read: {state}");
        });
        return state.With(index, own with { Held = own.Held[^queue.Count..], Covered = 0, HasPassed = false });
    }

    internal enum Stage
    {
        Spare,
        Claimed,
        Running,
        Written,
    }

    /// <summary>A process, with the numbers of records that it may still write, and of reads that it may still get.</summary>
    internal sealed record Process(int Writes, int Reads)
    {
        public Stage Stage { get; init; }

        public int Known { get; init; }

        /// <summary>A digit for each waiting read: the last record that any process had acknowledged when it arrived.</summary>
        public string Held { get; init; } = "";

        /// <summary>The number of items that waited when the running check began.</summary>
        public int Covered { get; init; }

        /// <summary>True if the database has answered the running check with this process's claim.</summary>
        public bool HasPassed { get; init; }

        /// <summary>Repeats the calls that the queue has had since its last check ended.</summary>
        public CheckQueue<char> Queue()
        {
            var queue = new CheckQueue<char>();
            foreach (var item in Held)
            {
                queue.Add(item);
                if (queue.Count == Covered)
                    queue.TryBeginCheck();
            }

            return queue;
        }
    }

    private sealed record State(Three<Process> Processes, int Claims = 0, int Last = 0, int Acknowledged = 0)
    {
        public State With(int index, Process process) => this with { Processes = Processes.With(index, process) };
    }
}
