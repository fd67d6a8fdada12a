using Akka.Smr.TestKit.Linearizability;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>The history of all clients' cell transactions and their results. Thread-safe.</summary>
internal sealed class CellTransactionHistory
{
    private readonly CallHistory<Cells, CellTransaction, CellTransactionResult> _history = new(default, CellTransaction.Apply);
    private readonly Lock _lock = new();
    private int _lastNumber;

    public int Done
    {
        get
        {
            lock (_lock)
                return _history.Done;
        }
    }

    /// <summary>
    /// Returns a number that no cell has held before, so a client that has read it also knows the revision that wrote it.
    /// </summary>
    public int NewNumber() => Interlocked.Increment(ref _lastNumber);

    public Call<Cells> Invoked(CellTransaction transaction)
    {
        lock (_lock)
            return _history.Invoked(transaction);
    }

    public void Returned(Call<Cells> call, CellTransactionResult answer)
    {
        lock (_lock)
            _history.Returned(call, answer);
    }

    public void Refused(Call<Cells> call)
    {
        lock (_lock)
            _history.Refused(call);
    }

    /// <summary>Checks that the history is linearizable with respect to the sequential model.</summary>
    public void Verify()
    {
        var verdict = _history.Check();
        Assert.True(verdict == Verdict.Linearizable, $"The history of transactions is not linearizable: {verdict} after {Done} of them.");
    }
}
