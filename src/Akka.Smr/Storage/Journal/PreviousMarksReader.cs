using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Finds the list of shared high-water marks before a corrupt one. A store does not tell the number of a record that it cannot read, so
/// this is a binary search for the highest bound with which a load succeeds.
/// </summary>
internal sealed class PreviousMarksReader(GroupSettings settings) : StorageProcedure(settings, loadAttempts: 1)
{
    private readonly string _id = JournalIds.SharedMarks(settings);

    // The first list has no predecessor.
    private Found? _found = new(new MarkList([]), 0);

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new PreviousMarksReader(settings));

    protected override ILocalMessage ResultOf(string? failure) => failure is null && _found is not null ? _found : new JournalFailed(
        failure is not null ? $"The high-water marks {_id} cannot be read: {failure}"
        : $"The high-water marks {_id} are corrupt, and no earlier list is intact, so the journal may have lost its last records. "
            + $"{StoreFailures.Remedy} To continue with that copy, delete that id from the snapshot store.");

    protected override IEnumerable<Action> Steps()
    {
        for (var (readable, corrupt) = (0L, long.MaxValue); corrupt - readable > 1;)
        {
            var middle = readable + ((corrupt - readable) / 2);
            yield return () => Store.LoadHighest(_id, middle, OnStoreOutcome);
            if (Stored.IsCorrupt)
                corrupt = middle;
            else
                (readable, _found) = (middle, Stored.Found is MarkList list ? new Found(list, Stored.Number) : null);
        }
    }

    /// <summary>The list, and its sequence number.</summary>
    internal sealed record Found(MarkList List, long Number) : ILocalMessage;
}
