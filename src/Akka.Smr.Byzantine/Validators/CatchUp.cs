using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>
/// Fetches and serves decided blocks. A peer's height is only a hint whom to ask: it never stops this validator from voting, and each tick
/// asks the next peer, so one that lies or answers slowly costs one tick.
/// </summary>
internal sealed class CatchUp(ValidatorContext context)
{
    private const int MaxBlocks = 64;

    // More blocks than a group decides between two ticks.
    private const int LagBlocks = 256;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly Dictionary<VerifyingKey, Peer> _peers = [];
    private int _turn;

    public IEnumerable<VerifyingKey> Missing => Others.Where(key => !IsRecent(Of(key).HeardAt) || Of(key).Height < Height - LagBlocks);

    /// <summary>True if more validators than can be faulty are far ahead.</summary>
    public bool IsFarBehind => Others.Count(key => Of(key).Height > Height + LagBlocks) > context.Membership.Faulty;

    /// <summary>False if this validator may have missed many blocks.</summary>
    public bool IsCurrent =>
        !IsFarBehind && context.Membership.Validators.Count - Missing.Count() >= Quorums.Of(context.Membership.Validators.Count);

    /// <summary>A stored block that could not be read for a peer. Halting for it could cost the quorum that a replacement needs.</summary>
    public long? UnreadableBlock { get; private set; }

    private IEnumerable<VerifyingKey> Others => context.Peers.Intersect(context.Membership.Validators);

    private long Height => context.Blocks.Head.Height;

    public void OnHeight(VerifyingKey key, long height) => (Of(key).Height, Of(key).HeardAt) = (height, context.Clock);

    public void Tick()
    {
        if (_peers.Values.Any(static peer => peer.IsDelivering))
            return;
        for (var tried = 0; tried < context.Peers.Count; tried++)
        {
            _turn = (_turn + 1) % context.Peers.Count;
            if (TryAsk(context.Peers[_turn], Height + 1))
                return;
        }
    }

    public void OnDecisions(VerifyingKey key, Wire.Decisions decisions)
    {
        if (Of(key) is { AskedAt: not null } peer)
            (peer.Fetched, peer.AskedAt, peer.IsDelivering) = (new(decisions.Items.Take(MaxBlocks).Select(WireCodec.Read)), null, false);
    }

    /// <summary>Returns a fetched decision that the committee has signed, or null.</summary>
    public Certified? Take(Committee committee)
    {
        foreach (var (key, peer) in _peers)
        {
            peer.IsDelivering = false;
            while (peer.Fetched.TryDequeue(out var decision))
            {
                if (decision.Height < committee.Height)
                    continue;
                if (!decision.IsDecisionOf(committee))
                    break;
                peer.IsDelivering = peer.Fetched.Count > 0;
                if (!peer.IsDelivering)
                    TryAsk(key, committee.Height + 1);
                return decision;
            }

            peer.Fetched.Clear();
        }

        return null;
    }

    public void Serve(ILink link, long from)
    {
        if (Of(link.Peer).IsServed || from < 1 || from > Height)
            return;
        Of(link.Peer).IsServed = true;
        Collect(link, from, new Wire.Decisions(), bytes: 0);
    }

    private void Collect(ILink link, long height, Wire.Decisions answer, int bytes) => context.Blocks.TryRead(height, stored =>
    {
        if (stored is null)
        {
            UnreadableBlock = height;
            Answer(link, answer);
            return;
        }

        if (UnreadableBlock == height)
            UnreadableBlock = null;
        bytes += stored.Decision.CalculateSize();
        if (bytes <= Limits.BlockBytes || answer.Items.Count == 0)
            answer.Items.Add(stored.Decision);
        if (bytes < Limits.BlockBytes && answer.Items.Count < MaxBlocks && height < Height)
            Collect(link, height + 1, answer, bytes);
        else
            Answer(link, answer);
    });

    private void Answer(ILink link, Wire.Decisions answer)
    {
        Of(link.Peer).IsServed = false;
        link.Send(new Wire.Frame { Decisions = answer });
    }

    private bool TryAsk(VerifyingKey key, long from)
    {
        if (Of(key).Height < from || Of(key).Fetched.Count > 0 || IsRecent(Of(key).AskedAt))
            return false;
        Of(key).AskedAt = context.Clock;
        context.Network.Send(key, new Wire.Frame { FetchFrom = from });
        return true;
    }

    private bool IsRecent(TimeSpan? time) => context.Clock - time < Patience;

    private Peer Of(VerifyingKey key) => _peers.TryGetValue(key, out var peer) ? peer : _peers[key] = new Peer();

    private sealed class Peer
    {
        public long Height { get; set; }

        public TimeSpan? HeardAt { get; set; }

        public TimeSpan? AskedAt { get; set; }

        public Queue<Certified> Fetched { get; set; } = [];

        /// <summary>True if its last block was valid, and it has sent more.</summary>
        public bool IsDelivering { get; set; }

        public bool IsServed { get; set; }
    }
}
