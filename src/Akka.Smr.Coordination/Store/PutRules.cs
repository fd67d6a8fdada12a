using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>Validates and applies a put, alone or in a transaction.</summary>
internal static class PutRules
{
    /// <summary>Validates the request independently of the store's state. Returns null if it is valid.</summary>
    public static StoreError? Check(PutRequest put) =>
        put.Key.IsEmpty ? StoreError.OfEmptyKey
            : put.IgnoreValue && !put.Value.IsEmpty
                ? new StoreError(StoreError.ValueProvided, "A put that keeps the existing value must not supply a value.")
            : put.IgnoreLease && put.Lease != 0
                ? new StoreError(StoreError.LeaseProvided, "A put that keeps the existing session must not specify a session.")
            : null;

    /// <summary>Validates the request against the current state. Returns null if it can be applied.</summary>
    public static StoreError? Check(StoreState state, PutRequest put, in CommandContext now) =>
        CheckSession(state, put.Lease, now) is { } error ? error
            : (put.IgnoreValue || put.IgnoreLease) && state.Keys.Find(put.Key) is null
                ? new StoreError(StoreError.KeyNotFound, "The put cannot keep the existing value or session: the key does not exist.")
            : null;

    /// <summary>Returns an error unless the session is alive or is 0 (no session).</summary>
    public static StoreError? CheckSession(StoreState state, long session, in CommandContext now) =>
        session == 0 || state.Sessions.IsAlive(session, now.Ticks) ? null : StoreError.OfMissingSession(session);

    /// <summary>Applies a put that has passed validation.</summary>
    public static PutResponse Apply(WriteBatch batch, PutRequest put)
    {
        var before = batch.Keys.Find(put.Key);
        batch.Put(put.Key, put.IgnoreValue ? before!.Value : put.Value, put.IgnoreLease ? before!.Lease : put.Lease, before);
        return new PutResponse { PrevKv = put.PrevKv ? before : null };
    }
}
