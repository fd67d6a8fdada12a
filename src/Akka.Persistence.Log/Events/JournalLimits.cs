namespace Akka.Persistence.Log.Events;

/// <summary>The limits that apply to a journal in every format.</summary>
internal static class JournalLimits
{
    /// <summary>The number of bits in a sequence number.</summary>
    public const int SequenceBits = 40;

    /// <summary>The highest sequence number, about one trillion.</summary>
    public const long MaxSequenceNr = (1L << SequenceBits) - 1;

    /// <summary>The maximum number of persistence ids, about eight million.</summary>
    public const long MaxStreams = (1L << (63 - SequenceBits)) - 1;

    /// <summary>The maximum number of events that one read returns.</summary>
    public const int MaxReadCount = 1000;

    /// <summary>The size after which a read returns no further event.</summary>
    public const int MaxReadBytes = 1 << 20;

    /// <summary>Throws <see cref="RefusedException"/> if one of the events cannot follow the existing events.</summary>
    public static void CheckAppend(IJournalStore store, IReadOnlyList<(string Id, StoredEvent Event)> events)
    {
        // Nearly every write has a single persistence id, and needs no table.
        Dictionary<string, long>? earlier = null;
        var (current, highest, streams) = ((string?)null, 0L, (long)store.Ids.Count);
        for (var i = 0; i < events.Count; i++)
        {
            var (id, added) = events[i];
            if (id != current)
            {
                if (current is not null)
                    (earlier ??= new(StringComparer.Ordinal))[current] = highest;
                current = id;
                if (earlier is null || !earlier.TryGetValue(id, out highest))
                {
                    highest = store.HighestOf(id);
                    if (highest == 0 && !store.Contains(id) && ++streams > MaxStreams)
                        throw Refused($"{id} cannot be written: this journal has reached its limit of {MaxStreams} persistence ids.");
                }
            }

            if (added.SequenceNr <= highest)
                throw Refused(
                    $"Event {added.SequenceNr} of {id} cannot be written: event {highest} already exists. "
                    + $"Check whether two actors use this persistence id.");
            if (added.SequenceNr > MaxSequenceNr)
                throw Refused(
                    $"Event {added.SequenceNr} of {id} cannot be written: the highest sequence number that this journal supports is "
                    + $"{MaxSequenceNr}.");
            highest = added.SequenceNr;
        }
    }

    /// <summary>Creates the exception that fails a single write.</summary>
    public static RefusedException Refused(string why) => new(new InvalidOperationException(why));
}
