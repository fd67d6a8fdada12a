using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Extensibility;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// The low-level client of the store, used by the higher-level primitives to send commands and queries. A command is retried until it is
/// answered or <c>request-timeout</c> expires, and is applied at most once.
/// </summary>
/// <remarks>
/// The tasks fail with <see cref="StoreRefusedException"/> if the store refused the request, with
/// <see cref="Keys.RevisionCompactedException"/>, with <see cref="SmrRejectedException"/> if the request certainly had no effect, and with
/// <see cref="SmrUnknownOutcomeException"/> if the outcome is unknown.
/// </remarks>
internal sealed class StoreClient
{
    private static readonly ReadBound Recent = ReadBound.NoOlderThan(TimeSpan.FromSeconds(2));
    private static readonly ReadBound AnyCopy = ReadBound.AtLeast(1);

    private readonly PackageGroup _group;
    private readonly IActorRef _proxy;
    private readonly NodeTime _time;
    private readonly CancellationToken _termination;
    private readonly SeenIndex _seen = new();

    // Commands are not sent until this task completes; see Revision.
    private Task _pendingRevisionReads = Task.CompletedTask;

    /// <param name="group">The group.</param>
    /// <param name="time">The node's clock.</param>
    /// <param name="answerBytes">See <see cref="MaxReplyBytes"/>.</param>
    public StoreClient(PackageGroup group, NodeTime time, int answerBytes)
    {
        (_group, Group) = (group, group.Client);
        (_proxy, _time, MaxReplyBytes) = (Group.Proxy, time, answerBytes);
        var ended = new CancellationTokenSource();
        _termination = ended.Token;
        _ = Group.System.WhenTerminated.ContinueWith(
            _ => ended.Cancel(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    public SmrClient Group { get; }

    public AccessChanges AccessChanges { get; } = new();

    /// <summary>
    /// A read bound that prevents stale reads from a partitioned replica, which cannot tell that it is out of date. The replica must check
    /// with its leader, or the query goes to another replica. A standby has no leader, and its watches follow its copy.
    /// </summary>
    public ReadBound Fresh => HasOnlyCopy ? AnyCopy : Recent;

    /// <summary>The consistency at which a watch reads.</summary>
    public ReadConsistency WatchConsistency => HasOnlyCopy ? ReadConsistency.Local : ReadConsistency.Linearizable;

    /// <summary>True at a standby site.</summary>
    public bool HasOnlyCopy => _group.Site.HasCopies;

    /// <summary>The number of bytes of entries or events that fit in one reply. Larger results must be read page by page.</summary>
    public int MaxReplyBytes { get; }

    /// <summary>The maximum size of a key plus its value in one message, in bytes.</summary>
    public required int MaxEntryBytes { get; init; }

    /// <summary>The limit on the entries that one transaction returns, in bytes.</summary>
    public required int TransactionReplyBytes { get; init; }

    /// <summary>Executes a command exactly once and returns its reply.</summary>
    public Task<T> Execute<T>(IMessage command, CancellationToken cancellationToken = default)
        where T : class, IMessage => Execute<T, T>(command, static answer => answer, cancellationToken);

    /// <summary>Executes a command exactly once and returns its converted reply.</summary>
    public Task<TResult> Execute<TAnswer, TResult>(
        IMessage command, Func<TAnswer, TResult> read, CancellationToken cancellationToken = default)
        where TAnswer : class, IMessage =>
            Ask<TAnswer, TResult>(command, MessageKind.Command, (answer, _) => read(answer), cancellationToken);

    /// <summary>Runs a command whose parts are staged.</summary>
    public Task<T> Run<T>(RunStaged run, IMessage staged, CancellationToken cancellationToken)
        where T : class, IMessage => Ask<T, T>(run, MessageKind.Command, static (answer, _) => answer, cancellationToken, staged);

    /// <summary>Runs a query at the given consistency level.</summary>
    public Task<T> Query<T>(
        IMessage query, ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default)
        where T : class, IMessage => Query<T, T>(query, static answer => answer, consistency, cancellationToken);

    /// <summary>Runs a query at the given consistency level and returns its converted reply.</summary>
    public Task<TResult> Query<TAnswer, TResult>(
        IMessage query, Func<TAnswer, TResult> read, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
        where TAnswer : class, IMessage =>
        Ask<TAnswer, TResult>(new SmrQuery(Limited(query), consistency), MessageKind.Query, (answer, _) => read(answer), cancellationToken);

    /// <summary>Reads any number of keys at a single revision.</summary>
    public Task<RangeResponse> Range(
        RangeRequest request, ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default) =>
        RangePages.Read(this, request, page => Query<RangeResponse>(page, consistency, cancellationToken), Pages(cancellationToken));

    /// <summary>Returns the query for the pages after the first.</summary>
    public PageQuery Pages(CancellationToken cancellationToken) =>
        page => Query<RangeResponse>(page, ReadConsistency.Linearizable, cancellationToken);

    /// <summary>Runs a transaction, however large its reply is within <see cref="TransactionReplyBytes"/>.</summary>
    public Task<TxnResponse> Transact(TxnRequest request, CancellationToken cancellationToken = default) =>
        TransactionRules.IsReadOnly(request)
            ? TransactionPages.Query(
                this, request, read => Query<TxnResponse>(read, cancellationToken: cancellationToken), Pages(cancellationToken))
            : TransactionPages.Execute(
                this, request, limited => Execute<TxnResponse>(limited, cancellationToken), Pages(cancellationToken));

    /// <summary>Queries the nearest replica whose state includes every result that this node's callers have been given.</summary>
    public async Task<T> QueryMonotonic<T>(IMessage query, CancellationToken cancellationToken = default)
        where T : class, IMessage
    {
        var seen = _seen.Value;
        try
        {
            return (await Query<T>(query, ReadBound.AtLeast(seen), cancellationToken).ConfigureAwait(false)).Answer;
        }
        catch (SmrRejectedException rejected) when (rejected.Reason is SmrRejection.StateTooOld or SmrRejection.NotHandled)
        {
            // The group may have been recovered or restored from a backup, and then its log lacks the index that was seen.
            var (answer, index) = await Ask<T, (T, long)>(
                new SmrQuery(Limited(query), ReadConsistency.Linearizable), MessageKind.Query, static (read, at) => (read, at),
                cancellationToken).ConfigureAwait(false);
            _seen.Reset(seen, index);
            return answer;
        }
    }

    /// <summary>Queries the nearest replica whose state satisfies the bound. Also returns the log index of that state.</summary>
    public Task<(T Answer, long Index)> Query<T>(IMessage query, ReadBound bound, CancellationToken cancellationToken = default)
        where T : class, IMessage => Ask<T, (T, long)>(
            new SmrBoundedQuery(Limited(query), bound), MessageKind.Query, static (answer, index) => (answer, index), cancellationToken);

    /// <summary>Runs a bounded query and sends the outcome to an actor as an <see cref="StoreRequestCompleted"/>.</summary>
    public void Query<T>(IMessage query, ReadBound bound, IActorRef replyTo, object correlation)
        where T : class, IMessage =>
        SubmitQuery(new SmrBoundedQuery(Limited(query), bound), new StoreActorCompletion<T>(replyTo, correlation));

    /// <summary>
    /// Long-polls for an entry after the given index and sends the outcome to an actor as an <see cref="StoreRequestCompleted"/>.
    /// </summary>
    public void WaitForIndexAfter(long index, IActorRef replyTo, object correlation) =>
        _proxy.WaitForIndexAfter(index, new StoreActorCompletion<object>(replyTo, correlation));

    /// <summary>
    /// Executes a command exactly once. The actor receives exactly one <see cref="StoreRequestCompleted"/>, unless its node stops.
    /// </summary>
    public void Execute<T>(IMessage command, IActorRef replyTo, object correlation)
        where T : class, IMessage =>
            _proxy.Submit(command, MessageKind.Command, new StoreActorCompletion<T>(replyTo, correlation));

    /// <summary>
    /// Reads the store's current revision. Commands that are submitted on this node after the call are held until the revision is known, so
    /// their changes come after it. A caller that starts a watch and then writes therefore sees its own write.
    /// </summary>
    public Task<long> Revision(CancellationToken cancellationToken = default)
    {
        var revision = Query<RangeResponse, long>(
            new RangeRequest { Key = KeyBytes.Zero, CountOnly = true }, static read => read.Header.Revision, WatchConsistency,
            cancellationToken);
        Task before;
        do
        {
            before = Volatile.Read(ref _pendingRevisionReads);
        }
        while (Interlocked.CompareExchange(
            ref _pendingRevisionReads, before.IsCompleted ? revision : Task.WhenAll(before, revision), before) != before);
        return revision;
    }

    /// <summary>Creates a promise that completes at the latest when the actor system terminates.</summary>
    public Promise<T> Promise<T>(CancellationToken cancellationToken) => new(_time.Promise<T>(), cancellationToken, _termination);

    /// <summary>Waits for a time. Throws <see cref="SmrUnknownOutcomeException"/> if the actor system terminates.</summary>
    public async Task Delay(TimeSpan time, CancellationToken cancellationToken)
    {
        // Timers do not fire in a terminated actor system.
        var systemEnds = Promise<bool>(cancellationToken);
        var delay = _time.Delay(time, CancellationToken.None);
        if (await Task.WhenAny(systemEnds.Task, delay).ConfigureAwait(false) == delay)
            systemEnds.TrySetResult(true);
        await systemEnds.Task.ConfigureAwait(false);
    }

    /// <summary>Asks the replica to omit a value that does not fit in a message to this node.</summary>
    private IMessage Limited(IMessage query) => query switch
    {
        RangeRequest { MaxEntryBytes: 0 } range => new RangeRequest(range) { MaxEntryBytes = MaxEntryBytes },
        ReadChanges changes => new ReadChanges(changes) { MaxEntryBytes = MaxEntryBytes },
        _ => query,
    };

    // A range with a lower limit of its own wants a value to stay omitted.
    private void SubmitQuery(object query, RequestCompletion caller)
    {
        var keepsOmitted = ((query as SmrQuery)?.Message ?? (query as SmrBoundedQuery)?.Message) is RangeRequest range
            && range.MaxEntryBytes < MaxEntryBytes;
        _proxy.Submit(query, MessageKind.Query, keepsOmitted ? caller : new LargeValueCompletion(this, query, caller));
    }

    private Task<TResult> Ask<TAnswer, TResult>(
        object message, MessageKind kind, Func<TAnswer, long, TResult> read, CancellationToken cancellationToken, IMessage? staged = null)
        where TAnswer : class
    {
        if (cancellationToken.IsCancellationRequested)
            return Task.FromCanceled<TResult>(cancellationToken);
        var isCommand = kind == MessageKind.Command;
        if (isCommand && EntrySize.Largest((IMessage)message) is var size && size > MaxEntryBytes)
        {
            return Task.FromException<TResult>(new SmrRejectedException(
                SmrRejection.TooLarge,
                $"Cannot write a key and value of {size} bytes: at most {MaxEntryBytes} bytes fit in one message. "
                + $"Use a smaller value or raise max-command-bytes."));
        }

        var promise = Promise<TResult>(cancellationToken);
        var completion = new StoreTaskCompletion<TAnswer, TResult>(promise, read) { IfCached = isCommand ? Recall : null, Seen = _seen };
        var before = Volatile.Read(ref _pendingRevisionReads);
        if (!isCommand)
            SubmitQuery(message, completion);
        else if (before.IsCompleted)
            _proxy.Submit(message, kind, completion);
        else
            _ = before.ContinueWith(
                _ => _proxy.Submit(message, kind, completion),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        return promise.Task;

        void Recall(Exception refusal) => _ = CachedWrite.Run(this, _time, staged ?? (IMessage)message, Retry, refusal, promise);

        Task<TResult> Retry()
        {
            var retry = Promise<TResult>(CancellationToken.None);
            var caller = new StoreTaskCompletion<TAnswer, TResult>(retry, read) { Seen = _seen };
            _proxy.Submit(message, kind, caller);
            return retry.Task;
        }
    }
}
