using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Tests.Clients;

/// <summary>
/// Simulates a whole group with one log and one session table. Leadership moves, requests and replies are lost, and requests are refused
/// for various reasons. The commands that were actually applied are recorded.
/// </summary>
internal sealed class UnreliableGroup(int seed, string[] addresses)
{
    private readonly Lock _lock = new();
    private readonly Random _random = new(seed);
    private readonly SessionTable _sessions = new(new SessionOptions { WindowCommands = 64 });
    private long _index;
    private int _leader;
    private int _batches;

    /// <summary>The applied commands, in order. Each appears once if sessions deduplicate correctly.</summary>
    public List<int> Run { get; } = [];

    /// <summary>When true, no more faults are injected.</summary>
    public bool FaultsDisabled { get; set; }

    /// <summary>Handles a batch as the replica at the given index. Returns null for no reply.</summary>
    public ReplyBatch? Answer(int replicaIndex, CommandBatch batch, Akka.Serialization.Serialization serialization)
    {
        lock (_lock)
        {
            if (!FaultsDisabled && ++_batches % 7 == 0)
                _leader = _random.Next(addresses.Length);
            var hint = FaultsDisabled || _random.Next(3) > 0 ? addresses[_leader] : null;
            if (!FaultsDisabled && _random.Next(10) == 0)
                return null;
            if (replicaIndex != _leader)
                return new ReplyBatch([.. batch.Requests.Select(r => Refused(r, RefusalReason.NotLeader))], hint, null, TimeSpan.Zero);

            var replies = batch.Requests.Select(r => Apply(r, serialization)).ToArray();
            return !FaultsDisabled && _random.Next(10) == 0 ? null : new ReplyBatch(replies, hint, null, TimeSpan.Zero);
        }
    }

    private Reply Apply(Request request, Akka.Serialization.Serialization serialization)
    {
        if (!FaultsDisabled && _random.Next(30) == 0)
            return Refused(request, RefusalReason.Overloaded);
        var at = new EntryId(new LogIndex(++_index), new Term(1));
        if (request.Kind == EntryKind.OpenSession)
        {
            _sessions.Open(at.Index, 0);
            return new Reply(request.Id, ReplyKind.Done, at, RefusalReason.None, default);
        }

        SessionCommand.TryDecode(request.Payload, out var command);
        var order = _sessions.Senders.Judge(request.Order);
        if (SessionEntries.RefusalOfOrder(_sessions, command with { Order = request.Order }, order, at) is { } refusal)
            return new Reply(request.Id, refusal.Kind, at, RefusalReason.None, refusal.Payload);
        var verdict = _sessions.Judge(command, at.Index, 0, out var reply);
        if (verdict == SessionVerdict.Execute)
        {
            var amount = ((Add)UserPayload.Decode(serialization, command.Body)!).Amount;
            Run.Add(amount);
            reply = UserPayload.Encode(serialization, new Total(2 * amount));
            _sessions.Record(command, reply);
            _sessions.Senders.Advance(request.Order, 0);
        }

        // The session and the sender may also expire. A sender does so only among many others.
        if (!FaultsDisabled && _random.Next(300) == 0)
        {
            for (var other = 0; other < 32; other++)
                _sessions.Senders.Advance(new OrderStamp(other, 0, _index, 0, 0, 0), 0);
            _sessions.ExpireAt(long.MaxValue);
        }

        var kind = verdict switch
        {
            SessionVerdict.Execute or SessionVerdict.Replay => ReplyKind.Done,
            SessionVerdict.Expired => ReplyKind.SessionExpired,
            SessionVerdict.Stale => ReplyKind.StaleSequence,
            _ => ReplyKind.OutsideWindow,
        };
        return !FaultsDisabled && _random.Next(20) == 0
            ? new Reply(request.Id, ReplyKind.Unknown, default, RefusalReason.None, default)
            : new Reply(request.Id, kind, at, RefusalReason.None, reply);
    }

    private static Reply Refused(Request request, RefusalReason reason) =>
        new(request.Id, ReplyKind.Refused, EntryId.Zero, reason, default);
}

/// <summary>One replica of an <see cref="UnreliableGroup"/>.</summary>
internal sealed class UnreliableReplica(UnreliableGroup group, int replicaIndex) : UntypedActor
{
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case DescribeGroup:
                Sender.Tell(
                    new GroupDescription("g", [new HandledType(HandledType.NameOf(typeof(Add)), IsQuery: false)], [], null, 0)
                    { PayloadFormat = PayloadFormatVersion.Second },
                    Self);
                break;
            case CommandBatch batch when group.Answer(replicaIndex, batch, Context.System.Serialization) is { } answer:
                Sender.Tell(answer, Self);
                break;
        }
    }
}
