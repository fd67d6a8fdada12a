using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// A pool of sessions for locks and similar primitives. A session holds one thing at a time, so closing it removes all traces of that
/// thing, whatever happens to in-flight writes. A session without in-doubt writes is kept for a while for reuse, which saves an open and a
/// close.
/// </summary>
internal sealed class SessionPool(Func<SessionOptions?, CancellationToken, Task<Session>> open, NodeTime time)
{
    /// <summary>The maximum number of idle sessions. Any more are closed immediately.</summary>
    private const int MaxSpare = 16;

    // Long enough for a caller that acquires a lock repeatedly, and short enough that an idle node soon stops sending keep-alives.
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(10);

    private readonly List<Spare> _spare = [];
    private bool _isSweeping;

    /// <summary>Returns a session that holds nothing.</summary>
    public async Task<Session> Rent(SessionOptions? options, CancellationToken cancellationToken)
    {
        while (TakeSpare(options) is { } session)
        {
            if (session.IsAlive)
                return session;
            await session.DisposeAsync().ConfigureAwait(false);
        }

        return await open(options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns a session to the pool. It must hold nothing and have no request with an unknown outcome.</summary>
    public ValueTask Return(SessionOptions? options, Session session)
    {
        lock (_spare)
        {
            if (_spare.Count >= MaxSpare || !session.IsAlive)
                return session.DisposeAsync();
            _spare.Add(new Spare(options, session));
            if (!_isSweeping)
                _ = Sweep();
            _isSweeping = true;
            return ValueTask.CompletedTask;
        }
    }

    private Session? TakeSpare(SessionOptions? options)
    {
        lock (_spare)
        {
            // Take the most recently returned session, so that the others age and are closed.
            var index = _spare.FindLastIndex(spare => spare.Options == options);
            if (index < 0)
                return null;
            var session = _spare[index].Session;
            _spare.RemoveAt(index);
            return session;
        }
    }

    private async Task Sweep()
    {
        for (; ; )
        {
            await time.Delay(SweepInterval, CancellationToken.None).ConfigureAwait(false);
            List<Spare> old;
            bool isLast;
            lock (_spare)
            {
                old = _spare.FindAll(spare => spare.WasSeen);
                _spare.RemoveAll(spare => spare.WasSeen);
                _spare.ForEach(spare => spare.WasSeen = true);
                isLast = _spare.Count == 0;
                _isSweeping = !isLast;
            }

            foreach (var spare in old)
                await spare.Session.DisposeAsync().ConfigureAwait(false);
            if (isLast)
                return;
        }
    }

    private sealed record Spare(SessionOptions? Options, Session Session)
    {
        /// <summary>True if the session was already idle during the previous sweep.</summary>
        public bool WasSeen { get; set; }
    }
}
