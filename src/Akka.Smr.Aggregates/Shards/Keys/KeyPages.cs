using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>
/// Moves the keys of a batch in pages, before its aggregates. The target stores them at once, because no request reads the keys of a slice
/// that is not served. It drops them again unless it accepts the batch.
/// </summary>
internal static class KeyPages
{
    // The positions of pages of aggregates are in Base64, which has no colon.
    private const string Prefix = "keys:";
    private const string End = "keys:end";

    /// <summary>Returns the position among the aggregates for the position of a batch whose keys have moved.</summary>
    public static string AfterKeys(string? after) => after is null or End ? "" : after;

    /// <summary>Returns the page that follows a position; null if no keys follow. Only a single row may exceed the size.</summary>
    public static TransferPayload? Read(ShardKeys keys, TransferBatch batch, string after, int maxBytes, int version)
    {
        if (after == End || (after.Length > 0 && !after.StartsWith(Prefix, StringComparison.Ordinal)))
            return null;
        var (rows, next) = (new List<KeyRow>(), End);
        foreach (var row in keys.Scan(batch.Slices.Keys, KeyRow.At(after.Length == 0 ? "" : after[Prefix.Length..])))
        {
            if ((maxBytes -= KeyPart.SizeOf(row)) < 0 && rows.Count > 0)
            {
                next = Prefix + row.Cursor;
                break;
            }

            rows.Add(row);
        }

        var header = batch with { Slices = batch.Slices.Clear(), Timers = [], Calls = [] };
        return rows.Count == 0
            ? null
            : new TransferPayload(version, header, new ShardPart([]), default) { Keys = KeyPart.Of(rows), After = after, Next = next };
    }

    /// <summary>Stores a page if it is the next one of its batch. Returns the progress.</summary>
    public static IncomingKeys Store(ShardKeys keys, IncomingKeys? incoming, TransferPayload page)
    {
        incoming ??= new IncomingKeys(page.Batch.Id, "", []);
        if (page.After != incoming.After)
            return incoming;
        keys.Restore(page.Keys!);
        var slices = page.Keys!.ToRows().Select(static row => row.Slice);
        return incoming with { After = page.Next!, Slices = [.. incoming.Slices.Union(slices)] };
    }
}
