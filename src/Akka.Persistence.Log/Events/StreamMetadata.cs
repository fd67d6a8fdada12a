using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>What the journal remembers of a persistence id for ever, even when all its events are deleted.</summary>
/// <param name="id">The persistence id.</param>
/// <param name="number">Stands in the keys of its events in place of the id.</param>
internal sealed class StreamMetadata(string id, long number)
{
    /// <summary>Stands in the keys of its events in place of the id.</summary>
    public long Number => number;

    /// <summary>Events up to this one are deleted, though some may still stand in the file.</summary>
    public long Deleted { get; set; }

    /// <summary>The highest sequence number as of the last deletion, which events that are left may exceed.</summary>
    public long HighestDeleting { get; set; }

    /// <summary>The highest sequence number ever written; null until the file was asked.</summary>
    public long? Highest { get; set; }

    /// <summary>A checksum over what is stored of it.</summary>
    public long Checksum
    {
        get
        {
            var sum = new Checksum();
            sum.Add(id);
            sum.Add(number);
            sum.Add(Deleted);
            sum.Add(HighestDeleting);
            return sum.Value;
        }
    }
}
