using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// The recent segments that were cut from this replica or its leader. They are deliberately not stored: a cluster on copied volumes has
/// the same ids and perhaps the same addresses, so only memory tells its segments from the original's.
/// </summary>
internal sealed class ServedSegments
{
    // Failed attempts count too.
    private const int MaxPerArchive = 256;

    private readonly Dictionary<uint, Queue<uint>> _archives = [];

    public bool Contains(ArchivePosition position) => _archives.GetValueOrDefault(position.Archive)?.Contains(position.Segment) == true;

    public void Add(ArchivePosition position)
    {
        if (Contains(position))
            return;
        var segments = _archives[position.Archive] = _archives.GetValueOrDefault(position.Archive) ?? [];
        if (segments.Count == MaxPerArchive)
            segments.Dequeue();
        segments.Enqueue(position.Segment);
    }
}
