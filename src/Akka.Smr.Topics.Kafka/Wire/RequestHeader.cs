namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>The fields with which every request begins, and the encoding that follows from them.</summary>
internal sealed record RequestHeader(ApiKey Key, short Version, int CorrelationId, string ClientId)
{
    public bool IsFlexible { get; init; }
}
