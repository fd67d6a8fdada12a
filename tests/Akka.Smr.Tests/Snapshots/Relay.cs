using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>
/// Simulates the network between two snapshot stores. Chunks and acknowledgements are randomly lost, duplicated or reordered. Also counts
/// the bytes in flight as the sender sees them.
/// </summary>
internal sealed class Relay(IActorRef sender, IActorRef receiver, int seed, int faultPercent, RelayCounts counts) : UntypedActor
{
    private readonly Random _random = new(seed);
    private object? _overtaken;
    private long _sentUpTo;
    private long _acknowledged;

    public static Props Props(IActorRef sender, IActorRef receiver, int seed, int faultPercent, RelayCounts counts) =>
        Actor.Props.Create(() => new Relay(sender, receiver, seed, faultPercent, counts));

    protected override void OnReceive(object message)
    {
        Count(message);
        var held = _overtaken;
        _overtaken = null;
        if (_random.Next(100) >= faultPercent)
        {
            Deliver(message);
        }
        else
        {
            switch (_random.Next(3))
            {
                case 0:
                    break;
                case 1:
                    Deliver(message);
                    Deliver(message);
                    break;
                default:
                    _overtaken = message;
                    break;
            }
        }

        if (held is not null)
            Deliver(held);
    }

    private void Count(object message)
    {
        if (message is SnapshotChunk chunk)
        {
            counts.Chunks++;
            counts.OnChunk?.Invoke(chunk, counts.Chunks);
            _sentUpTo = Math.Max(_sentUpTo, chunk.Offset + chunk.Bytes.Length);
            counts.MaxBytesInFlight = Math.Max(counts.MaxBytesInFlight, _sentUpTo - _acknowledged);
        }
    }

    private void Deliver(object message)
    {
        if (message is SnapshotChunkReceived received)
            _acknowledged = Math.Max(_acknowledged, received.Received);
        var to = message is SnapshotChunk ? receiver : sender;
        to.Tell(new FromPeer(Self, (ISmrMessage)message), Self);
    }
}

/// <summary>Statistics of a <see cref="Relay"/>. Read them only when it is idle.</summary>
internal sealed class RelayCounts
{
    public int Chunks { get; set; }

    public long MaxBytesInFlight { get; set; }

    /// <summary>Called for every chunk, with the number of chunks so far.</summary>
    public Action<SnapshotChunk, int>? OnChunk { get; init; }
}
