using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Clients;

/// <summary>Sends requests to a proxy from any thread, and returns their results as tasks.</summary>
internal sealed class ProxyCalls
{
    // A stopped proxy never replies, so this token completes all pending calls when the actor system terminates.
    private readonly CancellationToken _termination;

    public ProxyCalls(IActorRef proxy, ActorSystem system)
    {
        (Proxy, System) = (proxy, system);
        var ended = new CancellationTokenSource();
        _termination = ended.Token;
        _ = system.WhenTerminated.ContinueWith(
            _ => ended.Cancel(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    public IActorRef Proxy { get; }

    public ActorSystem System { get; }

    public TaskRequestCompletion<T> NewCaller<T>(CancellationToken cancellationToken)
    {
        var caller = new TaskRequestCompletion<T>(Continuations.In(System));
        caller.StopWaitingWith(cancellationToken, _termination);
        return caller;
    }

    public Task<SmrResult<T>> Ask<T>(object message, MessageKind intent, CancellationToken cancellationToken)
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(new ClientRequest(message, intent, caller), ActorRefs.NoSender);
        return caller.Result;
    }

    public Task<SmrResult<T>> QueryAt<T>(object query, StateAt at, CancellationToken cancellationToken)
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(new HistoricalQueryRequest(query, at, caller), ActorRefs.NoSender);
        return caller.Result;
    }

    public Task<SmrResult<T>> Administer<T>(ISmrMessage message, CancellationToken cancellationToken, string? at = null)
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(new AdministrationRequest(message, caller) { At = at }, ActorRefs.NoSender);
        return caller.Result;
    }

    /// <summary>Like <see cref="Administer"/>, but throws if the request does not succeed.</summary>
    public async Task<T> AdminQuery<T>(ISmrMessage message, CancellationToken cancellationToken, string? at = null)
    {
        var result = await Administer<T>(message, cancellationToken, at).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone ? result.Value! : throw new SmrRejectedException(SmrRejection.Unavailable, result.Detail ?? "");
    }

    /// <summary>Sends a long poll, which any replica answers as soon as it has something to report.</summary>
    public async Task<T> LongPoll<T>(Func<RequestCompletion, LongPollRequest> createRequest, CancellationToken cancellationToken)
        where T : ILongPollResponse
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(createRequest(caller), ActorRefs.NoSender);
        var result = await caller.Result.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone
            ? result.Value!
            : throw new SmrRejectedException(
                result.Outcome == SmrOutcome.Rejected ? result.Rejection : SmrRejection.NodeLeaving, result.Detail ?? "");
    }
}
