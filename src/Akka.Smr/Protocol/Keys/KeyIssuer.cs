using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Keys;

/// <summary>
/// Tells whose delivery an idempotency key stands for, and has the rules for such keys. The default is a key that an application has
/// chosen. The values and <see cref="IdFor"/> determine stored data, so they must never change.
/// </summary>
/// <remarks>
/// The first reader stores its outcome under the key's plain id, where a retry through version 2.0.0 finds it too, and marks it with its
/// name. Only further readers get ids of their own. An outcome without a mark may be that of any reader.
/// </remarks>
[ExtensionApi]
internal readonly record struct KeyIssuer(uint Value)
{
    private const uint FirstReader = 3;

    private static readonly UInt128 Spread = new(0x9E3779B97F4A7C15, 0xF39CC0605CEDC835);

    /// <summary>For an event's key that is used outside of its delivery, or after a prefix.</summary>
    public static KeyIssuer UnknownReader => new(1);

    public static KeyIssuer Effect => new(2);

    /// <inheritdoc cref="Model.Keys.DeliveryReader.PinsKey" />
    public bool PinsKey { get; init; }

    public bool IsIssued => Value != 0;

    /// <summary>The hash of the reader's name; zero for none.</summary>
    public uint Reader => Value >= FirstReader ? Value : 0;

    public static KeyIssuer OfReader(string name) => new(Math.Max(Fnv.Hash32(name), FirstReader));

    /// <summary>Returns the id under which a key has or gets its outcome.</summary>
    /// <param name="plain">The id of the key's text.</param>
    /// <param name="readerAt">Returns the <see cref="Reader"/> of the record with an id; null if there is no record.</param>
    /// <param name="separatesReaders">False while version 2.0.0 may return, which would not find a reader's own id.</param>
    public UInt128 IdFor(UInt128 plain, Func<UInt128, uint?> readerAt, bool separatesReaders)
    {
        if (Reader == 0)
            return plain;
        var own = plain ^ unchecked(Spread * Reader);
        if (readerAt(own) is not null)
            return own;
        return separatesReaders && readerAt(plain) is { } first and not 0 && first != Reader ? own : plain;
    }

    /// <summary>Returns true for a retry, which renews its record. A record that blocks another reader must expire.</summary>
    /// <param name="recordsReader">The record's <see cref="Reader"/>.</param>
    /// <param name="isSameRequest">True if the fingerprints match.</param>
    public bool Renews(uint recordsReader, bool isSameRequest) =>
        IsIssued && (isSameRequest || this == Effect || recordsReader == Value);
}
