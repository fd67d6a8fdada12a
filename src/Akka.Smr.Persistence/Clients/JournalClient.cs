using Akka.Actor;
using Akka.Smr.Extensibility;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Clients;

/// <summary>The reply to a query, and the log index of the state that answered it.</summary>
internal readonly record struct Answer<T>(T Value, long Index);

/// <summary>
/// Sends requests to one journal's group, and throws unless they succeed: <see cref="SmrRejectedException"/> if the request had no effect,
/// <see cref="SmrUnknownOutcomeException"/> or <see cref="SmrCommandFailedException"/> otherwise. Thread-safe.
/// </summary>
internal sealed class JournalClient
{
    private const int ReplyOverheadBytes = 1024;
    private const int MaxPageBytes = 256 << 10;
    private const string Incomplete = "This standby has not copied the rest of a long write yet. Try again later.";
    private const string Restored = "A restored region has not erased its purged aggregates from this history yet. Try again later.";
    private static readonly TimeSpan OverloadDelay = TimeSpan.FromMilliseconds(50);

    private readonly IScheduler _scheduler;
    private readonly TimeSpan _requestTimeout;
    private readonly PackageGroup _group;
    private readonly RequestHold _hold;
    private readonly Lock _lock = new();
    private Task _storing = Task.CompletedTask;

    public JournalClient(ExtendedActorSystem system, PackageGroup group, JournalSettings settings)
    {
        (System, Group, Settings, _requestTimeout) = (system, group.Client, settings, group.Settings.RequestTimeout);
        _scheduler = DedicatedThreadScheduler.Of(system);
        PageBytes = Math.Min(group.MaxMessageBytes - ReplyOverheadBytes, MaxPageBytes);
        Blobs = new BlobClient(this);
        Changes = new JournalWatch(this);
        Stops = new HistoryStops(Group.Group);
        _group = group;
        _hold = RequestHold.OfGroup(system, Group.Group);
        Writers = new Writers(() => group.Site.Term);
    }

    public ExtendedActorSystem System { get; }

    public SmrClient Group { get; }

    public JournalSettings Settings { get; }

    /// <summary>The maximum size of a page.</summary>
    public int PageBytes { get; }

    public BlobClient Blobs { get; }

    public JournalWatch Changes { get; }

    public HistoryStops Stops { get; }

    /// <summary>The persistent actors of this node that use the journal.</summary>
    public Writers Writers { get; }

    /// <summary>True if this node's site has only a copy of the journal, which may lag behind the other site.</summary>
    public bool IsCopy => _group.Site.HasCopies;

