using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>What must be right with a put, alone or in a transaction.</summary>
internal static class PutRules
{
    /// <summary>Why the message makes no sense, whatever the store holds; null if it does.</summary>
    public static StoreError? Check(PutRequest put) =>
        put.Key.IsEmpty ? StoreError.OfEmptyKey
            : put.IgnoreValue && !put.Value.IsEmpty ? new StoreError(StoreError.ValueProvided, "A put that keeps the value brings none.")
            : put.IgnoreLease && put.Lease != 0 ? new StoreError(StoreError.LeaseProvided, "A put that keeps the session names none.")
            : null;

    /// <summary>Why it can't be done now; null if it can.</summary>
    public static StoreError? Check(StoreState state, PutRequest put, in CommandContext now) =>
        CheckSession(state, put.Lease, now) is { } error ? error
            : (put.IgnoreValue || put.IgnoreLease) && state.Keys.Find(put.Key) is null ? new StoreError(StoreError.KeyNotFound, "What the put is to keep is not there.")
            : null;

    /// <summary>Why no key can be put with this session; null if one can, as with none (0).</summary>
    public static StoreError? CheckSession(StoreState state, long session, in CommandContext now) =>
        session == 0 || state.Sessions.IsAlive(session, now.Ticks) ? null : StoreError.OfMissingSession(session);

    /// <summary>Does what the checks have nothing against.</summary>
    public static PutResponse Do(WriteBatch draft, PutRequest put)
    {
        var before = draft.Keys.Find(put.Key);
        draft.Put(put.Key, put.IgnoreValue ? before!.Value : put.Value, put.IgnoreLease ? before!.Lease : put.Lease, before);
        return new PutResponse { PrevKv = put.PrevKv ? before : null };
    }
}
