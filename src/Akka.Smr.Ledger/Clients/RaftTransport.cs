using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Ledger.Clients;

/// <summary>Reaches a ledger that is an ordinary group. Endorsements travel between one actor on each node.</summary>
internal sealed class RaftTransport : ILedgerTransport, ILocalCopy
{
    private readonly ExtendedActorSystem _system;
    private readonly SmrClient _group;
    private readonly IActorRef _relay;
    private readonly RaftCopy _copy;
    private readonly ConcurrentDictionary<long, TaskCompletionSource<object>> _calls = new();

    // It starts at random, so that a late reply to an earlier process matches no call.
    private long _lastCall;

    public RaftTransport(ExtendedActorSystem system, SmrClient group, TimeSpan requestTimeout)
    {
        (_system, _group, RequestTimeout, _lastCall) = (system, group, requestTimeout, RandomSource.For(system, "ledger calls").NextLong());
        _copy = new RaftCopy(group, new TaskClock(system));
        _relay = system.SystemActorOf(Props.Create(() => new Relay(this)).WithDeploy(Deploy.Local), $"smr-ledger-{Group}");
    }

    public string Group => _group.Group;

    public TimeSpan RequestTimeout { get; }

    /// <summary>The member on this node; null if it has only a proxy.</summary>
    public LedgerMember? Member { get; set; }

    public async Task<SmrResult<object>> Execute(object command, CancellationToken cancellationToken)
    {
        var result = await _group.Execute<object>(command, cancellationToken).ConfigureAwait(false);
        if (result.IsDone)
            _copy.OnCommitted(result.Index);
        return result;
    }

    public Task<(long Index, Recency Recency)> CatchUp() => _copy.CatchUp();

    public Task<SmrResult<object>> Query(object query, long? atLeast, CancellationToken cancellationToken) => atLeast > 0
        ? _group.Query<object>(query, ReadBound.AtLeast(atLeast.Value), cancellationToken)
        : _group.Query<object>(query, atLeast is null ? ReadConsistency.Linearizable : ReadConsistency.Local, cancellationToken);

    public Task<long> WaitForIndexAfter(long index, CancellationToken cancellationToken) =>
        _group.WaitForIndexAfter(index, cancellationToken);

    public async Task<(string Name, string Address)> DescribeMember(CancellationToken cancellationToken) =>
        ((await _group.Status(cancellationToken).ConfigureAwait(false)).Node, _system.Provider.DefaultAddress.ToString());

    /// <summary>Returns the number of the group's members, and whether this node is a witness. Throws until it is a member.</summary>
    public async Task<(int Members, bool IsWitness)> DescribeGroup()
    {
        var status = await _group.Status().ConfigureAwait(false);
        return status.Members.FirstOrDefault(member => member.Name == status.Node) is { } own
            ? (status.Members.Count, own.Kind == "witness")
            : throw new SmrRejectedException(SmrRejection.Unavailable, "This node is not a member yet.");
    }

    public async Task<object> AskMember(string address, object request, CancellationToken cancellationToken)
    {
        var message = new EndorseRequest((EndorseRequest)request) { Call = Interlocked.Increment(ref _lastCall) };
        var reply = _calls[message.Call] = new TaskCompletionSource<object>(Continuations.In(_system));
        try
        {
            _system.Provider.ResolveActorRef($"{address}/system/{_relay.Path.Name}").Tell(message, _relay);
            return await reply.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _calls.TryRemove(message.Call, out _);
        }
    }

    private async Task Answer(EndorseRequest request, IActorRef caller)
    {
        var reply = Member is null
            ? new EndorseReply { Failure = "It is not a member." }
            : (EndorseReply)await Member.Endorse(request).ConfigureAwait(false);
        reply.Call = request.Call;
        caller.Tell(reply, ActorRefs.NoSender);
    }

    private sealed class Relay(RaftTransport transport) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is EndorseRequest request)
                _ = transport.Answer(request, Sender);
            else if (message is EndorseReply reply)
                transport._calls.GetValueOrDefault(reply.Call)?.TrySetResult(reply);
        }
    }
}
