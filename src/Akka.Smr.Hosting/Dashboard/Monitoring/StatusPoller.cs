namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>
/// Polls one member's status on demand, with a short timeout. After a timeout, callers do not wait at all until a reply has arrived. Only
/// one request is in flight, however many callers poll.
/// </summary>
internal sealed class StatusPoller(Func<Task<GroupStatus>> getStatus, TimeProvider time)
{
    // A follower that has not been asked for a while needs a round trip to confirm its links, and two seconds to give one up.
    private static readonly int[] LinkDelayMilliseconds = [50, 200, 800, 1400];

    private readonly Lock _lock = new();
    private Task _request = Task.CompletedTask;
    private (GroupStatus Status, long At)? _last;
    private bool _isSilent;

    /// <summary>The time for which a caller waits for the member.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The current status; null unless the last request was answered in time.</summary>
    public GroupStatus? Answer
    {
        get
        {
            lock (_lock)
                return _isSilent ? null : _last?.Status;
        }
    }

    /// <summary>The last reported status; null if there is none.</summary>
    public GroupStatus? LastStatus
    {
        get
        {
            lock (_lock)
                return _last?.Status;
        }
    }

    /// <summary>The age of the last report.</summary>
    public TimeSpan? SilentFor
    {
        get
        {
            lock (_lock)
                return _last is { } last ? time.GetElapsedTime(last.At) : null;
        }
    }

    /// <summary>Requests the status, and waits briefly unless the member is known to be unresponsive.</summary>
    public async Task Poll()
    {
        await PollOnce().ConfigureAwait(false);
        foreach (var delay in LinkDelayMilliseconds)
        {
            if (Answer is not { IsCheckingLinks: true })
                return;
            await Task.Delay(TimeSpan.FromMilliseconds(delay), time).ConfigureAwait(false);
            await PollOnce().ConfigureAwait(false);
        }
    }

    private async Task PollOnce()
    {
        Task request;
        lock (_lock)
        {
            if (_request.IsCompleted)
                _request = RequestStatus();
            if (_isSilent)
                return;
            request = _request;
        }

        try
        {
            await request.WaitAsync(ReplyTimeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            lock (_lock)
                _isSilent |= !request.IsCompleted;
        }
    }

    private async Task RequestStatus()
    {
        // The caller holds the lock, so the request must not run synchronously.
        await Task.Yield();
        try
        {
            var status = await getStatus().ConfigureAwait(false);
            lock (_lock)
                (_last, _isSilent) = ((status, time.GetTimestamp()), false);
        }
        catch (Exception failure) when (failure is SmrRejectedException or OperationCanceledException)
        {
            lock (_lock)
                _isSilent = true;
        }
    }
}
