namespace Akka.Persistence.Log.Events;

/// <summary>
/// The stored events of a folder, in one of the formats. One thread owns the store. After any exception other than
/// <see cref="RefusedException"/> the store must be disposed, because its memory may then differ from the disk.
/// </summary>
internal interface IJournalStore : IDisposable
{
    /// <summary>All persistence ids that have ever been written.</summary>
    IReadOnlyCollection<string> Ids { get; }

    /// <summary>True if <see cref="Sweep"/> has work to do for any id, such as work that an earlier run has left.</summary>
    bool NeedsSweep { get; }

    /// <summary>True if unknown records were lost, so that every id is refused until <see cref="StartAfresh"/>.</summary>
    bool HasLosses => false;

    /// <summary>Starts a group of changes that share a flush. Each change is atomic.</summary>
    void Begin();

    /// <summary>Makes the changes since <see cref="Begin"/> durable and readable.</summary>
    void Commit();

    /// <summary>Leaves a healthy store in its best state for the next start. Call it just before disposing.</summary>
    void PrepareForClose();

    /// <summary>
    /// Appends events. Throws <see cref="RefusedException"/> without changing anything if one of them cannot follow the existing events.
    /// </summary>
    void Append(IReadOnlyList<(string Id, StoredEvent Event)> events);

    /// <summary>Returns the highest sequence number ever written for a persistence id; 0 for none.</summary>
    long HighestOf(string id);

    /// <summary>Returns true if a persistence id has ever been written.</summary>
    bool Contains(string id);

    /// <summary>
    /// Reads one batch of events in order, with at least one event if any exists. Throws <see cref="RefusedException"/> if one is corrupt.
    /// </summary>
    List<StoredEvent> Read(string id, long from, long to, long maxCount);

    /// <summary>Marks all events up to a sequence number as deleted. <see cref="Sweep"/> then frees their space.</summary>
    void Delete(string id, long to);

    /// <summary>
    /// Frees some of the space of deleted events, after a deletion for an id; more at once would delay writers. Returns true if it must be
    /// called again.
    /// </summary>
    bool Sweep(string id);

    /// <summary>Starts to remove the bytes of all events that are deleted by now. Call it outside a group of changes.</summary>
    void BeginScrub();

    /// <summary>
    /// Takes one step of a scrub, outside a group of changes. Returns true if it must be called again. Otherwise no file has the bytes of
    /// an event of this id that was deleted before <see cref="BeginScrub"/>.
    /// </summary>
    bool ContinueScrub(string id);

    /// <summary>Returns the newest intact event of a persistence id, even if later ones may be lost.</summary>
    StoredEvent? ReadLastIntact(string id)
    {
        for (var number = HighestOf(id); number > 0; number--)
        {
            try
            {
                return Read(id, number, number, 1).FirstOrDefault();
            }
            catch (RefusedException)
            {
                // The previous event may be intact.
            }
        }

        return null;
    }

    /// <summary>
    /// Atomically deletes all events of a persistence id, accepts that others may be lost, and appends an event with the next number if one
    /// is given. Returns the highest sequence number.
    /// </summary>
    long StartAfresh(string id, StoredEvent? first)
    {
        var highest = HighestOf(id);
        if (first is not null)
            Append([(id, first with { SequenceNr = highest + 1 })]);
        Delete(id, highest);
        return HighestOf(id);
    }
}
