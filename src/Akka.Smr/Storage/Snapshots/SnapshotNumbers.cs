namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Computes the sequence numbers of a snapshot's records in the store. Each attempt has its own range, above all earlier ones, because an
/// abandoned write may land late and a store may delete a failed write late. Within an attempt the pieces come first and the manifest has
/// the highest number, so the highest record shows whether the snapshot is complete.
/// </summary>
internal static class SnapshotNumbers
{
    /// <summary>The maximum number of pieces in one snapshot: a terabyte at the default piece size.</summary>
    public const int MaxPieces = (1 << PieceBits) - 2;

    private const int PieceBits = 24;

    /// <summary>The number of a piece, counted from zero.</summary>
    public static long Piece(long attempt, int piece) => (attempt << PieceBits) + piece + 1;

    /// <summary>The number of an attempt's manifest, which no piece exceeds.</summary>
    public static long Manifest(long attempt) => (attempt << PieceBits) + MaxPieces + 1;

    /// <summary>Returns the attempt to which a sequence number belongs.</summary>
    public static long AttemptOf(long number) => number >> PieceBits;

    /// <summary>Returns the maximum number of pieces of an attempt whose highest sequence number is the given one.</summary>
    public static long PiecesBelow(long number) => number - (AttemptOf(number) << PieceBits);
}
