using System.Numerics;

namespace Akka.Smr.Ledger.Verification.Trees;

/// <summary>The leaves below one node of a tree. The end is exclusive.</summary>
internal readonly record struct LeafRange(long Start, long End)
{
    public long Count => End - Start;

    /// <summary>True if the count is a power of two. The hash of such a node is the same in all larger trees.</summary>
    public bool IsComplete => BitOperations.IsPow2(Count);

    /// <summary>The height of a complete node above the leaves.</summary>
    public int Height => BitOperations.Log2((ulong)Count);

    /// <summary>Returns the children of a node with at least two leaves. The left one is complete (RFC 6962, section 2.1).</summary>
    public (LeafRange Left, LeafRange Right) Split()
    {
        var middle = Start + (1L << BitOperations.Log2((ulong)Count - 1));
        return (this with { End = middle }, this with { Start = middle });
    }

    /// <summary>Returns the largest complete nodes that make up this one, from the left.</summary>
    public IEnumerable<LeafRange> CompleteParts()
    {
        for (var rest = this; rest.Count > 0; rest = rest with { Start = rest.Start + (1L << rest.Height) })
            yield return rest with { End = rest.Start + (1L << rest.Height) };
    }
}
