using Akka.Smr.Protocol.Compressing;

namespace Akka.Smr.Observability;

/// <summary>Counts the bytes that one node compresses. A message batch spans groups, so the counters have no group tag.</summary>
internal sealed class CompressionMetrics(string node) : ICompressionObserver
{
    private static readonly KeyValuePair<string, object?>[] Kinds =
        [.. Enum.GetNames<Traffic>().Select(static name => new KeyValuePair<string, object?>("smr.kind", name.ToLowerInvariant()))];

    private readonly KeyValuePair<string, object?> _node = new("smr.node", node);

    public void OnCompressed(Traffic traffic, int plainBytes, int compressedBytes)
    {
        SmrMetrics.CompressionPlainBytes.Add(plainBytes, _node, Kinds[(int)traffic]);
        SmrMetrics.CompressionCompressedBytes.Add(compressedBytes, _node, Kinds[(int)traffic]);
    }

    public void OnUnsupported(Traffic traffic, int plainBytes) => OnSkipped(traffic, plainBytes, "unsupported");

    public void OnIncompressible(Traffic traffic, int plainBytes) => OnSkipped(traffic, plainBytes, "incompressible");

    private void OnSkipped(Traffic traffic, int plainBytes, string reason) =>
        SmrMetrics.CompressionSkippedBytes.Add(plainBytes, _node, Kinds[(int)traffic], new("smr.reason", reason));
}
