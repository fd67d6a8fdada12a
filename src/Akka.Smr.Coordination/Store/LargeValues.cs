using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Omits a value that exceeds one message from the reply to a query, and serves it in parts. Such an entry is always alone in its page.
/// </summary>
internal static class LargeValues
{
    /// <summary>A message can exceed the largest entry by this much.</summary>
    public const int SpareBytes = 1000;

    /// <summary>The size of a page, if a message can be larger.</summary>
    public const int MaxPageBytes = 1 << 20;

    public static object Range(StoreState state, RangeRequest request, in CommandContext now)
    {
        var reply = KeyQueries.Range(state, request, now);
        if (reply is RangeResponse { Kvs: [var only] } range && Abridge(only, request.MaxEntryBytes) is { } abridged)
            range.Kvs[0] = abridged;
        return reply;
    }

    public static Changes Changes(StoreState state, ReadChanges request, in CommandContext now)
    {
        var reply = HistoryReader.Read(state, request, now);
        if (reply.Events is [var only] && Abridge(only.Kv, request.MaxEntryBytes) is { } abridged)
            reply.Events[0] = new Protos.Event { Type = only.Type, Kv = abridged };
        return reply;
    }

    public static object Read(StoreState state, ReadValue request, in CommandContext now) =>
        Candidates(state, request).FirstOrDefault(entry => entry?.ModRevision == request.ModRevision) is { } found
            ? new ValuePart { Data = UnsafeByteOperations.UnsafeWrap(found.Value.Memory.Slice(request.Offset, request.Length)) }
            : new StoreError(StoreError.Compacted, $"The value of revision {request.ModRevision} is compacted.");

    private static KeyValue? Abridge(KeyValue entry, int maxBytes) => maxBytes > 0 && WriteBatch.SizeOf(entry) > maxBytes
        ? new KeyValue(entry) { Value = ByteString.Empty, OmittedBytes = entry.Value.Length }
        : null;

    /// <summary>An entry is current, or it is the new or the previous value of a change.</summary>
    private static IEnumerable<KeyValue?> Candidates(StoreState state, ReadValue request)
    {
        yield return state.Keys.Find(request.Key);
        for (var revision = Math.Max(request.ModRevision, state.History.First - state.Tail.Count); revision <= state.Revision; revision++)
        {
            if (ChangeOf(request.Key, HistoryReader.ChangesOf(state, revision)) is not { } change)
                continue;
            yield return change.Kv;
            yield return change.PrevKv;
            yield break;
        }
    }

    private static Protos.Event? ChangeOf(ByteString key, ReadOnlySpan<Protos.Event> changes)
    {
        foreach (var change in changes)
        {
            if (change.Kv.Key == key)
                return change;
        }

        return null;
    }
}
