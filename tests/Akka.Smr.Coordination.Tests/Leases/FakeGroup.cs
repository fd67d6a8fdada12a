using Akka.Smr.Coordination.Leases;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>An in-memory lease store. It can reply, reject a call, never reply, or apply a call and lose the reply.</summary>
internal sealed class FakeGroup(TimeProvider clock) : ILeaseStore
{
    private readonly Dictionary<string, (LeaseOwner Owner, FakeSession Session)> _leases = [];
    private readonly List<(string Lease, long Token, TaskCompletionSource Overtaken)> _watches = [];
    private long _revision;

    /// <summary>A hook that runs before a call is applied.</summary>
    public Func<CancellationToken, Task> Before { get; set; } = _ => Task.CompletedTask;

    /// <summary>A hook that runs after a call is applied and before it returns.</summary>
    public Func<CancellationToken, Task> After { get; set; } = _ => Task.CompletedTask;

    public List<FakeSession> Sessions { get; } = [];

    /// <summary>A hook that never completes unless it is cancelled.</summary>
    public static Task NeverReply(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);

    public static Task NoLeader(CancellationToken cancellationToken) =>
        throw new SmrRejectedException(SmrRejection.NoLeader, "Nobody leads.");

    public string? OwnerOf(string lease) => Find(lease)?.Name;

    public Task<LeaseOwner?> Read(string lease, CancellationToken cancellationToken) => Answer(() => Find(lease), cancellationToken);

    public Task<ILeaseSession> Open(TimeSpan timeToLive, TimeSpan timeToStop, CancellationToken cancellationToken) => Answer<ILeaseSession>(
        () =>
        {
            Sessions.Add(new FakeSession(clock, timeToLive, timeToStop));
            return Sessions[^1];
        },
        cancellationToken);

    public Task<long?> Claim(string lease, string owner, long readAt, ILeaseSession session, CancellationToken cancellationToken) =>
        Answer<long?>(
        () =>
        {
            if ((Find(lease)?.Revision ?? 0) != readAt || ((FakeSession)session).IsGone)
                return null;
            Overtake(lease);
            _leases[lease] = (new LeaseOwner(owner, ++_revision), (FakeSession)session);
            return _revision;
        },
        cancellationToken);

    public Task WaitUntilClaimLost(string lease, long token, CancellationToken cancellationToken)
    {
        _watches.Add((lease, token, new TaskCompletionSource()));
        return _watches[^1].Overtaken.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Deletes a lease, as an operator would do manually.</summary>
    public void Delete(string lease)
    {
        _leases.Remove(lease);
        Overtake(lease);
    }

    private void Overtake(string lease)
    {
        foreach (var watch in _watches.Where(watch => watch.Lease == lease).ToList())
            watch.Overtaken.TrySetResult();
    }

    private LeaseOwner? Find(string lease) => _leases.TryGetValue(lease, out var held) && !held.Session.IsGone ? held.Owner : null;

    private async Task<T> Answer<T>(Func<T> work, CancellationToken cancellationToken)
    {
        await Before(cancellationToken).ConfigureAwait(false);
        var answer = work();
        await After(cancellationToken).ConfigureAwait(false);
        return answer;
    }
}

/// <summary>A session that is alive until it is closed or its time to live passes without a keep-alive.</summary>
internal sealed class FakeSession(TimeProvider clock, TimeSpan timeToLive, TimeSpan timeToStop) : ILeaseSession, IDisposable
{
    private readonly CancellationTokenSource _ended = new();
    private long _lastKeepAlive = clock.GetTimestamp();

    /// <summary>True if the group has removed the session and the leases claimed with it.</summary>
    public bool IsGone => IsClosed || clock.GetElapsedTime(_lastKeepAlive) >= timeToLive + timeToStop;

    public bool IsClosed { get; private set; }

    public bool IsAlive => !IsClosed && clock.GetElapsedTime(_lastKeepAlive) < timeToLive;

    public CancellationToken Ended => _ended.Token;

    /// <summary>A hook that runs before the session is closed.</summary>
    public Func<Task> Closing { get; set; } = () => Task.CompletedTask;

    public void KeepAlive() => _lastKeepAlive = clock.GetTimestamp();

    /// <summary>Signals <see cref="Ended"/>, as the process does when it detects that <see cref="IsAlive"/> is false.</summary>
    public void SignalEnded() => _ended.Cancel();

    public async Task Close()
    {
        await Closing().ConfigureAwait(false);
        IsClosed = true;
    }

    public void Dispose() => _ended.Dispose();
}
