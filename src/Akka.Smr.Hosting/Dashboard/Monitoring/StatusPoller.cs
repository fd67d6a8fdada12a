namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>
/// Somebody who is asked for a status whenever people look, and never waited for long: who does not answer in time is not waited for at all
/// until an answer has come. One question is under way at a time, however many look.
/// </summary>
internal sealed class StatusPoller(Func<Task<GroupStatus>> ask, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _question = Task.CompletedTask;
    private (GroupStatus Status, long At)? _last;
    private bool _isSilent;

    /// <summary>What was said last; null if nothing was.</summary>
    public GroupStatus? Said
    {
        get
        {
            lock (_gate)
                return _last?.Status;
        }
    }

    /// <summary>Whether the last question was answered in time.</summary>
    public bool Answers
    {
        get
        {
            lock (_gate)
                return !_isSilent && _last is not null;
        }
    }

    /// <summary>How long ago something was said last.</summary>
    public TimeSpan? SilentFor
    {
        get
        {
            lock (_gate)
                return _last is { } last ? time.GetElapsedTime(last.At) : null;
        }
    }

    /// <summary>Asks, and waits as long as that is worth it.</summary>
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
        // Whoever asks holds the gate, and must not wait for what the question itself does.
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
