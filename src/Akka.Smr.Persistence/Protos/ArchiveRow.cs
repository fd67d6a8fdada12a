using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Protos;

/// <content>The rules that the journal and an archiver share.</content>
internal sealed partial class ArchiveRow
{
    /// <summary>In a confirmation, the position with the log index of the journal's last restore.</summary>
    public const int RestoreFeed = 1;

    /// <summary>For a confirmation, true until its position in feed 0 has the index of the last restore too.</summary>
    public bool AwaitsConfirmation => PositionIn(0).Offset != PositionIn(RestoreFeed).Offset;

    /// <summary>Returns the source under which a region confirms its history after a restore of the journal.</summary>
    public static string ConfirmationOf(string region) => $"{region}|confirmed";

    /// <summary>Returns the position in a feed. Its offset is zero if nothing of the feed is archived.</summary>
    public ArchivePosition PositionIn(int feed) =>
        Positions.FirstOrDefault(position => position.Feed == feed) ?? new ArchivePosition { Feed = feed };

    /// <summary>Returns a hash of the positions.</summary>
    public ulong Fingerprint() =>
        BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(new ArchiveRow { Positions = { Positions } }.ToByteArray()));

    /// <summary>Returns the command that stores events after these positions, and has no effect after any others.</summary>
    public AppendArchived Append(string source, IEnumerable<ArchivePosition> changed, IEnumerable<ArchivedEvent> events) =>
        new() { Source = source, Revision = Revision, Fingerprint = Fingerprint(), Positions = { changed }, Events = { events } };

    /// <summary>Returns the command that records a stop at these positions, and has no effect at any others.</summary>
    public AppendArchived Record(ArchiveStop stop) =>
        new() { Source = stop.Source, Revision = -1, Fingerprint = Fingerprint(), Stop = stop };

    /// <summary>Returns the next revision, in which these positions replace those of their feeds.</summary>
    public ArchiveRow Next(IEnumerable<ArchivePosition> changed) => new()
    {
        Revision = Revision + 1,
        Positions = { changed.Concat(Positions).DistinctBy(static one => one.Feed).OrderBy(static one => one.Feed) },
    };
}
