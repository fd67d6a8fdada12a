using System.Text;
using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas.Requests;

/// <summary>What a replica says to proxies: the answers to their requests, those of one turn together, and who leads.</summary>
internal sealed class ReplySender(ReplicaContext host)
{
    private readonly ReplyBatcher _replies = new(host.Settings.MaxBatchBytes, MessageBatcher.Of(host.Context.System));
    private readonly LeaderSubscribers _proxies = new(MessageBatcher.Of(host.Context.System));

    /// <summary>The form in which proxies may write users' objects.</summary>
    public PayloadFormatVersion Form { get; private set; } = PayloadFormatVersion.First;

    public void Add(IActorRef proxy, in Reply reply) => _replies.Add(proxy, reply);

    /// <summary>It has run. A frame that is too large is thrown away without a word: whoever waits is told so instead.</summary>
    public void Add(Waiter waiter, in Outcome outcome, bool isPremature = false)
    {
        var (kind, payload) = (outcome.Kind, outcome.Payload);
        if (payload.Length > host.Settings.MaxCommandBytes && kind == ReplyKind.Failed)
        {
            // It had no effect, and must not be told as done: its sentence is cut.
            payload = payload[..host.Settings.MaxCommandBytes];
        }
        else if (payload.Length > host.Settings.MaxCommandBytes)
        {
            kind = ReplyKind.ReplyTooLarge;
            payload = Encoding.UTF8.GetBytes($"It was done, but its reply has {payload.Length} bytes, and {host.Settings.MaxCommandBytes} are the most; see max-command-bytes.");
        }

        Answer(waiter, new Reply(waiter.Request, kind, outcome.At, RefusalReason.None, payload) { IsPremature = isPremature });
    }

    /// <summary>It was certainly not done.</summary>
    public void Refuse(Waiter waiter, RefusalReason reason)
    {
        if (reason is RefusalReason.NotLeader or RefusalReason.Transferring or RefusalReason.StorageStalled or RefusalReason.Halted)
            _proxies.Add(waiter.Proxy);
        Answer(waiter, new Reply(waiter.Request, ReplyKind.Refused, EntryId.Zero, reason, default));
    }

    /// <summary>Refuses all that the sender asks, for this replica has no part in the group.</summary>
    public void RefuseAll(IReadOnlyList<Request> requests)
    {
        var reason = host.Health.Fault == ReplicaFault.None ? RefusalReason.NotLeader : RefusalReason.Halted;
        foreach (var request in requests)
            Refuse(new Waiter(host.Sender, request.Id), reason);
        Send(leader: null);
    }

    /// <summary>It was in the log of a leader that leads no more.</summary>
    public void Lose(Waiter waiter, EntryId at)
    {
        _proxies.Add(waiter.Proxy);
        Forget(waiter, at);
    }

    /// <summary>Nobody here knows what became of it.</summary>
    public void Forget(Waiter waiter, EntryId at) =>
        Answer(waiter, new Reply(waiter.Request, ReplyKind.Unknown, at, RefusalReason.None, default));

    private void Answer(Waiter waiter, in Reply reply)
    {
        SmrTracing.EndReplication(waiter.Span, reply);
        _replies.Add(waiter.Proxy, reply);
    }

    /// <summary>Sends all answers. After most steps of the core there are none.</summary>
    /// <param name="leader">Who leads, if that is known.</param>
    /// <param name="isLeader">Whether it is this replica: then a snapshot that failed is the group's concern.</param>
    public void Send(LeaderKnown? leader, bool isLeader = false)
    {
        var fault = host.Health.Detail ?? (isLeader ? host.Health.SnapshotFault : null);
        _replies.SendAll(host.Me, leader?.Leader, leader?.LeaderName, host.Settings.Raft.HeartbeatInterval, fault, Form);
    }

    public bool IsEmpty => _replies.IsEmpty;

    /// <summary>The proxy of this node wants to know who leads: now, if anybody does, and whenever somebody begins to.</summary>
    public void Follow(IActorRef neighbour, LeaderKnown? news)
    {
        _proxies.Neighbour = neighbour;
        if (news is not null)
            neighbour.Tell(news, host.Me);
    }

    /// <summary>The proxy of this node hears at once what the state machine handles from now on.</summary>
    public void TellNeighbour(GroupDescription description) => _proxies.Neighbour?.Tell(description, host.Me);

    /// <summary>Somebody leads: those who were sent away for want of a leader are told.</summary>
    public void TellWhoLeads(LeaderKnown? news)
    {
        if (news is not null)
            _proxies.Tell(news, host.Me);
    }

    /// <summary>
    /// A vetted entry is of a version that all members read, and who does not can't become one any more: so all read the second form of
    /// users' objects, which came with it, and proxies may write it.
    /// </summary>
    public void LearnForm(ReadOnlySpan<Entry> committed)
    {
        if (Form == PayloadFormatVersion.Second)
            return;
        foreach (var entry in committed)
        {
            if (entry.Kind.IsVetted)
                Form = PayloadFormatVersion.Second;
        }
    }
}