    /// <summary>Executes a command of any size once, and returns its reply.</summary>
    public async Task<object?> Execute(IMessage command)
    {
        if (command is not StagePart && command.CalculateSize() > Limits.RowBytes)
        {
            var staged = await Blobs.Stage(UnsafeByteOperations.UnsafeWrap(command.ToByteArray())).ConfigureAwait(false);
            command = new RunStaged { Manifest = PackageMessages.ManifestOf(command), Command = staged };
        }

        var deadline = _scheduler.MonotonicClock + _requestTimeout;
        while (true)
        {
            var result = await Group.Execute<object?>(command).ConfigureAwait(false);
            if (!IsWorthRetrying(result, deadline))
                return ValueOf(result);
            await Delay(OverloadDelay).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Executes a snapshot or a deletion unless the journal has lost what its actor knows. The state machine checks that atomically, but
    /// only in version 2. A journal stays in version 1 until every member has confirmed the switch.
    /// </summary>
    public async Task<object?> ExecuteUnlessLost(IMessage command, string persistenceId, Fence? known)
    {
        if (known is { Seen: > 0 } or { RecoveredAt.GroupRootId: not 0 })
        {
            var (stream, _) = await Query<StreamRow>(new GetStream { PersistenceId = persistenceId, Known = known }).ConfigureAwait(false);
            if (stream.IsLost || stream.Highest < known.Seen)
                return new Fenced { Highest = stream.Highest, Reason = FenceReason.Lost };
        }

        return await Execute(command).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes the journal store the next rows of a long write. Its timer does that too, but is suspended after a restore. Concurrent callers
    /// share one command, so that they do not hold up the writes of others.
    /// </summary>
    public Task StoreNextPart()
    {
        lock (_lock)
            return _storing.IsCompleted ? _storing = Execute(new Sweep()) : _storing;
    }

    /// <summary>
    /// Runs a query on any state that has applied the given log index, or linearizably if the index is zero. The read of a page waits until
    /// its first event has a row.
    /// </summary>
    public async Task<Answer<T>> Query<T>(IMessage query, long atLeast = 0, CancellationToken cancellationToken = default)
    {
        var deadline = _scheduler.MonotonicClock + _requestTimeout;

        // The nodes of the journal need not run the region, and may not know of the hold.
        while (_hold.Holds(query))
        {
            if (_scheduler.MonotonicClock >= deadline)
                throw new SmrRejectedException(SmrRejection.Unavailable, Describe(Restored));
            await Delay(OverloadDelay).WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        // Only the primary site can confirm a restored history.
        var sent = query is ReadPage range && !IsCopy ? Stops.WithRegions(range) : query;
        while (true)
        {
            var result = await (atLeast > 0
                ? Group.Query<object?>(sent, ReadBound.AtLeast(atLeast), cancellationToken)
                : Group.Query<object?>(sent, ReadConsistency.Linearizable, cancellationToken)).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (result.Value is Page { IsWaiting: true })
            {
                if (!IsCopy)
                {
                    await StoreNextPart().WaitAsync(cancellationToken).ConfigureAwait(false);
                    (atLeast, deadline) = (0, _scheduler.MonotonicClock + _requestTimeout);
                    continue;
                }

                if (_scheduler.MonotonicClock >= deadline)
                    throw new SmrRejectedException(SmrRejection.Unavailable, Describe(Incomplete));
            }
            else if (result.Value is Closed { AwaitedRegion.Length: > 0 } held)
            {
                await Stops.OnHeld((ReadPage)query, held, cancellationToken).ConfigureAwait(false);
                if (_scheduler.MonotonicClock >= deadline)
                    throw new SmrRejectedException(SmrRejection.Unavailable, Describe(held.Reason));
            }
            else if (!IsWorthRetrying(result, deadline))
            {
                return new Answer<T>((T)ValueOf(result)!, result.Index);
            }

            await Delay(OverloadDelay).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Runs a query linearizably. At a standby it reads the copy instead, in a state that has applied the given log index.
    /// </summary>
    public async Task<Answer<T>> QueryLatest<T>(IMessage query, long atLeast, CancellationToken cancellationToken)
    {
        try
        {
            return await Query<T>(query, 0, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.NotPrimary && IsCopy)
        {
            return await Query<T>(query, Math.Max(atLeast, 1), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns a task that completes after a delay on the actor system's clock.</summary>
    public Task Delay(TimeSpan time)
    {
        if (time <= TimeSpan.Zero)
            return Task.CompletedTask;
        var elapsed = new TaskCompletionSource(Continuations.In(System));
        _scheduler.Advanced.ScheduleOnce(time, () => elapsed.TrySetResult());
        return elapsed.Task;
    }

    // A full proxy rejects at once. The request had no effect, and a failure would stop a healthy actor.
    private bool IsWorthRetrying(in SmrResult<object?> result, TimeSpan deadline) =>
        result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.Overloaded } && _scheduler.MonotonicClock < deadline;

    private object? ValueOf(in SmrResult<object?> result) => result switch
    {
        { IsDone: true, Value: Closed closed } => throw new SmrRejectedException(SmrRejection.Unavailable, Describe(closed.Reason)),
        { IsDone: true } => result.Value,
        _ => throw (result with { Detail = Describe(result.Detail) }).ToException(),
    };

    private string Describe(string? detail) => $"The replicated journal \"{Group.Group}\": {detail}";
}
