using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>The checks that the scrub and <c>smr verify</c> make in addition to those of the codecs.</summary>
internal static class StoredChecks
{
    /// <summary>Throws <see cref="InvalidDataException"/> if an entry was changed before its record's checksum was computed.</summary>
    public static void CheckEntries(IEnumerable<Entry> entries)
    {
        if (entries.FirstOrDefault(static entry => !entry.IsSound) is { } unsound)
            throw new InvalidDataException($"The hash of entry {unsound.Index} does not match its content.");
    }

    /// <summary>Returns what a snapshot's manifest must list for a piece.</summary>
    public static PieceSummary SummaryOf(SnapshotPiece piece) => new(piece.Bytes.Length, SnapshotDigest.Of(piece.Bytes.Span));
}
