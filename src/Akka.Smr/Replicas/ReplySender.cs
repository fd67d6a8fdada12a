using System.Text;
using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.Transport.Batching;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas;

/// <summary>Sends a replica's messages to proxies: batched replies to their requests, and notifications of the leader.</summary>
internal sealed class ReplySender(ReplicaContext host)
{
    private readonly ReplyBatcher _replies = new(host.Settings.MaxBatchBytes, MessageBatcher.Of(host.Context.System))
    {
        Seen = SeenStamp.Of(host.Context.System),
    };

    private readonly LeaderSubscribers _proxies = new(MessageBatcher.Of(host.Context.System));
    private readonly SiteLease? _lease = SiteContext.Of(host.Context.System).LeaseFor(host.Settings.Owner);
    private bool _hasWithheld;

    public SeenStamp Seen => _replies.Seen;

    public HeldReplies Held { get; } = new(host);

    /// <summary>Returns true if the site's lease is missing, so that a request must not succeed. The next batch gives the reason.</summary>
    public bool MustWithhold() => _lease is { IsHeld: false } && (_hasWithheld = true);

    /// <summary>Sets the <see cref="ReplyBatch.RootId"/> of the following batches.</summary>
    public void SetRootId(ulong rootId) => _replies.RootId = rootId;

    public void Add(IActorRef proxy, in Reply reply) => _replies.Add(proxy, reply);

    /// <summary>
    /// Adds the reply for a request that has run. Remoting silently drops an oversized frame, so a requester on another node fetches a
    /// large reply in parts.
    /// </summary>
    public void Add(Waiter waiter, in Outcome outcome)
    {
        var (kind, payload) = (outcome.Kind, outcome.Payload);
        var maxBytes = host.Settings.MaxCommandBytes;
        if (payload.Length > maxBytes && kind is not (ReplyKind.Done or ReplyKind.KeyRecord))
        {
            // The payload is the text of a failure.
            payload = payload[..maxBytes];
        }
        else if (payload.Length > maxBytes && waiter.Proxy is IActorRefScope { IsLocal: false }
            && (kind == ReplyKind.KeyRecord || !UserPayload.IsExempt(payload.Span, host.Settings)))
        {
            AddInParts(waiter, outcome);
            return;
        }

        Answer(waiter, new Reply(waiter.Request, kind, outcome.At, RefusalReason.None, payload)
        {
            Code = outcome is { Kind: ReplyKind.Invalid, Code: ReasonCode.None } ? ReasonCode.Other : outcome.Code,
            Cause = payload.Length + outcome.Cause?.Length > maxBytes ? FailureCause.KindOnly(outcome.Cause) : outcome.Cause,

            // A client that does not know the cause learns from this flag that the command may be accepted later.
            IsUnsupportedByMember = outcome.Code is ReasonCode.UnsupportedByMember or ReasonCode.LowFeatureLevel
                or ReasonCode.FullDisk or ReasonCode.FullMemory or ReasonCode.ArchiveBacklog,
        });
    }

    /// <summary>Notifies a proxy that its command waits for an asynchronous handler, and that the reply follows later.</summary>
    public void Defer(Waiter waiter) => _replies.Defer(waiter.Proxy, waiter.Request);

    /// <summary>Refuses a request that was certainly not executed.</summary>
    public void Refuse(Waiter waiter, RefusalReason reason)
    {
        if (reason is RefusalReason.NotLeader or RefusalReason.Transferring or RefusalReason.StorageStalled or RefusalReason.Halted)
            _proxies.Add(waiter.Proxy);
        Answer(waiter, new Reply(waiter.Request, ReplyKind.Refused, EntryId.Zero, reason, default));
    }

    /// <summary>Refuses all of the sender's requests, because this replica is not taking part in the group.</summary>
    public void RefuseAll(IReadOnlyList<Request> requests)
    {
        var reason = host.Health.Fault == ReplicaFault.None ? RefusalReason.NotLeader : RefusalReason.Halted;
        foreach (var request in requests)
            Refuse(new Waiter(host.Sender, request.Id), reason);
        Send(leader: null);
    }

    /// <summary>Reports an unknown outcome for a command that was in the log of a deposed leader.</summary>
    public void ReportLost(Waiter waiter, EntryId at)
    {
        _proxies.Add(waiter.Proxy);
        ReportUnknown(waiter, at);
    }

    /// <summary>Reports that this replica does not know the command's outcome.</summary>
    public void ReportUnknown(Waiter waiter, EntryId at) =>
        Answer(waiter, new Reply(waiter.Request, ReplyKind.Unknown, at, RefusalReason.None, default));

    private void AddInParts(Waiter waiter, in Outcome outcome)
    {
        if (Held.TryHold(outcome.Payload) is not { } parts)
        {
            ReportUnknown(waiter, outcome.At);
            return;
        }

        var maxBytes = host.Settings.MaxCommandBytes;
        var reason = Encoding.UTF8.GetBytes(
            $"It was done, but its reply has {parts.Length} bytes, and the limit before version 2.1.0 is {maxBytes}. Upgrade the caller's "
            + "node, or raise max-command-bytes.");
        var reply = outcome.Kind == ReplyKind.KeyRecord
            ? new Reply(waiter.Request, outcome.Kind, outcome.At, RefusalReason.None, KeyReply.Shorten(outcome.Payload, maxBytes, reason))
            : new Reply(waiter.Request, ReplyKind.ReplyTooLarge, outcome.At, RefusalReason.None, reason);
        Answer(waiter, reply with { Parts = parts, Cause = FailureCause.KindOnly(outcome.Cause) });
    }

    private void Answer(Waiter waiter, in Reply reply)
    {
        SmrTracing.EndReplication(waiter.Span, reply);
        _replies.Add(waiter.Proxy, reply);
    }

    /// <summary>Sends all collected replies. After most steps of the core there are none.</summary>
    /// <param name="leader">The leader, if it is known.</param>
    /// <param name="isLeader">
    /// True if this replica is the leader. Its snapshot failure then affects the whole group and is reported.
    /// </param>
    public void Send(LeaderKnown? leader, bool isLeader = false)
    {
        var fault = host.Health.Detail ?? (_hasWithheld ? SiteLease.Missing : isLeader ? host.Health.SnapshotFault : null);
        var code = fault is null ? ReasonCode.None : _hasWithheld && host.Health.Detail is null ? ReasonCode.NoSiteLease : ReasonCode.Other;
        _hasWithheld = false;
        _replies.SendAll(host.Me, leader?.Leader, leader?.LeaderName, host.Settings.Raft.HeartbeatInterval, fault, code);
    }

    public bool IsEmpty => _replies.IsEmpty;

    /// <summary>Subscribes this node's proxy to leader changes, and sends it the current leader if there is one.</summary>
    public void SubscribeLocalProxy(IActorRef localProxy, LeaderKnown? known)
    {
        _proxies.LocalProxy = localProxy;
        if (known is not null)
            localProxy.Tell(known, host.Me);
    }

    /// <summary>Tells this node's proxy of a change immediately, such as the state machine's new handled types.</summary>
    public void NotifyLocalProxy(object change) => _proxies.LocalProxy?.Tell(change, host.Me);

    /// <summary>
    /// Announces a leader to this node's proxy and to the proxies whose requests were refused because no leader was known.
    /// </summary>
    public void AnnounceLeader(LeaderKnown? known)
    {
        if (known is not null)
            _proxies.Notify(known, host.Me);
    }
}
