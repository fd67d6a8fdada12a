using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Explorers.Slots;

/// <summary>
/// Three processes that hold one slot in turn, each behind a <see cref="CheckQueue{T}"/>. A process claims the slot at any moment, which
/// covers all clocks. Every request reaches the database, and every reply its process, arbitrarily late. A process loads the journal,
/// appends records, trims the journal, and confirms a read from its memory.
/// </summary>
internal static class FenceModel
{
    private const char Load = 'L';
    private const char Write = 'W';
    private const char Read = 'R';

    /// <summary>Checks that a successor reads all that its predecessors acknowledge, and that no read is stale.</summary>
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
            case Stage.Claimed:
                yield return state.With(index, own.Hold(Load) with { Stage = Stage.Waiting, Loaded = state.Last, Known = state.Last });
                break;
            case Stage.Running when own.Writes > 0:
                yield return state.With(index, own with { Stage = Stage.Writing, Writes = own.Writes - 1 });
                break;

            // The unique key does not refuse a number that was trimmed.
            case Stage.Writing when own.Known == state.Last || own.Known < state.Trimmed:
                yield return state.With(index, own.Hold(Write) with { Stage = Stage.Waiting }) with
                {
                    Last = Math.Max(state.Last, own.Known + 1),
                };
                break;
            default:
                break;
        }

        if (own.Stage == Stage.Running && own.Known - 1 > state.Trimmed)
            yield return state with { Trimmed = own.Known - 1 };
        if (own is { Reads: true, Stage: Stage.Running })
            yield return state.With(index, own.Hold(Read) with { Reads = false, MustSee = state.Acknowledged });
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
        var successors = state.Processes.ToArray()[(index + 1)..];
        queue.OnPassed(item =>
        {
            if (item == Read && own.Known < own.MustSee)
                throw new SafetyViolationException("Linearizable", $"Process {index} confirms a stale read: {state}");
            if (item == Write && successors.Any(next => next.Stage > Stage.Claimed && next.Loaded <= own.Known))
                throw new SafetyViolationException("OneHolder", $"A successor lacks what process {index} acknowledges: {state}");
            if (item != Read)
                own = own with { Stage = Stage.Running, Known = own.Known + (item == Write ? 1 : 0) };
            if (item == Write)
                state = state with { Acknowledged = Math.Max(state.Acknowledged, own.Known) };
        });
        return state.With(index, own with { Held = own.Held[^queue.Count..], Covered = 0, HasPassed = false });
    }

    internal enum Stage
    {
        Spare,
        Claimed,
        Waiting,
        Running,
        Writing,
    }

    /// <summary>A process, with the number of records that it may still write, and whether it may still get a read.</summary>
    internal sealed record Process(int Writes, bool Reads)
    {
        public Stage Stage { get; init; }

        public int Loaded { get; init; }

        public int Known { get; init; }

        /// <summary>The last record that any process had acknowledged when the read arrived.</summary>
        public int MustSee { get; init; }

        public string Held { get; init; } = "";

        /// <summary>The number of items that waited when the running check began.</summary>
        public int Covered { get; init; }

        /// <summary>True if the database has answered the running check with this process's claim.</summary>
        public bool HasPassed { get; init; }

        public Process Hold(char item) => this with { Held = Held + item };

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

    private sealed record State(Three<Process> Processes, int Claims = 0, int Last = 0, int Trimmed = 0, int Acknowledged = 0)
    {
        public State With(int index, Process process) => this with { Processes = Processes.With(index, process) };
    }
}
