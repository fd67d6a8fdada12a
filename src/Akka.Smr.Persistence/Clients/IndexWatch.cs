namespace Akka.Smr.Persistence.Clients;

/// <summary>Waits for new log entries, with one long poll for all live queries of a node. Thread-safe.</summary>
internal sealed class IndexWatch(SmrClient group)
{
    private readonly Lock _lock = new();
    private Task<long> _poll = Task.FromResult(0L);
    private long _polledIndex;

    /// <summary>Returns a log index after the given one. Throws <see cref="SmrRejectedException"/> if no replica is available.</summary>
    public async Task<long> IndexAfter(long index, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task<long> poll;
            lock (_lock)
            {
                if (_poll.IsCompleted)
                    (_poll, _polledIndex) = (group.WaitForIndexAfter(index, CancellationToken.None), index);
                else if (_polledIndex > index)
                    return _polledIndex;
                poll = _poll;
            }

            if (await poll.WaitAsync(cancellationToken).ConfigureAwait(false) is var applied && applied > index)
                return applied;
        }
    }
}
