using Akka.Smr.TestKit.Loop;
using Google.Protobuf;

namespace Akka.Smr.TestKit.Network;

/// <summary>The directed link from one node to another, with its latency and faults.</summary>
internal sealed class Link(SimulatedNode from, SimulatedNode to, ulong seed)
{
    public SimulatedNode From => from;

    public SimulatedNode To => to;

    public string Name { get; } = $"{from.Name}>{to.Name}";

    /// <summary>Each direction has its own random stream.</summary>
    public SeededRandom Random { get; } = new(seed, $"link {from.Name} {to.Name}");

    public Latency Latency { get; set; } = Latency.LongTail(TimeSpan.FromMicroseconds(100), TimeSpan.FromMicroseconds(100));

    public double Loss { get; set; }

    public double Duplication { get; set; }

    /// <summary>The time at which the link was partitioned, or null while it works.</summary>
    public long? PartitionedSince { get; set; }

    /// <summary>Messages that were delivered on connections that were then reset, to be delivered again on the next connection.</summary>
    public Queue<ArrivedFrame> Duplicates { get; } = new();
}

/// <summary>A message from another node as it was delivered.</summary>
internal readonly record struct ArrivedFrame(Incarnation From, Incarnation To, ByteString Frame, long SentAt);

/// <summary>A host and port on which a process can listen.</summary>
internal readonly record struct SimulatedEndpoint(string Host, int Port)
{
    public override string ToString() => $"{Host}:{Port}";
}
