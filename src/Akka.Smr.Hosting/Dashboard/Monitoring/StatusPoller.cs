namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>
/// Polls one member's status on demand, with a short timeout. After a timeout, callers do not wait at all until a reply has arrived. Only
/// one request is in flight, however many callers poll.
/// </summary>
internal sealed class StatusPoller(Func<Task<GroupStatus>> ask, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _question = Task.CompletedTask;
    private (GroupStatus Status, long At)? _last;
    private bool _isSilent;

    /// <summary>The last reported status; null if there is none.</summary>
    public GroupStatus? Said
    {
        get
        {
            lock (_gate)
                return _last?.Status;
        }
    }

    /// <summary>True if the last request was answered in time.</summary>
    public bool Answers
    {
        get
        {
            lock (_gate)
                return !_isSilent && _last is not null;
        }
    }

    /// <summary>The age of the last report.</summary>
    public TimeSpan? SilentFor
    {
        get
        {
            lock (_gate)
                return _last is { } last ? time.GetElapsedTime(last.At) : null;
        }
    }

    /// <summary>Requests the status, and waits briefly unless the member is known to be unresponsive.</summary>
    public async Task Ask()
    {
        Task question;
        lock (_gate)
        {
            if (_question.IsCompleted)
                _question = Question();
            if (_isSilent)
                return;
            question = _question;
        }

        try
        {
            await question.WaitAsync(Patience, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            lock (_gate)
                _isSilent |= !question.IsCompleted;
        }
    }

    private async Task Question()
    {
        // The caller holds the lock, so the request must not run synchronously.
        await Task.Yield();
        try
        {
            var status = await ask().ConfigureAwait(false);
            lock (_gate)
                (_last, _isSilent) = ((status, time.GetTimestamp()), false);
        }
        catch (Exception failure) when (failure is SmrRejectedException or OperationCanceledException)
        {
            lock (_gate)
                _isSilent = true;
        }
    }
}
