using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>
/// Adds stamps to a shard's decider. A leader stamps every decision that changes something.
/// The stamps of changes increase along the log, and that of a transaction's entry is the transaction protocol's own. A decision without a
/// change closes its stamp. For a read at that stamp, it also pins it on every replica.
/// </summary>
internal sealed class StampDecider(ICommandDecider inner, ShardContext shard) : ICommandDecider
{
    // No aggregate has this id, or this slice.
    private static readonly CommandTarget ClockTarget = new("", -1);
    private static readonly Prepared Nothing = Prepared.Of(null);

    private readonly ShardPast _past = shard.Handovers.Past;

    private StampClock Clock => _past.Clock;

    public bool MustDecide(ReadOnlyMemory<byte> command) => inner.MustDecide(command);

    public CommandTarget? TargetOf(object command) => command is CloseStamp ? ClockTarget : inner.TargetOf(command);

    public object Prepare(object command, object? speculation) => command is CloseStamp ? Nothing : inner.Prepare(command, speculation);

    public object Prepare(object command, object? speculation, ISpeculations others) =>
        command is CloseStamp ? Nothing : inner.Prepare(command, speculation, others);

    public TimeSpan? WaitOf(object command, object prepared) => inner.WaitOf(command, prepared);

    public bool NeedsMemory(object command, object prepared, long clusterTimeTicks) =>
        inner.NeedsMemory(command, prepared, clusterTimeTicks);

    public bool Grows(object command, object? staged) => inner.Grows(command, staged is StampedChange stamped ? stamped.Staged : staged);

    public bool IsAsync(object command) => command is not CloseStamp && inner.IsAsync(command);

    public IAsyncDecision Start(object command, object prepared, ApplyContext context, CancellationToken cancellationToken) =>
        inner.Start(command, prepared, context, cancellationToken);

    public DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        refusal = null;
        if (command is CloseStamp close)
            return Close(close);
        var issued = Clock.LastIssued;
        var draft = inner.Decide(command, prepared, started, out refusal);
        if (draft is not { Change.Length: > 0 })
            return draft;
        var stamp = Clock.LastIssued != issued ? Clock.LastIssued : Clock.Issue(seen: 0, shard.Apply.UtcNow.UtcTicks);
        return WithStamp(draft, stamp, isForOrder: true);
    }

    public byte[] ChangeOfFailure(object command) => command is CloseStamp ? [] : inner.ChangeOfFailure(command);

    public object Stage(ReadOnlyMemory<byte> change, bool verifies)
    {
        if (!StampedChange.IsOne(change.Span))
            return inner.Stage(change, verifies);
        var stamped = StampedChange.Decode(change);
        stamped.Staged = inner.Stage(stamped.Change, verifies);
        return stamped;
    }

    public void Commit(object staged)
    {
        if (staged is not StampedChange stamped)
        {
            inner.Commit(staged);
            return;
        }

        _past.BeginDecision(stamped.Stamp);
        if (stamped.IsForOrder)
            shard.Api.StampEvents(stamped.Stamp);
        if (stamped.Staged is { } change)
            inner.Commit(change);
        if (stamped is { Change.IsEmpty: true, IsForOrder: false })
            _past.Pin(stamped.Stamp);
        _past.EndDecision();
    }

    private static DecisionDraft Reply(object reply) => new([], reply, Nothing);

    private static DecisionDraft WithStamp(DecisionDraft draft, long stamp, bool isForOrder)
    {
        var change = new StampedChange(stamp, draft.Change) { Staged = draft.Staged, IsForOrder = isForOrder };
        return draft with { Change = change.Encode(), Staged = draft.Staged is null ? null : change };
    }

    private DecisionDraft Close(CloseStamp close)
    {
        if (shard.Redirect(close.Slice) is { } redirect)
            return Reply(redirect);
        if (close.IsForOrder)
            return CloseForOrder(close.Stamp);
        if (_past.Records is null)
            return Reply(new ShardStamp(StampStatus.NotHandled, 0) { Detail = StampQueries.NotKept(shard.Options) });
        var now = shard.Apply.UtcNow.UtcTicks;
        var latest = Math.Max(now, Clock.Applied);
        if (close.Stamp > latest && !close.IsIssued)
            return Reply(new ShardStamp(StampStatus.Future, latest));
        if (Clock.IsSettled && close.Stamp <= Clock.Closed && !close.IsIssued)
            return Reply(StampQueries.Describe(shard, Clock.Closed));
        var stamp = IssueToClose(close.Stamp);
        return WithStamp(Reply(StampQueries.Describe(shard, stamp)), stamp, isForOrder: false);
    }

    private DecisionDraft CloseForOrder(long wanted)
    {
        if (wanted <= Clock.Closed)
            return Reply(shard.Promises.At(Clock.Closed));

        // The events of unapplied decisions have no offsets yet.
        var hasUnapplied = Clock.LastIssued > Clock.Closed;
        var stamp = IssueToClose(wanted);
        return WithStamp(Reply(hasUnapplied ? new ShardStamp(StampStatus.Done, stamp) : shard.Promises.At(stamp)), stamp, isForOrder: true);
    }

    private long IssueToClose(long stamp) =>
        Clock.IsSettled ? Clock.IssueExactly(stamp) : Clock.Issue(stamp - 1, shard.Apply.UtcNow.UtcTicks);
}
