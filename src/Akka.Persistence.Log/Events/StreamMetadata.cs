using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>The permanent metadata of a persistence id, which is kept even after all of its events are deleted.</summary>
/// <param name="id">The persistence id.</param>
/// <param name="number">The number that represents the id in event keys.</param>
internal sealed class StreamMetadata(string id, long number)
{
    /// <summary>The number that represents the id in event keys.</summary>
    public long Number => number;

    /// <summary>The sequence number up to which events are deleted. Some of them may still be in the file.</summary>
    public long Deleted { get; set; }

    /// <summary>The highest sequence number at the time of the last deletion. Remaining events may exceed it.</summary>
    public long HighestAtLastDeletion { get; set; }

    /// <summary>The highest sequence number ever written; null until it is read from the file.</summary>
    public long? Highest { get; set; }

    /// <summary>The checksum of the stored fields.</summary>
    public long Checksum
    {
        get
        {
            var sum = new Checksum();
            sum.Add(id);
            sum.Add(number);
            sum.Add(Deleted);
            sum.Add(HighestAtLastDeletion);
            return sum.Value;
        }
    }
}
