using System.Buffers.Binary;
using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Payloads;

/// <summary>Asks any replicated actor for the number of its pending calls to some aggregates, and of their set-aside answers.</summary>
/// <param name="Targets">The aggregates; see <see cref="HashOf(string, string)"/>.</param>
[ExtensionApi]
internal sealed record CountCalls(IReadOnlyList<ulong> Targets)
{
    /// <summary>The byte that precedes the hashes, distinct from the others that start a <see cref="UserPayload"/>.</summary>
    public const byte FormatByte = 10;

    // A history keeps this many characters of a long persistence id.
    private const int HashedCharacters = 100;

    public static ulong HashOf(string region, string id) => HashOf($"{region}|{id}");

    /// <summary>Returns the nonzero hash by which a purge recognizes an aggregate. It is stored, so it must never change.</summary>
    public static ulong HashOf(string persistenceId) =>
        Math.Max(Fnv.Hash64(persistenceId.AsSpan(0, Math.Min(persistenceId.Length, HashedCharacters))), 1);

    public static CountCalls Read(ReadOnlySpan<byte> hashes)
    {
        List<ulong> targets = [];
        for (; BinaryPrimitives.TryReadUInt64LittleEndian(hashes, out var target); hashes = hashes[sizeof(ulong)..])
            targets.Add(target);
        return new CountCalls(targets);
    }

    public byte[] Write()
    {
        var hashes = new byte[Targets.Count * sizeof(ulong)];
        foreach (var (index, target) in Targets.Index())
            BinaryPrimitives.WriteUInt64LittleEndian(hashes.AsSpan(index * sizeof(ulong)), target);
        return hashes;
    }

    /// <summary>Counts the payloads that are a call to one of the aggregates, or the answer to one.</summary>
    public long In(IEnumerable<ReadOnlyMemory<byte>> payloads)
    {
        var targets = Targets.ToHashSet();
        return payloads.LongCount(
            payload => AggregateCallCodec.TargetOfCallOrAnswer(payload) is var (region, id) && targets.Contains(HashOf(region, id)));
    }
}
