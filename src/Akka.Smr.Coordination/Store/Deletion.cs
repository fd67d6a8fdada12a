using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>Deletes keys, alone or in a transaction.</summary>
internal static class Deletion
{
    /// <summary>Applies a deletion. The response has no header yet.</summary>
    public static DeleteRangeResponse Do(WriteBatch draft, DeleteRangeRequest request, RequestBudget budget)
    {
        var gone = draft.Delete(KeyBounds.Of(request.Key, request.RangeEnd));
        var response = new DeleteRangeResponse { Deleted = gone.Count };
        if (!request.PrevKv)
            return response;
        var chargedBefore = budget.Bytes;
        foreach (var entry in gone)
        {
            if (budget.TryInclude(entry, draft.Before.Revision))
                response.PrevKvs.Add(entry);
        }

        if (response.PrevKvs.Count == gone.Count)
            return response;
        response.PrevKvs.Clear();
        budget.Omit(response, new OmittedEntries(gone, budget.Bytes - chargedBefore));
        return response;
    }
}
