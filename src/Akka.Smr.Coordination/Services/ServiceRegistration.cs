using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Services;

/// <summary>The registration of a service instance. Dispose it to deregister the instance.</summary>
public sealed class ServiceRegistration : IAsyncDisposable
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan DelayAfterRefusal = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Coordination _coordination;
    private readonly ServiceOptions _options;
    private readonly CancellationTokenSource _disposed = new();

    // Guarded by the lock: the last report, its deadline, the task that Report callers await, and the signal that wakes the publishing
    // loop.
    private ServiceInstance _instance;
    private TimeSpan _reportDue;
    private TaskCompletionSource<bool>? _published;
    private CancellationTokenSource _reported = new();
    private bool _isReplaced;

    private ServiceRegistration(Coordination coordination, ServiceInstance instance, ServiceOptions options, WaitQueueEntry queueEntry)
    {
        (_coordination, _options, _instance) = (coordination, options, instance);
        _reportDue = NextReport();
        Ended = PublishLoop(queueEntry, instance);
    }

    /// <summary>The instance, with its last reported health.</summary>
    public ServiceInstance Instance
    {
        get
        {
            lock (_lock)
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
        ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, this);
        TaskCompletionSource<bool> published;
        CancellationTokenSource reported;
        lock (_lock)
        {
            if (_isReplaced)
                throw ReplacedError();
            _instance = _instance with { Health = health, Note = note };
            _reportDue = NextReport();
            published = _published ??= _coordination.Time.Promise<bool>();
            reported = _reported;
        }

        _coordination.Time.Cancel(reported);
        return published.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Deregisters the instance.</summary>
    public async ValueTask DisposeAsync()
    {
        _coordination.Time.Cancel(_disposed);
        await Ended.ConfigureAwait(false);
    }

    internal static async Task<ServiceRegistration> Start(
        Coordination coordination, ServiceInstance instance, ServiceOptions options, CancellationToken cancellationToken) =>
        new(coordination, instance, options, await Claim(coordination, instance, options, cancellationToken).ConfigureAwait(false));

    private static Task<WaitQueueEntry> Claim(
        Coordination coordination, ServiceInstance instance, ServiceOptions options, CancellationToken cancellationToken) =>
        WaitQueueEntry.Claim(
            coordination, ServiceRecord.KeyOf(instance), ServiceRecord.Write(instance), options.Session, cancellationToken);

    /// <summary>Publishes the instance's reports until it is deregistered or replaced.</summary>
    private async Task PublishLoop(WaitQueueEntry queueEntry, ServiceInstance known)
    {
        var step = new PublishStep(known, null, TimeSpan.Zero, _reported.Token);
        using var watch = new EntryWatch(queueEntry, _coordination.Time);
        try
        {
            for (; ; )
            {
                step = NextStep();
                var delay = step.Delay;
                try
                {
                    var isEntryLost = watch.EntryLost.IsCancellationRequested;
                    if (await Publish(queueEntry, step.Instance, isNew: isEntryLost || step.Instance != known)
                        .ConfigureAwait(false) is not { } now)
                        break;
                    if (isEntryLost || now != queueEntry)
                        watch.Restart(now);
                    (queueEntry, known) = (now, step.Instance);
                    step.Published?.TrySetResult(true);
                }
                catch (Exception refused)
                    when (refused is SmrRejectedException or StoreRefusedException && !_disposed.IsCancellationRequested)
                {
                    // The group rejected the report, for example because the note is too long. The next report may succeed.
                    step.Published?.TrySetException(refused);
                    delay = DelayAfterRefusal;
                }

                using var wakeUp = delay == DelayAfterRefusal
                    ? CancellationTokenSource.CreateLinkedTokenSource(step.Reported, _disposed.Token)
                    : CancellationTokenSource.CreateLinkedTokenSource(step.Reported, _disposed.Token, queueEntry.Lost, watch.EntryLost);
                await _coordination.Time.Delay(delay, wakeUp.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (Exception) when (_disposed.IsCancellationRequested || _coordination.Host.WhenTerminated.IsCompleted)
        {
            // The registration was disposed, or the actor system has terminated. The instance is removed in both cases.
        }

        TaskCompletionSource<bool>? pending;
        lock (_lock)
            (_isReplaced, pending) = (true, _published);
        step.Published?.TrySetException(ReplacedError());
        pending?.TrySetException(ReplacedError());
        await queueEntry.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Registers the instance again if its session has expired or its entry was deleted. Otherwise writes it if it has changed.
    /// </summary>
    /// <returns>The instance's current entry; null if another registration has replaced it.</returns>
    private async Task<WaitQueueEntry?> Publish(WaitQueueEntry queueEntry, ServiceInstance instance, bool isNew)
    {
        var keys = _coordination.RetryingKeys;
        while (queueEntry.IsAlive)
        {
            if (!isNew || await keys.Retry(Write, _disposed.Token).ConfigureAwait(false))
                return queueEntry;
            if (queueEntry.IsAlive)
                return null;
        }

        await queueEntry.DisposeAsync().ConfigureAwait(false);
        return await keys.Retry(() => Claim(_coordination, instance, _options, _disposed.Token), _disposed.Token).ConfigureAwait(false);

        Task<bool> Write() => queueEntry.UpdateValue(ServiceRecord.Write(instance), recreates: true, _disposed.Token);
    }

    private PublishStep NextStep()
    {
        _disposed.Token.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (_reported.IsCancellationRequested)
                _reported = new CancellationTokenSource();
            var published = _published;
            _published = null;
            var delay = _reportDue - _coordination.Time.Now;
            return delay > TimeSpan.Zero
                ? new PublishStep(_instance, published, delay < MaxDelay ? delay : MaxDelay, _reported.Token)
                : new PublishStep(
                    _instance with { Health = ServiceHealth.Critical, Note = $"It has not reported within {_options.ReportWithin}." },
                    published,
                    MaxDelay,
                    _reported.Token);
        }
    }

    private NoLongerHeldException ReplacedError() => new($"The registration of {_instance.Service} {_instance.Id}");

    private TimeSpan NextReport() => _options.ReportWithin is { } within ? _coordination.Time.Now + within : TimeSpan.MaxValue;

    /// <summary>One iteration of the publishing loop: the state to publish, the waiting callers, and when to run again.</summary>
    private sealed record PublishStep(
        ServiceInstance Instance, TaskCompletionSource<bool>? Published, TimeSpan Delay, CancellationToken Reported);
}
