namespace Akka.Smr.Protocol.Serialization;

/// <summary>Verifies a payload against the object from which it was written.</summary>
internal interface IPayloadCheck
{
    /// <summary>Throws if the payload must not be used.</summary>
    void Verify(Akka.Serialization.Serialization serialization, object message, ReadOnlyMemory<byte> payload);
}

/// <summary>Applies a check to each <see cref="UserPayload"/> that the calling thread writes, including those inside another.</summary>
internal readonly ref struct PayloadCheckScope
{
    [ThreadStatic]
    private static IPayloadCheck? _current;

    private readonly IPayloadCheck? _outer;

    /// <summary>Begins a scope. With null, nothing is checked.</summary>
    public PayloadCheckScope(IPayloadCheck? check) => (_outer, _current) = (_current, check);

    /// <summary>The check of the innermost scope, or null.</summary>
    public static IPayloadCheck? Current => _current;

    public void Dispose() => _current = _outer;
}
