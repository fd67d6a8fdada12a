namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// The replies of all sessions, in the order in which they were recorded, which is log order. When the limit is exceeded, the oldest
/// replies are evicted. Their sessions still keep the outcomes of those commands.
/// </summary>
internal sealed class RecordedReplies(int maxBytes)
{
    private int _maxBytes = maxBytes;

    private const int MaxSpares = 64;

    private readonly LinkedList<RecordedReply> _byAge = new();

    // Clients usually release replies as fast as new ones are recorded, so nodes are recycled and none is allocated.
    private readonly LinkedList<RecordedReply> _spares = new();

    /// <summary>The replies, oldest first.</summary>
    public IReadOnlyCollection<RecordedReply> ByAge => _byAge;

    /// <summary>The total cost of the replies in <see cref="ByAge"/>. Invariant: never exceeds the limit.</summary>
    public long Bytes { get; private set; }

    /// <summary>Sets a new limit and evicts the oldest replies that exceed it.</summary>
    public void SetLimit(int bytes)
    {
        _maxBytes = bytes;
        while (Bytes > bytes)
            EvictOldest();
    }

    /// <summary>
    /// Stores a reply and evicts older ones if necessary. A reply that alone exceeds the limit is evicted immediately and displaces no
    /// others.
    /// </summary>
    public void Add(in RecordedReply reply)
    {
        if (reply.Cost > _maxBytes)
        {
            reply.Session.EvictReply(reply.Sequence, reply.Outcome);
            return;
        }

        while (Bytes + reply.Cost > _maxBytes)
            EvictOldest();
        Bytes += reply.Cost;
        reply.Session.AddReply(AddLast(reply));
    }

    /// <summary>Removes a reply that will not be requested again. Its session must drop the node, which may be reused.</summary>
    public void Remove(LinkedListNode<RecordedReply> node)
    {
        Bytes -= node.ValueRef.Cost;
        _byAge.Remove(node);
        node.ValueRef = default;
        if (_spares.Count < MaxSpares)
            _spares.AddLast(node);
    }

    /// <inheritdoc cref="SessionTable.Redact" />
    public void Redact(Func<ReadOnlySpan<byte>, bool> isAffected, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> replace)
    {
        for (var next = _byAge.First; next is { } node;)
        {
            next = node.Next;
            if (!isAffected(Convert.FromHexString(node.Value.Session.Name)))
                continue;
            var redacted = node.Value with { Bytes = replace(node.Value.Bytes) };
            Bytes += redacted.Cost - node.Value.Cost;
            node.Value = redacted;
            if (redacted.Bytes.IsEmpty)
                Evict(node);
        }

        SetLimit(_maxBytes);
    }

    private void EvictOldest() => Evict(_byAge.First!);

    private void Evict(LinkedListNode<RecordedReply> node)
    {
        node.ValueRef.Session.EvictReply(node.ValueRef.Sequence, node.ValueRef.Outcome);
        Remove(node);
    }

    private LinkedListNode<RecordedReply> AddLast(in RecordedReply reply)
    {
        if (_spares.Last is not { } node)
            return _byAge.AddLast(reply);
        _spares.Remove(node);
        node.ValueRef = reply;
        _byAge.AddLast(node);
        return node;
    }
}
