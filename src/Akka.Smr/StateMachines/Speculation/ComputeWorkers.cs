using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.StateMachines.Speculation;

/// <summary>
/// The workers of one state machine, which are its children and start on demand. They share a queue, so they keep working while the state
/// machine is busy, and a stuck one holds up no other computation.
/// </summary>
internal sealed class ComputeWorkers(IActorContext machine, GroupSettings settings)
{
    private readonly ConcurrentQueue<EarlyComputation> _queue = new();
    private readonly Stack<IActorRef> _idle = new();
    private int _started;

    public void Add(EarlyComputation computation)
    {
        // Stuck workers remove nothing. If this races with a worker and removes a wanted computation, that one runs in place.
        while (_queue.TryPeek(out var first) && first.IsClaimed)
            _queue.TryDequeue(out _);
        _queue.Enqueue(computation);
        WakeOne();
    }

    public void OnIdle(IActorRef worker)
    {
        _idle.Push(worker);
        if (!_queue.IsEmpty)
            WakeOne();
    }

    private void WakeOne()
    {
        if (!_idle.TryPop(out var worker) && _started < settings.ComputeThreads)
            worker = machine.ActorOf(Props.Create<Worker>(_queue, settings).OnDispatcher(SmrDispatchers.Compute), $"compute-{++_started}");
        worker?.Tell(ComputeNext.Instance, machine.Self);
    }

    private sealed class Worker(ConcurrentQueue<EarlyComputation> queue, GroupSettings settings) : UntypedActor
    {
        private readonly HandlerWatch _watch = new();
        private readonly HandlerCulture _culture = HandlerCulture.Of(Context.System);

        protected override void PreStart() => HandlerWatchdog.Monitor(_watch, Context, GetType(), settings);

        protected override void OnReceive(object message)
        {
            var computation = ClaimNext();
            if (computation is not null)
            {
                _watch.BeginMessage(message);
                _watch.EnterAs(HandlerKind.Speculation, computation.Command, computation);
                using (_culture.Enter())
                    computation.Run();
                _watch.Exit();
                _watch.EndMessage();
            }

            var isIdle = queue.IsEmpty;
            Context.Parent.Tell(new ComputationEnded(computation, isIdle), Self);
            if (!isIdle)
                Self.Tell(message, Self);
        }

        private EarlyComputation? ClaimNext()
        {
            while (queue.TryDequeue(out var next))
            {
                if (next.TryClaim())
                    return next;
            }

            return null;
        }
    }
}
