using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>Collects replies so that each proxy gets them in one batch. Batches are split to fit a remoting frame.</summary>
internal sealed class ReplyBatcher(int maxBatchBytes, MessageBatcher post)
{
    // A generous estimate of a reply's size apart from its payload.
    private const int ReplyOverheadBytes = 48;

    private readonly List<Page> _pages = [];
    private int _used;

    /// <summary>True if there is nothing to send.</summary>
    public bool IsEmpty => _used == 0;

    /// <summary>Adds a reply for a proxy.</summary>
    public void Add(IActorRef proxy, in Reply reply) => PageOf(proxy).Replies.Add(reply);

    /// <summary>Sends all replies, in the order in which each proxy got its first one.</summary>
    public void SendAll(IActorRef self, string? leader, string? leaderName, TimeSpan retryAfter, string? fault, PayloadFormatVersion form = PayloadFormatVersion.First)
    {
        var heading = new Heading(leader, leaderName, retryAfter, fault, form);
        for (var i = 0; i < _used; i++)
        {
            var page = _pages[i];
            Send(page, self, heading);
            page.Proxy = ActorRefs.Nobody;
            page.Replies = [];
        }

        _used = 0;
    }

    private void Send(Page page, IActorRef self, in Heading heading)
    {
        var replies = page.Replies;
        var first = 0;
        var bytes = 0L;
        for (var i = 0; i < replies.Count; i++)
        {
            var size = ReplyOverheadBytes + replies[i].Payload.Length;
            if (i > first && bytes + size > maxBatchBytes)
            {
                post.Tell(page.Proxy, heading.Over(replies.GetRange(first, i - first)), self);
                first = i;
                bytes = 0;
            }

            bytes += size;
        }

        post.Tell(page.Proxy, heading.Over(first == 0 ? replies : replies.GetRange(first, replies.Count - first)), self);
    }

    private Page PageOf(IActorRef proxy)
    {
        // A group has few proxies, so a linear search is faster than hashing, and it preserves their order.
        for (var i = 0; i < _used; i++)
        {
            if (_pages[i].Proxy.Equals(proxy))
                return _pages[i];
        }

        if (_used == _pages.Count)
            _pages.Add(new Page());
        var page = _pages[_used++];
        page.Proxy = proxy;
        return page;
    }

    /// <summary>The fields that all batches of one send share.</summary>
    private readonly record struct Heading(string? Leader, string? LeaderName, TimeSpan RetryAfter, string? Fault, PayloadFormatVersion Form)
    {
        public ReplyBatch Over(List<Reply> replies) => new(replies, Leader, LeaderName, RetryAfter) { Fault = Fault, Form = Form };
    }

    private sealed class Page
    {
        public IActorRef Proxy { get; set; } = ActorRefs.Nobody;

        public List<Reply> Replies { get; set; } = [];
    }
}
