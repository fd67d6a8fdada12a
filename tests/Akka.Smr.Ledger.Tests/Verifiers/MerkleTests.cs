using Akka.Smr.Ledger.Verification.Trees;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Verifiers;

/// <summary>
/// Verifies every proof in trees of up to 1,025 entries. It alters those in small trees, and a sample of the rest. Above 257 entries, the
/// regular run takes only the sizes around powers of two.
/// </summary>
public sealed class MerkleTests
{
    private const int MaxSize = 1025;

    private readonly MemoryLedger _tree = MemoryLedger.Of(MaxSize + 1);

    private static IEnumerable<(int Index, int Size, bool IsAltered)> Cases =>
        from size in Enumerable.Range(1, MaxSize)
        where Soak.IsOn || size <= 257 || int.IsPow2(size - 1) || int.IsPow2(size) || int.IsPow2(size + 1)
        from index in Enumerable.Range(0, size)
        select (index, size, size <= 65 || index == 0 || index == size - 1 || index == 7919 % size);

    [Fact]
    [Trait("Category", "Slow")]
    public void Inclusion_proof_verifies_unless_a_byte_its_index_its_size_or_its_length_is_changed()
    {
        foreach (var (index, size, isAltered) in Cases)
        {
            var (leaf, path) = (Merkle.Leaf(_tree.Entries[index]), Merkle.InclusionPath(index, size).ConvertAll(_tree.HashOf));
            Assert.True(Holds(leaf, index, size, path));
            Assert.False(isAltered && (Holds(Flipped(leaf), index, size, path)
                || Altered(path).Any(other => Holds(leaf, index, size, other))
                || Neighbors(index, size).Any(other => Holds(leaf, other.Position, other.Size, path))));
        }

        bool Holds(byte[] leaf, long index, long size, List<byte[]> path) =>
            IsRoot(size, Merkle.RootFromInclusion(leaf, index, size, path));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Consistency_proof_verifies_unless_a_byte_a_size_or_its_length_is_changed()
    {
        foreach (var (last, size, isAltered) in Cases)
        {
            var (from, root, path) = (last + 1, _tree.Root(last + 1), Merkle.ConsistencyPath(last + 1, size).ConvertAll(_tree.HashOf));
            Assert.True(Holds(root, from, size, path));
            Assert.False(isAltered && (Holds(Flipped(root), from, size, path) || Altered(path).Any(other => Holds(root, from, size, other))
                || Neighbors(from, size).Any(other => Holds(_tree.Root(other.Position), other.Position, other.Size, path))));
        }

        bool Holds(byte[] root, long from, long size, List<byte[]> path) =>
            IsRoot(size, Merkle.RootFromConsistency(root, from, size, path));
    }

    [Theory]
    [InlineData("tile/0/272", true)]
    [InlineData("tile/0/273.p/112", true)]
    [InlineData("tile/entries/273.p/1", true)]
    [InlineData("tile/2/000.p/1", true)]
    [InlineData("tile/0/273", false)]
    [InlineData("tile/1/001.p/18", false)]
    [InlineData("tile/0/1", false)]
    [InlineData("tile/0/x000/001", false)]
    [InlineData("tile/0/000.p/0", false)]
    [InlineData("tile/0/000.p/256", false)]
    [InlineData("tile/8/000.p/1", false)]
    [InlineData("tile/0/x072/x057/x594/x037/x927/936", false)]
    public void Tile_path_must_be_canonical_and_within_the_tree(string path, bool exists) =>
        Assert.Equal(exists, Tile.Parse(path, size: 70_000) is not null);

    [Fact]
    public void Tile_index_is_split_into_groups_of_three_digits() => Assert.Equal("tile/1/x002/x030/004", $"{new Tile(1, 2_030_004, 256)}");

    private static byte[] Flipped(byte[] hash) => [.. hash[..^1], (byte)~hash[^1]];

    private static (int Position, int Size)[] Neighbors(int at, int size) =>
        [(at - 1, size), (at + 1, size), (at, size - 1), (at, size + 1)];

    private static IEnumerable<List<byte[]>> Altered(List<byte[]> path)
    {
        yield return [.. path, new byte[Merkle.HashBytes]];
        for (var i = 0; i < path.Count; i++)
        {
            yield return [.. path[..i], Flipped(path[i]), .. path[(i + 1)..]];
            yield return path[..i];
        }
    }

    private bool IsRoot(long size, byte[]? root) => _tree.Root(size).AsSpan().SequenceEqual(root);
}
