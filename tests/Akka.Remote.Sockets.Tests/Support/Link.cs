using Akka.Event;
using Akka.Remote.Sockets.Connections;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>One end of a connection, with a listener that records its events.</summary>
internal sealed class Link : IHandleEventListener
{
    private readonly Inbox<IHandleEvent> _events = new();

    public Link(AssociationHandle handle)
    {
        Handle = handle;
        handle.ReadHandlerSource.SetResult(this);
    }

    public AssociationHandle Handle { get; }

    public int QueuedBytes => ((Connection)Handle).Channel.QueuedBytes;

    /// <summary>The thread that delivered the last event.</summary>
    public Thread? Thread { get; private set; }

    public bool Write(params byte[] payload) => Handle.Write(ByteString.CopyFrom(payload));

    public async Task<byte[]> Read() => Assert.IsType<InboundPayload>(await _events.Next()).Payload.ToByteArray();

    public async Task AssertDelivers(Link to)
    {
        Assert.True(Write(4, 7, 11));
        Assert.Equal([4, 7, 11], await to.Read());
    }

    public async Task AssertClosed() => Assert.IsType<Disassociated>(await _events.Next());

    public void Close() => Handle.Disassociate("the test closes it", NoLogger.Instance);

    public void Notify(IHandleEvent ev)
    {
        Thread = Thread.CurrentThread;
        _events.Add(ev);
    }
}
