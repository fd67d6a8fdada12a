using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>Reads keys with etcd's semantics for filters, order, limit and count.</summary>
internal static class RangeReader
{
    // The encoding overhead of an entry in a reply.
    private const int EntryOverheadBytes = 8;

    /// <summary>Validates the request independently of the store's state. Returns null if it is valid.</summary>
    public static StoreError? Check(RangeRequest request) =>
        request.Key.IsEmpty ? StoreError.OfEmptyKey
            : !Enum.IsDefined(request.SortOrder) || !Enum.IsDefined(request.SortTarget)
                ? new StoreError(StoreError.Invalid, "The sort order or sort target is not supported.")
            : null;

    /// <summary>Runs a request that has passed <see cref="Check"/> and <see cref="StoreState.Check"/>.</summary>
    /// <param name="state">The state before the command; for a query, the current state.</param>
    /// <param name="keys">The current keys.</param>
    /// <param name="request">The range request.</param>
    /// <param name="header">The header of the response.</param>
    /// <param name="budget">Charged for the work and the entries; null for a read that is bounded otherwise.</param>
    public static RangeResponse Read(StoreState state, KeyTree keys, RangeRequest request, ResponseHeader header, RequestBudget? budget)
    {
        var response = new RangeResponse { Header = header };
        var bounds = KeyBounds.Of(request.Key, request.RangeEnd);
        if (request.Revision > 0)
        {
            if (budget?.TryExamine(ChangesToUndo(state, request.Revision)) == false)
                return response;
            keys = state.KeysAt(request.Revision, bounds);
        }

        response.Count = keys.CountIn(bounds);
        if (request.CountOnly)
            return response;
        var stopsAtLimit = request.Limit > 0 && IsInOrder(request) && !HasFilter(request);
        if (budget?.TryExamine(stopsAtLimit ? Math.Min(response.Count, request.Limit) : response.Count) == false)
            return response;

        var entries = Arrange(bounds.IsOne ? One(keys, bounds) : keys.In(bounds), request);
        Fill(response, entries, request, budget, request.Revision > 0 ? request.Revision : state.Revision);
        return response;
    }

    /// <summary>Filters, sorts and limits the entries of a span, given in key order, exactly as a replica does.</summary>
    public static RangeResponse Select(IEnumerable<KeyValue> entries, RangeRequest request)
    {
        var response = new RangeResponse();
        Fill(response, Arrange(entries, request), request, budget: null, revision: 0);
        return response;
    }

    /// <summary>Returns true if the request asks for ascending keys.</summary>
    public static bool IsInOrder(RangeRequest request) =>
        request.SortTarget == RangeRequest.Types.SortTarget.Key && request.SortOrder != RangeRequest.Types.SortOrder.Descend;

    private static long ChangesToUndo(StoreState state, long revision)
    {
        var changes = 0L;
        for (var undone = state.History.CheckpointFrom(revision)?.Revision ?? state.Revision; undone > revision; undone--)
            changes += state.History[undone].Length;
        return changes;
    }

    private static int LimitOf(RangeRequest request) => request.Limit <= 0 ? int.MaxValue : (int)Math.Min(request.Limit, int.MaxValue - 1);

    private static IEnumerable<KeyValue> Arrange(IEnumerable<KeyValue> entries, RangeRequest request)
    {
        var limit = LimitOf(request);
        if (HasFilter(request))
            entries = entries.Where(entry => Passes(request, entry));
        else if (request.SortOrder == RangeRequest.Types.SortOrder.None && limit < int.MaxValue)
            entries = entries.Take(limit + 1);
        return IsInOrder(request) ? entries : Sort(entries, request);
    }

    /// <summary>Adds entries until the next one would exceed a limit. The first entry always fits.</summary>
    private static void Fill(
        RangeResponse response, IEnumerable<KeyValue> entries, RangeRequest request, RequestBudget? budget, long revision)
    {
        var (limit, maxBytes) = (LimitOf(request), budget?.IsPaged == true ? 0 : request.MaxBytes);
        var (count, bytes, chargedBefore) = (0, 0L, budget?.Bytes ?? 0);
        foreach (var entry in entries)
        {
            var returned = request.KeysOnly ? WithoutValue(entry) : entry;
            if (maxBytes > 0)
                bytes += returned.CalculateSize() + EntryOverheadBytes;
            response.More = count == limit || (bytes > maxBytes && count > 0);
            if (response.More || budget?.IsExhausted == true)
                break;
            count++;
            if (budget?.TryInclude(returned, revision) != false)
                response.Kvs.Add(returned);
        }

        if (budget is null || response.Kvs.Count == count)
            return;
        response.Kvs.Clear();
        response.More |= budget.IsPaged;
        var omitted = request.KeysOnly ? entries.Select(WithoutValue) : entries;
        budget.Omit(response, new OmittedEntries(omitted.Take(count), budget.Bytes - chargedBefore));
    }

    private static IEnumerable<KeyValue> One(KeyTree keys, KeyBounds bounds) => keys.Find(bounds.From) is { } entry ? [entry] : [];

    private static bool HasFilter(RangeRequest request) =>
        (request.MinModRevision | request.MaxModRevision | request.MinCreateRevision | request.MaxCreateRevision) != 0;

    private static bool Passes(RangeRequest request, KeyValue entry) =>
        (request.MinModRevision == 0 || entry.ModRevision >= request.MinModRevision)
        && (request.MaxModRevision == 0 || entry.ModRevision <= request.MaxModRevision)
        && (request.MinCreateRevision == 0 || entry.CreateRevision >= request.MinCreateRevision)
        && (request.MaxCreateRevision == 0 || entry.CreateRevision <= request.MaxCreateRevision);

    // The sort is stable, so ties stay in key order and all replicas return the same result.
    private static IOrderedEnumerable<KeyValue> Sort(IEnumerable<KeyValue> entries, RangeRequest request)
    {
        Comparison<KeyValue> compare = request.SortTarget switch
        {
            RangeRequest.Types.SortTarget.Version => static (left, right) => left.Version.CompareTo(right.Version),
            RangeRequest.Types.SortTarget.Create => static (left, right) => left.CreateRevision.CompareTo(right.CreateRevision),
            RangeRequest.Types.SortTarget.Mod => static (left, right) => left.ModRevision.CompareTo(right.ModRevision),
            RangeRequest.Types.SortTarget.Value => static (left, right) => KeyBounds.Compare(left.Value, right.Value),
            _ => static (left, right) => KeyBounds.Compare(left.Key, right.Key),
        };
        var comparer = Comparer<KeyValue>.Create(compare);
        return request.SortOrder == RangeRequest.Types.SortOrder.Descend ? entries.OrderDescending(comparer) : entries.Order(comparer);
    }

    private static KeyValue WithoutValue(KeyValue entry) => new()
    {
        Key = entry.Key,
        CreateRevision = entry.CreateRevision,
        ModRevision = entry.ModRevision,
        Version = entry.Version,
        Lease = entry.Lease,
    };
}
