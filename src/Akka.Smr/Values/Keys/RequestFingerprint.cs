using System.Buffers.Binary;
using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Keys;

/// <summary>
/// Tells a retry from a different request with the same idempotency key. The sender computes it from the object and not from its bytes, so
/// it does not depend on the payload format. Fingerprints are stored, so the algorithm cannot change.
/// </summary>
/// <param name="Shape">The hash of the members' names.</param>
/// <param name="AllMembers">The hash of all members.</param>
/// <param name="SetMembers">The hash of the members that differ from their declared defaults.</param>
[ExtensionApi]
internal readonly record struct RequestFingerprint(uint Shape, ulong AllMembers, ulong SetMembers)
{
    /// <summary>The size of the stored form.</summary>
    public const int Bytes = sizeof(uint) + (2 * sizeof(ulong));

    // It is odd, so its sum over the steps of a transaction is never zero.
    private const uint SortedShape = 0x9E3779B9;

    /// <summary>Returns an object's fingerprint by the rules of 1.2.0. Exceptions of its getters and its serializer propagate.</summary>
    public static RequestFingerprint Of(Akka.Serialization.Serialization serialization, object request) =>
        new RequestHasher(serialization).HashRequest(request);

    public static RequestFingerprint OfText(ReadOnlySpan<char> text)
    {
        var hash = Mix((ulong)text.Length);
        foreach (var unit in text)
            hash = Mix(hash ^ unit);
        return new RequestFingerprint(0, hash, hash);
    }

    public static RequestFingerprint Read(ReadOnlySpan<byte> from) => new(
        BinaryPrimitives.ReadUInt32LittleEndian(from),
        BinaryPrimitives.ReadUInt64LittleEndian(from[sizeof(uint)..]),
        BinaryPrimitives.ReadUInt64LittleEndian(from[(sizeof(uint) + sizeof(ulong))..]));

    public void Write(Span<byte> to)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(to, Shape);
        BinaryPrimitives.WriteUInt64LittleEndian(to[sizeof(uint)..], AllMembers);
        BinaryPrimitives.WriteUInt64LittleEndian(to[(sizeof(uint) + sizeof(ulong))..], SetMembers);
    }

    /// <summary>
    /// Returns true if both stand for the same request. Declared defaults count only if a member was added or removed in between, so a
    /// changed default cannot make two different values equal.
    /// </summary>
    public bool Matches(in RequestFingerprint other) =>
        Shape == other.Shape ? AllMembers == other.AllMembers : SetMembers == other.SetMembers;

    /// <summary>
    /// Adds the hash of the request with its collections and documents sorted. Two such fingerprints have the same shape, and are compared
    /// by that hash. One of version 1.2.0 has another shape, and is compared by <see cref="SetMembers"/>, which is the same in both.
    /// </summary>
    public RequestFingerprint WithSorted(in RequestFingerprint sorted) => new(Shape + SortedShape, sorted.AllMembers, SetMembers);

    /// <summary>Combines two parts whose order matters.</summary>
    public RequestFingerprint Append(in RequestFingerprint next) =>
        new(Shape + next.Shape, Mix(Mix(AllMembers) ^ next.AllMembers), Mix(Mix(SetMembers) ^ next.SetMembers));

    /// <summary>Combines two parts whose order does not matter.</summary>
    public RequestFingerprint Add(in RequestFingerprint other) =>
        new(Shape + other.Shape, AllMembers + other.AllMembers, SetMembers + other.SetMembers);

    // One step of SplitMix64.
    private static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
