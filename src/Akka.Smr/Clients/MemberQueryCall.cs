using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Clients;

/// <summary>To a proxy: run a query on the local state of each of several members.</summary>
/// <param name="Message">The query.</param>
/// <param name="Addresses">The nodes to ask. The proxy skips those that it does not know as members.</param>
/// <param name="Caller">Receives a list with the result of each member that has answered within <c>request-timeout</c>.</param>
internal sealed record MemberQueryRequest(object Message, IReadOnlyList<string> Addresses, RequestCompletion Caller) : ILocalMessage;

/// <summary>Executes one <see cref="MemberQueryRequest"/>. The position of a member is the id of its request.</summary>
internal sealed class MemberQueryCall(MemberQueryRequest request, GroupSettings settings, ReplicaRefs replicas, RequestEncoder encoder)
    : Survey<int>(request.Caller, settings.RetryInterval / 2, settings.RequestTimeout)
{
    private readonly PendingRequest _pending = new(0, TimeSpan.MaxValue, null, MessageKind.Query, null) { Kind = RequestKind.Query };
    private readonly SortedDictionary<int, SmrResult<object?>> _results = [];

    protected override IEnumerable<int> Awaited => Enumerable.Range(1, request.Addresses.Count).Where(id => !_results.ContainsKey(id));

    public static Props Props(
        MemberQueryRequest request, GroupSettings settings, IReadOnlyList<string> known, ReplicaRefs replicas, RequestEncoder encoder)
    {
        var ofMembers = request with { Addresses = [.. request.Addresses.Intersect(known)] };
        return Actor.Props.Create(() => new MemberQueryCall(ofMembers, settings, replicas, encoder));
    }

    protected override void Ask(int node)
    {
        if (!encoder.TryEncode(request.Message, request.Message.GetType(), reservedBytes: 0, out var query, out var mark, out var error))
        {
            _results[node] = Results.Rejected(SmrRejection.NotSerializable, error);
            return;
        }

        var batch = new QueryBatch(ReadConsistency.Local, [new Request(node, default(EntryKind), query) { Mark = mark }]);
        replicas.At(request.Addresses[node - 1])?.Tell(batch, Self);
    }

    protected override void OnReply(object message)
    {
        if (message is not ReplyBatch batch)
        {
            Unhandled(message);
            return;
        }

        foreach (var reply in batch.Replies)
        {
            if (RetryDecision.Decide(_pending, reply, batch, Decode, out var result) == NextStep.Finish)
                _results[(int)reply.Id] = result;
        }
    }

    protected override object Conclude() => _results.Values.ToList();

    private object? Decode(ReadOnlyMemory<byte> payload, Type? expected) =>
        UserPayload.DecodeReply(Context.System.Serialization, payload, expected);
}
