using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Change = Akka.Smr.Coordination.Protos.Event;
using StoreWatch = Akka.Smr.Coordination.Watches.Watch;

namespace Akka.Smr.Coordination.Etcd.Watches;

/// <summary>One watch of a client. It reads the store's changes page by page and sends them.</summary>
internal sealed class RunningWatch : IDisposable
{
    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    private readonly EtcdServiceContext _etcd;
    private readonly WatchStream _stream;
    private readonly WatchCreateRequest _request;
    private readonly CancellationTokenSource _ended;
    private readonly StoreWatch _watch;
    private readonly long _after;
    private long _sentUpTo;
    private bool _isQuiet;

    /// <param name="etcd">The shared service context.</param>
    /// <param name="stream">The stream that owns the watch.</param>
    /// <param name="id">The watch id within the stream.</param>
    /// <param name="request">The request that created the watch.</param>
    /// <param name="revision">The store's current revision.</param>
    /// <param name="cancellationToken">Cancelled when the stream ends.</param>
    public RunningWatch(
        EtcdServiceContext etcd,
        WatchStream stream,
        long id,
        WatchCreateRequest request,
        long revision,
        CancellationToken cancellationToken)
    {
        (_etcd, _stream, Id, _request) = (etcd, stream, id, request);
        _after = request.StartRevision > 0 ? request.StartRevision - 1 : revision;
        _watch = new StoreWatch([SpanOf(request)], request.PrevKv) { StartsAtPresent = _after >= revision };
        _sentUpTo = Math.Min(_after, revision);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    }

    public long Id { get; }

    /// <summary>The revision up to which all matching changes have been sent to the client.</summary>
    public long SentUpTo => Volatile.Read(ref _sentUpTo);

    /// <summary>Completes when the watch has stopped sending.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the keys that a request selects. An empty key means the smallest key.</summary>
    public static KeySpan SpanOf(WatchCreateRequest request) =>
        new() { Key = request.Key.IsEmpty ? FirstKey : request.Key, RangeEnd = request.RangeEnd };

    public void Start(AccessCheck check) => Ended = Run(check, _ended.Token);

    /// <summary>
    /// Called by the code that removes the watch from its stream. Otherwise the stream's cancellation token would retain every watch.
    /// </summary>
    public void Dispose() => _ended.Dispose();

    public async Task Stop()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await Ended.ConfigureAwait(false);
    }

    /// <summary>
    /// Returns true if a progress notification is due: the client requested them, and nothing was sent since the last call.
    /// </summary>
    public bool IsProgressDue() => _request.ProgressNotify && Interlocked.Exchange(ref _isQuiet, true);

    /// <summary>Advances the watch's position over revisions without matching changes, which it does not receive otherwise.</summary>
    public async Task RefreshProgress(CancellationToken cancellationToken)
    {
        // The last event may be older than the history. The hub has followed the store since then.
        Advance(_watch.IdleUpTo);
        var after = Math.Max(_after, SentUpTo);
        var query = new ReadChanges { AfterRevision = after, Spans = { _watch.Spans }, MaxBytes = 1, Established = true };
        var next = await _etcd.Store.Query<Changes>(query, allowStale: true, cancellationToken).ConfigureAwait(false);
        if (next is { Events.Count: 0, CompactRevision: 0 })
            Advance(Math.Min(next.UpToRevision, next.Header.Revision));
    }

    private void Advance(long revision)
    {
        for (var before = SentUpTo; revision > before; before = SentUpTo)
            Interlocked.CompareExchange(ref _sentUpTo, revision, before);
    }

    private async Task Run(AccessCheck check, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        try
        {
            await check.While(permitted => Follow(check, permitted), cancellationToken).ConfigureAwait(false);
        }
        catch (RevisionCompactedException compacted)
        {
            var first = compacted.FirstRevision;
            failure = await SendCanceled(new() { CompactRevision = first }, first, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreRefusedException refused) when (AccessFailures.ByCode.TryGetValue(refused.Code, out var status))
        {
            // After Unavailable, a client opens a new stream, for which it can log in again.
            failure = status.StatusCode == StatusCode.PermissionDenied
                ? await SendCanceled(new() { CancelReason = AccessFailures.CancelReasonOf(status) }, SentUpTo, cancellationToken)
                    .ConfigureAwait(false)
                : new RpcException(new Status(StatusCode.Unavailable, $"The watch needs a new login: {status.Detail}"));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return;
        }
        catch (Exception broken)
        {
            failure = broken;
        }

        _stream.OnWatchEnded(this, failure);
    }

    private async Task Follow(AccessCheck check, CancellationToken cancellationToken)
    {
        await foreach (var page in _etcd.Store.Follow(_watch, _after, cancellationToken).ConfigureAwait(false))
        {
            await check.RepeatIfChanged(cancellationToken).ConfigureAwait(false);
            await Send(page, cancellationToken).ConfigureAwait(false);
            Advance(page.UpToRevision);
        }
    }

    private async Task Send(Changes page, CancellationToken cancellationToken)
    {
        var answer = new WatchResponse { Header = new ResponseHeader { Revision = page.UpToRevision }, WatchId = Id };
        answer.Events.Add(page.Events.Where(IsWanted));
        if (answer.Events.Count == 0)
            return;
        Volatile.Write(ref _isQuiet, false);
        foreach (var part in _request.Fragment ? Fragments.Of(answer, _etcd.Settings.MaxRequestBytes) : [answer])
            await _stream.Send(part, cancellationToken).ConfigureAwait(false);
    }

    private bool IsWanted(Change change) =>
        !_request.Filters.Contains(change.Type == Change.Types.EventType.Put
            ? WatchCreateRequest.Types.FilterType.Noput
            : WatchCreateRequest.Types.FilterType.Nodelete);

    private async Task<Exception?> SendCanceled(WatchResponse answer, long revision, CancellationToken cancellationToken)
    {
        try
        {
            (answer.Header, answer.WatchId, answer.Canceled) = (new ResponseHeader { Revision = revision }, Id, true);
            await _stream.Send(answer, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception broken)
        {
            return broken;
        }
    }
}
