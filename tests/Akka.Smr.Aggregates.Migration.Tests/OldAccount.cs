using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Aggregates.Migration.Tests;

public sealed record PutIn(int Cents);

/// <summary>Saves a snapshot and deletes the events that it covers.</summary>
public sealed record CleanUp;

/// <summary>Deletes events that no snapshot covers.</summary>
public sealed record LoseEvents(int Kept = 1);

/// <summary>A typical persistent actor.</summary>
public sealed class OldAccount : ReceivePersistentActor
{
    private int _balance;

    public OldAccount(string id)
    {
        PersistenceId = $"account-{id}";
        Recover<SnapshotOffer>(offer => _balance = ((SavedBalance)offer.Snapshot).Cents);
        Recover<WasPutIn>(Apply);
        Command<PutIn>(command => Persist(new WasPutIn(command.Cents), happened =>
        {
            Apply(happened);
            Sender.Tell(_balance);
        }));

        IActorRef asker = ActorRefs.Nobody;
        Command<CleanUp>(_ =>
        {
            asker = Sender;
            SaveSnapshot(new SavedBalance(_balance));
        });
        Command<LoseEvents>(lose =>
        {
            asker = Sender;
            DeleteMessages(LastSequenceNr - lose.Kept);
        });
        Command<SaveSnapshotSuccess>(saved => DeleteMessages(saved.Metadata.SequenceNr));
        Command<DeleteMessagesSuccess>(_ => asker.Tell(_balance));
    }

    public override string PersistenceId { get; }

    private void Apply(WasPutIn happened) => _balance += happened.Cents;
}
