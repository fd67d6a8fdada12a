using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// The leader's side of <c>follower-replies</c>. It tells the follower that a proxy has named which entries its requests have become, and
/// has the core announce them. The leader answers too, so nothing here is retried.
/// </summary>
internal sealed class ReplyDelegator(IReplicaIncarnation incarnation, WaiterTable waiters, ulong code)
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<(Identity Follower, IActorRef Proxy, DelegatedReply Reply)> _admitted = [];

    private ReplicaTimer SendTimer => field ??= new(incarnation, Send);

    /// <summary>Returns the member that answers a batch besides the leader; null for none.</summary>
    public Member? ReplierOf(CommandBatch batch) =>
        batch.Replier is { } named && _host.Acceptance is null && AddressCache.TryParse(named, out var address)
        && _host.Peers.MemberAt(address) is var member && incarnation.Core.MayAnnounceTo(member)
            ? incarnation.Core.Configuration!.Find(member)
            : null;

    /// <summary>Handles a proposal that has entered the log. It runs among the core's effects, so the core is stepped later.</summary>
    public void OnAdmitted(in Proposal proposal, LogIndex index)
    {
        // A shard's fingerprint does not cover its aggregates, so only decisions qualify there.
        var qualifies = proposal.Kind == EntryKind.Decision || (proposal.Kind.IsVetted && _host.Settings.Region.Length == 0);
        if (!qualifies || waiters.Find(proposal.Waiter) is not { Replier: { } follower } waiter
            || incarnation.Core.Read(index, index, 1).Span is not [var entry])
            return;
        if (_admitted.Count == 0)
            SendTimer.Post();
        _admitted.Add((follower.Identity, waiter.Proxy, new DelegatedReply(waiter.Request, index.Value, entry.Hash)));
    }

    private void Send()
    {
        var batches = _admitted.GroupBy(static one => (one.Follower, one.Proxy), static one => one.Reply).ToList();
        _admitted.Clear();
        foreach (var batch in batches)
        {
            // Not batched with other groups' messages, because a batch names only senders on this node.
            foreach (var replies in batch.Chunk(Math.Max(1, _host.Settings.MaxBatchBytes / ReplyDelegationCodec.ReplyBytes)))
                _host.Peers.ReplicaOf(batch.Key.Follower)?.Tell(new ReplyDelegation(code, replies), batch.Key.Proxy);
        }

        foreach (var follower in batches.Select(static batch => batch.Key.Follower).Distinct())
            incarnation.Step(Input.AnnouncementWanted(follower));
    }
}
