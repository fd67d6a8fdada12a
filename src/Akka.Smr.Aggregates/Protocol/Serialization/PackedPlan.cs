using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text.Json;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// Encodes a plan for reading in pages. The format is the node count and each node's last heartbeat time, as little-endian 8-byte values,
/// followed by the deflated JSON of everything else.
/// </summary>
/// <remarks>
/// The times change with every heartbeat, within one plan version. They are stored separately and excluded from the stamp, so that a
/// heartbeat does not force a reader to restart. Page sizes are multiples of 8 bytes, so no time is torn, although the times may come from
/// different moments.
/// </remarks>
internal static class PackedPlan
{
    private const int Word = sizeof(long);

    public static PlanPage PageOf(RegionPlan plan, ReadPlan request)
    {
        using var packed = new MemoryStream();
        using var writer = new BinaryWriter(packed);
        writer.Write((long)plan.Nodes.Count);
        foreach (var node in plan.Nodes)
            writer.Write(node.HeardAt.Ticks);
        var head = (int)packed.Length;
        using (var deflated = new DeflateStream(packed, CompressionLevel.Optimal, leaveOpen: true))
            JsonSerializer.Serialize(
                deflated,
                plan with { Nodes = [.. plan.Nodes.Select(static node => node with { HeardAt = default })] },
                PlanSerializer.JsonOptions);

        // The stamp is a hash and not the version, because two replicas may deflate one plan differently and both may be queried.
        var bytes = packed.ToArray();
        var stamp = BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(bytes.AsSpan(head)));
        var from = Math.Clamp(request.Offset, 0, bytes.Length);
        return new PlanPage(stamp, bytes.Length, bytes[from..(from + Math.Clamp(request.MaxBytes, 0, bytes.Length - from))]);
    }

    /// <summary>Decodes a plan from all pages of one stamp. Throws <see cref="SerializationException"/> for malformed bytes.</summary>
    public static RegionPlan Read(byte[] bytes)
    {
        var nodes = bytes.Length < Word ? -1 : WordAt(0);
        if (nodes < 0 || nodes >= bytes.Length / Word)
            throw new SerializationException($"The pages of a plan have {bytes.Length} bytes, which is too few for their list of nodes.");
        var plan = Inflate(bytes, (int)(1 + nodes) * Word);
        if (plan?.Nodes is null || plan.Nodes.Count != nodes || plan.Nodes.Any(static node => node is null))
            throw new SerializationException($"The pages of a plan do not describe the {nodes} nodes that they announce.");
        return plan with { Nodes = [.. plan.Nodes.Select((node, index) => node with { HeardAt = new TimeSpan(WordAt(1 + index)) })] };

        long WordAt(int index) => BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(index * Word));
    }

    private static RegionPlan? Inflate(byte[] bytes, int start)
    {
        try
        {
            using var deflated = new DeflateStream(new MemoryStream(bytes, start, bytes.Length - start), CompressionMode.Decompress);
            return JsonSerializer.Deserialize<RegionPlan>(deflated, PlanSerializer.JsonOptions);
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidDataException)
        {
            throw new SerializationException($"The pages of a plan are malformed: {malformed.Message}", malformed);
        }
    }
}
