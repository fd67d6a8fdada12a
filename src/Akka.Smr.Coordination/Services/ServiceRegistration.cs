using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Services;

/// <summary>An instance of a service that is registered until this is disposed of.</summary>
public sealed class ServiceRegistration : IAsyncDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Coordination _coordination;
    private readonly ServiceOptions _options;
    private readonly CancellationTokenSource _left = new();

    // Under the gate: what the instance has reported, until when that holds, who waits until all know, and what wakes the one who tells them.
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

    /// <summary>The instance, with the health that it has reported last.</summary>
    public ServiceInstance Instance
    {
        get
        {
            lock (_gate)
                return _instance;
        }
    }

    /// <summary>Ends when the instance is off the list for good.</summary>
    internal Task Ended { get; }

    /// <summary>
    /// Says how the instance is. What is as before costs the group nothing. If the group can't be reached, it is told later: the latest of all reports.
    /// </summary>
    /// <param name="health">How it is.</param>
    /// <param name="note">A note for people.</param>
    /// <param name="cancellationToken">Ends the waiting until the group knows, not the report.</param>
    /// <exception cref="NoLongerHeldException">Somebody else has registered the same instance since, or this one has left.</exception>
    /// <exception cref="SmrRejectedException">The group won't have it, as a note that is too long.</exception>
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

    /// <summary>Takes the instance off the list.</summary>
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

    /// <summary>Tells the group what there is to tell, until the instance is taken off the list or over.</summary>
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
                    // The group won't have it, as a note that is too long. The next report may be better.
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
            // It has left, or its actor system has ended, and the instance goes with that.
        }

        TaskCompletionSource<bool>? pending;
        lock (_gate)
            (_isReplaced, pending) = (true, _told);
        turn.Told?.TrySetException(Replaced());
        pending?.TrySetException(Replaced());
        await place.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Registers the instance anew if its session has died or its entry was deleted, and else tells what is new.</summary>
    /// <returns>Where it stands now; null if somebody else has taken its place.</returns>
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

    /// <summary>What is to be known now, who waits for it, and when there may be something else.</summary>
    private sealed record Turn(ServiceInstance Instance, TaskCompletionSource<bool>? Told, TimeSpan Rest, CancellationToken News);
}
