using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Compressing;

namespace Akka.Smr.Transport;

/// <summary>
/// Passes probe replies and disconnects to the node's <see cref="MessageCompressor"/>. Its existence shows other nodes that this node can
/// decompress.
/// </summary>
internal sealed class CompressionNegotiator : UntypedActor
{
    private readonly MessageCompressor _compressor = MessageCompressor.Of(Context.System);

    public static Props Props() => Actor.Props.Create<CompressionNegotiator>();

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ActorIdentity { Subject: { } peer, MessageId: long probeId }:
                _compressor.Confirm(peer.Path.Address, probeId);
                break;
            case ActorIdentity:
                // The node runs an older version, or has not loaded the extension yet.
                break;
            case DisassociatedEvent lost:
                _compressor.Forget(lost.RemoteAddress);
                break;
            default:
                Unhandled(message);
                break;
        }
    }
}
