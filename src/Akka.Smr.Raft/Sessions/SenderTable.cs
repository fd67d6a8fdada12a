using System.Buffers;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// Keeps each sender's commands in order, as <c>tests/spec/order.qnt</c> specifies. It is replicated with the <see cref="SessionTable"/>.
/// A session's own sequence numbers cannot do this: one sender uses its callers' sessions beside its own, and may replace its own.
/// </summary>
/// <remarks>
/// Forgetting a sender starts a new epoch, and an unknown sender must present the current one. A sender stamps only commands whose callers
/// still wait, so a command that has timed out cannot run once the table has forgotten its successors.
/// </remarks>
internal sealed class SenderTable
{
    // Active senders would evict each other if the table followed a very low limit on sessions.
    private const int MinCapacity = 1024;

    // A new epoch costs every unknown sender a round trip, so a small table keeps its idle senders.
    private const int KeptSenders = 32;
    private const int MinLanesToPrune = 64;

    private readonly Dictionary<long, LinkedListNode<Sender>> _byId = [];

    // Least recently active first.
    private readonly LinkedList<Sender> _byActivity = new();
    private long _epoch;

    internal bool WasUsed => _byId.Count > 0;

    /// <summary>Returns the epoch that a sender's stamps must have.</summary>
    public long EpochOf(long sender) => Find(sender)?.Value.Epoch ?? _epoch;

    /// <summary>Decides whether a command may run now. Does not change the table.</summary>
    /// <param name="stamp">The command's stamp.</param>
    /// <param name="expected">The number that the lane will have reached by then, if a leader decides ahead of the applied log.</param>
    public OrderVerdict Judge(in OrderStamp stamp, long expected = 0)
    {
        if (stamp.IsNone)
            return OrderVerdict.InOrder;
        var sender = Find(stamp.Sender)?.Value;
        var passed = Math.Max(Math.Max(stamp.Floor, expected), sender?.PassedIn(stamp.Lane) ?? 0);
        if (stamp.Number <= passed)
            return OrderVerdict.Passed;
        return stamp.After <= passed && stamp.Epoch == (sender?.Epoch ?? _epoch) ? OrderVerdict.InOrder : OrderVerdict.Early;
    }

    /// <summary>Moves a lane to a command that is <see cref="OrderVerdict.InOrder"/>, and has run or was finally rejected.</summary>
    public void Advance(in OrderStamp stamp, long clusterTimeTicks)
    {
        if (stamp.IsNone)
            return;
        if (Find(stamp.Sender) is not { } node)
            _byId.Add(stamp.Sender, node = _byActivity.AddLast(new Sender(stamp.Sender, _epoch)));
        if (node != _byActivity.Last)
        {
            _byActivity.Remove(node);
            _byActivity.AddLast(node);
        }

        node.Value.ActiveAtTicks = clusterTimeTicks;
        node.Value.Advance(stamp);
    }

    internal void ExpireAt(long clusterTimeTicks, SessionOptions options)
    {
        while (_byId.Count > KeptSenders && _byActivity.First?.Value is { } oldest
            && (clusterTimeTicks - oldest.ActiveAtTicks >= options.ExpireAfter.Ticks
                || _byId.Count > Math.Max(MinCapacity, options.MaxSessions)))
        {
            _byActivity.RemoveFirst();
            _byId.Remove(oldest.Id);
            _epoch++;
        }
    }

    /// <summary>Writes the table. The bytes do not depend on when a replica has pruned its lanes.</summary>
    internal void Write(IBufferWriter<byte> destination)
    {
        Put(_epoch, _byActivity.Count);
        foreach (var sender in _byActivity)
        {
            var lanes = sender.Lanes.Where(lane => lane.Value > sender.Floor).OrderBy(static lane => lane.Key).ToList();
            Put(sender.Id, sender.Epoch, sender.Floor, sender.ActiveAtTicks, lanes.Count);
            foreach (var (lane, last) in lanes)
                Put(lane, last);
        }

        void Put(params ReadOnlySpan<long> values)
        {
            foreach (var value in values)
                SessionCodec.WriteLong(destination, value);
        }
    }

    /// <summary>Fills an empty table.</summary>
    internal void Read(ref ReadOnlySpan<byte> rest)
    {
        _epoch = SessionCodec.ReadLong(ref rest);
        for (var count = SessionCodec.ReadLong(ref rest); count > 0; count--)
        {
            var sender = new Sender(SessionCodec.ReadLong(ref rest), SessionCodec.ReadLong(ref rest))
            {
                Floor = SessionCodec.ReadLong(ref rest),
                ActiveAtTicks = SessionCodec.ReadLong(ref rest),
            };
            for (var lanes = SessionCodec.ReadLong(ref rest); lanes > 0; lanes--)
                sender.Lanes[(uint)SessionCodec.ReadLong(ref rest)] = SessionCodec.ReadLong(ref rest);
            if (!_byId.TryAdd(sender.Id, _byActivity.AddLast(sender)))
                throw new InvalidDataException("The session table contains a duplicate sender.");
        }
    }

    // Commands arrive in batches, so most have the sender of the previous one.
    private LinkedListNode<Sender>? Find(long id) =>
        _byActivity.Last is { } last && last.Value.Id == id ? last : _byId.GetValueOrDefault(id);

    private sealed class Sender(long id, long epoch)
    {
        private int _pruneAt = MinLanesToPrune;

        public long Id => id;

        public long Epoch => epoch;

        public long Floor { get; set; }

        public long ActiveAtTicks { get; set; }

        /// <summary>The number of each lane's last command. A lane at or below the floor is equivalent to a missing one.</summary>
        public Dictionary<uint, long> Lanes { get; } = [];

        public long PassedIn(uint lane) => Lanes.TryGetValue(lane, out var last) && last > Floor ? last : Floor;

        public void Advance(in OrderStamp stamp)
        {
            Floor = Math.Max(Floor, stamp.Floor);
            Lanes[stamp.Lane] = stamp.Number;
            if (Lanes.Count < _pruneAt)
                return;
            foreach (var (lane, last) in Lanes)
            {
                if (last <= Floor)
                    Lanes.Remove(lane);
            }

            _pruneAt = Math.Max(Math.Max(MinLanesToPrune, 2 * Lanes.Count), Lanes.Capacity / 2);
        }
    }
}
