using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Wallets;

/// <summary>Pays into a wallet. The number counts the wallet's deposits, so that a retry is recognized.</summary>
internal sealed record Deposit(string Wallet, long Number, long Cents);

internal sealed record Deposited(long Number, long Cents);

/// <summary>The reply to a deposit. The node and the incarnation show whether the actor has moved or restarted.</summary>
internal sealed record Receipt(long Balance, string Node, string Incarnation);

internal sealed record WalletState(long LastNumber, long Balance);

/// <summary>An ordinary persistent actor. It does not know that its journal is replicated.</summary>
internal sealed class Wallet : ReceivePersistentActor
{
    /// <summary>The start of the line that a node prints if a wallet's write or recovery fails.</summary>
    public const string FailureLine = "Persistence failed:";

    private const int EventsPerSnapshot = 50;

    private readonly string _incarnation = Guid.NewGuid().ToString();
    private WalletState _state = new(0, 0);

    public Wallet(string id, string node)
    {
        PersistenceId = id;
        Recover<SnapshotOffer>(offer => _state = (WalletState)offer.Snapshot);
        Recover<Deposited>(Apply);
        Command<Deposit>(deposit => deposit.Number <= _state.LastNumber, _ => Reply());
        Command<Deposit>(deposit => Persist(new Deposited(deposit.Number, deposit.Cents), deposited =>
        {
            Apply(deposited);
            Reply();
            if (LastSequenceNr % EventsPerSnapshot == 0)
                SaveSnapshot(_state);
        }));
        Command<SaveSnapshotSuccess>(saved => DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1)));
        Command<DeleteSnapshotsSuccess>(_ => { });

        void Reply() => Sender.Tell(new Receipt(_state.Balance, node, _incarnation));
    }

    public override string PersistenceId { get; }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        Console.WriteLine($"{FailureLine} {cause.GetType().Name}: {cause.Message}");
        Sender.Tell(new Status.Failure(cause));
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        Console.WriteLine($"{FailureLine} {reason.GetType().Name}: {reason.Message}");

    private void Apply(Deposited deposited) => _state = new WalletState(deposited.Number, _state.Balance + deposited.Cents);
}

/// <summary>Tags the deposits for the projection.</summary>
internal sealed class MoneyTagger : IWriteEventAdapter
{
    public const string Tag = "money";

    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, [Tag]);
}
