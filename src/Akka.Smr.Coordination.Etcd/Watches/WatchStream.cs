using System.Collections.Concurrent;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Watches;

/// <summary>
/// One client's watch stream. Each watch reads its next page only after the client has accepted the previous one, and requests are read one
/// at a time. So a slow client costs at most one page per watch.
/// </summary>
internal sealed class WatchStream(EtcdServiceContext etcd, Principal? principal, IServerStreamWriter<WatchResponse> client) : IDisposable
{
    /// <summary>The watch id that means "no watch" or "all watches".</summary>
    private const long NoWatch = -1;

    private readonly SemaphoreSlim _writing = new(1);
    private readonly ConcurrentDictionary<long, RunningWatch> _watches = new();
    private readonly TaskCompletionSource _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _lastId = -1;
    private volatile bool _hasAllRequests;

    /// <summary>Receives the error of each watch that is refused. The stream itself continues.</summary>
    public Action<Status>? OnDenied { get; init; }

    /// <summary>
    /// Runs the stream. A client that has finished sending still receives events, until its last watch has ended.
    /// </summary>
    public async Task Run(IAsyncStreamReader<WatchRequest> requests, bool needsLeader, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, etcd.Stopping);
        Task[] work = [Receive(requests, ended.Token), SendPeriodicProgress(ended.Token), needsLeader
            ? etcd.Members.FailWhenLeaderless(ended.Token)
            : _outcome.Task, _outcome.Task];
        try
        {
            await (await Task.WhenAny(work).ConfigureAwait(false)).ConfigureAwait(false);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            _outcome.TrySetCanceled(CancellationToken.None);
            await Task.WhenAll([.. work, .. _watches.Values.Select(static watch => watch.Ended)]).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sends a response once the client has accepted the previous one.</summary>
    public async Task Send(WatchResponse answer, CancellationToken cancellationToken)
    {
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        await _writing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // gRPC aborts the whole stream when a write is cancelled. The client would lose its other watches without being told why.
            await client.WriteAsync(answer, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Removes a watch that has ended on its own and has notified the client. If the watch failed, the stream fails too.</summary>
    public void OnWatchEnded(RunningWatch watch, Exception? failure)
    {
        if (failure is not null)
            _outcome.TrySetException(failure);
        if (_watches.TryRemove(watch.Id, out _))
            watch.Dispose();
        EndIfUnused();
    }

    public void Dispose() => _writing.Dispose();

    private async Task Receive(IAsyncStreamReader<WatchRequest> requests, CancellationToken cancellationToken)
    {
        while (await requests.MoveNext(cancellationToken).ConfigureAwait(false))
        {
            var request = requests.Current;
            await (request.RequestCase switch
            {
                WatchRequest.RequestOneofCase.Create => Create(request.Create, cancellationToken),
                WatchRequest.RequestOneofCase.Cancel => Cancel(request.Cancel.WatchId, cancellationToken),
                WatchRequest.RequestOneofCase.Progress => SendStreamProgress(cancellationToken),
                _ => Task.CompletedTask,
            }).ConfigureAwait(false);
        }

        _hasAllRequests = true;
        EndIfUnused();
        await _outcome.Task.ConfigureAwait(false);
    }

    private async Task Create(WatchCreateRequest request, CancellationToken cancellationToken)
    {
        var check = new AccessCheck(etcd.Access, principal, MethodRules.To(Permission.Types.Kind.Read, RunningWatch.SpanOf(request)));
        var (reading, denial) = (etcd.Store.Revision(cancellationToken), Denial(check, cancellationToken));
        await Task.WhenAll(reading, denial).ConfigureAwait(false);
        var revision = await reading.ConfigureAwait(false);
        var header = new ResponseHeader { Revision = revision };
        if ((await denial.ConfigureAwait(false) ?? Refusal(request)) is { } reason)
        {
            var refused = new WatchResponse { Header = header, WatchId = NoWatch, Created = true, Canceled = true, CancelReason = reason };
            await Send(refused, cancellationToken).ConfigureAwait(false);
            return;
        }

        var watch = new RunningWatch(etcd, this, request.WatchId != 0 ? request.WatchId : NextId(), request, revision, cancellationToken);
        await Send(new WatchResponse { Header = header, WatchId = watch.Id, Created = true }, cancellationToken).ConfigureAwait(false);
        _watches[watch.Id] = watch;
        watch.Start(check);
    }

    private async Task<string?> Denial(AccessCheck check, CancellationToken cancellationToken)
    {
        try
        {
            await check.Start(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (StoreRefusedException refused)
        {
            var status = Failures.StatusOf(refused);
            OnDenied?.Invoke(status);
            return AccessFailures.CancelReasonOf(status);
        }
    }

    // Patroni ignores the cancellation of its watch, and would keep a stale cache for as long as the response stays open.
    private void EndIfUnused()
    {
        if (_hasAllRequests && _watches.IsEmpty)
            _outcome.TrySetResult();
    }

    private string? Refusal(WatchCreateRequest request) =>
        request.StartRevision < 0 ? EtcdError.Compacted.Detail
        : KeyBounds.Of(RunningWatch.SpanOf(request)).IsEmpty ? "mvcc: watcher range is empty"
        : request.WatchId != 0 && _watches.ContainsKey(request.WatchId) ? "mvcc: duplicate watch ID provided on the WatchStream"
        : _watches.Count >= etcd.Settings.MaxWatches ? EtcdError.TooManyRequests.Detail
        : null;

    private long NextId()
    {
        do
            _lastId++;
        while (_watches.ContainsKey(_lastId));
        return _lastId;
    }

    private async Task Cancel(long id, CancellationToken cancellationToken)
    {
        if (!_watches.TryRemove(id, out var watch))
            return;
        using var _ = watch;
        await watch.Stop().ConfigureAwait(false);
        await Send(
            new WatchResponse { Header = new ResponseHeader { Revision = watch.SentUpTo }, WatchId = id, Canceled = true },
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Answers a progress request with the lowest position of all watches: the revision up to which the client has missed nothing.
    /// </summary>
    private async Task SendStreamProgress(CancellationToken cancellationToken)
    {
        var watches = _watches.Values.ToList();
        if (watches.Count == 0)
            return;
        await Task.WhenAll(watches.Select(watch => watch.RefreshProgress(cancellationToken))).ConfigureAwait(false);
        var header = new ResponseHeader { Revision = watches.Min(static watch => watch.SentUpTo) };
        await Send(new WatchResponse { Header = header, WatchId = NoWatch }, cancellationToken).ConfigureAwait(false);
    }

    private async Task SendPeriodicProgress(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(etcd.Settings.ProgressInterval);
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var watch in _watches.Values.Where(static watch => watch.IsProgressDue()))
            {
                await watch.RefreshProgress(cancellationToken).ConfigureAwait(false);
                await Send(new WatchResponse { Header = new ResponseHeader { Revision = watch.SentUpTo }, WatchId = watch.Id },
                    cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
