using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Meters the keys that one request examines and the entries that it returns, so that the request stops before it exhausts a replica.
/// </summary>
/// <remarks>The constants decide the outcome of log entries. Changing one requires a new version of the state machine.</remarks>
internal sealed class RequestBudget
{
    /// <summary>The limit on the entries in one message.</summary>
    private const int MaxInlineBytes = 64 << 20;

    /// <summary>The reply to a command without limits is streamed above this size. That does not affect its outcome.</summary>
    private const int StreamAboveBytes = 1 << 20;

    /// <summary>A command without limits fails if its reply does not fit an array.</summary>
    private const int MaxArrayBytes = int.MaxValue - 128;

    /// <summary>A request may examine this many keys, and scan the whole store <see cref="FullScans"/> times in addition.</summary>
    private const long BaseKeys = 1_000_000;
    private const long FullScans = 4;

    /// <summary>The space reserved in a reply for the result of one operation, without its entries.</summary>
    private const int OperationBytes = 24;

    private readonly long _inlineBytes;
    private readonly long _totalBytes;
    private readonly long _maxKeys;
    private long _reservedBytes;
    private long _keys;
    private Dictionary<object, OmittedEntries>? _omitted;

    private RequestBudget(long inlineBytes, long totalBytes, long maxKeys) =>
        (_inlineBytes, _totalBytes, _maxKeys) = (inlineBytes, totalBytes, maxKeys);

    /// <summary>True if the client reads omitted entries from the history.</summary>
    public bool IsPaged { get; private init; }

    /// <summary>The size of all entries charged so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if the request will be refused, so that further work is pointless.</summary>
    public bool IsExhausted => Bytes > _totalBytes || _keys > _maxKeys;

    /// <summary>The oldest revision that the client needs to read the omitted entries.</summary>
    public long OldestNeededRevision { get; private set; } = long.MaxValue;

    /// <summary>
    /// The budget of a command. One without limits must have the outcome and the reply that it had in release 1.0.0, because replicas
    /// compare digests of both. Only its memory is bounded, by a <see cref="StreamedResponse"/>.
    /// </summary>
    public static RequestBudget ForCommand(StoreState state, ReplyLimits? limits = null) =>
        limits is null ? new RequestBudget(StreamAboveBytes, MaxArrayBytes, long.MaxValue) : Paged(state, limits);

    /// <summary>The budget of a query.</summary>
    public static RequestBudget ForQuery(StoreState state, ReplyLimits? limits = null) =>
        limits is null ? new RequestBudget(MaxInlineBytes, MaxInlineBytes, MaxKeysOf(state)) : Paged(state, limits);

    /// <summary>Reserves space in a paged reply for the results of operations.</summary>
    public void Reserve(int operations) => _reservedBytes += IsPaged ? (long)operations * OperationBytes : 0;

    /// <summary>Charges keys before they are examined. Returns false if the budget is exhausted.</summary>
    public bool TryExamine(long keys)
    {
        _keys += keys;
        return !IsExhausted;
    }

    /// <summary>Charges an entry of the reply. Returns false if it must be omitted, as must all later ones.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="revision">The oldest revision that the client may need to read the entry.</param>
    public bool TryInclude(KeyValue entry, long revision)
    {
        // One byte for the tag.
        Bytes += 1 + CodedOutputStream.ComputeMessageSize(entry);
        if (Bytes + _reservedBytes <= _inlineBytes)
            return true;
        OldestNeededRevision = Math.Min(OldestNeededRevision, revision);
        return false;
    }

    /// <summary>Records all entries of a response that holds none of them.</summary>
    public void Omit(IMessage response, OmittedEntries entries) =>
        (_omitted ??= new(ReferenceEqualityComparer.Instance))[response] = entries;

    /// <summary>Returns the reply, a <see cref="StreamedResponse"/> in its place, or a <see cref="StoreError"/>.</summary>
    public object Settle(IMessage reply)
    {
        if (_keys > _maxKeys)
            return Refuse($"it examines at least {_keys} keys, and the limit is {_maxKeys}. Use fewer or narrower ranges.");
        if (IsPaged)
        {
            return Bytes > _totalBytes ? TooManyBytes("akka.smr.coordination.max-transaction-reply-bytes")
                : reply.CalculateSize() is var size && size > _inlineBytes
                    ? Refuse($"the results of its operations take {size} bytes, and the limit is {_inlineBytes}. Use fewer operations.")
                    : reply;
        }

        if (Bytes <= _inlineBytes)
            return reply;
        var streamed = new StreamedResponse(reply, _omitted ?? []);
        return Bytes > _totalBytes || streamed.Length > _totalBytes ? TooManyBytes("not configurable") : streamed;
    }

    /// <summary>The error for a request that is not applied because of its cost.</summary>
    public static StoreError Refuse(string reason) => new(StoreError.TooExpensive, $"The request was not applied: {reason}");

    private static RequestBudget Paged(StoreState state, ReplyLimits limits) =>
        new(Math.Min(limits.InlineBytes, MaxInlineBytes), limits.TotalBytes, MaxKeysOf(state)) { IsPaged = true };

    private static long MaxKeysOf(StoreState state) => BaseKeys + (FullScans * state.Keys.Count);

    private StoreError TooManyBytes(string source) =>
        Refuse($"it returns at least {Bytes} bytes, and the limit is {_totalBytes} ({source}). Read large ranges in separate requests.");
}
