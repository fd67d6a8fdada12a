using System.Buffers;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Splits a state into snapshot parts of some tens of kilobytes, and rebuilds it from them. The keys as of the oldest retained revision
/// come first, followed by the changes since then.
/// </summary>
internal static class StoreParts
{
    private const int PartBytes = 64 << 10;

    /// <summary>Lazily produces the parts of a state.</summary>
    public static IEnumerable<StorePart> Split(StoreState state)
    {
        var part = new StorePart
        {
            Head = new StoreHead
            {
                Import = state.Import,
                Revision = state.Revision,
                CompactRevision = state.Compacted,
                MaxHistoryRevisions = state.Limits.Revisions,
                MaxHistoryBytes = state.Limits.Bytes,
                AccessRevision = state.Access.Revision,
                AccessEnabled = state.Access.IsEnabled,
                TimerAt = state.TimerAt,
                StartsWithJump = state.StartsWithJump,
            },
        };
        var bytes = 0;
        foreach (var item in Items(state))
        {
            bytes += item switch
            {
                Protos.Event change => Add(part.History, change),
                KeyValue key => Add(part.Keys, key),
                StagePart staged => Add(part.Staged, staged),
                StoredSession session => Add(part.Sessions, session),
                StoredCache cache => Add(part.Caches, cache),
                StoredRecall recall => Add(part.Recalls, recall),
                StoredUser user => Add(part.Users, user),
                StoredRole role => Add(part.Roles, role),
                _ => throw new NotSupportedException($"{item.GetType()} cannot be stored in a snapshot of the coordination store."),
            };
            if (bytes < PartBytes)
                continue;
            yield return part;
            (part, bytes) = (new StorePart(), 0);
        }

        yield return part;
    }

    /// <summary>Adds a part to a state.</summary>
    public static StoreState Add(StoreState state, StorePart part)
    {
        if (part.Head is { } head)
        {
            state = state with
            {
                Import = head.Import,
                Revision = head.Revision,
                Compacted = head.CompactRevision,
                Limits = new HistoryLimits(head.MaxHistoryRevisions, head.MaxHistoryBytes),
                TimerAt = head.TimerAt,
                History = History.From(Math.Max(state.History.First, head.CompactRevision + (head.StartsWithJump ? 1 : 0))),
            };
        }

        var restore = new SnapshotRestore(state with { Staged = state.Staged.With(part.Staged) });
        foreach (var session in part.Sessions)
            restore.Add(session);
        foreach (var cache in part.Caches)
            restore.Add(cache);
        foreach (var recall in part.Recalls)
            restore.Add(recall);
        restore.Add(part.Keys);
        restore.Add(part.History);
        return restore.Finish() with { Access = state.Access.With(part) };
    }

    /// <summary>Writes the canonical form of a state for its digest: its parts, which depend only on its logical content.</summary>
    public static void Write(StoreState state, IBufferWriter<byte> to)
    {
        foreach (var part in Split(state))
            part.WriteTo(to);
    }

    private static IEnumerable<IMessage> Items(StoreState state)
    {
        foreach (var session in state.Sessions.All)
        {
            yield return new StoredSession
            {
                Id = session.Id,
                TimeToLiveMs = session.TimeToLiveMs,
                LockDelayMs = session.LockDelayMs,
                DiesAt = session.ExpiresAt,
                EndsAt = session.EndsAt,
                GraceEndsAt = session.GraceEndsAt,
            };
        }

        foreach (var (session, bounds) in state.Caches.All)
            yield return new StoredCache { Session = session, Span = bounds.ToMessage() };
        foreach (var (bounds, until) in state.Caches.Recalls)
            yield return new StoredRecall { Span = bounds.ToMessage(), Until = until };
        foreach (var staged in state.Staged.All)
            yield return staged;

        var first = state.StartsWithJump ? state.Compacted : Math.Min(state.History.First, state.Revision);
        foreach (var entry in state.KeysAt(first, KeyBounds.All).All)
            yield return entry;
        for (var revision = state.History.First; revision <= state.Revision; revision++)
        {
            for (var i = 0; i < state.History[revision].Length; i++)
                yield return new Protos.Event { Type = state.History[revision][i].Type, Kv = state.History[revision][i].Kv };
        }

        foreach (var record in state.Access.Users.Values.Concat<IMessage>(state.Access.Roles.Values))
            yield return record;
    }

    private static int Add<T>(RepeatedField<T> list, T item)
        where T : IMessage
    {
        list.Add(item);
        return item.CalculateSize();
    }
}
