using Akka.Smr.TestKit.Linearizability;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>The history of all clients' cell transactions and their results. Thread-safe.</summary>
internal sealed class ExchangeBook
{
    private readonly CallHistory<Cells, Exchange, ExchangeAnswer> _history = new(default, Exchange.Do);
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

    public Call<Cells> Invoked(Exchange exchange)
    {
        lock (_lock)
            return _history.Invoked(exchange);
    }

    public void Returned(Call<Cells> call, ExchangeAnswer answer)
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
    public void Judge()
    {
        var verdict = _history.Judge();
        Assert.True(verdict == Verdict.Linearizable, $"The history of transactions is not linearizable: {verdict} after {Done} of them.");
    }
}
