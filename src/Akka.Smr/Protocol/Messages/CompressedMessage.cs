namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Carries another message in compressed form. No actor receives it: the serializer of the receiving node returns the original message.
/// </summary>
/// <param name="Manifest">The manifest of the original message.</param>
/// <param name="PlainLength">The length of the serialized original message.</param>
/// <param name="Bytes">The serialized original message as one Brotli stream.</param>
internal sealed record CompressedMessage(string Manifest, int PlainLength, ReadOnlyMemory<byte> Bytes) : ISmrMessage;
