namespace Akka.Smr.Coordination.Keys;

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">True if all conditions held.</param>
/// <param name="Revision">The store's revision after the transaction. All of its changes have this revision.</param>
/// <param name="Read">The result of each <see cref="KeyOperation.Get"/> operation, in order.</param>
public sealed record TransactionResult(bool Succeeded, long Revision, IReadOnlyList<KeyList> Read)
{
    internal static TransactionResult Of(Protos.TxnResponse done) => new(
        done.Succeeded,
        done.Header.Revision,
        [.. done.Responses.Where(response => response.ResponseRange is not null).Select(
            response => KeyList.Of(response.ResponseRange, done.Header.Revision))]);
}
