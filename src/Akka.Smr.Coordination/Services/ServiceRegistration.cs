using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Services;

/// <summary>The registration of a service instance. Dispose it to deregister the instance.</summary>
public sealed class ServiceRegistration : IAsyncDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Coordination _coordination;
    private readonly ServiceOptions _options;
    private readonly CancellationTokenSource _left = new();

    // Guarded by the lock: the last report, its deadline, the task that Report callers await, and the signal that wakes the publishing
    // loop.
    private ServiceInstance _instance;
    private TimeSpan _reportDue;
    private TaskCompletionSource<bool>? _told;
    private CancellationTokenSource _news = new();
    private bool _isReplaced;

    private ServiceRegistration(Coordination coordination, ServiceInstance instance, ServiceOptions options, WaitQueueEntry place)
    {
        (_coordination, _options, _instance) = (coordination, options, instance);
        _reportDue = NextReport();
        Ended = Keep(place, instance);
    }

    /// <summary>The instance, with its last reported health.</summary>
    public ServiceInstance Instance
    {
        get
        {
            lock (_gate)
                return _instance;
        }
    }

    /// <summary>Completes when the instance is permanently deregistered.</summary>
    internal Task Ended { get; }

    /// <summary>
    /// Reports the instance's health. An unchanged report causes no write. If the group is unreachable, the latest report is written later.
    /// </summary>
    /// <param name="health">The instance's health.</param>
    /// <param name="note">A human-readable note.</param>
    /// <param name="cancellationToken">Cancels the wait for the group's acknowledgement. The report is still published.</param>
    /// <exception cref="NoLongerHeldException">Another registration has replaced this instance, or this registration has ended.</exception>
    /// <exception cref="SmrRejectedException">The group rejected the report, for example because the note is too long.</exception>
    public Task Report(ServiceHealth health, string note = "", CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_left.IsCancellationRequested, this);
        TaskCompletionSource<bool> told;
        CancellationTokenSource news;
        lock (_gate)
        {
            if (_isReplaced)
                throw Replaced();
            _instance = _instance with { Health = health, Note = note };
            _reportDue = NextReport();
            told = _told ??= _coordination.Time.Promise<bool>();
            news = _news;
        }

        _coordination.Time.Cancel(news);
        return told.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Deregisters the instance.</summary>
    public async ValueTask DisposeAsync()
    {
        _coordination.Time.Cancel(_left);
        await Ended.ConfigureAwait(false);
    }

    internal static async Task<ServiceRegistration> Start(
        Coordination coordination, ServiceInstance instance, ServiceOptions options, CancellationToken cancellationToken) =>
        new(coordination, instance, options, await Claim(coordination, instance, options, cancellationToken).ConfigureAwait(false));

    private static Task<WaitQueueEntry> Claim(Coordination coordination, ServiceInstance instance, ServiceOptions options, CancellationToken cancellationToken) =>
        WaitQueueEntry.Claim(coordination, ServiceRecord.KeyOf(instance), ServiceRecord.Write(instance), options.Session, cancellationToken);

    /// <summary>Publishes the instance's reports until it is deregistered or replaced.</summary>
    private async Task Keep(WaitQueueEntry place, ServiceInstance known)
    {
        var turn = new Turn(known, null, TimeSpan.Zero, _news.Token);
        using var watch = new EntryWatch(place, _coordination.Time);
        try
        {
            for (; ; )
            {
                turn = NextTurn();
                var rest = turn.Rest;
                try
                {
                    var isEntryLost = watch.EntryLost.IsCancellationRequested;
                    if (await Tell(place, turn.Instance, isNew: isEntryLost || turn.Instance != known).ConfigureAwait(false) is not { } now)
                        break;
                    if (isEntryLost || now != place)
                        watch.Restart(now);
                    (place, known) = (now, turn.Instance);
                    turn.Told?.TrySetResult(true);
                }
                catch (Exception refused) when (refused is SmrRejectedException or StoreRefusedException && !_left.IsCancellationRequested)
                {
                    // The group rejected the report, for example because the note is too long. The next report may succeed.
                    turn.Told?.TrySetException(refused);
                    rest = AfterRefusal;
                }

                using var awake = rest == AfterRefusal
                    ? CancellationTokenSource.CreateLinkedTokenSource(turn.News, _left.Token)
                    : CancellationTokenSource.CreateLinkedTokenSource(turn.News, _left.Token, place.Lost, watch.EntryLost);
                await _coordination.Time.Delay(rest, awake.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (Exception) when (_left.IsCancellationRequested || _coordination.Host.WhenTerminated.IsCompleted)
        {
            // The registration was disposed, or the actor system has terminated. The instance is removed in both cases.
        }

        TaskCompletionSource<bool>? pending;
        lock (_gate)
            (_isReplaced, pending) = (true, _told);
        turn.Told?.TrySetException(Replaced());
        pending?.TrySetException(Replaced());
        await place.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Registers the instance again if its session has expired or its entry was deleted. Otherwise writes it if it has changed.
    /// </summary>
    /// <returns>The instance's current entry; null if another registration has replaced it.</returns>
    private async Task<WaitQueueEntry?> Tell(WaitQueueEntry place, ServiceInstance instance, bool isNew)
    {
        var keys = _coordination.PatientKeys;
        while (place.IsAlive)
        {
            if (!isNew || await keys.Insist(Write, _left.Token).ConfigureAwait(false))
                return place;
            if (place.IsAlive)
                return null;
        }

        await place.DisposeAsync().ConfigureAwait(false);
        return await keys.Insist(() => Claim(_coordination, instance, _options, _left.Token), _left.Token).ConfigureAwait(false);

        Task<bool> Write() => place.Change(ServiceRecord.Write(instance), recreates: true, _left.Token);
    }

    private Turn NextTurn()
    {
        _left.Token.ThrowIfCancellationRequested();
        lock (_gate)
        {
            if (_news.IsCancellationRequested)
                _news = new CancellationTokenSource();
            var told = _told;
            _told = null;
            var rest = _reportDue - _coordination.Time.Now;
            return rest > TimeSpan.Zero
                ? new Turn(_instance, told, rest < Long ? rest : Long, _news.Token)
                : new Turn(_instance with { Health = ServiceHealth.Critical, Note = $"It has not reported within {_options.ReportWithin}." }, told, Long, _news.Token);
        }
    }

    private NoLongerHeldException Replaced() => new($"The registration of {_instance.Service} {_instance.Id}");

    private TimeSpan NextReport() => _options.ReportWithin is { } within ? _coordination.Time.Now + within : TimeSpan.MaxValue;

    /// <summary>One iteration of the publishing loop: the state to publish, the waiting callers, and when to run again.</summary>
    private sealed record Turn(ServiceInstance Instance, TaskCompletionSource<bool>? Told, TimeSpan Rest, CancellationToken News);
}
