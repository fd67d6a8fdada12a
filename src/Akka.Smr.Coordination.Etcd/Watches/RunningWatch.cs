using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Change = Akka.Smr.Coordination.Protos.Event;
using StoreWatch = Akka.Smr.Coordination.Watches.Watch;

namespace Akka.Smr.Coordination.Etcd.Watches;

/// <summary>One watch of a client: it reads the store's changes page by page, and tells them.</summary>
internal sealed class RunningWatch : IDisposable
{
    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    private readonly EtcdServiceContext _front;
    private readonly WatchStream _stream;
    private readonly WatchCreateRequest _request;
    private readonly CancellationTokenSource _ended;
    private readonly StoreWatch _watch;
    private readonly long _after;
    private long _toldUpTo;
    private bool _isQuiet;

    /// <param name="front">Where the store is.</param>
    /// <param name="stream">To which it belongs.</param>
    /// <param name="id">Its number there.</param>
    /// <param name="request">What is to be told.</param>
    /// <param name="revision">The newest revision now.</param>
    /// <param name="cancellationToken">Ends it with the stream.</param>
    public RunningWatch(EtcdServiceContext front, WatchStream stream, long id, WatchCreateRequest request, long revision, CancellationToken cancellationToken)
    {
        (_front, _stream, Id, _request) = (front, stream, id, request);
        _after = request.StartRevision > 0 ? request.StartRevision - 1 : revision;
        _watch = new StoreWatch([SpanOf(request)], request.PrevKv) { StartsAtPresent = _after >= revision };
        _toldUpTo = Math.Min(_after, revision);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    }

    public long Id { get; }

    /// <summary>The client has been told all that it wants to know up to this revision.</summary>
    public long ToldUpTo => Volatile.Read(ref _toldUpTo);

    /// <summary>Completed when it tells nothing more.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>The keys that a request means. An empty key stands for the smallest one.</summary>
    public static KeySpan SpanOf(WatchCreateRequest request) =>
        new() { Key = request.Key.IsEmpty ? FirstKey : request.Key, RangeEnd = request.RangeEnd };

    public void Start() => Ended = Run(_ended.Token);

    /// <summary>For whoever has taken it from its stream. Without it the stream would remember each watch that it ever had.</summary>
    public void Dispose() => _ended.Dispose();

    public async Task Stop()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await Ended.ConfigureAwait(false);
    }

    /// <summary>Whether it is to say how far it is, as it has told nothing since this was asked last.</summary>
    public bool IsToSayProgress() => _request.ProgressNotify && Interlocked.Exchange(ref _isQuiet, true);

    /// <summary>Finds out how far it is where nothing has changed for it: it hears only of what has.</summary>
    public async Task LookAhead(CancellationToken cancellationToken)
    {
        // The last event may be older than the history. The hub has followed the store since then.
        Advance(_watch.IdleUpTo);
        var after = Math.Max(_after, ToldUpTo);
        var question = new ReadChanges { AfterRevision = after, Spans = { _watch.Spans }, MaxBytes = 1, Established = true };
        var next = await _front.Store.Query<Changes>(question, mayBeOld: true, cancellationToken).ConfigureAwait(false);
        if (next is { Events.Count: 0, CompactRevision: 0 })
            Advance(Math.Min(next.UpToRevision, next.Header.Revision));
    }

    private void Advance(long revision)
    {
        for (var before = ToldUpTo; revision > before; before = ToldUpTo)
            Interlocked.CompareExchange(ref _toldUpTo, revision, before);
    }

    private async Task Run(CancellationToken cancellationToken)
    {
        Exception? failure = null;
        try
        {
            await foreach (var page in _front.Store.Follow(_watch, _after, cancellationToken).ConfigureAwait(false))
            {
                await Tell(page, cancellationToken).ConfigureAwait(false);
                Advance(page.UpToRevision);
            }
        }
        catch (RevisionCompactedException compacted)
        {
            failure = await TellThatCompacted(compacted.FirstRevision, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return;
        }
        catch (Exception broken)
        {
            failure = broken;
        }

        _stream.Leave(this, failure);
    }

    private async Task Tell(Changes page, CancellationToken cancellationToken)
    {
        var answer = new WatchResponse { Header = new ResponseHeader { Revision = page.UpToRevision }, WatchId = Id };
        answer.Events.Add(page.Events.Where(IsWanted));
        if (answer.Events.Count == 0)
            return;
        Volatile.Write(ref _isQuiet, false);
        foreach (var part in _request.Fragment ? Fragments.Of(answer, _front.Settings.MaxRequestBytes) : [answer])
            await _stream.Tell(part, cancellationToken).ConfigureAwait(false);
    }

    private bool IsWanted(Change change) =>
        !_request.Filters.Contains(change.Type == Change.Types.EventType.Put ? WatchCreateRequest.Types.FilterType.Noput : WatchCreateRequest.Types.FilterType.Nodelete);

    private async Task<Exception?> TellThatCompacted(long firstRevision, CancellationToken cancellationToken)
    {
        try
        {
            var answer = new WatchResponse { Header = new ResponseHeader { Revision = firstRevision }, WatchId = Id, Canceled = true, CompactRevision = firstRevision };
            await _stream.Tell(answer, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception broken)
        {
            return broken;
        }
    }
}
