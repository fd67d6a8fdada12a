using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>Deletes keys, alone or in a transaction.</summary>
internal static class Deletion
{
    /// <summary>Applies a deletion. The response has no header yet.</summary>
    public static DeleteRangeResponse Apply(WriteBatch batch, DeleteRangeRequest request, RequestBudget budget)
    {
        var deleted = batch.Delete(KeyBounds.Of(request.Key, request.RangeEnd));
        var response = new DeleteRangeResponse { Deleted = deleted.Count };
        if (!request.PrevKv)
            return response;
        var chargedBefore = budget.Bytes;
        foreach (var entry in deleted)
        {
            if (budget.TryInclude(entry, batch.Before.Revision))
                response.PrevKvs.Add(entry);
        }

        if (response.PrevKvs.Count == deleted.Count)
            return response;
        response.PrevKvs.Clear();
        budget.Omit(response, new OmittedEntries(deleted, budget.Bytes - chargedBefore));
        return response;
    }
}
