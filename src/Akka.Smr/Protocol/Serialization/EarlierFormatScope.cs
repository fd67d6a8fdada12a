namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Makes the current thread treat payloads as version 1.1 does, until it is disposed. That version may apply any entry that is not strict,
/// and all replicas must get the same result. The scope also reaches the payloads that a serializer nests in its own.
/// </summary>
internal readonly ref struct EarlierFormatScope
{
    private readonly (bool, bool) _outer = (AppliesToReading, AppliesToWriting);

    private EarlierFormatScope(bool reading, bool writing) => (AppliesToReading, AppliesToWriting) = (reading, writing);

    /// <summary>True if the fourth format is read as the second.</summary>
    [field: ThreadStatic]
    public static bool AppliesToReading { get; private set; }

    /// <summary>True if the second format is written instead of the fourth.</summary>
    [field: ThreadStatic]
    public static bool AppliesToWriting { get; private set; }

    public static EarlierFormatScope ForReading(bool applies) => new(applies, AppliesToWriting);

    public static EarlierFormatScope ForWriting(bool applies) => new(AppliesToReading, applies);

    public void Dispose() => (AppliesToReading, AppliesToWriting) = _outer;
}
