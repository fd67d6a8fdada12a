namespace Akka.Smr.Simulation.Linearizability;

/// <summary>
/// Checks a history against the order of operations in the replicated log. The log is not trusted: its order must explain what the clients
/// observed. If it does, no search is needed. If it does not, a search may still find another valid order.
/// </summary>
internal sealed class LogOrder
{
    private readonly List<Operation> _history;
    private readonly Operation[] _run;

    // For each prefix of the log: the resulting value, and the latest invocation time of its operations.
    private readonly ulong[] _values;
    private readonly long[] _invoked;

    private readonly List<(Operation Operation, int Place)> _placed = [];

    private LogOrder(IEnumerable<Operation> history, Func<Operation, long> ranAt)
    {
        _history = [.. history.Where(static operation => operation.InvokedAt != 0 && operation.Outcome != Outcome.Refused)];
        _run = [.. _history.Where(operation => ranAt(operation) > 0).OrderBy(ranAt)];
        _values = new ulong[_run.Length + 1];
        _invoked = new long[_run.Length + 1];
    }

    /// <summary>
    /// Returns whether the log order respects real time and explains every reply, for one key whose initial value is zero. Each read that
    /// is not in the log is placed at the first position where it fits.
    /// </summary>
    /// <param name="history">The operations.</param>
    /// <param name="ranAt">The index at which an operation ran; zero if at none.</param>
    public static bool Explains(IEnumerable<Operation> history, Func<Operation, long> ranAt)
    {
        var order = new LogOrder(history, ranAt);
        return order.ExplainsLog() && order.ExplainsReads();
    }

    private bool ExplainsLog()
    {
        for (var i = 0; i < _run.Length; i++)
        {
            var operation = _run[i];
            if (!Register.Allows(operation, _values[i], out _values[i + 1])
                || (operation.Outcome == Outcome.Done && operation.ReturnedAt < _invoked[i]))
                return false;
            _invoked[i + 1] = Math.Max(_invoked[i], operation.InvokedAt);
            _placed.Add((operation, i + 1));
        }

        return true;
    }

    /// <summary>Places each read at the earliest possible position, which constrains later reads the least.</summary>
    private bool ExplainsReads()
    {
        foreach (var operation in _history.Where(static operation => operation.Outcome == Outcome.Done).Except(_run).OrderBy(
            static operation => operation.InvokedAt))
        {
            if (operation.Kind != OperationKind.Get)
                return false;
            var place = FirstPlaceOf(operation);
            while (place <= _run.Length && _values[place] != operation.Result)
                place++;
            if (place > _run.Length || _invoked[place] > operation.ReturnedAt)
                return false;
            _placed.Add((operation, place));
        }

        return true;
    }

    /// <summary>Returns the position after all operations that had returned when the read was invoked.</summary>
    private int FirstPlaceOf(Operation read)
    {
        var first = 0;
        foreach (var (operation, place) in _placed)
        {
            if (operation.Outcome == Outcome.Done && operation.ReturnedAt < read.InvokedAt)
                first = Math.Max(first, place);
        }

        return first;
    }
}
