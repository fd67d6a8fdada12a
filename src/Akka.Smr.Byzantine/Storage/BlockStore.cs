using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>Keeps all decided blocks. A start reads only the last one and those around amendments.</summary>
/// <param name="writes">The stream of blocks.</param>
/// <param name="reads">The same stream with a queue of its own, so that peers that catch up do not delay writes.</param>
/// <param name="genesis">The group.</param>
internal sealed class BlockStore(RecordStream writes, RecordStream reads, Genesis genesis)
{
    private readonly List<Membership> _memberships = [genesis.Memberships[0]];
    private Wire.StoredBlock _last = new() { Head = new Wire.Head { Hash = genesis.Hash.ToWire(), Time = genesis.Time } };

    /// <summary>The head after the last durable block.</summary>
    public Wire.Head Head => _last.Head;

    public int LastBlockBytes => _last.Decision?.Block.Length ?? 0;

    /// <summary>All memberships so far, by number.</summary>
    public IReadOnlyList<Membership> Memberships => _memberships;

    public Membership Membership => _memberships[^1];

    public void Open(Action then) => writes.Open(() => Read(writes.Last, last =>
    {
        _last = last;
        LoadRosters(Head.RosterHeight, then);
    }));

    public void Read(long height, Action<Wire.StoredBlock> then)
    {
        if (height == Head.Height)
            then(_last);
        else
            reads.Read(height, bytes => then(Wire.StoredBlock.Parser.ParseFrom(bytes)));
    }

    /// <summary>Like <see cref="Read"/>, but passes null for a block that is corrupt or lost.</summary>
    public void TryRead(long height, Action<Wire.StoredBlock?> then) =>
        reads.TryRead(height, bytes => then(bytes is null ? null : Wire.StoredBlock.Parser.ParseFrom(bytes)));

    public void Append(Certified decision, Block block, Wire.Head head, Action then)
    {
        var stored = new Wire.StoredBlock { Decision = decision.ToWire(), Head = head };
        writes.Append(stored, () =>
        {
            _last = stored;
            if (block.Amendment is { } amendment)
                _memberships.Add(Membership.Amend(amendment, genesis.Signatures));
            then();
        });
    }

    /// <summary>Finds the height of the block with a log index, or of the nearest block.</summary>
    public void Locate(long index, Action<long> then) => Bisect(index, Math.Min(1, Head.Height), Head.Height, then);

    private void Bisect(long index, long low, long high, Action<long> then)
    {
        var middle = (low + high) / 2;
        if (low == high)
        {
            then(low);
            return;
        }

        Read(middle, block =>
        {
            var isLater = index > block.Head.LastIndex;
            Bisect(index, isLater ? middle + 1 : low, isLater ? high : middle, then);
        });
    }

    private void LoadRosters(long height, Action then)
    {
        if (height == 0)
        {
            then();
            return;
        }

        Read(height, block =>
        {
            _memberships.Insert(1, new Membership(new Block(block.Decision.Block.Span).Amendment!));
            if (height == 1)
                then();
            else
                Read(height - 1, before => LoadRosters(before.Head.RosterHeight, then));
        });
    }
}
