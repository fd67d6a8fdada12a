using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>Estimates the memory of the user's states that are kept as objects: that of an actor, or those of active aggregates.</summary>
/// <param name="SerializedBytes">Their serialized size.</param>
/// <param name="LargestPart">That of the largest aggregate, or the largest <see cref="WeightOf"/> of a snapshot's part.</param>
[ExtensionApi]
internal readonly record struct ObjectMemory(long SerializedBytes, long LargestPart)
{
    // A string takes twice its serialized size. The next full collection corrects the estimate for other objects.
    private const int Expansion = 2;

    // A part is held as a growing buffer, as its bytes, and as the objects that are read back from them.
    private const int Copies = 5;

    // Json.NET keeps an id and two entries in dictionaries for each object of a part, which is more than a small object takes itself.
    private const int BytesPerReference = 200;

    public long Bytes => Expansion * SerializedBytes;

    /// <summary>The memory that a snapshot needs in addition.</summary>
    public long SnapshotBytes => Copies * LargestPart;

    /// <summary>Returns a part's size, plus as many bytes as account for its references in <see cref="SnapshotBytes"/>.</summary>
    public static long WeightOf(ReadOnlySpan<byte> part) => part.Length + ((long)part.Count("{\"$id\":"u8) * BytesPerReference / Copies);
}
