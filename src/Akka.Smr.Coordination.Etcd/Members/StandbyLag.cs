namespace Akka.Smr.Coordination.Etcd.Members;

/// <summary>Tells whether a standby's copy of a group keeps up with the primary. Thread-safe.</summary>
internal sealed class StandbyLag(Smr smr, string group)
{
    private const int RefreshMs = 1000;

    private readonly Lock _lock = new();
    private Task<bool>? _reading;
    private (bool IsFollowing, long At)? _last;

    // The status itself waits for a node that is down.
    private TimeSpan MaxLag => smr.Settings.Site.CutInterval + (2 * smr.Settings.Site.Timeout);

    /// <summary>Returns true if the copy lagged by a few seconds at most when the sites were last asked.</summary>
    public Task<bool> IsFollowing()
    {
        lock (_lock)
        {
            var age = Environment.TickCount64 - _last?.At;
            if (age is not < RefreshMs && _reading is not { IsCompleted: false })
                _reading = Read();
            return age < MaxLag.TotalMilliseconds ? Task.FromResult(_last!.Value.IsFollowing) : _reading!;
        }
    }

    private async Task<bool> Read()
    {
        var isFollowing = false;
        try
        {
            var status = await smr.Site.Status().ConfigureAwait(false);
            isFollowing = status.Groups.FirstOrDefault(one => one.Group == group)?.Lag <= MaxLag;
        }
        catch (Actor.AkkaException)
        {
            // The node is stopping.
        }

        lock (_lock)
            _last = (isFollowing, Environment.TickCount64);
        return isFollowing;
    }
}
