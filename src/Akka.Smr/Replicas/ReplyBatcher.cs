using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas;

/// <summary>Collects replies so that each proxy gets them in one batch. Batches are split to fit a remoting frame.</summary>
internal sealed class ReplyBatcher(int maxBatchBytes, MessageBatcher batcher)
{
    // A generous estimate of a reply's size apart from its payload.
    private const int ReplyOverheadBytes = 48;

    private readonly List<ProxyReplies> _pages = [];
    private int _used;

    /// <summary>True if there is nothing to send.</summary>
    public bool IsEmpty => _used == 0;

    /// <inheritdoc cref="ReplyBatch.RootId" />
    public ulong RootId { get; set; }

    /// <summary>The source of <see cref="ReplyBatch.SeenStamp"/>.</summary>
    public SeenStamp Seen { get; init; } = new();

    /// <summary>Adds a reply for a proxy.</summary>
    public void Add(IActorRef proxy, in Reply reply) => PageOf(proxy).Replies.Add(reply);

    /// <summary>Adds a request of a proxy to <see cref="ReplyBatch.Deferred"/>.</summary>
    public void Defer(IActorRef proxy, long request) => PageOf(proxy).Deferred.Add(request);

    /// <summary>Sends all replies, in the order in which each proxy got its first one.</summary>
    public void SendAll(
        IActorRef self, string? leader, string? leaderName, TimeSpan retryAfter, string? fault, ReasonCode faultCode = ReasonCode.None)
    {
        var header = new BatchHeader(leader, leaderName, retryAfter, fault, faultCode, RootId, Seen.Value);
        for (var i = 0; i < _used; i++)
        {
            var page = _pages[i];
            if (page.Deferred.Count > 0)
                SendDeferred(page, self, header);
            if (page.Replies.Count > 0)
                Send(page, self, header);
            page.Proxy = ActorRefs.Nobody;
            page.Replies = [];
        }

        _used = 0;
    }

    private void SendDeferred(ProxyReplies page, IActorRef self, in BatchHeader header)
    {
        foreach (var requests in page.Deferred.Chunk(Math.Max(1, maxBatchBytes / ReplyOverheadBytes)))
            batcher.Tell(page.Proxy, header.ToBatch([]) with { Deferred = requests }, self);
        page.Deferred.Clear();
    }

    private void Send(ProxyReplies page, IActorRef self, in BatchHeader header)
    {
        var replies = page.Replies;
        var first = 0;
        var bytes = 0L;
        for (var i = 0; i < replies.Count; i++)
        {
            var size = ReplyOverheadBytes + replies[i].Payload.Length + (replies[i].Cause?.Length ?? 0);
            if (i > first && bytes + size > maxBatchBytes)
            {
                batcher.Tell(page.Proxy, header.ToBatch(replies.GetRange(first, i - first)), self);
                first = i;
                bytes = 0;
            }

            bytes += size;
        }

        batcher.Tell(page.Proxy, header.ToBatch(first == 0 ? replies : replies.GetRange(first, replies.Count - first)), self);
    }

    private ProxyReplies PageOf(IActorRef proxy)
    {
        // A group has few proxies, so a linear search is faster than hashing, and it preserves their order.
        for (var i = 0; i < _used; i++)
        {
            if (_pages[i].Proxy.Equals(proxy))
                return _pages[i];
        }

        if (_used == _pages.Count)
            _pages.Add(new ProxyReplies());
        var page = _pages[_used++];
        page.Proxy = proxy;
        return page;
    }

    /// <summary>The fields that all batches of one send share.</summary>
    private readonly record struct BatchHeader(
        string? Leader, string? LeaderName, TimeSpan RetryAfter, string? Fault, ReasonCode FaultCode, ulong RootId, long Seen)
    {
        public ReplyBatch ToBatch(List<Reply> replies) => new(replies, Leader, LeaderName, RetryAfter)
        {
            Fault = Fault,
            FaultCode = FaultCode,
            PayloadFormat = PayloadFormatVersion.Second,
            RootId = RootId,
            SeenStamp = Seen,
        };
    }

    private sealed class ProxyReplies
    {
        public IActorRef Proxy { get; set; } = ActorRefs.Nobody;

        public List<Reply> Replies { get; set; } = [];

        public List<long> Deferred { get; } = [];
    }
}
