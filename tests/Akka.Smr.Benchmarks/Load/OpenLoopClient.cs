using System.Diagnostics;
using Akka.Actor;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>A client that sends requests at a <see cref="FixedRate"/>.</summary>
internal sealed class OpenLoopClient(IActorRef target, IEnumerator<object> requests, double perSecond, Sampler sampler) : UntypedActor
{
    private volatile bool _isStopped;

    protected override void PreStart()
    {
        var self = (IInternalActorRef)Self;
        _ = FixedRate.Run(perSecond, Send, () => _isStopped);

        void Send(long due)
        {
            requests.MoveNext();
            target.Tell(requests.Current, new OpenRequest(self, due));
        }
    }

    protected override void PostStop() => _isStopped = true;

    protected override void OnReceive(object message)
    {
        if (message is Status.Failure)
            sampler.Failed();
        else
            sampler.Answered(((OpenRequest)Sender).Due, Stopwatch.GetTimestamp());
    }

    /// <summary>The sender of one request. Refusals overtake replies, so their order does not tell which request they answer.</summary>
    private sealed class OpenRequest(IInternalActorRef client, long due) : MinimalActorRef
    {
        public long Due => due;

        public override ActorPath Path => client.Path;

        public override IActorRefProvider Provider => client.Provider;

        protected override void TellInternal(object message, IActorRef sender) => client.Tell(message, this);
    }
}
