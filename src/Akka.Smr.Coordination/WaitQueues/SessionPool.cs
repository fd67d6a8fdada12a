using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// Sessions for what is held: each for one thing at a time, so that closing it leaves nothing of that behind, whatever becomes of writes under way.
/// One with which nothing is in doubt is kept for a while for the next, who saves an opening and a closing.
/// </summary>
internal sealed class SessionPool(Func<SessionOptions?, CancellationToken, Task<Session>> open, NodeTime time)
{
    /// <summary>More than these are closed at once.</summary>
    private const int MaxSpare = 16;

    // Long enough for who takes a lock again and again, short enough that an idle node soon keeps nothing alive.
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);

    private readonly List<Spare> _spare = [];
    private bool _isSweeping;

    /// <summary>A session that holds nothing.</summary>
    public async Task<Session> Take(SessionOptions? options, CancellationToken cancellationToken)
    {
        while (TakeSpare(options) is { } session)
        {
            if (session.IsAlive)
                return session;
            await session.DisposeAsync().ConfigureAwait(false);
        }

        return await open(options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Takes back one that holds nothing, and with which nothing was sent whose outcome is not known.</summary>
    public ValueTask GiveBack(SessionOptions? options, Session session)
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
            // The one that came last: the others grow old, and are closed.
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
            await time.Delay(Idle, CancellationToken.None).ConfigureAwait(false);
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
        /// <summary>Whether it was there already when old ones were last looked for.</summary>
        public bool WasSeen { get; set; }
    }
}
