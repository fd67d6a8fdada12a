using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Persistence;

namespace Akka.Smr.Benchmarks.Endurance.Stores;

/// <summary>Lists in persistent actors on the replicated journal. Each call recovers its actor from a snapshot and events.</summary>
internal sealed class JournalStore : IListStore
{
    private readonly ActorSystem _system;

    public JournalStore(ActorSystem system) => ReplicatedJournal.Get(_system = system);

    public Task<Tail> Append(Call call) => Run(call.ListName(), AppendValue.Of(call));

    public Task<Tail> Read(Call call) => Run(call.ListName(), append: null);

    private Task<Tail> Run(string list, AppendValue? append)
    {
        var result = new TaskCompletionSource<Tail>(TaskCreationOptions.RunContinuationsAsynchronously);
        _system.ActorOf(Props.Create<ListActor>(list, result)).Tell(append ?? (object)new GetTail(list));
        return result.Task;
    }

    private sealed class ListActor : ReceivePersistentActor
    {
        private const int SnapshotInterval = 10;
        private const int KeptEvents = 200;

        private readonly TaskCompletionSource<Tail> _result;
        private Tail _tail = Tail.Empty;

        public ListActor(string list, TaskCompletionSource<Tail> result)
        {
            var plugins = JournalPluginIds.Of("journal");
            (PersistenceId, _result, JournalPluginId, SnapshotPluginId) = (list, result, plugins.Journal, plugins.SnapshotStore);
            Recover<SnapshotOffer>(offer => _tail = (Tail)offer.Snapshot);
            Recover<AppendValue>(append => _tail = _tail.Append(append.Value));
            Command<GetTail>(_ => Finish());
            Command<AppendValue>(append => Persist(new Tagged(append, ["lists"]), _ =>
            {
                _tail = _tail.Append(append.Value);
                if (LastSequenceNr % SnapshotInterval == 0)
                    SaveSnapshot(_tail);
                else
                    Finish();
            }));
            Command<SaveSnapshotSuccess>(_ => DeleteSnapshots(new SnapshotSelectionCriteria(LastSequenceNr - 1)));
            Command<DeleteSnapshotsSuccess>(_ => DeleteMessages(Math.Max(1, LastSequenceNr - KeptEvents)));

            // The last deletion has ended, or a step of the cleanup has failed. The event is stored in either case.
            CommandAny(_ => Finish());
        }

        public override string PersistenceId { get; }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => _result.TrySetException(
            reason is RecoveryTimedOutException ? new SmrRejectedException(SmrRejection.Unavailable, reason.Message) : reason);

        // A write whose outcome was unknown may be committed after this actor's recovery.
        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => _result.TrySetException(
            cause is WriterFencedException ? new SmrRejectedException(SmrRejection.Unavailable, cause.Message) : cause);

        private void Finish()
        {
            _result.TrySetResult(_tail);
            Context.Stop(Self);
        }
    }
}
