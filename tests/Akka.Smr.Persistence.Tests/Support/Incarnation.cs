using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Smr.Persistence.Tests.Support;

/// <summary>One run of an ordinary persistent actor. Each task fails with the exception that the actor received.</summary>
internal sealed class Incarnation
{
    private readonly IActorRef _actor;
    private readonly TaskCompletionSource _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<object> _events = new();

    public Incarnation(ActorSystem system, string id, JournalPluginIds? plugins = null) =>
        _actor = system.ActorOf(Props.Create<Entity>(id, this, plugins?.Journal ?? "", plugins?.SnapshotStore ?? ""));

    public Task Recovered => _recovered.Task;

    /// <summary>The events that the actor has recovered or written.</summary>
    public object[] Events => [.. _events];

    /// <summary>The snapshot that the actor has recovered.</summary>
    public object? Snapshot { get; private set; }

    public bool IsStopped { get; private set; }

    /// <summary>Writes the events atomically.</summary>
    public Task Persist(params object[] events) => Send(done => new Write(events, done));

    public Task SaveSnapshot(object state) => Send(done => new Save(state, done));

    public Task DeleteEvents(long to) => Send(done => new Delete(to, done));

    public Task DeleteSnapshots() => Send(done => new DeleteAllSnapshots(done));

    private Task Send(Func<TaskCompletionSource, Request> request)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _actor.Tell(request(done), ActorRefs.NoSender);
        return done.Task;
    }

    private abstract record Request(TaskCompletionSource Done);

    private sealed record Write(object[] Events, TaskCompletionSource Done) : Request(Done);

    private sealed record Save(object State, TaskCompletionSource Done) : Request(Done);

    private sealed record Delete(long To, TaskCompletionSource Done) : Request(Done);

    private sealed record DeleteAllSnapshots(TaskCompletionSource Done) : Request(Done);

    private sealed class Entity : UntypedPersistentActor
    {
        private readonly Incarnation _run;
        private TaskCompletionSource? _pending;

        public Entity(string id, Incarnation run, string journal, string snapshots) =>
            (PersistenceId, _run, JournalPluginId, SnapshotPluginId) = (id, run, journal, snapshots);

        public override string PersistenceId { get; }

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted)
                _run._recovered.SetResult();
            else if (message is SnapshotOffer offer)
                _run.Snapshot = offer.Snapshot;
            else
                _run._events.Enqueue(message);
        }

        protected override void OnCommand(object message)
        {
            _pending = (message as Request)?.Done ?? _pending;
            switch (message)
            {
                case Write write:
                    var left = write.Events.Length;
                    PersistAll(write.Events, written =>
                    {
                        _run._events.Enqueue(written is Tagged tagged ? tagged.Payload : written);
                        if (--left == 0)
                            write.Done.SetResult();
                    });
                    break;
                case Save save:
                    SaveSnapshot(save.State);
                    break;
                case Delete delete:
                    DeleteMessages(delete.To);
                    break;
                case DeleteAllSnapshots:
                    DeleteSnapshots(SnapshotSelectionCriteria.Latest);
                    break;
                case SaveSnapshotSuccess or DeleteMessagesSuccess or DeleteSnapshotsSuccess:
                    _pending!.SetResult();
                    break;
                case SaveSnapshotFailure failure:
                    _pending!.SetException(failure.Cause);
                    break;
                case DeleteSnapshotsFailure failure:
                    _pending!.SetException(failure.Cause);
                    break;
                case DeleteMessagesFailure failure:
                    _pending!.SetException(failure.Cause);
                    break;
            }
        }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => _pending!.TrySetException(cause);

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => _pending!.TrySetException(cause);

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => _run._recovered.TrySetException(reason);

        protected override void PostStop()
        {
            _run.IsStopped = true;
            base.PostStop();
        }
    }
}

/// <summary>An event that the JSON serializer cannot write.</summary>
internal sealed class Unserializable
{
    public string Text => throw new NotSupportedException("This event cannot be serialized.");
}
