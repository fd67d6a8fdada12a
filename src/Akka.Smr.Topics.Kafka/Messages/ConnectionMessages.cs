using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

internal sealed record ApiVersionsRequest([Versions(3)] string Software, [Versions(3)] string SoftwareVersion);

internal sealed record ApiVersionsResponse(KafkaError Error, VersionRange[] Apis, [Versions(1)] int ThrottleMs = 0);

internal sealed record VersionRange(ApiKey Key, short Min, short Max);

internal sealed record SaslHandshakeRequest(string Mechanism);

internal sealed record SaslHandshakeResponse(KafkaError Error, string[] Mechanisms);

internal sealed record SaslAuthenticateRequest(Memory<byte> Token);

/// <summary>A session lifetime of zero never expires.</summary>
internal sealed record SaslAuthenticateResponse(
    KafkaError Error, string? Message, ReadOnlyMemory<byte> Token, [Versions(1)] long LifetimeMs = 0);
