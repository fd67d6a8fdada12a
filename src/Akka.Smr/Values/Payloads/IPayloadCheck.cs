namespace Akka.Smr.Values.Payloads;

/// <summary>Verifies a payload against the object from which it was written.</summary>
internal interface IPayloadCheck
{
    /// <summary>Throws if the payload must not be used.</summary>
    void Verify(Akka.Serialization.Serialization serialization, object message, ReadOnlyMemory<byte> payload);
}
