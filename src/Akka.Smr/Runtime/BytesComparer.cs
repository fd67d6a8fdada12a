namespace Akka.Smr.Runtime;

/// <summary>Compares byte arrays by their unsigned bytes. Hash codes differ between processes.</summary>
internal sealed class BytesComparer : IComparer<byte[]>, IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    public static BytesComparer Instance { get; } = new();

    public int Compare(byte[]? x, byte[]? y) => x.AsSpan().SequenceCompareTo(y);

    public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

    public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
#pragma warning disable RS0030 // Clients choose the keys, so the hash needs a seed. It determines no order.
        var hash = default(HashCode);
        hash.AddBytes(alternate);
        return hash.ToHashCode();
#pragma warning restore RS0030
    }

    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}
