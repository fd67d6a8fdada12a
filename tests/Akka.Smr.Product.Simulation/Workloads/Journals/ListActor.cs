using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Persistence;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Journals;

/// <summary>A persistent actor that is one list. Each of its recoveries is recorded as a read.</summary>
internal sealed class ListActor : UntypedPersistentActor
{
    public const string Tag = "projected";

    private readonly Handle _handle;
    private readonly Attempt _recovery;
    private readonly List<int> _values = [];
    private readonly Queue<object> _inFlight = new();
    private readonly List<Write> _started = [];
    private int _lastSent;
    private bool _isSlow;

    public ListActor(Handle handle)
    {
        var plugins = JournalPluginIds.Of(handle.List.Part);
        (_handle, _isSlow, JournalPluginId, SnapshotPluginId) = (handle, handle.IsSlow, plugins.Journal, plugins.SnapshotStore);
        _recovery = handle.Clients.Log.Sent(new Operation("recovery", [new Step(handle.List)]), handle.Host.Name);

        // Akka.Persistence draws this id with Guid.NewGuid, and the journal stores it. The bytes on disk must depend only on the seed.
        WriterOf(this) = $"writer-{handle.Clients.NextValue()}";
    }

    /// <summary>The commands without events.</summary>
    public enum Command
    {
        Defer,
        Throw,
        SaveSnapshot,
    }

    public override string PersistenceId => _handle.List.Name;

    private IRun Run => _handle.Clients.Run;

    // A slow actor takes time between its snapshot and its events, in which another incarnation can delete events.
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (!_isSlow || message is not LoadSnapshotResult)
            return base.AroundReceive(receive, message);
        _isSlow = false;
        Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(300), Self, message, Sender);
        return true;
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer { Snapshot: Numbers saved }:
                _values.AddRange(saved.ToArray());
                break;
            case Appended appended:
                if (appended.After != _values.LastOrDefault())
                    Run.Fail(Violations.Order, $"{_recovery.Operation} gets {appended} after {Numbers.Of(_values)}.");
                _values.Add(appended.Value);
                break;
            case RecoveryCompleted:
                _lastSent = _values.LastOrDefault();
                _handle.Clients.Log.Answered(_recovery, Done());
                if (!_handle.Recovered.TrySetResult(Done()))
                    _handle.Restarted.TrySetResult();
                break;
        }
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case Write write:
                _started.Add(write);
                Store(write);
                break;
            case Command.Defer:
                var marker = new object();
                _inFlight.Enqueue(marker);
                DeferAsync(marker, handled => CheckOrder(marker, handled));
                break;
            case Command.Throw:
                // The next incarnation does not run the handlers of this one.
                _started.ForEach(static write => write.Reply.TrySetResult(Answer.None));
                throw new InvalidOperationException("The actor throws on purpose.");
            case Command.SaveSnapshot:
                SaveSnapshot(Numbers.Of(_values));
                break;
            case SaveSnapshotSuccess saved when _handle.DeletesEvents:
                DeleteMessages(saved.Metadata.SequenceNr);
                break;
            case SaveSnapshotFailure { Cause: WriterFencedException }:
                Run.Count("snapshot fenced");
                Context.Stop(Self);
                break;
        }
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        if (cause is WriterFencedException && (@event is Tagged tagged ? tagged.Payload : @event) is Appended fenced)
            _handle.Writes.Find(write => write.Append.Values.Contains(fenced.Value))?.Reply.TrySetResult(new Answer(SmrOutcome.Failed));
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Run.Fail(Violations.UnexpectedError, $"An event of {_handle.List} was rejected: {cause}");

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        _handle.Recovered.TrySetResult(Answer.None with { Detail = reason.Message });

    public override void AroundPostStop()
    {
        base.AroundPostStop();
        _handle.IsStopped = true;
        _handle.Recovered.TrySetResult(Answer.None);
        _handle.Writes.ToList().ForEach(static write => write.Reply.TrySetResult(Answer.None));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_writerGuid")]
    private static extern ref string WriterOf(Eventsourced actor);

    private Answer Done() => new(SmrOutcome.Done, _values.ToArray());

    private void Store(Write write)
    {
        var (values, events, next) = (write.Append.Values, new List<object>(), 0);
        foreach (var value in values)
        {
            var appended = new Appended(PersistenceId, value) { After = _lastSent };
            events.Add(_handle.DeletesEvents ? appended : new Tagged(appended, [Tag]));
            _lastSent = value;
        }

        events.ForEach(_inFlight.Enqueue);
        if (events is [var single])
            PersistAsync(single, OnStored);
        else
            PersistAll(events, OnStored);

        void OnStored(object handled)
        {
            CheckOrder(events[next], handled);
            _values.Add(values[next]);
            if (++next == values.Length)
                write.Reply.TrySetResult(Done());
        }
    }

    private void CheckOrder(object expected, object handled)
    {
        if (!_inFlight.Dequeue().Equals(expected) || !handled.Equals(expected))
            Run.Fail(Violations.Order, $"The handler of {expected} in {_handle.List} got {handled}, or ran out of turn.");
    }

    /// <summary>Appends the values atomically.</summary>
    public sealed record Write(Append Append, TaskCompletionSource<Answer> Reply);

    /// <summary>An actor as its clients see it, across its restarts.</summary>
    public sealed record Handle(ClientPool Clients, Host Host, ListId List, bool DeletesEvents, bool IsSlow)
    {
        private readonly int _starts = Host.Starts;

        public TimeSpan CreatedAt { get; } = Clients.Now;

        public IActorRef Actor { get; set; } = ActorRefs.Nobody;

        public TaskCompletionSource<Answer> Recovered { get; } = new();

        public TaskCompletionSource Restarted { get; } = new();

        public List<Write> Writes { get; } = [];

        public bool IsStopped
        {
            get => field || Host.Starts != _starts || Host.Node.State == NodeState.Down;
            set;
        }

        public Task<Answer> Send(Append append)
        {
            Writes.Add(new Write(append, new TaskCompletionSource<Answer>()));
            Actor.Tell(Writes[^1], ActorRefs.NoSender);
            return Writes[^1].Reply.Task;
        }
    }
}
