using Akka.Smr.Clients;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Reads the value that the reply to a query omits, before the caller gets that reply; see <see cref="LargeValues"/>.</summary>
/// <param name="store">The store.</param>
/// <param name="query">The query in its envelope. It is repeated if the value is compacted meanwhile.</param>
/// <param name="caller">Receives the complete reply.</param>
internal sealed class LargeValueCompletion(StoreClient store, object query, RequestCompletion caller) : RequestCompletion
{
    private const int MaxAttempts = 8;

    private int _attempts;

    public override Type? Expected => caller.Expected;

    public override void Answer(in SmrResult<object?> result)
    {
        var entry = result.Value switch
        {
            RangeResponse { Kvs: [var only] } => only,
            Changes { Events: [var only] } => only.Kv,
            _ => null,
        };
        if (entry is { OmittedBytes: > 0 })
            _ = Complete(result, entry);
        else
            caller.Answer(result);
    }

    private async Task Complete(SmrResult<object?> result, KeyValue entry)
    {
        try
        {
            var count = ((entry.OmittedBytes - 1) / store.MaxReplyBytes) + 1;
            var parts = await Task.WhenAll(Enumerable.Range(0, count).Select(part => Read(part * store.MaxReplyBytes)))
                .ConfigureAwait(false);
            (entry.Value, entry.OmittedBytes) = (StagedParts.Join([.. parts.Select(static part => part.Answer.Data)]), 0);
        }
        catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted && ++_attempts < MaxAttempts)
        {
            store.Group.Proxy.Submit(query, MessageKind.Query, this);
            return;
        }
        catch (Exception failure)
        {
            result = Results.Rejected(SmrRejection.Unavailable, $"Cannot read a value of {entry.OmittedBytes} bytes. {failure.Message}");
        }

        caller.Answer(result);

        Task<(ValuePart Answer, long Index)> Read(int offset)
        {
            var length = Math.Min(store.MaxReplyBytes, entry.OmittedBytes - offset);
            var part = new ReadValue { Key = entry.Key, ModRevision = entry.ModRevision, Offset = offset, Length = length };
            return store.Query<ValuePart>(part, ReadBound.AtLeast(result.Index));
        }
    }
}
